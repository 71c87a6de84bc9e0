// SPDX-License-Identifier: Apache-2.0
/**
 * Asks the service whether a message is valid, before the message enters the log. That costs a query, so it is done
 * only for a caller that has sent invalid requests, for a large command, and while the disks are full. See
 * docs/internals/typed-services.md#validation.
 *
 * A full validation waits until the service has applied all earlier entries, which would limit a session to one large
 * command per commit. A large command therefore first gets a pre-check (`early`), which does not wait. The pre-check
 * may see stale state, so it can accept the command, but can't reject it.
 */
import { needsSchemaValidation } from '@aeron/core/internal';
import type { ServiceLink } from '../base/service-link.ts';
import type { SessionDependencies } from '../base/session-dependencies.ts';
import type { AdmissionSession } from './admission-accounts.ts';
import type { FairAdmission } from './fair-admission.ts';
import type { IngressMessage } from './ingress-message.ts';
import type { Queries } from './queries.ts';

export class MessageValidator {
  readonly #dependencies: SessionDependencies;
  readonly #serviceLink: ServiceLink;
  readonly #queries: Queries;
  readonly #fairness: FairAdmission;

  constructor(dependencies: SessionDependencies, serviceLink: ServiceLink, queries: Queries, fairness: FairAdmission) {
    this.#dependencies = dependencies;
    this.#serviceLink = serviceLink;
    this.#queries = queries;
    this.#fairness = fairness;
  }

  /** Whether the service supports validation, and queries can be sent to it without going through the log. */
  get isPossible(): boolean {
    return this.#serviceLink.capabilities.validates && this.#queries.isPossible;
  }

  /** Starts to validate the session's next message, if needed. @returns whether the message may enter the log now. */
  mayAppend(session: AdmissionSession, incoming: IngressMessage, isDiskFull: boolean): boolean {
    const { validation, remainingCount, caller } = session;
    if (validation === 'none' && remainingCount === 0) {
      const hasPenalty = caller.penaltyBytes > 0;
      if (!(this.#isLargeCommand(incoming) || (hasPenalty && this.isPossible))) {
        return true;
      }
      this.#requestValidation(session, incoming, hasPenalty ? 'validation' : 'early', isDiskFull);
      return false;
    }
    if (validation === 'unverified') {
      this.begin(session, incoming, isDiskFull);
    }
    return validation === 'none' || validation === 'accepted';
  }

  /** Sends the message to the service as a query. If the session is throttled, `session.validation` is unchanged. */
  begin(session: AdmissionSession, incoming: IngressMessage, isDiskFull: boolean): void {
    this.#requestValidation(session, incoming, 'validation', isDiskFull);
  }

  /** Records a validation result. @returns false if no session is waiting for this result. */
  onResult(clusterSessionId: number, queryId: number, isAccepted: boolean): boolean {
    const session = this.#fairness.findSession(clusterSessionId);
    if (session?.validationQueryId !== queryId) {
      return false;
    }
    if (session.validation === 'early') {
      session.validation = isAccepted ? 'accepted' : 'unverified';
      return true;
    }
    if (session.validation !== 'pending') {
      return false;
    }
    session.validation = isAccepted ? 'accepted' : 'rejected';
    // While the disks are full, the service also rejects valid calls, so the caller is not penalised.
    if (!isAccepted && !session.wasDiskFullAtStart) {
      session.caller.onRejected();
      this.#dependencies.counters.rejectedMessages.increment();
    }
    return true;
  }

  #isLargeCommand({ buffer, offset, length }: IngressMessage): boolean {
    const { validates, hasTypedCalls } = this.#serviceLink.capabilities;
    return validates && hasTypedCalls && needsSchemaValidation(buffer.bytes, offset, offset + length);
  }

  #requestValidation(
    session: AdmissionSession,
    incoming: IngressMessage,
    purpose: 'early' | 'validation',
    isDiskFull: boolean,
  ): void {
    const { scheduler } = this.#fairness;
    const load = { callCount: 1, estimatedNs: 0, length: incoming.length };
    const queryId = scheduler.mayAdmit(session, load) ? this.#queries.add(incoming, purpose, isDiskFull) : undefined;
    if (queryId === undefined) {
      scheduler.throttle(session);
    } else {
      session.validation = purpose === 'early' ? 'early' : 'pending';
      session.validationQueryId = queryId;
      this.#fairness.onAdmitted(session, load, 'queries', queryId, true);
    }
  }
}
