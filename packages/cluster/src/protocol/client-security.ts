// SPDX-License-Identifier: Apache-2.0
/**
 * A driver with security keys admits only members to a channel, unless the channel specifies otherwise. In a cluster,
 * only ingress and egress also admit clients, and the consensus channel admits replicas. A driver without security keys
 * is not affected. See ADR 120.
 */
import type { Aeron } from '@aeron/client';
import { ChannelUri, hasTransportSecurity } from '@aeron/codecs/internal';

/** Caches for each Aeron client whether its driver has security keys. A driver gets its keys only at startup. */
const secureClients = new WeakMap<Aeron, boolean>();

export function isSecure(aeron: Aeron): boolean {
  const hasKeys = secureClients.get(aeron) ?? hasTransportSecurity(aeron.countersReader);
  secureClients.set(aeron, hasKeys);
  return hasKeys;
}

/** Adds the parameter `security` to a UDP channel that lacks it, if the driver has security keys. */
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
