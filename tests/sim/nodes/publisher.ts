// SPDX-License-Identifier: Apache-2.0
/** A publication of a simulated application, with the model that records what it publishes. */
import { BufferClaim, type Publication } from '@aeron/client';
import { expectThat } from '../model/expect.ts';
import { fillPattern } from '../model/message-pattern.ts';
import type { ModelEntry, StreamModel } from '../model/stream-model.ts';

/** A pending claim. */
export interface OpenClaim {
  readonly claim: BufferClaim;
  readonly entry: ModelEntry;
  readonly claimedNs: number;
}

export class Publisher {
  readonly publication: Publication;
  readonly isExclusive: boolean;
  readonly model: StreamModel;
  readonly claims: OpenClaim[] = [];
  #lastPosition: number;
  #isCounted = true;

  constructor(publication: Publication, isExclusive: boolean, model: StreamModel) {
    this.publication = publication;
    this.isExclusive = isExclusive;
    this.model = model;
    this.#lastPosition = publication.position;
    model.openPublishers++;
  }

  /** Call this regularly while it is open. */
  check(): void {
    const { position } = this.publication;
    expectThat(position >= this.#lastPosition, () => `publication went back: ${this.#lastPosition}→${position}`);
    this.#lastPosition = position;
  }

  newClaim(): BufferClaim {
    return new BufferClaim();
  }

  /** Commits or aborts a claim. */
  finish({ claim, entry }: OpenClaim, commits: boolean): string {
    if (commits) {
      fillPattern(claim.uncheckedBuffer.bytes, claim.uncheckedOffset, entry.length, entry.messageNumber);
      claim.reservedValue = BigInt(entry.messageNumber);
      claim.commit();
      entry.state = 'committed';
    } else {
      claim.abort();
      entry.state = 'void';
    }
    return `message=${entry.messageNumber} ${entry.state}`;
  }

  /** Commits all claims that are older than this virtual time, before the driver considers them abandoned. */
  finishOlderThan(timeNs: number): void {
    while (this.claims[0] !== undefined && this.claims[0].claimedNs <= timeNs) {
      this.finish(this.claims[0], true);
      this.claims.shift();
    }
  }

  /** Marks its claims as orphaned, because its application has exited or is timing out. */
  abandon(): void {
    for (const { entry } of this.claims) {
      if (entry.state === 'claimed') {
        entry.state = 'orphaned';
      }
    }
    this.claims.length = 0;
    if (this.#isCounted) {
      this.#isCounted = false;
      this.model.openPublishers--;
    }
  }
}
