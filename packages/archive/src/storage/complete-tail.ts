// SPDX-License-Identifier: Apache-2.0
/** After a crash the commit file may confirm frames that their segment lacks. It has a copy of them: see tail-copy.ts. */

import type { CommitFileContent } from './commit-file.ts';
import { NULL_POSITION, type RecordingDescriptor } from './recording-descriptor.ts';
import { type RecordingGeometry, segmentBasePosition } from './segment-files.ts';
import type { SegmentStore } from './segment-store.ts';
import { SECTOR_LENGTH } from './tail-copy.ts';

/**
 * Returns when the segment has those frames on the disk, as far as they can be restored. A copy from another extension
 * is never used. Call it before the recording is verified.
 *
 * @param descriptor as the restored catalog has it.
 * @param found from `restoreCatalog`, which leaves out frames that may have been truncated since.
 * @throws Error of the file system.
 */
export function completeTail(
  store: SegmentStore,
  descriptor: RecordingDescriptor,
  found: CommitFileContent | undefined,
): void {
  const { tail, record, confirmation } = found ?? {};
  const isCurrent =
    record?.descriptor.stopPosition === NULL_POSITION && record.spans.at(-1)?.maxEpoch === confirmation?.epoch;
  if (
    tail === undefined ||
    !isCurrent ||
    !store.has(descriptor.recordingId, segmentBasePosition(descriptor, tail.from))
  ) {
    return;
  }
  if (tail.frames !== undefined) {
    completeSegment(store, descriptor, tail.from, tail.frames);
  }
  store.rewrite(descriptor, tail.from, tail.to); // a killed archive may not have synced them
}

/**
 * Writes those sectors of a segment that an unfinished or lost write has left incomplete. Other flaws stay, and count
 * as damage.
 */
function completeSegment(store: SegmentStore, recording: RecordingGeometry, from: number, frames: Uint8Array): void {
  const basePosition = segmentBasePosition(recording, from);
  if (store.lengthOf(recording.recordingId, basePosition) !== recording.segmentFileLength) {
    return;
  }
  const file = store.open(recording.recordingId, basePosition, 'read-write');
  try {
    const found = new Uint8Array(frames.length);
    file.read(from - basePosition, found, 0, found.length);
    for (let start = 0, end = 0; start < frames.length; start = end) {
      end = Math.min(frames.length, start + SECTOR_LENGTH - ((from + start) % SECTOR_LENGTH));
      if (isIncomplete(found.subarray(start, end), frames.subarray(start, end))) {
        file.write(from - basePosition + start, frames, start, end - start);
      }
    }
  } finally {
    file.close();
  }
}

/** Whether it has only the beginning of the expected bytes, and zeros after that. */
function isIncomplete(found: Uint8Array, expected: Uint8Array): boolean {
  const index = found.findIndex((byte, each) => byte !== expected[each]);
  return index >= 0 && found.subarray(index).every((byte) => byte === 0);
}
