// SPDX-License-Identifier: Apache-2.0
/** The interface of code that runs inside the consensus module, and the calls that it may make. */

import type { AeronArchive } from '@aeron/archive/low-level';
import type { Aeron, Header } from '@aeron/client';
import type { AuthorisationService } from '@aeron/client/low-level';
import { CLUSTER_SCHEMA } from '@aeron/codecs/internal-cluster';
import type { AtomicBuffer } from '@aeron/core';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import type { ClusterRole, SessionCloseReason } from '../../state/service-log-state.ts';

/**
 * Code that runs inside the consensus module, in place of services. The leader's extension decides what goes into the
 * log, and the extensions of all members apply what is committed. An extension's messages begin with an SBE message
 * header whose schema id is not the cluster's (111). Buffers are valid only during a call.
 *
 * No callback may block. An error terminates the member, except in `onIngressMessage` and `onTakeSnapshot`.
 *
 * @source aeron-cluster/ConsensusModuleExtension
 */
export interface ConsensusModuleExtension {
  /** Like `ClusteredService.minReaderVersion`, but it can't be a function. */
  readonly minReaderVersion?: string | undefined;
  /**
   * Called when the member starts.
   *
   * @param snapshot the messages of `onTakeSnapshot`, and the version that wrote them, such as `1.0.1`; undefined
   * without a snapshot.
   */
  onStart?(
    control: ConsensusModuleControl,
    snapshot: (readonly Buffer[] & { readonly version: string }) | undefined,
  ): void;
  /**
   * Called when the leader receives a message. The sender is not authenticated, so the message can come from anyone who
   * can reach the ingress channel. Validate the message, and do not change the replicated state here.
   *
   * @returns false to get the same message again, for example when `append` is back pressured.
   */
  onIngressMessage(buffer: AtomicBuffer, offset: number, length: number, header: Header): boolean;
  /** Called on every member, including the leader, once a message that was added with `append` is committed. */
  onLogMessage(buffer: AtomicBuffer, offset: number, length: number, header: Header): void;
  /** Called when the log entry that opens a session is applied. */
  onSessionOpened?(clusterSessionId: number): void;
  /** Called when the log entry that closes a session is applied. */
  onSessionClosed?(clusterSessionId: number, reason: SessionCloseReason): void;
  /** Called when the first log entry of a new leadership term is applied. */
  onNewLeadershipTerm?(leadershipTermId: number): void;
  /** Called when an election completes. This member is now the leader or a follower. */
  onElectionComplete?(role: ClusterRole): void;
  /** Called when an election starts. Messages that have not reached `onLogMessage` may be lost. */
  onPrepareForNewLeadership?(): void;
  /** Returns the extension's state as a sequence of messages. The log pauses until they are stored. */
  onTakeSnapshot?(): Iterable<Uint8Array>;
  /** Called in each duty cycle. @returns the work count. */
  doWork?(nowNs: number): number;
  /** Called in each duty cycle outside elections. @returns the work count. */
  consensusWork?(nowNs: number): number;
  /** Called about every 10 ms. */
  slowTickWork?(nowNs: number): void;
  /** Called when the member stops. */
  close?(): void;
}

/** The API of the consensus module that an extension may call. @source aeron-cluster/ConsensusModuleControl */
export interface ConsensusModuleControl {
  /** All settings of the consensus module, including the cluster id, the members and the time unit. */
  readonly config: ConsensusModuleConfig;
  /** The module's client of the media driver. */
  readonly aeron: Aeron;
  /** A client of this member's archive, dedicated to the extension. The consensus module closes it. */
  readonly archive: AeronArchive;
  readonly authorisationService: AuthorisationService;
  readonly commitPositionCounterId: number;
  /**
   * The time on this member's clock, in the cluster's time unit. The members' clocks differ, so do not use this time
   * directly in the replicated state. Append it to the log in a message first.
   */
  time(): number;
  /**
   * Appends a message to the log.
   *
   * @returns false if the log is back pressured, or this member is not an active leader.
   * @throws AeronError INVALID_ARGUMENT unless the message begins with an SBE header whose schema is not the cluster's.
   */
  append(message: Uint8Array): boolean;
  /**
   * Sends a message to a client, which receives it in `onForeignMessage`.
   *
   * @returns false if the client is back pressured, or if this member is not the leader.
   * @throws the errors of `append`.
   */
  send(clusterSessionId: number, message: Uint8Array): boolean;
  /**
   * The principal of an open session, or undefined if there is no such session. The principal is empty if the module
   * has an authenticator and loaded the session from a snapshot.
   */
  principalOf(clusterSessionId: number): Uint8Array | undefined;
  /** Closes a session. `onSessionClosed` is called when the resulting log entry is applied. */
  closeSession(clusterSessionId: number): void;
}

/** Whether a message has an SBE header whose schema is not the cluster's. */
export function isForeignMessage(buffer: AtomicBuffer, offset: number, length: number): boolean {
  const { header, id } = CLUSTER_SCHEMA;
  return length >= header.length && header.schemaId(buffer, offset) !== id;
}
