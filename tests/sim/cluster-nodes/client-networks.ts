// SPDX-License-Identifier: Apache-2.0
/** The networks that can lie between the clients and the members of a simulated cluster. */
import type { ClusterConnectOptions } from '@aeron/cluster';
import type { SimulatedCluster, SimulatedNode } from '@aeron/cluster/testing';
import { SimulatedRouter } from '@aeron/core/internal-testing';
import { VAULT } from './backup/backup-fixture.ts';

const NETWORKS = {
  open: {},
  firewall: { clientRouter: {} },
  nat: { clientRouter: { address: '198.51.100.1' } },
  /** The members' own addresses lead nowhere, and their ports have other numbers outside. */
  published: { clientRouter: { address: '198.51.100.1' }, publishedAt: '203.0.113.1' },
} as const;

export type NetworkKind = keyof typeof NETWORKS;
export const NETWORK_KINDS = Object.keys(NETWORKS) as NetworkKind[];

/** The name of the router in front of the members. */
export const FRONT = 'front';
const PORT_SHIFT = 10_000;
const INGRESS_OFFSET = 2;
/** Much less than real routers allow. */
const FLOW_TIMEOUT_NS = 3e9;

/** The options by which a client reaches these members, as `connect` derives them from `members`. */
export type Reach = (nodes: readonly SimulatedNode[]) => ClusterConnectOptions;

/** Gives the nodes the settings of `serve`, from their next start on. */
export function openReplyPorts({ nodes }: SimulatedCluster): void {
  for (const { address, properties } of nodes) {
    properties['aeron.cluster.reply.endpoint'] = address;
    properties['aeron.security.published.to.clients'] = 'true';
  }
}

/** Call it when all nodes were added. */
export function buildNetwork(cluster: SimulatedCluster, kind: NetworkKind): Reach {
  const { world, nodes } = cluster;
  const { clientRouter, publishedAt }: { clientRouter?: { address?: string }; publishedAt?: string } = NETWORKS[kind];
  const portOf = ({ address }: SimulatedNode): number => Number(address.split(':')[1]);
  openReplyPorts(cluster);
  if (clientRouter !== undefined) {
    const inside = [world.host('clients')];
    world.network.routers.push(new SimulatedRouter({ ...clientRouter, inside, timeoutNs: FLOW_TIMEOUT_NS }));
  }
  if (publishedAt !== undefined) {
    const sockets = nodes.flatMap((node) =>
      [0, INGRESS_OFFSET].map((offset) => ({ address: node.host.addresses[0] as string, port: portOf(node) + offset })),
    );
    const published = new Map(sockets.map((socket) => [socket.port + PORT_SHIFT, socket]));
    const inside = [...nodes.map(({ host }) => host), world.host(VAULT)];
    world.network.routers.push(new SimulatedRouter({ address: publishedAt, inside, published }));
    world.names.set(FRONT, [publishedAt]);
  }
  const endpoint = (node: SimulatedNode, offset: number): string =>
    publishedAt ? `${FRONT}:${portOf(node) + offset + PORT_SHIFT}` : `${node.host.name}:${portOf(node) + offset}`;
  return (members) => ({
    ingressEndpoints: members.map((node, index) => `${index}=${endpoint(node, INGRESS_OFFSET)}`).join(),
    replyEndpoints: members.map((node, index) => `${index}=${endpoint(node, 0)}`).join(),
  });
}

const THIRD_PARTY = '192.0.2.99';
/** What an address may get in addition, from the credit of paths and from handshakes. */
const SLACK_LENGTH = 8192;

/**
 * For a time, all that the clients send to the reply endpoints has the source address of a third party that never
 * responds. Their requests continue as before.
 *
 * @returns the bytes that the third party received.
 * @throws if that is more than three times what was forged.
 */
export async function forgeSources(cluster: SimulatedCluster, durationMs: number): Promise<number> {
  const { world, nodes } = cluster;
  const { network } = world;
  const clients = world.host('clients').addresses;
  let [forgedLength, aimedLength] = [0, 0];
  world.host('third-party', { addresses: [THIRD_PARTY] });
  const filter: (typeof network.filters)[number] = (datagram) => {
    const { sourceAddress, targetAddress, targetHost, targetPort, content } = datagram;
    aimedLength += targetAddress === THIRD_PARTY ? content.length : 0;
    const isForged =
      clients.includes(sourceAddress) && nodes.some(({ address }) => address === `${targetHost}:${targetPort}`);
    if (isForged) {
      forgedLength += content.length;
      network.inject({ ...datagram, sourceAddress: THIRD_PARTY });
    }
    return isForged;
  };
  network.filters.push(filter);
  await cluster.advance(durationMs);
  network.filters.splice(0, network.filters.length, ...network.filters.filter((each) => each !== filter));
  if (aimedLength > 3 * forgedLength + SLACK_LENGTH) {
    throw new Error(`a third party has got too much: aimedLength=${aimedLength} forgedLength=${forgedLength}`);
  }
  return aimedLength;
}
