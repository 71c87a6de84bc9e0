// SPDX-License-Identifier: Apache-2.0
/** Layout table for queries. The reference does not have these messages and skips them. See ADR 125. */
import { i32, i64, message, varBytes } from '../../sbe-rows.ts';
import { cluster, LEADERSHIP_TERM_ID } from './common.layout.ts';

const HEARTBEAT = {
  leadershipTermId: LEADERSHIP_TERM_ID.at(0),
  round: i64.at(8).about('Number of the heartbeat. It grows within a term.'),
  memberId: i32.at(16).about('The sender.'),
};

export const readHeartbeat = message(cluster, 1140, 'ReadHeartbeat', HEARTBEAT, {
  doc: 'The leader asks a member whether it still follows.',
});

export const readHeartbeatAck = message(cluster, 1141, 'ReadHeartbeatAck', HEARTBEAT, {
  doc: 'Answers a ReadHeartbeat: the sender follows the leader of this term.',
});

export const acceptQueries = message(
  cluster,
  1142,
  'AcceptQueries',
  { serviceId: i32.at(0) },
  { doc: 'A service can answer queries outside the log. It says so before its first acknowledgement.' },
);

export const sessionQuery = message(
  cluster,
  1143,
  'SessionQuery',
  {
    clusterSessionId: i64.at(0),
    logPosition: i64.at(8).about('A service answers when it has applied the log up to here. That is committed.'),
    payload: varBytes,
  },
  { doc: 'From the leading module to its services: a query that has passed the read barrier.' },
);
