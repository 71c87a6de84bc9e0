// SPDX-License-Identifier: Apache-2.0
/**
 * The rules by which one member takes part in the cluster, without clock, files or network:
 *
 *     messages, time, progress ──▶ step ──▶ effects, in order
 */
import type { Effect } from './effects.ts';
import { CANDIDATE_BALLOT, CANVASS, FOLLOWER_BALLOT, INIT, NOMINATE } from './election/electing.ts';
import {
  FOLLOWER_CATCHUP,
  FOLLOWER_CATCHUP_AWAIT,
  FOLLOWER_CATCHUP_INIT,
  FOLLOWER_LOG_AWAIT,
  FOLLOWER_LOG_INIT,
  FOLLOWER_LOG_REPLICATION,
  FOLLOWER_READY,
  FOLLOWER_REPLAY,
} from './election/follower-states.ts';
import { FOLLOWING } from './election/following.ts';
import { handOverRules } from './election/hand-over.ts';
import { LEADER_INIT, LEADER_LOG_REPLICATION, LEADER_READY, LEADER_REPLAY } from './election/leader-states.ts';
import { LEADING } from './election/leading.ts';
import type { Input } from './inputs.ts';
import type { LogTerm } from './log-terms.ts';
import { Member } from './member.ts';
import { NULL_VALUE } from './messages.ts';
import { moduleRules } from './module-rules.ts';
import type { Handlers, StateRules } from './state-rules.ts';
import type { ElectionState, ModuleState, Role } from './states.ts';

/** Times are in milliseconds of a monotonic clock. */
export interface ConsensusSettings {
  readonly memberId: number;
  /** Of all members, this one included. */
  readonly memberIds: readonly number[];
  /** The only member that may lead, or -1. */
  readonly appointedLeaderId: number;
  readonly startupCanvassTimeoutMs: number;
  readonly electionTimeoutMs: number;
  readonly electionStatusIntervalMs: number;
  readonly leaderHeartbeatTimeoutMs: number;
  readonly leaderHeartbeatIntervalMs: number;
  readonly terminationTimeoutMs: number;
  /** How long the services may take to join a log. */
  readonly serviceJoinTimeoutMs: number;
  /** Distance to the live log at which a follower that catches up joins it, in bytes. */
  readonly liveLogWindow: number;
  /** Random number from 0 to below 1. */
  readonly random: () => number;
}

/** What a member finds on its disk when it starts; see `planRecovery`. */
export interface RecoveredState {
  /** Highest term for which the member has voted or stood. */
  readonly candidateTermId: number;
  readonly terms: readonly LogTerm[];
  /** End of the recording of the log. */
  readonly appendPosition: number;
  /** Position of the snapshot that the services have loaded, or 0. Only up to there the log is known to be committed. */
  readonly commitPosition: number;
  /** The member has lost its disk, and has not completed an election since. Its log may lack entries that it once confirmed. */
  readonly isRejoining?: boolean;
  /** The member has already waited for the members that are silent. */
  readonly hasAwaitedMembers?: boolean;
}

export interface ConsensusView {
  readonly role: Role;
  readonly electionState: ElectionState;
  readonly moduleState: ModuleState;
  readonly leaderMemberId: number;
  readonly leadershipTermId: number;
  /** A quorum has the log up to here. Services read no further. Never goes back. */
  readonly commitPosition: number;
  /** End of this member's log. */
  readonly recordedPosition: number;
  /** End of the leader's log, as far as it has said; undefined without a leader. */
  readonly leaderPosition: number | undefined;
  /** Position up to which the module may read the log, as a follower and in a replay. */
  readonly pollLimit: number;
  /** Whether clients' requests, timers and service messages may be appended to the log. */
  readonly isAppending: boolean;
  /** Valid until the next step. */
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

/** The rules for a member that has just started and loaded its snapshot. */
export function createConsensusRules(settings: ConsensusSettings, recovered: RecoveredState): ConsensusView {
  return new ConsensusRules(new Member(settings, recovered));
}

class ConsensusRules implements ConsensusView {
  readonly #member: Member;

  constructor(member: Member) {
    this.#member = member;
  }

  get role(): Role {
    return this.#member.role;
  }

  get electionState(): ElectionState {
    return this.#member.electionState;
  }

  get moduleState(): ModuleState {
    return this.#member.module.state;
  }

  get leaderMemberId(): number {
    const { leader, memberId, role } = this.#member;
    return role === 'LEADER' ? memberId : (leader?.memberId ?? NULL_VALUE);
  }

  get leadershipTermId(): number {
    return this.#member.leadershipTermId;
  }

  get commitPosition(): number {
    return this.#member.commitPosition;
  }

  get recordedPosition(): number {
    return this.#member.appendPosition;
  }

  get leaderPosition(): number | undefined {
    const { appendPosition, leader, role } = this.#member;
    return role === 'LEADER' ? appendPosition : leader?.logPosition;
  }

  get pollLimit(): number {
    const { appendPosition, commitPosition, leader, module, quorumCommitPosition, role } = this.#member;
    const committed = role === 'LEADER' ? quorumCommitPosition : (leader?.commitPosition ?? commitPosition);
    return module.isReading ? Math.max(commitPosition, Math.min(appendPosition, committed)) : commitPosition;
  }

  get isAppending(): boolean {
    const { electionState, module, role } = this.#member;
    return (
      electionState === 'CLOSED' &&
      role === 'LEADER' &&
      module.state === 'ACTIVE' &&
      this.#member.resignation === undefined
    );
  }

  step(nowMs: number, input: Input): readonly Effect[] {
    const member = this.#member;
    const { effects, module } = member;
    effects.length = 0;
    if (module.state === 'CLOSED') {
      return effects;
    }
    if (module.state === 'INIT') {
      member.stateEnteredMs = nowMs;
      module.change('ACTIVE', 'started');
    }
    member.nowMs = nowMs;
    hear(member, input);
    handle(rulesOf(member), member, input);
    handle(handOverRules, member, input);
    while (member.hasEntered) {
      member.hasEntered = false;
      const rules = rulesOf(member);
      rules.enter?.(member);
      if (!member.hasEntered && member.progress !== undefined) {
        // The adapter reports progress once, and the state before may have had no use for it.
        rules.logProgress?.(member, member.progress);
      }
    }
    handle(moduleRules, member, input);
    return effects;
  }
}

function rulesOf({ electionState, role }: Member): StateRules {
  if (electionState === 'CLOSED') {
    return role === 'LEADER' ? LEADING : FOLLOWING;
  }
  return ELECTION_RULES[electionState];
}

function handle(rules: Handlers, member: Member, input: Input): void {
  // The table pairs each type of input with a function for it, which TypeScript can't follow through a union.
  const handler = rules[input.type] as ((member: Member, input: Input) => void) | undefined;
  handler?.(member, input);
}

/** Takes note of what matters in every state: whoever sends something is alive. */
function hear(member: Member, input: Input): void {
  switch (input.type) {
    case 'logProgress':
      member.progress = { ...input };
      break;
    case 'CanvassPosition':
    case 'AppendPosition':
    case 'CatchupPosition':
    case 'Vote':
      hearPeer(member, input.followerMemberId);
      break;
    case 'RequestVote':
      hearPeer(member, input.candidateMemberId);
      break;
    case 'TerminationAck':
      hearPeer(member, input.memberId);
      break;
    case 'NewLeadershipTerm':
    case 'CommitPosition':
    case 'TerminationPosition':
      if (input.leadershipTermId >= member.leadershipTermId) {
        member.lastLeaderMs = member.nowMs;
      }
      break;
  }
}

function hearPeer(member: Member, memberId: number): void {
  const peer = member.peers.get(memberId);
  if (peer !== undefined) {
    peer.lastHeardMs = member.nowMs;
  }
}
