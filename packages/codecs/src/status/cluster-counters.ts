// SPDX-License-Identifier: Apache-2.0
/**
 * The counters of a cluster: one row each. Type ids, labels and keys are the same as in Java Aeron. The counters with
 * type ids of 10,000 or more do not exist in Java Aeron. The table is in this package, because metrics and monitoring
 * tools must work without the cluster package.
 */
import type { CounterKind, CounterUnit } from './counter-kinds.ts';

export interface ClusterCounterRow {
  readonly typeId: number;
  /** The text with which the counter's label starts. */
  readonly label: string;
  readonly kind: CounterKind;
  readonly unit?: CounterUnit;
  /** Whether the counters of this type are the buckets and the sum of a `LatencyHistogram`. */
  readonly isHistogram?: true;
  /** The component that adds the counter: the consensus module, a service, or a backup. */
  readonly owner: 'module' | 'service' | 'backup';
  /** The metric's name after the prefix `cluster_`. By default, it is derived from the row's name. */
  readonly metric?: string;
  /** `none` if the counter's key does not have the usual layout, with a cluster id and a service id. */
  readonly key?: 'none';
  readonly doc: string;
}

/** @source aeron-client/AeronCounters, aeron-cluster/ClusterCounters */
export const CLUSTER_COUNTERS = {
  CONSENSUS_MODULE_STATE: {
    typeId: 200,
    label: 'Consensus Module state',
    kind: 'gauge',
    owner: 'module',
    doc: 'State of the consensus module: 0 starting, 1 active, 2 suspended, 3 copying the state for a snapshot, 5 terminating, 6 closed.',
  },
  CLUSTER_NODE_ROLE: {
    metric: 'ROLE',
    typeId: 201,
    label: 'Cluster node role',
    kind: 'gauge',
    owner: 'module',
    doc: 'Role of the member: 0 follower, 1 candidate, 2 leader. The Prometheus metric has one sample per role, which is 1 for the current role.',
  },
  CONTROL_TOGGLE: {
    typeId: 202,
    label: 'Cluster control toggle',
    kind: 'gauge',
    owner: 'module',
    doc: 'Carries operator requests to suspend, resume, stop or snapshot the cluster. The value is 0 on a follower, and 1 on a leader that is ready for a request.',
  },
  COMMIT_POSITION: {
    typeId: 203,
    label: 'Cluster commit-pos:',
    kind: 'gauge',
    unit: 'bytes',
    owner: 'module',
    doc: 'Position up to which the log is committed. Services do not read beyond this position.',
  },
  RECOVERY_STATE: {
    key: 'none',
    typeId: 204,
    label: 'Cluster recovery:',
    kind: 'gauge',
    owner: 'module',
    doc: 'Tells the services of a starting member which snapshots to load.',
  },
  SNAPSHOT_COUNT: {
    metric: 'SNAPSHOTS',
    typeId: 205,
    label: 'Cluster snapshot count',
    kind: 'count',
    owner: 'module',
    doc: 'Snapshots taken by the member.',
  },
  ELECTION_STATE: {
    typeId: 207,
    label: 'Cluster election state',
    kind: 'gauge',
    owner: 'module',
    doc: 'State of the election. 17 means that no election is in progress, and the member is the leader or a follower.',
  },
  BACKUP_STATE: {
    typeId: 208,
    label: 'ClusterBackup State',
    kind: 'gauge',
    owner: 'backup',
    doc: 'State of the backup: 0 querying, 1 copying snapshots, 2 and 3 starting the copy of the log, 4 updating the recording log, 5 backing up, 6 waiting after a failure, 7 closed.',
  },
  BACKUP_LIVE_LOG_POSITION: {
    typeId: 209,
    label: 'ClusterBackup live log position',
    kind: 'gauge',
    unit: 'bytes',
    owner: 'backup',
    doc: 'Position up to which the backup has copied the log.',
  },
  BACKUP_QUERY_DEADLINE: {
    typeId: 210,
    label: 'ClusterBackup next query deadline in ms',
    kind: 'gauge',
    owner: 'backup',
    doc: 'Time at which the backup next checks for new snapshots.',
  },
  BACKUP_ERRORS: {
    typeId: 211,
    label: 'ClusterBackup Errors',
    kind: 'count',
    owner: 'backup',
    doc: "Errors in the backup's error log.",
  },
  CONSENSUS_MODULE_ERRORS: {
    metric: 'ERRORS',
    typeId: 212,
    label: 'Cluster Errors',
    kind: 'count',
    owner: 'module',
    doc: "Errors in the consensus module's error log.",
  },
  CLIENT_TIMEOUTS: {
    typeId: 213,
    label: 'Cluster timed out client count',
    kind: 'count',
    owner: 'module',
    doc: 'Client sessions that were closed because they timed out.',
  },
  CONTAINER_ERRORS: {
    typeId: 215,
    label: 'Cluster Container Errors',
    kind: 'count',
    owner: 'service',
    doc: "Errors in a service's error log.",
  },
  MAX_CYCLE_TIME: {
    typeId: 216,
    label: 'Cluster max cycle time in ns',
    kind: 'gauge',
    unit: 'ns',
    owner: 'module',
    doc: 'Duration of the longest duty cycle of the consensus module.',
  },
  CYCLE_TIME_THRESHOLD_EXCEEDED: {
    typeId: 217,
    label: 'Cluster work cycle time exceeded count',
    kind: 'count',
    owner: 'module',
    doc: 'Slow duty cycles of the consensus module. The label has the threshold.',
  },
  CONTAINER_MAX_CYCLE_TIME: {
    typeId: 218,
    label: 'Cluster container max cycle time in ns',
    kind: 'gauge',
    unit: 'ns',
    owner: 'service',
    doc: 'Duration of the longest duty cycle of a service.',
  },
  CONTAINER_CYCLE_TIME_THRESHOLD_EXCEEDED: {
    typeId: 219,
    label: 'Cluster container work cycle time exceeded count',
    kind: 'count',
    owner: 'service',
    doc: 'Slow duty cycles of a service. The label has the threshold.',
  },
  STANDBY_SNAPSHOTS: {
    typeId: 232,
    label: 'Cluster standby snapshots received',
    kind: 'count',
    owner: 'module',
    doc: 'Snapshots announced by standby nodes. The counter exists only if acceptStandbySnapshots is set.',
  },
  NODE_CONTROL_TOGGLE: {
    typeId: 233,
    label: 'Node control toggle',
    kind: 'gauge',
    owner: 'module',
    doc: 'Carries an operator request that makes this member check its recording log, which lists its snapshots and leadership terms.',
  },
  TOTAL_MAX_SNAPSHOT_DURATION: {
    typeId: 234,
    label: 'Total max snapshot duration in ns',
    kind: 'gauge',
    unit: 'ns',
    owner: 'module',
    doc: 'Maximum time for which a snapshot blocked appends to the log.',
  },
  TOTAL_SNAPSHOT_DURATION_THRESHOLD_EXCEEDED: {
    typeId: 235,
    label: 'Total max snapshot duration exceeded count',
    kind: 'count',
    owner: 'module',
    doc: 'Snapshots that blocked appends to the log for longer than a threshold. The label has the threshold.',
  },
  CONTAINER_MAX_SNAPSHOT_DURATION: {
    typeId: 236,
    label: 'Clustered service max snapshot duration in ns',
    kind: 'gauge',
    unit: 'ns',
    owner: 'service',
    doc: "Maximum duration of a service's snapshot.",
  },
  CONTAINER_SNAPSHOT_DURATION_THRESHOLD_EXCEEDED: {
    typeId: 237,
    label: 'Clustered service max snapshot duration exceeded count',
    kind: 'count',
    owner: 'service',
    doc: "A service's snapshots that took longer than a threshold. The label has the threshold.",
  },
  ELECTION_COUNT: {
    metric: 'ELECTIONS',
    typeId: 238,
    label: 'Cluster election count',
    kind: 'count',
    owner: 'module',
    doc: 'Elections in which the member took part.',
  },
  LEADERSHIP_TERM_ID: {
    typeId: 239,
    label: 'Cluster leadership term id',
    kind: 'gauge',
    owner: 'module',
    doc: "Id of the member's current leadership term.",
  },
  BACKUP_SNAPSHOTS_RETRIEVED: {
    typeId: 240,
    label: 'ClusterBackup snapshots retrieved',
    kind: 'count',
    owner: 'backup',
    doc: 'Snapshots copied by the backup.',
  },
  CLUSTER_SESSION: {
    key: 'none',
    typeId: 241,
    label: 'cluster-session:',
    kind: 'gauge',
    owner: 'module',
    doc: 'Session id of a client. There is one counter per client. Its reference id names the publication of responses to that client.',
  },
  OPEN_SESSIONS: {
    typeId: 10_200,
    label: 'Cluster open sessions',
    kind: 'gauge',
    owner: 'module',
    doc: 'Open client sessions. The leader warns at 90 % of `aeron.cluster.max.sessions`.',
  },
  RELAYED_SESSIONS: {
    typeId: 10_205,
    label: 'Cluster relayed sessions',
    kind: 'gauge',
    owner: 'module',
    doc: 'Client sessions that gateways relay to the cluster. They do not count towards `aeron.cluster.max.sessions`.',
  },
  CATCHUP_DISTANCE: {
    typeId: 10_201,
    label: 'Cluster catch-up distance',
    kind: 'gauge',
    unit: 'bytes',
    owner: 'module',
    doc: 'Bytes of log that the leader has announced but this member has not yet recorded.',
  },
  CATCHUP_BYTES: {
    typeId: 10_202,
    label: 'Cluster catch-up bytes',
    kind: 'count',
    unit: 'bytes',
    owner: 'module',
    doc: 'Bytes of log that the member recorded while catching up.',
  },
  SKIPPED_SERVICE_MESSAGES: {
    typeId: 10_203,
    label: 'Cluster skipped service messages',
    kind: 'count',
    owner: 'module',
    doc: 'Messages that a service offered on the leader but not on this member. A value above 0 means that the service is not deterministic.',
  },
  SKEWED_CLOCKS: {
    typeId: 10_204,
    label: 'Cluster skewed clocks',
    kind: 'gauge',
    owner: 'module',
    doc: 'Members whose wall clock differs from cluster time by 2 s or more. Only the leader updates this counter. Its log output names them.',
  },
  THROTTLED_CALLERS: {
    typeId: 10_220,
    label: 'Cluster throttled callers',
    kind: 'gauge',
    owner: 'module',
    doc: 'Callers whose messages the leader throttled in the last second. The label names up to four callers with the highest load.',
  },
  ADMITTED_WORK: {
    typeId: 10_221,
    label: 'Cluster admitted work in ns',
    kind: 'gauge',
    unit: 'ns',
    owner: 'module',
    doc: 'Estimated time for the admitted requests that the services have not yet applied. A value near 100 ms means that the services are saturated.',
  },
  REJECTED_MESSAGES: {
    typeId: 10_222,
    label: 'Cluster rejected messages',
    kind: 'count',
    owner: 'module',
    doc: 'Malformed or forbidden messages that the service rejected before they were appended to the log.',
  },
  DISK_LEVEL: {
    metric: 'MEMBER_DISK_LEVEL',
    typeId: 10_225,
    label: 'Cluster member disk level',
    kind: 'gauge',
    owner: 'module',
    doc: 'Disk pressure of the member. At 0, free space is at least `aeron.cluster.storage.reserve.bytes`. At 1, it is below that, or too small for a repair. At 2, the disk is almost full.',
  },
  CLUSTER_DISK_LEVEL: {
    typeId: 10_226,
    label: 'Cluster disk level',
    kind: 'gauge',
    owner: 'module',
    doc: 'Disk pressure of the cluster, as reported by the leader. At level 1, requests that need disk space are rejected. At level 2, only reads and deletions are accepted. The label names the members that are low on space.',
  },
  PROBLEMS: {
    typeId: 10_230,
    label: 'Cluster problems',
    kind: 'gauge',
    owner: 'module',
    doc: 'Reasons why the member is not ready. The label lists them. Each service also has this counter.',
  },
  CONTAINER_ENTRY: {
    typeId: 10_231,
    label: 'Cluster container entry',
    kind: 'gauge',
    owner: 'service',
    doc: 'Log position of the entry that the service is currently applying, or 0 between entries.',
  },
  CONTAINER_ENTRY_STEPS: {
    typeId: 10_232,
    label: 'Cluster container entry steps',
    kind: 'count',
    owner: 'service',
    doc: 'Steps that the service executed for long-running log entries, such as migrations, which it applies in several steps.',
  },
  CONTAINER_REPLAY_TIME: {
    typeId: 10_242,
    label: 'Cluster container replay time in ns',
    kind: 'gauge',
    unit: 'ns',
    owner: 'service',
    doc: 'Time that the service spent applying the log since the last snapshot. A restart repeats that work.',
  },
  CONTAINER_SNAPSHOT_TIME: {
    typeId: 10_243,
    label: 'Cluster container snapshot time in ns',
    kind: 'gauge',
    unit: 'ns',
    owner: 'service',
    doc: 'Time that the service spent on its last snapshot, excluding waits for the archive.',
  },
  CONSECUTIVE_SNAPSHOT_FAILURES: {
    typeId: 10_244,
    label: 'Cluster consecutive snapshot failures',
    kind: 'gauge',
    owner: 'module',
    doc: "Snapshots that failed since the member's last successful snapshot, or since it started.",
  },
  INCARNATION_ID: {
    typeId: 10_233,
    label: 'Cluster incarnation id',
    kind: 'gauge',
    owner: 'module',
    doc: "Id of the cluster's incarnation, which changes with each bootstrap or restore. It tells apart clusters that have the same cluster id. It is 0 if the cluster has none.",
  },
  PAUSES: {
    typeId: 10_240,
    label: 'Cluster pauses',
    kind: 'count',
    owner: 'module',
    doc: 'How often the member paused for longer than `aeron.cluster.cycle.threshold`, because of a blocked thread, a slow disk or a snapshot. The log output of the member gives the causes.',
  },
  CONTAINER_CORRUPT_BYTES: {
    typeId: 10_261,
    label: 'Cluster container corrupt bytes',
    kind: 'gauge',
    owner: 'service',
    doc: "Bytes in a service's files that are known to be corrupt or missing, and are neither repaired nor accepted as lost.",
  },
  CONTAINER_PAUSES: {
    typeId: 10_241,
    label: 'Cluster container pauses',
    kind: 'count',
    owner: 'service',
    doc: "Number of times after startup that a service paused for longer than `aeron.cluster.service.cycle.threshold`. The member's log output gives the causes.",
  },
  HEARTBEAT: {
    typeId: 10_270,
    label: 'heartbeat in ms',
    kind: 'gauge',
    unit: 'ms',
    owner: 'module',
    doc: 'Time at which the consensus module last ran its work loop. Each service also has this counter. The label starts with the name of the module or service.',
  },
  REQUESTS: {
    typeId: 10_271,
    label: 'Cluster requests',
    kind: 'count',
    owner: 'module',
    doc: 'Client messages, service messages and queries that the member accepted as leader. A batch of calls counts once.',
  },
  COMMIT_LATENCY: {
    typeId: 10_272,
    label: 'Cluster commit latency',
    kind: 'count',
    unit: 'ns',
    isHistogram: true,
    owner: 'module',
    doc: 'Time from the append of a log entry until a quorum has stored it. The leader samples one entry at a time.',
  },
  FOLLOWER_LAG: {
    typeId: 10_273,
    label: 'Cluster follower lag',
    kind: 'gauge',
    unit: 'bytes',
    owner: 'module',
    doc: 'Bytes of committed log that a follower has not acknowledged. The leader has one counter per follower.',
  },
  FOLLOWER_LAST_CONTACT: {
    typeId: 10_274,
    label: 'Cluster follower last contact in ms',
    kind: 'gauge',
    unit: 'ms',
    owner: 'module',
    doc: "Time since the leader's last contact with a follower. The leader has one counter per follower.",
  },
} as const satisfies Readonly<Record<string, ClusterCounterRow>>;

export type ClusterCounterName = keyof typeof CLUSTER_COUNTERS;

/** In the label of a PROBLEMS counter, the text before the reasons why the member is not ready. */
export const NOT_READY_SEPARATOR = ' not ready: ';

/** Extracts the reasons from the label of a PROBLEMS counter. They may be missing while the label is being updated. */
export function notReadyReasonsInLabel(label: string): string {
  const index = label.indexOf(NOT_READY_SEPARATOR);
  return index < 0 ? 'its state is changing' : label.slice(index + NOT_READY_SEPARATOR.length);
}

// The names of the roles, module states and election states, by value. A test compares them with the cluster package.
export const ROLE_NAMES = ['FOLLOWER', 'CANDIDATE', 'LEADER'];
export const MODULE_STATE_NAMES = ['INIT', 'ACTIVE', 'SUSPENDED', 'SNAPSHOT', 'QUITTING', 'TERMINATING', 'CLOSED'];
export const ELECTION_STATE_NAMES = [
  'INIT',
  'CANVASS',
  'NOMINATE',
  'CANDIDATE_BALLOT',
  'FOLLOWER_BALLOT',
  'LEADER_LOG_REPLICATION',
  'LEADER_REPLAY',
  'LEADER_INIT',
  'LEADER_READY',
  'FOLLOWER_LOG_REPLICATION',
  'FOLLOWER_REPLAY',
  'FOLLOWER_CATCHUP_INIT',
  'FOLLOWER_CATCHUP_AWAIT',
  'FOLLOWER_CATCHUP',
  'FOLLOWER_LOG_INIT',
  'FOLLOWER_LOG_AWAIT',
  'FOLLOWER_READY',
  'CLOSED',
];

/**
 * Whether a member is the leader, or has caught up with a leader. A suspended member counts as active, because it is
 * still part of the quorum. It therefore does not block a rolling restart.
 */
export function isMemberActive(moduleState: string | undefined, electionState: string | undefined): boolean {
  return electionState === 'CLOSED' && ['ACTIVE', 'SNAPSHOT', 'SUSPENDED'].includes(moduleState ?? '');
}
