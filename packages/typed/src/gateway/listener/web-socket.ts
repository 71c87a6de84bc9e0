// SPDX-License-Identifier: Apache-2.0
/** The WebSocket of a thin client. This file verifies its tokens and limits its frames, which the relay forwards. */
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { receivedSegmentCount } from '@aeron/core/internal';
import {
  type CallError,
  decodeControlFrame,
  encodeControlFrame,
  encodeFrame,
  hasTooManyValues,
  MAX_FRAME_LENGTH,
  MAX_TOKEN_LENGTH,
  MESSAGE_FRAME,
  PART_FRAME,
  QUERY_FRAME,
  RESPONSE_FRAME,
} from '@aeron/service-protocol/internal';
import type { WebSocket } from 'ws';
import { type AccessControl, ClientAccess } from '../access/access-control.ts';
import { asCallError, rejection, rejectionMessage, TransientRejection } from '../access/rejection.ts';
import type { SocketState } from '../access/sockets.ts';
import { GATEWAY_LIMITS } from '../config/limits.ts';
import type { Connection, Peer, RelayAcceptor } from '../relay/relay-dependencies.ts';
import { CHECKS_BEFORE_DEAD, LIVENESS_INTERVAL_MS, Liveness } from './liveness.ts';

const [OPEN_KIND] = encodeControlFrame({ type: 'open', token: null });
const [SPLIT_KIND] = encodeControlFrame({ type: 'split' });
const PONG = encodeControlFrame({ type: 'pong' });
/** Large responses are split into parts of this size, which arrive before the client's timeout even at 40 kbit/s. */
const RESPONSE_PART_LENGTH = 16 * 1024;
/** The maximum length of a WebSocket ping or pong, on the wire. */
const MAX_PING_LENGTH = 131;
/** The maximum number of bytes that a client may send before its token is accepted. */
const MAX_UNAUTHENTICATED_LENGTH = 2 * MAX_TOKEN_LENGTH;
/** The memory overhead per socket chunk. It matters if a client sends single bytes. */
const CHUNK_OVERHEAD_LENGTH = 256;
const MAX_CONTROL_VALUES = 64;
/** How long the socket stays open after a close, so that the client can read why it was rejected. */
const LINGER_MS = 1000;
/** A closed connection with more unsent bytes than this is destroyed at once, because no quota covers them any more. */
const MAX_LINGER_LENGTH = 32 * 1024;
/** The heap that an unsent frame takes in addition to its bytes. */
const FRAME_OVERHEAD_LENGTH = 512;
const NORMAL_CLOSURE = 1000;

/** The wire length of a client's frame, including the variable-length header and the mask. */
const wireLengthOf = ({ length }: Uint8Array): number => length + (length < 126 ? 6 : length < 65_536 ? 8 : 14);
const uncork = (socket: Socket): void => socket.uncork();

export class WebSocketPeer extends ClientAccess implements Peer {
  readonly #webSocket: WebSocket;
  readonly #socket: Socket;
  readonly #acceptor: RelayAcceptor;
  #connection: Connection | undefined;
  /** The number of `open` frames whose responses are not sent yet. It is limited, in case the client never reads. */
  #pendingOpenCount = 0;
  #openPromise: Promise<void> | undefined;
  #unauthenticatedLength = 0;
  /**
   * The bytes received since the last complete message. Pings and pongs count too, because they can arrive in the same
   * chunk as a fragment, and a buffered fragment keeps its whole chunk in memory.
   */
  #incompleteFrameBytes = 0;
  /** The total length on the wire of the messages that ended in the current chunk from the socket. */
  #completedBytesInChunk = 0;
  #unsentFrameCount = 0;
  #wantsSplitResponses = false;
  /** Whether part of a large frame has arrived, and nothing has been sent to the client since. */
  #needsPong = false;
  readonly #liveness: Liveness;
  #livenessTimer: NodeJS.Timeout | undefined;
  readonly #onSent = (): unknown => this.#unsentFrameCount--;

  constructor(
    accessControl: AccessControl,
    socketState: SocketState,
    request: IncomingMessage,
    webSocket: WebSocket,
    acceptor: RelayAcceptor,
  ) {
    super(accessControl, socketState, request);
    this.#webSocket = webSocket;
    this.#socket = request.socket;
    this.#acceptor = acceptor;
    this.#liveness = new Liveness({
      isProxied: accessControl.isProxied(request),
      isPaused: () => webSocket.isPaused,
      segmentCount: () => receivedSegmentCount(this.#socket),
      ping: () => webSocket.ping(),
    });
    webSocket.on('message', (frame: Buffer, isBinary) => this.#onMessage(frame, isBinary));
    webSocket.on('ping', (data) => this.#onPing(data));
    // The client has violated the WebSocket protocol. The library has already sent it the reason.
    webSocket.on('error', () => this.close());
    this.#socket.on('data', (chunk: Buffer) => this.#afterChunk(chunk.length));
  }

  get bufferedLength(): number {
    return this.#webSocket.bufferedAmount + FRAME_OVERHEAD_LENGTH * this.#unsentFrameCount;
  }

  send(frame: Uint8Array): void {
    this.#needsPong = false;
    if (!this.#wantsSplitResponses || frame[0] !== RESPONSE_FRAME || frame.length <= RESPONSE_PART_LENGTH) {
      this.#write(frame);
      return;
    }
    for (let start = 1; start < frame.length; start += RESPONSE_PART_LENGTH) {
      const end = start + RESPONSE_PART_LENGTH;
      this.#write(encodeFrame(end < frame.length ? PART_FRAME : RESPONSE_FRAME, frame.subarray(start, end)));
    }
  }

  #write(frame: Uint8Array): void {
    this.#cork();
    this.#unsentFrameCount++;
    this.#webSocket.send(frame, this.#onSent);
  }

  pause(): void {
    this.#webSocket.pause();
  }

  resume(): void {
    this.#webSocket.resume();
  }

  close(): void {
    if (this.bufferedLength > MAX_LINGER_LENGTH) {
      this.hasEnded = true;
      this.#socket.destroy();
    } else if (!this.hasEnded) {
      this.hasEnded = true;
      this.#webSocket.resume();
      this.#webSocket.close(NORMAL_CLOSURE);
      const timer = setTimeout(() => this.#socket.destroy(), LINGER_MS);
      this.#socket.once('close', () => clearTimeout(timer));
    }
  }

  end(reason: CallError): void {
    if (!this.hasEnded) {
      this.#connection?.close();
      const transient = reason instanceof TransientRejection && { reason: reason.reason };
      this.send(
        encodeControlFrame({ type: 'rejected', code: reason.code, message: rejectionMessage(reason), ...transient }),
      );
      this.close();
    }
  }

  override onClose(): void {
    super.onClose();
    clearInterval(this.#livenessTimer);
    this.#connection?.close();
  }

  #checkLiveness(): void {
    if (!this.#liveness.check()) {
      const durationMs = CHECKS_BEFORE_DEAD * LIVENESS_INTERVAL_MS;
      this.end(rejection('UNAVAILABLE', `the client stalled or lost its connection: durationMs=${durationMs}`));
    } else if (this.#needsPong && !this.hasEnded && this.#webSocket.bufferedAmount === 0) {
      this.send(PONG); // the client's own pings are stuck behind its large frame
    }
  }

  #onMessage(frame: Buffer, isBinary: boolean): void {
    this.#completedBytesInChunk += wireLengthOf(frame);
    if (this.hasEnded) {
      return;
    }
    try {
      const isControl = frame[0] !== MESSAGE_FRAME && frame[0] !== QUERY_FRAME;
      if (isControl && hasTooManyValues(frame.subarray(1), MAX_CONTROL_VALUES)) {
        throw rejection('INVALID_MESSAGE', `a control frame has too many values: maxValues=${MAX_CONTROL_VALUES}`);
      }
      if (!isBinary || frame[0] === OPEN_KIND || this.#openPromise === undefined) {
        this.#onOpen(frame, isBinary);
      } else if (frame[0] === SPLIT_KIND) {
        this.#wantsSplitResponses = true;
      } else {
        // A frame that arrives before the token is accepted is dropped. Nothing is lost, because the client resends all
        // pending requests once it gets `ready`.
        this.#connection?.onFrame(frame);
      }
    } catch (error) {
      this.#fail(error);
    }
  }

  #onOpen(frame: Buffer, isBinary: boolean): void {
    const open = isBinary ? decodeControlFrame(frame) : undefined;
    if (open?.type !== 'open') {
      throw rejection(
        'INVALID_MESSAGE',
        `frames must be binary, and the first one must be a valid "open" frame: kind=${frame[0]}`,
      );
    }
    if (++this.#pendingOpenCount > GATEWAY_LIMITS.pipelinedCount) {
      throw rejection('LIMIT_REACHED', `too many tokens are awaiting verification: count=${this.#pendingOpenCount}`);
    }
    this.#openPromise = Promise.resolve(this.#openPromise)
      .then(() => this.#open(open.token ?? undefined))
      .catch((error) => this.#fail(error));
  }

  async #open(token: string | undefined): Promise<void> {
    const { caller, expiresMs } = await this.admit(token);
    this.accessControl.openLimiter.count(caller);
    const expiresInMs = Number.isFinite(expiresMs) ? Math.max(0, expiresMs - Date.now()) : null;
    this.#webSocket.send(encodeControlFrame({ type: 'accepted', caller, expiresInMs }), () => this.#pendingOpenCount--);
    this.#connection ??= this.#acceptor.accept(caller, this);
    this.#livenessTimer ??= setInterval(() => this.#checkLiveness(), LIVENESS_INTERVAL_MS);
  }

  /**
   * Responds to a ping, unless data is waiting to be sent. That data proves liveness just as well, and skipping the
   * pong keeps pongs from piling up.
   */
  #onPing(data: Buffer): void {
    if (this.#webSocket.bufferedAmount === 0) {
      this.#cork();
      this.#webSocket.pong(data);
    }
  }

  /** Charges an incomplete frame to the caller's quota. The `ws` library limits each frame, but not their total. */
  #afterChunk(length: number): void {
    const pendingLength = Math.max(0, this.#incompleteFrameBytes + length - this.#completedBytesInChunk);
    // `pendingLength` can be too high, because fragment headers are not subtracted. Cap it at the chunk length after
    // each complete message, so that the error does not accumulate.
    const incompleteFrameBytes = this.#completedBytesInChunk > 0 ? Math.min(pendingLength, length) : pendingLength;
    this.#completedBytesInChunk = 0;
    this.#liveness.onData();
    this.#needsPong ||= incompleteFrameBytes > 0 && length > MAX_PING_LENGTH;
    if (this.#connection === undefined || this.hasEnded) {
      this.#unauthenticatedLength += CHUNK_OVERHEAD_LENGTH + length;
      if (this.#unauthenticatedLength > MAX_UNAUTHENTICATED_LENGTH) {
        this.end(
          rejection(
            'INVALID_MESSAGE',
            `too much data received before authentication: length=${this.#unauthenticatedLength}`,
          ),
        );
        this.#webSocket.pause();
      }
      return;
    }
    try {
      if (incompleteFrameBytes > 2 * MAX_FRAME_LENGTH) {
        throw rejection('INVALID_MESSAGE', `the fragments of a frame are too large: length=${incompleteFrameBytes}`);
      }
      this.chargeBytes(incompleteFrameBytes - this.#incompleteFrameBytes);
      this.#incompleteFrameBytes = incompleteFrameBytes;
    } catch (error) {
      this.#fail(error);
    }
  }

  /** Corks the socket until the next tick, so that consecutive frames share one system call. */
  #cork(): void {
    if (this.#socket.writableCorked === 0) {
      this.#socket.cork();
      process.nextTick(uncork, this.#socket);
    }
  }

  #fail(error: unknown): void {
    this.end(asCallError(error, this.accessControl.onError));
  }
}
