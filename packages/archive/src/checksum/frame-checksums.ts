// SPDX-License-Identifier: Apache-2.0
/**
 * Frame checksums (docs/internals/archive.md#checksums-and-the-commit-file). A frame checksum covers the header, the
 * payload and the epoch. It is stored in the session id field, which is unused on disk because every replay overwrites
 * it.
 *
 * Each start or extension of a recording has a new epoch. A truncated frame may reappear if an old copy of its file is
 * restored. Its old epoch then distinguishes it from the frame that was later recorded at the same position.
 *
 * Java Aeron has a different checksum, which covers only the payload: see payload-checksums.ts.
 */
import { DATA_HEADER_BLOCK_LENGTH, DATA_HEADER_SESSION_ID_OFFSET, FRAME_ALIGNMENT } from '@aeron/codecs/internal';
import { AeronError, type AtomicBuffer, withFields } from '@aeron/core/internal';
import { type CommitVersion, FRAME_DIGESTS, type FrameDigest } from './frame-digest.ts';

const ALIGNMENT_MASK = FRAME_ALIGNMENT - 1;
/** The multiplier is odd, so that each epoch gives another checksum. */
const EPOCH_FACTOR = 0x9e3779b1;
/** The inverse of `EPOCH_FACTOR` modulo 2^32. */
const EPOCH_INVERSE = 0x0e8b2f51;

/**
 * Computes the checksum of each frame in a block, and stores it in the frame. The block begins at offset 0, and holds
 * either complete frames or just the header of a padding frame.
 *
 * @throws AeronError INVALID_ARGUMENT if a publisher has overwritten a frame length in shared memory.
 */
export function putFrameChecksums(block: AtomicBuffer, length: number, epoch: number, version: CommitVersion): void {
  const { view } = block;
  const digest = FRAME_DIGESTS[version];
  const salt = Math.imul(epoch, EPOCH_FACTOR);
  for (let offset = 0; offset < length;) {
    const frameLength = view.getInt32(offset, true);
    if (frameLength < DATA_HEADER_BLOCK_LENGTH) {
      throw new AeronError('INVALID_ARGUMENT', withFields`cannot record an invalid frame: frameLength=${frameLength}`);
    }
    view.setInt32(offset + DATA_HEADER_SESSION_ID_OFFSET, digest(block, offset, frameLength) ^ salt, true);
    offset += (frameLength + ALIGNMENT_MASK) & ~ALIGNMENT_MASK;
  }
}

/** Recovers the epoch from a frame's checksum. The result is arbitrary if the frame is corrupt or has no checksum. */
export function epochOfFrame(buffer: AtomicBuffer, offset: number, frameLength: number, digest: FrameDigest): number {
  const checksum = buffer.view.getInt32(offset + DATA_HEADER_SESSION_ID_OFFSET, true);
  return Math.imul(checksum ^ digest(buffer, offset, frameLength), EPOCH_INVERSE);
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
