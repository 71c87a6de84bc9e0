// SPDX-License-Identifier: Apache-2.0
/** A server with topics, events and timers, and the application that uses it. */

import type { SimulatedCluster, SimulatedNode } from '@aeron/cluster/testing';
import type { SimulatedPlatform } from '@aeron/core/internal-testing';
import type { Topic } from '@aeron/topics';
import { CallError, type Definition, defineService, type ServiceClient, table } from '@aeron/typed';
import type { ServiceSimulation } from '@aeron/typed/testing';
import * as v from 'valibot';
import { Supervisor } from '../swarm/supervisor.ts';
import { contentOf, TopicsModel, VALUE_LENGTH, type Write } from './topics-model.ts';

/** Several timeouts of 10 s can follow each other: of an image, a request to an archive, a session. */
export const LIVENESS_LIMIT_MS = 60_000;
const BURST_COUNT = 44;
const RETRY_MS = 300;
const EVENT_LENGTH = 7000;

export const storageService = defineService({
  version: 1,
  topics: true,
  state: { counts: table<number>() },
  events: { rung: v.string() },
})
  .timer('ring', v.void(), ({ emit, state: { counts } }) => {
    counts.set('rung', (counts.get('rung') ?? 0) + 1);
    emit('rung', 'x'.repeat(EVENT_LENGTH));
  })
  .command('plan', v.array(v.number()), ({ after, state: { counts } }, delaysMs) => {
    counts.set('planned', (counts.get('planned') ?? 0) + delaysMs.length);
    for (const delayMs of delaysMs) {
      after(delayMs).ring();
    }
  })
  .query('count', v.string(), ({ state }, name) => state.counts.get(name) ?? 0);

type StorageShape = typeof storageService extends Definition<infer S> ? S : never;
export type Client = ServiceClient<StorageShape>;

export function volumeOf({ host }: SimulatedNode) {
  return host.disk.volumeOf('/data');
}

export function crash(client: Pick<Client, 'cluster'>): void {
  (client.cluster.config.platform as SimulatedPlatform).crash();
}

export class StorageClusterFixture {
  readonly cluster: SimulatedCluster;
  readonly supervisor: Supervisor;
  /** How often each thing has happened. */
  readonly actions = new Map<string, number>();
  /** All that the members and the tools have printed. */
  readonly output: readonly string[];
  model = new TopicsModel();
  client!: Client;
  writeCount = 0;
  crashCount = 0;
  /** Rises whenever the cluster is replaced by one with other data. */
  incarnation = 0;
  /** Whether all members have once started with a skewed clock. */
  hadWrongClock = false;
  readonly #topics = new Map<string, Topic>();
  readonly #connect: () => Promise<Client>;

  constructor({ cluster, connect }: ServiceSimulation<StorageShape>, output: readonly string[]) {
    this.cluster = cluster;
    this.output = output;
    this.supervisor = new Supervisor(cluster);
    this.#connect = connect;
  }

  /** Undefined without a leader. */
  get commitPosition(): number | undefined {
    return this.cluster.leader?.counter('COMMIT_POSITION')?.get();
  }

  count(action: string): void {
    this.actions.set(action, (this.actions.get(action) ?? 0) + 1);
    this.cluster.note(`=== ${action}`);
  }

  /** Replaces the application by a new process. */
  async reconnect(): Promise<void> {
    if (this.client !== undefined) {
      crash(this.client);
    }
    this.#topics.clear();
    this.client = await this.within('connecting', this.#connect());
  }

  /** @throws Error if the work fails or takes too long. */
  async within<Result>(what: string, work: Promise<Result>): Promise<Result> {
    let isOver = false;
    const end = (): void => {
      isOver = true;
    };
    work.then(end, end);
    try {
      await this.cluster.until(() => isOver, LIVENESS_LIMIT_MS);
      return await work;
    } catch (cause) {
      const freeLengths = this.cluster.nodes.map(volumeOf).map(({ capacity, used }) => capacity - used);
      throw new Error(`service cannot be restored: ${what} fails: freeLengths=${freeLengths}: ${cause}`, { cause });
    }
  }

  open(name: string): Promise<Topic> {
    return this.within(`opening ${name}`, this.client.topic(name, { create: false }));
  }

  async create(name: string, maxBytes: '1m' | '4m' | null = null): Promise<Topic> {
    const topic = await this.within(`creating ${name}`, this.client.topic(name, { maxBytes }));
    this.model.topics.set(name, new Map());
    return topic;
  }

  /** Publishes until this much is stored, or a call fails. @returns the code of that failure. */
  async tryPublish(name: string, length: number): Promise<string | undefined> {
    const topic = this.#topics.get(name) ?? (await this.open(name));
    this.#topics.set(name, topic);
    for (let count = Math.ceil(length / VALUE_LENGTH); count > 0; count -= BURST_COUNT) {
      const codes = await Promise.all(Array.from({ length: Math.min(count, BURST_COUNT) }, () => this.#write(topic)));
      const code = codes.find((each) => each !== undefined);
      if (code !== undefined) {
        return code;
      }
    }
    return undefined;
  }

  /** Waits through faults, and for retention. */
  async publish(name: string, length: number): Promise<void> {
    const retryUntilSuccess = async (partLength: number): Promise<void> => {
      while ((await this.tryPublish(name, partLength)) !== undefined) {
        await this.cluster.advance(RETRY_MS);
      }
    };
    for (let left = length; left > 0; left -= BURST_COUNT * VALUE_LENGTH) {
      await this.within(`publishing to ${name}`, retryUntilSuccess(Math.min(left, BURST_COUNT * VALUE_LENGTH)));
    }
  }

  /** The members stay down until `start`. */
  stop(nodes = this.cluster.nodes): void {
    for (const node of nodes) {
      this.supervisor.held.add(node);
      node.losePower();
    }
  }

  start(nodes = this.cluster.nodes): void {
    for (const node of nodes) {
      this.supervisor.held.delete(node);
      node.start();
    }
  }

  async #write(topic: Topic): Promise<string | undefined> {
    const writes = this.model.topics.get(topic.name) as Map<number, Write>;
    const write: Write = { serial: ++this.writeCount, afterPosition: this.commitPosition ?? 0 };
    writes.set(write.serial, write);
    try {
      const { offset } = await topic.publish(contentOf(write.serial), { timeoutMs: LIVENESS_LIMIT_MS / 2 });
      await this.within(
        'electing a leader',
        this.cluster.until(() => this.commitPosition !== undefined),
      );
      write.stored = { offset, position: this.commitPosition ?? Number.MAX_SAFE_INTEGER };
      return undefined;
    } catch (error) {
      if (!(error instanceof CallError)) {
        throw error;
      }
      if (error.outcome === 'not-applied') {
        writes.delete(write.serial);
      }
      return error.code;
    }
  }
}
