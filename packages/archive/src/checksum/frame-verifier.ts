// SPDX-License-Identifier: Apache-2.0
/** Verifies that each frame read from a recording has a valid checksum, and a header that matches its position. */
import {
  alignFrame,
  computeTermIdFromPosition,
  computeTermOffsetFromPosition,
  DATA_FRAME_TYPE,
  DATA_HEADER_BLOCK_LENGTH,
  DATA_HEADER_STREAM_ID_OFFSET,
  DATA_HEADER_TERM_ID_OFFSET,
  DATA_HEADER_TERM_OFFSET_OFFSET,
  DATA_HEADER_TYPE_OFFSET,
  DATA_HEADER_VERSION_OFFSET,
  isPaddingFrame,
  MAX_UDP_PAYLOAD_LENGTH,
  PADDING_FRAME_TYPE,
} from '@aeron/codecs/internal';
import type { AtomicBuffer } from '@aeron/core/internal';
import { crc32, crc32c } from './checksum.ts';
import { type EpochSpan, epochOfFrame, NO_EPOCH, singleEpochSpan, spanAt } from './frame-checksums.ts';
import { FRAME_DIGESTS } from './frame-digest.ts';
import { hasValidChecksum } from './payload-checksums.ts';

/** The stream parameters that frame headers must match. */
export interface FrameStreamInfo {
  readonly termBufferLength: number;
  readonly initialTermId: number;
  readonly streamId: number;
}

/** The checksums that a frame may have. `aeron.archive.record.checksum` and the tools write the payload checksums. */
const CHECKSUM_KINDS = [
  { digest: FRAME_DIGESTS[2], payloadChecksum: undefined },
  { digest: FRAME_DIGESTS[1], payloadChecksum: undefined },
  { digest: undefined, payloadChecksum: crc32c },
  { digest: undefined, payloadChecksum: crc32 },
] as const;

type ChecksumKind = (typeof CHECKSUM_KINDS)[number];

export class FrameVerifier {
  /** The epoch of the last frame whose frame checksum was valid. */
  lastEpoch = NO_EPOCH;
  readonly #streamInfo: FrameStreamInfo;
  readonly spans: readonly EpochSpan[];
  #span = singleEpochSpan(0, NO_EPOCH);
  #spanEnd = 0;
  /** The kind of the last valid checksum, which is tried first. */
  #kind: ChecksumKind = CHECKSUM_KINDS[0];

  constructor(info: FrameStreamInfo, spans: readonly EpochSpan[]) {
    this.#streamInfo = info;
    this.spans = spans;
  }

  /** Checks that a frame header matches the frame's position. @returns the problem, or undefined if there is none. */
  headerProblem(buffer: AtomicBuffer, offset: number, frameLength: number, position: number): string | undefined {
    const { termBufferLength, initialTermId, streamId } = this.#streamInfo;
    const termOffset = computeTermOffsetFromPosition(position, termBufferLength);
    const termId = computeTermIdFromPosition(position, termBufferLength, initialTermId);
    const type = buffer.getUint16(offset + DATA_HEADER_TYPE_OFFSET);
    if (type !== DATA_FRAME_TYPE && type !== PADDING_FRAME_TYPE) {
      return `unknown frameType=${type}`;
    }
    const maxLength = type === DATA_FRAME_TYPE ? MAX_UDP_PAYLOAD_LENGTH : termBufferLength;
    if (frameLength < DATA_HEADER_BLOCK_LENGTH || frameLength > Math.min(maxLength, termBufferLength - termOffset)) {
      return `frameLength=${frameLength} is out of range`;
    }
    return (
      describeMismatch('termOffset', buffer.getInt32(offset + DATA_HEADER_TERM_OFFSET_OFFSET), termOffset) ??
      describeMismatch('termId', buffer.getInt32(offset + DATA_HEADER_TERM_ID_OFFSET), termId) ??
      describeMismatch('streamId', buffer.getInt32(offset + DATA_HEADER_STREAM_ID_OFFSET), streamId)
    );
  }

  /** Verifies the checksum of a frame with a valid header. Except for padding, the whole frame must be buffered. */
  isIntact(buffer: AtomicBuffer, offset: number, frameLength: number, position: number): boolean {
    if (position >= this.#spanEnd || position < this.#span.position) {
      this.#enterSpan(position);
    }
    if (this.#span.minEpoch === NO_EPOCH || this.#matches(this.#kind, buffer, offset, frameLength)) {
      return true;
    }
    for (const kind of CHECKSUM_KINDS) {
      if (kind !== this.#kind && this.#matches(kind, buffer, offset, frameLength)) {
        this.#kind = kind;
        return true;
      }
    }
    return false;
  }

  /**
   * Finds the end of the range of complete, intact data frames that begins at `offset`.
   *
   * @param firstFrameLength the length of the frame at `offset`. It overrides the value in the buffer.
   * @returns the offset at which that range ends.
   */
  findEndOfIntactFrames(
    buffer: AtomicBuffer,
    offset: number,
    firstFrameLength: number,
    end: number,
    position: number,
  ): number {
    let at = offset;
    while (at + DATA_HEADER_BLOCK_LENGTH <= end && !isPaddingFrame(buffer, at)) {
      const frameLength = at === offset ? firstFrameLength : buffer.getInt32(at);
      const isValid =
        this.headerProblem(buffer, at, frameLength, position + at - offset) === undefined &&
        at + alignFrame(frameLength) <= end &&
        this.isIntact(buffer, at, frameLength, position + at - offset);
      if (!isValid) {
        break;
      }
      at += alignFrame(frameLength);
    }
    return at;
  }

  #matches({ digest, payloadChecksum }: ChecksumKind, buffer: AtomicBuffer, offset: number, length: number): boolean {
    if (digest === undefined) {
      return (
        !isPaddingFrame(buffer, offset) &&
        buffer.getUint8(offset + DATA_HEADER_VERSION_OFFSET) === 0 &&
        hasValidChecksum(payloadChecksum, buffer, offset, alignFrame(length))
      );
    }
    const epoch = epochOfFrame(buffer, offset, length, digest);
    const isValid = epoch >= this.#span.minEpoch && epoch <= this.#span.maxEpoch;
    if (isValid) {
      this.lastEpoch = epoch;
    }
    return isValid;
  }

  #enterSpan(position: number): void {
    this.#span = spanAt(this.spans, position);
    this.#spanEnd = this.spans.find((span) => span.position > position)?.position ?? Number.POSITIVE_INFINITY;
  }
}

function describeMismatch(name: string, actual: number, expected: number): string | undefined {
  return actual === expected ? undefined : `${name}=${actual} (expected=${expected})`;
}
