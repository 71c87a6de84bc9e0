// SPDX-License-Identifier: Apache-2.0
/**
 * A datagram socket that, on loopback, exchanges datagrams only with sockets of its own user. It adds nothing to the
 * wire protocol, so its peers can be any Aeron drivers. See docs/internals/transport.md#local-users.
 *
 * @hot
 */
import {
  FRAME_HEADER_TYPE_OFFSET,
  FRAME_PROTOCOL_VERSION,
  FrameType,
  RTT_MEASUREMENT_BLOCK_LENGTH,
  RTT_MEASUREMENT_REPLY_FLAG,
  RttMeasurementFlyweight,
  SETUP_BLOCK_LENGTH,
  type SetupFlyweight,
} from '@aeron/codecs/internal';
import {
  AtomicBuffer,
  type DatagramBatchHandler,
  type DatagramHandler,
  type DatagramOptions,
  type DatagramSocket,
  isLoopback,
  type SocketAddress,
} from '@aeron/core/internal';
import { LocalPeers, type LocalPeersDependencies } from './local-peers.ts';
import { WrappedSocket } from './wrapped-socket.ts';

/** The maximum number of SETUPs that wait for their echo. If one is displaced, its sender repeats it. */
const MAX_HELD_SETUPS = 1024;
const NONCE_LENGTH = 8;

export interface SameUserDependencies {
  readonly peers: LocalPeersDependencies;
  readonly randomBytes: (length: number) => Uint8Array;
}

interface HeldSetup {
  readonly frame: Uint8Array;
  readonly source: SocketAddress;
}

export class SameUserSocket extends WrappedSocket implements DatagramSocket {
  readonly maxLengthTo?: (target: SocketAddress) => number;
  readonly setDontFragment?: (isForbidden: boolean) => void;
  readonly #socket: DatagramSocket;
  readonly #peers: LocalPeers;
  readonly #randomBytes: SameUserDependencies['randomBytes'];
  readonly #onReadable: (() => void) | undefined;
  /** Only this machine reaches a socket on loopback, but from any of its addresses. */
  readonly #isOnLoopback: boolean;
  readonly #setupsByNonce = new Map<bigint, HeldSetup>();
  readonly #rtt = new RttMeasurementFlyweight().wrap(AtomicBuffer.allocate(RTT_MEASUREMENT_BLOCK_LENGTH), 0);
  #connected: SocketAddress | undefined;
  #lastAddress = '';
  #isLastAddressLocal = false;
  #handler: DatagramHandler | undefined = undefined;
  #batchHandler: DatagramBatchHandler | undefined = undefined;
  #hasDropped = false;
  #isReleasingSetup = false;

  /** @cold */
  constructor(socket: DatagramSocket, options: DatagramOptions, { peers, randomBytes }: SameUserDependencies) {
    super(socket);
    this.#socket = socket;
    this.#peers = new LocalPeers(socket, peers);
    this.#randomBytes = randomBytes;
    this.#onReadable = options.onReadable;
    this.#isOnLoopback = isLoopback(options.bind.address);
    this.#connected = options.connect;
    if (socket.maxLengthTo !== undefined && socket.setDontFragment !== undefined) {
      this.maxLengthTo = socket.maxLengthTo.bind(socket);
      this.setDontFragment = socket.setDontFragment.bind(socket);
    }
  }

  poll(handler: DatagramHandler, context: number, limit: number, onBatch?: DatagramBatchHandler): number {
    this.#handler = handler;
    this.#batchHandler = onBatch;
    this.#hasDropped = false;
    const length = this.#socket.poll(this.#onDatagram, context, limit, onBatch && this.#onBatch);
    if (this.#hasDropped) {
      this.#onReadable?.(); // the caller counts only what it got, and would take the socket for empty
    }
    return length;
  }

  /** A datagram to another user counts as sent, as if the network had lost it. */
  send(source: Uint8Array, offset: number, length: number, target?: SocketAddress): number {
    return this.#maySend(target, hasType(source, offset, FrameType.SETUP))
      ? this.#socket.send(source, offset, length, target)
      : length;
  }

  sendBatch(source: Uint8Array, offset: number, lengths: Int32Array, count: number, target?: SocketAddress): number {
    return this.#maySend(target, false) ? this.#socket.sendBatch(source, offset, lengths, count, target) : count;
  }

  /**
   * Keeps a SETUP until its source has echoed a random number, and then delivers it again. Any user can send with the
   * source address of another's socket, but can't read what that socket receives. A sender echoes only for its own
   * publications.
   *
   * @returns false if the SETUP may be used now.
   * @cold
   */
  holdSetup(setup: SetupFlyweight, source: SocketAddress): boolean {
    if (this.#isReleasingSetup || !this.#isLocal(source.address)) {
      return false;
    }
    const { buffer, offset, sessionId, streamId } = setup;
    const nonce = Buffer.from(this.#randomBytes(NONCE_LENGTH)).readBigInt64LE();
    const frame = new Uint8Array(buffer.bytes.subarray(offset, offset + SETUP_BLOCK_LENGTH));
    if (this.#setupsByNonce.set(nonce, { frame, source }).size > MAX_HELD_SETUPS) {
      this.#setupsByNonce.delete(this.#setupsByNonce.keys().next().value as bigint);
    }
    this.#rtt.buffer.bytes.fill(0);
    Object.assign(this.#rtt, {
      frameLength: RTT_MEASUREMENT_BLOCK_LENGTH,
      version: FRAME_PROTOCOL_VERSION,
      flags: RTT_MEASUREMENT_REPLY_FLAG,
      type: FrameType.RTTM,
      sessionId,
      streamId,
      echoTimestampNs: nonce,
    });
    this.send(this.#rtt.buffer.bytes, 0, RTT_MEASUREMENT_BLOCK_LENGTH, source);
    return true;
  }

  /** @cold */
  reconnect(target: SocketAddress): void {
    this.#connected = target;
    this.#socket.reconnect(target);
  }

  /** @cold */
  close(): void {
    this.#socket.close();
  }

  #maySend(target: SocketAddress | undefined, startsStream: boolean): boolean {
    const peer = this.#connected ?? target;
    if (peer === undefined || !this.#isLocal(peer.address)) {
      return true;
    }
    return startsStream ? this.#peers.isOwnNow(peer.address, peer.port) : this.#peers.isOwn(peer.address, peer.port);
  }

  #mayReceive(address: string, port: number): boolean {
    return !this.#isLocal(address) || this.#peers.isOwn(address, port) || this.#peers.hasJustClosed(address, port);
  }

  #isLocal(address: string): boolean {
    if (!this.#isOnLoopback && address !== this.#lastAddress) {
      this.#lastAddress = address;
      this.#isLastAddressLocal = isLoopback(address);
    }
    return this.#isOnLoopback || this.#isLastAddressLocal;
  }

  readonly #onDatagram: DatagramHandler = (bytes, offset, length, address, port, context) => {
    const mayBeEcho = length === RTT_MEASUREMENT_BLOCK_LENGTH && hasType(bytes, offset, FrameType.RTTM);
    if (!this.#mayReceive(address, port)) {
      this.#hasDropped = true;
    } else if (!mayBeEcho || !this.#releaseSetup(bytes, offset, context)) {
      this.#handler?.(bytes, offset, length, address, port, context);
    }
  };

  readonly #onBatch: DatagramBatchHandler = (bytes, offset, length, address, port, context, segmentLength) =>
    this.#mayReceive(address, port) &&
    this.#batchHandler?.(bytes, offset, length, address, port, context, segmentLength) === true;

  /** @returns whether the frame is the echo for a SETUP that was held. @cold */
  #releaseSetup(bytes: Uint8Array, offset: number, context: number): boolean {
    this.#rtt.buffer.bytes.set(bytes.subarray(offset, offset + RTT_MEASUREMENT_BLOCK_LENGTH));
    const nonce = this.#rtt.echoTimestampNs;
    const held = this.#setupsByNonce.get(nonce);
    if (held === undefined) {
      return false;
    }
    this.#setupsByNonce.delete(nonce);
    const { address, port } = held.source;
    if (this.#peers.isOwnNow(address, port)) {
      this.#isReleasingSetup = true;
      try {
        this.#handler?.(held.frame, 0, SETUP_BLOCK_LENGTH, address, port, context);
      } finally {
        this.#isReleasingSetup = false;
      }
    } else {
      this.#hasDropped = true;
    }
    return true;
  }
}

function hasType(bytes: Uint8Array, offset: number, type: number): boolean {
  return bytes[offset + FRAME_HEADER_TYPE_OFFSET] === type && bytes[offset + FRAME_HEADER_TYPE_OFFSET + 1] === 0;
}
