// SPDX-License-Identifier: Apache-2.0
/** Formats a snapshot of a driver's counters for aeron-stat. Pure. @source aeron-samples/AeronStat */

import {
  DRIVER_COUNTERS,
  formatVersion,
  readChannelCounterKey,
  readStreamCounterKey,
  readSystemCounterKey,
  SYSTEM_COUNTER_TYPE_ID,
} from '@aeron/codecs/internal';
import { formatTime, printable } from '@aeron/core/internal';
import type { CopiedCounter } from '../observe/counter-table.ts';
import { CHANNEL_STATUS_TYPE_IDS, counterInfo } from './counter-info.ts';
import { type DriverSnapshot, heartbeatAgeMs } from './driver-snapshot.ts';
import { groupDigits } from './text.ts';

export const SEPARATOR_LENGTH = 70;
const VALUE_WIDTH = 26;

/** `HH:mm:ss - Aeron Stat (CnC v0.2.0), pid 1, heartbeat age 2ms` */
export function statHeader(snapshot: DriverSnapshot): string {
  const { timestampMs, cncVersion, pid } = snapshot;
  const age = heartbeatAgeMs(snapshot);
  return `${formatTime(timestampMs)} - Aeron Stat (CnC v${formatVersion(cncVersion)}), pid ${pid}, heartbeat age ${age}ms`;
}

/** Returns the number of digits in the largest possible counter id. */
export function counterIdWidth({ maxCounterId }: DriverSnapshot): number {
  return String(Math.max(maxCounterId, 0)).length;
}

/** `<id>: <value> - <label>` */
export function counterLine({ id, exactValue, label }: CopiedCounter, idWidth: number): string {
  return `${String(id).padStart(idWidth)}: ${groupDigits(exactValue).padStart(VALUE_WIDTH)} - ${printable(label)}`;
}

/** All lines of a snapshot. */
export function statLines(snapshot: DriverSnapshot): string[] {
  const idWidth = counterIdWidth(snapshot);
  return [
    statHeader(snapshot),
    '='.repeat(SEPARATOR_LENGTH),
    ...snapshot.counters.map((row) => counterLine(row, idWidth)),
    '--',
  ];
}

/** A snapshot as a JSON document. */
export function statDocument(snapshot: DriverSnapshot): object {
  const { timestampMs, path, cncVersion, pid, startTimestampMs, heartbeatMs, counters } = snapshot;
  return {
    timestampMs,
    path,
    cncVersion: formatVersion(cncVersion),
    pid,
    startTimestampMs,
    heartbeatMs,
    heartbeatAgeMs: heartbeatAgeMs(snapshot),
    counters: counters.map(counterInfo),
  };
}

// Selects the counters that aeron-stat shows. Pure. Patterns are regular expressions that can match any part of the
// text. A pattern does not apply to counter types without that field, as in Java Aeron.
//
// ```
//               type  identity          session  stream  channel
//   0            ✓    system counter id
//   1-5, 9-10, 12 ✓   registration id      ✓       ✓       ✓
//   6, 7         ✓                                         ✓
//   others       ✓
// ```
//
// @source aeron-samples/AeronStat.CounterFilter

/** Fields to filter by. */
export const FILTER_NAMES = ['type', 'identity', 'session', 'stream', 'channel'] as const;
export type FilterName = (typeof FILTER_NAMES)[number];
export type CounterFilter = Readonly<Partial<Record<FilterName, RegExp>>>;

const STREAM_TYPE_IDS: ReadonlySet<number> = new Set([
  DRIVER_COUNTERS.PUBLISHER_LIMIT.typeId,
  DRIVER_COUNTERS.LOG_MEMORY.typeId,
  DRIVER_COUNTERS.PLACEHOLDER_POSITION.typeId,
  DRIVER_COUNTERS.SENDER_POSITION.typeId,
  DRIVER_COUNTERS.RECEIVER_HWM.typeId,
  DRIVER_COUNTERS.SUBSCRIBER_POSITION.typeId,
  DRIVER_COUNTERS.RECEIVER_POSITION.typeId,
  DRIVER_COUNTERS.SENDER_LIMIT.typeId,
  DRIVER_COUNTERS.CUBIC_RTT.typeId,
  DRIVER_COUNTERS.PUBLISHER_POSITION_CONCURRENT.typeId,
]);

/** Whether the counter matches `filter`. */
export function passesFilter(filter: CounterFilter, { typeId, key }: CopiedCounter): boolean {
  if (!matches(filter.type, typeId)) {
    return false;
  }
  if (typeId === SYSTEM_COUNTER_TYPE_ID) {
    return matches(filter.identity, readSystemCounterKey(key));
  }
  if (STREAM_TYPE_IDS.has(typeId)) {
    const stream = readStreamCounterKey(key);
    return (
      matches(filter.identity, stream?.registrationId) &&
      matches(filter.session, stream?.sessionId) &&
      matches(filter.stream, stream?.streamId) &&
      matches(filter.channel, stream?.channel)
    );
  }
  return !CHANNEL_STATUS_TYPE_IDS.has(typeId) || matches(filter.channel, readChannelCounterKey(key));
}

/** Whether the value matches the pattern, or there is no pattern. A field that can't be read counts as empty. */
function matches(pattern: RegExp | undefined, value: number | string | undefined): boolean {
  return pattern?.test(String(value ?? '')) ?? true;
}

/** The filter in command-line syntax. Empty if all counters match. */
export function filterText(filter: CounterFilter): string {
  return FILTER_NAMES.flatMap((name) => (filter[name] === undefined ? [] : [`${name}=${filter[name].source}`])).join(
    ' ',
  );
}
