// SPDX-License-Identifier: Apache-2.0
/**
 * Copies stopped recordings from another archive. The caller polls the session of the local archive.
 *
 * The record announces each copy by a random session id, which the archive stores with it. So the copies that never
 * reached recording.log can be found and deleted, also after a crash, and no other recording is. See ADR 161.
 *
 * @source aeron-cluster/RecordingReplication, aeron-cluster/SnapshotReplication
 */

import type { RecordingDescriptor } from '@aeron/archive';
import { settled } from '@aeron/archive/internal';
import type { ArchiveSession } from '@aeron/archive/low-level';
import { NULL_VALUE } from '@aeron/codecs/internal';
import { AeronError, ignoring, type Task, within } from '@aeron/core/internal';
import type { MemberFiles } from '../files/member-files.ts';
import { makeDurable, purgeRecording, stoppedPosition, stopRecording } from './archive-calls.ts';
import { type Copy, type CopySource, replicate } from './replicate.ts';

const PAGE_LENGTH = 100;

/**
 * Copies all snapshots or none. The caller stores them in recording.log, and then calls `sweepCopies`.
 *
 * @returns the same snapshots with their local recording ids.
 */
export function* copySnapshots<Snapshot extends { readonly recordingId: number }>(
  archive: ArchiveSession,
  source: CopySource,
  snapshots: readonly Snapshot[],
  memberFiles: MemberFiles,
): Task<Snapshot[]> {
  yield* sweepCopies(archive, memberFiles);
  const copies: Copy[] = [];
  try {
    for (const { recordingId: srcRecordingId } of snapshots) {
      const minRecordingId = ((yield* listRecordings(archive, 0)).at(-1)?.recordingId ?? -1) + 1;
      const sessionId = archive.aeron.platform.host.randomInt32() >>> 1;
      memberFiles.change({ pendingCopies: [...memberFiles.record.pendingCopies, { minRecordingId, sessionId }] });
      const copy = { srcRecordingId, dstRecordingId: NULL_VALUE, position: NULL_VALUE, hasSynced: false };
      copies.push(copy);
      yield* copyRecording(archive, source, copy, sessionId);
    }
    return snapshots.map((snapshot, index) => ({ ...snapshot, recordingId: copies[index]?.dstRecordingId }));
  } catch (error) {
    // Repeated attempts must not fill the disk. If this fails too, a sweep follows.
    for (const { dstRecordingId } of copies.filter((copy) => copy.dstRecordingId !== NULL_VALUE)) {
      yield* deleteCopy(archive, dstRecordingId);
    }
    throw error;
  }
}

/** Deletes the announced copies that recording.log does not name. Store finished copies there first. */
export function* sweepCopies(archive: ArchiveSession, memberFiles: MemberFiles): Task<void> {
  for (const pending of memberFiles.record.pendingCopies) {
    const found = yield* listRecordings(archive, pending.minRecordingId);
    const id = found.find(({ sessionId }) => sessionId === pending.sessionId)?.recordingId;
    // The entry of a standby has an id of another archive.
    const isStored = memberFiles.recordingLog.entries.some(
      ({ type, recordingId }) => type !== 'STANDBY_SNAPSHOT' && recordingId === id,
    );
    // A copy that is still in use must not prevent a start. The next sweep tries again.
    if (id === undefined || isStored || (yield* deleteCopy(archive, id))) {
      memberFiles.change({ pendingCopies: memberFiles.record.pendingCopies.filter((each) => each !== pending) });
    }
  }
}

/** @returns undefined if the archive refuses, or the copy does not stop in time. */
function deleteCopy(archive: ArchiveSession, recordingId: number): Task<true | undefined> {
  const { aeron, config } = archive;
  const problem = `timed out waiting for the copy to stop: recordingId=${recordingId}`;
  function* stopAndPurge(): Task<true> {
    yield* within(aeron.platform.clock, config.settings.messageTimeoutNs, problem, stopRecording(archive, recordingId));
    yield* purgeRecording(archive, recordingId);
    return true;
  }
  return ignoring('TIMEOUT', ignoring('ARCHIVE', stopAndPurge()));
}

function* listRecordings(archive: ArchiveSession, minRecordingId: number): Task<RecordingDescriptor[]> {
  const found: RecordingDescriptor[] = [];
  for (;;) {
    const fromRecordingId = (found.at(-1)?.recordingId ?? minRecordingId - 1) + 1;
    const request = archive.request('ListRecordingsRequest', { fromRecordingId, recordCount: PAGE_LENGTH });
    const { descriptors } = yield* settled('LIST_RECORDINGS', request);
    found.push(...descriptors);
    if (descriptors.length < PAGE_LENGTH) {
      return found;
    }
  }
}

/** Ends when the copy is durable. @throws AeronError if it is incomplete. */
function* copyRecording(archive: ArchiveSession, source: CopySource, copy: Copy, sessionId: number): Task<void> {
  try {
    yield* replicate(archive, source, copy, { sessionId });
    if (!copy.hasSynced) {
      const facts = `recordingId=${copy.srcRecordingId} source=${source.controlChannel} position=${copy.position}`;
      throw new AeronError('CLUSTER', `the copy of a snapshot is incomplete: ${facts}`);
    }
    const problem = `timed out waiting for the copy to stop: recordingId=${copy.dstRecordingId}`;
    const stopping = stoppedPosition(archive, copy.dstRecordingId);
    copy.position = yield* within(archive.aeron.platform.clock, source.progressTimeoutNs, problem, stopping);
    yield* makeDurable(archive, copy.dstRecordingId, copy.position);
  } finally {
    source.onEnded?.(copy);
  }
}
