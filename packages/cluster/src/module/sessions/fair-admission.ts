// SPDX-License-Identifier: Apache-2.0
/**
 * Divides the services' processing time fairly among the callers. `fair-scheduler.ts` has the rules, and this file
 * supplies their inputs: the accounts of callers and sessions, the costs that the services report, and the delay until
 * a message reaches the services. See docs/internals/consensus.md#admission.
 */
import type { ServiceCostsFields } from '@aeron/codecs/internal-cluster';
import type { ServiceLink } from '../base/service-link.ts';
import type { SessionDependencies } from '../base/session-dependencies.ts';
import { AdmissionCaller, AdmissionSession } from './admission-accounts.ts';
import { FairScheduler, type ServiceRoute, type WorkItem } from './fair-scheduler.ts';
import type { IngressMessage } from './ingress-message.ts';

/** Limits admitted but unfinished work, as processing time. Under overload, a cheap call waits about this long. */
const MAX_IN_FLIGHT_NS = 100e6;
const REVIEW_INTERVAL_NS = 1e9;
const MAX_CALLERS_IN_LABEL = 4;

export class FairAdmission {
  /** The state of the fairness rules. It is replaced in each leadership term. */
  scheduler = new FairScheduler(MAX_IN_FLIGHT_NS);
  readonly #dependencies: SessionDependencies;
  readonly #serviceLink: ServiceLink;
  readonly #sessions = new Map<number, AdmissionSession>();
  readonly #callers = new Map<string, AdmissionCaller>();
  /** The last log position and the last query id that each service has processed, indexed by service id. */
  readonly #doneLogPositions: number[];
  readonly #doneQueryIds: number[];
  /** The callers that were throttled since the last call of `review`. */
  readonly #throttledSinceReview = new Set<AdmissionCaller>();
  readonly #baseCounterLabel: string;
  #callerNamesInLabel = '';
  #nextReviewNs = 0;
  /** Whether the services were asked for their next cost report. */
  #hasRequestedCosts = false;
  /** The sampled message, whose delay from admission to the services is being measured. */
  #delaySample:
    | { readonly route: ServiceRoute; readonly positionOrQueryId: number; readonly startNs: number }
    | undefined;

  constructor(dependencies: SessionDependencies, serviceLink: ServiceLink) {
    const { config, counters } = dependencies;
    this.#dependencies = dependencies;
    this.#serviceLink = serviceLink;
    this.#doneLogPositions = Array(config.serviceCount).fill(0);
    this.#doneQueryIds = Array(config.serviceCount).fill(0);
    this.#baseCounterLabel = counters.throttledCallers.label;
  }

  /** Discards all accounts, and all messages in flight to the services. */
  reset(): void {
    this.scheduler = new FairScheduler(MAX_IN_FLIGHT_NS);
    this.#sessions.clear();
    this.#callers.clear();
    this.#delaySample = undefined;
    this.#hasRequestedCosts = false;
  }

  /** Finds or creates the sender's account. @returns undefined if a service, such as a Java one, reports no costs. */
  sessionOf({ clusterSessionId, image, relayedFor }: IngressMessage): AdmissionSession | undefined {
    let session = this.#sessions.get(clusterSessionId);
    if (session === undefined && this.#serviceLink.reportsCosts) {
      const identity = relayedFor ?? image.identity;
      const caller = this.#callers.get(identity) ?? new AdmissionCaller(identity);
      session = new AdmissionSession(caller);
      this.#callers.set(identity, caller);
      this.#sessions.set(clusterSessionId, session);
    }
    return session;
  }

  findSession(clusterSessionId: number): AdmissionSession | undefined {
    return this.#sessions.get(clusterSessionId);
  }

  /** Counts the session's caller in the metric of throttled callers. */
  countAsThrottled({ caller }: AdmissionSession): void {
    this.#throttledSinceReview.add(caller);
  }

  /**
   * Adds an admitted message to the session's in-flight work.
   *
   * @param positionOrQueryId the log position after the message, or the id of the query.
   * @param canSampleDelay whether `checkDelay` can see when this message reaches the services.
   */
  onAdmitted(
    session: AdmissionSession,
    load: WorkItem,
    route: ServiceRoute,
    positionOrQueryId: number,
    canSampleDelay: boolean,
  ): void {
    // Measure the delay only while a session is throttled, because it is not needed otherwise.
    if (canSampleDelay && this.#delaySample === undefined && this.scheduler.throttledAccounts.size > 0) {
      this.#delaySample = { route, positionOrQueryId, startNs: this.#dependencies.platform.clock.nanoTime() };
    }
    this.scheduler.onAdmitted(session, load, route, positionOrQueryId);
  }

  /** Records the sampled message's delay once it has reached the services. */
  checkDelay(nowNs: number, releasedQueryId: number): void {
    const sample = this.#delaySample;
    if (sample === undefined) {
      return;
    }
    if (
      (sample.route === 'log' ? this.#dependencies.view.commitPosition : releasedQueryId) >= sample.positionOrQueryId
    ) {
      this.scheduler.onDelay(Math.max(nowNs - sample.startNs, 0));
      this.#delaySample = undefined;
    }
  }

  /** Ends a pass over the ingress. If a session is still throttled, the services are asked for a progress report. */
  endPass(fragmentCount: number): void {
    if (this.scheduler.throttledAccounts.size === 0) {
      return;
    }
    if (fragmentCount === 0) {
      this.scheduler.removeInactive();
    }
    this.#hasRequestedCosts ||= this.#serviceLink.send('CostsRequest', {});
  }

  /** Records the work that a service completed. @returns whether a waiting session may be able to continue now. */
  onCosts({ serviceId, logPosition, queryId, sessions }: ServiceCostsFields): boolean {
    if (this.#doneLogPositions[serviceId] === undefined) {
      return false;
    }
    for (const { clusterSessionId, durationNs, rejectedLength } of sessions) {
      const session = this.#sessions.get(clusterSessionId);
      if (session !== undefined) {
        this.scheduler.onCost(session, Math.max(durationNs, 0));
        session.caller.onInvalidRequests(rejectedLength);
      }
    }
    this.#hasRequestedCosts = false;
    this.#doneLogPositions[serviceId] = logPosition;
    this.#doneQueryIds[serviceId] = queryId;
    this.scheduler.onDone(Math.min(...this.#doneLogPositions), Math.min(...this.#doneQueryIds));
    return this.scheduler.throttledAccounts.size > 0;
  }

  /** Once a second, updates the counters and removes unused accounts. */
  review(nowNs: number, isOpen: (clusterSessionId: number) => boolean): void {
    if (nowNs < this.#nextReviewNs) {
      return;
    }
    this.#nextReviewNs = nowNs + REVIEW_INTERVAL_NS;
    this.#updateCounters();
    const activeCallers = new Set<AdmissionCaller>();
    for (const [clusterSessionId, session] of this.#sessions) {
      if (session.inFlightCount > 0 || isOpen(clusterSessionId)) {
        activeCallers.add(session.caller);
      } else {
        this.#sessions.delete(clusterSessionId);
        this.scheduler.throttledAccounts.delete(session);
      }
    }
    for (const caller of this.#callers.values()) {
      caller.review();
      if (caller.penaltyBytes === 0 && !activeCallers.has(caller)) {
        this.#callers.delete(caller.identity);
      }
    }
  }

  /**
   * Updates the counters. The label of `throttledCallers` names the callers with the most work in flight. It has no
   * numbers, because each new label creates a metric series.
   */
  #updateCounters(): void {
    const { throttledCallers, admittedWork } = this.#dependencies.counters;
    const heaviest = [...this.#throttledSinceReview]
      .sort((a, b) => b.inFlightNs - a.inFlightNs)
      .slice(0, MAX_CALLERS_IN_LABEL);
    const names = heaviest
      .map(({ identity }) => identity)
      .sort()
      .join();
    if (names !== this.#callerNamesInLabel) {
      this.#callerNamesInLabel = names;
      throttledCallers.updateLabel(
        names === '' ? this.#baseCounterLabel : `${this.#baseCounterLabel} callers=${names}`,
      );
    }
    throttledCallers.set(this.#throttledSinceReview.size);
    admittedWork.set(this.scheduler.inFlightNs);
    this.#throttledSinceReview.clear();
  }
}
