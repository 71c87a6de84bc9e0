// SPDX-License-Identifier: Apache-2.0
/**
 * Programs that use topics, and come, crash and go. The simulation and the chaos run both drive it. See
 * docs/internals/testing.md#random-runs.
 */
import type { SeededRandom } from '@aeron/core/internal-testing';
import type { CallError, StandbyTopicClient, Topic } from '@aeron/topics';
import { laggingConsumers } from './checker.ts';
import {
  type Consumer,
  FAILING_KEYS,
  type History,
  isStreamProcessor,
  type Moment,
  type Publish,
  type Reset,
  type Seen,
  type TopicPlan,
} from './history.ts';
import {
  Program,
  publish,
  type Store,
  seenOf,
  WORK_OPTIONS,
  type WorkloadClient,
  type WorkloadContext,
} from './program.ts';

const POLL_MS = 200;
const WITHOUT_END = { timeoutMs: Number.POSITIVE_INFINITY };
/** The program that makes the topics, resets consumers, and reads all at the end. */
const ADMIN = -1;
const OUTPUT_TOPIC = 'outputs';

/** The world in which the programs run. */
export interface WorkloadDependencies {
  readonly random: SeededRandom;
  /** Since 1970. */
  nowMs(): number;
  sleep(durationMs: number): Promise<void>;
  note(text: string): void;
  connect(): Promise<WorkloadClient>;
  connectStandby?: (() => Promise<StandbyTopicClient>) | undefined;
  /** Kills a client without notifying the cluster about its loops. */
  crash(client: WorkloadClient): void;
  readonly block?: WorkloadContext['block'];
}

export interface WorkloadPlan {
  readonly topics: readonly TopicPlan[];
  /** The programs that run at the same time. */
  readonly programCount: number;
  readonly maxLifeMs: number;
  /** Between two bursts of a producer. */
  readonly maxPauseMs: number;
  readonly deadlineMs: number;
}

export class TopicWorkload implements WorkloadContext {
  readonly history: History;
  readonly random: SeededRandom;
  readonly stores = new Map<Consumer, Store>();
  readonly unsent = new Map<string, Publish[]>();
  readonly maxPauseMs: number;
  readonly block: WorkloadContext['block'];
  isLoaded = true;
  /** Rejects if a program hits an error that is not one of a call. */
  readonly failed: Promise<never>;
  readonly #world: WorkloadDependencies;
  readonly #plan: WorkloadPlan;
  readonly #topics = new Map<string, Topic>();
  #output!: Topic;
  #fail!: (error: unknown) => void;
  #stepCount = 0;
  #programCount = 0;

  constructor(world: WorkloadDependencies, plan: WorkloadPlan) {
    const { topics, deadlineMs } = plan;
    const consumers = topics.flatMap(({ name: topic }) =>
      (['journal', 'plain', 'shared'] as const).map((name) => ({
        topic,
        name,
        handlings: [],
        grants: [],
        resets: [],
        rejections: [],
      })),
    );
    this.history = { topics, deadlineMs, publishes: [], loops: [], consumers, errors: [], restores: [], remains: {} };
    this.random = world.random.fork();
    this.maxPauseMs = plan.maxPauseMs;
    this.block = world.block;
    this.#world = world;
    this.#plan = plan;
    this.failed = new Promise((_, reject) => {
      this.#fail = reject;
    });
    for (const consumer of consumers.filter(({ name }) => name === 'journal')) {
      this.stores.set(consumer, { epoch: 0, checkpoint: undefined });
    }
  }

  get confirmedCount(): number {
    return this.history.publishes.filter(({ offset }) => offset !== undefined).length;
  }

  readonly now = (): Moment => ({ step: ++this.#stepCount, timeMs: this.#world.nowMs() });

  readonly sleep = (durationMs: number): Promise<void> => this.#world.sleep(durationMs);

  /** Makes the topics and their consumers, so that each backup has them, and starts the programs. */
  async start(): Promise<void> {
    const admin = await this.#world.connect();
    this.#output = await admin.topic(OUTPUT_TOPIC);
    for (const { name, ...settings } of this.#plan.topics) {
      const topic = await admin.topic(name, { ...settings, duplicateWindow: '24h' });
      const abort = new AbortController();
      const { signal } = abort;
      const loops = Promise.allSettled([
        topic.consume('journal', { signal }).next(),
        topic.consume('plain', { signal }).next(),
        topic.work('shared', { ...WORK_OPTIONS, signal }, () => undefined),
      ]);
      while ((await topic.consumers()).length < 3) {
        await this.sleep(1);
      }
      abort.abort();
      await loops;
      this.#topics.set(name, topic);
      this.unsent.set(name, []);
    }
    for (let slot = 0; slot < this.#plan.programCount; slot++) {
      this.#keepRunning(slot, false).catch(this.#fail);
    }
    if (this.#world.connectStandby !== undefined) {
      this.#keepRunning(0, true).catch(this.#fail);
    }
  }

  async reset({ topic, name }: Consumer, reset: Reset): Promise<void> {
    const handle = this.#topics.get(topic) as Topic;
    this.#world.note(`a consumer is reset: topic=${topic} consumer=${name}`);
    reset.offset = (
      await this.#retryUntilSuccess(() => handle.resetConsumer(name, 'start', { ...WITHOUT_END, force: true }))
    ).offset;
    reset.ended = this.now();
  }

  /**
   * Ends the load, gives the consumers time to reach the end, and reads what remains. The cluster must be healthy.
   *
   * @param limitMs it restarts whenever the lag of a topic reaches a new low.
   */
  async finish(limitMs: number): Promise<void> {
    const { history } = this;
    let endMs = this.#world.nowMs() + limitMs;
    const waitFor = async (condition: () => Promise<boolean> | boolean): Promise<void> => {
      while (!(await condition()) && this.#world.nowMs() < endMs) {
        await this.sleep(POLL_MS);
      }
    };
    this.isLoaded = false;
    const lengths = (): Promise<number[]> =>
      Promise.all(
        Array.from(this.#topics.values(), (topic) =>
          topic.info().then(({ nextOffset, delayedCount }) => (delayedCount ? -1 : nextOffset)),
        ),
      );
    // The calls of crashed programs never end, so the topics themselves must show that nothing is in flight.
    await waitFor(async () => {
      const before = await this.#retryUntilSuccess(lengths);
      await this.sleep(1000);
      return !before.includes(-1) && `${before}` === `${await this.#retryUntilSuccess(lengths)}`;
    });
    for (const [name, topic] of this.#topics) {
      // From here on nothing is deleted, so each loop must get the last message.
      await this.#retryUntilSuccess(() => topic.configure({ maxAge: null, maxBytes: null }));
      const send = (key: string | undefined) =>
        publish(this, topic, { program: ADMIN, key, id: undefined, length: 16, delayMs: undefined });
      await send(undefined);
      let lowestLag = Number.POSITIVE_INFINITY;
      await waitFor(async () => {
        const lag = (await topic.consumers()).reduce((sum, { lagMessages }) => sum + lagMessages, 0);
        endMs = lag < lowestLag ? this.#world.nowMs() + limitMs : endMs;
        lowestLag = Math.min(lowestLag, lag);
        return lag === 0;
      });
      // Healthy keys must continue beside the failing ones. The same workers have lived through all earlier hangs.
      // So must all readers beside a reminder for next week. Below feature level 4, it would hold them up.
      if (history.publishes.some(({ offset }) => offset === -1)) {
        await publish(this, topic, { program: ADMIN, key: 'healthy', id: undefined, length: 16, delayMs: 6e8 });
      }
      await Promise.all([...FAILING_KEYS, FAILING_KEYS[0], 'healthy'].map(send));
      const lastCall = history.publishes.length - 1;
      const { handlings = [] } = history.consumers.find((each) => each.topic === name && each.name === 'shared') ?? {};
      await waitFor(async () => {
        const isHandled =
          handlings.some(({ message, done }) => message.call === lastCall && done !== undefined) ||
          (await topic.deadLetters('shared').last())?.key === 'healthy';
        return isHandled && laggingConsumers(history, name, lastCall).length === 0;
      });
      await this.#readRemains(topic);
    }
  }

  async #readRemains(topic: Topic): Promise<void> {
    const { firstOffset, nextOffset } = await topic.info();
    const { firstOffset: deletedLetterCount } = await topic.deadLetters('shared').info();
    const [messages, deadLetters]: [Seen[], Seen[]] = [[], []];
    const outputs: number[] = [];
    const consumers = await topic.consumers();
    this.history.remains[topic.name] = {
      firstOffset,
      nextOffset,
      messages,
      deadLetters,
      deletedLetterCount,
      expiredCount: consumers.find(({ name }) => name === 'shared')?.expiredCount ?? 0,
      outputs,
      at: this.now(),
    };
    this.#world.note(`the consumers at the end: ${JSON.stringify(consumers)}`);
    for await (const message of topic.read({ end: 'now' })) {
      messages.push(seenOf(message));
    }
    for await (const letter of topic.deadLetters('shared').read({ end: 'now' })) {
      const { 'aeron-offset': offset, 'aeron-time-ms': timeMs } = letter.headers;
      deadLetters.push(seenOf({ ...letter, offset: Number(offset), timeMs: Number(timeMs) }));
    }
    for await (const { value } of this.#output.read({ end: 'now' })) {
      outputs.push(...[Number(value)].filter((call) => this.history.publishes[call]?.topic === topic.name));
    }
  }

  /** Runs one program after the other. The last one stays. */
  async #keepRunning(slot: number, isAtStandby: boolean): Promise<void> {
    const world = this.#world;
    const random = this.random.fork();
    const connect = (isAtStandby ? world.connectStandby : world.connect) as WorkloadDependencies['connect'];
    for (;;) {
      const client = await this.#retryUntilSuccess(connect);
      const open = (name: string) => this.#retryUntilSuccess(() => client.topic(name, { create: false }));
      const output = await open(OUTPUT_TOPIC);
      const opened = await Promise.all(this.#plan.topics.map(async (plan) => ({ plan, topic: await open(plan.name) })));
      let hasCrashed = false;
      let onCrash = (): void => undefined;
      const crashed = new Promise<void>((resolve) => (onCrash = resolve));
      const crash = (): void => {
        world.note(`program ${program.id} crashes`);
        hasCrashed = true;
        world.crash(client);
        program.end(true);
        onCrash();
      };
      const program = new Program(this, this.#programCount++, client, crash);
      world.note(`program ${program.id} starts: atStandby=${isAtStandby} timeMs=${world.nowMs()}`);
      for (const [index, { plan, topic }] of opened.entries()) {
        const roles = isAtStandby
          ? [program.read(topic, true)]
          : this.#rolesOf(program, topic, output, plan, slot + index);
        Promise.all(roles).catch(this.#fail);
      }
      await Promise.race([crashed, this.sleep(random.nextInt(this.#plan.maxLifeMs))]);
      if (hasCrashed) {
        continue;
      }
      if (!this.isLoaded) {
        return;
      }
      if (random.chance(0.5)) {
        crash();
      } else {
        world.note(`program ${program.id} closes`);
        program.end(false);
        await client.close();
      }
    }
  }

  /** With three programs, each topic has two producers, two instances of each consumer, and one reader. */
  #rolesOf(program: Program, topic: Topic, output: Topic, plan: TopicPlan, turn: number): Promise<void>[] {
    const [journal, plain, shared] = this.history.consumers.filter((each) => each.topic === plan.name) as [
      Consumer,
      Consumer,
      Consumer,
    ];
    const work = () => program.work(topic, shared, isStreamProcessor(plan) ? output : undefined);
    const roles = [
      () => [program.produce(topic, plan), program.consume(topic, journal), work()],
      () => [program.produce(topic, plan), program.consume(topic, plain), work()],
      () => [program.read(topic, false), program.consume(topic, journal), program.consume(topic, plain)],
    ];
    return roles[turn % roles.length]?.() ?? [];
  }

  /** Retries a call that faults can defeat. */
  async #retryUntilSuccess<Result>(call: () => Promise<Result>): Promise<Result> {
    for (; ; await this.sleep(POLL_MS)) {
      try {
        return await call();
      } catch (error) {
        if (typeof (error as CallError).code !== 'string') {
          throw error;
        }
        this.#world.note(`a call is repeated: ${(error as Error).message}`);
      }
    }
  }
}
