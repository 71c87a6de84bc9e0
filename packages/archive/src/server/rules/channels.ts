// SPDX-License-Identifier: Apache-2.0
/** Derives the channels that the archive stores and opens from those in requests. Pure functions. */

import {
  ChannelUri,
  type ChannelUriOptions,
  channelUri,
  type Identity,
  URI_PARAMETERS,
  type UriParameterKey,
  uriParameter,
} from '@aeron/codecs/internal';
import { withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';

/** The parameters that the stripped channel in a recording's descriptor keeps. */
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
  'socketTos',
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

/** Parameters that would let a remote client charge another peer, or use the return paths of others. */
const LOCAL_ONLY_PARAMETERS = ['owner', 'path-id', 'path-to', 'accepts-paths'];

/** In a channel to record, these parameters describe the publication. A subscription would join at that position. */
const POSITION_PARAMETERS = ['init-term-id', 'term-id', 'term-offset'];

const SIDES_BY_NAME = new Map<string, string>(Object.values(URI_PARAMETERS).map(({ name, sides }) => [name, sides]));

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
 * Returns the channel of a publication that the archive adds for a client, with all parameters that affect a
 * publication. A remote client becomes its owner, so that the client's quotas apply.
 *
 * @throws ArchiveError UNAUTHORISED_ACTION; AeronError INVALID_URI.
 */
export function publicationChannel(uri: ChannelUri, identity: Identity, overrides: Parameters): string {
  // An IPC publication needs no owner, because it uses memory only if a local subscriber reads it.
  const owner = isLocal(identity) || uri.isIpc ? undefined : identity;
  const isForPublications = (name: string): boolean => SIDES_BY_NAME.get(name)?.includes('P') ?? true;
  return requestedChannel(uri, identity, { owner, ...overrides }, isForPublications);
}

/**
 * Returns the channel of a subscription that the archive adds for a client, with all parameters that affect a
 * subscription.
 *
 * @throws ArchiveError UNAUTHORISED_ACTION; AeronError INVALID_URI.
 */
export function subscriptionChannel(uri: ChannelUri, identity: Identity, overrides: Parameters): string {
  const isKept = (name: string): boolean =>
    (SIDES_BY_NAME.get(name)?.includes('S') ?? true) && !POSITION_PARAMETERS.includes(name);
  return requestedChannel(uri, identity, overrides, isKept);
}

/** A client's `sparse` parameter. That of a remote client applies only to its own driver, whose memory it may use. */
export function requestedSparse(uri: ChannelUri, identity: Identity): boolean | undefined {
  return isLocal(identity) ? uriParameter(uri, 'sparse') : undefined;
}

function requestedChannel(
  uri: ChannelUri,
  identity: Identity,
  overrides: Parameters,
  isKept: (name: string) => boolean,
): string {
  const channel = ChannelUri.parse(strippedChannel(uri, { sparse: requestedSparse(uri, identity), ...overrides }));
  uri.forEachParameter((name, value) => {
    if (!isLocal(identity) && LOCAL_ONLY_PARAMETERS.includes(name)) {
      throw new ArchiveError(
        'UNAUTHORISED_ACTION',
        withFields`only a client of the archive's media driver may use this channel parameter: parameter=${name} channel=${uri}`,
      );
    }
    if (name !== 'sparse' && isKept(name) && !channel.containsKey(name)) {
      channel.put(name, value);
    }
  });
  return channel.toString();
}

function isLocal(identity: Identity): boolean {
  return identity.startsWith('local:');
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
