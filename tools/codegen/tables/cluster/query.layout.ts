// SPDX-License-Identifier: Apache-2.0
/**
 * Layout table for queries and admission. Java Aeron does not have these messages and skips them. See
 * docs/internals/consensus.md#queries and docs/internals/consensus.md#admission.
 */
import { boolean32, group, i32, i64, message, varBytes } from '../../sbe-rows.ts';
import { cluster, LEADERSHIP_TERM_ID } from './common.layout.ts';

const QUERY_ID = i64.about(
  'Increases with each query. A service reports the last one that it handled in ServiceCosts.',
);

const HEARTBEAT = {
  leadershipTermId: LEADERSHIP_TERM_ID.at(0),
  round: i64.at(8).about('Number of the heartbeat. It increases within a term.'),
  memberId: i32.at(16).about('The sender.'),
};

export const readHeartbeat = message(cluster, 1140, 'ReadHeartbeat', HEARTBEAT, {
  doc: 'The leader asks a member whether it is still its follower.',
});

export const readHeartbeatAck = message(cluster, 1141, 'ReadHeartbeatAck', HEARTBEAT, {
  doc: 'Response to a ReadHeartbeat: the sender follows the leader of this term.',
});

export const acceptQueries = message(
  cluster,
  1142,
  'AcceptQueries',
  {
    serviceId: i32.at(0),
    servesReaders: boolean32.at(4).about('Whether the service can serve the readers of a standby.'),
    servesClients: boolean32.at(8).about('Whether the service can serve the clients of a leader.'),
  },
  { doc: 'A service can serve queries outside the log. It sends this before its first acknowledgement.' },
);

export const sessionQuery = message(
  cluster,
  1143,
  'SessionQuery',
  {
    clusterSessionId: i64.at(0),
    logPosition: i64
      .at(8)
      .about('A service responds once it has applied the log up to this position, which is committed.'),
    queryId: QUERY_ID.at(16),
    payload: varBytes,
  },
  { doc: "From the leader's module to its services: a query that passed the read barrier." },
);

export const readPositionRequest = message(cluster, 1144, 'ReadPositionRequest', HEARTBEAT, {
  doc: 'A standby asks the leader how much of the log a query would have to see now. The standby chooses the round.',
});

export const readPosition = message(
  cluster,
  1145,
  'ReadPosition',
  { ...HEARTBEAT, logPosition: i64.at(20).about('A committed position that passed the read barrier.') },
  { doc: 'Response to a ReadPositionRequest, which echoes its round.' },
);

export const standbyMark = message(
  cluster,
  1146,
  'StandbyMark',
  { logPosition: i64.at(0), timeMs: i64.at(8).about("Time on the module's monotonic clock.") },
  {
    doc: "From a standby's module to its services: everything that was committed at this time is before this position.",
  },
);

export const readerQuery = message(
  cluster,
  1147,
  'ReaderQuery',
  {
    clusterSessionId: i64.at(0),
    timeMs: i64.at(8).about('Arrival time of the query, on the clock of StandbyMark.'),
    isLast: boolean32.at(16).about('Whether this is the last chunk. A large query is sent in consecutive chunks.'),
    queryId: QUERY_ID.at(20),
    payload: varBytes,
  },
  { doc: "From a standby's module to its services: a reader's query." },
);

export const acceptAdmission = message(
  cluster,
  1150,
  'AcceptAdmission',
  {
    serviceId: i32.at(0),
    validates: boolean32.at(4).about('Whether the service responds to a ValidationRequest.'),
    hasTypedCalls: boolean32
      .at(8)
      .about('Whether the service uses typed service messages, so that the module may split batches.'),
  },
  { doc: 'A service will send ServiceCosts. It sends this before its first acknowledgement.' },
);

export const serviceCosts = message(
  cluster,
  1151,
  'ServiceCosts',
  {
    logPosition: i64.at(0).about('The service has applied the log up to here.'),
    queryId: i64.at(8).about('The last query that the service handled.'),
    serviceId: i32.at(16),
    sessions: group({
      clusterSessionId: i64.at(0),
      durationNs: i64.at(8),
      rejectedLength: i64.at(16).about('Bytes of the log that the service rejected as invalid.'),
    }),
  },
  { doc: "The cost to a service of each session's messages and queries since its last report." },
);

export const costsRequest = message(
  cluster,
  1155,
  'CostsRequest',
  {},
  { doc: 'A message is waiting for admission, so the services send their next ServiceCosts as soon as they have any.' },
);

export const callCost = message(
  cluster,
  1152,
  'CallCost',
  { durationNs: i64.at(0), kind: i32.at(8).about("A hash of the call's name.") },
  { doc: 'The recent cost of a command or query of a typed service.' },
);

export const validationRequest = message(
  cluster,
  1153,
  'ValidationRequest',
  {
    clusterSessionId: i64.at(0),
    logPosition: i64.at(8).about('As in SessionQuery. It is -1 for an early validation, which does not wait.'),
    queryId: QUERY_ID.at(16),
    isLast: boolean32.at(24).about('Whether this is the last chunk. A large message is sent in chunks.'),
    isDiskFull: boolean32.at(28).about('Whether fewer than a majority of members have their storage reserve free.'),
    payload: varBytes,
  },
  { doc: "The leader's module asks its service whether a message may enter the log." },
);

export const validationResult = message(
  cluster,
  1154,
  'ValidationResult',
  { clusterSessionId: i64.at(0), queryId: i64.at(8), isAdmitted: boolean32.at(16) },
  { doc: 'Response to a ValidationRequest.' },
);
