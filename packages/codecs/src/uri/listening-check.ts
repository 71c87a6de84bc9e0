// SPDX-License-Identifier: Apache-2.0
/** Keeps a server that stores data or accepts commands off the network, unless keys protect it. */
import { ConfigurationError, isLoopbackEndpoint, joinMessages, withFields } from '@aeron/core/internal';
import type { ChannelUri } from './channel-uri.ts';

export const CREATE_KEYS_ADVICE =
  'Create keys with `aeron-key new node0.key node1.key node2.key --cluster production --role member --peers peers.txt`, and those of applications with --role client. Give each process its key in aeron.security.key.file, and peers.txt in aeron.security.peers.file (for aeron-topics: --security-key-file and --security-peers-file)';

export interface ListeningPolicy {
  /** Whether the server's media driver has keys. */
  readonly hasKeys: boolean;
  readonly trustNetwork: boolean;
}

/**
 * Checks the channels on which a server listens. No host name but `localhost` counts as loopback, because the driver
 * resolves names itself, and their addresses can change. A channel without an endpoint listens on all addresses.
 *
 * @param server such as "an archive".
 * @throws ConfigurationError if an unauthenticated peer on another machine could reach a channel.
 */
export function checkListening(server: string, channels: readonly ChannelUri[], policy: ListeningPolicy): void {
  const exposed = channels.find(
    (uri) =>
      uri.isUdp && !isLoopbackEndpoint(uri.get('endpoint', '')) && (!policy.hasKeys || uri.get('security') === 'off'),
  );
  if (exposed !== undefined && !policy.trustNetwork) {
    throw new ConfigurationError(
      joinMessages([
        withFields`${server} must not listen beyond loopback without keys, because anyone who reaches it could read and delete its data: channel=${exposed.toString()}.`,
        `${policy.hasKeys ? 'Remove security=off' : CREATE_KEYS_ADVICE}.`,
        'Java and C peers cannot use keys. If you trust everyone on the network, set aeron.security.trust.network=true',
      ]),
    );
  }
}
