// SPDX-License-Identifier: Apache-2.0
/**
 * Reads the recordings of a feed without an end. It opens the next recording once it has read all that the earlier ones
 * had when it found that recording. An earlier one that still grows is read along with it.
 * See docs/internals/archive.md#following-a-feed.
 */

import type { Message, Subscription } from '@aeron/client';
import { deletedBytesOf, hasLostStart, missingBytesOf } from '@aeron/codecs/internal';
import { AeronError, toError, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import { Pace } from '../../common/pace.ts';
import type { ArchiveAccess } from '../control/archive-access.ts';
import { type FeedRecording, listFeed } from '../control/list-feed.ts';
import { checkpointAt, type RecordingCheckpoint } from './checkpoint.ts';
import { FeedPart } from './feed-part.ts';
import { recordingNotFound, toFatalFollowError } from './follow-error.ts';
import { ACTIVE_STOP_POSITION, type FollowOptions } from './followed-recording.ts';
import type { MessageSource } from './pull-messages.ts';
import { type ReaderOptions, RecordingReader } from './recording-reader.ts';

const CHECK_INTERVAL_NS = 1e9;
const EMPTY_WARNING_DELAY_NS = 10e9;
/** A stopped recording is watched for an extension until this many newer ones have started. */
export const MAX_SUCCESSORS = 3;

export interface FeedReaderOptions extends ReaderOptions {
  readonly target: Omit<FollowOptions, 'recordingId'>;
  readonly speed?: number | undefined;
}

export interface FeedStart {
  /** A result of `feedKeysOf`. */
  readonly feed: string;
  /** The recordings that are being read, oldest first. All newer ones are read from their start. */
  readonly parts: readonly RecordingCheckpoint[];
}

interface NextRecording {
  readonly start: RecordingCheckpoint;
  /** The positions that the earlier recordings had reached when this one was found. */
  readonly after: Map<FeedPart, number>;
}

export class FeedReader implements MessageSource {
  fragmentsRead = 0;
  /** Oldest first. */
  parts: FeedPart[];
  /** The part that has delivered the last message. */
  lastPart: FeedPart | undefined;
  readonly #client: ArchiveAccess;
  readonly #feed: string;
  readonly #options: FeedReaderOptions;
  readonly #closed = new AbortController();
  readonly #pace: Pace | undefined;
  #pacedMessage: Message | undefined;
  /** The parts that have a reader. They take turns, so that a busy publisher does not starve another one. */
  #openParts: FeedPart[] = [];
  #next: NextRecording | undefined;
  #nextCheckNs = Number.NEGATIVE_INFINITY;
  #isChecking = false;
  #failure: Error | undefined;
  #emptyWarningNs: number;
  /** The newest recording that has delivered a message, and the newest one whose overlap was reported. */
  #newestId = -1;
  #overlappedId = -1;

  constructor(client: ArchiveAccess, { feed, parts }: FeedStart, options: FeedReaderOptions) {
    const { clock } = client.config.platform;
    this.#client = client;
    this.#feed = feed;
    this.#options = options;
    this.#pace = options.speed === undefined ? undefined : new Pace(clock, options.speed);
    this.#emptyWarningNs = clock.nanoTime() + EMPTY_WARNING_DELAY_NS;
    this.parts = parts.map((start) => new FeedPart(start));
    for (const part of this.parts) {
      if (part.stopPosition === undefined || part === this.parts.at(-1)) {
        this.#open(part, options.target.failsAtReplayLimit);
      }
    }
  }

  get isLive(): boolean {
    return this.#openParts.some(({ stream }) => stream.isLive);
  }

  get subscription(): Subscription | undefined {
    const [part, other] = this.#openParts;
    const { replay, live } = part?.stream ?? {};
    const isSteady =
      other === undefined && this.#next === undefined && live === undefined && replay?.isClosed === false;
    // A message that waits for its time needs a response of the archive.
    return isSteady && !part?.reader?.isHolding ? (replay.subscription as Subscription) : undefined;
  }

  get dueNs(): number {
    return this.#pacedMessage === undefined
      ? Math.min(...this.#openParts.map(({ reader }) => reader?.dueNs ?? Infinity))
      : (this.#pace as Pace).dueNs;
  }

  read(): Message | undefined {
    this.fragmentsRead = 0;
    const message = this.#pacedMessage ?? this.#readParts();
    if (message === undefined || this.#pace === undefined) {
      return message;
    }
    const isDue = this.#pace.take(message, message.recordingTimeMs);
    this.#pacedMessage = isDue ? undefined : message;
    this.fragmentsRead = isDue ? 1 : 0;
    return isDue ? message : undefined;
  }

  work(): boolean {
    if (this.#failure !== undefined) {
      throw this.#failure;
    }
    const next = this.#next;
    if (next?.after.entries().every(([part, position]) => part.readPosition >= position)) {
      this.#append(next.start);
    }
    for (const part of this.#openParts) {
      const wasFinished = part.stopPosition !== undefined;
      part.work();
      if (part.reader?.finishedRecording !== undefined && part !== this.parts.at(-1)) {
        part.close();
      }
      if (part.deletion !== undefined || (!wasFinished && part.stopPosition !== undefined)) {
        this.#nextCheckNs = Number.NEGATIVE_INFINITY;
      }
    }
    this.#openParts = [...this.#openParts.slice(1), ...this.#openParts.slice(0, 1)].filter(({ reader }) => reader);
    this.#checkIfDue();
    return true;
  }

  close(): void {
    this.#closed.abort();
    this.#openParts.forEach((part) => void part.close());
  }

  #readParts(): Message | undefined {
    for (const part of this.#openParts) {
      const message = part.read();
      this.fragmentsRead += part.reader?.fragmentsRead ?? 0;
      if (message !== undefined) {
        this.lastPart = part;
        if (part.start.recordingId !== this.#newestId) {
          this.#onOtherRecording(part.start.recordingId);
        }
        return message;
      }
    }
    return undefined;
  }

  #onOtherRecording(recordingId: number): void {
    const newestId = Math.max(this.#newestId, recordingId);
    this.#newestId = newestId;
    if (recordingId < newestId && this.#overlappedId < newestId) {
      this.#overlappedId = newestId;
      const text = withFields`two publishers write to one feed, so their messages alternate: recordingId=${recordingId} newerRecordingId=${newestId}. If they are independent, give each its own name`;
      this.#warn(new AeronError('FEED_OVERLAP', text, { category: 'WARN' }));
    }
  }

  #warn(error: Error): void {
    (this.#options.onError ?? this.#client.config.errorHandler)(error);
  }

  #open(part: FeedPart, failsAtReplayLimit = false): void {
    const { recordingId, startTimestamp } = part.start;
    const target = { ...this.#options.target, recordingId, startTimestamp, failsAtReplayLimit };
    part.reader = new RecordingReader(this.#client, target, part.stream, this.#options);
    this.#openParts.push(part);
  }

  #append(start: RecordingCheckpoint): void {
    // A recording without a message can't report its gap.
    const unreportedBytes = this.parts.at(-1)?.takeGap() ?? 0;
    const part = new FeedPart({ ...start, skippedBytes: (start.skippedBytes ?? 0) + unreportedBytes });
    this.parts = [...this.parts.filter((each) => each.reader || each.successorCount <= MAX_SUCCESSORS), part];
    this.#open(part);
    this.#next = undefined;
    this.#nextCheckNs = Number.NEGATIVE_INFINITY;
  }

  #checkIfDue(): void {
    const nowNs = this.#client.config.platform.clock.nanoTime();
    if (this.#isChecking || nowNs < this.#nextCheckNs || !this.#client.isConnected) {
      return;
    }
    if (this.parts.length === 0 && nowNs >= this.#emptyWarningNs) {
      this.#emptyWarningNs = Infinity;
      const text = withFields`the reader is waiting, because no recording has this name yet: name=${this.#feed}`;
      this.#warn(new AeronError('FEED_EMPTY', text, { category: 'WARN' }));
    }
    this.#isChecking = true;
    this.#nextCheckNs = nowNs + CHECK_INTERVAL_NS;
    void this.#check()
      .catch((error) => this.#onCheckFailed(toError(error)))
      .finally(() => (this.#isChecking = false));
  }

  /** A lost connection is retried at the next check. The iteration fails by itself if the archive stays away. */
  #onCheckFailed(error: Error): void {
    const deletion = this.parts.find((part) => part.deletion)?.deletion;
    if (error instanceof ArchiveError && error.errorCode === 'UNAUTHORISED_ACTION' && this.parts.length > 0) {
      // A client that may read only its own recording can't see a newer one.
      this.#nextCheckNs = Infinity;
      this.#failure = deletion;
      if (this.parts.at(-1)?.stopPosition !== undefined) {
        this.#warn(error);
      }
    } else {
      this.#failure = toFatalFollowError(error);
    }
  }

  async #check(): Promise<void> {
    const options = { signal: this.#closed.signal };
    for (const part of this.parts.filter(({ reader }) => reader === undefined)) {
      await this.#checkClosed(part);
    }
    if (this.#next !== undefined) {
      // A truncation or a power failure can end a recording before the position that it had reached.
      const { after } = this.#next;
      for (const part of this.parts.filter((each) => each.stopPosition !== undefined && after.has(each))) {
        if ((await this.#client.listRecording(part.start.recordingId, options))?.stopPosition === part.readPosition) {
          after.delete(part);
        }
      }
      return;
    }
    const newestId = this.parts.at(-1)?.start.recordingId;
    let [hasPrevious, deletedBytes] = [false, 0];
    for await (const recording of listFeed(this.#client, this.#feed, newestId ?? 0, options)) {
      if (recording.recordingId === newestId) {
        hasPrevious = !recording.isDeleted;
      } else if (recording.isDeleted) {
        deletedBytes += deletedBytesOf(recording);
      } else {
        // Retention has overtaken the reader. A deletion between two recordings was deliberate, so it is only a gap.
        if (newestId !== undefined && !hasPrevious && (deletedBytes > 0 || hasLostStart(recording))) {
          throw recordingNotFound(newestId, this.#options.target.advice ?? 'Replay the feed from its start.');
        }
        const skippedBytes = newestId === undefined ? 0 : deletedBytes;
        const start = checkpointAt(recording, recording.startPosition);
        this.#next = {
          start: { ...start, skippedBytes: skippedBytes + missingBytesOf(recording, newestId !== undefined) },
          after: await this.#positionsBefore(recording),
        };
        return;
      }
    }
  }

  /** Opens a part again if it was extended. @throws FollowError if unread messages were deleted. */
  async #checkClosed(part: FeedPart): Promise<void> {
    const { recordingId, startTimestamp } = part.start;
    const { signal } = this.#closed;
    const { value } = await listFeed(this.#client, this.#feed, recordingId, { signal }).next();
    const recording = value?.recordingId === recordingId && value.startTimestamp === startTimestamp ? value : undefined;
    if (recording?.isDeleted === false) {
      if ((part.deletion !== undefined || recording.stopPosition !== part.stopPosition) && !signal.aborted) {
        [part.deletion, part.stopPosition, part.successorCount] = [undefined, undefined, 0];
        this.#open(part);
      }
    } else if (recording === undefined || recording.stopPosition <= part.readPosition) {
      // Without a catalog entry, only a newer recording shows that this is still the same archive.
      if (recording === undefined && part.deletion && (part.stopPosition === undefined || part === this.parts.at(-1))) {
        throw part.deletion;
      }
      part.deletion = undefined;
      part.stopPosition = part.readPosition;
    } else {
      throw part.deletion ?? recordingNotFound(recordingId, this.#options.target.advice);
    }
  }

  async #positionsBefore(next: FeedRecording): Promise<Map<FeedPart, number>> {
    const options = { signal: this.#closed.signal };
    const positions = new Map<FeedPart, number>();
    for (const part of this.parts) {
      const { recordingId } = part.start;
      const recording = await this.#client.listRecording(recordingId, options);
      const isActive = recording?.stopPosition === ACTIVE_STOP_POSITION;
      const overlaps = isActive || (recording?.stopTimestamp ?? 0) > next.startTimestamp;
      part.successorCount += overlaps ? 0 : 1;
      if (isActive) {
        positions.set(part, await this.#client.getMaxRecordedPosition(recordingId, options));
      } else if (recording !== undefined) {
        positions.set(part, recording.stopPosition);
      }
      const isSamePublisher = recording?.sessionId === next.sessionId && recording.initialTermId === next.initialTermId;
      if (overlaps && isSamePublisher && next.startPosition < Number(positions.get(part))) {
        const text = withFields`a feed has recorded one publisher twice, so its messages repeat: recordingId=${recordingId} newerRecordingId=${next.recordingId}. Record it once, or give each request its own name`;
        this.#warn(new AeronError('FEED_OVERLAP', text, { category: 'WARN' }));
      }
    }
    return positions;
  }
}
