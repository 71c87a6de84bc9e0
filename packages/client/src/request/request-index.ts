// SPDX-License-Identifier: Apache-2.0
/**
 * Finds a pending request by its key.
 *
 * The Map holds only numbers of slots. V8 replaces the table of a Map after many removals, and each old table keeps its
 * values and the next table alive until a full collection. So requests in a Map would all move to the old generation.
 */

export class RequestIndex<RequestKey, PendingRequest> {
  readonly #slotByKey = new Map<RequestKey, number>();
  readonly #slots: (PendingRequest | undefined)[] = [];
  readonly #freeSlots: number[] = [];

  get size(): number {
    return this.#slotByKey.size;
  }

  /** In the order in which they were added. Requests may be deleted meanwhile. */
  keys(): Iterable<RequestKey> {
    return this.#slotByKey.keys();
  }

  has(key: RequestKey): boolean {
    return this.#slotByKey.has(key);
  }

  get(key: RequestKey): PendingRequest | undefined {
    const slot = this.#slotByKey.get(key);
    return slot === undefined ? undefined : this.#slots[slot];
  }

  /** @param key must not be in use. */
  add(key: RequestKey, request: PendingRequest): void {
    const slot = this.#freeSlots.pop() ?? this.#slots.length;
    this.#slots[slot] = request;
    this.#slotByKey.set(key, slot);
  }

  delete(key: RequestKey): void {
    const slot = this.#slotByKey.get(key);
    if (slot !== undefined) {
      this.#slotByKey.delete(key);
      this.#slots[slot] = undefined;
      this.#freeSlots.push(slot);
    }
  }
}
