// SPDX-License-Identifier: Apache-2.0
/**
 * The resources that a control session holds at the media driver: the publication to the client, and a counter with
 * facts about the client.
 */

import { type Counter, type ExclusivePublication, type Image, setCounterReferenceId } from '@aeron/client';
import { addCounter, addPublication, type PendingResource } from '@aeron/client/internal';
import { controlSessionCounter } from '../../status/archive-counter-details.ts';
import type { ConductorDependencies } from '../conductor-dependencies.ts';
import { ControlResponses } from './control-responses.ts';

/** A client that wants to connect. */
export interface ControlSessionFacts {
  readonly controlSessionId: number;
  /** Correlation id of the connect request. */
  readonly correlationId: number | bigint;
  /** The image on which the client's requests arrive. */
  readonly image: Image;
  readonly responseChannel: string;
  readonly responseStreamId: number;
  readonly clientInfo: string;
  /** The reason why the archive can't serve this client at all. */
  readonly problem: string | undefined;
}

export class ClientLink {
  readonly #dependencies: ConductorDependencies;
  readonly #controlSessionId: number;
  readonly #pendingPublication: PendingResource<ExclusivePublication>;
  readonly #pendingCounter: PendingResource<Counter>;
  #publication: ExclusivePublication | undefined;
  #counter: Counter | undefined;

  constructor(dependencies: ConductorDependencies, facts: ControlSessionFacts) {
    const { controlSessionId, responseChannel, responseStreamId, image, clientInfo } = facts;
    const { aeron, archiveId } = dependencies;
    const source = `sourceIdentity=${image.sourceIdentity} sessionId=${image.sessionId}`;
    const info = clientInfo === '' ? source : `${clientInfo} ${source}`;
    this.#dependencies = dependencies;
    this.#controlSessionId = controlSessionId;
    this.#pendingPublication = addPublication(aeron, responseChannel, responseStreamId);
    this.#pendingCounter = addCounter(aeron, controlSessionCounter(controlSessionId, info, archiveId));
  }

  /** Whether the client has connected to the publication. */
  get isConnected(): boolean {
    return this.#publication?.isConnected === true;
  }

  /**
   * @returns undefined while the media driver has not answered.
   * @throws RegistrationError if it refused, for example because the response channel of the client is invalid.
   */
  open(nowNs: number): ControlResponses | undefined {
    const { aeron, events } = this.#dependencies;
    this.#publication ??= this.#pendingPublication.poll(nowNs);
    this.#counter ??= this.#pendingCounter.poll(nowNs);
    if (this.#publication === undefined || this.#counter === undefined) {
      return undefined;
    }
    setCounterReferenceId(aeron.countersReader, this.#counter.id, this.#publication.registrationId);
    this.#counter.set(this.#controlSessionId);
    return new ControlResponses(this.#controlSessionId, this.#publication, events);
  }

  /** The client sees at once that the session has ended. */
  close(): void {
    if (this.#publication === undefined) {
      this.#pendingPublication.cancel();
    } else {
      this.#publication.revoke();
    }
    this.#pendingCounter.cancel();
  }
}
