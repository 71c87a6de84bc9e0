// SPDX-License-Identifier: Apache-2.0

import { widenStrings } from './widen-strings.ts';

/**
 * The codes of log messages with the level `info`. Each is a state change. Per-message and per-session events belong in
 * the event log or in a counter.
 */
export const INFO_CODES = /* @__PURE__ */ widenStrings({
  // Any component.
  STARTED: 'A component started. The message gives its version, addresses and directories.',
  STOPPING: 'A process or a member began a graceful shutdown. The message gives the reason.',
  STOPPED: 'A component stopped. If it failed, an error precedes this log message.',
  SETTINGS: 'The settings were printed on request, or a setting has an effect that may be unexpected.',
  PREVIOUS_RUN: 'At startup, a component found state from the previous run in its directory.',
  WAITING: 'A component is waiting, as is normal during startup or shutdown. The message says what it is waiting for.',
  PROBLEM_RESOLVED: 'A problem was resolved. `problem` is the code that reported it, and `durationMs` is its duration.',

  // The media driver.
  KEY_ACCEPTED: 'A driver accepted a key from a new address.',
  KEYS_CHANGED: 'A driver applied a change to its peers file.',

  // The archive.
  RECORDING_STARTED: 'An archive started or extended a recording.',
  RECORDING_FINISHED: 'An archive stopped a recording.',
  RECORDING_CHANGED: 'An archive accepted a request to truncate, purge or replicate a recording, or to move segments.',
  RECOVERED: 'At startup, an archive completed operations that its previous run left unfinished.',
  RETENTION: 'Old recordings, snapshots or parts of the log were deleted, or would be in a dry run.',

  // A member.
  TERM_JOINED: 'An election completed, and this member is now the leader or a follower.',
  TERM_LEFT: "A member left its leadership term because of a leadership transfer or a member's graceful shutdown.",
  MEMBER_STOPPED: 'Another member announced a graceful shutdown.',
  MEMBER_REACHABLE: 'A member that was stopped or unreachable is reachable again.',
  MEMBERSHIP: 'A member joined a cluster, or the cluster membership is changing.',
  OPERATOR_COMMAND: 'A member received a command from an operator tool.',
  SUSPENDED: 'An operator suspended the cluster, so it accepts no messages.',
  RESUMED: 'The cluster resumed after a suspension.',
  SNAPSHOT_STARTED: 'A member started a snapshot. SNAPSHOT_TAKEN or SNAPSHOT_FAILED follows.',
  SNAPSHOT_TAKEN: 'A member stored a snapshot.',
  STATE_LOADED: 'A starting member loaded its state from disk. The message gives its snapshot and the end of its log.',
  EMPTY_START: 'A member started without data, because it is new or lost its disk.',
  RESTORED: 'A member started for the first time with data that a tool restored into its directory.',
  REPAIR_PROGRESS: 'A member completed a step of its repair.',
  BACKUP_PROGRESS: 'A backup requested data from a member, or copied some data.',
  BACKUP_STATE: 'A backup started following the log, or is querying the members again.',
  PAUSES:
    'A member or a service had pauses of less than 1 s, or of less than 5 s soon after a LONG_PAUSE. A summary is logged once a minute.',
  CODE_CHANGED: "In development, a service's code was edited, or its replay of the log differs from the previous run.",
  PATCH_VERSION_MISMATCH:
    'A service is applying log entries from a different patch version, as in a rolling upgrade or a rollback.',
  FEATURE_LEVEL: 'The feature level of a typed service was raised.',
  PERMISSIONS_CHANGED:
    "A caller granted or revoked permissions, changed a topic's access, or removed another caller. The event is logged again on replay.",
  TOPIC_DELETED: 'A caller deleted a topic. The event is logged again on replay.',
});
