// SPDX-License-Identifier: Apache-2.0
/** A cluster of one node, with the tools of both implementations. Each returns the exit code, a space, and the output. */
import { join } from 'node:path';
import { ClusterClient, type ClusterClientOptions, ClusterTool } from '@aeron/cluster';
import { ReferencePeer } from '../../support/reference-peer.ts';
import { ClusterStage, type NodeKind, type StageNode } from './cluster-stage.ts';
import { CLUSTER_VERSION } from './reference-cluster.ts';

export class ToolStage implements AsyncDisposable {
  readonly cluster: ClusterStage;
  readonly peer: ReferencePeer;
  readonly node: StageNode;
  /** The cluster directory of the node. */
  readonly directory: string;

  private constructor(cluster: ClusterStage, peer: ReferencePeer) {
    this.cluster = cluster;
    this.peer = peer;
    this.node = cluster.nodes[0] as StageNode;
    this.directory = join(this.node.directory, 'cluster');
  }

  static async start(kind: NodeKind, settings: Readonly<Record<string, string>> = {}): Promise<ToolStage> {
    return new ToolStage(
      await ClusterStage.start([kind], settings),
      await ReferencePeer.start(CLUSTER_VERSION, 'ClusterPeer'),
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

  readonly reference = async (directory: string, command: string, ...args: string[]): Promise<string> => {
    const [hex = ''] = await this.peer.call('cluster-tool', this.node.aeronDirectory, directory, command, ...args);
    return Buffer.from(hex, 'hex').toString().trim();
  };

  async connect(options: ClusterClientOptions = {}): Promise<ClusterClient> {
    await this.cluster.level();
    const { ingressEndpoints } = this.cluster;
    return ClusterClient.connect({
      aeronDirectoryName: this.node.aeronDirectory,
      ingressEndpoints,
      messageTimeoutNs: '60s',
      ...options,
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.peer.stop();
    await this.cluster.close();
  }
}
