// SPDX-License-Identifier: Apache-2.0
/**
 * The members that a connecting client tries round-robin. The publications to all members stay open for the whole
 * attempt. If they were reopened for each try, they might never connect in time on a slow machine or network.
 */
import type { Aeron, Publication } from '@aeron/client';
import type { AtomicBuffer } from '@aeron/core';
import type { ClusterClientConfig } from './cluster-client-options.ts';
import { parseEndpoints } from './ingress-endpoints.ts';
import { MemberIngress } from './member-ingress.ts';

/** How long the client tries only the leader named in a redirect. Followers may still name a dead leader. */
const REDIRECT_TIMEOUT_NS = 2e9;
/** How long the client waits for the configured members before it tries an address known only from a redirect. */
const CONFIGURED_MEMBERS_WAIT_NS = 250e6;
/** A publication that doesn't connect in this time is replaced, as a member may reject a stream that timed out. */
const REPLACE_PUBLICATION_NS = 20e9;
/** The `replaceAtNs` of a publication that has been connected: it is replaced as soon as it disconnects. */
const REPLACE_ON_DISCONNECT = Number.NEGATIVE_INFINITY;

interface Candidate {
  ingress: MemberIngress;
  replaceAtNs: number;
}

/** A member whose ingress publication is connected. */
export interface ConnectedMember {
  readonly ingress: MemberIngress;
  readonly publication: Publication;
}

export class IngressMembers {
  readonly #aeron: Aeron;
  readonly #config: ClusterClientConfig;
  /** The members to try, in order. */
  #candidates: Candidate[];
  /** The member that a follower named as the leader. No other member is tried until `#redirectEndNs`. */
  #preferredLeader: Candidate | undefined;
  #redirectEndNs = Number.POSITIVE_INFINITY;
  /**
   * The leader's address from a redirect, if that address is not configured. Behind port forwarding, the address may be
   * unreachable or belong to another cluster. So the client first tries the configured members, one of which may be the
   * leader.
   */
  #announcedLeader: { readonly endpoint: string; readonly untilNs: number } | undefined;
  /** The members that were tried since the client last followed a redirect. */
  readonly #attemptedCandidates = new Set<Candidate>();
  /** The remaining endpoints, which are tried only if the expected leader does not open a session. */
  #fallbackEndpoints: string[] = [];

  constructor(aeron: Aeron, config: ClusterClientConfig, likelyLeader = '') {
    this.#aeron = aeron;
    this.#config = config;
    const { endpoints } = config.channels;
    if (likelyLeader === '') {
      this.#candidates = [...(endpoints?.values() ?? [undefined])].map((each) => this.#open(each));
    } else {
      this.#candidates = [];
      this.#fallbackEndpoints = [...(endpoints?.values() ?? [])];
      this.#preferEndpoint(likelyLeader);
    }
  }

  /** The deadline for the next call of `next`, if no wake-up comes first. */
  get nextPollNs(): number {
    const times = this.#candidates.map(({ ingress, replaceAtNs }) =>
      Math.min(ingress.nextPollNs, replaceAtNs === REPLACE_ON_DISCONNECT ? Number.POSITIVE_INFINITY : replaceAtNs),
    );
    return Math.min(this.#announcedLeader?.untilNs ?? this.#redirectEndNs, ...times);
  }

  /** Returns the next connected member, if any, and moves it to the end of the queue (round-robin). */
  next(): ConnectedMember | undefined {
    const nowNs = this.#config.platform.clock.nanoTime();
    if (nowNs >= this.#redirectEndNs) {
      this.#endRedirect();
    }
    if (this.#preferredLeader === undefined) {
      for (const endpoint of this.#fallbackEndpoints.splice(0)) {
        this.#includeEndpoint(endpoint);
      }
    }
    const connected = this.#candidates.filter((candidate) => this.#poll(candidate, nowNs));
    const chosen = this.#chooseCandidate(connected, nowNs);
    const publication = chosen?.ingress.poll();
    if (chosen === undefined || publication === undefined) {
      return undefined;
    }
    this.#attemptedCandidates.add(chosen);
    this.#endRedirect();
    this.#candidates = [...this.#candidates.filter((candidate) => candidate !== chosen), chosen];
    return { ingress: chosen.ingress, publication };
  }

  /** Offers a message to each member that accepts one now. */
  offerToAll(buffer: AtomicBuffer, length: number): void {
    for (const { ingress } of this.#candidates) {
      ingress.poll()?.offer(buffer, 0, length);
    }
  }

  /**
   * Follows a redirect: the leader is tried next.
   *
   * @param list the ingress endpoints of all members, from the redirect. If the leader's endpoint is missing, all
   *   listed members are tried one after the other.
   */
  redirect(list: string, leaderMemberId: number): void {
    const all = parseEndpoints(list);
    const endpoint = all.get(leaderMemberId);
    const configured = this.#config.channels.replyEndpoints;
    if (endpoint !== undefined && configured.size > 0 && !configured.has(endpoint)) {
      this.#endRedirect();
      this.#announcedLeader = {
        endpoint,
        untilNs: this.#config.platform.clock.nanoTime() + CONFIGURED_MEMBERS_WAIT_NS,
      };
      return;
    }
    if (endpoint !== undefined) {
      this.#preferEndpoint(endpoint);
      return;
    }
    for (const each of all.values()) {
      this.#includeEndpoint(each);
    }
  }

  /** Closes the publications to all members. @param keepOpen a publication that stays open. */
  close(keepOpen?: MemberIngress): void {
    for (const { ingress } of this.#candidates) {
      if (ingress !== keepOpen) {
        ingress.close();
      }
    }
  }

  /** Lists the members, each with its last problem, if any. */
  toString(): string {
    const texts = this.#candidates.map(
      ({ ingress: { channel, problem } }) => `${channel}${problem === undefined ? '' : ` (${problem})`}`,
    );
    return texts.join(', ');
  }

  #chooseCandidate(connected: readonly Candidate[], nowNs: number): Candidate | undefined {
    if (this.#announcedLeader !== undefined) {
      const configured = this.#config.channels.replyEndpoints;
      const isUntried = (each: Candidate): boolean =>
        configured.has(each.ingress.endpoint ?? '') && !this.#attemptedCandidates.has(each);
      const next = connected.find(isUntried);
      if (next !== undefined || (nowNs < this.#announcedLeader.untilNs && this.#candidates.some(isUntried))) {
        return next;
      }
      this.#preferEndpoint(this.#announcedLeader.endpoint);
    }
    return connected.find((candidate) => candidate === (this.#preferredLeader ?? candidate));
  }

  /** Replaces a member's publication if it is unconnected at `replaceAtNs`. @returns whether it is connected. */
  #poll(candidate: Candidate, nowNs: number): boolean {
    if (candidate.ingress.poll()?.isConnected) {
      candidate.replaceAtNs = REPLACE_ON_DISCONNECT;
      return true;
    }
    if (nowNs >= candidate.replaceAtNs) {
      candidate.ingress.close();
      Object.assign(candidate, this.#open(candidate.ingress.endpoint));
    }
    return false;
  }

  #preferEndpoint(endpoint: string): void {
    this.#announcedLeader = undefined;
    this.#attemptedCandidates.clear();
    this.#preferredLeader = this.#includeEndpoint(endpoint);
    this.#redirectEndNs = this.#config.platform.clock.nanoTime() + REDIRECT_TIMEOUT_NS;
  }

  #endRedirect(): void {
    this.#preferredLeader = undefined;
    this.#redirectEndNs = Number.POSITIVE_INFINITY;
  }

  #includeEndpoint(endpoint: string): Candidate {
    const candidate = this.#candidates.find(({ ingress }) => ingress.endpoint === endpoint) ?? this.#open(endpoint);
    this.#candidates = [...new Set([...this.#candidates, candidate])];
    return candidate;
  }

  #open(endpoint: string | undefined): Candidate {
    const replaceAtNs = this.#config.platform.clock.nanoTime() + REPLACE_PUBLICATION_NS;
    return { ingress: new MemberIngress(this.#aeron, this.#config, endpoint), replaceAtNs };
  }
}
