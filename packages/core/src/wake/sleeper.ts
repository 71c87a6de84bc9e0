// SPDX-License-Identifier: Apache-2.0
/** The owner of one doorbell: the thread of an agent, or the schedule of a client. It passes signals on to its watches. */
import type { Doorbell } from '../platform/ports.ts';
import { AWAKE, type Berth, type TopicFile } from './wait-queue.ts';

const KEYS_PER_FALLBACK_INTERVAL = 200;
const MAX_FALLBACK_FACTOR = 5;

interface Listener {
  fire(): void;
}

const NO_STATE = new Int32Array(1);

export class Sleeper {
  /** Where its state is, so that a pass can look for signals without a call. */
  words: Int32Array = NO_STATE;
  stateIndex = 0;
  /** By the key of their topic. */
  readonly #listeners = new Map<number, Listener[]>();
  #berth: Berth | undefined;
  #mayClaim = true;
  #isListening = false;

  /** Undefined before the first `slotIn`, and if none was free. */
  get doorbell(): Doorbell | undefined {
    return this.#berth?.doorbell;
  }

  /** Claims a doorbell at the first call. @returns its slot, or -1 if the topics of this file can't wake this sleeper. */
  slotIn(file: TopicFile | undefined): number {
    if (this.#mayClaim && file !== undefined) {
      this.#mayClaim = false;
      this.#setBerth(file.claim());
    }
    const berth = this.#berth;
    return berth !== undefined && berth.file.directory === file?.directory ? berth.slot : -1;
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

  /** Makes the event loop call `onRing` when the doorbell rings. Idempotent. */
  listen(onRing: () => void): void {
    if (!this.#isListening && this.#berth !== undefined) {
      this.#isListening = true;
      this.#berth.doorbell.listen(onRing);
    }
  }

  /** From now on a signal rings the doorbell. @returns false if there are signals to take first. */
  fallAsleep(): boolean {
    return this.#berth?.file.fallAsleep(this.#berth.slot) ?? true;
  }

  /** Ends the sleep, and fires the watches that were signalled. @returns whether there was a signal. */
  takeSignals(): boolean {
    return this.words[this.stateIndex] !== AWAKE && this.#berth?.file.takeKeys(this.#berth.slot, this.#fire) === true;
  }

  /** Stretches the interval of the sweep for many topics, so that it takes a fixed share of the time. */
  get fallbackFactor(): number {
    return Math.min(Math.max(this.#listeners.size / KEYS_PER_FALLBACK_INTERVAL, 1), MAX_FALLBACK_FACTOR);
  }

  /** Fires all watches, for an owner that gives up its doorbell. */
  fireAll(): void {
    for (const key of this.#listeners.keys()) {
      this.#fire(key);
    }
  }

  /** Idempotent. */
  close(): void {
    this.#mayClaim = false;
    this.#berth?.doorbell.close();
    this.#berth?.file.close();
    this.#setBerth(undefined);
  }

  #setBerth(berth: Berth | undefined): void {
    this.#berth = berth;
    this.words = berth?.words ?? NO_STATE;
    this.stateIndex = berth?.stateIndex ?? 0;
  }

  readonly #fire = (key: number): void => {
    const listeners = this.#listeners.get(key);
    for (let i = 0; listeners !== undefined && i < listeners.length; i++) {
      listeners[i]?.fire();
    }
  };
}
