// SPDX-License-Identifier: Apache-2.0
/**
 * The members that a connecting client asks in turn. Their publications stay open while it does, because on a slow
 * machine or network a new one takes longer to connect than the client waits for one member.
 */
import type { Aeron, Publication } from '@aeron/client';
import type { AtomicBuffer } from '@aeron/core';
import type { ClusterClientConfig } from './cluster-client-options.ts';
import { parseEndpoints } from './ingress-endpoints.ts';
import { MemberIngress } from './member-ingress.ts';

/** Followers keep redirecting to a dead leader until its heartbeat times out. */
const REDIRECT_TIMEOUT_NS = 2e9;
/**
 * A member may refuse a stream for good once that has timed out. So one that does not connect is replaced after this
 * time.
 */
const RENEWAL_NS = 20e9;
/** A stream that was connected is replaced as soon as it is not. */
const AT_ONCE = Number.NEGATIVE_INFINITY;

interface Candidate {
  ingress: MemberIngress;
  renewAtNs: number;
}

/** A member that takes messages. */
export interface ConnectedMember {
  readonly ingress: MemberIngress;
  readonly publication: Publication;
}

export class IngressMembers {
  readonly #aeron: Aeron;
  readonly #config: ClusterClientConfig;
  /** The next one to ask is first. */
  #candidates: Candidate[];
  /** The member that a follower has named. No other one is asked until `#redirectEndNs`. */
  #leader: Candidate | undefined;
  #redirectEndNs = Number.POSITIVE_INFINITY;
  /** The members that get a publication only if the likely leader fails. */
  #spareEndpoints: string[] = [];

  constructor(aeron: Aeron, config: ClusterClientConfig, likelyLeader = '') {
    this.#aeron = aeron;
    this.#config = config;
    const { endpoints } = config.channels;
    if (likelyLeader === '') {
      this.#candidates = [...(endpoints?.values() ?? [undefined])].map((each) => this.#open(each));
    } else {
      this.#candidates = [];
      this.#spareEndpoints = [...(endpoints?.values() ?? [])];
      this.#prefer(likelyLeader);
    }
  }

  /** The time at which `next` has work that no wake-up announces. */
  get nextPollNs(): number {
    const times = this.#candidates.map(({ ingress, renewAtNs }) =>
      Math.min(ingress.nextPollNs, renewAtNs === AT_ONCE ? Number.POSITIVE_INFINITY : renewAtNs),
    );
    return Math.min(this.#redirectEndNs, ...times);
  }

  /**
   * The member to ask now, if one takes messages. It then comes last, so that one that never answers is passed over.
   */
  next(): ConnectedMember | undefined {
    const nowNs = this.#config.platform.clock.nanoTime();
    if (nowNs >= this.#redirectEndNs) {
      this.#endRedirect();
    }
    if (this.#leader === undefined) {
      for (const endpoint of this.#spareEndpoints.splice(0)) {
        this.#include(endpoint);
      }
    }
    const connected = this.#candidates.filter((candidate) => this.#poll(candidate, nowNs));
    const chosen = connected.find((candidate) => candidate === (this.#leader ?? candidate));
    const publication = chosen?.ingress.poll();
    if (chosen === undefined || publication === undefined) {
      return undefined;
    }
    this.#endRedirect();
    this.#candidates = [...this.#candidates.filter((candidate) => candidate !== chosen), chosen];
    return { ingress: chosen.ingress, publication };
  }

  /** Offers a message to each member that takes one now. */
  offerToAll(buffer: AtomicBuffer, length: number): void {
    for (const { ingress } of this.#candidates) {
      ingress.poll()?.offer(buffer, 0, length);
    }
  }

  /**
   * Follows a redirect: the leader is asked next.
   *
   * @param list the endpoints of all members. If it lacks the leader's, all of them are asked in turn.
   */
  redirect(list: string, leaderMemberId: number): void {
    const all = parseEndpoints(list);
    const endpoint = all.get(leaderMemberId);
    if (endpoint !== undefined) {
      this.#prefer(endpoint);
      return;
    }
    for (const each of all.values()) {
      this.#include(each);
    }
  }

  /** Closes the publications to all members. @param kept stays open. */
  close(kept?: MemberIngress): void {
    for (const { ingress } of this.#candidates) {
      if (ingress !== kept) {
        ingress.close();
      }
    }
  }

  /** Lists the members, each with the media driver's last error, if any. */
  toString(): string {
    const texts = this.#candidates.map(
      ({ ingress: { channel, error } }) => `${channel}${error === undefined ? '' : ` (${error.message})`}`,
    );
    return texts.join(', ');
  }

  /** @returns whether the member takes messages. */
  #poll(candidate: Candidate, nowNs: number): boolean {
    if (candidate.ingress.poll()?.isConnected) {
      candidate.renewAtNs = AT_ONCE;
      return true;
    }
    if (nowNs >= candidate.renewAtNs) {
      candidate.ingress.close();
      Object.assign(candidate, this.#open(candidate.ingress.endpoint));
    }
    return false;
  }

  #prefer(endpoint: string): void {
    this.#leader = this.#include(endpoint);
    this.#redirectEndNs = this.#config.platform.clock.nanoTime() + REDIRECT_TIMEOUT_NS;
  }

  #endRedirect(): void {
    this.#leader = undefined;
    this.#redirectEndNs = Number.POSITIVE_INFINITY;
  }

  #include(endpoint: string): Candidate {
    const candidate = this.#candidates.find(({ ingress }) => ingress.endpoint === endpoint) ?? this.#open(endpoint);
    this.#candidates = [...new Set([...this.#candidates, candidate])];
    return candidate;
  }

  #open(endpoint: string | undefined): Candidate {
    const renewAtNs = this.#config.platform.clock.nanoTime() + RENEWAL_NS;
    return { ingress: new MemberIngress(this.#aeron, this.#config, endpoint), renewAtNs };
  }
}
