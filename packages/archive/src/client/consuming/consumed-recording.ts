// SPDX-License-Identifier: Apache-2.0
/** One of the recordings that a consumer reads. */
import type { Message } from '@aeron/client';
import type { Task } from '@aeron/core/internal';
import type { ArchiveAccess } from '../archive-access.ts';
import { RecordingFollower } from '../following/follow-recording.ts';
import type { FollowState } from '../following/follow-states.ts';
import { MessageStream } from '../following/message-stream.ts';
import { FRAGMENT_LIMIT, replayAddress } from '../following/recording-messages.ts';
import type { RecordingDescriptor } from '../recording-descriptor.ts';
import type { RecordingProgress } from './checkpoint.ts';
import type { ConsumeOptions } from './consume-options.ts';

export class ConsumedRecording {
  readonly #client: ArchiveAccess;
  readonly #options: ConsumeOptions;
  readonly #stream: MessageStream;
  #descriptor: RecordingDescriptor;
  /** Undefined while there is nothing to read. */
  #task: Task<void, FollowState> | undefined;
  #isFinished: boolean;
  #processedPosition: number;

  /** @param position the position at which to begin. */
  constructor(client: ArchiveAccess, options: ConsumeOptions, descriptor: RecordingDescriptor, position: number) {
    this.#client = client;
    this.#options = options;
    this.#descriptor = descriptor;
    this.#stream = new MessageStream(position);
    this.#processedPosition = position;
    this.#isFinished = position === descriptor.stopPosition;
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
    const { recordingId, startTimestamp } = this.#descriptor;
    return {
      recordingId,
      position: isLastIncluded ? this.#stream.position : this.#processedPosition,
      startTimestamp,
      isFinished: this.#isFinished,
    };
  }

  /** Applies a new descriptor from the archive. Reading continues if the recording was extended. */
  update(descriptor: RecordingDescriptor): void {
    this.#isFinished &&= descriptor.stopPosition === this.#descriptor.stopPosition;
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
    this.#task ??= this.#follower().run();
    if (this.#task.next().done) {
      this.#task = undefined;
      this.#isFinished = true;
    }
  }

  close(): void {
    this.#task?.return();
    this.#task = undefined;
  }

  #follower(): RecordingFollower {
    const { recordingId } = this.#descriptor;
    const { live } = this.#options;
    const target = { recordingId, ...replayAddress(this.#client, this.#options), live, end: 'stopped' as const };
    return new RecordingFollower(this.#client, target, this.#stream, this.#options);
  }
}
