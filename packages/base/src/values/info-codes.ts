// SPDX-License-Identifier: Apache-2.0

import { widenStrings } from './widen-strings.ts';

/**
 * The codes of log messages with the level `info`. Each reports a state change. Per-message and per-session events
 * belong in the event log or in a counter.
 */
export const INFO_CODES = /* @__PURE__ */ widenStrings({
  // Logged by any component.
  STARTED: 'A component started. It names its version, addresses and directories.',
  STOPPING: 'A process or a member began a graceful shutdown.',
  STOPPED: 'A component stopped. Any error is logged first.',
  SETTINGS: 'The settings were printed on request, or a setting has an effect that may be unexpected.',
  PREVIOUS_RUN: 'At startup, a component found state from the previous run in its directory.',
  WAITING: 'A component is waiting, as is normal during startup or shutdown. The message says what for.',
  PROBLEM_RESOLVED:
    'A problem was resolved. `problem` is the code that reported it, and `durationMs` is how long it lasted.',

  // Logged by the media driver.
  KEY_ACCEPTED: 'A driver accepted a trusted peer key from a new network address.',
  KEYS_CHANGED: 'A driver applied a change to its peers file, which lists the trusted keys.',

  // Logged by the archive.
  RECORDING_STARTED: 'An archive started a new recording, or began appending to an existing one.',
  RECORDING_FINISHED: 'An archive stopped a recording.',
  RECORDING_CHANGED: 'An archive accepted a request to truncate, purge or replicate a recording, or to move segments.',
  RECOVERED: 'At startup, an archive completed operations that its previous run left unfinished.',
  RETENTION:
    'Retention deleted old recordings, snapshots or parts of the log. In a dry run, the message says what would be deleted.',

  // Logged by a cluster member.
  TERM_JOINED: 'An election completed, and this member is now the leader or a follower.',
  TERM_LEFT:
    'A member started an expected election, because leadership is being transferred or a member shut down gracefully.',
  MEMBER_STOPPED: 'Another member announced a graceful shutdown.',
  MEMBER_REACHABLE: 'A member that was stopped or unreachable is reachable again.',
  MEMBERSHIP: 'A member joined a cluster, or the cluster membership is changing.',
  OPERATOR_COMMAND: 'A member received a command from an operator tool.',
  SUSPENDED: 'An operator suspended the cluster, so it accepts no messages.',
  RESUMED: 'The cluster resumed after a suspension.',
  SNAPSHOT_STARTED: 'A member started a snapshot. SNAPSHOT_TAKEN or SNAPSHOT_FAILED follows.',
  SNAPSHOT_PROGRESS: 'A service is still writing or loading a large snapshot. The message repeats every 5 s.',
  SNAPSHOT_TAKEN: 'A member stored a snapshot.',
  STATE_LOADED:
    'A starting member loaded its state from disk. The message gives the loaded snapshot and the end position of the log.',
  EMPTY_START: 'A member started without data, because it is new or lost its disk.',
  RESTORED: 'A member started for the first time after a restore.',
  REPAIR_PROGRESS: 'A member completed a step in repairing its corrupt or missing data, or is still copying data.',
  BACKUP_PROGRESS: 'A backup requested data from a member, or copied some data.',
  BACKUP_STATE:
    'A backup started to copy the live cluster log, or stopped copying it and is querying the members again.',
  PAUSES:
    'A member or a service had short pauses, which are summarised once a minute. A pause is short if it is under 1 s, or under 5 s soon after a LONG_PAUSE warning.',
  CODE_CHANGED: "In development, a service's code was edited, or a replay gave other results.",
  PATCH_VERSION_MISMATCH:
    'A service is applying entries of another patch version, as in a rolling upgrade or a rollback.',
  FEATURE_LEVEL: 'The feature level of a typed service was raised.',
  PERMISSIONS_CHANGED:
    'A caller granted or revoked permissions, changed who may access a topic, or removed another caller. Each replay logs it again.',
  TOPIC_DELETED: 'A caller deleted a topic. Each replay logs it again.',
});
