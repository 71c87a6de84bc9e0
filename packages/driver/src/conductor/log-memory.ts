// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps the memory of a log close to the size of its backlog, by releasing unneeded pages to the file system. A fast
 * stream keeps its pages, also between bursts, because a page fault costs ten times as much as writing the page. See
 * docs/internals/transport.md#memory-of-logs. Conductor only.
 *
 *     released   ┐     not needed     needed          written     reach
 *     ───────────┴──────────────────────┼────────────────┼──────────┼────▶ position
 *
 * The log is a ring. After a whole lap, the oldest pages are the ones that the writer uses next. The writer must
 * therefore be paused while those pages are released.
 */
import { FAST_STREAM_BYTES_PER_SEC } from '@aeron/codecs/internal';
import { type AtomicCounter, type CycleTime, type ErrorHandler, NS_PER_SECOND, toError } from '@aeron/core/internal';
import type { MappedLog } from '../resources/mapped-log.ts';
import type { LogReservation } from './log-reservation.ts';

/** A stream also counts as fast above this many terms per second, because a small log then reuses its pages quickly. */
const FAST_TERMS_PER_SECOND = 2;
/** A stream keeps its pages for this long after it was last fast, so that its next burst finds them. */
export const KEEP_PAGES_NS = 20 * NS_PER_SECOND;
/** Above this rate, a stream that is not fast releases pages every `BUSY_RELEASE_INTERVAL_NS`, not only at ticks. */
const BUSY_BYTES_PER_SECOND = 256 * 1024;
const BUSY_RELEASE_INTERVAL_NS = 50_000_000;
/** The minimum interval over which a stream's throughput is measured. Timer ticks can be more frequent. */
const MIN_RATE_INTERVAL_NS = 500_000_000;
/** The maximum bytes of log memory that one duty cycle releases. Releasing that much takes about 1 ms. */
const MAX_RELEASE_BYTES_PER_CYCLE = 4 * 1024 * 1024;
/** The maximum number of logs that one duty cycle checks, because releasing even one page costs a system call. */
const MAX_LOGS_PER_CYCLE = 256;
/**
 * The distance ahead of the writer within which pages are never released, because a publisher may have passed the limit
 * check but not yet claimed its space.
 */
const WRITER_MARGIN_BYTES = 512 * 1024;
const MARGINS_PER_TERM = 4;
/**
 * Publishers are paused for `PUBLISHER_PAUSE_NS` before pages within this distance ahead of them are released.
 * Otherwise messages that have already passed the limit check could be written to those pages during the release.
 */
const GUARD_DISTANCE_BYTES = 8 * 1024 * 1024;
const PUBLISHER_PAUSE_NS = 5_000_000;

/** The positions that delimit the part of a log that is in use. The stream's flow control implements this interface. */
export interface LogUsage {
  /** The lowest position that any reader can still read. */
  neededPosition(): number;
  /** The end position of the data that was written or claimed. */
  writtenPosition(): number;
  /** The exclusive upper bound for writes, until the conductor raises the limit. */
  maxWritablePosition(): number;
  /** Called after the pages of a range were released. The range reads as zeros now, so it needs no cleaning. */
  onDiscarded(start: number, end: number): void;
}

export interface LogMemoryFields {
  readonly log: Pick<MappedLog, 'terms' | 'termLength' | 'length' | 'discard'>;
  readonly use: LogUsage;
  readonly isSparse: boolean;
  readonly reservation?: LogReservation | undefined;
  /** The counter for the log's memory usage, in bytes. */
  readonly counter: AtomicCounter;
  /**
   * Releases pages that the writer will soon reuse. The log is a ring, and `start` and `end` are the positions that
   * those pages will have when they are reused. Returns false if the call must be retried.
   */
  readonly discardAhead: (start: number, end: number) => boolean;
  /** Pauses or resumes the publishers. Absent if the driver itself is the writer. */
  readonly pausePublishers?: (isPaused: boolean) => void;
  /** Called with the first error. After that error, no more pages of this log are released. */
  readonly onError: ErrorHandler;
}

/** Tracks the memory usage of one log, and releases its unneeded pages. */
export class LogMemory {
  isBusy = false;
  readonly #fields: LogMemoryFields;
  readonly #pageLength: number;
  readonly #ringLength: number;
  readonly #fastBytesPerSecond: number;
  #canDiscard: boolean;
  #pauseEndNs: number | undefined;
  #hasFailed = false;
  /** The start of the used range. Pages below it were released, or kept because the writer will soon reuse them. */
  #usedStart: number;
  /** The end position of the margin ahead of the writer, whose pages were not released. */
  #marginEnd = 0;
  #isFast = false;
  #hasBusyRate = false;
  #lastFastNs = Number.NEGATIVE_INFINITY;
  #rateSamplePosition: number;
  #rateSampleNs: number;

  constructor(fields: LogMemoryFields, pageLength: number, nowNs: number) {
    const { log, use, isSparse } = fields;
    this.#fields = fields;
    this.#pageLength = pageLength;
    this.#ringLength = log.terms.length * log.termLength;
    this.#fastBytesPerSecond = Math.min(FAST_STREAM_BYTES_PER_SEC, FAST_TERMS_PER_SECOND * log.termLength);
    this.#canDiscard = isSparse && pageLength <= log.termLength;
    this.#rateSamplePosition = use.writtenPosition();
    this.#rateSampleNs = nowNs;
    this.#usedStart = this.#alignDownToPage(this.#rateSamplePosition);
    this.#reportUsage(this.#rateSamplePosition);
  }

  /** Whether the log has unneeded pages that `step` could release. A fast stream keeps such pages. */
  get hasReleasablePages(): boolean {
    const { use } = this.#fields;
    return this.#canDiscard && !this.#hasFailed && this.#alignDownToPage(use.neededPosition()) > this.#usedStart;
  }

  /** Whether the publishers are paused until the next call of `step`. */
  get arePublishersPaused(): boolean {
    return this.#pauseEndNs !== undefined;
  }

  /** Releases the next unneeded pages if the stream is slow or short of memory. Returns the bytes released. */
  step(nowNs: number): number {
    if (this.#hasFailed) {
      return 0;
    }
    const pauseEndNs = this.#pauseEndNs;
    this.#pauseEndNs = undefined;
    try {
      const neededEnd = this.#fields.use.neededPosition();
      const writtenEnd = this.#fields.use.writtenPosition();
      this.#measureThroughput(writtenEnd, nowNs);
      this.#reportUsage(writtenEnd);
      const shouldReleasePages = this.#canDiscard && !this.#keepsPages(nowNs);
      this.isBusy = shouldReleasePages && this.#hasBusyRate;
      const length = shouldReleasePages
        ? this.#discard(Math.min(neededEnd, writtenEnd), writtenEnd, nowNs, pauseEndNs ?? nowNs + PUBLISHER_PAUSE_NS)
        : 0;
      this.#reportUsage(writtenEnd);
      return length;
    } catch (error) {
      this.#hasFailed = true;
      this.isBusy = false;
      this.#fields.onError(toError(error));
      return 0;
    } finally {
      if (this.arePublishersPaused !== (pauseEndNs !== undefined)) {
        this.#fields.pausePublishers?.(this.arePublishersPaused);
      }
    }
  }

  #keepsPages(nowNs: number): boolean {
    const { reservation } = this.#fields;
    if (this.#isFast) {
      return reservation?.mustReleasePages !== true;
    }
    return nowNs - this.#lastFastNs < KEEP_PAGES_NS && reservation?.mayKeepUnusedPages !== false;
  }

  #measureThroughput(writtenEnd: number, nowNs: number): void {
    const length = writtenEnd - this.#rateSamplePosition;
    const intervalNs = nowNs - this.#rateSampleNs;
    if (intervalNs < MIN_RATE_INTERVAL_NS) {
      this.#isFast ||= length > this.#fastBytesPerSecond;
      return;
    }
    const rate = (length * NS_PER_SECOND) / intervalNs;
    this.#isFast = rate > this.#fastBytesPerSecond;
    this.#hasBusyRate = !this.#isFast && rate > BUSY_BYTES_PER_SECOND;
    this.#lastFastNs = this.#isFast ? nowNs : this.#lastFastNs;
    this.#rateSamplePosition = writtenEnd;
    this.#rateSampleNs = nowNs;
  }

  #discard(neededEnd: number, writtenEnd: number, nowNs: number, pauseEndNs: number): number {
    const { log, use, discardAhead, pausePublishers } = this.#fields;
    const { termLength } = log;
    const ringLength = this.#ringLength;
    const marginEnd = this.#alignUpToPage(writtenEnd + Math.min(WRITER_MARGIN_BYTES, termLength / MARGINS_PER_TERM));
    if (marginEnd - ringLength > this.#usedStart) {
      this.#usedStart = marginEnd - ringLength;
      this.#marginEnd = marginEnd;
    }
    const start = this.#usedStart;
    const termEnd = start - (start % termLength) + termLength;
    const end = Math.min(
      this.#alignDownToPage(neededEnd),
      termEnd,
      this.#alignUpToPage(start + MAX_RELEASE_BYTES_PER_CYCLE),
    );
    if (end <= start) {
      return 0;
    }
    if (start + ringLength < use.maxWritablePosition()) {
      if (
        pausePublishers !== undefined &&
        nowNs < pauseEndNs &&
        start + ringLength - writtenEnd < GUARD_DISTANCE_BYTES
      ) {
        this.#pauseEndNs = pauseEndNs;
        return 0;
      }
      if (!discardAhead(start + ringLength, end + ringLength)) {
        return 0;
      }
    } else if (log.discard(start, end)) {
      use.onDiscarded(start, end);
    } else {
      // The pages can't be released. The cleaner keeps writing zeros instead, so the log will occupy all its pages.
      this.#canDiscard = false;
      this.isBusy = false;
      return 0;
    }
    this.#usedStart = end;
    return end - start;
  }

  #reportUsage(writtenEnd: number): void {
    const { log, counter, isSparse, reservation, pausePublishers } = this.#fields;
    const ringLength = this.#ringLength;
    // For an image, count nothing beyond the reservation: padding and heartbeats can move the image's position past the
    // reservation without touching a page. A publisher, in contrast, can really write one message beyond the
    // reservation.
    const touchedEnd =
      pausePublishers === undefined ? Math.min(writtenEnd, reservation?.end ?? writtenEnd) : writtenEnd;
    const usedEnd = Math.max(this.#alignUpToPage(touchedEnd), this.#marginEnd);
    const usedLength = usedEnd - this.#usedStart;
    reservation?.reconcile(this.#usedStart, usedEnd, this.#canDiscard);
    const termsLength = isSparse ? Math.min(Math.max(usedLength, 0), ringLength) : ringLength;
    counter.set(termsLength + log.length - ringLength);
  }

  #alignDownToPage(position: number): number {
    return position - (position % this.#pageLength);
  }

  #alignUpToPage(position: number): number {
    return this.#alignDownToPage(position + this.#pageLength - 1);
  }
}

/**
 * Releases the unneeded pages of all logs. Checks each log at every timer tick, and frees up to
 * `MAX_RELEASE_BYTES_PER_CYCLE` bytes per duty cycle.
 */
export class LogMemoryManager {
  readonly #pageLength: number;
  readonly #logs = new Set<LogMemory>();
  /** The logs that may have pages to release. */
  readonly #logsToCheck = new Set<LogMemory>();
  readonly #busyLogs = new Set<LogMemory>();
  readonly #onLogQueued: () => void;
  #nextBusyCheckNs = 0;

  constructor(pageLength: number, onLogQueued: () => void = () => undefined) {
    this.#onLogQueued = onLogQueued;
    this.#pageLength = pageLength;
  }

  get isWorking(): boolean {
    return this.#logsToCheck.size > 0;
  }

  add(fields: LogMemoryFields, nowNs: number): LogMemory {
    const memory = new LogMemory(fields, this.#pageLength, nowNs);
    this.#logs.add(memory);
    if (fields.reservation !== undefined) {
      fields.reservation.onStarved = () => {
        if (memory.hasReleasablePages) {
          this.#logsToCheck.add(memory);
          this.#onLogQueued();
        }
      };
    }
    return memory;
  }

  remove(memory: LogMemory): void {
    this.#logs.delete(memory);
    this.#logsToCheck.delete(memory);
    this.#busyLogs.delete(memory);
  }

  onTick(): void {
    this.#queueForCheck(this.#logs);
  }

  /** The time at which `doWork` next has something to do. Infinity if there is nothing to do before the next tick. */
  get nextStepNs(): number {
    return this.#busyLogs.size > 0 ? this.#nextBusyCheckNs : Number.POSITIVE_INFINITY;
  }

  /** Releases pages of the logs in `#logsToCheck`. Returns 1 if it released any, and otherwise 0. */
  doWork(now: CycleTime): number {
    if (this.#busyLogs.size > 0 && now.ns > this.#nextBusyCheckNs) {
      this.#nextBusyCheckNs = now.ns + BUSY_RELEASE_INTERVAL_NS;
      this.#queueForCheck(this.#busyLogs);
    }
    return this.#logsToCheck.size === 0 ? 0 : this.#checkQueuedLogs(now.ns);
  }

  #queueForCheck(memories: Iterable<LogMemory>): void {
    for (const memory of memories) {
      this.#logsToCheck.add(memory);
    }
  }

  #checkQueuedLogs(nowNs: number): number {
    let releasedBytes = 0;
    let count = 0;
    const paused: LogMemory[] = [];
    for (const memory of this.#logsToCheck) {
      const length = memory.step(nowNs);
      this.#logsToCheck.delete(memory);
      if (length > 0) {
        this.#logsToCheck.add(memory); // moves to the end of the queue
      } else if (memory.arePublishersPaused) {
        paused.push(memory);
      }
      this.#busyLogs[memory.isBusy ? 'add' : 'delete'](memory);
      releasedBytes += length;
      if (releasedBytes >= MAX_RELEASE_BYTES_PER_CYCLE || ++count >= MAX_LOGS_PER_CYCLE) {
        break;
      }
    }
    this.#queueForCheck(paused);
    return Math.sign(releasedBytes);
  }
}
