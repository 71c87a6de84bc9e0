// SPDX-License-Identifier: Apache-2.0
/** Fills in the defaults of the request channel and the response channel between client and archive. */
import { ChannelUri, IPC_MEDIA } from '@aeron/codecs/internal';
import { AeronError, ConfigurationError, isLoopbackEndpoint, joinMessages, withFields } from '@aeron/core/internal';
import type { ArchiveClientSettings } from './archive-client-settings.ts';

const EPHEMERAL_LOCALHOST_CHANNEL = 'aeron:udp?endpoint=localhost:0';

/** The default stream id of replays. */
export const DEFAULT_REPLAY_STREAM_ID = 40;

/** Channels for requests to an archive and for its responses. */
export interface ControlChannels {
  readonly request: string;
  readonly response: string;
}

/**
 * Adds the `term-length`, `mtu` and `sparse` parameters to each control channel that lacks them. Chooses a response
 * channel if none is set.
 *
 * @throws ConfigurationError if no response channel can be chosen; AeronError INVALID_URI.
 */
export function controlChannels(settings: ArchiveClientSettings): ControlChannels {
  const request = ChannelUri.parse(settings.controlRequestChannel);
  const response = ChannelUri.parse(settings.controlResponseChannel ?? chooseResponseChannel(request));
  if (!response.hasControlModeResponse) {
    // Removes any session id that the application copied from another client, because each client needs its own.
    request.remove('session-id');
    response.remove('session-id');
  }
  return { request: withDefaults(request, settings), response: withDefaults(response, settings) };
}

/** Throws if an application stream is an IPC stream of the archive, whose messages would mix with its own. */
export function checkNotControlStream(
  { channels, settings }: { readonly channels: ControlChannels; readonly settings: ArchiveClientSettings },
  channel: string,
  streamId: number,
): void {
  const { controlRequestStreamId, controlResponseStreamId } = settings;
  const isControlStream =
    (streamId === controlRequestStreamId && isIpc(channels.request)) ||
    ([controlResponseStreamId, DEFAULT_REPLAY_STREAM_ID].includes(streamId) && isIpc(channels.response));
  if (isControlStream && isIpc(channel)) {
    const text = withFields`the stream is reserved for archive control messages and replays, so use another stream id: channel=${channel} streamId=${streamId}`;
    throw new AeronError('INVALID_ARGUMENT', text);
  }
}

/** Returns the archive's endpoint if it is remote and no response channel is set; otherwise undefined. */
export function endpointWithoutResponseChannel(settings: ArchiveClientSettings): string | undefined {
  const endpoint = ChannelUri.parse(settings.controlRequestChannel).get('endpoint');
  return settings.controlResponseChannel === undefined && !isLoopbackEndpoint(endpoint ?? '') ? endpoint : undefined;
}

function isIpc(channel: string): boolean {
  return ChannelUri.parse(channel).isIpc;
}

function chooseResponseChannel(request: ChannelUri): string {
  if (request.isIpc) {
    return `aeron:${IPC_MEDIA}`;
  }
  if (isLoopbackEndpoint(request.get('endpoint') ?? '')) {
    return EPHEMERAL_LOCALHOST_CHANNEL;
  }
  throw new ConfigurationError(
    joinMessages([
      withFields`controlResponseChannel is not set: the archive needs an address of this machine to send responses to: controlRequestChannel=${request};`,
      'set controlResponseChannel to aeron:udp?endpoint=<address>:0 with an address that the archive can reach',
    ]),
  );
}

function withDefaults(uri: ChannelUri, settings: ArchiveClientSettings): string {
  const { controlTermBufferLength, controlTermBufferSparse, controlMtuLength } = settings;
  putIfAbsent(uri, 'term-length', controlTermBufferLength);
  putIfAbsent(uri, 'mtu', controlMtuLength);
  putIfAbsent(uri, 'sparse', controlTermBufferSparse);
  return uri.toString();
}

function putIfAbsent(uri: ChannelUri, key: string, value: number | boolean | undefined): void {
  if (value !== undefined && !uri.containsKey(key)) {
    uri.put(key, String(value));
  }
}
