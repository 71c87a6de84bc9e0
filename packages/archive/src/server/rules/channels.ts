// SPDX-License-Identifier: Apache-2.0
/** Reduces the channels in requests to what identifies a stream. Pure functions. */

import {
  type ChannelUri,
  type ChannelUriOptions,
  channelUri,
  type Identity,
  type UriParameterKey,
  uriParameter,
} from '@aeron/codecs/internal';
import { withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';

/** The parameters that a stripped channel keeps. The others apply only to one publication or subscription. */
const STRIPPED_CHANNEL_PARAMETERS = [
  'endpoint',
  'networkInterface',
  'controlEndpoint',
  'controlMode',
  'tags',
  'rejoin',
  'group',
  'tether',
  'flowControl',
  'groupTag',
  'congestionControl',
  'socketRcvbufLength',
  'socketSndbufLength',
  'receiverWindowLength',
  'channelSendTimestampOffset',
  'channelReceiveTimestampOffset',
  'mediaReceiveTimestampOffset',
  'sessionId',
  'alias',
  'responseCorrelationId',
  'responseEndpoint',
  'ttl',
  'streamId',
  'security',
] as const satisfies readonly UriParameterKey[];

/**
 * The maximum combined length of a recording's two channels. It is the maximum message length at the minimum term
 * length (an eighth of the term), minus space for the other fields of a RecordingDescriptor.
 */
const MAX_TOTAL_CHANNEL_LENGTH = 8192 - 256;

/** Parameters that distinguish recorded streams. */
const IDENTIFYING_PARAMETERS = ['endpoint', 'interface', 'control', 'session-id', 'tags'] as const;

type Parameters = Omit<ChannelUriOptions, 'media' | 'prefix'>;

/**
 * Reduces a channel to the parameters that locate the stream.
 *
 * @param overrides further parameters to set. They replace parameters of the same name in the channel.
 * @throws AeronError INVALID_URI for a parameter that can't be parsed.
 */
export function strippedChannel(uri: ChannelUri, overrides: Parameters = {}): string {
  const retainedEntries = STRIPPED_CHANNEL_PARAMETERS.map((key) => [key, uriParameter(uri, key)]);
  const overrideEntries = Object.entries(overrides).filter(([, value]) => value !== undefined);
  return channelUri({
    media: uri.isIpc ? 'ipc' : 'udp',
    ...Object.fromEntries([...retainedEntries, ...overrideEntries]),
  });
}

/**
 * Returns channel parameters for a publication that the archive adds on behalf of a client. A remote client becomes the
 * publication's owner, so that the client's quotas apply. The `sparse` parameter of a remote client is ignored, so that
 * the client can't make the driver preallocate memory.
 */
export function requesterParameters(uri: ChannelUri, identity: Identity): Pick<Parameters, 'owner' | 'sparse'> {
  return identity.startsWith('local:') ? { sparse: uriParameter(uri, 'sparse') } : { owner: identity };
}

/** Checks that the recording's descriptor fits in one message at the minimum term length. @throws ArchiveError. */
export function checkDescriptorFits(stripped: string, original: string): void {
  const length = stripped.length + original.length;
  if (length > MAX_TOTAL_CHANNEL_LENGTH) {
    throw new ArchiveError(
      'GENERIC',
      withFields`channel is too long for a recording descriptor: length=${length} max=${MAX_TOTAL_CHANNEL_LENGTH}`,
    );
  }
}

/** Identifies a recorded stream. Two requests with the same key are about the same recording subscription. */
export function recordingKey(streamId: number, uri: ChannelUri): string {
  const parameters = IDENTIFYING_PARAMETERS.filter((name) => uri.containsKey(name)).map(
    (name) => `${name}=${uri.get(name)}`,
  );
  return `${streamId}:${uri.media}?${parameters.join('|')}`;
}
