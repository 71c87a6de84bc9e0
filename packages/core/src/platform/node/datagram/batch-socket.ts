// SPDX-License-Identifier: Apache-2.0
/**
 * A datagram socket that makes system calls directly. It needs no event loop. Received datagrams wait in the kernel
 * until `poll`. Sent datagrams are copied to the kernel before the call returns, so the caller can reuse its buffer.
 *
 * @hot
 * @source aeron-driver/UdpChannelTransport
 */
import * as os from 'node:os';
import {
  type DatagramBatchHandler,
  type DatagramHandler,
  type DatagramOptions,
  type DatagramSocket,
  type SocketAddress,
  UNBOUNDED_BURST,
} from '../../platform.ts';
import type { MemoryAddresses } from '../native/memory-addresses.ts';
import {
  type NativeSockets,
  PMTUDISC_DO,
  SO_RCVBUF,
  SO_SNDBUF,
  Sockaddr,
  systemCallError,
} from '../native/native-sockets.ts';
import type { SockaddrCache } from './address-caches.ts';
import type { ReceiveBatch } from './receive-batch.ts';
import { CONTENT_REGISTER, MESSAGE_LENGTH_MAX, type SendBatch, TARGET_REGISTER } from './send-batch.ts';
import type { SocketOpener } from './socket-opener.ts';
import type { SocketSelector, SocketWatch } from './socket-selector.ts';
import { isTransient } from './transient-errors.ts';

/** The dependencies shared by all sockets of a thread. */
export interface BatchDependencies {
  readonly native: NativeSockets;
  readonly opener: SocketOpener;
  readonly targets: SockaddrCache;
  readonly addresses: MemoryAddresses;
  readonly receiveBatch: ReceiveBatch;
  readonly sendBatch: SendBatch;
  readonly readiness: SocketSelector;
  /**
   * The maximum datagram length for UDP segmentation offload, in which the kernel splits one buffer into several
   * datagrams. 0 if the kernel does not support that.
   */
  readonly segmentLengthMax: number;
  readonly isCoalescing: boolean;
}

/** Maximum number of datagrams per call of `sendBatch`. */
const MAX_BATCH_SIZE = 64;
/**
 * The maximum number of bytes to send in one burst if the kernel does not coalesce datagrams. A larger burst could
 * overflow the receive buffer, even within the receiver window.
 *
 * A datagram takes more buffer space than its length: 2,304 bytes for a datagram of 1,408 bytes, and 16,640 bytes for 8
 * KiB. The kernel also delays the release of a quarter of that space. So a buffer of 128 KiB, which Linux doubles, may
 * hold as few as 85 datagrams of 1,408 bytes.
 */
export const MAX_BURST_LENGTH = 64 * 1024;

/** The error codes of a send if the kernel, the network path or the device does not support segmentation offload. */
const { EINVAL, EIO, EMSGSIZE, EOPNOTSUPP, ENOPROTOOPT } = os.constants.errno;
const SEGMENTATION_ERRORS: ReadonlySet<number> = new Set([EINVAL, EIO, EMSGSIZE, EOPNOTSUPP, ENOPROTOOPT]);

export class BatchSocket implements DatagramSocket {
  state: DatagramSocket['state'];
  error: Error | undefined;
  localAddress: SocketAddress | undefined;
  readonly isReconnecting = false; // `reconnect` completes before it returns
  reconnectError: Error | undefined;
  receiveBufferLength: number;
  sendBufferLength: number;
  // Always 0: only the kernel drops datagrams of this socket, and this count excludes the kernel's drops.
  readonly droppedCount = 0;
  readonly maxBatchSize = MAX_BATCH_SIZE;
  readonly #dependencies: BatchDependencies;
  readonly #options: DatagramOptions;
  #descriptor: number;
  /** Where `reconnect` has connected the socket. */
  #peer: SocketAddress | undefined = undefined;
  #isConnected: boolean;
  #watch: SocketWatch | undefined;
  /** Whether the last poll reached its limit, so that more datagrams may be waiting. */
  #hasBacklog = false;
  #segmentLengthMax: number;
  #isFragmentationForbidden = false;
  /** The mode that the socket is not in. The one that it starts with depends on `net.ipv4.ip_no_pmtu_disc`. */
  #otherMtuDiscoveryMode = PMTUDISC_DO;

  constructor(options: DatagramOptions, dependencies: BatchDependencies) {
    this.state = 'failed';
    this.error = undefined;
    this.localAddress = undefined;
    this.reconnectError = undefined;
    this.receiveBufferLength = 0;
    this.sendBufferLength = 0;
    this.#dependencies = dependencies;
    this.#options = options;
    this.#descriptor = -1;
    this.#isConnected = options.connect !== undefined;
    this.#watch = undefined;
    this.#segmentLengthMax = dependencies.segmentLengthMax;
    this.#open(options);
  }

  get burstLength(): number {
    const { segmentLengthMax } = this.#dependencies;
    return segmentLengthMax > 0 && this.#segmentLengthMax === segmentLengthMax ? UNBOUNDED_BURST : MAX_BURST_LENGTH;
  }

  poll(handler: DatagramHandler, context: number, limit: number, onBatch?: DatagramBatchHandler): number {
    if (this.state !== 'open') {
      return 0;
    }
    const { readiness, receiveBatch } = this.#dependencies;
    this.#watch ??= readiness.add(this.#descriptor, this.#options.onReadable);
    if (!this.#hasBacklog && readiness.isEmpty(this.#watch)) {
      return 0;
    }
    const count = receiveBatch.receive(this.#descriptor, limit);
    this.#hasBacklog = count >= limit;
    return count > 0 ? receiveBatch.deliver(count, handler, context, onBatch) : this.#onNothingReceived(count);
  }

  send(source: Uint8Array, offset: number, length: number, target?: SocketAddress): number {
    if (this.state !== 'open') {
      return 0;
    }
    const { native, sendBatch } = this.#dependencies;
    this.#prepareSend(source, offset, length, target);
    return sendBatch.sendOne(this.#descriptor, length) ? length : this.#onSendError(native.errno(), length);
  }

  sendBatch(source: Uint8Array, offset: number, lengths: Int32Array, count: number, target?: SocketAddress): number {
    if (this.state !== 'open') {
      return 0;
    }
    const { native, sendBatch } = this.#dependencies;
    this.#prepareSend(source, offset, totalLength(lengths, count), target);
    let sentCount = 0;
    while (sentCount < count) {
      const sent = sendBatch.send(this.#descriptor, lengths, sentCount, count, this.#segmentLengthMax);
      sentCount += sent;
      if (sent === 0 && !this.#shouldRetryBatch(native.errno(), lengths[sentCount] as number, sentCount > 0)) {
        break;
      }
    }
    return sentCount;
  }

  /** @cold */
  maxLengthTo(target: SocketAddress): number {
    const { opener, segmentLengthMax } = this.#dependencies;
    if (this.#segmentLengthMax > 0) {
      this.#segmentLengthMax = segmentLengthMax; // the route that lowered it may have changed
    }
    const length = this.state === 'open' ? opener.maxLengthTo(this.#options.bind, target) : 0;
    return Math.min(length, MESSAGE_LENGTH_MAX);
  }

  setDontFragment(isForbidden: boolean): void {
    if (isForbidden !== this.#isFragmentationForbidden && this.state === 'open') {
      const mode = this.#otherMtuDiscoveryMode;
      this.#otherMtuDiscoveryMode = this.#dependencies.opener.swapMtuDiscoveryMode(
        this.#descriptor,
        this.#options.bind,
        mode,
      );
      this.#isFragmentationForbidden = isForbidden;
    }
  }

  /** @cold */
  reconnect(target: SocketAddress): void {
    if (this.state !== 'open') {
      return;
    }
    try {
      this.#dependencies.opener.connect(this.#descriptor, target);
      this.#isConnected = true;
      this.#peer = target;
      this.reconnectError = undefined;
    } catch (error) {
      this.reconnectError = error as Error;
    }
  }

  /** @cold */
  reroute(): void {
    const { opener } = this.#dependencies;
    const peer = this.#peer ?? this.#options.connect;
    // Without a route, the socket stays connected, so that it still accepts only its peer.
    if (peer !== undefined && this.localAddress !== undefined && this.maxLengthTo(peer) > 0) {
      try {
        this.#isConnected = false;
        opener.disconnect(this.#descriptor, { ...this.#options.bind, port: this.localAddress.port });
      } catch {
        // Another socket took the port meanwhile. The connect chooses a new one, which receivers follow.
      }
      this.reconnect(peer);
    }
  }

  /** @cold */
  rejoin(): boolean {
    return this.state === 'open' && this.#dependencies.opener.rejoin(this.#descriptor, this.#options);
  }

  close(): void {
    if (this.#descriptor >= 0) {
      this.#dependencies.native.close(this.#descriptor);
      this.#dependencies.readiness.unwatch(this.#descriptor);
      this.#descriptor = -1;
    }
    this.state = 'closed';
  }

  /** @cold */
  #open(options: DatagramOptions): void {
    const { opener, isCoalescing } = this.#dependencies;
    try {
      this.#descriptor = opener.open(options, isCoalescing && (options.isBulkReceiver ?? false));
      this.localAddress = opener.localAddress(this.#descriptor);
      this.receiveBufferLength = opener.bufferLength(this.#descriptor, SO_RCVBUF);
      this.sendBufferLength = opener.bufferLength(this.#descriptor, SO_SNDBUF);
      this.state = 'open';
    } catch (error) {
      this.close();
      this.state = 'failed';
      this.error = error as Error;
    }
  }

  /** Prepares a send: stores pointers to the payload and to the target address in `sendBatch.registers`. */
  #prepareSend(source: Uint8Array, offset: number, length: number, target: SocketAddress | undefined): void {
    const { addresses, targets, sendBatch } = this.#dependencies;
    addresses.storeAddressOf(source, offset, length, sendBatch.registers, CONTENT_REGISTER);
    if (this.#isConnected) {
      sendBatch.sockaddrLength = 0;
    } else if (target === undefined) {
      throwNoTarget();
    } else {
      targets.putAddressPointer(target, sendBatch.registers, TARGET_REGISTER);
      sendBatch.sockaddrLength = target.family === 'IPv6' ? Sockaddr.IPV6_LENGTH : Sockaddr.IPV4_LENGTH;
    }
  }

  #onNothingReceived(count: number): number {
    const errno = count < 0 ? this.#dependencies.native.errno() : 0;
    if (errno !== 0 && !isTransient(errno) && !isRouteTooSmall(errno, 0)) {
      throwSystemCallError('recvmmsg', errno, 0);
    }
    return 0;
  }

  /** Handles a failed send of one datagram: returns 0 for a transient error, and throws any other error. */
  #onSendError(errno: number, length: number): number {
    if (!isTransient(errno) && !isRouteTooSmall(errno, length)) {
      throwSystemCallError('send', errno, length);
    }
    return 0;
  }

  /**
   * Handles a failed batch send. The error applies to the first unsent datagram.
   *
   * @param isPartial whether some datagrams were already sent. The error is then left for the next call to report.
   * @returns whether to retry with fewer datagrams at a time.
   * @cold
   */
  #shouldRetryBatch(errno: number, length: number, isPartial: boolean): boolean {
    if (this.#dependencies.sendBatch.unsentCount > 1 && SEGMENTATION_ERRORS.has(errno)) {
      // The kernel could not split the message: the path does not support packets of this length, or the device can't
      // compute their checksums. Both causes persist, so this socket lowers its maximum segment length.
      this.#segmentLengthMax = errno === EINVAL || errno === EMSGSIZE ? length - 1 : 0;
      return true;
    }
    if (!isPartial) {
      this.#onSendError(errno, length);
    }
    return false;
  }
}

/**
 * Whether an error only says that the route's MTU is too small for a valid datagram. If a router reports that, the next
 * call on a connected socket fails, whatever it sends or receives.
 */
function isRouteTooSmall(errno: number, length: number): boolean {
  return errno === EMSGSIZE && length <= MESSAGE_LENGTH_MAX;
}

function totalLength(lengths: Int32Array, count: number): number {
  let total = 0;
  for (let i = 0; i < count; i++) {
    total += lengths[i] as number;
  }
  return total;
}

function throwNoTarget(): never {
  throw new Error('an unconnected socket requires a target address');
}

function throwSystemCallError(call: string, errno: number, length: number): never {
  throw systemCallError(call, errno, `length=${length}`);
}
