// SPDX-License-Identifier: Apache-2.0
/**
 * Ordered access to int32 fields that are used for every message (ADR 0001): loads that acquire, stores that release.
 *
 * `Atomics` would do on every processor, but V8 does not inline its loads, and its store is a full barrier. On x86-64
 * every load acquires and every store releases. There these functions are plain accesses: V8 does not remove, duplicate
 * or reorder accesses to typed arrays, which litmus tests check. On other processors they are `Atomics`.
 *
 * Indexes are in words and must be checked by the caller. For memory that is out of range or was unmapped, a plain load
 * returns undefined and an atomic one throws.
 *
 * @hot
 */

const { load, store } = Atomics;

/** `AERON_MEMORY_ORDER=atomics` selects `Atomics` on every processor, for tests. */
export const IS_STRONGLY_ORDERED: boolean =
  globalThis.process?.arch === 'x64' && process.env['AERON_MEMORY_ORDER'] !== 'atomics';

function loadPlain(words: Int32Array, index: number): number {
  return words[index] as number;
}

function storePlain(words: Int32Array, index: number, value: number): void {
  words[index] = value;
}

// Chosen once, because a condition would be evaluated at every access.

/** Load with acquire order: everything that the writer stored before the value is visible after it. */
export const loadInt32Acquire: (words: Int32Array, index: number) => number = IS_STRONGLY_ORDERED ? loadPlain : load;

/** Store with release order: everything stored before is visible to whoever reads the value. */
export const storeInt32Release: (words: Int32Array, index: number, value: number) => void = IS_STRONGLY_ORDERED
  ? storePlain
  : store;

// Memory fences, which JavaScript does not have (ADR 0001). `Atomics` operations are sequentially consistent, but on a
// weakly ordered processor that holds only among themselves: a plain store can overtake an atomic store before it, and
// a plain load can be delayed past an atomic load after it. An atomic store followed by an atomic load prevents both.

const word = new Int32Array(2);

/** All loads and stores before the fence happen before all loads and stores after it. */
export function fullFence(): void {
  store(word, 0, 0);
  word[1] = load(word, 0); // the result is stored so that the compiler can't drop the load
}

/** Call it after a release store: no later store becomes visible before that one. */
export function fenceAfterRelease(): void {
  word[1] = load(word, 0);
}
