// SPDX-License-Identifier: Apache-2.0
/**
 * Broadcasts events to the clients. Sending never blocks: a client that reads too slowly loses events, and detects the
 * loss. Conductor only, because the broadcast buffer allows only one writer.
 */
import {
  AddressType,
  type EventFlyweights,
  EventId,
  type EventName,
  eventFlyweights,
  type Flyweight,
  IPV4_ADDRESS_LENGTH,
} from '@aeron/codecs/internal';
import { AtomicBuffer, type BroadcastTransmitter, NO_WAIT_QUEUE, type WaitQueue } from '@aeron/core/internal';
import { type DriverEvents, logClientMessage } from '../status/driver-events.ts';

/** Error messages are truncated to this length, which is enough for two URIs of 4095 characters. */
const MAX_ERROR_MESSAGE_LENGTH = 12 * 1024;
const EVENT_MAX_LENGTH = MAX_ERROR_MESSAGE_LENGTH + 1024;

/** The fields that a caller supplies for an event. Offsets and lengths are omitted: the flyweight computes them. */
type Fields<Name extends EventName> = Omit<EventFlyweights[Name], keyof Flyweight | `${string}${'Offset' | 'Length'}`>;

/** @source aeron-driver/ClientProxy */
export class ClientProxy {
  readonly #transmitter: BroadcastTransmitter;
  readonly #events: DriverEvents;
  readonly #waitQueue: WaitQueue;
  readonly #buffer = AtomicBuffer.allocate(EVENT_MAX_LENGTH);
  readonly #flyweights = eventFlyweights();

  constructor(transmitter: BroadcastTransmitter, events: DriverEvents, waitQueue = NO_WAIT_QUEUE) {
    this.#waitQueue = waitQueue;
    this.#transmitter = transmitter;
    this.#events = events;
  }

  /**
   * Broadcasts one event to all clients.
   *
   * @param fields the event's values. String fields must be listed in the order in which they occur in the message,
   * because each string starts where the previous one ends.
   */
  send<Name extends EventName>(name: Name, fields: Fields<Name>): void {
    const message: Flyweight = this.#flyweights[name];
    const { encodedLength } = Object.assign(message.wrap(this.#buffer, 0), fields);
    logClientMessage(this.#events, EventId[name], this.#buffer, 0, encodedLength);
    this.#transmitter.transmit(EventId[name], this.#buffer, 0, encodedLength);
    this.wakeClients();
  }

  /** The position after the last event. */
  get position(): number {
    return this.#transmitter.position;
  }

  wakeClients(): void {
    this.#waitQueue.signal();
  }

  onError(offendingCommandCorrelationId: number, errorCode: number, message: string): void {
    this.send('ON_ERROR', {
      offendingCommandCorrelationId,
      errorCode,
      message: message.slice(0, MAX_ERROR_MESSAGE_LENGTH),
    });
  }

  /** Broadcasts ON_PUBLICATION_ERROR. `sourceAddress` is 4 (IPv4) or 16 (IPv6) bytes in network order. */
  onPublicationError(error: Omit<Fields<'ON_PUBLICATION_ERROR'>, 'addressType'>): void {
    const addressType = error.sourceAddress.length === IPV4_ADDRESS_LENGTH ? AddressType.IPV4 : AddressType.IPV6;
    this.send('ON_PUBLICATION_ERROR', {
      ...error,
      addressType,
      message: error.message.slice(0, MAX_ERROR_MESSAGE_LENGTH),
    });
  }
}
