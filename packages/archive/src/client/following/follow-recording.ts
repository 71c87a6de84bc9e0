// SPDX-License-Identifier: Apache-2.0
/**
 * Follows a recording and its live stream without a gap. If anything is lost, the follower resumes after the last
 * message that was read. Each replay starts a little before that point, so that the follower can check the fingerprint
 * of the last messages.
 *
 * ```text
 *   connect ─► inspect the recording ─┬─► REPLAY ─► ATTEMPT_SWITCH ─┬─► LIVE ─┐
 *                 ▲                   └─► AWAIT_LIVE ───────────────┘         │
 *                 └──────────────── whatever was lost ◄───────────────────────┘
 * ```
 */

import type { Image } from '@aeron/client';
import { ChannelUri, LOG_METADATA_RELIABLE_OFFSET } from '@aeron/codecs/internal';
import { AeronError, type Task, toError, until, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import type { ArchiveClientConfig } from '../control/archive-client-options.ts';
import type { ArchiveSession } from '../control/archive-session.ts';
import { DEFAULT_REPLAY_STREAM_ID } from '../control/control-channels.ts';
import { RecordedPosition } from '../control/recorded-position.ts';
import type { RecordingDescriptor } from '../control/recording-descriptor.ts';
import { openReplay } from '../replay/open-replay.ts';
import type { Replay } from '../replay/replay.ts';
import { compareSpans, isStartInsideFrameError, type MessageSpan } from './fingerprint.ts';
import { FollowError, toFatalFollowError } from './follow-error.ts';
import { ACTIVE_STOP_POSITION, FollowedRecording, type FollowOptions, pause } from './followed-recording.ts';
import { type LiveChannel, LiveStream } from './live-stream.ts';
import { checkReplayLayout, chooseReplayChannel } from './replay-channel.ts';
import { type SplicedStream, skipTo } from './spliced-stream.ts';

/** Start position: the next message that is published. */
export const FROM_LIVE = -2;

/** Retry delay after a failure that may be temporary. */
const RETRY_DELAY_MS = 100;
/** The interval between checks for whether a stopped recording has been extended. */
const EXTENSION_CHECK_INTERVAL_MS = 1000;
/** After this many failed replays from the same position, the recording is considered corrupt. */
const MAX_REPLAYS_WITHOUT_PROGRESS = 3;
/** Minimum interval between retry warnings to the error handler, because retries can occur ten times a second. */
const RETRY_WARNING_INTERVAL_NS = 10_000_000_000;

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
   * Called when an operation has failed and will be retried. Also called with LIVE_NOT_JOINED if no data arrives from
   * the live stream. If this callback is not set, the errors go to the client's error handler, at most once in 10 s. A
   * PersistentSubscription also calls it with its final failure; a `for await` loop throws that failure instead.
   */
  onError?(error: Error): void;
}

/** The client that a follower belongs to. */
export interface FollowClient {
  readonly config: ArchiveClientConfig;
  /** Undefined while there is no connection to the archive. */
  readonly session: ArchiveSession | undefined;
}

export class RecordingFollower {
  /** How far the live image was ahead of the reader when the image arrived. Undefined while there is no live image. */
  joinDifference: number | undefined;
  /** The recording, as it was before the last replay started. */
  descriptor: RecordingDescriptor | undefined;
  /** Whether the archive rejected the last request for a replay with MAX_REPLAYS. */
  isAtReplayLimit = false;
  readonly #client: FollowClient;
  readonly #options: FollowOptions;
  readonly #stream: SplicedStream;
  readonly #listener: FollowListener;
  readonly #recording: FollowedRecording;
  #trustsDriverDefaults: boolean;
  /** When the current series of consecutive failures began. Only failures while the archive is connected count. */
  #failingSinceNs: number | undefined;
  #replaysWithoutProgress = 0;
  #hasReplayed = false;
  #nextRetryWarningNs = Number.NEGATIVE_INFINITY;
  /** The position that the last replay reached. It exceeds `#stream.position` if the last message is incomplete. */
  #replayedPosition = FROM_LIVE;
  /** The session and descriptor at the last successful fingerprint check. */
  #lastFingerprintCheck: { readonly session: ArchiveSession; readonly descriptor: RecordingDescriptor } | undefined;

  /** @param stream receives the images, and keeps the read position. */
  constructor(client: FollowClient, options: FollowOptions, stream: SplicedStream, listener: FollowListener = {}) {
    this.#client = client;
    this.#options = options;
    this.#stream = stream;
    this.#listener = listener;
    this.#recording = new FollowedRecording(options, stream, (error) => this.#reportRetry(error));
    this.#trustsDriverDefaults = options.isJavaCompatible === true;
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
        const descriptor = yield* this.#recording.awaitReadPosition(session);
        this.descriptor = descriptor;
        checkReplayLayout(this.#replayChannel, descriptor);
        this.#detectRecordingChange(session, descriptor);
        if (this.#hasReachedEnd(descriptor)) {
          return;
        }
        yield* this.#continueReading(session, descriptor);
        this.#failingSinceNs = undefined;
      } catch (error) {
        const isAtReplayLimit = error instanceof ArchiveError && error.errorCode === 'MAX_REPLAYS';
        if (isAtReplayLimit && this.#options.failsAtReplayLimit && !this.#hasReplayed) {
          throw error;
        }
        this.isAtReplayLimit = isAtReplayLimit;
        const { isAhead } = this.#options;
        if (isAtReplayLimit && isAhead?.()) {
          yield* until('AWAIT_ARCHIVE_CONNECTION', () => !isAhead() || undefined);
          continue;
        }
        const failure =
          toFatalFollowError(error, this.#options.advice) ?? this.#persistentFailure(session, toError(error));
        if (failure !== undefined) {
          throw failure;
        }
        this.#reportRetry(toError(error));
        yield* pause(session.config.platform.clock, 'AWAIT_ARCHIVE_CONNECTION', RETRY_DELAY_MS);
      }
    }
  }

  /** The highest position that the archive is known to have recorded. */
  get recordedPosition(): number {
    return this.#recording.recordedPosition;
  }

  /** The recording, if it has stopped and was read to its end. */
  get finishedRecording(): RecordingDescriptor | undefined {
    const { descriptor } = this;
    const isStopped = descriptor !== undefined && descriptor.stopPosition !== ACTIVE_STOP_POSITION;
    return isStopped && !this.#needsReplay(descriptor.stopPosition) ? descriptor : undefined;
  }

  /** The default follows the address of the machine, which can change between two replays. */
  get #replayChannel(): string {
    return this.#options.replayChannel ?? chooseReplayChannel(this.#client.config.channels);
  }

  get #nowNs(): number {
    return this.#client.config.platform.clock.nanoTime();
  }

  /** Returns a fatal error if retries fail for `reconnectTimeoutNs` while the archive is connected and not busy. */
  #persistentFailure(session: ArchiveSession, cause: Error): FollowError | undefined {
    const isTransient = session !== this.#client.session || (cause instanceof ArchiveError && !this.#options.isMerged);
    this.#failingSinceNs = isTransient ? undefined : (this.#failingSinceNs ?? this.#nowNs);
    const deadlineNs = (this.#failingSinceNs ?? Number.POSITIVE_INFINITY) + session.config.settings.reconnectTimeoutNs;
    return this.#nowNs > deadlineNs ? new FollowError('GENERIC', cause.message, { cause }) : undefined;
  }

  #warnIfLiveImageMissing(live: LiveStream | undefined): void {
    const warning = live?.pollWarning();
    if (warning === undefined) {
      return;
    }
    if (this.#listener.onError === undefined) {
      this.#client.config.errorHandler(warning);
    } else {
      this.#listener.onError(warning);
    }
  }

  #reportRetry(error: Error): void {
    if (this.#listener.onError !== undefined) {
      this.#listener.onError(error);
    } else if (this.#nowNs >= this.#nextRetryWarningNs) {
      this.#nextRetryWarningNs = this.#nowNs + RETRY_WARNING_INTERVAL_NS;
      const text = withFields`reading was interrupted, retrying: recordingId=${this.#options.recordingId}: ${error.message}`;
      const code = error instanceof AeronError ? error.code : 'AERON';
      this.#client.config.errorHandler(new AeronError(code, text, { cause: error, category: 'WARN' }));
    }
  }

  #hasReachedEnd({ stopPosition }: RecordingDescriptor): boolean {
    const { end } = this.#options;
    if (end === 'stopped') {
      return stopPosition !== ACTIVE_STOP_POSITION && !this.#needsReplay(stopPosition);
    }
    return end !== undefined && this.#reachedPosition >= end;
  }

  get #reachedPosition(): number {
    return Math.max(this.#stream.position, this.#replayedPosition);
  }

  #needsReplay(stopPosition: number): boolean {
    return (
      this.#lastFingerprintCheck === undefined ||
      (this.#reachedPosition !== FROM_LIVE && this.#reachedPosition !== stopPosition)
    );
  }

  *#continueReading(session: ArchiveSession, descriptor: RecordingDescriptor): Task<void, FollowState> {
    if (this.#needsReplay(descriptor.stopPosition)) {
      return yield* this.#replay(session, descriptor);
    }
    this.#failingSinceNs = undefined; // the reader has caught up, so earlier failures no longer count
    if (this.#options.live !== undefined) {
      yield* this.#awaitLive(session, descriptor, this.#options.live);
    } else {
      yield* pause(session.config.platform.clock, 'REPLAY', EXTENSION_CHECK_INTERVAL_MS);
    }
  }

  /** Decides whether the fingerprint must be compared again before the reader continues. */
  #detectRecordingChange(session: ArchiveSession, descriptor: RecordingDescriptor): void {
    const previous = this.#lastFingerprintCheck?.descriptor;
    // The recorded data can have changed only if another publication was recorded, or if the archive has restarted.
    const isUnchanged =
      this.#lastFingerprintCheck?.session === session &&
      previous?.sessionId === descriptor.sessionId &&
      (previous.stopPosition === ACTIVE_STOP_POSITION || previous.stopTimestamp === descriptor.stopTimestamp);
    this.#lastFingerprintCheck =
      isUnchanged || this.#unpurgedSpans(descriptor).length === 0 ? { session, descriptor } : undefined;
    if (!isUnchanged) {
      this.#replayedPosition = FROM_LIVE;
    }
  }

  /** Returns the fingerprint's spans whose data has not been purged from the recording. */
  #unpurgedSpans({ startPosition }: RecordingDescriptor): MessageSpan[] {
    return this.#stream.fingerprint.spans.filter(([start]) => start >= startPosition);
  }

  /**
   * Opens a replay, and verifies the fingerprint up to the last delivered message.
   *
   * @returns undefined if the follower must start over.
   * @throws FollowError if the replayed messages differ from the delivered ones.
   */
  *#openCheckedReplay(
    session: ArchiveSession,
    descriptor: RecordingDescriptor,
    onError: (error: ArchiveError) => void,
  ): Task<Replay | undefined, FollowState> {
    const { recordingId, replayStreamId = DEFAULT_REPLAY_STREAM_ID, end } = this.#options;
    const spans = this.#unpurgedSpans(descriptor);
    const position = spans[0]?.[0] ?? this.#stream.position;
    const params = { position, length: typeof end === 'number' ? end - position : undefined };
    let replay: Replay | undefined;
    let isFingerprintMatch: boolean | undefined;
    try {
      const target = { recordingId, replayChannel: this.#replayChannel, replayStreamId, params, onError };
      replay = yield* openReplay(session, { ...target, usesDriverDefaults: this.#trustsDriverDefaults });
      this.isAtReplayLimit = false;
      this.#failingSinceNs = undefined;
      if (this.#trustsDriverDefaults && !isReliable(replay.image)) {
        this.#trustsDriverDefaults = false;
      } else if (yield* this.#hasSamePublisher(session, descriptor)) {
        isFingerprintMatch = yield* compareSpans(replay.image, spans);
      }
    } catch (error) {
      if (spans.length > 0 && isStartInsideFrameError(error)) {
        isFingerprintMatch = false;
      } else if (yield* this.#isRejectionStale(session, descriptor, error)) {
        return undefined;
      } else {
        throw error;
      }
    } finally {
      if (isFingerprintMatch !== true) {
        replay?.close();
      }
    }
    if (replay === undefined || isFingerprintMatch === false) {
      throw this.#recording.rewrittenError(withFields`comparedFrom=${position}`);
    }
    if (isFingerprintMatch === undefined) {
      return undefined;
    }
    this.#lastFingerprintCheck = { session, descriptor };
    this.#stream.position = replay.image.position;
    return replay;
  }

  /** Whether a replay was rejected because `previous` is outdated, for example if the recording has since stopped. */
  *#isRejectionStale(
    session: ArchiveSession,
    previous: RecordingDescriptor,
    error: unknown,
  ): Task<boolean, FollowState> {
    if (!(error instanceof ArchiveError) || toFatalFollowError(error) === undefined) {
      return false;
    }
    const { sessionId, startPosition, stopPosition } = yield* this.#recording.describe(session, 'REPLAY');
    return (
      sessionId !== previous.sessionId ||
      startPosition !== previous.startPosition ||
      stopPosition !== previous.stopPosition
    );
  }

  /** Whether the session id is unchanged. The id changes if the recording was extended just before the replay. */
  *#hasSamePublisher(session: ArchiveSession, { sessionId }: RecordingDescriptor): Task<boolean, FollowState> {
    return (
      this.#options.live === undefined || (yield* this.#recording.describe(session, 'REPLAY')).sessionId === sessionId
    );
  }

  /** Replays the recording until it ends or the live stream can be joined. After joining, it reads the live stream. */
  *#replay(session: ArchiveSession, descriptor: RecordingDescriptor): Task<void, FollowState> {
    const { position } = this.#stream;
    const positionQuery = new RecordedPosition(session, this.#options.recordingId);
    let failure: ArchiveError | undefined;
    const onError = (error: ArchiveError): void => {
      failure = error;
    };
    const replay = yield* this.#openCheckedReplay(session, descriptor, onError);
    if (replay === undefined || this.#stream.position === descriptor.stopPosition) {
      replay?.close();
      this.#checkProgress(position, failure);
      return;
    }
    this.#stream.replay = replay.image;
    let live: LiveStream | undefined;
    try {
      while (!this.#stream.hasReachedLive && !this.#hasReplayEnded(replay, session)) {
        this.#setLiveImage(live?.findImage());
        if (this.#options.live !== undefined && live === undefined && this.#isNearEnd(positionQuery, descriptor)) {
          live = new LiveStream(session, this.#options.live, descriptor);
        }
        this.#warnIfLiveImageMissing(live);
        yield this.#stream.live === undefined ? 'REPLAY' : 'ATTEMPT_SWITCH';
      }
      this.#hasReplayed = true;
      this.#replayedPosition = replay.image.position;
      this.#recording.recordedPosition = Math.max(this.#recording.recordedPosition, this.#reachedPosition);
      if (
        failure === undefined &&
        session.state === 'CONNECTED' &&
        !session.aeron.isClosed && // a client that fails closes its images, and reports the cause itself
        replay.image.isClosed &&
        !replay.image.isEndOfStream
      ) {
        this.#reportRetry(
          new AeronError('AERON', withFields`replay closed unexpectedly: position=${this.#replayedPosition}`),
        );
      }
      this.#stream.replay = undefined;
      replay.close();
      this.#checkProgress(position, failure);
      if (this.#stream.hasReachedLive) {
        yield* this.#readLive();
      }
    } finally {
      this.#stream.replay = undefined;
      this.#setLiveImage(undefined);
      replay.close();
      live?.close();
    }
  }

  /**
   * Whether a replay has ended. A new control session also counts as the end, because after an archive restart the old
   * image stays open for a while.
   */
  #hasReplayEnded({ image }: Replay, session: ArchiveSession): boolean {
    return image.isClosed || image.isEndOfStream || (this.#client.session ?? session) !== session;
  }

  /** Throws `failure` if replays keep failing without progress. One failure is retried: a slow reader can cause it. */
  #checkProgress(replayPosition: number, failure: ArchiveError | undefined): void {
    if (this.#stream.position > replayPosition) {
      this.#replaysWithoutProgress = 0;
    } else if (
      failure !== undefined &&
      (isStartInsideFrameError(failure) || ++this.#replaysWithoutProgress >= MAX_REPLAYS_WITHOUT_PROGRESS)
    ) {
      throw failure;
    }
    if (failure !== undefined) {
      this.#reportRetry(failure);
    }
  }

  /** Whether the reader is within a quarter term of the recording's end. Queries the archive again to confirm. */
  #isNearEnd(positionQuery: RecordedPosition, { termBufferLength }: RecordingDescriptor): boolean {
    const isNear = (): boolean => this.#stream.position >= positionQuery.position - termBufferLength / 4;
    return isNear() && positionQuery.poll(this.#nowNs) && isNear();
  }

  #setLiveImage(image: Image | undefined): void {
    if (image !== this.#stream.live) {
      this.joinDifference = image && image.position - this.#stream.position;
      this.#stream.live = image;
    }
  }

  /** Waits for the live stream and reads it if there is nothing to replay. A change to the recording ends the wait. */
  *#awaitLive(session: ArchiveSession, descriptor: RecordingDescriptor, channel: LiveChannel): Task<void, FollowState> {
    const live = new LiveStream(session, channel, descriptor);
    let livePosition: number;
    try {
      const image = yield* this.#awaitLiveImage(session, descriptor, live);
      if (image === undefined) {
        return;
      }
      live.stopWatchingOtherImages();
      livePosition = image.position;
      if (this.#stream.position === FROM_LIVE || this.#stream.position === livePosition) {
        this.#stream.position = livePosition;
        this.#setLiveImage(image);
        return yield* this.#readLive();
      }
    } finally {
      this.#setLiveImage(undefined);
      live.close();
    }
    yield* this.#recording.awaitExtension(session, descriptor, livePosition);
  }

  /** @returns the live image once it has reached the reader's position, or undefined if the recording changes first. */
  *#awaitLiveImage(
    session: ArchiveSession,
    descriptor: RecordingDescriptor,
    live: LiveStream,
  ): Task<Image | undefined, FollowState> {
    const { position } = this.#stream;
    const recordingChangeTask = this.#recording.awaitChange(session, descriptor);
    while (!recordingChangeTask.next().done) {
      const image = live.findImage();
      if (image !== undefined && skipTo(image, position)) {
        return image;
      }
      const otherPublisherImage = this.#options.isJavaCompatible ? live.findOtherImage() : undefined;
      if (otherPublisherImage !== undefined) {
        throw publisherReplacedError(descriptor, otherPublisherImage, position);
      }
      this.#warnIfLiveImageMissing(live);
      yield 'AWAIT_LIVE';
    }
    return undefined;
  }

  *#readLive(): Task<void, FollowState> {
    const { live } = this.#stream;
    this.#recording.hasReadLive = true;
    this.#listener.onLiveJoined?.(this.joinDifference ?? 0);
    while (live !== undefined && !live.isClosed && !live.isEndOfStream) {
      yield 'LIVE';
    }
    this.#listener.onLiveLeft?.();
  }
}

function publisherReplacedError(
  { recordingId }: RecordingDescriptor,
  otherPublisherImage: Image,
  position: number,
): FollowError {
  const { sessionId, joinPosition } = otherPublisherImage;
  const problem =
    'another publisher replaced the recorded publisher on the live channel, but did not extend the recording, so the reader cannot continue';
  const details = withFields`recordingId=${recordingId} position=${position} liveSessionId=${sessionId} livePosition=${joinPosition}`;
  // This wording is Java Aeron's, because applications match on it.
  const javaMessage = `. The live stream joined at position ${joinPosition} which is earlier than last seen position ${position}`;
  return new FollowError('GENERIC', withFields`${problem}: ${details}${joinPosition < position ? javaMessage : ''}`);
}

/** Whether the media driver recovers lost data of this image. For an unreliable image, it fills gaps with padding. */
function isReliable({ subscription, logBuffers }: Image): boolean {
  return (
    ChannelUri.parse(subscription.channel).isIpc || logBuffers.metadata.getUint8(LOG_METADATA_RELIABLE_OFFSET) !== 0
  );
}

/**
 * The states of a reader that follows a recording. A PersistentSubscription shows these numbers in its state counter.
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
  /** Reading the recording up to the join position of the live stream. */
  ATTEMPT_SWITCH: 13,
  AWAIT_LIVE: 15,
  LIVE: 16,
  FAILED: 17,
} as const;

/** The name of a state in `FOLLOW_STATES`. */
export type FollowState = keyof typeof FOLLOW_STATES;
