// SPDX-License-Identifier: Apache-2.0
/**
 * Deduplicates warnings and errors, so that a persistent fault can't flood the log. Messages count as duplicates if
 * they differ only in measurements, such as a position or a duration. An id, a name or an address makes them distinct,
 * so the messages about one peer or caller never hide those about another.
 */
import type { LogMessage } from '@aeron/base/internal';

const PERIOD_NS = 60e9;
/** This many duplicates are written in each period, so that a reader sees their frequency. */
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

  /** @returns what to write now: the summaries of the ended periods, and the message unless it is suppressed. */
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

/** After a problem is resolved, its next report is not a duplicate. A stopped component writes no later summary. */
function endsPeriod({ code, fields }: LogMessage, repeated: LogMessage): boolean {
  return code === 'STOPPED' || code.endsWith('_REACHABLE') || fields.problem === repeated.code;
}

/** The text of a message without its measurements. A correlation id identifies an attempt, not a subject. */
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
