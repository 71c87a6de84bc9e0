// SPDX-License-Identifier: Apache-2.0
/** A machine with one member: a network namespace, an ext4 disk, and a supervisor that restarts a failed process. */
import { execSync } from 'node:child_process';
import { appendFileSync, closeSync, mkdirSync, openSync, rmSync } from 'node:fs';
import { createInterface } from 'node:readline';
import koffi from 'koffi';
import type { ClusterNodes } from '../support/cluster-nodes.ts';
import { until } from '../support/until.ts';

export const CLIENT_ADDRESS = '10.78.0.1';
export const HEALTH_PORT = 8080;
const RESTART_DELAY_MS = 1000;
const EXT4_IOC_SHUTDOWN = 0x8004_587d;
/** Stops the file system without writing anything. */
const EXT4_GOING_FLAGS_NOLOGFLUSH = 2;

export function shell(commands: string): void {
  execSync(`set -e; ${commands}`, { stdio: ['ignore', 'ignore', 'pipe'] });
}

export function timed(line: string): string {
  return `${(performance.now() / 1000).toFixed(1).padStart(7)} ${line}`;
}

/** Prepares the private namespaces of this process. The clients are on the bridge that joins the machines. */
export function createNetwork(): void {
  shell(`mount -t tmpfs none /run; mount -t tmpfs none /dev/shm; ip link set lo up
    ip link add name hub address 02:00:00:00:00:01 type bridge; ip addr add ${CLIENT_ADDRESS}/24 dev hub; ip link set hub up`);
}

export class ChaosMachine {
  readonly id: number;
  readonly name: string;
  readonly address: string;
  /** The mount point of the disk. */
  readonly disk: string;
  /** The member's directories are below this one. */
  readonly dataDirectory: string;
  readonly reportFile: string;
  /** The arguments of Node at the next start. */
  program: readonly string[] = [];
  /** Further environment variables for the next start. */
  readonly environment: Record<string, string> = {};
  /** How often the process exited on its own. */
  exitCount = 0;
  readonly #outputFile: string;
  readonly #nodes: ClusterNodes;
  #restart: NodeJS.Timeout | undefined;

  constructor(id: number, directory: string, nodes: ClusterNodes) {
    const name = `m${id}`;
    this.#nodes = nodes;
    this.id = id;
    this.name = name;
    this.address = `10.78.0.${10 + id}`;
    this.disk = `${directory}/${name}`;
    this.dataDirectory = `${this.disk}/data`;
    this.reportFile = `${this.disk}.report`;
    this.#outputFile = `${directory}/members.log`;
    mkdirSync(this.disk);
    shell(`truncate -s 16G ${this.disk}.img; mkfs.ext4 -q -m 0 -N 20000 ${this.disk}.img; mount -o loop ${this.disk}.img ${this.disk}
      ip netns add ${name}; ip link add name to-${name} type veth peer name eth0 netns ${name}; ip link set to-${name} master hub up
      ip -n ${name} addr add ${this.address}/24 dev eth0; ip -n ${name} link set lo up; ip -n ${name} link set eth0 up`);
    this.#nft('add table ip faults; add chain ip faults in { type filter hook input priority 0; }');
  }

  /** No effect if the process runs. */
  start(): void {
    if (this.#isRunning) {
      return;
    }
    clearTimeout(this.#restart);
    const env = {
      AERON_CLUSTER_AUTHORISATION_SERVICE_SUPPLIER: 'ALLOW_ALL', // so that a replaced member may add itself
      AERON_SECURITY_TRUST_NETWORK: 'true',
      ...this.environment,
      AERON_DIR: `/dev/shm/${this.name}`,
      CHAOS_REPORT_FILE: this.reportFile,
    };
    const [script = '', ...args] = this.program;
    const command = ['nsenter', `--net=/run/netns/${this.name}`];
    const child = this.#nodes.run(this.id, script, args, { env, command });
    for (const input of [child.process.stdout, child.process.stderr].filter((each) => each !== null)) {
      createInterface({ input }).on('line', (line) =>
        appendFileSync(this.#outputFile, timed(`${this.name} ${line}\n`)),
      );
    }
    child.process.on('exit', (status, signal) => {
      if (this.#isRunning && this.#nodes.node(this.id) === child) {
        console.log(timed(`${this.name} has ended by itself: status=${status ?? signal}`));
        this.exitCount++;
        void this.#nodes.expectEnd(this.id);
        this.#restart = setTimeout(() => this.start(), RESTART_DELAY_MS);
      }
    });
  }

  signal(signal: NodeJS.Signals): void {
    if (this.#isRunning) {
      this.#nodes.node(this.id).signal(signal);
    }
  }

  /** @throws Error if the process does not exit within a minute. */
  async stop(signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<void> {
    clearTimeout(this.#restart);
    if (this.#isRunning) {
      const child = this.#nodes.node(this.id);
      const ending = signal === 'SIGKILL' ? this.#nodes.kill(this.id) : this.#nodes.stop(this.id);
      await Promise.race([ending, until(() => !child.isRunning, `${this.name} ends after ${signal}`)]);
    }
  }

  /** Loses the shared memory, and all that was not synced. */
  async cutPower(): Promise<void> {
    await this.stop();
    const ioctl = koffi.load('libc.so.6').func('int ioctl(int, unsigned long, uint32_t*)');
    const descriptor = openSync(this.disk, 'r');
    if (ioctl(descriptor, EXT4_IOC_SHUTDOWN, [EXT4_GOING_FLAGS_NOLOGFLUSH]) !== 0) {
      throw new Error(`can't stop the file system: disk=${this.disk} errno=${koffi.errno()}`);
    }
    closeSync(descriptor);
    rmSync(`/dev/shm/${this.name}`, { recursive: true, force: true });
    shell(`umount ${this.disk}; mount -o loop ${this.disk}.img ${this.disk}`);
  }

  /** Drops the arriving datagrams that match an expression of nftables. */
  drop(match: string): void {
    this.#nft(`add rule ip faults in iif eth0 ip protocol udp ${match} drop`);
  }

  healNetwork(): void {
    this.#nft('flush chain ip faults in');
  }

  /** The response of the member's /ready. */
  async health(): Promise<{ readonly isReady: boolean; readonly role?: string }> {
    try {
      const response = await fetch(`http://${this.address}:${HEALTH_PORT}/ready`, {
        signal: AbortSignal.timeout(2000),
      });
      return { ...((await response.json()) as object), isReady: response.ok };
    } catch {
      return { isReady: false };
    }
  }

  get #isRunning(): boolean {
    return this.#nodes.runningIds.includes(this.id);
  }

  #nft(command: string): void {
    shell(`nsenter --net=/run/netns/${this.name} nft '${command}'`);
  }
}
