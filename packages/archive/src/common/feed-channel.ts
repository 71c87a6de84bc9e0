// SPDX-License-Identifier: Apache-2.0
/** Rules about the channels of recordings on which the archive and its client must agree. Pure functions. */
import { type ChannelUri, feedOf, URI_PARAMETERS, type UriParameterKey, uriParameter } from '@aeron/codecs/internal';
import { AeronError, withFields } from '@aeron/core/internal';

/**
 * A channel parameter of a recording request. It makes the archive reject the recording with ACTIVE_RECORDING if the
 * feed already has one. A Java archive ignores it.
 */
export const FIRST_RECORDING_PARAMETER = 'first-recording';

/** A listing whose channel starts with this selects the feed whose key follows. */
export const FEED_QUERY_PREFIX = 'aeron-feed:';
/** Such a listing appends this to the source identity of a deleted recording. No owner's name contains a space. */
export const DELETED_SUFFIX = ' deleted';

/** A channel parameter of a `KeepRecordingRequest`. It says where the publisher is: LOCAL, REMOTE or ANY. */
export const SOURCE_PARAMETER = 'source';

/** Whether two recordings with the same stream id belong to one feed. */
export function isSameFeed(channel: string, otherChannel: string): boolean {
  return feedOf(channel) === feedOf(otherChannel);
}

/** @returns undefined for a name, whose recordings may have any stream id. */
export function streamIdOfFeed(key: string): number | undefined {
  return key.includes('|') ? Number.parseInt(key, 10) : undefined;
}

/** The key of the feed that a listing's channel selects, if it does. */
export function queriedFeedOf(channel: string | undefined): string | undefined {
  return channel?.startsWith(FEED_QUERY_PREFIX) ? channel.slice(FEED_QUERY_PREFIX.length) : undefined;
}

/**
 * Sets a parameter that an operation depends on.
 *
 * @param reason why the parameter can't have another value.
 * @throws AeronError INVALID_ARGUMENT if the channel has another value.
 */
export function requireParameter(uri: ChannelUri, key: UriParameterKey, value: number | boolean, reason: string): void {
  const { name } = URI_PARAMETERS[key];
  if ((uriParameter(uri, key) ?? value) !== value) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      withFields`${reason}: parameter=${name} required=${value} channel=${uri}. Remove the parameter from the channel`,
    );
  }
  uri.put(name, String(value));
}

/** Parameters that distinguish recorded streams. */
const IDENTIFYING_PARAMETERS = ['endpoint', 'interface', 'control', 'session-id', 'tags'] as const;

/** Identifies a recorded stream. Two requests with the same key are about the same recording subscription. */
export function recordingKey(streamId: number, uri: ChannelUri): string {
  const parameters = IDENTIFYING_PARAMETERS.filter((name) => uri.containsKey(name)).map(
    (name) => `${name}=${uri.get(name)}`,
  );
  return `${streamId}:${uri.media}?${parameters.join('|')}`;
}
