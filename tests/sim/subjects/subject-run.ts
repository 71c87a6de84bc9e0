// SPDX-License-Identifier: Apache-2.0
/** Applies operations to two publishers and two subscribers, and compares what the readers get with the model. */
import {
  isAeronError,
  type SubjectMessage,
  type SubjectPublisher,
  type SubjectSubscriber,
  type SubjectSubscription,
} from '@aeron/client';
import { checkCallbacks, type Event, Model, type Observed } from './model.ts';
import { CHANNELS, type Process, STREAM_ID, SubjectWorld } from './subject-world.ts';

export type Operation =
  | { kind: 'publish'; server: number; subjects: string[]; length: number; pauseMs: number }
  | { kind: 'remove'; server: number; subject: string }
  | {
      kind: 'subscribe';
      subscriber: number;
      pattern: string;
      latest: boolean;
      isAwaited: boolean;
      hasCallbacks: boolean;
    }
  | { kind: 'read'; reader: number; count: number }
  | { kind: 'unsubscribe'; reader: number }
  | { kind: 'freeze'; subscriber: number }
  | { kind: 'partition'; durationMs: number }
  | { kind: 'heal' }
  | { kind: 'list'; subscriber: number; servers: readonly number[] }
  | { kind: 'restart'; server: number; isKilled: boolean };

export interface Setup {
  readonly media: keyof typeof CHANNELS;
  readonly keepLast: boolean;
  readonly seed: number;
}

/** The first subscriber merges its publishers, and the second has `failover`. */
interface Side {
  readonly process: Process;
  readonly subscriber: SubjectSubscriber;
  readonly failover: boolean;
  servers: readonly number[];
  thaw?: (() => void) | undefined;
}

interface Reader {
  readonly side: Side;
  readonly pattern: string;
  readonly latest: boolean;
  readonly hasCallbacks: boolean;
  readonly observed: Observed[];
  /** See `checkCallbacks`. */
  log: string;
  subscription?: SubjectSubscription;
  isWaiting?: boolean;
}

export class SubjectRun {
  readonly #setup: Setup;
  readonly #model: Model;
  readonly #violations: string[] = [];
  readonly #readers: Reader[] = [];
  readonly #subscribers: Side[] = [];
  /** Every message is written into this buffer. */
  readonly #scratch = Buffer.alloc(30_000);
  #world!: SubjectWorld;
  /** A stream over IPC has only one publisher. */
  readonly #channels: readonly string[];
  readonly #servers: { process: Process; publisher: SubjectPublisher }[] = [];
  /** The length of the history after the last outage or change of publishers. Undefined if there was none. */
  #reconnectedAt: number | undefined;

  constructor(setup: Setup) {
    this.#setup = setup;
    this.#channels = setup.media === 'ipc' ? [CHANNELS.ipc] : [CHANNELS.udp, CHANNELS.udp.replace('9000', '9002')];
    this.#model = new Model(setup.keepLast);
  }

  /** @returns the violations. */
  async run(operations: readonly Operation[]): Promise<string[]> {
    const { media, seed } = this.#setup;
    const world = await SubjectWorld.start(seed);
    this.#world = world;
    world.world.network.setDefaultLink({ lossRate: seed % 2 === 0 ? 0.03 : 0 });
    const servers = [...this.#channels.keys()];
    for (const server of servers) {
      await this.#startPublisher(server);
    }
    for (const failover of [false, true]) {
      const process = world.spawn(media === 'ipc' ? 'server' : 'edge');
      const subscriber = await world.settle(
        process.aeron.addSubjectSubscriber(this.#channels, STREAM_ID, { failover }),
      );
      this.#subscribers.push({ process, subscriber, failover, servers });
    }
    for (const operation of operations) {
      await this.#apply(operation);
    }
    await this.#drain();
    this.#check();
    return this.#violations;
  }

  async #drain(): Promise<void> {
    await this.#heal();
    // Repeated loss can pause a stream for almost a second.
    for (let idleRounds = 0; idleRounds < 6; idleRounds++) {
      await this.#world.advance(300, 10);
      for (const reader of this.#readers) {
        idleRounds = (await this.#read(reader, 1000)) > 0 ? 0 : idleRounds;
      }
    }
  }

  #check(): void {
    const total = (name: 'droppedMessages' | 'queuedBytes' | 'subscriptions'): number =>
      this.#servers.reduce((sum, { publisher }) => sum + publisher.stats[name], 0);
    const hadOutage = this.#reconnectedAt !== undefined;
    for (const { subscription, latest, observed, hasCallbacks, log } of this.#readers) {
      this.#report(subscription === undefined ? 'subscribe did not resolve' : undefined);
      this.#report(hasCallbacks ? checkCallbacks(log, subscription?.isClosed === false) : undefined);
      for (const each of observed) {
        const connectedAt = Math.max(each.resolvedAt, this.#reconnectedAt ?? 0);
        const mayHaveGap = hadOutage || (!latest && total('droppedMessages') > 0);
        this.#report(each.segments.length > 1 && !mayHaveGap ? `${each.pattern} has a needless gap` : undefined);
        this.#report(latest ? this.#model.checkLatest(each, connectedAt, hadOutage) : this.#model.checkOrdered(each));
      }
    }
    const openCount = this.#readers.flatMap(({ observed }) => observed).filter(({ isComplete }) => isComplete).length;
    const count = total('subscriptions');
    const isTidy = total('queuedBytes') === 0 && count >= openCount && (hadOutage || count === openCount);
    this.#report(isTidy ? undefined : `the publishers ended with queued bytes, or ${count} subscriptions`);
    const expected = hadOutage ? ['PUBLISHER_UNREACHABLE', 'NOT_DELIVERED'] : [];
    this.#report(this.#world.reported.find(({ code }) => !expected.includes(code))?.stack);
  }

  #report(violation: string | undefined): void {
    this.#violations.push(...(violation === undefined ? [] : [violation]));
  }

  async #apply(operation: Operation): Promise<void> {
    const world = this.#world;
    const { history } = this.#model;
    const reader = 'reader' in operation ? this.#readers[operation.reader % this.#readers.length] : undefined;
    const side = 'subscriber' in operation ? this.#subscribers[operation.subscriber] : undefined;
    const server = 'server' in operation ? operation.server % this.#channels.length : 0;
    const publisher = this.#servers[server]?.publisher as SubjectPublisher;
    if (operation.kind === 'publish') {
      for (const subject of operation.subjects) {
        const number = history.push({ server, subject, number: history.length }) - 1;
        const bytes = this.#scratch.subarray(0, operation.length).fill(number);
        bytes.writeUInt32LE(number);
        publisher.publish(subject, bytes);
        bytes.fill(0xff);
      }
      await world.advance(operation.pauseMs);
    } else if (operation.kind === 'remove') {
      history.push({ server, subject: operation.subject, number: 'removed' });
      publisher.remove(operation.subject);
    } else if (operation.kind === 'subscribe' && side !== undefined && side.thaw === undefined) {
      const added = this.#subscribe(side, operation);
      for (let i = 0; operation.isAwaited && added.subscription === undefined && i < 200; i++) {
        await world.tick();
      }
    } else if (operation.kind === 'list' && side !== undefined) {
      await this.#list(side, [...new Set(operation.servers.map((each) => each % this.#channels.length))]);
    } else if (operation.kind === 'read' && reader !== undefined) {
      await this.#read(reader, operation.count);
    } else if (operation.kind === 'unsubscribe' && reader?.subscription !== undefined) {
      for (const each of reader.observed) {
        each.isComplete = false;
      }
      reader.subscription.close();
    } else if (operation.kind === 'freeze' && side !== undefined) {
      side.thaw ??= side.process.freeze();
    } else if (operation.kind === 'partition') {
      await this.#partition(operation.durationMs);
    } else if (operation.kind === 'heal') {
      await this.#heal();
    } else if (operation.kind === 'restart') {
      await this.#restart(server, operation.isKilled);
    }
  }

  #subscribe(side: Side, { pattern, latest, hasCallbacks }: Operation & { kind: 'subscribe' }): Reader {
    const groups = side.failover ? [side.servers] : side.servers.map((server) => [server]);
    const observed = groups.map((servers) => this.#observe(pattern, servers));
    const reader: Reader = { side, pattern, latest, hasCallbacks, observed, log: '' };
    const callbacks = {
      onGap: (channel: string) => this.#onGap(reader, channel),
      onCaughtUp: () => (reader.log += 'c'),
    };
    this.#readers.push(reader);
    void side.subscriber.subscribe(pattern, { latest, ...(hasCallbacks && callbacks) }).then((subscription) => {
      reader.subscription = subscription;
      for (const each of observed) {
        each.resolvedAt = this.#model.history.length;
      }
    });
    return reader;
  }

  #observe(pattern: string, servers: readonly number[]): Observed {
    const { length } = this.#model.history;
    return { pattern, servers, segments: [[]], calledAt: length, resolvedAt: length, isComplete: true };
  }

  /** The readers are drained first, because nothing tells them where the messages of a former publisher end. */
  async #list(side: Side, servers: readonly number[]): Promise<void> {
    await this.#drain();
    for (const reader of this.#readers.filter((each) => each.side === side && !each.subscription?.isClosed)) {
      for (const each of reader.observed) {
        each.servers = side.failover ? servers : each.servers;
        each.isComplete &&= each.servers.some((server) => servers.includes(server));
      }
      for (const server of side.failover ? [] : servers.filter((each) => !side.servers.includes(each))) {
        reader.observed.push(this.#observe(reader.pattern, [server]));
        reader.log += 'n';
      }
    }
    side.servers = servers;
    side.subscriber.setPublishers(servers.map((server) => this.#channels[server] as string));
    await this.#reconnect();
  }

  async #partition(durationMs: number): Promise<void> {
    const { network } = this.#world.world;
    this.#thaw();
    this.#world.partition();
    await this.#world.advance(durationMs, durationMs / 60);
    if (durationMs > 1000) {
      await this.#apply({ kind: 'publish', server: 0, subjects: ['a'], length: 8, pauseMs: 0 });
      await this.#apply({ kind: 'remove', server: 1, subject: 'a.b' });
      for (const reader of this.#readers) {
        reader.log += reader.latest ? 'n' : '';
      }
      network.heal();
      await this.#reconnect();
    }
    network.heal();
  }

  async #restart(server: number, isKilled: boolean): Promise<void> {
    const process = this.#servers[server]?.process as Process;
    this.#thaw();
    if (isKilled) {
      process.kill();
      await this.#world.advance(11_000, 100);
    } else {
      await this.#world.settle(process.aeron.close());
    }
    await this.#startPublisher(server);
    await this.#apply({ kind: 'publish', server, subjects: ['a', 'b.a'], length: 8, pauseMs: 0 });
    await this.#reconnect();
  }

  async #reconnect(): Promise<void> {
    await this.#world.advance(3000, 20);
    await this.#heal();
    this.#reconnectedAt = this.#model.history.length;
  }

  async #heal(): Promise<void> {
    this.#thaw();
    await this.#world.until(() => this.#subscribers.every(({ subscriber }) => subscriber.isConnected), 30_000, 20);
    await this.#world.advance(400, 10);
  }

  #thaw(): void {
    for (const side of this.#subscribers) {
      side.thaw?.();
      side.thaw = undefined;
    }
  }

  async #startPublisher(server: number): Promise<void> {
    const options = { keepLast: this.#setup.keepLast, maxQueuedBytes: 100_000 };
    const process = this.#world.spawn('server');
    const adding = process.aeron.addSubjectPublisher(this.#channels[server] as string, STREAM_ID, options);
    this.#servers[server] = { process, publisher: await this.#world.settle(adding) };
    this.#model.onStarted(server);
  }

  /** @returns the number of results. A call of `next` may stay pending. */
  async #read(reader: Reader, count: number): Promise<number> {
    let resultCount = 0;
    for (; resultCount < count && reader.subscription?.isClosed === false && !reader.isWaiting; resultCount++) {
      reader.isWaiting = true;
      reader.subscription
        .next()
        .then(
          ({ value }) => value && this.#onMessage(reader, value),
          (error) =>
            isAeronError(error, 'STREAM_GAP') && !reader.hasCallbacks
              ? this.#onGap(reader, this.#channels.find((channel) => error.message.includes(channel)) as string)
              : this.#report(error.stack),
        )
        .finally(() => (reader.isWaiting = false));
      await this.#world.tick(0.1);
    }
    return resultCount;
  }

  #segmentsOf({ side, observed }: Reader, server: number): Event[][] {
    return (observed.findLast(({ servers }) => side.failover || servers.includes(server)) as Observed).segments;
  }

  #onGap(reader: Reader, channel: string): void {
    reader.log += 'g';
    this.#segmentsOf(reader, this.#channels.indexOf(channel)).push([]);
  }

  #onMessage(reader: Reader, { subject, data, isRemoved, isKept, channel }: SubjectMessage): void {
    const server = this.#channels.indexOf(channel);
    const number = isRemoved ? 'removed' : data.readUInt32LE();
    const isIntact =
      number === 'removed' ||
      (this.#model.history[number]?.server === server && data.subarray(4).every((byte) => byte === number % 256));
    this.#report(isIntact ? undefined : `message ${number} has the wrong bytes or channel`);
    reader.log += isKept ? 'k' : 'm';
    this.#segmentsOf(reader, server).at(-1)?.push({ server, subject, number, isKept });
  }
}
