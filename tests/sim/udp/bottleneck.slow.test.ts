// SPDX-License-Identifier: Apache-2.0
/** A default stream fills a bottleneck, keeps its queue short, resends little, and shares it. */
import * as fc from 'fast-check';
import { BulkTransfer, JAVA_LIKE, type Path, type TransferOptions } from './bulk-transfer.ts';

/** A stream on a long path needs this long to reach its rate. */
const START_MS = 2000;
/** The path model allows three more frames, which matters on a slow link. */
const SPARE_BITS = 3 * 1408 * 8;

async function started(path: Path, options?: TransferOptions): Promise<BulkTransfer> {
  const transfer = await BulkTransfer.start(path, options);
  transfer.run(START_MS);
  return transfer;
}

const paths = fc.record({
  megabits: fc.constantFrom(10, 20, 50, 100),
  rttMs: fc.integer({ min: 1, max: 60 }),
  queueMs: fc.constantFrom(5, 10, 20, 50, 1000),
  lossRate: fc.constantFrom(0, 0, 0.005, 0.02),
});

it('on any path', async () => {
  await fc.assert(
    fc.asyncProperty(paths, fc.integer({ min: 1, max: 1000 }), async (path, seed) => {
      const transfer = await BulkTransfer.start(path, { seed });
      const start = transfer.run(START_MS);
      const { utilisation, resentRatio, queueMs, stallMs } = transfer.run(4000);
      expect(utilisation).toBeGreaterThan(path.lossRate > 0 ? 0.85 : 0.9);
      expect(resentRatio).toBeLessThan(0.1);
      // After loss, the window grows like that of TCP, to keep its share beside TCP. That lengthens the queue.
      const ownQueueMs = start.resentRatio + resentRatio > 0 ? 20 : 10;
      expect(queueMs).toBeLessThan(path.rttMs + ownQueueMs + SPARE_BITS / path.megabits / 1000);
      expect(stallMs).toBeLessThan(500);
      expect(transfer.errors).toEqual([]);
    }),
    { numRuns: 12, endOnFailure: true },
  );
});

it.each([
  [{ megabits: 200, rttMs: 60, queueMs: 5 }, 3000],
  // Data that still waits behind a lost datagram at the end is not counted, so a short run scatters by up to 2 %.
  [{ megabits: 200, rttMs: 30, queueMs: 20, lossRate: 0.02 }, 18_000],
])('across the ends of terms on %j', async (path, durationMs) => {
  expect((await started(path)).run(durationMs).utilisation).toBeGreaterThan(0.9);
});

it('resends little on a link that the initial window overflows many times', async () => {
  expect((await started({ megabits: 1, rttMs: 30, queueMs: 120 })).run(8000).resentRatio).toBeLessThan(0.15);
});

it.each([
  [{ megabits: 0.1, rttMs: 100, queueMs: 1000 }, '16m'],
  [{ megabits: 0.4, rttMs: 30, queueMs: 120 }, '16m'],
  [{ megabits: 2, rttMs: 30, queueMs: 100 }, '256k'],
])('does not flood %j with terms of %s', async (path, termLength) => {
  const transfer = await started(path, { termLength });
  transfer.run(2000 / path.megabits);
  const { utilisation, sentRatio } = transfer.run(4000 + 2000 / path.megabits);
  expect(utilisation).toBeGreaterThan(0.8);
  expect(sentRatio).toBeLessThan(1.25);
  expect(transfer.errors).toEqual([]);
});

it('does not flood any policer', async () => {
  const policers = fc.record({
    megabits: fc.constantFrom(0.128, 1, 5, 20),
    rttMs: fc.integer({ min: 1, max: 80 }),
    queueMs: fc.constantFrom(20, 50, 200),
    isPolicer: fc.constant(true),
  });
  await fc.assert(
    fc.asyncProperty(policers, async (path) => {
      const transfer = await started(path);
      transfer.run(2500 / path.megabits);
      const { utilisation, sentRatio } = transfer.run(4000 + 2000 / path.megabits);
      expect(utilisation).toBeGreaterThan(0.7);
      expect(sentRatio).toBeLessThan(1.5);
      expect(transfer.errors).toEqual([]);
    }),
    { numRuns: 5, endOnFailure: true },
  );
});

it.each([
  { megabits: 20, rttMs: 80, queueMs: 50, reorderMs: 10 },
  { megabits: 20, rttMs: 4, queueMs: 50, reorderMs: 8 },
  { megabits: 10, rttMs: 10, queueMs: 80, returnMegabits: 0.1 },
])('fills %j', async (path) => {
  const transfer = await started(path);
  transfer.run(START_MS);
  const { utilisation, resentRatio } = transfer.run(4000);
  expect(utilisation).toBeGreaterThan(0.85);
  expect(resentRatio).toBeLessThan(0.05);
});

it('fills a link whose return path is full of TCP', async () => {
  const transfer = await started({ megabits: 20, rttMs: 30, queueMs: 50, returnMegabits: 1 });
  transfer.startUpload();
  transfer.run(START_MS);
  expect(transfer.run(8000).utilisation).toBeGreaterThan(0.75);
});

it('fills the link to a receiver that runs for 30 of each 100 ms', async () => {
  const transfer = await BulkTransfer.start({ megabits: 20, rttMs: 2, queueMs: 400 });
  transfer.throttledMs = 70;
  transfer.run(START_MS);
  expect(transfer.run(4000).utilisation).toBeGreaterThan(0.9);
});

it('keeps a long queue short for a minute', async () => {
  const transfer = await started({ megabits: 10, rttMs: 30, queueMs: 10_000 });
  for (let i = 0; i < 6; i++) {
    const { queueMs, utilisation } = transfer.run(10_000);
    expect(queueMs).toBeLessThan(40);
    expect(utilisation).toBeGreaterThan(0.9);
  }
});

it.each([20, 50, 200])('shares a queue of %i ms with TCP, and takes the link back afterwards', async (queueMs) => {
  const transfer = await started({ megabits: 20, rttMs: 30, queueMs });
  transfer.startCompetitor();
  transfer.run(START_MS);
  // In the longest queue, the share starts near the lower bound and rises slowly, so a shorter run fails by chance.
  const { share } = transfer.run(32_000);
  expect(share).toBeGreaterThan(0.3);
  expect(share).toBeLessThan(0.7);
  transfer.competitor = undefined;
  transfer.run(START_MS);
  expect(transfer.run(3000).utilisation).toBeGreaterThan(0.9);
});

it('streams that start behind each other find the true round trip together', async () => {
  const transfer = await started({ megabits: 20, rttMs: 30, queueMs: 1000 }, { streamCount: 4 });
  transfer.run(8000);
  const { utilisation, fairness, queueMs } = transfer.run(5000);
  expect(utilisation).toBeGreaterThan(0.9);
  expect(fairness).toBeGreaterThan(0.4);
  expect(queueMs).toBeLessThan(50);
});

it('follows a route that changes', async () => {
  const transfer = await started({ megabits: 50, rttMs: 10, queueMs: 500 });
  for (const [megabits, rttMs] of [
    [50, 60],
    [10, 60],
    [50, 5],
  ] as const) {
    transfer.setPath({ megabits, rttMs, queueMs: 500 });
    transfer.run(5000);
    const { utilisation, queueMs } = transfer.run(2000);
    expect(utilisation).toBeGreaterThan(0.85);
    expect(queueMs).toBeLessThan(rttMs + 10);
  }
});

it.each([
  { megabits: 50, rttMs: 30, queueMs: 20 },
  { megabits: 50, rttMs: 1, queueMs: 1000 },
  { megabits: 50, rttMs: 30, queueMs: 50, lossRate: 0.01 },
])('keeps most of %j between hosts that run the drivers a fifth of the time', async (path) => {
  const transfer = await BulkTransfer.start(path);
  transfer.meanPauseMs = 4;
  transfer.run(START_MS);
  expect(transfer.run(4000).utilisation).toBeGreaterThan(0.7);
});

it.each([0, 0.01])('fills the link to a dynamic destination, with a loss of %f', async (lossRate) => {
  const transfer = await started({ megabits: 50, rttMs: 30, queueMs: 20, lossRate }, { isGroup: true });
  const { utilisation, resentRatio } = transfer.run(4000);
  expect(utilisation).toBeGreaterThan(0.85);
  expect(resentRatio).toBeLessThan(0.1);
});

it.each([
  // The window of 128 KiB allows 0.35 of the first link, and overflows the second.
  [{ megabits: 100, rttMs: 30, queueMs: 5 }, 0.25],
  [{ megabits: 10, rttMs: 30, queueMs: 20 }, 0.25],
])('the pacer alone bounds the retransmissions to a receiver like Java on %j', async (path, minUtilisation) => {
  const { utilisation, resentRatio } = (await started(path, { receiver: JAVA_LIKE })).run(6000);
  expect(utilisation).toBeGreaterThan(minUtilisation);
  expect(resentRatio).toBeLessThan(0.25);
});
