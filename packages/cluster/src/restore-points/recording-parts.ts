// SPDX-License-Identifier: Apache-2.0
/**
 * Stores the log and the snapshots as parts. A part holds the frames of complete messages. Of a padding frame, it holds
 * only the header. The session id and stream id are set to 0, because they differ in each replay, and the same data
 * must give the same part.
 */
import { assembleMessages, type StoredFrame, type StoredRecording } from '@aeron/archive/internal';
import {
  alignFrame,
  DATA_HEADER_BLOCK_LENGTH,
  DATA_HEADER_END_FLAG,
  DATA_HEADER_FLAGS_OFFSET,
  DATA_HEADER_SESSION_ID_OFFSET,
  DATA_HEADER_STREAM_ID_OFFSET,
  DATA_HEADER_TERM_OFFSET_OFFSET,
  isPaddingFrame,
} from '@aeron/codecs/internal';
import { AeronError, AtomicBuffer, withFields } from '@aeron/core/internal';
import {
  type BackupPart,
  type PointRecording,
  type PointStreamInfo,
  partsWithin,
  RECORDINGS_DIRECTORY,
} from './manifest.ts';
import { PART_LENGTH, type PartStore } from './part-store.ts';

export class RecordingWriter {
  /** The finished parts. They end at `splitPosition`. */
  parts: BackupPart[] = [];
  splitPosition: number;
  /** The positions at which a part must end. */
  readonly splitPositions = new Set<number>();
  readonly #store: PartStore;
  #buffer = AtomicBuffer.allocate(64 * 1024);
  #length = 0;
  #position: number;
  /** The end of the last complete message, as a buffer offset and as a stream position. */
  #lastMessageEndOffset = 0;
  #lastMessageEndPosition: number;

  constructor(store: PartStore, position: number) {
    this.#store = store;
    this.splitPosition = position;
    this.#position = position;
    this.#lastMessageEndPosition = position;
  }

  add(source: AtomicBuffer, offset: number): void {
    const frameLength = source.getInt32(offset);
    const isPadding = isPaddingFrame(source, offset);
    const usedLength = isPadding ? DATA_HEADER_BLOCK_LENGTH : frameLength;
    const [start, end] = [this.#length, this.#length + alignFrame(usedLength)];
    if (end > this.#buffer.capacity) {
      const grown = AtomicBuffer.allocate(2 * end);
      grown.putBytes(0, this.#buffer, 0, start);
      this.#buffer = grown;
    }
    const buffer = this.#buffer;
    buffer.putBytes(start, source, offset, usedLength);
    buffer.bytes.fill(0, start + usedLength, end);
    buffer.putInt32(start + DATA_HEADER_SESSION_ID_OFFSET, 0);
    buffer.putInt32(start + DATA_HEADER_STREAM_ID_OFFSET, 0);
    this.#length = end;
    this.#position += alignFrame(frameLength);
    if (!isPadding && (buffer.getUint8(start + DATA_HEADER_FLAGS_OFFSET) & DATA_HEADER_END_FLAG) !== 0) {
      this.#lastMessageEndOffset = end;
      this.#lastMessageEndPosition = this.#position;
      if (end >= PART_LENGTH || this.splitPositions.has(this.#position)) {
        this.flushPart();
      }
    }
  }

  /** Stores the buffered complete messages as a part. */
  flushPart(): void {
    if (this.#lastMessageEndOffset > 0) {
      const bytes = this.#buffer.subarray(0, this.#lastMessageEndOffset);
      this.parts.push(this.#store.add(RECORDINGS_DIRECTORY, bytes, this.splitPosition, this.#lastMessageEndPosition));
      this.#buffer.bytes.copyWithin(0, this.#lastMessageEndOffset, this.#length);
      this.#length -= this.#lastMessageEndOffset;
      this.#lastMessageEndOffset = 0;
      this.splitPosition = this.#lastMessageEndPosition;
    }
  }

  /** Finishes the current part, and returns the recording of all complete messages from `startPosition` on. */
  recording(descriptor: PointStreamInfo, startPosition: number): PointRecording {
    const { initialTermId, termBufferLength, segmentFileLength, mtuLength } = descriptor;
    const { sessionId, streamId, strippedChannel, originalChannel } = descriptor;
    const lengths = { termBufferLength, segmentFileLength, mtuLength };
    const stream = { initialTermId, ...lengths, sessionId, streamId, strippedChannel, originalChannel };
    this.flushPart();
    const stopPosition = this.splitPosition;
    return { stream, startPosition, stopPosition, parts: partsWithin(this.parts, startPosition, stopPosition) };
  }
}

/** @throws AeronError FILE_ACCESS if a part is corrupt. */
export function* readPartFrames(
  store: PartStore,
  recording: PointRecording,
  from = 0,
  to = recording.stopPosition,
): Generator<StoredFrame> {
  const [start, stop] = [Math.max(from, recording.startPosition), Math.min(to, recording.stopPosition)];
  for (const part of partsWithin(recording.parts, start, stop)) {
    const buffer = AtomicBuffer.allocate(part.length);
    store.read(part, buffer.bytes);
    for (let offset = 0, { position } = part; position < part.endPosition;) {
      const frameLength = buffer.getInt32(offset);
      const termOffset = buffer.getInt32(offset + DATA_HEADER_TERM_OFFSET_OFFSET);
      if (frameLength < DATA_HEADER_BLOCK_LENGTH || termOffset !== position % recording.stream.termBufferLength) {
        throw new AeronError(
          'FILE_ACCESS',
          withFields`a data file of the backup has an invalid frame: name=${part.name} position=${position}`,
        );
      }
      const isPadding = isPaddingFrame(buffer, offset);
      const endPosition = position + alignFrame(frameLength);
      if (position >= start && endPosition <= stop) {
        yield { buffer, offset, frameLength, isPadding, position, endPosition };
      }
      offset += isPadding ? DATA_HEADER_BLOCK_LENGTH : alignFrame(frameLength);
      position = endPosition;
    }
  }
}

export function storedRecordingOf(store: PartStore, recording: PointRecording): StoredRecording {
  return { ...recording, messages: (from, to) => assembleMessages(readPartFrames(store, recording, from, to)) };
}
