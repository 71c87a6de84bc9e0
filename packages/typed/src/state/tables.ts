// SPDX-License-Identifier: Apache-2.0
/** The tables of the user, and the undo log that makes a command atomic. */
import { updateCrc32 } from '@aeron/cluster/internal';
import { AeronError } from '@aeron/core';
import { mixHashString, mixHashWord, optionsProblem, withFields } from '@aeron/core/internal';
import {
  type Bounds,
  FrozenCopier,
  type IndexSpec,
  type TableKey,
  type TableSpecs,
} from '@aeron/service-protocol/internal';
import { LOOKUP_WORK, Rejection, rejection, type WorkMeter, WRITE_WORK, workOfBytes } from '../machine/budgets.ts';
import type { RowLoader, Section } from '../machine/sections.ts';
import { compareValues, Entry, Index, isSortable, OrderedMap } from './ordered-map.ts';

const MAX_ROW_LENGTH = 16 * 1024 ** 2;
/** The heap overhead of a row. All members must use the same value, so it assumes that each table has two indexes. */
const ROW_OVERHEAD_BYTES = 144;
const MAX_KEY_LENGTH = 64 * 1024;
const ROWS_PER_INDEX_STEP = 2000;
const BOUND_NAMES = ['gt', 'gte', 'lt', 'lte', 'reverse'];
/** `change` passes these 64 KiB of arguments to test for free stack space. V8 needs 40 KiB to compile a function. */
const STACK_PROBE = Array<number>(8192).fill(0);
const CHANGES_PER_STACK_PROBE = 16;
/** Before this feature level, a range omitted rows with null or bytes, and could visit a row again. */
const FULL_INDEX_LEVEL = 3;
const copier = new FrozenCopier('state', updateCrc32);
const loadCopier = new FrozenCopier('loaded');
const readCopier = new FrozenCopier('handler');

type Rows = OrderedMap<TableKey, unknown>;

interface Change {
  readonly rows: Rows;
  readonly before: Entry | undefined;
  readonly after: Entry | undefined;
  readonly previous: Change | undefined;
}

export class TableStore {
  readonly work: WorkMeter;
  readonly scalars: { readonly featureLevel: number };
  /** The hash of all changes since `begin`. */
  hash = 0;
  /** The heap size of all rows, in bytes. */
  heapBytes = 0;
  readonly #tables = new Map<string, ManagedTable>();
  readonly #loadedEntries: [Rows, Entry[]][] = [];
  /** The newest entry of the undo log. */
  #lastChange: Change | undefined;
  #changeCount = 0;
  #isTransactionOpen = false;

  constructor(work: WorkMeter, scalars: TableStore['scalars']) {
    this.work = work;
    this.scalars = scalars;
  }

  /** Returns the tables with these names, as the frozen object that handlers receive. */
  view(names: Iterable<string>): Readonly<Record<string, ManagedTable>> {
    return Object.freeze(Object.fromEntries(Array.from(names, (name) => [name, this.#getOrCreateTable(name)])));
  }

  namesWithRows(): string[] {
    return [...this.#tables].filter(([, { size }]) => size > 0).map(([name]) => name);
  }

  /** Returns an independent copy. Later changes to either store do not affect the other. */
  copy(): TableStore {
    const copy = new TableStore(this.work, this.scalars);
    copy.heapBytes = this.heapBytes;
    for (const [name, { rows }] of this.#tables) {
      copy.#tables.set(name, new ManagedTable(copy, name, rows.copy()));
    }
    return copy;
  }

  /**
   * Drops each index that `specs` omits or defines differently, and creates the indexes of empty tables. `buildIndexes`
   * creates the indexes of tables that have rows.
   */
  declare(specs: TableSpecs): void {
    for (const [tableName, indexSpecs] of specs) {
      const { indexes, size } = this.#getOrCreateTable(tableName).rows;
      for (const [name, { spec }] of indexes) {
        if (JSON.stringify(spec) !== JSON.stringify(indexSpecs.get(name))) {
          indexes.delete(name);
        }
      }
      for (const [name, spec] of size === 0 ? indexSpecs : []) {
        indexes.set(name, new Index(spec));
      }
    }
  }

  /** Builds the missing indexes in steps. @throws Rejection NOT_UNIQUE. */
  *buildIndexes(specs: TableSpecs): Generator<void> {
    for (const [tableName, indexSpecs] of specs) {
      for (const [name, spec] of indexSpecs) {
        yield* this.#getOrCreateTable(tableName).build(name, spec);
      }
    }
  }

  /** Returns the tables for a snapshot, sorted by name because their creation order can differ between members. */
  sections(): Section[] {
    return [...this.#tables.keys()].sort().map((name) => [['table', name], this.#getOrCreateTable(name).rows.frozen()]);
  }

  /** Returns the loader of an empty table. The rows appear in the table only after `finishLoading`. */
  loader(name: string): RowLoader<TableKey, unknown> {
    const table = this.#getOrCreateTable(name);
    const entries: Entry[] = [];
    this.#loadedEntries.push([table.rows, entries]);
    return (key, row) => entries.push(table.loadedEntry(key, row, entries.length));
  }

  /** Builds the trees of the loaded tables in steps. */
  *finishLoading(): Generator<void> {
    for (const [rows, entries] of this.#loadedEntries.splice(0)) {
      yield* rows.load(entries);
      this.heapBytes += rows.heapBytes;
    }
  }

  begin(): void {
    this.#isTransactionOpen = true;
    this.hash = 0;
    this.#changeCount = 0;
  }

  /** @throws AeronError CLUSTER_CALL_NOT_ALLOWED outside a transaction. */
  requireTransaction(operation: string): void {
    if (!this.#isTransactionOpen) {
      const message = `${operation} is allowed only while a command, a timer or a migration runs`;
      throw new AeronError('CLUSTER_CALL_NOT_ALLOWED', message);
    }
  }

  /**
   * Applies one change, and adds it to the undo log. Every few changes, it first tests for free stack space. Runaway
   * recursion then overflows the stack in that test, and not in the middle of a change, which would corrupt the
   * B-trees.
   */
  change(rows: Rows, hash: number, before: Entry | undefined, after?: Entry): void {
    if (++this.#changeCount % CHANGES_PER_STACK_PROBE === 0) {
      Reflect.apply(Number.isNaN, undefined, STACK_PROBE);
    }
    this.#lastChange = { rows, before, after, previous: this.#lastChange };
    this.hash = mixHashWord(this.hash, hash);
    this.heapBytes += (after?.heapBytes ?? 0) - (before?.heapBytes ?? 0);
    rows.replace(before, after);
  }

  commit(): void {
    this.#lastChange = undefined;
    this.#isTransactionOpen = false;
  }

  rollBack(): void {
    for (let change = this.#lastChange; change !== undefined; change = change.previous) {
      this.heapBytes += (change.before?.heapBytes ?? 0) - (change.after?.heapBytes ?? 0);
      change.rows.replace(change.after, change.before);
    }
    this.commit();
  }

  #getOrCreateTable(name: string): ManagedTable {
    const table = this.#tables.get(name) ?? new ManagedTable(this, name, new OrderedMap());
    this.#tables.set(name, table);
    return table;
  }
}

/** Implements the interface `Table`, which handlers use. */
class ManagedTable {
  readonly rows: Rows;
  readonly #store: TableStore;
  readonly #name: string;
  readonly #nameHash: number;
  readonly #rowLabel: string;
  #hasMutableRows: boolean;

  constructor(store: TableStore, name: string, rows: Rows) {
    this.rows = rows;
    this.#store = store;
    this.#name = name;
    this.#nameHash = mixHashString(0, name);
    this.#rowLabel = `row of the table ${name}`;
    this.#hasMutableRows = rows.size > 0;
  }

  get size(): number {
    return this.rows.size;
  }

  get(key: TableKey): unknown {
    this.#store.work.spend(LOOKUP_WORK);
    return this.#copyForRead(this.rows.get(key));
  }

  has(key: TableKey): boolean {
    this.#store.work.spend(LOOKUP_WORK);
    return this.rows.find(key) !== undefined;
  }

  set(key: TableKey, row: unknown): void {
    if (row === undefined) {
      throw new AeronError(
        'INVALID_ARGUMENT',
        `invalid ${this.#rowLabel}: it is undefined; use delete() to remove a row`,
      );
    }
    const storedKey = this.#beginChange(key);
    const { hash: keyHash, heapBytes: keyLength } = copier;
    const frozen = this.#frozenCopy(row);
    const hash = mixHashWord(mixHashWord(this.#nameHash, keyHash), copier.hash);
    const heapBytes = ROW_OVERHEAD_BYTES + keyLength + copier.heapBytes;
    this.#store.work.spend(workOfBytes(copier.length));
    for (const [name, index] of this.rows.indexes) {
      this.#requireUnique(name, index, storedKey, frozen);
    }
    const change = this.rows.prepareSet(storedKey, frozen, heapBytes);
    this.#store.change(this.rows, hash, change[0], change[1]);
  }

  delete(key: TableKey): boolean {
    if (!this.has(key)) {
      return false;
    }
    this.#beginChange(key);
    this.#store.change(this.rows, mixHashWord(~this.#nameHash, copier.hash), this.rows.find(key));
    return true;
  }

  *keys(): IterableIterator<TableKey> {
    for (const { key } of this.rows) {
      this.#store.work.spend(1);
      yield key;
    }
  }

  *values(): IterableIterator<unknown> {
    for (const { value } of this.rows) {
      this.#store.work.spend(1);
      yield this.#copyForRead(value);
    }
  }

  entries(): IterableIterator<[TableKey, unknown]> {
    return this.#pairs(this.rows);
  }

  [Symbol.iterator](): IterableIterator<[TableKey, unknown]> {
    return this.entries();
  }

  range(indexName: string, prefix: readonly unknown[] = [], bounds: Bounds<unknown> = {}) {
    const index = this.rows.indexes.get(indexName);
    const details = withFields`table=${this.#name} index=${indexName}`;
    if (index === undefined) {
      const hint =
        'A new index on a non-empty table is built after the migration, so the migration itself cannot use it';
      throw new AeronError('INVALID_ARGUMENT', withFields`the table has no such index: ${details}. ${hint}`);
    }
    const problem = optionsProblem('options', bounds, BOUND_NAMES) ?? rangeProblem(index.spec, prefix, bounds);
    if (problem !== undefined) {
      throw new AeronError('INVALID_ARGUMENT', withFields`${problem}: ${details} fields=${index.spec.fields.join()}`);
    }
    this.#store.work.spend(WRITE_WORK);
    // An undefined value is probably a mistake, so it must not select all rows that lack the field.
    if (prefix.some((value) => value !== null && !isSortable(value))) {
      return this.#pairs([]);
    }
    if (this.#store.scalars.featureLevel >= FULL_INDEX_LEVEL) {
      return this.#pairs(index.scan(index.spanOf(prefix, bounds), this.rows));
    }
    const entries = index.follow(index.spanOf(prefix, bounds, true));
    return this.#pairs(entries.filter(({ value }) => index.fieldsOf(value).every(isSortableBeforeLevel3)));
  }

  first(indexName: string, prefix?: readonly unknown[], bounds?: Bounds<unknown>): [TableKey, unknown] | undefined {
    const [first] = this.range(indexName, prefix, bounds); // this ends the scan, so the next change copies nothing
    return first;
  }

  /** Returns the entry for a row that was read from a snapshot. */
  loadedEntry(key: TableKey, row: unknown, order: number): Entry {
    const storedKey = loadCopier.copy(key, 'key', MAX_KEY_LENGTH);
    const keyLength = loadCopier.heapBytes;
    const frozen = this.#frozenCopy(row, loadCopier);
    return new Entry(storedKey, frozen, order, ROW_OVERHEAD_BYTES + keyLength + loadCopier.heapBytes);
  }

  /** Builds an index in steps, unless it already exists. The rows must not change in the meantime. */
  *build(name: string, spec: IndexSpec): Generator<void> {
    const index = new Index(spec);
    let count = 0;
    if (!this.rows.indexes.has(name)) {
      for (const entry of this.rows) {
        this.#requireUnique(name, index, entry.key, entry.value);
        index.replace(undefined, entry);
        if (++count % ROWS_PER_INDEX_STEP === 0) {
          yield;
        }
      }
      this.rows.indexes.set(name, index);
    }
  }

  *#pairs(entries: Iterable<Entry>): IterableIterator<[TableKey, unknown]> {
    for (const { key, value } of entries) {
      this.#store.work.spend(1);
      yield [key, this.#copyForRead(value)];
    }
  }

  /** Validates a key, and leaves its hash in `copier`. @returns the key as it is stored. */
  #beginChange(key: TableKey): TableKey {
    this.#store.requireTransaction('changing a table');
    if (typeof key !== 'string' && typeof key !== 'number' && typeof key !== 'bigint') {
      throw new AeronError(
        'INVALID_ARGUMENT',
        withFields`a key must be a string, a number or a bigint: type=${typeof key}`,
      );
    }
    const storedKey = copier.copy(key, 'key', MAX_KEY_LENGTH);
    this.#store.work.spend(WRITE_WORK + workOfBytes(copier.length));
    return storedKey;
  }

  #requireUnique(name: string, index: Index, key: TableKey, row: unknown): void {
    if (!index.spec.isUnique) {
      return;
    }
    const fields = index.fieldsOf(row);
    const isFullIndex = this.#store.scalars.featureLevel >= FULL_INDEX_LEVEL;
    const invalidAt = fields.findIndex((field) => typeof field === 'object' && field !== null && !isSortable(field));
    if (isFullIndex && invalidAt >= 0) {
      const details = withFields`table=${this.#name} index=${name} key=${key} field=${index.spec.fields[invalidAt]}`;
      throw new AeronError(
        'INVALID_ARGUMENT',
        withFields`a unique index cannot compare an array or an object: ${details}`,
      );
    }
    if (!fields.every(isFullIndex ? isSortable : isSortableBeforeLevel3)) {
      return;
    }
    // Rows from before level 3 can have equal bytes. Each of them may keep its value.
    const holders = [...index.follow(index.spanOf(fields))];
    if (holders.length > 0 && holders.every((holder) => compareValues(holder.key, key) !== 0)) {
      const details = `table=${this.#name} index=${name} key=${key}`;
      throw new Rejection(rejection('NOT_UNIQUE', `unique index violation: ${details}`));
    }
  }

  #frozenCopy(row: unknown, rowCopier = copier): unknown {
    const frozen = rowCopier.copy(row, this.#rowLabel, MAX_ROW_LENGTH);
    this.#hasMutableRows ||= rowCopier.isMutable;
    return frozen;
  }

  #copyForRead(row: unknown): unknown {
    if (!this.#hasMutableRows || Object.isFrozen(row)) {
      return row;
    }
    const copy = readCopier.copy(row, this.#rowLabel, MAX_ROW_LENGTH);
    this.#store.work.spend(workOfBytes(readCopier.length));
    return copy;
  }
}

function isSortableBeforeLevel3(field: unknown): boolean {
  return isSortable(field) && !(field instanceof Uint8Array);
}

function rangeProblem({ fields }: IndexSpec, prefix: readonly unknown[], bounds: Bounds<unknown>): string | undefined {
  const { gt, gte, lt, lte } = bounds;
  if (!Array.isArray(prefix)) {
    return 'the values for the leading index fields must be an array';
  }
  if ((gt !== undefined && gte !== undefined) || (lt !== undefined && lte !== undefined)) {
    return 'a range has two bounds on the same side (gt and gte, or lt and lte)';
  }
  const count = prefix.length + ((gt ?? gte ?? lt ?? lte) === undefined ? 0 : 1);
  return count > fields.length ? 'a range has more values than the index has fields' : undefined;
}
