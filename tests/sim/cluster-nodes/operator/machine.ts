// SPDX-License-Identifier: Apache-2.0
/** A machine as an operator handles it: its address, its settings, its disk and `cluster-tool`. */
import { dirname } from 'node:path/posix';
import { ClusterTool, type ClusterToolOptions } from '@aeron/cluster';
import { formatClusterMembers, memberFromAddress } from '@aeron/cluster/config/cluster-members';
import type { MemberConfiguration } from '@aeron/cluster/consensus/addresses';
import { type MemberRecord, readNewestCopy } from '@aeron/cluster/files/member-record';
import type { FileCopy, SimulatedCluster, SimulatedNode } from '@aeron/cluster/testing';
import type { SimulatedPlatform } from '@aeron/core/internal-testing';
import type { TypedTool } from '@aeron/typed/tool';
import { PROPERTIES } from '../backup/backup-fixture.ts';
import type { WriteList } from './writes.ts';

const CLUSTER_DIRECTORY = '/data/cluster';
/** Makes a duty cycle of a tool as long as one of a member. */
const TOOL_TURN_MS = 8;

export type Cluster = SimulatedCluster<WriteList>;

export interface ToolResult {
  readonly isDone: boolean;
  readonly text: string;
}

/** @param killAfterMs kills the tool as kill -9 does. */
export async function runTool(
  cluster: Pick<Cluster, 'world' | 'note' | 'until' | 'nowMs'>,
  host: string,
  [directory = '', command = '', ...args]: readonly string[],
  killAfterMs = 40_000,
  isMachineDown = (): boolean => false,
  given: ClusterToolOptions = {},
  Tool: typeof ClusterTool | typeof TypedTool = ClusterTool,
): Promise<ToolResult> {
  const platform = cluster.world.platform(host);
  const { scheduler } = platform;
  scheduler.soon = (callback) => scheduler.after(TOOL_TURN_MS, callback, true);
  const lines: string[] = [];
  const options: ClusterToolOptions = {
    platform,
    properties: PROPERTIES,
    catchupEndpoint: `${host}:0`,
    print: (line) => lines.push(line),
    ...given,
  };
  let status: number | undefined;
  cluster.note(`${host} runs: ${command} ${args.join(' ')}`);
  void new Tool(directory, options)
    .run(command, ...args)
    .catch((error) => lines.push(error.message))
    .then((code) => {
      status = code;
    });
  const endMs = cluster.nowMs + killAfterMs;
  await cluster.until(() => status !== undefined || cluster.nowMs >= endMs || isMachineDown(), 2 * killAfterMs);
  platform.crash();
  cluster.note(`${host}: ${command} ends: status=${status ?? 'killed'} ${lines.join(' / ')}`);
  return { isDone: status === 0, text: lines.join('\n') };
}

export class MemberMachine {
  readonly node: SimulatedNode<WriteList>;
  readonly name: string;
  address: string;
  /** The options of `serve`. They stay until the operator changes them. */
  peers: readonly string[];
  join: readonly string[] = [];
  readonly #cluster: Cluster;
  #reader: SimulatedPlatform | undefined;

  constructor(cluster: Cluster, node: SimulatedNode<WriteList>) {
    this.#cluster = cluster;
    this.node = node;
    this.name = node.host.name;
    this.address = node.address;
    this.peers = [this.address];
  }

  get ingressEndpoint(): string {
    return memberFromAddress(0, this.address).ingressEndpoint;
  }

  get record(): MemberRecord | undefined {
    return readNewestCopy(this.#files, CLUSTER_DIRECTORY);
  }

  get configuration(): MemberConfiguration | undefined {
    return this.record?.configuration;
  }

  /** A power failure kills the process that reads the files. */
  get #files(): SimulatedPlatform['files'] {
    if (this.#reader?.process.isAlive !== true) {
      this.#reader = this.#cluster.world.platform(this.name);
    }
    return this.#reader.files;
  }

  /** An address that the machine has not had yet. */
  nextAddress(): string {
    return this.address.replace(/\d+$/, (port) => String(Number(port) + 10));
  }

  /** `members` must always name the member itself. */
  moveTo(address: string): void {
    this.peers = this.peers.map((each) => (each === this.address ? address : each));
    this.address = address;
  }

  start(): void {
    const { join, node, peers } = this;
    Object.assign(node.properties, {
      'aeron.cluster.members': formatClusterMembers(peers.map((address, id) => memberFromAddress(id, address))),
      'aeron.cluster.member.id': String(peers.indexOf(this.address)),
      'aeron.cluster.join': join.map((address) => memberFromAddress(0, address).ingressEndpoint).join(),
    });
    if (!node.isRunning) {
      this.#cluster.note(`${this.name} has the settings: self=${this.address} peers=${peers} join=${join}`);
      node.errors.length = 0;
      node.start();
    }
  }

  tool(words: readonly string[], killAfterMs?: number): Promise<ToolResult> {
    const { isRunning } = this.node;
    const isDown = (): boolean => isRunning && !this.node.isRunning;
    return runTool(this.#cluster, this.name, [CLUSTER_DIRECTORY, ...words], killAfterMs, isDown);
  }

  /** Empties the directories, and restores the backup that a host has into them. */
  restore(host: string, directory: string, members: readonly string[], killAfterMs?: number): Promise<ToolResult> {
    const { disk } = this.#cluster.world.host(host);
    this.node.wipeDisk();
    for (const path of disk.filesBelow(directory)) {
      const file = disk.file('read', path);
      this.#plant({ path, data: file.readData(), length: file.length });
    }
    const words = [directory, 'restore', CLUSTER_DIRECTORY, '/data/archive', ...members];
    return runTool(this.#cluster, this.name, words, killAfterMs);
  }

  /** A snapshot of the volume, as a hypervisor takes it. */
  image(): FileCopy[] {
    return this.node.disk.files().map((path) => this.node.disk.copy(path));
  }

  rollBack(image: readonly FileCopy[]): void {
    this.node.wipeDisk();
    for (const file of image) {
      this.#plant(file);
    }
    this.#cluster.note(`${this.name} is rolled back`);
  }

  #plant({ data, length, path }: FileCopy): void {
    const files = this.#files;
    files.createDirectories(dirname(path));
    this.node.host.disk.putDurableFile(path, data, length);
    for (let directory = dirname(path); directory !== '/'; directory = dirname(directory)) {
      files.syncDirectory(dirname(directory));
    }
  }
}
