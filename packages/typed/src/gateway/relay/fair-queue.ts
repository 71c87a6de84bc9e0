// SPDX-License-Identifier: Apache-2.0
/** A queue that serves callers round-robin. Each caller's items keep their order, and any item can be removed early. */

export class FairQueue<Item> {
  readonly #byCaller = new Map<string, Set<Item>>();

  get isEmpty(): boolean {
    return this.#byCaller.size === 0;
  }

  get callerCount(): number {
    return this.#byCaller.size;
  }

  has(caller: string): boolean {
    return this.#byCaller.has(caller);
  }

  /** Adds an item. An item that is already queued keeps its position. */
  add(caller: string, item: Item): void {
    this.#byCaller.set(caller, (this.#byCaller.get(caller) ?? new Set<Item>()).add(item));
  }

  delete(caller: string, item: Item): void {
    const items = this.#byCaller.get(caller);
    if (items?.delete(item) && items.size === 0) {
      this.#byCaller.delete(caller);
    }
  }

  clear(): void {
    this.#byCaller.clear();
  }

  /** Returns the next caller and its items, which stay queued. That caller then moves to the back of the order. */
  nextCaller(): readonly [caller: string, items: Iterable<Item>] {
    for (const [caller, items] of this.#byCaller) {
      this.moveToBack(caller);
      return [caller, items];
    }
    return ['', []];
  }

  moveToBack(caller: string): void {
    const items = this.#byCaller.get(caller);
    if (items !== undefined) {
      this.#byCaller.delete(caller);
      this.#byCaller.set(caller, items);
    }
  }

  /** Returns the next items in round-robin order, and changes nothing. */
  peek(maxCount: number): Item[] {
    const result: Item[] = [];
    // A caller is visited again after all others, because each visit appends its cursor.
    const cursors: Iterator<Item>[] = [];
    for (const items of this.#byCaller.values()) {
      if (cursors.push(items.values()) === maxCount) {
        break;
      }
    }
    for (const cursor of cursors) {
      const next = cursor.next();
      if (!next.done) {
        cursors.push(cursor);
        if (result.push(next.value) === maxCount) {
          break;
        }
      }
    }
    return result;
  }

  /** Removes a caller. @returns its items. */
  takeAll(caller: string): Item[] {
    const items = [...(this.#byCaller.get(caller) ?? [])];
    this.#byCaller.delete(caller);
    return items;
  }
}
