// SPDX-License-Identifier: Apache-2.0
/** A copy of a driver's counters. Tools read it, because other processes may change the originals at any time. */
import { STREAM_COUNTER_KEY_REGISTRATION_ID_OFFSET } from '@aeron/codecs/internal';
import {
  AtomicBuffer,
  COUNTER_KEY_OFFSET,
  COUNTER_LENGTH,
  COUNTER_METADATA_LENGTH,
  CounterState,
  CountersReader,
  counterMetadataOffset,
  NULL_COUNTER_ID,
  readCounter,
} from '@aeron/core/internal';

export interface CounterType {
  readonly typeId: number;
}

/** A counter's copy. It decodes its fields only on demand, because a driver can have tens of thousands of counters. */
export class CopiedCounter {
  readonly id: number;
  readonly typeId: number;
  readonly #copy: CountersReader;

  constructor(id: number, copy: CountersReader) {
    this.id = id;
    this.typeId = copy.getCounterTypeId(id);
    this.#copy = copy;
  }

  /** The value, which loses precision above 2^53. */
  get value(): number {
    return this.#copy.getRoundedCounterValue(this.id);
  }

  /** The value with all 64 bits. */
  get exactValue(): bigint {
    return this.#copy.getCounterValueBigInt(this.id);
  }

  get registrationId(): number {
    return this.#copy.getRoundedRegistrationId(this.id);
  }

  get ownerId(): number {
    return this.#copy.getCounterOwnerId(this.id);
  }

  get referenceId(): bigint {
    return this.#copy.getCounterReferenceIdBigInt(this.id);
  }

  /** The unsanitised label from shared memory. Pass it through `printable` before printing. */
  get label(): string {
    return this.#copy.getCounterLabel(this.id);
  }

  get key(): AtomicBuffer {
    return this.#copy.getCounterKey(this.id);
  }

  /** The id of the publication, image or subscription, if this is the counter of a stream. */
  get streamOwnerId(): number {
    return this.keyInt64(STREAM_COUNTER_KEY_REGISTRATION_ID_OFFSET);
  }

  keyInt32(offset: number): number {
    return this.#copy.metaDataBuffer.getInt32(counterMetadataOffset(this.id) + COUNTER_KEY_OFFSET + offset);
  }

  keyInt64(offset: number): number {
    return this.#copy.metaDataBuffer.getRoundedInt64(counterMetadataOffset(this.id) + COUNTER_KEY_OFFSET + offset);
  }
}

export class CounterTable {
  /** The counters in use, in the order of their ids. */
  readonly all: CopiedCounter[] = [];
  readonly #byType: ReadonlyMap<number, CopiedCounter[]>;

  /** @param copy a reader over a private copy of the counters, which no other thread or process changes. */
  constructor(copy: CountersReader) {
    for (let id = copy.nextAllocated(0); id !== NULL_COUNTER_ID; id = copy.nextAllocated(id + 1)) {
      this.all.push(new CopiedCounter(id, copy));
    }
    this.#byType = Map.groupBy(this.all, ({ typeId }) => typeId);
  }

  /** Copies the counters from a driver's memory-mapped CnC file. */
  static copyOf(mapped: CountersReader): CounterTable {
    let count = 0;
    for (let id = mapped.nextAllocated(0); id !== NULL_COUNTER_ID; id = mapped.nextAllocated(id + 1)) {
      count = id + 1;
    }
    const metadata = new AtomicBuffer(new Uint8Array(count * COUNTER_METADATA_LENGTH));
    const values = new AtomicBuffer(new Uint8Array(count * COUNTER_LENGTH));
    const copy = (id: number): boolean => {
      metadata.putBytes(
        counterMetadataOffset(id),
        mapped.metaDataBuffer,
        counterMetadataOffset(id),
        COUNTER_METADATA_LENGTH,
      );
      values.putBytes(id * COUNTER_LENGTH, mapped.valuesBuffer, id * COUNTER_LENGTH, COUNTER_LENGTH);
      // Read the value again as one 64-bit word, because it may have changed while its bytes were being copied.
      values.putBigInt64(id * COUNTER_LENGTH, mapped.getCounterValueBigInt(id));
      return true;
    };
    for (let id = 0; id < count; id++) {
      if (readCounter(mapped, id, copy) === undefined) {
        metadata.putInt32(counterMetadataOffset(id), CounterState.RECLAIMED);
      }
    }
    return new CounterTable(new CountersReader(metadata, values));
  }

  of({ typeId }: CounterType): readonly CopiedCounter[] {
    return this.#byType.get(typeId) ?? [];
  }
}
