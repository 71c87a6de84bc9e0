// SPDX-License-Identifier: Apache-2.0
/**
 * The counters of a cluster: one row each. Type ids, labels and keys are the same as in Java Aeron. The counters with
 * type ids of 10,000 or more do not exist in Java Aeron. The table is in this package, because metrics and monitoring
 * tools must work without the cluster package.
 */
import type { CounterKind, CounterUnit } from './counter-kinds.ts';

export interface ClusterCounterRow {
  readonly typeId: number;
  /** Beginning of the label. */
  readonly label: string;
  readonly kind: CounterKind;
  readonly unit?: CounterUnit;
  /** Whether the counters of this type are the buckets and the sum of a `LatencyHistogram`. */
  readonly isHistogram?: true;
  /** The component that adds it: the consensus module, a service, or a backup. */
  readonly owner: 'module' | 'service' | 'backup';
  /** The name of its metric after `cluster`, if that does not follow from the name of the row. */
  readonly metric?: string;
  /** `none` for a counter that a cluster id and a service id do not identify. */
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
    doc: '0 starting, 1 active, 2 suspended, 3 copying the state for a snapshot, 5 terminating, 6 closed.',
  },
  CLUSTER_NODE_ROLE: {
    metric: 'ROLE',
    typeId: 201,
    label: 'Cluster node role',
    kind: 'gauge',
    owner: 'module',
    doc: 'Role of the member: 0 follower, 1 candidate, 2 leader. Its metric has a sample for each role, which is 1 for the present one.',
  },
  CONTROL_TOGGLE: {
    typeId: 202,
    label: 'Cluster control toggle',
    kind: 'gauge',
    owner: 'module',
    doc: 'Set by operators to suspend, resume, end or snapshot the cluster. 0 on followers, 1 on a leader that is ready for a request.',
  },
  COMMIT_POSITION: {
    typeId: 203,
    label: 'Cluster commit-pos:',
    kind: 'gauge',
    unit: 'bytes',
    owner: 'module',
    doc: 'Position up to which the log is safe. Services read no further.',
  },
  RECOVERY_STATE: {
    key: 'none',
    typeId: 204,
    label: 'Cluster recovery:',
    kind: 'gauge',
    owner: 'module',
    doc: 'Exists only while a member starts. Its key tells the services which snapshots to load.',
  },
  SNAPSHOT_COUNT: {
    metric: 'SNAPSHOTS',
    typeId: 205,
    label: 'Cluster snapshot count',
    kind: 'count',
    owner: 'module',
    doc: 'Snapshots that the member has taken.',
  },
  ELECTION_STATE: {
    typeId: 207,
    label: 'Cluster election state',
    kind: 'gauge',
    owner: 'module',
    doc: 'Step of the election. 17: there is none, the member leads or follows.',
  },
  BACKUP_STATE: {
    typeId: 208,
    label: 'ClusterBackup State',
    kind: 'gauge',
    owner: 'backup',
    doc: '0 querying, 1 copying snapshots, 2 and 3 starting the copy of the log, 4 updating the recording log, 5 backing up, 6 waiting after a failure, 7 closed.',
  },
  BACKUP_LIVE_LOG_POSITION: {
    typeId: 209,
    label: 'ClusterBackup live log position',
    kind: 'gauge',
    unit: 'bytes',
    owner: 'backup',
    doc: 'How far the backup has copied the log.',
  },
  BACKUP_QUERY_DEADLINE: {
    typeId: 210,
    label: 'ClusterBackup next query deadline in ms',
    kind: 'gauge',
    owner: 'backup',
    doc: 'When the backup looks for new snapshots.',
  },
  BACKUP_ERRORS: {
    typeId: 211,
    label: 'ClusterBackup Errors',
    kind: 'count',
    owner: 'backup',
    doc: 'Errors in the error log of the backup.',
  },
  CONSENSUS_MODULE_ERRORS: {
    metric: 'ERRORS',
    typeId: 212,
    label: 'Cluster Errors',
    kind: 'count',
    owner: 'module',
    doc: 'Errors in the error log of the consensus module.',
  },
  CLIENT_TIMEOUTS: {
    typeId: 213,
    label: 'Cluster timed out client count',
    kind: 'count',
    owner: 'module',
    doc: 'Clients whose session was closed because they timed out.',
  },
  CONTAINER_ERRORS: {
    typeId: 215,
    label: 'Cluster Container Errors',
    kind: 'count',
    owner: 'service',
    doc: 'Errors in the error log of a service.',
  },
  MAX_CYCLE_TIME: {
    typeId: 216,
    label: 'Cluster max cycle time in ns',
    kind: 'gauge',
    unit: 'ns',
    owner: 'module',
    doc: 'Longest duty cycle of the consensus module.',
  },
  CYCLE_TIME_THRESHOLD_EXCEEDED: {
    typeId: 217,
    label: 'Cluster work cycle time exceeded count',
    kind: 'count',
    owner: 'module',
    doc: 'Duty cycles of the consensus module that took longer than the threshold in the label.',
  },
  CONTAINER_MAX_CYCLE_TIME: {
    typeId: 218,
    label: 'Cluster container max cycle time in ns',
    kind: 'gauge',
    unit: 'ns',
    owner: 'service',
    doc: 'Longest duty cycle of a service.',
  },
  CONTAINER_CYCLE_TIME_THRESHOLD_EXCEEDED: {
    typeId: 219,
    label: 'Cluster container work cycle time exceeded count',
    kind: 'count',
    owner: 'service',
    doc: 'Duty cycles of a service that took longer than the threshold in the label.',
  },
  STANDBY_SNAPSHOTS: {
    typeId: 232,
    label: 'Cluster standby snapshots received',
    kind: 'count',
    owner: 'module',
    doc: 'Snapshots that standby nodes have announced. Only with acceptStandbySnapshots.',
  },
  NODE_CONTROL_TOGGLE: {
    typeId: 233,
    label: 'Node control toggle',
    kind: 'gauge',
    owner: 'module',
    doc: 'Set by operators to make this member check the entries of its recording log.',
  },
  TOTAL_MAX_SNAPSHOT_DURATION: {
    typeId: 234,
    label: 'Total max snapshot duration in ns',
    kind: 'gauge',
    unit: 'ns',
    owner: 'module',
    doc: 'Longest time for which a snapshot has held up the log.',
  },
  TOTAL_SNAPSHOT_DURATION_THRESHOLD_EXCEEDED: {
    typeId: 235,
    label: 'Total max snapshot duration exceeded count',
    kind: 'count',
    owner: 'module',
    doc: 'Snapshots that held up the log for longer than the threshold in the label.',
  },
  CONTAINER_MAX_SNAPSHOT_DURATION: {
    typeId: 236,
    label: 'Clustered service max snapshot duration in ns',
    kind: 'gauge',
    unit: 'ns',
    owner: 'service',
    doc: 'Longest time for a snapshot of a service.',
  },
  CONTAINER_SNAPSHOT_DURATION_THRESHOLD_EXCEEDED: {
    typeId: 237,
    label: 'Clustered service max snapshot duration exceeded count',
    kind: 'count',
    owner: 'service',
    doc: 'Snapshots of a service that took longer than the threshold in the label.',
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
    doc: 'Leadership term in which the member leads or follows.',
  },
  BACKUP_SNAPSHOTS_RETRIEVED: {
    typeId: 240,
    label: 'ClusterBackup snapshots retrieved',
    kind: 'count',
    owner: 'backup',
    doc: 'Snapshots that the backup has copied.',
  },
  CLUSTER_SESSION: {
    key: 'none',
    typeId: 241,
    label: 'cluster-session:',
    kind: 'gauge',
    owner: 'module',
    doc: 'One for each client. The value is the session id. The reference id is that of the response publication.',
  },
  OPEN_SESSIONS: {
    typeId: 10_200,
    label: 'Cluster open sessions',
    kind: 'gauge',
    owner: 'module',
    doc: 'Sessions of clients. The leader warns at 90 % of `aeron.cluster.max.sessions`.',
  },
  RELAYED_SESSIONS: {
    typeId: 10_205,
    label: 'Cluster relayed sessions',
    kind: 'gauge',
    owner: 'module',
    doc: 'Sessions of the connections of all gateways. They do not count for `aeron.cluster.max.sessions`.',
  },
  CATCHUP_DISTANCE: {
    typeId: 10_201,
    label: 'Cluster catch-up distance',
    kind: 'gauge',
    unit: 'bytes',
    owner: 'module',
    doc: 'Log that the leader has announced, and that this member has not recorded yet.',
  },
  CATCHUP_BYTES: {
    typeId: 10_202,
    label: 'Cluster catch-up bytes',
    kind: 'count',
    unit: 'bytes',
    owner: 'module',
    doc: 'Log that the member has recorded while it caught up. Its rate is the speed of catching up.',
  },
  SKIPPED_SERVICE_MESSAGES: {
    typeId: 10_203,
    label: 'Cluster skipped service messages',
    kind: 'count',
    owner: 'module',
    doc: 'Messages that a service has offered on the leader, but not on this member. Above 0, the service is not deterministic.',
  },
  SKEWED_CLOCKS: {
    typeId: 10_204,
    label: 'Cluster wrong clocks',
    kind: 'gauge',
    owner: 'module',
    doc: 'Members whose wall clock is 2 s or more from cluster time. Only the leader counts them, and its log names them.',
  },
  THROTTLED_CALLERS: {
    typeId: 10_220,
    label: 'Cluster held back callers',
    kind: 'gauge',
    owner: 'module',
    doc: 'Callers whose messages have had to wait for admission in the last second. The label names up to four, those with most work ahead.',
  },
  ADMITTED_WORK: {
    typeId: 10_221,
    label: 'Cluster work ahead in ns',
    kind: 'gauge',
    unit: 'ns',
    owner: 'module',
    doc: 'Estimated time for what is admitted and not done. Near `aeron.cluster.admission.ahead`, the services are fully used.',
  },
  REJECTED_MESSAGES: {
    typeId: 10_222,
    label: 'Cluster rejected messages',
    kind: 'count',
    owner: 'module',
    doc: 'Messages that the service has rejected before the log, because they are malformed or forbidden.',
  },
  DISK_LEVEL: {
    metric: 'MEMBER_DISK_LEVEL',
    typeId: 10_225,
    label: 'Cluster member disk level',
    kind: 'gauge',
    owner: 'module',
    doc: '0 if the member has its storage reserve, 1 if it has less or no room for a repair, 2 if it has next to nothing.',
  },
  CLUSTER_DISK_LEVEL: {
    typeId: 10_226,
    label: 'Cluster disk level',
    kind: 'gauge',
    owner: 'module',
    doc: 'On the leader, 1 while the cluster refuses all that needs space, and 2 while it only reads and deletes. The label names the members that lack room.',
  },
  PROBLEMS: {
    typeId: 10_230,
    label: 'Cluster problems',
    kind: 'gauge',
    owner: 'module',
    doc: 'Reasons why the member is not ready. The label names them. Each service has such a counter, too.',
  },
  CONTAINER_ENTRY: {
    typeId: 10_231,
    label: 'Cluster container entry',
    kind: 'gauge',
    owner: 'service',
    doc: 'Log position of the entry that the service is applying at this moment, otherwise 0.',
  },
  CONTAINER_ENTRY_STEPS: {
    typeId: 10_232,
    label: 'Cluster container entry steps',
    kind: 'count',
    owner: 'service',
    doc: 'Steps of entries that take several duty cycles, such as migrations.',
  },
  CONTAINER_REPLAY_TIME: {
    typeId: 10_242,
    label: 'Cluster container replay time in ns',
    kind: 'gauge',
    unit: 'ns',
    owner: 'service',
    doc: 'Time that the service has spent on the log since the last snapshot. A restart repeats that work.',
  },
  CONTAINER_SNAPSHOT_TIME: {
    typeId: 10_243,
    label: 'Cluster container snapshot time in ns',
    kind: 'gauge',
    unit: 'ns',
    owner: 'service',
    doc: 'Time that the service has spent on its last snapshot, without waits for the archive.',
  },
  CONSECUTIVE_SNAPSHOT_FAILURES: {
    typeId: 10_244,
    label: 'Cluster consecutive snapshot failures',
    kind: 'gauge',
    owner: 'module',
    doc: 'Snapshots of the member that have failed since its last successful snapshot, or since it started.',
  },
  INCARNATION_ID: {
    typeId: 10_233,
    label: 'Cluster incarnation id',
    kind: 'gauge',
    owner: 'module',
    doc: 'The same number on all members of one cluster; 0 if it has none. It tells clusters with the same cluster id apart.',
  },
  PAUSES: {
    typeId: 10_240,
    label: 'Cluster pauses',
    kind: 'count',
    owner: 'module',
    doc: 'Times that its thread, its disk or a snapshot has held up the member for longer than `aeron.cluster.cycle.threshold`. Its log names the causes.',
  },
  CONTAINER_CORRUPT_BYTES: {
    typeId: 10_261,
    label: 'Cluster container damaged bytes',
    kind: 'gauge',
    owner: 'service',
    doc: 'Bytes in the files of a service that are known to be damaged or missing, and are neither repaired nor given up.',
  },
  CONTAINER_PAUSES: {
    typeId: 10_241,
    label: 'Cluster container pauses',
    kind: 'count',
    owner: 'service',
    doc: 'Times that a service has paused for longer than `aeron.cluster.service.cycle.threshold`, after its start. The log of the member names the causes.',
  },
  HEARTBEAT: {
    typeId: 10_270,
    label: 'heartbeat in ms',
    kind: 'gauge',
    unit: 'ms',
    owner: 'module',
    doc: 'When the consensus module last ran. Each service has such a counter, too. The label begins with the name of the agent.',
  },
  REQUESTS: {
    typeId: 10_271,
    label: 'Cluster requests',
    kind: 'count',
    owner: 'module',
    doc: 'Messages of clients and services, and queries, that the member has accepted as leader. A batch of calls counts once.',
  },
  COMMIT_LATENCY: {
    typeId: 10_272,
    label: 'Cluster commit latency',
    kind: 'count',
    unit: 'ns',
    isHistogram: true,
    owner: 'module',
    doc: 'Time from the append of an entry until a quorum has it. The leader times one entry at a time.',
  },
  FOLLOWER_LAG: {
    typeId: 10_273,
    label: 'Cluster follower lag',
    kind: 'gauge',
    unit: 'bytes',
    owner: 'module',
    doc: 'Committed log that a follower has not confirmed. The leader has one for each other member.',
  },
  FOLLOWER_LAST_CONTACT: {
    typeId: 10_274,
    label: 'Cluster follower silence in ms',
    kind: 'gauge',
    unit: 'ms',
    owner: 'module',
    doc: 'Time for which this leader has not heard a follower. The leader has one for each other member.',
  },
} as const satisfies Readonly<Record<string, ClusterCounterRow>>;

export type ClusterCounterName = keyof typeof CLUSTER_COUNTERS;

/** Precedes the reasons in the label of a PROBLEMS counter. */
export const NOT_READY_MARK = ' not ready: ';

/** The reasons in the label of a PROBLEMS counter. A label that is being rewritten may have none. */
export function problemInLabel(label: string): string {
  const index = label.indexOf(NOT_READY_MARK);
  return index < 0 ? 'its state is changing' : label.slice(index + NOT_READY_MARK.length);
}

// The names of the values of three counters. A test compares them with the states of the cluster package.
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
 * Whether a member leads, or has caught up with a leader. A suspended member does, because it still counts for the
 * quorum, so a rolling restart may go on.
 */
export function isMemberActive(moduleState: string | undefined, electionState: string | undefined): boolean {
  return electionState === 'CLOSED' && ['ACTIVE', 'SNAPSHOT', 'SUSPENDED'].includes(moduleState ?? '');
}
