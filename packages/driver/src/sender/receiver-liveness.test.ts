// SPDX-License-Identifier: Apache-2.0

import { SeededRandom } from '@aeron/core/internal-testing';
import { seedOf } from '../../../../tests/support/seed.ts';
import type { ReceiverReport } from '../strategies/flow-control.ts';
import {
  MAX_LIVE_RECEIVERS,
  ReceiverLiveness,
  StreamReceivers,
  type StreamReceiversOptions,
} from './receiver-liveness.ts';

const TIMEOUT_NS = 1000;

describe('receiver liveness', () => {
  it.each([1, 2, 3].map(seedOf))('behaves like a map (seed %i)', (seed) => {
    const random = new SeededRandom(seed);
    const liveness = new ReceiverLiveness();
    const model = new Map<string, number>();
    let nowNs = 0;
    for (let i = 0; i < 1500; i++) {
      nowNs += random.nextInt(100);
      const [low, high] = [random.nextInt(6) - 3, random.nextInt(3) - 1];
      const key = `${low} ${high}`;
      if (random.chance(0.2)) {
        expect(liveness.remove(low, high)).toBe(model.delete(key));
      } else if (random.chance(0.6)) {
        liveness.onStatusMessage(low, high, { ns: nowNs }, { position: 0 });
        model.set(key, nowNs);
      } else {
        liveness.onIdle({ ns: nowNs }, TIMEOUT_NS);
        for (const [id, lastNs] of [...model].filter(([, lastNs]) => lastNs <= nowNs - TIMEOUT_NS)) {
          expect(model.get(id)).toBe(lastNs);
          model.delete(id);
        }
      }
      expect([liveness.receiverCount, liveness.hasReceivers]).toEqual([model.size, model.size > 0]);
      expect(liveness.contains(low, high)).toBe(model.has(key));
    }
  });

  it('is bounded, and still updates known receivers', () => {
    const liveness = new ReceiverLiveness();
    for (let i = 0; i < MAX_LIVE_RECEIVERS + 10; i++) {
      liveness.onStatusMessage(i, 0, { ns: 0 }, { position: 0 });
    }
    expect(liveness.receiverCount).toBe(MAX_LIVE_RECEIVERS);
    liveness.onStatusMessage(5, 0, { ns: 500 }, { position: 0 });
    liveness.onIdle({ ns: TIMEOUT_NS }, TIMEOUT_NS);
    expect(liveness.receiverCount).toBe(1);
    expect(liveness.contains(5, 0)).toBe(true);
  });
});

it.each([
  { isGroup: false, ids: [1], timeoutMs: 5000, remaining: 1 },
  { isGroup: false, ids: [1, 2], timeoutMs: 5000, remaining: 0 },
  { isGroup: true, ids: [1, 2], timeoutMs: 5000, remaining: 2 },
  { isGroup: false, ids: [1, 2], timeoutMs: 500, remaining: 0 },
])('only a second unicast receiver shortens the timeout: %j', ({ isGroup, ids, timeoutMs, remaining }) => {
  const counter = { getInto: () => undefined, updateFrom: () => undefined };
  const receivers = new StreamReceivers({
    spec: { isMulticastSemantics: isGroup, termLength: 65_536 },
    state: {},
    flowControl: { onStatusMessage: () => 0, onIdle: () => 0 },
    position: counter,
    limit: counter,
    clock: { coarseNanoTime: () => 0 },
    connectionTimeoutNs: timeoutMs * 1e6,
  } as unknown as StreamReceiversOptions);
  for (const id of ids) {
    const report = { receiverIdLow: id, receiverIdHigh: 0, position: 0, isEndOfStream: false };
    receivers.onStatusMessage(report as ReceiverReport, { ns: 0 });
  }
  receivers.onIdle({ ns: Math.min(timeoutMs, 3000) * 1e6 }, false);
  expect(receivers.liveness.receiverCount).toBe(remaining);
});
