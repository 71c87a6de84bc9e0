// SPDX-License-Identifier: Apache-2.0
/**
 * Lets many long mappings share one ArrayBuffer, which is called an arena. V8 counts each new ArrayBuffer as allocated
 * memory, and runs a full garbage collection for every 64 MiB. With one ArrayBuffer per log, 1,000 streams would cause
 * 1,000 collections of a growing heap. See docs/internals/transport.md#memory-of-logs.
 */

import { readFileSync } from 'node:fs';
import type { NativeMemory } from '../native/memory-calls.ts';
import { nativeMemory } from '../native/native-memory.ts';
import { unmapAtThreadEnd } from '../native/thread-end.ts';

/** The length of an arena. It is below 2 GiB, so that offsets in an arena stay 32-bit integers. */
const ARENA_LENGTH = 2 ** 31 - 2 ** 21;
const MIN_LENGTH = 8 * 1024 * 1024;
/**
 * The number of long mappings in a thread that get an ArrayBuffer of their own before arenas are used. Most programs
 * therefore never reserve an arena.
 */
const SINGLE_COUNT = 16;
/** The alignment of slots. It is a multiple of all page sizes, including those of hugetlbfs. */
const SLOT_ALIGNMENT = 2 * 1024 * 1024;

/** Reserved addresses, and the ArrayBuffer that covers them. */
export interface Slot {
  readonly address: bigint;
  readonly memory: ArrayBuffer;
  readonly memoryOffset: number;
}

// Unmaps memory after its ArrayBuffer was garbage collected. That is safe, because every view refers to its
// ArrayBuffer, so no view can be left.
const collected = new FinalizationRegistry<() => void>((unmap) => unmap());

let singleCount = 0;
/** The unused rest of the newest arena. A slot is never reused, because old views of it may still exist. */
let free: Slot | undefined;

/** Unmaps the addresses when `memory` was collected or the thread ends. @returns a function that does so now. */
export function unmapWith(memory: ArrayBuffer, native: NativeMemory, address: bigint, length: number): () => void {
  const unmap = unmapperOf(native, address, length);
  collected.register(memory, unmap, unmap);
  return cancelling(unmap);
}

// `unmapperOf` and `cancelling` are separate functions, so that their closures do not capture the ArrayBuffer. That
// would keep it from being collected.
function unmapperOf(native: NativeMemory, address: bigint, length: number): () => void {
  return unmapAtThreadEnd(address, length) ?? (() => void native.unmap(address, length));
}

function cancelling(unmap: () => void): () => void {
  return () => {
    collected.unregister(unmap);
    unmap();
  };
}

/**
 * Puts all further long mappings of this thread into arenas. Creating an arena causes a full garbage collection. After
 * this call, that collection happens at the first long mapping, and not later when an election maps new logs. See
 * docs/internals/consensus.md#leadership-transfer.
 */
export function preferArenas(): void {
  if (!areAddressesScarce((path) => readFileSync(path, 'latin1'))) {
    singleCount = SINGLE_COUNT;
  }
}

/**
 * Whether address space is limited, which makes arenas costly. Under `ulimit -v`, an arena takes addresses that the
 * heap may need later. With strict overcommit, the released slots of an arena count as used memory.
 */
export function areAddressesScarce(read: (path: string) => string): boolean {
  try {
    return (
      /^Max address space +\d/m.test(read('/proc/self/limits')) || read('/proc/sys/vm/overcommit_memory') === '2\n'
    );
  } catch {
    return false; // only Linux has these files
  }
}

/** Whether the next mapping of this length belongs in an arena. */
export function needsArena(length: number): boolean {
  return isLong(length) && singleCount >= SINGLE_COUNT;
}

/** Notes a mapping that has got its own ArrayBuffer. */
export function countSingle(length: number): void {
  singleCount += isLong(length) ? 1 : 0;
}

/** @returns undefined if the mapping needs no arena, or if none can be reserved. */
export function takeSlot(length: number): Slot | undefined {
  if (!needsArena(length)) {
    return undefined;
  }
  const slotLength = Math.ceil(length / SLOT_ALIGNMENT) * SLOT_ALIGNMENT;
  const slot = free !== undefined && free.memoryOffset + slotLength <= ARENA_LENGTH ? free : newArena();
  free = slot && advanced(slot, slotLength);
  return slot;
}

function newArena(): Slot | undefined {
  const native = nativeMemory();
  const address = native instanceof Error ? undefined : native.reserveAddresses?.(ARENA_LENGTH);
  if (native instanceof Error || address === undefined) {
    return undefined;
  }
  const memory = native.view(address, ARENA_LENGTH);
  unmapWith(memory, native, address, ARENA_LENGTH);
  return advanced({ address, memory, memoryOffset: 0 }, Number(-address & BigInt(SLOT_ALIGNMENT - 1)));
}

function advanced({ address, memory, memoryOffset }: Slot, length: number): Slot {
  return { address: address + BigInt(length), memory, memoryOffset: memoryOffset + length };
}

function isLong(length: number): boolean {
  return length >= MIN_LENGTH && length <= ARENA_LENGTH / 4;
}
