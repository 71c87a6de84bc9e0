// SPDX-License-Identifier: Apache-2.0
/** Maps the parts of the log to the leadership terms that wrote them. */
import { assert } from '@aeron/core/internal';
import { NULL_VALUE } from './messages.ts';

/** A leadership term in the log. It starts at `termBaseLogPosition`, where the previous term ends. */
export interface LogTerm {
  readonly leadershipTermId: number;
  readonly termBaseLogPosition: number;
}

export type ReadonlyLogTerms = Readonly<Omit<LogTerms, 'add' | 'removeAfter'>>;

/**
 * Removes the placeholder terms of recording.log. A placeholder fills the id of a term in which the member did not take
 * part. Both this implementation and Java Aeron write placeholders together with the next real term, so a placeholder
 * has the same position and timestamp as that term.
 *
 * @param terms the terms, in order.
 */
export function withoutPlaceholderTerms(terms: readonly (LogTerm & { readonly timestamp: number })[]): LogTerm[] {
  return terms
    .filter(({ termBaseLogPosition, timestamp }, index) => {
      const next = terms[index + 1];
      return next?.termBaseLogPosition !== termBaseLogPosition || next.timestamp !== timestamp;
    })
    .map(({ leadershipTermId, termBaseLogPosition }) => ({ leadershipTermId, termBaseLogPosition }));
}

/** A new term's timestamp must differ from the last term's, because equal timestamps mark a placeholder term. */
export function termTimestamp(time: number, lastTimestamp: number | undefined): number {
  // Scale the increment, because adding 1 does not change a nanosecond time above 2^53.
  return time === lastTimestamp ? time + Math.max(1, Math.ceil(time * Number.EPSILON)) : time;
}

/**
 * The terms of a log, in order. Storing a term has the same purpose as the no-op entry of a new leader in Raft: it
 * commits the entries before it. So a term stays in the log even if it is empty.
 */
export class LogTerms {
  /** The id of the last term, or -1 for an empty log. */
  lastTermId: number = NULL_VALUE;
  lastTermBasePosition = 0;
  readonly #terms: LogTerm[] = [];

  constructor(terms: readonly LogTerm[]) {
    for (const term of terms) {
      this.add(term);
    }
  }

  add({ leadershipTermId, termBaseLogPosition }: LogTerm): void {
    const last = this.#terms.at(-1);
    assert(
      last === undefined ||
        (last.leadershipTermId < leadershipTermId && last.termBaseLogPosition <= termBaseLogPosition),
      `leadership terms out of order: leadershipTermId=${leadershipTermId} termBaseLogPosition=${termBaseLogPosition} after ` +
        `leadershipTermId=${last?.leadershipTermId} termBaseLogPosition=${last?.termBaseLogPosition}`,
    );
    this.#terms.push({ leadershipTermId, termBaseLogPosition });
    this.#cacheLastTerm();
  }

  removeAfter(leadershipTermId: number): void {
    while (this.lastTermId > leadershipTermId) {
      this.#terms.pop();
      this.#cacheLastTerm();
    }
  }

  /** Whether the term is in the log. The position before the first entry counts as term -1. */
  has(leadershipTermId: number): boolean {
    return this.lastUpTo(leadershipTermId) === leadershipTermId;
  }

  /** Returns the highest term id in the log that is at most `leadershipTermId`, or -1. */
  lastUpTo(leadershipTermId: number): number {
    return this.#terms.findLast((term) => term.leadershipTermId <= leadershipTermId)?.leadershipTermId ?? NULL_VALUE;
  }

  /** First term of the log after `leadershipTermId`. */
  next(leadershipTermId: number): LogTerm | undefined {
    return this.#terms.find((term) => term.leadershipTermId > leadershipTermId);
  }

  termBasePositionOf(leadershipTermId: number): number {
    const term = this.#terms.find((candidate) => candidate.leadershipTermId === leadershipTermId);
    assert(term !== undefined, `leadershipTermId=${leadershipTermId} is not in the log`);
    return term.termBaseLogPosition;
  }

  #cacheLastTerm(): void {
    const last = this.#terms.at(-1);
    this.lastTermId = last?.leadershipTermId ?? NULL_VALUE;
    this.lastTermBasePosition = last?.termBaseLogPosition ?? 0;
  }
}
