// SPDX-License-Identifier: Apache-2.0
/**
 * Asks the service whether a message is valid, before the message enters the log. That costs a query, so it is done
 * only for a caller that has sent invalid requests, and while the disks are full. See
 * docs/internals/typed-services.md#validation.
 */
import type { ServiceLink } from '../base/service-link.ts';
import type { SessionDependencies } from '../base/session-dependencies.ts';
import type { Session } from './admission-accounts.ts';
import type { Fairness } from './admission-fairness.ts';
import type { Arrival } from './arrival.ts';
import type { Queries } from './queries.ts';

export class Validation {
  readonly #dependencies: SessionDependencies;
  readonly #serviceLink: ServiceLink;
  readonly #queries: Queries;
  readonly #fairness: Fairness;

  constructor(dependencies: SessionDependencies, serviceLink: ServiceLink, queries: Queries, fairness: Fairness) {
    this.#dependencies = dependencies;
    this.#serviceLink = serviceLink;
    this.#queries = queries;
    this.#fairness = fairness;
  }

  /** Whether the service validates messages, and queries can reach it without the log. */
  get isPossible(): boolean {
    return this.#serviceLink.traits.validates && this.#queries.isPossible;
  }

  /** Whether the session's next message must be validated now, because its caller has sent invalid requests. */
  isDue(session: Session): boolean {
    return session.caller.debtBytes > 0 && session.restCount === 0 && session.validation === 'none' && this.isPossible;
  }

  /**
   * Sends the message to the service as a query. If it is not the session's turn, `session.validation` stays 'none'.
   */
  begin(session: Session, arrival: Arrival, isDiskFull: boolean): void {
    const { turns } = this.#fairness;
    const load = { callCount: 1, pricedNs: 0, length: arrival.length };
    const queryId = turns.mayAdmit(session, load) ? this.#queries.add(arrival, true, isDiskFull) : undefined;
    if (queryId === undefined) {
      turns.hold(session);
    } else {
      session.validation = 'pending';
      session.validationQueryId = queryId;
      this.#fairness.onAdmitted(session, load, 'queries', queryId, true);
    }
  }

  /** @returns false if no session waits for this result. */
  onResult(clusterSessionId: number, queryId: number, isAccepted: boolean): boolean {
    const session = this.#fairness.findSession(clusterSessionId);
    if (session?.validation !== 'pending' || session.validationQueryId !== queryId) {
      return false;
    }
    session.validation = isAccepted ? 'accepted' : 'rejected';
    // At a full disk the service also rejects valid calls, so the caller is not blamed.
    if (!isAccepted && !session.isAtFullDisk) {
      session.caller.onRejected();
      this.#dependencies.counters.rejectedMessages.increment();
    }
    return true;
  }
}
