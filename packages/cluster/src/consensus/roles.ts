// SPDX-License-Identifier: Apache-2.0
/** The state that a member has only in one role. It is created on entry, so nothing of an earlier role remains. */
import type { Configuration } from './configuration.ts';
import type { TransferLeadership } from './inputs.ts';
import { DiskRace, MissedClients } from './leader-fitness.ts';
import { type NewLeadershipTerm, NULL_VALUE } from './messages.ts';

/** The member knows no leader. */
export class Elector {
  readonly name = 'ELECTOR';
  readonly sinceMs: number;
  /** Drawn for each nomination. */
  randomDelayMs = 0;
  /** The leader that ended its term itself, or -1. Nobody waits for its canvass. */
  departedLeaderId = NULL_VALUE;
  /** A leader of the reference has only empty terms between this member's last term and `termId`. */
  skipped: { readonly leadershipTermId: number; readonly termId: number } | undefined;
  /** The reason why the member refuses to follow the leader of a term. */
  refusal: { readonly leadershipTermId: number; readonly reason: string } | undefined;

  constructor(nowMs: number) {
    this.sinceMs = nowMs;
  }
}

/** The member's log is a prefix of the leader's. */
export class Follower {
  readonly name = 'FOLLOWER';
  readonly leader: Pick<
    NewLeadershipTerm,
    'isStartup' | 'leaderMemberId' | 'leaderRecordingId' | 'leadershipTermId' | 'logSessionId'
  >;
  /** End of what is copied from the leader's archive, or -1. */
  readonly copyStopPosition: number;
  /** End of the leader's log, as last reported. */
  leaderPosition: number;
  leaderCommitPosition: number;
  /** A `replayLog` is running. */
  isReplaying = false;
  /** The endpoint at which this member receives the leader's replay. */
  catchupEndpoint = '';
  /** The leader's position when the live log was added to the replay. Undefined until then. */
  mergePosition: number | undefined;
  /** A client has sent this member a message since its last report. */
  hasHeardClient = false;

  constructor(message: NewLeadershipTerm, copyStopPosition = NULL_VALUE) {
    const { isStartup, leaderMemberId, leaderRecordingId, leadershipTermId, logSessionId } = message;
    this.leader = { isStartup, leaderMemberId, leaderRecordingId, leadershipTermId, logSessionId };
    this.copyStopPosition = copyStopPosition;
    this.leaderPosition = Math.max(message.logPosition, message.commitPosition);
    this.leaderCommitPosition = message.commitPosition;
  }
}

/** A leader's record of one follower in the current term. */
export class Progress {
  readonly memberId: number;
  readonly isVoter: boolean;
  /** Position that it confirmed in this term, or -1. Only this one counts towards the quorum. */
  confirmedPosition = NULL_VALUE;
  /** Position that it reported last, in whatever term. */
  reportedPosition = NULL_VALUE;
  /** Whether it reads the log of this term. */
  hasJoined = false;
  /** Whether it reads that log from a replay. */
  isCatchingUp = false;
  isUnfit = false;
  /** Whether it replays the log or takes a snapshot. */
  isBusy = false;
  /** The replay that lets it catch up. */
  catchup: { readonly endpoint: string; readonly position: number } | undefined;
  hasTerminated = false;

  constructor(memberId: number, isVoter: boolean) {
    this.memberId = memberId;
    this.isVoter = isVoter;
  }
}

interface PendingTransfer extends TransferLeadership {
  /** Why the leader has decided it by itself. Undefined if it was asked to. */
  readonly weakness: string | undefined;
  readonly deadlineMs: number;
  /** The term ends with the change to these members, and the leader is its own transferee. */
  readonly configuration?: Configuration;
}

/** The member has won an election. */
export class Leader {
  readonly name = 'LEADER';
  readonly termBaseLogPosition: number;
  /** Whether this is its first term after a start. */
  readonly isStartup: boolean;
  readonly followers: readonly Progress[];
  /** The followers that count for the quorum. */
  readonly voters: readonly Progress[];
  readonly diskRace = new DiskRace();
  readonly missedClients = new MissedClients();
  /** The commit position at the last `quorumFellBehind`. */
  reportedCommitPosition = NULL_VALUE;
  /** Undefined until the log publication is open. */
  logSessionId: number | undefined;
  /** A `replayLog` is running. */
  isReplaying = false;
  /** An `appendTermEvent` is running. */
  isAppendingTerm = false;
  /** The leader appends nothing, and waits for a transferee to catch up. */
  pendingTransfer: PendingTransfer | undefined;
  /** The time of the next attempt to transfer leadership because another member would lead better. */
  transferAtMs: number | undefined;

  constructor(termBaseLogPosition: number, isStartup: boolean, followers: readonly Progress[]) {
    this.termBaseLogPosition = termBaseLogPosition;
    this.isStartup = isStartup;
    this.followers = followers;
    this.voters = followers.filter(({ isVoter }) => isVoter);
  }

  follower(memberId: number): Progress | undefined {
    return this.followers.find((follower) => follower.memberId === memberId);
  }
}
