// SPDX-License-Identifier: Apache-2.0
/** Changes the members of a typed service, while clients count all the time. */
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { ClusterTool } from '@aeron/cluster';
import { connect, defineService, type ServeOptions } from '@aeron/typed';
import * as v from 'valibot';
import { ClusterNodes } from '../../support/cluster-nodes.ts';
import { until } from '../../support/until.ts';

/** Only stops a test that hangs. */
export const LIMIT_MS = 240_000;
const LOOP_COUNT = 4;

const counter = defineService({ version: 1 }).command('add', v.void(), () => 0);

interface Call {
  readonly startMs: number;
  readonly endMs: number;
  readonly count: number;
}

export class MemberChanges implements AsyncDisposable {
  /** The members that were not removed run. The oldest has the lowest id. */
  readonly #nodes: ClusterNodes;
  readonly #calls: Call[] = [];
  #client!: Awaited<ReturnType<typeof connectTo>>;
  #loops: Promise<unknown> = Promise.resolve();
  #isOver = false;

  private constructor(nodes: ClusterNodes) {
    this.#nodes = nodes;
  }

  /** The members have default settings, but for those of the environment. */
  static async plan(): Promise<MemberChanges> {
    return new MemberChanges(await ClusterNodes.plan({ count: 1, parentDirectory: tmpdir() }));
  }

  /** Starts one member. The client never gets another address. */
  async bootstrap(): Promise<void> {
    this.#serve(0);
    this.#client = await connectTo(this.#addressOf(0));
    this.#loops = Promise.all(Array.from({ length: LOOP_COUNT }, () => this.#count()));
    this.#loops.catch(() => undefined); // `check` reports it
  }

  /** Starts members that know only the newest one, and waits until they vote. */
  async add(count = 1): Promise<void> {
    const nodes = this.#nodes;
    const known = this.#newest;
    for (let i = 0; i < count; i++) {
      const added = await nodes.planNode();
      await this.#runTool(known, 'add-member', this.#addressOf(added));
      this.#serve(added, { join: this.#addressOf(known) });
    }
    const haveVotes = async (): Promise<boolean> => {
      const members = await this.#client.cluster.members({ timeoutMs: LIMIT_MS });
      return members.filter(({ isInSync, role }) => role === 'voter' && isInSync).length === nodes.runningIds.length;
    };
    await nodes.until(haveVotes, 'all members vote', LIMIT_MS);
  }

  /** Removes the oldest member, by the tool of the newest one. It must exit on its own. */
  async removeOldest(): Promise<void> {
    const [oldest = 0] = this.#nodes.runningIds;
    const ended = this.#nodes.expectEnd(oldest);
    await this.#runTool(this.#newest, 'remove-member', this.#addressOf(oldest));
    expect(await ended).toMatchObject({ code: 0, stderr: expect.stringContaining('was removed') });
  }

  /** Kills all members between two calls, and makes the newest one a new cluster. */
  async forceNewest(): Promise<void> {
    const nodes = this.#nodes;
    const newest = this.#newest;
    this.#isOver = true;
    await this.#loops;
    // With two voters, each has all acknowledged calls.
    await this.removeOldest();
    await this.#client.cluster.members({ timeoutMs: LIMIT_MS });
    await Promise.all(nodes.runningIds.map((memberId) => nodes.kill(memberId)));
    expect(await this.#runTool(newest, 'force-new-cluster')).toContain('may be lost');
    const changed = once(this.#client.cluster, 'incarnationChanged');
    this.#serve(newest);
    await changed; // the tool needs a member that has started
    this.#isOver = false;
    this.#loops = this.#count();
    this.#loops.catch(() => undefined); // `check` reports it
  }

  /**
   * Stops the load, and checks that no call has failed, and that the counts are linearizable.
   *
   * @returns the longest wait.
   */
  async check(): Promise<number> {
    const { length } = this.#calls;
    await Promise.race([
      this.#loops,
      until(() => this.#calls.length > length + LOOP_COUNT, 'more responses', LIMIT_MS),
    ]);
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
    await this.#nodes.close();
  }

  get #newest(): number {
    return this.#nodes.runningIds.at(-1) ?? 0;
  }

  #addressOf(memberId: number): string {
    return this.#nodes.addresses[memberId] ?? '';
  }

  /** @returns its output. */
  async #runTool(memberId: number, command: string, ...args: string[]): Promise<string> {
    const lines: string[] = [];
    const tool = new ClusterTool(this.#nodes.directory(memberId, 'cluster'), { print: (line) => lines.push(line) });
    if ((await tool.run(command, ...args)) !== 0) {
      throw new Error(`${command} has failed: ${lines.join('\n')}`);
    }
    return lines.join('\n');
  }

  async #count(): Promise<void> {
    while (!this.#isOver) {
      const startMs = performance.now();
      const count = await this.#client.add(undefined, { timeoutMs: LIMIT_MS });
      this.#calls.push({ startMs, endMs: performance.now(), count });
      await delay(5);
    }
  }

  #serve(memberId: number, more: Partial<ServeOptions> = {}): void {
    const program = join(__dirname, '..', 'programs', 'typed-member.mjs');
    this.#nodes.serve(memberId, program, { self: this.#addressOf(memberId), step: 1, ...more });
  }
}

function connectTo(address: string) {
  return connect(counter, { members: [address], connectTimeoutMs: LIMIT_MS });
}
