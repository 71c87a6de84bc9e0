// SPDX-License-Identifier: Apache-2.0
/**
 * Everything that the consensus rules want done. The adapter carries out the effects of a step in their order.
 *
 * Effects marked "synced" are on disk before the adapter begins the next one: later messages promise what they say. If
 * one of them fails, the adapter must end the member, because what was promised and what is on disk may differ. Log
 * operations (see inputs.ts) are only begun; their end is an input. They have no time limit of their own: the rules
 * watch the time and answer with `closeLog`.
 */
import type { Configuration } from './configuration.ts';
import type { ClusterActionName } from './inputs.ts';
import type { MemberMessage } from './messages.ts';
import type { ElectionState, ModuleState, Role } from './states.ts';

/** Sends without waiting. A message that can't be sent is dropped; the rules repeat what matters. */
export interface Send {
  readonly type: 'send';
  readonly memberId: number;
  readonly message: MemberMessage;
}

/** Synced. Raises the candidate term in node-state.dat: this member votes in no term up to this one again. */
export interface StoreCandidateTerm {
  readonly type: 'storeCandidateTerm';
  readonly candidateTermId: number;
  readonly logPosition: number;
}

/**
 * Synced. Adds an open term to recording.log and closes the one before it at `termBaseLogPosition`. Terms that the log
 * does not have are filled in as empty ones for the sake of other tools.
 *
 * The first term of a log that has no recording yet may wait for it: the adapter stores the term when the recording
 * exists, and before it reports `logJoined` or any progress. Until then the log is empty, so the term protects nothing.
 */
export interface StoreTerm {
  readonly type: 'storeTerm';
  readonly leadershipTermId: number;
  readonly termBaseLogPosition: number;
  /** It is stored in the same step, if the term is that of the member's leader, or its own. */
  readonly configuration?: Configuration;
}

/** Synced. Replaces the configuration. Later messages pass only to and from members that have the same one. */
export interface StoreConfiguration {
  readonly type: 'storeConfiguration';
  readonly configuration: Configuration;
}

/**
 * Log operation. Ends every other one, closes the log's publication, subscriptions and catch-up replays, closes
 * ingress, stops the recording, and rolls back what was appended after `commitPosition` (sessions, timers, service
 * messages). Then, if `truncatePosition` is not -1, synced: cuts the recording there and removes the terms after
 * `truncateTermId` from recording.log. Ends with `logClosed`.
 */
export interface CloseLog {
  readonly type: 'closeLog';
  readonly commitPosition: number;
  readonly truncatePosition: number;
  readonly truncateTermId: number;
}

/**
 * Log operation. Adds the log publication at `position` with a destination per member. Ends with
 * `logPublicationOpened`.
 */
export interface OpenLogPublication {
  readonly type: 'openLogPublication';
  readonly position: number;
}

/**
 * Log operation. Extends the local recording from the leader's archive, from its end to `stopPosition`. Ends with
 * `replicationEnded`.
 */
export interface ReplicateLog {
  readonly type: 'replicateLog';
  readonly leaderMemberId: number;
  readonly leaderRecordingId: number;
  readonly stopPosition: number;
}

/**
 * Log operation. Lets module and services apply the local recording from `position` to `stopPosition`. Ends with
 * `replayEnded`.
 */
export interface ReplayLog {
  readonly type: 'replayLog';
  readonly position: number;
  readonly stopPosition: number;
}

/**
 * Log operation. Starts the recording of the own log publication and lets the services read it from `position`. Ends
 * with `logJoined`.
 */
export interface JoinLogAsLeader {
  readonly type: 'joinLogAsLeader';
  readonly leadershipTermId: number;
  readonly position: number;
  readonly isStartup: boolean;
}

/**
 * Log operation. Subscribes to the log of the leader by its session id, extends the recording, and lets module and
 * services read from `position`. The image must begin exactly there. With `isCatchup` the destination is the catch-up
 * endpoint, which is reported first by `catchupEndpointReady`, and the live log follows with `addLiveLog`; otherwise it
 * is the live log. Ends with `logJoined` or `liveLogMissed`.
 */
export interface JoinLogAsFollower {
  readonly type: 'joinLogAsFollower';
  readonly leaderMemberId: number;
  readonly logSessionId: number;
  readonly position: number;
  readonly isCatchup: boolean;
  readonly isStartup: boolean;
}

/**
 * Log operation. Appends the NewLeadershipTermEvent, and tries again until there is room for it. Ends with
 * `termEventAppended`.
 */
export interface AppendTermEvent {
  readonly type: 'appendTermEvent';
  readonly leadershipTermId: number;
  readonly termBaseLogPosition: number;
}

/** Adds the live log's destination to the subscription that catches up. */
export interface AddLiveLog {
  readonly type: 'addLiveLog';
}

/** Removes the catch-up destination; the live log has taken over. */
export interface RemoveCatchup {
  readonly type: 'removeCatchup';
}

/** On the leader: replays the log from `position` without an end to a follower. An earlier replay to it is stopped. */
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
 * The member leads or follows. The adapter opens ingress; a leader prepares its sessions and timers, sets the control
 * toggle to NEUTRAL, and from now on accepts clients.
 */
export interface ElectionCompleted {
  readonly type: 'electionCompleted';
  readonly role: Role;
  readonly leaderMemberId: number;
  readonly leadershipTermId: number;
  readonly logPosition: number;
  readonly isStartup: boolean;
}

/** Updates the counters and the event log. */
export interface ElectionStateChanged {
  readonly type: 'electionStateChanged';
  readonly from: ElectionState;
  readonly to: ElectionState;
  readonly reason: string;
}

/** The member gives up its leader, or its own leadership. This goes to the error log and the event log. */
export interface ElectionStarted {
  readonly type: 'electionStarted';
  /** It is part of a leadership transfer, and so no cause for a warning. */
  readonly isPlanned?: boolean;
  readonly reason: string;
}

/** Updates the counters and the event log. */
export interface ModuleStateChanged {
  readonly type: 'moduleStateChanged';
  readonly from: ModuleState;
  readonly to: ModuleState;
  readonly reason: string;
}

/**
 * Appends a ClusterActionRequest. Once it is in the log the adapter reports `clusterActionLogged`; if there is no room,
 * nothing.
 */
export interface AppendClusterAction {
  readonly type: 'appendClusterAction';
  readonly leadershipTermId: number;
  readonly action: ClusterActionName;
  readonly flags: number;
}

/**
 * All services have written their snapshots: write the module's own, verify the set and add it to recording.log. Ends
 * with `snapshotEnded`.
 */
export interface TakeSnapshot {
  readonly type: 'takeSnapshot';
  /** The member ends after it, so it must not be left to the background. */
  readonly isLast: boolean;
  readonly leadershipTermId: number;
  readonly logPosition: number;
  readonly snapshotRecordingIds: readonly number[];
}

/** Sets the control toggle back to NEUTRAL. */
export interface ResetControl {
  readonly type: 'resetControl';
}

/** Asks the services to end at a position, and to acknowledge it (`servicesAcknowledged`). */
export interface TerminateServices {
  readonly type: 'terminateServices';
  readonly logPosition: number;
}

/**
 * Synced. Writes the end of the current term to recording.log, stops the recording, and shuts the member down cleanly.
 */
export interface Terminate {
  readonly type: 'terminate';
  readonly leadershipTermId: number;
  readonly logPosition: number;
}

/** The member does not transfer leadership, or does not change the members. If it leads, it appends again. */
export interface LeadershipTransferFailed {
  readonly type: 'leadershipTransferFailed';
  readonly reason: string;
}

/** An alarm: the leader lacks entries that this member knows to be committed. The member keeps them and stays out. */
export interface TruncationRefused {
  readonly type: 'truncationRefused';
  /** The leader's log has other entries from here on. */
  readonly commonPosition: number;
  readonly reason: string;
}

/** The members that the leader still hears have confirmed less than is committed, so commits wait for one of them. */
export interface QuorumFellBehind {
  readonly type: 'quorumFellBehind';
  readonly commitPosition: number;
  readonly quorumPosition: number;
}

export type Effect =
  | QuorumFellBehind
  | TruncationRefused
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
  | ResetControl
  | TerminateServices
  | Terminate;
