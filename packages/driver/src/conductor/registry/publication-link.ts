// SPDX-License-Identifier: Apache-2.0
/** One client's use of a publication, which several clients can share. Conductor only. */
import type { ManagedResource } from '@aeron/core/internal';
import type { Publication } from '../streams/publication.ts';
import type { AeronClient } from './aeron-client.ts';

/** @source aeron-driver/PublicationLink */
export class PublicationLink implements ManagedResource {
  readonly registrationId: number;
  readonly #client: AeronClient;
  readonly publication: Publication;

  constructor(registrationId: number, client: AeronClient, publication: Publication) {
    this.registrationId = registrationId;
    this.#client = client;
    this.publication = publication;
    publication.incRef(client.isSignalling);
  }

  /** Its client is checked before it in the same tick. */
  get hasReachedEndOfLife(): boolean {
    return this.#client.hasTimedOut;
  }

  close(): void {
    this.publication.decRef(this.#client.isSignalling);
  }
}
