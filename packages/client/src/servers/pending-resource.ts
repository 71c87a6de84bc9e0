// SPDX-License-Identifier: Apache-2.0
/** A publication, subscription or counter that was requested from the driver, for code that polls without awaiting. */

import { toAscii } from '@aeron/codecs/internal';
import type { Aeron } from '../api/aeron.ts';
import type { Counter, CounterDetails } from '../conductor/counter.ts';
import { isTemporaryRejection } from '../conductor/driver-commands.ts';
import type { ImageHandlers } from '../conductor/registrations.ts';
import type { ExclusivePublication } from '../publication/exclusive-publication.ts';
import type { Subscription } from '../subscription/subscription.ts';

/** The non-blocking client calls that add, get and remove one kind of resource. */
export interface ResourceCalls<R> {
  /** Sends the request to the media driver. @returns the registration id. */
  add(): number;
  /** Returns the resource, or null until the driver responds. @throws RegistrationError if the driver rejected it. */
  get(registrationId: number): R | null;
  /** Removes the resource, or cancels the request. */
  remove(registrationId: number): void;
}

type CounterDescription = Exclude<CounterDetails, string> & { readonly typeId: number };

/** The retry delay after a temporary rejection, which occurs while an endpoint of the same channel is closing. */
const RETRY_DELAY_NS = 20_000_000;
const NO_HANDLERS: ImageHandlers = { availableImageHandler: null, unavailableImageHandler: null };

export class PendingResource<R> {
  readonly #calls: ResourceCalls<R>;
  /** The registration id of the last request. It changes when a temporarily rejected request is retried. */
  registrationId: number;
  #retryAtNs: number | undefined;

  constructor(calls: ResourceCalls<R>) {
    this.#calls = calls;
    this.registrationId = calls.add();
  }

  /** Returns the resource, or undefined while it is pending. @throws RegistrationError on a permanent rejection. */
  poll(nowNs: number): R | undefined {
    if (this.#retryAtNs !== undefined) {
      if (nowNs < this.#retryAtNs) {
        return undefined;
      }
      this.#retryAtNs = undefined;
      this.registrationId = this.#calls.add();
    }
    try {
      return this.#calls.get(this.registrationId) ?? undefined;
    } catch (error) {
      if (!isTemporaryRejection(error)) {
        throw error;
      }
      this.#retryAtNs = nowNs + RETRY_DELAY_NS;
      return undefined;
    }
  }

  /** Removes the resource, or cancels its request if the driver has not responded yet. */
  cancel(): void {
    if (this.#retryAtNs === undefined) {
      this.#calls.remove(this.registrationId);
    }
  }
}

export function addPublication(aeron: Aeron, channel: string, streamId: number): PendingResource<ExclusivePublication> {
  return new PendingResource({
    add: () => aeron.asyncAddExclusivePublication(toAscii(channel), streamId),
    get: (registrationId) => aeron.getExclusivePublication(registrationId),
    remove: (registrationId) => aeron.asyncRemovePublication(registrationId),
  });
}

export function addSubscription(
  aeron: Aeron,
  channel: string,
  streamId: number,
  handlers: ImageHandlers = NO_HANDLERS,
): PendingResource<Subscription> {
  return new PendingResource({
    add: () => aeron.asyncAddSubscription(toAscii(channel), streamId, handlers),
    get: (registrationId) => aeron.getSubscription(registrationId),
    remove: (registrationId) => aeron.asyncRemoveSubscription(registrationId),
  });
}

export function addCounter(aeron: Aeron, { typeId, ...details }: CounterDescription): PendingResource<Counter> {
  return new PendingResource({
    add: () => aeron.asyncAddCounter(typeId, details),
    get: (registrationId) => aeron.getCounter(registrationId),
    remove: (registrationId) => aeron.asyncRemoveCounter(registrationId),
  });
}

/** Like `Aeron.addCounter`, but takes the type id, label and key as one object. */
export function addDescribedCounter(aeron: Aeron, { typeId, ...details }: CounterDescription): Promise<Counter> {
  return aeron.addCounter(typeId, details);
}
