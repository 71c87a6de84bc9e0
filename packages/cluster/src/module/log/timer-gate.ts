// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps the event of a moved or cancelled timer out of the log. Any entry may move a timer, so the leader pauses its
 * log when one is due, until its services have applied all entries. See docs/internals/consensus.md#time-and-timers.
 */

/** After a pause, the log runs this many times as long, so that frequent timers cost at most a fifth of the time. */
const RUN_TO_PAUSE_RATIO = 4;
const MAX_RUN_NS = 100e6;

export class TimerGate {
  /** Whether no other entries may be appended. */
  isPausing = false;
  /** The position after the last event of the current batch. Any other entry may change timers, and ends the batch. */
  batchEnd = -1;
  readonly #requestPosition: (logPosition: number) => void;
  /** The cluster time at which the services had applied everything, while the timers due by then are appended. */
  #openedAt: number | undefined;
  #requestedPosition = -1;
  #pausedAtNs = 0;
  #nextPauseNs = Number.NEGATIVE_INFINITY;

  /** @param requestPosition asks the services to report when they have reached a position. */
  constructor(requestPosition: (logPosition: number) => void) {
    this.#requestPosition = requestPosition;
  }

  /** Call it for each timer that is due. @returns whether its event may be appended now. */
  admits(nowNs: number, time: number, servicePosition: number, endPosition: number): boolean {
    if (endPosition !== this.batchEnd) {
      this.#openedAt = undefined;
    }
    if (this.#openedAt === undefined && servicePosition >= endPosition) {
      this.#openedAt = time;
    }
    if (!this.isPausing && (this.#openedAt !== undefined || nowNs >= this.#nextPauseNs)) {
      this.isPausing = true;
      this.#pausedAtNs = nowNs;
    }
    if (this.isPausing && this.#openedAt === undefined && this.#requestedPosition !== endPosition) {
      this.#requestedPosition = endPosition;
      this.#requestPosition(endPosition);
    }
    return this.#openedAt !== undefined;
  }

  /** Call it after each pass over the timers. Ends the pause, unless a timer for which it began is left. */
  endPass(nowNs: number, time: number, earliestDeadline: number): void {
    if (earliestDeadline > (this.#openedAt ?? time)) {
      this.close(nowNs);
    }
  }

  close(nowNs: number): void {
    if (this.isPausing) {
      this.#nextPauseNs = nowNs + Math.min(RUN_TO_PAUSE_RATIO * (nowNs - this.#pausedAtNs), MAX_RUN_NS);
    }
    this.isPausing = false;
    this.batchEnd = -1;
    this.#openedAt = undefined;
  }
}
