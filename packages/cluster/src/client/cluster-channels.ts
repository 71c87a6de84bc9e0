// SPDX-License-Identifier: Apache-2.0
/** Validates the channels between a client and a cluster, and fills in their defaults. */
import { ChannelUri, connectionAdvice, IPC_MEDIA, secondAddressAdvice } from '@aeron/codecs/internal';
import {
  ConfigurationError,
  isLoopbackEndpoint,
  joinMessages,
  type MessageText,
  type Platform,
  withFields,
} from '@aeron/core/internal';
import type { ClusterClientSettings } from './cluster-client-settings.ts';
import { type IngressEndpoints, parseEndpoints } from './ingress-endpoints.ts';

const DEFAULT_UDP_EGRESS_CHANNEL = 'aeron:udp?endpoint=localhost:0';
/** The default egress stream id of Java Aeron. */
const DEFAULT_EGRESS_STREAM_ID = 102;

/** The channels between client and cluster. */
export interface ClusterChannels {
  readonly ingress: string;
  readonly egress: string;
  /** The configured stream id, or else the id that was chosen for this client. */
  readonly egressStreamId: number;
  /** The ingress endpoints of the members. Undefined if the client connects with only the `ingress` channel. */
  readonly endpoints: IngressEndpoints | undefined;
  /** Each member's reply endpoint, by its ingress endpoint. Empty if `replyEndpoints` is not configured. */
  readonly replyEndpoints: ReadonlyMap<string, string>;
}

/** @throws ConfigurationError if the settings keep client and cluster from connecting; AeronError INVALID_URI. */
export function clusterChannels(settings: ClusterClientSettings, { host }: Platform): ClusterChannels {
  const { ingressEndpoints, ingressChannel } = settings;
  const ingress = ChannelUri.parse(ingressChannel);
  const endpoints = ingressEndpoints === undefined ? undefined : parseEndpoints(ingressEndpoints);
  if (ingress.isIpc && endpoints !== undefined) {
    throw new ConfigurationError(
      withFields`ingressEndpoints requires UDP, but ingressChannel is IPC: ingressChannel=${ingress}; omit ingressEndpoints`,
    );
  }
  if (ingress.isUdp && endpoints === undefined && !ingress.containsKey('endpoint')) {
    throw new ConfigurationError(
      'ingressEndpoints is not set, so the client cannot locate the cluster. Set it to a list such as 0=host:port,1=host:port',
    );
  }
  const ingressAddresses = endpoints === undefined ? [ingress.get('endpoint', '')] : [...endpoints.values()];
  const egress = egressChannel(settings.egressChannel, ingress, ingressAddresses);
  const hasEphemeralPort = ChannelUri.parse(egress).get('endpoint')?.endsWith(':0') === true;
  const replyEndpoints = replyEndpointsOf(settings, endpoints);
  if (replyEndpoints.size > 0 && !hasEphemeralPort) {
    throw new ConfigurationError(
      withFields`replyEndpoints requires a UDP egress channel with port 0: egressChannel=${egress}`,
    );
  }
  // With reply endpoints, the client's address may not be unique. The client listens on all interfaces, so it may
  // receive messages that are meant for a client with the same private address in another network.
  const hasUniqueAddress = hasEphemeralPort && replyEndpoints.size === 0;
  // On a shared stream, a client that stops reading would block the responses to all others. So a client that may share
  // its address picks a random stream id. The id is at least 2^30, to avoid the low ids that applications use.
  const { egressStreamId = hasUniqueAddress ? DEFAULT_EGRESS_STREAM_ID : 2 ** 30 + (host.randomInt32() >>> 2) } =
    settings;
  return { ingress: ingressChannel, egress, egressStreamId, endpoints, replyEndpoints };
}

function replyEndpointsOf(settings: ClusterClientSettings, endpoints?: IngressEndpoints): Map<string, string> {
  const pairs = Array.from(parseEndpoints(settings.replyEndpoints ?? ''), ([memberId, reply]) => {
    const ingress = endpoints?.get(memberId);
    if (ingress === undefined) {
      const details = withFields`memberId=${memberId} ingressEndpoints=${settings.ingressEndpoints}`;
      throw new ConfigurationError(
        withFields`replyEndpoints has a member that is missing from ingressEndpoints: ${details}`,
      );
    }
    return [ingress, reply] as const;
  });
  return new Map(pairs);
}

function egressChannel(
  configured: string | undefined,
  ingress: ChannelUri,
  ingressAddresses: readonly string[],
): string {
  const remoteEndpoint = ingress.isUdp ? ingressAddresses.find((endpoint) => !isLoopbackEndpoint(endpoint)) : undefined;
  if (configured === undefined && remoteEndpoint !== undefined) {
    throw new ConfigurationError(
      joinMessages([
        withFields`egressChannel is not set: the cluster needs an address of this machine to send responses to: member=${remoteEndpoint};`,
        'set egressChannel to aeron:udp?endpoint=<address>:0 with an address that every member can reach',
      ]),
    );
  }
  const uri = ChannelUri.parse(configured ?? (ingress.isIpc ? `aeron:${IPC_MEDIA}` : DEFAULT_UDP_EGRESS_CHANNEL));
  if (uri.isUdp) {
    uri.put('rejoin', 'false'); // a stream that rejoins after a gap would hide the loss of messages
  }
  return uri.toString();
}

/**
 * Returns advice for the connect timeout message. One possible cause of the timeout is that the egress address is a
 * loopback address, but the members are remote. That combination is not rejected at startup, because a member's host
 * name may resolve to this machine.
 */
export function channelAdvice({ ingress, egress, endpoints, replyEndpoints }: ClusterChannels): MessageText {
  if (ChannelUri.parse(ingress).isIpc) {
    return "; IPC ingress requires aeron.cluster.ingress.ipc.allowed=true on the members, and works only for clients that use the leader's media driver";
  }
  if (endpoints === undefined) {
    return connectionAdvice(ingress);
  }
  const firstAdvice = [...endpoints.values()].map(secondAddressAdvice).find((each) => each !== undefined);
  const addressAdvice = firstAdvice === undefined ? '' : `. ${firstAdvice}`;
  if (replyEndpoints.size > 0) {
    return withFields`; behind NAT or a firewall, UDP must also be allowed to replyEndpoints=${[...replyEndpoints.values()]}${addressAdvice}`;
  }
  if (!isLoopbackEndpoint(ChannelUri.parse(egress).get('endpoint', ''))) {
    return addressAdvice;
  }
  return [...endpoints.values()].every(isLoopbackEndpoint)
    ? "; members in containers cannot reach this client's loopback address, so set replyEndpoints"
    : '; egressChannel is a loopback address, which members on other machines cannot reach';
}

/** The egress channel to send to the members. It omits `so-rcvbuf` and `rcv-wnd`, which apply only to the client. */
export function responseChannelOf(egress: string): string {
  const uri = ChannelUri.parse(egress);
  uri.remove('so-rcvbuf');
  uri.remove('rcv-wnd');
  return uri.toString();
}
