// SPDX-License-Identifier: Apache-2.0
/**
 * What one member knows, and the effects that it wants. The rules of each state read and change it; it has no rules of its own, except that whatever
 * must be on disk is stored before it counts.
 */
import { assert, type StateMachine } from '@aeron/core/internal';
import { MEMBER_PROTOCOL_VERSION } from '../config/protocol-version.ts';
import type { ConsensusSettings, RecoveredState } from './consensus-rules.ts';
import type { Effect } from './effects.ts';
import { electionStates } from './election/transitions.ts';
import type { LogProgress, StepDown } from './inputs.ts';
import { type LogTerm, LogTerms } from './log-terms.ts';
import { type HandOver, type MemberMessage, type NewLeadershipTerm, NULL_VALUE } from './messages.ts';
import { ModuleStatus } from './module-status.ts';
import { Peers } from './peers.ts';
import { type LogEnd, quorumSize } from './quorum.ts';
import type { ElectionState, Role } from './states.ts';

/** The leader that a member follows, as far as it said. */
export interface Leader {
  readonly memberId: number;
  readonly leadershipTermId: number;
  readonly logSessionId: number;
  readonly recordingId: number;
  readonly isStartup: boolean;
  /** Position to which it has written its log. */
  logPosition: number;
  /** Position that a quorum has. */
  commitPosition: number;
}

export class Member {
  readonly settings: ConsensusSettings;
  readonly quorum: number;
  readonly peers: Peers;
  readonly terms: LogTerms;
  readonly module: ModuleStatus;
  readonly effects: Effect[] = [];
  nowMs = 0;
  role: Role = 'FOLLOWER';

  /** How far the log is recorded. */
  appendPosition: number;
  /** As it was reported last, since the log was opened. */
  progress: LogProgress | undefined;
  /** Up to here a quorum has the log, and the services may apply it. */
  commitPosition: number;

  /** Last term in which this member voted or stood. On disk. */
  votedTermId: number;
  /** Last term in which it voted for another member. The disk does not say who got a vote, so after a start each vote counts. */
  promisedTermId: number;
  /** For whom; -1 after a restart. */
  votedMemberId = NULL_VALUE;
  /** Latest term that anybody has mentioned. */
  latestTermId: number;

  /** Term that this member leads or follows, or did last. */
  leadershipTermId: number;
  /** Position at which the term begins that this member leads. */
  termBaseLogPosition = 0;
  /** What this member, as the leader, tells the others is committed. Its own services may still be behind. */
  quorumCommitPosition = 0;
  leader: Leader | undefined;
  /** Of the log publication, when this member leads. */
  logSessionId: number | undefined;
  /** The last time that a leader of this or a later term was heard. */
  lastLeaderMs = Number.NEGATIVE_INFINITY;
  /** Leader that ended its log in order, or -1. Nobody waits for its opinion. */
  departedLeaderId = NULL_VALUE;
  /** This leader appends nothing, and waits for a successor to catch up. */
  resignation: (StepDown & { readonly deadlineMs: number }) | undefined;
  /** The last leader has named a successor. */
  succession: { readonly handOver: HandOver; readonly deadlineMs: number } | undefined;
  /** See `RecoveredState`. */
  isRejoining: boolean;

  /** Until the member has led or followed for the first time. */
  isStartup = true;
  /** Whether the term that this member leads is its first after a start. */
  isStartupTerm = false;
  /** The first canvass after a start waits longer for silent members. */
  isFirstCanvass: boolean;
  stateEnteredMs = 0;
  /** The member tries nothing until then, because its last attempts have failed. It still votes. */
  pausedUntilMs = Number.NEGATIVE_INFINITY;
  failureCount = 0;
  /** Ballots that have timed out since the member last led or followed. */
  expiredBallotCount = 0;
  nominationDelayMs = 0;
  /** A `closeLog` is running. */
  isClosingLog = false;
  /** A `replayLog` is running. */
  isReplaying = false;
  /** An `appendTermEvent` is running. */
  isAppendingTerm = false;
  /** Where this member receives what the leader replays. */
  catchupEndpoint = '';
  /** The live log was added to what is replayed. */
  hasLiveLog = false;
  /** End of what is copied from the leader's archive. */
  copyStopPosition = NULL_VALUE;
  /** Joining the live log has failed in this term: it had gone on. */
  hasMissedLiveLog = false;
  /** Of the current election state. */
  lastSentMs = Number.NEGATIVE_INFINITY;
  lastProgressMs = 0;
  /** The state was entered in this step, and has yet to begin its work. */
  hasEntered = false;
  readonly #electionState: StateMachine<ElectionState>;

  constructor(settings: ConsensusSettings, recovered: RecoveredState) {
    assert(settings.memberIds.includes(settings.memberId), `memberId=${settings.memberId} is not in the member list`);
    this.settings = settings;
    this.quorum = quorumSize(settings.memberIds.length);
    this.peers = new Peers(settings.memberIds.filter((memberId) => memberId !== settings.memberId));
    this.terms = new LogTerms(recovered.terms);
    this.appendPosition = recovered.appendPosition;
    this.commitPosition = recovered.commitPosition;
    this.votedTermId = Math.max(recovered.candidateTermId, this.terms.lastTermId);
    this.promisedTermId = this.votedTermId;
    this.latestTermId = this.votedTermId;
    this.isRejoining = recovered.isRejoining ?? false;
    this.isFirstCanvass = recovered.hasAwaitedMembers !== true;
    this.leadershipTermId = this.terms.lastTermId;
    this.module = new ModuleStatus(this.effects);
    this.#electionState = electionStates();
  }

  get memberId(): number {
    return this.settings.memberId;
  }

  get electionState(): ElectionState {
    return this.#electionState.current;
  }

  get logEnd(): LogEnd {
    return { logLeadershipTermId: this.terms.lastTermId, logPosition: this.appendPosition };
  }

  get isPaused(): boolean {
    return this.nowMs < this.pausedUntilMs;
  }

  /** Changes the state; its work begins when the current input is done. */
  enter(to: ElectionState, reason = ''): void {
    const from = this.electionState;
    this.#electionState.transition(to);
    this.stateEnteredMs = this.nowMs;
    this.lastProgressMs = this.nowMs;
    this.lastSentMs = Number.NEGATIVE_INFINITY;
    this.hasEntered = true;
    this.isFirstCanvass &&= from !== 'CANVASS';
    this.effects.push({ type: 'electionStateChanged', from, to, reason });
  }

  hasBeenInStateFor(durationMs: number): boolean {
    return this.nowMs - this.stateEnteredMs >= durationMs;
  }

  /** Whether it is time to repeat what this state sends. If so, the interval begins again. */
  isSendDue(intervalMs: number): boolean {
    const isDue = this.nowMs - this.lastSentMs >= intervalMs;
    if (isDue) {
      this.lastSentMs = this.nowMs;
    }
    return isDue;
  }

  send(memberId: number, message: MemberMessage): void {
    this.effects.push({ type: 'send', memberId, message });
  }

  sendToAll(message: MemberMessage): void {
    for (const { memberId } of this.peers.all) {
      this.send(memberId, message);
    }
  }

  sendCanvassPosition(): void {
    this.sendToAll({
      type: 'CanvassPosition',
      ...this.logEnd,
      leadershipTermId: this.terms.lastTermId,
      followerMemberId: this.memberId,
      protocolVersion: MEMBER_PROTOCOL_VERSION,
    });
  }

  /** A vote that is not on disk could be given twice. */
  storeVote(candidateTermId: number, candidateMemberId: number): void {
    assert(candidateTermId > this.votedTermId, `candidateTermId=${candidateTermId} was voted in already`);
    this.votedTermId = candidateTermId;
    this.votedMemberId = candidateMemberId;
    this.latestTermId = Math.max(this.latestTermId, candidateTermId);
    this.effects.push({ type: 'storeCandidateTerm', candidateTermId, logPosition: this.appendPosition });
  }

  storeTerm(term: LogTerm): void {
    this.terms.add(term);
    this.effects.push({ type: 'storeTerm', ...term });
  }

  /** Takes note of the leader's progress, if the message is from the leader that this member follows. */
  heardFromLeader(leadershipTermId: number, memberId: number, commitPosition: number, logPosition: number): boolean {
    const { leader } = this;
    if (leader?.leadershipTermId !== leadershipTermId || leader.memberId !== memberId) {
      return false;
    }
    leader.commitPosition = Math.max(leader.commitPosition, commitPosition);
    leader.logPosition = Math.max(leader.logPosition, logPosition);
    return true;
  }

  setLeader(message: NewLeadershipTerm): void {
    this.lastLeaderMs = this.nowMs;
    this.role = 'FOLLOWER';
    this.leader = {
      memberId: message.leaderMemberId,
      leadershipTermId: message.leadershipTermId,
      logSessionId: message.logSessionId,
      recordingId: message.leaderRecordingId,
      isStartup: message.isStartup,
      logPosition: message.logPosition,
      commitPosition: message.commitPosition,
    };
  }
}
