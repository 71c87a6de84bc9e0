// SPDX-License-Identifier: Apache-2.0
/**
 * Adds the two streams of a control session without waiting for the media driver.
 *
 * The driver gives the request publication a session id that is unique on its stream. The response channel carries the
 * same id, so clients that share a response channel get only their own responses. With `control-mode=response` the
 * archive answers at the address that the requests come from. Then the subscription comes first, because the request
 * channel names it.
 */
import type { Aeron, ExclusivePublication, Subscription } from '@aeron/client';
import { addPublication, addSubscription, type PendingResource } from '@aeron/client/internal';
import { ChannelUri } from '@aeron/codecs/internal';
import type { ArchiveClientConfig } from '../config/archive-client-options.ts';

export class ControlStreams {
  readonly #aeron: Aeron;
  readonly #config: ArchiveClientConfig;
  readonly #isResponseMode: boolean;
  #pendingPublication: PendingResource<ExclusivePublication> | undefined;
  #pendingSubscription: PendingResource<Subscription> | undefined;
  #publication: ExclusivePublication | undefined;
  #subscription: Subscription | undefined;

  constructor(aeron: Aeron, config: ArchiveClientConfig) {
    this.#aeron = aeron;
    this.#config = config;
    this.#isResponseMode = ChannelUri.isControlModeResponse(config.channels.response);
  }

  get publication(): ExclusivePublication | undefined {
    return this.#publication;
  }

  get subscription(): Subscription | undefined {
    return this.#subscription;
  }

  /** Asks for the second stream as soon as the first is there. @throws RegistrationError if the driver refuses one. */
  poll(): void {
    const nowNs = this.#config.platform.clock.nanoTime();
    if (this.#isResponseMode) {
      this.#pollSubscription(nowNs);
    }
    if (this.#publication === undefined && (!this.#isResponseMode || this.#subscription !== undefined)) {
      this.#pendingPublication ??= this.#addPublication();
      this.#publication = this.#pendingPublication.poll(nowNs);
    }
    if (this.#publication !== undefined) {
      this.#pollSubscription(nowNs);
    }
  }

  /** Closes both streams, or cancels the requests for them. */
  close(): void {
    this.#pendingPublication?.cancel();
    this.#pendingSubscription?.cancel();
  }

  #pollSubscription(nowNs: number): void {
    this.#pendingSubscription ??= this.#addSubscription();
    this.#subscription ??= this.#pendingSubscription.poll(nowNs);
  }

  #addPublication(): PendingResource<ExclusivePublication> {
    const { channels, settings } = this.#config;
    const uri = ChannelUri.parse(channels.request);
    if (this.#subscription !== undefined) {
      uri.put('response-correlation-id', String(this.#subscription.registrationId));
    }
    return addPublication(this.#aeron, uri.toString(), settings.controlRequestStreamId);
  }

  #addSubscription(): PendingResource<Subscription> {
    const { channels, settings } = this.#config;
    const uri = ChannelUri.parse(channels.response);
    if (this.#publication !== undefined) {
      uri.put('session-id', String(this.#publication.sessionId));
    }
    return addSubscription(this.#aeron, uri.toString(), settings.controlResponseStreamId);
  }
}
