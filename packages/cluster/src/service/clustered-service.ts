// SPDX-License-Identifier: Apache-2.0
/** The interface that an application implements to be replicated. */

import type { Header, Message, MessageBytes, MessageParts } from '@aeron/client';
import type { AtomicBuffer } from '@aeron/core';
import type { Size } from '@aeron/core/internal';
import type { ClusterRole, ClusterTimeUnitName, SessionCloseReason } from '../state/service-log-state.ts';
import type { ClientSession } from './client-session.ts';
import type { Cluster } from './cluster.ts';

/** A leadership term that begins. */
export interface LeadershipTerm {
  readonly leadershipTermId: number;
  readonly logPosition: number;
  readonly timestamp: number;
  readonly termBaseLogPosition: number;
  readonly leaderMemberId: number;
  readonly logSessionId: number;
  readonly timeUnit: ClusterTimeUnitName;
  /** Version of the leader's application: major * 65536 + minor * 256 + patch. */
  readonly appVersion: number;
}

/** The state of a service as messages, in the order in which they were written. */
export type SnapshotMessages = AsyncIterable<Message>;

/**
 * The result of `onTakeSnapshot`: one message, or many from an array or a generator. The container copies them, and
 * then goes on with the log while it stores the copy.
 */
export type SnapshotContents =
  | Iterable<MessageBytes | MessageParts>
  | AsyncIterable<MessageBytes | MessageParts>
  | MessageBytes;

/**
 * A snapshot whose messages are made while the service goes on with the log. Clients wait only for `onTakeSnapshot`.
 */
export interface BackgroundSnapshot {
  /**
   * Must be made from a copy of the state, taken in `onTakeSnapshot`. The body of a generator runs too late for that.
   */
  readonly inBackground: SnapshotContents;
  /**
   * No message has more bytes than this. The container then maps a short stream. Without it, the stream has the default
   * term length of the driver, and mapping that starts a garbage collection in each thread of the member.
   */
  readonly maxMessageLength?: Size;
}

/** The query of a client that reads at a standby. */
export interface StandbyQuery {
  /** A client can send any bytes. */
  readonly data: Uint8Array;
  /**
   * The state has all that the cluster had committed this long before the query arrived. Up to 0 means that it lacks
   * nothing that the client can have seen elsewhere. It is Infinity only if the query may not wait.
   */
  readonly ageMs: number;
  /** False if the client has too many queries that wait. Then this is the last call for its oldest one. */
  readonly mayWait: boolean;
}

/**
 * A replicated service. All members call it with the same entries of the log in the same order, so it must be
 * deterministic: it must not use clocks, random numbers, files or the network, and must not wait. `Cluster` has a time
 * and random numbers that are the same everywhere.
 *
 * An error in a callback is logged and counted, and the service goes on with the changes that it has made until then.
 * An error in `onTakeSnapshot` cancels the snapshot. One in `onStart` ends the node, as does an
 * `AgentTerminationError`.
 *
 * @source aeron-cluster/ClusteredService
 */
export interface ClusteredService {
  /**
   * Whether its messages follow the envelope of typed services. Then the leader may divide lists of commands, and
   * prices each call by its name, as `cluster.recordCall` tells it.
   * @internal
   */
  readonly hasTypedCalls?: boolean;
  /**
   * The node starts. It may wait here, and nowhere else.
   *
   * @param snapshot what `onTakeSnapshot` has written; undefined if there is no snapshot.
   * All of it must be read. Messages are valid until the next one is read.
   */
  onStart?(cluster: Cluster, snapshot: SnapshotMessages | undefined): void | Promise<void>;
  /** A client has connected. */
  onSessionOpen?(session: ClientSession, timestamp: number): void;
  /** A session has ended. */
  onSessionClose?(session: ClientSession, timestamp: number, reason: SessionCloseReason): void;
  /**
   * A message in the log.
   *
   * @param session undefined for a message that a service has sent by `cluster.offer`.
   * @param timestamp when the leader has received the message, in the unit `cluster.timeUnit`.
   * @param buffer valid only during the call, from `offset` on for `length` bytes.
   */
  onSessionMessage(
    session: ClientSession | undefined,
    timestamp: number,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    header: Header,
  ): void;
  /**
   * A query of a client, on the leader alone. It may only read the state and answer. The state then holds every message
   * that was answered before the query was sent, and all earlier messages of this session.
   *
   * A query comes through the log to `onSessionMessage` instead if the cluster has a Java consensus module,
   * if a service has no `onQuery`, or if it is too long for the control channel. So both callbacks must be able to
   * answer it.
   *
   * @param buffer as for `onSessionMessage`. A client can send any bytes as a query.
   */
  onQuery?(session: ClientSession, buffer: AtomicBuffer, offset: number, length: number): void;
  /**
   * Decides whether a message may enter the log. Like `onQuery`, it runs on the leader alone, and may only read the
   * state and answer. It is called only for callers whose messages the service has lately marked with
   * `cluster.markRefused`, and only if the member has one service and the cluster no Java member. So
   * `onSessionMessage` must still check each message.
   *
   * With `hasTypedCalls` it is also called for every message while no majority has its storage reserve. If it
   * admits a list then, it is asked again for each call of the list.
   *
   * @param isDiskFull whether the cluster is in that state. Then admit only what frees space, or needs next
   * to none.
   * @returns false to drop the message.
   */
  onValidate?(
    session: ClientSession,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    isDiskFull: boolean,
  ): boolean;
  /**
   * Like `onQuery`, which the service must have too, but on a standby. The client has connected with `readsStandby`.
   * Its session is not in the log, so no other callback sees it, and neither does `Cluster`.
   *
   * @returns `wait` to get the query again when the state or its age has changed.
   */
  onStandbyQuery?(session: ClientSession, query: StandbyQuery): 'wait' | undefined;
  /**
   * Called in place of `onSessionMessage` for a message that the operator has had skipped, because the service hung on
   * it. The service can refuse it here, and remember to refuse its copies. See `aeron.cluster.service.skip.positions`.
   */
  onSkippedMessage?(session: ClientSession | undefined, buffer: AtomicBuffer, offset: number, length: number): void;
  /** A timer has expired. @param correlationId of `scheduleTimer`; a bigint beyond 2^53. */
  onTimerEvent?(correlationId: number | bigint, timestamp: number): void;
  /** A leader begins its term. */
  onNewLeadershipTerm?(term: LeadershipTerm): void;
  /**
   * Writes a snapshot. Without this callback, snapshots are refused. A service without state returns `[]`.
   *
   * @returns the state. The log waits until all of it is copied, except for a {@link BackgroundSnapshot}.
   */
  onTakeSnapshot?(): SnapshotContents | BackgroundSnapshot;
  /** This member has another role. The replicated state must not depend on it. */
  onRoleChange?(role: ClusterRole): void;
  /** The node ends. */
  onTerminate?(cluster: Cluster): void;
  /**
   * Called in each duty cycle, for work that does not change the replicated state. A service can add and delete this
   * callback at any time.
   *
   * @returns the work count; 0 lets the node idle.
   */
  doBackgroundWork?(nowNs: number): number;
}
