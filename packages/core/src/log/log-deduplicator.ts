// SPDX-License-Identifier: Apache-2.0
/**
 * Folds the repeats of a warning or an error, so that a fault which lasts can't flood the log. Records count as repeats
 * if they differ only in fields that are figures, such as a position or a duration. An id, a name or an address tells
 * them apart, so the records about one peer or caller never hide those about another.
 */
import type { LogMessage } from '@aeron/base/internal';

const PERIOD_NS = 60e9;
/** This many repeats are written in each period, so that a reader sees how fast they come. */
const REPEATS_PER_PERIOD = 3;
/** Bounds the memory. Beyond this, the oldest period ends early. */
const MAX_KIND_COUNT = 256;

interface Period {
  readonly endNs: number;
  count: number;
  last: LogMessage;
}

export class LogDeduplicator {
  /** In the order in which the periods end. */
  readonly #periods = new Map<string, Period>();

  /** @returns what to write now: the sums of the periods that have ended, and the record unless it is folded. */
  deduplicate(record: LogMessage, nowNs: number): LogMessage[] {
    const records: LogMessage[] = [];
    for (const [kind, period] of this.#periods) {
      if (nowNs >= period.endNs || this.#periods.size > MAX_KIND_COUNT || endsPeriod(record, period.last)) {
        this.#periods.delete(kind);
        records.push(...summarizeRepeats(period, record.timeMs));
      } else if (record.level !== 'info') {
        break;
      }
    }
    if (record.level === 'info' || this.#count(record, nowNs) <= REPEATS_PER_PERIOD) {
      records.push(record);
    }
    return records;
  }

  #count(record: LogMessage, nowNs: number): number {
    const kind = deduplicationKey(record);
    const period = this.#periods.get(kind) ?? { endNs: nowNs + PERIOD_NS, count: 0, last: record };
    this.#periods.set(kind, period);
    period.last = record;
    return ++period.count;
  }
}

/** After the end of a problem, its next report is news. And a component that has stopped writes no later sum. */
function endsPeriod({ code, fields }: LogMessage, repeated: LogMessage): boolean {
  return code === 'STOPPED' || code.endsWith('_REACHABLE') || fields.problem === repeated.code;
}

/** The text of a record without its figures. A correlation id names an attempt, and not a subject. */
function deduplicationKey({ code, message, fields }: LogMessage): string {
  return Object.entries(fields)
    .filter(
      ([name, value]) => typeof value === 'number' && (name === 'correlationId' || !/(Id|^pid|^port)$/.test(name)),
    )
    .reduce((text, [name, value]) => text.replace(`${name}=${value}`, name), `${code} ${message}`);
}

function summarizeRepeats({ count, last }: Period, timeMs: number): LogMessage[] {
  const repeatCount = count - REPEATS_PER_PERIOD;
  const message = `message repeated within a minute (repeatCount=${repeatCount}): ${last.message}`;
  return repeatCount > 0
    ? [{ ...last, timeMs, message, fields: { repeatCount, ...last.fields }, stack: undefined }]
    : [];
}
