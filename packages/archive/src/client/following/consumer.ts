// SPDX-License-Identifier: Apache-2.0
/**
 * Reads everything that is recorded of a stream, over any number of publishers and restarts, and stores its progress
 * under its name.
 *
 * Each publication has a recording of its own. Recordings that follow each other are read one after the other, and
 * those of publishers that run at the same time are read at the same time.
 */
import type { Message } from '@aeron/client';
import { ConfigurationError, isAeronError, NS_PER_MS, toError } from '@aeron/core/internal';
import type { ArchiveAccess, RecordingFilter } from '../control/archive-access.ts';
import type { RecordingDescriptor } from '../control/recording-descriptor.ts';
import { type Checkpoint, CheckpointFiles, type CheckpointStore, isCheckpoint } from './checkpoint.ts';
import type { ConsumeOptions } from './consumed-recording.ts';
import { ConsumedRecording, type RecordingStart } from './consumed-recording.ts';
import { type Fingerprint, hashOfMessage, RunningFingerprint } from './fingerprint.ts';
import { FollowError, historyChanged } from './follow-error.ts';
import { pullMessages } from './pull-messages.ts';
import { recordingMessages } from './recording-messages.ts';

const DEFAULT_DIRECTORY = 'aeron-consumers';
const DEFAULT_SAVE_INTERVAL_MS = 1000;
/** The interval at which to look for new recordings, and for old ones that were extended. */
const DISCOVERY_INTERVAL_MS = 250;
/** The number of stopped recordings to remember. Older ones are not expected to be extended. */
const MAX_REMEMBERED = 50;

/**
 * Iterate it to consume. A message counts as processed when the next one is requested; after a break or an error, it
 * comes again at the next start.
 */
export class Consumer implements AsyncIterable<Message> {
  readonly #client: ArchiveAccess;
  readonly #options: ConsumeOptions;
  readonly #store: CheckpointStore;
  /** Keyed by recording id, oldest first. */
  readonly #recordings = new Map<number, ConsumedRecording>();
  /** The recordings that are being read. The others are finished, or wait for one of these. */
  #current: readonly ConsumedRecording[] = [];
  /** Matching recordings with this id or a higher one are new. */
  #nextRecordingId = 0;
  /** Index of the current recording that was asked for a message last. */
  #turn = 0;
  /** The recording of the last message. */
  #last: ConsumedRecording | undefined;
  /**
   * False until a new consumer has listed the recordings. Data that was deleted before that does not count as missed.
   */
  #hasBegun = false;
  #isDiscovering = false;
  #nextDiscoveryNs = 0;
  #nextSaveNs = 0;
  #saving: Promise<void> = Promise.resolve();
  #failure: Error | undefined;

  constructor(client: ArchiveAccess, options: ConsumeOptions) {
    const { checkpoints = DEFAULT_DIRECTORY } = options;
    this.#client = client;
    this.#options = options;
    this.#store =
      typeof checkpoints === 'string' ? new CheckpointFiles(client.config.platform, checkpoints) : checkpoints;
  }

  /**
   * The consumer's progress, including the last yielded message. An application that stores this together with its
   * results processes each message exactly once. Its `checkpoints` must return it at the next start.
   */
  get checkpoint(): Checkpoint {
    return this.#checkpoint(true);
  }

  /** Starts to read. Only one loop at a time can read from a consumer. */
  async *[Symbol.asyncIterator](): AsyncGenerator<Message, undefined> {
    const checkpoint = await this.#store.load(this.#options.name);
    await (checkpoint === undefined ? this.#beginNew() : this.#resume(checkpoint));
    this.#chooseCurrent();
    const source = {
      fragmentsRead: 0,
      read: (): Message | undefined => this.#read(source),
      work: () => this.#work(),
      close: () => this.#close(),
    };
    return yield* pullMessages(this.#client, source, this.#options.signal);
  }

  get #nowNs(): number {
    return this.#client.config.platform.clock.nanoTime();
  }

  #checkpoint(isLastIncluded: boolean): Checkpoint {
    return {
      recordings: [...this.#recordings.values()].map((recording) =>
        recording.progress(isLastIncluded && recording === this.#last),
      ),
      nextRecordingId: this.#nextRecordingId,
    };
  }

  async #beginNew(): Promise<void> {
    const { from = 'start' } = this.#options;
    if (from === 'start') {
      return;
    }
    const starts: [RecordingDescriptor, number][] = [];
    for await (const descriptor of this.#client.recordings(this.#filter(0))) {
      const { recordingId } = descriptor;
      const position = await (from === 'now'
        ? this.#client.getMaxRecordedPosition(recordingId)
        : this.#client.getPositionAtTime(recordingId, from));
      starts.push([descriptor, position]);
    }
    for (const [index, [descriptor, position]] of starts.entries()) {
      // Older recordings that have stopped are not expected to be extended, and there may be many.
      const mayGrow = descriptor.stopPosition === -1 || index === starts.length - 1;
      this.#add(
        descriptor,
        mayGrow ? { position, fingerprint: await this.#fingerprintAt(descriptor, position) } : { position },
      );
    }
  }

  /** Reads the messages before a position, from the start of their term, which is the nearest known start of a frame. */
  async #fingerprintAt(descriptor: RecordingDescriptor, end: number): Promise<Fingerprint> {
    const { recordingId, startPosition, termBufferLength } = descriptor;
    const { replayChannel, replayStreamId, signal } = this.#options;
    const from = Math.max(startPosition, end - 1 - ((end - 1) % termBufferLength));
    const fingerprint = new RunningFingerprint();
    const options = { from, end, replayChannel, replayStreamId, signal };
    for await (const message of from < end ? recordingMessages(this.#client, recordingId, options) : []) {
      fingerprint.add(message.image, from, message.position, hashOfMessage(message));
    }
    return fingerprint;
  }

  get #advice(): string {
    const { name } = this.#options;
    const action =
      this.#store instanceof CheckpointFiles
        ? `delete ${this.#store.pathOf(name)}`
        : `let checkpoints.load return undefined for name=${name}`;
    return `To go on, ${action}. The consumer then begins at its option from: by default it reads everything again.`;
  }

  /** The id of the descriptor stood for another recording, or for none of this stream, when the consumer passed it. */
  #idReused({ recordingId, startTimestamp }: RecordingDescriptor): FollowError {
    const facts = `recordingId=${recordingId} startTimestamp=${startTimestamp} isIdReused=true`;
    return historyChanged(facts, this.#advice);
  }

  /** @throws FollowError if a recording is gone before it was consumed, or another one has its id. */
  async #resume(checkpoint: Checkpoint): Promise<void> {
    if (!isCheckpoint(checkpoint)) {
      throw new ConfigurationError(`not a checkpoint of a consumer: name=${this.#options.name}. ${this.#advice}`);
    }
    const { recordings, nextRecordingId } = checkpoint;
    for (const progress of recordings) {
      const { recordingId, position, startTimestamp, isFinished } = progress;
      const descriptor = await this.#client.listRecording(recordingId);
      if (descriptor?.startTimestamp === startTimestamp) {
        this.#add(descriptor, progress);
      } else if (descriptor !== undefined) {
        throw this.#idReused(descriptor);
      } else if (!isFinished) {
        const facts = `consumer=${this.#options.name} recordingId=${recordingId} position=${position}`;
        const text = `the recording was deleted before it was consumed: ${facts}. ${this.#advice}`;
        throw new FollowError('RECORDING_NOT_FOUND', text);
      }
    }
    this.#nextRecordingId = nextRecordingId;
    this.#hasBegun = true;
    await this.#reportDeleted(nextRecordingId);
  }

  /**
   * Reports recordings that came and went while the consumer was stopped. That is not a failure, because their stream
   * is unknown.
   */
  async #reportDeleted(fromRecordingId: number): Promise<void> {
    const { name, onError } = this.#options;
    if (onError === undefined) {
      return;
    }
    let expectedId = fromRecordingId;
    let count = 0;
    for await (const { recordingId } of this.#client.recordings({ fromRecordingId })) {
      count += recordingId - expectedId;
      expectedId = recordingId + 1;
    }
    if (count > 0) {
      const facts = `consumer=${name} count=${count} fromRecordingId=${fromRecordingId}`;
      const text = `recordings were deleted before the consumer saw them: ${facts}. If they were of its stream, it has missed messages.`;
      onError(new FollowError('RECORDING_NOT_FOUND', text));
    }
  }

  /**
   * Reports a new recording whose oldest segments were deleted. The only sign of that is a start position at a later
   * term boundary. A publisher can also begin there, so the consumer reports it and goes on.
   */
  #reportTrimmed({ recordingId, startPosition, termBufferLength }: RecordingDescriptor): void {
    if (this.#hasBegun && startPosition > 0 && startPosition % termBufferLength === 0) {
      const { name, onError = this.#client.config.errorHandler } = this.#options;
      const facts = `consumer=${name} recordingId=${recordingId} startPosition=${startPosition}`;
      const text = `the start of a recording is missing: ${facts}. Unless its publisher began there, the consumer has missed messages.`;
      onError(new FollowError('INVALID_START_POSITION', text));
    }
  }

  #read(source: { fragmentsRead: number }): Message | undefined {
    const recordings = this.#current;
    this.#last?.settle();
    source.fragmentsRead = 0;
    for (let i = 0; i < recordings.length; i++) {
      this.#turn = (this.#turn + 1) % recordings.length;
      const recording = recordings[this.#turn] as ConsumedRecording;
      const message = recording.read();
      source.fragmentsRead += recording.fragmentsRead;
      if (message !== undefined) {
        this.#last = recording;
        return message;
      }
    }
    return undefined;
  }

  #work(): boolean {
    if (this.#failure !== undefined) {
      throw this.#failure;
    }
    const nowNs = this.#nowNs;
    if (nowNs >= this.#nextDiscoveryNs && !this.#isDiscovering) {
      this.#isDiscovering = true;
      const [oldestId = 0] = this.#recordings.keys();
      this.#discover(oldestId).catch((error) => this.#onDiscoveryError(toError(error)));
    }
    if (nowNs >= this.#nextSaveNs) {
      const { saveIntervalMs = DEFAULT_SAVE_INTERVAL_MS } = this.#options;
      this.#nextSaveNs = nowNs + saveIntervalMs * NS_PER_MS;
      this.#save();
    }
    for (const recording of this.#current) {
      recording.work();
    }
    if (this.#current.some(({ isFinished }) => isFinished)) {
      this.#chooseCurrent();
    }
    return true;
  }

  #chooseCurrent(): void {
    const unfinished = [...this.#recordings.values()].filter(({ isFinished }) => !isFinished);
    this.#current = unfinished.filter((recording) => !unfinished.some((other) => recording.follows(other)));
  }

  /**
   * Looks for new recordings, and for old ones that were extended. An archive gives out its ids in order, so a recording
   * that is still there vouches for all lower ids. Without such a recording, they must all be looked at.
   *
   * @throws FollowError if there is a new recording among the ids that the consumer has passed.
   */
  async #discover(oldestId: number): Promise<void> {
    const unlisted = new Map(this.#recordings);
    for await (const descriptor of this.#client.recordings(this.#filter(oldestId))) {
      const known = this.#recordings.get(descriptor.recordingId);
      unlisted.delete(descriptor.recordingId);
      if (known?.descriptor.startTimestamp === descriptor.startTimestamp) {
        known.update(descriptor);
      } else if (oldestId > 0 && unlisted.size === this.#recordings.size) {
        return await this.#discover(0);
      } else if (descriptor.recordingId >= this.#nextRecordingId) {
        this.#reportTrimmed(descriptor);
        this.#add(descriptor, { position: descriptor.startPosition });
      } else {
        throw this.#idReused(descriptor);
      }
    }
    for (const [recordingId, { isFinished }] of unlisted) {
      if (isFinished) {
        this.#recordings.delete(recordingId);
      }
    }
    this.#hasBegun = true;
    this.#forgetOldest();
    this.#chooseCurrent();
    this.#nextDiscoveryNs = this.#nowNs + DISCOVERY_INTERVAL_MS * NS_PER_MS;
    this.#isDiscovering = false;
  }

  #onDiscoveryError(error: Error): void {
    this.#isDiscovering = false;
    if (isAeronError(error, 'ARCHIVE_DISCONNECTED') || isAeronError(error, 'TIMEOUT')) {
      this.#options.onError?.(error); // the known recordings can be read meanwhile
    } else {
      this.#failure = error;
    }
  }

  #filter(fromRecordingId: number): RecordingFilter {
    const { streamId, channel } = this.#options;
    return { fromRecordingId, streamId, channel };
  }

  #add(descriptor: RecordingDescriptor, start: RecordingStart): void {
    this.#recordings.set(
      descriptor.recordingId,
      new ConsumedRecording(this.#client, this.#options, descriptor, start, this.#advice),
    );
    this.#nextRecordingId = descriptor.recordingId + 1;
  }

  #forgetOldest(): void {
    for (const [recordingId, { isFinished }] of this.#recordings) {
      if (this.#recordings.size <= MAX_REMEMBERED || !isFinished) {
        return;
      }
      this.#recordings.delete(recordingId);
    }
  }

  #save(): void {
    const { name, onError = this.#client.config.errorHandler } = this.#options;
    // Each save waits for the previous one and then takes the newest positions, so a slow store never writes stale
    // ones.
    this.#saving = this.#saving
      .then(() => this.#store.save(name, this.#checkpoint(false)))
      .catch((error) => onError(toError(error)));
  }

  async #close(): Promise<void> {
    for (const recording of this.#recordings.values()) {
      recording.close();
    }
    this.#save();
    await this.#saving;
  }
}
