// SPDX-License-Identifier: Apache-2.0
/** Makes the answer to one read of a topic. */
import {
  type CallInput,
  MAX_VALUE_LENGTH,
  type Outcome,
  type Place,
  READ_RESULT,
  type ReadResult,
  RUN_LENGTH,
  type Run,
} from '@aeron/services/internal';
import { reject } from '../../machine/budgets.ts';
import type { ClientSession } from '../../service/client-session.ts';
import { locate, type Topic } from '../store/topic.ts';
import type { Batch } from '../store/topic-log.ts';
import type { RecordFilter } from './guard.ts';

/** The longest message at the shortest term length. It applies while a new leader opens its stream to a client. */
const SHORTEST_MESSAGE_LIMIT = 8 * 1024;
/** The most that one read passes over because of its filter. */
const MAX_SKIPPED_COUNT = 2000;
const MAX_SKIPPED_LENGTH = 1024 ** 2;

/** The answer to a read that has found nothing new. */
export function nothingAt(place: Place): Outcome {
  return { code: null, result: READ_RESULT.pack({ runs: [], start: place, next: place }) };
}

/**
 * About `maxLength` bytes of messages, but at least one. The result has no runs at the end of the topic, or if the
 * filter has refused all that it has seen.
 */
export function readFrom(
  topic: Topic,
  { from, maxLength, consumer }: Pick<CallInput<'aeron.read'>, 'from' | 'maxLength' | 'consumer'>,
  session: ClientSession,
  filter: RecordFilter | undefined,
): ReadResult {
  const { log } = topic;
  if (from === 'last') {
    return lastOf(topic, filter);
  }
  const start = log.placeAt(locate(topic, from, consumer));
  const runs: Run[] = [];
  let next: Place = start;
  // Half of a message is left for the fields of the answer.
  let room = Math.min(maxLength, MAX_VALUE_LENGTH, (session.maxMessageLength ?? SHORTEST_MESSAGE_LIMIT) / 2);
  let skippedCount = 0;
  let skippedLength = 0;
  for (const batch of log.batchesFrom(start.offset)) {
    // Without a filter, a run is as long as there is room. With one, it is a single record.
    for (let first = next.offset; first < batch.nextOffset; first = next.offset) {
      const end = filter === undefined ? endWithin(batch, first, room - RUN_LENGTH) : first + 1;
      const records = batch.records.subarray(batch.startOf(first), batch.startOf(end));
      const isLong = RUN_LENGTH + records.length > room && runs.length > 0;
      if (isLong || skippedCount === MAX_SKIPPED_COUNT || skippedLength > MAX_SKIPPED_LENGTH) {
        return { runs, start, next };
      }
      if (filter?.(records) === false) {
        skippedCount++;
        skippedLength += records.length;
      } else {
        room -= RUN_LENGTH + records.length;
        runs.push({ offset: first, timeMs: batch.timeMs, fingerprint: batch.fingerprint, records });
      }
      next = { offset: end, fingerprint: batch.fingerprint };
    }
  }
  return { runs, start, next };
}

/** The end of the records from `first` on that fit the room, but at least of one. */
function endWithin(batch: Batch, first: number, room: number): number {
  const limit = batch.startOf(first) + room;
  let end = batch.records.length <= limit ? batch.nextOffset : first + 1;
  while (end < batch.nextOffset && batch.startOf(end + 1) <= limit) {
    end++;
  }
  return end;
}

/** The newest message that the filter lets through. @throws Rejection LIMIT_REACHED if it refuses too many. */
function lastOf({ log, name }: Topic, filter: RecordFilter | undefined): ReadResult {
  const next = log.placeAt(log.nextOffset);
  let skippedLength = 0;
  for (let offset = log.nextOffset - 1; offset >= log.firstOffset; offset--) {
    const batch = log.batchAt(offset);
    const record = batch.recordAt(offset);
    if (filter?.(record) !== false) {
      return {
        runs: [{ offset, timeMs: batch.timeMs, fingerprint: batch.fingerprint, records: record }],
        start: log.placeAt(offset),
        next,
      };
    }
    skippedLength += record.length;
    if (log.nextOffset - offset === MAX_SKIPPED_COUNT || skippedLength > MAX_SKIPPED_LENGTH) {
      reject('LIMIT_REACHED', `the caller sees none of the newest ${log.nextOffset - offset} events: topic=${name}`);
    }
  }
  return { runs: [], start: next, next };
}
