// SPDX-License-Identifier: Apache-2.0
/**
 * A client's publication to one member, or to a whole cluster if a single channel reaches it. The media driver may
 * reject the publication, for example because a host name does not resolve yet. The client then retries after a delay.
 */

import type { Aeron, Publication } from '@aeron/client';
import { PendingResource } from '@aeron/client/internal';
import { ChannelUri, preferFastestReceiver } from '@aeron/codecs/internal';
import { toError } from '@aeron/core/internal';
import { addConcurrentPublication } from '../protocol/concurrent-publication.ts';
import type { SessionKey } from '../state/session-owner.ts';
import { isSessionSecret } from '../state/session-owner.ts';
import type { ClusterClientConfig } from './cluster-client-options.ts';
import { offerChallengeResponse } from './session-request.ts';

const RETRY_DELAY_NS = 250_000_000;
const NO_CREDENTIALS = new Uint8Array(0);

export class MemberIngress {
  readonly channel: string;
  readonly endpoint: string | undefined;
  /** The media driver's last error for this publication. */
  error: Error | undefined;
  readonly #aeron: Aeron;
  readonly #config: ClusterClientConfig;
  #pending: PendingResource<Publication> | undefined;
  #publication: Publication | undefined;
  #retryAtNs = Number.NEGATIVE_INFINITY;
  /** The existing session whose secret must still be sent to this member, to prove that the client owns the session. */
  #unauthenticatedSession: SessionKey | undefined;

  /**
   * @param endpoint the member's ingress endpoint; undefined if the ingress channel already has the address.
   * @param existingSession the existing session that continues with this member, if any.
   */
  constructor(aeron: Aeron, config: ClusterClientConfig, endpoint?: string, existingSession?: SessionKey) {
    this.#unauthenticatedSession = isSessionSecret(existingSession?.correlationId) ? existingSession : undefined;
    this.#aeron = aeron;
    this.#config = config;
    this.endpoint = endpoint;
    const uri = ChannelUri.parse(config.channels.ingress);
    if (endpoint !== undefined) {
      uri.put('endpoint', endpoint);
    }
    // With multicast ingress, a failed leader must not hold back the messages for its successor.
    this.channel = preferFastestReceiver(uri).toString();
  }

  /** The deadline for the next `poll`. It is in the past while the driver is adding the publication. */
  get nextPollNs(): number {
    return this.#publication === undefined ? this.#retryAtNs : Number.POSITIVE_INFINITY;
  }

  /** Returns the publication once it is added and any session secret has been sent. It may not be connected yet. */
  poll(): Publication | undefined {
    const nowNs = this.#config.platform.clock.nanoTime();
    if (this.#publication === undefined && nowNs >= this.#retryAtNs) {
      try {
        this.#pending ??= this.#addPublication();
        this.#publication = this.#pending.poll(nowNs);
      } catch (error) {
        this.error = toError(error);
        this.#pending = undefined;
        this.#retryAtNs = nowNs + RETRY_DELAY_NS;
      }
    }
    return this.#unauthenticatedSession === undefined
      ? this.#publication
      : this.#sendSecret(this.#unauthenticatedSession);
  }

  /** Whether the media driver has not yet responded to the first request for the publication. */
  get isAwaitingDriver(): boolean {
    return this.#pending !== undefined && this.#publication === undefined && this.error === undefined;
  }

  /** The member's reason for rejecting the publication, or else the local media driver's last error. */
  get problem(): string | undefined {
    const rejection = this.#publication?.rejection;
    return rejection === undefined ? this.error?.message : `the member rejected this client: ${rejection}`;
  }

  get isClosed(): boolean {
    return this.#retryAtNs === Number.POSITIVE_INFINITY;
  }

  close(): void {
    this.#pending?.cancel();
    this.#pending = undefined;
    this.#publication = undefined;
    this.#retryAtNs = Number.POSITIVE_INFINITY;
  }

  #sendSecret({ clusterSessionId, correlationId }: SessionKey): Publication | undefined {
    const publication = this.#publication;
    const proof = { clusterSessionId, encodedCredentials: NO_CREDENTIALS };
    if (publication?.isConnected !== true || offerChallengeResponse(publication, correlationId, proof) < 0) {
      return undefined;
    }
    this.#unauthenticatedSession = undefined;
    return publication;
  }

  #addPublication(): PendingResource<Publication> {
    const { ingressStreamId, isIngressExclusive } = this.#config.settings;
    return isIngressExclusive
      ? new PendingResource<Publication>({
          add: () => this.#aeron.asyncAddExclusivePublication(this.channel, ingressStreamId),
          get: (registrationId) => this.#aeron.getExclusivePublication(registrationId),
          remove: (registrationId) => this.#aeron.asyncRemovePublication(registrationId),
        })
      : addConcurrentPublication(this.#aeron, this.channel, ingressStreamId);
  }
}
