// SPDX-License-Identifier: Apache-2.0
import { ChannelUri } from '@aeron/codecs/internal';

/** Makes a channel lossless by defaulting `reliable` and `tether` to true, whatever the driver's defaults are. */
export function losslessChannel(channel: string): string {
  const uri = ChannelUri.parse(channel);
  for (const name of uri.isUdp ? ['reliable', 'tether'] : ['tether']) {
    uri.put(name, uri.get(name, 'true'));
  }
  return uri.toString();
}
