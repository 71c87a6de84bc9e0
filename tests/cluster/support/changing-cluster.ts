// SPDX-License-Identifier: Apache-2.0
/** Members in processes of their own, with default settings, and clients that count all the time. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { ClusterTool } from '@aeron/cluster';
import { connect, defineService, type ServeOptions } from '@aeron/cluster/typed';
import * as v from 'valibot';
import { Child } from '../../support/child.ts';
import { freeAddress } from '../../support/ports.ts';
import { until } from '../../support/until.ts';

/** Only ends a test that hangs. */
export const LIMIT_MS = 240_000;
const LOOP_COUNT = 4;

const counter = defineService({ version: 1 }).command('add', v.void(), () => 0);

interface Call {
  readonly startMs: number;
  readonly endMs: number;
  readonly count: number;
}

export class ChangingCluster implements AsyncDisposable {
  /** The members that were not removed, by their addresses, oldest first. */
  readonly members = new Map<string, Child>();
  readonly #folder = mkdtempSync(join(tmpdir(), 'aeron-members-'));
  readonly #environment: Readonly<Record<string, string>>;
  readonly #children: Child[] = [];
  readonly #calls: Call[] = [];
  #client!: Awaited<ReturnType<typeof connectTo>>;
  #loops: Promise<unknown> = Promise.resolve();
  #isOver = false;

  constructor(environment: Readonly<Record<string, string>> = {}) {
    this.#environment = environment;
  }

  /** Starts one member. The client never gets another address. */
  async found(): Promise<void> {
    this.#client = await connectTo(await this.#start({}));
    this.#loops = Promise.all(Array.from({ length: LOOP_COUNT }, () => this.#count()));
    this.#loops.catch(() => undefined); // `check` reports it
  }

  /** Starts members that know only the newest one, and waits until they vote. */
  async add(count = 1): Promise<void> {
    const known = [...this.members.keys()].at(-1) ?? '';
    for (let i = 0; i < count; i++) {
      const self = await freeAddress();
      await this.#runTool(known, 'add-member', self);
      await this.#start({ self, join: known });
    }
    const haveVotes = async (): Promise<boolean> => {
      const members = await this.#client.cluster.members({ timeoutMs: LIMIT_MS });
      return members.filter(({ isInStep, role }) => role === 'voter' && isInStep).length === this.members.size;
    };
    await until(haveVotes, () => this.#children.map(({ stderr }) => stderr).join('\n---\n'), LIMIT_MS);
  }

  /** Removes the oldest member, by the tool of the newest one. It must end by itself. */
  async removeOldest(): Promise<void> {
    const addresses = [...this.members.keys()];
    const [oldest = ''] = addresses;
    await this.#runTool(addresses.at(-1) ?? '', 'remove-member', oldest);
    expect(await this.members.get(oldest)?.ended).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('was removed'),
    });
    this.members.delete(oldest);
  }

  /** Kills all members between two calls, and makes the newest one a new cluster. */
  async forceNewest(): Promise<void> {
    const self = [...this.members.keys()].at(-1) ?? '';
    const directory = join(this.#directoryOf(self), 'cluster');
    this.#isOver = true;
    await this.#loops;
    // With two voters, each has all that was answered.
    await this.removeOldest();
    await this.#client.cluster.members({ timeoutMs: LIMIT_MS });
    await Promise.all([...this.members.values()].map((each) => each.kill()));
    this.members.clear();
    const lines: string[] = [];
    const status = await new ClusterTool(directory, { print: (line) => lines.push(line) }).run('force-new-cluster');
    expect([status, lines.join('\n')]).toEqual([0, expect.stringContaining('may be lost')]);
    await this.#start({ self });
    await this.#client.cluster.members({ timeoutMs: LIMIT_MS }); // the tool needs a member that has started
    this.#isOver = false;
    this.#loops = this.#count();
    this.#loops.catch(() => undefined); // `check` reports it
  }

  /** Stops the load, and checks that no call has failed, and that the counts are linearizable. @returns the longest wait. */
  async check(): Promise<number> {
    const { length } = this.#calls;
    await Promise.race([this.#loops, until(() => this.#calls.length > length + LOOP_COUNT, 'more answers', LIMIT_MS)]);
    this.#isOver = true;
    await this.#loops;
    const calls = this.#calls.toSorted((left, right) => left.count - right.count);
    expect(calls.filter(({ count }, index) => count !== index + 1)).toEqual([]);
    let latestStartMs = 0;
    for (const { startMs, endMs } of calls) {
      latestStartMs = Math.max(latestStartMs, startMs);
      expect(endMs).toBeGreaterThanOrEqual(latestStartMs);
    }
    return calls.reduce((longestMs, { startMs, endMs }) => Math.max(longestMs, endMs - startMs), 0);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isOver = true;
    await this.#client?.close();
    await Promise.all(this.#children.filter(({ isRunning }) => isRunning).map((child) => child.kill()));
    rmSync(this.#folder, { recursive: true, force: true });
  }

  async #runTool(address: string, command: string, argument: string): Promise<void> {
    const lines: string[] = [];
    const tool = new ClusterTool(join(this.#directoryOf(address), 'cluster'), { print: (line) => lines.push(line) });
    if ((await tool.run(command, argument)) !== 0) {
      throw new Error(`${command} has failed: ${lines.join('\n')}`);
    }
  }

  async #count(): Promise<void> {
    while (!this.#isOver) {
      const startMs = performance.now();
      const count = await this.#client.add(undefined, { timeoutMs: LIMIT_MS });
      this.#calls.push({ startMs, endMs: performance.now(), count });
      await delay(5);
    }
  }

  async #start(more: Partial<ServeOptions>): Promise<string> {
    const self = more.self ?? (await freeAddress());
    const directory = this.#directoryOf(self);
    const options = { self, directory, properties: { 'aeron.dir': join(directory, 'driver') }, step: 1, ...more };
    const program = join(__dirname, '..', 'programs', 'typed-member.mjs');
    const child = new Child(program, [JSON.stringify(options)], { env: { ...process.env, ...this.#environment } });
    this.#children.push(child);
    this.members.set(self, child);
    return self;
  }

  #directoryOf(address: string): string {
    return join(this.#folder, address.replace(':', '-'));
  }
}

function connectTo(address: string) {
  return connect(counter, { peers: [address], connectTimeoutMs: LIMIT_MS });
}
