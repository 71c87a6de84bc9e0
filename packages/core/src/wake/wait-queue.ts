// SPDX-License-Identifier: Apache-2.0
/**
 * A condition in shared memory that threads can wait for, such as new data in a log
 * (docs/internals/transport.md#wake-ups).
 *
 *     sleeper:   arm      ─▶ poll once more ─▶ sleep
 *     producer:  publish  ─▶ disarm ─▶ if it was armed: wake the sleepers
 *
 * Arming and disarming are atomic read-modify-writes of the same word, so one of them comes first, and acts as a fence
 * for the other. Either the producer finds the word armed, or the sleeper sees all that the producer has published.
 *
 * Such a fence costs as much as a small message, so a producer omits the fence while no thread sleeps. When the
 * producer stops using fences, it increments the wait queue's epoch. A sleeper that finds a new epoch may have missed a
 * message that was published without a fence, so that sleeper polls again a millisecond later.
 *
 * Other processes can write anything here. That causes needless or late wake-ups, and nothing else.
 *
 * @hot
 */
import type { WakePipe } from '../platform/platform.ts';

/** A wake pipe that a sleeper has claimed, with its slot in the wake file. */
export interface ClaimedSlot {
  readonly file: WaitQueueFile;
  readonly slot: number;
  readonly wakePipe: WakePipe;
  /** The shared memory that holds the state of the sleeper, at `words[stateIndex]`. */
  readonly words: Int32Array;
  readonly stateIndex: number;
}

/** The two states of a sleeper with no pending signal. A signal sets a higher bit in the state word: see `WakeFile`. */
export const AWAKE = 0;
export const ASLEEP = 1;

/** The part of `WakeFile` that wait queues and sleepers use. The methods are documented there. */
export interface WaitQueueFile {
  readonly directory: string;
  markClientSignalling(clientId: number): void;
  claim(): ClaimedSlot | undefined;
  wake(slot: number, key: number): void;
  prepareSleep(slot: number): boolean;
  takeSignalledKeys(slot: number, onKey: (key: number) => void): boolean;
  close(): void;
}

/** The size of a wait queue in bytes: one cache line. */
export const WAIT_QUEUE_LENGTH = 64;
/** Maximum number of threads that can sleep on one driver's wait queues. Additional threads poll instead. */
export const MAX_SLEEPERS = 128;
/**
 * The number of distinct keys. A key tells a sleeper which wait queue was signalled. If two wait queues have the same
 * key, the only harm is a needless poll.
 */
export const WAIT_QUEUE_KEY_COUNT = 2048;

/**
 * Indexes of the 32-bit words in a wait queue. `STATE_INDEX` holds the flags and the epoch. `TOKEN_INDEX` holds the
 * queue's id if all its producers send signals, and otherwise 0. A bitmap with one bit per sleeper starts at
 * `SLEEPER_BITMAP_INDEX`.
 */
const STATE_INDEX = 0;
const TOKEN_INDEX = 1;
const SLEEPER_BITMAP_INDEX = 2;

const ARMED_FLAG = 2;
/**
 * The mask of the two flags in the state word: `ARMED_FLAG`, and the lowest bit, which asks producers for a memory
 * fence. `signal` does nothing while both are clear.
 */
export const WAIT_QUEUE_FLAGS = 3;
const EPOCH_INCREMENT = 4;
const SIGNALS_UNTIL_UNFENCED = 256;
const NO_WORDS = new Int32Array(WAIT_QUEUE_LENGTH >> 2);

export class WaitQueue {
  /** The wake file through which sleepers are woken. Undefined if no sleeper can be woken. */
  readonly file: WaitQueueFile | undefined;
  readonly key: number = 0;
  readonly #words: Int32Array = NO_WORDS;
  readonly #token: number = 0;
  #unarmedSignalCount = 0;

  /** @param token a nonzero id that distinguishes this wait queue from others that share its memory. */
  constructor(file: WaitQueueFile | undefined, words: Int32Array, key: number, token = 1) {
    this.file = file;
    this.key = key & (WAIT_QUEUE_KEY_COUNT - 1);
    this.#words = words;
    this.#token = token;
  }

  /** Whether all producers signal this wait queue. If not, consumers must poll instead of sleeping. */
  get isAlwaysSignalled(): boolean {
    return this.#words[TOKEN_INDEX] === this.#token;
  }

  set isAlwaysSignalled(isAlwaysSignalled: boolean) {
    if (this.file !== undefined && isAlwaysSignalled !== this.isAlwaysSignalled) {
      this.#words[TOKEN_INDEX] = isAlwaysSignalled ? this.#token : 0;
      this.#signalFenced();
    }
  }

  /**
   * Wakes the sleepers that have armed this wait queue. Call it after writing the work to shared memory. While no
   * thread sleeps, it costs only one memory read.
   */
  signal(): void {
    if (((this.#words[STATE_INDEX] as number) & WAIT_QUEUE_FLAGS) !== 0) {
      this.#signalFenced();
    }
  }

  /**
   * Registers the sleeper in `slot` for one wake-up. The caller must poll once more afterwards, because work may have
   * arrived before this call.
   *
   * @returns the wait queue's epoch, or -1 if the queue has a producer that sends no signals.
   */
  arm(slot: number): number {
    const words = this.#words;
    if (words[TOKEN_INDEX] !== this.#token) {
      return -1;
    }
    Atomics.or(words, SLEEPER_BITMAP_INDEX + (slot >> 5), 1 << slot);
    const epoch = Atomics.or(words, STATE_INDEX, WAIT_QUEUE_FLAGS) >>> 2;
    // Checks the token again, because a producer that does not signal may have joined in the meantime.
    return words[TOKEN_INDEX] === this.#token ? epoch : -1;
  }

  #signalFenced(): void {
    const words = this.#words;
    const state = Atomics.and(words, STATE_INDEX, ~ARMED_FLAG);
    if ((state & ARMED_FLAG) === 0) {
      if (++this.#unarmedSignalCount >= SIGNALS_UNTIL_UNFENCED) {
        this.#unarmedSignalCount = 0;
        Atomics.compareExchange(words, STATE_INDEX, state, ((state & ~WAIT_QUEUE_FLAGS) + EPOCH_INCREMENT) | 0);
      }
      return;
    }
    this.#unarmedSignalCount = 0;
    for (let i = 0; i < MAX_SLEEPERS >> 5; i++) {
      // A plain load is enough: a sleeper sets its bit before arming, and the atomic `and` above makes that bit
      // visible.
      let bits = words[SLEEPER_BITMAP_INDEX + i] === 0 ? 0 : Atomics.exchange(words, SLEEPER_BITMAP_INDEX + i, 0);
      for (; bits !== 0; bits &= bits - 1) {
        this.file?.wake((i << 5) + 31 - Math.clz32(bits & -bits), this.key);
      }
    }
  }
}

/** A null-object wait queue for drivers that send no wake-ups. Consumers that get this queue always poll. */
export const NO_WAIT_QUEUE: WaitQueue = new WaitQueue(undefined, NO_WORDS, 0);
