// SPDX-License-Identifier: Apache-2.0
/** Creates protected recordings from frames, in the directory of an archive that is new or stopped. */
import { alignFrame, DATA_HEADER_BLOCK_LENGTH, DATA_HEADER_STREAM_ID_OFFSET } from '@aeron/codecs/internal';
import { AtomicBuffer, type Files, startFileSync, type Task, until, withOpenFile } from '@aeron/core/internal';
import { putFrameChecksums, singleEpochSpan } from '../checksum/frame-checksums.ts';
import { segmentBasePosition } from '../common/segment-files.ts';
import { Catalog } from './catalog.ts';
import type { NewRecording, RecordingDescriptor } from './recording-descriptor.ts';
import { SegmentStore } from './segment-store.ts';
import type { StoredFrame } from './stored-recordings.ts';

const BLOCK_LENGTH = 1024 * 1024;
/** The initial catalog size in bytes. The archive extends the file to its configured capacity at startup. */
const CATALOG_CAPACITY = 4096;
const FIRST_EPOCH = 1;

interface ImportedRecording {
  readonly info: Required<NewRecording>;
  /** All frames from the start position to the stop position. */
  readonly frames: Iterable<StoredFrame>;
}

/**
 * Adds the recordings to an archive directory. The task ends when everything is durable.
 * @returns the id of each recording. In a new archive, the id equals the index in `recordings`.
 */
export function* importRecordings(
  files: Files,
  directory: string,
  recordings: readonly ImportedRecording[],
): Task<number[]> {
  const recordingIds: number[] = [];
  files.createDirectories(directory);
  const config = { archiveDirectoryName: directory, catalogCapacity: CATALOG_CAPACITY, catalogFileSyncLevel: 1 };
  const catalog = new Catalog(config, { files, isOwnVersion: true });
  try {
    for (const { info, frames } of recordings) {
      const descriptor = catalog.add(info);
      recordingIds.push(descriptor.recordingId);
      const spans = [singleEpochSpan(descriptor.startPosition, FIRST_EPOCH)];
      const record = { generation: FIRST_EPOCH, descriptor, durablePosition: descriptor.stopPosition, spans };
      catalog.putProtected(record, 'always');
      // Store the commit record again, because `store` throws if the write fails, and `putProtected` does not.
      catalog.commitRecords.store(catalog.commitRecords.get(descriptor.recordingId) ?? record);
      // Write the segments after the catalog entry, so that a power failure can't leave segment files without an entry
      // that describes them.
      yield* writeSegments(new SegmentStore(files, directory), descriptor, frames);
    }
  } finally {
    catalog.close();
  }
  files.syncDirectory(directory);
  return recordingIds;
}

function* writeSegments(
  store: SegmentStore,
  recording: RecordingDescriptor,
  frames: Iterable<StoredFrame>,
): Task<void> {
  const block = AtomicBuffer.allocate(BLOCK_LENGTH);
  const paths = new Set<string>();
  let [position, length] = [recording.startPosition, 0];
  const flushBlock = (): void => {
    const basePosition = segmentBasePosition(recording, position);
    const path = store.pathOf(recording.recordingId, basePosition);
    putFrameChecksums(block, length, FIRST_EPOCH, 1);
    withOpenFile(store.files, path, 'open-or-create', (file) => {
      if (!paths.has(path)) {
        file.truncate(recording.segmentFileLength);
      }
      file.write(position - basePosition, block.bytes, 0, length);
    });
    paths.add(path);
  };
  for (const { buffer, offset, frameLength, isPadding, endPosition } of frames) {
    const storedLength = isPadding ? DATA_HEADER_BLOCK_LENGTH : alignFrame(frameLength);
    block.putBytes(length, buffer, offset, storedLength);
    block.putInt32(length + DATA_HEADER_STREAM_ID_OFFSET, recording.streamId);
    length += storedLength;
    if (isPadding || length > BLOCK_LENGTH / 2 || endPosition % recording.termBufferLength === 0) {
      flushBlock();
      [position, length] = [endPosition, 0];
      yield 'WRITE_SEGMENT';
    }
  }
  flushBlock();
  for (const path of paths) {
    const sync = startFileSync(store.files, path);
    yield* until('SYNC_SEGMENT', () => sync.state !== 'pending' || undefined);
    if (sync.error !== undefined) {
      throw sync.error;
    }
  }
}
