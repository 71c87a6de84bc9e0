// SPDX-License-Identifier: Apache-2.0
/**
 * Waits until the connected receivers of a publication have received everything that was offered. The client does this
 * in `flush`, when it closes, and when the process is about to exit. See docs/internals/transport.md#delivery-at-close.
 */
import { type DeliveryState, DRIVER_COUNTERS, NO_CHANNEL_STATUS_ID, Receipts } from '@aeron/codecs/internal';
import { AeronError, NULL_COUNTER_ID } from '@aeron/core';
import { checkOptions, type MessageText, NS_PER_MS, realTime, WAIT_OPTIONS, withFields } from '@aeron/core/internal';
import type { Publication } from '../publication/publication.ts';
import { timeoutOptionMs } from '../waiting/arguments.ts';
import { closedError } from '../waiting/client-guard.ts';
import type { WaitOptions } from '../waiting/resource-conductor.ts';
import { Waiter, waitUntil } from '../waiting/waiter.ts';
import type { ConductorDependencies } from './conductor-dependencies.ts';

const DEFAULT_CLOSE_TIMEOUT_NS = 3e9;

type DeliveryProbe = () => DeliveryState;
const ALWAYS_DELIVERED_PROBE: DeliveryProbe = () => 'delivered';

/**
 * Work that must end before the client closes. A responder's unread requests are lost unless the next responder has
 * subscribed, and a subject publisher has queued messages.
 */
export interface Handover {
  isPending(): boolean;
  /** Closes the responder or the subject publisher. */
  start(): void;
}

export class DeliveryTracker {
  readonly handovers = new Set<Handover>();
  /**
   * How long a close waits for delivery; 0 disables the wait. With an agent invoker the default is 0, because the
   * application may stop calling the invoker after the close.
   */
  readonly closeTimeoutNs: number;
  readonly #conductor: ConductorDependencies;
  readonly #isDriverGone: () => boolean;
  /**
   * The publications whose messages must be delivered at close. Publications from `asyncAddPublication` and similar
   * calls are excluded by default, because they carry protocols that have their own acknowledgements.
   */
  readonly #trackedPublications = new Set<Publication>();
  readonly #activeDeliveries = new Set<Promise<void>>();
  /** The abandoned position that each publication started with, or that was last reported to the application. */
  readonly #knownAbandonedPositions = new WeakMap<Publication, number>();
  /** When the client's close stops waiting for delivery. Infinity until the client starts to close. */
  #closeDeadlineNs = Number.POSITIVE_INFINITY;

  constructor(conductor: ConductorDependencies, isDriverGone: () => boolean) {
    const { settings, dependencies } = conductor.config;
    this.closeTimeoutNs =
      settings.closeTimeoutNs ?? (dependencies.useConductorAgentInvoker ? 0 : DEFAULT_CLOSE_TIMEOUT_NS);
    this.#conductor = conductor;
    this.#isDriverGone = isDriverGone;
  }

  /** Makes the client wait for this publication's delivery on close. */
  include(publication: Publication): void {
    this.#markAbandonedAsKnown(publication);
    if (this.closeTimeoutNs > 0 && !publication.isClosed) {
      this.#trackedPublications.add(publication);
      new Receipts(publication.logBuffers.metadata).isDeliveredAtClose = true;
    }
  }

  /** Undoes `include`, for a publication whose protocol has its own acknowledgements. */
  exclude(publication: Publication): void {
    if (this.#trackedPublications.delete(publication) && !publication.isClosed) {
      new Receipts(publication.logBuffers.metadata).isDeliveredAtClose = false;
    }
  }

  /** Resolves when the deliveries of all closed publications have finished. Undefined if there are none. */
  get ended(): Promise<unknown> | undefined {
    return this.#activeDeliveries.size === 0 ? undefined : Promise.all(this.#activeDeliveries);
  }

  /** See `Publication.flush`. */
  async flush(publication: Publication, options: WaitOptions): Promise<void> {
    checkOptions('options', options, WAIT_OPTIONS);
    const { config, callbacks } = this.#conductor;
    const { signal } = options;
    const timeoutMs = timeoutOptionMs(options) ?? config.settings.driverTimeoutMs;
    const areOffersPublished = publication.markPendingOffers();
    let deadlineNs = this.#nowNs + timeoutMs * NS_PER_MS;
    let lastPositionLimit = publication.positionLimit;
    let probe: DeliveryProbe | undefined;
    const isDelivered = (): boolean => {
      if (publication.isClosed) {
        throw (
          publication.failure ??
          closedError(withFields`publication is closed: ${describeStream(publication)}`, callbacks.guard.closeReason)
        );
      }
      probe ??= areOffersPublished() ? this.#createProbe(publication) : undefined;
      const state = probe?.() ?? 'pending';
      if (state === 'delivered') {
        return true;
      }
      if (options.timeoutMs === undefined && publication.positionLimit > lastPositionLimit) {
        lastPositionLimit = publication.positionLimit;
        deadlineNs = this.#nowNs + timeoutMs * NS_PER_MS;
      }
      if (state === 'abandoned' || this.#nowNs >= deadlineNs) {
        this.#markAbandonedAsKnown(publication);
        throw notDeliveredError(publication, publication.position, state, withFields`timeoutMs=${timeoutMs}`);
      }
      return false;
    };
    await this.#poll(isDelivered, signal);
  }

  /**
   * Waits until pending calls of `offerAsync` have published their messages. Call it before closing, because closing
   * rejects those calls.
   *
   * @param publication the publication that closes. Omit it when the whole client closes. The method then waits for all
   *   publications, and for the handovers. One close timeout covers both this wait and the delivery that follows.
   * @returns undefined if there is nothing to wait for.
   */
  awaitOffers(publication?: Publication): Promise<void> | undefined {
    const checks = (publication === undefined ? [...this.#trackedPublications] : [publication])
      .filter((each) => each.hasPendingOffers && each.isConnected)
      .map((each) => each.markPendingOffers());
    if (publication === undefined) {
      this.#closeDeadlineNs = Math.min(this.#closeDeadlineNs, this.#nowNs + this.closeTimeoutNs);
      checks.push(...this.#startHandovers());
    }
    return checks.length === 0 ? undefined : this.until(() => checks.every((isDone) => isDone()));
  }

  /** Starts all or none, so that no responder of this client takes over. @returns a check for each of them. */
  #startHandovers(): (() => boolean)[] {
    const handovers = [...this.handovers];
    if (this.closeTimeoutNs === 0 || !handovers.some((each) => each.isPending())) {
      return [];
    }
    return handovers.map((each) => {
      realTime.queueMicrotask(each.start); // the client may be closed from a handler that allows no other calls
      return () => !each.isPending();
    });
  }

  /** Waits until the condition holds, the close timeout expires, or the client or driver is gone. */
  async until(condition: () => boolean): Promise<void> {
    const deadlineNs = Math.min(this.#nowNs + this.closeTimeoutNs, this.#closeDeadlineNs);
    const { guard } = this.#conductor.callbacks;
    await this.#poll(
      () => condition() || this.#nowNs >= deadlineNs || guard.state === 'closed' || this.#isDriverGone(),
    );
  }

  /**
   * Starts to wait for the delivery of a publication that the application closes. Call it while the publication is
   * still open. The log stays mapped until the delivery has finished.
   */
  onClose(publication: Publication): void {
    const wasTracked = this.#trackedPublications.delete(publication);
    if (publication.failure !== undefined) {
      new Receipts(publication.logBuffers.metadata).isDeliveredAtClose = false;
    } else if (wasTracked && !publication.isRevokeRequested) {
      this.#startDeliveryWait(publication);
    }
  }

  /**
   * Waits for all deliveries when the process is about to exit. A driver in this process would otherwise stop with the
   * process, before it has sent everything.
   */
  readonly onProcessExit = (): void => {
    for (const publication of this.#trackedPublications) {
      this.#startDeliveryWait(publication);
    }
  };

  #startDeliveryWait(publication: Publication): void {
    const { logs, callbacks } = this.#conductor;
    const { position, logBuffers, originalRegistrationId } = publication;
    const probe = callbacks.guard.closeReason === undefined ? this.#createProbe(publication) : ALWAYS_DELIVERED_PROBE;
    if (probe() === 'delivered') {
      return;
    }
    logBuffers.referenceCount++;
    const delivery = this.until(() => probe() !== 'pending').then(() => {
      const state = probe();
      if (state !== 'delivered') {
        this.#trackedPublications.delete(publication);
        new Receipts(logBuffers.metadata).isDeliveredAtClose = false; // so that the driver does not also wait
        const details = this.#isDriverGone()
          ? 'driver=gone'
          : withFields`closeTimeoutMs=${this.closeTimeoutNs / NS_PER_MS}`;
        callbacks.reportError(notDeliveredError(publication, position, state, details));
      }
      logs.release(
        originalRegistrationId,
        logBuffers,
        this.#nowNs + this.#conductor.config.settings.resourceLingerDurationNs,
      );
      this.#activeDeliveries.delete(delivery);
    });
    this.#activeDeliveries.add(delivery);
  }

  #markAbandonedAsKnown(publication: Publication): void {
    if (!publication.isClosed) {
      this.#knownAbandonedPositions.set(publication, new Receipts(publication.logBuffers.metadata).abandonedPosition);
    }
  }

  /** Returns a function that tells whether everything published so far has been delivered. */
  #createProbe(publication: Publication): DeliveryProbe {
    const { position, originalRegistrationId, isConnected } = publication;
    // An IPC stream counts as delivered, because its subscribers read directly from the publication's log buffer.
    if (publication.channelStatusId === NO_CHANNEL_STATUS_ID) {
      return ALWAYS_DELIVERED_PROBE;
    }
    const receipts = new Receipts(publication.logBuffers.metadata);
    if (receipts.isSupported) {
      if (isConnected && receipts.stateAt(position) === 'pending') {
        receipts.request();
        publication.wakeSender();
      }
      const knownAbandonedPosition = this.#knownAbandonedPositions.get(publication) ?? 0;
      return () => {
        // A later receiver's acknowledgement does not make up for what an earlier receiver has missed.
        const state = receipts.abandonedPosition > knownAbandonedPosition ? 'abandoned' : receipts.stateAt(position);
        // Without receivers there is nothing to wait for. Those that were not abandoned have unsubscribed.
        return state === 'pending' && !isConnected ? 'delivered' : state;
      };
    }
    // A Java or C driver reports only what it has sent, so sent data counts as delivered. That is enough, because the
    // driver outlives this client, and retransmits lost data.
    const { counters } = this.#conductor;
    const id = counters.findByTypeIdAndRegistrationId(DRIVER_COUNTERS.SENDER_POSITION.typeId, originalRegistrationId);
    const isUnsent = (): boolean =>
      id !== NULL_COUNTER_ID &&
      counters.getRoundedCounterValue(id) < position &&
      counters.getRoundedRegistrationId(id) === originalRegistrationId;
    const unsentState = isConnected ? 'pending' : 'abandoned';
    return () => (isUnsent() ? unsentState : 'delivered');
  }

  get #nowNs(): number {
    return this.#conductor.config.platform.clock.nanoTime();
  }

  /**
   * Polls a condition every millisecond, because acknowledgements do not wake the client. With an agent invoker, this
   * also runs the client's duty cycles.
   */
  #poll(condition: () => boolean, signal?: AbortSignal): Promise<unknown> {
    const { config, waitSchedule } = this.#conductor;
    let hasWaited = false;
    const probe = (): true | undefined => {
      if (hasWaited && config.dependencies.useConductorAgentInvoker) {
        config.dependencies.driverAgentInvoker?.invoke();
        this.#conductor.service();
      }
      hasWaited = true;
      return condition() || undefined;
    };
    return waitUntil(new Waiter(waitSchedule.anyEventSource, { eagerPolls: 0, mustPoll: true }), probe, { signal });
  }
}

function describeStream({ channel, streamId }: Publication): MessageText {
  return withFields`channel=${channel} streamId=${streamId}`;
}

function notDeliveredError(
  publication: Publication,
  position: number,
  state: DeliveryState,
  details: MessageText,
): AeronError {
  const advice =
    state === 'abandoned'
      ? 'A receiver has failed or restarted, or is unreachable'
      : 'A subscriber is too slow, or a receiver is unreachable. Call flush with a longer timeout before closing';
  return new AeronError(
    'NOT_DELIVERED',
    withFields`the last messages were not acknowledged: ${describeStream(publication)} position=${position} ${details}. ${advice}`,
  );
}
