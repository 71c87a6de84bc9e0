// SPDX-License-Identifier: Apache-2.0
/** One HTTP request and its response, with limits on the time and the memory that they may use. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { CallError, type TraceContext, traceContextOf } from '@aeron/service-protocol/internal';
import { type AccessControl, ClientAccess } from '../access/access-control.ts';
import { asCallError, rejection, rejectionMessage } from '../access/rejection.ts';
import type { SocketState } from '../access/sockets.ts';
import { GATEWAY_LIMITS } from '../config/limits.ts';
import { errorBodyOf, RequestError, statusOf } from './errors.ts';
import { MAX_JSON_EXPANSION_RATIO, type Steps } from './packed-json.ts';

export const JSON_TYPE = 'application/json';
export const STREAM_TYPE = 'text/event-stream';
const STREAM_HEADERS = { 'content-type': STREAM_TYPE, 'x-accel-buffering': 'no' };
/**
 * A response up to this length does not count against the caller's quota, so a caller whose quota is full can still
 * learn the outcome of its request.
 */
const MAX_UNCHARGED_BYTES = 4096;
/** The memory overhead per body chunk. */
const CHUNK_OVERHEAD_LENGTH = 256;
const CLIENT_DISCONNECTED = rejection('ABORTED', 'the client disconnected');

export class Exchange extends ClientAccess {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  /** The writer of an event stream, if the response is one. It is closed when the response ends. */
  source: { close(): void } | undefined;
  /** The controller of `signal`. Node creates the signal lazily, so an event stream that never uses it saves memory. */
  readonly #abortController = new AbortController();
  #isRunning = true;
  #isClosed = false;
  #mayHaveApplied = false;
  #hasSentPartialEvent = false;
  /** Destroys the socket if the client does not read the written data in time. */
  #drainTimer: NodeJS.Timeout | undefined;

  constructor(
    accessControl: AccessControl,
    socketState: SocketState,
    request: IncomingMessage,
    response: ServerResponse,
  ) {
    super(accessControl, socketState, request);
    this.request = request;
    this.response = response;
    response.on('close', () => this.onClose());
  }

  /** Aborts when the client disconnects, or when the gateway ends the request. */
  get signal(): AbortSignal {
    return this.#abortController.signal;
  }

  /** The trace context in the request's headers. */
  get trace(): TraceContext | undefined {
    const { headers } = this.request;
    return traceContextOf(this.accessControl.config.traceHeaderNames.map((name) => [name, headers[name]]));
  }

  /** Runs the request, which counts against the caller's quotas until the work ends, even if the client disconnects. */
  async run(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      this.fail(error);
    }
    this.#isRunning = false;
    if (this.#isClosed) {
      super.onClose();
    }
  }

  /** Call this before an operation that changes state. If the request is aborted later, its outcome is `unknown`. */
  markMayHaveApplied(): void {
    this.signal.throwIfAborted();
    this.#mayHaveApplied = true;
  }

  end(reason: CallError): void {
    this.fail(
      this.#mayHaveApplied ? new CallError(reason.code, rejectionMessage(reason), { outcome: 'unknown' }) : reason,
    );
    this.#abortController.abort(reason);
  }

  override onClose(): void {
    this.hasEnded = true;
    this.#isClosed = true;
    this.source?.close();
    clearTimeout(this.#drainTimer);
    if (this.#isRunning) {
      this.#abortController.abort(CLIENT_DISCONNECTED);
    } else {
      super.onClose();
    }
  }

  /** Reads the whole request body. @throws CallError. */
  body(): Promise<Buffer> {
    const { request, signal } = this;
    const chunks: Buffer[] = [];
    let length = 0;
    requireBodyWithinLimit(Number(request.headers['content-length'] ?? 0));
    return new Promise((done, fail) => {
      signal.throwIfAborted();
      signal.addEventListener('abort', () => fail(signal.reason));
      const onData = (chunk: Buffer): void => {
        try {
          length += chunk.length;
          requireBodyWithinLimit(length);
          this.chargeBytes(CHUNK_OVERHEAD_LENGTH + chunk.length);
          chunks.push(chunk);
        } catch (error) {
          request.off('data', onData);
          chunks.length = 0;
          fail(error);
        }
      };
      request.on('data', onData).on('end', () => done(Buffer.concat(chunks.splice(0))));
    });
  }

  /** Discards the unread body. Otherwise it would use memory that no quota covers while the request waits. */
  dropBody(): void {
    this.request.resume();
  }

  respond(status: number, json: string): void {
    if (this.hasEnded) {
      return;
    }
    const length = Buffer.byteLength(json);
    try {
      this.chargeBytes(length > MAX_UNCHARGED_BYTES ? length : 0);
    } catch (error) {
      this.end(asCallError(error, this.accessControl.onError));
      return;
    }
    // Use keep-alive only for authenticated callers. An unauthenticated connection has a timeout, which could expire
    // during its next request.
    this.response.shouldKeepAlive &&= this.caller !== undefined;
    this.response.writeHead(status, { 'content-type': JSON_TYPE, 'content-length': length });
    this.#finish(json);
  }

  /**
   * Builds a JSON response incrementally, within the caller's CPU time slices, and sends it. `length` is the size of
   * the messages before conversion to JSON.
   */
  async respondInSteps(length: number, steps: Steps<string>): Promise<void> {
    const { caller = '', accessControl } = this;
    const finish = () =>
      new Promise<string>((done, fail) => {
        const step = (): boolean => {
          try {
            const next = this.hasEnded ? steps.return('') : steps.next();
            if (next.done) {
              done(next.value);
            }
            return !next.done;
          } catch (error) {
            fail(error);
            return false;
          }
        };
        accessControl.timeSlices.run({ caller, step });
      });
    try {
      if (length <= MAX_UNCHARGED_BYTES) {
        return this.respond(200, await finish());
      }
      // Build only one large response per caller at a time, because building one takes much memory.
      this.chargeBytes(length);
      await accessControl.conversionQueues.run(caller, async () => {
        this.chargeBytes(this.hasEnded ? 0 : MAX_JSON_EXPANSION_RATIO * length);
        const json = await finish();
        this.chargeBytes(-(1 + MAX_JSON_EXPANSION_RATIO) * length);
        this.respond(200, json);
      });
    } catch (error) {
      this.end(asCallError(error, accessControl.onError));
    }
  }

  /** Answers a HEAD request for an event stream. */
  respondWithStreamHead(): void {
    this.response.writeHead(200, STREAM_HEADERS);
    this.#finish('');
  }

  /** Sends a part of an event stream. @throws CallError LIMIT_REACHED. */
  stream(bytes: Uint8Array, isEndOfEvent: boolean, onSent: () => void): void {
    const { response } = this;
    const { length } = bytes;
    this.chargeBytes(length);
    if (!response.headersSent) {
      response.writeHead(200, STREAM_HEADERS).flushHeaders();
    }
    this.#drainTimer = this.#startDrainTimer();
    this.#hasSentPartialEvent = !isEndOfEvent;
    // Uncork to write now instead of in the next tick, so that the CPU time counts towards the caller's time slice.
    response.cork();
    response.write(bytes, () => {
      if (!this.hasEnded) {
        clearTimeout(this.#drainTimer);
        this.#drainTimer = undefined;
        this.chargeBytes(-length);
        onSent();
      }
    });
    response.uncork();
  }

  /** Sends an error response. If an event stream has already started, ends it with the error instead. */
  fail(thrown: unknown): void {
    const error = asCallError(thrown, this.accessControl.onError);
    if (this.hasEnded) {
      return;
    }
    if (this.#hasSentPartialEvent) {
      // Destroy the socket instead of sending an error event. That event would terminate the partly sent event, and the
      // client would then resume after a message that it never fully received.
      this.#finish('');
      this.request.socket.destroy();
      return;
    }
    if (this.response.headersSent) {
      // The event is named "failure", because an EventSource has a built-in "error" event.
      this.#finish(`event: failure\ndata: ${errorBodyOf(error)}\n\n`);
      return;
    }
    const status = statusOf(error);
    if (status === 401) {
      this.response.setHeader('www-authenticate', 'Bearer');
    } else if (status === 429 || status === 503) {
      this.response.setHeader('retry-after', '1');
    }
    this.respond(status, errorBodyOf(error));
  }

  #finish(text: string): void {
    this.hasEnded = true;
    clearTimeout(this.#drainTimer);
    this.#drainTimer = this.#startDrainTimer();
    this.source?.close();
    if (this.caller !== undefined) {
      this.dropBody(); // with pipelining, this response may have to wait for an earlier one
    }
    this.response.end(text);
  }

  #startDrainTimer(): NodeJS.Timeout {
    return setTimeout(() => this.request.socket.destroy(), GATEWAY_LIMITS.drainMs);
  }
}

function requireBodyWithinLimit(length: number): void {
  if (length > GATEWAY_LIMITS.bodyLength) {
    throw new RequestError(413, `the body is too large: length=${length} maxLength=${GATEWAY_LIMITS.bodyLength}`);
  }
}
