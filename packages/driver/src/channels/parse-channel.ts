// SPDX-License-Identifier: Apache-2.0
/** Parses the channel of a client command, without side effects. */

import { ChannelUri } from '@aeron/codecs/internal';
import { withFields } from '@aeron/core/internal';
import { throwInvalidUri } from './control-protocol-error.ts';

/** Parses a channel URI. @throws AeronError INVALID_URI if it is malformed or has a different media type. */
export function parseChannel(channel: string, media: 'ipc' | 'udp'): ChannelUri {
  const uri = ChannelUri.parse(channel);
  return uri.media === media
    ? uri
    : throwInvalidUri(channel, withFields`unsupported media=${uri.media}, must be ${media}`);
}
