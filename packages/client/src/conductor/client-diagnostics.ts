// SPDX-License-Identifier: Apache-2.0
/**
 * Publishes lifecycle events of a client and its resources to diagnostics channels. Nothing is published per message. A
 * channel without subscribers costs one lookup.
 *
 * A message describes the state at the time of the event. It is published after the conductor's duty cycle, so that
 * subscribers may call the client.
 */
import { type Diagnostics, widenStrings } from '@aeron/core/internal';
import { ExclusivePublication } from '../publication/exclusive-publication.ts';
import type { Publication } from '../publication/publication.ts';
import type { Image } from '../subscription/image.ts';
import type { Subscription } from '../subscription/subscription.ts';
import type { Counter } from './counter.ts';
import type { ClientCommandName } from './driver-proxy.ts';

interface RejectedCommand {
  readonly correlationId: number;
  readonly name: ClientCommandName;
  readonly channel: string;
}

type EventFields<Name extends ClientChannelName> = Omit<ClientDiagnosticMessages[Name], keyof ClientMessage>;

export class ClientDiagnostics {
  readonly #diagnostics: Diagnostics;
  readonly #identity: ClientMessage;
  readonly #defer: (publish: () => void) => void;

  constructor(diagnostics: Diagnostics, identity: ClientMessage, defer: (publish: () => void) => void) {
    this.#diagnostics = diagnostics;
    this.#identity = identity;
    this.#defer = defer;
  }

  onConnect(): void {
    this.#publish('aeron:client:connect', () => ({}));
  }

  onClose(): void {
    this.#publish('aeron:client:close', () => ({}));
  }

  onError(error: Error): void {
    this.#publish('aeron:client:error', () => ({ error }));
  }

  onRejection({ name, correlationId, channel }: RejectedCommand, error: Error): void {
    this.#publish('aeron:client:rejection', () => ({ error, command: name, correlationId, channel }));
  }

  onPublication(event: 'add' | 'remove', publication: Publication): void {
    this.#publish(`aeron:publication:${event}`, () => {
      const { channel, streamId, sessionId, registrationId } = publication;
      const isExclusive = publication instanceof ExclusivePublication;
      return { publication, channel, streamId, sessionId, registrationId, isExclusive };
    });
  }

  onSubscription(event: 'add' | 'remove', subscription: Subscription): void {
    this.#publish(`aeron:subscription:${event}`, () => subscriptionInfo(subscription));
  }

  onImage(event: 'available' | 'unavailable', subscription: Subscription, image: Image): void {
    this.#publish(`aeron:image:${event}`, () => {
      const { sessionId, sourceIdentity, position } = image;
      return { image, sessionId, sourceIdentity, position, ...subscriptionInfo(subscription) };
    });
  }

  onCounter(event: 'add' | 'remove', counter: Counter): void {
    this.#publish(`aeron:counter:${event}`, () => {
      const { id, registrationId } = counter;
      return { counter, counterId: id, registrationId };
    });
  }

  onCounterAvailability(event: 'available' | 'unavailable', registrationId: number, counterId: number): void {
    this.#publish(`aeron:counter:${event}`, () => ({ counterId, registrationId }));
  }

  #publish<Name extends ClientChannelName>(name: Name, buildFields: () => EventFields<Name>): void {
    const channel = this.#diagnostics.channel(name);
    if (channel.hasSubscribers) {
      const message = { ...this.#identity, ...buildFields() };
      this.#defer(() => channel.publish(message));
    }
  }
}

function subscriptionInfo(subscription: Subscription): EventFields<'aeron:subscription:add'> {
  const { channel, streamId, registrationId } = subscription;
  return { subscription, channel, streamId, registrationId };
}

// The `node:diagnostics_channel` channels of a client and the types of their messages.

/** The fields that every diagnostics message has. */
export interface ClientMessage {
  readonly clientId: number;
  readonly clientName: string;
  /** Directory of the driver. */
  readonly aeronDirectory: string;
}

interface ClientErrorMessage extends ClientMessage {
  readonly error: Error;
}

interface RejectionMessage extends ClientErrorMessage {
  /** Name of the command in the control protocol, such as `ADD_PUBLICATION`. */
  readonly command: string;
  readonly correlationId: number;
  readonly channel: string;
}

interface PublicationMessage extends ClientMessage {
  readonly publication: Publication;
  readonly channel: string;
  readonly streamId: number;
  readonly sessionId: number;
  readonly registrationId: number;
  readonly isExclusive: boolean;
}

interface SubscriptionMessage extends ClientMessage {
  readonly subscription: Subscription;
  readonly channel: string;
  readonly streamId: number;
  readonly registrationId: number;
}

interface ImageMessage extends SubscriptionMessage {
  readonly image: Image;
  readonly sessionId: number;
  readonly sourceIdentity: string;
  /** Position up to which the subscription has read. */
  readonly position: number;
}

interface CounterMessage extends ClientMessage {
  readonly counter: Counter;
  readonly counterId: number;
  readonly registrationId: number;
}

interface AnyCounterMessage extends ClientMessage {
  readonly counterId: number;
  readonly registrationId: number;
}

/** The message type of each channel. */
export interface ClientDiagnosticMessages {
  'aeron:client:connect': ClientMessage;
  'aeron:client:close': ClientMessage;
  'aeron:client:error': ClientErrorMessage;
  'aeron:client:rejection': RejectionMessage;
  'aeron:publication:add': PublicationMessage;
  'aeron:publication:remove': PublicationMessage;
  'aeron:subscription:add': SubscriptionMessage;
  'aeron:subscription:remove': SubscriptionMessage;
  'aeron:image:available': ImageMessage;
  'aeron:image:unavailable': ImageMessage;
  'aeron:counter:add': CounterMessage;
  'aeron:counter:remove': CounterMessage;
  'aeron:counter:available': AnyCounterMessage;
  'aeron:counter:unavailable': AnyCounterMessage;
}

/** Name of a diagnostics channel of a client. */
export type ClientChannelName = keyof ClientDiagnosticMessages;

/** The documentation of one diagnostics channel. */
export interface DiagnosticChannelRow {
  /** Describes when the channel publishes a message. */
  readonly doc: string;
  /** The fields of a message, in addition to those that identify the client or driver that published it. */
  readonly fields: readonly string[];
}

const STREAM_FIELDS = ['channel', 'streamId'] as const;
const PUBLICATION_FIELDS = ['publication', ...STREAM_FIELDS, 'sessionId', 'registrationId', 'isExclusive'] as const;
const SUBSCRIPTION_FIELDS = ['subscription', ...STREAM_FIELDS, 'registrationId'] as const;
const IMAGE_FIELDS = ['image', 'sessionId', 'sourceIdentity', 'position', ...SUBSCRIPTION_FIELDS] as const;

/** All diagnostics channels of a client. */
export const CLIENT_CHANNELS = /* @__PURE__ */ widenStrings({
  'aeron:client:connect': { doc: 'A client connected to its driver.', fields: [] },
  'aeron:client:close': { doc: 'A client closed, for any reason.', fields: [] },
  'aeron:client:error': {
    doc: 'An error occurred in the background, outside any call by the application.',
    fields: ['error'],
  },
  'aeron:client:rejection': {
    doc: 'The driver rejected a command, or its response was invalid.',
    fields: ['error', 'command', 'correlationId', 'channel'],
  },
  'aeron:publication:add': { doc: 'A publication was added.', fields: PUBLICATION_FIELDS },
  'aeron:publication:remove': { doc: 'A publication was closed.', fields: PUBLICATION_FIELDS },
  'aeron:subscription:add': { doc: 'A subscription was added.', fields: SUBSCRIPTION_FIELDS },
  'aeron:subscription:remove': { doc: 'A subscription was closed.', fields: SUBSCRIPTION_FIELDS },
  'aeron:image:available': { doc: 'A subscription has a new publisher.', fields: IMAGE_FIELDS },
  'aeron:image:unavailable': {
    doc: 'A publisher disconnected, or the subscription was closed.',
    fields: IMAGE_FIELDS,
  },
  'aeron:counter:add': {
    doc: 'This client added a counter.',
    fields: ['counter', 'counterId', 'registrationId'],
  },
  'aeron:counter:remove': {
    doc: 'This client closed a counter.',
    fields: ['counter', 'counterId', 'registrationId'],
  },
  'aeron:counter:available': {
    doc: 'This client or another client added a counter.',
    fields: ['counterId', 'registrationId'],
  },
  'aeron:counter:unavailable': {
    doc: 'A counter of this client or another client was freed.',
    fields: ['counterId', 'registrationId'],
  },
} as const satisfies Readonly<Record<ClientChannelName, DiagnosticChannelRow>>);
