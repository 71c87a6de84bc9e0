// SPDX-License-Identifier: Apache-2.0
/**
 * A map whose contents a snapshot can keep without copying them. The rows are in pages, in the order in which they were
 * added. A page that a snapshot has got is copied before its next change. See ADR 143.
 */

const PAGE_SIZE = 256;

interface Page<Key, Value> {
  rows: Map<Key, Value>;
  isShared: boolean;
}

export class PagedMap<Key, Value> {
  readonly #pageByKey = new Map<Key, Page<Key, Value>>();
  readonly #pages = new Set<Page<Key, Value>>();
  #last: Page<Key, Value> | undefined;

  get size(): number {
    return this.#pageByKey.size;
  }

  get(key: Key): Value | undefined {
    return this.#pageByKey.get(key)?.rows.get(key);
  }

  set(key: Key, value: Value): void {
    ownRows(this.#pageByKey.get(key) ?? this.#place(key)).set(key, value);
  }

  delete(key: Key): boolean {
    const page = this.#pageByKey.get(key);
    if (page !== undefined && ownRows(page).delete(key) && page.rows.size === 0 && page !== this.#last) {
      this.#pages.delete(page);
    }
    return this.#pageByKey.delete(key);
  }

  /** Like the iterator of a `Map`, it sees the changes that are made meanwhile. */
  *[Symbol.iterator](): Generator<[Key, Value]> {
    for (const [key, { rows }] of this.#pageByKey) {
      yield [key, rows.get(key) as Value];
    }
  }

  /** All rows, in pages that never change. */
  share(): ReadonlyMap<Key, Value>[] {
    return Array.from(this.#pages, (page) => {
      page.isShared = true;
      return page.rows;
    });
  }

  #place(key: Key): Page<Key, Value> {
    if (this.#last === undefined || this.#last.rows.size >= PAGE_SIZE) {
      this.#last = { rows: new Map(), isShared: false };
      this.#pages.add(this.#last);
    }
    this.#pageByKey.set(key, this.#last);
    return this.#last;
  }
}

function ownRows<Key, Value>(page: Page<Key, Value>): Map<Key, Value> {
  if (page.isShared) {
    page.rows = new Map(page.rows);
    page.isShared = false;
  }
  return page.rows;
}
