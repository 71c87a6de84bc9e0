// SPDX-License-Identifier: Apache-2.0
/**
 * All external inputs of the consensus rules. The adapter passes one input at a time to `ConsensusRules.step` and then
 * executes the effects. The consensus rules keep no reference to an input, so the adapter may reuse the object.
 *
 * All positions are positions in the log, in bytes. "Log operation" means one of the long-running effects `closeLog`,
 * `openLogPublication`, `replicateLog`, `replayLog`, `joinLogAsLeader`, `joinLogAsFollower` and `appendTermEvent`. At
 * most one of them runs at a time. `closeLog` cancels any other log operation, and the adapter reports nothing more
 * about the cancelled operation.
 */

import type { Configuration } from './configuration.ts';
import type { DiskLevel } from './disk-levels.ts';
import type { MemberMessage } from './messages.ts';

/** A timer tick. The adapter sends one each millisecond, or less often while the member is idle. */
export interface Tick {
  readonly type: 'tick';
}

/**
 * The archive has recorded the log up to `recordedPosition`, and the consensus module has read it up to
 * `polledPosition`. Sent when either changes. The leader does not read its own log, so it ignores `polledPosition`.
 */
export interface LogProgress {
  readonly type: 'logProgress';
  readonly recordedPosition: number;
  readonly polledPosition: number;
}

/** The leader has appended entries up to `publishedPosition`. The adapter sends this input with the next tick. */
export interface LogAppended {
  readonly type: 'logAppended';
  readonly publishedPosition: number;
}

/** The health of the member's own components. The adapter sends it every few milliseconds. */
export interface LocalStatus {
  readonly type: 'localStatus';
  /** Elapsed time since the previous `localStatus` input. It is long if the member waited for a CPU or a disk. */
  readonly intervalMs: number;
  /** The measured latency of one sync of the member's disk. */
  readonly syncMs: number;
  readonly diskLevel: DiskLevel;
  /** Whether a client has sent this member a message since the previous `localStatus` input. */
  readonly hasClientContact: boolean;
  /** Whether writing or verifying a snapshot has made progress since the previous `localStatus` input. */
  readonly hasSnapshotAdvanced: boolean;
  /** The position up to which the leader has appended. Its archive may not have recorded all of it yet. */
  readonly publishedPosition: number;
  /** Whether a follower that is catching up already receives the live log as well as the replay. */
  readonly receivesLiveLog: boolean;
}

/** `closeLog` is done: nothing writes to the recording of the log any more, and it ends at `appendPosition`. */
export interface LogClosed {
  readonly type: 'logClosed';
  readonly appendPosition: number;
}

/** `openLogPublication` is done. */
export interface LogPublicationOpened {
  readonly type: 'logPublicationOpened';
  readonly logSessionId: number;
}

/** `replicateLog` has copied the log up to `position`, and is still running. */
export interface ReplicationProgress {
  readonly type: 'replicationProgress';
  readonly position: number;
}

/** `replicateLog` is done: the recording ends at `position`. */
export interface ReplicationEnded {
  readonly type: 'replicationEnded';
  readonly position: number;
}

/** `replayLog` is done: the consensus module and the services have applied the log up to `position`. */
export interface ReplayEnded {
  readonly type: 'replayEnded';
  readonly position: number;
}

/** `joinLogAsFollower` with `isCatchup` has bound its socket. The leader will replay the log to this endpoint. */
export interface CatchupEndpointReady {
  readonly type: 'catchupEndpointReady';
  readonly catchupEndpoint: string;
}

/**
 * `joinLogAsLeader` or `joinLogAsFollower` is done: the log is being recorded and all services have acknowledged that
 * they read it.
 */
export interface LogJoined {
  readonly type: 'logJoined';
}

/** `joinLogAsFollower` found that the live log starts after the local log's end, and closed its subscription. */
export interface LiveLogMissed {
  readonly type: 'liveLogMissed';
}

/** `appendTermEvent` is done; the entry ends at `logPosition`. */
export interface TermEventAppended {
  readonly type: 'termEventAppended';
  readonly logPosition: number;
}

/**
 * A log operation failed, or a resource that it set up failed later. For example, the log's recording stopped, its
 * image or publication closed, or a UDP port could not be bound. The rules close the log and look for a leader again,
 * after a backoff that grows with the number of consecutive failures.
 */
export interface LogFailed {
  readonly type: 'logFailed';
  readonly reason: string;
  /** The leader ended the stream cleanly, and all of it was received. So the member need not wait for a timeout. */
  readonly isEndOfStream: boolean;
}

/** A replay that `startCatchupReplay` started failed with an error from the archive. */
export interface CatchupReplayFailed {
  readonly type: 'catchupReplayFailed';
  readonly memberId: number;
}

/** Names of the actions that a ClusterActionRequest in the log can request. */
export type ClusterActionName = 'SUSPEND' | 'RESUME' | 'SNAPSHOT';

/**
 * A ClusterActionRequest is in the log. Either this member appended it for `appendClusterAction`, or it read the entry
 * as a follower or in a replay. `logPosition` is the end of the entry. The adapter executes the resulting effects
 * before it reads the next entry.
 */
export interface ClusterActionLogged {
  readonly type: 'clusterActionLogged';
  readonly leadershipTermId: number;
  readonly logPosition: number;
  readonly action: ClusterActionName;
  /** 1 for a snapshot that only standby nodes take, and otherwise 0. */
  readonly flags: number;
}

/**
 * All services acknowledged the position requested for a snapshot or a termination. `snapshotRecordingIds` has one
 * recording per service, by service id; -1 for a service that failed to take its snapshot.
 */
export interface ServicesAcknowledged {
  readonly type: 'servicesAcknowledged';
  readonly logPosition: number;
  readonly snapshotRecordingIds: readonly number[];
}

/** `takeSnapshot` succeeded or failed. The adapter has reported any error. */
export interface SnapshotEnded {
  readonly type: 'snapshotEnded';
}

/** Values of the cluster control toggle that request an action. */
export type ControlAction = 'SUSPEND' | 'RESUME' | 'SNAPSHOT' | 'SHUTDOWN' | 'ABORT' | 'STANDBY_SNAPSHOT';

/** An operator set the control toggle. The adapter repeats the input until the toggle is reset or the action starts. */
export interface Control {
  readonly type: 'control';
  readonly action: ControlAction;
}

/** An operator asks the leader to transfer leadership. Either an election or `leadershipTransferFailed` follows. */
export interface TransferLeadership {
  readonly type: 'transferLeadership';
  /** The member that should lead next, or -1 to let the leader choose. */
  readonly transfereeId: number;
  /** The position up to which the leader has appended. Its archive may not have recorded all of it yet. */
  readonly logPosition: number;
}

/** Asks the leader to change the membership. Either an election or `leadershipTransferFailed` follows. */
export interface ChangeMembers {
  readonly type: 'changeMembers';
  /** The leadership term in which the new configuration was computed. */
  readonly leadershipTermId: number;
  /** The new configuration, without term ids. It adds or removes at most one voter, and never removes the leader. */
  readonly configuration: Configuration;
  /** The position up to which the leader has appended. Its archive may not have recorded all of it yet. */
  readonly logPosition: number;
}

/** A configuration that includes this member was received from another member. */
export interface ConfigurationReceived {
  readonly type: 'configurationReceived';
  readonly configuration: Configuration;
}

export type LocalInput =
  | ChangeMembers
  | ConfigurationReceived
  | TransferLeadership
  | Tick
  | LocalStatus
  | LogAppended
  | LogProgress
  | LogClosed
  | LogPublicationOpened
  | ReplicationProgress
  | ReplicationEnded
  | ReplayEnded
  | CatchupEndpointReady
  | LogJoined
  | LiveLogMissed
  | TermEventAppended
  | LogFailed
  | CatchupReplayFailed
  | ClusterActionLogged
  | ServicesAcknowledged
  | SnapshotEnded
  | Control;

/** Any input of the consensus rules. The adapter forwards messages only from members with the same configuration. */
export type Input = LocalInput | MemberMessage;
