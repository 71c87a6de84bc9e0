// SPDX-License-Identifier: Apache-2.0
/**
 * Follows a recording and its live stream without a gap. If anything is lost, the follower resumes after the last
 * message that was read. Each replay begins a little before that point, so that the follower can check the fingerprint
 * of the last messages.
 *
 * ```text
 *   connect ─► look at the recording ─┬─► REPLAY ─► ATTEMPT_SWITCH ─┬─► LIVE ─┐
 *                 ▲                   └─► AWAIT_LIVE ───────────────┘         │
 *                 └──────────────── whatever was lost ◄───────────────────────┘
 * ```
 */
import type { Aeron, Image, Subscription } from '@aeron/client';
import { addSubscription, type PendingResource } from '@aeron/client/internal';
import { connectionAdvice } from '@aeron/codecs/internal';
import { AeronError, type Clock, NS_PER_MS, type Task, toError, until } from '@aeron/core/internal';
import type { ArchiveError } from '../../common/archive-error.ts';
import type { ArchiveClientConfig } from '../control/archive-client-options.ts';
import type { ArchiveSession } from '../control/archive-session.ts';
import { RecordedPosition } from '../control/recorded-position.ts';
import type { RecordingDescriptor } from '../control/recording-descriptor.ts';
import { FROM_START } from '../control/replay-params.ts';
import { openReplay, settled } from '../replay/open-replay.ts';
import type { Replay } from '../replay/replay.ts';
import { compareSpans, isWithinFrame, type MessageSpan } from './fingerprint.ts';
import { FollowError, finalFailure, recordingNotFound, recordingRewritten } from './follow-error.ts';
import type { SplicedStream } from './spliced-stream.ts';

/** Start position: the next message that is published. */
export const FROM_LIVE = -2;

/** Pause after a failure that may be temporary. */
const RETRY_DELAY_MS = 100;
/** Time between two checks of a stopped recording that may be extended. */
const STOPPED_INTERVAL_MS = 1000;
/** After this many failed replays from the same position, the recording counts as damaged. */
const MAX_FUTILE_REPLAYS = 3;
/** The error handler is told of at most one retry per interval, because a refusal can repeat ten times a second. */
const REPORT_INTERVAL_NS = 10_000_000_000;
/** Stop position of an active recording. */
const ACTIVE = -1;
const READ_AGAIN = 'To go on, read the recording from its start, or from a time before that happened.';

/** The channel and stream of a recording's live stream. */
export interface LiveChannel {
  readonly channel: string;
  readonly streamId: number;
}

/** The recording to follow, and the range to read. */
export interface FollowOptions {
  readonly recordingId: number;
  readonly replayChannel: string;
  readonly replayStreamId: number;
  /** The live stream to join. If left out, everything comes from the archive. */
  readonly live?: LiveChannel | undefined;
  /**
   * The end: a position, or the end of the recording once it has stopped. By default there is no end, because a
   * recording that has stopped may be extended.
   */
  readonly end?: number | 'stopped' | undefined;
  /** The start time that the recording must have. By default it is the start time that the follower sees first. */
  readonly startTimestamp?: number | undefined;
  /** Text for errors, which tells the user how to go on if the recording does not have the next message. */
  readonly advice?: string | undefined;
}

/** Receives the events of a RecordingFollower. */
export interface FollowListener {
  /**
   * From now on messages come from the live stream.
   *
   * @param joinDifference how far the live stream was ahead of the replay, in bytes.
   */
  onLiveJoined?(joinDifference: number): void;
  /** The live stream was lost. The missing data comes from the recording, as soon as possible. */
  onLiveLeft?(): void;
  /**
   * Called when a step has failed and will be retried, and with LIVE_NOT_JOINED if the live stream does not arrive. If
   * this callback is not set, the errors go to the client's error handler, at most once in 10 s.
   */
  onError?(error: Error): void;
}

/** The client that a follower belongs to. */
export interface FollowClient {
  readonly aeron: Aeron;
  readonly config: ArchiveClientConfig;
  /** Undefined while there is no connection to the archive. */
  readonly session: ArchiveSession | undefined;
}

export class RecordingFollower {
  readonly #client: FollowClient;
  readonly #options: FollowOptions;
  readonly #stream: SplicedStream;
  readonly #listener: FollowListener;
  #joinDifference = 0;
  #futileReplayCount = 0;
  #nextReportNs = Number.NEGATIVE_INFINITY;
  /** The position that the last replay reached. An incomplete message may lie between `#stream.position` and this. */
  #replayedPosition = FROM_LIVE;
  #startTimestamp: number | undefined;
  /** The session and the recording's descriptor as they were when the recording last matched the fingerprint. */
  #checked: { readonly session: ArchiveSession; readonly descriptor: RecordingDescriptor } | undefined;

  /** @param stream receives the images, and keeps the read position. */
  constructor(client: FollowClient, options: FollowOptions, stream: SplicedStream, listener: FollowListener = {}) {
    this.#client = client;
    this.#options = options;
    this.#stream = stream;
    this.#listener = listener;
    this.#startTimestamp = options.startTimestamp;
  }

  /**
   * The task that follows the recording. It ends at the option `end`. Calling its `return()` releases all resources.
   *
   * @throws FollowError if reading can't continue without a gap.
   */
  *run(): Task<void, FollowState> {
    for (;;) {
      const session = yield* until('AWAIT_ARCHIVE_CONNECTION', () => this.#client.session);
      try {
        const descriptor = yield* this.#describeRecording(session);
        if (this.#hasEnded(descriptor)) {
          return;
        }
        yield* this.#continueReading(session, descriptor);
      } catch (error) {
        const failure = finalFailure(error, this.#options.advice);
        if (failure !== undefined) {
          throw failure;
        }
        this.#reportRetry(toError(error));
        yield* this.#pause('AWAIT_ARCHIVE_CONNECTION', RETRY_DELAY_MS);
      }
    }
  }

  get #nowNs(): number {
    return this.#client.config.platform.clock.nanoTime();
  }

  #report(warning: AeronError): void {
    if (this.#listener.onError === undefined) {
      this.#client.config.errorHandler(warning);
    } else {
      this.#listener.onError(warning);
    }
  }

  #reportRetry(error: Error): void {
    if (this.#listener.onError !== undefined) {
      this.#listener.onError(error);
    } else if (this.#nowNs >= this.#nextReportNs) {
      this.#nextReportNs = this.#nowNs + REPORT_INTERVAL_NS;
      const text = `a reader is held up, and tries again: recordingId=${this.#options.recordingId}: ${error.message}`;
      const code = error instanceof AeronError ? error.code : 'AERON';
      this.#client.config.errorHandler(new AeronError(code, text, { cause: error, category: 'WARN' }));
    }
  }

  #hasEnded({ stopPosition }: RecordingDescriptor): boolean {
    const { end } = this.#options;
    if (end === 'stopped') {
      return this.#reached === stopPosition && this.#checked !== undefined;
    }
    return end !== undefined && this.#reached >= end;
  }

  get #reached(): number {
    return Math.max(this.#stream.position, this.#replayedPosition);
  }

  *#continueReading(session: ArchiveSession, descriptor: RecordingDescriptor): Task<void, FollowState> {
    if (this.#checked === undefined || (this.#reached !== FROM_LIVE && this.#reached !== descriptor.stopPosition)) {
      yield* this.#replay(session, descriptor);
    } else if (this.#options.live !== undefined) {
      yield* this.#awaitLive(session, descriptor, this.#options.live);
    } else {
      yield* this.#pause('REPLAY', STOPPED_INTERVAL_MS);
    }
  }

  /**
   * Fetches the descriptor of the recording, and checks that reading can continue there.
   *
   * @throws FollowError if the recording does not contain the data that is to be read next.
   */
  *#describeRecording(session: ArchiveSession): Task<RecordingDescriptor, FollowState> {
    const { recordingId, live, advice } = this.#options;
    const request = session.request('ListRecordingRequest', { recordingId });
    const [descriptor] = (yield* settled('AWAIT_LIST_RECORDING_RESPONSE', request)).descriptors;
    if (descriptor === undefined) {
      throw recordingNotFound(recordingId, advice);
    }
    const { streamId, startPosition, stopPosition } = descriptor;
    if (live !== undefined && streamId !== live.streamId) {
      const details = `recordingId=${recordingId} streamId=${streamId} liveStreamId=${live.streamId}`;
      throw new FollowError('STREAM_ID_MISMATCH', `the recording is of another stream: ${details}`);
    }
    if (this.#stream.position === FROM_START) {
      this.#stream.position = startPosition;
    }
    this.#checkFingerprint(session, descriptor);
    const { position } = this.#stream;
    if (position !== FROM_LIVE && (position < startPosition || (stopPosition !== ACTIVE && position > stopPosition))) {
      const details = `recordingId=${recordingId} position=${position} startPosition=${startPosition} stopPosition=${stopPosition}`;
      const cause = 'Retention, a purge or a truncation may have deleted it';
      throw new FollowError(
        'INVALID_START_POSITION',
        `the recording does not have this position: ${details}. ${cause}. ${advice ?? 'Choose another position.'}`,
      );
    }
    return descriptor;
  }

  /**
   * Decides whether the next replay must check the fingerprint.
   *
   * @throws FollowError if the descriptor alone shows that the recording was rewritten.
   */
  #checkFingerprint(session: ArchiveSession, descriptor: RecordingDescriptor): void {
    const { startTimestamp, stopPosition } = descriptor;
    this.#startTimestamp ??= startTimestamp;
    if (startTimestamp !== this.#startTimestamp) {
      throw this.#recordingRewritten(`startTimestamp=${startTimestamp} expected=${this.#startTimestamp}`);
    }
    const readEnd = this.#stream.fingerprint.spans.at(-1)?.[1];
    if (readEnd !== undefined && stopPosition !== ACTIVE && stopPosition < readEnd) {
      throw this.#recordingRewritten(`stopPosition=${stopPosition}`);
    }
    const known = this.#checked?.descriptor;
    // The recorded data can have changed only if another publication was recorded, or if the archive has restarted.
    const isUnchanged =
      this.#checked?.session === session &&
      known?.sessionId === descriptor.sessionId &&
      (known.stopPosition === ACTIVE || known.stopTimestamp === descriptor.stopTimestamp);
    this.#checked = isUnchanged || this.#spansIn(descriptor).length === 0 ? { session, descriptor } : undefined;
    if (!isUnchanged) {
      this.#replayedPosition = FROM_LIVE;
    }
  }

  /** The parts of the fingerprint that have not been purged. */
  #spansIn({ startPosition }: RecordingDescriptor): MessageSpan[] {
    return this.#stream.fingerprint.spans.filter(([start]) => start >= startPosition);
  }

  #recordingRewritten(details: string): FollowError {
    const { recordingId, advice = READ_AGAIN } = this.#options;
    return recordingRewritten(`recordingId=${recordingId} position=${this.#stream.position} ${details}`, advice);
  }

  /**
   * Opens a replay, and reads it up to the end of the last whole message that the stream has delivered.
   *
   * @throws FollowError if the replayed messages differ from the messages that were delivered.
   */
  *#openCheckedReplay(
    session: ArchiveSession,
    descriptor: RecordingDescriptor,
    onError: (error: ArchiveError) => void,
  ): Task<Replay, FollowState> {
    const { recordingId, replayChannel, replayStreamId, end } = this.#options;
    const spans = this.#spansIn(descriptor);
    const position = spans[0]?.[0] ?? this.#stream.position;
    const params = { position, length: typeof end === 'number' ? end - position : undefined };
    let replay: Replay | undefined;
    let isSame: boolean | undefined;
    try {
      replay = yield* openReplay(session, { recordingId, replayChannel, replayStreamId, params, onError });
      isSame = yield* compareSpans(replay.image, spans);
    } catch (error) {
      if (spans.length === 0 || !isWithinFrame(error)) {
        throw error;
      }
      isSame = false;
    } finally {
      if (isSame !== true) {
        replay?.close();
      }
    }
    if (replay === undefined || isSame === false) {
      throw this.#recordingRewritten(`comparedFrom=${position}`);
    }
    this.#checked = isSame ? { session, descriptor } : undefined;
    if (isSame) {
      this.#stream.position = replay.image.position;
    }
    return replay;
  }

  /** Replays the recording until it ends or the live stream can be joined. After joining, it reads the live stream. */
  *#replay(session: ArchiveSession, descriptor: RecordingDescriptor): Task<void, FollowState> {
    const { position, fingerprint } = this.#stream;
    const recorded = new RecordedPosition(session, this.#options.recordingId);
    yield* until('REPLAY', () => recorded.poll(this.#nowNs) || undefined);
    if (recorded.position < position) {
      if (fingerprint.spans.length > 0 && fingerprint.sessionId !== descriptor.sessionId) {
        throw this.#recordingRewritten(`recordedPosition=${recorded.position}`);
      }
      // The subscriber has read further in the live stream than the archive has recorded, so wait for the archive.
      yield* this.#pause('REPLAY', RETRY_DELAY_MS);
      return;
    }
    let failure: ArchiveError | undefined;
    const onError = (error: ArchiveError): void => {
      failure = error;
    };
    const replay = yield* this.#openCheckedReplay(session, descriptor, onError);
    if (this.#checked === undefined || this.#stream.position === descriptor.stopPosition) {
      replay.close();
      this.#checkProgress(position, failure);
      return;
    }
    this.#stream.replay = replay.image;
    let live: LiveStream | undefined;
    try {
      while (!this.#stream.hasReachedLive && !this.#isOver(replay, session)) {
        this.#meetLive(live?.findImage(descriptor));
        if (this.#options.live !== undefined && live === undefined && this.#isNearEnd(recorded, descriptor)) {
          live = this.#addLiveStream(this.#options.live);
        }
        if (live?.isOverdue(this.#client.config.settings.messageTimeoutNs)) {
          this.#report(live.notJoinedWarning(descriptor));
        }
        yield this.#stream.live === undefined ? 'REPLAY' : 'ATTEMPT_SWITCH';
      }
      this.#replayedPosition = replay.image.position;
      if (
        failure === undefined &&
        session.state === 'CONNECTED' &&
        replay.image.isClosed &&
        !replay.image.isEndOfStream
      ) {
        this.#reportRetry(new AeronError('AERON', `the replay was lost: position=${this.#replayedPosition}`));
      }
      this.#stream.replay = undefined;
      replay.close();
      this.#checkProgress(position, failure);
      if (this.#stream.hasReachedLive) {
        yield* this.#readLive();
      }
    } finally {
      this.#stream.replay = undefined;
      this.#stream.live = undefined;
      replay.close();
      live?.close();
    }
  }

  /**
   * Whether a replay has ended. A new control session ends the replay too, because after a restart of the archive the
   * old image stays open until it times out.
   */
  #isOver({ image }: Replay, session: ArchiveSession): boolean {
    return image.isClosed || image.isEndOfStream || (this.#client.session ?? session) !== session;
  }

  /**
   * Counts the replays that fail without delivering a message. A single failure does not end the reading, because a
   * replay may fail just because the application was slow.
   *
   * @throws `failure` if replays keep failing before their first message.
   */
  #checkProgress(replayPosition: number, failure: ArchiveError | undefined): void {
    if (this.#stream.position > replayPosition) {
      this.#futileReplayCount = 0;
    } else if (failure !== undefined && ++this.#futileReplayCount >= MAX_FUTILE_REPLAYS) {
      throw failure;
    }
    if (failure !== undefined) {
      this.#reportRetry(failure);
    }
  }

  /** Whether at most a quarter of a term is unread. When that seems so, it asks the archive again to be sure. */
  #isNearEnd(recorded: RecordedPosition, { termBufferLength }: RecordingDescriptor): boolean {
    const isNear = (): boolean => this.#stream.position >= recorded.position - termBufferLength / 4;
    return isNear() && recorded.poll(this.#nowNs) && isNear();
  }

  #meetLive(image: Image | undefined): void {
    if (image !== undefined && this.#stream.live === undefined) {
      this.#joinDifference = image.position - this.#stream.position;
    }
    this.#stream.live = image;
  }

  /** Used at the end of the recording. Waits for a live stream that continues the recording, and reads that stream. */
  *#awaitLive(session: ArchiveSession, descriptor: RecordingDescriptor, channel: LiveChannel): Task<void, FollowState> {
    const live = this.#addLiveStream(channel);
    const deadlineNs = this.#nowNs + this.#client.config.settings.messageTimeoutNs;
    try {
      const image = yield* until('AWAIT_LIVE', () => {
        if (this.#nowNs >= deadlineNs) {
          throw new AeronError('TIMEOUT', `the live stream does not arrive: ${live.problem(descriptor)}`);
        }
        return live.findImage(descriptor);
      });
      const { position } = this.#stream;
      if (position !== FROM_LIVE && position !== image.position) {
        yield* this.#checkGap(session, image);
        return; // the missing data is in the recording, so the next replay will read it
      }
      this.#stream.position = image.position;
      this.#meetLive(image);
      yield* this.#readLive();
    } finally {
      this.#stream.live = undefined;
      live.close();
    }
  }

  /**
   * Called when the live stream does not begin exactly at the end of the recording. Checks that the archive has
   * recorded the data between the two positions.
   */
  *#checkGap(session: ArchiveSession, { position: livePosition }: Image): Task<void, FollowState> {
    const { position } = this.#stream;
    const details = `position=${position} livePosition=${livePosition}`;
    if (livePosition < position) {
      const problem = `the live stream is behind the end of the recording: ${details}`;
      yield* this.#describeRecording(session); // throws a more specific error if the recording was truncated
      if (this.#checked === undefined) {
        return;
      }
      throw new FollowError('GENERIC', problem);
    }
    if ((yield* this.#describeRecording(session)).stopPosition === position) {
      throw new AeronError('AERON', `the live stream continues, but the archive does not record it: ${details}`);
    }
  }

  *#readLive(): Task<void, FollowState> {
    const { live } = this.#stream;
    this.#listener.onLiveJoined?.(this.#joinDifference);
    while (live !== undefined && !live.isClosed) {
      yield 'LIVE';
    }
    this.#listener.onLiveLeft?.();
  }

  #addLiveStream({ channel, streamId }: LiveChannel): LiveStream {
    const { aeron, config } = this.#client;
    return new LiveStream(aeron, config.platform.clock, channel, streamId);
  }

  *#pause(state: FollowState, durationMs: number): Task<void, FollowState> {
    const endNs = this.#nowNs + durationMs * NS_PER_MS;
    while (this.#nowNs < endNs) {
      yield state;
    }
  }
}

// The subscription to the live stream of a recording.

class LiveStream {
  readonly #clock: Clock;
  readonly #pending: PendingResource<Subscription>;
  readonly #channel: string;
  /** Since when the image has been missing. Infinite once that has been reported. */
  #missingSinceNs: number;

  constructor(aeron: Aeron, clock: Clock, channel: string, streamId: number) {
    this.#clock = clock;
    this.#channel = channel;
    this.#missingSinceNs = clock.nanoTime();
    this.#pending = addSubscription(aeron, channel, streamId);
  }

  /**
   * Finds the image of the publication that was recorded. An image of another publication is useless, because its
   * positions are unrelated to the recording. The right image is recognised by its initial term id. That id is random,
   * and is kept when a publication continues a recording.
   *
   * @throws RegistrationError if the media driver refuses the channel.
   */
  findImage({ initialTermId, termBufferLength }: RecordingDescriptor): Image | undefined {
    const subscription = this.#pending.poll(this.#clock.nanoTime());
    const found = subscription?.images.find(
      (image) =>
        !image.isEndOfStream && image.initialTermId === initialTermId && image.termBufferLength === termBufferLength,
    );
    if (found !== undefined) {
      this.#missingSinceNs = this.#clock.nanoTime();
    }
    return found;
  }

  /** True once for each time that the image stays missing for `timeoutNs`. */
  isOverdue(timeoutNs: number): boolean {
    if (this.#clock.nanoTime() - this.#missingSinceNs < timeoutNs) {
      return false;
    }
    this.#missingSinceNs = Number.POSITIVE_INFINITY;
    return true;
  }

  notJoinedWarning(descriptor: RecordingDescriptor): AeronError {
    const text = 'a reader has not joined the live stream, and goes on reading from the archive';
    return new AeronError('LIVE_NOT_JOINED', `${text}: ${this.problem(descriptor)}`);
  }

  /** What is known about the missing image. */
  problem({ recordingId, originalChannel }: RecordingDescriptor): string {
    const details = `recordingId=${recordingId} liveChannel=${this.#channel} recordedChannel=${originalChannel}`;
    return this.#pending.poll(this.#clock.nanoTime())?.images.some(({ isEndOfStream }) => !isEndOfStream)
      ? `the live channel carries only other publications than the recorded one: ${details}`
      : `no publisher is connected: ${details}${connectionAdvice(this.#channel, 'subscription')}`;
  }

  close(): void {
    this.#pending.cancel();
  }
}

/**
 * The states of following a recording. The numbers are those of the state counter of a PersistentSubscription.
 *
 * @source aeron-archive/PersistentSubscription
 */
export const FOLLOW_STATES = {
  AWAIT_ARCHIVE_CONNECTION: 0,
  AWAIT_LIST_RECORDING_RESPONSE: 2,
  AWAIT_REPLAY_RESPONSE: 4,
  AWAIT_REPLAY_SUBSCRIPTION: 6,
  AWAIT_REPLAY_CHANNEL_ENDPOINT: 7,
  AWAIT_REQUEST_PUBLICATION: 9,
  AWAIT_REPLAY_TOKEN: 11,
  /** Reading the recording. */
  REPLAY: 12,
  /** Reading the recording up to where the live stream has begun. */
  ATTEMPT_SWITCH: 13,
  AWAIT_LIVE: 15,
  LIVE: 16,
  FAILED: 17,
} as const;

/** Name of a state. */
export type FollowState = keyof typeof FOLLOW_STATES;
