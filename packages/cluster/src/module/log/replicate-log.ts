// SPDX-License-Identifier: Apache-2.0
import type { ArchiveRequest, ArchiveSession } from '@aeron/archive';
import { settled, type Task } from '@aeron/archive/internal';
import { ChannelUri } from '@aeron/codecs/internal';
import { AeronError, assert } from '@aeron/core/internal';
import type { ReplicateLog } from '../../consensus/effects.ts';
import type { ReplicationEnded } from '../../consensus/inputs.ts';
import { logEvent } from '../events/member-events.ts';
import type { LogContext } from './log-context.ts';
import { findRecordingCounter } from './log-recording.ts';

const NONE = -1;
const NO_BYTES = new Uint8Array(0);

/** Copies the log from the archive of the leader. */
export function* replicateLog(context: LogContext, effect: ReplicateLog): Task<ReplicationEnded> {
  const { archive, config, recording, submit } = context;
  const { leaderMemberId, leaderRecordingId, stopPosition } = effect;
  const leader = config.members.find(({ id }) => id === leaderMemberId);
  assert(leader !== undefined, `the leader is not a member: leaderMemberId=${leaderMemberId}`);
  const source = ChannelUri.parse(config.leaderArchiveControlChannel);
  source.put('endpoint', leader.archiveEndpoint);
  const responseChannel = responseChannelOf(config.replicationChannel, leader.archiveResponseEndpoint);
  let hasEnded = false;
  let failure: Error | undefined;
  const request = archive.request(
    'ReplicateRequest2',
    {
      srcRecordingId: leaderRecordingId,
      dstRecordingId: recording.recordingId,
      stopPosition,
      channelTagId: BigInt(NONE),
      subscriptionTagId: BigInt(NONE),
      srcControlStreamId: config.archiveControlStreamId,
      fileIoMaxLength: NONE,
      replicationSessionId: NONE,
      srcControlChannel: source.toString(),
      liveDestination: '',
      replicationChannel: responseChannel ?? config.replicationChannel,
      encodedCredentials: NO_BYTES,
      srcResponseChannel: responseChannel ?? '',
    },
    {
      onSignal: ({ signal }) => {
        hasEnded ||= signal === 'REPLICATE_END';
      },
      onLaterError: (error) => {
        failure = error;
      },
    },
  );
  let isOver = false;
  try {
    yield* settled('REPLICATE_LOG', request);
    while (!hasEnded) {
      if (failure !== undefined) {
        throw failure;
      }
      const position = findRecordingCounter(archive, recording.recordingId)?.get();
      if (position !== undefined) {
        submit({ type: 'replicationProgress', position });
      }
      yield 'REPLICATE_LOG';
    }
    isOver = true;
  } finally {
    if (isOver) {
      archive.abandon(request);
    } else {
      stopReplication(archive, request);
    }
  }
  const position = yield* recording.refresh();
  logEvent(context, 'REPLICATION_ENDED', {
    purpose: 'ELECTION',
    channel: source.toString(),
    srcRecordingId: leaderRecordingId,
    dstRecordingId: recording.recordingId,
    position,
    hasSynced: position >= stopPosition,
  });
  if (position < stopPosition) {
    throw new AeronError(
      'AERON',
      `the copy of the log is incomplete: position=${position} stopPosition=${stopPosition}`,
    );
  }
  return { type: 'replicationEnded', position };
}

/** An archive with a response endpoint answers the way the request came, which also passes a NAT. */
export function responseChannelOf(replicationChannel: string, responseEndpoint: string): string | undefined {
  if (responseEndpoint === '') {
    return undefined;
  }
  const uri = ChannelUri.parse(replicationChannel);
  uri.remove('endpoint');
  uri.put('control', responseEndpoint);
  uri.put('control-mode', 'response');
  return uri.toString();
}

/** Also if the archive has not answered yet: the copy must not go on beside the log of the next leader. */
export function stopReplication(archive: ArchiveSession, request: ArchiveRequest): void {
  if (request.error !== undefined) {
    return;
  }
  if (request.isDone) {
    archive.abandon(request);
    archive.request('StopReplicationRequest', { replicationId: request.relevantId });
  } else {
    request.onDone = () => stopReplication(archive, request);
  }
}
