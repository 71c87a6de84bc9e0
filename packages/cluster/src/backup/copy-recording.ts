// SPDX-License-Identifier: Apache-2.0
/**
 * Copies stopped recordings from another archive. The caller polls the session of the local archive.
 *
 * @source aeron-cluster/RecordingReplication, aeron-cluster/SnapshotReplication
 */
import type { ArchiveSession } from '@aeron/archive';
import { replicationFields, settled, type Task } from '@aeron/archive/internal';
import { AeronError } from '@aeron/core/internal';
import { findRecordingCounter, ignoring, stoppedPosition } from '../module/log/log-recording.ts';
import { stopReplication } from '../module/log/replicate-log.ts';
import { watchProgress, within } from './within.ts';

const NONE = -1;

export interface CopySource {
  /** On which the other archive accepts clients. */
  readonly controlChannel: string;
  readonly controlStreamId: number;
  /** On which the local archive receives the copy. */
  readonly replicationChannel: string;
  readonly progressTimeoutNs: number;
  /** On which the other archive answers. By default a setting of the local archive. */
  readonly responseChannel?: string | undefined;
  readonly encodedCredentials?: Uint8Array | undefined;
  /** Called after each recording, also if its copy failed. */
  readonly onEnded?: ((copy: Readonly<Copy>) => void) | undefined;
}

interface Copy {
  readonly srcRecordingId: number;
  dstRecordingId: number;
  position: number;
  /** Whether the copy has reached the end of its source. */
  hasSynced: boolean;
}

/** Copies all snapshots or none. @returns the same snapshots with their local recording ids. */
export function* copySnapshots<Snapshot extends { readonly recordingId: number }>(
  archive: ArchiveSession,
  source: CopySource,
  snapshots: readonly Snapshot[],
): Task<Snapshot[]> {
  const copies: Snapshot[] = [];
  try {
    for (const snapshot of snapshots) {
      copies.push({ ...snapshot, recordingId: yield* copyRecording(archive, source, snapshot.recordingId) });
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
function* copyRecording(archive: ArchiveSession, source: CopySource, srcRecordingId: number): Task<number> {
  const copy: Copy = { srcRecordingId, dstRecordingId: NONE, position: NONE, hasSynced: false };
  try {
    yield* replicate(archive, source, copy);
    copy.position = yield* awaitStop(archive, source, copy.dstRecordingId);
    return copy.dstRecordingId;
  } catch (error) {
    if (copy.dstRecordingId !== NONE) {
      yield* discard(archive, source, copy.dstRecordingId);
    }
    throw error;
  } finally {
    source.onEnded?.(copy);
  }
}

function* replicate(archive: ArchiveSession, source: CopySource, copy: Copy): Task<void> {
  const { aeron } = archive;
  const facts = `recordingId=${copy.srcRecordingId} source=${source.controlChannel}`;
  const fields = {
    srcRecordingId: copy.srcRecordingId,
    srcControlChannel: source.controlChannel,
    srcControlStreamId: source.controlStreamId,
    ...replicationFields({
      replicationChannel: source.replicationChannel,
      // A new session id keeps the data of an earlier attempt out.
      replicationSessionId: aeron.nextCorrelationId() | 0,
      encodedCredentials: source.encodedCredentials,
      srcResponseChannel: source.responseChannel,
    }),
  };
  let hasEnded = false;
  let failure: Error | undefined;
  const request = archive.request('ReplicateRequest2', fields, {
    onSignal: ({ signal, recordingId }) => {
      copy.dstRecordingId = Math.max(copy.dstRecordingId, recordingId);
      copy.hasSynced ||= signal === 'SYNC';
      hasEnded ||= signal === 'REPLICATE_END';
    },
    onLaterError: (error) => {
      failure = error;
    },
  });
  const checkProgress = watchProgress(aeron.platform.clock, source.progressTimeoutNs, `the copy has stalled: ${facts}`);
  try {
    yield* settled('COPY_RECORDING', request);
    while (!hasEnded && failure === undefined) {
      copy.position = findRecordingCounter(archive, copy.dstRecordingId)?.get() ?? copy.position;
      checkProgress(copy.position);
      yield 'COPY_RECORDING';
    }
  } finally {
    if (hasEnded || archive.state !== 'CONNECTED') {
      archive.abandon(request);
    } else {
      stopReplication(archive, request);
    }
  }
  if (failure !== undefined || !copy.hasSynced) {
    throw failure ?? new AeronError('AERON', `the copy is incomplete: ${facts} position=${copy.position}`);
  }
}

function awaitStop(archive: ArchiveSession, source: CopySource, recordingId: number): Task<number> {
  const problem = `the copy did not stop: recordingId=${recordingId}`;
  return within(archive.aeron.platform.clock, source.progressTimeoutNs, problem, stoppedPosition(archive, recordingId));
}

/** Repeated attempts must not fill the disk. If this fails too, the caller's error is the one to report. */
function* discard(archive: ArchiveSession, source: CopySource, recordingId: number): Task<void> {
  yield* ignoring('TIMEOUT', awaitStop(archive, source, recordingId));
  yield* ignoring('ARCHIVE', settled('DISCARD_COPY', archive.request('PurgeRecordingRequest', { recordingId })));
}
