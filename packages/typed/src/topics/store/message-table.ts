// SPDX-License-Identifier: Apache-2.0
/**
 * The storage of `Deliveries`: one row for each message that a shared consumer has loaded and not completed. The rows
 * are in typed arrays, so that a million of them fit into 70 MiB. They are sorted by id. See
 * docs/internals/typed-services.md#workers.
 *
 * Row numbers differ between the members, and can change in `append`. Nothing replicated may depend on them.
 */

import { mixHashWord } from '@aeron/core/internal';
import { NO_KEY } from '@aeron/service-protocol/internal';

export const NONE = -1;
/** The memory per row in bytes: its columns, one queue slot, and 1.5 slots in the hash table of keys. */
export const ROW_LENGTH = 68;

/** The states of a row. Snapshots store these numbers, so they must not change. */
export const ENDED = 0;
/** The message waits for its due time, and is not yet in the queue of its key. */
export const DELAYED = 1;
export const BEHIND = 2;
export const READY = 3;
export const RETRY = 4;
export const POSSIBLE_POISON = 5;
export const HELD = 6;
export const DEAD_LETTERING = 7;

/** The flags of a row. Snapshots store these numbers, so they must not change. */
export const IS_REDRIVEN = 1;
/** The message is the first in the queue of its key. */
export const IS_FIRST = 2;
/** All earlier messages of the same key are done. */
export const IS_NEXT = 4;
/** The message is acknowledged, but it or an earlier message with its key is still in flight at another worker. */
export const IS_DONE = 8;
export const IS_POSSIBLE_POISON = 16;
/** The message is a possible poison message, and its worker has reported that its handler is running now. */
export const IS_ISOLATED = 32;
/** The message had a delay, so its age does not show whether its consumer is behind. */
export const WAS_DELAYED = 64;
/** The message was published with a wall-clock due time. */
export const HAS_WALL_TIME = 128;

/** A table doubles up to this many rows. It then grows by this many rows or by an eighth, whichever is more. */
const MAX_DOUBLING_ROW_COUNT = 8192;
const MIN_SPARE_ROW_COUNT = 16;
const TWO_POW_32 = 2 ** 32;

/** A typed array. Reads are never out of bounds, so its element type excludes `undefined`. */
interface Column {
  // biome-ignore lint/suspicious/noExplicitAny: with `number`, each read would be `number | undefined`
  [row: number]: any;
  readonly length: number;
  slice(start: number, end: number): Column;
  fill(value: number): Column;
}

/** A row in a snapshot. */
export type StoredRow = readonly [
  id: number,
  offset: number,
  key: number,
  length: number,
  mark: number,
  deliveryCount: number,
  failureCount: number,
  next: number,
  state: number,
  flags: number,
  reason: number,
  error: number,
];

class Columns {
  /** `id`, `offset`, `key` and `length` never change once a row is written. */
  readonly id: Column;
  readonly offset: Column;
  readonly key: Column;
  readonly length: Column;
  /** The due time or lease number (see `Deliveries`), by which a `RowQueue` sorts its rows. */
  readonly mark: Column;
  readonly deliveryCount: Column;
  readonly failureCount: Column;
  /** The row of the next message with the same key. */
  readonly next: Column;
  /** The row's index in its `RowQueue`. While a lease is built: the row's position among the leased rows of its key. */
  readonly heapIndex: Column;
  readonly state: Column;
  readonly flags: Column;
  readonly reason: Column;
  readonly error: Column;

  /** @param original columns to copy for a snapshot. Immutable columns are shared, and `heapIndex` is omitted. */
  constructor(capacity: number, original?: Columns) {
    this.id = original?.id ?? new Float64Array(capacity);
    this.offset = original?.offset ?? new Float64Array(capacity);
    this.key = original?.key ?? new Float64Array(capacity);
    this.length = original?.length ?? new Uint32Array(capacity);
    this.mark = original?.mark.slice(0, capacity) ?? new Float64Array(capacity);
    this.deliveryCount = original?.deliveryCount.slice(0, capacity) ?? new Uint32Array(capacity);
    this.failureCount = original?.failureCount.slice(0, capacity) ?? new Uint32Array(capacity);
    this.next = original?.next.slice(0, capacity) ?? new Int32Array(capacity);
    this.heapIndex = new Int32Array(original === undefined ? capacity : 0);
    this.state = original?.state.slice(0, capacity) ?? new Uint8Array(capacity);
    this.flags = original?.flags.slice(0, capacity) ?? new Uint8Array(capacity);
    this.reason = original?.reason.slice(0, capacity) ?? new Uint8Array(capacity);
    this.error = original?.error.slice(0, capacity) ?? new Uint8Array(capacity);
  }
}

/** A binary heap of rows, ordered by `mark` and then by message id. */
class RowQueue {
  size = 0;
  rows: Column = new Int32Array(0);
  readonly #table: MessageTable;

  constructor(table: MessageTable) {
    this.#table = table;
  }

  /** The earliest due time in the queue; Infinity if the queue is empty. */
  get dueMs(): number {
    return this.size === 0 ? Number.POSITIVE_INFINITY : this.#table.columns.mark[this.rows[0]];
  }

  push(row: number): void {
    if (this.size === this.rows.length) {
      this.resize();
    }
    this.#sift(row, this.size++);
  }

  remove(row: number): void {
    const last = this.rows[--this.size];
    if (last !== row) {
      this.#sift(last, this.#table.columns.heapIndex[row]);
    }
  }

  resize(): void {
    const rows = new Int32Array(capacityFor(this.size));
    rows.set(this.rows.slice(0, this.size));
    this.rows = rows;
  }

  /** Puts the row into a free heap slot, and sifts it up or down. */
  #sift(row: number, freeIndex: number): void {
    const { rows, size } = this;
    const { mark, heapIndex } = this.#table.columns;
    let at = freeIndex;
    for (let parent = (at - 1) >> 1; at > 0 && isBefore(mark, row, rows[parent]); parent = (at - 1) >> 1) {
      rows[at] = rows[parent];
      heapIndex[rows[at]] = at;
      at = parent;
    }
    for (let child = 2 * at + 1; child < size; child = 2 * at + 1) {
      child += child + 1 < size && isBefore(mark, rows[child + 1], rows[child]) ? 1 : 0;
      if (!isBefore(mark, rows[child], row)) {
        break;
      }
      rows[at] = rows[child];
      heapIndex[rows[at]] = at;
      at = child;
    }
    rows[at] = row;
    heapIndex[row] = at;
  }
}

function isBefore(mark: Column, first: number, second: number): boolean {
  return mark[first] < mark[second] || (mark[first] === mark[second] && first < second);
}

export class MessageTable {
  columns: Columns;
  /** The number of rows whose state is not `ENDED`. */
  count = 0;
  /** The number of the first unused row. */
  end = 0;
  /** A cache for `Deliveries.lowestOffset`. Each row before this one is `ENDED`, or is a redriven dead letter. */
  oldest = 0;
  readonly ready = new RowQueue(this);
  readonly retries = new RowQueue(this);
  readonly possiblePoisons = new RowQueue(this);
  /** A hash table from each key to its last row. An `ENDED` row keeps its slot until the next compaction. */
  #lastRowByKey: Column;
  /** Whether a snapshot shares the immutable columns, so that they must not be compacted in place. */
  #isSharedWithSnapshot = false;
  #lastFoundRow = 0;
  readonly #seed: number;

  /** @param seed the hash seed. It must be secret, or a publisher could choose keys that collide in the hash table. */
  constructor(seed: number, count = 0) {
    this.#seed = seed;
    this.columns = new Columns(capacityFor(count));
    this.#lastRowByKey = slotsFor(this.columns);
  }

  /** Adds a row for a message, and returns it. The row is not yet in any queue. */
  append(id: number, offset: number, key: number, length: number): number {
    if (this.end === this.columns.id.length) {
      this.#compact();
    }
    const { columns } = this;
    const row = this.end++;
    columns.id[row] = id;
    columns.offset[row] = offset;
    columns.key[row] = key;
    columns.length[row] = length;
    columns.mark[row] = 0;
    columns.deliveryCount[row] = 0;
    columns.failureCount[row] = 0;
    columns.next[row] = NONE;
    columns.state[row] = BEHIND;
    columns.flags[row] = 0;
    columns.reason[row] = 0;
    columns.error[row] = 0;
    this.count++;
    return row;
  }

  /** Appends a row to its key's queue. @returns the previous row of the key, or NONE. */
  enqueue(row: number): number {
    const { key, next, state } = this.columns;
    if (key[row] === NO_KEY) {
      return NONE;
    }
    const slots = this.#lastRowByKey;
    let slot = (mixHashWord(mixHashWord(this.#seed, key[row] >>> 0), key[row] / TWO_POW_32) >>> 1) % slots.length;
    while (slots[slot] !== NONE && key[slots[slot]] !== key[row]) {
      slot = slot + 1 === slots.length ? 0 : slot + 1;
    }
    const last = slots[slot];
    slots[slot] = row;
    if (last === NONE || state[last] === ENDED) {
      return NONE;
    }
    next[last] = row;
    return last;
  }

  queueOf(row: number): RowQueue | undefined {
    const state = this.columns.state[row];
    return state === READY || state === DELAYED
      ? this.ready
      : state === RETRY
        ? this.retries
        : state === POSSIBLE_POISON
          ? this.possiblePoisons
          : undefined;
  }

  /** Returns the row of the message with this id, or NONE if the message has ended. */
  find(id: number): number {
    const { id: ids, state } = this.columns;
    // Try the row after the last result first, because most reports name consecutive messages.
    const row =
      this.#lastFoundRow + 1 < this.end && ids[this.#lastFoundRow + 1] === id ? this.#lastFoundRow + 1 : this.from(id);
    this.#lastFoundRow = row;
    return row < this.end && ids[row] === id && state[row] !== ENDED ? row : NONE;
  }

  /** Returns the first row whose id is at least `id`, or `end` if there is none. That row may have ended. */
  from(id: number): number {
    const ids = this.columns.id;
    let low = 0;
    for (let high = this.end; low < high;) {
      const middle = (low + high) >>> 1;
      if (ids[middle] < id) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Adds `shiftMs` to the due time of each message that still waits for a wall-clock time. */
  shiftWallClockDueTimes(shiftMs: number): void {
    const { flags, mark, state } = this.columns;
    for (let row = 0; row < this.end; row++) {
      if (state[row] === DELAYED && (flags[row] & HAS_WALL_TIME) !== 0) {
        this.ready.remove(row);
        mark[row] += shiftMs;
        this.ready.push(row);
      }
    }
  }

  /** Releases memory if many rows have ended. */
  shrink(): void {
    if (this.columns.id.length > 2 * capacityFor(this.count)) {
      this.#compact();
    }
  }

  /** Returns a copy of the rows for a snapshot, with `next` renumbered to skip the ended rows. */
  frozen(): Iterable<StoredRow> {
    this.#isSharedWithSnapshot = true;
    return storedRowsOf(new Columns(this.end, this.columns));
  }

  /** Adds the next row of a snapshot. The table must have been created with capacity for all rows of that snapshot. */
  load([id, offset, key, length, mark, deliveryCount, failureCount, next, state, ...bytes]: StoredRow): void {
    const row = this.append(id, offset, key, length);
    const { columns } = this;
    columns.mark[row] = mark;
    columns.deliveryCount[row] = deliveryCount;
    columns.failureCount[row] = failureCount;
    columns.next[row] = next;
    columns.state[row] = state;
    [columns.flags[row], columns.reason[row], columns.error[row]] = bytes;
    this.queueOf(row)?.push(row);
    this.#indexRow(row);
  }

  #compact(): void {
    const from = this.columns;
    const newCapacity = capacityFor(this.count);
    const canKeepCapacity = 2 * from.id.length >= this.count + newCapacity && from.id.length <= 2 * newCapacity;
    const to = canKeepCapacity && !this.#isSharedWithSnapshot ? from : new Columns(newCapacity);
    // The slots are rebuilt below. Until then, their array is reused to hold the new number of each row.
    const newRows = this.#lastRowByKey;
    const end = assignNewRowNumbers(from.state, this.end, newRows);
    for (const name of Object.keys(to) as (keyof Columns)[]) {
      moveRows(from[name], to[name], newRows, this.end);
    }
    renumber(to.next, end, newRows);
    for (const queue of [this.ready, this.retries, this.possiblePoisons]) {
      renumber(queue.rows, queue.size, newRows);
      if (queue.rows.length > 2 * capacityFor(queue.size)) {
        queue.resize();
      }
    }
    this.columns = to;
    this.end = end;
    this.oldest = 0;
    this.#isSharedWithSnapshot = false;
    this.#lastRowByKey = to === from ? newRows.fill(NONE) : slotsFor(to);
    this.#indexAll();
  }

  #indexAll(): void {
    for (let row = 0; row < this.end; row++) {
      this.#indexRow(row);
    }
  }

  #indexRow(row: number): void {
    const { next, state } = this.columns;
    if (next[row] === NONE && state[row] !== DELAYED) {
      this.enqueue(row);
    }
  }
}

/** Assigns consecutive numbers to the rows that have not ended, and NONE to the others. @returns their count. */
function assignNewRowNumbers(state: Column, end: number, numbers: Column): number {
  let count = 0;
  for (let row = 0; row < end; row++) {
    numbers[row] = state[row] === ENDED ? NONE : count++;
  }
  return count;
}

function moveRows(from: Column, to: Column, numbers: Column, end: number): void {
  for (let row = 0; row < end; row++) {
    if (numbers[row] !== NONE) {
      to[numbers[row]] = from[row];
    }
  }
}

function renumber(rows: Column, count: number, numbers: Column): void {
  for (let at = 0; at < count; at++) {
    rows[at] = rows[at] === NONE ? NONE : numbers[rows[at]];
  }
}

function capacityFor(count: number): number {
  return count + Math.max(count >>> 3, Math.min(count, MAX_DOUBLING_ROW_COUNT)) + MIN_SPARE_ROW_COUNT;
}

function slotsFor({ id: { length } }: Columns): Column {
  return new Int32Array(length + (length >>> 1)).fill(NONE);
}

function* storedRowsOf(columns: Columns): Generator<StoredRow> {
  const { id, offset, key, length, mark, deliveryCount, failureCount, next, state, flags, reason, error } = columns;
  const numbers: Column = new Int32Array(state.length);
  assignNewRowNumbers(state, state.length, numbers);
  for (let row = 0; row < state.length; row++) {
    if (state[row] !== ENDED) {
      const counts = [deliveryCount[row], failureCount[row], next[row] === NONE ? NONE : numbers[next[row]]] as const;
      yield [
        id[row],
        offset[row],
        key[row],
        length[row],
        mark[row],
        ...counts,
        state[row],
        flags[row],
        reason[row],
        error[row],
      ];
    }
  }
}

/** Interns the last error texts of waiting messages, so that a row stores only a one-byte id instead of the text. */
export class ErrorMessages {
  memoryLength = 0;
  /** The texts by id, with their reference counts. The id 0 means no text. */
  readonly #entries: ({ readonly text: string; count: number } | null)[] = [null];

  constructor(entries: ReturnType<ErrorMessages['stored']> = []) {
    for (const entry of entries) {
      this.#entries.push(entry && { text: entry[0], count: entry[1] });
      this.memoryLength += entry === null ? 0 : messageLength(entry[0]);
    }
  }

  stored(): (readonly [text: string, count: number] | null)[] {
    return this.#entries.slice(1).map((entry) => entry && [entry.text, entry.count]);
  }

  textOf(number: number): string | undefined {
    return this.#entries[number]?.text;
  }

  /** Increments a text's reference count. @returns its id, or 0 if there is no capacity for a new text. */
  add(text: string, mayGrow: boolean): number {
    const entries = this.#entries;
    const knownIndex = entries.findIndex((entry) => entry?.text === text);
    const freeIndex = entries.indexOf(null, 1);
    const number = knownIndex >= 0 ? knownIndex : freeIndex >= 0 ? freeIndex : entries.length;
    if (knownIndex < 0 && (!mayGrow || number > 0xff)) {
      return 0;
    }
    this.memoryLength += knownIndex < 0 ? messageLength(text) : 0;
    entries[number] = { text, count: (entries[number]?.count ?? 0) + 1 };
    return number;
  }

  remove(number: number): void {
    const entry = this.#entries[number];
    if (entry && --entry.count === 0) {
      this.memoryLength -= messageLength(entry.text);
      this.#entries[number] = null;
    }
  }
}

export function messageLength({ length }: string): number {
  return 64 + 2 * length;
}

/** Replaces lone surrogates and byte order marks with `?`, so that the string comes back unchanged from a snapshot. */
export function toSnapshotSafeString(text: string): string {
  return text.replace(/[\p{Cs}\ufeff]/gu, '?');
}
