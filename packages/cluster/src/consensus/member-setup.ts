// SPDX-License-Identifier: Apache-2.0
/** The initial input of the consensus rules: a member's settings, and the state recovered from its disk. */
import type { Configuration } from './configuration.ts';
import type { LogTerm } from './log-terms.ts';

/** Times are in milliseconds of a monotonic clock. */
export interface ConsensusSettings {
  readonly memberId: number;
  /** The ids of this member and the other voters. Used only if no membership configuration is stored on disk. */
  readonly memberIds: readonly number[];
  /** The only member that may lead, or -1. */
  readonly appointedLeaderId: number;
  readonly startupCanvassTimeoutMs: number;
  /** Replaces `startupCanvassTimeoutMs` if the member has a log, and knows of no Java peer. */
  readonly restartCanvassTimeoutMs?: number;
  readonly electionTimeoutMs: number;
  readonly electionStatusIntervalMs: number;
  readonly leaderHeartbeatTimeoutMs: number;
  /** The leader timeout while there is no overload and no Java peer. If unset, `leaderHeartbeatTimeoutMs` applies. */
  readonly minLeaderTimeoutMs?: number;
  readonly leaderHeartbeatIntervalMs: number;
  readonly terminationTimeoutMs: number;
  /** The timeout for log replication to start, and then to make progress. */
  readonly logCopyTimeoutMs: number;
  readonly serviceJoinTimeoutMs: number;
  /** A follower that catches up joins the live log when it is at most this many bytes behind. */
  readonly liveLogWindow: number;
  /** Returns a random number in [0, 1). */
  readonly random: () => number;
}

/** The state that a member finds on its disk at startup; see `planRecovery`. */
export interface RecoveredState {
  /** Highest term in which the member has voted or campaigned. */
  readonly candidateTermId: number;
  readonly configuration?: Configuration | undefined;
  readonly terms: readonly LogTerm[];
  /** The position up to which the archive has recorded the log. */
  readonly appendPosition: number;
  /** Position of the snapshot that the services have loaded, or 0. */
  readonly commitPosition: number;
  /** The position up to which the member knew its log to be committed before it stopped. */
  readonly quorumPosition?: number;
  /** The member lost its disk and has not completed an election since, so it may lack entries that it acknowledged. */
  readonly isRejoining?: boolean;
  /** Whether startup already waited for unreachable members. If so, the first canvass need not wait for them again. */
  readonly hasAwaitedMembers?: boolean;
}
