// SPDX-License-Identifier: Apache-2.0
/**
 *                     ┌──────────────────────────── a leader is known ────────────────────────────┐
 *  INIT ──▶ CANVASS ──┤                                                                           ▼
 *    ▲         ▲      └─▶ NOMINATE ─▶ CANDIDATE_BALLOT ─▶ LEADER_LOG_REPLICATION     FOLLOWER_LOG_REPLICATION, REPLAY
 *    │         └──────────── no result ────┘                       │                              │
 *    │                                                    REPLAY, INIT, READY          CATCHUP…, LOG…, READY
 *    │                                                             └──────────▶ CLOSED ◀──────────┘
 *    └──────────────────────── the leader is gone, or something failed ───────────┘
 */
import { StateMachine, type Transitions } from '@aeron/core/internal';
import type { ElectionState } from '../states.ts';

const FOLLOW = ['FOLLOWER_LOG_REPLICATION', 'FOLLOWER_REPLAY'] as const;

const ALLOWED: Transitions<ElectionState> = {
  INIT: ['CANVASS', 'LEADER_LOG_REPLICATION'],
  CANVASS: ['INIT', 'NOMINATE', 'CANDIDATE_BALLOT', 'FOLLOWER_BALLOT', ...FOLLOW],
  NOMINATE: ['INIT', 'CANVASS', 'CANDIDATE_BALLOT', 'FOLLOWER_BALLOT', ...FOLLOW],
  CANDIDATE_BALLOT: ['INIT', 'CANVASS', 'FOLLOWER_BALLOT', 'LEADER_LOG_REPLICATION', ...FOLLOW],
  FOLLOWER_BALLOT: ['INIT', 'CANVASS', 'FOLLOWER_BALLOT', ...FOLLOW],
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
  return new StateMachine('election', ALLOWED, 'INIT');
}
