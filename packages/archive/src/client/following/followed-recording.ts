// SPDX-License-Identifier: Apache-2.0
/**
 * Decides whether a recording contains its reader's position. A reader can be ahead of the recording, because the
 * reader has read the live stream, or because the archive has lost power. The publisher may then resend the missing
 * messages, so the reader waits for a limited time. See docs/internals/archive.md#a-recorded-feed.
 */
import {
  AeronError,
  type Clock,
  type MessageText,
  NS_PER_MS,
  type Task,
  until,
  withFields,
} from '@aeron/core/internal';
import type { ArchiveSession } from '../control/archive-session.ts';
import { RecordedPosition } from '../control/recorded-position.ts';
import type { RecordingDescriptor } from '../control/recording-descriptor.ts';
import { FROM_START } from '../control/replay-params.ts';
import { awaitDone } from '../replay/open-replay.ts';
import { FollowError, recordingNotFound, recordingRewritten } from './follow-error.ts';
import type { LiveChannel } from './live-stream.ts';
import type { ReplayAddress } from './replay-channel.ts';
import type { SplicedStream } from './spliced-stream.ts';

/** Stop position of an active recording. */
export const ACTIVE_STOP_POSITION = -1;

const QUERY_STATE = 'AWAIT_LIST_RECORDING_RESPONSE';
type QueryTask<Result> = Task<Result, typeof QUERY_STATE>;

const QUERY_INTERVAL_MS = 200;
/** A connected publisher normally extends its recording within this time. A longer wait is reported as READER_AHEAD. */
const EXPECTED_EXTENSION_DELAY_NS = 2_000_000_000;
const REREAD_ADVICE = 'To continue, read the recording from its start, or from a time before the data was lost.';

/** The recording to follow, and the range to read. */
export interface FollowOptions extends ReplayAddress {
  readonly recordingId: number;
  /** The live stream to join. If left out, everything comes from the archive. */
  readonly live?: LiveChannel | undefined;
  /**
   * Where reading ends: at a position, or at the end of the recording once it has stopped. By default reading never
   * ends, because a stopped recording may be extended.
   */
  readonly end?: number | 'stopped' | undefined;
  /** The start time that the recording must have. Defaults to the start time in the first fetched descriptor. */
  readonly startTimestamp?: number | undefined;
  /** Text to append to errors. It tells the user how to continue if the next message is missing from the recording. */
  readonly advice?: string | undefined;
  /** Whether other replays wait for this one. A busy archive may then stay busy, so waiting for it is limited. */
  readonly isMerged?: boolean | undefined;
  /** Whether a merge does not need the recording yet. After MAX_REPLAYS, the reader waits until it does. */
  readonly isAhead?: (() => boolean) | undefined;
  /** Whether MAX_REPLAYS for the first replay ends the read. A read that has begun always waits for a free replay. */
  readonly failsAtReplayLimit?: boolean | undefined;
  /**
   * Whether the reader behaves as Java's PersistentSubscription does. It uses the replay channel as given. It fails if
   * another publisher takes over the live channel. It also fails after a short wait if a running archive has stopped
   * recording the stream.
   */
  readonly isJavaCompatible?: boolean | undefined;
}

/** A recording, and the position up to which it is written. */
interface RecordingExtent {
  readonly descriptor: RecordingDescriptor;
  readonly endPosition: number;
}

export class FollowedRecording {
  /** Whether the reader's last messages may have come from the live stream. */
  hasReadLive = false;
  /** The highest position that the archive is known to have recorded. */
  recordedPosition = 0;
  readonly #options: FollowOptions;
  readonly #stream: SplicedStream;
  readonly #onStalled: (error: Error) => void;
  #startTimestamp: number | undefined;
  #firstSession: ArchiveSession | undefined;
  /** The last control session during which the recording contained the reader's position. */
  #lastVerifiedSession: ArchiveSession | undefined;

  constructor(options: FollowOptions, stream: SplicedStream, onStalled: (error: Error) => void) {
    this.#options = options;
    this.#stream = stream;
    this.#onStalled = onStalled;
    this.#startTimestamp = options.startTimestamp;
  }

  /** Fetches the descriptor. @throws FollowError if the recording was deleted, or is not the expected one. */
  *describe<Step extends string>(session: ArchiveSession, step: Step): Task<RecordingDescriptor, Step> {
    const { recordingId, live, advice } = this.#options;
    const [descriptor] = (yield* awaitDone(step, session.request('ListRecordingRequest', { recordingId }))).descriptors;
    if (descriptor === undefined) {
      throw recordingNotFound(recordingId, advice);
    }
    const { streamId, startTimestamp } = descriptor;
    if (live !== undefined && streamId !== live.streamId) {
      const details = withFields`recordingId=${recordingId} streamId=${streamId} liveStreamId=${live.streamId}`;
      throw new FollowError('STREAM_ID_MISMATCH', withFields`the recording belongs to a different stream: ${details}`);
    }
    this.#stream.streamId = streamId;
    this.#firstSession ??= session;
    this.#startTimestamp ??= startTimestamp;
    if (startTimestamp !== this.#startTimestamp) {
      throw this.rewrittenError(withFields`startTimestamp=${startTimestamp} expected=${this.#startTimestamp}`);
    }
    return descriptor;
  }

  /** Waits until the recording contains the reader's position. @throws FollowError if it never will. */
  *awaitReadPosition(session: ArchiveSession): QueryTask<RecordingDescriptor> {
    const stream = this.#stream;
    let extent = yield* this.#queryExtent(session);
    if (stream.position === FROM_START) {
      stream.position = extent.descriptor.startPosition;
    }
    const lastMessageEnd = stream.fingerprint.spans.at(-1)?.[1];
    const position = lastMessageEnd ?? stream.position;
    if (extent.endPosition < position) {
      const isFirstRead = lastMessageEnd === undefined && this.#lastVerifiedSession === undefined;
      const isTruncated = session === this.#lastVerifiedSession && extent.endPosition < this.recordedPosition;
      extent = isFirstRead || isTruncated ? extent : yield* this.#awaitGrowth(session, extent, position);
    }
    if (extent.endPosition < position) {
      throw this.#prematureEndError(extent);
    }
    if (stream.position >= 0 && stream.position < extent.descriptor.startPosition) {
      throw this.#invalidPositionError(extent, 'Retention or a purge may have deleted that position');
    }
    this.#lastVerifiedSession = session;
    this.recordedPosition = extent.endPosition;
    return extent.descriptor;
  }

  /** Waits for a stopped recording to grow after its live stream continued. @throws FollowError if it does not. */
  *awaitExtension(session: ArchiveSession, descriptor: RecordingDescriptor, livePosition: number): QueryTask<void> {
    const { stopPosition } = descriptor;
    const extent = yield* this.#awaitGrowth(session, { descriptor, endPosition: stopPosition }, stopPosition + 1);
    if (extent.descriptor.stopPosition === stopPosition) {
      throw this.#notRecordedError(extent, livePosition);
    }
  }

  /** Waits until the recording has stopped, or was extended or truncated. */
  *awaitChange(session: ArchiveSession, initial: RecordingDescriptor): QueryTask<void> {
    for (let last = initial; last.sessionId === initial.sessionId && last.stopPosition === initial.stopPosition;) {
      yield* pause(session.config.platform.clock, QUERY_STATE, QUERY_INTERVAL_MS);
      last = yield* this.describe(session, QUERY_STATE);
    }
  }

  rewrittenError(details: MessageText): FollowError {
    const { recordingId, advice = REREAD_ADVICE } = this.#options;
    return recordingRewritten(
      withFields`recordingId=${recordingId} position=${this.#stream.position} ${details}`,
      advice,
    );
  }

  *#queryExtent(session: ArchiveSession): QueryTask<RecordingExtent> {
    const descriptor = yield* this.describe(session, QUERY_STATE);
    if (descriptor.stopPosition !== ACTIVE_STOP_POSITION) {
      return { descriptor, endPosition: descriptor.stopPosition };
    }
    const positionQuery = new RecordedPosition(session, descriptor.recordingId);
    yield* until(QUERY_STATE, () => positionQuery.poll(session.config.platform.clock.nanoTime()) || undefined);
    return { descriptor, endPosition: positionQuery.position };
  }

  /** Waits until the recording reaches `position`, or has not changed for the time that `#maxWaitNs` returns. */
  *#awaitGrowth(session: ArchiveSession, first: RecordingExtent, position: number): QueryTask<RecordingExtent> {
    const { clock } = session.config.platform;
    let extent = first;
    let lastChangeNs = clock.nanoTime();
    let isReported = false;
    for (let idleNs = 0; extent.endPosition < position && idleNs < this.#maxWaitNs(session, extent);) {
      if (idleNs >= EXPECTED_EXTENSION_DELAY_NS && !isReported) {
        isReported = true;
        const text =
          'the recording ends before the read position, so the reader is waiting for the publisher to resend the missing messages';
        this.#onStalled(new AeronError('READER_AHEAD', withFields`${text}: ${this.#details(extent)}`));
      }
      yield* pause(clock, QUERY_STATE, QUERY_INTERVAL_MS);
      const requestedNs = clock.nanoTime();
      const next = yield* this.#queryExtent(session);
      if (next.endPosition !== extent.endPosition || next.descriptor.stopPosition !== extent.descriptor.stopPosition) {
        lastChangeNs = requestedNs;
      }
      idleNs = requestedNs - lastChangeNs;
      extent = next;
    }
    return extent;
  }

  #maxWaitNs(session: ArchiveSession, { descriptor }: RecordingExtent): number {
    const hasStoppedWithoutRestart = descriptor.stopPosition !== ACTIVE_STOP_POSITION && session === this.#firstSession;
    return this.#options.isJavaCompatible && hasStoppedWithoutRestart
      ? EXPECTED_EXTENSION_DELAY_NS
      : session.config.settings.reconnectTimeoutNs;
  }

  #prematureEndError(extent: RecordingExtent): FollowError {
    const { fingerprint, position } = this.#stream;
    // If the last message came from the live stream, the stored fingerprint has the same session id as the recording.
    const wasLive = this.hasReadLive || fingerprint.sessionId === extent.descriptor.sessionId;
    if (wasLive && extent.endPosition >= this.recordedPosition) {
      return this.#notRecordedError(extent, position);
    }
    return fingerprint.spans.length > 0
      ? this.rewrittenError(withFields`endPosition=${extent.endPosition}`)
      : this.#invalidPositionError(
          extent,
          'The position may belong to another recording, or the recording was truncated or restored since the position was saved',
        );
  }

  #notRecordedError(extent: RecordingExtent, livePosition: number): FollowError {
    const problem =
      'the live stream is ahead of the end of the recording, and no publisher resent the missing messages';
    const { advice = 'A recorded publication resends missing messages if its autoRecover option is set.' } =
      this.#options;
    const details = withFields`${this.#details(extent)} livePosition=${livePosition}`;
    return new FollowError('INVALID_START_POSITION', withFields`${problem}: ${details}. ${advice}`);
  }

  #invalidPositionError(extent: RecordingExtent, cause: string): FollowError {
    const { advice = 'Choose another position.' } = this.#options;
    const problem = withFields`the recording does not contain this position: ${this.#details(extent)}`;
    return new FollowError('INVALID_START_POSITION', withFields`${problem}. ${cause}. ${advice}`);
  }

  #details({ descriptor: { recordingId, startPosition }, endPosition }: RecordingExtent): MessageText {
    return withFields`recordingId=${recordingId} position=${this.#stream.position} startPosition=${startPosition} endPosition=${endPosition}`;
  }
}

export function* pause<Step extends string>(clock: Clock, step: Step, durationMs: number): Task<void, Step> {
  const endNs = clock.nanoTime() + durationMs * NS_PER_MS;
  while (clock.nanoTime() < endNs) {
    yield step;
  }
}
