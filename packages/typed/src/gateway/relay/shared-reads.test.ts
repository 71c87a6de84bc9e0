// SPDX-License-Identifier: Apache-2.0
import { type Outcome, READ_RESULT } from '@aeron/services/internal';
import type { RelayHost } from './relay-dependencies.ts';
import type { Session, Sessions } from './sessions.ts';
import { SharedReads } from './shared-reads.ts';
import { TopicTail } from './topic-tail.ts';

const FOLLOWER_COUNT = 600;
const [start, next] = [
  { offset: 0, fingerprint: 0 },
  { offset: 1, fingerprint: 1 },
];

afterEach(() => jest.restoreAllMocks());

it.each([
  [10, 256],
  [400_000, 3],
])('a message of %d bytes goes to %d followers before the other clients get a turn', (length, expectedCount) => {
  const asked: ((outcome: Outcome) => void)[] = [];
  const turns: (() => void)[] = [];
  const ask = (_session: Session, _name: string, _input: object, onOutcome: (outcome: Outcome) => void) => {
    asked.push(onOutcome);
    return () => undefined;
  };
  const host = { nowMs: () => 0, after: (_: number, turn: () => void) => turns.push(turn) };
  const reads = new SharedReads({ ask, newOwnId: () => 1 } as unknown as Sessions, host as unknown as RelayHost);
  const answer = jest.fn();
  for (let index = 0; index < FOLLOWER_COUNT; index++) {
    const owner = { session: { line: {} } as Session, followers: new Map(), awaitsDrain: false, answer };
    reads.tryAdd(owner, 1, 1, { topic: 'news', from: start, maxBytes: 1, only: null });
    asked.pop()?.({ code: null, result: { start, end: start, audience: 1, isReadAlike: true } });
  }
  const result = { start, next, runs: [{ offset: 0, timeMs: 0, fingerprint: 1, records: new Uint8Array(length) }] };
  jest.spyOn(TopicTail.prototype, 'read').mockReturnValue(result);
  asked.pop()?.({ code: null, result: READ_RESULT.pack(result) });
  expect(answer).toHaveBeenCalledTimes(expectedCount);
  turns.shift()?.();
  expect(answer).toHaveBeenCalledTimes(2 * expectedCount);
  while (turns.length > 0) {
    turns.shift()?.();
  }
  expect(answer).toHaveBeenCalledTimes(FOLLOWER_COUNT);
});
