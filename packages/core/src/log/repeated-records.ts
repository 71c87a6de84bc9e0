// SPDX-License-Identifier: Apache-2.0
/**
 * Folds the repeats of a warning or an error, so that a fault which lasts can't flood the log. Records count as repeats
 * if they differ only in fields that are figures, such as a position or a duration. An id, a name or an address tells
 * them apart, so the records about one peer or caller never hide those about another.
 */
import type { LogRecord } from '@aeron/base/internal';

const PERIOD_NS = 60e9;
/** This many repeats are written in each period, so that a reader sees how fast they come. */
const PASSED_COUNT = 3;
/** Bounds the memory. Beyond this, the oldest period ends early. */
const MAX_KIND_COUNT = 256;

interface Period {
  readonly endNs: number;
  count: number;
  last: LogRecord;
}

export class RepeatedRecords {
  /** In the order in which the periods end. */
  readonly #periods = new Map<string, Period>();

  /** @returns what to write now: the sums of the periods that have ended, and the record unless it is folded. */
  fold(record: LogRecord, nowNs: number): LogRecord[] {
    const records: LogRecord[] = [];
    for (const [kind, period] of this.#periods) {
      if (nowNs >= period.endNs || this.#periods.size > MAX_KIND_COUNT || endsPeriod(record, period.last)) {
        this.#periods.delete(kind);
        records.push(...sumOf(period, record.timeMs));
      } else if (record.level !== 'info') {
        break;
      }
    }
    if (record.level === 'info' || this.#count(record, nowNs) <= PASSED_COUNT) {
      records.push(record);
    }
    return records;
  }

  #count(record: LogRecord, nowNs: number): number {
    const kind = kindOf(record);
    const period = this.#periods.get(kind) ?? { endNs: nowNs + PERIOD_NS, count: 0, last: record };
    this.#periods.set(kind, period);
    period.last = record;
    return ++period.count;
  }
}

/** After the end of a problem, its next report is news. And a component that has stopped writes no later sum. */
function endsPeriod({ code, fields }: LogRecord, repeated: LogRecord): boolean {
  return code === 'STOPPED' || code.endsWith('_REACHABLE') || fields.problem === repeated.code;
}

/** The text of a record without its figures. A correlation id names an attempt, and not a subject. */
function kindOf({ code, message, fields }: LogRecord): string {
  return Object.entries(fields)
    .filter(
      ([name, value]) => typeof value === 'number' && (name === 'correlationId' || !/(Id|^pid|^port)$/.test(name)),
    )
    .reduce((text, [name, value]) => text.replace(`${name}=${value}`, name), `${code} ${message}`);
}

function sumOf({ count, last }: Period, timeMs: number): LogRecord[] {
  const repeatCount = count - PASSED_COUNT;
  const message = `this record has repeated within a minute (repeatCount=${repeatCount}): ${last.message}`;
  return repeatCount > 0
    ? [{ ...last, timeMs, message, fields: { repeatCount, ...last.fields }, stack: undefined }]
    : [];
}
