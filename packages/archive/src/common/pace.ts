// SPDX-License-Identifier: Apache-2.0
/** Spaces messages by their recording times. */
import type { Message } from '@aeron/client';
import type { RecordingOrigin } from '@aeron/client/internal';
import { type Clock, NS_PER_MS } from '@aeron/core/internal';

export interface TimedOrigin extends RecordingOrigin {
  /** Whether the recorder's clock jumped ahead just before this time. */
  readonly followsJump?: boolean;
}

export class Pace {
  /** When the next message is due, if `take` has rejected it. */
  dueNs = Number.POSITIVE_INFINITY;
  readonly #clock: Pick<Clock, 'nanoTime'>;
  readonly #speed: number;
  /** The recording time of the last paced message, and when it was due. Lateness therefore does not add up. */
  #lastTimeMs = Number.NaN;
  #lastDueNs = 0;

  constructor(clock: Pick<Clock, 'nanoTime'>, speed: number) {
    this.#clock = clock;
    this.#speed = speed;
  }

  /** @returns whether the message is due. If so, it counts as delivered. */
  take(message: Message, timeMs: number): boolean {
    if (this.#speed === Infinity || timeMs === this.#lastTimeMs) {
      return true;
    }
    const nowNs = this.#clock.nanoTime();
    const delayMs = Math.max(timeMs - this.#lastTimeMs, 0);
    const followsJump = (message.origin as TimedOrigin | undefined)?.followsJump === true;
    const delayNs = ((followsJump ? Math.min(delayMs, 0) : delayMs) * NS_PER_MS) / this.#speed;
    const dueNs = Number.isNaN(delayNs) ? nowNs : this.#lastDueNs + delayNs;
    if (nowNs < dueNs) {
      this.dueNs = dueNs;
      return false;
    }
    this.dueNs = Number.POSITIVE_INFINITY;
    this.#lastTimeMs = timeMs;
    this.#lastDueNs = dueNs;
    return true;
  }
}
