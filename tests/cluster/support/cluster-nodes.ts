// SPDX-License-Identifier: Apache-2.0
/** The nodes of a cluster, each one a process of the program aeron-cluster with all its parts. */
import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ClusterClient, type ClusterClientOptions } from '@aeron/cluster';
import { Child, type Ended } from '../../support/child.ts';
import { servingPid } from '../../support/driver-view.ts';
import { freePort } from '../../support/ports.ts';
import { until } from '../../support/until.ts';
import { type MemberStatus, memberStatus, readCounters } from './member-status.ts';

const PROGRAM = fileURLToPath(new URL('../../../packages/cluster/dist/bin/aeron-cluster.js', import.meta.url));
const AERONMD = fileURLToPath(new URL('../../../packages/driver/dist/bin/aeronmd.js', import.meta.url));
const SERVICE = fileURLToPath(new URL('../../system/programs/ledger-service.mjs', import.meta.url));
const SHARED_MEMORY = '/dev/shm';
const ENDPOINTS_PER_MEMBER = 5;
/** Only ends a test that hangs. */
const LIMIT_MS = 120_000;
const REPORTED_LINES = 40;

/** Time-outs are longer than any pause of a busy machine. */
const DRIVER_SETTINGS = {
  'aeron.term.buffer.sparse.file': 'true',
  'aeron.client.liveness.timeout': '60s',
  'aeron.publication.unblock.timeout': '70s',
  'aeron.driver.timeout': '60000',
  'aeron.dir.delete.on.start': 'true',
} as const;

const SETTINGS = {
  ...DRIVER_SETTINGS,
  'aeron.cluster.leader.heartbeat.timeout': '3s',
  'aeron.cluster.startup.canvass.timeout': '10s',
  'aeron.cluster.session.timeout': '60s',
  'aeron.cluster.log.channel': 'aeron:udp?term-length=256k',
  'aeron.cluster.authorisation.service.supplier': 'ALLOW_ALL',
  'aeron.archive.segment.file.length': '1048576',
} as const;

type Properties = Readonly<Record<string, string>>;

export interface ClusterNodesOptions {
  /** Default: 3. */
  readonly count?: number;
  /** Path of the service's module. Default: the ledger, which `LedgerClient` checks. */
  readonly service?: string;
  /** For all members. They replace the settings above. */
  readonly properties?: Properties;
  readonly environment?: Properties;
  /** Where the files go. Default: shared memory. */
  readonly parentFolder?: string;
}

export class ClusterNodes implements AsyncDisposable {
  readonly memberIds: readonly number[];
  readonly ingressEndpoints: string;
  /** The value of `aeron.cluster.members`. */
  readonly members: string;
  /** For each member: ingress, consensus, log, catch-up, archive. */
  readonly endpoints: readonly (readonly string[])[];
  /** Contains everything that the processes write. */
  readonly folder: string;
  /** Where the services write their ledgers. */
  readonly ledgerFolder: string;
  readonly #options: ClusterNodesOptions;
  readonly #nodes = new Map<number, Child>();
  readonly #children: Child[] = [];
  readonly #clients: ClusterClient[] = [];
  #clientDriver: Promise<string> | undefined;

  private constructor(endpoints: readonly (readonly string[])[], options: ClusterNodesOptions) {
    const { parentFolder = existsSync(SHARED_MEMORY) ? SHARED_MEMORY : tmpdir() } = options;
    this.#options = options;
    this.endpoints = endpoints;
    this.memberIds = endpoints.map((_, memberId) => memberId);
    this.members = endpoints.map((own, memberId) => [memberId, ...own].join()).join('|');
    this.ingressEndpoints = endpoints.map(([ingress], memberId) => `${memberId}=${ingress}`).join();
    this.folder = mkdtempSync(join(parentFolder, 'aeron-cluster-test-'));
    this.ledgerFolder = join(this.folder, 'ledgers');
    mkdirSync(this.ledgerFolder);
  }

  /** Chooses ports and directories, and starts nothing. */
  static async plan(options: ClusterNodesOptions = {}): Promise<ClusterNodes> {
    const endpoints = Array.from({ length: options.count ?? 3 }, (): string[] => []);
    for (const own of endpoints) {
      while (own.length < ENDPOINTS_PER_MEMBER) {
        own.push(`localhost:${await freePort()}`);
      }
    }
    return new ClusterNodes(endpoints, options);
  }

  /** Starts all nodes. They may not have a leader yet. */
  static async start(options: ClusterNodesOptions = {}): Promise<ClusterNodes> {
    const nodes = await ClusterNodes.plan(options);
    try {
      await nodes.startAll();
      return nodes;
    } catch (error) {
      await nodes.close();
      throw error;
    }
  }

  directory(memberId: number, part: 'driver' | 'archive' | 'cluster'): string {
    return join(this.folder, `node${memberId}`, part);
  }

  /** Starts the nodes that do not run. */
  async startAll(): Promise<void> {
    await Promise.all(this.memberIds.filter((id) => !this.#nodes.has(id)).map((id) => this.startNode(id)));
  }

  /** Starts a node on what it has left behind. */
  async startNode(memberId: number, properties: Properties = {}, args: readonly string[] = []): Promise<void> {
    const node = this.spawn(memberId, properties, args);
    this.#nodes.set(memberId, node);
    await this.until(() => node.stdout.includes('node is running'), `node ${memberId} starts`);
  }

  /** Runs `aeron-cluster node` with the settings of a member. Nobody watches the process, but `close` kills it. */
  spawn(memberId: number, properties: Properties = {}, args: readonly string[] = []): Child {
    const defines = Object.entries({
      ...SETTINGS,
      'aeron.dir': this.directory(memberId, 'driver'),
      'aeron.archive.dir': this.directory(memberId, 'archive'),
      'aeron.cluster.dir': this.directory(memberId, 'cluster'),
      'aeron.cluster.members': this.members,
      'aeron.cluster.member.id': String(memberId),
      ...this.#options.properties,
      ...properties,
    }).map(([name, value]) => `-D${name}=${value}`);
    return this.#spawn(PROGRAM, ['node', this.#options.service ?? SERVICE, ...defines, ...args]);
  }

  /** The process of a node, for its output or for signals. */
  node(memberId: number): Child {
    const node = this.#nodes.get(memberId);
    if (node === undefined) {
      throw new Error(`node ${memberId} does not run`);
    }
    return node;
  }

  /** Announces that a node will end, so that this is no failure. @returns its end. */
  expectEnd(memberId: number): Promise<Ended> {
    const { ended } = this.node(memberId);
    this.#nodes.delete(memberId);
    return ended;
  }

  /** Ends a node at once (kill -9). */
  kill(memberId: number): Promise<Ended> {
    this.node(memberId).signal('SIGKILL');
    return this.expectEnd(memberId);
  }

  /** Ends a node in order. */
  stop(memberId: number): Promise<Ended> {
    this.node(memberId).signal('SIGTERM');
    return this.expectEnd(memberId);
  }

  /** Deletes all files of a node that does not run. */
  wipe(memberId: number): void {
    rmSync(join(this.folder, `node${memberId}`), { recursive: true, force: true });
  }

  /** @returns undefined unless the node runs. */
  status(memberId: number): MemberStatus | undefined {
    const node = this.#nodes.get(memberId);
    const directory = this.directory(memberId, 'driver');
    return node?.isRunning && servingPid(directory) === node.pid ? memberStatus(readCounters(directory)) : undefined;
  }

  /** Waits until one member leads and all others that run follow it. @returns its id. */
  untilLeader(): Promise<number> {
    return this.until(() => {
      const all = [...this.#nodes.keys()].map((id) => ({ id, ...this.status(id) }));
      const leader = all.find(({ role }) => role === 'LEADER');
      const isSettled = all.every(
        ({ electionState, leadershipTermId }) =>
          electionState === 'CLOSED' && leadershipTermId === leader?.leadershipTermId,
      );
      return isSettled && leader?.id;
    }, 'a leader that all members follow');
  }

  /** Waits for a condition. @throws Error with the reports of all nodes if it takes too long, or if a node ends unexpectedly. */
  until<T>(condition: Parameters<typeof until<T>>[0], description: string, limitMs = LIMIT_MS): Promise<T> {
    const checked = () => {
      const ended = this.memberIds.find((id) => this.#nodes.get(id)?.isRunning === false);
      if (ended !== undefined) {
        throw new Error(`node ${ended} has ended during the wait for: ${description}\n${this.reports()}`);
      }
      return condition();
    };
    return until(checked, () => `${description}\n${this.reports()}`, limitMs);
  }

  /** Starts the media driver for clients, once. @returns its directory. */
  clientDriver(): Promise<string> {
    this.#clientDriver ??= this.#startDriver();
    return this.#clientDriver;
  }

  /** Waits for a leader and connects a client. `close` closes it. */
  async connect(options: ClusterClientOptions = {}): Promise<ClusterClient> {
    const aeronDirectoryName = await this.clientDriver();
    await this.untilLeader();
    const { ingressEndpoints } = this;
    const client = await ClusterClient.connect({
      aeronDirectoryName,
      ingressEndpoints,
      messageTimeoutNs: '60s',
      ...options,
    });
    this.#clients.push(client);
    return client;
  }

  /** State and last output of each node. */
  reports(): string {
    const report = (id: number): string => {
      const { stdout = '', stderr = '' } = this.#nodes.get(id) ?? {};
      const lines = `${stdout}${stderr}`.split('\n').slice(-REPORTED_LINES);
      return `node ${id}: ${JSON.stringify(this.status(id) ?? 'not running')}\n${lines.join('\n')}`;
    };
    return this.memberIds.map(report).join('\n');
  }

  /** Kills all processes and deletes their files. */
  async close(): Promise<void> {
    await Promise.allSettled(this.#clients.map((client) => client.close()));
    await Promise.all(this.#children.map((child) => child.kill()));
    rmSync(this.folder, { recursive: true, force: true });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #startDriver(): Promise<string> {
    const directory = join(this.folder, 'client');
    const defines = Object.entries({ ...DRIVER_SETTINGS, 'aeron.dir': directory });
    const driver = this.#spawn(
      AERONMD,
      defines.map(([name, value]) => `-D${name}=${value}`),
    );
    await until(
      () => servingPid(directory) === driver.pid,
      () => `the driver of the clients starts: ${driver.stderr}`,
    );
    return directory;
  }

  #spawn(script: string, args: readonly string[]): Child {
    // With npm_command a server ends when this process is killed.
    const env = { ...process.env, npm_command: 'exec', LEDGER_FOLDER: this.ledgerFolder, ...this.#options.environment };
    const child = new Child(script, args, { env });
    this.#children.push(child);
    return child;
  }
}
