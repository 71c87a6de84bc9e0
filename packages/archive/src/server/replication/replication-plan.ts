// SPDX-License-Identifier: Apache-2.0
/** Checks a requested replication, and derives the channels that it needs. Pure functions. */

import { ChannelUri, NULL_VALUE } from '@aeron/codecs/internal';
import { withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import type { RecordingDescriptor } from '../../storage/recording-descriptor.ts';

export interface RequestedReplication {
  readonly srcRecordingId: number | bigint;
  /** The recording to continue; -1 for a new one. */
  readonly dstRecordingId: number | bigint;
  /** The position at which to stop; -1 for the end of the source recording, which may still grow. */
  readonly stopPosition: number;
  /** The tag of the channel on which this archive receives the replay; -1 lets the archive choose the tag. */
  readonly channelTagId: bigint;
  readonly subscriptionTagId: bigint;
  readonly srcControlChannel: string;
  readonly srcControlStreamId: number;
  /** The channel on which the source archive responds; empty to use this archive's setting. */
  readonly srcResponseChannel: string;
  /** The destination URI at which to join the live stream; empty for no live merge. */
  readonly liveDestination: string;
  /** The channel on which this archive receives the replay. */
  readonly replicationChannel: string;
  /** The maximum size of one read by the source archive; -1 to use the source archive's setting. */
  readonly fileIoMaxLength: number;
  /** The session id of the replay; -1 to use the source recording's session id. */
  readonly replicationSessionId: number;
  readonly encodedCredentials: Uint8Array;
}

/** Default values for the options that older clients do not send. */
export const DEFAULT_REPLICATION_OPTIONS = {
  stopPosition: NULL_VALUE,
  channelTagId: BigInt(NULL_VALUE),
  subscriptionTagId: BigInt(NULL_VALUE),
  srcResponseChannel: '',
  replicationChannel: '',
  fileIoMaxLength: NULL_VALUE,
  replicationSessionId: NULL_VALUE,
  encodedCredentials: new Uint8Array(0),
} as const satisfies Partial<RequestedReplication>;

export interface ReplicationPlan extends RequestedReplication {
  readonly replicationId: number;
  readonly dstRecordingId: number;
  /** Whether a multi-destination subscription is used, as tagged replication and live merge require. */
  readonly isMultiDestination: boolean;
}

/**
 * Checks a replication request, and turns it into a plan.
 *
 * @throws ArchiveError if the request has parameters that can't be combined.
 * @throws AeronError INVALID_URI.
 */
export function planReplication(requested: RequestedReplication, replicationId: number): ReplicationPlan {
  const { channelTagId, subscriptionTagId, liveDestination, replicationChannel } = requested;
  const uri = ChannelUri.parse(replicationChannel);
  const isTagged = channelTagId !== BigInt(NULL_VALUE) || subscriptionTagId !== BigInt(NULL_VALUE);
  const isLive = liveDestination !== '';
  if (uri.hasControlModeResponse && (isLive || isTagged)) {
    const feature = isLive ? 'live destinations' : 'tagged replication';
    throw new ArchiveError('GENERIC', `response channels can't be used with ${feature}`);
  }
  const isMultiDestination = isTagged || isLive;
  if (isMultiDestination && uri.get('endpoint') === undefined) {
    const text = 'tagged replication and live destinations require a replication channel with an endpoint';
    throw new ArchiveError('GENERIC', withFields`${text}: channel=${replicationChannel}`);
  }
  // Treat a stop position above MAX_SAFE_INTEGER as unbounded. After rounding, it would overflow the replay request.
  const stopPosition = requested.stopPosition > Number.MAX_SAFE_INTEGER ? NULL_VALUE : requested.stopPosition;
  const dstRecordingId = Number(requested.dstRecordingId);
  return { ...requested, dstRecordingId, stopPosition, replicationId, isMultiDestination };
}

/** Returns the replay's session id. A live merge uses the source's id, so replay and live data form one image. */
export function replaySessionIdOf(plan: ReplicationPlan, source: Pick<RecordingDescriptor, 'sessionId'>): number {
  const hasCustomId = plan.liveDestination === '' && plan.replicationSessionId !== NULL_VALUE;
  return hasCustomId ? plan.replicationSessionId : source.sessionId;
}

/** The channel that this archive subscribes to in order to record the replay. */
export function recordingChannel(plan: ReplicationPlan, sessionId: number): string {
  const { replicationId, channelTagId, subscriptionTagId, isMultiDestination } = plan;
  const uri = ChannelUri.parse(plan.replicationChannel);
  uri.put('rejoin', 'false'); // a lost image must not rejoin after a gap
  if (!uri.hasControlModeResponse) {
    uri.put('session-id', String(sessionId));
  }
  if (isMultiDestination) {
    const tagOrDefault = (tag: bigint): bigint => (tag === BigInt(NULL_VALUE) ? BigInt(replicationId) : tag);
    uri.remove('endpoint');
    uri.put('tags', `${tagOrDefault(channelTagId)},${tagOrDefault(subscriptionTagId)}`);
    uri.put('control-mode', 'manual');
  }
  return uri.toString();
}

/** Returns the destination URI on which a multi-destination subscription receives the replay. */
export function replayDestination({ replicationChannel }: ReplicationPlan): string {
  const endpoint = ChannelUri.parse(replicationChannel).get('endpoint') ?? '';
  return ChannelUri.createDestinationUri(replicationChannel, endpoint);
}

/**
 * The channel to which the source archive must send the replay.
 *
 * @param resolvedEndpoint the endpoint of this archive's subscription, with the port that was bound; undefined for IPC.
 */
export function replayChannel(plan: ReplicationPlan, sessionId: number, resolvedEndpoint: string | undefined): string {
  const uri = ChannelUri.parse(plan.replicationChannel);
  if (uri.containsKey('endpoint') && resolvedEndpoint !== undefined) {
    uri.replaceEndpointWildcardPort(resolvedEndpoint);
  }
  if (!uri.hasControlModeResponse) {
    uri.put('session-id', String(sessionId));
  }
  return uri.toString();
}
