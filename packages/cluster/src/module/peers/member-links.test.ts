// SPDX-License-Identifier: Apache-2.0
import { NS_PER_MS } from '@aeron/core/internal';
import { CommitCoalescer } from './member-links.ts';

/** A coalescer that has sent position 64 of term 1 at the time 0. */
function coalescerAfterFirstCommit() {
  const sent: number[] = [];
  const coalescer = new CommitCoalescer(({ logPosition }) => sent.push(logPosition), 10 * NS_PER_MS);
  const offer = (logPosition: number, nowMs: number, leadershipTermId = 1): void =>
    coalescer.offer({ type: 'CommitPosition', leadershipTermId, logPosition, leaderMemberId: 0 }, nowMs * NS_PER_MS);
  offer(64, 0);
  return { coalescer, sent, offer };
}

it('sends only the last of the positions that follow each other quickly, 10 ms after the first', () => {
  const { coalescer, sent, offer } = coalescerAfterFirstCommit();
  offer(128, 1);
  offer(192, 9);
  expect([sent, coalescer.dueNs]).toEqual([[64], 11 * NS_PER_MS]);
  coalescer.flush();
  coalescer.flush();
  expect([sent, coalescer.dueNs]).toEqual([[64, 192], Number.POSITIVE_INFINITY]);
});

it.each<[string, number, number, number]>([
  ['a long advance', 64 + 4128, 1, 1],
  ['a heartbeat', 64, 1, 1],
  ['a position of another term', 128, 1, 2],
])('sends immediately: %s', (_, logPosition, nowMs, leadershipTermId) => {
  const { coalescer, sent, offer } = coalescerAfterFirstCommit();
  offer(logPosition, nowMs, leadershipTermId);
  expect([sent, coalescer.dueNs]).toEqual([[64, logPosition], Number.POSITIVE_INFINITY]);
});
