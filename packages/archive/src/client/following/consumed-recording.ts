// SPDX-License-Identifier: Apache-2.0
/** One of the recordings that a consumer reads. */
import type { Message } from '@aeron/client';
import type { Task } from '@aeron/core/internal';
import type { ArchiveAccess } from '../control/archive-access.ts';
import type { RecordingDescriptor } from '../control/recording-descriptor.ts';
import type { CheckpointStore, RecordingProgress } from './checkpoint.ts';
import { RunningFingerprint } from './fingerprint.ts';
import { type FollowListener, type FollowState, type LiveChannel, RecordingFollower } from './follow-recording.ts';
import { MessageStream } from './pull-messages.ts';
import { FRAGMENT_LIMIT, type ReplayAddress, replayAddress } from './recording-messages.ts';

/** The place at which to begin. A new recording has only a position. */
export type RecordingStart = Pick<RecordingProgress, 'position'> & Partial<RecordingProgress>;

export class ConsumedRecording {
  readonly #client: ArchiveAccess;
  readonly #options: ConsumeOptions;
  readonly #stream: MessageStream;
  #descriptor: RecordingDescriptor;
  /** Undefined while there is nothing to read. */
  #task: Task<void, FollowState> | undefined;
  #isFinished: boolean;
  #processedPosition: number;
  readonly #processedFingerprint: RunningFingerprint;
  readonly #advice: string;
  /** It is kept when the recording stops, because it knows what it has checked. */
  #follower: RecordingFollower | undefined;

  /** @param advice says how to go on after the history has changed. */
  constructor(
    client: ArchiveAccess,
    options: ConsumeOptions,
    descriptor: RecordingDescriptor,
    start: RecordingStart,
    advice: string,
  ) {
    const { position, fingerprint, stopTimestamp = descriptor.stopTimestamp, isFinished = true } = start;
    this.#advice = advice;
    this.#processedFingerprint = new RunningFingerprint(fingerprint);
    this.#client = client;
    this.#options = options;
    this.#descriptor = descriptor;
    this.#stream = new MessageStream(position, fingerprint);
    this.#processedPosition = position;
    this.#isFinished = isFinished && position === descriptor.stopPosition && stopTimestamp === descriptor.stopTimestamp;
  }

  get descriptor(): RecordingDescriptor {
    return this.#descriptor;
  }

  /** Whether the recording has stopped and everything was read. */
  get isFinished(): boolean {
    return this.#isFinished;
  }

  /** @param isLastIncluded whether the message that was read last counts, too. */
  progress(isLastIncluded: boolean): RecordingProgress {
    const { recordingId, startTimestamp, stopTimestamp } = this.#descriptor;
    const { sessionId, spans } = isLastIncluded ? this.#stream.fingerprint : this.#processedFingerprint;
    return {
      recordingId,
      position: isLastIncluded ? this.#stream.position : this.#processedPosition,
      startTimestamp,
      stopTimestamp,
      fingerprint: { sessionId, spans },
      isFinished: this.#isFinished,
    };
  }

  /** Applies a new descriptor from the archive. Reading continues if the recording has changed. */
  update(descriptor: RecordingDescriptor): void {
    const { stopPosition, stopTimestamp } = this.#descriptor;
    this.#isFinished &&= descriptor.stopPosition === stopPosition && descriptor.stopTimestamp === stopTimestamp;
    this.#descriptor = descriptor;
  }

  /**
   * Whether this recording began after the other one had ended. Ids count too, since the clock of the archive may jump
   * back.
   */
  follows({ descriptor: { recordingId, stopTimestamp } }: ConsumedRecording): boolean {
    const hasStopped = stopTimestamp !== -1 && stopTimestamp <= this.#descriptor.startTimestamp;
    return hasStopped && recordingId < this.#descriptor.recordingId;
  }

  /** Marks the previous message as processed. */
  settle(): void {
    this.#processedPosition = this.#stream.position;
    this.#processedFingerprint.copyFrom(this.#stream.fingerprint);
  }

  read(): Message | undefined {
    const { copy = false } = this.#options;
    return this.#task === undefined
      ? undefined
      : this.#stream.read({ copy, assemble: true, fragmentLimit: FRAGMENT_LIMIT });
  }

  /** Fragments that the last `read` has taken. */
  get fragmentsRead(): number {
    return this.#task === undefined ? 0 : this.#stream.fragmentsRead;
  }

  /** @throws FollowError if there is a gap. */
  work(): void {
    if (this.#isFinished) {
      return;
    }
    this.#follower ??= this.#createFollower();
    this.#task ??= this.#follower.run();
    if (this.#task.next().done) {
      this.#task = undefined;
      this.#isFinished = true;
    }
  }

  close(): void {
    this.#task?.return();
    this.#task = undefined;
  }

  #createFollower(): RecordingFollower {
    const { recordingId, startTimestamp } = this.#descriptor;
    const { live } = this.#options;
    const history = { startTimestamp, advice: this.#advice };
    const target = {
      recordingId,
      ...history,
      ...replayAddress(this.#client, this.#options),
      live,
      end: 'stopped' as const,
    };
    return new RecordingFollower(this.#client, target, this.#stream, this.#options);
  }
}

// The options of `ArchiveClient.consume`.

export interface ConsumeOptions extends FollowListener, ReplayAddress {
  /** Identifies the consumer. It resumes where the last consumer with this name stopped. */
  readonly name: string;
  readonly streamId: number;
  /** A text that the channels of the recordings contain. By default all channels of this stream count. */
  readonly channel?: string | undefined;
  /**
   * A new consumer begins with the oldest recording (`start`, the default), with what is recorded from now on (`now`),
   * or with what was recorded since a point in time.
   */
  readonly from?: 'start' | 'now' | Date | undefined;
  /**
   * The live stream. The consumer switches to it once it has read all older data. By default everything comes from the
   * archive.
   */
  readonly live?: LiveChannel | undefined;
  /** The place for the checkpoints: a directory, `aeron-consumers` by default, or a store of the application. */
  readonly checkpoints?: string | CheckpointStore | undefined;
  /**
   * The interval at which the checkpoint is saved. After a crash, the messages of one interval come again. Default
   * 1000.
   */
  readonly saveIntervalMs?: number | undefined;
  /**
   * Yields copies, which the application may keep. Otherwise `data` is valid only until the next message is requested.
   * Default false.
   */
  readonly copy?: boolean | undefined;
  /** Ends the iteration, which then rejects with the reason of the signal. */
  readonly signal?: AbortSignal | undefined;
}
