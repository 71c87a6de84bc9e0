// SPDX-License-Identifier: Apache-2.0
/** The `mtu` of a channel that continues or replays a recording. */
import type { ChannelUri } from './channel-uri.ts';

/**
 * Call this before adding a recording's `mtu` to a channel. That value fixes the length of frames, but only an `mtu`
 * that the user chose limits datagrams.
 */
export function keepPathMtuDiscovery(uri: ChannelUri): ChannelUri {
  if (uri.isUdp && !uri.containsKey('mtu') && !uri.containsKey('pmtud')) {
    uri.put('pmtud', 'true');
  }
  return uri;
}
