// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps the requests of one client in order. The reference starts and stops recordings within one duty cycle. Here that
 * takes an answer of the media driver, the recorder or the replayer. Until it comes, the client's later requests and
 * its signals wait.
 */
import type { Clock } from '@aeron/core/internal';

/** A stalled disk must not make the requests of a client time out. */
const MAX_WAIT_NS = 3_000_000_000;

/** Whether a request has taken effect. */
export type Completion = () => boolean;

export class RequestOrder {
  readonly #clock: Pick<Clock, 'nanoTime'>;
  readonly #waitingSends: (() => void)[] = [];
  #isComplete: Completion | undefined;
  #deadlineNs = 0;

  constructor(clock: Pick<Clock, 'nanoTime'>) {
    this.#clock = clock;
  }

  get isWaiting(): boolean {
    return this.#isComplete !== undefined;
  }

  waitFor(isComplete: Completion): void {
    this.#isComplete = isComplete() ? undefined : isComplete;
    this.#deadlineNs = this.#clock.nanoTime() + MAX_WAIT_NS;
  }

  /** Calls `send` now, or when the wait has ended. */
  afterWait(send: () => void): void {
    if (this.isWaiting) {
      this.#waitingSends.push(send);
    } else {
      send();
    }
  }

  /** @returns 1 if the wait has ended now. */
  poll(nowNs: number): number {
    if (this.#isComplete === undefined || !(this.#isComplete() || nowNs > this.#deadlineNs)) {
      return 0;
    }
    this.end();
    return 1;
  }

  end(): void {
    this.#isComplete = undefined;
    for (const send of this.#waitingSends.splice(0)) {
      send();
    }
  }
}
