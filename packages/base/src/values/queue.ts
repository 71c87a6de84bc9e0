// SPDX-License-Identifier: Apache-2.0

/** A queue keeps this many slots after a burst, so that a steady load allocates nothing. */
const MAX_IDLE_CAPACITY = 4096;

/**
 * A first-in, first-out queue in a ring buffer. Use it instead of an array's `shift`, which moves all items once the
 * array is too large for V8 to trim in place. Methods with the name of an array's method behave like that method.
 */
export class Queue<Item> implements Iterable<Item> {
  /** Its length is a power of two. */
  #slots: (Item | undefined)[] = [undefined, undefined];
  #head = 0;
  #length = 0;

  constructor(items: Iterable<Item> = []) {
    for (const item of items) {
      this.push(item);
    }
  }

  get length(): number {
    return this.#length;
  }

  at(index: number): Item | undefined {
    const fromHead = index < 0 ? this.#length + index : index;
    return fromHead >= 0 && fromHead < this.#length ? this.#slots[this.#slotOf(fromHead)] : undefined;
  }

  push(item: Item): number {
    if (this.#length === this.#slots.length) {
      this.#resize(2 * this.#length);
    }
    this.#slots[this.#slotOf(this.#length)] = item;
    return ++this.#length;
  }

  /** Adds an item before the one at `index`. The time is proportional to the number of items after it. */
  insert(index: number, item: Item): void {
    for (let i = this.push(item) - 1; i > index; i--) {
      this.#slots[this.#slotOf(i)] = this.#slots[this.#slotOf(i - 1)];
    }
    this.#slots[this.#slotOf(index)] = item;
  }

  /** Removes the item at `index`. The time is proportional to the number of items before it. */
  removeAt(index: number): void {
    for (let i = index; i > 0; i--) {
      this.#slots[this.#slotOf(i)] = this.#slots[this.#slotOf(i - 1)];
    }
    this.shift();
  }

  shift(): Item | undefined {
    if (this.#length === 0) {
      return undefined;
    }
    const item = this.#slots[this.#head];
    this.#slots[this.#head] = undefined;
    this.#head = this.#slotOf(1);
    if (4 * --this.#length < this.#slots.length && this.#slots.length > MAX_IDLE_CAPACITY) {
      this.#resize(this.#slots.length / 2);
    }
    return item;
  }

  /** Removes and returns the first `count` items, or all items. */
  take(count: number = this.#length): Item[] {
    const items: Item[] = [];
    while (items.length < count && this.#length > 0) {
      items.push(this.shift() as Item);
    }
    return items;
  }

  /** Removes the items for which `isKept` returns false. */
  retain(isKept: (item: Item) => boolean): void {
    for (const item of this.take().filter(isKept)) {
      this.push(item);
    }
  }

  clear(): void {
    while (this.#length > 0) {
      this.shift();
    }
  }

  /** Counts the items before the first one that fails the predicate. */
  countWhile(predicate: (item: Item, index: number) => boolean): number {
    let count = 0;
    while (count < this.#length && predicate(this.at(count) as Item, count)) {
      count++;
    }
    return count;
  }

  *[Symbol.iterator](): Iterator<Item> {
    for (let i = 0; i < this.#length; i++) {
      yield this.at(i) as Item;
    }
  }

  #slotOf(index: number): number {
    return (this.#head + index) & (this.#slots.length - 1);
  }

  #resize(capacity: number): void {
    const slots: (Item | undefined)[] = [];
    for (let i = 0; i < capacity; i++) {
      slots.push(this.at(i));
    }
    this.#slots = slots;
    this.#head = 0;
  }
}
