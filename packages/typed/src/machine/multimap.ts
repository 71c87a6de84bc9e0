// SPDX-License-Identifier: Apache-2.0
/** A map from each key to a set of values. A key without values takes no memory. */

export class Multimap<Key, Value> {
  readonly #sets = new Map<Key, Set<Value>>();

  keys(): Iterable<Key> {
    return this.#sets.keys();
  }

  has(key: Key): boolean {
    return this.#sets.has(key);
  }

  /** Returns the key's values. It is safe to delete values while iterating over the result. */
  get(key: Key): Iterable<Value> {
    return this.#sets.get(key) ?? [];
  }

  add(key: Key, value: Value): void {
    this.#sets.set(key, (this.#sets.get(key) ?? new Set<Value>()).add(value));
  }

  delete(key: Key, value: Value): void {
    const values = this.#sets.get(key);
    if (values?.delete(value) && values.size === 0) {
      this.#sets.delete(key);
    }
  }
}
