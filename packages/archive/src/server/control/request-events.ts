// SPDX-License-Identifier: Apache-2.0
/** Maps requests to events of the event log. Requests that are not listed have no event. */
import { ARCHIVE_SCHEMA } from '@aeron/codecs/archive';
import type { archiveEvents } from '@aeron/codecs/internal';
import type { SbeFlyweight } from '@aeron/codecs/sbe';
import type { ArchiveEvents } from '../../events/archive-events.ts';

type Messages = (typeof ARCHIVE_SCHEMA)['messages'];
type Events = (typeof archiveEvents)['rows'];

/** @source aeron-archive/ArchiveEventCode */
const REQUEST_EVENTS: { readonly [Name in keyof Messages]?: keyof Events } = {
  CloseSessionRequest: 'CMD_IN_CLOSE_SESSION',
  StartRecordingRequest: 'CMD_IN_START_RECORDING',
  StopRecordingRequest: 'CMD_IN_STOP_RECORDING',
  ReplayRequest: 'CMD_IN_REPLAY',
  StopReplayRequest: 'CMD_IN_STOP_REPLAY',
  ListRecordingsRequest: 'CMD_IN_LIST_RECORDINGS',
  ListRecordingsForUriRequest: 'CMD_IN_LIST_RECORDINGS_FOR_URI',
  ListRecordingRequest: 'CMD_IN_LIST_RECORDING',
  ExtendRecordingRequest: 'CMD_IN_EXTEND_RECORDING',
  RecordingPositionRequest: 'CMD_IN_RECORDING_POSITION',
  TruncateRecordingRequest: 'CMD_IN_TRUNCATE_RECORDING',
  StopRecordingSubscriptionRequest: 'CMD_IN_STOP_RECORDING_SUBSCRIPTION',
  StopPositionRequest: 'CMD_IN_STOP_POSITION',
  FindLastMatchingRecordingRequest: 'CMD_IN_FIND_LAST_MATCHING_RECORD',
  ListRecordingSubscriptionsRequest: 'CMD_IN_LIST_RECORDING_SUBSCRIPTIONS',
  BoundedReplayRequest: 'CMD_IN_START_BOUNDED_REPLAY',
  StopAllReplaysRequest: 'CMD_IN_STOP_ALL_REPLAYS',
  ReplicateRequest: 'CMD_IN_REPLICATE',
  StopReplicationRequest: 'CMD_IN_STOP_REPLICATION',
  StartPositionRequest: 'CMD_IN_START_POSITION',
  DetachSegmentsRequest: 'CMD_IN_DETACH_SEGMENTS',
  DeleteDetachedSegmentsRequest: 'CMD_IN_DELETE_DETACHED_SEGMENTS',
  PurgeSegmentsRequest: 'CMD_IN_PURGE_SEGMENTS',
  AttachSegmentsRequest: 'CMD_IN_ATTACH_SEGMENTS',
  MigrateSegmentsRequest: 'CMD_IN_MIGRATE_SEGMENTS',
  AuthConnectRequest: 'CMD_IN_AUTH_CONNECT',
  KeepAliveRequest: 'CMD_IN_KEEP_ALIVE',
  TaggedReplicateRequest: 'CMD_IN_TAGGED_REPLICATE',
  StartRecordingRequest2: 'CMD_IN_START_RECORDING2',
  ExtendRecordingRequest2: 'CMD_IN_EXTEND_RECORDING2',
  StopRecordingByIdentityRequest: 'CMD_IN_STOP_RECORDING_BY_IDENTITY',
  PurgeRecordingRequest: 'CMD_IN_PURGE_RECORDING',
  ReplicateRequest2: 'CMD_IN_REPLICATE2',
  ReplayTokenRequest: 'CMD_IN_REQUEST_REPLAY_TOKEN',
  MaxRecordedPositionRequest: 'CMD_IN_MAX_RECORDED_POSITION',
};

const EVENTS_BY_TEMPLATE: ReadonlyMap<number, keyof Events> = new Map(
  Object.entries(REQUEST_EVENTS).map(([name, event]) => [
    ARCHIVE_SCHEMA.messages[name as keyof Messages].templateId,
    event,
  ]),
);

const TEMPLATE_ID_OFFSET = 2;

/** Logs a request as it was received, if its event is on. Credentials are blanked. */
export function logRequest(events: ArchiveEvents, message: SbeFlyweight): void {
  if (events.isAnyOn) {
    const { buffer, messageStart, encodedLength } = message;
    const event = EVENTS_BY_TEMPLATE.get(buffer.getUint16(messageStart + TEMPLATE_ID_OFFSET));
    if (event !== undefined && events.isOn[event]) {
      events.logMessage(event, buffer, messageStart, encodedLength);
    }
  }
}
