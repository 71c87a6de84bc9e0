// SPDX-License-Identifier: Apache-2.0
/**
 * A datagram socket over node:dgram, the portable transport. Datagrams arrive as events on the event loop of this
 * thread, and wait in a bounded ring for `poll`. The socket does not keep the process alive.
 */

import { createSocket, type Socket } from 'node:dgram';
import { SocketAddress as NetAddress } from 'node:net';
import { isLoopback } from '@aeron/base/internal';
import {
  type DatagramHandler,
  type DatagramOptions,
  type DatagramSocket,
  type SocketAddress,
  UNBOUNDED_BURST,
} from '../../platform.ts';
import { sendEach } from '../../send-each.ts';
import { DatagramRing } from './datagram-ring.ts';
import { hasLocalAddress, requireInterface } from './interfaces.ts';
import { rejoinGroup } from './rejoin-group.ts';
import { TRANSIENT_CODES } from './transient-errors.ts';

/** Limits for the memory of one socket. */
export interface DgramLimits {
  /** The maximum number of received bytes that wait for `poll`. */
  readonly receiveRingLength: number;
  /** Maximum number of datagrams buffered for `poll`, a power of two. */
  readonly receiveCountMax: number;
  /** Maximum number of in-flight sends. */
  readonly sendCountMax: number;
}

// How many times to retry binding a free port. Another process can take the port before this socket is bound to it.
const MAX_BIND_ATTEMPTS = 4;
const PAYLOAD_LENGTH_MAX = { IPv4: 65507, IPv6: 65527 } as const;

/**
 * Whether to call `connect` on UDP sockets. On Windows, a connected socket gets an error whenever its peer is not
 * listening yet, and Node stops reading a socket permanently after most errors. So on Windows, this class passes the
 * target to each send, and filters out datagrams from other senders itself.
 */
const CAN_CONNECT = process.platform !== 'win32';

type LookupCallback = (error: Error | null, address: string, family: number) => void;

/**
 * A socket over node:dgram. See `DatagramSocket` for its states.
 *
 * @source aeron-driver/UdpChannelTransport
 */
export class DgramSocket implements DatagramSocket {
  state: DatagramSocket['state'] = 'opening';
  error: Error | undefined = undefined;
  localAddress: SocketAddress | undefined = undefined;
  isReconnecting = false;
  reconnectError: Error | undefined = undefined;
  receiveBufferLength = 0;
  sendBufferLength = 0;
  droppedCount = 0;
  readonly maxBatchSize = 1;
  // no limit, because dgram queues the datagrams and sends them after the duty cycle
  readonly burstLength = UNBOUNDED_BURST;
  readonly #socket: Socket;
  readonly #options: DatagramOptions;
  readonly #ring: DatagramRing;
  readonly #pool: SendPool;
  readonly #payloadLengthMax: number;
  #target: SocketAddress | undefined;
  #isConnected = false;
  /**
   * On platforms that don't call `connect`, the only sender whose datagrams are accepted. The address is normalised to
   * the form in which dgram reports senders.
   */
  #acceptedSender: SocketAddress | undefined = undefined;
  #asyncError: Error | undefined = undefined;
  #hasTransientError = false;
  #onBindFailed: (() => void) | undefined = undefined;

  constructor(options: DatagramOptions, limits: DgramLimits) {
    const isIPv6 = options.bind.family === 'IPv6';
    this.#options = options;
    this.#target = options.connect;
    this.#ring = new DatagramRing(limits.receiveRingLength, limits.receiveCountMax);
    this.#pool = new SendPool(limits.sendCountMax, (error) => this.#onAsyncError(error));
    this.#payloadLengthMax = PAYLOAD_LENGTH_MAX[options.bind.family];
    this.#socket = createSocket({
      type: isIPv6 ? 'udp6' : 'udp4',
      reuseAddr: options.reuseAddress ?? false,
      // Skip DNS: addresses are already numeric, and the default lookup would use the thread pool for each address.
      lookup: (host: string, _options: unknown, callback: LookupCallback) => callback(null, host, isIPv6 ? 6 : 4),
    });
    this.#open();
  }

  poll(handler: DatagramHandler, context: number, limit: number): number {
    return this.#ring.poll(handler, context, limit);
  }

  send(source: Uint8Array, offset: number, length: number, target?: SocketAddress): number {
    if (this.#asyncError !== undefined) {
      const error = this.#asyncError;
      this.#asyncError = undefined;
      throw error;
    }
    if (length > this.#payloadLengthMax) {
      throw tooLongError(length, this.#payloadLengthMax);
    }
    const isDisconnected = this.#target !== undefined && !this.#isConnected;
    if (this.state !== 'open' || isDisconnected || this.#hasTransientError) {
      this.#hasTransientError = false;
      return 0;
    }
    const slot = this.#pool.take(source, offset, length);
    if (slot === undefined) {
      return 0;
    }
    try {
      this.#sendSlot(slot.content, slot.completion, target);
    } catch (error) {
      this.#pool.releaseSlot(slot);
      throw error;
    }
    return length;
  }

  sendBatch(source: Uint8Array, offset: number, lengths: Int32Array, count: number, target?: SocketAddress): number {
    return sendEach(this, source, offset, lengths, count, target);
  }

  reconnect(target: SocketAddress): void {
    this.#target = target;
    if (this.state === 'open' && !this.isReconnecting) {
      this.isReconnecting = true;
      this.#connect();
    }
  }

  /** A reconnect changes the port here, so it waits until the source address is gone. */
  reroute(): void {
    if (this.#target !== undefined && this.state === 'open' && !this.isReconnecting && CAN_CONNECT) {
      const source = this.#isConnected ? this.#socket.address().address.split('%')[0] : undefined;
      if (source === undefined || !(isLoopback(source) || hasLocalAddress(source))) {
        this.reconnect(this.#target);
      }
    }
  }

  rejoin(): boolean {
    const { multicast, bind } = this.#options;
    if (multicast === undefined || this.state !== 'open') {
      return false;
    }
    const socket = this.#socket;
    const address = bind.family === 'IPv4' ? multicast.interfaceAddress : scopedInterface(multicast);
    const group = multicast.group?.address;
    return rejoinGroup({
      select: () => {
        requireInterface(bind.family === 'IPv6' ? multicast.interfaceName : undefined);
        socket.setMulticastInterface(address);
      },
      join: group === undefined ? undefined : () => socket.addMembership(group, address),
      leave: () => socket.dropMembership(group as string, address),
    });
  }

  close(): void {
    if (this.state !== 'closed') {
      const isSocketOpen = this.state !== 'failed';
      this.state = 'closed';
      if (isSocketOpen) {
        this.#socket.close();
      }
    }
  }

  #sendSlot(content: Uint8Array, completion: SendCallback, target: SocketAddress | undefined): void {
    if (this.#acceptedSender !== undefined) {
      this.#socket.send(content, this.#acceptedSender.port, this.#acceptedSender.address, completion);
    } else if (this.#isConnected) {
      this.#socket.send(content, completion);
    } else if (target === undefined) {
      throw new Error('an unconnected socket requires a target address');
    } else {
      this.#socket.send(content, target.port, target.address, completion);
    }
  }

  #open(): void {
    const socket = this.#socket;
    socket.on('error', (error) => this.#onError(error));
    socket.on('message', (datagram, source) => this.#onDatagram(datagram, source.address, source.port));
    socket.once('listening', () => this.#onListening());
    socket.unref();
    if (this.#target !== undefined && this.#options.bind.port === 0) {
      this.#bindFreePort(MAX_BIND_ATTEMPTS);
    } else {
      this.#bind(this.#options.bind.port);
    }
  }

  /**
   * Finds a free port, and binds the socket to it by number. Binding to port 0 is not enough: on Linux, a socket whose
   * port was chosen by the system gets another port when it is reconnected.
   */
  #bindFreePort(attemptsLeft: number): void {
    this.#onBindFailed = attemptsLeft > 0 ? () => this.#bindFreePort(attemptsLeft - 1) : undefined;
    findFreePort(this.#options.bind, (error, port) => {
      if (this.state === 'opening') {
        error === undefined ? this.#bind(port) : this.#fail(error);
      }
    });
  }

  #bind(port: number): void {
    try {
      this.#socket.bind({ port, address: bindAddress(this.#options), exclusive: true });
    } catch (error) {
      this.#fail(error as Error);
    }
  }

  #onListening(): void {
    if (this.state !== 'opening') {
      return;
    }
    try {
      this.#applyOptions();
      if (this.#target === undefined) {
        this.#finishOpening();
      } else {
        this.#connect();
      }
    } catch (error) {
      this.#fail(error as Error);
    }
  }

  #applyOptions(): void {
    const socket = this.#socket;
    const { receiveBufferLength = 0, sendBufferLength = 0, multicast, bind, tos } = this.#options;
    if (tos !== undefined) {
      throw Object.assign(new Error(`the dgram transport cannot set the type of service: so-tos=${tos}`), {
        code: 'ENOTSUP',
      });
    }
    if (receiveBufferLength > 0) {
      socket.setRecvBufferSize(receiveBufferLength);
    }
    if (sendBufferLength > 0) {
      socket.setSendBufferSize(sendBufferLength);
    }
    this.receiveBufferLength = socket.getRecvBufferSize();
    this.sendBufferLength = socket.getSendBufferSize();
    if (multicast !== undefined) {
      const interfaceAddress = bind.family === 'IPv4' ? multicast.interfaceAddress : scopedInterface(multicast);
      socket.setMulticastInterface(interfaceAddress);
      if (multicast.ttl !== undefined) {
        socket.setMulticastTTL(multicast.ttl);
      }
      if (multicast.loopback !== undefined) {
        socket.setMulticastLoopback(multicast.loopback);
      }
      if (multicast.group !== undefined) {
        socket.addMembership(multicast.group.address, interfaceAddress);
      }
    }
  }

  /** Connects to the latest target. If the target changes in the meantime, connects again afterwards. */
  #connect(): void {
    const target = this.#target;
    if (target === undefined) {
      return;
    }
    if (!CAN_CONNECT) {
      this.#acceptedSender = normalizeAddress(target);
      this.#onConnected(target, undefined);
      return;
    }
    if (this.#isConnected) {
      this.#isConnected = false;
      this.#socket.disconnect();
    }
    this.#socket.connect(target.port, target.address, (error?: Error | null) =>
      this.#onConnected(target, error ?? undefined),
    );
  }

  #onConnected(target: SocketAddress, error: Error | undefined): void {
    if (this.state === 'closed') {
      return;
    }
    this.#isConnected = error === undefined;
    if (this.state === 'opening') {
      error === undefined ? this.#finishOpening() : this.#fail(error);
    } else if (this.#target !== target) {
      this.#connect();
    } else {
      this.isReconnecting = false;
      this.reconnectError = error;
    }
  }

  #finishOpening(): void {
    const { bind } = this.#options;
    const { address, port } = this.#socket.address();
    const isBoundAsRequested = bindAddress(this.#options) === bind.address;
    this.localAddress = { family: bind.family, address: isBoundAsRequested ? address : bind.address, port };
    this.state = 'open';
  }

  #onError(error: Error & { code?: unknown }): void {
    if (this.state !== 'opening') {
      this.#onAsyncError(error);
    } else if (error.code === 'EADDRINUSE' && this.#onBindFailed !== undefined) {
      this.#onBindFailed();
    } else {
      this.#fail(error);
    }
  }

  #fail(error: Error): void {
    this.error = error;
    this.state = 'failed';
    try {
      this.#socket.close();
    } catch {
      // dgram has closed the socket already
    }
  }

  #onDatagram(datagram: Uint8Array, address: string, port: number): void {
    if (
      this.#acceptedSender !== undefined &&
      (port !== this.#acceptedSender.port || address !== this.#acceptedSender.address)
    ) {
      return;
    }
    const wasEmpty = this.#ring.count === 0;
    if (!this.#ring.push(datagram, address, port)) {
      this.droppedCount++;
    } else if (wasEmpty) {
      this.#options.onReadable?.();
    }
  }

  #onAsyncError(error: Error & { code?: unknown }): void {
    if (TRANSIENT_CODES.has(String(error.code))) {
      this.#hasTransientError = true;
    } else {
      this.#asyncError = error;
    }
  }
}

/**
 * Returns the address to bind to. On Linux, a socket on the wildcard address receives the datagrams of all groups that
 * any socket of the machine has joined, unless IP_MULTICAST_ALL is disabled. dgram can't disable that option. A socket
 * that is bound to the group address receives only that group's datagrams, and still sends from the address of its
 * interface.
 */
function bindAddress({ bind, multicast }: DatagramOptions): string {
  const isWildcard = (bind.address === '0.0.0.0' || bind.address === '::') && process.platform === 'linux';
  if (!isWildcard || multicast?.group === undefined) {
    return bind.address;
  }
  if (bind.family === 'IPv4') {
    return multicast.group.address;
  }
  // Append the interface as a scope. Without a scope, Linux refuses to bind to an interface-local or link-local group.
  const scope = scopedInterface(multicast).split('%')[1];
  return scope === undefined ? bind.address : `${multicast.group.address.split('%')[0]}%${scope}`;
}

/** Normalises an address to the form in which dgram reports senders. An IPv6 address can be written in several ways. */
function normalizeAddress(target: SocketAddress): SocketAddress {
  if (target.family === 'IPv4') {
    return target;
  }
  const [address, ...scope] = target.address.split('%');
  return { ...target, address: [new NetAddress({ address, family: 'ipv6' }).address, ...scope].join('%') };
}

function scopedInterface(multicast: { readonly interfaceAddress: string; readonly interfaceName?: string }): string {
  if (multicast.interfaceName !== undefined) {
    return `::%${multicast.interfaceName}`;
  }
  const scope = multicast.interfaceAddress.split('%')[1];
  return scope === undefined ? multicast.interfaceAddress : `::%${scope}`;
}

function tooLongError(length: number, lengthMax: number): Error {
  const error = new Error(`EMSGSIZE: datagram is too large: length=${length} lengthMax=${lengthMax}`);
  return Object.assign(error, { code: 'EMSGSIZE' });
}

/** Finds a free port. Calls `callback` once, with either the port or the bind error. */
function findFreePort(bind: SocketAddress, callback: (error: Error | undefined, port: number) => void): void {
  const socket = createSocket(bind.family === 'IPv6' ? 'udp6' : 'udp4');
  socket.once('error', (error) => {
    socket.close();
    callback(error, 0);
  });
  socket.bind({ port: 0, address: bind.address, exclusive: true }, () => {
    const { port } = socket.address();
    socket.close(() => callback(undefined, port));
  });
}

// The minimum size of a send slot. dgram reads a datagram one tick after `send`, when the caller may have reused or
// unmapped the source memory. So each datagram is copied into a slot, which stays in use until the send completes. The
// number of slots limits the in-flight sends.

const SLOT_LENGTH_MIN = 2048;

/** The callback that dgram calls when a send completes, with an error or null. */
export type SendCallback = (error: Error | null) => void;

/** Up to `countMax` reusable slots for outgoing datagrams. Each grows to fit the largest datagram it has held. */
class SendPool {
  readonly #freeSlots: SendSlot[] = [];
  #createdCount = 0;
  readonly #countMax: number;
  readonly #onError: (error: Error) => void;

  constructor(countMax: number, onError: (error: Error) => void) {
    this.#countMax = countMax;
    this.#onError = onError;
  }

  /** Copies the datagram into a free slot. @returns undefined if no slot is free. */
  take(source: Uint8Array, offset: number, length: number): SendSlot | undefined {
    let slot = this.#freeSlots.pop();
    if (slot === undefined) {
      if (this.#createdCount >= this.#countMax) {
        return undefined;
      }
      this.#createdCount++;
      slot = new SendSlot((finished, error) => {
        this.#freeSlots.push(finished);
        if (error !== null) {
          this.#onError(error);
        }
      });
    }
    slot.fill(source, offset, length);
    return slot;
  }

  /** Releases a slot after dgram has rejected its datagram. */
  releaseSlot(slot: SendSlot): void {
    this.#freeSlots.push(slot);
  }
}

/** A buffer for one in-flight datagram. */
class SendSlot {
  readonly completion: SendCallback;
  content: Uint8Array = new Uint8Array(0);
  #memory = new ArrayBuffer(0);

  constructor(onFinished: (slot: SendSlot, error: Error | null) => void) {
    this.completion = (error) => onFinished(this, error);
  }

  fill(source: Uint8Array, offset: number, length: number): void {
    if (this.#memory.byteLength < length) {
      this.#memory = new ArrayBuffer(Math.max(SLOT_LENGTH_MIN, 2 ** Math.ceil(Math.log2(length))));
    }
    if (this.content.length !== length || this.content.buffer !== this.#memory) {
      this.content = new Uint8Array(this.#memory, 0, length);
    }
    this.content.set(offset === 0 && length === source.length ? source : source.subarray(offset, offset + length));
  }
}
