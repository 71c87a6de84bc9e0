// SPDX-License-Identifier: Apache-2.0
/**
 * A consumer follows a feed. It locks its name, and stores its progress under that name.
 * See docs/internals/archive.md#readers-and-copies.
 */
import type { Message } from '@aeron/client';
import {
  AeronError,
  ConfigurationError,
  checkArgument,
  checkOptions,
  type Duration,
  Expect,
  NS_PER_MS,
  type OptionKinds,
  toError,
  toMilliseconds,
  withFields,
} from '@aeron/core/internal';
import { RECORDING_NAME } from '../../common/recording-names.ts';
import type { ArchiveAccess } from '../control/archive-access.ts';
import type { RecordingDescriptor } from '../control/recording-descriptor.ts';
import {
  type Checkpoint,
  CheckpointFile,
  checkpointAt,
  isCheckpoint,
  NO_RECORDING,
  type RecordingCheckpoint,
  type SaveQueue,
} from './checkpoint.ts';
import { FeedReader, type FeedStart } from './feed-reader.ts';
import { resumeFeed, startOfFeed } from './feed-start.ts';
import { hashOfMessage, RunningFingerprint } from './fingerprint.ts';
import type { FollowListener } from './follow-recording.ts';
import type { LiveChannel } from './live-stream.ts';
import { type MessageSource, pullMessages } from './pull-messages.ts';
import { checkLiveOptions, READ_OPTIONS, recordingMessages } from './recording-messages.ts';
import { checkReplayChannel, type ReplayAddress } from './replay-channel.ts';

const DEFAULT_DIRECTORY = 'aeron-consumers';
const DEFAULT_SAVE_INTERVAL_MS = 1000;

/** The options of `ArchiveClient.consume`. */
export interface ConsumeOptions extends FollowListener, ReplayAddress {
  /** The consumer resumes from the last checkpoint saved under this name. A name can be used for only one feed. */
  readonly name: string;
  /**
   * A new consumer starts with the oldest message (`start`, the default), with what is recorded from now on (`now`), or
   * with what was recorded since a point in time.
   */
  readonly from?: 'start' | 'now' | Date | undefined;
  /** The directory that holds a checkpoint file and a lock file for each consumer name. Default `aeron-consumers`. */
  readonly checkpoints?: string | undefined;
  /**
   * Returns the `checkpoint` that the application has stored with its results, or undefined for a new consumer. It is
   * called once the consumer has locked its name. If this option is set, the consumer saves no checkpoint itself.
   */
  readonly loadCheckpoint?: (() => Checkpoint | undefined | Promise<Checkpoint | undefined>) | undefined;
  /**
   * The interval at which the checkpoint is saved. After a crash, the messages since the last save are redelivered. A
   * client saves at most 16 checkpoints at a time, so with many consumers a save can be late. Default 1000.
   */
  readonly saveIntervalMs?: Duration | undefined;
  /** The live stream, which is read once the consumer has caught up. By default all data comes from the archive. */
  readonly live?: LiveChannel | undefined;
  /** Whether messages have their `recordingTimeMs`. Default false, as it adds a round trip to the archive. */
  readonly times?: boolean | undefined;
  /** Default true: you may keep each message. If false, a message is valid only until the next one is requested. */
  readonly copy?: boolean | undefined;
  /** Aborts the iteration, which then rejects with the reason of the signal. */
  readonly signal?: AbortSignal | undefined;
}

const CONSUME_OPTIONS: OptionKinds<ConsumeOptions> = {
  ...READ_OPTIONS,
  name: Expect.required(Expect.name),
  from: Expect.either(Expect.date, Expect.oneOf('start', 'now')),
  checkpoints: Expect.name,
  loadCheckpoint: Expect.function,
  saveIntervalMs: Expect.timeout,
};

/**
 * A named reader of a feed, for use with `for await`. A message counts as processed when the next message is
 * requested. If the loop ends by a break or an error, the current message is redelivered at the next start.
 */
export class Consumer implements AsyncIterable<Message> {
  readonly #client: ArchiveAccess;
  readonly #source: number | string;
  readonly #options: ConsumeOptions;
  readonly #file: CheckpointFile;
  readonly #saveQueue: SaveQueue;
  /** Returns the checkpoint after the last yielded message. Undefined until iteration starts. */
  #getCheckpoint: (() => Checkpoint | undefined) | undefined;
  #savePromise: Promise<void> | undefined;
  #isSaveQueued = false;

  /** @throws AeronError INVALID_ARGUMENT. @internal */
  constructor(client: ArchiveAccess, source: number | string, options: ConsumeOptions, saveQueue: SaveQueue) {
    checkArgument('feed', source, Expect.either(Expect.safeInteger, RECORDING_NAME));
    checkOptions('options', options, CONSUME_OPTIONS);
    checkLiveOptions(options);
    checkReplayChannel(options.replayChannel, client.config.channels);
    this.#client = client;
    this.#source = source;
    this.#options = options;
    this.#saveQueue = saveQueue;
    this.#file = new CheckpointFile(client.config.platform, options.checkpoints ?? DEFAULT_DIRECTORY, options.name);
  }

  /**
   * The consumer's progress, including the last yielded message. An application that stores this checkpoint together
   * with its results processes each message exactly once. At the next start, the option `loadCheckpoint` must return
   * the stored checkpoint.
   *
   * @throws AeronError INVALID_ARGUMENT before the loop has found a recording.
   */
  get checkpoint(): Checkpoint {
    const checkpoint = this.#getCheckpoint?.();
    if (checkpoint === undefined) {
      throw new AeronError(
        'INVALID_ARGUMENT',
        withFields`the consumer has no checkpoint until iteration starts in a recording: name=${this.#options.name}`,
      );
    }
    return checkpoint;
  }

  /**
   * Starts to read.
   *
   * @throws ConfigurationError if another running consumer uses the same name, or if the name belongs to another
   * feed; FollowError if the archive does not have the next message.
   */
  [Symbol.asyncIterator](): AsyncGenerator<Message, undefined> {
    return pullMessages(this.#client, () => this.#open(), this.#options.signal);
  }

  async #open(): Promise<MessageSource> {
    const lock = this.#file.lock(this.#client.config.errorHandler);
    try {
      return this.#follow(await this.#findStart(), lock);
    } catch (error) {
      lock.close();
      throw error;
    }
  }

  get #resetAdvice(): string {
    const { name, loadCheckpoint } = this.#options;
    const action = loadCheckpoint
      ? `make loadCheckpoint return undefined for name=${name}`
      : `delete ${this.#file.path}`;
    return `To continue, ${action}. The consumer then starts at its "from" option, which defaults to the feed's oldest message.`;
  }

  async #findStart(): Promise<FeedStart> {
    const { name, from, loadCheckpoint, signal } = this.#options;
    const advice = this.#resetAdvice;
    const stored = loadCheckpoint ? await loadCheckpoint() : this.#file.load();
    if (stored === undefined) {
      return await startOfFeed(this.#client, this.#source, { from, signal }, this.#checkpointAt.bind(this));
    }
    if (!isCheckpoint(stored)) {
      throw new ConfigurationError(withFields`invalid consumer checkpoint: name=${name}. ${advice}`);
    }
    return await resumeFeed(this.#client, this.#source, stored, { name, advice, signal });
  }

  /** Computes the fingerprint before a position. Reads from the start of the term, the nearest known frame boundary. */
  async #checkpointAt(descriptor: RecordingDescriptor, position: number): Promise<RecordingCheckpoint> {
    const { recordingId, startPosition, termBufferLength } = descriptor;
    const { replayChannel, replayStreamId, signal } = this.#options;
    const end = Math.max(startPosition, position);
    const from = Math.max(startPosition, end - 1 - ((end - 1) % termBufferLength));
    const fingerprint = new RunningFingerprint();
    const options = { from, end, replayChannel, replayStreamId, signal, copy: false, times: false };
    for await (const message of from < end ? recordingMessages(this.#client, recordingId, options) : []) {
      fingerprint.add(message.image, from, message.position, hashOfMessage(message));
    }
    return checkpointAt(descriptor, end, fingerprint);
  }

  #follow(start: FeedStart, lock: { close(): void }): MessageSource {
    const client = this.#client;
    const { replayChannel, replayStreamId, live, copy = true, times = false } = this.#options;
    const saveIntervalMs = toMilliseconds('saveIntervalMs', this.#options.saveIntervalMs ?? DEFAULT_SAVE_INTERVAL_MS);
    const target = { advice: this.#resetAdvice, live, replayChannel, replayStreamId };
    const reader = new FeedReader(client, start, { ...this.#options, target, copy, times });
    const getCheckpoint = (includesLast = false): Checkpoint | undefined => {
      const earlier = reader.parts.map((part) => part.checkpoint(includesLast));
      const newest = earlier.pop() ?? (this.#options.from === 'now' ? NO_RECORDING : undefined);
      return newest && { ...newest, feed: start.feed, ...(earlier.length > 0 && { earlier }) };
    };
    this.#getCheckpoint = () => getCheckpoint(true);
    let nextSaveNs = Number.NEGATIVE_INFINITY;
    return {
      read: (): Message | undefined => reader.read(),
      commit: (): void => reader.lastPart?.commit(),
      get isLive() {
        return reader.isLive;
      },
      get fragmentsRead() {
        return reader.fragmentsRead;
      },
      get subscription() {
        return reader.subscription;
      },
      get dueNs() {
        return reader.dueNs;
      },
      work: (): boolean => {
        const nowNs = client.config.platform.clock.nanoTime();
        if (nowNs >= nextSaveNs && getCheckpoint() !== undefined) {
          nextSaveNs = nowNs + saveIntervalMs * NS_PER_MS;
          void this.#save(getCheckpoint);
        }
        return reader.work();
      },
      close: async (): Promise<void> => {
        try {
          reader.close();
          await this.#save(getCheckpoint);
        } finally {
          lock.close();
        }
      },
    };
  }

  /**
   * Saves the checkpoint. The position is read only when the save runs, so one queued save is enough. The first save
   * skips the queue: if a consumer that starts at `now` crashed before its first save, it would miss messages.
   */
  async #save(getCheckpoint: () => Checkpoint | undefined): Promise<void> {
    const { loadCheckpoint, onError = this.#client.config.errorHandler } = this.#options;
    if (loadCheckpoint === undefined && !this.#isSaveQueued) {
      this.#isSaveQueued = true;
      const save = async (): Promise<void> => {
        this.#isSaveQueued = false;
        const checkpoint = getCheckpoint();
        await (checkpoint && this.#file.save(checkpoint));
      };
      const enqueue = (): Promise<void> => this.#saveQueue.run(save);
      const saved = this.#savePromise === undefined ? save() : this.#savePromise.then(enqueue, enqueue);
      this.#savePromise = saved.catch((error) => onError(toError(error)));
    }
    await this.#savePromise;
  }
}
