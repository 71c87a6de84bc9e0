// SPDX-License-Identifier: Apache-2.0
/** The cluster as a service sees it. */
import type { Aeron, MessageBytes, MessageParts } from '@aeron/client';
import { checkFields } from '@aeron/codecs/internal';
import { CancelTimerFlyweight, CLUSTER_FIELD_TYPES } from '@aeron/codecs/internal-cluster';
import { type ComponentLogger, checkArgument, type ErrorHandler, Expect, toExactNumber } from '@aeron/core/internal';
import { CLUSTER_TOGGLE } from '../module/base/control-toggle.ts';
import { messageView } from '../protocol/clone-message.ts';
import type {
  AnnouncedMembers,
  ClusterRole,
  ClusterTimeUnitName,
  ServiceLogState,
} from '../state/service-log-state.ts';
import { findClusterCounter } from '../status/cluster-counter-details.ts';
import type { ClaimWriter } from './claims.ts';
import type { ClientSession } from './client-session.ts';
import type { ClientSessions } from './client-sessions.ts';
import { ClusterRandom } from './cluster-random.ts';
import type { ContainerConfig } from './container-settings.ts';
import type { CostMeter } from './cost-meter.ts';
import type { ModuleLink } from './module-link.ts';
import type { ServiceCallbacks } from './service-callbacks.ts';
import type { ServiceFiles } from './service-files.ts';
import type { ServiceIoObserver } from './service-io-observer.ts';

/** The largest int64, which is Java Aeron's deadline for a timer that never expires. */
const NEVER_EXPIRES = 2n ** 63n - 1n;

/**
 * The settings with which the service's container was launched. They differ between the members, so the replicated
 * state must not depend on them.
 */
export interface ServiceContext {
  readonly config: ContainerConfig;
  /** All properties, including those that are not settings of a container. */
  readonly properties: Readonly<Record<string, string | undefined>>;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Logs and counts an error of this member. */
  readonly onError: ErrorHandler;
  /** @internal */
  readonly logger: ComponentLogger;
}

/** The cluster as a service sees it: time, timers, sessions and the log. @source aeron-cluster/Cluster */
export class Cluster {
  /** The Aeron client, for diagnostics and unreplicated messages. Do not use it to change the state of the service. */
  readonly aeron: Aeron;
  readonly serviceId: number;
  readonly context: ServiceContext;
  /** Append-only files that are a part of the replicated state. A snapshot lists them and does not copy them. */
  readonly files: ServiceFiles;
  readonly #state: ServiceLogState;
  readonly #callbacks: ServiceCallbacks;
  readonly #link: ModuleLink;
  readonly #sessions: ClientSessions;
  readonly #ioObserver: ServiceIoObserver;
  readonly #meter: CostMeter;
  readonly #random = new ClusterRandom();

  /** @internal Only the service container calls this constructor. */
  constructor(
    aeron: Aeron,
    context: ServiceContext,
    dependencies: {
      readonly state: ServiceLogState;
      readonly callbacks: ServiceCallbacks;
      readonly link: ModuleLink;
      readonly sessions: ClientSessions;
      readonly ioObserver: ServiceIoObserver;
      readonly meter: CostMeter;
      readonly files: ServiceFiles;
    },
  ) {
    this.aeron = aeron;
    this.serviceId = context.config.serviceId;
    this.context = context;
    this.files = dependencies.files;
    this.#state = dependencies.state;
    this.#callbacks = dependencies.callbacks;
    this.#link = dependencies.link;
    this.#sessions = dependencies.sessions;
    this.#ioObserver = dependencies.ioObserver;
    this.#meter = dependencies.meter;
  }

  /** Id of this member; -1 until it has joined the cluster. Differs between the members, as `role` does. */
  get memberId(): number {
    return this.#state.memberId;
  }

  /**
   * Identifies the cluster since it was bootstrapped, or last restored from a backup: 12 hexadecimal digits. Give it to
   * clients together with any position that they store, because positions of different incarnations can't be compared.
   *
   * It is undefined in `onStart`, and in a cluster that has always had Java members. The replicated state
   * must not depend on it, because a restored cluster replays old entries under its new id.
   */
  get incarnationId(): string | undefined {
    return this.#state.incarnationId;
  }

  /**
   * @internal The members, as listed in the consensus module's `ModuleHello` message. Undefined until the service has
   *   joined a log. Null if the module does not send that message.
   */
  get announcedMembers(): AnnouncedMembers | null | undefined {
    return this.#state.members ?? (this.#state.memberId === -1 ? undefined : null);
  }

  /** The role of this member. The replicated state must not depend on it. */
  get role(): ClusterRole {
    return this.#state.role;
  }

  /** The log position at the end of the entry that the service is handling, in bytes. */
  get logPosition(): number {
    return this.#state.logPosition;
  }

  /**
   * Time of the entry being handled, in `timeUnit`. It is the same on all members. Use it in place of a clock.
   *
   * @throws RangeError if a number would round it, which is possible only for the nanoseconds of a Java leader.
   */
  get time(): number {
    const { time, timeExact } = this.#state;
    return timeExact === undefined ? time : toExactNumber(timeExact, 'timeExact');
  }

  /** The exact 64-bit value of `time`. A callback's timestamp rounds the nanoseconds of a Java leader. */
  get timeExact(): bigint {
    return this.#state.timeExact ?? BigInt(this.#state.time);
  }

  /** The unit of `time`. Undefined until the first leader of a new cluster has logged it. */
  get timeUnit(): ClusterTimeUnitName | undefined {
    return this.#state.timeUnit;
  }

  /** The clients, in the order of their ids. Each iteration sees the sessions that are open then. */
  get sessions(): Iterable<ClientSession> {
    return { [Symbol.iterator]: () => this.#sessions.values() };
  }

  /** The number of open sessions. */
  get sessionCount(): number {
    return this.#sessions.count;
  }

  /** The client with this id; undefined if the session is closed. */
  session(clusterSessionId: number): ClientSession | undefined {
    checkArgument('clusterSessionId', clusterSessionId, Expect.safeInteger);
    return this.#sessions.get(clusterSessionId);
  }

  /**
   * A random number in the range [0, 1), which is the same on all members. Not for secrets.
   *
   * @throws AeronError CLUSTER_CALL_NOT_ALLOWED outside the callbacks for entries of the log.
   */
  random(): number {
    this.#callbacks.requireEntry('random');
    return this.#random.next(this.#state.logPosition);
  }

  /**
   * Sends a message to all services of the cluster, through the log. It is delivered to `onSessionMessage` without a
   * session. No retry is needed: a message that the consensus module can't accept now is sent before the next entry of
   * the log is handled.
   *
   * @param message strings are sent as UTF-8. `offset` and `length` choose a range of bytes.
   * @throws AeronError CLUSTER_CALL_NOT_ALLOWED outside the callbacks for entries of the log; INVALID_ARGUMENT for a
   * message that is too long.
   */
  offer(message: MessageBytes | MessageParts, offset?: number, length?: number): void {
    this.#callbacks.requireEntry('offer');
    const bytes = messageView(message);
    this.#ioObserver.onOutput('offer', -1, bytes, offset, length);
    this.#link.offer(bytes, offset ?? 0, length ?? bytes.length - (offset ?? 0));
  }

  /**
   * Like `offer`, for a message that differs between the members, such as a secret or the version of their code. All
   * members must call this method for the same entry, but only the leader's message enters the log. A client can't
   * forge such a message.
   */
  offerFromLeader(message: MessageBytes | MessageParts): void {
    this.#callbacks.requireEntry('offerFromLeader');
    const bytes = messageView(message);
    this.#ioObserver.onOutput('offer', -1); // the digest covers only the call, not its bytes
    this.#link.offer(bytes, 0, bytes.length);
  }

  /** @internal The maximum message length for `offer` on this member. */
  get maxOfferLength(): number {
    return this.#link.maxMessageLength;
  }

  /**
   * Like `offer`, but `write` puts the `length` bytes of the message into a buffer that the container provides. This is
   * Java Aeron's `tryClaim`, and it never needs a retry.
   *
   * @throws the errors of `offer`, and any error from `write`; AeronError CLUSTER_CALL_NOT_ALLOWED inside another
   * claim.
   */
  claim(length: number, write: ClaimWriter): void {
    this.#callbacks.requireEntry('claim');
    this.offer(this.#link.claims.write(length, write), 0, length);
  }

  /**
   * Schedules a timer, or moves the timer that already has this id. When the timer expires, its event goes through the
   * log to `onTimerEvent`. A moved or cancelled timer has no event at its old deadline. That holds only once all
   * members run this implementation, from 0.5.0 on.
   *
   * @param correlationId any 64-bit integer.
   * @param deadline cluster time, as an integer in the unit `timeUnit`. A timer at `Infinity` never expires.
   * @throws AeronError CLUSTER_CALL_NOT_ALLOWED outside the callbacks for entries of the log; INVALID_ARGUMENT.
   */
  scheduleTimer(correlationId: number | bigint, deadline: number | bigint): void {
    this.#callbacks.requireEntry('scheduleTimer');
    const fields = { correlationId, deadline: exactDeadline(deadline) };
    checkFields(CLUSTER_FIELD_TYPES.ScheduleTimer, fields);
    this.#ioObserver.onOutput('scheduleTimer', correlationId, messageView(String(fields.deadline)));
    this.#link.scheduleTimer(correlationId, fields.deadline, this.#state.logPosition);
  }

  /** Cancels a timer. No error if there is none. @throws the errors of `scheduleTimer`. */
  cancelTimer(correlationId: number | bigint): void {
    this.#callbacks.requireEntry('cancelTimer');
    checkFields(CLUSTER_FIELD_TYPES.CancelTimer, { correlationId });
    this.#ioObserver.onOutput('cancelTimer', correlationId);
    this.#link.timerBatch.onChange(correlationId, NEVER_EXPIRES, this.#state.logPosition);
    this.#link.post(new CancelTimerFlyweight(), { correlationId });
  }

  /**
   * Closes the session of a client. The messages that this service has already sent to the client are sent first.
   * `onSessionClose` follows, through the log. Until then the client's messages still arrive: see
   * `ClientSession.isClosing`. It does nothing if the session is closing or closed.
   *
   * @throws the errors of `scheduleTimer`.
   */
  closeSession(clusterSessionId: number): void {
    this.#callbacks.requireEntry('closeSession');
    checkFields(CLUSTER_FIELD_TYPES.CloseSession, { clusterSessionId });
    this.#ioObserver.onOutput('closeSession', clusterSessionId);
    this.#sessions.requestClose(clusterSessionId);
  }

  /**
   * Continues to process the current log entry after its callback has returned. Use it for work whose duration grows
   * with the size of the state. Each duty cycle runs one step, so the member stays responsive. The steps may do
   * everything that the callback may do. Later entries and queries wait until the steps have finished.
   *
   * @throws AeronError CLUSTER_CALL_NOT_ALLOWED outside the callbacks for entries, and if the entry has steps already;
   *   INVALID_ARGUMENT for an async generator. A step that yields a promise fails.
   */
  continueEntry(steps: Iterator<unknown>): void {
    this.#callbacks.continueEntry(steps);
  }

  /**
   * Runs `act` immediately, under the same rules as `onQuery`. `act` runs only on the leader, and the members do not
   * compare its responses or its failure. So `act` must not change the state. Use this method for a query that came
   * through the log.
   */
  asQuery(act: () => unknown): void {
    checkArgument('act', act, Expect.function);
    if (this.#state.role === 'LEADER') {
      this.#ioObserver.outsideEntry(() => this.#callbacks.attempt('onQuery', act));
    }
  }

  /**
   * Reports a failure as if the callback had thrown it, but lets the callback continue. Later responses are deferred
   * until the members have compared the failure, so call it before you send an error response.
   * @internal
   */
  reportFailure(error: unknown): void {
    this.#callbacks.reportFailure(error);
  }

  /**
   * Reports that the current message was invalid, or that its caller was not allowed to send it. The leader then passes
   * that caller's next messages to `onValidate` before they enter the log. The replicated state is not affected.
   */
  markRejected(): void {
    this.#meter.onRejected();
  }

  /** @internal Records a handler's duration, if `hasTypedCalls` is set. Pass only names of declared handlers. */
  recordCall(name: string, durationNs: number): void {
    this.#meter.onCall(name, durationNs);
  }

  /**
   * Adds a 32-bit hash to the digest that the members compare. Pass a hash of what the entry changed. Without this
   * call, the members detect that their states differ only when their responses or snapshots differ.
   *
   * @param isComparable whether a replay must reproduce the hash that this member stored for the entry.
   * @throws the errors of `scheduleTimer`; AgentTerminationError if the stored hash differs.
   * @internal
   */
  addToDigest(hash: number, isComparable = true): void {
    this.#callbacks.requireEntry('addToDigest');
    this.#ioObserver.onOutput('digest', hash | 0);
    this.#ioObserver.results.onStateHash(hash | 0, isComparable);
  }

  /**
   * Requests a snapshot as `cluster-tool snapshot` does, without waiting. The result differs between the members.
   *
   * @returns false if this member is not the leader, or is busy with another request.
   */
  requestSnapshot(): boolean {
    const counters = this.aeron.countersReader;
    const toggle = findClusterCounter(counters, 'CONTROL_TOGGLE', this.context.config.clusterId);
    return toggle?.compareAndSet(CLUSTER_TOGGLE.NEUTRAL, CLUSTER_TOGGLE.SNAPSHOT) === true;
  }

  /** A short description for logs. */
  toString(): string {
    const { memberId, role, logPosition, sessionCount } = this;
    return `Cluster{memberId=${memberId} role=${role} logPosition=${logPosition} sessionCount=${sessionCount}}`;
  }

  /** The text for `console.log`. */
  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.toString();
  }
}

/** Converts a deadline above 2^53 (typical in nanoseconds) to a bigint. Values beyond int64 become `NEVER_EXPIRES`. */
function exactDeadline(deadline: number | bigint): number | bigint {
  if (typeof deadline !== 'number' && typeof deadline !== 'bigint') {
    return deadline;
  }
  if (deadline >= NEVER_EXPIRES) {
    return NEVER_EXPIRES;
  }
  return deadline > Number.MAX_SAFE_INTEGER ? BigInt(deadline) : deadline;
}
