// SPDX-License-Identifier: Apache-2.0
/** The state that the components of a `ClusterBackup` share, and the events that it emits. */
import type { EventEmitter } from 'node:events';
import type { Aeron, Counter, Subscription } from '@aeron/client';
import type { MemberFiles } from '../files/member-files.ts';
import type { RecordingLog } from '../files/recording-log.ts';
import type { RecordingLogEntry } from '../files/recording-log-entry.ts';
import type { BackupPlan } from './backup-options.ts';

/** The states of a backup, with the numeric codes that its state counter shows. */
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

/** A snapshot that the backup can copy from its source member. The recording is in that member's archive. */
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
  /** A member responded and is now the backup's source. `clusterMembers` has the format of the setting of that name. */
  response: [
    memberId: number,
    leaderMemberId: number,
    clusterMembers: string,
    snapshotsToRetrieve: readonly BackupSnapshot[],
  ];
  /** New leadership terms or snapshots were added to the recording log, and are durable. */
  recordingLogUpdated: [entries: readonly RecordingLogEntry[], snapshotsRetrieved: readonly RecordingLogEntry[]];
  /** More of the log was copied. `recordingId` identifies the copy in the backup's archive. */
  liveLogProgress: [logPosition: number, recordingId: number];
  /** The backup copied everything that its source had at the last query. */
  caughtUp: [logPosition: number];
  /**
   * The backup lost its source member or found none, and retries after `coolDownIntervalNs`. Every election in the
   * cluster also causes this event.
   */
  possibleFailure: [error: Error];
}

export interface BackupDependencies extends BackupPlan {
  readonly aeron: Aeron;
  /** Receives the members' responses to backup queries. */
  readonly subscription: Subscription;
  readonly memberFiles: MemberFiles;
  readonly recordingLog: RecordingLog;
  readonly counters: Readonly<Record<'state' | 'logPosition' | 'queryDeadline' | 'snapshots', Counter>>;
  readonly emit: EventEmitter<ClusterBackupEvents>['emit'];
  /** Emits `recordingLogUpdated` if there are new entries, including any from an earlier, failed backup session. */
  readonly emitNewEntries: () => void;
  readonly enter: (state: ClusterBackupState) => void;
}
