// SPDX-License-Identifier: Apache-2.0
/**
 * The messages between the members of a cluster, as plain records. Names and meaning of the fields are those of the
 * messages on the wire (`@aeron/codecs/internal-cluster`); the adapter converts between the two.
 */

export { NULL_VALUE } from '@aeron/codecs/internal';

/** Flag of an AppendPosition: the member is still catching up on the log entries that it missed. */
export const APPEND_POSITION_CATCHUP = 1;

/** Flag of an AppendPosition, ignored by Java: the member has stored the term, but has not joined the live log. */
export const APPEND_POSITION_NOT_JOINED = 2;

/** Flag of an AppendPosition: the member's position does not advance because it is waiting for its services. */
export const APPEND_POSITION_BUSY = 4;

/** Flag of an AppendPosition: the member is low on disk space, or recently failed as the leader. */
export const APPEND_POSITION_DEGRADED = 8;

/** Flag of an AppendPosition: a client sent the member a message since its last report. */
export const APPEND_POSITION_CLIENT_CONTACT = 16;

/** The bit offset of the two-bit disk level in the flags of an AppendPosition. */
export const APPEND_POSITION_DISK_SHIFT = 5;

/** Reports the end of the sender's log. A member sends it while there is no leader, or it is seeking the leader. */
export interface CanvassPosition {
  readonly type: 'CanvassPosition';
  readonly logLeadershipTermId: number;
  readonly logPosition: number;
  /**
   * The sender's term. Non-Java members send their last stored term, so that its leader can count `logPosition` as
   * acknowledged.
   */
  readonly leadershipTermId: number;
  readonly followerMemberId: number;
  readonly protocolVersion: number;
}

export interface RequestVote {
  readonly type: 'RequestVote';
  readonly logLeadershipTermId: number;
  readonly logPosition: number;
  readonly candidateTermId: number;
  readonly candidateMemberId: number;
  readonly protocolVersion: number;
}

export interface Vote {
  readonly type: 'Vote';
  readonly candidateTermId: number;
  readonly logLeadershipTermId: number;
  readonly logPosition: number;
  readonly candidateMemberId: number;
  readonly followerMemberId: number;
  readonly vote: boolean;
}

/** Announces the leader's term, and tells the receiver which term follows the last one in the receiver's log. */
export interface NewLeadershipTerm {
  readonly type: 'NewLeadershipTerm';
  /** The term in the leader's log to which the next three fields refer. It is usually the receiver's last term. */
  readonly logLeadershipTermId: number;
  /** The term that follows `logLeadershipTermId` in the leader's log, or -1 if there is none. */
  readonly nextLeadershipTermId: number;
  /** The position at which `nextLeadershipTermId` starts, and so at which `logLeadershipTermId` ends. */
  readonly nextTermBaseLogPosition: number;
  /** The position at which `nextLeadershipTermId` ends, or -1 if it has not ended. */
  readonly nextLogPosition: number;
  readonly leadershipTermId: number;
  readonly termBaseLogPosition: number;
  /** Position to which the leader has written the log. */
  readonly logPosition: number;
  readonly commitPosition: number;
  /** The consensus rules leave this unset. The adapter fills it in when it encodes the message. */
  readonly leaderRecordingId: number;
  /** Cluster time, in units of the cluster clock. Filled in by the adapter. */
  readonly timestamp: number;
  readonly leaderMemberId: number;
  readonly logSessionId: number;
  /** The consensus rules leave this as 0. The adapter fills it in when it encodes the message. */
  readonly appVersion: number;
  readonly isStartup: boolean;
  /** Not on the wire. The receiving adapter sets it if the message lacks this implementation's trailer. */
  readonly isFromJava?: boolean;
}

/** Reports how far the sender's archive has recorded the log of this term. */
export interface AppendPosition {
  readonly type: 'AppendPosition';
  readonly leadershipTermId: number;
  readonly logPosition: number;
  readonly followerMemberId: number;
  readonly flags: number;
}

/** Reports the position that a quorum has recorded. It is also the leader's heartbeat. */
export interface CommitPosition {
  readonly type: 'CommitPosition';
  readonly leadershipTermId: number;
  readonly logPosition: number;
  readonly leaderMemberId: number;
  /** Whether the sender runs Java Aeron. See `NewLeadershipTerm`. */
  readonly isFromJava?: boolean;
}

/** Requests a replay of the log from this position. */
export interface CatchupPosition {
  readonly type: 'CatchupPosition';
  readonly leadershipTermId: number;
  readonly logPosition: number;
  readonly followerMemberId: number;
  readonly catchupEndpoint: string;
}

/** Tells a follower that it has caught up, and needs only the live log. */
export interface StopCatchup {
  readonly type: 'StopCatchup';
  readonly leadershipTermId: number;
  readonly followerMemberId: number;
}

/** Tells a follower to terminate when it has applied the log up to this position. */
export interface TerminationPosition {
  readonly type: 'TerminationPosition';
  readonly leadershipTermId: number;
  readonly logPosition: number;
}

export interface TerminationAck {
  readonly type: 'TerminationAck';
  readonly leadershipTermId: number;
  readonly logPosition: number;
  readonly memberId: number;
}

/** Announces that the term ends at this position, and that the transferee campaigns next. Java Aeron ignores it. */
export interface LeadershipTransfer {
  readonly type: 'LeadershipTransfer';
  readonly leadershipTermId: number;
  readonly logPosition: number;
  readonly leaderMemberId: number;
  readonly transfereeMemberId: number;
}

/** Queries the log state on the receiver's disk. Java Aeron does not respond. */
export interface LogStateQuery {
  readonly type: 'LogStateQuery';
  /** Whether the sender is low on disk space. A member that is too full to follow can tell the leader only this way. */
  readonly isStorageLow: boolean;
  readonly correlationId: number;
  readonly memberId: number;
}

export interface LogStateReport {
  readonly type: 'LogStateReport';
  readonly correlationId: number;
  readonly memberId: number;
  /** See `MemberRecord`. `diskId` and `incarnationId` are 0 if the sender has no such record. */
  readonly diskId: number;
  readonly incarnationId: number;
  /** Latest term in which the sender has voted or taken part. */
  readonly candidateTermId: number;
  readonly logStartPosition: number;
  readonly logLeadershipTermId: number;
  readonly logPosition: number;
  readonly initialTermId: number;
  readonly termBufferLength: number;
  readonly mtuLength: number;
  /** Whether the sender is rejoining, so that its log may be missing entries that it once acknowledged. */
  readonly isRejoining: boolean;
  /** Whether the sender has lost data. If so, the cluster is not new. */
  readonly hasLostData: boolean;
  /** Whether the sender has restored or imported data, and is waiting for an incarnation id. */
  readonly isBootstrapping: boolean;
  /** See `IncarnationOrigin`. If the sender has no origin, `sourceId` is 0 and `initialMembers` is empty. */
  readonly sourceId: number;
  readonly initialMembers: readonly { readonly diskId: number }[];
  readonly hasJavaPeer: boolean;
  /** The snapshots of the sender's complete snapshot sets, oldest first. */
  readonly snapshots: readonly ReportedSnapshot[];
}

export interface ReportedSnapshot {
  readonly recordingId: number;
  readonly leadershipTermId: number;
  readonly termBaseLogPosition: number;
  readonly logPosition: number;
  readonly timestamp: number;
  readonly serviceId: number;
}

/** A leader's heartbeat that confirms leadership for reads, or its acknowledgement. Java Aeron does not respond. */
export interface ReadMessage {
  readonly type: 'ReadHeartbeat' | 'ReadHeartbeatAck';
  readonly leadershipTermId: number;
  readonly round: number;
  readonly memberId: number;
}

/** A standby requests the leader's current read position, to determine how stale its own state is. */
export interface ReadPositionRequest extends Omit<ReadMessage, 'type'> {
  readonly type: 'ReadPositionRequest';
}

export interface ReadPosition extends Omit<ReadMessage, 'type'> {
  readonly type: 'ReadPosition';
  readonly logPosition: number;
}

export type RecoveryProbeMessage = LogStateQuery | LogStateReport;

/** The messages that elect leaders and replicate the log. */
export type MemberMessage =
  | LeadershipTransfer
  | CanvassPosition
  | RequestVote
  | Vote
  | NewLeadershipTerm
  | AppendPosition
  | CommitPosition
  | CatchupPosition
  | StopCatchup
  | TerminationPosition
  | TerminationAck;
