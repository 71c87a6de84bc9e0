// SPDX-License-Identifier: Apache-2.0
/** The tables of the user, and the undo log that makes a command atomic. */
import { AeronError } from '@aeron/core';
import type { Table, TableKey } from '../definition/shape.ts';
import { FrozenCopier, mix, mixText } from '../wire/frozen-copier.ts';
import { PagedMap } from './paged-map.ts';
import type { LoadedSections, Section } from './sections.ts';

const PREFIX = 'table:';
const MAX_ROW_LENGTH = 16 * 1024 ** 2;
const MAX_KEY_LENGTH = 64 * 1024;
/** Holds the place of a row until the commit, so that an undo keeps the order of the keys. */
const DELETED = Symbol('deleted');
const copier = new FrozenCopier();

interface Change {
  readonly table: ManagedTable;
  readonly key: TableKey;
  /** Undefined if the key was new. */
  readonly before: unknown;
  readonly previous: Change | undefined;
}

export class TableStore {
  /** The hash of all changes since `begin`. */
  hash = 0;
  /** The end of the undo log. */
  lastChange: Change | undefined;
  readonly #tables = new Map<string, ManagedTable>();
  #isOpen = false;

  constructor(loaded: LoadedSections) {
    for (const [name, rows] of loaded.byName) {
      if (name.startsWith(PREFIX)) {
        const tableName = name.slice(PREFIX.length);
        this.#tables.set(tableName, new ManagedTable(this, tableName, rows as PagedMap<TableKey, unknown>));
      }
    }
  }

  /** The tables with these names, as handlers get them. Tables that no version names keep their rows. */
  view(names: readonly string[]): Readonly<Record<string, Table<unknown, TableKey>>> {
    for (const name of names.filter((each) => !this.#tables.has(each))) {
      this.#tables.set(name, new ManagedTable(this, name, new PagedMap()));
    }
    return Object.freeze(Object.fromEntries(names.map((name) => [name, this.#tables.get(name) as ManagedTable])));
  }

  /** Sorted, because the order in which tables were created depends on the snapshot that was loaded. */
  sections(): Section[] {
    return [...this.#tables.keys()]
      .sort()
      .map((name) => [PREFIX + name, (this.#tables.get(name) as ManagedTable).rows]);
  }

  begin(): void {
    this.#isOpen = true;
    this.hash = 0;
  }

  /** @throws AeronError CLUSTER_CALL_NOT_ALLOWED outside a transaction. */
  requireOpen(operation: string): void {
    if (!this.#isOpen) {
      throw new AeronError(
        'CLUSTER_CALL_NOT_ALLOWED',
        `${operation} is possible only while a command, a timer or a migration runs`,
      );
    }
  }

  commit(): void {
    for (; this.lastChange !== undefined; this.lastChange = this.lastChange.previous) {
      this.lastChange.table.purge(this.lastChange.key);
    }
    this.#isOpen = false;
  }

  rollBack(): void {
    for (; this.lastChange !== undefined; this.lastChange = this.lastChange.previous) {
      this.lastChange.table.put(this.lastChange.key, this.lastChange.before);
    }
    this.#isOpen = false;
  }
}

class ManagedTable implements Table<unknown, TableKey> {
  readonly rows: PagedMap<TableKey, unknown>;
  readonly #store: TableStore;
  readonly #nameHash: number;
  readonly #rowLabel: string;
  /** The rows that `get` must copy. */
  #withBytes: WeakSet<object> | undefined;
  #deletedCount = 0;

  constructor(store: TableStore, name: string, rows: PagedMap<TableKey, unknown>) {
    this.rows = rows;
    this.#store = store;
    this.#nameHash = mixText(0, name);
    this.#rowLabel = `row of the table ${name}`;
    for (const [key, row] of rows) {
      rows.set(key, this.#frozenCopy(row));
    }
  }

  get size(): number {
    return this.rows.size - this.#deletedCount;
  }

  get(key: TableKey): never | undefined {
    const row = this.rows.get(key);
    return row === DELETED ? undefined : this.#handOut(row);
  }

  has(key: TableKey): boolean {
    const row = this.rows.get(key);
    return row !== undefined && row !== DELETED;
  }

  set(key: TableKey, row: unknown): void {
    if (row === undefined) {
      throw new AeronError('INVALID_ARGUMENT', `invalid ${this.#rowLabel}: it is undefined; use delete`);
    }
    const frozen = this.#frozenCopy(row);
    this.#change(key, frozen, copier.hash);
  }

  delete(key: TableKey): boolean {
    const isFound = this.has(key);
    if (isFound) {
      this.#change(key, DELETED, -1);
    }
    return isFound;
  }

  *keys(): IterableIterator<TableKey> {
    for (const [key, row] of this.rows) {
      if (row !== DELETED) {
        yield key;
      }
    }
  }

  *values(): IterableIterator<never> {
    for (const [, row] of this.entries()) {
      yield row;
    }
  }

  *entries(): IterableIterator<[TableKey, never]> {
    for (const [key, row] of this.rows) {
      if (row !== DELETED) {
        yield [key, this.#handOut(row)];
      }
    }
  }

  [Symbol.iterator](): IterableIterator<[TableKey, never]> {
    return this.entries();
  }

  /** @param row undefined removes the key. @returns what was there. */
  put(key: TableKey, row: unknown): unknown {
    const before = this.rows.get(key);
    if (row === undefined) {
      this.rows.delete(key);
    } else {
      this.rows.set(key, row);
    }
    this.#deletedCount += Number(row === DELETED) - Number(before === DELETED);
    return before;
  }

  purge(key: TableKey): void {
    if (this.#deletedCount > 0 && this.rows.get(key) === DELETED) {
      this.put(key, undefined);
    }
  }

  #change(key: TableKey, row: unknown, rowHash: number): void {
    const store = this.#store;
    store.requireOpen('changing a table');
    if (typeof key !== 'string' && typeof key !== 'number' && typeof key !== 'bigint') {
      throw new AeronError('INVALID_ARGUMENT', `a key must be a string, a number or a bigint: type=${typeof key}`);
    }
    copier.copy(key, 'key', MAX_KEY_LENGTH);
    store.lastChange = { table: this, key, before: this.put(key, row), previous: store.lastChange };
    store.hash = mix(mix(mix(store.hash, this.#nameHash), copier.hash), rowHash);
  }

  #frozenCopy(row: unknown): unknown {
    const frozen = copier.copy(row, this.#rowLabel, MAX_ROW_LENGTH);
    if (copier.hasBytes) {
      this.#withBytes ??= new WeakSet();
      this.#withBytes.add(frozen as object);
    }
    return frozen;
  }

  #handOut(row: unknown): never {
    return (this.#withBytes?.has(row as object) ? copier.copy(row, this.#rowLabel, MAX_ROW_LENGTH) : row) as never;
  }
}
