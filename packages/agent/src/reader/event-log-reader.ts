// SPDX-License-Identifier: Apache-2.0
/**
 * Reads records from the ring buffer and passes the events to writers. The reader is the only consumer of the ring
 * buffer, and its owner calls `doWork`. Malformed records are counted, reported and skipped. If a producer dies while
 * writing a record, that record counts as malformed after a timeout.
 *
 * @source aeron-client/CborLoggerReaderAgent
 */
import type { EventCatalogue, EventMemory } from '@aeron/codecs/internal';
import { type Agent, type Clock, type ErrorHandler, type MessageHandler, toError } from '@aeron/core/internal';
import { decodeRecord } from '../decode/decode-record.ts';
import type { EventWriter } from '../writers/event-writer.ts';

/** Maximum number of events per duty cycle. Writers flush after each cycle. */
const MAX_EVENTS_PER_PASS = 256;
/** If a record stays incomplete for this long, its producer is assumed to have died. */
const UNBLOCK_TIMEOUT_NS = 2_000_000_000;

export interface EventLogReaderOptions {
  readonly memory: EventMemory;
  readonly catalogue: EventCatalogue;
  readonly writers: readonly EventWriter[];
  readonly clock: Pick<Clock, 'nanoTime'>;
  readonly onError: ErrorHandler;
}

export class EventLogReader implements Agent {
  readonly roleName = 'event-log-reader';
  readonly #options: EventLogReaderOptions;
  #malformedCount = 0;
  #reportedDroppedCount = 0;
  #stuckPosition = -1;
  #stuckSinceNs = 0;

  constructor(options: EventLogReaderOptions) {
    this.#options = options;
  }

  /** Number of ring buffer records that could not be decoded. */
  get malformedCount(): number {
    return this.#malformedCount;
  }

  /** Reads one batch of events. @returns the number of events read. */
  doWork(): number {
    const count = this.#read();
    const hasDropped = this.#reportDropped();
    if (count > 0 || hasDropped) {
      this.#notifyWriters((writer) => writer.flush?.());
    } else {
      this.#unblockIfStuck();
    }
    return count;
  }

  onClose(): void {
    this.drain();
    this.#notifyWriters((writer) => writer.close?.());
  }

  /** Reads all events that are in the ring buffer at the time of the call. */
  drain(): void {
    const { ring } = this.#options.memory;
    const end = ring.producerPosition;
    let position = -1;
    // Stops when everything is read, or when the next record is incomplete.
    while (ring.consumerPosition < end && ring.consumerPosition !== position) {
      position = ring.consumerPosition;
      this.doWork();
    }
  }

  readonly #onRecord: MessageHandler = (typeId, buffer, offset, length) => {
    const { catalogue } = this.#options;
    try {
      const event = decodeRecord(catalogue, typeId, buffer, offset, length);
      this.#notifyWriters((writer) => writer.onEvent(event));
    } catch (error) {
      this.#malformedCount++;
      this.#options.onError(toError(error));
    }
  };

  #read(): number {
    try {
      return this.#options.memory.ring.read(this.#onRecord, MAX_EVENTS_PER_PASS);
    } catch (error) {
      this.#malformedCount++;
      this.#options.onError(toError(error)); // the ring buffer was corrupt, and has already moved past the invalid part
      return 1;
    }
  }

  #reportDropped(): boolean {
    const total = this.#options.memory.droppedCount;
    const count = total - this.#reportedDroppedCount;
    if (count === 0) {
      return false;
    }
    this.#reportedDroppedCount = total;
    this.#notifyWriters((writer) => writer.onDropped?.(count, total));
    return true;
  }

  #unblockIfStuck(): void {
    const { ring } = this.#options.memory;
    const position = ring.consumerPosition;
    const nowNs = this.#options.clock.nanoTime();
    if (ring.size === 0 || position !== this.#stuckPosition) {
      this.#stuckPosition = position;
      this.#stuckSinceNs = nowNs;
    } else if (nowNs - this.#stuckSinceNs > UNBLOCK_TIMEOUT_NS) {
      this.#stuckSinceNs = nowNs;
      ring.unblock();
    }
  }

  #notifyWriters(action: (writer: EventWriter) => void): void {
    for (const writer of this.#options.writers) {
      try {
        action(writer);
      } catch (error) {
        this.#options.onError(toError(error));
      }
    }
  }
}
