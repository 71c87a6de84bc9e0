// SPDX-License-Identifier: Apache-2.0
/**
 * Layout table for queries and admission. Java Aeron does not have these messages and skips them. See
 * docs/internals/consensus.md#queries and docs/internals/consensus.md#admission.
 */
import { boolean32, group, i32, i64, message, varBytes } from '../../sbe-rows.ts';
import { cluster, LEADERSHIP_TERM_ID } from './common.layout.ts';

const QUERY_ID = i64.about(
  'It grows with each query. A service names the last one that it has handled in ServiceCosts.',
);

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
  {
    serviceId: i32.at(0),
    servesReaders: boolean32.at(4).about('It can answer the readers of a standby.'),
    servesClients: boolean32.at(8).about('It can answer the clients of a leader.'),
  },
  { doc: 'A service can answer queries outside the log. It says so before its first acknowledgement.' },
);

export const sessionQuery = message(
  cluster,
  1143,
  'SessionQuery',
  {
    clusterSessionId: i64.at(0),
    logPosition: i64.at(8).about('A service answers when it has applied the log up to here. That is committed.'),
    queryId: QUERY_ID.at(16),
    payload: varBytes,
  },
  { doc: 'From the leading module to its services: a query that has passed the read barrier.' },
);

export const readPositionRequest = message(cluster, 1144, 'ReadPositionRequest', HEARTBEAT, {
  doc: 'A standby asks the leader how much of the log a query would have to see now. It chooses the round.',
});

export const readPosition = message(
  cluster,
  1145,
  'ReadPosition',
  { ...HEARTBEAT, logPosition: i64.at(20).about('It is committed, and has passed the read barrier.') },
  { doc: 'Answers a ReadPositionRequest, and repeats its round.' },
);

export const standbyMark = message(
  cluster,
  1146,
  'StandbyMark',
  { logPosition: i64.at(0), timeMs: i64.at(8).about('By the monotonic clock of the module.') },
  { doc: 'From the module of a standby to its services: all that was committed at this time is before this position.' },
);

export const readerQuery = message(
  cluster,
  1147,
  'ReaderQuery',
  {
    clusterSessionId: i64.at(0),
    timeMs: i64.at(8).about('The arrival of the query, by the clock of StandbyMark.'),
    isLast: boolean32.at(16).about('A long query comes in chunks, with no other query between them.'),
    queryId: QUERY_ID.at(20),
    payload: varBytes,
  },
  { doc: 'From the module of a standby to its services: the query of a reader.' },
);

export const acceptAdmission = message(
  cluster,
  1150,
  'AcceptAdmission',
  {
    serviceId: i32.at(0),
    validates: boolean32.at(4).about('It answers a ValidationRequest.'),
    hasTypedCalls: boolean32.at(8).about('Its messages are those of typed services, so the module may divide lists.'),
  },
  { doc: 'A service will send ServiceCosts. It says so before its first acknowledgement.' },
);

export const serviceCosts = message(
  cluster,
  1151,
  'ServiceCosts',
  {
    logPosition: i64.at(0).about('The service has applied the log up to here.'),
    queryId: i64.at(8).about('The last query that it has handled.'),
    serviceId: i32.at(16),
    sessions: group({
      clusterSessionId: i64.at(0),
      durationNs: i64.at(8),
      rejectedLength: i64.at(16).about('Bytes of the log that the service has refused as invalid.'),
    }),
  },
  { doc: 'What the messages and queries of each session have cost a service since its last report.' },
);

export const costsRequest = message(
  cluster,
  1155,
  'CostsRequest',
  {},
  { doc: 'A message waits for admission. So the services send their next ServiceCosts as soon as they have any.' },
);

export const callCost = message(
  cluster,
  1152,
  'CallCost',
  { durationNs: i64.at(0), kind: i32.at(8).about('A hash of the name of the call.') },
  { doc: 'What a command or a query of a typed service has cost lately.' },
);

export const validationRequest = message(
  cluster,
  1153,
  'ValidationRequest',
  {
    clusterSessionId: i64.at(0),
    logPosition: i64.at(8).about('As in SessionQuery. It is -1 for an early validation, which does not wait.'),
    queryId: QUERY_ID.at(16),
    isLast: boolean32.at(24).about('A long message comes in chunks.'),
    isDiskFull: boolean32.at(28).about('No majority has its storage reserve.'),
    payload: varBytes,
  },
  { doc: 'The leading module asks its service whether a message may enter the log.' },
);

export const validationResult = message(
  cluster,
  1154,
  'ValidationResult',
  { clusterSessionId: i64.at(0), queryId: i64.at(8), isAdmitted: boolean32.at(16) },
  { doc: 'Answers a ValidationRequest.' },
);
