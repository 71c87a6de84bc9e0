// SPDX-License-Identifier: Apache-2.0
/** A cluster of the reference's nodes in one Java process, on directories and ports of its own. */

import { rmSync } from 'node:fs';
import { freePort } from '../../../support/ports.ts';
import { freshDirectory } from '../../support/driver-directories.ts';
import { ReferencePeer } from '../../support/reference-peer.ts';
import { REFERENCE_VERSION } from '../../support/reference-versions.ts';

export const CLUSTER_VERSION = REFERENCE_VERSION;
const ENDPOINTS_PER_MEMBER = 5;
const DEFAULT_SETTINGS = {
  'aeron.cluster.session.timeout': '10s',
  'aeron.cluster.leader.heartbeat.timeout': '2s',
  'aeron.cluster.startup.canvass.timeout': '4s',
  'aeron.cluster.max.sessions': '20',
  'aeron.archive.segment.file.length': '262144',
} as const;

export interface ReferenceNode {
  readonly memberId: number;
  readonly aeronDirectory: string;
  /** Has the folders `archive` and `cluster`. */
  readonly directory: string;
}

export interface ReferenceClusterOptions {
  readonly memberCount?: number;
  /** Whether the nodes run the reference's echo service, which answers `number:text`. Default true. */
  readonly hasService?: boolean;
  readonly settings?: Readonly<Record<string, string>>;
}

export class ReferenceCluster {
  readonly peer: ReferencePeer;
  readonly nodes: readonly ReferenceNode[];
  readonly ingressEndpoints: string;
  readonly #members: string;
  readonly #options: ReferenceClusterOptions;

  private constructor(
    peer: ReferencePeer,
    endpoints: readonly (readonly string[])[],
    options: ReferenceClusterOptions,
  ) {
    this.peer = peer;
    this.#options = options;
    this.#members = endpoints.map((own, memberId) => [memberId, ...own].join(',')).join('|');
    this.ingressEndpoints = endpoints.map(([ingress], memberId) => `${memberId}=${ingress}`).join(',');
    this.nodes = endpoints.map((_, memberId) => ({
      memberId,
      aeronDirectory: freshDirectory(),
      directory: freshDirectory(),
    }));
  }

  /** Starts all nodes. They may not have a leader yet. */
  static async start(options: ReferenceClusterOptions = {}): Promise<ReferenceCluster> {
    const endpoints: string[][] = [];
    for (let memberId = 0; memberId < (options.memberCount ?? 1); memberId++) {
      const own: string[] = [];
      while (own.length < ENDPOINTS_PER_MEMBER) {
        own.push(`localhost:${await freePort()}`);
      }
      endpoints.push(own);
    }
    const cluster = new ReferenceCluster(await ReferencePeer.start(CLUSTER_VERSION, 'ClusterPeer'), endpoints, options);
    for (const node of cluster.nodes) {
      await cluster.startNode(node);
    }
    return cluster;
  }

  /** Starts a node, also one that was stopped before. */
  async startNode({ memberId, aeronDirectory, directory }: ReferenceNode): Promise<void> {
    const { hasService = true, settings } = this.#options;
    const properties = Object.entries({ ...DEFAULT_SETTINGS, ...settings }).map(([name, value]) => `${name}=${value}`);
    await this.peer.call(
      'node',
      String(memberId),
      aeronDirectory,
      directory,
      memberId,
      this.#members,
      hasService ? 1 : 0,
      ...properties,
    );
  }

  async stopNode({ memberId }: ReferenceNode): Promise<void> {
    await this.peer.call('stop-node', String(memberId));
  }

  /** What a node says about itself, such as `role` or `commit-position`. */
  async ask(node: ReferenceNode, what: string, ...more: string[]): Promise<string> {
    const [answer = ''] = await this.peer.call(what, String(node.memberId), ...more);
    return answer;
  }

  /** Everything that the nodes have reported. */
  async errors(): Promise<string> {
    return (await this.peer.call('errors'))[0] ?? '';
  }

  async close(): Promise<void> {
    await this.peer.stop();
    for (const { directory, aeronDirectory } of this.nodes) {
      rmSync(directory, { recursive: true, force: true });
      rmSync(aeronDirectory, { recursive: true, force: true });
    }
  }
}
