// SPDX-License-Identifier: Apache-2.0
/**
 * A counter in shared memory. Most counters have a single writer. `set` and the methods with `Release` or `Plain` in
 * their names are only for such counters. The other methods are atomic and can be used by several writers.
 *
 * @hot
 */
import type { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import {
  Int64Cell,
  loadInt64,
  loadInt64Volatile,
  loadInt64VolatileCell,
  storeInt64Release,
  storeInt64ReleaseCell,
} from '../buffer/int64.ts';
import { counterOffset } from './counters-descriptor.ts';

const scratchCell = new Int64Cell();

/** The allocator of an AtomicCounter, through which the counter is freed and its label is changed. */
export interface CounterOwner {
  free(counterId: number): void;
  appendToLabel(counterId: number, suffix: string): void;
}

/** @source agrona/AtomicCounter, agrona/UnsafeBufferPosition */
export class AtomicCounter {
  readonly id: number;
  private readonly buffer: AtomicBuffer;
  private readonly offset: number;
  private readonly owner: CounterOwner | undefined;
  private closed: boolean;

  /**
   * @param values the buffer with the values of all counters.
   * @param owner frees the counter when the counter is closed. Without an owner, closing does not change the memory.
   */
  constructor(values: AtomicBuffer, counterId: number, owner?: CounterOwner) {
    this.id = counterId;
    this.buffer = values;
    this.offset = counterOffset(counterId);
    this.owner = owner;
    this.closed = false;
    values.boundsCheck(this.offset, 8);
  }

  get isClosed(): boolean {
    return this.closed;
  }

  appendToLabel(suffix: string): void {
    this.owner?.appendToLabel(this.id, suffix);
  }

  /** Frees the counter. Idempotent. */
  close(): void {
    if (!this.closed) {
      this.closed = true;
      this.owner?.free(this.id);
    }
  }

  get(): number {
    return loadInt64Volatile(this.buffer, this.offset >> 3);
  }

  /** Like `get`, but reads into a cell, without allocating. @returns whether the cell's value has changed. @internal */
  getInto(cell: Int64Cell): boolean {
    const before = cell.value;
    loadInt64VolatileCell(this.buffer, this.offset >> 3, cell);
    return cell.value !== before;
  }

  /** Like `set`, without allocating. @internal */
  setFrom(cell: Int64Cell): void {
    storeInt64ReleaseCell(this.buffer, this.offset >> 3, cell);
  }

  /** Like `setFrom`, but skips the write if the counter already has this value. @internal */
  updateFrom(cell: Int64Cell): void {
    loadInt64VolatileCell(this.buffer, this.offset >> 3, scratchCell);
    if (cell.value !== scratchCell.value) {
      storeInt64ReleaseCell(this.buffer, this.offset >> 3, cell);
    }
  }

  /** Like `proposeMaxRelease`, without allocating. @internal */
  proposeMaxFrom(cell: Int64Cell): void {
    loadInt64VolatileCell(this.buffer, this.offset >> 3, scratchCell);
    if (cell.value > scratchCell.value) {
      storeInt64ReleaseCell(this.buffer, this.offset >> 3, cell);
    }
  }

  /** Like `getAndAddRelease`, but returns nothing, because V8 might allocate a returned number on the heap. */
  addRelease(delta: number): void {
    loadInt64VolatileCell(this.buffer, this.offset >> 3, scratchCell);
    scratchCell.value += delta;
    storeInt64ReleaseCell(this.buffer, this.offset >> 3, scratchCell);
  }

  /** Reads the value without memory ordering. Use it in the single writer, or where a stale value does no harm. */
  getPlain(): number {
    return loadInt64(this.buffer, this.offset >> 3);
  }

  /** Returns the exact 64-bit value as a bigint. */
  getBigInt(): bigint {
    return this.buffer.getBigInt64Volatile(this.offset);
  }

  /** Stores the value with release ordering. Use it only for a counter with a single writer. */
  set(value: number): void {
    storeInt64Release(this.buffer, this.offset >> 3, value);
  }

  setPlain(value: number): void {
    this.buffer.putInt64(this.offset, value);
  }

  setBigInt(value: bigint): void {
    this.buffer.putBigInt64Release(this.offset, value);
  }

  /** Adds 1 atomically. @returns the previous value. */
  increment(): number {
    return this.buffer.getRoundedAndAddInt64(this.offset, 1);
  }

  /** Adds `delta` atomically. @returns the previous value. */
  getAndAdd(delta: number): number {
    return this.buffer.getRoundedAndAddInt64(this.offset, delta);
  }

  /** Adds 1, for a counter with a single writer. @returns the previous value. */
  incrementRelease(): number {
    return this.getAndAddRelease(1);
  }

  /** Adds `delta`, for a counter with a single writer. @returns the previous value. */
  getAndAddRelease(delta: number): number {
    const before = loadInt64(this.buffer, this.offset >> 3);
    storeInt64Release(this.buffer, this.offset >> 3, before + delta);
    return before;
  }

  compareAndSet(expected: number, value: number): boolean {
    return this.buffer.compareAndSetInt64(this.offset, expected, value);
  }

  /** Raises the value to `proposed` if that is larger. @returns whether the value has changed. */
  proposeMax(proposed: number): boolean {
    for (;;) {
      const before = loadInt64Volatile(this.buffer, this.offset >> 3);
      if (proposed <= before) {
        return false;
      }
      if (this.buffer.compareAndSetInt64(this.offset, before, proposed)) {
        return true;
      }
    }
  }

  /** Like `proposeMax`, for a single writer. */
  proposeMaxRelease(proposed: number): boolean {
    if (proposed <= loadInt64(this.buffer, this.offset >> 3)) {
      return false;
    }
    storeInt64Release(this.buffer, this.offset >> 3, proposed);
    return true;
  }
}
