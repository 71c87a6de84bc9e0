// SPDX-License-Identifier: Apache-2.0
/** A datagram socket of a simulated process. Like a real one, it is bound some time after it was opened. */
import { isLoopback, Queue } from '@aeron/base/internal';
import type {
  DatagramBatchHandler,
  DatagramHandler,
  DatagramOptions,
  DatagramSocket,
  SocketAddress,
} from '../platform.ts';
import { sendEach } from '../send-each.ts';
import { pooledCopy } from './memory.ts';
import { isMulticast, isWildcard } from './network-model.ts';
import type { SimulatedHost } from './simulated-host.ts';
import { systemError } from './system-error.ts';

/**
 * The buffer in which all sockets deliver datagrams. As with real sockets, the next datagram overwrites the buffer.
 * Reusing one buffer also matters because the driver keeps a wrapper for each buffer that it has seen.
 */
const receiveBuffer = new Uint8Array(64 * 1024);

interface ReceivedDatagram {
  readonly content: Uint8Array;
  readonly sourceAddress: string;
  readonly sourcePort: number;
}

/** The default and the maximum length of a socket buffer, in bytes. */
export interface BufferBounds {
  readonly defaultLength: number;
  readonly lengthMax: number;
}

/** The part of the network that a socket uses. */
interface SocketNetwork {
  readonly maxBatchSize: number;
  readonly burstLength: number;
  readonly datagramLengthMax: number;
  readonly routeLengthMax: number;
  readonly sockets: { bind(socket: SimulatedSocket): number | undefined; unbind(socket: SimulatedSocket): void };
  send(socket: SimulatedSocket, content: Uint8Array, target: SocketAddress): number;
}

/** A simulated socket. The world binds it, the network delivers datagrams to it, and its process polls it. */
export class SimulatedSocket implements DatagramSocket {
  readonly host: SimulatedHost;
  readonly options: DatagramOptions;
  readonly receiveBufferLength: number;
  readonly sendBufferLength: number;
  // Always 0. A datagram that finds the receive buffer full counts as dropped by the kernel, not by this socket.
  readonly droppedCount = 0;
  state: DatagramSocket['state'] = 'opening';
  error: Error | undefined = undefined;
  localAddress: SocketAddress | undefined = undefined;
  readonly isReconnecting = false; // `reconnect` completes before it returns
  reconnectError: Error | undefined = undefined;
  /** The address that the socket is connected to, if any. */
  peer: SocketAddress | undefined = undefined;
  readonly #network: SocketNetwork;
  readonly #receiveQueue = new Queue<ReceivedDatagram>();
  #receiveQueueBytes = 0;
  #hasPendingRefusal = false;
  #isFragmentationForbidden = false;
  #release: () => void = () => {};

  get maxBatchSize(): number {
    return this.#network.maxBatchSize;
  }

  get burstLength(): number {
    return this.#network.burstLength;
  }

  constructor(network: SocketNetwork, host: SimulatedHost, options: DatagramOptions, bounds: BufferBounds) {
    this.#network = network;
    this.host = host;
    this.options = options;
    this.receiveBufferLength = bufferLength(options.receiveBufferLength, bounds);
    this.sendBufferLength = bufferLength(options.sendBufferLength, bounds);
  }

  get boundPort(): number {
    return this.localAddress?.port ?? 0;
  }

  get isOnWildcard(): boolean {
    return isWildcard(this.options.bind.address);
  }

  /** Binds the socket. Called by the world after the opening delay. */
  open(release: () => void): void {
    if (this.state !== 'opening') {
      return;
    }
    this.#release = release;
    const { bind, multicast } = this.options;
    const problem =
      this.#addressProblem(bind.address) ??
      (multicast === undefined ? undefined : this.#addressProblem(multicast.interfaceAddress));
    const port = problem === undefined ? this.#network.sockets.bind(this) : undefined;
    if (port === undefined) {
      this.error = systemError(problem ?? 'EADDRINUSE', 'bind', `${bind.address}:${bind.port}`);
      this.state = 'failed';
      return;
    }
    this.localAddress = { ...bind, port };
    this.peer ??= this.options.connect;
    this.state = 'open';
  }

  poll(handler: DatagramHandler, context: number, limit: number, onBatch?: DatagramBatchHandler): number {
    let bytesReceived = 0;
    // The queue is checked again in each iteration. The queue can grow during the poll, because a simulated attacker
    // responds immediately.
    for (let count = 0; count < limit && this.#receiveQueue.length > 0 && this.state === 'open'; count++) {
      const batchLength =
        onBatch !== undefined && this.maxBatchSize > 1 && this.options.isBulkReceiver
          ? this.#offerBatch(onBatch, context)
          : 0;
      if (batchLength > 0) {
        bytesReceived += batchLength;
        continue;
      }
      const { content, sourceAddress, sourcePort } = this.#receiveQueue.shift() as ReceivedDatagram;
      this.#receiveQueueBytes -= content.length;
      bytesReceived += content.length;
      receiveBuffer.set(content);
      handler(receiveBuffer, 0, content.length, sourceAddress, sourcePort, context);
    }
    return bytesReceived;
  }

  send(source: Uint8Array, offset: number, length: number, target?: SocketAddress): number {
    if (length > this.#network.datagramLengthMax) {
      throw systemError('EMSGSIZE', 'send', `length=${length}`);
    }
    if (this.state !== 'open' || this.#hasPendingRefusal) {
      this.#hasPendingRefusal = false;
      return 0;
    }
    const to = this.peer ?? target;
    if (to === undefined) {
      throw new Error('an unconnected socket requires a target address');
    }
    if (this.#isFragmentationForbidden && length > this.maxLengthTo(to)) {
      return 0;
    }
    return this.#network.send(this, pooledCopy(source, offset, length), to) === length ? length : 0;
  }

  sendBatch(source: Uint8Array, offset: number, lengths: Int32Array, count: number, target?: SocketAddress): number {
    return sendEach(this, source, offset, lengths, count, target);
  }

  maxLengthTo({ address }: SocketAddress): number {
    const { datagramLengthMax, routeLengthMax } = this.#network;
    const isLocal = isLoopback(address) || this.host.addresses.includes(address);
    return isLocal ? datagramLengthMax : Math.min(routeLengthMax, datagramLengthMax);
  }

  setDontFragment(isForbidden: boolean): void {
    this.#isFragmentationForbidden = isForbidden;
  }

  reconnect(target: SocketAddress): void {
    if (isLoopback(this.options.bind.address) && !isLoopback(target.address)) {
      this.reconnectError = systemError('EINVAL', 'connect', `${target.address}:${target.port}`);
      return;
    }
    this.reconnectError = undefined;
    this.peer = target;
    this.#hasPendingRefusal = false;
  }

  close(): void {
    if (this.state === 'open') {
      this.#network.sockets.unbind(this);
    }
    this.state = 'closed';
    this.#receiveQueue.clear();
    this.#receiveQueueBytes = 0;
    this.#release();
  }

  /** Adds an arriving datagram to the receive buffer. @returns false if the buffer is full. */
  accept(content: Uint8Array, sourceAddress: string, sourcePort: number): boolean {
    if (this.#receiveQueueBytes + content.length > this.receiveBufferLength) {
      return false;
    }
    this.host.receivedCount++;
    this.#receiveQueue.push({ content, sourceAddress, sourcePort });
    this.#receiveQueueBytes += content.length;
    if (this.#receiveQueue.length === 1) {
      this.options.onReadable?.();
    }
    return true;
  }

  /** Called when a sent datagram finds no socket at its target. Only a connected socket notices, at its next send. */
  onRejected(address: string, port: number): void {
    this.#hasPendingRefusal ||= this.peer?.address === address && this.peer.port === port;
  }

  /**
   * Coalesces waiting datagrams from one source, as the kernel does, and offers them to `onBatch`. This happens only if
   * the network's `maxBatchSize` is above 1.
   *
   * @returns the bytes that the handler consumed.
   */
  #offerBatch(onBatch: DatagramBatchHandler, context: number): number {
    const { content: first, sourceAddress, sourcePort } = this.#receiveQueue.at(0) as ReceivedDatagram;
    let count = 0;
    let length = 0;
    for (let i = 0; i < Math.min(this.#receiveQueue.length, this.maxBatchSize); i++) {
      const { content, ...source } = this.#receiveQueue.at(i) as ReceivedDatagram;
      const isSameSource = source.sourceAddress === sourceAddress && source.sourcePort === sourcePort;
      const fits =
        content.length > 0 && content.length <= first.length && length + content.length <= receiveBuffer.length;
      if (!(isSameSource && fits && length === count * first.length)) {
        break;
      }
      receiveBuffer.set(content, length);
      length += content.length;
      count++;
    }
    if (count < 2 || !onBatch(receiveBuffer, 0, length, sourceAddress, sourcePort, context, first.length)) {
      return 0;
    }
    this.#receiveQueue.take(count);
    this.#receiveQueueBytes -= length;
    return length;
  }

  #addressProblem(address: string): string | undefined {
    const isBindable =
      isWildcard(address) || isLoopback(address) || isMulticast(address) || this.host.addresses.includes(address);
    return isBindable ? undefined : 'EADDRNOTAVAIL';
  }
}

function bufferLength(requested: number | undefined, bounds: BufferBounds): number {
  return requested === undefined || requested === 0 ? bounds.defaultLength : Math.min(requested, bounds.lengthMax);
}
