// SPDX-License-Identifier: Apache-2.0
/** The interface that an application implements so that the cluster can replicate its state. */

import type { Header, Message, MessageBytes, MessageParts } from '@aeron/client';
import type { AtomicBuffer } from '@aeron/core';
import type { Size } from '@aeron/core/internal';
import type { ClusterRole, ClusterTimeUnitName, SessionCloseReason } from '../state/service-log-state.ts';
import type { ClientSession } from './client-session.ts';
import type { Cluster } from './cluster.ts';

/** A new leadership term. */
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

/** The state of a service as messages, in the order in which they were written. They can be read once. */
export interface SnapshotMessages extends AsyncIterable<Message> {
  /** The `aeron.cluster.app.version` of the member that wrote the snapshot, such as `1.0.1`. */
  readonly version: string;
}

/**
 * The result of `onTakeSnapshot`: one message, or many from an array or a generator. The container copies the messages.
 * It then continues with the log while it stores the copy.
 */
export type SnapshotContents =
  Iterable<MessageBytes | MessageParts> | AsyncIterable<MessageBytes | MessageParts> | MessageBytes;

/** A snapshot that is produced while the service continues with the log. Only `onTakeSnapshot` delays clients. */
export interface BackgroundSnapshot {
  /**
   * The messages of the snapshot. They must be produced from a copy of the state that was taken in `onTakeSnapshot`.
   * The body of a generator runs too late to take that copy.
   */
  readonly inBackground: SnapshotContents;
  /**
   * An upper bound for the length of each message, in bytes. It lets the container use a small term length for the
   * snapshot stream. Without it, the stream may have the driver's default term length, and mapping that much memory
   * triggers a garbage collection in each thread of the member.
   */
  readonly maxMessageLength?: Size;
}

/** A query that a client sent to a standby. */
export interface StandbyQuery {
  /** The bytes of the query. They are unchecked: a client can send any bytes. */
  readonly data: Uint8Array;
  /**
   * The age of the service's state. The state includes everything that the cluster had committed `ageMs` before the
   * query arrived. A value of 0 or less means that the state is at least as new as anything that the client has seen.
   * The age is Infinity only if `mayWait` is false.
   */
  readonly ageMs: number;
  /**
   * Whether the service may postpone the query by returning `wait`. It is false if the client has too many waiting
   * queries. In that case this query is the client's oldest, and this call is the service's last chance to respond to
   * it.
   */
  readonly mayWait: boolean;
}

/**
 * A replicated service. All members call it with the same log entries in the same order, so it must be deterministic:
 * it must not use clocks, random numbers, files or the network, and must not block. `Cluster` provides a time and
 * random numbers that are the same on all members.
 *
 * An error in a callback is logged and counted. The service then continues, and keeps the changes that it made before
 * the error. A promise counts as an error, except from `onStart`. An error in `onTakeSnapshot` cancels the snapshot. An
 * error in `onStart` terminates the node, as does an `AgentTerminationError`.
 *
 * @source aeron-cluster/ClusteredService
 */
export interface ClusteredService {
  /**
   * Whether the messages of this service use the envelope of typed services. If so, the leader may split lists of
   * commands. It also estimates the cost of each call by its name, from the durations given to `cluster.recordCall`.
   * @internal
   */
  readonly hasTypedCalls?: boolean;
  /**
   * The oldest version of this service, such as `1.0.0`, that can read its snapshots and gives the same results for its
   * log entries. You can roll back by redeploying that version unchanged. The default is this release's own
   * `aeron.cluster.app.version`, so older code refuses to start once all members have run this release.
   *
   * Use a function if a feature flag in the replicated state enables a new format or new behaviour. The function is
   * called after each log entry and for each snapshot, so it must be cheap, and must not change the state. When an
   * entry raises the result, older code also stops when it replays the log. A version that is invalid, or newer than
   * this release, fails the start or the snapshot.
   */
  readonly minReaderVersion?: string | (() => string) | undefined;
  /**
   * Called when the node starts. This is the only callback in which the service may wait.
   *
   * @param snapshot the messages that `onTakeSnapshot` wrote; undefined if there is no snapshot. The service must read
   * all of them, and may keep them.
   */
  onStart?(cluster: Cluster, snapshot: SnapshotMessages | undefined): void | Promise<void>;
  /** Called when a client connects. */
  onSessionOpen?(session: ClientSession, timestamp: number): void;
  /** Called when a session closes. */
  onSessionClose?(session: ClientSession, timestamp: number, reason: SessionCloseReason): void;
  /**
   * Called for each message in the log.
   *
   * @param session undefined for a message that a service sent with `cluster.offer`.
   * @param timestamp when the leader received the message, in the unit `cluster.timeUnit`.
   * @param buffer a copy of the message, which has `length` bytes from `offset` on. It is valid only during the call.
   * An access beyond the message throws a RangeError.
   * @param header a copy of the frame's header, without a `context`.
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
   * Responds to a client's query. It runs only on the leader, and may only read the state and respond. The state
   * includes every message that was acknowledged before the query was sent, and all earlier messages of this session.
   *
   * In three cases a query goes through the log to `onSessionMessage` instead: the cluster has a Java consensus module,
   * any service of the member has no `onQuery`, or the query is too long for the control channel. So both callbacks
   * must be able to respond to a query.
   *
   * @param buffer as for `onSessionMessage`. A client can send any bytes as a query.
   */
  onQuery?(session: ClientSession, buffer: AtomicBuffer, offset: number, length: number): void;
  /**
   * Decides whether a message may enter the log. Like `onQuery`, it runs only on the leader, and may only read the
   * state and respond. It is called only for callers whose messages the service recently marked with
   * `cluster.markRejected`. It is never called if the member has several services, or if the cluster has a Java member.
   * So `onSessionMessage` must still check each message.
   *
   * With `hasTypedCalls` it is also called for every message while the disks are full, which means that no majority of
   * the members has its storage reserve free. If the callback admits a list of calls in that state, the callback is
   * called again for each call of the list.
   *
   * @param isDiskFull whether the disks are full in that sense. If so, admit only messages that free space, or that
   *   need almost none.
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
   * With `hasTypedCalls`, the leader calls this for each large command. The state may be missing earlier entries of the
   * log, so the callback must not send any response.
   *
   * @returns true if the message may enter the log. Otherwise `onValidate` decides.
   * @internal
   */
  onValidateEarly?(session: ClientSession, buffer: AtomicBuffer, offset: number, length: number): boolean;
  /**
   * Responds to a query on a standby, from a client that connected with `readFromStandby`. It works like `onQuery`,
   * which the service must have too. The client's session is not in the log, so neither the other callbacks nor
   * `Cluster` see that session.
   *
   * @returns `wait` to get the query again when the state or its age has changed.
   */
  onStandbyQuery?(session: ClientSession, query: StandbyQuery): 'wait' | undefined;
  /**
   * Called in place of `onSessionMessage` for a message that the operator told the member to skip, because the service
   * hung on it. Here the service can reject the message, and remember to reject later copies of it. See
   * `aeron.cluster.service.skip.positions`.
   */
  onSkippedMessage?(session: ClientSession | undefined, buffer: AtomicBuffer, offset: number, length: number): void;
  /** Called when a timer expires, with the id given to `scheduleTimer`. An id beyond 2^53 is a bigint. */
  onTimerEvent?(correlationId: number | bigint, timestamp: number): void;
  /** Called when a new leadership term starts. */
  onNewLeadershipTerm?(term: LeadershipTerm): void;
  /**
   * Writes a snapshot. Without this callback, snapshot requests are rejected. A service without state returns `[]`.
   *
   * @returns the state. The log is paused until all of it is copied, except for a {@link BackgroundSnapshot}.
   */
  onTakeSnapshot?(): SnapshotContents | BackgroundSnapshot;
  /**
   * Without this, all members must give equal responses, also when they replay the log. With `role`, as when only the
   * leader responds, the leader's responses are not checked. With `member`, they may also contain the member's id.
   */
  readonly responsesDependOn?: 'role' | 'member';
  /** Called when the role of this member changes. The replicated state must not depend on the role. */
  onRoleChange?(role: ClusterRole): void;
  /** Called when the node terminates. */
  onTerminate?(cluster: Cluster): void;
  /**
   * Called in each duty cycle, for work that does not change the replicated state. A service can set or delete this
   * property at any time.
   *
   * @returns the work count; 0 lets the node idle.
   */
  doBackgroundWork?(nowNs: number): number;
}
