// SPDX-License-Identifier: Apache-2.0
/**
 * Lists the permission that each archive request needs, and builds the subjects for the authorisation service. Adding a
 * request type without a row here is a compile error. See docs/internals/archive.md#permissions.
 */

import type { AuthorisationSubject } from '@aeron/client/low-level';
import { ARCHIVE_SCHEMA } from '@aeron/codecs/internal-archive';
import { withFields } from '@aeron/core/internal';
import { queriedFeedOf, streamIdOfFeed } from '../../common/feed-channel.ts';
import type { Catalog } from '../../storage/catalog.ts';
import { type Permissions, subjectOf, toOwnedResource } from '../rules/permissions.ts';
import { requireRecording } from '../rules/recording-rules.ts';

/**
 * What a request requires of the client:
 *
 * - `session`: nothing, because the request concerns only the client's own session.
 * - `selects`: no check here. The operation itself skips what the client may not read, change or stop.
 * - `read`, `change`: that permission on each recording that the request names.
 * - `record`: the permission to own recordings.
 * - `readsAll`, `unlimited`, `local`: see `Permissions`.
 * - `readsFiles`: the permission to read service files, checked like `readsAll`. A grant can't give it.
 */
type RequiredPermission =
  'session' | 'selects' | 'read' | 'change' | 'record' | 'readsAll' | 'readsFiles' | 'unlimited' | 'local';

export const REQUIREMENTS = {
  KeepAliveRequest: 'session',
  ArchiveIdRequest: 'session',
  ProtectRecordingsRequest: 'session',

  StartRecordingRequest: 'record',
  StartRecordingRequest2: 'record',
  KeepRecordingRequest: 'record',
  ExtendRecordingRequest: 'change',
  ExtendRecordingRequest2: 'change',
  StopRecordingRequest: 'selects',
  StopRecordingSubscriptionRequest: 'selects',
  StopRecordingByIdentityRequest: 'change',

  ReplayRequest: 'read',
  BoundedReplayRequest: 'readsAll',
  StopReplayRequest: 'selects',
  StopAllReplaysRequest: 'selects',
  ReplayTokenRequest: 'read',

  // A client with limited permissions may not replicate. The source archive would see this archive's key instead of the
  // client's, so the client could copy everything that this archive may read.
  ReplicateRequest: 'unlimited',
  TaggedReplicateRequest: 'unlimited',
  ReplicateRequest2: 'unlimited',
  StopReplicationRequest: 'unlimited',

  ListRecordingsRequest: 'selects',
  ListRecordingsForUriRequest: 'selects',
  ListRecordingRequest: 'selects',
  ListRecordingSubscriptionsRequest: 'selects',
  FindLastMatchingRecordingRequest: 'selects',
  ListCorruptionRequest: 'selects',

  RetentionRequest: 'selects',
  TruncateRecordingRequest: 'change',
  PurgeRecordingRequest: 'change',
  DetachSegmentsRequest: 'change',
  DeleteDetachedSegmentsRequest: 'change',
  PurgeSegmentsRequest: 'change',
  AttachSegmentsRequest: 'change',
  MigrateSegmentsRequest: 'change',
  UpdateChannelRequest: 'change',

  StartPositionRequest: 'read',
  StopPositionRequest: 'read',
  RecordingPositionRequest: 'read',
  MaxRecordedPositionRequest: 'read',
  DurablePositionRequest: 'read',
  AwaitPositionRequest: 'read',
  ReadTimesRequest: 'read',
  VerifyRecordingRequest: 'read',
  PositionAtTimeRequest: 'read',

  ShareFilesRequest: 'local',
  ReadFileRequest: 'readsFiles',
} as const satisfies Record<string, RequiredPermission>;

type RequestName = keyof typeof REQUIREMENTS;
type Digit = 0 | 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 9;
type TemplateIdText<Name extends RequestName> = `${(typeof ARCHIVE_SCHEMA)['messages'][Name]['templateId']}`;
/** The requests that Java Aeron does not have. Their template ids are from 1000 to 1999. */
type ExtensionRequestName = {
  [Name in RequestName]: TemplateIdText<Name> extends `1${Digit}${Digit}${Digit}` ? Name : never;
}[RequestName];
type JavaRequestName = Exclude<RequestName, ExtensionRequestName>;

/**
 * An authorisation service written for Java Aeron does not know the requests that this implementation adds. Each of
 * them is therefore authorised as the most similar Java requests. So it can neither bypass a deny-list nor be blocked
 * by an allow-list.
 */
const EQUIVALENT_JAVA_REQUESTS: Record<ExtensionRequestName, readonly [JavaRequestName, ...JavaRequestName[]]> = {
  ProtectRecordingsRequest: ['ArchiveIdRequest'], // Affects only the session, and records nothing.
  KeepRecordingRequest: ['StartRecordingRequest2'],
  RetentionRequest: ['PurgeRecordingRequest', 'PurgeSegmentsRequest'],
  DurablePositionRequest: ['StopPositionRequest'],
  AwaitPositionRequest: ['StopPositionRequest'],
  PositionAtTimeRequest: ['ReplayRequest'],
  ReadTimesRequest: ['ReplayRequest'],
  VerifyRecordingRequest: ['ReplayRequest'],
  ListCorruptionRequest: ['ListRecordingRequest'],
  ShareFilesRequest: ['StartRecordingRequest2'],
  ReadFileRequest: ['ReplayRequest'],
};

/** The ids of the actions that the authorisation service must allow for a request. */
export function actionIdsOf(name: RequestName): number[] {
  const names: readonly RequestName[] = EQUIVALENT_JAVA_REQUESTS[name as ExtensionRequestName] ?? [name];
  return names.map((each) => ARCHIVE_SCHEMA.messages[each].templateId);
}

/** The request fields that refer to recordings, streams and channels. */
export interface TargetFields {
  readonly recordingId?: number | bigint;
  readonly srcRecordingId?: number | bigint;
  readonly dstRecordingId?: number | bigint;
  readonly streamId?: number;
  readonly applyStreamId?: boolean;
  readonly channel?: string;
  readonly replayChannel?: string;
  readonly srcControlChannel?: string;
}

/** The local recording ids in a request. A replication's source id belongs to another archive, and is omitted. */
function referencedRecordingIds(message: TargetFields): (number | bigint)[] {
  const localSourceId = message.srcControlChannel === undefined ? message.srcRecordingId : undefined;
  return [message.recordingId, localSourceId, message.dstRecordingId].filter((id) => id !== undefined);
}

/** @throws ArchiveError UNAUTHORISED_ACTION, UNKNOWN_RECORDING. */
export function checkPermissions(
  requirement: RequiredPermission,
  message: TargetFields,
  permissions: Permissions,
  catalog: Catalog,
): void {
  if (requirement === 'local' && !permissions.isLocal) {
    permissions.reject("only a client on the archive's host may share service files");
  }
  if (permissions.isUnrestricted) {
    return;
  }
  if (requirement === 'unlimited') {
    permissions.reject("only a cluster member or a client on the archive's host may replicate recordings");
  } else if (requirement === 'readsAll' && !permissions.readsAll) {
    permissions.reject(
      "this client cannot bound a replay by a counter on the archive's host, because a bounded replay requires permission to read all recordings",
    );
  } else if (requirement === 'readsFiles' && !permissions.readsAll) {
    permissions.reject('only a client with a member key or a replica key may read service files');
  } else if (requirement === 'record' && !permissions.mayRecord) {
    permissions.reject('a replica key is read-only');
  } else if (requirement === 'read' || requirement === 'change') {
    for (const recordingId of referencedRecordingIds(message)) {
      const resource = toOwnedResource(requireRecording(catalog, recordingId));
      if (!(requirement === 'read' ? permissions.mayRead(resource) : permissions.mayChange(resource))) {
        const advice = `The client needs a grant in aeron.archive.grants, such as ${permissions.name}:${requirement}:stream=ID`;
        permissions.reject(
          withFields`this client may not ${requirement} a recording that it does not own: recordingId=${recordingId}. ${advice}`,
        );
      }
    }
  }
}

/** Returns one authorisation subject per recording in the request, or a single subject if there is none. */
export function authorisationSubjectsOf(message: TargetFields, catalog: Catalog): AuthorisationSubject[] {
  const channel = message.channel ?? message.replayChannel ?? message.srcControlChannel;
  const feed = queriedFeedOf(message.channel);
  const givenStreamId = message.applyStreamId === false ? undefined : message.streamId;
  const streamId = feed === undefined ? givenStreamId : streamIdOfFeed(feed);
  const recordings = referencedRecordingIds(message).flatMap((id) => catalog.find(Number(id)) ?? []);
  return recordings.length === 0 ? [{ streamId, channel }] : recordings.map((each) => subjectOf(each, channel));
}
