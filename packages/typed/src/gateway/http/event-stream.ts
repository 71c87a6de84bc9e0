// SPDX-License-Identifier: Apache-2.0
/**
 * Follows a topic as server-sent events. Each stream has its own connection to the relay, and sends one read at a time.
 * So a slow reader holds only the memory of the data that is being written to it.
 *
 * A stream does not use the ordinary client, which would double the stream's memory. Failovers are easy to handle
 * without that client, because a read can simply be sent again. See ADR 285.
 */
import { fail } from '@aeron/base/internal';
import {
  ANSWER_FRAME,
  type CallErrorCode,
  DEFAULT_TIMEOUT_MS,
  decode,
  decodeAnswer,
  decodeControlFrame,
  encode,
  encodeControlFrame,
  frameOf,
  type Place,
  QUERY,
  QUERY_FRAME,
  READ_RESULT,
  type ReadResult,
  requestFields,
  resultOf,
} from '@aeron/services/internal';
import { refusal } from '../access/refusal.ts';
import type { Connection, Entrance, Peer } from '../relay/relay-dependencies.ts';
import type { Exchange } from './exchange.ts';
import { pageOf } from './messages.ts';
import type { Wanted } from './route.ts';

/**
 * The most bytes of one read. This is small, because a stream writes the whole result of a read at once, and short
 * messages grow many times longer as JSON.
 */
const READ_LENGTH = 32 * 1024;
/** The interval of heartbeats. They are needed because proxies end a response that is silent for a minute. */
const HEARTBEAT_MS = 15_000;
const RECONNECT_MS = 1000;
const REPAIR_WAIT_MS = 100;
const PING = encodeControlFrame({ type: 'ping' });

export class EventStream implements Peer {
  readonly bufferedLength = 0;
  readonly #exchange: Exchange;
  readonly #connection: Connection;
  readonly #wanted: Wanted;
  readonly #heartbeat: NodeJS.Timeout;
  /** Where the next read begins. Undefined until the first answer. */
  #place: Place | undefined;
  #readId = 0;
  /** Whether the next read waits for the socket, or for a repair. */
  #isResting = false;
  #ageMs = 0;

  constructor(exchange: Exchange, entrance: Entrance, caller: string, wanted: Wanted) {
    this.#exchange = exchange;
    this.#wanted = wanted;
    this.#connection = entrance.accept(caller, this);
    this.#heartbeat = setInterval(() => this.#onHeartbeat(), HEARTBEAT_MS);
  }

  send(frame: Uint8Array): void {
    // The frame is handled later, because the relay must not be called back before `send` returns.
    queueMicrotask(() => {
      try {
        this.#onFrame(frame);
      } catch (error) {
        this.#exchange.fail(error);
      }
    });
  }

  pause(): void {
    // There is nothing to pause, because a stream never has more than one request open.
  }

  resume(): void {
    // See `pause`.
  }

  close(): void {
    clearInterval(this.#heartbeat);
    this.#connection.close();
  }

  #onFrame(frame: Uint8Array): void {
    if (this.#exchange.hasEnded) {
      return;
    }
    if (frame[0] === ANSWER_FRAME) {
      this.#onAnswer(frame.subarray(1));
      return;
    }
    const control = decodeControlFrame(frame);
    if (control?.type === 'refused') {
      throw refusal(control.code as CallErrorCode, control.message);
    }
    if (control?.type === 'ready') {
      this.#connection.onFrame(encodeControlFrame({ type: 'begin', round: control.round }));
      if (!this.#isResting) {
        this.#read();
      }
    }
  }

  readonly #read = (): void => {
    const { topic, from, only } = this.#wanted;
    const place = this.#place;
    // The first read never waits for messages, so a refusal can still be sent as an HTTP status. That read is kept
    // short, because the gateway does not share it with other readers.
    const [reader, maxBytes] = place === undefined ? [null, 0] : [1, READ_LENGTH];
    const input = { topic, from: place ?? from, maxBytes, only, reader, consumer: null, epoch: 0 };
    const fields = requestFields({
      type: QUERY,
      id: ++this.#readId,
      name: 'aeron.read',
      traceparent: undefined,
      input,
    });
    this.#isResting = false;
    this.#connection.onFrame(frameOf(QUERY_FRAME, encode(fields)));
  };

  #onAnswer(message: Uint8Array): void {
    const { id, outcome } = decodeAnswer(decode(message)) ?? fail('the answer to a read is malformed');
    if (id !== this.#readId || this.#isResting) {
      return;
    }
    this.#isResting = true;
    if (outcome.code === 'BEING_REPAIRED') {
      setTimeout(this.#read, REPAIR_WAIT_MS);
      return;
    }
    const result = READ_RESULT.unpack(resultOf('aeron.read', outcome, 'not-applied'));
    if (this.#place !== undefined && result.start.offset !== this.#place.offset) {
      throw refusal('UNAVAILABLE', `the stream has lost its place, and must be resumed: offset=${this.#place.offset}`);
    }
    const head = this.#place === undefined ? `retry: ${RECONNECT_MS}\n` : '';
    this.#place = result.next;
    this.#exchange.stream(head + eventsOf(this.#wanted.topic, result), this.#read);
  }

  #onHeartbeat(): void {
    this.#connection.onFrame(PING);
    this.#ageMs += HEARTBEAT_MS;
    if (this.#place === undefined && this.#ageMs >= DEFAULT_TIMEOUT_MS) {
      this.#exchange.fail(refusal('TIMEOUT', `the cluster has not answered: timeoutMs=${DEFAULT_TIMEOUT_MS}`));
    } else if (this.#place !== undefined && !this.#isResting) {
      this.#exchange.response.write(':\n\n');
    }
  }
}

function eventsOf(topic: string, result: ReadResult): string {
  const { messages, next } = pageOf(topic, result, Number.POSITIVE_INFINITY);
  const events = messages.map((message) => `id: ${message.checkpoint}\ndata: ${JSON.stringify(message)}\n\n`);
  // If there are no messages, send only an id. Otherwise a stream from "now" that breaks before its first message would
  // reconnect at a later place.
  return events.join('') || `id: ${next}\n\n`;
}
