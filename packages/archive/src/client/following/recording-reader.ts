// SPDX-License-Identifier: Apache-2.0
/** Reads the messages of one recording, and holds each one back until its recording time is known. */
import type { Message } from '@aeron/client';
import type { RecordingOrigin } from '@aeron/client/internal';
import type { Task } from '@aeron/core/internal';
import type { RecordingDescriptor } from '../control/recording-descriptor.ts';
import { type FollowClient, type FollowListener, FROM_LIVE, RecordingFollower } from './follow-recording.ts';
import type { FollowOptions } from './followed-recording.ts';
import type { MessageSource, MessageStream } from './pull-messages.ts';
import { TimeReader } from './time-reader.ts';

/** The number of fragments to read before yielding to the event loop. */
const FRAGMENT_LIMIT = 64;
const COPY_MODE = { copy: true, assemble: true, fragmentLimit: FRAGMENT_LIMIT };
const VIEW_MODE = { ...COPY_MODE, copy: false };

export interface ReaderOptions extends FollowListener {
  readonly copy: boolean;
  readonly times: boolean;
  /** Returns the `skippedBytes` of the first message, given the recording if reading began at its start. */
  readonly gapOf?: (recording: RecordingDescriptor | undefined) => number;
}

export class RecordingReader implements MessageSource {
  fragmentsRead = 0;
  readonly #stream: MessageStream;
  readonly #follower: RecordingFollower;
  readonly #task: Task<void>;
  readonly #times: TimeReader | undefined;
  readonly #untimedOrigin: RecordingOrigin;
  readonly #isCopy: boolean;
  readonly #gapOf: ReaderOptions['gapOf'];
  readonly #endPosition: number;
  /** The position from which the first message is read; negative for the start, and undefined after that message. */
  #firstPosition: number | undefined;
  #heldMessage: Message | undefined;
  #hasFollowerEnded = false;

  constructor(client: FollowClient, target: FollowOptions, stream: MessageStream, options: ReaderOptions) {
    const { recordingId, end } = target;
    this.#stream = stream;
    this.#follower = new RecordingFollower(client, target, stream, options);
    this.#task = this.#follower.run();
    this.#untimedOrigin = { recordingId, timeMs: undefined };
    this.#isCopy = options.copy;
    this.#gapOf = options.gapOf;
    this.#endPosition = typeof end === 'number' ? end : Number.POSITIVE_INFINITY;
    this.#firstPosition = stream.position;
    const prefetchLimit = (): number => {
      const limit = Math.min(this.#follower.recordedPosition, this.#endPosition);
      return stream.position >= 0 && limit > stream.position ? limit : -1;
    };
    this.#times = options.times ? new TimeReader(client, recordingId, stream.position, prefetchLimit) : undefined;
  }

  get isLive(): boolean {
    return this.#stream.isLive;
  }

  /** Whether the position of the stream includes a message that `read` has not returned yet. */
  get isHolding(): boolean {
    return this.#heldMessage !== undefined;
  }

  get isAtReplayLimit(): boolean {
    return this.#follower.isAtReplayLimit;
  }

  /** The recording, if it has stopped and all its messages were read. */
  get finishedRecording(): RecordingDescriptor | undefined {
    return this.isHolding || this.isLive ? undefined : this.#follower.finishedRecording;
  }

  get isEnded(): boolean {
    return this.#hasFollowerEnded && !this.isHolding;
  }

  get dueNs(): number {
    const isReady =
      this.#heldMessage !== undefined && this.#heldMessage.position <= (this.#times?.fetchedPosition ?? 0);
    return isReady ? 0 : Number.POSITIVE_INFINITY;
  }

  read(): Message | undefined {
    const message = this.#heldMessage ?? this.#stream.read(this.#isCopy || this.#mayHold ? COPY_MODE : VIEW_MODE);
    this.fragmentsRead = this.isHolding ? 0 : this.#stream.fragmentsRead;
    if (message === undefined) {
      return undefined;
    }
    const origin = this.#times === undefined ? this.#untimedOrigin : this.#times.originAt(message.position);
    if (origin === undefined) {
      this.#heldMessage = message;
      return undefined;
    }
    this.#heldMessage = undefined;
    this.fragmentsRead ||= 1;
    message.origin = origin;
    if (this.#firstPosition !== undefined) {
      this.#markGap(message, this.#firstPosition);
      this.#firstPosition = undefined;
    }
    return message;
  }

  work(): boolean {
    this.#hasFollowerEnded ||= this.#task.next().done === true;
    this.#times?.work();
    return !this.isEnded;
  }

  close(): void {
    this.#task.return();
  }

  /** Whether the next message may have to wait for its time. A view of the log would not stay valid that long. */
  get #mayHold(): boolean {
    if (this.#times === undefined) {
      return false;
    }
    // A message takes less than a quarter of a term, and so does the padding before it.
    const { position, replay } = this.#stream;
    return this.#times.fetchedPosition < Math.min(position + (replay?.termBufferLength ?? 0) / 2, this.#endPosition);
  }

  #markGap(message: Message, position: number): void {
    const { descriptor } = this.#follower;
    const isFromStart = position !== FROM_LIVE && position <= (descriptor?.startPosition ?? -1);
    message.markSkipped(this.#gapOf?.(isFromStart ? descriptor : undefined) ?? 0);
  }
}
