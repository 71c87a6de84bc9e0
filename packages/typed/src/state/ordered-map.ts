// SPDX-License-Identifier: Apache-2.0
/**
 * A map that behaves as a `Map` does, and has ordered indexes. It consists of B-trees that share their nodes with their
 * copies. So each operation, including a copy, takes at most O(log n) time. See docs/internals/typed-services.md#state.
 */

import { fail } from '@aeron/core/internal';
import type { Bounds, IndexSpec, TableKey } from '@aeron/service-protocol/internal';
import { type Comparator, emptyTree, sortInSteps, type Tree, treeOf } from './trees.ts';

/**
 * A key with its value. An entry is immutable.
 *
 * `Entry` is a class and not an object literal because of V8's pretenuring: once most objects from one literal have
 * survived garbage collection, V8 allocates all further ones in the old generation. The entries of rows that change
 * often would then leave holes between the entries that stay, and on Node 24 those holes nearly double the heap. V8
 * does not pretenure the objects of a constructor.
 */
export class Entry<Key = TableKey, Value = unknown> {
  declare readonly key: Key;
  declare readonly value: Value;
  /** The insertion order. Each new key gets a higher number. */
  declare readonly order: number;
  /** The entry's heap size in bytes, if its map tracks that. */
  declare readonly heapBytes: number;

  constructor(key: Key, value: Value, order: number, heapBytes: number) {
    this.key = key;
    this.value = value;
    this.order = order;
    this.heapBytes = heapBytes;
  }
}

/** An entry, or a search position between entries. A search position compares only the first `fieldCount` fields. */
type IndexPosition = Pick<Entry, 'value' | 'order'> & { readonly fieldCount?: number };
type Row = Readonly<Record<string, unknown>>;
type Field = { readonly name: string; readonly sign: 1 | -1 };
type IndexTree = Tree<IndexPosition, undefined>;

/** The search positions around the entries of a range. */
export interface Span {
  readonly start: IndexPosition;
  readonly end: IndexPosition;
  readonly direction: 1 | -1;
}

/** The index as the open scans saw it when they started. It gets its own tree only when the index changes. */
interface ScanView {
  scanCount: number;
  tree: IndexTree | undefined;
}

/** A sorted index of all entries. Ties are broken by insertion order. In each field, null comes last. */
export class Index {
  readonly spec: IndexSpec;
  readonly #fields: readonly Field[];
  readonly #compare: Comparator<IndexPosition>;
  #tree: IndexTree;
  #changeCount = 0;
  #view: ScanView = { scanCount: 0, tree: undefined };

  constructor(spec: IndexSpec, tree?: IndexTree) {
    this.spec = spec;
    this.#fields = spec.fields.map((text) => ({ name: text.replace(/^-/, ''), sign: text.startsWith('-') ? -1 : 1 }));
    this.#compare = comparatorOf(this.#fields);
    this.#tree = tree ?? emptyTree(this.#compare);
  }

  /** Fills an empty index in steps. It reorders `entries`. */
  *load(entries: Entry[]): Generator<void> {
    yield* sortInSteps(entries, this.#compare);
    this.#tree = treeOf<IndexPosition, undefined>(this.#compare, entries);
  }

  copy(): Index {
    return new Index(this.spec, this.#tree.clone());
  }

  replace(before: Entry | undefined, after: Entry | undefined): void {
    this.#changeCount++;
    if (this.#view.scanCount > 0) {
      this.#view.tree = this.#tree.clone();
      this.#view = { scanCount: 0, tree: undefined };
    }
    if (before !== undefined && (after === undefined || this.#compare(before, after) !== 0)) {
      this.#tree.delete(before);
    }
    if (after !== undefined) {
      this.#tree.set(after, undefined); // replaces `before` if the two compare as equal
    }
  }

  /** Returns the indexed fields of a row. */
  fieldsOf(row: unknown): unknown[] {
    return this.#fields.map(({ name }) => (row as Row | null)?.[name]);
  }

  /**
   * Selects the entries whose first fields equal `prefix`, and whose next field is within the bounds.
   *
   * @param omitsNull whether to leave out the entries whose next field is null. No bound matches those.
   */
  spanOf(prefix: readonly unknown[] = [], bounds: Bounds<unknown> = {}, omitsNull = false): Span {
    const { gt, gte, lt, lte, reverse = false } = bounds;
    const next = this.#fields[prefix.length];
    const [low, high] = [[gt ?? gte, gt != null] as const, [lt ?? lte, lt != null] as const];
    const [[first, skipsFirst], [last, skipsLast]] = next?.sign === -1 ? [high, low] : [low, high];
    const start = first == null ? this.#position(prefix, -1) : this.#position([...prefix, first], skipsFirst ? 1 : -1);
    const end =
      last != null
        ? this.#position([...prefix, last], skipsLast ? -1 : 1)
        : next !== undefined && (omitsNull || first != null)
          ? this.#position([...prefix, null], -1)
          : this.#position(prefix, 1);
    return reverse ? { start: end, end: start, direction: -1 } : { start, end, direction: 1 };
  }

  /** Iterates over a span. After a change, it continues behind the last entry's old place, and so sees the change. */
  *follow({ start, end, direction }: Span = this.spanOf()): Generator<Entry> {
    let last = start;
    for (let changeCount = -1; changeCount !== this.#changeCount;) {
      changeCount = this.#changeCount;
      let isFirst = true;
      for (const { 0: entry } of direction < 0 ? this.#tree.entriesReversed(last, []) : this.#tree.entries(last, [])) {
        if (direction * this.#compare(entry, end) > 0) {
          return;
        }
        if (!isFirst || direction * this.#compare(entry, last) > 0) {
          isFirst = false;
          last = entry;
          yield entry as Entry;
        }
        if (changeCount !== this.#changeCount) {
          break;
        }
      }
    }
  }

  /**
   * Visits each key that is in the span at the start once, in the order of that time. It returns the key's current
   * entry, and skips a key that has left the span.
   */
  *scan(span: Span, map: Pick<OrderedMap<TableKey, unknown>, 'find'>): Generator<Entry> {
    const view = this.#view;
    let { start } = span;
    view.scanCount++;
    try {
      for (const entry of this.follow(span)) {
        start = entry;
        yield entry;
        if (view.tree !== undefined) {
          break;
        }
      }
    } finally {
      view.scanCount--;
    }
    for (const { key } of view.tree === undefined ? [] : new Index(this.spec, view.tree).follow({ ...span, start })) {
      const entry = map.find(key);
      if (entry !== undefined && this.#isIn(span, entry)) {
        yield entry;
      }
    }
  }

  #isIn({ start, end, direction }: Span, entry: Entry): boolean {
    return direction * this.#compare(entry, start) > 0 && direction * this.#compare(entry, end) < 0;
  }

  /** Returns the search position before (`side` -1) or after (`side` 1) the entries that start with the values. */
  #position(values: readonly unknown[], side: number): IndexPosition {
    const value: Record<string, unknown> = {};
    values.forEach((each, index) => {
      value[(this.#fields[index] ?? fail('an index has no such field')).name] = each;
    });
    return { value, order: side * Number.POSITIVE_INFINITY, fieldCount: values.length };
  }
}

const INSERTION_ORDER_INDEX: IndexSpec = { fields: [], isUnique: false };

export class OrderedMap<Key extends TableKey, Value> implements Iterable<Entry<Key, Value>> {
  /** The indexes, by name. The code that adds an index must also fill it with the existing entries. */
  readonly indexes = new Map<string, Index>();
  /** The sum of `heapBytes` over all entries. */
  heapBytes = 0;
  #byKey = emptyTree<Key, Entry<Key, Value>>(compareValues);
  #byOrder = new Index(INSERTION_ORDER_INDEX);
  #nextOrder = 0;

  get size(): number {
    return this.#byKey.size;
  }

  find(key: Key): Entry<Key, Value> | undefined {
    return this.#byKey.get(treeKey(key));
  }

  get(key: Key): Value | undefined {
    return this.#byKey.get(treeKey(key))?.value;
  }

  set(key: Key, value: Value, heapBytes = 0): void {
    this.replace(...this.prepareSet(key, value, heapBytes));
  }

  /** Fills an empty map in steps, much faster than `set`. @param entries have distinct keys, and orders from 0. */
  *load(entries: Entry<Key, Value>[]): Generator<void> {
    this.#nextOrder = entries.length;
    this.heapBytes = entries.reduce((sum, { heapBytes }) => sum + heapBytes, 0);
    for (const index of [this.#byOrder, ...this.indexes.values()]) {
      yield* index.load(entries);
    }
    yield* sortInSteps(entries, (a, b) => compareValues(treeKey(a.key), treeKey(b.key)));
    const keys = entries.map(({ key }) => treeKey(key));
    this.#byKey = treeOf<Key, Entry<Key, Value>>(compareValues, keys, entries);
  }

  /** Deletes a key. @returns its previous value. */
  delete(key: Key): Value | undefined {
    const before = this.find(key);
    this.replace(before, undefined);
    return before?.value;
  }

  /** Returns the entries before and after a `set` with these arguments, without changing the map. */
  prepareSet(
    key: Key,
    value: Value,
    heapBytes: number,
  ): [before: Entry<Key, Value> | undefined, after: Entry<Key, Value>] {
    const before = this.find(key);
    return [before, new Entry(before?.key ?? key, value, before?.order ?? this.#nextOrder++, heapBytes)];
  }

  /** Replaces an entry; either argument may be undefined. Swapping the arguments undoes even a partial change. */
  replace(before: Entry<Key, Value> | undefined, after: Entry<Key, Value> | undefined): void {
    this.heapBytes += (after?.heapBytes ?? 0) - (before?.heapBytes ?? 0);
    if (after !== undefined) {
      this.#byKey.set(treeKey(after.key), after);
    } else if (before !== undefined) {
      this.#byKey.delete(treeKey(before.key));
    }
    this.#byOrder.replace(before, after);
    for (const index of this.indexes.values()) {
      index.replace(before, after);
    }
  }

  [Symbol.iterator](): Generator<Entry<Key, Value>> {
    return this.#byOrder.follow() as Generator<Entry<Key, Value>>;
  }

  /** Returns the entries as they are now, unaffected by later changes. */
  frozen(): Iterable<readonly [Key, Value]> {
    const entries = this.#byOrder.copy().follow() as Generator<Entry<Key, Value>>;
    return entries.map(({ key, value }) => [key, value] as const);
  }

  copy(): OrderedMap<Key, Value> {
    const copy = new OrderedMap<Key, Value>();
    copy.#byKey = this.#byKey.clone();
    copy.#byOrder = this.#byOrder.copy();
    copy.heapBytes = this.heapBytes;
    copy.#nextOrder = this.#nextOrder;
    for (const [name, index] of this.indexes) {
      copy.indexes.set(name, index.copy());
    }
    return copy;
  }
}

/** Replaces the key NaN with `true`, because the B-tree library needs each key to be equal to itself. */
function treeKey<Key>(key: Key): Key {
  return Number.isNaN(key) ? (true as Key) : key;
}

function comparatorOf(fields: readonly Field[]): Comparator<IndexPosition> {
  if (fields.length === 0) {
    return (a, b) => a.order - b.order;
  }
  return (a, b) => {
    const count = a.fieldCount ?? b.fieldCount ?? fields.length;
    for (let i = 0; i < count; i++) {
      const { name, sign } = fields[i] ?? fail('an index has no such field');
      const result = compareFields((a.value as Row | null)?.[name], (b.value as Row | null)?.[name], sign);
      if (result !== 0) {
        return result;
      }
    }
    return a.order - b.order;
  };
}

/** Whether an index can sort by the value. It counts any other value as null. */
export function isSortable(value: unknown): boolean {
  return typeof value === 'object'
    ? value instanceof Date || value instanceof Uint8Array
    : value !== undefined && typeof value !== 'function';
}

function compareFields(a: unknown, b: unknown, sign: number): number {
  if (!isSortable(a) || !isSortable(b)) {
    return Number(isSortable(b)) - Number(isSortable(a));
  }
  if (typeof a === 'object' && typeof b === 'object' && !(a instanceof Date && b instanceof Date)) {
    return sign * (a instanceof Date ? -1 : b instanceof Date ? 1 : Buffer.compare(a as Uint8Array, b as Uint8Array));
  }
  return sign * compareValues(a as TableKey, b as TableKey);
}

/** Compares two values in a total order. Equality is as in a `Map`, except that dates are compared by time. */
export function compareValues(a: TableKey, b: TableKey): number {
  if (typeof a !== typeof b) {
    return typeof a < typeof b ? -1 : 1;
  }
  if (a < b) {
    return -1;
  }
  return a === b ? 0 : a > b ? 1 : Number(Number.isNaN(b)) - Number(Number.isNaN(a));
}
