// SPDX-License-Identifier: Apache-2.0
/**
 * Streams a topic to an HTTP client as server-sent events. Each event stream has its own connection to the relay, and
 * has one read request in flight at a time. So a slow HTTP client uses memory only for the data that is being written
 * to it.
 *
 * An event stream does not use the ordinary thin client, which would double its memory use. Failovers are easy to
 * handle without that client, because a read can simply be sent again. See
 * docs/internals/typed-services.md#the-gateway.
 */
import { fail } from '@aeron/base/internal';
import {
  type CallErrorCode,
  decode,
  decodeControlFrame,
  decodeResponse,
  encode,
  encodeControlFrame,
  encodeFrame,
  formatCheckpoint,
  type Outcome,
  QUERY,
  QUERY_FRAME,
  READ_RESULT,
  RESPONSE_FRAME,
  requestFields,
  type TopicCursor,
} from '@aeron/service-protocol/internal';
import { DEFAULT_TIMEOUT_MS, localTime, resultOf, splitAtDelay } from '@aeron/thin-client/internal';
import { rejection } from '../access/rejection.ts';
import type { Connection, Peer, RelayAcceptor } from '../relay/relay-dependencies.ts';
import type { Task, TimeSlices } from '../relay/time-slices.ts';
import type { EventCache, EventCacheUser, Events } from './event-cache.ts';
import type { Exchange } from './exchange.ts';
import type { ReadSelection } from './route.ts';

/** The maximum size of one read. This is small, because small messages grow many times larger as JSON. */
const MAX_READ_BYTES = 32 * 1024;
/** The caller's quota is charged only for the current write, not for the cached events. */
const MAX_WRITE_BYTES = 64 * 1024;
/** A read result of up to this many bytes is sent immediately. A larger one waits for a time slice. */
const MAX_IMMEDIATE_SEND_BYTES = 1024;
/** The interval between heartbeats, which keep proxies from closing a response that has been idle for a minute. */
const HEARTBEAT_MS = 15_000;
const RECONNECT_MS = 1000;
const REPAIR_WAIT_MS = 100;
const PING = encodeControlFrame({ type: 'ping' });

export interface StreamDependencies {
  readonly acceptor: RelayAcceptor;
  readonly slices: TimeSlices;
  readonly cache: EventCache;
}

export class EventStream implements Peer, Task, EventCacheUser {
  readonly caller: string;
  readonly topic: string;
  readonly bufferedLength = 0;
  readonly #dependencies: StreamDependencies;
  readonly #exchange: Exchange;
  readonly #connection: Connection;
  readonly #selection: ReadSelection;
  readonly #heartbeat: NodeJS.Timeout;
  /** Where the next read starts. Undefined until the first response. */
  #cursor: TopicCursor | undefined;
  #readId = 0;
  /** A stream needs a new reader after it has stopped before a delayed message, because the old one is beyond that. */
  #readerId = 1;
  /** How long to wait before the next read, because its first message is not due. */
  #holdMs: number | undefined;
  #holdTimer: NodeJS.Timeout | undefined;
  /** Whether the next read is deferred until the socket drains or a topic repair finishes. */
  #isPaused = false;
  #ageMs = 0;
  /** The cache entries for the last read, and how many of them are encoded. */
  #cacheEntries: Events[] = [];
  #encodedCount = 0;
  /** The encoded parts of the last read that are not written yet. */
  #unsentChunks: Uint8Array[] = [];
  /** The bytes charged to the caller for entries that the cache evicted before this stream had sent them. */
  #evictedBytes = 0;

  constructor(exchange: Exchange, dependencies: StreamDependencies, caller: string, selection: ReadSelection) {
    this.caller = caller;
    this.topic = selection.topic;
    this.#dependencies = dependencies;
    this.#exchange = exchange;
    this.#selection = selection;
    this.#connection = dependencies.acceptor.accept(caller, this);
    this.#heartbeat = setInterval(() => this.#onHeartbeat(), HEARTBEAT_MS);
  }

  send(frame: Uint8Array): void {
    // Handle the frame in a microtask, because the relay is not re-entrant.
    queueMicrotask(() => {
      try {
        this.#onFrame(frame);
      } catch (error) {
        this.#exchange.fail(error);
      }
    });
  }

  onOutcome(requestId: number, outcome: Outcome): void {
    try {
      this.#onResponse(requestId, outcome);
    } catch (error) {
      this.#exchange.fail(error);
    }
  }

  pause(): void {
    // There is nothing to pause, because a stream never has more than one request open.
  }

  resume(): void {
    // See `pause`.
  }

  close(): void {
    clearInterval(this.#heartbeat);
    clearTimeout(this.#holdTimer);
    this.#connection.close();
    this.#dependencies.slices.cancel(this);
    this.#release();
  }

  onDropped(length: number): void {
    try {
      this.#exchange.chargeBytes(length);
      this.#evictedBytes += length;
    } catch (error) {
      this.#exchange.fail(error);
    }
  }

  step(): boolean {
    try {
      const events = this.#cacheEntries[this.#encodedCount];
      const bytes = events && this.#dependencies.cache.advance(events);
      if (bytes !== undefined) {
        this.#unsentChunks.push(bytes);
        this.#encodedCount++;
      }
      if (this.#encodedCount < this.#cacheEntries.length) {
        return true;
      }
      this.#write();
    } catch (error) {
      this.#exchange.fail(error);
    }
    return false;
  }

  #write(): void {
    const unsent = this.#unsentChunks;
    const parts: Uint8Array[] = [];
    let remainingBytes = MAX_WRITE_BYTES;
    while (remainingBytes > 0 && unsent.length > 0) {
      const bytes = unsent.shift() as Uint8Array;
      if (bytes.length > remainingBytes) {
        unsent.unshift(bytes.subarray(remainingBytes));
      }
      parts.push(bytes.length > remainingBytes ? bytes.subarray(0, remainingBytes) : bytes);
      remainingBytes -= bytes.length;
    }
    // Normally copy the bytes, because a subarray keeps its entire cache entry in memory. A subarray is safe if the
    // write ends in the middle of an event: a failure at that point destroys the socket, which frees the subarray.
    const view = remainingBytes < 0 && parts.length === 1 ? parts[0] : undefined;
    if (parts.length > 0 && !this.#exchange.hasEnded) {
      this.#exchange.stream(view ?? Buffer.concat(parts), remainingBytes >= 0, this.#onSent);
    }
  }

  readonly #onSent = (): void => {
    if (this.#unsentChunks.length > 0) {
      this.#dependencies.slices.queue(this);
    } else {
      this.#release();
      if (this.#holdMs === undefined) {
        this.#read();
      } else if (!this.#exchange.hasEnded) {
        this.#holdTimer = setTimeout(this.#read, this.#holdMs);
      }
    }
  };

  #release(): void {
    for (const events of this.#cacheEntries) {
      this.#dependencies.cache.release(events, this);
    }
    this.#exchange.chargeBytes(-this.#evictedBytes);
    this.#cacheEntries = [];
    this.#unsentChunks = [];
    this.#encodedCount = 0;
    this.#evictedBytes = 0;
  }

  #onFrame(frame: Uint8Array): void {
    if (this.#exchange.hasEnded) {
      return;
    }
    if (frame[0] === RESPONSE_FRAME) {
      const { id, outcome } = decodeResponse(decode(frame.subarray(1))) ?? fail('malformed read response');
      this.#onResponse(id, outcome);
      return;
    }
    const control = decodeControlFrame(frame);
    if (control?.type === 'rejected') {
      throw rejection(control.code as CallErrorCode, control.message);
    }
    if (control?.type === 'ready') {
      this.#connection.onFrame(encodeControlFrame({ type: 'begin', round: control.round }));
      if (!this.#isPaused) {
        this.#read();
      }
    }
  }

  readonly #read = (): void => {
    const { topic, from, only } = this.#selection;
    const cursor = this.#cursor;
    // The first read does not wait for new messages, so that an error can still be sent as an HTTP status. It also
    // requests little data, because the gateway does not share that read with other readers.
    const [reader, maxBytes] = cursor === undefined ? [null, 0] : [this.#readerId, MAX_READ_BYTES];
    const input = { topic, from: cursor ?? from, maxBytes, only, reader, consumer: null, epoch: 0 };
    if (this.#holdMs !== undefined) {
      this.#query('aeron.stop', { reader: this.#readerId - 1 });
    }
    this.#isPaused = false;
    this.#query('aeron.read', input);
  };

  #query(name: 'aeron.read' | 'aeron.stop', input: object): void {
    const fields = requestFields({ type: QUERY, id: ++this.#readId, name, trace: undefined, input });
    this.#connection.onFrame(encodeFrame(QUERY_FRAME, encode(fields)));
  }

  #onResponse(id: number, outcome: Outcome): void {
    if (id !== this.#readId || this.#isPaused) {
      return;
    }
    this.#isPaused = true;
    if (outcome.code === 'BEING_REPAIRED') {
      setTimeout(this.#read, REPAIR_WAIT_MS);
      return;
    }
    const fetched = READ_RESULT.unpack(resultOf('aeron.read', outcome, 'not-applied'));
    const { due: result, waitMs } = splitAtDelay(fetched, localTime());
    // Each read that finds nothing due sends an event id, which serves as the heartbeat.
    this.#holdMs = waitMs && Math.min(waitMs, HEARTBEAT_MS);
    this.#readerId += waitMs === undefined ? 0 : 1;
    if (this.#cursor !== undefined && result.start.offset !== this.#cursor.offset) {
      throw rejection(
        'UNAVAILABLE',
        `the event stream lost its position and must be resumed: offset=${this.#cursor.offset}`,
      );
    }
    const retryField = this.#cursor === undefined ? `retry: ${RECONNECT_MS}\n` : '';
    this.#cursor = result.next;
    // If there are no messages, send an event id anyway. Otherwise a client that started at "now", and disconnects
    // before its first message, would resume at a later position and miss messages.
    const text = result.batches.length === 0 ? `${retryField}id: ${formatCheckpoint(result.next)}\n\n` : retryField;
    const { cache, slices } = this.#dependencies;
    this.#unsentChunks = text === '' ? [] : [Buffer.from(text)];
    this.#cacheEntries = result.batches.map((batch) => cache.acquire(this.#selection.topic, batch, this));
    cache.trim();
    const length = result.batches.reduce((sum, { records }) => sum + records.length, 0);
    slices[length > MAX_IMMEDIATE_SEND_BYTES ? 'queue' : 'run'](this);
  }

  #onHeartbeat(): void {
    this.#connection.onFrame(PING);
    this.#ageMs += HEARTBEAT_MS;
    if (this.#cursor === undefined && this.#ageMs >= DEFAULT_TIMEOUT_MS) {
      this.#exchange.fail(rejection('TIMEOUT', `no response from the cluster: timeoutMs=${DEFAULT_TIMEOUT_MS}`));
    } else if (this.#cursor !== undefined && !this.#isPaused) {
      this.#exchange.response.write(':\n\n');
    }
  }
}
