// SPDX-License-Identifier: Apache-2.0
/**
 * The rules by which one member participates in the cluster, without clock, files or network:
 *
 *     messages, time, progress ──▶ step ──▶ effects, in order
 */

import { fail } from '@aeron/core/internal';
import type { Voters } from './configuration.ts';
import type { MemberDisk } from './disk-levels.ts';
import type { Effect } from './effects.ts';
import { CANDIDATE_BALLOT, CANVASS, FOLLOWER_BALLOT, INIT, NOMINATE } from './electing.ts';
import {
  FOLLOWER_CATCHUP,
  FOLLOWER_CATCHUP_AWAIT,
  FOLLOWER_CATCHUP_INIT,
  FOLLOWER_LOG_AWAIT,
  FOLLOWER_LOG_INIT,
  FOLLOWER_LOG_REPLICATION,
  FOLLOWER_READY,
  FOLLOWER_REPLAY,
} from './follower-states.ts';
import { FOLLOWING } from './following.ts';
import type { Input, LogProgress } from './inputs.ts';
import { detectJavaPeer } from './java-peers.ts';
import { findLeaderProblem, type Problem } from './leader-progress.ts';
import { LEADER_INIT, LEADER_LOG_REPLICATION, LEADER_READY, LEADER_REPLAY } from './leader-states.ts';
import { followerDiskLevels, inSyncFollowers, leadershipTransferRules } from './leadership-transfer.ts';
import { LEADING } from './leading.ts';
import { Member } from './member.ts';
import type { ConsensusSettings, RecoveredState } from './member-setup.ts';
import { NULL_VALUE } from './messages.ts';
import { moduleRules } from './module-rules.ts';
import type { Follower, Leader } from './roles.ts';
import type { Handlers, StateRules } from './state-rules.ts';
import type { ElectionState, ModuleState, Role } from './states.ts';

export interface ConsensusView {
  readonly role: Role;
  readonly electionState: ElectionState;
  readonly moduleState: ModuleState;
  readonly leaderMemberId: number;
  readonly leadershipTermId: number;
  /** A quorum has the log up to this position, and services read no further. The position never decreases. */
  readonly commitPosition: number;
  /** End of this member's log. */
  readonly recordedPosition: number;
  /** End of the leader's log, as last reported; undefined without a leader. */
  readonly leaderPosition: number | undefined;
  /** The position up to which the consensus module may read the log, as a follower or during a replay. */
  readonly pollLimit: number;
  /** Whether clients' requests, timers and service messages may be appended to the log. */
  readonly isAppending: boolean;
  /** The reason why the member is not ready, apart from its election state. */
  readonly problem: Problem | undefined;
  readonly voters: Voters;
  /** Whether a quorum is known to have stored this configuration, so that no election can roll it back. */
  readonly isConfigurationCommitted: boolean;
  /** On a leader: the followers that are in recent contact and have caught up. */
  readonly inSyncFollowerIds: readonly number[];
  /** On a leader: the lowest recorded position of the voters that have joined and caught up; Infinity if none has. */
  readonly slowestVoterPosition: number;
  /** On a leader: the disk space levels of the in-sync voters, and of active voters that lag and are low on space. */
  readonly followerDisks: readonly MemberDisk[];
  /** How long this member has been leader or follower; 0 during an election. */
  readonly timeSinceElectionMs: number;
  /** The time of the last contact with another member, on the same clock as the `nowMs` argument of `step`. */
  lastContactMs(memberId: number): number;
  /** Applies one input. @returns the effects, which are valid until the next step. */
  step(nowMs: number, input: Input): readonly Effect[];
}

const ELECTION_RULES: Readonly<Record<Exclude<ElectionState, 'CLOSED'>, StateRules>> = {
  INIT,
  CANVASS,
  NOMINATE,
  CANDIDATE_BALLOT,
  FOLLOWER_BALLOT,
  LEADER_LOG_REPLICATION,
  LEADER_REPLAY,
  LEADER_INIT,
  LEADER_READY,
  FOLLOWER_LOG_REPLICATION,
  FOLLOWER_REPLAY,
  FOLLOWER_CATCHUP_INIT,
  FOLLOWER_CATCHUP_AWAIT,
  FOLLOWER_CATCHUP,
  FOLLOWER_LOG_INIT,
  FOLLOWER_LOG_AWAIT,
  FOLLOWER_READY,
};

/** Creates the rules for a member that has just started and loaded its snapshot. */
export function createConsensusRules(settings: ConsensusSettings, recovered: RecoveredState): ConsensusView {
  return new ConsensusRules(new Member(settings, recovered));
}

export class ConsensusRules implements ConsensusView {
  readonly #member: Member;
  /** The last progress report since the log was opened. */
  #lastLogProgress: LogProgress | undefined;

  constructor(member: Member) {
    this.#member = member;
  }

  get role(): Role {
    const { electionState, role } = this.#member;
    if (role.name === 'ELECTOR') {
      return electionState === 'CANDIDATE_BALLOT' ? 'CANDIDATE' : 'FOLLOWER';
    }
    return role.name;
  }

  get electionState(): ElectionState {
    return this.#member.electionState;
  }

  get moduleState(): ModuleState {
    return this.#member.module.state;
  }

  get leaderMemberId(): number {
    const { memberId, role } = this.#member;
    if (role.name === 'ELECTOR') {
      return NULL_VALUE;
    }
    return role.name === 'LEADER' ? memberId : role.leader.leaderMemberId;
  }

  get leadershipTermId(): number {
    return this.#member.leadershipTermId;
  }

  get commitPosition(): number {
    return this.#member.log.commitPosition;
  }

  get recordedPosition(): number {
    return this.#member.log.appendPosition;
  }

  get leaderPosition(): number | undefined {
    const { log, role } = this.#member;
    if (role.name === 'ELECTOR') {
      return undefined;
    }
    return role.name === 'LEADER' ? log.appendPosition : role.leaderPosition;
  }

  get pollLimit(): number {
    const { log, module, role } = this.#member;
    return module.isReading && role.name !== 'ELECTOR' ? log.quorumPosition : log.commitPosition;
  }

  get isAppending(): boolean {
    const { electionState, module, role } = this.#member;
    return (
      electionState === 'CLOSED' &&
      role.name === 'LEADER' &&
      module.state === 'ACTIVE' &&
      role.pendingTransfer === undefined
    );
  }

  get problem(): Problem | undefined {
    return findLeaderProblem(this.#member);
  }

  get voters(): Voters {
    return this.#member.voters;
  }

  get isConfigurationCommitted(): boolean {
    const { configuration, electionState, log } = this.#member;
    const { lastTermBasePosition, lastTermId } = log.terms;
    // A membership change ends a term, and is identified by that term's id. It is committed only when an entry of a
    // later term is committed.
    const hasTermAfterChange = configuration.termId === lastTermId && configuration.changeTermId < lastTermId;
    return electionState === 'CLOSED' && hasTermAfterChange && log.quorumPosition > lastTermBasePosition;
  }

  get inSyncFollowerIds(): readonly number[] {
    return this.role === 'LEADER' ? inSyncFollowers(this.#member).map(({ memberId }) => memberId) : [];
  }

  get slowestVoterPosition(): number {
    const { role } = this.#member;
    let position = Number.POSITIVE_INFINITY;
    for (const { ackedPosition, hasJoined, isCatchingUp } of role.name === 'LEADER' ? role.voters : []) {
      position = hasJoined && !isCatchingUp ? Math.min(position, ackedPosition) : position;
    }
    return position;
  }

  get followerDisks(): readonly MemberDisk[] {
    return this.role === 'LEADER' ? followerDiskLevels(this.#member) : [];
  }

  get timeSinceElectionMs(): number {
    return this.electionState === 'CLOSED' ? this.#member.timeInStateMs : 0;
  }

  lastContactMs(memberId: number): number {
    return this.#member.peers.get(memberId).lastContactMs;
  }

  step(nowMs: number, input: Input): readonly Effect[] {
    const member = this.#member;
    member.beginStep(nowMs);
    if (member.module.state === 'CLOSED') {
      return member.effects;
    }
    if (input.type === 'logProgress') {
      this.#lastLogProgress = { ...input };
    } else if (input.type === 'logClosed') {
      this.#lastLogProgress = undefined;
    }
    let { stateCount } = member;
    recordContactsAndTerms(member, input);
    handle(rulesOf(member), member, input);
    handle(leadershipTransferRules, member, input);
    while (member.stateCount !== stateCount) {
      stateCount = member.stateCount;
      const rules = rulesOf(member);
      rules.enter?.(member);
      if (member.stateCount === stateCount && this.#lastLogProgress !== undefined) {
        // Redeliver the last progress report, because it is sent only once and the previous state may have ignored it.
        rules.logProgress?.(member, this.#lastLogProgress);
      }
    }
    handle(moduleRules, member, input);
    checkInvariants(member);
    return member.effects;
  }
}

function rulesOf({ electionState, role }: Member): StateRules {
  if (electionState === 'CLOSED') {
    return role.name === 'LEADER' ? LEADING : FOLLOWING;
  }
  return ELECTION_RULES[electionState];
}

function handle(rules: Handlers, member: Member, input: Input): void {
  // TypeScript can't correlate the handler's type with the input's type across a union.
  const handler = rules[input.type] as ((member: Member, input: Input) => void) | undefined;
  handler?.(member, input);
}

/** Records the facts that matter in every state: which members are alive, and which terms exist. */
function recordContactsAndTerms(member: Member, input: Input): void {
  const { nowMs, peers, votes } = member;
  detectJavaPeer(member, input);
  switch (input.type) {
    case 'localStatus':
      member.onLocalStatus(input);
      break;
    case 'CanvassPosition':
    case 'AppendPosition':
    case 'CatchupPosition':
      peers.get(input.followerMemberId).lastContactMs = nowMs;
      break;
    case 'Vote':
      peers.get(input.followerMemberId).lastContactMs = nowMs;
      votes.observe(input.candidateTermId);
      break;
    case 'RequestVote':
      peers.get(input.candidateMemberId).lastContactMs = nowMs;
      votes.observe(input.candidateTermId);
      break;
    case 'TerminationAck':
      peers.get(input.memberId).lastContactMs = nowMs;
      break;
    case 'NewLeadershipTerm':
    case 'CommitPosition':
    case 'TerminationPosition':
      votes.observe(input.leadershipTermId);
      if (input.leadershipTermId >= member.leadershipTermId) {
        member.detector.onLeaderContact(nowMs, input.leadershipTermId);
      }
      break;
  }
}

/** Checks the invariants of docs/internals/consensus.md#why-it-is-safe, before the step's effects are executed. */
function checkInvariants(member: Member): void {
  const invariant = violatedInvariant(member);
  if (invariant !== undefined) {
    const { electionState, log, votes } = member;
    fail(
      `violated invariant "${invariant}": electionState=${electionState} votedTermId=${votes.termId} ` +
        `lastTermId=${log.terms.lastTermId} commitPosition=${log.commitPosition} ` +
        `quorumPosition=${log.quorumPosition} appendPosition=${log.appendPosition}`,
    );
  }
}

function violatedInvariant(member: Member): string | undefined {
  const { electionState, log, role, votes } = member;
  if (!(log.commitPosition <= log.quorumPosition)) {
    return 'only committed entries are applied';
  }
  if (!(log.quorumPosition <= log.appendPosition)) {
    return 'committed entries stay in the log';
  }
  if (!(log.terms.lastTermBasePosition <= log.appendPosition)) {
    return 'every term starts within the log';
  }
  if (!(log.terms.lastTermId <= votes.latestTermId)) {
    return 'the next candidate term is higher than all terms in the log';
  }
  if (log.isClosing && electionState !== 'INIT') {
    return 'a member takes no part in an election while its log closes';
  }
  if (role.name === 'ELECTOR') {
    return electorViolation(member);
  }
  return role.name === 'LEADER' ? leaderViolation(member, role) : followerViolation(member, role);
}

function electorViolation({ electionState, log, memberId, votes }: Member): string | undefined {
  if (electionState !== 'CANDIDATE_BALLOT') {
    return electionState === 'CLOSED' ? 'an election ends with a leader' : undefined;
  }
  if (votes.memberId !== memberId) {
    return 'a candidate has voted for itself';
  }
  return votes.termId > log.terms.lastTermId ? undefined : 'a candidate campaigns in a new term';
}

function leaderViolation(member: Member, { termBaseLogPosition }: Leader): string | undefined {
  const { electionState, leadershipTermId, log, memberId, votes } = member;
  if (votes.termId !== leadershipTermId || votes.memberId !== memberId) {
    return 'a leader has not voted in a later term';
  }
  if (log.terms.lastTermId !== leadershipTermId) {
    return 'a leader has stored its term';
  }
  const isServingValid = electionState !== 'CLOSED' || log.commitPosition >= termBaseLogPosition;
  return isServingValid ? undefined : 'a leader serves only after it has applied all earlier terms';
}

function followerViolation({ electionState, log, votes }: Member, { leader }: Follower): string | undefined {
  if (!(leader.leadershipTermId >= votes.bindingTermId)) {
    return 'a follower never follows a leader that its vote has fenced';
  }
  const isLastTermValid =
    electionState === 'FOLLOWER_LOG_REPLICATION'
      ? log.terms.lastTermId < leader.leadershipTermId
      : log.terms.lastTermId === leader.leadershipTermId;
  return isLastTermValid
    ? undefined
    : 'a follower stores the term of its leader only after all earlier entries, and before it joins the live log';
}
