// SPDX-License-Identifier: Apache-2.0

import { widenStrings } from './widen-strings.ts';

/**
 * The codes of the log records with the level `info`. Each is a change of state. What happens for each message or
 * session belongs to the event log or to a counter.
 */
export const INFO_CODES = /* @__PURE__ */ widenStrings({
  // Any component.
  STARTED: 'A component runs. The message has its version, addresses and directories.',
  STOPPING: 'A program or a member begins to stop in order. The message has the reason.',
  STOPPED: 'A component has ended. If it has failed, an error stands before this record.',
  SETTINGS: 'The settings were asked for, or one of them has an effect that may surprise.',
  PREVIOUS_RUN: 'A start has found traces of the last run in its directory.',
  WAITING: 'A component waits for something that is usual at a start or a stop. The message says what it waits for.',
  PROBLEM_RESOLVED:
    'A problem has ended. `problem` is the code that has reported it, and `durationMs` how long it lasted.',

  // The media driver.
  KEY_ACCEPTED: 'A driver has accepted a key from a new address.',
  KEYS_CHANGED: 'A driver has applied a change of its peers file.',

  // The archive.
  RECORDING_STARTED: 'An archive has begun or extended a recording.',
  RECORDING_FINISHED: 'An archive has ended a recording.',
  RECORDING_CHANGED:
    'An archive has accepted a request to truncate, purge or replicate a recording, or to move segments.',
  RECOVERED: 'An archive has finished at its start what its last run had left unfinished.',
  RETENTION: 'Old recordings, snapshots or parts of the log were deleted, or would be in a dry run.',

  // A member.
  TERM_JOINED: 'An election has ended for this member, which now leads or follows.',
  TERM_LEFT: 'A member has left its term, because a member has transferred leadership or has stopped in order.',
  MEMBER_STOPPED: 'Another member has announced that it stops in order.',
  MEMBER_REACHABLE: 'A member that had stopped or was silent is heard again.',
  MEMBERSHIP: 'A member has joined a cluster, or the list of members changes.',
  OPERATOR_COMMAND: 'A tool has asked a member for an action.',
  SUSPENDED: 'The cluster takes no messages, because an operator has suspended it.',
  RESUMED: 'The suspension has ended.',
  SNAPSHOT_STARTED: 'A member has begun a snapshot. SNAPSHOT_TAKEN or SNAPSHOT_FAILED follows.',
  SNAPSHOT_TAKEN: 'A member has stored a snapshot.',
  STATE_LOADED: 'A starting member has read its disk. The message has its snapshot and the end of its log.',
  EMPTY_START: 'A member starts without data, because it is new or has lost its disk.',
  RESTORED: 'A member starts for the first time with data that a tool has put into its directory.',
  REPAIR_PROGRESS: 'A member has finished a step of its repair.',
  BACKUP_PROGRESS: 'A backup has asked a member for its data, or has copied some.',
  BACKUP_STATE: 'A backup has begun to follow the log, or asks the members again.',
  PAUSES:
    'A member or a service had pauses of less than 1 s, or of less than 5 s soon after a LONG_PAUSE. They are summed up once a minute.',
  CODE_CHANGED: 'In development, the code of a service was edited, or its replay of the log differs from the last run.',
  PATCH_VERSION_MISMATCH:
    'A service applies log entries of another patch version, as in a rolling upgrade or a rollback.',
  FEATURE_LEVEL: 'The feature level of a typed service has risen.',
  PERMISSIONS_CHANGED:
    'A caller has granted or revoked rights, set the access to a topic, or removed another caller. A replay logs that again.',
  TOPIC_DELETED: 'A caller has deleted a topic. A replay logs that again.',
});
