// SPDX-License-Identifier: Apache-2.0
/**
 * Receives what the driver broadcasts to its clients, validates each message, and calls the method of the handler for it. Messages
 * of a type that this version does not know are skipped. A malformed message is an error, and skipped.
 *
 * @source aeron-client/DriverEventsAdapter
 */
import { type EventFlyweights, type EventName, eventById, eventFlyweights } from '@aeron/codecs/internal';
import { AeronError, isAeronError } from '@aeron/core';
import type { CopyBroadcastReceiver, MessageHandler } from '@aeron/core/internal';

/** Has a method for each event, with the name of the event. */
export type EventHandlers = { readonly [Name in EventName]: (event: EventFlyweights[Name]) => void };

export class DriverEventsAdapter {
  readonly #receiver: CopyBroadcastReceiver;
  readonly #handlers: EventHandlers;
  readonly #flyweights = eventFlyweights();
  #hasLostMessages = false;

  constructor(receiver: CopyBroadcastReceiver, handlers: EventHandlers) {
    this.#receiver = receiver;
    this.#handlers = handlers;
  }

  /** Whether messages were lost. The client must close then, because it no longer knows the state of its resources. */
  get hasLostMessages(): boolean {
    return this.#hasLostMessages;
  }

  /** Whether the driver has sent a message. */
  get hasNext(): boolean {
    return this.#receiver.receiver.hasNext;
  }

  /** Receives at most one message. @returns the number of messages received. */
  receive(): number {
    try {
      return this.#receiver.receive(this.#onMessage);
    } catch (error) {
      this.#hasLostMessages ||= isAeronError(error, 'BROADCAST_LAPPED') || isAeronError(error, 'BROADCAST_CORRUPT');
      throw error;
    }
  }

  readonly #onMessage: MessageHandler = (typeId, buffer, offset, length) => {
    const name = eventById(typeId)?.name;
    if (name === undefined) {
      return;
    }
    const event = this.#flyweights[name];
    const problem = event.wrap(buffer, offset).validate(length);
    if (problem !== undefined) {
      throw new AeronError('CONTROL_PROTOCOL', `malformed message from the driver: event=${name} ${problem}`);
    }
    this.#handlers[name](event as never); // the compiler can't infer that both have the same name
  };
}
