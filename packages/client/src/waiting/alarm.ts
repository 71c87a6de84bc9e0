// SPDX-License-Identifier: Apache-2.0
/** A callback that is scheduled at most once at a time. It keeps the process alive if any of its users wants that. */
import type { Scheduler } from '@aeron/core/internal';

export class Alarm {
  /** Whether it is set, and keeps the process alive. */
  isHeld = false;
  readonly #scheduler: Scheduler;
  readonly #delayMs: number;
  readonly #onDue: () => void;
  #handle: unknown;

  /** @param delayMs 0 means the next turn of the event loop. */
  constructor(scheduler: Scheduler, delayMs: number, callback: () => void) {
    this.#scheduler = scheduler;
    this.#delayMs = delayMs;
    this.#onDue = () => {
      this.#handle = undefined;
      this.isHeld = false;
      callback();
    };
  }

  get isSet(): boolean {
    return this.#handle !== undefined;
  }

  set(keepAlive: boolean, delayMs = this.#delayMs): void {
    if (!this.isSet || (keepAlive && !this.isHeld)) {
      this.clear();
      this.isHeld = keepAlive;
      this.#handle =
        delayMs > 0
          ? this.#scheduler.after(delayMs, this.#onDue, keepAlive)
          : this.#scheduler.soon(this.#onDue, keepAlive);
    }
  }

  clear(): void {
    if (this.isSet) {
      this.#scheduler.cancel(this.#handle);
      this.#handle = undefined;
      this.isHeld = false;
    }
  }
}
