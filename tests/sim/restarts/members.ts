// SPDX-License-Identifier: Apache-2.0
/** The members of a cluster as peers: their leader alone, or all of them. */
import { type ClusteredService, ClusterTool } from '@aeron/cluster';
import { FOLLOW_AFTER_TRANSFER_MS } from '@aeron/cluster/launcher/cluster-node';
import type { SimulatedNode } from '@aeron/cluster/testing';
import { SimulatedCluster } from '@aeron/cluster/testing/kit/simulated-cluster';
import { openReplyPorts } from '../cluster-nodes/client-networks.ts';
import type { Peer, Stage } from './program.ts';
import type { Cell } from './table.ts';

/** A client sees the same when the only member is away as when all three are, at a third of the cost. */
const memberCountOf = ({ peer, event }: Cell): number => (peer === 'leader' || event === 'upgrades' ? 3 : 1);

/** The options that `connect` of `@aeron/typed` derives from the addresses of the members. */
export const endpointsOf = (cell: Cell) => ({
  ingressEndpoints: ['0=node0:9002', '1=node1:9102', '2=node2:9202'].slice(0, memberCountOf(cell)).join(),
  replyEndpoints: ['0=node0:9000', '1=node1:9100', '2=node2:9200'].slice(0, memberCountOf(cell)).join(),
});

export class Members<Service extends ClusteredService> {
  readonly cluster: SimulatedCluster<Service>;
  readonly all: Peer;
  readonly leader: Peer;
  readonly #next: (() => Service) | undefined;

  /** @param next the service of the next version. */
  constructor(stage: Stage, service: () => Service, next?: () => Service) {
    const nodes = memberCountOf(stage.cell);
    this.cluster = new SimulatedCluster(stage.timeline, { service, nodes, observesServices: false });
    openReplyPorts(this.cluster);
    this.#next = next;
    this.all = this.#peerOf(() => this.cluster.nodes);
    // It is the member that leads when the event begins.
    let leader: SimulatedNode<Service> | undefined;
    this.leader = this.#peerOf(() => {
      leader ??= this.cluster.leader as SimulatedNode<Service>;
      return [leader];
    });
  }

  #peerOf(nodes: () => readonly SimulatedNode<Service>[]): Peer {
    const { cluster } = this;
    return {
      get hostNames() {
        return nodes().map(({ host }) => host.name);
      },
      get isReady() {
        return cluster.leader !== undefined && nodes().every(({ role }) => role !== undefined);
      },
      start: () => nodes().forEach((node) => void node.start()),
      stop: () => this.#stop(nodes()),
      kill: () => nodes().forEach((node) => void node.kill()),
      suspend() {
        nodes().forEach((node) => void node.pause());
        return () => nodes().forEach((node) => void node.resume());
      },
      upgrade: async () => {
        for (const node of nodes().toSorted((a, b) => Number(a.role === 'LEADER') - Number(b.role === 'LEADER'))) {
          await this.#stop([node]);
          cluster.deploy(node, { service: this.#next as () => Service });
          await cluster.until(() => node.isReady);
        }
      },
    };
  }

  /** As SIGTERM does, a leader hands over first if others remain. */
  async #stop(nodes: readonly SimulatedNode[]): Promise<void> {
    const [only] = nodes;
    if (nodes.length < this.cluster.nodes.length && only?.role === 'LEADER') {
      const platform = this.cluster.world.platform(only.host.name);
      await new ClusterTool('/data/cluster', { platform, print: () => undefined }).run('transfer-leadership');
      await this.cluster.advance(FOLLOW_AFTER_TRANSFER_MS);
    }
    await Promise.all(nodes.map((node) => node.stop()));
  }
}
