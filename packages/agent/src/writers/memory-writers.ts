// SPDX-License-Identifier: Apache-2.0
/** The writers that write no lines: one collects events, and one counts them. */
import type { LogEvent } from '../decode/log-event.ts';
import type { EventWriter } from './event-writer.ts';

// Keeps events in memory. A test suite can collect events during each test, and write them to a file only when the test
// fails.

/** Maximum number of events. Older ones are discarded. */
const DEFAULT_MAX_EVENTS = 100_000;

/**
 * Keeps events in memory, so that a test can show the events if it fails.
 *
 * @source aeron-client/CollectingEventLogReaderAgent
 */
export class CollectingWriter implements EventWriter {
  readonly #maxEvents: number;
  #events: LogEvent[] = [];
  #title = '';
  #isCollecting = false;
  #missingCount = 0;

  /** Keeps up to `maxEvents`. Discards the oldest tenth when there are more. */
  constructor(maxEvents = DEFAULT_MAX_EVENTS) {
    this.#maxEvents = maxEvents;
  }

  /** Whether new events are kept. */
  get isCollecting(): boolean {
    return this.#isCollecting;
  }

  /** Pauses or resumes. Events collected so far are kept. */
  set isCollecting(isCollecting: boolean) {
    this.#isCollecting = isCollecting;
  }

  /** The title that was passed to `startCollecting`. It is empty until that call. */
  get title(): string {
    return this.#title;
  }

  /** The collected events, oldest first. */
  get events(): readonly LogEvent[] {
    return this.#events;
  }

  /** Events that are missing, because the limit was reached or the ring buffer was full. */
  get missingCount(): number {
    return this.#missingCount;
  }

  /** Starts a new collection. @param title description of the collection, for its readers. */
  startCollecting(title: string): void {
    this.reset();
    this.#title = title;
    this.#isCollecting = true;
  }

  /** Keeps the event, while collecting. */
  onEvent(event: LogEvent): void {
    if (!this.#isCollecting) {
      return;
    }
    this.#events.push(event);
    if (this.#events.length > this.#maxEvents) {
      const excess = Math.ceil(this.#maxEvents / 10);
      this.#events.splice(0, excess); // remove many at once, because each splice moves the whole array
      this.#missingCount += excess;
    }
  }

  onDropped(count: number): void {
    if (this.#isCollecting) {
      this.#missingCount += count;
    }
  }

  /** Deletes the collection and stops collecting. */
  reset(): void {
    this.#events = [];
    this.#title = '';
    this.#isCollecting = false;
    this.#missingCount = 0;
  }
}

// Counts events by component and name. Tests use it to check which events a scenario logs.

/** Counts events by name. @source aeron-test-support/CountingEventReaderAgent */
export class CountingWriter implements EventWriter {
  readonly #counts = new Map<string, number>();
  #droppedCount = 0;

  /** Counts by component and name, such as `DRIVER NAK_SENT`. */
  get counts(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#counts);
  }

  /** Events lost because the ring buffer was full. They are not in `counts`. */
  get droppedCount(): number {
    return this.#droppedCount;
  }

  /** Number of events of a kind, such as `countOf('DRIVER', 'NAK_SENT')`. */
  countOf(context: string, name: string): number {
    return this.#counts.get(`${context} ${name}`) ?? 0;
  }

  /** Counts the event. */
  onEvent({ context, name }: LogEvent): void {
    this.#counts.set(`${context} ${name}`, this.countOf(context, name) + 1);
  }

  onDropped(count: number): void {
    this.#droppedCount += count;
  }

  /** Sets all counts to 0. */
  reset(): void {
    this.#counts.clear();
    this.#droppedCount = 0;
  }
}
