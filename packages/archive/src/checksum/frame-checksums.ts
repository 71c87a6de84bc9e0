// SPDX-License-Identifier: Apache-2.0
/**
 * The frame checksums of protected recordings (docs/internals/archive.md#protected-recordings). A frame checksum covers
 * the header, the payload and the epoch. It is stored in the session id field, which is unused on disk because every
 * replay overwrites it.
 *
 * Each start or extension of a recording has a new epoch. A truncated frame may reappear if an old copy of its file is
 * restored. Its old epoch then distinguishes it from the frame that was later recorded at the same position.
 *
 * Java Aeron has a different checksum, which covers only the payload: see payload-checksums.ts.
 */
import {
  DATA_HEADER_BLOCK_LENGTH,
  DATA_HEADER_SESSION_ID_OFFSET,
  DATA_HEADER_STREAM_ID_OFFSET,
  DATA_HEADER_TERM_OFFSET_OFFSET,
  DATA_HEADER_TYPE_OFFSET,
  DATA_HEADER_VERSION_OFFSET,
  FRAME_ALIGNMENT,
  PADDING_FRAME_TYPE,
} from '@aeron/codecs/internal';
import type { AtomicBuffer } from '@aeron/core/internal';
import { crc32c } from './checksum.ts';

const ALIGNMENT_MASK = FRAME_ALIGNMENT - 1;
/** The multipliers are odd, so that any change to a single multiplied 32-bit value changes the checksum. */
const LENGTH_FACTOR = 0x85ebca6b;
const TYPE_FACTOR = 0xc2b2ae35;
const EPOCH_FACTOR = 0x9e3779b1;
/** The inverse of `EPOCH_FACTOR` modulo 2^32. */
const EPOCH_INVERSE = 0x0e8b2f51;

/**
 * Computes the checksum of each frame in a block, and stores it in the frame. The block begins at offset 0, and holds
 * either complete frames or just the header of a padding frame.
 */
export function putFrameChecksums(block: AtomicBuffer, length: number, epoch: number): void {
  const salt = Math.imul(epoch, EPOCH_FACTOR);
  for (let offset = 0; offset < length; ) {
    const frameLength = block.view.getInt32(offset, true);
    block.view.setInt32(offset + DATA_HEADER_SESSION_ID_OFFSET, frameDigest(block, offset, frameLength) ^ salt, true);
    offset += (frameLength + ALIGNMENT_MASK) & ~ALIGNMENT_MASK;
  }
}

/** Recovers the epoch from a frame's checksum. The result is arbitrary if the frame is corrupt or has no checksum. */
export function epochOfFrame(buffer: AtomicBuffer, offset: number, frameLength: number): number {
  const checksum = buffer.view.getInt32(offset + DATA_HEADER_SESSION_ID_OFFSET, true);
  return Math.imul(checksum ^ frameDigest(buffer, offset, frameLength), EPOCH_INVERSE);
}

function frameDigest(buffer: AtomicBuffer, offset: number, frameLength: number): number {
  const isPadding = buffer.view.getUint16(offset + DATA_HEADER_TYPE_OFFSET, true) === PADDING_FRAME_TYPE;
  const storedLength = isPadding ? DATA_HEADER_BLOCK_LENGTH : (frameLength + ALIGNMENT_MASK) & ~ALIGNMENT_MASK;
  return (
    Math.imul(frameLength, LENGTH_FACTOR) ^
    Math.imul(buffer.view.getInt32(offset + DATA_HEADER_VERSION_OFFSET, true), TYPE_FACTOR) ^
    buffer.view.getInt32(offset + DATA_HEADER_TERM_OFFSET_OFFSET, true) ^
    crc32c(buffer, offset + DATA_HEADER_STREAM_ID_OFFSET, storedLength - DATA_HEADER_STREAM_ID_OFFSET)
  );
}

// Maps the frames of a recording to the epochs in which they were recorded. Pure functions.

/**
 * A range of a recording, and the epochs that its frames may have. The range ends where the next span begins. Frames
 * before the first span have no checksum.
 */
export interface EpochSpan {
  readonly position: number;
  /** `NO_EPOCH` if another Aeron implementation, which has no epochs, wrote some frames of this span. */
  readonly minEpoch: number;
  readonly maxEpoch: number;
}

export const NO_EPOCH = 0;
/** If a recording has more spans than this, its oldest spans are merged. */
const MAX_SPANS = 64;

export function singleEpochSpan(position: number, epoch: number): EpochSpan {
  return { position, minEpoch: epoch, maxEpoch: epoch };
}

export function spanAt(spans: readonly EpochSpan[], position: number): EpochSpan {
  return spans.findLast((span) => span.position <= position) ?? singleEpochSpan(0, NO_EPOCH);
}

/** Returns the spans of `before` up to `position`, followed by those of `after` from there on. */
export function mergeSpans(before: readonly EpochSpan[], position: number, after: readonly EpochSpan[]): EpochSpan[] {
  const spans = [
    ...before.filter((span) => span.position < position),
    { ...spanAt(after, position), position },
    ...after.filter((span) => span.position > position),
  ];
  while (spans.length > MAX_SPANS) {
    const firstPairWithEpochsIndex = spans.findIndex(
      (span, i) => span.minEpoch !== NO_EPOCH && Boolean(spans[i + 1]?.minEpoch),
    );
    const index = Math.max(firstPairWithEpochsIndex, 0);
    const [first, second] = spans.slice(index) as [EpochSpan, EpochSpan];
    const minEpoch = Math.min(first.minEpoch, second.minEpoch);
    spans.splice(index, 2, { ...first, minEpoch, maxEpoch: Math.max(first.maxEpoch, second.maxEpoch) });
  }
  return spans;
}
