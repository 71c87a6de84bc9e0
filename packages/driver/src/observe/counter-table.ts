// SPDX-License-Identifier: Apache-2.0
/** A copy of a driver's counters, by type. */
import {
  type AtomicBuffer,
  COUNTER_KEY_OFFSET,
  COUNTER_LABEL_LENGTH_OFFSET,
  COUNTER_LABEL_OFFSET,
  COUNTER_METADATA_LENGTH,
  COUNTER_OWNER_ID_OFFSET,
  COUNTER_REFERENCE_ID_OFFSET,
  COUNTER_TYPE_ID_OFFSET,
  CounterState,
  counterMetadataOffset,
  counterOffset,
  MAX_COUNTER_KEY_LENGTH,
  MAX_COUNTER_LABEL_LENGTH,
} from '@aeron/core/internal';

export interface CounterType {
  readonly typeId: number;
}

/** Decodes only what is asked for, because a driver can have tens of thousands of counters. */
export class CopiedCounter {
  readonly id: number;
  readonly #metadata: AtomicBuffer;
  readonly #values: AtomicBuffer;

  constructor(id: number, metadata: AtomicBuffer, values: AtomicBuffer) {
    this.id = id;
    this.#metadata = metadata;
    this.#values = values;
  }

  get value(): number {
    return this.#values.getInt64(counterOffset(this.id));
  }

  get ownerId(): number {
    return this.#values.getInt64(counterOffset(this.id) + COUNTER_OWNER_ID_OFFSET);
  }

  get referenceId(): bigint {
    return this.#values.getBigInt64(counterOffset(this.id) + COUNTER_REFERENCE_ID_OFFSET);
  }

  get label(): string {
    const offset = counterMetadataOffset(this.id);
    const length = this.#metadata.getInt32(offset + COUNTER_LABEL_LENGTH_OFFSET);
    return this.#metadata.getAscii(
      offset + COUNTER_LABEL_OFFSET,
      Math.min(Math.max(length, 0), MAX_COUNTER_LABEL_LENGTH),
    );
  }

  get key(): AtomicBuffer {
    return this.#metadata.slice(counterMetadataOffset(this.id) + COUNTER_KEY_OFFSET, MAX_COUNTER_KEY_LENGTH);
  }

  keyInt32(offset: number): number {
    return this.#metadata.getInt32(counterMetadataOffset(this.id) + COUNTER_KEY_OFFSET + offset);
  }

  keyInt64(offset: number): number {
    return this.#metadata.getInt64(counterMetadataOffset(this.id) + COUNTER_KEY_OFFSET + offset);
  }
}

export class CounterTable {
  readonly #byType = new Map<number, CopiedCounter[]>();

  constructor(metadata: AtomicBuffer, values: AtomicBuffer) {
    for (let id = 0; (id + 1) * COUNTER_METADATA_LENGTH <= metadata.capacity; id++) {
      const offset = counterMetadataOffset(id);
      if (metadata.getInt32(offset) === CounterState.ALLOCATED) {
        addTo(
          this.#byType,
          metadata.getInt32(offset + COUNTER_TYPE_ID_OFFSET),
          new CopiedCounter(id, metadata, values),
        );
      }
    }
  }

  of({ typeId }: CounterType): readonly CopiedCounter[] {
    return this.#byType.get(typeId) ?? [];
  }
}

export function addTo<K, V>(groups: Map<K, V[]>, key: K, value: V): void {
  const group = groups.get(key) ?? [];
  group.push(value);
  groups.set(key, group);
}
