// SPDX-License-Identifier: Apache-2.0
import { votersOf } from '../consensus/configuration.ts';
import { SlewedClock, UNITS_PER_MS, WallClocks } from './cluster-clock.ts';

const voters = (...ids: number[]) => votersOf({ members: ids.map((id) => ({ id, role: 'voter' })) }, 0);

const WALL_MS = 1_700_000_000_000;

it.each(['MILLIS', 'NANOS'] as const)(
  'cluster time in %s slowly returns to wall clocks that have gone back',
  (unit) => {
    let nowMs = 0;
    const clock = new SlewedClock({ nanoTime: () => nowMs * 1e6 }, unit);
    clock.advanceTo((WALL_MS + 3000) * UNITS_PER_MS[unit]);
    for (let last = clock.timeMs(); nowMs < 2 * 3_600_000; last = clock.timeMs()) {
      nowMs += 10_000;
      clock.follow(WALL_MS + nowMs);
      expect(Math.abs(clock.timeMs() - last - 10_000)).toBeLessThan(7);
    }
    expect(clock.timeMs() - (WALL_MS + nowMs)).toBeLessThan(1001);
  },
);

it('a follower whose monotonic clock is fast is not ahead of its leader after an idle month', () => {
  const MONTH_MS = 30 * 86_400_000;
  let nowMs = 0;
  const clock = new SlewedClock({ nanoTime: () => nowMs * 1.0002 * 1e6 });
  clock.advanceTo(WALL_MS);
  clock.follow(undefined);
  nowMs = MONTH_MS;
  clock.follow(WALL_MS + MONTH_MS);
  expect(clock.timeMs()).toBe(WALL_MS + MONTH_MS);
});

describe('the agreed time of three members', () => {
  it('is unknown while only the local clock is known, and when the last reading of a peer is old', () => {
    const clocks = new WallClocks(0, voters(0, 1, 2));
    clocks.onReading(0, WALL_MS, 0);
    expect(clocks.quorumTimeMs(0, false)).toBeUndefined();
    clocks.onReading(1, WALL_MS - 5, 0);
    expect(clocks.quorumTimeMs(0, false)).toBe(WALL_MS - 5);
    clocks.onReading(0, WALL_MS + 6000, 6000);
    expect(clocks.quorumTimeMs(6000, false)).toBeUndefined();
  });

  it('ignores one clock that is before the time of the log, but not two', () => {
    const clocks = new WallClocks(0, voters(0, 1, 2));
    clocks.onReading(0, 0, 0);
    clocks.onReading(1, WALL_MS, 0);
    expect([clocks.quorumTimeMs(0, false), clocks.quorumTimeMs(0, false, WALL_MS - 9000)]).toEqual([0, WALL_MS]);
    clocks.onReading(2, 5, 0);
    expect(clocks.quorumTimeMs(0, false, WALL_MS - 9000)).toBe(5);
  });

  it('is the local clock without its recent steps, if the others are Java members', () => {
    const clocks = new WallClocks(0, voters(0, 1, 2));
    clocks.onReading(0, WALL_MS, 0);
    clocks.onReading(0, 2 * WALL_MS, 10);
    expect(clocks.quorumTimeMs(10, true)).toBe(WALL_MS + 10);
  });

  it.each([
    ['reports a clock that stays behind', () => 5000, true],
    ['blames no clock while it reads a backlog of old messages', (nowMs: number) => 30_000 - 10 * nowMs, false],
  ])('%s', (_, behindMsAt, expected) => {
    const clocks = new WallClocks(0, voters(0, 1, 2));
    let isReported = false;
    for (let nowMs = 0; nowMs <= 3000; nowMs += 20) {
      clocks.onReading(1, WALL_MS + nowMs - behindMsAt(nowMs), nowMs);
      isReported ||= clocks.check(WALL_MS + nowMs, nowMs)?.isSkewed === true;
    }
    expect(isReported).toBe(expected);
  });

  it('does not follow many small steps of the only clock', () => {
    const clocks = new WallClocks(0, voters(0));
    for (let nowMs = 0; nowMs <= 10_000; nowMs += 250) {
      clocks.onReading(0, WALL_MS + 1.8 * nowMs, nowMs);
    }
    expect(clocks.quorumTimeMs(10_000, false)).toBeLessThan(WALL_MS + 10_100);
  });
});

it('cluster time runs on during a pause that timeouts exclude', () => {
  let pausedMs = 0;
  const clock = new SlewedClock({ nanoTime: () => 0, elapsedNs: () => pausedMs * 1e6 });
  pausedMs = 5000;
  expect(clock.timeMs()).toBe(5000);
});
