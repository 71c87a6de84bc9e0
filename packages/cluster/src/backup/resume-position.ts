// SPDX-License-Identifier: Apache-2.0
/**
 * Finds the position at which the backup resumes copying the log. The source's log may have different data at the same
 * positions, so the end of the copy is compared with it.
 */

import type { RecordingDescriptor } from '@aeron/archive';
import { hashReplay, openReplay, type ReplayTarget } from '@aeron/archive/internal';
import type { ArchiveSession } from '@aeron/archive/low-level';
import { AeronError, type Task, watchProgress, withFields, withTimeout } from '@aeron/core/internal';
import { describeRecording, recordedPosition, stopRecording } from '../recordings/archive-calls.ts';
import type { BackupDependencies } from './backup-dependencies.ts';

const NEW_BACKUP_ADVICE = 'keep this backup, and start a new one in an empty directory';

export interface RecordedLog {
  readonly archive: ArchiveSession;
  readonly recordingId: number;
}

/** Returns the position at which to resume copying. @throws AeronError if the source's log diverges from the copy. */
export function* resumePosition(
  dependencies: BackupDependencies,
  copy: RecordedLog,
  source: RecordedLog,
): Task<number> {
  const { config, platform } = dependencies;
  const { archive, recordingId } = copy;
  const backupEnd = yield* withTimeout(
    platform.clock,
    config.progressTimeoutNs,
    'timed out waiting for log replication to stop:',
    stopRecording(archive, recordingId),
  );
  const localCopy = yield* describeLogRecording(copy);
  const { startPosition } = yield* describeLogRecording(source);
  const sourceEnd = yield* recordedPosition(source.archive, source.recordingId);
  const details = withFields`backupPosition=${backupEnd} sourceStartPosition=${startPosition} sourcePosition=${sourceEnd}`;
  if (startPosition > backupEnd) {
    throw new AeronError(
      'LOG_GAP',
      withFields`the member purged a part of the log that the backup needs: ${details}; ${NEW_BACKUP_ADVICE}`,
    );
  }
  if (sourceEnd < backupEnd) {
    throw new AeronError(
      'CLUSTER',
      withFields`the member has a shorter log than the backup: ${details}; if the cluster was restored from a backup or seeded from a snapshot, ${NEW_BACKUP_ADVICE}`,
    );
  }
  // Compare from the start of the last term buffer, which is always a frame boundary.
  const position = Math.max(
    localCopy.startPosition,
    startPosition,
    backupEnd - 1 - ((backupEnd - 1) % localCopy.termBufferLength),
  );
  const range = { position, length: backupEnd - position };
  if (
    position < backupEnd &&
    (yield* hashLogRange(dependencies, copy, 'aeron:ipc', range)) !==
      (yield* hashLogRange(dependencies, source, config.catchupChannel, range))
  ) {
    throw new AeronError(
      'CLUSTER',
      withFields`the member's log differs from the backup's: ${details}; ${NEW_BACKUP_ADVICE}`,
    );
  }
  return backupEnd;
}

function* describeLogRecording({ archive, recordingId }: RecordedLog): Task<RecordingDescriptor> {
  const descriptor = yield* describeRecording(archive, recordingId);
  if (descriptor === undefined) {
    throw new AeronError('ARCHIVE', withFields`log recording not found in the archive: recordingId=${recordingId}`);
  }
  return descriptor;
}

function* hashLogRange(
  { config, platform }: BackupDependencies,
  { archive, recordingId }: RecordedLog,
  replayChannel: string,
  params: { readonly position: number; readonly length: number },
): Task<number> {
  const target: ReplayTarget = { recordingId, replayChannel, replayStreamId: config.logStreamId, params };
  const replay = yield* openReplay(archive, target);
  const checkProgress = watchProgress(platform.clock, config.progressTimeoutNs, 'log comparison stalled:');
  const task = hashReplay(replay.image, params.position + params.length, 'fragment');
  try {
    // A replay that closes early returns no hash. The loop then continues until `checkProgress` reports a stall.
    let step = task.next();
    for (; !step.done || step.value === undefined; step = task.next()) {
      checkProgress(replay.image.position);
      yield 'COMPARE_LOGS';
    }
    return step.value;
  } finally {
    replay.close();
  }
}
