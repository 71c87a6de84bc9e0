// SPDX-License-Identifier: Apache-2.0
/** `for await` over the messages of recordings. If the replay is lost, a new one starts after the last message. */
import type { Message } from '@aeron/client';
import { MAX_POSITION, missingBytesOf } from '@aeron/codecs/internal';
import { AeronError, checkArgument, checkOptions, Expect, type OptionKinds, withFields } from '@aeron/core/internal';
import { isMark } from '../../common/clock-steps.ts';
import { OFFSET, type Offset, offsetMsOf } from '../../common/recording-names.ts';
import { decodeTimeEntries, type TimeEntry, UNKNOWN_TIME } from '../../common/time-entries.ts';
import { checkDistinct, inputsWithDeletedRange, noTimesError, RECORDING_IDS, SPEED } from '../../common/time-merge.ts';
import type { ArchiveAccess } from '../control/archive-access.ts';
import { type FeedRecording, listFeed } from '../control/list-feed.ts';
import type { RecordingDescriptor } from '../control/recording-descriptor.ts';
import { FROM_START } from '../control/replay-params.ts';
import { FeedReader } from './feed-reader.ts';
import { startOfFeed, startPosition } from './feed-start.ts';
import { rangeDeleted, recordingNotFound } from './follow-error.ts';
import type { FollowListener } from './follow-recording.ts';
import type { LiveChannel } from './live-stream.ts';
import { MergedMessages, type TimedRecording } from './merged-messages.ts';
import { type MessageSource, MessageStream, pullMessages } from './pull-messages.ts';
import { RecordingReader } from './recording-reader.ts';
import { checkReplayChannel, type ReplayAddress } from './replay-channel.ts';
import { type ReplayedRecordings, selectReplay, type WithoutOffsets } from './replay-selection.ts';

const MAX_CONCURRENT_QUERIES = 32;

/** Which range of a recording to read, and how to read it. */
export interface RecordingMessagesOptions extends FollowListener, ReplayAddress {
  /**
   * Where to start reading: `start` (the default), `now` for the next message, a `Date` for the first message recorded
   * at that time or later, or the end position of the last message that you read. With a position, nothing checks that
   * the recording's earlier data is still what you read. `consume` does check that for its checkpoint. If data after a
   * `Date` was deleted, the first message has `skippedBytes`. If no message of the range is left, the loop throws.
   * An offset such as `'10s'` is the date that long after the start of the oldest replayed recording.
   */
  readonly from?: number | 'start' | 'now' | Date | Offset | undefined;
  /**
   * Where the iteration ends. `now` ends at the current recorded position. A `Date` ends before the first message
   * recorded at that time or later, and at the latest where `now` does. `stopped` ends when the recording has stopped
   * and everything was read. `never` continues with the feed's next recordings, and waits for them. The default is
   * `now`, or `never` if the `live` option is set or `from` is `'now'`. An offset is a date, as in `from`.
   */
  readonly end?: number | 'now' | 'stopped' | 'never' | Date | Offset | undefined;
  /**
   * Delivers the messages at their recorded intervals, divided by this number: 1 is the original speed. An application
   * that falls behind gets them without delay until it has caught up. By default nothing is delayed.
   */
  readonly speed?: number | undefined;
  /**
   * Whether messages have their `recordingTimeMs`. Default true, unless `live` is set. A reader that follows the end of
   * a recording waits one round trip to the archive for each time.
   */
  readonly times?: boolean | undefined;
  /**
   * The live stream. The iteration switches to it after it has read all older data from the archive. Without this
   * option, all data comes from the archive. The option is ignored if `end` is a position, a `Date` or `now`.
   */
  readonly live?: LiveChannel | undefined;
  /** Default true: you may keep each message. If false, a message is valid only until the next one is requested. */
  readonly copy?: boolean | undefined;
  /** Aborts the iteration, which then rejects with the reason of the signal. */
  readonly signal?: AbortSignal | undefined;
}

export const FOLLOW_LISTENER_TYPES: OptionKinds<FollowListener> = {
  onLiveJoined: Expect.function,
  onLiveLeft: Expect.function,
  onError: Expect.function,
};

/** The options that a replay and a consumer share. */
export const READ_OPTIONS = {
  ...FOLLOW_LISTENER_TYPES,
  replayChannel: Expect.ascii,
  replayStreamId: Expect.int32,
  live: Expect.record,
  times: Expect.boolean,
  copy: Expect.boolean,
  signal: Expect.signal,
};

/** @throws AeronError INVALID_ARGUMENT. */
export function checkReplayArguments(recordings: ReplayedRecordings, options: RecordingMessagesOptions): void {
  checkArgument('recordingId', recordings, RECORDING_IDS);
  checkOptions('options', options, {
    ...READ_OPTIONS,
    from: Expect.either(Expect.oneOf('start', 'now'), Expect.date, OFFSET, {
      ...Expect.integer(FROM_START, MAX_POSITION),
      expected: 'a position',
    }),
    end: Expect.either(Expect.oneOf('now', 'stopped', 'never'), Expect.date, OFFSET, Expect.limit(0)),
    speed: SPEED,
  });
  checkLiveOptions(options);
  const { from, end, speed, times, live } = options;
  checkListRange(recordings, options);
  if (from === 'now' && isTime(end)) {
    throw new AeronError('INVALID_ARGUMENT', "from: 'now' cannot be combined with a Date as end. Use a signal to stop");
  }
  const isFeed = followsFeed(recordings, options);
  if ((isFeed ? speed !== undefined : needsTimes(recordings, options)) && times === false) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      'times: false cannot be combined with a list, a name, a speed or a time as end',
    );
  }
  if (live !== undefined && ((typeof recordings !== 'number' && !isFeed) || speed !== undefined)) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      'live cannot be combined with a list of recordings, a name with an end, or a speed',
    );
  }
}

/** A position belongs to one recording, and an idle recording that is followed would hold up the others. */
export function checkListRange(recordings: ReplayedRecordings, options: RecordingMessagesOptions): void {
  const { from, end } = options;
  if (typeof recordings !== 'number' && (typeof from === 'number' || !followsFeed(recordings, options))) {
    const what = typeof recordings === 'string' ? 'a named recording' : 'a list of recordings';
    checkDistinct(typeof recordings === 'string' ? [] : recordings);
    checkArgument(`from of ${what}`, from ?? 'start', Expect.either(Expect.oneOf('start'), Expect.date, OFFSET));
    checkArgument(`end of ${what}`, end ?? 'now', Expect.either(Expect.oneOf('now'), Expect.date, OFFSET));
  }
}

function followsFeed(recordings: ReplayedRecordings, { from, end, live }: RecordingMessagesOptions): boolean {
  const isEndless = end === undefined ? live !== undefined || from === 'now' : end === 'never';
  return isEndless && typeof recordings !== 'object';
}

const isTime = (value: unknown): boolean => value instanceof Date || offsetMsOf(value) !== undefined;

/** @throws AeronError INVALID_ARGUMENT. */
export function checkLiveOptions({ live, times }: Pick<RecordingMessagesOptions, 'live' | 'times'>): void {
  if (live !== undefined) {
    checkOptions('live', live, { channel: Expect.required(Expect.ascii), streamId: Expect.required(Expect.int32) });
    if (times) {
      const text = withFields`times cannot be combined with live, because a live message has not been recorded yet: streamId=${live.streamId}`;
      throw new AeronError('INVALID_ARGUMENT', text);
    }
  }
}

export function needsTimes(recordings: ReplayedRecordings, { speed, end }: RecordingMessagesOptions): boolean {
  return typeof recordings !== 'number' || speed !== undefined || isTime(end);
}

/** @throws FollowError if reading can't continue without a gap. */
export function recordingMessages(
  client: ArchiveAccess,
  selection: ReplayedRecordings,
  given: RecordingMessagesOptions,
  { failsAtReplayLimit = false } = {},
): AsyncGenerator<Message, undefined> {
  const open = followsFeed(selection, given) ? openFeed : openSource;
  checkReplayChannel(given.replayChannel, client.config.channels);
  return pullMessages(client, () => open(client, selection, given, failsAtReplayLimit), given.signal);
}

async function openFeed(
  client: ArchiveAccess,
  selection: ReplayedRecordings,
  given: RecordingMessagesOptions,
  failsAtReplayLimit: boolean,
): Promise<MessageSource> {
  const listed = offsetMsOf(given.from) === undefined ? [] : await describe(client, selection, given);
  const { options } = selectReplay(0, given, listed);
  const { replayChannel, replayStreamId, live, speed, copy = true, times = live === undefined } = options;
  const start = await startOfFeed(client, selection as number | string, options);
  const target = { replayChannel, replayStreamId, live, failsAtReplayLimit };
  return new FeedReader(client, start, { ...options, target, copy: copy || speed !== undefined, times });
}

async function openSource(
  client: ArchiveAccess,
  selection: ReplayedRecordings,
  given: RecordingMessagesOptions,
  failsAtReplayLimit: boolean,
): Promise<MessageSource> {
  const listed = await describe(client, selection, given);
  const { ids: recordings, options, deletedBytes } = selectReplay(selection, given, listed);
  const { replayChannel, replayStreamId, from, speed, signal, copy = true } = options;
  const address = { replayChannel, replayStreamId };
  const gapOf = (recordingId: number) => (recording: RecordingDescriptor | undefined) =>
    (deletedBytes.get(recordingId) ?? 0) + (recording ? missingBytesOf(recording, from instanceof Date) : 0);
  if (typeof recordings === 'number' && !needsTimes(recordings, options)) {
    // Ignore the live stream if there is an end position, because only a replay can stop at a position.
    const live = typeof options.end === 'number' || options.end === 'now' ? undefined : options.live;
    const stream = new MessageStream(await startPosition(client, recordings, { ...options, live }));
    const end = await endPosition(client, recordings, options);
    const target = { recordingId: recordings, ...address, live, end, failsAtReplayLimit };
    const times = options.times ?? live === undefined;
    return new RecordingReader(client, target, stream, { ...options, copy, times, gapOf: gapOf(recordings) });
  }
  const recordingIds = [recordings].flat();
  const prepare = async (recordingId: number): Promise<TimedRecording> => {
    const position = await startPosition(client, recordingId, { ...options, live: undefined });
    const end = await endPosition(client, recordingId, options);
    // A Java archive would ignore the request for times. This one detects that.
    await client.getPositionAtTime(recordingId, new Date(0), { signal });
    const descriptor = await client.listRecording(recordingId, { signal });
    if (descriptor === undefined) {
      throw recordingNotFound(recordingId);
    }
    const fixedPosition = position === FROM_START ? descriptor.startPosition : position;
    const isFromStart = fixedPosition === descriptor.startPosition;
    const first = await firstTimeEntry(client, recordingId, position, signal);
    const atStart = isFromStart ? first : await firstTimeEntry(client, recordingId, FROM_START, signal);
    const isMerged = recordingIds.length > 1;
    const target = { recordingId, ...address, end, isMerged, failsAtReplayLimit: failsAtReplayLimit && !isMerged };
    return {
      descriptor,
      deletedBytes: deletedBytes.get(recordingId) ?? 0,
      isFromStart,
      startsBehind: isMark(atStart, 'BEHIND'),
      firstTimeMs: first?.timeMs ?? Number.MIN_SAFE_INTEGER,
      createReader: (isStartFixed, isAhead) => {
        const stream = new MessageStream(isStartFixed ? fixedPosition : position);
        const readerOptions = { ...options, copy: true, times: true, gapOf: gapOf(recordingId) };
        return new RecordingReader(client, { ...target, isAhead }, stream, readerOptions);
      },
    };
  };
  const prepared: TimedRecording[] = [];
  for (let i = 0; i < recordingIds.length; i += MAX_CONCURRENT_QUERIES) {
    prepared.push(...(await Promise.all(recordingIds.slice(i, i + MAX_CONCURRENT_QUERIES).map(prepare))));
  }
  const [fromMs, endMs] = [from, options.end].map((each) => (each instanceof Date ? each.getTime() : undefined));
  const [deleted] = inputsWithDeletedRange(prepared, { fromMs, endMs });
  if (deleted !== undefined) {
    throw rangeDeleted(deleted);
  }
  return new MergedMessages(client, prepared, { fromMs, endMs, speed });
}

/** The descriptors that `selectReplay` needs. */
async function describe(
  client: ArchiveAccess,
  recordings: ReplayedRecordings,
  { from, end, signal }: RecordingMessagesOptions,
): Promise<FeedRecording[]> {
  if (typeof recordings === 'string') {
    return await Array.fromAsync(listFeed(client, recordings, 0, { signal }));
  }
  const [oldestId] = [recordings].flat().sort((a, b) => a - b);
  const hasOffset = (offsetMsOf(from) ?? offsetMsOf(end)) !== undefined;
  const oldest = hasOffset && oldestId !== undefined ? await client.listRecording(oldestId, { signal }) : undefined;
  return oldest === undefined ? [] : [{ ...oldest, isDeleted: false }];
}

/** The first time entry after a position. @throws AeronError ARCHIVE if the archive has no times. */
async function firstTimeEntry(
  client: ArchiveAccess,
  recordingId: number,
  position: number,
  signal: AbortSignal | undefined,
): Promise<TimeEntry | undefined> {
  const { descriptors } = await client.request('ReadTimesRequest', { recordingId, position }, { signal });
  const [first] = decodeTimeEntries(descriptors[0] ?? new Uint8Array(0), position);
  if (first?.timeMs === UNKNOWN_TIME) {
    throw noTimesError(recordingId);
  }
  return first;
}

async function endPosition(
  client: ArchiveAccess,
  recordingId: number,
  { end = 'now', signal }: WithoutOffsets<RecordingMessagesOptions>,
): Promise<number | 'stopped' | undefined> {
  if (end === 'now' || end instanceof Date) {
    return await client.getMaxRecordedPosition(recordingId, { signal });
  }
  return end === 'never' || (typeof end === 'number' && end >= MAX_POSITION) ? undefined : end;
}
