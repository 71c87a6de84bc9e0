// SPDX-License-Identifier: Apache-2.0
/**
 * Ordered access to int32 fields that are used for every message (ADR 0001): loads that acquire, stores that release.
 *
 * `Atomics` would be correct on every CPU, but is slow: V8 does not inline `Atomics.load`, and `Atomics.store` is a
 * full barrier. On x86-64, every load acquires and every store releases, so these functions use plain accesses there.
 * This relies on V8 not removing, duplicating or reordering accesses to typed arrays, which the memory-ordering
 * (litmus) tests check. On other CPUs, the functions use `Atomics`.
 *
 * Indexes are in words and must be checked by the caller. For memory that is out of range or was unmapped, a plain load
 * returns undefined and an atomic load throws.
 *
 * @hot
 */

const { load, store } = Atomics;

/**
 * Whether plain accesses acquire and release, as on x86-64. In tests, `AERON_MEMORY_ORDER=atomics` forces `Atomics`.
 */
export const IS_STRONGLY_ORDERED: boolean =
  globalThis.process?.arch === 'x64' && process.env['AERON_MEMORY_ORDER'] !== 'atomics';

function loadPlain(words: Int32Array, index: number): number {
  return words[index] as number;
}

function storePlain(words: Int32Array, index: number, value: number): void {
  words[index] = value;
}

// The two functions below are chosen once at start-up, so that no condition is evaluated at each access.

/** Load with acquire order: everything that the writer stored before the value is visible after it. */
export const loadInt32Acquire: (words: Int32Array, index: number) => number = IS_STRONGLY_ORDERED ? loadPlain : load;

/** Store with release order: every earlier store is visible to any thread that reads the value. */
export const storeInt32Release: (words: Int32Array, index: number, value: number) => void = IS_STRONGLY_ORDERED
  ? storePlain
  : store;

// Memory fences, which JavaScript does not have (ADR 0001). `Atomics` operations are sequentially consistent, but on a
// weakly ordered CPU that ordering holds only between atomic operations: a plain store can overtake an earlier atomic
// store, and a plain load can be delayed past a later atomic load. An atomic store followed by an atomic load prevents
// both.

const fenceScratch = new Int32Array(2);

/** All loads and stores before the fence happen before all loads and stores after it. */
export function fullFence(): void {
  store(fenceScratch, 0, 0);
  fenceScratch[1] = load(fenceScratch, 0); // the result is stored so that the compiler can't drop the load
}

/** A fence to call before an acquire load. It keeps earlier plain loads from being delayed past that load. */
export function fenceBeforeAcquire(): void {
  if (!IS_STRONGLY_ORDERED) {
    fullFence();
  }
}

/** A fence to call after a release store. It keeps later stores from becoming visible before the release store. */
export function fenceAfterRelease(): void {
  fenceScratch[1] = load(fenceScratch, 0);
}
