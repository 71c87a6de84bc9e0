// SPDX-License-Identifier: Apache-2.0
/**
 * A copy of the last few frames in the commit file. With it, frames and confirmation can be synced at the same time: a
 * start completes the segment from the copy (ADR 133). Two slots take turns, so that a torn copy never harms the one
 * before it.
 *
 * ```
 * sector of a slot:  0       4       8                      16        512
 *                    | check | epoch | end of the copy, f64 | frames … |
 * ```
 *
 * All sectors are valid before the first copy is written. So an unfinished write leaves older valid sectors, and every
 * other content is damage.
 */
import { AtomicBuffer } from '@aeron/core/internal';
import { crc32c } from '../checksum/checksum.ts';

/** A disk writes this many bytes wholly or not at all. */
export const SECTOR_LENGTH = 512;
const SECTORS_PER_SLOT = 7;
const EPOCH_OFFSET = 4;
const END_OFFSET = 8;
const PAYLOAD_OFFSET = 16;
const PAYLOAD_LENGTH = SECTOR_LENGTH - PAYLOAD_OFFSET;

/** Bytes of the stream that a slot holds. */
export const MAX_COPY_LENGTH = SECTORS_PER_SLOT * PAYLOAD_LENGTH;
/** The slots follow the first sector of the commit file, and end here. */
export const SLOTS_END = (1 + 2 * SECTORS_PER_SLOT) * SECTOR_LENGTH;

/** Identifies the frames that a slot holds. */
export interface CopyLabel {
  readonly slot: 0 | 1;
  readonly epoch: number;
  readonly from: number;
  readonly to: number;
}

/** Makes all sectors valid, without a copy. @param head the first `SLOTS_END` bytes of a commit file. */
export function formatSlots(head: AtomicBuffer, epoch: number): void {
  for (let offset = SECTOR_LENGTH; offset < SLOTS_END; offset += SECTOR_LENGTH) {
    labelSector(head, offset, epoch, 0);
  }
}

/** @returns the offset in `head` at which the changed sectors end. */
export function putCopy(head: AtomicBuffer, { slot, epoch, from, to }: CopyLabel, frames: Uint8Array): number {
  let offset = slotOffset(slot);
  for (let done = 0; done < to - from; done += PAYLOAD_LENGTH, offset += SECTOR_LENGTH) {
    head.bytes.set(frames.subarray(done, Math.min(done + PAYLOAD_LENGTH, to - from)), offset + PAYLOAD_OFFSET);
    labelSector(head, offset, epoch, to);
  }
  return offset;
}

/** @returns the frames; `torn` if their write was never finished, so nobody was told of them. */
export function readCopy(content: Uint8Array, { slot, epoch, from, to }: CopyLabel): Uint8Array | 'torn' | 'damaged' {
  if (!(to > from && to - from <= MAX_COPY_LENGTH && (slot === 0 || slot === 1))) {
    return 'damaged';
  }
  const head = headOf(content);
  const frames = new Uint8Array(MAX_COPY_LENGTH);
  let isTorn = false;
  let offset = slotOffset(slot);
  for (let done = 0; done < to - from; done += PAYLOAD_LENGTH, offset += SECTOR_LENGTH) {
    const end = head.getFloat64(offset + END_OFFSET);
    if (head.getInt32(offset) !== checkOf(head, offset) || head.getInt32(offset + EPOCH_OFFSET) !== epoch || end > to) {
      return 'damaged';
    }
    isTorn ||= end < to;
    frames.set(head.bytes.subarray(offset + PAYLOAD_OFFSET, offset + SECTOR_LENGTH), done);
  }
  return isTorn ? 'torn' : frames.subarray(0, to - from);
}

/** Whether a slot was ever used. A confirmation was on the disk before that. */
export function hasHeldCopy(content: Uint8Array): boolean {
  const head = headOf(content);
  return [slotOffset(0), slotOffset(1)].some(
    (offset) => head.getInt32(offset) === checkOf(head, offset) && head.getFloat64(offset + END_OFFSET) > 0,
  );
}

function headOf(content: Uint8Array): AtomicBuffer {
  const head = AtomicBuffer.allocate(SLOTS_END);
  head.bytes.set(content.subarray(0, SLOTS_END));
  return head;
}

function slotOffset(slot: number): number {
  return (1 + slot * SECTORS_PER_SLOT) * SECTOR_LENGTH;
}

function labelSector(head: AtomicBuffer, offset: number, epoch: number, end: number): void {
  head.putInt32(offset + EPOCH_OFFSET, epoch);
  head.putFloat64(offset + END_OFFSET, end);
  head.putInt32(offset, checkOf(head, offset));
}

/** Depends on the offset, so that a sector in the wrong place is not valid. */
function checkOf(head: AtomicBuffer, offset: number): number {
  return crc32c(head, offset + EPOCH_OFFSET, SECTOR_LENGTH - EPOCH_OFFSET) ^ offset;
}
