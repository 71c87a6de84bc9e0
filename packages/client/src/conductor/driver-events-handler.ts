// SPDX-License-Identifier: Apache-2.0
/**
 * Handles the driver's broadcast events: completes the command that an event responds to, opens and closes images, and
 * calls the application's handlers. Responses to commands that are not pending in this client are ignored.
 */
import {
  ErrorCode,
  type EventFlyweights,
  type EventName,
  eventById,
  eventFlyweights,
  NOT_RECORDED_REJECTION,
  publicationErrorFrame,
} from '@aeron/codecs/internal';
import { AeronError } from '@aeron/core';
import { type MessageHandler, toError, withFields } from '@aeron/core/internal';
import { ConcurrentPublication } from '../publication/concurrent-publication.ts';
import { ExclusivePublication } from '../publication/exclusive-publication.ts';
import type { Publication, PublicationParameters } from '../publication/publication.ts';
import { Image } from '../subscription/image.ts';
import { Subscription } from '../subscription/subscription.ts';
import { ChannelEndpointError, ClientTimeoutError, RegistrationError } from '../waiting/client-errors.ts';
import type { ConductorDependencies } from './conductor-dependencies.ts';
import type { ConductorFacade } from './conductor-facade.ts';
import { Counter } from './counter.ts';
import { addsResource, type PendingCommand } from './driver-commands.ts';
import { BLOCKED_EVENT_LOOP_ADVICE } from './liveness.ts';

export class DriverEventsHandler implements EventHandlers {
  readonly #conductor: ConductorDependencies;
  readonly #facade: ConductorFacade;

  constructor(conductor: ConductorDependencies, facade: ConductorFacade) {
    this.#conductor = conductor;
    this.#facade = facade;
  }

  ON_ERROR({ offendingCommandCorrelationId, errorCode, message }: EventFlyweights['ON_ERROR']): void {
    if (errorCode === ErrorCode.CHANNEL_ENDPOINT_ERROR) {
      this.#onChannelEndpointError(offendingCommandCorrelationId | 0, message);
    }
    const command = this.#conductor.commands.take(offendingCommandCorrelationId);
    if (command !== undefined) {
      this.#failCommand(command, new RegistrationError(offendingCommandCorrelationId, errorCode, message));
    }
  }

  ON_PUBLICATION_READY(event: EventFlyweights['ON_PUBLICATION_READY']): void {
    const command = this.#conductor.commands.take(event.correlationId, 'ON_PUBLICATION_READY');
    if (command !== undefined) {
      this.#openPublication(command, event, (parameters) => new ConcurrentPublication(parameters));
    }
  }

  ON_EXCLUSIVE_PUBLICATION_READY(event: EventFlyweights['ON_EXCLUSIVE_PUBLICATION_READY']): void {
    const command = this.#conductor.commands.take(event.correlationId, 'ON_EXCLUSIVE_PUBLICATION_READY');
    if (command === undefined) {
      return;
    }
    const { correlationId, registrationId } = event;
    if (correlationId !== registrationId) {
      const ids = withFields`correlationId=${correlationId} registrationId=${registrationId}`;
      this.#facade.reportError(
        new AeronError(
          'CONTROL_PROTOCOL',
          withFields`invalid response: the driver gave an exclusive publication a shared log buffer, which belongs to another publication: ${ids}`,
        ),
      );
    }
    this.#openPublication(command, event, (parameters) => new ExclusivePublication(parameters));
  }

  ON_SUBSCRIPTION_READY({ correlationId, channelStatusCounterId }: EventFlyweights['ON_SUBSCRIPTION_READY']): void {
    const { commands, resources, callbacks } = this.#conductor;
    const command = commands.take(correlationId, 'ON_SUBSCRIPTION_READY');
    const subscription = resources.find(correlationId, Subscription);
    if (command !== undefined && subscription !== undefined) {
      subscription.onReady(channelStatusCounterId);
      callbacks.diagnostics.onSubscription('add', subscription);
      command.waiter?.resolve(subscription);
    }
  }

  ON_AVAILABLE_IMAGE(event: EventFlyweights['ON_AVAILABLE_IMAGE']): void {
    const { resources, callbacks } = this.#conductor;
    const subscription = resources.find(event.subscriptionRegistrationId, Subscription);
    if (subscription !== undefined) {
      const image = this.#openImage(event, subscription);
      subscription.addImage(image);
      callbacks.onImage('available', subscription, image);
    }
  }

  ON_UNAVAILABLE_IMAGE({ correlationId, subscriptionRegistrationId }: EventFlyweights['ON_UNAVAILABLE_IMAGE']): void {
    const { config, resources, logs, callbacks } = this.#conductor;
    const subscription = resources.find(subscriptionRegistrationId, Subscription);
    const image = subscription?.removeImage(correlationId);
    if (subscription !== undefined && image !== undefined) {
      const deadlineNs = this.#facade.clock.nanoTime() + config.settings.resourceLingerDurationNs;
      logs.release(correlationId, image.logBuffers, deadlineNs);
      callbacks.onImage('unavailable', subscription, image);
    }
  }

  ON_OPERATION_SUCCESS({ correlationId }: EventFlyweights['ON_OPERATION_SUCCESS']): void {
    this.#conductor.commands.take(correlationId)?.waiter?.resolve(correlationId);
  }

  /** A counter was added. The driver sends this event to all clients, so the counter may belong to another client. */
  ON_COUNTER_READY({ correlationId, counterId }: EventFlyweights['ON_COUNTER_READY']): void {
    const { commands, counters, callbacks } = this.#conductor;
    const command = commands.take(correlationId, 'ON_COUNTER_READY');
    if (command !== undefined) {
      this.#openCounter(command, counterId, true);
    }
    callbacks.onCounter('available', counters, correlationId, counterId);
  }

  /** A counter was freed. The driver sends this event to all clients, so the counter may belong to another client. */
  ON_UNAVAILABLE_COUNTER({ correlationId, counterId }: EventFlyweights['ON_UNAVAILABLE_COUNTER']): void {
    const { counters, callbacks } = this.#conductor;
    callbacks.onCounter('unavailable', counters, correlationId, counterId);
  }

  ON_STATIC_COUNTER({ correlationId, counterId }: EventFlyweights['ON_STATIC_COUNTER']): void {
    const command = this.#conductor.commands.take(correlationId, 'ON_STATIC_COUNTER');
    if (command !== undefined) {
      this.#openCounter(command, counterId, false);
    }
  }

  /** The driver timed out a client. It sends this event to all clients, so the event may concern another client. */
  ON_CLIENT_TIMEOUT({ clientId }: EventFlyweights['ON_CLIENT_TIMEOUT']): void {
    if (clientId === this.#conductor.proxy.clientId) {
      this.#conductor.terminate(
        new ClientTimeoutError(
          withFields`client timeout from driver: clientId=${clientId}: ${BLOCKED_EVENT_LOOP_ADVICE}`,
        ),
      );
    }
  }

  ON_PUBLICATION_ERROR(event: EventFlyweights['ON_PUBLICATION_ERROR']): void {
    const { resources, callbacks } = this.#conductor;
    const frame = publicationErrorFrame(event);
    for (const publication of resources.publications()) {
      if (publication.originalRegistrationId === frame.registrationId) {
        if (frame.errorMessage.startsWith(NOT_RECORDED_REJECTION) && publication.rejection === undefined) {
          const details = withFields`channel=${publication.channel} streamId=${publication.streamId}`;
          const reason = frame.errorMessage.slice(NOT_RECORDED_REJECTION.length);
          const text = withFields`an archive has rejected the publication, so its messages are not recorded: ${details}: ${reason}`;
          callbacks.reportError(new AeronError('NOT_RECORDED', text));
        }
        publication.rejection = frame.errorMessage;
        callbacks.onPublicationError(frame);
      }
    }
  }

  ON_NEXT_AVAILABLE_SESSION_ID(event: EventFlyweights['ON_NEXT_AVAILABLE_SESSION_ID']): void {
    const { correlationId, nextSessionId } = event;
    this.#conductor.commands.take(correlationId, 'ON_NEXT_AVAILABLE_SESSION_ID')?.waiter?.resolve(nextSessionId);
  }

  /** Opens the log of a publication. If that fails, the client asks the driver to remove the publication. */
  #openPublication(
    command: PendingCommand,
    event: EventFlyweights['ON_PUBLICATION_READY'],
    create: (parameters: PublicationParameters) => Publication,
  ): void {
    const { commands, resources, logs, counters, callbacks } = this.#conductor;
    const { correlationId, logFileName, registrationId } = event;
    try {
      const publication = logs.acquire(registrationId, logFileName, command.channel, (logBuffers) =>
        create({
          conductor: this.#facade,
          channel: command.channel,
          streamId: event.streamId,
          sessionId: event.sessionId,
          counterValues: counters.valuesBuffer,
          positionLimitId: event.publicationLimitCounterId,
          channelStatusId: event.channelStatusCounterId,
          logBuffers,
          originalRegistrationId: registrationId,
          registrationId: correlationId,
        }),
      );
      resources.set(correlationId, publication);
      if (command.waiter !== undefined) {
        this.#conductor.deliveries.include(publication);
      }
      callbacks.diagnostics.onPublication('add', publication);
      command.waiter?.resolve(publication);
    } catch (error) {
      this.#failCommand(command, toError(error));
      commands.send('REMOVE_PUBLICATION', { registrationId: correlationId, revokeFlag: false }, true);
    }
  }

  #openImage(event: EventFlyweights['ON_AVAILABLE_IMAGE'], subscription: Subscription): Image {
    const { logs, counters, callbacks } = this.#conductor;
    const { correlationId } = event;
    return logs.acquire(
      correlationId,
      event.logFileName,
      subscription.channel,
      (logBuffers) =>
        new Image({
          subscription,
          conductor: this.#facade,
          sessionId: event.sessionId,
          counterValues: counters.valuesBuffer,
          subscriberPositionId: event.subscriberPositionId,
          logBuffers,
          subscriberErrorHandler: callbacks.onSubscriberError,
          sourceIdentity: event.sourceIdentity,
          correlationId,
        }),
    );
  }

  #openCounter(command: PendingCommand, counterId: number, isClientOwned: boolean): void {
    const { counters, resources, callbacks } = this.#conductor;
    const { correlationId } = command;
    try {
      const counter = new Counter(counters, counterId, { correlationId, isClientOwned, conductor: this.#facade });
      resources.set(correlationId, counter);
      callbacks.diagnostics.onCounter('add', counter);
      command.waiter?.resolve(counter);
    } catch (error) {
      this.#failCommand(command, toError(error));
    }
  }

  /**
   * Reports a failed command. The error rejects the command's promise, if it has one. Otherwise the next `get…` call
   * throws it if the command adds a resource, or else the error handler receives it.
   */
  #failCommand(command: PendingCommand, reason: Error): void {
    const { config, resources, callbacks } = this.#conductor;
    callbacks.diagnostics.onRejection(command, reason);
    const subscription = resources.find(command.correlationId, Subscription);
    if (subscription !== undefined && command.name === 'ADD_SUBSCRIPTION') {
      resources.delete(command.correlationId, subscription);
      this.#facade.closeSubscription(subscription, config.settings.resourceLingerDurationNs);
    }
    if (command.waiter !== undefined) {
      command.waiter.reject(reason);
    } else if (addsResource(command)) {
      resources.putRejection(command.correlationId, reason);
    } else if (!command.isCancellation) {
      callbacks.reportError(reason);
    }
  }

  /** Reports a failed channel endpoint. Old drivers identify the channel by the id of its status counter. */
  #onChannelEndpointError(statusIndicatorId: number, message: string): void {
    const { resources, callbacks } = this.#conductor;
    for (const { channelStatusId } of [...resources.publications(), ...resources.subscriptions()]) {
      if (channelStatusId === statusIndicatorId) {
        callbacks.reportError(new ChannelEndpointError(statusIndicatorId, message));
      }
    }
  }
}

// Receives the messages that the driver broadcasts to its clients, validates each one, and calls the matching method of
// the handler. Messages of an unknown type are skipped. A malformed message causes an error, and is skipped too.
//
// @source aeron-client/DriverEventsAdapter

/** The handlers for driver events, keyed by event name. */
export type EventHandlers = { readonly [Name in EventName]: (event: EventFlyweights[Name]) => void };

export function driverEventsAdapter(handlers: EventHandlers): MessageHandler {
  const flyweights = eventFlyweights();
  return (typeId, buffer, offset, length) => {
    const name = eventById(typeId)?.name;
    if (name === undefined) {
      return;
    }
    const event = flyweights[name];
    const problem = event.wrap(buffer, offset).validate(length);
    if (problem !== undefined) {
      throw new AeronError('CONTROL_PROTOCOL', withFields`malformed message from the driver: event=${name} ${problem}`);
    }
    // The compiler can't infer that this handler accepts this event type, so the cast is needed.
    handlers[name](event as never);
  };
}
