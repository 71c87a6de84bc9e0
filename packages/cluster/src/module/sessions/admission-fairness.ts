// SPDX-License-Identifier: Apache-2.0
/**
 * Divides the time of the services fairly among the callers. `turns.ts` has the rules. This file gives them their
 * inputs: the accounts of callers and sessions, the costs that the services report, and the delay until a message
 * reaches the services. See docs/internals/consensus.md#admission.
 */
import type { ServiceCostsFields } from '@aeron/codecs/internal-cluster';
import type { ServiceLink } from '../base/service-link.ts';
import type { SessionDependencies } from '../base/session-dependencies.ts';
import { Caller, Session } from './admission-accounts.ts';
import type { Arrival } from './arrival.ts';
import { type Load, Turns, type Way } from './turns.ts';

const REVIEW_INTERVAL_NS = 1e9;
const MAX_NAMED_CALLERS = 4;

export class Fairness {
  /** The state of the fairness rules. It is replaced in each leadership term. */
  turns: Turns;
  readonly #dependencies: SessionDependencies;
  readonly #serviceLink: ServiceLink;
  readonly #sessions = new Map<number, Session>();
  readonly #callers = new Map<string, Caller>();
  /** The log position and the last query that each service has finished, by service id. */
  readonly #logPositions: number[];
  readonly #queryIds: number[];
  /** The callers that have had to wait since the last review. */
  readonly #heldCallers = new Set<Caller>();
  readonly #label: string;
  #shownNames = '';
  #reviewAtNs = 0;
  /** Whether the services were asked for their next report of costs. */
  #hasAsked = false;
  /** The message whose delay is being measured. */
  #probe: { readonly way: Way; readonly place: number; readonly startNs: number } | undefined;

  constructor(dependencies: SessionDependencies, serviceLink: ServiceLink) {
    const { config, counters } = dependencies;
    this.#dependencies = dependencies;
    this.#serviceLink = serviceLink;
    this.turns = new Turns(config.admissionAheadNs);
    this.#logPositions = Array(config.serviceCount).fill(0);
    this.#queryIds = Array(config.serviceCount).fill(0);
    this.#label = counters.heldBackCallers.label;
  }

  /** Forgets all accounts, and all messages that were on their way to the services. */
  reset(): void {
    this.turns = new Turns(this.#dependencies.config.admissionAheadNs);
    this.#sessions.clear();
    this.#callers.clear();
    this.#probe = undefined;
    this.#hasAsked = false;
  }

  /**
   * Finds or opens the account of the session that has sent a message.
   *
   * @returns undefined if a service reports no costs, which is true of Java services. Then all messages pass at once.
   */
  sessionOf({ clusterSessionId, image, relayedFor }: Arrival): Session | undefined {
    let session = this.#sessions.get(clusterSessionId);
    if (session === undefined && this.#serviceLink.reportsCosts) {
      const identity = relayedFor ?? image.identity;
      const caller = this.#callers.get(identity) ?? new Caller(identity);
      session = new Session(caller);
      this.#callers.set(identity, caller);
      this.#sessions.set(clusterSessionId, session);
    }
    return session;
  }

  findSession(clusterSessionId: number): Session | undefined {
    return this.#sessions.get(clusterSessionId);
  }

  /** Counts the session's caller in the metric of callers that are held back. */
  countAsHeld({ caller }: Session): void {
    this.#heldCallers.add(caller);
  }

  /**
   * Charges a session for a message that is on its way to the services.
   *
   * @param place the log position after the message, or the id of the query.
   * @param canProbe whether `checkDelay` can see when this message reaches the services.
   */
  onAdmitted(session: Session, load: Load, way: Way, place: number, canProbe: boolean): void {
    // The delay matters only while a session waits, so it is measured only then.
    if (canProbe && this.#probe === undefined && this.turns.held.size > 0) {
      this.#probe = { way, place, startNs: this.#dependencies.platform.clock.nanoTime() };
    }
    this.turns.onAdmitted(session, load, way, place);
  }

  /** Checks whether the message that is being timed has reached the services. If so, it records the message's delay. */
  checkDelay(nowNs: number, releasedQueryId: number): void {
    const probe = this.#probe;
    if (probe === undefined) {
      return;
    }
    if ((probe.way === 'log' ? this.#dependencies.view.commitPosition : releasedQueryId) >= probe.place) {
      this.turns.onDelay(Math.max(nowNs - probe.startNs, 0));
      this.#probe = undefined;
    }
  }

  /**
   * Ends a pass over the ingress. If a session is still held back, the services are asked for a report of their
   * progress.
   */
  endPass(fragmentCount: number): void {
    if (this.turns.held.size === 0) {
      return;
    }
    if (fragmentCount === 0) {
      this.turns.dropAbsent();
    }
    this.#hasAsked ||= this.#serviceLink.send('CostsRequest', {});
  }

  /** Books the work that a service has done. @returns whether a waiting session may be able to go on now. */
  onCosts({ serviceId, logPosition, queryId, sessions }: ServiceCostsFields): boolean {
    if (this.#logPositions[serviceId] === undefined) {
      return false;
    }
    for (const { clusterSessionId, durationNs, refusedLength } of sessions) {
      const session = this.#sessions.get(clusterSessionId);
      if (session !== undefined) {
        this.turns.onCost(session, Math.max(durationNs, 0));
        session.caller.onInvalidRequests(refusedLength);
      }
    }
    this.#hasAsked = false;
    this.#logPositions[serviceId] = logPosition;
    this.#queryIds[serviceId] = queryId;
    this.turns.onDone(Math.min(...this.#logPositions), Math.min(...this.#queryIds));
    return this.turns.held.size > 0;
  }

  /** Once a second, it updates the counters, and removes the accounts that are no longer needed. */
  review(nowNs: number, isOpen: (clusterSessionId: number) => boolean): void {
    if (nowNs < this.#reviewAtNs) {
      return;
    }
    this.#reviewAtNs = nowNs + REVIEW_INTERVAL_NS;
    this.#updateCounters();
    const present = new Set<Caller>();
    for (const [clusterSessionId, session] of this.#sessions) {
      if (session.aheadCount > 0 || isOpen(clusterSessionId)) {
        present.add(session.caller);
      } else {
        this.#sessions.delete(clusterSessionId);
        this.turns.held.delete(session);
      }
    }
    for (const caller of this.#callers.values()) {
      caller.review();
      if (caller.debtBytes === 0 && !present.has(caller)) {
        this.#callers.delete(caller.identity);
      }
    }
  }

  /**
   * Updates the counters of admission. The label of `heldBackCallers` names the callers with the most work. It contains
   * no numbers, because each new label would be a new metric series.
   */
  #updateCounters(): void {
    const { heldBackCallers, workAhead } = this.#dependencies.counters;
    const heaviest = [...this.#heldCallers].sort((a, b) => b.aheadNs - a.aheadNs).slice(0, MAX_NAMED_CALLERS);
    const names = heaviest
      .map(({ identity }) => identity)
      .sort()
      .join();
    if (names !== this.#shownNames) {
      this.#shownNames = names;
      heldBackCallers.updateLabel(names === '' ? this.#label : `${this.#label} callers=${names}`);
    }
    heldBackCallers.set(this.#heldCallers.size);
    workAhead.set(this.turns.aheadNs);
    this.#heldCallers.clear();
  }
}
