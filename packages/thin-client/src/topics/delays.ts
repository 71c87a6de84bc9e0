// SPDX-License-Identifier: Apache-2.0
/** Holds back a delayed message that an older release put into a topic. See docs/internals/typed-services.md#topics. */
import { realTime } from '@aeron/base/internal';
import {
  bufferOf,
  decodeRecord,
  hasDueTimeAt,
  type ReadResult,
  recordEndOf,
  type TopicTime,
  waitMsOf,
} from '@aeron/service-protocol/internal';

/** Returns the messages before the first one that is not due and not omitted anyway, and how long that one waits. */
export function splitAtDelay(
  result: ReadResult,
  time: TopicTime,
  isOmitted?: (offset: number) => boolean,
): { readonly due: ReadResult; readonly waitMs?: number } {
  let next = result.start;
  for (const [index, batch] of result.batches.entries()) {
    const { records, timeMs, fingerprint } = batch;
    for (let start = 0, { offset } = batch; start < records.length; start = recordEndOf(records, start), offset++) {
      const isDelayed = hasDueTimeAt(records, start) && !isOmitted?.(offset);
      const waitMs = isDelayed ? waitMsOf(decodeRecord(bufferOf(records), start), timeMs, time) : 0;
      if (waitMs > 0) {
        const head = start === 0 ? [] : [{ ...batch, records: records.subarray(0, start) }];
        return { due: { ...result, batches: [...result.batches.slice(0, index), ...head], next }, waitMs };
      }
      next = { offset: offset + 1, fingerprint };
    }
  }
  return { due: result };
}

/** The time for a gateway, which shares its machine with a member, and for a cluster that does not report its time. */
export function localTime(): TopicTime {
  return { nowMs: realTime.epochMs(), aheadMs: 0 };
}
