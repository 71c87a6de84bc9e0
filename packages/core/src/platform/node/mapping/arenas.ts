// SPDX-License-Identifier: Apache-2.0
/**
 * Lets many large mappings share one ArrayBuffer, which is called an arena. V8 counts each new ArrayBuffer as allocated
 * memory, and runs a full garbage collection for every 64 MiB. With one ArrayBuffer per log, 1,000 streams would cause
 * 1,000 collections of a growing heap. See docs/internals/transport.md#memory-of-logs.
 */

import { constants } from 'node:buffer';
import { readFileSync } from 'node:fs';
import type { NativeMemory } from '../native/memory-calls.ts';
import { nativeMemory } from '../native/native-memory.ts';
import { unmapAtThreadExit } from '../native/thread-exit.ts';
import { collectBeforeExit } from './exit-collection.ts';

/** The length of a narrow (ordinary) arena. It is below 2 GiB, so that offsets in it stay 32-bit integers. */
const NARROW_ARENA_LENGTH = 2 ** 31 - 2 ** 21;
/**
 * The number of narrow (2 GiB) arenas after which a thread uses wide (64 GiB) arenas. A mapping that is too large for a
 * narrow arena also uses a wide one. This keeps a peer that opens many streams, or uses large terms, from causing a
 * burst of garbage collections. Bun's buffers are too short for wide arenas.
 */
const MAX_NARROW_ARENA_COUNT = 4;
const WIDE_ARENA_LENGTH = 2 ** 36;
/** The limit is per thread. A single open log buffer keeps its whole arena's address range reserved. */
const MAX_WIDE_ARENA_COUNT = 64;
/** A wide arena below this address is released, because the address space is too small (2^39 on some Arm kernels). */
const MIN_WIDE_ADDRESS = 2n ** 46n;
const MIN_LARGE_MAPPING_LENGTH = 8 * 1024 * 1024;
/**
 * The number of large mappings in a thread that get a separate ArrayBuffer before arenas are used. Most applications
 * therefore never reserve an arena.
 */
const MAX_STANDALONE_MAPPINGS = 16;
/**
 * A standalone mapping counts as one towards `MAX_STANDALONE_MAPPINGS` for every this many bytes of its length. The
 * value is V8's threshold for a full garbage collection.
 */
const V8_FULL_GC_THRESHOLD_BYTES = 64 * 1024 * 1024;
/** The alignment of slots. It is a multiple of all page sizes, including those of hugetlbfs. */
const SLOT_ALIGNMENT = 2 * 1024 * 1024;

/** A reserved address range in an arena, and the arena's ArrayBuffer. */
export interface Slot {
  readonly address: bigint;
  readonly memory: ArrayBuffer;
  readonly memoryOffset: number;
}

// Unmaps memory after its ArrayBuffer was garbage collected. That is safe, because every view refers to its
// ArrayBuffer, so no view can be left.
const finalizers = new FinalizationRegistry<() => void>((unmap) => unmap());

let standaloneCount = 0;
let narrowCount = 0;
let wideArenas: WeakRef<ArrayBuffer>[] = [];
let canCreateWideArenas: boolean | undefined;
/** The unallocated part of the newest arena. A slot is never reused, because old views of the slot may still exist. */
let freeRange: Slot | undefined;

/** Unmaps the range once `memory` is garbage collected or the thread exits. @returns a function to unmap it now. */
export function unmapWhenCollected(
  memory: ArrayBuffer,
  native: NativeMemory,
  address: bigint,
  length: number,
): () => void {
  const unmap = unmapperOf(native, address, length);
  finalizers.register(memory, unmap, unmap);
  return cancellableUnmap(unmap);
}

// `unmapperOf` and `cancellableUnmap` are separate functions, so that their closures do not capture the ArrayBuffer. A
// captured ArrayBuffer would never be garbage collected.
function unmapperOf(native: NativeMemory, address: bigint, length: number): () => void {
  return unmapAtThreadExit(address, length) ?? (() => void native.unmap(address, length));
}

function cancellableUnmap(unmap: () => void): () => void {
  return () => {
    finalizers.unregister(unmap);
    unmap();
  };
}

/**
 * Puts all further large mappings of this thread into arenas. Creating an arena causes a full garbage collection. After
 * this call, that collection happens at the first large mapping, and not later when an election maps new logs. See
 * docs/internals/consensus.md#leadership-transfer.
 */
export function preferArenas(): void {
  if (!isAddressSpaceLimited((path) => readFileSync(path, 'latin1'))) {
    standaloneCount = MAX_STANDALONE_MAPPINGS;
  }
}

/**
 * Whether address space is limited, which makes arenas costly. Under `ulimit -v`, an arena takes addresses that the
 * heap may need later. With strict overcommit, the released slots of an arena count as used memory.
 */
export function isAddressSpaceLimited(read: (path: string) => string): boolean {
  try {
    return (
      /^Max address space +\d/m.test(read('/proc/self/limits')) || read('/proc/sys/vm/overcommit_memory') === '2\n'
    );
  } catch {
    return false; // only Linux has these files
  }
}

/** Whether the next mapping of this length belongs in an arena. */
function needsArena(length: number): boolean {
  return (
    length >= MIN_LARGE_MAPPING_LENGTH &&
    standaloneCount >= MAX_STANDALONE_MAPPINGS &&
    (fitsNarrow(length) || fitsWide(length))
  );
}

/** Records a mapping that has its own ArrayBuffer. */
export function countStandalone(length: number): void {
  collectBeforeExit(length);
  standaloneCount +=
    length >= MIN_LARGE_MAPPING_LENGTH ? Math.max(Math.floor(length / V8_FULL_GC_THRESHOLD_BYTES), 1) : 0;
}

/** Allocates an arena slot for a mapping. @returns undefined if it needs no arena, or no arena can be reserved. */
export function takeSlot(length: number): Slot | undefined {
  if (!needsArena(length)) {
    return undefined;
  }
  const slotLength = slotLengthOf(length);
  const hasSpace = freeRange !== undefined && freeRange.memoryOffset + slotLength <= freeRange.memory.byteLength;
  const slot = hasSpace ? freeRange : newArenaFor(length);
  freeRange = slot === undefined ? freeRange : advanceSlot(slot, slotLength);
  return slot;
}

export function slotLengthOf(length: number): number {
  return Math.ceil(length / SLOT_ALIGNMENT) * SLOT_ALIGNMENT;
}

function newArenaFor(length: number): Slot | undefined {
  wideArenas = wideArenas.filter((arena) => arena.deref() !== undefined);
  const wantsWide = narrowCount >= MAX_NARROW_ARENA_COUNT || !fitsNarrow(length);
  if (wantsWide && fitsWide(length) && wideArenas.length < MAX_WIDE_ARENA_COUNT) {
    const slot = newArena(WIDE_ARENA_LENGTH, MIN_WIDE_ADDRESS);
    if (slot !== undefined) {
      wideArenas.push(new WeakRef(slot.memory));
      return slot;
    }
  }
  narrowCount++;
  return fitsNarrow(length) ? newArena(NARROW_ARENA_LENGTH, 0n) : undefined;
}

function newArena(length: number, minAddress: bigint): Slot | undefined {
  const native = nativeMemory();
  const address = native instanceof Error ? undefined : native.reserveAddresses?.(length);
  if (native instanceof Error || address === undefined) {
    return undefined;
  }
  if (address < minAddress) {
    native.unmap(address, length);
    return undefined;
  }
  const memory = native.view(address, length);
  collectBeforeExit(length);
  unmapWhenCollected(memory, native, address, length);
  return advanceSlot({ address, memory, memoryOffset: 0 }, Number(-address & BigInt(SLOT_ALIGNMENT - 1)));
}

function advanceSlot({ address, memory, memoryOffset }: Slot, length: number): Slot {
  return { address: address + BigInt(length), memory, memoryOffset: memoryOffset + length };
}

function fitsNarrow(length: number): boolean {
  return length <= NARROW_ARENA_LENGTH / 4;
}

function fitsWide(length: number): boolean {
  canCreateWideArenas ??=
    constants.MAX_LENGTH >= WIDE_ARENA_LENGTH && !isAddressSpaceLimited((path) => readFileSync(path, 'latin1'));
  return canCreateWideArenas && length <= WIDE_ARENA_LENGTH / 4;
}
