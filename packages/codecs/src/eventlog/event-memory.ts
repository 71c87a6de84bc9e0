// SPDX-License-Identifier: Apache-2.0
/**
 * The memory that all threads of a process share for event logging: the enabled events, the ring buffer for records,
 * and the signals between the threads and the reader. Each thread creates its own `EventMemory` for the same memory.
 *
 *     ┌─────────┬────────────────────────┬───────────────────────┬───────────────────────────────┐
 *     │ header  │ components: code, mask │ directories of drivers│ many-to-one ring with trailer │
 *     └─────────┴────────────────────────┴───────────────────────┴───────────────────────────────┘
 *
 * Every change of the enabled events increments the generation. Threads check this one value once per duty cycle.
 */
import {
  AeronError,
  AtomicBuffer,
  ManyToOneRingBuffer,
  RING_BUFFER_TRAILER_LENGTH,
  withFields,
} from '@aeron/core/internal';
import { MAX_EVENT_ID } from './event-table.ts';

/** The name under which the event memory is shared with the threads of the process. */
export const EVENT_MEMORY_NAME = 'aeron.events';

const MAGIC = 0x4c564541; // "AEVL" in ASCII
const VERSION = 1;
const MAGIC_OFFSET = 0;
const VERSION_OFFSET = 4;
const GENERATION_OFFSET = 8;
const FLAGS_OFFSET = 12;
const WAKE_COUNT_OFFSET = 16;
const STOP_REQUESTED_OFFSET = 20;
const STOPPED_OFFSET = 24;
const DIRECTORY_COUNT_OFFSET = 28;
const DROPPED_COUNT_OFFSET = 32;
const FAILED_COUNT_OFFSET = 40;

const COMPONENTS_OFFSET = 64;
const MASK_WORDS = (MAX_EVENT_ID + 1) / 32;
const COMPONENT_LENGTH = 4 * (1 + MASK_WORDS) + 12;
const MAX_EVENT_COMPONENTS = 16;
const FREE_COMPONENT = 0;

const DIRECTORIES_OFFSET = COMPONENTS_OFFSET + MAX_EVENT_COMPONENTS * COMPONENT_LENGTH;
const DIRECTORY_SLOT_LENGTH = 1024;
const DIRECTORY_PATH_OFFSET = 16;
/** Maximum length of a directory path in bytes. */
const MAX_DIRECTORY_PATH_LENGTH = DIRECTORY_SLOT_LENGTH - DIRECTORY_PATH_OFFSET;
/**
 * The maximum number of driver directories that one process can register. A driver beyond that limit still logs events,
 * but does not receive requests to switch events on or off.
 */
const MAX_EVENT_DIRECTORIES = 16;
const RING_OFFSET = DIRECTORIES_OFFSET + MAX_EVENT_DIRECTORIES * DIRECTORY_SLOT_LENGTH;

const DirectoryState = { FREE: 0, TAKEN: 1, OPEN: 2 } as const;

/** Options for the format and content of records. */
export const EventFlag = { RENDER_DATA: 1, THROW_EXCEPTIONS: 4 } as const;

/** A bit set with one bit for each event id of a component. A set bit means that the event is enabled. */
export type EventMask = readonly number[];

export const NO_EVENTS: EventMask = Object.freeze(Array.from({ length: MASK_WORDS }, () => 0));

export function maskOf(ids: Iterable<number>): EventMask {
  const mask = [...NO_EVENTS];
  for (const id of ids) {
    mask[id >> 5] = (mask[id >> 5] ?? 0) | (1 << (id & 31));
  }
  return mask;
}

export function hasEvent(mask: EventMask, id: number): boolean {
  return ((mask[id >> 5] ?? 0) & (1 << (id & 31))) !== 0;
}

/** The directory of a driver in this process. */
export interface EventDirectory {
  /** An id that is unique for each driver, even if a later driver uses the same directory. */
  readonly id: number;
  readonly path: string;
}

export class EventMemory {
  readonly shared: SharedArrayBuffer;
  readonly ring: ManyToOneRingBuffer;
  readonly #controlBuffer: AtomicBuffer;

  /**
   * Creates the shared memory, with all events disabled. @param ringLength the ring's size in bytes, a power of two.
   */
  static create(ringLength: number): EventMemory {
    const shared = new SharedArrayBuffer(RING_OFFSET + ringLength + RING_BUFFER_TRAILER_LENGTH);
    const words = new AtomicBuffer(shared, 0, RING_OFFSET);
    words.putInt32Release(VERSION_OFFSET, VERSION);
    words.putInt32Release(MAGIC_OFFSET, MAGIC);
    return new EventMemory(shared);
  }

  /** @throws AeronError INVALID_ARGUMENT if the memory has another layout version. */
  constructor(shared: SharedArrayBuffer) {
    const words = new AtomicBuffer(shared, 0, Math.min(RING_OFFSET, shared.byteLength));
    const magic = words.capacity === RING_OFFSET ? words.getInt32Volatile(MAGIC_OFFSET) : 0;
    const version = magic === MAGIC ? words.getInt32Volatile(VERSION_OFFSET) : 0;
    if (version !== VERSION) {
      throw new AeronError(
        'INVALID_ARGUMENT',
        withFields`incompatible version of this process's event memory: version=${version} expected=${VERSION} length=${shared.byteLength}. The shared memory for event logging was not created by a compatible release`,
      );
    }
    this.shared = shared;
    this.#controlBuffer = words;
    this.ring = new ManyToOneRingBuffer(new AtomicBuffer(shared, RING_OFFSET));
  }

  /** A number that changes whenever the enabled events or the flags change. */
  get generation(): number {
    return this.#controlBuffer.getInt32Volatile(GENERATION_OFFSET);
  }

  get flags(): number {
    return this.#controlBuffer.getInt32Volatile(FLAGS_OFFSET);
  }

  set flags(flags: number) {
    this.#controlBuffer.putInt32Release(FLAGS_OFFSET, flags);
    this.#controlBuffer.getAndAddInt32(GENERATION_OFFSET, 1);
  }

  /** The enabled events of a component. */
  enabled(typeCode: number): EventMask {
    const at = this.#componentOffsetOf(typeCode);
    return at < 0 ? NO_EVENTS : NO_EVENTS.map((_, word) => this.#controlBuffer.getInt32Volatile(at + 4 * (word + 1)));
  }

  /** Sets the enabled events of a component. @throws AeronError INVALID_ARGUMENT if there are too many components. */
  setEnabled(typeCode: number, mask: EventMask): void {
    const at = this.#claimComponent(typeCode);
    mask.forEach((bits, word) => {
      this.#controlBuffer.putInt32Release(at + 4 * (word + 1), bits);
    });
    this.#controlBuffer.getAndAddInt32(GENERATION_OFFSET, 1);
    this.wake();
  }

  /** Number of records that did not fit into the ring buffer. */
  get droppedCount(): number {
    return this.#controlBuffer.getRoundedInt64Volatile(DROPPED_COUNT_OFFSET);
  }

  countDropped(): void {
    this.#controlBuffer.getRoundedAndAddInt64(DROPPED_COUNT_OFFSET, 1);
  }

  /** Number of events that could not be encoded. */
  get failedCount(): number {
    return this.#controlBuffer.getRoundedInt64Volatile(FAILED_COUNT_OFFSET);
  }

  countFailed(): void {
    this.#controlBuffer.getRoundedAndAddInt64(FAILED_COUNT_OFFSET, 1);
  }

  /** Registers the directory of a new driver. @returns a handle for `closeDirectory`; -1 if all slots are in use. */
  openDirectory(path: string): number {
    const bytes = Buffer.from(path, 'utf8');
    if (bytes.length > MAX_DIRECTORY_PATH_LENGTH) {
      return -1;
    }
    for (let index = 0; index < MAX_EVENT_DIRECTORIES; index++) {
      const at = DIRECTORIES_OFFSET + index * DIRECTORY_SLOT_LENGTH;
      if (this.#controlBuffer.compareAndSetInt32(at, DirectoryState.FREE, DirectoryState.TAKEN)) {
        this.#controlBuffer.putInt32(at + 4, bytes.length);
        this.#controlBuffer.putInt32(at + 8, this.#controlBuffer.getAndAddInt32(DIRECTORY_COUNT_OFFSET, 1));
        this.#controlBuffer.putUint8Array(at + DIRECTORY_PATH_OFFSET, bytes);
        this.#controlBuffer.putInt32Release(at, DirectoryState.OPEN);
        this.wake();
        return index;
      }
    }
    return -1;
  }

  closeDirectory(index: number): void {
    if (index >= 0 && index < MAX_EVENT_DIRECTORIES) {
      this.#controlBuffer.putInt32Release(DIRECTORIES_OFFSET + index * DIRECTORY_SLOT_LENGTH, DirectoryState.FREE);
      this.wake();
    }
  }

  /** The directories of all drivers in this process. */
  directories(): EventDirectory[] {
    const directories: EventDirectory[] = [];
    for (let index = 0; index < MAX_EVENT_DIRECTORIES; index++) {
      const at = DIRECTORIES_OFFSET + index * DIRECTORY_SLOT_LENGTH;
      if (this.#controlBuffer.getInt32Volatile(at) === DirectoryState.OPEN) {
        const length = Math.min(Math.max(this.#controlBuffer.getInt32(at + 4), 0), MAX_DIRECTORY_PATH_LENGTH);
        const id = this.#controlBuffer.getInt32(at + 8);
        const path = Buffer.from(this.#controlBuffer.subarray(at + DIRECTORY_PATH_OFFSET, length)).toString('utf8');
        if (this.#controlBuffer.getInt32Volatile(at) === DirectoryState.OPEN) {
          directories.push({ id, path });
        }
      }
    }
    return directories;
  }

  /** Wakes up the thread that reads the event records. */
  wake(): void {
    this.#controlBuffer.getAndAddInt32(WAKE_COUNT_OFFSET, 1);
    Atomics.notify(this.#controlBuffer.int32, WAKE_COUNT_OFFSET >> 2);
  }

  /** A count that `wake` increments. The reader reads it before checking for work, and passes it to `waitForWake`. */
  get wakeCount(): number {
    return this.#controlBuffer.getInt32Volatile(WAKE_COUNT_OFFSET);
  }

  /** Blocks the calling thread until `wakeCount` has changed or the timeout expires. */
  waitForWake(wakeCount: number, timeoutMs: number): void {
    Atomics.wait(this.#controlBuffer.int32, WAKE_COUNT_OFFSET >> 2, wakeCount, timeoutMs);
  }

  /** Whether the reader thread was asked to write out the remaining records and stop. */
  get isStopping(): boolean {
    return this.#controlBuffer.getInt32Volatile(STOP_REQUESTED_OFFSET) !== 0;
  }

  onStopped(): void {
    this.#controlBuffer.putInt32Release(STOPPED_OFFSET, 1);
    Atomics.notify(this.#controlBuffer.int32, STOPPED_OFFSET >> 2);
  }

  /**
   * Asks the reader thread to write out the remaining records and stop. Blocks until it has stopped.
   *
   * @returns false if the timeout expired first.
   */
  stopReader(timeoutMs: number): boolean {
    this.#controlBuffer.putInt32Release(STOP_REQUESTED_OFFSET, 1);
    this.wake();
    return Atomics.wait(this.#controlBuffer.int32, STOPPED_OFFSET >> 2, 0, timeoutMs) !== 'timed-out';
  }

  /** Returns the offset of the component's entry in the shared memory, or -1 if it has none. */
  #componentOffsetOf(typeCode: number): number {
    for (let i = 0; i < MAX_EVENT_COMPONENTS; i++) {
      const at = COMPONENTS_OFFSET + i * COMPONENT_LENGTH;
      if (this.#controlBuffer.getInt32Volatile(at) === typeCode + 1) {
        return at;
      }
    }
    return -1;
  }

  #claimComponent(typeCode: number): number {
    for (let i = 0; i < MAX_EVENT_COMPONENTS; i++) {
      const at = COMPONENTS_OFFSET + i * COMPONENT_LENGTH;
      this.#controlBuffer.compareAndSetInt32(at, FREE_COMPONENT, typeCode + 1);
      if (this.#controlBuffer.getInt32Volatile(at) === typeCode + 1) {
        return at;
      }
    }
    throw new AeronError(
      'INVALID_ARGUMENT',
      withFields`too many components with events: typeCode=${typeCode} max=${MAX_EVENT_COMPONENTS}`,
    );
  }
}
