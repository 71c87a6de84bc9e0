// SPDX-License-Identifier: Apache-2.0
/** The application's API for the event log of this process: it selects events and reads the collected events. */
import { type EventMemory, type EventRows, EventSource, type EventTable } from '@aeron/codecs/internal';
import { AeronError, type Platform, type ThreadHandle, withFields } from '@aeron/core/internal';
import { selectEvents } from '../config/event-selection.ts';
import type { ReaderRequest, ReaderResponse } from './reader-config.ts';

const RESPONSE_TIMEOUT_MS = 10_000;

type RequestWithoutId<R> = R extends unknown ? Omit<R, 'id'> : never;

/** The dependencies of an event log. */
export interface EventLogDependencies {
  readonly platform: Platform;
  readonly thread: ThreadHandle;
  readonly warn: (text: string) => void;
}

/** Controls event logging from the thread that installed it. */
export class EventLog {
  readonly memory: EventMemory;
  readonly #platform: Platform;
  readonly #thread: ThreadHandle;
  readonly #pendingRequests = new Map<number, (response: Extract<ReaderResponse, { kind: 'response' }>) => void>();
  readonly #warn: (text: string) => void;
  #isReaderRunning = true;
  #lastRequestId = 0;

  /** @internal */
  constructor(memory: EventMemory, { platform, thread, warn }: EventLogDependencies) {
    this.memory = memory;
    this.#platform = platform;
    this.#thread = thread;
    this.#warn = warn;
    thread.exited.then(() => {
      this.#isReaderRunning = false;
    });
    thread.onMessage((message) => this.#onMessage(message as ReaderResponse));
  }

  /** Events lost because the ring buffer was full. */
  get droppedCount(): number {
    return this.memory.droppedCount;
  }

  /** Short summary for logs. */
  toString(): string {
    return `EventLog{droppedCount=${this.droppedCount} isReaderRunning=${this.#isReaderRunning}}`;
  }

  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.toString();
  }

  /**
   * Selects which events of a component are logged from now on.
   *
   * @param events `all`, names and ids, separated by commas; empty for none.
   * @throws AeronError INVALID_ARGUMENT for an unknown event.
   */
  select(table: EventTable, events: string): void {
    const unknownEvents: string[] = [];
    const mask = selectEvents(table, events, (token) => unknownEvents.push(token));
    if (unknownEvents.length > 0) {
      throw new AeronError(
        'INVALID_ARGUMENT',
        withFields`unknown event code: ${unknownEvents.join(', ')} context=${table.context}`,
      );
    }
    this.memory.setEnabled(table.typeCode, mask);
  }

  /** Returns an event source, with which the calling thread logs the events of the component in `table`. */
  open<R extends EventRows>(table: EventTable<R>): EventSource<R> {
    return new EventSource(table, this.memory, this.#platform.clock);
  }

  /**
   * Starts a new collection of events. The setting `eventLogReader` must be `collecting`.
   *
   * @throws AeronError AERON if the event reader is of another kind; TIMEOUT.
   */
  async startCollecting(title: string): Promise<void> {
    await this.#sendRequest({ kind: 'start-collecting', title });
  }

  /**
   * Resumes or pauses the collecting of events. The events that were already collected are kept. The setting
   * `eventLogReader` must be `collecting`.
   *
   * @throws the errors of `startCollecting`.
   */
  async setCollecting(isCollecting: boolean): Promise<void> {
    await this.#sendRequest({ kind: 'set-collecting', isCollecting });
  }

  /**
   * Deletes all collected events or event counts. The setting `eventLogReader` must be `collecting` or `counting`.
   *
   * @throws the errors of `startCollecting`.
   */
  async reset(): Promise<void> {
    await this.#sendRequest({ kind: 'reset' });
  }

  /** Returns the collection's title, then one line per collected event. @throws the errors of `startCollecting`. */
  async collectedLines(): Promise<readonly string[]> {
    return (await this.#sendRequest({ kind: 'lines' })) as readonly string[];
  }

  /** Writes `collectedLines` to a file. @throws the errors of `startCollecting`, also if the file can't be written. */
  async writeToFile(path: string): Promise<void> {
    await this.#sendRequest({ kind: 'write-to-file', path });
  }

  /**
   * Returns the number of events by component and name, such as `DRIVER NAK_SENT`. The setting `eventLogReader` must be
   * `counting`.
   *
   * @throws the errors of `startCollecting`.
   */
  async counts(): Promise<Readonly<Record<string, number>>> {
    return (await this.#sendRequest({ kind: 'counts' })) as Readonly<Record<string, number>>;
  }

  /** Writes all pending events and stops the reader. Blocks up to `timeoutMs`. @returns whether the reader stopped. */
  stop(timeoutMs = 2000): boolean {
    return this.#isReaderRunning && this.memory.stopReader(timeoutMs);
  }

  #sendRequest(request: RequestWithoutId<ReaderRequest>): Promise<unknown> {
    const id = ++this.#lastRequestId;
    const { scheduler } = this.#platform;
    return new Promise((resolve, reject) => {
      const onTimeout = (): void => {
        this.#pendingRequests.delete(id);
        const message = withFields`event reader timed out, so the thread that writes the event log may be stalled: timeoutMs=${RESPONSE_TIMEOUT_MS}`;
        reject(new AeronError('TIMEOUT', message));
      };
      // The timer also keeps the process alive until the response arrives. The reader thread does not.
      const timer = scheduler.after(RESPONSE_TIMEOUT_MS, onTimeout, true);
      this.#pendingRequests.set(id, ({ problem, value }) => {
        scheduler.cancel(timer);
        if (problem === undefined) {
          resolve(value);
        } else {
          reject(new AeronError('AERON', problem));
        }
      });
      this.#thread.post({ ...request, id });
      this.memory.wake();
    });
  }

  #onMessage(message: ReaderResponse): void {
    if (message.kind === 'response') {
      const settle = this.#pendingRequests.get(message.id);
      this.#pendingRequests.delete(message.id);
      settle?.(message);
    } else if (message.kind === 'warning') {
      this.#warn(message.text);
    }
  }
}
