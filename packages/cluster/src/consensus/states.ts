// SPDX-License-Identifier: Apache-2.0
import { StateMachine, type Transitions } from '@aeron/core/internal';

/** States of a member, with the codes that its counters show. */

export const ROLES = { FOLLOWER: 0, CANDIDATE: 1, LEADER: 2 } as const;

export type Role = keyof typeof ROLES;

export const MODULE_STATES = {
  INIT: 0,
  ACTIVE: 1,
  SUSPENDED: 2,
  SNAPSHOT: 3,
  QUITTING: 4,
  TERMINATING: 5,
  CLOSED: 6,
} as const;

export type ModuleState = keyof typeof MODULE_STATES;

export const ELECTION_STATES = {
  /** The log of the previous term is being closed. */
  INIT: 0,
  /** Members compare their logs. */
  CANVASS: 1,
  /** A member that could win waits for a random time, so that usually only one member campaigns. */
  NOMINATE: 2,
  CANDIDATE_BALLOT: 3,
  /** The member has voted for another member. */
  FOLLOWER_BALLOT: 4,
  /** The member is elected. It waits until a quorum has copied its log and stored its term. */
  LEADER_LOG_REPLICATION: 5,
  /** The new leader applies the part of the log beyond its own commit position. */
  LEADER_REPLAY: 6,
  /** The services join the new log. */
  LEADER_INIT: 7,
  /** The new leader appends the first entry of its term. */
  LEADER_READY: 8,
  /** The follower copies the log of earlier terms from the leader's archive. */
  FOLLOWER_LOG_REPLICATION: 9,
  /** The follower has the whole log before the leader's term, and applies the committed part. */
  FOLLOWER_REPLAY: 10,
  FOLLOWER_CATCHUP_INIT: 11,
  FOLLOWER_CATCHUP_AWAIT: 12,
  /** The follower reads a replay from the leader's archive until that replay merges with the live log. */
  FOLLOWER_CATCHUP: 13,
  FOLLOWER_LOG_INIT: 14,
  FOLLOWER_LOG_AWAIT: 15,
  FOLLOWER_READY: 16,
  /** No election: the member leads or follows. */
  CLOSED: 17,
} as const;

export type ElectionState = keyof typeof ELECTION_STATES;

// ┌──────────────────────────── a leader is known ────────────────────────────┐
//  INIT ──▶ CANVASS ──┤                                                                           ▼
//    ▲         ▲      └─▶ NOMINATE ─▶ CANDIDATE_BALLOT ─▶ LEADER_LOG_REPLICATION     FOLLOWER_LOG_REPLICATION, REPLAY
//    │         └──────────── no result ────┘                       │                              │
//    │                                                    REPLAY, INIT, READY          CATCHUP…, LOG…, READY
//    │                                                             └──────────▶ CLOSED ◀──────────┘
//    └──────────────────────── the leader is gone, or something failed ───────────┘

const FOLLOWER_START_STATES = ['FOLLOWER_LOG_REPLICATION', 'FOLLOWER_REPLAY'] as const;

const TRANSITIONS: Transitions<ElectionState> = {
  INIT: ['CANVASS', 'LEADER_LOG_REPLICATION'],
  CANVASS: ['INIT', 'NOMINATE', 'CANDIDATE_BALLOT', 'FOLLOWER_BALLOT', ...FOLLOWER_START_STATES],
  NOMINATE: ['INIT', 'CANVASS', 'CANDIDATE_BALLOT', 'FOLLOWER_BALLOT', ...FOLLOWER_START_STATES],
  CANDIDATE_BALLOT: ['INIT', 'CANVASS', 'FOLLOWER_BALLOT', 'LEADER_LOG_REPLICATION', ...FOLLOWER_START_STATES],
  FOLLOWER_BALLOT: ['INIT', 'CANVASS', 'FOLLOWER_BALLOT', ...FOLLOWER_START_STATES],
  LEADER_LOG_REPLICATION: ['INIT', 'LEADER_REPLAY'],
  LEADER_REPLAY: ['INIT', 'LEADER_INIT'],
  LEADER_INIT: ['INIT', 'LEADER_READY'],
  LEADER_READY: ['INIT', 'CLOSED'],
  FOLLOWER_LOG_REPLICATION: ['INIT', 'CANVASS'],
  FOLLOWER_REPLAY: ['INIT', 'FOLLOWER_CATCHUP_INIT', 'FOLLOWER_LOG_INIT'],
  FOLLOWER_CATCHUP_INIT: ['INIT', 'FOLLOWER_CATCHUP_AWAIT'],
  FOLLOWER_CATCHUP_AWAIT: ['INIT', 'FOLLOWER_CATCHUP'],
  FOLLOWER_CATCHUP: ['INIT', 'FOLLOWER_READY'],
  FOLLOWER_LOG_INIT: ['INIT', 'FOLLOWER_LOG_AWAIT'],
  FOLLOWER_LOG_AWAIT: ['INIT', 'FOLLOWER_CATCHUP_INIT', 'FOLLOWER_READY'],
  FOLLOWER_READY: ['INIT', 'CLOSED'],
  CLOSED: ['INIT'],
};

export function electionStates(): StateMachine<ElectionState> {
  return new StateMachine('election', TRANSITIONS, 'INIT');
}
