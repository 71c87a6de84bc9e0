// SPDX-License-Identifier: Apache-2.0
/**
 * The destinations of an endpoint that sends each datagram to several receivers (multi-destination-cast). Runs in the
 * sender.
 *
 * - A manual destination is added and removed by commands. A status message from its address provides the id of its
 *   receiver. A frame from another address belongs to it if id and port match. Such a destination never times out, but
 *   its name is resolved again if the receiver is inactive.
 * - A dynamic destination is added by a valid status message, is identified by receiver id and address, and is removed
 *   when the receiver is inactive. A receiver whose address has changed counts as a new destination, so an attacker
 *   can't redirect the stream by sending from another address.
 *
 * Control frames go to all of them. `StreamDestinations` decides which of them get a stream's data.
 *
 * @hot
 * @source aeron-driver/MultiSndDestination
 */

import { type AtomicBuffer, type AtomicCounter, type Clock, Queue, type SocketAddress } from '@aeron/core/internal';
import { DESTINATION_TIMEOUT_NS, RE_RESOLUTION_TIMEOUT_NS } from '../channels/udp-channel.ts';
import type { TermBatch } from './term-batch.ts';

/** The limit is per endpoint. Further receivers are ignored until a destination is removed. */
export const MAX_DYNAMIC_DESTINATIONS = 4096;
const MAX_REMOVED_DESTINATIONS = 256;
/** The destination id for a frame that came from no known destination. */
export const NO_DESTINATION = -1;

/** The socket of the endpoint. Its methods never throw. */
export interface DestinationSocket {
  /** Sends one datagram. @returns the number of bytes accepted. */
  sendDatagram(buffer: AtomicBuffer, offset: number, length: number, address: SocketAddress): number;
  /** Sends a batch. @returns the number of datagrams accepted. */
  sendDatagrams(buffer: AtomicBuffer, offset: number, batch: TermBatch, address: SocketAddress): number;
}

export interface Destination {
  /** The client's id for this destination; `NO_DESTINATION` for a dynamic one. */
  readonly destinationId: number;
  /** The `endpoint` parameter of the destination's channel. Empty for a dynamic destination. */
  readonly endpoint: string;
  /** The resolved address. Undefined while the host name can't be resolved. */
  address: SocketAddress | undefined;
  receiverIdLow: number;
  receiverIdHigh: number;
  isReceiverIdKnown: boolean;
  lastActivityNs: number;
}

export class MultiDestination {
  readonly mode: 'manual' | 'dynamic';
  /** How often a destination was added or removed. */
  changeCount = 0;
  readonly #destinations: Destination[] = [];
  /** Recently removed manual destinations. Their receivers keep sending status messages until they time out. */
  readonly #removedDestinations = new Queue<Destination>();
  readonly #clock: Clock;
  readonly #destinationCountCounter: AtomicCounter | undefined;
  #startIndex = 0;

  /**
   * @param clock a clock that returns the time of the current duty cycle.
   * @param destinationCountCounter the counter `mdc-num-dest`, which shows the number of destinations.
   */
  constructor(mode: 'manual' | 'dynamic', clock: Clock, destinationCountCounter: AtomicCounter | undefined) {
    this.mode = mode;
    this.#clock = clock;
    this.#destinationCountCounter = destinationCountCounter;
  }

  get count(): number {
    return this.#destinations.length;
  }

  get items(): readonly Destination[] {
    return this.#destinations;
  }

  /**
   * Sends a control frame to every destination. Each call starts with a different destination.
   *
   * @returns the lowest number of bytes that a destination accepted; `length` if there is no resolved destination.
   */
  send(socket: DestinationSocket, buffer: AtomicBuffer, offset: number, length: number): number {
    if (this.mode === 'dynamic') {
      this.#removeInactive();
    }
    const count = this.#destinations.length;
    const start = this.#startIndex < count ? this.#startIndex : 0;
    this.#startIndex = start + 1;
    let minAccepted = length;
    for (let i = 0; i < count; i++) {
      const { address } = this.#destinations[(start + i) % count] as Destination;
      if (address !== undefined) {
        minAccepted = Math.min(minAccepted, socket.sendDatagram(buffer, offset, length, address));
      }
    }
    return minAccepted;
  }

  /** Handles a valid status message of any stream. @returns its destination, which it may have added. */
  onStatusMessage(idLow: number, idHigh: number, sourceAddress: string, sourcePort: number): Destination | undefined {
    const index = this.#indexOf(idLow, idHigh, sourceAddress, sourcePort);
    if (index < 0) {
      return this.mode === 'dynamic' ? this.#addReceiver(idLow, idHigh, sourceAddress, sourcePort) : undefined;
    }
    const destination = this.#destinations[index] as Destination;
    if (destination.address?.address === sourceAddress) {
      // Only messages from the destination's address count as activity. If the receiver's address has changed, the
      // destination therefore becomes inactive, and its host name is resolved again.
      destination.lastActivityNs = this.#clock.nanoTime();
    }
    destination.receiverIdLow = idLow;
    destination.receiverIdHigh = idHigh;
    destination.isReceiverIdKnown = true;
    return destination;
  }

  /** @returns the id of the destination that a frame of this receiver came from, or `NO_DESTINATION`. */
  destinationIdOf(idLow: number, idHigh: number, sourceAddress: string, sourcePort: number): number {
    const index = this.mode === 'manual' ? this.#indexOf(idLow, idHigh, sourceAddress, sourcePort) : -1;
    return index < 0 ? NO_DESTINATION : (this.#destinations[index] as Destination).destinationId;
  }

  /**
   * Adds a manual destination, on a client's command.
   *
   * @cold
   */
  add(destinationId: number, endpoint: string, address: SocketAddress | undefined): void {
    this.#destinations.push({
      destinationId,
      endpoint,
      address,
      receiverIdLow: 0,
      receiverIdHigh: 0,
      isReceiverIdKnown: false,
      lastActivityNs: this.#clock.nanoTime(),
    });
    this.#publishCount();
  }

  /**
   * Removes the first destination with that name, or else with that address, on a client's command.
   *
   * @cold
   */
  remove(endpoint: string, address: SocketAddress | undefined): boolean {
    const indexByName = this.#destinations.findIndex((destination) => destination.endpoint === endpoint);
    const index =
      indexByName >= 0 || address === undefined
        ? indexByName
        : this.#destinations.findIndex((destination) => isSameAddress(destination.address, address));
    return this.#removeAt(index);
  }

  /**
   * Removes the destination with that id, on a client's command.
   *
   * @cold
   */
  removeById(destinationId: number): boolean {
    return this.#removeAt(this.#destinations.findIndex((destination) => destination.destinationId === destinationId));
  }

  /**
   * Updates the address of a destination after its host name was resolved again.
   *
   * @cold
   */
  onResolved(endpoint: string, address: SocketAddress): void {
    for (const destination of this.#destinations) {
      if (destination.endpoint === endpoint) {
        destination.address = address;
      }
    }
  }

  /**
   * Calls the handler for each manual destination that is inactive. The handler is called at most once per
   * `RE_RESOLUTION_TIMEOUT_NS` for each destination.
   *
   * @cold
   */
  checkReResolution(
    onInactive: (destinationId: number, endpoint: string, address: SocketAddress | undefined) => void,
  ): void {
    if (this.mode === 'dynamic') {
      return;
    }
    for (const destination of this.#destinations) {
      if (this.#isInactive(destination)) {
        destination.lastActivityNs = this.#clock.nanoTime();
        onInactive(destination.destinationId, destination.endpoint, destination.address);
      }
    }
  }

  /** The destinations from which no status message has arrived yet. @cold */
  unresponsiveAddresses(): SocketAddress[] {
    return this.#destinations.flatMap(({ address, isReceiverIdKnown }) => (isReceiverIdKnown ? [] : (address ?? [])));
  }

  /** Whether this receiver no longer gets data, because a command removed its destinations. */
  wasRemoved(idLow: number, idHigh: number): boolean {
    return hasReceiver(this.#removedDestinations, idLow, idHigh) && !hasReceiver(this.#destinations, idLow, idHigh);
  }

  #indexOf(idLow: number, idHigh: number, sourceAddress: string, sourcePort: number): number {
    let indexById = -1;
    for (let i = 0; i < this.#destinations.length; i++) {
      const { address, isReceiverIdKnown, receiverIdLow, receiverIdHigh } = this.#destinations[i] as Destination;
      if (address === undefined || address.port !== sourcePort) {
        continue;
      }
      const isSameReceiver = isReceiverIdKnown && receiverIdLow === idLow && receiverIdHigh === idHigh;
      if (address.address === sourceAddress && (isSameReceiver || this.mode === 'manual')) {
        return i;
      }
      indexById = isSameReceiver && this.mode === 'manual' ? i : indexById;
    }
    return indexById;
  }

  /** @cold */
  #addReceiver(idLow: number, idHigh: number, sourceAddress: string, port: number): Destination | undefined {
    if (this.#destinations.length >= MAX_DYNAMIC_DESTINATIONS) {
      this.#removeInactive();
      if (this.#destinations.length >= MAX_DYNAMIC_DESTINATIONS) {
        return undefined;
      }
    }
    this.#destinations.push({
      destinationId: NO_DESTINATION,
      endpoint: '',
      address: { family: sourceAddress.includes(':') ? 'IPv6' : 'IPv4', address: sourceAddress, port },
      receiverIdLow: idLow,
      receiverIdHigh: idHigh,
      isReceiverIdKnown: true,
      lastActivityNs: this.#clock.nanoTime(),
    });
    this.#publishCount();
    return this.#destinations.at(-1);
  }

  #isInactive(destination: Destination): boolean {
    const timeoutNs = this.mode === 'dynamic' ? DESTINATION_TIMEOUT_NS : RE_RESOLUTION_TIMEOUT_NS;
    return destination.lastActivityNs + timeoutNs < this.#clock.nanoTime();
  }

  #removeInactive(): void {
    for (let i = this.#destinations.length - 1; i >= 0; i--) {
      if (this.#isInactive(this.#destinations[i] as Destination)) {
        this.#removeAt(i);
      }
    }
  }

  #removeAt(index: number): boolean {
    const last = this.#destinations.length - 1;
    if (index < 0 || index > last) {
      return false;
    }
    if (
      this.mode === 'manual' &&
      this.#removedDestinations.push(this.#destinations[index] as Destination) > MAX_REMOVED_DESTINATIONS
    ) {
      this.#removedDestinations.shift();
    }
    this.#destinations[index] = this.#destinations[last] as Destination;
    this.#destinations.pop();
    this.#publishCount();
    return true;
  }

  #publishCount(): void {
    this.changeCount++;
    this.#destinationCountCounter?.set(this.#destinations.length);
  }
}

function hasReceiver(
  destinations: readonly Destination[] | Queue<Destination>,
  idLow: number,
  idHigh: number,
): boolean {
  for (let i = 0; i < destinations.length; i++) {
    const { isReceiverIdKnown, receiverIdLow, receiverIdHigh } = destinations.at(i) as Destination;
    if (isReceiverIdKnown && receiverIdLow === idLow && receiverIdHigh === idHigh) {
      return true;
    }
  }
  return false;
}

function isSameAddress(one: SocketAddress | undefined, other: SocketAddress): boolean {
  return one !== undefined && one.address === other.address && one.port === other.port;
}
