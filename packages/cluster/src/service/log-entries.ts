// SPDX-License-Identifier: Apache-2.0
/**
 * Passes the entries of the log to the service, and tracks the cluster state that they carry.
 *
 * @source aeron-cluster/BoundedLogAdapter
 */
import type { Header, Image } from '@aeron/client';
import { ControlledAction, ImageControlledFragmentAssembler } from '@aeron/client/low-level';
import { checkMessageNotNewer, formatVersion } from '@aeron/codecs/internal';
import {
  CLUSTER_SCHEMA,
  CloseReason,
  ClusterAction,
  type ClusterActionRequestFlyweight,
  ClusterTimeUnit,
  type NewLeadershipTermEventFlyweight,
  type SessionCloseEventFlyweight,
  SessionMessageHeaderFlyweight,
  type SessionOpenEventFlyweight,
} from '@aeron/codecs/internal-cluster';
import { exactValue, SbeRouter } from '@aeron/codecs/sbe';
import {
  AeronError,
  AgentTerminationError,
  type AtomicBuffer,
  type Clock,
  type ComponentLogger,
  type ErrorHandler,
  isAeronError,
  joinMessages,
  toError,
  withFields,
} from '@aeron/core/internal';
import {
  type AppVersionRule,
  acceptsAppVersion,
  canResultsDiffer,
  incompatibleVersionText,
  isSameMinor,
} from '../config/versions.ts';
import { BoundedBuffers } from '../protocol/bounded-buffers.ts';
import { enumNames } from '../protocol/enum-names.ts';
import { isSessionMessage, SESSION_HEADER_LENGTH } from '../protocol/session-header.ts';
import type { Readiness } from '../status/readiness.ts';
import type { ClientSessions } from './client-sessions.ts';
import type { CostMeter } from './cost-meter.ts';
import type { FileStore } from './file-store.ts';
import type { RollbackGuard } from './rollback-guard.ts';
import type { ServiceIoObserver } from './service-io-observer.ts';
import type { SharedDependencies } from './shared-dependencies.ts';

const closeReasonName = enumNames(CloseReason);
const timeUnitName = enumNames(ClusterTimeUnit);

/** A log entry that requests a snapshot from all members. */
export interface SnapshotRequest {
  readonly flags: number;
  readonly termBaseLogPosition: number;
}

interface LogEntriesDependencies extends SharedDependencies {
  readonly rollbackGuard: RollbackGuard;
}

export class LogEntries {
  /** Set when a log entry requests a snapshot. The caller must take the snapshot before it reads the next entry. */
  snapshotRequest: SnapshotRequest | undefined;
  readonly versions: VersionMonitor;
  readonly #dependencies: LogEntriesDependencies;
  readonly #buffers = new BoundedBuffers();
  readonly #message = new SessionMessageHeaderFlyweight();
  readonly #router: SbeRouter<typeof CLUSTER_SCHEMA.messages, Header>;

  constructor(dependencies: LogEntriesDependencies) {
    this.#dependencies = dependencies;
    this.versions = new VersionMonitor(dependencies);
    const { service, callbacks } = dependencies;
    this.#router = new SbeRouter(CLUSTER_SCHEMA, {
      TimerEvent: (event, header) => {
        const { correlationIdExact, timestamp } = event;
        dependencies.link.onTimerEvent(dependencies.state.logPosition); // this entry is not applied yet
        this.#advanceToEntry(header, event);
        this.versions.check(header.position);
        const id = exactValue(correlationIdExact);
        const isDue = dependencies.link.timerBatch.isDue(event, header);
        callbacks.applyEntry('onTimerEvent', id, () => (isDue ? service.onTimerEvent?.(id, timestamp) : undefined));
      },
      SessionOpenEvent: (event, header) => this.#onSessionOpen(event, header),
      SessionCloseEvent: (event, header) => this.#onSessionClose(event, header),
      ClusterActionRequest: (request, header) => this.#onAction(request, header),
      NewLeadershipTermEvent: (event, header) => this.#onNewLeadershipTerm(event, header),
      MinReaderMarker: (marker, header) => {
        dependencies.rollbackGuard.onMarker(marker);
        this.#advanceToEntry(header, marker);
      },
    });
  }

  /** Whether the last entry left work that must be done before the next one is read. */
  get hasUnfinishedEntry(): boolean {
    return this.snapshotRequest !== undefined || this.#dependencies.callbacks.isWithinEntry;
  }

  /**
   * Handles one entry.
   *
   * @throws AeronError INVALID_MESSAGE for an entry that is not of the cluster's protocol; AgentTerminationError if the
   * service throws it.
   */
  handle(buffer: AtomicBuffer, offset: number, length: number, header: Header): void {
    if (!isSessionMessage(buffer, offset, length)) {
      this.#dependencies.sessions.flushReplyBatch();
      checkMessageNotNewer(CLUSTER_SCHEMA, buffer, offset, length);
      this.#router.route(buffer, offset, length, header);
      return;
    }
    const { service, callbacks, meter, sessions, state } = this.#dependencies;
    const { clusterSessionId } = this.#message.wrap(buffer, offset);
    this.#advanceToEntry(header, this.#message);
    this.versions.check(state.logPosition);
    // Responses of a typed service are not batched, because each of its entries is already a batch of calls.
    const session =
      service.hasTypedCalls === true ? sessions.get(clusterSessionId) : sessions.continueReplyBatch(clusterSessionId);
    const payloadLength = length - SESSION_HEADER_LENGTH;
    const payload = this.#buffers.copyRange(buffer, offset + SESSION_HEADER_LENGTH, payloadLength);
    const headerCopy = this.#buffers.copyHeader(header);
    meter.onMessage(session, payloadLength);
    callbacks.applyMessage(service, session, payload, headerCopy);
  }

  #advanceToEntry({ position }: Header, entry: { readonly timestamp: number; readonly timestampExact: bigint }): void {
    const { state } = this.#dependencies;
    state.logPosition = position;
    state.time = entry.timestamp;
    // Allocates a bigint only if the timestamp exceeds 2^53, as with the nanosecond clock.
    state.timeExact = Number.isSafeInteger(state.time) ? undefined : entry.timestampExact;
  }

  #onSessionOpen(event: SessionOpenEventFlyweight, header: Header): void {
    const { service, callbacks, sessions, state, config } = this.#dependencies;
    const { clusterSessionId, timestamp, responseStreamId, responseChannel, encodedPrincipal } = event;
    this.#advanceToEntry(header, event);
    const info = { clusterSessionId, responseStreamId, responseChannel, encodedPrincipal: encodedPrincipal.slice() };
    const session = sessions.add(info);
    if (state.role === 'LEADER' && config.isRespondingService) {
      sessions.connect(clusterSessionId);
    }
    if (service.onSessionOpen !== undefined) {
      this.versions.check(header.position);
    }
    callbacks.sender = session;
    callbacks.applyEntry('onSessionOpen', session.id, () => service.onSessionOpen?.(session, timestamp));
  }

  #onSessionClose(event: SessionCloseEventFlyweight, header: Header): void {
    const { service, callbacks, sessions, onError } = this.#dependencies;
    const { clusterSessionId, timestamp } = event;
    const reason = closeReasonName(event.closeReason) ?? 'SERVICE_ACTION';
    this.#advanceToEntry(header, event);
    const session = sessions.remove(clusterSessionId);
    if (session === undefined) {
      const details = withFields`clusterSessionId=${clusterSessionId} reason=${reason} logPosition=${header.position}`;
      onError(
        new AeronError(
          'SERVICE_UNKNOWN_SESSION',
          withFields`the log contains a close event for a session that is not open: ${details}`,
        ),
      );
      return;
    }
    if (service.onSessionClose !== undefined) {
      this.versions.check(header.position);
    }
    callbacks.sender = session;
    callbacks.applyEntry('onSessionClose', session.id, () => service.onSessionClose?.(session, timestamp, reason));
  }

  #onAction(event: ClusterActionRequestFlyweight, header: Header): void {
    const { action, flags, termBaseLogPosition } = event;
    this.#advanceToEntry(header, event);
    if (action === ClusterAction.SNAPSHOT) {
      this.snapshotRequest = { flags, termBaseLogPosition };
      if (flags === 0) {
        this.#dependencies.rollbackGuard.onSnapshotRequest();
      }
    }
  }

  #onNewLeadershipTerm(event: NewLeadershipTermEventFlyweight, header: Header): void {
    const { service, callbacks, state, config } = this.#dependencies;
    const { leadershipTermId, timestamp, appVersion } = event;
    if (!acceptsAppVersion(config, appVersion)) {
      throw new AeronError(
        'CLUSTER_APP_VERSION',
        withFields`the leader has ${incompatibleVersionText(config, appVersion)}`,
      );
    }
    this.#advanceToEntry(header, event);
    const timeUnit = timeUnitName(event.timeUnit) ?? 'MILLIS';
    state.leadershipTermId = leadershipTermId;
    state.timeUnit = timeUnit;
    const { termBaseLogPosition, leaderMemberId, logSessionId } = event;
    this.versions.logVersion = appVersion;
    this.#dependencies.rollbackGuard.onNewLeader(appVersion);
    callbacks.applyEntry('onNewLeadershipTerm', leadershipTermId, () =>
      service.onNewLeadershipTerm?.({
        leadershipTermId,
        logPosition: header.position,
        timestamp,
        termBaseLogPosition,
        leaderMemberId,
        logSessionId,
        timeUnit,
        appVersion,
      }),
    );
  }
}

/** Maximum duration of one log poll, so that the driver does not time out a slow service's Aeron client. */
export const MAX_POLL_NS = 10_000_000;
/** Maximum time for which responses are batched. It is checked after each entry. */
const MAX_BATCH_NS = 500_000;

/** Reads an image of the log entry by entry, never beyond what the cluster has committed. */
export class LogReader {
  /** The time that the last poll spent applying entries. */
  durationNs = 0;
  /** Shared by all images, because a new image starts at the commit position, which may be in a fragmented entry. */
  readonly #assembler: ImageControlledFragmentAssembler;
  readonly #fragmentLimit: number;
  readonly #clock: Clock;
  readonly #meter: CostMeter;
  readonly #sessions: ClientSessions;
  #pollDeadlineNs = 0;
  #batchEndNs = 0;
  #failure: { readonly error: unknown } | undefined;

  constructor(
    entries: LogEntries,
    { link, meter, callbacks, sessions, store, ioObserver, clock }: SharedDependencies & { readonly store: FileStore },
    fragmentLimit: number,
  ) {
    this.#meter = meter;
    this.#sessions = sessions;
    this.#clock = clock;
    this.#fragmentLimit = fragmentLimit;
    this.#assembler = new ImageControlledFragmentAssembler((buffer, offset, length, header) => {
      try {
        entries.handle(buffer, offset, length, header);
      } catch (error) {
        // Rethrown by `poll`, because an error thrown here would go to the Aeron client's error handler.
        this.#failure = { error };
        return ControlledAction.BREAK;
      }
      const nowNs = clock.nanoTime();
      meter.nextWorkUnit(nowNs, callbacks.isWithinEntry);
      if (nowNs >= this.#batchEndNs) {
        this.#batchEndNs = nowNs + MAX_BATCH_NS;
        sessions.flushReplyBatch();
        if (ioObserver.entryListener !== undefined) {
          sessions.poll(nowNs); // sends the responses that were deferred until their entries ended
        }
      }
      // Requests of the service must reach the consensus module before the next entry is handled.
      const canContinue =
        link.isFlushed && !entries.hasUnfinishedEntry && store.failure === undefined && nowNs < this.#pollDeadlineNs;
      return canContinue ? ControlledAction.CONTINUE : ControlledAction.BREAK;
    });
  }

  /**
   * Applies a batch of entries, up to `limitPosition`.
   *
   * @returns the number of fragments read.
   * @throws AgentTerminationError if an entry fails, because no later entry may be applied then.
   */
  poll(image: Image, limitPosition: number): number {
    const startNs = this.#clock.nanoTime();
    this.#meter.startNs = startNs;
    this.#pollDeadlineNs = startNs + MAX_POLL_NS;
    this.#batchEndNs = startNs + MAX_BATCH_NS;
    const fragments = image.pollBatched(this.#assembler.onFragment, this.#fragmentLimit, limitPosition);
    this.#sessions.flushReplyBatch();
    this.durationNs = this.#meter.startNs - startNs;
    if (this.#failure !== undefined) {
      const { error: cause } = this.#failure;
      throw isAeronError(cause, 'TERMINATED') ? cause : new AgentTerminationError(toError(cause).message, { cause });
    }
    return fragments;
  }
}

// `VersionMonitor` rejects or warns about entries from another app version, as their results could differ.

const READINESS_SUBJECT = 'version';
const UPGRADE_ADVICE =
  'roll back to the version that wrote the log, stop the cluster with "cluster-tool CLUSTER_DIR shutdown" on the leader, which takes a snapshot, and upgrade all members';
/**
 * How long a member is not ready after it first applies entries of another version. This pauses a rolling restart until
 * the members have compared their results.
 */
const COMPARISON_WAIT_NS = 2e9;

class VersionMonitor {
  /** The app version of the current term's leader, or of the snapshot that was loaded. */
  logVersion: number;
  readonly #rule: AppVersionRule;
  readonly #logger: ComponentLogger;
  readonly #onError: ErrorHandler;
  readonly #ioObserver: ServiceIoObserver;
  #hasNewVersionMismatch = false;
  #readyAtNs = Number.POSITIVE_INFINITY;
  #reportedVersion: number | undefined;

  constructor({ config: rule, logger, onError, ioObserver }: LogEntriesDependencies) {
    this.#ioObserver = ioObserver;
    this.#logger = logger;
    this.logVersion = rule.appVersion;
    this.#rule = rule;
    this.#onError = onError;
  }

  poll(nowNs: number, readiness: Readiness): void {
    if (this.#hasNewVersionMismatch) {
      this.#hasNewVersionMismatch = false;
      this.#readyAtNs = nowNs + COMPARISON_WAIT_NS;
      const text =
        'it has applied entries of another service version, and is waiting for the members to compare their results';
      readiness.report(READINESS_SUBJECT, 'SERVICE_VERSION_MISMATCH', text, true);
    } else if (nowNs >= this.#readyAtNs) {
      this.#readyAtNs = Number.POSITIVE_INFINITY;
      readiness.clear(READINESS_SUBJECT);
    }
  }

  /**
   * Checks the version of the log. Call it before an entry reaches the service.
   * @throws AgentTerminationError if versions are strict, and the entry was logged under another minor version.
   */
  check(logPosition: number): void {
    if (this.logVersion !== this.#rule.appVersion && this.logVersion !== this.#reportedVersion) {
      this.#onOtherVersion(logPosition);
    }
  }

  #onOtherVersion(logPosition: number): void {
    const { appVersion } = this.#rule;
    const details = withFields`appVersion=${formatVersion(appVersion)} logVersion=${formatVersion(this.logVersion)} logPosition=${logPosition}`;
    if (canResultsDiffer(this.#rule, this.logVersion)) {
      throw new AgentTerminationError(
        joinMessages([
          withFields`the service rejects entries from a different minor version, because the results of already acknowledged calls could change: ${details}.`,
          `To upgrade, ${UPGRADE_ADVICE}. If the other members are already upgraded and running, empty this member's directories instead, so that it copies their data`,
        ]),
      );
    }
    this.#reportedVersion = this.logVersion;
    this.#ioObserver.results.hasAppliedOtherVersion = true;
    this.#hasNewVersionMismatch = true;
    if (isSameMinor(appVersion, this.logVersion)) {
      // This is normal in a rolling upgrade. The divergence check still reports any difference in results.
      this.#logger.log(
        'PATCH_VERSION_MISMATCH',
        withFields`applying log entries from a different patch version: ${details}`,
      );
      return;
    }
    const text = withFields`the service is applying entries from a different version: ${details}. If the service's logic changed between the versions, the results of already acknowledged calls will change. In that case, ${UPGRADE_ADVICE}`;
    this.#onError(new AeronError('SERVICE_VERSION_MISMATCH', text));
  }
}
