// SPDX-License-Identifier: Apache-2.0
/** Shared memory with one slot per publication and image. The conductor allocates the slots; all agents use them. */
import { AeronError, AtomicBuffer, withFields } from '@aeron/core/internal';

/** The length of a slot: three cache lines, so that the two writing threads need not share one. */
const STATE_SLOT_LENGTH = 192;
/** Maximum number of publications and images. */
export const STATE_SLOT_COUNT = 65536;

/**
 * The maximum number of gaps per image that can be queued from the conductor to the receiver. This also limits the
 * image's NAKs per duty cycle. Must be a power of two.
 */
export const GAP_RING_CAPACITY = 16;
/** An entry of the gap ring has three int32 fields: term id, term offset and length. */
export const GAP_ENTRY_LENGTH = 12;
const GAP_RING_LENGTH = GAP_ENTRY_LENGTH * GAP_RING_CAPACITY;

/** The agents that work on streams. Each has a memory area for its wake-ups: see stream-wakes.ts. */
export const STREAM_AGENTS = ['conductor', 'sender', 'receiver'] as const;
export type StreamAgent = (typeof STREAM_AGENTS)[number];
/**
 * A wake area starts with a summary word, which is padded to this length so that it has its own cache lines. A bitmap
 * with one bit for each slot follows. The summary word shows whether any of those bits is set.
 */
export const WAKE_SUMMARY_LENGTH = 128;
const WAKE_AREA_LENGTH = WAKE_SUMMARY_LENGTH + STATE_SLOT_COUNT / 8;
const WAKE_AREAS_LENGTH = STREAM_AGENTS.length * WAKE_AREA_LENGTH;

/** Allocates the zeroed memory of the table. The operating system provides a page only when a slot in it is used. */
export function createStateMemory(slotCount = STATE_SLOT_COUNT): SharedArrayBuffer {
  return new SharedArrayBuffer(WAKE_AREAS_LENGTH + (STATE_SLOT_LENGTH + GAP_RING_LENGTH) * slotCount);
}

function slotCountOf({ byteLength }: SharedArrayBuffer): number {
  return (byteLength - WAKE_AREAS_LENGTH) / (STATE_SLOT_LENGTH + GAP_RING_LENGTH);
}

/**
 * Returns the offset of a slot's gap ring. The rings are stored together after all slots. Most streams never use their
 * ring, so those pages then need no memory.
 */
function gapRingOffset(memory: SharedArrayBuffer, index: number): number {
  return slotCountOf(memory) * STATE_SLOT_LENGTH + index * GAP_RING_LENGTH;
}

export function wakeAreaOffset(memory: SharedArrayBuffer, agent: StreamAgent): number {
  return gapRingOffset(memory, slotCountOf(memory)) + STREAM_AGENTS.indexOf(agent) * WAKE_AREA_LENGTH;
}

/**
 * The location of one slot within the table's buffer. All slots share that buffer, because a buffer object for each
 * slot would need too much memory.
 */
export interface StateSlot {
  readonly memory: SharedArrayBuffer;
  readonly index: number;
  readonly buffer: AtomicBuffer;
  readonly offset: number;
  /** The offset of the slot's gap ring. The ring's head and tail are stored in the slot itself. */
  readonly gapsOffset: number;
}

/** Caches one `AtomicBuffer` per state table in each thread. */
const buffersByMemory = new WeakMap<SharedArrayBuffer, AtomicBuffer>();

export function stateBuffer(memory: SharedArrayBuffer): AtomicBuffer {
  return buffersByMemory.getOrInsertComputed(memory, () => new AtomicBuffer(memory));
}

export function stateSlot(memory: SharedArrayBuffer, index: number): StateSlot {
  const buffer = stateBuffer(memory);
  const offset = index * STATE_SLOT_LENGTH;
  buffer.boundsCheck(offset, STATE_SLOT_LENGTH);
  return { memory, index, buffer, offset, gapsOffset: gapRingOffset(memory, index) };
}

/** Allocates slots. Conductor only. */
export class StateSlots {
  readonly #memory: SharedArrayBuffer;
  readonly #freeSlots: number[] = [];
  #usedSlotCount = 0;

  constructor(memory: SharedArrayBuffer) {
    this.#memory = memory;
  }

  /** Allocates a zeroed slot, and returns its index. @throws AeronError INSUFFICIENT_CAPACITY if no slot is free. */
  allocate(): number {
    const index = this.#freeSlots.pop() ?? this.#usedSlotCount++;
    if (index >= STATE_SLOT_COUNT) {
      this.#usedSlotCount = STATE_SLOT_COUNT;
      throw new AeronError(
        'INSUFFICIENT_CAPACITY',
        withFields`too many UDP publications and images (incoming streams), all state slots are in use: count=${STATE_SLOT_COUNT}`,
      );
    }
    const { buffer, offset } = stateSlot(this.#memory, index);
    buffer.setMemory(offset, STATE_SLOT_LENGTH, 0);
    return index;
  }

  /** Frees a slot. Call this only when neither the conductor nor the sender or receiver uses the slot any more. */
  free(index: number): void {
    this.#freeSlots.push(index);
  }
}
