// SPDX-License-Identifier: Apache-2.0
import { ChannelUri } from '@aeron/codecs/internal';

/**
 * The channel for a subscription that must get every message, such as one to a log or a replay. Without these
 * parameters, `aeron.reliable.stream=false` fills lost data with padding, and `aeron.tether.subscriptions=false` drops
 * a slow reader. Existing channel parameters are kept.
 */
export function losslessChannel(channel: string): string {
  const uri = ChannelUri.parse(channel);
  for (const name of uri.isUdp ? ['reliable', 'tether'] : ['tether']) {
    uri.put(name, uri.get(name, 'true'));
  }
  return uri.toString();
}
