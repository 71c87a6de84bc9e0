// SPDX-License-Identifier: Apache-2.0
/**
 * Logs when another member stops, goes silent, or returns. Only a leader can notice silence, because followers talk
 * only to it.
 */
import { NS_PER_MS, withFields } from '@aeron/core/internal';
import type { ConsensusView } from '../../consensus/consensus-rules.ts';
import { USUAL_WAIT_MS } from '../../status/readiness.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';
import type { Contact, MemberInbox } from '../peers/member-inbox.ts';

const POLL_INTERVAL_MS = 100;
/** A longer time between two polls is a pause of this member, which must not count against the others. */
const LONGEST_STEP_MS = 500;
const MIN_SILENCE_MS = 3000;
const MISSED_HEARTBEAT_COUNT = 10;
/** One stop and one start. Without a limit, a member that fails after each start would never be reported. */
const MAX_EXCUSE_COUNT = 2;

class Peer {
  contact: Contact | undefined;
  /** For how long it should have been heard, and was not. */
  silentMs = 0;
  /** For how much longer its stop or its start explains silence. */
  excusedMs = USUAL_WAIT_MS;
  state: 'HEARD' | 'STOPPED' | 'SILENT' = 'HEARD';
  awaySinceMs = 0;
  startMs = 0;
  /** Its stops and starts under this leader, since it was last in step or had run for `USUAL_WAIT_MS`. */
  excuseCount = 0;
}

export class PeerWatch {
  readonly #dependencies: ModuleDependencies;
  readonly #view: ConsensusView;
  readonly #inbox: MemberInbox;
  readonly #peers = new Map<number, Peer>();
  #nowMs = Number.NEGATIVE_INFINITY;

  constructor(dependencies: ModuleDependencies, view: ConsensusView, inbox: MemberInbox) {
    this.#dependencies = dependencies;
    this.#view = view;
    this.#inbox = inbox;
  }

  poll(nowNs: number): void {
    const stepMs = Math.min(nowNs / NS_PER_MS - this.#nowMs, LONGEST_STEP_MS);
    if (stepMs < POLL_INTERVAL_MS) {
      return;
    }
    this.#nowMs = nowNs / NS_PER_MS;
    for (const { id } of this.#dependencies.membership.others) {
      const peer = this.#peers.get(id) ?? new Peer();
      this.#peers.set(id, peer);
      peer.excusedMs -= stepMs;
      const contact = this.#inbox.lastContact(id);
      if (contact === undefined || contact === peer.contact) {
        this.#onUnheard(id, peer, stepMs);
      } else if (contact.hasStopped) {
        this.#onStopped(id, peer);
      } else {
        this.#onHeard(id, peer, contact);
      }
      peer.contact = contact;
    }
  }

  get #leads(): boolean {
    return this.#view.role === 'LEADER' && this.#view.electionState === 'CLOSED';
  }

  #excuse(peer: Peer): void {
    peer.excuseCount = this.#leads ? peer.excuseCount + 1 : 0;
    if (peer.excuseCount <= MAX_EXCUSE_COUNT) {
      peer.excusedMs = USUAL_WAIT_MS;
    }
  }

  #onHeard(id: number, peer: Peer, { imageId }: Contact): void {
    const { followerIdsInStep, leaderMemberId } = this.#view;
    if (peer.state !== 'HEARD') {
      const details = withFields`peerId=${id} durationMs=${Math.round(this.#nowMs - peer.awaySinceMs)}`;
      this.#dependencies.logger.log('MEMBER_BACK', withFields`member ${id} is heard again: ${details}`);
    }
    // A member that has just started is silent while it loads its snapshot.
    if (imageId !== peer.contact?.imageId) {
      peer.startMs = this.#nowMs;
      this.#excuse(peer);
    } else if (id === leaderMemberId || followerIdsInStep.includes(id) || this.#nowMs - peer.startMs >= USUAL_WAIT_MS) {
      peer.excusedMs = 0;
      peer.excuseCount = 0;
    }
    peer.silentMs = 0;
    peer.state = 'HEARD';
  }

  #onStopped(id: number, peer: Peer): void {
    if (peer.state !== 'STOPPED') {
      this.#dependencies.logger.log('MEMBER_STOPPED', withFields`member ${id} stops in order: peerId=${id}`);
    }
    peer.state = 'STOPPED';
    this.#excuse(peer);
    peer.awaySinceMs = this.#nowMs;
  }

  #onUnheard(id: number, peer: Peer, stepMs: number): void {
    const { config, logger } = this.#dependencies;
    const limitMs = Math.max(MIN_SILENCE_MS, (MISSED_HEARTBEAT_COUNT * config.leaderHeartbeatIntervalNs) / NS_PER_MS);
    peer.silentMs = this.#leads ? peer.silentMs + stepMs : 0;
    if (peer.state === 'SILENT' || peer.silentMs < limitMs || peer.excusedMs > 0) {
      return;
    }
    const text =
      peer.state === 'STOPPED' ? 'has not come back after its stop' : 'is silent. It may be down, paused or cut off';
    if (peer.state === 'HEARD') {
      peer.awaySinceMs = this.#nowMs - peer.silentMs;
    }
    peer.state = 'SILENT';
    logger.log(
      'MEMBER_SILENT',
      withFields`member ${id} ${text}: peerId=${id} silentMs=${Math.round(this.#nowMs - peer.awaySinceMs)}`,
    );
  }
}
