// SPDX-License-Identifier: Apache-2.0
/** Reads messages straight from the files of an archive. It changes nothing, so the archive may be running. */
import {
  DATA_HEADER_BEGIN_FLAG,
  DATA_HEADER_BLOCK_LENGTH,
  DATA_HEADER_END_FLAG,
  DATA_HEADER_FLAGS_OFFSET,
  DATA_HEADER_SESSION_ID_OFFSET,
  DATA_HEADER_TERM_OFFSET_OFFSET,
} from '@aeron/codecs/internal';
import { AeronError, AtomicBuffer, type Files, withFields } from '@aeron/core/internal';
import { spanAt } from '../checksum/frame-checksums.ts';
import { FrameVerifier } from '../checksum/frame-verifier.ts';
import { rethrowUnlessBadSector } from './bad-sectors.ts';
import { CATALOG_FILE_NAME, readEntry, scanCatalog } from './catalog-layout.ts';
import { readCommitFile } from './commit-file.ts';
import { FrameCursor } from './frame-cursor.ts';
import type { RecordingDescriptor } from './recording-descriptor.ts';
import { SegmentStore } from './segment-store.ts';

/** The maximum frame length for single-bit error correction, whose cost is quadratic in the length. */
const MAX_CORRECTABLE_LENGTH = 16 * 1024;

/** A message that was read from a recording. Its bytes are valid until the next message is read. */
export interface StoredMessage {
  readonly buffer: AtomicBuffer;
  readonly offset: number;
  readonly length: number;
  /** The stream position at the end of the message. */
  readonly position: number;
}

/** A frame of a recording, valid until the next frame is read. For padding, the buffer holds only the header. */
export type StoredFrame = Readonly<
  Pick<FrameCursor, 'buffer' | 'offset' | 'frameLength' | 'isPadding' | 'position' | 'endPosition'>
>;

export interface StoredRecording {
  readonly startPosition: number;
  /** -1 while the recording is active, and after a crash. */
  readonly stopPosition: number;
  /**
   * Yields the complete messages between two positions. If `to` is infinite, it reads to the end of the data.
   *
   * @throws AeronError FILE_ACCESS if a frame is missing or corrupt.
   */
  messages(from: number, to: number): Generator<StoredMessage>;
}

export interface ArchivedRecording extends StoredRecording, RecordingDescriptor {
  readonly startPosition: number;
  readonly stopPosition: number;
  /** Like `messages`, but yields frames. With `onCorrected`, single-bit errors are repaired using the checksum. */
  frames(from: number, to: number, onCorrected?: (position: number) => void): Generator<StoredFrame>;
}

/** Reads the recordings of an archive directory, by id. @returns undefined if the directory has no catalog. */
export function storedRecordings(files: Files, directory: string): Map<number, ArchivedRecording> | undefined {
  const path = `${directory}/${CATALOG_FILE_NAME}`;
  if (files.kind(path) !== 'file') {
    return undefined;
  }
  const store = new SegmentStore(files, directory);
  const catalog = new AtomicBuffer(files.read(path));
  return new Map(
    scanCatalog(catalog).entries.map(({ offset, recordingId }) => {
      const recording = readEntry(catalog, offset);
      const frames: ArchivedRecording['frames'] = (...range) => readFrames(store, recording, ...range);
      const messages = (from: number, to: number) => assembleMessages(frames(from, to));
      return [recordingId, { ...recording, frames, messages }];
    }),
  );
}

function* readFrames(
  store: SegmentStore,
  recording: RecordingDescriptor,
  from: number,
  to: number,
  onCorrected?: (position: number) => void,
): Generator<StoredFrame> {
  const { files, directory } = store;
  const { recordingId } = recording;
  const verifier = new FrameVerifier(recording, readCommitFile(files, directory, recordingId).record?.spans ?? []);
  using frame = new FrameCursor(store, recording, from);
  while (frame.endPosition < to) {
    const isRead = readNextFrame(frame) && frame.isComplete;
    const { buffer, offset, frameLength, endPosition: position } = frame;
    const isIntact = isRead && verifier.isIntact(buffer, offset, frameLength, frame.position);
    if (isRead && !isIntact && onCorrected !== undefined && correctOneBit(verifier, frame, recording)) {
      onCorrected(frame.position);
    } else if (!isIntact) {
      if (!isRead && to === Number.POSITIVE_INFINITY) {
        return;
      }
      const problem = isRead
        ? 'its checksum does not match'
        : (frame.problem ?? 'it is missing, or was deleted concurrently');
      const details = withFields`directory=${directory} recordingId=${recordingId} position=${frame.position}`;
      throw new AeronError('FILE_ACCESS', withFields`cannot read a frame because ${problem}: ${details}`);
    }
    if (position <= to) {
      yield frame;
    }
  }
}

/** Calls `frame.next()`. After a bad sector, retries without read-ahead to reach the intact frames before it. */
function readNextFrame(frame: FrameCursor): boolean {
  try {
    return frame.next();
  } catch (error) {
    rethrowUnlessBadSector(error);
    frame.readsAhead = false;
    return frame.next();
  }
}

/**
 * Tries to repair a frame by flipping one bit at a time until the checksum matches. At the usual MTU, other corruption
 * is mistaken for a single bit flip in at most 1 of 100,000 corrupt frames.
 */
function correctOneBit(
  verifier: FrameVerifier,
  { buffer, offset, frameLength, isPadding, position }: StoredFrame,
  { termBufferLength }: RecordingDescriptor,
): boolean {
  const length = isPadding ? DATA_HEADER_BLOCK_LENGTH : frameLength;
  const { minEpoch, maxEpoch } = spanAt(verifier.spans, position);
  // If the epoch is not known exactly, several checksums would be valid, so a correction could not be trusted.
  if (minEpoch !== maxEpoch || length > MAX_CORRECTABLE_LENGTH) {
    return false;
  }
  // A bit flip in the checksum can look like a bit flip in the header fields before it. So the bits of the checksum are
  // tried first, and a corrected frame must also have the right term offset.
  for (let bit = 0; bit < 8 * length; bit++) {
    const byteOffset = offset + ((DATA_HEADER_SESSION_ID_OFFSET + (bit >> 3)) % length);
    const originalByte = buffer.getUint8(byteOffset);
    buffer.putUint8(byteOffset, originalByte ^ (1 << (bit & 7)));
    const hasValidOffset = buffer.getInt32(offset + DATA_HEADER_TERM_OFFSET_OFFSET) === position % termBufferLength;
    if (hasValidOffset && verifier.isIntact(buffer, offset, frameLength, position)) {
      return true;
    }
    buffer.putUint8(byteOffset, originalByte);
  }
  return false;
}

/** Reassembles fragments, and skips padding. */
export function* assembleMessages(frames: Iterable<StoredFrame>): Generator<StoredMessage> {
  let fragments: Uint8Array[] = [];
  for (const { buffer, offset, frameLength, isPadding, endPosition: position } of frames) {
    if (isPadding) {
      continue;
    }
    const flags = buffer.getUint8(offset + DATA_HEADER_FLAGS_OFFSET);
    const [isFirst, isLast] = [(flags & DATA_HEADER_BEGIN_FLAG) !== 0, (flags & DATA_HEADER_END_FLAG) !== 0];
    const length = frameLength - DATA_HEADER_BLOCK_LENGTH;
    if (isFirst && isLast) {
      yield { buffer, offset: offset + DATA_HEADER_BLOCK_LENGTH, length, position };
      continue;
    }
    fragments = isFirst ? [] : fragments;
    fragments.push(new Uint8Array(buffer.subarray(offset + DATA_HEADER_BLOCK_LENGTH, length)));
    if (isLast) {
      const concatenated = Buffer.concat(fragments);
      const assembled = AtomicBuffer.allocate(concatenated.length);
      assembled.bytes.set(concatenated);
      yield { buffer: assembled, offset: 0, length: concatenated.length, position };
    }
  }
}
