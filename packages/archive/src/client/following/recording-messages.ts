// SPDX-License-Identifier: Apache-2.0
/** `for await` over the messages of a recording. If the replay is lost, a new one starts after the last message. */
import type { Message } from '@aeron/client';
import { MAX_POSITION } from '@aeron/codecs/internal';
import { checkOptions, Expect, type OptionKinds } from '@aeron/core/internal';
import type { ArchiveAccess } from '../control/archive-access.ts';
import { FROM_START } from '../control/replay-params.ts';
import { type FollowListener, FROM_LIVE, RecordingFollower } from './follow-recording.ts';
import type { LiveChannel } from './live-stream.ts';
import { MessageStream, pullMessages } from './pull-messages.ts';
import { checkReplayChannel, chooseReplayChannel } from './replay-channel.ts';

/** The default stream id of replays. */
export const DEFAULT_REPLAY_STREAM_ID = 40;
/** The number of fragments to read before yielding to the event loop. */
export const FRAGMENT_LIMIT = 64;

/** Where the archive replays to. The default channel is derived from the control response channel, with a free port. */
export interface ReplayAddress {
  readonly replayChannel?: string | undefined;
  readonly replayStreamId?: number | undefined;
}

/** Which range of a recording to read, and how to read it. */
export interface RecordingMessagesOptions extends FollowListener, ReplayAddress {
  /**
   * Where to start reading: `start` (the default), `live` for the next message that is published, a `Date` (see
   * `getPositionAtTime`), or the end position of the last message that you read. With a position, nothing checks that
   * the recording's earlier data is still what you read. `consume` does check that for its checkpoint.
   */
  readonly from?: number | 'start' | 'live' | Date | undefined;
  /**
   * Where the iteration ends: a position or a keyword. `now` ends at the current recorded position. `stopped` ends when
   * the recording has stopped and everything was read. `never` keeps waiting even then, because the recording may be
   * extended. The default is `now`, or `never` if the `live` option is set or `from` is `'live'`.
   */
  readonly end?: number | 'now' | 'stopped' | 'never' | undefined;
  /**
   * The live stream. The iteration switches to it after it has read all older data from the archive. Without this
   * option, all data comes from the archive. The option is ignored if `end` is a position or `now`.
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
  copy: Expect.boolean,
  signal: Expect.signal,
};

/** @throws AeronError INVALID_ARGUMENT. */
export function checkReplayOptions(options: RecordingMessagesOptions): void {
  checkOptions('options', options, {
    ...READ_OPTIONS,
    from: Expect.either(Expect.integer(FROM_LIVE, MAX_POSITION), Expect.date, Expect.oneOf('start', 'live')),
    end: Expect.either(Expect.limit(0), Expect.oneOf('now', 'stopped', 'never')),
  });
  checkLiveChannel(options.live);
}

/** @throws AeronError INVALID_ARGUMENT. */
export function checkLiveChannel(live: LiveChannel | undefined): void {
  if (live !== undefined) {
    checkOptions('live', live, { channel: Expect.required(Expect.ascii), streamId: Expect.required(Expect.int32) });
  }
}

/** @throws FollowError if reading can't continue without a gap. */
export async function* recordingMessages(
  client: ArchiveAccess,
  recordingId: number,
  options: RecordingMessagesOptions,
): AsyncGenerator<Message, undefined> {
  const { copy = true, signal } = options;
  const address = replayAddress(client, options);
  // Ignore the live stream if there is an end position, because only a replay can stop at a position.
  const live = typeof options.end === 'number' || options.end === 'now' ? undefined : options.live;
  const stream = new MessageStream(await startPosition(client, recordingId, { ...options, live }));
  const end = await resolveEndPosition(client, recordingId, options);
  const target = { recordingId, ...address, live, end };
  const followerTask = new RecordingFollower(client, target, stream, options).run();
  const source = {
    read: () => stream.read({ copy, assemble: true, fragmentLimit: FRAGMENT_LIMIT }),
    get isLive() {
      return stream.isLive;
    },
    get fragmentsRead() {
      return stream.fragmentsRead;
    },
    work: () => !followerTask.next().done,
    close: () => void followerTask.return(),
  };
  return yield* pullMessages(client, source, signal);
}

/** Returns the channel and stream id on which the archive replays to this client. */
export function replayAddress(
  { config }: ArchiveAccess,
  { replayChannel, replayStreamId }: ReplayAddress,
): { readonly replayChannel: string; readonly replayStreamId: number } {
  if (replayChannel !== undefined) {
    checkReplayChannel(replayChannel, config.channels);
  }
  return {
    replayChannel: replayChannel ?? chooseReplayChannel(config.channels),
    replayStreamId: replayStreamId ?? DEFAULT_REPLAY_STREAM_ID,
  };
}

async function startPosition(
  client: ArchiveAccess,
  recordingId: number,
  { from = 'start', live, signal }: RecordingMessagesOptions,
): Promise<number> {
  if (from instanceof Date) {
    return await client.getPositionAtTime(recordingId, from, { signal });
  }
  if (from === 'live' || from === FROM_LIVE) {
    return live === undefined ? await client.getMaxRecordedPosition(recordingId, { signal }) : FROM_LIVE;
  }
  return from === 'start' ? FROM_START : from;
}

async function resolveEndPosition(
  client: ArchiveAccess,
  recordingId: number,
  { from, live, end = live !== undefined || from === 'live' ? 'never' : 'now', signal }: RecordingMessagesOptions,
): Promise<number | 'stopped' | undefined> {
  if (end === 'now') {
    return await client.getMaxRecordedPosition(recordingId, { signal });
  }
  return end === 'never' || (typeof end === 'number' && end >= MAX_POSITION) ? undefined : end;
}
