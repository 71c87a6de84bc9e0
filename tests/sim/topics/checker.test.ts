// SPDX-License-Identifier: Apache-2.0
import { checkHistory } from '../../support/topics/checker.ts';
import type { Publish } from '../../support/topics/history.ts';

const at = (timeMs: number) => ({ step: timeMs, timeMs });

function publish(timeMs: number, id: string, outcome: Publish['outcome'], offset?: number): Publish {
  const message = { topic: 'small', key: undefined, id, length: 100, checksum: 0, delayMs: undefined };
  const response = offset !== undefined && { offset, ended: at(timeMs) };
  return { ...message, program: timeMs, began: at(timeMs), outcome, ...response };
}

/** Offset 0 has the id `old` before a restore. After it, the id `new` is called a duplicate of offset 0. */
function findingsOf({ backupMs, outstandingId }: { backupMs: number; outstandingId: string }): string[] {
  const messages = [{ call: 3, offset: 1, timeMs: 60, checksum: 0 }];
  const noWork = { deadLetters: [], deletedLetterCount: 0, expiredCount: 0, outputs: [] };
  return checkHistory({
    topics: [{ name: 'small', maxBytes: 100 }],
    deadlineMs: 1000,
    publishes: [
      publish(20, 'old', 'stored', 0),
      publish(40, outstandingId, 'unknown'),
      publish(50, 'new', 'duplicate', 0),
      publish(60, 'last', 'stored', 1),
    ],
    loops: [],
    consumers: [],
    errors: [],
    restores: [{ backupBegan: at(backupMs), at: at(30) }],
    remains: { small: { firstOffset: 1, nextOffset: 2, messages, ...noWork, at: at(70) } },
  }).map(({ text }) => text);
}

describe('a duplicate whose offset had another message before a restore', () => {
  it('is correct if a call without a response can have filled that offset again', () => {
    expect(findingsOf({ backupMs: 10, outstandingId: 'new' })).toEqual([]);
  });

  it('is a loss without such a call', () => {
    expect(findingsOf({ backupMs: 10, outstandingId: 'other' })).toEqual([expect.stringContaining('was dropped')]);
  });

  it('is a loss if the backup had to contain the other message', () => {
    expect(findingsOf({ backupMs: 25, outstandingId: 'new' })).toEqual([expect.stringContaining('the backup lacks')]);
  });
});

describe('two responses with one offset after a restore', () => {
  function kindsOf(beganMs: number): string[] {
    const messages = [{ call: 1, offset: 0, timeMs: 60, checksum: 0 }];
    const noWork = { deadLetters: [], deletedLetterCount: 0, expiredCount: 0, outputs: [] };
    return checkHistory({
      topics: [{ name: 'small' }],
      deadlineMs: 1000,
      publishes: [{ ...publish(40, 'first', 'stored', 0), began: at(beganMs) }, publish(60, 'second', 'stored', 0)],
      loops: [],
      consumers: [],
      errors: [],
      restores: [{ backupBegan: at(10), at: at(30) }],
      remains: { small: { firstOffset: 0, nextOffset: 1, messages, ...noWork, at: at(70) } },
    }).map(({ kind }) => kind);
  }

  it('are correct if the first call began before the restore', () => {
    expect(kindsOf(20)).toEqual([]);
  });

  it('are a loss otherwise', () => {
    expect(kindsOf(35)).toContain('lost');
  });
});
