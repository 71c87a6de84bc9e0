// SPDX-License-Identifier: Apache-2.0
/** Layout tables of the messages between a member's consensus module and its services. */
import { ascii, boolean32, chosen64, exact64, group, i32, i64, message, type Rows } from '../../sbe-rows.ts';
import { cluster, LEADERSHIP_TERM_ID, TIMESTAMP } from './common.layout.ts';

const LOG_POSITION = i64.about('Position of the log.');
const TIMER_ID = exact64.about('Chosen by the service; identifies the timer.');

export const closeSession = message(
  cluster,
  30,
  'CloseSession',
  { clusterSessionId: i64.at(0) },
  { doc: "A service closes a client's session." },
);

export const scheduleTimer = message(
  cluster,
  31,
  'ScheduleTimer',
  { correlationId: TIMER_ID.at(0), deadline: TIMESTAMP.at(8) },
  { doc: 'A service schedules a timer, or reschedules it.' },
);

export const cancelTimer = message(
  cluster,
  32,
  'CancelTimer',
  { correlationId: TIMER_ID.at(0) },
  { doc: 'A service cancels a timer.' },
);

export const serviceAck = message(
  cluster,
  33,
  'ServiceAck',
  {
    logPosition: LOG_POSITION.at(0),
    timestamp: TIMESTAMP.at(8),
    ackId: i64.at(16).about('Counts the acknowledgements of the service from 0.'),
    relevantId: i64.at(24).about('Recording of a snapshot, or client id of the service when it starts. -1: it failed.'),
    serviceId: i32.at(32),
  },
  { doc: 'A service reached a position and performed the action requested there.' },
);

export const clusterMembersQuery = message(
  cluster,
  34,
  'ClusterMembersQuery',
  {
    correlationId: chosen64.at(0).about('Chosen by the requester. The response carries it.'),
    extended: boolean32.at(8).since(5).absent(false).about('Whether a ClusterMembersExtendedResponse is requested.'),
  },
  { doc: 'Requests the members of the cluster.' },
);

export const removeMember = message(
  cluster,
  35,
  'RemoveMember',
  { memberId: i32.at(0), isPassive: boolean32.at(4) },
  { doc: 'Removed a member in old releases. It is no longer sent.' },
);

export const joinLog = message(
  cluster,
  40,
  'JoinLog',
  {
    logPosition: LOG_POSITION.at(0),
    maxLogPosition: i64.at(8).about('Where the service stops reading this log.'),
    memberId: i32.at(16),
    logSessionId: i32.at(20),
    logStreamId: i32.at(24),
    isStartup: boolean32.at(28).about('Whether the member is replaying its own log.'),
    role: i32.at(32).about('Role of the member: 0 follower, 1 candidate, 2 leader.'),
    isStandby: boolean32.at(36).since(16).absent(false),
    logChannel: ascii.about('Channel URI.'),
  },
  { doc: 'Asks a service to read the log from a channel.' },
);

export const clusterMembersResponse = message(
  cluster,
  41,
  'ClusterMembersResponse',
  {
    correlationId: chosen64.at(0),
    leaderMemberId: i32.at(8),
    activeMembers: ascii.about('Members with their endpoints.'),
    passiveFollowers: ascii.about('The members that do not vote. Java Aeron has none.'),
  },
  { doc: 'Response to a ClusterMembersQuery.' },
);

export const serviceTerminationPosition = message(
  cluster,
  42,
  'ServiceTerminationPosition',
  {
    logPosition: LOG_POSITION.at(0),
    ackRequired: boolean32
      .at(8)
      .since(17)
      .absent(true)
      .about('Whether the service acknowledges that it has reached the position.'),
  },
  { doc: 'Asks a service to terminate when it reaches a position.' },
);

const MEMBER: Rows = {
  leadershipTermId: LEADERSHIP_TERM_ID.at(0),
  logPosition: LOG_POSITION.at(8),
  timeOfLastAppendNs: exact64.at(16).about('Cluster time at which the member last appended to its log, ns.'),
  memberId: i32.at(24),
  ingressEndpoint: ascii,
  consensusEndpoint: ascii,
  logEndpoint: ascii,
  catchupEndpoint: ascii,
  archiveEndpoint: ascii,
};

export const clusterMembersExtendedResponse = message(
  cluster,
  43,
  'ClusterMembersExtendedResponse',
  {
    correlationId: chosen64.at(0),
    currentTimeNs: exact64.at(8).about('Cluster time, ns.'),
    leaderMemberId: i32.at(16),
    memberId: i32.at(20).about('Member that responds.'),
    activeMembers: group(MEMBER),
    passiveMembers: group(MEMBER).about('Empty since passive members were removed.'),
  },
  { doc: "Response to a ClusterMembersQuery, with the leader's view of each member." },
);

export const requestServiceAck = message(
  cluster,
  108,
  'RequestServiceAck',
  { logPosition: LOG_POSITION.at(0) },
  { doc: 'Asks a service for an acknowledgement at a position.' },
);
