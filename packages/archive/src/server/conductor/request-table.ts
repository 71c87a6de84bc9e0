// SPDX-License-Identifier: Apache-2.0
/**
 * The handlers of all requests within a control session. A handler runs after the request is validated and authorised.
 * Its return value, or the error that it throws, is sent to the client.
 */

import { ChannelUri } from '@aeron/codecs/internal';
import {
  type ARCHIVE_SCHEMA,
  type BoundedReplayRequestFlyweight,
  type ExtendRecordingRequestFlyweight,
  type FindLastMatchingRecordingRequestFlyweight,
  type ReplayRequestFlyweight,
  type ReplicateRequestFlyweight,
  SourceLocation,
  type StartRecordingRequestFlyweight,
  type TaggedReplicateRequestFlyweight,
  type UpdateChannelRequestFlyweight,
} from '@aeron/codecs/internal-archive';
import type { SbeMessageOf } from '@aeron/codecs/sbe';
import { type Task, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import { queriedFeedOf } from '../../common/feed-channel.ts';
import { encodeTimeEntries } from '../../common/time-entries.ts';
import { clusterRetentionProblem } from '../../config/recording-settings.ts';
import { NULL_POSITION } from '../../storage/recording-descriptor.ts';
import { TimeIndex } from '../../storage/time-index.ts';
import { requireKnownEnd } from '../base/known-end.ts';
import type { ControlRequest } from '../control/control-request.ts';
import type { RequestedRecording } from '../recording/recordings.ts';
import { tokenOf } from '../replay/replay-tokens.ts';
import type { RequestedReplay } from '../replay/replays.ts';
import { DEFAULT_REPLICATION_OPTIONS, type RequestedReplication } from '../replication/replication-plan.ts';
import { checkDescriptorFits, strippedChannel } from '../rules/channels.ts';
import { checkRecordingIdRange, requireRecording } from '../rules/recording-rules.ts';
import { startRetention } from './retention.ts';
import type { ServerOperations } from './server-operations.ts';

/** The result of a search that finds nothing. */
const NO_RECORDING_ID = -1;

type Messages = (typeof ARCHIVE_SCHEMA)['messages'];

/** Returned by a handler that responds later, or whose request needs no response. */
export const DEFERRED = Symbol('deferred response');

/** Serves one kind of request. The message is valid only during the call. */
type RequestHandler<Message, Result> = (message: Message, archive: ServerOperations, request: ControlRequest) => Result;

type RequestTable = {
  readonly [Name in keyof Messages]?:
    | RequestHandler<SbeMessageOf<Messages, Name>, number | bigint | typeof DEFERRED>
    | RequestHandler<SbeMessageOf<Messages, Name>, void>;
};

export type RequestName = keyof typeof REQUESTS;

/** The handler of each request. request-permissions.ts says which permissions each request needs. */
export const REQUESTS = {
  KeepAliveRequest: withDeferredResponse(() => undefined),
  ArchiveIdRequest: (_message, { dependencies }) => dependencies.archiveId,

  StartRecordingRequest: respondInOrder((message, { recordings }, request) =>
    recordings.start(request, requestedRecording(message)),
  ),
  StartRecordingRequest2: respondInOrder((message, { recordings }, request) =>
    recordings.start(request, { ...requestedRecording(message), isAutoStop: message.autoStop }),
  ),
  ExtendRecordingRequest: respondInOrder((message, { recordings }, request) =>
    recordings.start(request, { ...requestedRecording(message), extendedRecordingId: message.recordingId }),
  ),
  ExtendRecordingRequest2: respondInOrder((message, { recordings }, request) =>
    recordings.start(request, {
      ...requestedRecording(message),
      isAutoStop: message.autoStop,
      extendedRecordingId: message.recordingId,
    }),
  ),
  KeepRecordingRequest: respondInOrder(({ channel, streamId }, { recordings }, request) =>
    recordings.keep(request, channel, streamId),
  ),
  StopRecordingRequest: withDeferredResponse(({ channel, streamId }, { recordings }, request) =>
    recordings.stopChannel(request, channel, streamId),
  ),
  StopRecordingSubscriptionRequest: withDeferredResponse(({ subscriptionId }, { recordings }, request) =>
    recordings.stopSubscription(request, subscriptionId),
  ),
  StopRecordingByIdentityRequest: withDeferredResponse(({ recordingId }, { recordings }, request) =>
    recordings.stopRecording(request, checkRecordingIdRange(recordingId)),
  ),

  ReplayRequest: withDeferredResponse((message, { replays }, request) =>
    replays.start(request, requestedReplay(message, request)),
  ),
  BoundedReplayRequest: withDeferredResponse((message, { replays }, request) =>
    replays.start(request, { ...requestedReplay(message, request), limitCounterId: message.limitCounterId }),
  ),
  StopReplayRequest: withDeferredResponse(({ replaySessionIdExact }, { replays }, request) =>
    request.okWhen(replays.stop(request, replaySessionIdExact)),
  ),
  StopAllReplaysRequest: withDeferredResponse(({ recordingId }, { replays }, request) =>
    request.okWhen(replays.stopAll(request, recordingId)),
  ),
  ReplayTokenRequest: ({ recordingId }, { replayTokens }, { session }) => replayTokens.issue(session, recordingId),

  ReplicateRequest: (message, { replications }, request) => replications.start(request, requestedReplication(message)),
  TaggedReplicateRequest: (message, { replications }, request) =>
    replications.start(request, { ...requestedReplication(message), ...tagsOf(message) }),
  ReplicateRequest2: (message, { replications }, request) =>
    replications.start(request, { ...message.toObject(), encodedCredentials: message.encodedCredentials.slice() }),
  StopReplicationRequest: withDeferredResponse(({ replicationId }, { replications }, request) =>
    request.okWhen(replications.stop(replicationId)),
  ),

  ListRecordingsRequest: withDeferredResponse(({ fromRecordingId, recordCount }, { listings }, request) =>
    listings.listRecordings(request, fromRecordingId, recordCount),
  ),
  ListRecordingsForUriRequest: withDeferredResponse((message, { listings }, request) => {
    const { fromRecordingId, recordCount, streamId, channel } = message;
    const feed = queriedFeedOf(channel);
    const filter = feed === undefined ? { streamId, channelFragment: channel } : { feed, includesDeleted: true };
    listings.listRecordings(request, fromRecordingId, recordCount, filter);
  }),
  ListRecordingRequest: withDeferredResponse(({ recordingId }, { listings }, request) =>
    listings.listRecording(request, recordingId),
  ),
  ListRecordingSubscriptionsRequest: withDeferredResponse((message, { listings }, request) => {
    const { pseudoIndex, subscriptionCount, applyStreamId, streamId, channel } = message;
    const filter = { streamId: applyStreamId ? streamId : undefined, channelFragment: channel };
    listings.listSubscriptions(request, pseudoIndex, subscriptionCount, filter);
  }),
  FindLastMatchingRecordingRequest: findLastMatching,

  TruncateRecordingRequest: respondInOrder(({ recordingId, position }, { segments }, request) =>
    segments.truncate(request, checkRecordingIdRange(recordingId), position),
  ),
  RetentionRequest: withDeferredResponse(startRetention),
  PurgeRecordingRequest: respondInOrder(({ recordingId }, { segments }, request) =>
    segments.purge(request, checkRecordingIdRange(recordingId)),
  ),
  DetachSegmentsRequest: respondInOrder(({ recordingId, newStartPosition }, { segments }, request) =>
    segments.detach(request, checkRecordingIdRange(recordingId), newStartPosition),
  ),
  DeleteDetachedSegmentsRequest: respondInOrder(({ recordingId }, { segments }, request) =>
    segments.deleteDetached(request, checkRecordingIdRange(recordingId)),
  ),
  PurgeSegmentsRequest: respondInOrder(({ recordingId, newStartPosition }, { segments }, request) =>
    segments.purgeSegments(request, checkRecordingIdRange(recordingId), newStartPosition),
  ),
  AttachSegmentsRequest: respondInOrder(({ recordingId }, { segments }, request) =>
    segments.attach(request, checkRecordingIdRange(recordingId)),
  ),
  MigrateSegmentsRequest: respondInOrder(({ srcRecordingId, dstRecordingId }, { segments, dependencies }, request) => {
    const source = requireRecording(dependencies.catalog, srcRecordingId);
    segments.migrate(request, source.recordingId, checkRecordingIdRange(dstRecordingId));
  }),
  UpdateChannelRequest: withDeferredResponse(updateChannel),

  StartPositionRequest: ({ recordingId }, { dependencies }) =>
    requireRecording(dependencies.catalog, recordingId).startPosition,
  StopPositionRequest: ({ recordingId }, { dependencies }) =>
    requireRecording(dependencies.catalog, recordingId).stopPosition,
  RecordingPositionRequest: ({ recordingId }, { dependencies, recordings }) => {
    requireRecording(dependencies.catalog, recordingId);
    return recordings.find(checkRecordingIdRange(recordingId))?.position ?? NULL_POSITION;
  },
  MaxRecordedPositionRequest: ({ recordingId }, { dependencies, recordings }, { session }) => {
    const recording = requireRecording(dependencies.catalog, recordingId);
    if (!session.shouldProtectRecordings) {
      requireKnownEnd(dependencies.catalog, recording);
    }
    return recordings.find(checkRecordingIdRange(recordingId))?.position ?? recording.stopPosition;
  },
  DurablePositionRequest: ({ recordingId }, { recordings }) => recordings.durablePosition(recordingId),
  AwaitPositionRequest: withDeferredResponse(({ recordingId, position, isDurable }, { positionWaits }, request) =>
    positionWaits.add(request, recordingId, position, isDurable),
  ),
  ReadTimesRequest: ({ recordingId, position }, { dependencies, recordings }, { session, correlationId }) => {
    const recording = requireRecording(dependencies.catalog, recordingId);
    const active = recordings.find(recordingId);
    const index = new TimeIndex(dependencies.store, recording, active?.position ?? recording.stopPosition);
    // The times of a replication arrive after its data, so missing ones must not be estimated.
    const entries = active?.hasCopiedTimes ? index.storedEntriesAfter(position) : index.entriesAfter(position);
    session.responses.fileChunk(correlationId, encodeTimeEntries(entries));
  },
  ProtectRecordingsRequest: (_message, { dependencies }, { session }) => {
    // Check the retention settings here, because a member or backup in another process can't see them.
    const problem = clusterRetentionProblem(dependencies.config, []);
    if (problem !== undefined) {
      throw new ArchiveError('GENERIC', problem);
    }
    session.shouldProtectRecordings = true;
    dependencies.warnWeakSettings();
    return dependencies.config.clusterSyncLevel;
  },
  VerifyRecordingRequest: ({ recordingId, position }, { integrity }, request) =>
    integrity.verifyForClient(request, recordingId, position),
  ListCorruptionRequest: ({ maxCount }, { integrity }, request) => integrity.list(request, maxCount),
  PositionAtTimeRequest: ({ recordingId, timestamp }, { dependencies, recordings }) => {
    const recording = requireRecording(dependencies.catalog, recordingId);
    const endPosition = recordings.find(recordingId)?.position ?? recording.stopPosition;
    return new TimeIndex(dependencies.store, recording, endPosition).messagePositionAt(timestamp);
  },

  ShareFilesRequest: ({ clusterId, directory }, { sharedFiles }) =>
    sharedFiles.share(clusterId, Buffer.from(directory).toString()),
  ReadFileRequest: (message, { sharedFiles }, request) => sharedFiles.read(request, message.toObject()),
} satisfies RequestTable;

function withDeferredResponse<Message>(
  handle: RequestHandler<Message, void>,
): RequestHandler<Message, typeof DEFERRED> {
  return (message, archive, request) => {
    handle(message, archive, request);
    return DEFERRED;
  };
}

/** Like `withDeferredResponse`, but blocks the client's next request until this one has its response. */
function respondInOrder<Message>(handle: RequestHandler<Message, void>): RequestHandler<Message, typeof DEFERRED> {
  return withDeferredResponse((message, archive, request) => {
    handle(message, archive, request);
    request.session.order.waitFor(() => request.hasResponded);
  });
}

function requestedRecording(
  message: StartRecordingRequestFlyweight | ExtendRecordingRequestFlyweight,
): RequestedRecording {
  const { channel, streamId, sourceLocation } = message;
  return { channel, streamId, isLocal: sourceLocation === SourceLocation.LOCAL, isAutoStop: false };
}

/** Parses a replay request. With a replay token, the replay is sent on the requester's response channel. */
function requestedReplay(
  message: ReplayRequestFlyweight | BoundedReplayRequestFlyweight,
  { image }: ControlRequest,
): RequestedReplay {
  const { recordingId, position, length, replayStreamId: streamId, replayChannel: channel, fileIoMaxLength } = message;
  const replayRequest = { recordingId, position, length, streamId, channel, fileIoMaxLength };
  return tokenOf(message) === undefined
    ? replayRequest
    : { ...replayRequest, responseCorrelationId: image.correlationId };
}

/** Parses a replication request in the format of older clients. The fields that it lacks get their defaults. */
function requestedReplication(
  message: ReplicateRequestFlyweight | TaggedReplicateRequestFlyweight,
): RequestedReplication {
  const { srcRecordingId, dstRecordingId, srcControlChannel, srcControlStreamId, liveDestination } = message;
  const fields = { srcRecordingId, dstRecordingId, srcControlChannel, srcControlStreamId, liveDestination };
  return { ...DEFAULT_REPLICATION_OPTIONS, ...fields };
}

function tagsOf({ channelTagId, subscriptionTagId }: TaggedReplicateRequestFlyweight) {
  return { channelTagId, subscriptionTagId };
}

function findLastMatching(
  message: FindLastMatchingRecordingRequestFlyweight,
  { dependencies }: ServerOperations,
  { permissions }: ControlRequest,
): number {
  const { minRecordingId, sessionId, streamId, channel } = message;
  if (minRecordingId < 0) {
    throw new ArchiveError('UNKNOWN_RECORDING', withFields`minRecordingId=${minRecordingId} < 0`);
  }
  const filter = { fromRecordingId: Number(minRecordingId), sessionId, streamId, channelFragment: channel };
  return dependencies.catalog.findLast({ ...filter, isVisible: permissions.mayRead })?.recordingId ?? NO_RECORDING_ID;
}

function updateChannel(
  { recordingId, channel }: UpdateChannelRequestFlyweight,
  { dependencies: { catalog, sessions } }: ServerOperations,
  request: ControlRequest,
): void {
  request.session.checkNotListing();
  if (typeof recordingId === 'bigint' || catalog.find(recordingId) === undefined) {
    request.session.responses.recordingUnknown(request.correlationId, recordingId);
    return;
  }
  const stripped = strippedChannel(ChannelUri.parse(channel));
  checkDescriptorFits(stripped, channel);
  function* updateChannelInCatalog(id: number): Task<void> {
    yield* sessions.acquireSyncPermit(); // A longer channel may force a rewrite of the catalog.
    catalog.updateWithoutSync(id, { originalChannel: channel, strippedChannel: stripped });
    yield* catalog.awaitDurable(id);
  }
  sessions.run(
    updateChannelInCatalog(recordingId),
    () => request.ok(),
    (error) => request.fail(error),
  );
  request.session.order.waitFor(() => request.hasResponded);
}
