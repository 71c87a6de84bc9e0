// SPDX-License-Identifier: Apache-2.0
/** The steps of a replication that talk to the source archive. */
import type { Subscription } from '@aeron/client';
import type { CredentialsSupplier } from '@aeron/client/low-level';
import { ChannelUri, NULL_VALUE } from '@aeron/codecs/internal';
import { AeronError, type MessageText, type Task, toError, until, withFields } from '@aeron/core/internal';
import { resolveArchiveClientOptions } from '../../client/control/archive-client-options.ts';
import type { ArchiveProxy } from '../../client/control/archive-proxy.ts';
import type { ArchiveRequest } from '../../client/control/archive-request.ts';
import type { ArchiveSession } from '../../client/control/archive-session.ts';
import { AsyncConnect } from '../../client/control/async-connect.ts';
import type { RecordingDescriptor } from '../../client/control/recording-descriptor.ts';
import { replayFields } from '../../client/control/replay-params.ts';
import { awaitDone, openRequestStream } from '../../client/replay/open-replay.ts';
import { ArchiveError } from '../../common/archive-error.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';
import { type ReplicationPlan, replayChannel } from './replication-plan.ts';

/** The states of a replication, with the names that they have in the event log of Java Aeron. */
export type ReplicationState =
  | 'CONNECT'
  | 'REPLICATE_DESCRIPTOR'
  | 'EXTEND'
  | 'REPLAY_TOKEN'
  | 'GET_ARCHIVE_PROXY'
  | 'REPLAY'
  | 'AWAIT_IMAGE'
  | 'REPLICATE'
  | 'CATCHUP'
  | 'ATTEMPT_LIVE_JOIN'
  | 'DONE';

export type ReplicationTask<Result> = Task<Result, ReplicationState>;

/** Connects to the source archive. @throws ArchiveError REPLICATION_CONNECTION_FAILURE, naming the failed step. */
export function* connectToSource(
  dependencies: ConductorDependencies,
  plan: ReplicationPlan,
): ReplicationTask<ArchiveSession> {
  const { aeron, config, platform, onError } = dependencies;
  const { replicationId, srcControlChannel, srcControlStreamId, srcResponseChannel, encodedCredentials } = plan;
  let pendingConnect: AsyncConnect | undefined;
  try {
    const options = resolveArchiveClientOptions({
      aeron,
      platform,
      errorHandler: onError,
      controlRequestChannel: srcControlChannel,
      controlRequestStreamId: srcControlStreamId,
      controlResponseChannel: srcResponseChannel || config.replicationResponseChannel,
      controlResponseStreamId: config.replicationResponseStreamId,
      messageTimeoutNs: config.replicationTimeoutNs,
      credentialsSupplier: fixedCredentials(encodedCredentials),
      clientName: `archive replicationSessionId=${replicationId}`,
    });
    const attempt = new AsyncConnect(aeron, options);
    pendingConnect = attempt;
    return yield* until('CONNECT', () => attempt.poll());
  } catch (error) {
    const text = withFields`Replication connection failed=${toError(error).message}`;
    throw new ArchiveError('REPLICATION_CONNECTION_FAILURE', text, { cause: error });
  } finally {
    pendingConnect?.close(); // no-op if the connection succeeded
  }
}

/**
 * Fetches the descriptor of the source recording.
 * @throws ArchiveError UNKNOWN_RECORDING, or GENERIC if `fileIoMaxLength` is less than the recording's MTU.
 */
export function* describeSource(source: ArchiveSession, plan: ReplicationPlan): ReplicationTask<RecordingDescriptor> {
  const { srcRecordingId, fileIoMaxLength } = plan;
  const request = source.request('ListRecordingRequest', { recordingId: srcRecordingId });
  const [recording] = (yield* awaitDone('REPLICATE_DESCRIPTOR', request)).descriptors;
  if (recording === undefined) {
    throw new ArchiveError('UNKNOWN_RECORDING', `unknown src recording id ${srcRecordingId}`);
  }
  if (fileIoMaxLength > 0 && fileIoMaxLength < recording.mtuLength) {
    const limit = `the recording mtuLength (${recording.mtuLength})`;
    throw new ArchiveError('GENERIC', `Replication fileIoMaxLength (${fileIoMaxLength}) is less than ${limit}`);
  }
  return recording;
}

/** The source and the destination of the replay. */
export interface SourceReplayParams {
  readonly recording: RecordingDescriptor;
  readonly sessionId: number;
  readonly position: number;
  readonly subscription: Subscription;
  readonly isImageAvailable: () => boolean;
  /** Called if the replay fails after it started. */
  readonly onAsyncError: (error: AeronError) => void;
  /** Called with the replay request as soon as it is made, so that the caller can stop the replay later. */
  readonly onRequest: (request: ArchiveRequest) => void;
}

/** Starts the replay and waits for its image. @throws the source archive's error, or AeronError TIMEOUT. */
export function* replayFromSource(
  source: ArchiveSession,
  plan: ReplicationPlan,
  replay: SourceReplayParams,
): ReplicationTask<void> {
  const { recording, sessionId, position, subscription, isImageAvailable, onAsyncError, onRequest } = replay;
  const { stopPosition, fileIoMaxLength, replicationChannel } = plan;
  const { recordingId, streamId } = recording;
  const uri = ChannelUri.parse(replicationChannel);
  let requestStream: ArchiveProxy | undefined;
  let replayToken: bigint | undefined;
  try {
    if (uri.hasControlModeResponse) {
      const token = yield* awaitDone('REPLAY_TOKEN', source.request('ReplayTokenRequest', { recordingId }));
      replayToken = token.relevantIdExact;
      requestStream = yield* openRequestStream(source, subscription, 'GET_ARCHIVE_PROXY');
    }
    const openError = withFields`cannot open the replication channel: is its endpoint an address of this machine? channel=${replicationChannel}`;
    const endpoint = uri.isUdp
      ? yield* untilTimeout(source, 'REPLAY', () => subscription.resolvedEndpoint, openError)
      : undefined;
    const length = stopPosition === NULL_VALUE ? undefined : stopPosition - position;
    const channel = replayChannel(plan, sessionId, endpoint);
    const params = { position, length, fileIoMaxLength, replayToken };
    const { limitCounterId, ...fields } = replayFields(recordingId, channel, streamId, params);
    const request = source.request('ReplayRequest', fields, { proxy: requestStream, onAsyncError });
    onRequest(request);
    yield* awaitDone('REPLAY', request);
    const noDataError = withFields`no replay data received: can the source archive reach this channel? channel=${channel}`;
    yield* untilTimeout(source, 'AWAIT_IMAGE', () => isImageAvailable() || undefined, noDataError);
  } finally {
    requestStream?.publication.close();
  }
}

/** Like `until`, but gives up after `messageTimeoutNs`. @throws AeronError TIMEOUT with the text `problem`. */
function untilTimeout<Result>(
  { config }: ArchiveSession,
  state: ReplicationState,
  probe: () => Result | undefined | null,
  problem: MessageText,
): ReplicationTask<Result> {
  const { clock } = config.platform;
  const deadlineNs = clock.nanoTime() + config.settings.messageTimeoutNs;
  return until(state, () => {
    const result = probe() ?? undefined;
    if (result === undefined && clock.nanoTime() > deadlineNs) {
      throw new AeronError('TIMEOUT', problem);
    }
    return result;
  });
}

/** Supplies the credentials from the replication request. Challenges are not supported. */
function fixedCredentials(encodedCredentials: Uint8Array): CredentialsSupplier {
  return {
    encodedCredentials: () => encodedCredentials,
    onChallenge: () => {
      throw new ArchiveError(
        'AUTHENTICATION_REJECTED',
        'Replication does not support challenge/response authentication',
      );
    },
  };
}
