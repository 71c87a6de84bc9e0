// SPDX-License-Identifier: Apache-2.0
/** The cluster's requests to an archive, as tasks. The caller must poll the archive session, or use `withArchive`. */

import type { ArchiveClientConfig, RecordingDescriptor } from '@aeron/archive';
import { awaitDone, findActiveRecording, listCorruption, protectRecordings } from '@aeron/archive/internal';
import { type ArchiveSession, AsyncConnect } from '@aeron/archive/low-level';
import type { Aeron } from '@aeron/client';
import { type Task, toError, until, watchProgress, withFields, withPolling } from '@aeron/core/internal';
import { restartRequest } from '../protocol/restart-request.ts';

const SYNC_QUERY_INTERVAL_NS = 2_000_000;
const SYNC_TIMEOUT_NS = 60_000_000_000;

/** @returns undefined if the archive does not have the recording. */
export function* describeRecording(
  archive: ArchiveSession,
  recordingId: number,
): Task<RecordingDescriptor | undefined> {
  const request = yield* awaitDone('DESCRIBE_RECORDING', archive.request('ListRecordingRequest', { recordingId }));
  return request.descriptors[0];
}

/** @returns the position up to which a recording has been written. The recording may still be active. */
export function* recordedPosition(archive: ArchiveSession, recordingId: number): Task<number> {
  return (yield* awaitDone('ASK_POSITION', archive.request('MaxRecordedPositionRequest', { recordingId }))).relevantId;
}

/** @returns the position up to which a recording is durable; undefined for a Java archive, which can't report it. */
export function* durablePosition(archive: ArchiveSession, recordingId: number): Task<number | undefined> {
  const request = archive.request('DurablePositionRequest', { recordingId });
  try {
    // A Java archive ignores DurablePositionRequest. To detect that, send a second request that every archive responds
    // to.
    yield* awaitDone('ASK_DURABLE', archive.request('StartPositionRequest', { recordingId }));
    return request.isDone ? (yield* awaitDone('ASK_DURABLE', request)).relevantId : undefined;
  } finally {
    archive.abandon(request);
  }
}

/**
 * Completes when a recording is durable up to a position, whatever the archive's sync level. With a Java archive, which
 * can't be asked to sync, it completes immediately.
 *
 * @throws ArchiveError if a sync fails; AeronError TIMEOUT if the disk stalls.
 */
export function* makeDurable(archive: ArchiveSession, recordingId: number, position: number): Task<void> {
  const { clock } = archive.config.platform;
  const problem = withFields`disk sync stalled: recordingId=${recordingId} target=${position}`;
  const checkProgress = watchProgress(clock, SYNC_TIMEOUT_NS, problem);
  for (;;) {
    const nextQueryNs = clock.nanoTime() + SYNC_QUERY_INTERVAL_NS;
    const syncedPosition = yield* durablePosition(archive, recordingId);
    if (syncedPosition === undefined || syncedPosition >= position) {
      return;
    }
    checkProgress(syncedPosition);
    yield* until('AWAIT_DURABLE', () => clock.nanoTime() >= nextQueryNs || undefined);
  }
}

/** Makes an entire snapshot recording durable. Call it only after the last message of the snapshot was written. */
export function* makeSnapshotDurable(archive: ArchiveSession, recordingId: number): Task<void> {
  yield* makeDurable(archive, recordingId, yield* snapshotLength(archive, recordingId));
}

/** Returns the length of a snapshot, whose recording may stay active for a while after the last message. */
export function* snapshotLength(archive: ArchiveSession, recordingId: number): Task<number> {
  return activePosition(archive, recordingId) ?? (yield* stoppedPosition(archive, recordingId));
}

/** @returns the value of the recording's position counter; undefined unless the recording is active. */
export function activePosition({ aeron, archiveId }: ArchiveSession, recordingId: number): number | undefined {
  return findActiveRecording(aeron.countersReader, (key) => key.recordingId === recordingId, archiveId)?.position;
}

/** Waits until a recording has stopped. @returns its stop position. */
export function* stoppedPosition(archive: ArchiveSession, recordingId: number): Task<number> {
  for (;;) {
    const request = yield* awaitDone('AWAIT_RECORDING_STOP', archive.request('StopPositionRequest', { recordingId }));
    if (request.relevantId >= 0) {
      return request.relevantId;
    }
    yield 'AWAIT_RECORDING_STOP';
  }
}

/** Stops a recording that a killed process may have left active. @returns its stop position. */
export function* stopRecording(archive: ArchiveSession, recordingId: number): Task<number> {
  yield* awaitDone('STOP_RECORDING', archive.request('StopRecordingByIdentityRequest', { recordingId }));
  return yield* stoppedPosition(archive, recordingId);
}

export function* truncateRecording(archive: ArchiveSession, recordingId: number, position: number): Task<void> {
  yield* awaitDone('TRUNCATE_RECORDING', archive.request('TruncateRecordingRequest', { recordingId, position }));
}

/** Deletes the segment files before a position. */
export function* purgeSegments(archive: ArchiveSession, recordingId: number, newStartPosition: number): Task<void> {
  yield* awaitDone('PURGE_SEGMENTS', archive.request('PurgeSegmentsRequest', { recordingId, newStartPosition }));
}

/** Deletes a stopped recording. */
export function* purgeRecording(archive: ArchiveSession, recordingId: number): Task<void> {
  yield* awaitDone('PURGE_RECORDING', archive.request('PurgeRecordingRequest', { recordingId }));
}

/**
 * Connects to the archive, runs a task, and closes the session, even if the task fails or is cancelled. After a success
 * it waits for outstanding responses, because the archive would otherwise log an error for them.
 */
export function* withArchive<Result>(
  aeron: Aeron,
  config: ArchiveClientConfig,
  run: (archive: ArchiveSession) => Task<Result>,
): Task<Result> {
  const connecting = new AsyncConnect(aeron, config);
  let archive: ArchiveSession | undefined;
  try {
    archive = yield* until('CONNECT_TO_ARCHIVE', () => connecting.poll());
    yield* withPolling(archive, protectRecordings(archive));
    const result = yield* withPolling(archive, run(archive));
    yield* withPolling(
      archive,
      until('AWAIT_RESPONSES', () => !archive?.isAwaited || undefined),
    );
    return result;
  } finally {
    connecting.close();
    archive?.close();
  }
}

/**
 * Runs a task that is part of the member's startup. If the task fails, and the archive found new corruption in the
 * meantime, the member restarts, so that its recordings are verified again.
 */
export function* restartOnCorruption<Result>(archive: ArchiveSession, task: Task<Result>): Task<Result> {
  const oldCorruption = JSON.stringify(yield* withPolling(archive, listCorruption(archive)));
  try {
    return yield* task;
  } catch (error) {
    // Only new corruption counts, so that restarts can't repeat indefinitely.
    const hasNewCorruption =
      archive.state === 'CONNECTED' &&
      JSON.stringify(yield* withPolling(archive, listCorruption(archive))) !== oldCorruption;
    throw hasNewCorruption ? restartRequest(toError(error).message) : error;
  }
}
