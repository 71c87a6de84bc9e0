// SPDX-License-Identifier: Apache-2.0
/** The driver logs a subscriber that blocks its publisher for a long time: once, and only that subscriber. */
import { testLogger } from '@aeron/core/internal-testing';
import { UdpWorld } from './udp-world.ts';

const MESSAGE = new Uint8Array(992);

it.each(['aeron:ipc?', 'aeron:udp?endpoint=10.0.0.1:40001|'])(
  'logs one line for a stalled subscriber of %s',
  async (base) => {
    const world = new UdpWorld(1);
    const lines: string[] = [];
    const logger = testLogger((_, { code, fields }) => lines.push(`${code} ${fields?.['subscriptionId']}`));
    const node = await world.node('a', { logger, timerIntervalNs: '1s' });
    const channel = `${base}term-length=64k`;
    const [stalled, reading] = [world.addSubscription(node, channel), world.addSubscription(node, channel)];
    const publication = world.addExclusivePublication(node, channel);
    world.until('the connection', () => publication.isConnected && stalled.isConnected && reading.isConnected);
    const run = (durationMs: number, offerCount: number, stalledLimit: number): string[] => {
      lines.length = 0;
      for (let timeMs = 0; timeMs < durationMs; timeMs += 500) {
        for (let i = 0; i < offerCount; i++) {
          publication.offer(MESSAGE);
        }
        reading.poll(() => undefined, 1000);
        stalled.poll(() => undefined, stalledLimit);
        world.elapse(500);
      }
      return lines;
    };
    publication.offer(MESSAGE);
    expect(run(35_000, 0, 0)).toEqual([]); // one unread message blocks no publisher
    expect(run(35_000, 50, 1)).toEqual([]); // a slow subscriber has not stopped
    expect(run(70_000, 50, 0)).toEqual([`SUBSCRIBER_BLOCKING ${stalled.registrationId}`]);
    expect(run(5000, 0, 1000)).toEqual([`PROBLEM_RESOLVED ${stalled.registrationId}`]);
  },
);
