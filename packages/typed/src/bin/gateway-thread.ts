// SPDX-License-Identifier: Apache-2.0
/** The worker thread in which `serve` runs the gateway. Only this thread loads the gateway's libraries. */
import { ConfigurationError, type ErrorHandler } from '@aeron/core';
import {
  ComponentLogger,
  nodePlatform,
  nodeThreadContext,
  preferArenas,
  serveServerThread,
} from '@aeron/core/internal';
import { listen } from '../gateway/listener/listen.ts';
import { Relay } from '../gateway/relay/relay.ts';
import { threadHost } from '../gateway/relay/time-slices.ts';
import type { GatewayData } from '../launcher/gateway-thread.ts';
import { GatewayUpstream } from '../launcher/gateway-upstream.ts';

void serveServerThread<GatewayData, never>(nodeThreadContext(), async ({ data, onError, log }) => {
  preferArenas();
  const host = threadHost(onError);
  const relay = new Relay(
    host,
    (listener) => new GatewayUpstream(host, listener, (signal) => connectAsMember(data, onError, signal)),
  );
  const listener = await listen(data.plan, relay, onError, new ComponentLogger('gateway', log.logger));
  if (data.plan.connectsAtStart) {
    relay.connect();
  }
  const closing = Promise.withResolvers<void>();
  const closed = closing.promise.then(() => listener.close()).then(() => relay.close());
  const close = (): Promise<void> => {
    closing.resolve();
    return closed;
  };
  return { server: { closed, close, closeNow: () => undefined }, info: listener.url };
});

/** Connects the gateway to the cluster through the local member's media driver, and so with that member's key. */
async function connectAsMember(
  { sources, encodedCredentials }: GatewayData,
  onError: ErrorHandler,
  signal: AbortSignal,
) {
  // Import lazily, which saves several MiB in a gateway that never connects.
  const { DriverShutdownError } = await import('@aeron/client/internal');
  const { ClusterClient } = await import('@aeron/cluster/client');
  const { formatIngressEndpoints, memberFromAddress, parseMemberAddresses, storedMembers } = await import(
    '@aeron/cluster/internal'
  );
  const { properties } = sources;
  const { memberId, self, members } = storedMembers(nodePlatform().files, properties['aeron.cluster.dir'] as string);
  return ClusterClient.connect({
    aeronDirectoryName: properties['aeron.dir'],
    properties,
    clientName: `gateway-${memberId}`,
    ingressEndpoints: formatIngressEndpoints(parseMemberAddresses(members)),
    egressChannel: `aeron:udp?endpoint=${memberFromAddress(0, self).ingressEndpoint.replace(/(?<=:)\d+$/, '0')}`,
    credentialsSupplier: encodedCredentials && { encodedCredentials: () => encodedCredentials, onChallenge },
    errorHandler: (error) => {
      // A driver shutdown is not reported here, because the member itself reports why its driver stopped.
      if (!(error instanceof DriverShutdownError)) {
        onError(error);
      }
    },
    signal,
  });
}

function onChallenge(): never {
  throw new ConfigurationError(
    'a gateway cannot respond to an authentication challenge. Make the authenticator accept members without a challenge',
  );
}
