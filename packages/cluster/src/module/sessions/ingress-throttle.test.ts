// SPDX-License-Identifier: Apache-2.0
import { IngressThrottle } from './ingress-throttle.ts';

const MIB = 1024 ** 2;
const TERM_LENGTH = 16 * MIB;
const LEADER_LENGTH_PER_MS = 50_000;

/** A minute at the limit, with a follower that has this fraction of the leader's speed. */
function minuteWith(shareAt: (ms: number) => number) {
  const throttle = new IngressThrottle();
  const result = { waitedMs: 0, longestLag: 0 };
  let commitPosition = 0;
  let followerPosition = 0;
  for (let ms = 0; ms < 60_000; ms++) {
    const waits = throttle.mustWait(ms * 1e6, commitPosition, followerPosition, TERM_LENGTH);
    commitPosition += waits ? 0 : LEADER_LENGTH_PER_MS;
    followerPosition = Math.min(commitPosition, followerPosition + shareAt(ms) * LEADER_LENGTH_PER_MS);
    result.waitedMs += waits ? 1 : 0;
    result.longestLag = Math.max(result.longestLag, commitPosition - followerPosition);
  }
  return result;
}

it('keeps a voter that is a little slower within the terms of the leader', () => {
  const { waitedMs, longestLag } = minuteWith(() => 0.8);
  expect(longestLag).toBeLessThan(TERM_LENGTH);
  expect(waitedMs).toBeLessThanOrEqual(12_000);
});

it('waits only once for a voter that is far slower', () => {
  expect(minuteWith(() => 0.1).waitedMs).toBeLessThan(1500);
});

it('hardly waits for a voter that has stopped', () => {
  expect(minuteWith((ms) => (ms < 1000 ? 1 : 0)).waitedMs).toBeLessThan(100);
});

it('never waits for voters that keep up', () => {
  expect(minuteWith(() => 1).waitedMs).toBe(0);
});
