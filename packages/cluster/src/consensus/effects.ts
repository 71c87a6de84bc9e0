// SPDX-License-Identifier: Apache-2.0
/**
 * The effects: all actions that the consensus rules can request. The adapter executes the effects of a step in order.
 *
 * An effect marked "synced to disk" is on disk before the adapter starts the next effect, because later messages, such
 * as votes, rely on the stored state. If a synced effect fails, the adapter must stop the member, because that state
 * may be missing from its disk.
 *
 * The adapter only starts an effect marked "log operation" (see inputs.ts), and reports its completion as an input. Log
 * operations have no built-in timeout: the consensus rules track the timeout, and cancel an operation with `closeLog`.
 */
import type { MessageText } from '@aeron/core/internal';
import type { Configuration } from './configuration.ts';
import type { ClusterActionName } from './inputs.ts';
import type { MemberMessage } from './messages.ts';
import type { ElectionState, ModuleState, Role } from './states.ts';

/** Sends a message without blocking, or drops it. The rules resend important messages. */
export interface Send {
  readonly type: 'send';
  readonly memberId: number;
  readonly message: MemberMessage;
}

/**
 * Synced to disk. Raises the candidate term in node-state.dat. The member never votes again in terms up to this one.
 */
export interface StoreCandidateTerm {
  readonly type: 'storeCandidateTerm';
  readonly candidateTermId: number;
  readonly logPosition: number;
}

/**
 * Synced to disk. Adds an open term to recording.log, and closes the previous term at `termBaseLogPosition`. Term ids
 * that the log skipped are stored as empty terms, because other tools expect no gaps.
 *
 * If the log has no recording yet, the adapter may delay storing the first term until the recording exists. It must
 * store the term before it reports `logJoined` or any progress. The delay is safe, because the log is empty until then.
 */
export interface StoreTerm {
  readonly type: 'storeTerm';
  readonly leadershipTermId: number;
  readonly termBaseLogPosition: number;
  /** The configuration to store with the term. It is set if the member now leads or follows in this term. */
  readonly configuration?: Configuration;
}

/** Synced to disk. Replaces the configuration. The member then talks only to peers with the same configuration. */
export interface StoreConfiguration {
  readonly type: 'storeConfiguration';
  readonly configuration: Configuration;
}

/**
 * Log operation. Cancels any other log operation. It closes the log's publication, subscriptions and catch-up replays,
 * closes ingress, and stops the recording. It rolls back what was appended after `commitPosition` (sessions, timers,
 * service messages).
 *
 * Then, if `truncatePosition` is not -1, it truncates the recording there and removes the terms after `truncateTermId`
 * from recording.log. The truncation is synced to disk. Completes with `logClosed`.
 */
export interface CloseLog {
  readonly type: 'closeLog';
  readonly commitPosition: number;
  readonly truncatePosition: number;
  readonly truncateTermId: number;
}

/**
 * Log operation. Adds the log publication at `position` with a destination per member. Completes with
 * `logPublicationOpened`.
 */
export interface OpenLogPublication {
  readonly type: 'openLogPublication';
  readonly position: number;
}

/**
 * Log operation. Copies the log from the leader's archive, from the end of the local recording to `stopPosition`.
 * Completes with `replicationEnded`.
 */
export interface ReplicateLog {
  readonly type: 'replicateLog';
  readonly leaderMemberId: number;
  readonly leaderRecordingId: number;
  readonly stopPosition: number;
}

/**
 * Log operation. The consensus module and the services apply the local recording from `position` to `stopPosition`.
 * Completes with `replayEnded`.
 */
export interface ReplayLog {
  readonly type: 'replayLog';
  readonly position: number;
  readonly stopPosition: number;
}

/**
 * Log operation. Starts recording this member's log publication, and lets the services read the log from `position`.
 * Completes with `logJoined`.
 */
export interface JoinLogAsLeader {
  readonly type: 'joinLogAsLeader';
  readonly leadershipTermId: number;
  readonly position: number;
  readonly isStartup: boolean;
}

/**
 * Log operation. Subscribes to the leader's log by its session id, extends the recording, and lets the consensus module
 * and the services read from `position`. The image must begin exactly at that position.
 *
 * Without `isCatchup`, the subscription's destination is the live log. With `isCatchup`, the destination is the
 * catch-up endpoint, which the adapter first reports with `catchupEndpointReady`; `addLiveLog` adds the live log later.
 * Completes with `logJoined` or `liveLogMissed`.
 */
export interface JoinLogAsFollower {
  readonly type: 'joinLogAsFollower';
  readonly leaderMemberId: number;
  readonly logSessionId: number;
  readonly position: number;
  readonly isCatchup: boolean;
  /** Whether the follower must wait for an earlier replay to end. Only needed with a Java leader. */
  readonly awaitsEarlierReplay?: boolean;
  readonly isStartup: boolean;
}

/** Log operation. Appends the NewLeadershipTermEvent, retrying on back pressure. Completes with `termEventAppended`. */
export interface AppendTermEvent {
  readonly type: 'appendTermEvent';
  readonly leadershipTermId: number;
  readonly termBaseLogPosition: number;
}

/** Adds the live log as a second destination to the log subscription of a follower that is catching up. */
export interface AddLiveLog {
  readonly type: 'addLiveLog';
}

/** Removes the catch-up destination from the log subscription, which then receives only the live log. */
export interface RemoveCatchup {
  readonly type: 'removeCatchup';
}

/** On the leader: replays the log to a follower from `position`, open-ended. Stops that follower's earlier replay. */
export interface StartCatchupReplay {
  readonly type: 'startCatchupReplay';
  readonly memberId: number;
  readonly position: number;
  readonly catchupEndpoint: string;
}

export interface StopCatchupReplay {
  readonly type: 'stopCatchupReplay';
  readonly memberId: number;
}

/**
 * The election is over, and the member is now the leader or a follower. The adapter opens ingress. A leader also
 * prepares its sessions and timers, sets the control toggle to NEUTRAL, and starts to accept clients.
 */
export interface ElectionCompleted {
  readonly type: 'electionCompleted';
  readonly role: Role;
  readonly leaderMemberId: number;
  readonly leadershipTermId: number;
  readonly logPosition: number;
  readonly isStartup: boolean;
}

/** The election state changed. The adapter updates the counters and the event log. */
export interface ElectionStateChanged {
  readonly type: 'electionStateChanged';
  readonly from: ElectionState;
  readonly to: ElectionState;
  readonly reason: MessageText;
}

/** The member stops following its leader, or steps down as leader. The error log and the event log report this. */
export interface ElectionStarted {
  readonly type: 'electionStarted';
  /** Whether the election is part of a leadership transfer, and so needs no warning. */
  readonly isLeadershipTransfer?: boolean;
  readonly reason: MessageText;
}

/** The state of the consensus module changed. The adapter updates the counters and the event log. */
export interface ModuleStateChanged {
  readonly type: 'moduleStateChanged';
  readonly from: ModuleState;
  readonly to: ModuleState;
  readonly reason: string;
}

/**
 * Appends a ClusterActionRequest. Once the entry is in the log, the adapter reports `clusterActionLogged`. If the log
 * is back pressured, the adapter reports nothing.
 */
export interface AppendClusterAction {
  readonly type: 'appendClusterAction';
  readonly leadershipTermId: number;
  readonly action: ClusterActionName;
  readonly flags: number;
}

/**
 * Writes the consensus module's snapshot, after all services have written theirs. It then verifies all these snapshots
 * and adds them to recording.log. Completes with `snapshotEnded`.
 */
export interface TakeSnapshot {
  readonly type: 'takeSnapshot';
  /** Whether the member stops after this snapshot. If so, the snapshot must not be finished in the background. */
  readonly isLast: boolean;
  readonly leadershipTermId: number;
  readonly logPosition: number;
  readonly snapshotRecordingIds: readonly number[];
}

/** A service failed to take its snapshot, so the member skips this snapshot. The service has reported the cause. */
export interface SnapshotFailed {
  readonly type: 'snapshotFailed';
  /** Whether the snapshot was taken for a shutdown. */
  readonly isLast: boolean;
}

/** Sets the control toggle back to NEUTRAL. */
export interface ResetControl {
  readonly type: 'resetControl';
}

/** Asks the services to stop at a position, and to acknowledge it (`servicesAcknowledged`). */
export interface TerminateServices {
  readonly type: 'terminateServices';
  readonly logPosition: number;
}

/** Synced to disk. Writes the term's end to recording.log, stops the recording, and shuts the member down cleanly. */
export interface Terminate {
  readonly type: 'terminate';
  readonly leadershipTermId: number;
  readonly logPosition: number;
}

/** A requested leadership transfer or membership change failed. If the member is still leader, it resumes appending. */
export interface LeadershipTransferFailed {
  readonly type: 'leadershipTransferFailed';
  readonly reason: MessageText;
}

/**
 * An alarm: the leader is missing entries that this member knows to be committed. The member keeps the entries, and
 * does not follow that leader.
 */
export interface TruncationRejected {
  readonly type: 'truncationRefused';
  /** The position from which the leader's log differs from this member's log. */
  readonly commonPosition: number;
  readonly reason: MessageText;
}

/** The reachable voters' quorum position is below the commit position, so commits wait until a follower catches up. */
export interface QuorumLagging {
  readonly type: 'quorumLagging';
  readonly commitPosition: number;
  readonly quorumPosition: number;
}

export type Effect =
  | QuorumLagging
  | TruncationRejected
  | LeadershipTransferFailed
  | Send
  | StoreCandidateTerm
  | StoreTerm
  | StoreConfiguration
  | CloseLog
  | OpenLogPublication
  | ReplicateLog
  | ReplayLog
  | JoinLogAsLeader
  | JoinLogAsFollower
  | AppendTermEvent
  | AddLiveLog
  | RemoveCatchup
  | StartCatchupReplay
  | StopCatchupReplay
  | ElectionCompleted
  | ElectionStateChanged
  | ElectionStarted
  | ModuleStateChanged
  | AppendClusterAction
  | TakeSnapshot
  | SnapshotFailed
  | ResetControl
  | TerminateServices
  | Terminate;
