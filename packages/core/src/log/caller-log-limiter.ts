// SPDX-License-Identifier: Apache-2.0
/** The limit is per caller, because a shared limit would let one caller crowd out the messages of the others. */
const MAX_CALLER_LOGS_PER_SECOND = 20;
/** Once all callers together have logged this many messages in a second, each is limited to one for that second. */
const THROTTLE_THRESHOLD = 100;
const MAX_LOGS_PER_SECOND = 1000;

export class CallerLogLimiter {
  readonly #counts = new Map<string, number>();
  #totalCount = 0;
  #windowEndMs = Number.NEGATIVE_INFINITY;

  /** @returns whether this caller may cause another message in the current second. If so, that message is counted. */
  admit(caller: string, nowMs: number): boolean {
    if (nowMs >= this.#windowEndMs) {
      this.#windowEndMs = nowMs + 1000;
      this.#counts.clear();
      this.#totalCount = 0;
    }
    const count = this.#counts.get(caller) ?? 0;
    if (
      this.#totalCount >= MAX_LOGS_PER_SECOND ||
      count >= (this.#totalCount < THROTTLE_THRESHOLD ? MAX_CALLER_LOGS_PER_SECOND : 1)
    ) {
      return false;
    }
    this.#counts.set(caller, count + 1);
    this.#totalCount++;
    return true;
  }
}
