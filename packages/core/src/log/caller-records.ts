// SPDX-License-Identifier: Apache-2.0
/**
 * Limits the records that callers can cause. A limit for all callers together would let one of them push out the
 * records of the others.
 */
const RECORDS_PER_CALLER = 20;
/** Beyond this many records in a second, each further caller gets only its first. */
const CROWDED_COUNT = 100;
const RECORDS_PER_SECOND = 1000;

export class CallerRecords {
  readonly #counts = new Map<string, number>();
  #totalCount = 0;
  #secondEndMs = Number.NEGATIVE_INFINITY;

  /** @returns whether this caller may cause another record in the current second. If so, that record is counted. */
  admit(caller: string, nowMs: number): boolean {
    if (nowMs >= this.#secondEndMs) {
      this.#secondEndMs = nowMs + 1000;
      this.#counts.clear();
      this.#totalCount = 0;
    }
    const count = this.#counts.get(caller) ?? 0;
    if (
      this.#totalCount >= RECORDS_PER_SECOND ||
      count >= (this.#totalCount < CROWDED_COUNT ? RECORDS_PER_CALLER : 1)
    ) {
      return false;
    }
    this.#counts.set(caller, count + 1);
    this.#totalCount++;
    return true;
  }
}
