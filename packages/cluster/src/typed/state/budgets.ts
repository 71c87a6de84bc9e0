// SPDX-License-Identifier: Apache-2.0
/**
 * What a caller can make a service spend: work for one call, and memory for each identity. Both are counted, not
 * measured, so all members refuse the same calls.
 */
import { type CallErrorCode, failure } from '../wire/call-error.ts';
import type { Outcome } from '../wire/envelope.ts';

/** The unit of work is one row of a loop over a table. */
export const LOOKUP_WORK = 4;
export const WRITE_WORK = 20;
/** Bytes that an entry of a map is taken to cost besides its data. */
export const ENTRY_LENGTH = 128;

export function workOfBytes(length: number): number {
  return length >>> 4;
}

export interface StoredOutcome {
  readonly outcome: Outcome;
  /** Upper bound of the encoded length. */
  readonly length: number;
}

export function refusal(code: CallErrorCode, message: string): StoredOutcome {
  const outcome = failure(code, message);
  return { outcome, length: 3 * (outcome[1] as string).length };
}

/** Ends a handler with a result. It has no stack, because a refusal is an ordinary result. */
export class Rejection {
  readonly result: StoredOutcome;
  /** Not of a text: that can change with the version of Node or of the schema library. */
  readonly hash: number;

  constructor(result: StoredOutcome, hash = -1) {
    this.result = result;
    this.hash = hash;
  }
}

/** The work of the running handler. */
export class Work {
  /** The work of all handlers so far. */
  total = 0;
  #limit = Number.POSITIVE_INFINITY;
  #end = Number.POSITIVE_INFINITY;

  begin(limit: number): void {
    this.#limit = limit;
    this.#end = this.total + limit;
  }

  end(): void {
    this.#end = Number.POSITIVE_INFINITY;
  }

  /** @throws Rejection LIMIT_REACHED, also at each later call, so a handler that catches it fails all the same. */
  spend(amount: number): void {
    this.total += amount;
    if (this.total > this.#end) {
      const advice = 'Use an index, divide the work, or raise the limit. A migration can yield between its rows';
      const text = `the handler reads or writes too much at once: maxWork=${this.#limit}. ${advice}`;
      throw new Rejection(refusal('LIMIT_REACHED', text));
    }
  }
}

/** How full something is for the identity that has least room. */
export interface Usage {
  readonly identity: string;
  readonly used: number;
  readonly limit: number;
}

/**
 * The amount of something that each identity holds. One may hold the limit, less half of what the others hold. So one
 * that takes all it can get leaves half of the limit to the next, and all together hold less than twice the limit.
 */
export class Shares {
  readonly #amounts = new Map<string, number>();
  #total = 0;

  add(identity: string, amount: number): void {
    const sum = (this.#amounts.get(identity) ?? 0) + amount;
    this.#total += amount;
    if (sum === 0) {
      this.#amounts.delete(identity);
    } else {
      this.#amounts.set(identity, sum);
    }
  }

  isFull(identity: string, limit: number): boolean {
    const used = this.#amounts.get(identity) ?? 0;
    return used >= limit - (this.#total - used) / 2;
  }

  /** The identity that holds most is the first to reach its limit. */
  usage(limit: number): Usage {
    let [identity, used] = ['', 0];
    for (const each of this.#amounts) {
      [identity, used] = each[1] > used ? each : [identity, used];
    }
    return { identity, used, limit: Math.max(1, Math.ceil(limit - (this.#total - used) / 2)) };
  }
}
