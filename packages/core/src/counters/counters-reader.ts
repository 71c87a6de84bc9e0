// SPDX-License-Identifier: Apache-2.0
/**
 * Reads counters, even while another process changes them. The reader can be used in any thread. A length that is read
 * from the shared memory is clamped to the size of a record.
 *
 * @source agrona/CountersReader
 */

import { AeronError, checkArgument, Expect, withFields } from '@aeron/base/internal';
import { ExpectObject } from '../base/expect-object.ts';
import type { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import { toExactNumber } from '../buffer/exact-number.ts';
import {
  COUNTER_FREE_FOR_REUSE_DEADLINE_OFFSET,
  COUNTER_KEY_OFFSET,
  COUNTER_LABEL_LENGTH_OFFSET,
  COUNTER_LABEL_OFFSET,
  COUNTER_LENGTH,
  COUNTER_METADATA_LENGTH,
  COUNTER_OWNER_ID_OFFSET,
  COUNTER_REFERENCE_ID_OFFSET,
  COUNTER_REGISTRATION_ID_OFFSET,
  COUNTER_TYPE_ID_OFFSET,
  CounterState,
  MAX_COUNTER_KEY_LENGTH,
  MAX_COUNTER_LABEL_LENGTH,
  NULL_COUNTER_ID,
} from './counters-descriptor.ts';

/** Called for each counter. */
export type CounterConsumer = (value: number, counterId: number, label: string) => void;
/** Called for each counter. `key` is a view of the counter's 112-byte key. */
export type CounterMetadataConsumer = (counterId: number, typeId: number, key: AtomicBuffer, label: string) => void;

/** Reads the counters of a driver and its clients, from any thread. */
export class CountersReader {
  /** The result of a search that found no counter. */
  static readonly NULL_COUNTER_ID = NULL_COUNTER_ID;
  /** The state of a counter that was never allocated. */
  static readonly RECORD_UNUSED = CounterState.UNUSED;
  /** The state of a counter that is in use. */
  static readonly RECORD_ALLOCATED = CounterState.ALLOCATED;
  /** The state of a counter that has been freed. */
  static readonly RECORD_RECLAIMED = CounterState.RECLAIMED;

  readonly metaDataBuffer: AtomicBuffer;
  readonly valuesBuffer: AtomicBuffer;
  /** The largest possible counter id. */
  readonly maxCounterId: number;

  /** @throws AeronError INVALID_ARGUMENT unless both buffers are 8-byte aligned and `metadata` covers every counter. */
  constructor(metadata: AtomicBuffer, values: AtomicBuffer) {
    checkArgument('metadata', metadata, ExpectObject.atomicBuffer);
    checkArgument('values', values, ExpectObject.atomicBuffer);
    const count = Math.floor(values.capacity / COUNTER_LENGTH);
    if (metadata.capacity < count * COUNTER_METADATA_LENGTH) {
      throw new AeronError(
        'INVALID_ARGUMENT',
        withFields`counters metadata too short to describe all counters in the values buffer: metadataLength=${metadata.capacity} valuesLength=${values.capacity}`,
      );
    }
    if (count > 0 && (values.int32.length === 0 || metadata.int32.length === 0)) {
      throw new AeronError(
        'INVALID_ARGUMENT',
        withFields`the buffers of the counters must start at a byte offset that is a multiple of 8: valuesLength=${values.capacity}`,
      );
    }
    this.metaDataBuffer = metadata;
    this.valuesBuffer = values;
    this.maxCounterId = count - 1;
  }

  /** Calls the consumer for each allocated counter, in the order of their ids. */
  forEach(consumer: CounterConsumer): void {
    checkArgument('consumer', consumer, Expect.function);
    for (let id = this.nextAllocated(0); id !== NULL_COUNTER_ID; id = this.nextAllocated(id + 1)) {
      const label = this.getCounterLabel(id);
      consumer(this.getRoundedCounterValue(id), id, label);
    }
  }

  /** Like `forEach`, but passes each counter's type id and key instead of its value. */
  forEachMetadata(consumer: CounterMetadataConsumer): void {
    checkArgument('consumer', consumer, Expect.function);
    for (let id = this.nextAllocated(0); id !== NULL_COUNTER_ID; id = this.nextAllocated(id + 1)) {
      consumer(id, this.getCounterTypeId(id), this.getCounterKey(id), this.getCounterLabel(id));
    }
  }

  /**
   * Finds a counter by its registration id.
   *
   * @param registrationId pass a bigint if the id needs all 64 bits, as the id of a static counter may.
   * @returns the id of the first counter with this registration id, or NULL_COUNTER_ID.
   */
  findByRegistrationId(registrationId: number | bigint): number {
    checkArgument('registrationId', registrationId, Expect.int64);
    let id = this.nextAllocated(0);
    while (id !== NULL_COUNTER_ID && !this.hasRegistrationId(id, registrationId)) {
      id = this.nextAllocated(id + 1);
    }
    return id;
  }

  /** @returns the id of the first counter with this type and registration id, or NULL_COUNTER_ID. */
  findByTypeIdAndRegistrationId(typeId: number, registrationId: number | bigint): number {
    checkArgument('typeId', typeId, Expect.int32);
    checkArgument('registrationId', registrationId, Expect.int64);
    let id = this.nextAllocated(0);
    while (
      id !== NULL_COUNTER_ID &&
      (this.getCounterTypeId(id) !== typeId || !this.hasRegistrationId(id, registrationId))
    ) {
      id = this.nextAllocated(id + 1);
    }
    return id;
  }

  /** @returns the first id of an allocated counter at or after `counterId`, or NULL_COUNTER_ID. */
  nextAllocated(counterId: number): number {
    checkArgument('counterId', counterId, Expect.int32);
    for (let id = Math.max(counterId, 0); id <= this.maxCounterId; id++) {
      const state = this.metaDataBuffer.getInt32Volatile(id * COUNTER_METADATA_LENGTH);
      if (state === CounterState.ALLOCATED) {
        return id;
      }
      if (state === CounterState.UNUSED) {
        return NULL_COUNTER_ID;
      }
    }
    return NULL_COUNTER_ID;
  }

  /**
   * Returns the value of a counter, read with acquire order.
   *
   * @throws AeronError INVALID_ARGUMENT for an id that is out of range, as do all `getCounter…` methods; RangeError
   *   if a number would round the value.
   */
  getCounterValue(counterId: number): number {
    const value = this.getRoundedCounterValue(counterId);
    return Number.isSafeInteger(value)
      ? value
      : toExactNumber(this.getCounterValueBigInt(counterId), 'getCounterValueBigInt');
  }

  /** @internal */
  getRoundedCounterValue(counterId: number): number {
    return this.valuesBuffer.getRoundedInt64Volatile(this.offsetOf(counterId));
  }

  /** Returns the exact 64-bit value of a counter as a bigint, read with acquire ordering. */
  getCounterValueBigInt(counterId: number): bigint {
    return this.valuesBuffer.getBigInt64Volatile(this.offsetOf(counterId));
  }

  /** Returns the registration id, which is often a correlation id. @throws RangeError if a number would round it. */
  getCounterRegistrationId(counterId: number): number {
    const value = this.getRoundedRegistrationId(counterId);
    return Number.isSafeInteger(value)
      ? value
      : toExactNumber(this.getCounterRegistrationIdBigInt(counterId), 'getCounterRegistrationIdBigInt');
  }

  /** @internal */
  getRoundedRegistrationId(counterId: number): number {
    return this.valuesBuffer.getRoundedInt64Volatile(this.offsetOf(counterId) + COUNTER_REGISTRATION_ID_OFFSET);
  }

  /** Returns the exact 64-bit registration id as a bigint. */
  getCounterRegistrationIdBigInt(counterId: number): bigint {
    return this.valuesBuffer.getBigInt64Volatile(this.offsetOf(counterId) + COUNTER_REGISTRATION_ID_OFFSET);
  }

  /** Id of the client that owns the counter; 0 for counters of the driver, -1 for static counters. */
  getCounterOwnerId(counterId: number): number {
    return this.valuesBuffer.getRoundedInt64(this.offsetOf(counterId) + COUNTER_OWNER_ID_OFFSET);
  }

  /** An id chosen by the owner, such as a stream's registration id, or 0. @throws RangeError instead of rounding. */
  getCounterReferenceId(counterId: number): number {
    const value = this.getRoundedReferenceId(counterId);
    return Number.isSafeInteger(value)
      ? value
      : toExactNumber(this.getCounterReferenceIdBigInt(counterId), 'getCounterReferenceIdBigInt');
  }

  /** @internal */
  getRoundedReferenceId(counterId: number): number {
    return this.valuesBuffer.getRoundedInt64(this.offsetOf(counterId) + COUNTER_REFERENCE_ID_OFFSET);
  }

  /** Returns the exact 64-bit reference id as a bigint. */
  getCounterReferenceIdBigInt(counterId: number): bigint {
    return this.valuesBuffer.getBigInt64Volatile(this.offsetOf(counterId) + COUNTER_REFERENCE_ID_OFFSET);
  }

  /** Returns the counter's state, as a value of `CounterState`. */
  getCounterState(counterId: number): number {
    return this.metaDataBuffer.getInt32Volatile(this.metadataOffsetOf(counterId));
  }

  /** Returns the counter's type id, as listed in the counters reference. Applications use ids of 1000 and above. */
  getCounterTypeId(counterId: number): number {
    return this.metaDataBuffer.getInt32(this.metadataOffsetOf(counterId) + COUNTER_TYPE_ID_OFFSET);
  }

  /** The time in epoch ms from which the id can be reused. It is 2^63 while the counter is allocated. */
  getFreeForReuseDeadlineMs(counterId: number): number {
    return this.metaDataBuffer.getRoundedInt64(
      this.metadataOffsetOf(counterId) + COUNTER_FREE_FOR_REUSE_DEADLINE_OFFSET,
    );
  }

  /** The label, at most 380 bytes of UTF-8. */
  getCounterLabel(counterId: number): string {
    const offset = this.metadataOffsetOf(counterId);
    const length = this.metaDataBuffer.getInt32Volatile(offset + COUNTER_LABEL_LENGTH_OFFSET);
    const clamped = Math.min(Math.max(length, 0), MAX_COUNTER_LABEL_LENGTH);
    return this.metaDataBuffer.getUtf8(offset + COUNTER_LABEL_OFFSET, clamped);
  }

  /** Returns a view of the counter's 112-byte key. */
  getCounterKey(counterId: number): AtomicBuffer {
    return this.metaDataBuffer.slice(this.metadataOffsetOf(counterId) + COUNTER_KEY_OFFSET, MAX_COUNTER_KEY_LENGTH);
  }

  /** @internal */
  protected offsetOf(counterId: number): number {
    return (counterId | 0) === counterId && counterId >= 0 && counterId <= this.maxCounterId
      ? counterId * COUNTER_LENGTH
      : this.throwOutOfRange(counterId);
  }

  /** @internal */
  protected metadataOffsetOf(counterId: number): number {
    return (counterId | 0) === counterId && counterId >= 0 && counterId <= this.maxCounterId
      ? counterId * COUNTER_METADATA_LENGTH
      : this.throwOutOfRange(counterId);
  }

  private hasRegistrationId(counterId: number, registrationId: number | bigint): boolean {
    return typeof registrationId === 'bigint'
      ? this.getCounterRegistrationIdBigInt(counterId) === registrationId
      : this.getRoundedRegistrationId(counterId) === registrationId;
  }

  private throwOutOfRange(counterId: number): never {
    throw new AeronError(
      'INVALID_ARGUMENT',
      withFields`counter id out of range: counterId=${counterId} maxCounterId=${this.maxCounterId}`,
    );
  }

  /** Returns a short description for logs. It does not list the counters. */
  toString(): string {
    return `CountersReader{maxCounterId=${this.maxCounterId}}`;
  }

  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.toString();
  }
}
