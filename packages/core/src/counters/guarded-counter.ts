// SPDX-License-Identifier: Apache-2.0
/**
 * Safe access to a counter that another agent or process owns and may free at any time. The driver reuses the id of a
 * freed counter, but only after at least one second. Checking the counter shortly before each write therefore ensures
 * that no other counter is overwritten. For a read, the check comes after the read. See
 * docs/internals/transport.md#files-and-processes.
 */
import { fenceBeforeAcquire, storeInt32Release } from '../buffer/memory-order.ts';
import { AtomicCounter } from './atomic-counter.ts';
import {
  COUNTER_METADATA_LENGTH,
  COUNTER_REGISTRATION_ID_OFFSET,
  COUNTER_TYPE_ID_OFFSET,
  CounterState,
  counterMetadataOffset,
  counterOffset,
  NULL_COUNTER_ID,
} from './counters-descriptor.ts';
import type { CountersReader } from './counters-reader.ts';

/**
 * The interval at which `set` checks the registration id. A check before every store would be slow, because the
 * registration id shares a cache line with the value, which other threads poll.
 */
const ID_CHECK_INTERVAL_NS = 100_000;

/** Identifies a counter for another agent. The id alone is not enough, because ids are reused. */
export interface CounterReference {
  readonly counterId: number;
  readonly registrationId: number;
}

export function counterReference(counters: CountersReader, counterId: number): CounterReference {
  return { counterId, registrationId: counters.getRoundedRegistrationId(counterId) };
}

/**
 * Reads several fields of a counter, and makes sure that they all belong to the same counter.
 *
 * @param read a function that checks that this is the wanted counter, and copies the fields that it needs. The function
 * may see a cleared key, or the fields of two different counters. Its result is then dropped, so the function must have
 * no side effects.
 * @returns the result of `read`, or undefined unless the id belonged to one counter for the whole time.
 */
export function readCounter<T>(
  counters: CountersReader,
  counterId: number,
  read: (counterId: number) => T,
): T | undefined {
  if (counterId === NULL_COUNTER_ID) {
    return undefined;
  }
  const registrationId = counters.getRoundedRegistrationId(counterId);
  if (counters.getCounterState(counterId) !== CounterState.ALLOCATED) {
    return undefined;
  }
  try {
    const result = read(counterId);
    if (isSameCounter(counters, counterId, registrationId)) {
      return result;
    }
  } catch (error) {
    // If the id was reused during the read, the read may have failed on a length from the new counter's key. So the
    // error is thrown only if the id still belongs to the same counter.
    if (isSameCounter(counters, counterId, registrationId)) {
      throw error;
    }
  }
  // A changed registration id usually means that the counter was reused. But Java's driver first publishes a counter
  // with the id 0, and then sets the real id. That is still the same counter, so read it again.
  const hasGainedId = registrationId === 0 && counters.getRoundedRegistrationId(counterId) !== 0;
  return hasGainedId ? readCounter(counters, counterId, read) : undefined;
}

/**
 * Whether the id still belongs to the counter with this registration id. These two checks are enough: the state changes
 * before the key is cleared, and the registration id changes before the counter id is allocated again.
 */
function isSameCounter(counters: CountersReader, counterId: number, registrationId: number): boolean {
  fenceBeforeAcquire(); // the fields must be read before these checks
  return (
    counters.getCounterState(counterId) === CounterState.ALLOCATED &&
    counters.getRoundedRegistrationId(counterId) === registrationId
  );
}

/** Reads each counter of a type as `readCounter` does. @returns the results that are not undefined. */
export function readCounters<T>(
  counters: CountersReader,
  typeId: number,
  read: (counterId: number) => T | undefined,
): T[] {
  const results: T[] = [];
  const readIfOfType = (id: number): T | undefined => (counters.getCounterTypeId(id) === typeId ? read(id) : undefined);
  for (let id = counters.nextAllocated(0); id !== NULL_COUNTER_ID; id = counters.nextAllocated(id + 1)) {
    // The type is checked before `readCounter`, so that the search does not touch the cache lines that hold the values
    // of other counters.
    const foundTypeId = counters.metaDataBuffer.getInt32(id * COUNTER_METADATA_LENGTH + COUNTER_TYPE_ID_OFFSET);
    const result = foundTypeId === typeId ? readCounter(counters, id, readIfOfType) : undefined;
    if (result !== undefined) {
      results.push(result);
    }
  }
  return results;
}

/** Returns the value of the counter with this type and registration id, or undefined if there is none. */
export function counterValueOf(counters: CountersReader, typeId: number, registrationId: number): number | undefined {
  return readCounters(counters, typeId, (id) =>
    counters.getRoundedRegistrationId(id) === registrationId ? counters.getRoundedCounterValue(id) : undefined,
  )[0];
}

/** A handle for repeated reads and writes of a counter that its owner may free at any time. */
export class GuardedCounter {
  readonly #counters: CountersReader;
  readonly #reference: CounterReference;
  readonly #counter: AtomicCounter;
  readonly #lowWordIndex: number;
  readonly #stateOffset: number;
  readonly #registrationIdOffset: number;
  /** The upper 32 bits of the last value that `set` stored. */
  #highWord: number | undefined;
  #nextIdCheckNs = Number.NEGATIVE_INFINITY;

  /** @throws RangeError for an id beyond the counters file. */
  constructor(counters: CountersReader, reference: CounterReference) {
    this.#counters = counters;
    this.#reference = reference;
    this.#counter = new AtomicCounter(counters.valuesBuffer, reference.counterId);
    this.#lowWordIndex = counterOffset(reference.counterId) / Int32Array.BYTES_PER_ELEMENT;
    this.#stateOffset = counterMetadataOffset(reference.counterId);
    this.#registrationIdOffset = counterOffset(reference.counterId) + COUNTER_REGISTRATION_ID_OFFSET;
  }

  get counterId(): number {
    return this.#reference.counterId;
  }

  /** Whether the id still belongs to the counter for which this object was created. */
  get isStillAllocated(): boolean {
    const { metaDataBuffer, valuesBuffer } = this.#counters;
    return (
      metaDataBuffer.getInt32Volatile(this.#stateOffset) === CounterState.ALLOCATED &&
      valuesBuffer.getRoundedInt64Volatile(this.#registrationIdOffset) === this.#reference.registrationId
    );
  }

  /**
   * Reads the value with acquire order. After the counter was freed, this method returns the counter's last value. Once
   * the id belongs to another counter, the result is undefined.
   */
  get(): number | undefined {
    const value = this.#counter.get();
    // Checked after the read: when an id is reused, the registration id changes before the value does.
    return this.#counters.getRoundedRegistrationId(this.#reference.counterId) === this.#reference.registrationId
      ? value
      : undefined;
  }

  /** A release store; there must be no other writer. @returns false, without storing, if the counter was freed. */
  set(value: number, nowNs: number): boolean {
    const shouldCheckId = nowNs >= this.#nextIdCheckNs;
    const isStillAllocated = shouldCheckId
      ? this.isStillAllocated
      : this.#counters.metaDataBuffer.getInt32Volatile(this.#stateOffset) === CounterState.ALLOCATED;
    if (isStillAllocated) {
      this.#store(value);
      this.#nextIdCheckNs = shouldCheckId ? nowNs + ID_CHECK_INTERVAL_NS : this.#nextIdCheckNs;
    }
    return isStillAllocated;
  }

  /** Atomic compare and set. @returns false, without storing, if the counter was freed or has another value. */
  compareAndSet(expected: number, value: number): boolean {
    return this.isStillAllocated && this.#counter.compareAndSet(expected, value);
  }

  /**
   * Stores only the lower 32 bits if the upper 32 bits are unchanged, which is the usual case. `AtomicCounter.set` is
   * slower, because that method stalls until it gets the cache line back from the readers' cores.
   */
  #store(value: number): void {
    const highWord = Math.floor(value / 2 ** 32);
    if (highWord === this.#highWord) {
      storeInt32Release(this.#counters.valuesBuffer.int32, this.#lowWordIndex, value | 0);
    } else {
      this.#counter.set(value);
      this.#highWord = highWord;
    }
  }
}
