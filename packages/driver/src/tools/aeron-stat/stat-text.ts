// SPDX-License-Identifier: Apache-2.0
/** Formats a snapshot of a driver's counters for aeron-stat. Pure. @source aeron-samples/AeronStat */
import { formatVersion } from '@aeron/codecs/internal';
import type { CopiedCounter } from '../../observe/counter-table.ts';
import { counterFacts } from '../counters/counter-facts.ts';
import { type DriverSnapshot, heartbeatAgeMs } from '../counters/driver-snapshot.ts';
import { formatTime } from '../text/dates.ts';
import { digitCount, groupDigits } from '../text/numbers.ts';
import { printable } from '../text/printable.ts';

export const RULE_LENGTH = 70;
const VALUE_WIDTH = 26;

/** `HH:mm:ss - Aeron Stat (CnC v0.2.0), pid 1, heartbeat age 2ms` */
export function statHeader(snapshot: DriverSnapshot): string {
  const { timestampMs, cncVersion, pid } = snapshot;
  const age = heartbeatAgeMs(snapshot);
  return `${formatTime(timestampMs)} - Aeron Stat (CnC v${formatVersion(cncVersion)}), pid ${pid}, heartbeat age ${age}ms`;
}

/** Width of the largest possible counter id. */
export function counterIdWidth({ maxCounterId }: DriverSnapshot): number {
  return digitCount(maxCounterId);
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
    '='.repeat(RULE_LENGTH),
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
    counters: counters.map(counterFacts),
  };
}
