// SPDX-License-Identifier: Apache-2.0
/** The counter that shows an open session of a client, as long as this member leads. */
import type { Aeron } from '@aeron/client';
import { AtomicBuffer } from '@aeron/core';
import { CLUSTER_COUNTERS } from '../../status/cluster-counters.ts';

const KEY_LENGTH = 12;
const SESSION_ID_OFFSET = 4;
const MAX_LABEL_LENGTH = 380;

export interface SessionCounterFacts {
  readonly clusterId: number;
  readonly clusterSessionId: number;
  /** Name and version of the client; empty if an earlier leader has opened the session. */
  readonly clientInfo: string;
  /** Session id of the client's ingress. */
  readonly ingressSessionId: number | undefined;
}

export class SessionCounter {
  readonly #aeron: Aeron;
  readonly #registrationId: number;
  readonly #clusterSessionId: number;
  #isLinked = false;

  constructor(aeron: Aeron, { clusterId, clusterSessionId, clientInfo, ingressSessionId }: SessionCounterFacts) {
    const key = AtomicBuffer.allocate(KEY_LENGTH);
    key.putInt32(0, clusterId);
    key.putInt64Unaligned(SESSION_ID_OFFSET, clusterSessionId);
    const { typeId, label } = CLUSTER_COUNTERS.CLUSTER_SESSION;
    const source = ingressSessionId === undefined ? '' : ` sessionId=${ingressSessionId}`;
    this.#aeron = aeron;
    this.#clusterSessionId = clusterSessionId;
    this.#registrationId = aeron.asyncAddCounter(typeId, {
      label: `${label} ${clientInfo}${source} - clusterId=${clusterId}`.slice(0, MAX_LABEL_LENGTH),
      key,
    });
  }

  /** Links the counter to the client's publication, as soon as both exist. */
  link(publicationId: number | undefined): void {
    const counter = this.#isLinked || publicationId === undefined ? null : this.#aeron.getCounter(this.#registrationId);
    if (counter !== null && publicationId !== undefined) {
      counter.set(this.#clusterSessionId);
      counter.setReferenceId(publicationId);
      this.#isLinked = true;
    }
  }

  close(): void {
    this.#aeron.asyncRemoveCounter(this.#registrationId);
  }
}
