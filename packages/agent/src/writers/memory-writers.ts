// SPDX-License-Identifier: Apache-2.0
/** In-memory event writers: one collects events, and the other counts them. */
import type { LogEvent } from '../decode/log-event.ts';
import type { EventWriter } from './event-writer.ts';

// Keeps events in memory. A test suite can collect events during each test, and write them to a file only when the test
// fails.

/** Default limit on the number of collected events. Beyond it, the oldest events are discarded. */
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

  /** Stores up to `maxEvents` events. When the limit is exceeded, the oldest 10 % are discarded. */
  constructor(maxEvents = DEFAULT_MAX_EVENTS) {
    this.#maxEvents = maxEvents;
  }

  /** Whether new events are kept. */
  get isCollecting(): boolean {
    return this.#isCollecting;
  }

  /** Pauses or resumes collecting. The events collected so far are kept. */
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

  /** Number of events that were lost, because the collection exceeded `maxEvents` or the ring buffer was full. */
  get missingCount(): number {
    return this.#missingCount;
  }

  /** Starts a new collection. @param title a description, which is printed above the collected events. */
  startCollecting(title: string): void {
    this.reset();
    this.#title = title;
    this.#isCollecting = true;
  }

  /** Stores the event if `isCollecting` is true. */
  onEvent(event: LogEvent): void {
    if (!this.#isCollecting) {
      return;
    }
    this.#events.push(event);
    if (this.#events.length > this.#maxEvents) {
      const discardCount = Math.ceil(this.#maxEvents / 10);
      this.#events = this.#events.slice(discardCount); // drop many at once, because each time copies the array
      this.#missingCount += discardCount;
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

  /** The event counts, keyed by component and event name, such as `DRIVER NAK_SENT`. */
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
