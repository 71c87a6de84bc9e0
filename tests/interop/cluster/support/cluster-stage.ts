// SPDX-License-Identifier: Apache-2.0
/**
 * A cluster of nodes in processes of their own, each of either implementation. Our nodes run the program aeron-cluster as it ships; with `parts` they leave
 * their service to the reference.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Child } from '../../../support/child.ts';
import { DriverView } from '../../../support/driver-view.ts';
import { freePort } from '../../../support/ports.ts';
import { until } from '../../../support/until.ts';
import { freshDirectory } from '../../support/driver-directories.ts';
import { ReferencePeer } from '../../support/reference-peer.ts';
import { CLUSTER_VERSION } from './reference-cluster.ts';

const program = fileURLToPath(new URL('../../../../packages/cluster/dist/bin/aeron-cluster.js', import.meta.url));
const countingService = fileURLToPath(new URL('../programs/counting-service.mjs', import.meta.url));
const ENDPOINTS_PER_MEMBER = 5;

/** Who runs consensus module and service of a node. */
export type NodeKind = 'ours' | 'reference' | 'our module, reference service' | 'reference module, our service';

/** Type ids, which are the same in both implementations. */
const COUNTERS = { role: 201, commitPosition: 203, snapshotCount: 205, electionState: 207 } as const;
const LEADER = 2;
const NO_ELECTION = 17;
const MARK_FILES = ['archive/archive-mark.dat', 'cluster/cluster-mark.dat', 'cluster/cluster-mark-service-0.dat'];

const SETTINGS = {
  'aeron.cluster.leader.heartbeat.timeout': '5s',
  'aeron.cluster.startup.canvass.timeout': '10s',
  'aeron.cluster.session.timeout': '30s',
  'aeron.archive.segment.file.length': '4194304',
  'aeron.term.buffer.sparse.file': 'true',
  'aeron.cluster.authorisation.service.supplier': 'ALLOW_ALL',
} as const;

export interface StageNode {
  readonly memberId: number;
  readonly aeronDirectory: string;
  readonly directory: string;
  /** Undefined while the node is down. */
  kind: NodeKind | undefined;
  own: Child | undefined;
  peer: ReferencePeer | undefined;
}

export class ClusterStage {
  readonly ingressEndpoints: string;
  readonly nodes: readonly StageNode[];
  readonly #members: string;
  readonly #service: string;
  readonly #settings: Readonly<Record<string, string>>;

  private constructor(
    endpoints: readonly (readonly string[])[],
    settings: Readonly<Record<string, string>>,
    service: string,
  ) {
    this.#service = service;
    this.#settings = { ...SETTINGS, ...settings };
    this.#members = endpoints.map((own, memberId) => [memberId, ...own].join()).join('|');
    this.ingressEndpoints = endpoints.map(([ingress], memberId) => `${memberId}=${ingress}`).join();
    this.nodes = endpoints.map((_, memberId) => ({
      memberId,
      aeronDirectory: freshDirectory(),
      directory: freshDirectory(),
      kind: undefined,
      own: undefined,
      peer: undefined,
    }));
  }

  /** Starts all nodes. They may not have a leader yet. */
  static async start(
    kinds: readonly NodeKind[],
    settings: Readonly<Record<string, string>> = {},
    service = countingService,
  ): Promise<ClusterStage> {
    const endpoints: string[][] = [];
    for (const _ of kinds) {
      const own: string[] = [];
      while (own.length < ENDPOINTS_PER_MEMBER) {
        own.push(`localhost:${await freePort()}`);
      }
      endpoints.push(own);
    }
    const stage = new ClusterStage(endpoints, settings, service);
    const starts = await Promise.allSettled(
      stage.nodes.map((node) => stage.startNode(node, kinds[node.memberId] ?? 'ours')),
    );
    const failed = starts.find((start) => start.status === 'rejected');
    if (failed !== undefined) {
      await stage.close();
      throw failed.reason;
    }
    return stage;
  }

  /** Starts a node, also one that was killed. It need not be of the same kind as before. */
  async startNode(node: StageNode, kind: NodeKind): Promise<void> {
    const { memberId, aeronDirectory, directory } = node;
    node.kind = kind;
    if (kind !== 'ours') {
      node.peer = await ReferencePeer.start(CLUSTER_VERSION, 'ClusterPeer');
    }
    if (kind === 'reference' || kind === 'reference module, our service') {
      const settings = Object.entries(this.#settings).map(([name, value]) => `${name}=${value}`);
      await node.peer?.call(
        'node',
        'node',
        aeronDirectory,
        directory,
        memberId,
        this.#members,
        kind === 'reference' ? 1 : 0,
        ...settings,
      );
    }
    if (kind === 'reference') {
      return;
    }
    const properties = {
      ...this.#settings,
      'aeron.dir': aeronDirectory,
      'aeron.dir.delete.on.start': 'true',
      'aeron.archive.dir': join(directory, 'archive'),
      'aeron.cluster.dir': join(directory, 'cluster'),
      'aeron.cluster.members': this.#members,
      'aeron.cluster.member.id': String(memberId),
      'aeron.cluster.log.channel': 'aeron:udp?term-length=256k',
    };
    const defines = Object.entries(properties).flatMap(([name, value]) => ['-D', `${name}=${value}`]);
    const parts = {
      ours: [this.#service],
      'our module, reference service': ['--parts', 'driver,archive,module'],
      'reference module, our service': [this.#service, '--parts', 'service'],
    }[kind];
    const own = new Child(program, ['node', ...parts, ...defines]);
    node.own = own;
    await until(
      () => own.stdout.includes('node is running'),
      () => `node ${memberId} starts: ${own.stdout}${own.stderr}`,
    );
    if (kind === 'our module, reference service') {
      await node.peer?.call('service', 'service', aeronDirectory, directory);
    }
  }

  /** A counter of a running node. */
  counter({ aeronDirectory }: StageNode, name: keyof typeof COUNTERS): number | undefined {
    const view = DriverView.open(aeronDirectory);
    try {
      return view.counters().find(({ typeId }) => typeId === COUNTERS[name])?.value;
    } finally {
      view.close();
    }
  }

  /** Waits until all running nodes have finished their election and have committed the same log. @returns the leader. */
  level(): Promise<StageNode> {
    const running = this.nodes.filter(({ kind }) => kind !== undefined);
    const all = (name: keyof typeof COUNTERS) => running.map((node) => this.counter(node, name));
    return until(
      () =>
        all('electionState').every((state) => state === NO_ELECTION) &&
        new Set(all('commitPosition')).size === 1 &&
        running[all('role').indexOf(LEADER)],
      () =>
        `level nodes: kinds=${running.map(({ kind }) => kind)} states=${all('electionState')} positions=${all('commitPosition')} ${running.map(({ own }) => own?.stderr)}`,
    );
  }

  /** Ends a node in order. */
  async stop(node: StageNode): Promise<void> {
    node.own?.signal('SIGTERM');
    await node.own?.ended;
    await node.peer?.stop();
    node.kind = undefined;
    node.own = undefined;
    node.peer = undefined;
  }

  /** Ends a node without a word. */
  async kill(node: StageNode): Promise<void> {
    await node.own?.kill();
    await node.peer?.kill();
    // The reference would take them for those of a running node for ten seconds, and refuse to start.
    for (const file of MARK_FILES) {
      rmSync(join(node.directory, file), { force: true });
    }
    node.kind = undefined;
    node.own = undefined;
    node.peer = undefined;
  }

  async close(): Promise<void> {
    for (const node of this.nodes) {
      await this.kill(node);
      rmSync(node.directory, { recursive: true, force: true });
      rmSync(node.aeronDirectory, { recursive: true, force: true });
    }
  }
}
