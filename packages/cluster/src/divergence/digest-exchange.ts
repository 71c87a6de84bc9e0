// SPDX-License-Identifier: Apache-2.0
/**
 * Compares the digests of this member's services with those of the other members. A member sends its digest when it has one. A receiver that has its own answers
 * with it. So the later of two members starts their comparison, and nobody stores digests of others.
 */
import { AeronError, type ErrorHandler } from '@aeron/core/internal';
import { firstDifference, type ServiceDigest } from './service-digest.ts';

/** For members that are some snapshots behind. */
const KEPT_SNAPSHOTS = 4;
/** Members of the reference, and those without the check, never answer. */
const ATTEMPTS = 10;
const RETRY_DELAY_NS = 1_000_000_000;

export interface DigestMessage extends ServiceDigest {
  readonly type: 'ServiceDigest';
  readonly memberId: number;
  readonly isAnswer: boolean;
}

interface Links {
  send(memberId: number, message: DigestMessage): void;
}

interface Comparison {
  readonly own: DigestMessage;
  /** Members whose digest has not arrived. */
  readonly awaited: Set<number>;
  attemptsLeft: number;
  dueNs: number;
}

export class DigestExchange {
  readonly #memberId: number;
  readonly #peerIds: readonly number[];
  readonly #capacity: number;
  readonly #onError: ErrorHandler;
  #comparisons: readonly Comparison[] = [];

  constructor(
    config: {
      readonly clusterMemberId: number;
      readonly members: readonly { readonly id: number }[];
      readonly serviceCount: number;
    },
    onError: ErrorHandler,
  ) {
    this.#memberId = config.clusterMemberId;
    this.#peerIds = config.members.map(({ id }) => id).filter((id) => id !== config.clusterMemberId);
    this.#capacity = KEPT_SNAPSHOTS * config.serviceCount;
    this.#onError = onError;
  }

  onOwnDigest(digest: ServiceDigest): void {
    const own: DigestMessage = { ...digest, type: 'ServiceDigest', memberId: this.#memberId, isAnswer: false };
    const added = { own, awaited: new Set(this.#peerIds), attemptsLeft: ATTEMPTS, dueNs: Number.NEGATIVE_INFINITY };
    this.#comparisons = [added, ...this.#comparisons].slice(0, this.#capacity);
  }

  onPeerDigest(other: Omit<DigestMessage, 'type'>, links: Links): void {
    const { memberId, serviceId, logPosition } = other;
    const comparison = this.#comparisons.find(
      ({ own }) => own.serviceId === serviceId && own.logPosition === logPosition,
    );
    if (comparison === undefined) {
      return;
    }
    if (!other.isAnswer) {
      links.send(memberId, { ...comparison.own, isAnswer: true });
    }
    const difference = comparison.awaited.delete(memberId) ? firstDifference(comparison.own, other) : undefined;
    if (difference !== undefined) {
      const who = `service ${serviceId} has diverged between members ${this.#memberId} and ${memberId}`;
      this.#onError(new AeronError('CLUSTER', `${who}: ${difference}: snapshotPosition=${logPosition}`));
    }
  }

  /** Sends at most one digest per call, so that votes and heartbeats still fit into the channel. */
  poll(nowNs: number, links: Links): void {
    const due = this.#comparisons.find(({ attemptsLeft, dueNs }) => attemptsLeft > 0 && nowNs >= dueNs);
    if (due !== undefined) {
      due.attemptsLeft--;
      due.dueNs = nowNs + RETRY_DELAY_NS;
      for (const memberId of due.awaited) {
        links.send(memberId, due.own);
      }
    }
  }
}
