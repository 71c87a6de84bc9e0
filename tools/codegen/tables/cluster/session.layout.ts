// SPDX-License-Identifier: Apache-2.0
/**
 * Layout tables of the messages between clients and the cluster, and of the header in front of every application
 * message.
 */
import { ascii, chosen64, exact64, i32, i64, message, one, type Rows, varBytes } from '../../sbe-rows.ts';
import {
  adminRequestType,
  adminResponseCode,
  cluster,
  eventCode,
  LEADERSHIP_TERM_ID,
  TIMESTAMP,
  VERSION,
} from './common.layout.ts';

const CLUSTER_SESSION_ID = i64.about('Session id that the cluster assigned to the client when it connected.');
const CORRELATION_ID = chosen64.about('Chosen by the client. The response carries it.');

/** The leading fields of the messages of an open session. */
const SESSION: Rows = { leadershipTermId: LEADERSHIP_TERM_ID.at(0), clusterSessionId: CLUSTER_SESSION_ID.at(8) };

export const sessionMessageHeader = message(
  cluster,
  1,
  'SessionMessageHeader',
  {
    leadershipTermId: LEADERSHIP_TERM_ID.at(0),
    clusterSessionId: exact64
      .at(8)
      .about('Session of the client. Messages of services have ids that use all 64 bits and are negative in the log.'),
    timestamp: TIMESTAMP.at(16),
  },
  { doc: 'Precedes every application message: in ingress, egress, log, and from services.' },
);

export const sessionEvent = message(
  cluster,
  2,
  'SessionEvent',
  {
    clusterSessionId: CLUSTER_SESSION_ID.at(0),
    correlationId: CORRELATION_ID.at(8),
    leadershipTermId: LEADERSHIP_TERM_ID.at(16),
    leaderMemberId: i32.at(24),
    code: one(eventCode).at(28),
    version: VERSION.at(32).since(6),
    leaderHeartbeatTimeoutNs: i64.at(36).since(13).optional().absent(-1).about('-1: unknown.'),
    detail: ascii.about('The error message, or the ingress endpoints of the members for REDIRECT.'),
  },
  { doc: 'Notifies a client of a state change of its session.' },
);

export const sessionConnectRequest = message(
  cluster,
  3,
  'SessionConnectRequest',
  {
    correlationId: CORRELATION_ID.at(0),
    responseStreamId: i32.at(8),
    version: VERSION.at(12).since(2),
    responseChannel: ascii.about('Channel URI for egress.'),
    encodedCredentials: varBytes,
    clientInfo: ascii.since(14).about('Name, version and commit of the client, for logs and counters.'),
  },
  { doc: 'Opens a session.' },
);

export const sessionCloseRequest = message(cluster, 4, 'SessionCloseRequest', SESSION, { doc: 'Closes a session.' });

export const sessionKeepAlive = message(cluster, 5, 'SessionKeepAlive', SESSION, { doc: 'Keeps a session open.' });

export const newLeaderEvent = message(
  cluster,
  6,
  'NewLeaderEvent',
  SESSION,
  {
    leaderMemberId: i32.at(16),
    ingressEndpoints: ascii.about('Ingress endpoints of the members: `0=host:port,1=host:port`.'),
  },
  { doc: 'Notifies a client that the cluster has a new leader.' },
);

export const challenge = message(
  cluster,
  7,
  'Challenge',
  { correlationId: CORRELATION_ID.at(0), clusterSessionId: CLUSTER_SESSION_ID.at(8), encodedChallenge: varBytes },
  { doc: 'Asks a connecting client for more credentials.' },
);

export const challengeResponse = message(
  cluster,
  8,
  'ChallengeResponse',
  { correlationId: CORRELATION_ID.at(0), clusterSessionId: CLUSTER_SESSION_ID.at(8), encodedCredentials: varBytes },
  { doc: 'Responds to a challenge from the authenticator.' },
);

export const adminRequest = message(
  cluster,
  26,
  'AdminRequest',
  SESSION,
  { correlationId: CORRELATION_ID.at(16), requestType: one(adminRequestType).at(24), payload: varBytes },
  { doc: 'Asks the cluster for an administrative action.' },
);

export const adminResponse = message(
  cluster,
  27,
  'AdminResponse',
  {
    clusterSessionId: CLUSTER_SESSION_ID.at(0),
    correlationId: CORRELATION_ID.at(8),
    requestType: one(adminRequestType).at(16),
    responseCode: one(adminResponseCode).at(20),
    message: ascii,
    payload: varBytes,
  },
  { doc: 'Response to an administrative request.' },
);
