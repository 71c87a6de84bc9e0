// SPDX-License-Identifier: Apache-2.0
/** Copies a recording from another archive. The caller polls the session of the local archive. */

import { replicationFields, settled } from '@aeron/archive/internal';
import type { ArchiveRequest, ArchiveSession } from '@aeron/archive/low-level';
import { ChannelUri } from '@aeron/codecs/internal';
import { type Task, watchProgress } from '@aeron/core/internal';
import type { ClusterMember } from '../config/cluster-members.ts';
import type { ConsensusModuleConfig } from '../config/consensus-module-config.ts';
import { findRecordingCounter } from './archive-calls.ts';

export interface CopySource {
  /** The channel on which the other archive accepts clients. */
  readonly controlChannel: string;
  readonly controlStreamId: number;
  /** The channel on which the local archive receives the copy. */
  readonly replicationChannel: string;
  readonly progressTimeoutNs: number;
  /** The channel on which the other archive answers. By default it is a setting of the local archive. */
  readonly responseChannel?: string | undefined;
  readonly encodedCredentials?: Uint8Array | undefined;
  /** Called after each recording, also if its copy failed. */
  readonly onEnded?: ((copy: Readonly<Copy>) => void) | undefined;
}

/** The state of a replication. */
export interface Copy {
  readonly srcRecordingId: number;
  /** -1 asks for a new recording. */
  dstRecordingId: number;
  position: number;
  /** Whether the copy has reached the end of its source. */
  hasSynced: boolean;
}

interface ReplicateOptions {
  readonly stopPosition?: number;
  /** Of the replay, and so of the copy. It must be new. */
  readonly sessionId?: number;
  readonly onProgress?: (position: number) => void;
}

/** The archive of another member. */
export function memberSource(
  config: ConsensusModuleConfig,
  archive: ArchiveSession,
  member: ClusterMember,
): CopySource {
  const source = sourceAt(config, archive, member.archiveEndpoint);
  if (member.archiveResponseEndpoint === '') {
    return source;
  }
  // This archive answers on the path of the request, which also works through a NAT.
  const uri = ChannelUri.parse(config.replicationChannel);
  uri.remove('endpoint');
  uri.put('control', member.archiveResponseEndpoint);
  uri.put('control-mode', 'response');
  return { ...source, replicationChannel: uri.toString(), responseChannel: uri.toString() };
}

/** The archive with this control endpoint. */
export function sourceAt(config: ConsensusModuleConfig, archive: ArchiveSession, endpoint: string): CopySource {
  const uri = ChannelUri.parse(config.leaderArchiveControlChannel);
  uri.put('endpoint', endpoint);
  return {
    controlChannel: uri.toString(),
    controlStreamId: config.archiveControlStreamId,
    replicationChannel: config.replicationChannel,
    progressTimeoutNs: 2 * archive.config.settings.messageTimeoutNs,
  };
}

/**
 * Ends when the replication has ended. `copy` then tells how far it got. The local recording may stop a little later.
 *
 * @throws AeronError if the archive reports an error, or the copy stalls.
 */
export function* replicate(
  archive: ArchiveSession,
  source: CopySource,
  copy: Copy,
  { stopPosition, sessionId, onProgress }: ReplicateOptions = {},
): Task<void> {
  const { aeron } = archive;
  const facts = `recordingId=${copy.srcRecordingId} source=${source.controlChannel}`;
  const fields = {
    srcRecordingId: copy.srcRecordingId,
    srcControlChannel: source.controlChannel,
    srcControlStreamId: source.controlStreamId,
    ...replicationFields({
      dstRecordingId: copy.dstRecordingId,
      stopPosition,
      replicationChannel: source.replicationChannel,
      // A new session id keeps the data of an earlier attempt out.
      replicationSessionId: sessionId ?? aeron.nextCorrelationId() | 0,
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
      onProgress?.(copy.position);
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

/** Works before the archive has answered, too: the copy must not go on beside the log of the next leader. */
function stopReplication(archive: ArchiveSession, request: ArchiveRequest): void {
  if (!request.isDone) {
    request.onDone = () => stopReplication(archive, request);
  } else if (request.error === undefined) {
    archive.abandon(request);
    archive.request('StopReplicationRequest', { replicationId: request.relevantId });
  }
}
