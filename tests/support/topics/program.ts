// SPDX-License-Identifier: Apache-2.0
/** One program of a random run: a client that publishes, reads, consumes and works, and records all that it sees. */
import { setMaxListeners } from 'node:events';
import { crc32 } from 'node:zlib';
import type { SeededRandom } from '@aeron/core/internal-testing';
import type { CallError, Message, Topic, TopicClient, TopicPosition, WorkMessage, WorkOptions } from '@aeron/topics';
import {
  type Consumer,
  FAILING_KEYS,
  type Handling,
  type History,
  type Loop,
  type Moment,
  type Publish,
  type Reset,
  type Seen,
  type TopicPlan,
} from './history.ts';

/** A client over either transport. */
export type WorkloadClient = Pick<TopicClient, 'topic' | 'close'>;

const KEY_COUNT = 40;
/** One call of this many is a message at which each worker fails. */
const POISON_PERIOD = 97;
/** The same for a message whose function never ends, and for one that ends the program. Both heal after the load. */
const HANG_PERIOD = 131;
const CRASH_PERIOD = 401;
/** Longer than the `maxAge` of a topic, so that some retries are deleted while they wait. */
const MAX_WAIT_MS = 6000;
const NEVER = new Promise<never>(() => undefined);
const MAX_PENDING_COUNT = 150;
/** A producer that starts again can't know whether its last messages have arrived. */
const RESENT_COUNT = 5;
const LONG_VALUE_LENGTH = 3000;
export const WORK_OPTIONS = { maxDeliveries: 3, backoff: 50, concurrency: 8 };

/** The database of the consumer `journal`, which outlives programs. */
export interface Store {
  epoch: number;
  checkpoint: string | undefined;
}

/** What the programs of a run share. */
export interface WorkloadContext {
  readonly history: History;
  readonly random: SeededRandom;
  readonly stores: ReadonlyMap<Consumer, Store>;
  /** By topic: the ids that ended programs have left to send again. */
  readonly unsent: Map<string, Publish[]>;
  /** While it is false, producers are idle, and no function is slow. */
  readonly isLoaded: boolean;
  readonly maxPauseMs: number;
  now(): Moment;
  sleep(durationMs: number): Promise<void>;
  /** Stops the event loop of a client. Undefined where all programs share one. @returns what lets it continue. */
  readonly block: ((client: WorkloadClient) => () => void) | undefined;
  /** Continues at the oldest message, as the error of a gap advises. */
  reset(consumer: Consumer, reset: Reset): Promise<void>;
}

type Contents = Pick<Message, 'key' | 'id' | 'value'> & { readonly headers?: Message['headers'] };

function checksumOf({ key, id, headers, value }: Contents): number {
  return crc32(value, crc32(`${key} ${id} ${headers?.['call']}`));
}

export function seenOf(message: Contents & Pick<Message, 'offset' | 'timeMs'>): Seen {
  const { offset, timeMs, headers } = message;
  return { call: Number(headers?.['call']), offset, timeMs, checksum: checksumOf(message) };
}

/** Publishes one message, and records its outcome. */
export async function publish(
  fixture: Pick<WorkloadContext, 'history' | 'now'>,
  topic: Topic,
  { program, key, id, length, delayMs }: Pick<Publish, 'program' | 'key' | 'id' | 'length' | 'delayMs'>,
  isAlive = (): boolean => true,
): Promise<void> {
  const { publishes } = fixture.history;
  const value = Buffer.alloc(length, `${id ?? publishes.length} `); // a repeated id needs the same value
  const options = { key, id, headers: { call: String(publishes.length) }, delay: delayMs };
  const checksum = checksumOf({ ...options, value });
  const info = { topic: topic.name, program, key, id, length, checksum, delayMs };
  const call: Publish = { ...info, began: fixture.now(), outcome: 'unknown' };
  publishes.push(call);
  const result = await topic.publish(value, options).then(
    ({ offset, isDuplicate }) => ({ outcome: isDuplicate ? 'duplicate' : 'stored', offset }),
    (error: CallError) => (error.outcome === undefined ? Promise.reject(error) : { outcome: error.outcome }),
  );
  if (isAlive()) {
    Object.assign(call, result, { ended: fixture.now() });
  }
}

export class Program {
  readonly id: number;
  readonly client: WorkloadClient;
  readonly #scene: WorkloadContext;
  readonly #random: SeededRandom;
  readonly #abort = new AbortController();
  readonly #holdings = new Set<Handling>();
  readonly #loops = new Set<Loop>();
  readonly #crash: () => void;
  #hasCrashed = false;
  /** Resolves at the end of the present block. */
  #blocked: Promise<void> | undefined;

  /** @param crash must call `end` immediately. */
  constructor(fixture: WorkloadContext, id: number, client: WorkloadClient, crash: () => void) {
    this.#crash = crash;
    this.#scene = fixture;
    this.#random = fixture.random.fork();
    this.id = id;
    this.client = client;
    setMaxListeners(64, this.#abort.signal); // each loop on each topic listens to it
  }

  get #isRunning(): boolean {
    return !this.#abort.signal.aborted;
  }

  /** Call it when the client ends. After a crash, nothing that the program does has an effect. */
  end(isCrash: boolean): void {
    const { history, unsent, now } = this.#scene;
    this.#hasCrashed = isCrash;
    for (const holding of isCrash ? this.#holdings : []) {
      holding.released ??= now();
      holding.hasCrashed = true;
    }
    for (const loop of this.#loops) {
      loop.isOpen = false;
    }
    for (const [name, calls] of unsent) {
      const own = history.publishes.filter(({ program, topic, id }) => program === this.id && topic === name && id);
      calls.push(...own.filter(({ outcome }, at) => outcome === 'unknown' || at >= own.length - RESENT_COUNT));
    }
    this.#abort.abort();
  }

  async produce(topic: Topic, { maxBytes }: TopicPlan): Promise<void> {
    const fixture = this.#scene;
    const random = this.#random;
    let pendingCount = 0;
    let failure: unknown;
    const send = (fields: Pick<Publish, 'key' | 'id' | 'length' | 'delayMs'>): void => {
      pendingCount++;
      publish(fixture, topic, { ...fields, program: this.id }, () => !this.#hasCrashed).then(
        () => pendingCount--,
        (error) => (failure = error),
      );
    };
    for (; this.#isRunning && fixture.isLoaded; await this.#sleep(random.nextInt(fixture.maxPauseMs))) {
      if (failure !== undefined) {
        throw failure;
      }
      fixture.unsent.get(topic.name)?.splice(0).forEach(send);
      for (let count = random.pick([1, 1, 3, 20]); count > 0 && pendingCount < MAX_PENDING_COUNT; count--) {
        send({
          key: random.chance(0.8) ? `k${random.nextInt(KEY_COUNT)}` : undefined,
          id: random.chance(0.5) ? `id${fixture.history.publishes.length}` : undefined,
          length: maxBytes === undefined ? random.pick([16, 16, 100, 1500]) : LONG_VALUE_LENGTH,
          delayMs: random.chance(0.03) ? random.nextInt(MAX_WAIT_MS) : undefined,
        });
      }
    }
  }

  /** Runs loops from all kinds of start position, one after the other. Once the load has ended, a loop stays. */
  async read(topic: Pick<Topic, 'name' | 'read'>, isAtStandby: boolean): Promise<void> {
    const fixture = this.#scene;
    const random = this.#random;
    const { signal } = this.#abort;
    let last: Message | undefined;
    while (this.#isRunning) {
      const [from, position] = this.#chooseStart(last);
      const loop: Loop = { topic: topic.name, isAtStandby, began: fixture.now(), from, messages: [], isOpen: true };
      const count = random.pick([3, 50, 1000]);
      fixture.history.loops.push(loop);
      this.#loops.add(loop);
      try {
        for await (const message of topic.read({ from: position, signal })) {
          last = message;
          if (loop.messages.push(seenOf(message)) >= count && fixture.isLoaded) {
            break;
          }
          await this.#dawdle();
        }
      } catch (error) {
        last = undefined;
        await this.#onError(topic.name, undefined, error);
      }
      loop.isOpen = false;
    }
  }

  #chooseStart(last: Message | undefined): readonly [Loop['from'], TopicPosition] {
    const random = this.#random;
    if (last === undefined || !this.#scene.isLoaded) {
      const from = this.#scene.isLoaded && random.chance(0.7) ? 'now' : 'start';
      return [from, from];
    }
    const offset = Math.max(0, last.offset - random.nextInt(30));
    const timeMs = last.timeMs - random.pick([0, 1, random.nextInt(2000)]);
    return random.pick<readonly [Loop['from'], TopicPosition]>([
      [{ after: seenOf(last) }, last.checkpoint],
      [{ after: seenOf(last) }, last.checkpoint],
      [{ offset }, { offset }],
      [{ timeMs }, new Date(timeMs)],
    ]);
  }

  /**
   * The journal follows the guide: its transaction stores effect and checkpoint, unless a later instance has been
   * there.
   */
  async consume(topic: Topic, consumer: Consumer): Promise<void> {
    const fixture = this.#scene;
    const store = fixture.stores.get(consumer);
    let epoch = 0;
    const checkpoint = (grant: { readonly epoch: number }): string | undefined => {
      epoch = grant.epoch;
      consumer.grants.push({ epoch, at: fixture.now() });
      Object.assign(store as Store, { epoch: Math.max((store as Store).epoch, epoch) });
      return store?.checkpoint;
    };
    const options = { signal: this.#abort.signal, checkpoint: store && checkpoint };
    while (this.#isRunning) {
      try {
        for await (const message of topic.consume(consumer.name, options)) {
          const handling: Handling = { message: seenOf(message), program: this.id, epoch, began: fixture.now() };
          consumer.handlings.push(handling);
          await this.#dawdle();
          if (this.#hasCrashed || (store !== undefined && store.epoch !== epoch)) {
            break;
          }
          handling.done = fixture.now();
          Object.assign(store ?? {}, { checkpoint: message.checkpoint });
        }
      } catch (error) {
        await this.#onError(topic.name, consumer, error);
      }
    }
  }

  /** @param output the topic to which the functions publish, if this is a stream CPU. */
  async work(topic: Topic, consumer: Consumer, output: Topic | undefined): Promise<void> {
    const { history, now } = this.#scene;
    const options: WorkOptions = {
      ...WORK_OPTIONS,
      deadline: history.deadlineMs,
      signal: this.#abort.signal,
      onError: (_, { reason }) => reason === 'rejected' && consumer.rejections.push(now()),
    };
    while (this.#isRunning) {
      const working = topic.work(consumer.name, options, async (message) => {
        if (this.#hasCrashed) {
          return NEVER;
        }
        const { redeliveryReason, signal } = message;
        const handling: Handling = { message: seenOf(message), program: this.id, began: now(), redeliveryReason };
        const release = (): void => {
          handling.released ??= now();
          handling.isOverdue ??= signal.aborted;
          this.#holdings.delete(handling);
        };
        handling.wasBlocked = this.#blocked !== undefined;
        consumer.handlings.push(handling);
        this.#holdings.add(handling);
        signal.addEventListener('abort', release);
        try {
          await this.#handle(message, handling, output);
        } catch (error) {
          handling.failed = now();
          throw error;
        } finally {
          release();
        }
      });
      await working.catch((error) => this.#onError(topic.name, consumer, error));
    }
  }

  /** All that the function of a real worker may do. */
  async #handle(message: WorkMessage, handling: Handling, output: Topic | undefined): Promise<void> {
    const { history, isLoaded, now } = this.#scene;
    const random = this.#random;
    const { call } = handling.message;
    const isSick = FAILING_KEYS.includes(message.key);
    if (isLoaded && this.#isRunning && call % CRASH_PERIOD === CRASH_PERIOD - 1) {
      this.#crash();
    }
    if (isSick ? message.key !== FAILING_KEYS[0] : isLoaded && call % HANG_PERIOD === HANG_PERIOD - 1) {
      await NEVER;
    }
    if (random.chance(0.01)) {
      await message.extend();
    }
    // The report of such a function and the end of its lease race each other.
    await (isLoaded && random.chance(0.005)
      ? this.#sleep(history.deadlineMs - 40 + random.nextInt(80))
      : this.#dawdle());
    if (this.#hasCrashed) {
      await NEVER;
    }
    if (output !== undefined) {
      message.publish(output, String(call), { key: message.key });
    }
    if (isSick || (isLoaded && random.chance(0.01))) {
      handling.retryMs = isSick ? 3_600_000 : random.nextInt(MAX_WAIT_MS);
      handling.failed = now();
      return message.retry(handling.retryMs);
    }
    if (call % POISON_PERIOD === 0 || random.chance(0.02)) {
      throw new Error('the function has failed');
    }
    handling.done = now();
  }

  /** Most messages take no time. A few take longer than a deadline, and a few block the whole program. */
  async #dawdle(): Promise<void> {
    const { block, history, isLoaded, sleep } = this.#scene;
    const random = this.#random;
    if (isLoaded && block !== undefined && this.#blocked === undefined && random.chance(0.002)) {
      const goOn = block(this.client);
      this.#holdings.forEach((holding) => void Object.assign(holding, { wasBlocked: true }));
      this.#blocked = sleep(random.nextInt(2 * history.deadlineMs)).then(() => {
        this.#blocked = undefined;
        goOn();
      });
    }
    await (isLoaded && random.chance(0.05)
      ? this.#sleep(random.nextInt(random.chance(0.03) ? 2 * history.deadlineMs : 60))
      : this.#blocked);
  }

  async #sleep(durationMs: number): Promise<void> {
    await this.#scene.sleep(durationMs);
    await this.#blocked;
  }

  /** Does what docs/reference/TOPICS.md advises. */
  async #onError(topic: string, consumer: Consumer | undefined, error: unknown): Promise<void> {
    const fixture = this.#scene;
    if (!this.#isRunning) {
      return;
    }
    const { code, message: text } = error as CallError;
    fixture.history.errors.push({ topic, consumer: consumer?.name, code, text, at: fixture.now() });
    const isRejected = code === 'INCARNATION_CHANGED' && text.includes('delete your checkpoint');
    if (consumer !== undefined && (code === 'MESSAGES_DELETED' || isRejected)) {
      const store = fixture.stores.get(consumer);
      const reset = { began: fixture.now() };
      consumer.resets.push(reset);
      // No instance has that epoch, so none stores a checkpoint before it has read the store again.
      Object.assign(store ?? {}, { checkpoint: undefined, epoch: Math.floor(store?.epoch ?? 0) + 0.5 });
      await fixture.reset(consumer, reset);
    }
    await fixture.sleep(100);
  }
}
