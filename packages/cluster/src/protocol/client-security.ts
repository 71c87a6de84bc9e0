// SPDX-License-Identifier: Apache-2.0
/**
 * A driver with keys admits only members to a channel, unless the channel says otherwise. In a cluster, only ingress
 * and egress also admit clients, and the consensus channel admits replicas. A driver without keys is not affected. See
 * ADR 120.
 */
import type { Aeron } from '@aeron/client';
import { ChannelUri, hasTransportSecurity } from '@aeron/codecs/internal';

/** A driver gets its keys only at its start, so the result can be cached. */
const secureClients = new WeakMap<Aeron, boolean>();

export function isSecure(aeron: Aeron): boolean {
  const known = secureClients.get(aeron) ?? hasTransportSecurity(aeron.countersReader);
  secureClients.set(aeron, known);
  return known;
}

/** Sets `security` in a UDP channel that has none, if the driver has keys. */
export function withSecurity(aeron: Aeron, channel: string, security: 'replicas' | 'clients' | 'replies'): string {
  if (!isSecure(aeron)) {
    return channel;
  }
  const uri = ChannelUri.parse(channel);
  if (uri.isUdp && !uri.containsKey('security')) {
    uri.put('security', security);
  }
  return uri.toString();
}
