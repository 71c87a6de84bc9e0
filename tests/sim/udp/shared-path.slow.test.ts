// SPDX-License-Identifier: Apache-2.0
/** Many streams, to one host or to many, fill a bottleneck without flooding it, and none of them starves. */
import { DriverObserver } from '@aeron/driver/observe/driver-observer';
import type { DriverState } from '@aeron/driver/observe/driver-state';
import { explain } from '@aeron/driver/observe/explain';
import * as fc from 'fast-check';
import { BulkTransfer, JAVA_LIKE, type Path, type TransferOptions } from './bulk-transfer.ts';
import { DIRECTORY } from './udp-world.ts';

async function expectShared(path: Path, options: TransferOptions): Promise<void> {
  const transfer = await BulkTransfer.start(path, options);
  // Each stream needs time for about ten frames.
  const durationMs = Math.max((120 * (options.streamCount ?? 1)) / path.megabits, 2000);
  transfer.run((options.hostCount ?? 1) > 1 ? Math.max(2 * durationMs, 5000) : 2000);
  const { utilisation, sentRatio, fairness } = transfer.run(
    (options.hostCount ?? 1) > 1 ? Math.max(2 * durationMs, 8000) : durationMs,
  );
  expect(utilisation).toBeGreaterThan(0.8);
  expect(sentRatio).toBeLessThan(1.25);
  expect(fairness).toBeGreaterThan(0.5);
  expect(transfer.errors).toEqual([]);
}

const paths = fc.record({
  megabits: fc.constantFrom(2, 5, 10, 20),
  rttMs: fc.integer({ min: 1, max: 80 }),
  queueMs: fc.constantFrom(20, 50, 1000),
});

it('any number of streams to one host', async () => {
  const streams = fc.record({
    streamCount: fc.integer({ min: 4, max: 40 }),
    termLength: fc.constantFrom('128k', '1m'),
  });
  await fc.assert(fc.asyncProperty(paths, streams, expectShared), { numRuns: 4, endOnFailure: true });
});

it.each([
  [
    { megabits: 10, rttMs: 30, queueMs: 50 },
    { streamCount: 200, termLength: '256k' },
  ],
  [
    { megabits: 10, rttMs: 30, queueMs: 50 },
    { streamCount: 40, receiver: JAVA_LIKE },
  ],
  [
    { megabits: 10, rttMs: 30, queueMs: 50 },
    { streamCount: 10, isGroup: true },
  ],
  [
    { megabits: 10, rttMs: 30, queueMs: 50 },
    { streamCount: 5, hostCount: 5 },
  ],
  [
    { megabits: 10, rttMs: 30, queueMs: 50 },
    { streamCount: 30, hostCount: 30 },
  ],
])('%j with %j', expectShared);

it('a small stream does not wait behind bulk', async () => {
  const transfer = await BulkTransfer.start(
    { megabits: 10, rttMs: 30, queueMs: 1000 },
    { streamCount: 40, hasTicks: true },
  );
  transfer.run(3000);
  const { tickMs, queueMs } = transfer.run(2000);
  // A turn of the other streams would take 45 ms.
  expect(tickMs).toBeLessThan(15 + queueMs + 5);
  expect(queueMs).toBeLessThan(50);
});

it.each([
  ['is paused', 1],
  ['loses half of its data', 0.5],
])('a receiver that %s does not slow the other streams to its host', async (_, lossRate) => {
  const transfer = await BulkTransfer.start({ megabits: 20, rttMs: 30, queueMs: 50 }, { streamCount: 3 });
  const { network, random } = transfer.world.world;
  transfer.run(2000);
  network.filters.push(({ targetPort }) => targetPort === 40001 && random.chance(lossRate));
  transfer.run(1000);
  expect(transfer.run(3000).utilisation).toBeGreaterThan(0.7);
});

it.each([
  [{ megabits: 5, rttMs: 30, queueMs: 50 }, 1],
  [{ megabits: 5, rttMs: 30, queueMs: 50, isPolicer: true }, 2],
])('operators see what limits %j, until it is idle', async (path, limit) => {
  const transfer = await BulkTransfer.start(path, { streamCount: 2, termLength: '256k' });
  const observer = new DriverObserver(transfer.world.world.platform('a'), 'a', DIRECTORY);
  const sample = () => {
    transfer.run(500);
    return observer.sample([]);
  };
  const state = Array.from({ length: 12 }, sample).at(-1) as DriverState;
  expect(state.paths).toEqual([expect.objectContaining({ host: '10.0.1.1', limit })]);
  expect(state.paths[0]?.rate).toBeCloseTo(600_000, -5.5);
  expect(state.paths[0]?.rttNs).toBeGreaterThanOrEqual(30e6);
  expect((state.paths[0]?.lossPercent ?? 0) > 10).toBe(limit === 2);
  expect(explain([state]).map(({ code }) => code)).toEqual(['PATH_CONGESTED']);
  transfer.world.elapse(14_000);
  expect(observer.sample([]).paths).toEqual([]);
});
