// SPDX-License-Identifier: Apache-2.0
/**
 * The codes of a cluster's counters. They are repeated here because monitoring tools must work without the cluster
 * package. A test compares them with the tables of that package.
 */

export const MEMBER_COUNTERS = {
  CONSENSUS_MODULE_STATE: { typeId: 200 },
  CLUSTER_NODE_ROLE: { typeId: 201 },
  COMMIT_POSITION: { typeId: 203 },
  SNAPSHOT_COUNT: { typeId: 205 },
  ELECTION_STATE: { typeId: 207 },
  MAX_CYCLE_TIME: { typeId: 216 },
  CYCLE_TIME_THRESHOLD_EXCEEDED: { typeId: 217 },
  CONTAINER_MAX_CYCLE_TIME: { typeId: 218 },
  CONTAINER_CYCLE_TIME_THRESHOLD_EXCEEDED: { typeId: 219 },
  ELECTION_COUNT: { typeId: 238 },
  LEADERSHIP_TERM_ID: { typeId: 239 },
  CLUSTER_SESSION: { typeId: 241 },
  PROBLEMS: { typeId: 10_230 },
  INCARNATION_ID: { typeId: 10_233 },
};

/** Precedes the reasons in the label of a PROBLEMS counter. */
export const NOT_READY_MARK = ' not ready: ';

/** The reasons in the label of a PROBLEMS counter. A label that is being rewritten may have none. */
export function problemInLabel(label: string): string {
  const index = label.indexOf(NOT_READY_MARK);
  return index < 0 ? 'its state is changing' : label.slice(index + NOT_READY_MARK.length);
}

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
