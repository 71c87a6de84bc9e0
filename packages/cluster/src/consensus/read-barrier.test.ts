// SPDX-License-Identifier: Apache-2.0
import { ReadBarrier } from './read-barrier.ts';

it('needs a quorum for a heartbeat that was sent after the read arrived', () => {
  const barrier = new ReadBarrier([1, 2, 3, 4]);
  const earlier = barrier.beginRound();
  const read = barrier.nextRound;
  for (const memberId of [1, 2, 3, 4]) {
    barrier.onAcknowledged(memberId, earlier);
  }
  expect(barrier.isConfirmed(read)).toBe(false);
  barrier.beginRound();
  const later = barrier.beginRound();
  barrier.onAcknowledged(1, read);
  barrier.onAcknowledged(1, later);
  expect(barrier.isConfirmed(read)).toBe(false);
  barrier.onAcknowledged(2, read);
  expect([barrier.isConfirmed(read), barrier.isConfirmed(later)]).toEqual([true, false]);
});

it('ignores strangers, and rounds that were not sent', () => {
  const barrier = new ReadBarrier([1, 2]);
  barrier.onAcknowledged(1, 1);
  barrier.onAcknowledged(7, barrier.beginRound());
  expect(barrier.isConfirmed(1)).toBe(false);
});

it('confirms at once for a single member', () => {
  const barrier = new ReadBarrier([]);
  expect(barrier.isConfirmed(barrier.beginRound())).toBe(true);
});
