// SPDX-License-Identifier: Apache-2.0
/**
 * Allocates and frees counters. Only one thread uses the manager; other threads and processes read the same memory. The
 * id of a freed counter is not reused for a while, so that readers which still have the id do not see the value of
 * another counter. An id that someone may still write to is held back for longer: see `hold`.
 *
 * @source agrona/CountersManager
 */

import { AeronError, withFields } from '@aeron/base/internal';
import type { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import { INT64_MAX_AS_NUMBER } from '../buffer/int64.ts';
import { fenceAfterRelease } from '../buffer/memory-order.ts';
import { AtomicCounter } from './atomic-counter.ts';
import {
  COUNTER_FREE_FOR_REUSE_DEADLINE_OFFSET,
  COUNTER_KEY_OFFSET,
  COUNTER_LABEL_LENGTH_OFFSET,
  COUNTER_LABEL_OFFSET,
  COUNTER_OWNER_ID_OFFSET,
  COUNTER_REFERENCE_ID_OFFSET,
  COUNTER_REGISTRATION_ID_OFFSET,
  COUNTER_TYPE_ID_OFFSET,
  CounterState,
  counterMetadataOffset,
  counterOffset,
  DEFAULT_COUNTER_TYPE_ID,
  MAX_COUNTER_KEY_LENGTH,
  MAX_COUNTER_LABEL_LENGTH,
} from './counters-descriptor.ts';
import { CountersReader } from './counters-reader.ts';

/** Writes the key of a counter into a zeroed buffer of 112 bytes. */
export type CounterKeyWriter = (key: AtomicBuffer) => void;

export interface CountersManagerOptions {
  readonly epochClock: { epochMs(): number };
  /** How long to wait before the id of a freed counter is reused; default 0. */
  readonly freeToReuseTimeoutMs?: number;
}

export class CountersManager extends CountersReader {
  private readonly epochClock: { epochMs(): number };
  private readonly freeToReuseTimeoutMs: number;
  /** Ids of freed counters, oldest first. */
  private readonly freeList: number[] = [];
  /** The holds on ids of freed counters, oldest first. These ids are not in the free list. */
  private readonly holds = new Map<number, { readonly reuse: 'never' | 'last' }>();
  private highWaterMarkId = -1;

  /**
   * @param metadata the metadata buffer. Both this buffer and `values` must be zeroed. See CountersReader for their
   * lengths.
   */
  constructor(metadata: AtomicBuffer, values: AtomicBuffer, options: CountersManagerOptions) {
    super(metadata, values);
    this.epochClock = options.epochClock;
    this.freeToReuseTimeoutMs = options.freeToReuseTimeoutMs ?? 0;
  }

  /** Number of counters that can be allocated now. */
  get available(): number {
    const nowMs = this.epochClock.epochMs();
    const reusableCount = [...this.freeList, ...this.holds.keys()].filter((id) => this.isReusable(id, nowMs)).length;
    return this.maxCounterId - this.highWaterMarkId + reusableCount;
  }

  /**
   * Allocates a counter with the value 0. A key or label that is too long is truncated.
   *
   * @returns the id of the counter.
   * @throws AeronError INSUFFICIENT_CAPACITY if all counters are in use; whatever `writeKey` throws.
   */
  allocate(label: string, typeId = DEFAULT_COUNTER_TYPE_ID, writeKey?: CounterKeyWriter): number {
    const counterId = this.nextCounterId();
    const offset = counterMetadataOffset(counterId);
    if (writeKey !== undefined) {
      try {
        writeKey(this.getCounterKey(counterId));
      } catch (error) {
        this.releaseId(counterId);
        throw error;
      }
    }
    this.putLabel(offset, this.encodeLabel(label));
    this.publish(offset, typeId);
    return counterId;
  }

  /** Like `allocate`, but takes the key and the label as raw bytes. */
  allocateFromBytes(typeId: number, key: Uint8Array, label: Uint8Array): number {
    const counterId = this.nextCounterId();
    const offset = counterMetadataOffset(counterId);
    const keyLength = Math.min(key.length, MAX_COUNTER_KEY_LENGTH);
    this.metaDataBuffer.putUint8Array(offset + COUNTER_KEY_OFFSET, key, 0, keyLength);
    this.putLabel(offset, label);
    this.publish(offset, typeId);
    return counterId;
  }

  /** Allocates a counter that is freed when it is closed. */
  newCounter(label: string, typeId = DEFAULT_COUNTER_TYPE_ID, writeKey?: CounterKeyWriter): AtomicCounter {
    return new AtomicCounter(this.valuesBuffer, this.allocate(label, typeId, writeKey), this);
  }

  /** Frees a counter. @throws AeronError INVALID_ARGUMENT if it is not allocated. */
  free(counterId: number): void {
    const offset = this.metadataOffsetOf(counterId);
    const buffer = this.metaDataBuffer;
    if (buffer.getInt32Volatile(offset) !== CounterState.ALLOCATED) {
      throw new AeronError('INVALID_ARGUMENT', withFields`counter not allocated: counterId=${counterId}`);
    }
    buffer.putInt32Release(offset, CounterState.RECLAIMED);
    fenceAfterRelease(); // a reader that sees the cleared key must also see the new state
    buffer.setMemory(offset + COUNTER_KEY_OFFSET, MAX_COUNTER_KEY_LENGTH, 0);
    buffer.putInt64(
      offset + COUNTER_FREE_FOR_REUSE_DEADLINE_OFFSET,
      this.epochClock.epochMs() + this.freeToReuseTimeoutMs,
    );
    this.freeList.push(counterId);
  }

  /**
   * Holds back the id of a freed counter, because its former owner may still write to it.
   *
   * @param reuse with `last`, the id is reused if no other id is available.
   * @returns a function that ends the hold.
   * @throws AeronError INVALID_ARGUMENT if the counter is not freed, or is already held.
   */
  hold(counterId: number, reuse: 'never' | 'last'): () => void {
    const index = this.freeList.lastIndexOf(counterId);
    if (index < 0) {
      throw new AeronError('INVALID_ARGUMENT', withFields`counter is not free: counterId=${counterId}`);
    }
    const hold = { reuse };
    this.freeList.splice(index, 1);
    this.holds.set(counterId, hold);
    return () => {
      if (this.holds.get(counterId) === hold) {
        this.holds.delete(counterId);
        this.freeList.push(counterId);
      }
    };
  }

  setCounterValue(counterId: number, value: number): void {
    this.valuesBuffer.putInt64Release(this.offsetOf(counterId), value);
  }

  setCounterRegistrationId(counterId: number, registrationId: number | bigint): void {
    const offset = this.offsetOf(counterId) + COUNTER_REGISTRATION_ID_OFFSET;
    if (typeof registrationId === 'bigint') {
      this.valuesBuffer.putBigInt64Release(offset, registrationId);
    } else {
      this.valuesBuffer.putInt64Release(offset, registrationId);
    }
  }

  setCounterOwnerId(counterId: number, ownerId: number): void {
    this.valuesBuffer.putInt64(this.offsetOf(counterId) + COUNTER_OWNER_ID_OFFSET, ownerId);
  }

  setCounterReferenceId(counterId: number, referenceId: number): void {
    this.valuesBuffer.putInt64(this.offsetOf(counterId) + COUNTER_REFERENCE_ID_OFFSET, referenceId);
  }

  setCounterLabel(counterId: number, label: string): void {
    this.putLabel(this.metadataOffsetOf(counterId), this.encodeLabel(label));
  }

  /** Appends `suffix` to the label, truncated to the maximum label length. */
  appendToLabel(counterId: number, suffix: string): void {
    const offset = this.metadataOffsetOf(counterId);
    const buffer = this.metaDataBuffer;
    const storedLength = buffer.getInt32Volatile(offset + COUNTER_LABEL_LENGTH_OFFSET);
    const length = Math.min(Math.max(storedLength, 0), MAX_COUNTER_LABEL_LENGTH);
    const bytes = this.encodeLabel(suffix);
    const addedLength = Math.min(bytes.length, MAX_COUNTER_LABEL_LENGTH - length);
    buffer.putUint8Array(offset + COUNTER_LABEL_OFFSET + length, bytes, 0, addedLength);
    buffer.putInt32Release(offset + COUNTER_LABEL_LENGTH_OFFSET, length + addedLength);
  }

  private nextCounterId(): number {
    const nowMs = this.freeList.length + this.holds.size === 0 ? 0 : this.epochClock.epochMs();
    const index = this.freeList.findIndex((id) => this.isReusable(id, nowMs));
    if (index >= 0) {
      return this.reuse(this.freeList.splice(index, 1)[0] as number);
    }
    if (this.highWaterMarkId < this.maxCounterId) {
      return ++this.highWaterMarkId;
    }
    for (const counterId of this.holds.keys()) {
      if (this.isReusable(counterId, nowMs)) {
        this.holds.delete(counterId);
        return this.reuse(counterId);
      }
    }
    throw new AeronError(
      'INSUFFICIENT_CAPACITY',
      withFields`unable to allocate counter, because all counter slots are in use: maxCounterId=${this.maxCounterId}`,
    );
  }

  private isReusable(counterId: number, nowMs: number): boolean {
    return this.holds.get(counterId)?.reuse !== 'never' && nowMs >= this.getFreeForReuseDeadlineMs(counterId);
  }

  private reuse(counterId: number): number {
    const offset = counterOffset(counterId);
    // The registration id is cleared first. A reader that identifies the counter by its registration id must see a
    // mismatch before the value changes.
    this.valuesBuffer.putInt64Release(offset + COUNTER_REGISTRATION_ID_OFFSET, 0);
    fenceAfterRelease();
    this.valuesBuffer.putInt64(offset + COUNTER_OWNER_ID_OFFSET, 0);
    this.valuesBuffer.putInt64(offset + COUNTER_REFERENCE_ID_OFFSET, 0);
    this.valuesBuffer.putInt64Release(offset, 0);
    return counterId;
  }

  // Puts the id of a failed allocation at the front of the free list, so that the id is used next. Otherwise the record
  // of that id could stay unused. Readers stop at the first unused record, and would miss all counters with higher ids.
  private releaseId(counterId: number): void {
    const offset = counterMetadataOffset(counterId);
    this.metaDataBuffer.setMemory(offset + COUNTER_KEY_OFFSET, MAX_COUNTER_KEY_LENGTH, 0);
    this.metaDataBuffer.putInt64(offset + COUNTER_FREE_FOR_REUSE_DEADLINE_OFFSET, 0);
    this.freeList.unshift(counterId);
  }

  private publish(metadataOffset: number, typeId: number): void {
    const buffer = this.metaDataBuffer;
    buffer.putInt32(metadataOffset + COUNTER_TYPE_ID_OFFSET, typeId);
    buffer.putInt64(metadataOffset + COUNTER_FREE_FOR_REUSE_DEADLINE_OFFSET, INT64_MAX_AS_NUMBER);
    buffer.putInt32Release(metadataOffset, CounterState.ALLOCATED);
  }

  private encodeLabel(label: string): Uint8Array {
    // biome-ignore lint/suspicious/noControlCharactersInRegex: that is what ASCII is
    return Buffer.from(label.replace(/[^\x00-\x7f]/g, '?'));
  }

  private putLabel(metadataOffset: number, label: Uint8Array): void {
    const length = Math.min(label.length, MAX_COUNTER_LABEL_LENGTH);
    this.metaDataBuffer.putUint8Array(metadataOffset + COUNTER_LABEL_OFFSET, label, 0, length);
    this.metaDataBuffer.putInt32Release(metadataOffset + COUNTER_LABEL_LENGTH_OFFSET, length);
  }
}
