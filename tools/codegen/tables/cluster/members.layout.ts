// SPDX-License-Identifier: Apache-2.0
/**
 * Layout table for membership changes. Java Aeron does not have these messages and skips them. See
 * docs/internals/consensus.md#membership-changes.
 */
import { ascii, boolean32, chosen64, group, i32, i64, message } from '../../sbe-rows.ts';
import { cluster, LEADERSHIP_TERM_ID } from './common.layout.ts';

const SENDER = i32.about('The sender.');
const BUILD = ascii.about('The release and its commit. Empty if unknown.');
const NEWEST_LEVEL = i32.about('The highest feature level of that build, or 0.');
const APP_VERSION = i32.about("The member's aeron.cluster.app.version, or 0 if unknown.");
const ENDPOINTS = ascii.about('As in aeron.cluster.member.endpoints.');

export const memberConfiguration = message(
  cluster,
  1010,
  'MemberConfiguration',
  {
    termId: i64.at(0).about('Latest term whose leader is known to have had these members.'),
    changeTermId: i64
      .at(8)
      .about('Term that ended with the change to these members. -1: they are the initial members.'),
    nextMemberId: i32.at(16).about('All lower ids have been used.'),
    memberId: SENDER.at(20),
    isCommitted: boolean32.at(24).about('Whether the change is committed, so that no election can undo it.'),
    isResponse: boolean32.at(28).about('Whether this is a response, which gets no further response.'),
    joinId: i32.at(32).about('Id of the MemberJoinRequest that this responds to, or -1.'),
    members: group({
      id: i32.at(0),
      role: i32.at(4).about('0: voter, 1: learner, 2: standby.'),
      moveCount: i32.at(8).about('Increases with each change of the endpoints.'),
      endpoints: ENDPOINTS,
    }),
  },
  { doc: 'The members of the cluster, as stored by the sender.' },
);

export const memberRequest = message(
  cluster,
  1011,
  'MemberRequest',
  {
    correlationId: chosen64.at(0),
    leadershipTermId: LEADERSHIP_TERM_ID.at(8),
    clusterSessionId: i64.at(16).about('-1 unless a client sends it.'),
    memberId: i32.at(24).about('The member that forwards the request to the leader, or -1.'),
    action: i32
      .at(28)
      .about('0: list, 1: add, 2: add as a standby, 3: promote, 4: move, 5: remove, 6: find, 7: withdraw.'),
    target: ascii.about('Id or address of a member.'),
    address: ascii.about('The new address, for a move.'),
  },
  { doc: 'A client, a tool or a member asks the leader to list or change the members. It is safe to retry.' },
);

export const memberResponse = message(
  cluster,
  1012,
  'MemberResponse',
  {
    correlationId: chosen64.at(0),
    memberId: SENDER.at(8),
    code: i32.at(12).about('0: done, 1: retry, 2: rejected, 3: started.'),
    targetId: i32.at(16).about('The member that a completed request affected, or -1.'),
    states: group({
      lastContactAgeMs: i64.at(0).about('-1: the leader has never had contact with the member.'),
      lagBytes: i64.at(8).about('-1: unknown.'),
      id: i32.at(16),
      isLeader: boolean32.at(20),
      isReachable: boolean32.at(24),
      isInSync: boolean32.at(28),
      newestLevel: NEWEST_LEVEL.at(32),
      appVersion: APP_VERSION.at(36),
      build: BUILD,
    }),
    text: ascii,
  },
  { doc: "Response to a member's MemberRequest, or rejection of a MemberJoinRequest." },
);

export const memberJoinRequest = message(
  cluster,
  1013,
  'MemberJoinRequest',
  {
    clusterId: i32.at(0),
    appVersion: i32.at(4),
    timeUnit: i32.at(8),
    serviceCount: i32.at(12),
    isStandby: boolean32.at(16),
    joinId: i32.at(20).about('Random and not negative. The response echoes it.'),
    authenticator: i32.at(24).about('0: none, 1: custom.'),
    authorisation: i32.at(28).about('0: the default, 1: ALLOW_ALL, 2: DENY_ALL, 3: custom.'),
    maxSessions: i32.at(32),
    peerMaxSessions: i32.at(36).about('0: unset.'),
    endpoints: ENDPOINTS,
  },
  {
    doc: 'A new member requests to join through any ingress endpoint. It receives a MemberConfiguration on its consensus channel.',
  },
);

export const memberBuild = message(
  cluster,
  1014,
  'MemberBuild',
  { memberId: SENDER.at(0), newestLevel: NEWEST_LEVEL.at(4), appVersion: APP_VERSION.at(8), build: BUILD },
  { doc: 'A member reports to its leader which code it runs. It is only informational, for operators.' },
);

export const memberStopping = message(
  cluster,
  1015,
  'MemberStopping',
  { memberId: SENDER.at(0) },
  {
    doc: 'The last message of a member that shuts down gracefully, so that the others log no warning. It does not affect elections.',
  },
);
