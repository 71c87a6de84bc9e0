// SPDX-License-Identifier: Apache-2.0

import { SeededRandom } from '@aeron/core/internal-testing';
import { seedOf } from '../../../../tests/support/seed.ts';
import { compareWithLeader } from './compare-with-leader.ts';
import { type LogTerm, LogTerms } from './log-terms.ts';
import type { NewLeadershipTerm } from './messages.ts';

const term = (leadershipTermId: number, termBaseLogPosition: number): LogTerm => ({
  leadershipTermId,
  termBaseLogPosition,
});

/** "In my log `logTermId` is followed by `next`, which ends at `nextLogPosition`." */
function leaderOf(leadershipTermId: number, logTermId: number, next: LogTerm, nextLogPosition = -1): NewLeadershipTerm {
  return {
    type: 'NewLeadershipTerm',
    logLeadershipTermId: logTermId,
    nextLeadershipTermId: next.leadershipTermId,
    nextTermBaseLogPosition: next.termBaseLogPosition,
    nextLogPosition,
    leadershipTermId,
    termBaseLogPosition: 0,
    logPosition: 0,
    commitPosition: 0,
    leaderRecordingId: 0,
    timestamp: 0,
    leaderMemberId: 0,
    logSessionId: 0,
    appVersion: 0,
    isStartup: false,
  };
}

describe('what a log needs before its member can follow a leader', () => {
  const terms = new LogTerms([term(0, 0), term(2, 900), term(3, 1200)]);

  it('the term itself, if everything before it is there', () => {
    const difference = compareWithLeader(terms, 1500, leaderOf(4, 3, term(4, 1500)));
    expect(difference).toEqual({ type: 'missingTerm', term: term(4, 1500), stopPosition: -1 });
  });

  it('the rest of its last term, and whole terms in between', () => {
    expect(compareWithLeader(terms, 1500, leaderOf(6, 3, term(4, 1800), 2000))).toEqual({
      type: 'missingEntries',
      stopPosition: 1800,
    });
    expect(compareWithLeader(terms, 1800, leaderOf(6, 3, term(4, 1800), 2000))).toEqual({
      type: 'missingTerm',
      term: term(4, 1800),
      stopPosition: 2000,
    });
  });

  it('less: entries and terms that the leader does not have', () => {
    expect(compareWithLeader(terms, 1500, leaderOf(4, 3, term(4, 1300)))).toEqual({
      type: 'conflictingSuffix',
      position: 1300,
      leadershipTermId: 3,
    });
    expect(compareWithLeader(terms, 1500, leaderOf(5, 2, term(4, 1100)))).toEqual({
      type: 'conflictingSuffix',
      position: 1100,
      leadershipTermId: 2,
    });
    // The leader has a term 1 that this log is missing, and none of the later ones.
    expect(compareWithLeader(terms, 1500, leaderOf(5, 1, term(5, 700)))).toEqual({
      type: 'conflictingSuffix',
      position: 900,
      leadershipTermId: 0,
    });
  });

  it('nothing, if it ends in the term of the leader', () => {
    expect(compareWithLeader(terms, 1500, leaderOf(3, 3, term(-1, -1)))).toEqual({ type: 'none' });
  });

  it.each([
    [1200, 3],
    [1100, 2],
    [800, 0],
  ])('no term that starts after a truncation at %i, although a Java leader names it', (position, leadershipTermId) => {
    expect(compareWithLeader(terms, 1500, leaderOf(4, 3, term(4, position)))).toMatchObject({
      position,
      leadershipTermId,
    });
  });

  it.each<[string, LogTerm[], NewLeadershipTerm, string]>([
    ['the leader begins later', [], leaderOf(5, -1, term(5, 900)), 'unknown'],
    ['the leader names a term to an empty log', [], leaderOf(5, 1, term(5, 900)), 'unknown'],
    ['the leader begins earlier', [term(2, 900)], leaderOf(5, -1, term(5, 0)), 'unknown'],
    ['the leader names a term before the snapshot', [term(2, 900)], leaderOf(5, 1, term(5, 800)), 'unknown'],
    ['the leader is of an earlier term', [term(2, 900)], leaderOf(1, 0, term(1, 900)), 'unknown'],
    ['the leader lacks the first term', [term(2, 900)], leaderOf(5, 1, term(5, 900)), 'conflictingSuffix'],
    ['the leader ends the first term earlier', [term(2, 900)], leaderOf(5, 2, term(5, 800)), 'conflictingSuffix'],
  ])('a truncation only if a conflict is proven, when %s', (_, own, leader, type) => {
    expect(compareWithLeader(new LogTerms(own), own.length * 1500, leader).type).toBe(type);
  });

  it('ends with the log of the leader, whatever the two have', () => {
    const problems: string[] = [];
    for (let seed = 1; seed <= 300; seed++) {
      const random = new SeededRandom(seedOf(seed));
      const [leaderLog, memberLog] = divergingLogs(random);
      const leadershipTermId = 100;
      const leaderTerms = new LogTerms(termsOf(leaderLog));
      leaderTerms.add(term(leadershipTermId, leaderLog.length));
      const log = [...memberLog];
      const own = new LogTerms(termsOf(log));
      for (let steps = 0; own.lastTermId !== leadershipTermId; steps++) {
        const logTermId = leaderTerms.lastUpTo(own.lastTermId);
        const next = leaderTerms.next(logTermId) ?? term(-1, -1);
        const end = leaderTerms.next(next.leadershipTermId)?.termBaseLogPosition ?? -1;
        const difference = compareWithLeader(own, log.length, leaderOf(leadershipTermId, logTermId, next, end));
        if (difference.type === 'conflictingSuffix') {
          log.length = difference.position;
          own.removeAfter(difference.leadershipTermId);
        } else if (difference.type === 'missingEntries') {
          log.push(...leaderLog.slice(log.length, difference.stopPosition));
        } else if (difference.type === 'missingTerm') {
          own.add(difference.term);
          log.push(...leaderLog.slice(log.length, Math.max(log.length, difference.stopPosition)));
        }
        if (steps > 50) {
          problems.push(`seed=${seed} never ends: ${difference.type}`);
          break;
        }
      }
      if (log.join() !== leaderLog.join()) {
        problems.push(`seed=${seed} leader=${leaderLog.join()} member=${log.join()}`);
      }
    }
    expect(problems).toEqual([]);
  });
});

/** Logs as lists of terms, one per entry: a common beginning, and then what different leaders wrote. */
function divergingLogs(random: SeededRandom): [number[], number[]] {
  const common = Array.from({ length: random.nextInt(6) }, (_, index) => Math.floor(index / 2));
  const end = (parity: number): number[] =>
    Array.from({ length: random.nextInt(6) }, (_, index) => 10 + 2 * Math.floor(index / 2) + parity);
  return [
    [...common, ...end(0)],
    [...common, ...end(1)],
  ];
}

function termsOf(log: readonly number[]): LogTerm[] {
  return log.flatMap((termId, position) => (termId === log[position - 1] ? [] : [term(termId, position)]));
}
