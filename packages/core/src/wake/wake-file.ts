// SPDX-License-Identifier: Apache-2.0
/**
 * The `wake` subdirectory of a driver's directory, which Java Aeron ignores. It has one wake pipe for each sleeper, and
 * a mapped file. The driver creates all of them, so clients need the same permissions as for the CnC file.
 *
 *     version │ named wait queues │ wait queues of counters │ ids of clients that signal │
 *     per sleeper: state, signalled keys
 */

import { isAeronError } from '@aeron/base/internal';
import type { CountersReader } from '../counters/counters-reader.ts';
import type { MappedFile, Platform, WakePipeWriter } from '../platform/platform.ts';
import {
  ASLEEP,
  AWAKE,
  type ClaimedSlot,
  MAX_SLEEPERS,
  NO_WAIT_QUEUE,
  WAIT_QUEUE_KEY_COUNT,
  WAIT_QUEUE_LENGTH,
  WaitQueue,
  type WaitQueueFile,
} from './wait-queue.ts';

export const WAKE_DIRECTORY = 'wake';

/** The named wait queues. All clients wait on `events`. Each other wait queue belongs to one agent of the driver. */
const WAIT_QUEUE_NAMES = ['events', 'conductor', 'sender', 'receiver', 'native'] as const;
export type WaitQueueName = (typeof WAIT_QUEUE_NAMES)[number];

/** The layout version of the wake file and of the wait queues in log buffers. On a mismatch, a client polls instead. */
const WAKE_FILE_VERSION = 2;
const COUNTER_WAIT_QUEUE_COUNT = 512;
const CLIENT_SLOT_COUNT = 1024;
const KEY_BITMAP_WORDS = WAIT_QUEUE_KEY_COUNT >> 5;
/**
 * A sleeper's bitmap of signalled keys is divided into 16 groups of this many words. Bit `1 + group` of the sleeper's
 * state is set if a key in that group was signalled, so that the sleeper need not scan the whole bitmap.
 */
const WORDS_PER_KEY_GROUP = KEY_BITMAP_WORDS >> 4;
const KEY_GROUPS_MASK = 0xffff;
/** The following lengths and offsets are in 32-bit words. */
const CACHE_LINE_WORDS = WAIT_QUEUE_LENGTH >> 2;
const CLIENT_IDS_START_INDEX = (1 + WAIT_QUEUE_NAMES.length + COUNTER_WAIT_QUEUE_COUNT) * CACHE_LINE_WORDS;
const SLEEPERS_START_INDEX = CLIENT_IDS_START_INDEX + CLIENT_SLOT_COUNT;
const WORDS_PER_SLEEPER = CACHE_LINE_WORDS + KEY_BITMAP_WORDS;
const FILE_WORDS = SLEEPERS_START_INDEX + MAX_SLEEPERS * WORDS_PER_SLEEPER;

type WakeFilePlatform = Pick<Platform, 'files' | 'mapper' | 'wakePipes'>;

export class WakeFile implements WaitQueueFile {
  /** Canonical path of the directory. */
  readonly directory: string;
  readonly #platform: WakeFilePlatform;
  readonly #mapped: MappedFile;
  readonly #words: Int32Array;
  readonly #pipeWriters = Array.from<WakePipeWriter | undefined>({ length: MAX_SLEEPERS });
  #refCount = 1;

  private constructor(platform: WakeFilePlatform, directory: string, mapped: MappedFile) {
    this.directory = directory;
    this.#platform = platform;
    this.#mapped = mapped;
    this.#words = new Int32Array(mapped.memory, mapped.memoryOffset, FILE_WORDS);
  }

  /**
   * Creates the wake file and the wake pipes in a driver's directory.
   *
   * @returns undefined if the platform or the file system does not support wake pipes.
   * @throws AeronError STORAGE_SPACE, FILE_ACCESS.
   */
  static create(platform: WakeFilePlatform, aeronDirectory: string): WakeFile | undefined {
    const directory = `${platform.files.canonical(aeronDirectory)}/${WAKE_DIRECTORY}`;
    platform.files.createDirectories(directory);
    for (let slot = 0; slot < MAX_SLEEPERS; slot++) {
      if (platform.wakePipes?.create(`${directory}/${slot}`) !== true) {
        return undefined;
      }
    }
    const mapped = platform.mapper.create(`${directory}/wake.dat`, FILE_WORDS * 4, { sparse: false });
    const file = new WakeFile(platform, directory, mapped);
    for (const name of WAIT_QUEUE_NAMES) {
      namedWaitQueue(file, name).isAlwaysSignalled = true;
    }
    file.#words[0] = WAKE_FILE_VERSION;
    return file;
  }

  /** Opens a driver's wake file. @returns undefined if the driver sends no wake-ups, or this process can't use them. */
  static open(platform: WakeFilePlatform, aeronDirectory: string): WakeFile | undefined {
    const directory = `${platform.files.canonical(aeronDirectory)}/${WAKE_DIRECTORY}`;
    const probe = platform.wakePipes?.open(`${directory}/0`);
    probe?.close();
    const mapped = probe && tryMap(platform, `${directory}/wake.dat`);
    if (
      mapped?.length === FILE_WORDS * 4 &&
      new Int32Array(mapped.memory, mapped.memoryOffset, 1)[0] === WAKE_FILE_VERSION
    ) {
      return new WakeFile(platform, directory, mapped);
    }
    mapped?.unmap();
    return undefined;
  }

  waitQueueAt(index: number, token?: number): WaitQueue {
    const start = (1 + index) * CACHE_LINE_WORDS;
    // Keys count down from the top (`~index`), to avoid collisions with the keys of log wait queues, which count up.
    return new WaitQueue(this, this.#words.subarray(start, start + CACHE_LINE_WORDS), ~index, token);
  }

  /**
   * Tells the driver that this client signals wait queues. Call this method before each command, because clients can
   * share an entry in the file, and another client may have overwritten this client's id.
   */
  markClientSignalling(clientId: number): void {
    this.#words[CLIENT_IDS_START_INDEX + (clientId & (CLIENT_SLOT_COUNT - 1))] = ~clientId;
  }

  isClientSignalling(clientId: number): boolean {
    return this.#words[CLIENT_IDS_START_INDEX + (clientId & (CLIENT_SLOT_COUNT - 1))] === ~clientId;
  }

  /** Claims a free wake pipe. The caller must later close both it and this file. @returns undefined if none is free. */
  claim(): ClaimedSlot | undefined {
    for (let slot = 0; slot < MAX_SLEEPERS && this.#refCount > 0; slot++) {
      const wakePipe = this.#platform.wakePipes?.claim(`${this.directory}/${slot}`);
      if (wakePipe !== undefined) {
        this.#refCount++;
        return {
          file: this,
          slot,
          wakePipe,
          words: this.#words,
          stateIndex: SLEEPERS_START_INDEX + slot * WORDS_PER_SLEEPER,
        };
      }
    }
    return undefined;
  }

  /** Tells a sleeper that the wait queue `key` was signalled. Only the first signal per sleep costs a system call. */
  wake(slot: number, key: number): void {
    if (this.#refCount <= 0) {
      return;
    }
    const stateIndex = SLEEPERS_START_INDEX + slot * WORDS_PER_SLEEPER;
    Atomics.or(this.#words, stateIndex + CACHE_LINE_WORDS + (key >> 5), 1 << key);
    if (Atomics.or(this.#words, stateIndex, 2 << Math.floor((key >> 5) / WORDS_PER_KEY_GROUP)) === ASLEEP) {
      this.#pipeWriters[slot] ??= this.#platform.wakePipes?.open(`${this.directory}/${slot}`);
      this.#pipeWriters[slot]?.wake();
    }
  }

  /** Marks the sleeper as asleep. @returns false if it must first consume pending signals with `takeSignalledKeys`. */
  prepareSleep(slot: number): boolean {
    const previousState = Atomics.compareExchange(
      this.#words,
      SLEEPERS_START_INDEX + slot * WORDS_PER_SLEEPER,
      AWAKE,
      ASLEEP,
    );
    return previousState === AWAKE || previousState === ASLEEP;
  }

  /**
   * Marks the sleeper as awake, and calls `onKey` with the key of each signalled wait queue.
   *
   * @returns whether the sleeper was signalled.
   */
  takeSignalledKeys(slot: number, onKey: (key: number) => void): boolean {
    const words = this.#words;
    const stateIndex = SLEEPERS_START_INDEX + slot * WORDS_PER_SLEEPER;
    const signals = words[stateIndex] === AWAKE ? 0 : Atomics.exchange(words, stateIndex, AWAKE) >>> 1;
    for (let groups = signals & KEY_GROUPS_MASK; groups !== 0; groups &= groups - 1) {
      const first = lowestBit(groups) * WORDS_PER_KEY_GROUP;
      for (let i = first; i < first + WORDS_PER_KEY_GROUP; i++) {
        const index = stateIndex + CACHE_LINE_WORDS + i;
        // The atomic exchange of the state above has made the keys visible, so a plain load is enough.
        for (let bits = words[index] === 0 ? 0 : Atomics.exchange(words, index, 0); bits !== 0; bits &= bits - 1) {
          onKey((i << 5) + lowestBit(bits));
        }
      }
    }
    return signals !== 0;
  }

  /** Releases one reference. The last call closes the wake pipes that were opened for writing, and unmaps the file. */
  close(): void {
    if (--this.#refCount === 0) {
      for (const writer of this.#pipeWriters) {
        writer?.close();
      }
      this.#mapped.unmap();
    }
  }
}

export function namedWaitQueue(file: WakeFile | undefined, name: WaitQueueName): WaitQueue {
  return file?.waitQueueAt(WAIT_QUEUE_NAMES.indexOf(name)) ?? NO_WAIT_QUEUE;
}

/**
 * Returns the wait queue that signals the changes of a counter. The counter's writer marks the wait queue as always
 * signalled. If two counters map to the same wait queue, the readers of the older counter must poll.
 */
export function counterWaitQueue(file: WakeFile | undefined, counters: CountersReader, counterId: number): WaitQueue {
  const index = WAIT_QUEUE_NAMES.length + (counterId & (COUNTER_WAIT_QUEUE_COUNT - 1));
  return file?.waitQueueAt(index, (counters.getRoundedRegistrationId(counterId) << 1) | 1) ?? NO_WAIT_QUEUE;
}

/**
 * Returns the wait queue of a counter, and marks it as always signalled, which tells consumers that they may sleep on
 * that queue. The counter's writer calls this function, and must then signal each change.
 */
export function signallingCounterWaitQueue(
  file: WakeFile | undefined,
  counters: CountersReader,
  counterId: number,
): WaitQueue {
  const waitQueue = counterWaitQueue(file, counters, counterId);
  waitQueue.isAlwaysSignalled = true;
  return waitQueue;
}

function lowestBit(bits: number): number {
  return 31 - Math.clz32(bits & -bits);
}

function tryMap({ mapper }: WakeFilePlatform, path: string): MappedFile | undefined {
  try {
    return mapper.map(path, { access: 'read-write' });
  } catch (error) {
    if (isAeronError(error)) {
      return undefined;
    }
    throw error;
  }
}
