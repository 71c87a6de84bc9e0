// SPDX-License-Identifier: Apache-2.0
/** The entries that the leader appends by itself: expired timers, and messages from its services. */

import { AtomicBuffer } from '@aeron/core';
import type { PendingServiceMessage } from '../state/pending-service-messages.ts';
import type { SessionDependencies } from './sessions/session-dependencies.ts';

export class LeaderWork {
  readonly #dependencies: SessionDependencies;

  constructor(dependencies: SessionDependencies) {
    this.#dependencies = dependencies;
  }

  /** @returns the number of entries appended. */
  poll(): number {
    const { clusterClock, state } = this.#dependencies;
    let count = state.timers.poll(clusterClock.time(), this.#appendTimer);
    for (const messages of state.serviceMessages) {
      count += messages.append(this.#appendMessage);
    }
    return count;
  }

  readonly #appendTimer = (correlationId: bigint, timestamp: number): number | undefined => {
    const { publisher, view } = this.#dependencies;
    const { leadershipTermId } = view;
    return publisher.appendTimer({ leadershipTermId, correlationId, timestamp });
  };

  readonly #appendMessage = ({ clusterSessionId, payload }: PendingServiceMessage): number | undefined => {
    const { clusterClock, publisher, view } = this.#dependencies;
    const ids = { leadershipTermId: view.leadershipTermId, clusterSessionId, timestamp: clusterClock.time() };
    return publisher.appendMessage(ids, new AtomicBuffer(payload), 0, payload.length);
  };
}
