// SPDX-License-Identifier: Apache-2.0
/**
 * Access to a counter that another agent or process owns and may free at any time. The driver reuses the id of a freed counter, but not
 * within the first second. A check shortly before each write is therefore enough to never overwrite another counter.
 */
import { AtomicCounter, CounterState, type CountersReader, IS_STRONGLY_ORDERED } from '@aeron/core/internal';

/** The registration id shares its cache line with the value. Reading it before each store is slow while others poll the value. */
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
  #nextIdCheckNs = Number.NEGATIVE_INFINITY;

  /** @throws RangeError for an id beyond the counters file. */
  constructor(counters: CountersReader, reference: CounterReference) {
    this.#counters = counters;
    this.#reference = reference;
    this.#counter = new AtomicCounter(counters.valuesBuffer, reference.counterId);
  }

  /** Whether the id still belongs to the referenced counter. */
  get isOurs(): boolean {
    const { counterId, registrationId } = this.#reference;
    return (
      this.#counters.getCounterState(counterId) === CounterState.ALLOCATED &&
      this.#counters.getCounterRegistrationId(counterId) === registrationId
    );
  }

  /** The value with acquire order. After the counter was freed: its last value, or undefined once the id belongs to another counter. */
  get(): number | undefined {
    const value = this.#counter.get();
    // Checked after the read: when an id is reused, its registration id changes before its value.
    return this.#counters.getCounterRegistrationId(this.#reference.counterId) === this.#reference.registrationId
      ? value
      : undefined;
  }

  /** Stores with release order. @returns false, without storing, if the counter is gone. */
  set(value: number, nowNs: number): boolean {
    const isDue = nowNs >= this.#nextIdCheckNs;
    const isOurs = isDue
      ? this.isOurs
      : this.#counters.getCounterState(this.#reference.counterId) === CounterState.ALLOCATED;
    if (isOurs) {
      this.#store(value);
      this.#nextIdCheckNs = isDue ? nowNs + ID_CHECK_INTERVAL_NS : this.#nextIdCheckNs;
    }
    return isOurs;
  }

  /** On x86-64 a plain store releases (ADR 1). An atomic one would wait for the cache line, which readers hold. */
  #store(value: number): void {
    if (IS_STRONGLY_ORDERED) {
      this.#counter.setPlain(value);
    } else {
      this.#counter.set(value);
    }
  }
}
