// SPDX-License-Identifier: Apache-2.0
/** Reads a range of a recording, and verifies the header and the checksum of each frame. */
import { alignFrame, DATA_HEADER_BLOCK_LENGTH, isPaddingFrame } from '@aeron/codecs/internal';
import { AtomicBuffer } from '@aeron/core/internal';
import type { EpochSpan } from '../checksum/frame-checksums.ts';
import { FrameVerifier } from '../checksum/frame-verifier.ts';
import { SECTOR_LENGTH } from './bad-sectors.ts';
import type { FrameValidationFields } from './frame-cursor.ts';
import type { SegmentStore } from './segment-store.ts';
import { SegmentReader } from './segment-store.ts';

/** The maximum number of attempts for one read. */
export const READ_ATTEMPTS = 3;

/** The maximum frame length, plus one sector. */
const FRAME_BUFFER_BYTES = 64 * 1024 + SECTOR_LENGTH;
const buffer = AtomicBuffer.allocate(4 * FRAME_BUFFER_BYTES);

export interface VerifiedRange {
  /** The end of the last intact frame. */
  readonly position: number;
  /** Describes the corruption at `position`; undefined if the whole range is intact. */
  readonly problem: string | undefined;
  /** Whether the corruption looks like a torn write, which leaves all-zero sectors. */
  readonly isUnwritten: boolean;
  /** The epoch of the last frame that has a frame checksum. */
  readonly lastEpoch: number;
}

type FrameFault = Pick<VerifiedRange, 'problem' | 'isUnwritten'>;

/** Verifies the frames that begin at or after `from`, and before `to`. @throws file system errors. */
export function verifyFrames(
  store: SegmentStore,
  recording: FrameValidationFields,
  spans: readonly EpochSpan[],
  from: number,
  to: number,
  onProgress?: (length: number) => void,
): VerifiedRange {
  using reader = new SegmentReader(store, recording);
  const verifier = new FrameVerifier(recording, spans);
  let position = from;
  while (position < to) {
    const lengthOrFault = reader.open(position)
      ? verifyBlock(reader, verifier, position, to)
      : { problem: 'the segment file is missing', isUnwritten: true };
    if (typeof lengthOrFault !== 'number') {
      const problem = `${lengthOrFault.problem}: segmentFile=${reader.nameOf(position)}`;
      return { ...lengthOrFault, problem, position, lastEpoch: verifier.lastEpoch };
    }
    position += lengthOrFault;
    onProgress?.(lengthOrFault);
  }
  return { position, problem: undefined, isUnwritten: false, lastEpoch: verifier.lastEpoch };
}

/** Whether the error means that file descriptors or memory ran out. It is then no sign of a corrupt file. */
export function isResourceExhausted(error: unknown): boolean {
  return ['EMFILE', 'ENFILE', 'ENOMEM'].includes((error as { readonly code?: string }).code ?? '');
}

/** The nearest guaranteed frame boundary at or before `position`: the start of its term or of the recording. */
export function termStartOf({ startPosition, termBufferLength }: FrameValidationFields, position: number): number {
  return Math.max(startPosition, position - (position % termBufferLength));
}

/** Reads and verifies one block. @returns the byte length of its intact frames, or why the first one is corrupt. */
function verifyBlock(
  reader: SegmentReader,
  verifier: FrameVerifier,
  position: number,
  to: number,
): number | FrameFault {
  const length = reader.read(position, buffer.bytes, 0, Math.min(buffer.capacity, to - position + FRAME_BUFFER_BYTES));
  const tooShortFault = { problem: 'the segment file is too short', isUnwritten: false };
  if (length < DATA_HEADER_BLOCK_LENGTH) {
    return tooShortFault;
  }
  const frameLength = buffer.getInt32(0);
  const firstSectorEnd = SECTOR_LENGTH - (position % SECTOR_LENGTH);
  const problem = verifier.headerProblem(buffer, 0, frameLength, position);
  if (problem !== undefined) {
    const isUnwritten = isRangeAllZeros(0, Math.min(firstSectorEnd, length));
    return { problem: isUnwritten ? 'the data is missing' : problem, isUnwritten };
  }
  const storedLength = isPaddingFrame(buffer, 0) ? DATA_HEADER_BLOCK_LENGTH : alignFrame(frameLength);
  if (storedLength > length) {
    return tooShortFault;
  }
  if (!verifier.isIntact(buffer, 0, frameLength, position)) {
    return { problem: 'the checksum does not match', isUnwritten: hasZeroSector(firstSectorEnd, storedLength) };
  }
  const end = verifier.findEndOfIntactFrames(buffer, 0, frameLength, Math.min(length, to - position), position);
  return Math.max(end, alignFrame(frameLength));
}

function hasZeroSector(from: number, to: number): boolean {
  for (let offset = from; offset < to; offset += SECTOR_LENGTH) {
    if (isRangeAllZeros(offset, offset + SECTOR_LENGTH)) {
      return true;
    }
  }
  return false;
}

function isRangeAllZeros(from: number, to: number): boolean {
  return buffer.bytes.subarray(from, to).every((byte) => byte === 0);
}
