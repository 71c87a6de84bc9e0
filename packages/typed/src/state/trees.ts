// SPDX-License-Identifier: Apache-2.0
/** Creates B-trees, empty or from many entries at once. This is the only file that uses the B-tree library. */
import library from 'sorted-btree';
import { bulkLoad } from 'sorted-btree/extended/bulkLoad.js';

export interface Tree<Key, Value> {
  readonly size: number;
  get(key: Key): Value | undefined;
  set(key: Key, value: Value): boolean;
  delete(key: Key): boolean;
  clone(): Tree<Key, Value>;
  entries(from: Key | undefined, reused: unknown[]): Iterable<[Key, Value]>;
  entriesReversed(from: Key | undefined, reused: unknown[]): Iterable<[Key, Value]>;
}

export type Comparator<Item> = (a: Item, b: Item) => number;
type TreeClass = new <K, V>(entries: undefined, compare: Comparator<K>, nodeSize: number) => Tree<K, V>;

/** The library is CommonJS, so its default import is the class or `{ default: class }`, depending on the loader. */
const BTree = ((library as { default?: unknown }).default ?? library) as TreeClass;
/** The B-tree node size. Smaller nodes waste memory, because V8 shrinks only large arrays after a node split. */
const NODE_SIZE = 128;
const ITEMS_PER_SORT_STEP = 16_384;

export function emptyTree<Key, Value>(compare: Comparator<Key>): Tree<Key, Value> {
  return new BTree(undefined, compare, NODE_SIZE);
}

/** Builds a tree from keys that are sorted and distinct. Without `values`, its leaves need no arrays for them. */
export function treeOf<Key, Value>(compare: Comparator<Key>, keys: Key[], values?: Value[]): Tree<Key, Value> {
  const noValues = { length: keys.length, slice: () => undefined } as unknown as Value[];
  // The library would compare all keys again, in one step. So it gets the real comparator only afterwards.
  const tree = bulkLoad(keys, values ?? noValues, NODE_SIZE, () => -1, 1);
  tree._compare = compare;
  return tree as Tree<Key, Value>;
}

/** A merge sort, in place. Sorting millions of items in one step would block the thread for seconds. */
export function* sortInSteps<T>(items: T[], compare: Comparator<T>, start = 0, end = items.length): Generator<void> {
  if (end - start <= ITEMS_PER_SORT_STEP) {
    items.splice(start, end - start, ...items.slice(start, end).sort(compare));
    return yield;
  }
  const middle = Math.floor((start + end) / 2);
  yield* sortInSteps(items, compare, start, middle);
  yield* sortInSteps(items, compare, middle, end);
  const firstHalf = items.slice(start, middle);
  for (let left = 0, right = middle, next = start; left < firstHalf.length; next++) {
    const isRightFirst = right < end && compare(items[right] as T, firstHalf[left] as T) < 0;
    items[next] = (isRightFirst ? items[right++] : firstHalf[left++]) as T;
    if (next % ITEMS_PER_SORT_STEP === 0) {
      yield;
    }
  }
}
