// SPDX-License-Identifier: Apache-2.0
/** What a publisher knows of one subscriber. It decides which frames are sent next, and does no I/O. */
import { Queue } from '@aeron/core/internal';
import { ByteQueue } from './byte-queue.ts';
import { Flag, FRAME_HEADER_LENGTH, Kind, writeHeader } from './frames.ts';
import type { Outbox } from './outbox.ts';
import { SendWindow } from './send-window.ts';

/** The most that a record can add to an empty batch: the headers of START, RECORDS, END and PING. */
export const BATCH_OVERHEAD = 4 * FRAME_HEADER_LENGTH;

/** A subscription, as its publisher sees it. */
export interface Route {
  readonly subscriber: SubscriberState;
  readonly id: number;
  readonly pattern: string;
  readonly isLatest: boolean;
  readonly outbox: Outbox;
  /** The bytes for which the reader has room. `latest` uses up none, because its subscriber replaces unread values. */
  credit: number;
  /** The START frame that has yet to be sent. */
  start: { readonly flags: number; readonly keptCount: number; readonly epoch: number } | undefined;
  isScheduled: boolean;
}

/** The way to a subscriber. */
export interface Wire {
  /** Only a single record can make a batch longer. */
  readonly maxBatchLength: number;
  readonly isReady: boolean;
  nowNs(): number;
  /** Takes the bytes of the batch. */
  send(batch: ByteQueue): void;
  /** Asks for a call of `flush`, soon. */
  requestFlush(): void;
}

export class SubscriberState {
  readonly routes = new Map<number, Route>();
  readonly window = new SendWindow();
  /** The memory of the messages in the outboxes of the ordered subscriptions. */
  queuedBytes = 0;
  /** The messages that were dropped since the counters last took this number. */
  droppedMessages = 0;
  /** Subscribers of 0.4.0 need each record in one frame. */
  acceptsParts = false;
  /** Names the subscriber in the metrics. */
  name = '';
  readonly #wire: Wire;
  readonly #batch = new ByteQueue();
  /** The routes that have something to send. They take turns. */
  readonly #scheduled = new Queue<Route>();
  /** The route of the RECORDS frame at the end of the batch, and where its body starts. */
  #lastRoute: Route | undefined;
  #bodyStart = 0;
  /** The first PING tells the subscriber that it is connected, and later ones that the publisher is alive. */
  #mustPing = true;
  /** Whether the publisher is closing. Credits then no longer hold messages back. */
  #isEnding = false;
  #hasSentEnd = false;

  constructor(wire: Wire) {
    this.#wire = wire;
  }

  /** Whether the subscriber has confirmed the end, and so all messages. */
  get hasEnded(): boolean {
    return this.#hasSentEnd && !this.window.hasPings;
  }

  /** Adds a record of an ordered subscription straight to the batch, unless it must wait in the outbox. */
  tryWrite(route: Route, record: ByteQueue): boolean {
    // An outbox with credit is either scheduled or empty.
    if (route.credit <= 0 || this.#scheduled.length > 0 || record.length > this.#maxWholeLength) {
      return false;
    }
    const batch = this.#batch;
    if (batch.length > 0 && record.length > this.#room) {
      if (!this.#canSend) {
        return false;
      }
      this.#send();
    }
    this.#beginRecords(route);
    batch.append(record.buffer, record.start, record.length);
    route.credit -= record.length;
    this.#wire.requestFlush();
    return true;
  }

  /** Call it when a route may have something to send. */
  schedule(route: Route): void {
    if (!route.isScheduled && (route.start !== undefined || this.#sendableLength(route) > 0)) {
      route.isScheduled = true;
      this.#scheduled.push(route);
      this.#wire.requestFlush();
    }
  }

  heartbeat(): void {
    this.#mustPing = true;
    this.flush();
  }

  end(): void {
    this.#isEnding = true;
    for (const route of this.routes.values()) {
      this.schedule(route);
    }
    this.flush();
  }

  /** Sends as much as the window allows. */
  flush(): void {
    while (!this.#hasSentEnd && this.#canSend) {
      this.#fill();
      this.#hasSentEnd = this.#isEnding && this.#scheduled.length === 0;
      if (this.#batch.length === 0 && !this.#mustPing && !this.#hasSentEnd) {
        return;
      }
      this.#send();
    }
  }

  get #room(): number {
    return this.#wire.maxBatchLength - BATCH_OVERHEAD - this.#batch.length;
  }

  /** A longer record is sent in parts, between which the other subscriptions take their turns. */
  get #maxWholeLength(): number {
    return this.acceptsParts ? Math.max(this.#wire.maxBatchLength, this.window.length / 4) : Number.POSITIVE_INFINITY;
  }

  get #canSend(): boolean {
    return this.#wire.isReady && this.window.isOpen;
  }

  #send(): void {
    const batch = this.#batch;
    this.#endRecords();
    if (this.#hasSentEnd) {
      writeHeader(batch, Kind.END);
    }
    if (this.window.onSent(batch.length, this.#wire.nowNs(), this.#hasSentEnd || this.#mustPing)) {
      writeHeader(batch, Kind.PING, 0, 0, Flag.HEARTBEATS);
    }
    this.#mustPing = false;
    this.#wire.send(batch);
    batch.skip(batch.length);
  }

  #fill(): void {
    for (let route = this.#scheduled.at(0); route !== undefined; route = this.#scheduled.at(0)) {
      if (this.#batch.length > 0 && this.#sendableLength(route) > this.#room) {
        return;
      }
      this.#scheduled.shift();
      if (route.start !== undefined || this.#sendableLength(route) > 0) {
        this.#write(route);
      }
      route.isScheduled = false;
      this.schedule(route);
    }
  }

  #sendableLength({ credit, outbox }: Route): number {
    return credit > 0 || this.#isEnding || outbox.partOffset > 0 ? outbox.nextLength : 0;
  }

  #write(route: Route): void {
    const { id, outbox, start } = route;
    const batch = this.#batch;
    if (start !== undefined) {
      this.#endRecords();
      writeHeader(batch, Kind.START, id, start.keptCount, start.flags, 4);
      const epochOffset = batch.claim(4);
      batch.buffer.view.setInt32(epochOffset, start.epoch, true);
      route.start = undefined;
    } else if (outbox.partOffset > 0 || outbox.nextLength > this.#maxWholeLength) {
      const length = Math.min(outbox.nextLength, this.#room);
      this.#endRecords();
      writeHeader(batch, Kind.PART, id, outbox.partOffset, 0, length);
      outbox.movePart(batch, length);
      route.credit -= route.isLatest ? 0 : length;
    } else {
      this.#beginRecords(route);
      const lengthBefore = batch.length;
      do {
        outbox.moveRecords(batch, this.#room);
      } while (outbox.nextLength > 0 && outbox.nextLength <= this.#room);
      route.credit -= route.isLatest ? 0 : batch.length - lengthBefore;
    }
  }

  #beginRecords(route: Route): void {
    if (route !== this.#lastRoute) {
      this.#endRecords();
      writeHeader(this.#batch, Kind.RECORDS, route.id);
      this.#lastRoute = route;
      this.#bodyStart = this.#batch.length;
    }
  }

  /** Writes the length of the body, which is the last field of its header. */
  #endRecords(): void {
    const { buffer, start, length } = this.#batch;
    if (this.#lastRoute !== undefined) {
      buffer.view.setInt32(start + this.#bodyStart - 4, length - this.#bodyStart, true);
      this.#lastRoute = undefined;
    }
  }
}
