// SPDX-License-Identifier: Apache-2.0
/** Channels that can have several receivers: multicast and multi-destination-cast. */
import type { ChannelUri } from './channel-uri.ts';

const MULTICAST_ENDPOINT = /^(?:(?:22[4-9]|23\d)\.\d+\.\d+\.\d+:\d+$|\[ff)/i;

export function isMulticastGroup(endpoint: string): boolean {
  return MULTICAST_ENDPOINT.test(endpoint);
}

/**
 * Lets the fastest receiver set the pace of a publication, unless the channel has its own `fc`. For protocols whose
 * slow receivers catch up by other means, and so must not delay the others.
 */
export function preferFastestReceiver(uri: ChannelUri): ChannelUri {
  const mode = uri.get('control-mode');
  const isGroup = mode === 'manual' || mode === 'dynamic' || isMulticastGroup(uri.get('endpoint', ''));
  if (uri.isUdp && isGroup && !uri.containsKey('fc')) {
    uri.put('fc', 'max');
  }
  return uri;
}
