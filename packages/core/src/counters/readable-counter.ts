// SPDX-License-Identifier: Apache-2.0
/**
 * A counter that belongs to another client or to the driver. Read-only.
 *
 * @source aeron-client/ReadableCounter
 */

import { AeronError, checkArgument, Expect, withFields } from '@aeron/base/internal';
import { ExpectObject } from '../base/expect-object.ts';
import type { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import { toExactNumber } from '../buffer/exact-number.ts';
import { CounterState, counterOffset } from './counters-descriptor.ts';
import type { CountersReader } from './counters-reader.ts';

/** A counter that belongs to another client or to the driver. Read-only. */
export class ReadableCounter {
  readonly counterId: number;
  private readonly exactRegistrationId: bigint;
  private readonly reader: CountersReader;
  private readonly values: AtomicBuffer;
  private readonly offset: number;
  private closed = false;

  /** @throws AeronError INVALID_ARGUMENT if the counter is not allocated. */
  constructor(reader: CountersReader, counterId: number);
  /** Uses the given registration id instead of reading it from the counter. */
  constructor(reader: CountersReader, registrationId: number, counterId: number);
  constructor(reader: CountersReader, firstId: number, secondId?: number) {
    checkArgument('reader', reader, ExpectObject.countersReader);
    if (secondId !== undefined) {
      checkArgument('registrationId', firstId, Expect.safeInteger);
    }
    const counterId = secondId === undefined ? firstId : secondId;
    const state = reader.getCounterState(counterId);
    if (state !== CounterState.ALLOCATED) {
      throw new AeronError(
        'INVALID_ARGUMENT',
        withFields`counter not allocated: counterId=${counterId} state=${state}`,
      );
    }
    this.reader = reader;
    this.counterId = counterId;
    this.exactRegistrationId =
      secondId === undefined ? reader.getCounterRegistrationIdBigInt(counterId) : BigInt(firstId);
    this.values = reader.valuesBuffer;
    this.offset = counterOffset(counterId);
  }

  /** The counter's registration id. @throws RangeError if a number would round it. */
  get registrationId(): number {
    return toExactNumber(this.exactRegistrationId, 'CountersReader.getCounterRegistrationIdBigInt');
  }

  /**
   * The value with acquire order: everything that the writer stored before the value is visible.
   *
   * @throws RangeError if a number would round the value.
   */
  get(): number {
    return this.exact(this.values.getRoundedInt64Volatile(this.offset));
  }

  /** Returns the value without memory ordering, so it may be stale. That is sufficient for statistics. */
  getPlain(): number {
    return this.exact(this.values.getRoundedInt64(this.offset));
  }

  private exact(value: number): number {
    return Number.isSafeInteger(value) ? value : toExactNumber(this.getBigInt(), 'getBigInt');
  }

  /** Returns the exact 64-bit value as a bigint. */
  getBigInt(): bigint {
    return this.values.getBigInt64Volatile(this.offset);
  }

  /** The counter's state, as a value of `CounterState`. */
  get state(): number {
    return this.reader.getCounterState(this.counterId);
  }

  /** The current label. */
  get label(): string {
    return this.reader.getCounterLabel(this.counterId);
  }

  /** Whether `close` was called. See `state` for whether the counter still exists. */
  get isClosed(): boolean {
    return this.closed;
  }

  /** Marks this object as closed. Only the owner can free the counter itself. Idempotent. */
  close(): void {
    this.closed = true;
  }

  /** A string for logs: id, value and label. */
  toString(): string {
    const isMapped = this.values.bytes.length > 0; // The memory is unmapped once the client has closed.
    const content = isMapped ? ` value=${this.getBigInt()} label=${this.label}` : '';
    return `ReadableCounter{counterId=${this.counterId} isClosed=${this.closed}${content}}`;
  }

  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.toString();
  }
}
