// SPDX-License-Identifier: Apache-2.0
/**
 * The connections of an image. A connection is a transport (socket) that carries the image's stream, plus the address
 * to which feedback is sent. An ordinary channel has one connection. A multi-destination subscription has one for each
 * destination that has carried the stream. Runs in the receiver.
 *
 * @hot
 */
import type { Identity } from '@aeron/codecs/internal';
import type { CycleTime, SocketAddress } from '@aeron/core/internal';

/** The timestamp of an event that has never happened. It is earlier than any real time. */
const NEVER_NS = -Number.MAX_SAFE_INTEGER;

/** How long frames must arrive only from a new sender address before the image switches to that address. */
const ADDRESS_CHANGE_DELAY_NS = 1_000_000_000;

/** The transports of an endpoint, by index. */
export interface TransportSlots {
  /** Highest index in use, plus one. */
  readonly transportCount: number;
  hasTransport(transportIndex: number): boolean;
}

/** @source aeron-driver/ImageConnection */
export class ImageConnection {
  /** Destination of status messages and NAKs. */
  controlAddress: SocketAddress;
  /** The sender's possible new address: the stream's frames come from there, while the control address is silent. */
  candidateAddress: SocketAddress | undefined;
  /** When `candidateAddress` was set. */
  candidateSinceNs: number;
  lastActivityNs = 0;
  lastFrameNs = NEVER_NS;
  /** End position of the stream, as received on this transport. */
  eosPosition: number;
  isEos: boolean;
  /** The identity of the peer that first sent the stream on this transport. */
  identity: Identity | undefined = undefined;

  constructor(controlAddress: SocketAddress, nowNs: number) {
    this.controlAddress = controlAddress;
    this.candidateAddress = undefined;
    this.candidateSinceNs = 0;
    this.lastActivityNs = nowNs;
    this.eosPosition = 0;
    this.isEos = false;
  }

  isAt(address: string, port: number): boolean {
    return isSameAddress(this.controlAddress, address, port);
  }

  /**
   * Detects that the sender has a new address. Call this for a heartbeat, a SETUP frame, or data within the receiver
   * window.
   *
   * If such frames come from another address for some time, and nothing comes from the control address, then the sender
   * has moved, or a router in between has changed the sender's address. Feedback then goes to the new address. While
   * the sender keeps sending from its old address, no other host can take over the stream.
   *
   * @cold
   */
  detectAddressChange(address: string, port: number, nowNs: number): void {
    const { controlAddress, candidateAddress } = this;
    if (isSameAddress(controlAddress, address, port)) {
      this.candidateAddress = undefined;
    } else if (candidateAddress === undefined || !isSameAddress(candidateAddress, address, port)) {
      this.candidateAddress = { family: address.includes(':') ? 'IPv6' : 'IPv4', address, port };
      this.candidateSinceNs = nowNs;
    } else if (nowNs - this.candidateSinceNs >= ADDRESS_CHANGE_DELAY_NS) {
      this.controlAddress = candidateAddress;
      this.candidateAddress = undefined;
    }
  }

  /** Called for a frame while `candidateAddress` is set. A frame from the control address cancels the change. */
  cancelChangeIfOldAddress(address: string, port: number): void {
    if (isSameAddress(this.controlAddress, address, port)) {
      this.candidateAddress = undefined;
    }
  }
}

function isSameAddress(address: SocketAddress, sourceAddress: string, sourcePort: number): boolean {
  return address.port === sourcePort && address.address === sourceAddress;
}

export class ImageConnections {
  /** Indexed by transport. */
  readonly #connections: (ImageConnection | undefined)[];

  constructor() {
    this.#connections = [];
  }

  /** Highest transport index that was ever used, plus one. */
  get length(): number {
    return this.#connections.length;
  }

  at(transportIndex: number): ImageConnection | undefined {
    return this.#connections[transportIndex];
  }

  /** @cold */
  add(transportIndex: number, controlAddress: SocketAddress, nowNs: number): ImageConnection {
    const connection = new ImageConnection(controlAddress, nowNs);
    while (this.#connections.length < transportIndex) {
      this.#connections.push(undefined);
    }
    this.#connections[transportIndex] = connection;
    return connection;
  }

  /** Removes the connection of a destination that was removed from the subscription. */
  remove(transportIndex: number): void {
    if (transportIndex < this.#connections.length) {
      this.#connections[transportIndex] = undefined;
    }
  }

  /**
   * Whether the stream has ended on every transport. A transport that has not carried the stream yet counts as not
   * ended, because data may still arrive on it.
   */
  areAllEos(transports: TransportSlots): boolean {
    const count = Math.max(this.#connections.length, transports.transportCount);
    for (let i = 0; i < count; i++) {
      const connection = this.#connections[i];
      if (connection === undefined ? transports.hasTransport(i) : !connection.isEos) {
        return false;
      }
    }
    return true;
  }

  /** The highest end position received on any transport. */
  eosPosition(): number {
    let position = 0;
    for (let i = 0; i < this.#connections.length; i++) {
      position = Math.max(position, this.#connections[i]?.eosPosition ?? 0);
    }
    return position;
  }

  /** Number of transports that carried a frame within the timeout. */
  countActive(now: CycleTime, timeoutNs: number): number {
    const sinceNs = now.ns - timeoutNs;
    let count = 0;
    for (let i = 0; i < this.#connections.length; i++) {
      const connection = this.#connections[i];
      if (connection !== undefined && connection.lastFrameNs > sinceNs) {
        count++;
      }
    }
    return count;
  }
}
