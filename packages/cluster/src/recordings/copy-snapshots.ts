// SPDX-License-Identifier: Apache-2.0
/**
 * Copies stopped recordings from another archive. The caller polls the session of the local archive.
 *
 * @source aeron-cluster/RecordingReplication, aeron-cluster/SnapshotReplication
 */

import type { ArchiveSession } from '@aeron/archive/low-level';
import { NULL_VALUE } from '@aeron/codecs/internal';
import { AeronError, ignoring, type Task, within } from '@aeron/core/internal';
import { makeDurable, purgeRecording, stoppedPosition } from './archive-calls.ts';
import type { PendingCopies } from './pending-copies.ts';
import { type Copy, type CopySource, replicate } from './replicate.ts';

/**
 * Copies all snapshots or none. The caller stores them in recording.log, and then calls `pending.sweep`.
 *
 * @returns the same snapshots with their local recording ids.
 */
export function* copySnapshots<Snapshot extends { readonly recordingId: number }>(
  archive: ArchiveSession,
  source: CopySource,
  snapshots: readonly Snapshot[],
  pending: PendingCopies,
): Task<Snapshot[]> {
  yield* pending.sweep();
  const copies: Snapshot[] = [];
  try {
    for (const snapshot of snapshots) {
      const sessionId = yield* pending.announce();
      copies.push({ ...snapshot, recordingId: yield* copyRecording(archive, source, snapshot.recordingId, sessionId) });
    }
    return copies;
  } catch (error) {
    for (const { recordingId } of copies) {
      yield* discard(archive, source, recordingId);
    }
    throw error;
  }
}

/** @returns the id of the new recording. @throws AeronError if the copy is incomplete. It is deleted then. */
function* copyRecording(
  archive: ArchiveSession,
  source: CopySource,
  srcRecordingId: number,
  sessionId: number,
): Task<number> {
  const copy: Copy = { srcRecordingId, dstRecordingId: NULL_VALUE, position: NULL_VALUE, hasSynced: false };
  try {
    yield* replicate(archive, source, copy, { sessionId });
    if (!copy.hasSynced) {
      const facts = `recordingId=${srcRecordingId} source=${source.controlChannel} position=${copy.position}`;
      throw new AeronError('CLUSTER', `the copy of a snapshot is incomplete: ${facts}`);
    }
    copy.position = yield* awaitStop(archive, source, copy.dstRecordingId);
    yield* makeDurable(archive, copy.dstRecordingId, copy.position);
    return copy.dstRecordingId;
  } catch (error) {
    if (copy.dstRecordingId !== NULL_VALUE) {
      yield* discard(archive, source, copy.dstRecordingId);
    }
    throw error;
  } finally {
    source.onEnded?.(copy);
  }
}

function awaitStop(archive: ArchiveSession, source: CopySource, recordingId: number): Task<number> {
  const problem = `timed out waiting for the copy to stop: recordingId=${recordingId}`;
  return within(archive.aeron.platform.clock, source.progressTimeoutNs, problem, stoppedPosition(archive, recordingId));
}

/** Repeated attempts must not fill the disk. If this fails too, the caller reports its error, and a sweep follows. */
function* discard(archive: ArchiveSession, source: CopySource, recordingId: number): Task<void> {
  yield* ignoring('TIMEOUT', awaitStop(archive, source, recordingId));
  yield* ignoring('ARCHIVE', purgeRecording(archive, recordingId));
}
