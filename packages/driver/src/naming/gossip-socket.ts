// SPDX-License-Identifier: Apache-2.0
/** The socket for exchanging names with other drivers. It runs in the native-resource agent, and never blocks. */

import {
  FRAME_HEADER_BLOCK_LENGTH,
  FRAME_PROTOCOL_VERSION,
  FrameType,
  HeaderFlyweight,
  isFrameValid,
  type ResolutionEntry,
  readResolutionEntry,
  resolutionEntryLength,
  writeResolutionEntry,
} from '@aeron/codecs/internal';
import {
  AeronError,
  AgentTerminationError,
  AtomicBuffer,
  type DatagramHandler,
  type DatagramSocket,
  type SocketAddress,
  toError,
  withFields,
} from '@aeron/core/internal';
import { type InterfaceSpec, parseInterfaceSpec } from '../channels/interface-search.ts';
import type { NameResolution } from '../channels/name-resolver.ts';
import { withSocketAdvice } from '../channels/socket-problem.ts';
import type { DriverNameResolverConfig, DriverNameResolverDependencies } from './resolver-dependencies.ts';

/** The maximum number of datagrams per poll. */
const RECEIVE_LIMIT = 16;
const MAX_DATAGRAM_LENGTH = 65_536;

/** Handles a received datagram, which is at the start of `buffer`. The buffer is reused after the call. */
type OnDatagram = (buffer: AtomicBuffer, length: number, sourceAddress: string) => void;

type SocketConfig = Pick<
  DriverNameResolverConfig,
  'resolverInterface' | 'socketSendBufferLength' | 'socketReceiveBufferLength'
>;

/** @source aeron-driver/UdpNameResolutionTransport */
export class GossipSocket {
  /** Write frames to the start of this buffer before `send`. */
  readonly sendBuffer = AtomicBuffer.allocate(MAX_DATAGRAM_LENGTH);
  readonly #receiveBuffer = AtomicBuffer.allocate(MAX_DATAGRAM_LENGTH);
  readonly #config: SocketConfig;
  readonly #dependencies: DriverNameResolverDependencies;
  readonly #handler: OnDatagram;
  readonly #interface: InterfaceSpec;
  #resolution: NameResolution | undefined;
  #socket: DatagramSocket | undefined;

  /** @throws AeronError INVALID_URI for a malformed interface. */
  constructor(config: SocketConfig, dependencies: DriverNameResolverDependencies, onDatagram: OnDatagram) {
    this.#config = config;
    this.#dependencies = dependencies;
    this.#handler = onDatagram;
    this.#interface = parseInterfaceSpec(config.resolverInterface);
  }

  /** Undefined until the socket is open. */
  get localAddress(): SocketAddress | undefined {
    return this.#socket?.state === 'open' ? this.#socket.localAddress : undefined;
  }

  /**
   * Opens the socket without blocking. Call this method repeatedly until it returns true.
   *
   * @returns whether the socket is open.
   * @throws AgentTerminationError if the socket can't be opened. Other drivers could then not find this driver, so this
   * driver must stop.
   */
  open(): boolean {
    if (this.#socket === undefined) {
      const bind = this.#resolveInterface();
      if (bind === undefined) {
        return false;
      }
      this.#socket = this.#dependencies.datagrams.open({
        bind,
        sendBufferLength: this.#config.socketSendBufferLength,
        receiveBufferLength: this.#config.socketReceiveBufferLength ?? 0,
      });
    }
    if (this.#socket.state === 'failed') {
      const { error } = this.#socket;
      const osCode = error !== undefined && 'code' in error ? error.code : undefined;
      this.#fail(withSocketAdvice(error?.message ?? 'unknown error', osCode), error);
    }
    return this.#socket.state === 'open';
  }

  /** @returns bytes received. */
  poll(): number {
    return this.#socket?.state === 'open' ? this.#socket.poll(this.#onDatagram, 0, RECEIVE_LIMIT) : 0;
  }

  /** Sends the first `length` bytes of `sendBuffer`. */
  send(length: number, target: SocketAddress): void {
    const { events } = this.#dependencies;
    if (events.isOn.FRAME_OUT) {
      events.logFrame('FRAME_OUT', target.address, target.port, this.sendBuffer, 0, length);
    }
    try {
      if (this.#socket?.send(this.sendBuffer.bytes, 0, length, target) !== length) {
        this.#dependencies.status.onShortSend();
      }
    } catch (error) {
      const endpoint = `${target.address}:${target.port}`;
      const message = withFields`failed to send name resolution frames: target=${endpoint} ${toError(error).message}`;
      this.#dependencies.onError(new AeronError('SEND_FAILED', message, { cause: error }));
    }
  }

  close(): void {
    this.#socket?.close();
  }

  readonly #onDatagram: DatagramHandler = (source, offset, length, sourceAddress, sourcePort) => {
    this.#receiveBuffer.putUint8Array(0, source, offset, length);
    const { events } = this.#dependencies;
    if (events.isOn.FRAME_IN) {
      events.logFrame('FRAME_IN', sourceAddress, sourcePort, this.#receiveBuffer, 0, length);
    }
    this.#handler(this.#receiveBuffer, length, sourceAddress);
  };

  /** Resolves the address to bind to. @returns undefined while the name lookup is pending. */
  #resolveInterface(): SocketAddress | undefined {
    if (this.#interface.kind === 'named') {
      return this.#fail('must be an address, not an interface name');
    }
    const { host, port } = this.#interface;
    this.#resolution ??= this.#dependencies.hosts.resolve(host, 'endpoint', false);
    const resolved = this.#resolution.poll();
    if (resolved === 'pending') {
      return undefined;
    }
    return resolved === undefined ? this.#fail('Unable to resolve host') : { ...resolved, port };
  }

  #fail(problem: string, cause?: unknown): never {
    throw new AgentTerminationError(
      withFields`failed to open the name resolver socket: aeron.driver.resolver.interface=${this.#config.resolverInterface}: ${problem}`,
      { cause },
    );
  }
}

// Encodes and decodes the frames that carry driver names. Validates received fields. Does no I/O.

/**
 * Writes names to one or more frames. Each frame is at the start of `buffer` when `onFrame` is called.
 *
 * @param mtuLength maximum frame length. A frame with a single name can be longer.
 */
export function writeResolutionFrames(
  entries: Iterable<ResolutionEntry>,
  mtuLength: number,
  buffer: AtomicBuffer,
  onFrame: (length: number) => void,
): void {
  let length = FRAME_HEADER_BLOCK_LENGTH;
  const flush = (): void => {
    if (length > FRAME_HEADER_BLOCK_LENGTH) {
      const header = new HeaderFlyweight().wrap(buffer, 0);
      header.frameLength = length;
      header.version = FRAME_PROTOCOL_VERSION;
      header.flags = 0;
      header.type = FrameType.RES;
      onFrame(length);
      length = FRAME_HEADER_BLOCK_LENGTH;
    }
  };
  for (const entry of entries) {
    if (length + resolutionEntryLength(entry.address.length, entry.hostName.length) > mtuLength) {
      flush();
    }
    length += writeResolutionEntry(buffer, length, entry);
  }
  flush();
}

/** Reads names up to the first malformed one. @returns their number, or -1 if the frame or a name is malformed. */
export function readResolutionFrame(
  buffer: AtomicBuffer,
  length: number,
  onEntry: (entry: ResolutionEntry) => void,
): number {
  if (!isFrameValid(buffer, 0, length) || new HeaderFlyweight().wrap(buffer, 0).type !== FrameType.RES) {
    return -1;
  }
  let count = 0;
  for (let offset = FRAME_HEADER_BLOCK_LENGTH; offset < length; count++) {
    const entry = readResolutionEntry(buffer, offset, length - offset);
    if (entry === undefined || entry.udpPort === 0 || entry.ageInMs < 0) {
      return -1;
    }
    onEntry(entry);
    offset += entry.length;
  }
  return count;
}
