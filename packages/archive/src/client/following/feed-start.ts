// SPDX-License-Identifier: Apache-2.0
/** Finds where a reader of a feed starts: at the option `from`, or at a checkpoint. */
import { deletedBytesBefore, feedKeysOf, missingBytesOf } from '@aeron/codecs/internal';
import { ConfigurationError, withFields } from '@aeron/core/internal';
import type { ArchiveAccess } from '../control/archive-access.ts';
import { type FeedRecording, listFeed } from '../control/list-feed.ts';
import type { RecordingDescriptor } from '../control/recording-descriptor.ts';
import { FROM_START } from '../control/replay-params.ts';
import { type Checkpoint, checkpointAt, NO_RECORDING, type RecordingCheckpoint } from './checkpoint.ts';
import { type FeedStart, MAX_SUCCESSORS } from './feed-reader.ts';
import { recordingNotFound, recordingRewritten } from './follow-error.ts';
import { FROM_LIVE } from './follow-recording.ts';
import { ACTIVE_STOP_POSITION } from './followed-recording.ts';

/** The fields that identify a recording, including its copies in other archives. */
const IDENTITY_FIELDS = ['streamId', 'initialTermId', 'startTimestamp'] as const;

interface StartOptions {
  readonly from?: number | 'start' | 'now' | Date | undefined;
  readonly live?: object | undefined;
  readonly signal?: AbortSignal | undefined;
}

export async function startPosition(
  client: ArchiveAccess,
  recordingId: number,
  { from = 'start', live, signal }: StartOptions,
): Promise<number> {
  if (from instanceof Date) {
    return await client.getPositionAtTime(recordingId, from, { signal });
  }
  if (from === 'now') {
    return live === undefined ? await client.getMaxRecordedPosition(recordingId, { signal }) : FROM_LIVE;
  }
  return from === 'start' ? FROM_START : from;
}

/** @param startAt makes the checkpoint for a recording that had begun at `from`. */
export async function startOfFeed(
  client: ArchiveAccess,
  source: number | string,
  options: StartOptions,
  startAt = async (recording: RecordingDescriptor, position: number) => checkpointAt(recording, position),
): Promise<FeedStart> {
  const { from, signal } = options;
  const first = typeof source === 'number' ? await client.listRecording(source, { signal }) : undefined;
  if (typeof source === 'number' && first === undefined) {
    throw recordingNotFound(source);
  }
  const feed = first === undefined ? String(source) : feedKeysOf(first)[0];
  const fromMs = from instanceof Date ? from.getTime() : from === 'now' ? Infinity : undefined;
  const listed: FeedRecording[] = first === undefined ? [] : [{ ...first, isDeleted: false }];
  if (fromMs !== undefined) {
    for await (const recording of listFeed(client, feed, (first?.recordingId ?? -1) + 1, { signal })) {
      if (recording.startTimestamp > fromMs && listed.some(hasData)) {
        break;
      }
      listed.push(recording);
    }
  }
  const deleted = deletedBytesBefore(listed, from instanceof Date ? fromMs : Infinity);
  const begun = listed.filter(({ isDeleted }) => !isDeleted);
  const parts: RecordingCheckpoint[] = [];
  const watchedSinceMs = begun.at(-1 - MAX_SUCCESSORS)?.startTimestamp ?? -Infinity;
  for (const recording of begun) {
    const { recordingId, stopPosition, stopTimestamp } = recording;
    if (recording === begun.at(-1) || stopPosition === ACTIVE_STOP_POSITION || stopTimestamp >= Number(fromMs)) {
      const start = await startAt(recording, await startPosition(client, recordingId, options));
      const isFromStart = start.position === FROM_START || start.position === recording.startPosition;
      const skippedBytes = isFromStart ? missingBytesOf(recording, from instanceof Date) : 0;
      parts.push({ ...start, skippedBytes: skippedBytes + (deleted.get(recordingId) ?? 0) });
    } else if (stopTimestamp >= watchedSinceMs) {
      parts.push({ ...checkpointAt(recording, stopPosition), stopPosition }); // it may be extended
    }
  }
  return { feed, parts };
}

/** Finds the recordings of a checkpoint. In a copy, they have other ids. */
export async function resumeFeed(
  client: ArchiveAccess,
  source: number | string,
  stored: Checkpoint,
  { name, advice, signal }: { readonly name: string; readonly advice: string } & Pick<StartOptions, 'signal'>,
): Promise<FeedStart> {
  if (stored.recordingId === NO_RECORDING.recordingId) {
    if (stored.feed !== source) {
      throw otherFeed(withFields`name=${name} feed=${source} storedFeed=${stored.feed}`, advice);
    }
    return { feed: source, parts: [] };
  }
  const given = typeof source === 'number' ? await client.listRecording(source, { signal }) : undefined;
  const current = await client.listRecording(stored.recordingId, { signal });
  // Retention deletes the recording that the program names, while the consumer reads a newer one.
  const isPassed = typeof source === 'number' && source <= stored.recordingId;
  const known = given ?? (isPassed ? current : undefined);
  const feed = typeof source === 'string' ? source : known ? feedKeysOf(known)[0] : isPassed && stored.feed;
  if (!feed) {
    throw recordingNotFound(source as number, advice);
  }
  const find = async (part: RecordingCheckpoint): Promise<RecordingCheckpoint | undefined> => {
    for (const fromId of [part.recordingId, 0]) {
      for await (const recording of listFeed(client, feed, fromId, { signal })) {
        if (isSameRecording(recording, part)) {
          return { ...part, recordingId: recording.recordingId };
        }
      }
    }
    return undefined;
  };
  const isGiven = given !== undefined && isSameRecording(given, stored);
  const found = isGiven ? { ...stored, recordingId: given.recordingId } : await find(stored);
  if (found === undefined) {
    if (current !== undefined && feedKeysOf(current).includes(feed)) {
      const details = withFields`recordingId=${current.recordingId} startTimestamp=${current.startTimestamp} expected=${stored.startTimestamp}`;
      throw recordingRewritten(details, advice);
    }
    if (current === undefined && (stored.feed ?? feed) === feed) {
      throw recordingNotFound(stored.recordingId, advice);
    }
    throw otherFeed(withFields`name=${name} feed=${source} recordingId=${stored.recordingId}`, advice);
  }
  const parts = [found];
  for (const part of stored.earlier ?? []) {
    const earlier = await find(part);
    if (earlier === undefined && part.stopPosition === undefined) {
      throw recordingNotFound(part.recordingId, advice);
    }
    parts.push(...(earlier === undefined ? [] : [earlier]));
  }
  return { feed, parts: parts.toSorted((a, b) => a.recordingId - b.recordingId) };
}

function otherFeed(details: ReturnType<typeof withFields>, advice: string): ConfigurationError {
  return new ConfigurationError(
    withFields`the consumer name belongs to another feed, for which it has a stored checkpoint: ${details}. Use a separate consumer name for each feed. ${advice}`,
  );
}

function hasData({ isDeleted, startPosition, stopPosition }: FeedRecording): boolean {
  return !isDeleted && stopPosition !== startPosition;
}

function isSameRecording(recording: RecordingDescriptor, checkpoint: RecordingCheckpoint): boolean {
  return IDENTITY_FIELDS.every((key) => recording[key] === checkpoint[key]);
}
