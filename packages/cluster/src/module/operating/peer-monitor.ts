// SPDX-License-Identifier: Apache-2.0
/**
 * Logs when another member stops, becomes unreachable, or returns. Only a leader can detect an unreachable member,
 * because followers talk only to the leader.
 */
import { NS_PER_MS, withFields } from '@aeron/core/internal';
import type { ConsensusView } from '../../consensus/consensus-rules.ts';
import { EXPECTED_WAIT_MS } from '../../status/readiness.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';
import type { Contact, MemberInbox } from '../peers/member-inbox.ts';

const POLL_INTERVAL_MS = 100;
/** Caps the time counted per poll. A longer gap means that this member paused, not that its peers were silent. */
const MAX_POLL_GAP_MS = 500;
const MIN_CONTACT_TIMEOUT_MS = 3000;
const MISSED_HEARTBEAT_COUNT = 10;
/** Limits consecutive grace periods (one per stop and per start), so that a crash-looping member is reported. */
const MAX_GRACE_COUNT = 2;

class PeerLiveness {
  contact: Contact | undefined;
  /** How long the member has been out of contact while contact was expected. */
  lastContactAgeMs = 0;
  /** The remaining grace period after the member stopped or started. */
  graceMs = EXPECTED_WAIT_MS;
  state: 'REACHABLE' | 'STOPPED' | 'UNREACHABLE' = 'REACHABLE';
  unreachableSinceMs = 0;
  startMs = 0;
  /** The number of grace periods since the member was last in sync or had been up for `EXPECTED_WAIT_MS`. */
  graceCount = 0;
}

export class PeerMonitor {
  readonly #dependencies: ModuleDependencies;
  readonly #view: ConsensusView;
  readonly #inbox: MemberInbox;
  readonly #peers = new Map<number, PeerLiveness>();
  #lastPollMs = Number.NEGATIVE_INFINITY;

  constructor(dependencies: ModuleDependencies, view: ConsensusView, inbox: MemberInbox) {
    this.#dependencies = dependencies;
    this.#view = view;
    this.#inbox = inbox;
  }

  poll(nowNs: number): void {
    const elapsedMs = Math.min(nowNs / NS_PER_MS - this.#lastPollMs, MAX_POLL_GAP_MS);
    if (elapsedMs < POLL_INTERVAL_MS) {
      return;
    }
    this.#lastPollMs = nowNs / NS_PER_MS;
    for (const { id } of this.#dependencies.membership.others) {
      const peer = this.#peers.get(id) ?? new PeerLiveness();
      this.#peers.set(id, peer);
      peer.graceMs -= elapsedMs;
      const contact = this.#inbox.lastContact(id);
      if (contact === undefined || contact === peer.contact) {
        this.#onNoContact(id, peer, elapsedMs);
      } else if (contact.hasStopped) {
        this.#onStopped(id, peer);
      } else {
        this.#onContact(id, peer, contact);
      }
      peer.contact = contact;
    }
  }

  get #isLeader(): boolean {
    return this.#view.role === 'LEADER' && this.#view.electionState === 'CLOSED';
  }

  #startGracePeriod(peer: PeerLiveness): void {
    peer.graceCount = this.#isLeader ? peer.graceCount + 1 : 0;
    if (peer.graceCount <= MAX_GRACE_COUNT) {
      peer.graceMs = EXPECTED_WAIT_MS;
    }
  }

  #onContact(id: number, peer: PeerLiveness, { imageId }: Contact): void {
    const { inSyncFollowerIds, leaderMemberId } = this.#view;
    if (peer.state !== 'REACHABLE') {
      const details = withFields`peerId=${id} durationMs=${Math.round(this.#lastPollMs - peer.unreachableSinceMs)}`;
      this.#dependencies.logger.log('MEMBER_REACHABLE', withFields`member ${id} is reachable again: ${details}`);
    }
    // A new image means a restart. Grant a grace period, because the member sends nothing while it loads its snapshot.
    if (imageId !== peer.contact?.imageId) {
      peer.startMs = this.#lastPollMs;
      this.#startGracePeriod(peer);
    } else if (
      id === leaderMemberId ||
      inSyncFollowerIds.includes(id) ||
      this.#lastPollMs - peer.startMs >= EXPECTED_WAIT_MS
    ) {
      peer.graceMs = 0;
      peer.graceCount = 0;
    }
    peer.lastContactAgeMs = 0;
    peer.state = 'REACHABLE';
  }

  #onStopped(id: number, peer: PeerLiveness): void {
    if (peer.state !== 'STOPPED') {
      this.#dependencies.logger.log(
        'MEMBER_STOPPED',
        withFields`member ${id} is shutting down gracefully: peerId=${id}`,
      );
    }
    peer.state = 'STOPPED';
    this.#startGracePeriod(peer);
    peer.unreachableSinceMs = this.#lastPollMs;
  }

  #onNoContact(id: number, peer: PeerLiveness, elapsedMs: number): void {
    const { config, logger } = this.#dependencies;
    const contactTimeoutMs = Math.max(
      MIN_CONTACT_TIMEOUT_MS,
      (MISSED_HEARTBEAT_COUNT * config.leaderHeartbeatIntervalNs) / NS_PER_MS,
    );
    peer.lastContactAgeMs = this.#isLeader ? peer.lastContactAgeMs + elapsedMs : 0;
    if (peer.state === 'UNREACHABLE' || peer.lastContactAgeMs < contactTimeoutMs || peer.graceMs > 0) {
      return;
    }
    const text =
      peer.state === 'STOPPED'
        ? 'did not return after its shutdown'
        : 'is unreachable. It may be down, paused or partitioned';
    if (peer.state === 'REACHABLE') {
      peer.unreachableSinceMs = this.#lastPollMs - peer.lastContactAgeMs;
    }
    peer.state = 'UNREACHABLE';
    logger.log(
      'MEMBER_UNREACHABLE',
      withFields`member ${id} ${text}: peerId=${id} lastContactAgeMs=${Math.round(this.#lastPollMs - peer.unreachableSinceMs)}`,
    );
  }
}
