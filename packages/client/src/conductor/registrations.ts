// SPDX-License-Identifier: Apache-2.0
/**
 * Finds and removes the client's resources by the id that the application holds: the registration id of a publication,
 * subscription or counter, or the correlation id of a command that adds one.
 */

import { NULL_VALUE } from '@aeron/codecs/internal';
import { AeronError } from '@aeron/core';
import { withFields } from '@aeron/core/internal';
import { Publication } from '../publication/publication.ts';
import {
  type AvailableImageHandler,
  Subscription,
  type UnavailableImageHandler,
} from '../subscription/subscription.ts';
import type { ConductorDependencies } from './conductor-dependencies.ts';
import type { ConductorFacade } from './conductor-facade.ts';
import { Counter } from './counter.ts';
import type { PendingCommand } from './driver-commands.ts';
import type { ClientCommandName } from './driver-proxy.ts';
import type { Resource, ResourceClass } from './resource-map.ts';

/** The image handlers of one subscription. An omitted handler defaults to the client's handler; null means none. */
export interface ImageHandlers {
  readonly availableImageHandler?: AvailableImageHandler | null;
  readonly unavailableImageHandler?: UnavailableImageHandler | null;
}

export class Registrations {
  readonly #conductor: ConductorDependencies;
  readonly #facade: ConductorFacade;

  constructor(conductor: ConductorDependencies, facade: ConductorFacade) {
    this.#conductor = conductor;
    this.#facade = facade;
  }

  /** Creates a subscription as soon as ADD_SUBSCRIPTION is sent, so that it exists before any image arrives. */
  openSubscription(registrationId: number, channel: string, streamId: number, handlers: ImageHandlers): void {
    const { config, resources } = this.#conductor;
    const { dependencies } = config;
    const { availableImageHandler = dependencies.availableImageHandler } = handlers;
    const { unavailableImageHandler = dependencies.unavailableImageHandler } = handlers;
    const subscription = new Subscription({
      conductor: this.#facade,
      channel,
      streamId,
      registrationId,
      availableImageHandler: availableImageHandler ?? undefined,
      unavailableImageHandler: unavailableImageHandler ?? undefined,
    });
    resources.set(registrationId, subscription);
  }

  /**
   * Returns the resource that an `asyncAdd…` call added.
   *
   * @returns null until the driver responds, and when the id belongs to no resource of this class.
   * @throws RegistrationError when the driver rejected the command; only the first call after the rejection throws.
   */
  get<R extends Resource>(correlationId: number, resourceClass: ResourceClass<R>): R | null {
    const { callbacks, commands, resources } = this.#conductor;
    callbacks.guard.ensureUsable();
    if (commands.find(correlationId) !== undefined) {
      this.#conductor.service();
      if (commands.find(correlationId) !== undefined) {
        return null;
      }
    }
    const resource = resources.find(correlationId, resourceClass);
    if (resource !== undefined) {
      return resource;
    }
    const rejection = resources.takeRejection(correlationId);
    if (rejection !== undefined) {
      throw rejection;
    }
    return null;
  }

  /** Removes a publication, or cancels the command that adds it. */
  removePublication(registrationId: number): void {
    if (!this.#canRemove(registrationId)) {
      return;
    }
    const publication = this.#conductor.resources.findWithClassCheck(registrationId, Publication);
    if (publication !== undefined) {
      this.#facade.removePublication(publication);
    } else if (this.#cancelPendingAdd(registrationId, ['ADD_PUBLICATION', 'ADD_EXCLUSIVE_PUBLICATION'])) {
      this.#conductor.commands.send('REMOVE_PUBLICATION', { registrationId, revokeFlag: false }, true);
    }
  }

  /** Removes a subscription, or cancels the command that adds it. */
  removeSubscription(registrationId: number): void {
    if (!this.#canRemove(registrationId)) {
      return;
    }
    const subscription = this.#conductor.resources.findWithClassCheck(registrationId, Subscription);
    if (subscription !== undefined) {
      const wasPending = this.#cancelPendingAdd(registrationId, ['ADD_SUBSCRIPTION']);
      this.#facade.removeSubscription(subscription, wasPending);
      this.#conductor.callbacks.flush();
    }
  }

  /** Removes a counter, or cancels the command that adds it. */
  removeCounter(registrationId: number): void {
    if (!this.#canRemove(registrationId)) {
      return;
    }
    const counter = this.#conductor.resources.findWithClassCheck(registrationId, Counter);
    if (counter !== undefined) {
      counter.closeLocally();
      this.#facade.removeCounter(counter);
    } else if (this.#cancelPendingAdd(registrationId, ['ADD_COUNTER'])) {
      this.#conductor.commands.send('REMOVE_COUNTER', { registrationId }, true);
    } else {
      // The driver never frees a static counter, so no REMOVE_COUNTER is sent.
      this.#cancelPendingAdd(registrationId, ['ADD_STATIC_COUNTER']);
    }
  }

  /** Removes any resource that the driver created for a request that timed out or was aborted. */
  withdraw({ correlationId, name }: PendingCommand): void {
    const { callbacks, commands, resources } = this.#conductor;
    if (!callbacks.guard.isActive) {
      return;
    }
    try {
      if (name === 'ADD_PUBLICATION' || name === 'ADD_EXCLUSIVE_PUBLICATION') {
        commands.send('REMOVE_PUBLICATION', { registrationId: correlationId, revokeFlag: false }, true);
      } else if (name === 'ADD_COUNTER') {
        commands.send('REMOVE_COUNTER', { registrationId: correlationId }, true);
      } else if (name === 'ADD_SUBSCRIPTION') {
        const subscription = resources.find(correlationId, Subscription);
        if (subscription !== undefined) {
          this.#facade.removeSubscription(subscription, true);
        }
      }
    } catch (error) {
      callbacks.reportError(error);
    }
  }

  #canRemove(registrationId: number): boolean {
    return registrationId !== NULL_VALUE && this.#conductor.callbacks.guard.mayRelease();
  }

  /** Cancels a pending command if its name is in `names`. @returns whether it was cancelled. */
  #cancelPendingAdd(correlationId: number, names: readonly ClientCommandName[]): boolean {
    const { commands } = this.#conductor;
    const name = commands.find(correlationId)?.name;
    if (name === undefined || !names.includes(name)) {
      return false;
    }
    const reason = new AeronError(
      'CLOSED',
      withFields`the add request was cancelled, because the resource was removed while being added: correlationId=${correlationId}`,
    );
    commands.take(correlationId)?.waiter?.reject(reason);
    return true;
  }
}
