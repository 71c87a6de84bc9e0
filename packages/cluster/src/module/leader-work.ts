// SPDX-License-Identifier: Apache-2.0
/** The entries that the leader appends by itself: expired timers, and messages from its services. */

import { AtomicBuffer } from '@aeron/core';
import type { PendingServiceMessage } from '../state/pending-service-messages.ts';
import type { SessionContext } from './sessions/session-context.ts';

export class LeaderWork {
  readonly #context: SessionContext;

  constructor(context: SessionContext) {
    this.#context = context;
  }

  /** @returns the number of entries appended. */
  poll(): number {
    const { clusterClock, state } = this.#context;
    let count = state.timers.poll(clusterClock.time(), this.#appendTimer);
    for (const messages of state.serviceMessages) {
      count += messages.append(this.#appendMessage);
    }
    return count;
  }

  readonly #appendTimer = (correlationId: bigint, timestamp: number): number | undefined => {
    const { publisher, view } = this.#context;
    const { leadershipTermId } = view;
    return publisher.appendTimer({ leadershipTermId, correlationId, timestamp });
  };

  readonly #appendMessage = ({ clusterSessionId, payload }: PendingServiceMessage): number | undefined => {
    const { clusterClock, publisher, view } = this.#context;
    const ids = { leadershipTermId: view.leadershipTermId, clusterSessionId, timestamp: clusterClock.time() };
    return publisher.appendMessage(ids, new AtomicBuffer(payload), 0, payload.length);
  };
}
