// SPDX-License-Identifier: Apache-2.0
/** A binary heap of objects, with the smallest one first. */

export class Heap<Item> {
  readonly #compare: (a: Item, b: Item) => number;
  readonly #items: Item[];

  constructor(compare: (a: Item, b: Item) => number, items: Iterable<Item> = []) {
    this.#compare = compare;
    // A sorted array is a valid heap.
    this.#items = [...items].sort(compare);
  }

  get length(): number {
    return this.#items.length;
  }

  get first(): Item | undefined {
    return this.#items[0];
  }

  /** A copy of the items. Pushing them in this order builds the same heap. */
  toArray(): Item[] {
    return [...this.#items];
  }

  push(item: Item): void {
    const items = this.#items;
    let index = items.length;
    while (index > 0) {
      const parentIndex = (index - 1) >>> 1;
      const parent = items[parentIndex] as Item;
      if (this.#compare(parent, item) <= 0) {
        break;
      }
      items[index] = parent;
      index = parentIndex;
    }
    items[index] = item;
  }

  /** Removes the first item. */
  pop(): void {
    const items = this.#items;
    const last = items.pop() as Item;
    if (items.length === 0) {
      return;
    }
    let index = 0;
    for (let child = 1; child < items.length; child = 2 * index + 1) {
      if (child + 1 < items.length && this.#compare(items[child + 1] as Item, items[child] as Item) < 0) {
        child++;
      }
      if (this.#compare(last, items[child] as Item) <= 0) {
        break;
      }
      items[index] = items[child] as Item;
      index = child;
    }
    items[index] = last;
  }
}
