// SPDX-License-Identifier: Apache-2.0

import { SeededRandom } from '@aeron/core/internal-testing';
import { seedOf } from '../../../../tests/support/seed.ts';
import { PathMtuSearch } from './path-mtu-search.ts';

const MS = 1_000_000;
const BASE = 1408;
const JUMBO = 8972;
const ALL_PROBES = [1416, 8192, JUMBO];

function searching(): PathMtuSearch {
  const search = new PathMtuSearch(BASE);
  search.onRoute(JUMBO);
  return search;
}

function confirmed(length: number): PathMtuSearch {
  const search = searching();
  search.poll(0);
  search.onReply(length, true, 0);
  return search;
}

/** Polls each millisecond without a reply. @returns the probes by their time. */
function probesOf(search: PathMtuSearch, fromMs: number, toMs: number): Record<number, number[]> {
  const probes: Record<number, number[]> = {};
  for (let ms = fromMs; ms <= toMs; ms++) {
    const isDue = ms * MS >= search.deadlineNs;
    const lengths = search.poll(ms * MS);
    if (isDue !== lengths.length > 0) {
      throw new Error(`the deadline is wrong at ${ms} ms`);
    }
    Object.assign(probes, isDue && { [ms]: lengths });
  }
  return probes;
}

it.each([0, BASE - 1, BASE])('sends no probe on a route of %i bytes', (routeLength) => {
  const search = new PathMtuSearch(BASE);
  search.onRoute(routeLength);
  search.onLoss();
  expect(probesOf(search, 0, 2000)).toEqual({});
  expect(search).toMatchObject({ phase: 'base', length: BASE });
});

it('searches with a backoff of up to 30 s, which only another route resets', () => {
  const search = searching();
  expect(probesOf(search, 0, 700)).toEqual({ 0: ALL_PROBES, 200: ALL_PROBES, 600: ALL_PROBES });
  search.onRoute(JUMBO);
  expect(Object.keys(probesOf(search, 701, 120_000)).slice(-3)).toEqual(['51000', '81000', '111000']);
  expect(search).toMatchObject({ phase: 'searching', length: BASE });
  search.onRoute(8192);
  expect(probesOf(search, 120_001, 120_201)).toEqual({ 120001: [1416, 8192], 120201: [1416, 8192] });
});

it('takes the longest reply, in any order, and probes only for more', () => {
  const search = confirmed(8192);
  search.onReply(1416, true, 0);
  expect(search).toMatchObject({ phase: 'searching', length: 8192 });
  expect(probesOf(search, 0, 200)).toEqual({ 200: [JUMBO] });
  search.onReply(JUMBO, true, 0);
  expect(search).toMatchObject({ phase: 'complete', length: JUMBO });
});

it('never exceeds the route', () => {
  const search = confirmed(JUMBO);
  search.onRoute(1472);
  search.onReply(JUMBO, true, 0);
  expect(search).toMatchObject({ phase: 'complete', length: 1472 });
  search.onRoute(1300);
  expect(search).toMatchObject({ phase: 'base', length: BASE });
});

it('confirms its length each second, and gives it up after three lost probes', () => {
  const search = confirmed(JUMBO);
  expect(probesOf(search, 0, 1000)).toEqual({ 1000: [JUMBO] });
  search.onReply(JUMBO, true, 1010 * MS);
  expect(search.phase).toBe('complete');
  expect(probesOf(search, 1010, 2309)).toEqual({ 2010: [JUMBO], 2110: [JUMBO], 2210: [JUMBO] });
  search.onReply(8192, true, 2309 * MS);
  search.onLoss();
  expect(search).toMatchObject({ phase: 'confirming', length: JUMBO, deadlineNs: 2310 * MS });
  expect(search.poll(2310 * MS)).toEqual(ALL_PROBES);
  expect(search).toMatchObject({ phase: 'searching', length: BASE });
});

it('confirms its length sooner after a loss', () => {
  const search = confirmed(JUMBO);
  search.onReply(JUMBO, true, 50 * MS);
  search.onLoss();
  expect(probesOf(search, 50, 300)).toEqual({ 250: [JUMBO] });
});

it('does not search while it confirms', () => {
  const search = confirmed(8192);
  search.onLoss();
  expect(probesOf(search, 0, 499)).toEqual({ 200: [8192], 300: [8192], 400: [8192] });
});

it.each([
  [[true, true], false],
  [[true, false], true],
  [[false, true], true],
])('with replies that accept padding %j, has a plain receiver: %s', (replies, hasPlainReceiver) => {
  const search = searching();
  for (const acceptsPadding of replies) {
    search.onReply(JUMBO, acceptsPadding, 0);
  }
  expect(search.hasPlainReceiver).toBe(hasPlainReceiver);
});

it.each([4710029, ...Array.from({ length: 40 }, (_, i) => seedOf(i + 1))])(
  'follows a random path that changes: seed %i',
  (seed) => {
    const random = new SeededRandom(seed);
    const lossRate = random.pick([0, 0, 0.05, 0.2]);
    const maxRoundTripMs = random.pick([1, 30, 90]);
    const hasPlainReceiver = random.chance(0.5);
    const search = new PathMtuSearch(BASE);
    let replies: { atMs: number; length: number; acceptsPadding: boolean }[] = [];
    let hasPlainReply = false;
    for (let startMs = 0; startMs < 200_000; startMs += 40_000) {
      const routeLength = random.pick([1472, 4096, JUMBO, JUMBO, 65_504]);
      const pathLength = Math.min(routeLength, random.pick([BASE, 1472, 8472, JUMBO, 65_504]));
      let [probeCount, lastTooLongMs] = [0, startMs];
      search.onRoute(routeLength);
      for (let ms = startMs; ms < startMs + 40_000; ms += 10) {
        for (const { length, acceptsPadding } of replies.filter(({ atMs }) => atMs <= ms)) {
          search.onReply(length, acceptsPadding, ms * MS);
          hasPlainReply ||= !acceptsPadding;
        }
        replies = replies.filter(({ atMs }) => atMs > ms);
        for (const length of search.poll(ms * MS)) {
          probeCount++;
          // Two receivers share the address, and their replies come in any order.
          for (const acceptsPadding of length <= pathLength && !random.chance(lossRate)
            ? [true, !hasPlainReceiver]
            : []) {
            replies.push({ atMs: ms + random.nextInt(maxRoundTripMs), length, acceptsPadding });
          }
        }
        lastTooLongMs = search.length > pathLength ? ms : lastTooLongMs;
        if (search.length > routeLength || search.hasPlainReceiver !== hasPlainReply) {
          throw new Error(`wrong state at ${ms} ms: ${JSON.stringify(search)}`);
        }
      }
      const bestLength = Math.max(BASE, ...[1416, 8192, routeLength].filter((length) => length <= pathLength));
      expect(lastTooLongMs - startMs).toBeLessThanOrEqual(1400);
      expect(search.length).toBeGreaterThanOrEqual(lossRate === 0 ? bestLength : BASE);
      expect(probeCount).toBeLessThan(120);
    }
  },
);

it('sends about one probe a second over a round trip of 600 ms', () => {
  const search = new PathMtuSearch(1408);
  const probes: { length: number; sentMs: number }[] = [];
  search.onRoute(1472);
  for (let nowMs = 0; nowMs < 20_000; nowMs += 10) {
    for (const { length } of probes.filter(({ sentMs }) => sentMs + 600 === nowMs)) {
      search.onReply(length, true, nowMs * 1e6);
    }
    probes.push(...search.poll(nowMs * 1e6).map((length) => ({ length, sentMs: nowMs })));
  }
  expect(search.length).toBe(1472);
  expect(probes.filter(({ sentMs }) => sentMs >= 10_000).length).toBeLessThanOrEqual(10);
});
