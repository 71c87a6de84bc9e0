// SPDX-License-Identifier: Apache-2.0
/**
 * Implements the operations that publications, subscriptions, images and counters call on their client. The interfaces
 * are in resource-conductor.ts.
 */

import { channelStatusOf, findLocalSocketAddresses, renumberedCommandsProblem, toAscii } from '@aeron/codecs/internal';
import { AeronError } from '@aeron/core';
import { type Clock, checkArgument, Expect, type Scheduler, withFields } from '@aeron/core/internal';
import type { DeliveryConductor, Publication, PublicationConductor } from '../publication/publication.ts';
import type { Subscription, SubscriptionConductor } from '../subscription/subscription.ts';
import { checkedId } from '../waiting/arguments.ts';
import type { DestinationChange, WaitOptions } from '../waiting/resource-conductor.ts';
import type { WaitSchedule } from '../waiting/wait-schedule.ts';
import type { ConductorDependencies } from './conductor-dependencies.ts';
import type { Counter, CounterConductor } from './counter.ts';

const MAX_REJECTION_REASON_LENGTH = 1023;
/** How long a log stays mapped after the application has closed its publication or subscription. */
const EXPLICIT_CLOSE_LINGER_NS = 1_000_000_000;

export class ConductorFacade implements PublicationConductor, SubscriptionConductor, CounterConductor {
  readonly clock: Clock;
  readonly scheduler: Scheduler;
  readonly waitSchedule: WaitSchedule;
  readonly usesAgentInvoker: boolean;
  readonly #conductor: ConductorDependencies;

  constructor(conductor: ConductorDependencies) {
    this.clock = conductor.config.platform.clock;
    this.scheduler = conductor.config.platform.scheduler;
    this.waitSchedule = conductor.waitSchedule;
    this.usesAgentInvoker = conductor.config.dependencies.useConductorAgentInvoker === true;
    this.#conductor = conductor;
  }

  get isClosed(): boolean {
    return !this.#conductor.callbacks.guard.isActive;
  }

  get closeReason(): Error | undefined {
    return this.#conductor.closeReason;
  }

  get deliveries(): DeliveryConductor {
    return this.#conductor.deliveries;
  }

  reportError(error: unknown): void {
    this.#conductor.callbacks.reportError(error);
  }

  channelStatus(channelStatusId: number): number {
    return channelStatusOf(channelStatusId, (counterId) => this.#conductor.counters.getRoundedCounterValue(counterId));
  }

  localSocketAddresses(channelStatusId: number): string[] {
    return findLocalSocketAddresses(this.#conductor.counters, this.channelStatus(channelStatusId), channelStatusId);
  }

  service(): number {
    return this.#conductor.service();
  }

  releasePublication(publication: Publication): void {
    if (this.#conductor.callbacks.guard.mayRelease()) {
      this.removePublication(publication);
    }
  }

  releaseSubscription(subscription: Subscription): void {
    if (this.#conductor.callbacks.guard.mayRelease()) {
      this.removeSubscription(subscription, false);
      this.#conductor.callbacks.flush();
    }
  }

  releaseCounter(counter: Counter): void {
    if (this.#conductor.callbacks.guard.mayRelease()) {
      this.removeCounter(counter);
    }
  }

  /** Closes a publication in this client and removes it at the driver. */
  removePublication(publication: Publication): void {
    const { resources, logs, commands, callbacks } = this.#conductor;
    const { registrationId, originalRegistrationId, logBuffers, isRevokeRequested } = publication;
    this.#conductor.deliveries.onClose(publication);
    publication.closeLocally();
    if (resources.delete(registrationId, publication)) {
      callbacks.diagnostics.onPublication('remove', publication);
      logs.release(originalRegistrationId, logBuffers, this.clock.nanoTime() + EXPLICIT_CLOSE_LINGER_NS);
      commands.send('REMOVE_PUBLICATION', { registrationId, revokeFlag: isRevokeRequested });
    }
  }

  /** Closes a subscription and removes it at the driver. `isCancellation` means the driver has not confirmed it yet. */
  removeSubscription(subscription: Subscription, isCancellation: boolean): void {
    const { resources, commands, callbacks } = this.#conductor;
    const { registrationId } = subscription;
    const wasOpen = resources.delete(registrationId, subscription);
    if (wasOpen && !isCancellation) {
      callbacks.diagnostics.onSubscription('remove', subscription);
    }
    this.closeSubscription(subscription, EXPLICIT_CLOSE_LINGER_NS);
    if (wasOpen) {
      commands.send('REMOVE_SUBSCRIPTION', { registrationId }, isCancellation);
    }
  }

  /** Closes a subscription in this client, without notifying the driver. */
  closeSubscription(subscription: Subscription, lingerNs: number): void {
    const { logs, callbacks } = this.#conductor;
    const images = subscription.closeLocally();
    const deadlineNs = this.clock.nanoTime() + lingerNs;
    for (const image of images) {
      logs.release(image.correlationId, image.logBuffers, deadlineNs);
    }
    for (const image of images) {
      callbacks.onImage('unavailable', subscription, image);
    }
  }

  /** Removes a counter from this client. If the client owns the counter, the driver also frees it. */
  removeCounter(counter: Counter): void {
    const { resources, commands, callbacks } = this.#conductor;
    if (resources.delete(counter.correlationId, counter)) {
      callbacks.diagnostics.onCounter('remove', counter);
      if (counter.isClientOwned) {
        commands.send('REMOVE_COUNTER', { registrationId: counter.registrationId });
      }
    }
  }

  async changeDestination(change: DestinationChange, options?: WaitOptions): Promise<number> {
    const { name, fields } = this.#destinationCommand(change);
    return await this.#conductor.commands.request(name, fields, options);
  }

  asyncChangeDestination(change: DestinationChange): number {
    this.#conductor.callbacks.guard.ensureUsable();
    const { name, fields } = this.#destinationCommand(change);
    return this.#conductor.commands.send(name, fields);
  }

  async rejectImage(
    imageCorrelationId: number,
    position: number,
    reason: string,
    options?: WaitOptions,
  ): Promise<void> {
    checkArgument('reason', reason, Expect.text);
    if (reason.length > MAX_REJECTION_REASON_LENGTH) {
      const lengths = withFields`length=${reason.length} max=${MAX_REJECTION_REASON_LENGTH}`;
      throw new AeronError('INVALID_ARGUMENT', withFields`image rejection reason is too long: ${lengths}`);
    }
    this.#checkDriverVersion('rejecting an image');
    await this.#conductor.commands.request(
      'REJECT_IMAGE',
      { imageCorrelationId, position, reason: toAscii(reason) },
      options,
    );
  }

  #destinationCommand([name, resourceRegistrationId, destination]: DestinationChange) {
    if (name === 'REMOVE_DESTINATION' && typeof destination !== 'string') {
      const destinationRegistrationId = checkedId(destination, 'destination');
      this.#checkDriverVersion('removing a destination by id');
      const fields = { resourceRegistrationId, destinationRegistrationId };
      return { name: 'REMOVE_DESTINATION_BY_ID', fields } as const;
    }
    return { name, fields: { resourceRegistrationId, channel: destination as string } };
  }

  /**
   * Throws CONTROL_PROTOCOL if the driver is too old for the command. Aeron renumbered some command type ids, so an
   * older driver would misread them.
   */
  #checkDriverVersion(operation: string): void {
    const problem = renumberedCommandsProblem(this.#conductor.driverVersions);
    if (problem !== undefined) {
      throw new AeronError('CONTROL_PROTOCOL', withFields`${operation} ${problem}`);
    }
  }
}
