// SPDX-License-Identifier: Apache-2.0
/**
 * Waits until the connected receivers of a publication have what was offered: for `flush`, for closing, and when the
 * program has reached its end. See ADR 176.
 */
import { type DeliveryState, DRIVER_COUNTERS, NO_CHANNEL_STATUS_ID, Receipts } from '@aeron/codecs/internal';
import { AeronError, NULL_COUNTER_ID } from '@aeron/core';
import { NS_PER_MS } from '@aeron/core/internal';
import type { Publication } from '../publication/publication.ts';
import { timeoutOf } from '../waiting/arguments.ts';
import { closedError } from '../waiting/client-guard.ts';
import type { WaitOptions } from '../waiting/resource-conductor.ts';
import { Waiter, waitUntil } from '../waiting/waiter.ts';
import type { ConductorDependencies } from './conductor-dependencies.ts';

const DEFAULT_CLOSE_TIMEOUT_NS = 3e9;

type Probe = () => DeliveryState;
const DELIVERED: Probe = () => 'delivered';

export class Deliveries {
  /**
   * 0 if closing does not wait. An application that runs the client's duty cycles can't be assumed to go on with that.
   */
  readonly closeTimeoutNs: number;
  readonly #conductor: ConductorDependencies;
  readonly #isDriverGone: () => boolean;
  /**
   * The publications that closing waits for. Those of polled code, which has its own acknowledgements, are not among
   * them.
   */
  readonly #included = new Set<Publication>();
  readonly #running = new Set<Promise<void>>();
  /** Set when the client begins to close. */
  #closeDeadlineNs = Number.POSITIVE_INFINITY;

  constructor(conductor: ConductorDependencies, isDriverGone: () => boolean) {
    const { settings, dependencies } = conductor.config;
    this.closeTimeoutNs =
      settings.closeTimeoutNs ?? (dependencies.useConductorAgentInvoker ? 0 : DEFAULT_CLOSE_TIMEOUT_NS);
    this.#conductor = conductor;
    this.#isDriverGone = isDriverGone;
  }

  /** Makes closing wait for a publication. */
  include(publication: Publication): void {
    if (this.closeTimeoutNs > 0 && !publication.isClosed) {
      this.#included.add(publication);
      new Receipts(publication.logBuffers.metadata).isDeliveredAtClose = true;
    }
  }

  /** Resolves when the deliveries of all closed publications have ended. Undefined if there are none. */
  get ended(): Promise<unknown> | undefined {
    return this.#running.size === 0 ? undefined : Promise.all(this.#running);
  }

  /** See `Publication.flush`. */
  async flush(publication: Publication, options: WaitOptions): Promise<void> {
    const { config, callbacks } = this.#conductor;
    const { signal } = options;
    const timeoutMs = timeoutOf(options) ?? config.settings.driverTimeoutMs;
    const arePublished = publication.markPendingOffers();
    let deadlineNs = this.#nowNs + timeoutMs * NS_PER_MS;
    let limit = publication.positionLimit;
    let probe: Probe | undefined;
    const isDelivered = (): boolean => {
      if (publication.isClosed) {
        throw closedError(`the publication is closed: ${streamOf(publication)}`, callbacks.guard.closeReason);
      }
      probe ??= arePublished() ? this.#probeOf(publication) : undefined;
      const state = probe?.() ?? 'pending';
      if (state === 'delivered') {
        return true;
      }
      if (options.timeoutMs === undefined && publication.positionLimit > limit) {
        limit = publication.positionLimit;
        deadlineNs = this.#nowNs + timeoutMs * NS_PER_MS;
      }
      if (state === 'abandoned' || this.#nowNs >= deadlineNs) {
        throw notDelivered(publication, publication.position, state, `timeoutMs=${timeoutMs}`);
      }
      return false;
    };
    await this.#poll(isDelivered, signal);
  }

  /**
   * Gives pending calls of `offerAsync` the time to be published, before a close rejects them.
   *
   * @param publication by default all, for a client that closes. Then this wait and the deliveries share one time
   * limit.
   * @returns undefined if there is nothing to wait for.
   */
  awaitOffers(publication?: Publication): Promise<void> | undefined {
    const marks = (publication === undefined ? [...this.#included] : [publication])
      .filter((each) => each.hasPendingOffers && each.isConnected)
      .map((each) => each.markPendingOffers());
    if (publication === undefined) {
      this.#closeDeadlineNs = Math.min(this.#closeDeadlineNs, this.#nowNs + this.closeTimeoutNs);
    }
    return marks.length === 0 ? undefined : this.until(() => marks.every((arePublished) => arePublished()));
  }

  /** Waits until the condition holds, or the time of a close is over. */
  async until(condition: () => boolean): Promise<void> {
    const deadlineNs = Math.min(this.#nowNs + this.closeTimeoutNs, this.#closeDeadlineNs);
    const { guard } = this.#conductor.callbacks;
    await this.#poll(
      () => condition() || this.#nowNs >= deadlineNs || guard.state === 'closed' || this.#isDriverGone(),
    );
  }

  /** Call it before the application's close takes effect. The log stays mapped until the delivery has ended. */
  onClose(publication: Publication): void {
    if (this.#included.delete(publication) && !publication.isRevokeRequested) {
      this.#deliver(publication);
    }
  }

  /** A driver in this process would end with the program. */
  readonly onProgramEnd = (): void => {
    for (const publication of this.#included) {
      this.#deliver(publication);
    }
  };

  #deliver(publication: Publication): void {
    const { logs, callbacks } = this.#conductor;
    const { position, logBuffers, originalRegistrationId } = publication;
    const probe = callbacks.guard.closeReason === undefined ? this.#probeOf(publication) : DELIVERED;
    if (probe() === 'delivered') {
      return;
    }
    logBuffers.referenceCount++;
    const delivery = this.until(() => probe() !== 'pending').then(() => {
      const state = probe();
      if (state !== 'delivered') {
        this.#included.delete(publication);
        new Receipts(logBuffers.metadata).isDeliveredAtClose = false; // the driver need not wait again
        const details = this.#isDriverGone() ? 'driver=gone' : `closeTimeoutMs=${this.closeTimeoutNs / NS_PER_MS}`;
        callbacks.reportError(notDelivered(publication, position, state, details));
      }
      logs.release(
        originalRegistrationId,
        logBuffers,
        this.#nowNs + this.#conductor.config.settings.resourceLingerDurationNs,
      );
      this.#running.delete(delivery);
    });
    this.#running.add(delivery);
  }

  /** Starts to find out whether what is published now has been delivered. */
  #probeOf(publication: Publication): Probe {
    const { position, originalRegistrationId } = publication;
    // The subscribers of an IPC stream read the publication's own log.
    if (publication.channelStatusId === NO_CHANNEL_STATUS_ID || !publication.isConnected) {
      return DELIVERED;
    }
    const receipts = new Receipts(publication.logBuffers.metadata);
    if (receipts.isSupported) {
      if (receipts.stateAt(position) === 'pending') {
        receipts.request();
        publication.wakeSender();
      }
      return () => receipts.stateAt(position);
    }
    // A Java or C driver only tells what it has sent. It outlives this client, and retransmits what is lost.
    const { counters } = this.#conductor;
    const id = counters.findByTypeIdAndRegistrationId(DRIVER_COUNTERS.SENDER_POSITION.typeId, originalRegistrationId);
    const isUnsent = (): boolean =>
      id !== NULL_COUNTER_ID &&
      counters.getCounterValue(id) < position &&
      counters.getCounterRegistrationId(id) === originalRegistrationId;
    return () => (isUnsent() ? 'pending' : 'delivered');
  }

  get #nowNs(): number {
    return this.#conductor.config.platform.clock.nanoTime();
  }

  /**
   * Tests a condition once per millisecond, because no wait queue announces receipts. Meanwhile it runs a client that
   * the application invokes.
   */
  #poll(condition: () => boolean, signal?: AbortSignal): Promise<unknown> {
    const { config, waits } = this.#conductor;
    let hasWaited = false;
    const probe = (): true | undefined => {
      if (hasWaited && config.dependencies.useConductorAgentInvoker) {
        config.dependencies.driverAgentInvoker?.invoke();
        this.#conductor.service();
      }
      hasWaited = true;
      return condition() || undefined;
    };
    return waitUntil(new Waiter(waits.anything, { eagerTurns: 0, mustPoll: true }), probe, { signal });
  }
}

function streamOf({ channel, streamId }: Publication): string {
  return `channel=${channel} streamId=${streamId}`;
}

function notDelivered(publication: Publication, position: number, state: DeliveryState, details: string): AeronError {
  const advice =
    state === 'abandoned'
      ? 'A receiver has fallen silent or has failed'
      : 'A subscriber is too slow, or a receiver can not be reached. Call flush with a longer timeout before closing';
  return new AeronError(
    'NOT_DELIVERED',
    `the last messages were not confirmed: ${streamOf(publication)} position=${position} ${details}. ${advice}`,
  );
}
