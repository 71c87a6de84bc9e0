// SPDX-License-Identifier: Apache-2.0
/** Copies recordings and snapshots from another archive. */

import type { RecordingDescriptor } from '@aeron/archive';
import { awaitDone, replicationFields } from '@aeron/archive/internal';
import type { ArchiveRequest, ArchiveSession } from '@aeron/archive/low-level';
import type { CredentialsSupplier } from '@aeron/client/low-level';
import { ChannelUri, NULL_VALUE } from '@aeron/codecs/internal';
import { AeronError, ignoreErrorCode, type Task, watchProgress, withFields, withTimeout } from '@aeron/core/internal';
import type { ClusterMember } from '../config/cluster-members.ts';
import type { ConsensusModuleConfig } from '../config/consensus-module-config.ts';
import type { MemberFiles } from '../files/member-files.ts';
import { activePosition, makeDurable, purgeRecording, stoppedPosition, stopRecording } from './archive-calls.ts';

// The remote archive from which recordings are replicated.

export interface CopySource {
  /** The channel on which the other archive accepts clients. */
  readonly controlChannel: string;
  readonly controlStreamId: number;
  /** The channel on which the local archive receives the copy. */
  readonly replicationChannel: string;
  readonly progressTimeoutNs: number;
  /** The channel on which the other archive responds. By default it is a setting of the local archive. */
  readonly responseChannel?: string | undefined;
  readonly credentialsSupplier?: CredentialsSupplier | undefined;
  /** Called with the position of the recording that is being copied. */
  readonly onProgress?: (position: number) => void;
  /** Called when the replication of each recording ends, even if it failed. */
  readonly onEnded?: ((copy: Readonly<Copy>) => void) | undefined;
}

/** The state of a replication. */
export interface Copy {
  readonly srcRecordingId: number;
  /** The id of the local recording. -1 requests a new recording. */
  dstRecordingId: number;
  position: number;
  /** Whether the copy has reached the end of its source. */
  hasSynced: boolean;
}

interface ReplicateOptions {
  readonly stopPosition?: number;
  /** The session id for the replay and the new recording. It must not have been used before. */
  readonly sessionId?: number;
}

/** Returns the replication source for another member's archive. */
export function memberSource(
  config: ConsensusModuleConfig,
  archive: ArchiveSession,
  member: ClusterMember,
): CopySource {
  const source = sourceAt(config, archive, member.archiveEndpoint);
  if (member.archiveResponseEndpoint === '') {
    return source;
  }
  // Uses a response channel, which also works through a NAT.
  const uri = ChannelUri.parse(config.replicationChannel);
  uri.remove('endpoint');
  uri.put('control', member.archiveResponseEndpoint);
  uri.put('control-mode', 'response');
  return { ...source, replicationChannel: uri.toString(), responseChannel: uri.toString() };
}

/** Returns the replication source for the archive at this control endpoint. */
export function sourceAt(config: ConsensusModuleConfig, archive: ArchiveSession, endpoint: string): CopySource {
  const uri = ChannelUri.parse(config.leaderArchiveControlChannel);
  uri.put('endpoint', endpoint);
  return {
    controlChannel: uri.toString(),
    controlStreamId: config.leaderArchiveControlStreamId,
    replicationChannel: config.replicationChannel,
    progressTimeoutNs: 2 * archive.config.settings.messageTimeoutNs,
  };
}

/**
 * Completes when the replication has ended. `copy` then shows how far it got. The local recording may stop a little
 * later.
 *
 * @throws AeronError if the archive reports an error, or the copy stalls.
 */
export function* replicate(
  archive: ArchiveSession,
  source: CopySource,
  copy: Copy,
  { stopPosition, sessionId }: ReplicateOptions = {},
): Task<void> {
  const { aeron } = archive;
  const details = withFields`recordingId=${copy.srcRecordingId} source=${source.controlChannel}`;
  const fields = {
    srcRecordingId: copy.srcRecordingId,
    srcControlChannel: source.controlChannel,
    srcControlStreamId: source.controlStreamId,
    ...replicationFields({
      dstRecordingId: copy.dstRecordingId,
      stopPosition,
      replicationChannel: source.replicationChannel,
      // A new session id keeps the data of an earlier attempt out of this copy.
      replicationSessionId: sessionId ?? aeron.nextCorrelationId() | 0,
      encodedCredentials: source.credentialsSupplier?.encodedCredentials(),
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
    onAsyncError: (error) => {
      failure = error;
    },
  });
  const stalled = withFields`replication stalled: ${details}`;
  const checkProgress = watchProgress(aeron.platform.clock, source.progressTimeoutNs, stalled);
  try {
    yield* awaitDone('COPY_RECORDING', request);
    while (!hasEnded && failure === undefined) {
      copy.position = activePosition(archive, copy.dstRecordingId) ?? copy.position;
      checkProgress(copy.position);
      source.onProgress?.(copy.position);
      yield 'COPY_RECORDING';
    }
  } finally {
    if (hasEnded || archive.state !== 'CONNECTED') {
      archive.abandon(request);
    } else {
      stopReplication(archive, request);
    }
  }
  if (failure !== undefined) {
    throw failure;
  }
}

/** Stops a replication even if its request is pending, as it must not run while the next leader's log is recorded. */
function stopReplication(archive: ArchiveSession, request: ArchiveRequest): void {
  if (!request.isDone) {
    request.onDone = () => stopReplication(archive, request);
  } else if (request.error === undefined) {
    archive.abandon(request);
    archive.request('StopReplicationRequest', { replicationId: request.relevantId });
  }
}

// Copies stopped recordings from another archive. The caller polls the session of the local archive.
//
// Before each copy, a random session id is stored in the member record, and the archive stores it with the copy. So a
// copy that was never added to recording.log can be found and deleted, even after a crash, without the risk of deleting
// another recording. See docs/internals/recovery.md#repairing-a-member.
//
// @source aeron-cluster/RecordingReplication, aeron-cluster/SnapshotReplication

const LIST_PAGE_SIZE = 100;

/**
 * Copies all snapshots or none. The caller stores them in recording.log, and then calls `deleteOrphanedCopies`.
 *
 * @returns the same snapshots with their local recording ids.
 */
export function* copySnapshots<Snapshot extends { readonly recordingId: number }>(
  archive: ArchiveSession,
  source: CopySource,
  snapshots: readonly Snapshot[],
  memberFiles: MemberFiles,
): Task<Snapshot[]> {
  yield* deleteOrphanedCopies(archive, memberFiles);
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
    // Deletes the partial copies, so that retries don't fill the disk. `deleteOrphanedCopies` is the fallback.
    for (const { dstRecordingId } of copies.filter((copy) => copy.dstRecordingId !== NULL_VALUE)) {
      yield* deleteCopy(archive, dstRecordingId);
    }
    throw error;
  }
}

/** Deletes pending copies that recording.log does not list. Callers must add finished copies to it first. */
export function* deleteOrphanedCopies(archive: ArchiveSession, memberFiles: MemberFiles): Task<void> {
  for (const pendingCopy of memberFiles.record.pendingCopies) {
    const recordings = yield* listRecordings(archive, pendingCopy.minRecordingId);
    const id = recordings.find(({ sessionId }) => sessionId === pendingCopy.sessionId)?.recordingId;
    // Ignore standby snapshot entries, because their recording ids belong to another archive.
    const isStored = memberFiles.recordingLog.entries.some(
      ({ type, recordingId }) => type !== 'STANDBY_SNAPSHOT' && recordingId === id,
    );
    // A copy that can't be deleted yet stays pending, so that it does not block startup. The next call retries.
    if (id === undefined || isStored || (yield* deleteCopy(archive, id))) {
      memberFiles.change({ pendingCopies: memberFiles.record.pendingCopies.filter((each) => each !== pendingCopy) });
    }
  }
}

/** Stops and purges a copy. @returns undefined if the archive rejects that, or the copy does not stop in time. */
function deleteCopy(archive: ArchiveSession, recordingId: number): Task<true | undefined> {
  const { clock } = archive.aeron.platform;
  const problem = withFields`timed out waiting for the replication to stop: recordingId=${recordingId}`;
  function* stopAndPurge(): Task<true> {
    yield* withTimeout(clock, archive.config.settings.messageTimeoutNs, problem, stopRecording(archive, recordingId));
    yield* purgeRecording(archive, recordingId);
    return true;
  }
  return ignoreErrorCode('TIMEOUT', ignoreErrorCode('ARCHIVE', stopAndPurge()));
}

function* listRecordings(archive: ArchiveSession, minRecordingId: number): Task<RecordingDescriptor[]> {
  const recordings: RecordingDescriptor[] = [];
  for (;;) {
    const fromRecordingId = (recordings.at(-1)?.recordingId ?? minRecordingId - 1) + 1;
    const request = archive.request('ListRecordingsRequest', { fromRecordingId, recordCount: LIST_PAGE_SIZE });
    const { descriptors } = yield* awaitDone('LIST_RECORDINGS', request);
    recordings.push(...descriptors);
    if (descriptors.length < LIST_PAGE_SIZE) {
      return recordings;
    }
  }
}

/** Completes when the copy is durable. @throws AeronError if it is incomplete. */
function* copyRecording(archive: ArchiveSession, source: CopySource, copy: Copy, sessionId: number): Task<void> {
  try {
    yield* replicate(archive, source, copy, { sessionId });
    if (!copy.hasSynced) {
      const details = withFields`recordingId=${copy.srcRecordingId} source=${source.controlChannel} position=${copy.position}`;
      throw new AeronError('CLUSTER', withFields`snapshot replication is incomplete: ${details}`);
    }
    const problem = withFields`timed out waiting for the replication to stop: recordingId=${copy.dstRecordingId}`;
    const stopTask = stoppedPosition(archive, copy.dstRecordingId);
    copy.position = yield* withTimeout(archive.aeron.platform.clock, source.progressTimeoutNs, problem, stopTask);
    yield* makeDurable(archive, copy.dstRecordingId, copy.position);
  } finally {
    source.onEnded?.(copy);
  }
}
