// SPDX-License-Identifier: Apache-2.0
/** The dependencies of the components that serve clients. */

import type { PeerWarner } from '@aeron/client/internal';
import type { Authenticator, AuthorisationService } from '@aeron/client/low-level';
import { type PeerQuotaBounds, quotaBoundsOf } from '@aeron/codecs/internal';
import { formatIngressEndpoints } from '../../config/cluster-members.ts';
import { CLUSTER_PROTOCOL_VERSION } from '../../config/versions.ts';
import type { ConsensusView } from '../../consensus/consensus-rules.ts';
import { incarnationText, NO_INCARNATION } from '../../consensus/plan-rejoin.ts';
import type { ClusterMessageFields } from '../../protocol/message-writer.ts';
import type { ReplicatedState } from '../../state/replicated-state.ts';
import { isSessionSecret, withIncarnationId } from '../../state/session-owner.ts';
import type { LogPublisher } from './log-publisher.ts';
import type { ModuleDependencies } from './module-dependencies.ts';

export interface SessionDependencies extends ModuleDependencies {
  readonly view: ConsensusView;
  readonly state: ReplicatedState;
  readonly publisher: LogPublisher;
  readonly authenticator: Authenticator;
  readonly authorisationService: AuthorisationService;
}

/** The dependencies of the components that read what clients send. */
export interface ClientDependencies extends SessionDependencies {
  readonly warn: PeerWarner;
}

/**
 * The dependencies of the components that open and close sessions. For read-only sessions, a standby passes its own
 * implementations of `view`, `state` and `publisher`.
 */
export interface SessionHostDependencies extends Omit<ClientDependencies, 'publisher' | 'state' | 'view'> {
  readonly view: Pick<ConsensusView, 'commitPosition' | 'isAppending' | 'leaderMemberId' | 'leadershipTermId' | 'role'>;
  readonly state: Pick<ReplicatedState, 'sessions'>;
  readonly publisher: Pick<LogPublisher, 'publication' | 'appendSessionClose' | 'appendSessionOpen'>;
  readonly isForReaders?: boolean;
}

type SessionEventFields = ClusterMessageFields<'SessionEvent'>;

/** Builds a SessionEvent from `fields`, and adds the fields that are the same in every such event. */
export function sessionEvent(
  { config, view }: Pick<SessionHostDependencies, 'config' | 'view'>,
  fields: Pick<SessionEventFields, 'clusterSessionId' | 'correlationId' | 'code' | 'detail'>,
): SessionEventFields {
  return {
    ...fields,
    leadershipTermId: view.leadershipTermId,
    leaderMemberId: view.leaderMemberId,
    version: CLUSTER_PROTOCOL_VERSION,
    leaderHeartbeatTimeoutNs: config.leaderHeartbeatTimeoutNs,
  };
}

/** The incarnation id in the string form that clients see. Undefined in a cluster with Java members. */
export function ownIncarnationId({ memberFiles }: Pick<SessionHostDependencies, 'memberFiles'>): string | undefined {
  const { incarnationId = NO_INCARNATION } = memberFiles.record;
  return incarnationId === NO_INCARNATION ? undefined : incarnationText(incarnationId);
}

/**
 * The string that gives a client the ingress endpoints of the voters, and the incarnation id. A Java client gets only
 * the endpoints, because it can't parse more.
 */
export function clusterInfo(dependencies: SessionHostDependencies, correlationId: number | bigint): string {
  const endpoints = formatIngressEndpoints(dependencies.membership.votingMembers);
  return isSessionSecret(correlationId) ? withIncarnationId(endpoints, ownIncarnationId(dependencies)) : endpoints;
}

/** Per-peer limits assume at least this many sessions, as even a small cluster must reject or replace many clients. */
const PEER_LIMIT_SESSION_BASE = 100;

/**
 * The per-peer limit on images and on concurrent connect requests. It allows two per session, because a client's old
 * connection is still counted for some seconds after it reconnects.
 */
export function peerConnectionLimit({ peerMaxSessions = 0 }: SessionDependencies['config']): number {
  return 2 * Math.max(peerMaxSessions, PEER_LIMIT_SESSION_BASE);
}

/** The per-peer session quota: `peerMaxSessions` if set, otherwise a share of min(cluster session limit, 100). */
export function sessionQuotaBounds({
  peerMaxSessions,
  maxConcurrentSessions,
}: SessionDependencies['config']): PeerQuotaBounds {
  return quotaBoundsOf(Math.min(maxConcurrentSessions, PEER_LIMIT_SESSION_BASE), peerMaxSessions);
}
