// SPDX-License-Identifier: Apache-2.0
/** Derives the streams of subjects from one channel. A subscriber sends its patterns as a requester would. */
import { ChannelUri, isMulticastGroup, uriParameter } from '@aeron/codecs/internal';
import { ConfigurationError } from '@aeron/core';
import { checkArgument, Expect, type MessageText, withFields } from '@aeron/core/internal';
import type { RequestChannels } from '../requests/request-channels.ts';

const DEFAULT_TERM_LENGTH = 16 * 1024 * 1024;
const MAX_PORT = 65_535;
/** These parameters apply in both directions. */
const PATH_PARAMETERS = ['alias', 'mtu', 'pmtud', 'security', 'so-tos', 'sparse'];
/** These apply to the messages. The remaining parameters would break the order or the connection. */
const MESSAGE_PARAMETERS = [
  'cc',
  'control',
  'nak-delay',
  'rcv-backlog',
  'rcv-wnd',
  'so-rcvbuf',
  'so-sndbuf',
  'term-length',
];
const PATTERN_PARAMETERS = ['endpoint', 'peer-images'];
const PARAMETERS = [...PATH_PARAMETERS, ...MESSAGE_PARAMETERS, ...PATTERN_PARAMETERS];

export interface SubjectChannels {
  readonly streams: Required<RequestChannels>;
  readonly isIpc: boolean;
  /** Equal for two channels of the same publisher. */
  readonly address: string;
  /** The second address of a UDP publisher, from which it sends the messages. */
  readonly controlAddress: string | undefined;
  readonly termLength: number;
  /** Names the stream in errors. */
  readonly details: MessageText;
}

/** @throws ConfigurationError; AeronError INVALID_URI, INVALID_ARGUMENT. */
export function subjectChannels(channel: string, streamId: number): SubjectChannels {
  checkArgument('channel', channel, Expect.text);
  checkArgument('streamId', streamId, Expect.int32);
  const uri = ChannelUri.parse(channel);
  const details = withFields`channel=${channel} streamId=${streamId}`;
  const patterns = ChannelUri.parse(`aeron:${uri.media}?term-length=64k`);
  const messages = ChannelUri.parse(`aeron:${uri.media}?term-length=${DEFAULT_TERM_LENGTH}`);
  if (uri.isSpy) {
    throw new ConfigurationError(withFields`subjects cannot use a spy channel: ${details}`);
  }
  uri.forEachParameter((name, value) => {
    if (!PARAMETERS.includes(name)) {
      throw new ConfigurationError(withFields`subjects do not support a channel parameter: name=${name} ${details}`);
    }
    if (!MESSAGE_PARAMETERS.includes(name)) {
      patterns.put(name, value);
    }
    if (!PATTERN_PARAMETERS.includes(name)) {
      messages.put(name, value);
    }
  });
  if (uri.isUdp) {
    const endpoint = uri.get('endpoint') ?? '';
    const [, host, port = '0'] = /^(.+):(\d+)$/.exec(endpoint) ?? [];
    if (!(Number(port) > 0 && Number(port) < MAX_PORT) || isMulticastGroup(endpoint)) {
      throw new ConfigurationError(
        withFields`subjects over UDP need the publisher's host and a port from 1 to 65534, such as aeron:udp?endpoint=localhost:40456: ${details}`,
      );
    }
    messages.put('control', uri.get('control') ?? `${host}:${Number(port) + 1}`);
  }
  return {
    streams: {
      requestChannel: patterns.toString(),
      // Over IPC, the two directions need different stream ids.
      requestStreamId: ~streamId,
      responseChannel: messages.toString(),
      responseStreamId: streamId,
    },
    isIpc: uri.isIpc,
    address: (uri.get('endpoint') ?? '').toLowerCase().replace('localhost:', '127.0.0.1:'),
    controlAddress: messages.get('control'),
    termLength: uriParameter(messages, 'termLength') ?? DEFAULT_TERM_LENGTH,
    details,
  };
}
