// SPDX-License-Identifier: Apache-2.0
/**
 * A subscription of a client, the streams that it reads, and its position in each of them. A subscription with IPC or
 * spy destinations has one link for each destination, all with the same registration id. Conductor only.
 */

import type { ScannedLog } from '@aeron/codecs/internal';
import { AeronError, type AtomicCounter, type ManagedResource, withFields } from '@aeron/core/internal';
import type { UdpChannel } from '../channels/udp-channel.ts';
import type { SubscriptionParams } from '../rules/subscription-params.ts';
import type { DriverEvents } from '../status/driver-events.ts';
import type { AeronClient } from './aeron-client.ts';
import type { ReceiveEndpointRecord } from './receive-endpoint-record.ts';
import type { SendEndpointRecord } from './send-endpoint-record.ts';

/** A stream that subscriptions read: an IPC publication, a network publication (read by spies), or an image. */
export interface Subscribable {
  /** The stream's registration id, which clients see as the image's correlation id. */
  readonly registrationId: number;
  readonly sessionId: number;
  readonly streamId: number;
  /** Address of the publisher as clients see it. */
  readonly sourceIdentity: string;
  readonly log: ScannedLog & { readonly path: string };
  readonly isAcceptingSubscriptions: boolean;
  /** Whether a remote sender has missed several heartbeats. */
  readonly isSenderUnreachable?: boolean;
  /** Whether the subscription matches the channel, the stream id and the session id. */
  matchesSubscription(link: SubscriptionLink): boolean;
  /** The position at which the subscription starts. */
  joinPositionOf(link: SubscriptionLink): number;
  addSubscriber(link: SubscriptionLink, position: AtomicCounter): void;
  /** Removes a subscriber, and frees its position counter. */
  removeSubscriber(link: SubscriptionLink, position: AtomicCounter): void;
}

export type SubscriptionKind = 'ipc' | 'spy' | 'network';

export interface SubscriptionLinkFields {
  readonly kind: SubscriptionKind;
  readonly registrationId: number;
  readonly streamId: number;
  readonly channel: string;
  readonly client: AeronClient;
  readonly params: SubscriptionParams;
  /** The receive endpoint. Set only for network subscriptions. */
  readonly endpoint?: ReceiveEndpointRecord;
  /** The channel of the publications that a spy reads. It is set only for spies. */
  readonly spiedChannel?: UdpChannel;
  /** Called once, after the link was removed from its streams. */
  readonly onRemoved?: (link: SubscriptionLink) => void;
}

/** @source aeron-driver/SubscriptionLink, aeron-driver/IpcSubscriptionLink */
export class SubscriptionLink implements ManagedResource {
  readonly kind: SubscriptionKind;
  readonly registrationId: number;
  readonly streamId: number;
  readonly channel: string;
  readonly client: AeronClient;
  readonly params: SubscriptionParams;
  readonly endpoint: ReceiveEndpointRecord | undefined;
  readonly spiedChannel: UdpChannel | undefined;
  readonly #onRemoved: ((link: SubscriptionLink) => void) | undefined;
  readonly #events: DriverEvents;
  readonly #positions = new Map<Subscribable, AtomicCounter>();
  /**
   * The session that the subscription reads. Undefined means any session. For a response subscription, undefined
   * instead means that the session is not known yet.
   */
  #sessionId: number | undefined;

  constructor(fields: SubscriptionLinkFields, events: DriverEvents) {
    this.#events = events;
    this.kind = fields.kind;
    this.registrationId = fields.registrationId;
    this.streamId = fields.streamId;
    this.channel = fields.channel;
    this.client = fields.client;
    this.params = fields.params;
    this.endpoint = fields.endpoint;
    this.spiedChannel = fields.spiedChannel;
    this.#onRemoved = fields.onRemoved;
    this.#sessionId = fields.params.sessionId;
  }

  get isTether(): boolean {
    return this.params.isTether;
  }

  get isRejoin(): boolean {
    return this.params.isRejoin;
  }

  get sessionId(): number | undefined {
    return this.#sessionId;
  }

  /** Limits a response subscription to the session of its response publication. */
  bindSession(sessionId: number): void {
    this.#sessionId = sessionId;
  }

  /** Whether the subscription reads this session. A response subscription matches none until `bindSession`. */
  /** Whether the subscription's channel names another `session-id`. */
  excludesSession(sessionId: number): boolean {
    return (this.params.sessionId ?? sessionId) !== sessionId;
  }

  sessionMismatch(sessionId: number): AeronError {
    return new AeronError(
      'INVALID_ARGUMENT',
      withFields`the response publication does not have the session-id of the response subscription: sessionId=${sessionId} channel=${this.channel}. Remove the parameter, or set it on both`,
    );
  }

  matchesSession(sessionId: number): boolean {
    return this.#sessionId === undefined ? !this.params.isResponse : this.#sessionId === sessionId;
  }

  matchesImage(endpoint: ReceiveEndpointRecord, streamId: number, sessionId: number, identity: string): boolean {
    const { owner = identity } = this.params;
    return (
      this.endpoint === endpoint && this.streamId === streamId && owner === identity && this.matchesSession(sessionId)
    );
  }

  /** Whether this link is a spy that matches the given network publication. */
  matchesPublication(endpoint: SendEndpointRecord, streamId: number, sessionId: number): boolean {
    const spiedChannel = this.spiedChannel;
    if (spiedChannel === undefined || this.streamId !== streamId) {
      return false;
    }
    const isSameTag = spiedChannel.tag !== undefined && spiedChannel.tag === endpoint.channel.tag;
    return isSameTag || (this.matchesSession(sessionId) && endpoint.matchesSpyChannel(spiedChannel));
  }

  /** A link expires with its client. Clients are checked before links, so both expire in the same timer tick. */
  get hasReachedEndOfLife(): boolean {
    return this.client.hasTimedOut;
  }

  get linkedStreams(): readonly Subscribable[] {
    return [...this.#positions.keys()];
  }

  isLinked(subscribable: Subscribable): boolean {
    return this.#positions.has(subscribable);
  }

  link(subscribable: Subscribable, position: AtomicCounter): void {
    this.#positions.set(subscribable, position);
  }

  /** Unlinks the stream from this subscription. The stream is responsible for closing the position counter. */
  unlink(subscribable: Subscribable): void {
    this.#positions.delete(subscribable);
  }

  close(): void {
    if (this.#events.isOn.REMOVE_SUBSCRIPTION_CLEANUP) {
      const { channel, streamId, registrationId: subscriptionId } = this;
      this.#events.log('REMOVE_SUBSCRIPTION_CLEANUP', { channel, streamId, subscriptionId });
    }
    const positions = [...this.#positions];
    this.#positions.clear();
    for (const [subscribable, position] of positions) {
      subscribable.removeSubscriber(this, position);
    }
    this.#onRemoved?.(this);
  }
}
