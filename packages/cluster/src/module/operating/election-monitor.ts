// SPDX-License-Identifier: Apache-2.0
/** Collects the input of `explainElection`, from the time at which the member stopped being leader or follower. */
import { type MessageText, NS_PER_MS } from '@aeron/core/internal';
import type { ConsensusView } from '../../consensus/consensus-rules.ts';
import { type ElectionWaitReason, explainElection } from '../../consensus/explain-election.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';
import type { Contact, MemberInbox } from '../peers/member-inbox.ts';

/**
 * The delay before a wait or an unreachable member is reported. The delay exceeds both a normal election and the 2 s
 * interval of the recovery probes. Those probes are the only messages that followers exchange with a leaderless member.
 */
const REPORT_DELAY_MS = 5000;
/** A new cause must last this long to replace the reported one, so that brief retry steps are not reported. */
const CAUSE_DEBOUNCE_MS = 1500;
const POLL_INTERVAL_MS = 100;
/** A longer gap between polls means that this process was paused. The excess does not count as time without contact. */
const MAX_POLL_GAP_MS = 500;

export class ElectionMonitor {
  /** The voters from which nothing has arrived for `REPORT_DELAY_MS`. */
  unreachableIds: readonly number[] = [];
  readonly #dependencies: ModuleDependencies;
  readonly #view: ConsensusView;
  readonly #inbox: MemberInbox;
  readonly #peers = new Map<number, { readonly contact: Contact | undefined; readonly lastContactMs: number }>();
  #lastPollNs: number | undefined;
  /** The time since the member last led or followed, excluding process pauses. All `…Ms` fields use this clock. */
  #waitedMs = 0;
  #leaderContact = { messageCount: 0, lastContactMs: 0 };
  #rejection: { readonly reason: MessageText; readonly lastContactMs: number } | undefined;
  #hasLedOrFollowed = false;
  #latestCause: { readonly text: string; readonly sinceMs: number } | undefined;
  #reportedCause: ElectionWaitReason | undefined;

  constructor(dependencies: ModuleDependencies, view: ConsensusView, inbox: MemberInbox) {
    this.#dependencies = dependencies;
    this.#view = view;
    this.#inbox = inbox;
  }

  /** Returns what the election is waiting for. Undefined outside elections, and in the first seconds of an election. */
  poll(nowNs: number): ElectionWaitReason | undefined {
    const { electionState, leaderMemberId: leaderId, voters } = this.#view;
    if (electionState === 'CLOSED') {
      this.#reset();
      return undefined;
    }
    this.#lastPollNs ??= nowNs;
    const elapsedMs = (nowNs - this.#lastPollNs) / NS_PER_MS;
    if (elapsedMs < POLL_INTERVAL_MS) {
      return this.#reportedCause;
    }
    this.#lastPollNs = nowNs;
    this.#waitedMs += Math.min(elapsedMs, MAX_POLL_GAP_MS);
    this.#recordContacts();
    if (this.#waitedMs >= REPORT_DELAY_MS + MAX_POLL_GAP_MS) {
      const { addresses, config, memberFiles, membership } = this.#dependencies;
      const isRejoining = (id: number): boolean | undefined =>
        id === membership.memberId
          ? config.rejoinEnabled && memberFiles.record.isRejoining
          : this.#inbox.lastContact(id)?.isRejoining;
      this.unreachableIds = voters.otherIds.filter((id) => !this.#isRecent(this.#peers.get(id)));
      this.#debounce(
        explainElection({
          electionState,
          voters,
          leaderId,
          appointedLeaderId: config.appointedLeaderId,
          hasLeaderContact: this.#isRecent(this.#leaderContact),
          unreachableIds: this.unreachableIds,
          rejoiningIds: voters.ids.filter((id) => !this.unreachableIds.includes(id) && isRejoining(id)),
          rejection: this.#isRecent(this.#rejection) ? this.#rejection?.reason : undefined,
          addressError: addresses.firstError,
          hasLedOrFollowed: this.#hasLedOrFollowed,
        }),
      );
    }
    return this.#reportedCause;
  }

  #reset(): void {
    this.#hasLedOrFollowed = true;
    if (this.#lastPollNs !== undefined) {
      this.#lastPollNs = undefined;
      this.#waitedMs = 0;
      this.#peers.clear();
      this.#leaderContact.lastContactMs = 0;
      this.#rejection = undefined;
      this.#latestCause = undefined;
      this.#reportedCause = undefined;
    }
  }

  #recordContacts(): void {
    const lastContactMs = this.#waitedMs;
    for (const id of this.#view.voters.otherIds) {
      const contact = this.#inbox.lastContact(id);
      if (!this.#peers.has(id) || this.#peers.get(id)?.contact !== contact) {
        this.#peers.set(id, { contact, lastContactMs });
      }
    }
    if (this.#inbox.leaderMessageCount !== this.#leaderContact.messageCount) {
      this.#leaderContact = { messageCount: this.#inbox.leaderMessageCount, lastContactMs };
    }
    const reason = this.#inbox.gate.takeRejection();
    if (reason !== undefined) {
      this.#rejection = { reason, lastContactMs };
    }
  }

  #isRecent(contact: { readonly lastContactMs: number } | undefined): boolean {
    return contact !== undefined && this.#waitedMs - contact.lastContactMs < REPORT_DELAY_MS;
  }

  #debounce(wait: ElectionWaitReason): void {
    const text = `${wait.text}`;
    if (this.#latestCause?.text !== text) {
      this.#latestCause = { text, sinceMs: this.#waitedMs };
    }
    if (this.#reportedCause === undefined || this.#waitedMs - this.#latestCause.sinceMs >= CAUSE_DEBOUNCE_MS) {
      this.#reportedCause = wait;
    }
  }
}
