// SPDX-License-Identifier: Apache-2.0
/** The dependencies of the parts that serve clients. */

import type { Authenticator, AuthorisationService } from '@aeron/client';
import type { PeerWarner } from '@aeron/client/internal';
import { CLUSTER_PROTOCOL_VERSION } from '../../config/protocol-version.ts';
import type { ConsensusView } from '../../consensus/consensus-rules.ts';
import type { ClusterMessageFields } from '../../message-writer.ts';
import type { ReplicatedState } from '../../state/replicated-state.ts';
import type { LogPublisher } from '../log/log-publisher.ts';
import type { ModuleDependencies } from '../module-dependencies.ts';

export interface SessionDependencies extends ModuleDependencies {
  readonly view: ConsensusView;
  readonly state: ReplicatedState;
  readonly publisher: LogPublisher;
  readonly authenticator: Authenticator;
  readonly authorisationService: AuthorisationService;
}

/** The same, for the parts that read what clients send. */
export interface ClientDependencies extends SessionDependencies {
  readonly warn: PeerWarner;
}

type SessionEventFields = ClusterMessageFields<'SessionEvent'>;

/** Builds a SessionEvent, with the fields that all of them share. */
export function sessionEvent(
  { config, view }: Pick<SessionDependencies, 'config' | 'view'>,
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

/** A cluster with few sessions still has to turn away or replace many clients. */
const MIN_PLANNED_SESSIONS = 100;

/**
 * How many images one peer may have. That is two for each session, because
 * a client that has gone stays for some seconds beside its successor.
 */
export function peerAllowance({ peerMaxSessions, maxConcurrentSessions }: SessionDependencies['config']): number {
  return 2 * Math.max(peerMaxSessions ?? maxConcurrentSessions, MIN_PLANNED_SESSIONS);
}

/** How many connect requests one peer may send at once. Each costs the leader time, so only a setting for the peer raises it. */
export function requestAllowance({ peerMaxSessions = 0 }: SessionDependencies['config']): number {
  return 2 * Math.max(peerMaxSessions, MIN_PLANNED_SESSIONS);
}
