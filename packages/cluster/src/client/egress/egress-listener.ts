// SPDX-License-Identifier: Apache-2.0
/** The messages and events that a client receives from the cluster. */
import type { Header } from '@aeron/client';
import type { AdminResponseCode, EventCode } from '@aeron/codecs/cluster';
import type { AtomicBuffer } from '@aeron/core';

/** A change of the session, reported by the cluster. */
export interface ClusterSessionEvent {
  readonly correlationId: number | bigint;
  readonly clusterSessionId: number;
  readonly leadershipTermId: number;
  readonly leaderMemberId: number;
  readonly code: keyof typeof EventCode;
  readonly detail: string;
}

/** Another member leads the cluster. */
export interface NewLeader {
  readonly leadershipTermId: number;
  readonly leaderMemberId: number;
  /** The endpoints at which the members accept clients. */
  readonly ingressEndpoints: string;
}

/** The cluster answers an administrative request. */
export interface ClusterAdminResponse {
  readonly correlationId: number | bigint;
  readonly code: keyof typeof AdminResponseCode;
  /** The reason why the request was refused. */
  readonly message: string;
  readonly payload: Uint8Array;
}

/**
 * Receives what the cluster sends to a session. Buffers are valid only during the call. A call that returns a
 * `ControlledAction` controls the poll: with ABORT the same message comes again.
 *
 * @source aeron-cluster/EgressListener, aeron-cluster/ControlledEgressListener, aeron-cluster/EgressListenerExtension
 */
export interface EgressListener {
  /**
   * A message of a service.
   *
   * @param timestamp cluster time at which the service has sent it, in the time unit of the cluster.
   */
  onMessage(timestamp: number, buffer: AtomicBuffer, offset: number, length: number, header: Header): unknown;
  /** The cluster has closed the session, or reports an error. */
  onSessionEvent?(event: ClusterSessionEvent): void;
  /** The session goes on with another leader. */
  onNewLeader?(leader: NewLeader): void;
  /** The answer to a request for a snapshot. */
  onAdminResponse?(response: ClusterAdminResponse): void;
  /** A message of another SBE schema, of an extension of the consensus module. It starts with its message header. */
  onForeignMessage?(buffer: AtomicBuffer, offset: number, length: number, header: Header): unknown;
}
