// SPDX-License-Identifier: Apache-2.0
/**
 * Lets a thread sleep until a wait queue is signalled. A sleeper owns one wake pipe, for an agent's thread or a
 * client's schedule, and dispatches the signals of wait queues to the registered watches.
 */
import type { WakePipe } from '../platform/platform.ts';
import { AWAKE, type ClaimedSlot, type WaitQueueFile } from './wait-queue.ts';

const KEYS_PER_FALLBACK_INTERVAL = 200;
const MAX_FALLBACK_FACTOR = 5;

interface Listener {
  fire(): void;
}

const UNCLAIMED_STATE_WORDS = new Int32Array(1);

export class Sleeper {
  /** `words[stateIndex]` is the sleeper's state. Both fields are public, so that hot code can read it directly. */
  words: Int32Array = UNCLAIMED_STATE_WORDS;
  stateIndex = 0;
  /** The watches, by the key of their wait queue. */
  readonly #listeners = new Map<number, Listener[]>();
  #claimedSlot: ClaimedSlot | undefined;
  #canClaimWakePipe = true;
  #isListening = false;

  /** The claimed wake pipe. Undefined before the first call of `slotIn`, and if no wake pipe was free. */
  get wakePipe(): WakePipe | undefined {
    return this.#claimedSlot?.wakePipe;
  }

  /** This sleeper's slot in the wake file; -1 if the file's queues can't wake it. The first call claims a wake pipe. */
  slotIn(file: WaitQueueFile | undefined): number {
    if (this.#canClaimWakePipe && file !== undefined) {
      this.#canClaimWakePipe = false;
      this.#setClaimedSlot(file.claim());
    }
    const claimedSlot = this.#claimedSlot;
    return claimedSlot !== undefined && claimedSlot.file.directory === file?.directory ? claimedSlot.slot : -1;
  }

  add(key: number, listener: Listener): void {
    this.#listeners.set(key, [...(this.#listeners.get(key) ?? []), listener]);
  }

  remove(key: number, listener: Listener): void {
    const others = this.#listeners.get(key)?.filter((other) => other !== listener) ?? [];
    if (others.length === 0) {
      this.#listeners.delete(key);
    } else {
      this.#listeners.set(key, others);
    }
  }

  /** Makes the event loop call `onWake` when a producer writes to the wake pipe. Idempotent. */
  listen(onWake: () => void): void {
    if (!this.#isListening && this.#claimedSlot !== undefined) {
      this.#isListening = true;
      this.#claimedSlot.wakePipe.listen(onWake);
    }
  }

  /**
   * Marks this thread as asleep, so that later signals write to its wake pipe.
   *
   * @returns false if signals are pending. The caller must then call `takeSignals` first.
   */
  prepareSleep(): boolean {
    return this.#claimedSlot?.file.prepareSleep(this.#claimedSlot.slot) ?? true;
  }

  /**
   * Ends the sleep, and calls the watches (listeners) of signalled wait queues. @returns whether there was a signal.
   */
  takeSignals(): boolean {
    return (
      this.words[this.stateIndex] !== AWAKE &&
      this.#claimedSlot?.file.takeSignalledKeys(this.#claimedSlot.slot, this.#fire) === true
    );
  }

  /**
   * The multiplier for the interval of the periodic check that covers lost wake-ups. It grows with the number of wait
   * queues, so that these checks take a constant share of CPU time.
   */
  get fallbackIntervalFactor(): number {
    return Math.min(Math.max(this.#listeners.size / KEYS_PER_FALLBACK_INTERVAL, 1), MAX_FALLBACK_FACTOR);
  }

  /** Notifies all watches, as if their wait queues were signalled. Call this when releasing the wake pipe. */
  fireAll(): void {
    for (const key of this.#listeners.keys()) {
      this.#fire(key);
    }
  }

  /** Releases the wake pipe. Idempotent. */
  close(): void {
    this.#canClaimWakePipe = false;
    this.#claimedSlot?.wakePipe.close();
    this.#claimedSlot?.file.close();
    this.#setClaimedSlot(undefined);
  }

  #setClaimedSlot(claimedSlot: ClaimedSlot | undefined): void {
    this.#claimedSlot = claimedSlot;
    this.words = claimedSlot?.words ?? UNCLAIMED_STATE_WORDS;
    this.stateIndex = claimedSlot?.stateIndex ?? 0;
  }

  readonly #fire = (key: number): void => {
    const listeners = this.#listeners.get(key);
    for (let i = 0; listeners !== undefined && i < listeners.length; i++) {
      listeners[i]?.fire();
    }
  };
}
