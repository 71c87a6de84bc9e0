// SPDX-License-Identifier: Apache-2.0
/**
 * A cluster of one node, with the tools of both implementations. Each returns the exit code, a space, and the output.
 */
import { ClusterClient, type ClusterClientOptions, ClusterTool } from '@aeron/cluster';
import type { ClusterNodes } from '../../../support/cluster-nodes.ts';
import { JavaPeer } from '../../support/java-peer.ts';
import { CLUSTER_VERSION, type NodeKind, startMixedNodes, untilCaughtUp } from './java-nodes.ts';

export class ToolFixture implements AsyncDisposable {
  readonly nodes: ClusterNodes;
  readonly peer: JavaPeer;
  /** The cluster directory of the node. */
  readonly directory: string;

  private constructor(nodes: ClusterNodes, peer: JavaPeer) {
    this.nodes = nodes;
    this.peer = peer;
    this.directory = nodes.directory(0, 'cluster');
  }

  static async start(kind: NodeKind, properties: Readonly<Record<string, string>> = {}): Promise<ToolFixture> {
    return new ToolFixture(
      await startMixedNodes([kind], { properties }),
      await JavaPeer.start(CLUSTER_VERSION, 'ClusterPeer'),
    );
  }

  readonly ours = async (directory: string, command: string, ...args: string[]): Promise<string> => {
    const lines: string[] = [];
    const code = await new ClusterTool(directory, { timeoutNs: '60s', print: (line) => lines.push(line) }).run(
      command,
      ...args,
    );
    return `${code} ${lines.join('\n')}`.trim();
  };

  readonly java = async (directory: string, command: string, ...args: string[]): Promise<string> => {
    const [hex = ''] = await this.peer.call(
      'cluster-tool',
      this.nodes.directory(0, 'driver'),
      directory,
      command,
      ...args,
    );
    // Java Aeron fails with 255, and all our commands with 1 (docs/internals/testing.md#repository-checks).
    return Buffer.from(hex, 'hex')
      .toString()
      .trim()
      .replace(/^255\b/, '1');
  };

  async connect(options: ClusterClientOptions = {}): Promise<ClusterClient> {
    await untilCaughtUp(this.nodes);
    const { ingressEndpoints } = this.nodes;
    return ClusterClient.connect({
      aeronDirectoryName: this.nodes.directory(0, 'driver'),
      ingressEndpoints,
      ...options,
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.peer.stop();
    await this.nodes.close();
  }
}
