// SPDX-License-Identifier: Apache-2.0
/**
 * Access to a counter that another agent or process owns and may free at any time. The driver reuses the id of a freed
 * counter, but not within the first second. A check shortly before each write is therefore enough to never overwrite
 * another counter.
 */
import {
  AtomicCounter,
  COUNTER_REGISTRATION_ID_OFFSET,
  CounterState,
  type CountersReader,
  counterMetadataOffset,
  counterOffset,
  storeInt32Release,
} from '@aeron/core/internal';

/**
 * The registration id shares its cache line with the value. Reading it before each store is slow while others poll the
 * value.
 */
const ID_CHECK_INTERVAL_NS = 100_000;

/** Identifies a counter for another agent. The id alone is not enough, because ids are reused. */
export interface CounterReference {
  readonly counterId: number;
  readonly registrationId: number;
}

export function counterReference(counters: CountersReader, counterId: number): CounterReference {
  return { counterId, registrationId: counters.getCounterRegistrationId(counterId) };
}

export class GuardedCounter {
  readonly #counters: CountersReader;
  readonly #reference: CounterReference;
  readonly #counter: AtomicCounter;
  readonly #lowWordIndex: number;
  readonly #stateOffset: number;
  readonly #registrationIdOffset: number;
  /** The upper 32 bits of the last stored value. */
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

  /** Whether the id still belongs to the referenced counter. */
  get isOurs(): boolean {
    const { metadataBuffer, valuesBuffer } = this.#counters;
    return (
      metadataBuffer.getInt32Volatile(this.#stateOffset) === CounterState.ALLOCATED &&
      valuesBuffer.getInt64Volatile(this.#registrationIdOffset) === this.#reference.registrationId
    );
  }

  /**
   * The value with acquire order. After the counter was freed: its last value, or undefined once the id belongs to
   * another counter.
   */
  get(): number | undefined {
    const value = this.#counter.get();
    // Checked after the read: when an id is reused, its registration id changes before its value.
    return this.#counters.getCounterRegistrationId(this.#reference.counterId) === this.#reference.registrationId
      ? value
      : undefined;
  }

  /**
   * Stores with release order. There must be no other writer.
   *
   * @returns false, without storing, if the counter is gone.
   */
  set(value: number, nowNs: number): boolean {
    const isDue = nowNs >= this.#nextIdCheckNs;
    const isOurs = isDue
      ? this.isOurs
      : this.#counters.metadataBuffer.getInt32Volatile(this.#stateOffset) === CounterState.ALLOCATED;
    if (isOurs) {
      this.#store(value);
      this.#nextIdCheckNs = isDue ? nowNs + ID_CHECK_INTERVAL_NS : this.#nextIdCheckNs;
    }
    return isOurs;
  }

  /** Usually only the low word changes. `AtomicCounter.set` would wait for the cache line, which readers hold. */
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
