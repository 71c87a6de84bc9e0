// SPDX-License-Identifier: Apache-2.0
/** The state that the parts of a backup share, and the events for the application. */
import type { EventEmitter } from 'node:events';
import type { Aeron, Counter, Subscription } from '@aeron/client';
import type { MemberFiles } from '../files/member-files.ts';
import type { RecordingLog } from '../files/recording-log.ts';
import type { RecordingLogEntry } from '../files/recording-log-entry.ts';
import type { BackupPlan } from './backup-options.ts';

/** The states of a backup, with the codes that its counter shows. */
export const CLUSTER_BACKUP_STATES = {
  BACKUP_QUERY: 0,
  SNAPSHOT_RETRIEVE: 1,
  LIVE_LOG_RECORD: 2,
  LIVE_LOG_REPLAY: 3,
  UPDATE_RECORDING_LOG: 4,
  BACKING_UP: 5,
  RESET_BACKUP: 6,
  CLOSED: 7,
} as const;

/** The current step of a backup. */
export type ClusterBackupState = keyof typeof CLUSTER_BACKUP_STATES;

/** A snapshot that the source of a backup offers. The recording is in the archive of that member. */
export type BackupSnapshot = Pick<
  RecordingLogEntry,
  'recordingId' | 'leadershipTermId' | 'termBaseLogPosition' | 'logPosition' | 'serviceId'
>;

/**
 * The events of a {@link ClusterBackup}, with the arguments of their listeners.
 *
 * @source aeron-cluster/ClusterBackupEventsListener
 */
export interface ClusterBackupEvents {
  /** The backup entered a state. BACKUP_QUERY marks the start of each query. */
  state: [state: ClusterBackupState];
  /**
   * A member responded and is now the source of the backup. `clusterMembers` has the same format as the setting of that
   * name.
   */
  response: [
    memberId: number,
    leaderMemberId: number,
    clusterMembers: string,
    snapshotsToRetrieve: readonly BackupSnapshot[],
  ];
  /** The recording log has new terms or snapshots, and is durable. */
  recordingLogUpdated: [entries: readonly RecordingLogEntry[], snapshotsRetrieved: readonly RecordingLogEntry[]];
  /** The copy of the log grew. The recording is in the backup's archive. */
  liveLogProgress: [logPosition: number, recordingId: number];
  /** The backup copied everything that its source had at the last query. */
  caughtUp: [logPosition: number];
  /**
   * The backup lost its source or found none. The backup retries after the cool-down. Every election in the cluster
   * also causes this event.
   */
  possibleFailure: [error: Error];
}

export interface BackupDependencies extends BackupPlan {
  readonly aeron: Aeron;
  /** Receives the responses to queries. */
  readonly subscription: Subscription;
  readonly memberFiles: MemberFiles;
  readonly recordingLog: RecordingLog;
  readonly counters: Readonly<Record<'state' | 'logPosition' | 'queryDeadline' | 'snapshots', Counter>>;
  readonly emit: EventEmitter<ClusterBackupEvents>['emit'];
  /** Emits `recordingLogUpdated` if there are new entries, including any from a failed backup session. */
  readonly emitNewEntries: () => void;
  readonly enter: (state: ClusterBackupState) => void;
}
