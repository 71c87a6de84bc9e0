// SPDX-License-Identifier: Apache-2.0
/** One listener per signal, however many calls share it. Node searches all listeners whenever one is added. */
import { onAbort } from '@aeron/client/internal';

export class AbortGroups<Item> {
  readonly #groups = new Map<AbortSignal, { readonly items: Set<Item>; readonly removeListener: () => void }>();
  readonly #abort: (item: Item, reason: unknown) => void;

  constructor(abort: (item: Item, reason: unknown) => void) {
    this.#abort = abort;
  }

  add(signal: AbortSignal, item: Item): void {
    const group = this.#groups.get(signal);
    if (group !== undefined) {
      group.items.add(item);
      return;
    }
    const items = new Set([item]);
    const removeListener = onAbort(signal, () => {
      for (const each of items) {
        this.#abort(each, signal.reason);
      }
    });
    this.#groups.set(signal, { items, removeListener });
  }

  remove(signal: AbortSignal, item: Item): void {
    const group = this.#groups.get(signal);
    if (group?.items.delete(item) && group.items.size === 0) {
      group.removeListener();
      this.#groups.delete(signal);
    }
  }
}
