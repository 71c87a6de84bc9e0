// SPDX-License-Identifier: Apache-2.0
/** The applications of a feed. Each starts again when it fails, as under a supervisor. */
import { ArchiveClient, type ArchiveClientOptions, type Checkpoint, FollowError, FROM_START } from '@aeron/archive';
import { PersistentSubscription } from '@aeron/archive/low-level';
import { delay } from '@aeron/client/internal';
import type { SeededRandom, SimulatedPlatform } from '@aeron/core/internal-testing';
import { Violation } from '../archive-application.ts';
import type { Accepted, FeedHistory, Promised } from './feed-history.ts';
import type { Ending, Machine } from './machine.ts';
import { RecoveringCalls } from './recovering-calls.ts';

export const RECORDING_ID = 0;
export const STREAM_ID = 1001;
/** The text of the messages of a publisher that shares the stream, and is not recorded. */
export const OTHER_TEXT = 'other'.repeat(200);

export interface Feed {
  readonly random: SeededRandom;
  readonly history: FeedHistory;
  readonly channel: string;
  readonly resumes: boolean;
  note(what: string, details?: string): void;
  onViolation(violation: Error): void;
}

/** One incarnation of a program. */
interface Process {
  readonly options: ArchiveClientOptions & { readonly platform: SimulatedPlatform };
  readonly signal: AbortSignal;
  pause(durationMs: number): Promise<void>;
}

export abstract class Program {
  readonly name: string;
  readonly machine: Machine;
  protected readonly feed: Feed;
  #end: ((ending: Ending) => Promise<void>) | undefined;

  constructor(name: string, machine: Machine, feed: Feed) {
    this.name = name;
    this.machine = machine;
    this.feed = feed;
  }

  /** Does nothing if the program is running. */
  start(): void {
    if (this.#end !== undefined) {
      return;
    }
    const errorHandler = (error: Error): void => this.onReport(error);
    // Faults can follow each other without a pause, so an outage can be long.
    const options = {
      ...this.machine.clientOptions(),
      errorHandler,
      messageTimeoutNs: '4s',
      reconnectTimeoutNs: '90s',
    } as const;
    const stop = new AbortController();
    const running = this.#run({ options, signal: stop.signal, pause: (ms) => delay(options.platform.scheduler, ms) });
    this.#end = async (ending) => {
      if (ending === 'stop') {
        stop.abort();
        await running;
      }
      options.platform.crash();
    };
  }

  async end(ending: Ending): Promise<void> {
    await this.#end?.(ending);
    this.#end = undefined;
  }

  protected abstract work(client: ArchiveClient, process: Process): Promise<void>;

  protected onReport(error: Error): void {
    this.feed.note('report', `${this.name}: ${error.message.slice(0, 260)}`);
  }

  async #run(process: Process): Promise<void> {
    for (const { options, signal, pause } = process; !signal.aborted; await pause(300)) {
      try {
        await using client = await ArchiveClient.connect({ ...options, signal });
        await this.work(client, process);
      } catch (error) {
        this.feed.note('failed', `${this.name}: ${(error as Error).message.slice(0, 260)}`);
        if (error instanceof Violation) {
          this.feed.onViolation(error);
        }
      }
    }
  }
}

export class Publisher extends Program {
  /** One for each publication. */
  readonly #promises: (Promised & { durablePosition: number })[] = [];

  override end(ending: Ending): Promise<void> {
    const promised = this.#promises.at(-1);
    if (ending === 'kill' && promised !== undefined) {
      promised.upToPosition = promised.durablePosition;
    }
    return super.end(ending);
  }

  /** Without `autoRecover`, only `awaitDurable` protects against a power failure. */
  onPowerLost(): void {
    for (const promised of this.feed.resumes ? [] : this.#promises) {
      promised.upToPosition = promised.durablePosition;
    }
  }

  protected override onReport(error: Error): void {
    super.onReport(error);
    const promised = this.#promises.at(-1);
    const confirmed = /may not be recorded: .*?ackedPosition=(\d+)/.exec(error.message)?.[1];
    if (promised !== undefined && (confirmed !== undefined || error.message.includes('closed with unrecorded'))) {
      promised.upToPosition = Math.min(promised.upToPosition, Number(confirmed ?? promised.durablePosition));
      if (this.feed.resumes && !error.message.includes('the archive client was closed')) {
        this.feed.onViolation(new Violation(`a publication with resume has given up: ${error.message}`));
      }
    }
  }

  protected async work(client: ArchiveClient, { signal, pause }: Process): Promise<void> {
    const { random, history, resumes } = this.feed;
    const maxUnackedBytes = random.pick([20_000, 2 ** 26]);
    const { publication, recording } = await (resumes
      ? client.extendRecording(RECORDING_ID, { signal, autoRecover: true, maxUnackedBytes })
      : client.extendRecording(RECORDING_ID, { signal }));
    this.feed.note('extended', `position=${recording.position}`);
    history.onExtended(recording.position);
    const promised = { upToPosition: Number.POSITIVE_INFINITY, durablePosition: 0 };
    this.#promises.push(promised);
    // A reader can get a message before `offerAsync` resolves, so the history learns of it from the offer within.
    const offer: (text: string) => number = publication.offer.bind(publication);
    publication.offer = (text: unknown): number => {
      const position = offer(text as string);
      if (position > 0) {
        history.add(text as string, position, promised);
      }
      return position;
    };
    const calls = 'ackedPosition' in publication ? new RecoveringCalls(publication, this.feed, promised) : undefined;
    for (; !signal.aborted && !publication.isClosed; await pause(random.nextInt(300))) {
      for (let count = random.nextInt(8); count > 0; count--) {
        const text = `${history.all.length} `.padEnd(random.nextInt(random.pick([100, 100, 6000])), '.');
        // After a rejection the next message has another length, which matters at the end of a term.
        await (resumes && random.chance(0.5) ? publication.offerAsync(text, { signal }) : publication.offer(text));
      }
      await calls?.makeOne(signal, pause);
      if (resumes && random.chance(0.05)) {
        const onDurable = (position: number): void => {
          promised.durablePosition = Math.max(promised.durablePosition, position);
        };
        client.awaitDurable(RECORDING_ID, publication.position).then(onDurable, (error) => {
          if (!signal.aborted) {
            this.feed.onViolation(error);
          }
        });
      }
    }
  }
}

/** It may miss messages and get some twice, but each has its position. It keeps the publication connected. */
export class PlainSubscriber extends Program {
  protected async work({ aeron }: ArchiveClient, { signal }: Process): Promise<void> {
    const subscription = await aeron.addSubscription(this.feed.channel, STREAM_ID);
    for await (const message of subscription.messages({ signal })) {
      if (message.text() !== OTHER_TEXT) {
        this.feed.history.find(message.text(), message.position);
      }
    }
  }
}

export const READER_KINDS = ['replay', 'consume', 'persistent'] as const;

/** Its name is one of `READER_KINDS`. */
export class LateJoiner extends Program {
  last: Accepted | undefined;
  isLive = false;
  /** Each failure that claims a loss, with the last message before it. */
  readonly claims: { readonly error: Error; readonly last: Accepted | undefined }[] = [];
  #checkpoint: Checkpoint | undefined;
  readonly #listener = {
    onLiveJoined: (): void => {
      this.isLive = true;
      this.feed.note('joined live', this.name);
    },
    onLiveLeft: (): void => {
      this.isLive = false;
      this.feed.note('left live', this.name);
    },
  };

  protected async work(client: ArchiveClient, process: Process): Promise<void> {
    this.isLive = false;
    this.last = this.#checkpoint && this.last;
    try {
      await (this.name === 'persistent' ? this.#poll(client, process) : this.#loop(client, process));
    } catch (error) {
      if (error instanceof FollowError && !this.#isAsInJava(error)) {
        this.claims.push({ error, last: this.last });
        this.#checkpoint = undefined;
      }
      throw error;
    }
  }

  /** A PersistentSubscription also fails with its driver, and if an unrecorded stream continues. */
  #isAsInJava({ message }: FollowError): boolean {
    return (
      this.name === 'persistent' && /the Aeron client is closed|is ahead of the end of the recording/.test(message)
    );
  }

  async #loop(client: ArchiveClient, { signal }: Process): Promise<void> {
    const options = { ...this.#listener, signal, live: { channel: this.feed.channel, streamId: STREAM_ID } };
    const stored = { name: this.name, checkpoints: '/checkpoints', loadCheckpoint: () => this.#checkpoint };
    const consumer = this.name === 'consume' ? client.consume(RECORDING_ID, { ...options, ...stored }) : undefined;
    for await (const message of consumer ?? client.replay(RECORDING_ID, options)) {
      this.last = this.feed.history.next(this.last, message.text(), message.position);
      this.#checkpoint = consumer?.checkpoint;
    }
    throw new Violation('a loop with live has ended');
  }

  async #poll({ aeron }: ArchiveClient, { options, signal, pause }: Process): Promise<void> {
    let reported: Error | undefined;
    using subscription = PersistentSubscription.create({
      archive: { ...options, aeron },
      recordingId: RECORDING_ID,
      startPosition: FROM_START,
      liveChannel: this.feed.channel,
      liveStreamId: STREAM_ID,
      replayChannel: `aeron:udp?endpoint=${this.machine.name}:0`,
      replayStreamId: STREAM_ID + 1,
      listener: {
        ...this.#listener,
        onError: (error) => {
          reported = error;
          this.onReport(error);
        },
      },
    });
    for (; !subscription.hasFailed; await pause(10)) {
      signal.throwIfAborted();
      const messages: [string, number][] = [];
      subscription.poll(
        (buffer, at, length, { position }) => messages.push([buffer.getUtf8(at, length), position]),
        50,
      );
      for (const message of messages) {
        this.last = this.feed.history.next(this.last, ...message);
      }
    }
    throw reported === subscription.failureReason ? reported : new Violation('a final failure was not reported');
  }
}
