// SPDX-License-Identifier: Apache-2.0
/**
 * The one class that starts real clusters for tests. It owns their ports, directories and processes. A `Launcher`
 * determines what runs for a node. By default that is the program aeron-cluster with all its parts.
 */

import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ClusterClient, type ClusterClientOptions } from '@aeron/cluster';
import { Child, type ChildOptions, type Ended } from './child.ts';
import { servingPid } from './driver-view.ts';
import { type MemberStatus, memberStatus, readCounters } from './member-status.ts';
import { freeAddress } from './ports.ts';
import { LONG_LEADER_TIMEOUTS, LONG_TIMEOUT_MS, LONG_TIMEOUTS } from './timeouts.ts';
import { until } from './until.ts';

const PROGRAM = fileURLToPath(new URL('../../packages/cluster/dist/bin/aeron-cluster.js', import.meta.url));
const TOPICS_PROGRAM = fileURLToPath(new URL('../../packages/topics/dist/bin/aeron-topics.js', import.meta.url));
const AERONMD = fileURLToPath(new URL('../../packages/driver/dist/bin/aeronmd.js', import.meta.url));
const SERVICE = fileURLToPath(new URL('../system/programs/ledger-service.mjs', import.meta.url));
const SAMPLES = fileURLToPath(new URL('../../samples/dist', import.meta.url));
const SHARED_MEMORY = existsSync('/dev/shm') ? '/dev/shm' : tmpdir();
/** Where ingress, consensus, log, catch-up and archive lie above the address of a member, as `serve` has them. */
const PORT_OFFSETS = [2, 3, 4, 5, 1];
/** Only stops a test that hangs. */
const LIMIT_MS = 120_000;
const REPORTED_LINES = 40;

const DRIVER_SETTINGS = {
  ...LONG_TIMEOUTS,
  'aeron.term.buffer.sparse.file': 'true',
  'aeron.dir.delete.on.start': 'true',
} as const;

const SETTINGS = {
  ...DRIVER_SETTINGS,
  ...LONG_LEADER_TIMEOUTS,
  'aeron.cluster.log.channel': 'aeron:udp?term-length=256k',
  'aeron.cluster.authorisation.service.supplier': 'ALLOW_ALL',
  'aeron.archive.segment.file.length': '1048576',
} as const;

/** `undefined` leaves a setting of the tests at the product's default. */
type Properties = Readonly<Record<string, string | undefined>>;

/** The options of `serve`, and whatever else the program of a node reads. */
type ServeArgument = Readonly<Record<string, unknown>> & { readonly properties?: object | undefined };

export interface ClusterNodesOptions {
  /** Default: 3. */
  readonly count?: number;
  /** Path of the service's module. Default: the ledger, which `LedgerClient` checks. */
  readonly service?: string;
  /** For all members. They replace the settings above. */
  readonly properties?: Properties;
  readonly environment?: Properties;
  /** Where the files go. Default: shared memory. */
  readonly parentDirectory?: string;
  /** Keeps the driver directories in shared memory although `parentDirectory` is on a disk, as a measurement needs. */
  readonly hasDriversInSharedMemory?: boolean;
  /**
   * Lets the nodes of `serve` and `serveTopics` choose their driver directories, as in production. `status` can't read
   * such a node, and only a graceful stop deletes the directory. Default: the directory lies in `rootDirectory`.
   */
  readonly hasShippedDriverDirectories?: boolean;
  /** Default: `runProgram`. */
  readonly launcher?: Launcher;
}

/** Starts a node by `runProgram`, `serveTopics`, `serveSample`, `serve`, `run` or `attach`. */
export type Launcher = (nodes: ClusterNodes, memberId: number) => Promise<void>;

/** The parts of a node that run in a process which `ClusterNodes` has not started, such as a JVM. */
export interface AttachedParts {
  /** Undefined unless the media driver is among them. */
  readonly driverPid: number | undefined;
  stop(): Promise<unknown>;
  kill(): Promise<unknown>;
}

interface RunningNode {
  readonly child?: Child;
  readonly attached?: AttachedParts;
}

export class ClusterNodes implements AsyncDisposable {
  /** For each member: the address by which `serve` knows it. */
  readonly addresses: string[] = [];
  /** Contains everything that the processes write, unless an option puts the driver directories elsewhere. */
  readonly rootDirectory: string;
  /** Where the services write their ledgers. */
  readonly ledgerDirectory: string;
  /** Contains the driver directories. It is `rootDirectory`, unless `hasDriversInSharedMemory` is set. */
  readonly driverDirectory: string;
  readonly #options: ClusterNodesOptions;
  readonly #nodes = new Map<number, RunningNode>();
  readonly #children: Child[] = [];
  readonly #clients: ClusterClient[] = [];
  #clientDriver: Promise<string> | undefined;

  private constructor(options: ClusterNodesOptions) {
    const { parentDirectory = SHARED_MEMORY, hasDriversInSharedMemory } = options;
    this.#options = options;
    this.rootDirectory = mkdtempSync(join(parentDirectory, 'aeron-cluster-test-'));
    this.driverDirectory = hasDriversInSharedMemory
      ? mkdtempSync(join(SHARED_MEMORY, 'aeron-cluster-test-'))
      : this.rootDirectory;
    this.ledgerDirectory = join(this.rootDirectory, 'ledgers');
    mkdirSync(this.ledgerDirectory);
  }

  /** Chooses ports and directories, and starts nothing. */
  static async plan(options: ClusterNodesOptions = {}): Promise<ClusterNodes> {
    const nodes = new ClusterNodes(options);
    while (nodes.addresses.length < (options.count ?? 3)) {
      await nodes.planNode();
    }
    return nodes;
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

  get memberIds(): number[] {
    return [...this.addresses.keys()];
  }

  /** The nodes that were started and not stopped, in the order of their ids. */
  get runningIds(): number[] {
    return this.memberIds.filter((memberId) => this.#nodes.has(memberId));
  }

  /** For each member: ingress, consensus, log, catch-up, archive. */
  get endpoints(): string[][] {
    return this.addresses.map((address) =>
      PORT_OFFSETS.map((offset) => address.replace(/\d+$/, (port) => String(Number(port) + offset))),
    );
  }

  /** The value of `aeron.cluster.members`. */
  get members(): string {
    return this.endpoints.map((own, memberId) => [memberId, ...own].join()).join('|');
  }

  get ingressEndpoints(): string {
    return this.endpoints.map(([ingress], memberId) => `${memberId}=${ingress}`).join();
  }

  /** What the test has set for all members. */
  get properties(): Properties {
    return this.#options.properties ?? {};
  }

  /** Chooses the ports of one more node. @returns its id. */
  async planNode(): Promise<number> {
    return this.addresses.push(await freeAddress()) - 1;
  }

  /** Without a part, the directory that contains all parts that lie in `rootDirectory`. */
  directory(memberId: number, part: 'driver' | 'archive' | 'cluster' | '' = ''): string {
    return join(part === 'driver' ? this.driverDirectory : this.rootDirectory, `node${memberId}`, part);
  }

  /** Starts the nodes that do not run. */
  async startAll(): Promise<void> {
    const missing = this.memberIds.filter((memberId) => !this.#nodes.has(memberId));
    // A start that is still under way after a failure would escape `close`.
    for (const start of await Promise.allSettled(missing.map((memberId) => this.startNode(memberId)))) {
      if (start.status === 'rejected') {
        throw start.reason;
      }
    }
  }

  /** Starts a node on what it has left behind. */
  startNode(memberId: number, launcher = this.#options.launcher): Promise<void> {
    return launcher === undefined ? this.runProgram(memberId) : launcher(this, memberId);
  }

  /** Runs `aeron-cluster node` as a node, and waits until it has started. */
  async runProgram(memberId: number, properties: Properties = {}, args: readonly string[] = []): Promise<void> {
    const child = this.spawn(memberId, properties, args);
    this.#add(memberId, { child });
    await this.until(() => child.stdout.includes('node is running'), `node ${memberId} starts`);
  }

  /**
   * Runs `aeron-topics serve` as a node, and does not wait. The node has the shipped defaults, except for `properties`.
   *
   * @param program path of `aeron-topics`, if the node is to run another build.
   */
  serveTopics(memberId: number, args: readonly string[] = [], program = TOPICS_PROGRAM): Child {
    const isInitialMember = !args.some((arg) => arg.startsWith('--join'));
    const peers = isInitialMember && this.addresses.length > 1 ? [`--members=${this.addresses}`] : [];
    const defines = definesOf(this.#serveProperties(memberId));
    return this.run(memberId, program, ['serve', ...this.#placeArgs(memberId), ...peers, ...defines, ...args]);
  }

  /**
   * Runs a program of the samples as a node, and does not wait. It chooses its driver directory, which only a graceful
   * stop deletes.
   */
  serveSample(
    memberId: number,
    name: 'ledger-member' | 'exchange-member',
    args: readonly string[],
    options: ChildOptions = {},
  ): Child {
    return this.run(memberId, join(SAMPLES, `${name}.js`), [...this.#placeArgs(memberId), ...args], options);
  }

  /**
   * Runs a program as a node that passes its argument, which is JSON, to `serve`. It does not wait. The node has the
   * shipped defaults, except for `properties`.
   *
   * @param options add to or replace `self`, `directory` and `properties`.
   */
  serve(memberId: number, script: string, options: ServeArgument = {}, childOptions: ChildOptions = {}): Child {
    const place = { self: this.addresses[memberId], directory: this.directory(memberId) };
    const properties = { ...this.#serveProperties(memberId), ...options.properties };
    return this.run(memberId, script, [JSON.stringify({ ...place, ...options, properties })], childOptions);
  }

  /** Runs another program as a node. */
  run(memberId: number, script: string, args: readonly string[], options: ChildOptions = {}): Child {
    const child = this.#spawn(script, args, options);
    this.#add(memberId, { child });
    return child;
  }

  /** These parts end with the node. */
  attach(memberId: number, attached: AttachedParts): void {
    this.#add(memberId, { attached });
  }

  /** Runs `aeron-cluster node` with the settings of a member. The process is not supervised, but `close` kills it. */
  spawn(memberId: number, properties: Properties = {}, args: readonly string[] = []): Child {
    const defines = definesOf({
      ...SETTINGS,
      'aeron.dir': this.directory(memberId, 'driver'),
      'aeron.archive.dir': this.directory(memberId, 'archive'),
      'aeron.cluster.dir': this.directory(memberId, 'cluster'),
      'aeron.cluster.members': this.members,
      'aeron.cluster.member.id': String(memberId),
      ...this.properties,
      ...properties,
    });
    const parts = args.includes('--parts') ? args[args.indexOf('--parts') + 1] : undefined;
    const service = parts === undefined || parts.includes('service') ? [this.#options.service ?? SERVICE] : [];
    return this.#spawn(PROGRAM, ['node', ...service, ...defines, ...args]);
  }

  /** Whether the node runs, and has no attached parts. */
  isOurs(memberId: number): boolean {
    const node = this.#nodes.get(memberId);
    return node !== undefined && node.attached === undefined;
  }

  /** The process of a node, for its output or for signals. */
  node(memberId: number): Child {
    const child = this.#nodes.get(memberId)?.child;
    if (child === undefined) {
      throw new Error(`node ${memberId} has no process of its own`);
    }
    return child;
  }

  /** Announces that a node will exit, so that this is no failure. @returns its exit. */
  expectEnd(memberId: number): Promise<Ended> {
    const { ended } = this.node(memberId);
    this.#nodes.delete(memberId);
    return ended;
  }

  /** Kills a node (kill -9). @returns the exit of its own process, if it has one. */
  kill(memberId: number): Promise<Ended | undefined> {
    return this.#end(memberId, 'kill');
  }

  /** Stops a node gracefully. @returns the exit of its own process, if it has one. */
  stop(memberId: number): Promise<Ended | undefined> {
    return this.#end(memberId, 'stop');
  }

  /** Stops all nodes gracefully, so that each also deletes a driver directory that lies outside `rootDirectory`. */
  async stopAll(): Promise<void> {
    await Promise.all(this.runningIds.map((memberId) => this.stop(memberId)));
  }

  /** Deletes all files of a node that does not run. */
  wipe(memberId: number): void {
    remove(this.directory(memberId), this.directory(memberId, 'driver'));
  }

  /** @returns undefined unless the node runs. */
  status(memberId: number): MemberStatus | undefined {
    const { child, attached } = this.#nodes.get(memberId) ?? {};
    const driverPid = attached?.driverPid ?? (child?.isRunning ? child.pid : undefined);
    const directory = this.directory(memberId, 'driver');
    const isServing = driverPid !== undefined && servingPid(directory) === driverPid;
    return isServing ? memberStatus(readCounters(directory)) : undefined;
  }

  /** @returns the id of the leader, if all other members that run follow it. */
  settledLeader(): number | undefined {
    const all = this.runningIds.map((id) => ({ id, ...this.status(id) }));
    const leader = all.find(({ role }) => role === 'LEADER');
    const isSettled = all.every(
      ({ electionState, leadershipTermId }) =>
        electionState === 'CLOSED' && leadershipTermId === leader?.leadershipTermId,
    );
    return isSettled ? leader?.id : undefined;
  }

  /** Waits until one member leads and all others that run follow it. @returns its id. */
  untilLeader(): Promise<number> {
    return this.until(() => this.settledLeader(), 'a leader that all members follow');
  }

  /**
   * Waits for a condition.
   *
   * @throws Error with the reports of all nodes if it takes too long, or if a node exits unexpectedly.
   */
  until<T>(condition: Parameters<typeof until<T>>[0], description: string, limitMs = LIMIT_MS): Promise<T> {
    const checked = () => {
      const ended = this.memberIds.find((id) => this.#nodes.get(id)?.child?.isRunning === false);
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
      messageTimeoutNs: `${LONG_TIMEOUT_MS}ms`,
      ...options,
    });
    this.#clients.push(client);
    return client;
  }

  /** State and last output of each node. */
  reports(): string {
    const report = (id: number): string => {
      const { stdout = '', stderr = '' } = this.#nodes.get(id)?.child ?? {};
      const lines = `${stdout}${stderr}`.split('\n').slice(-REPORTED_LINES);
      return `node ${id}: ${JSON.stringify(this.status(id) ?? 'not running')}\n${lines.join('\n')}`;
    };
    return this.memberIds.map(report).join('\n');
  }

  /** Kills all processes and deletes their files. */
  async close(): Promise<void> {
    await Promise.allSettled(this.#clients.map((client) => client.close()));
    await Promise.allSettled(this.runningIds.map((memberId) => this.kill(memberId)));
    await Promise.all(this.#children.map((child) => child.kill()));
    remove(this.rootDirectory, this.driverDirectory);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #placeArgs(memberId: number): string[] {
    return [`--self=${this.addresses[memberId]}`, `--directory=${this.directory(memberId)}`];
  }

  #serveProperties(memberId: number): Properties {
    return this.#options.hasShippedDriverDirectories
      ? this.properties
      : { 'aeron.dir': this.directory(memberId, 'driver'), ...this.properties };
  }

  #add(memberId: number, parts: RunningNode): void {
    this.#nodes.set(memberId, { ...this.#nodes.get(memberId), ...parts });
  }

  async #end(memberId: number, how: 'stop' | 'kill'): Promise<Ended | undefined> {
    const node = this.#nodes.get(memberId);
    if (node === undefined) {
      throw new Error(`node ${memberId} does not run`);
    }
    this.#nodes.delete(memberId);
    node.child?.signal(how === 'stop' ? 'SIGTERM' : 'SIGKILL');
    const ended = await node.child?.ended;
    await node.attached?.[how]();
    return ended;
  }

  async #startDriver(): Promise<string> {
    const directory = join(this.rootDirectory, 'client');
    const driver = this.#spawn(AERONMD, definesOf({ ...DRIVER_SETTINGS, 'aeron.dir': directory }));
    await until(
      () => servingPid(directory) === driver.pid,
      () => `the driver of the clients starts: ${driver.stderr}`,
    );
    return directory;
  }

  #spawn(script: string, args: readonly string[], options: ChildOptions = {}): Child {
    // With npm_command a server exits when this process is killed.
    const env = {
      ...process.env,
      npm_command: 'exec',
      LEDGER_DIRECTORY: this.ledgerDirectory,
      ...this.#options.environment,
    };
    const child = new Child(script, args, { ...options, env: { ...env, ...options.env } });
    this.#children.push(child);
    return child;
  }
}

function definesOf(properties: Properties): string[] {
  return Object.entries(properties).flatMap(([name, value]) => (value === undefined ? [] : `-D${name}=${value}`));
}

function remove(...paths: string[]): void {
  for (const path of paths) {
    rmSync(path, { recursive: true, force: true });
  }
}
