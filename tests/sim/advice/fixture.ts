// SPDX-License-Identifier: Apache-2.0
/** A topic server with messages, snapshots and a purged log, and a shell for the commands that its errors name. */
import { dirname } from 'node:path/posix';
import { memberFromAddress } from '@aeron/cluster/config/cluster-members';
import { clusterToolProgram } from '@aeron/cluster/internal-tool';
import { findCommand, resolveSettings } from '@aeron/core/internal';
import { parseCommandLine } from '@aeron/core/internal-program';
import { BACKUP_COMMANDS } from '@aeron/topics/tool/backup-commands';
import { COMMANDS, type ToolCall } from '@aeron/topics/tool/commands';
import { toolSettings } from '@aeron/topics/tool/tool-settings';
import { TypedTool } from '@aeron/typed/tool';
import { typedToolProgram } from '@aeron/typed/tools/program';
import { BACKUP, VAULT } from '../cluster-nodes/backup/backup-fixture.ts';
import { type Cluster, MemberMachine, runTool, type ToolResult } from '../cluster-nodes/operator/machine.ts';
import { range, run, type TopicsFixture, texts } from '../topics/fixture.ts';

const TOPIC = 'orders';
/** How many messages the topic has at the newest snapshot, at the backup, and in the end. */
export const COUNTS = { snapshot: 42, backup: 44, all: 48 };
export const PLACES = {
  CLUSTER_DIR: '/data/cluster',
  ARCHIVE_DIR: '/data/archive',
  BACKUP_DIR: BACKUP,
  MEMBER_DIR: '/data',
};
const OPTIONS = {
  allowsNodeFailures: true,
  checksDeterminism: false,
  stepMs: 16,
  properties: { 'aeron.cluster.retention.snapshots': '2', 'aeron.cluster.retention.interval': '100ms' },
};

const textOf = (offset: number): string => `<message ${offset}>`.padEnd(7000);

export function withAdviceFixture(
  nodes: number,
  hasBackup: boolean,
  script: (site: AdviceFixture) => Promise<void>,
): Promise<unknown> {
  return run(
    async (fixture) => {
      const site = new AdviceFixture(fixture);
      await site.fill(hasBackup);
      await script(site);
    },
    { ...OPTIONS, nodes },
  );
}

export class AdviceFixture {
  readonly cluster: Cluster;
  readonly members: MemberMachine[];
  readonly connect: TopicsFixture['connect'];
  /** The offsets of the messages that the advice has promised to keep. */
  promised = range(COUNTS.all);
  /** Where the entry of each message ends. */
  readonly #logPositions: number[] = [];
  readonly #client: TopicsFixture['client'];

  constructor({ client, cluster, connect }: TopicsFixture) {
    this.cluster = cluster as Cluster;
    this.members = this.cluster.nodes.map((node) => new MemberMachine(this.cluster, node));
    this.connect = () => connect({ ingressEndpoints: `0=${this.leader.ingressEndpoint}` });
    this.#client = client;
    for (const each of this.members) {
      each.peers = this.addresses;
    }
  }

  get addresses(): string[] {
    return this.members.map(({ address }) => address);
  }

  get leader(): MemberMachine {
    return this.members.find(({ node }) => node === this.cluster.leader) as MemberMachine;
  }

  others(machine: MemberMachine): MemberMachine[] {
    return this.members.filter((each) => each !== machine);
  }

  async fill(hasBackup: boolean): Promise<void> {
    const { cluster } = this;
    const topic = await this.#client.topic(TOPIC);
    const endpoints = this.addresses.map((address) => memberFromAddress(0, address).consensusEndpoint).join();
    for (const offset of this.promised) {
      if (offset === COUNTS.snapshot - 2 || offset === COUNTS.snapshot) {
        await cluster.snapshot();
      } else if (offset === COUNTS.backup && hasBackup) {
        expect(await runTool(cluster, VAULT, [BACKUP, 'backup', endpoints])).toMatchObject({ isDone: true });
      }
      await topic.publish(textOf(offset));
      this.#logPositions.push(this.leader.node.counter('COMMIT_POSITION')?.get() ?? 0);
    }
    await this.#client.close();
    cluster.setIdleStep(48);
    await cluster.until(() => cluster.nodes.every(({ disk }) => !disk.files().includes('/data/archive/0-0.rec')));
    await cluster.settle();
    cluster.permitLoss();
  }

  keepUpTo(logPosition: number): void {
    this.promised = this.promised.filter((offset) => (this.#logPositions[offset] as number) <= logPosition);
  }

  /** Stops the members, changes each, and starts them. */
  async restart(
    machines: readonly MemberMachine[],
    change: (each: MemberMachine) => unknown = () => undefined,
  ): Promise<void> {
    await this.stop(machines);
    for (const each of machines) {
      await change(each);
    }
    machines.map((each) => each.start());
  }

  async stop(machines: readonly MemberMachine[] = this.members): Promise<void> {
    await Promise.all(machines.map(({ node }) => node.stop()));
  }

  /** Runs a command line, which must succeed. @returns what it prints. */
  async shell(machine: MemberMachine, line: string): Promise<string> {
    const result = await this.tryShell(machine, line);
    expect(result.isDone || `${line}: ${result.text}`).toBe(true);
    return result.text;
  }

  /** Only the words of `PLACES` are replaced. */
  tryShell(machine: MemberMachine, line: string, killAfterMs?: number): Promise<ToolResult> {
    const [program, ...words] = line.split(' ').map((word) => PLACES[word as keyof typeof PLACES] ?? word);
    if (words.includes(BACKUP)) {
      this.#mountBackup(machine);
    }
    if (program === 'aeron-topics') {
      return this.#topicsTool(machine, words);
    }
    if (program === typedToolProgram.name) {
      const call = parseCommandLine(typedToolProgram, words);
      return runTool(this.cluster, machine.name, call.arguments, killAfterMs, undefined, call.resolve(), TypedTool);
    }
    expect(program).toBe(clusterToolProgram.name);
    const call = parseCommandLine(clusterToolProgram, words);
    return runTool(this.cluster, machine.name, call.arguments, killAfterMs, undefined, call.resolve());
  }

  async read(): Promise<string[]> {
    await using client = await this.connect();
    return await texts((await client.topic(TOPIC)).read({ end: 'now' }));
  }

  async publish(text: string): Promise<void> {
    await using client = await this.connect();
    await (await client.topic(TOPIC)).publish(text, { id: text });
  }

  /** All members are ready under one leader, take a message, and have exactly the promised ones before it. */
  async expectService(): Promise<void> {
    const { cluster, members } = this;
    await cluster.until(() => members.every(({ node }) => node.isReady) || members.some(({ node }) => node.failure));
    expect(members.flatMap(({ node }) => node.failure?.message ?? [])).toEqual([]);
    expect(members.filter(({ node }) => node.role === 'LEADER')).toHaveLength(1);
    await this.publish('new');
    const found = (await this.read()).map((text) => text.trim());
    expect(found).toEqual([...this.promised.map((offset) => textOf(offset).trim()), 'new']);
  }

  async #topicsTool(machine: MemberMachine, words: readonly string[]): Promise<ToolResult> {
    const at = words.indexOf('--directory');
    const [name = '', ...args] = at < 0 ? words : words.toSpliced(at, 2);
    const lines: string[] = [];
    const call = {
      settings: resolveSettings(toolSettings, { options: at < 0 ? {} : { directory: words[at + 1] } }),
      signal: new AbortController().signal,
      print: async (printed: string | readonly string[]) => void lines.push(...[printed].flat()),
    };
    if (name in BACKUP_COMMANDS) {
      const onMachine = { ...call, platform: this.cluster.world.platform(machine.name) };
      const status = await findCommand(BACKUP_COMMANDS, name, args).run(onMachine, args[0] as string);
      return { isDone: status === 0, text: lines.join('\n') };
    }
    await using client = await this.connect();
    const asClient: Partial<ToolCall> = { ...call, client, showProgress() {} };
    await findCommand(COMMANDS, name, args).run(asClient as ToolCall, ...args);
    return { isDone: true, text: lines.join('\n') };
  }

  #mountBackup({ name }: MemberMachine): void {
    const { world } = this.cluster;
    const [from, to] = [world.platform(VAULT).files, world.platform(name).files];
    for (const path of world.host(VAULT).disk.filesBelow(BACKUP)) {
      to.createDirectories(dirname(path));
      to.write(path, from.read(path));
    }
  }
}
