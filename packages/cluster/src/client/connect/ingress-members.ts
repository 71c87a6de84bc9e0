// SPDX-License-Identifier: Apache-2.0
/** The members that a connecting client tries. The first one that is connected gets the connect request. */
import type { Aeron, Publication } from '@aeron/client';
import type { AtomicBuffer } from '@aeron/core';
import type { ClusterClientConfig } from '../config/cluster-client-options.ts';
import { type IngressEndpoints, parseEndpoints } from '../config/ingress-endpoints.ts';
import { MemberIngress } from './member-ingress.ts';

const ONLY_MEMBER = -1;
/** Followers keep redirecting to a dead leader until its heartbeat times out. */
const REDIRECT_TIMEOUT_NS = 2e9;

/** A member that takes messages. */
export interface ConnectedMember {
  readonly ingress: MemberIngress;
  readonly publication: Publication;
}

export class IngressMembers {
  readonly #aeron: Aeron;
  readonly #config: ClusterClientConfig;
  #members: ReadonlyMap<number, MemberIngress> = new Map();
  #attemptCount = 0;
  #startOverAtNs = Number.POSITIVE_INFINITY;

  constructor(aeron: Aeron, config: ClusterClientConfig) {
    this.#aeron = aeron;
    this.#config = config;
    this.startOver();
  }

  /**
   * Tries all members with new publications. Another one comes first each time, so that a member that never answers is
   * passed over.
   */
  startOver(): void {
    const { endpoints } = this.#config.channels;
    this.close();
    this.#startOverAtNs = Number.POSITIVE_INFINITY;
    if (endpoints === undefined) {
      this.#members = new Map([[ONLY_MEMBER, new MemberIngress(this.#aeron, this.#config)]]);
      return;
    }
    const all = [...endpoints];
    const first = this.#attemptCount++ % all.length;
    this.#members = this.#open(new Map([...all.slice(first), ...all.slice(0, first)]));
  }

  /** The time at which `poll` has work that no wake-up announces. */
  get nextPollNs(): number {
    return Math.min(this.#startOverAtNs, ...[...this.#members.values()].map(({ nextPollNs }) => nextPollNs));
  }

  /** The first member that takes messages. */
  poll(): ConnectedMember | undefined {
    for (const ingress of this.#members.values()) {
      const publication = ingress.poll();
      if (publication?.isConnected) {
        return { ingress, publication };
      }
    }
    if (this.#config.platform.clock.nanoTime() >= this.#startOverAtNs) {
      this.startOver();
    }
    return undefined;
  }

  /** Offers a message to each member that takes one now. */
  offerToAll(buffer: AtomicBuffer, length: number): void {
    for (const ingress of this.#members.values()) {
      ingress.poll()?.offer(buffer, 0, length);
    }
  }

  /**
   * Follows a redirect: from now on only the leader is tried.
   *
   * @param list the endpoints of all members. If it lacks the leader's, all members are tried.
   */
  redirect(list: string, leaderMemberId: number): void {
    this.#startOverAtNs = this.#config.platform.clock.nanoTime() + REDIRECT_TIMEOUT_NS;
    const all = parseEndpoints(list);
    const leader = all.get(leaderMemberId);
    const old = this.#members.get(leaderMemberId);
    const isKnown = old !== undefined && old.endpoint === leader;
    this.close(isKnown ? old : undefined);
    if (isKnown) {
      this.#members = new Map([[leaderMemberId, old]]);
    } else {
      this.#members = this.#open(leader === undefined ? all : new Map([[leaderMemberId, leader]]));
    }
  }

  /** Closes the publications to all members. @param kept stays open. */
  close(kept?: MemberIngress): void {
    for (const ingress of this.#members.values()) {
      if (ingress !== kept) {
        ingress.close();
      }
    }
  }

  /** Lists the members, each with the media driver's last error, if any. */
  toString(): string {
    const texts = [...this.#members.values()].map(
      ({ channel, error }) => `${channel}${error === undefined ? '' : ` (${error.message})`}`,
    );
    return texts.join(', ');
  }

  #open(endpoints: IngressEndpoints): ReadonlyMap<number, MemberIngress> {
    return new Map(
      [...endpoints].map(([memberId, endpoint]) => [memberId, new MemberIngress(this.#aeron, this.#config, endpoint)]),
    );
  }
}
