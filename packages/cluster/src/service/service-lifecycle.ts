// SPDX-License-Identifier: Apache-2.0
/**
 * The lifecycle of a service, as one task:
 *
 * ```text
 *   load the snapshot → acknowledge → ┌→ join the log → read it up to the end or the next request ─┐
 *                                     └────────────────────────────────────────────────────────────┘
 * ```
 *
 * The consensus module requests another log whenever the leader changes. If the service has not applied everything
 * then, it reads the rest from the archive of this member before it continues with the new log.
 *
 * @source aeron-cluster/ClusteredServiceAgent
 */

import { findActiveRecording, losslessChannel, openReplay } from '@aeron/archive/internal';
import type { ArchiveSession } from '@aeron/archive/low-level';
import type { Image } from '@aeron/client';
import { addSubscription, CounterWatch } from '@aeron/client/internal';
import { ChannelUriStringBuilder } from '@aeron/client/low-level';
import { computeMaxMessageLength } from '@aeron/codecs/internal';
import { AcceptAdmissionFlyweight, AcceptQueriesFlyweight } from '@aeron/codecs/internal-cluster';
import { AgentTerminationError } from '@aeron/core';
import {
  AeronError,
  awaitPromise,
  type GuardedCounter,
  isAeronError,
  isPromiseLike,
  requireSyncResult,
  type Task,
  toError,
  until,
  withFields,
} from '@aeron/core/internal';
import { MODULE_STATES } from '../consensus/states.ts';
import { restartOnCorruption, withArchive } from '../recordings/archive-calls.ts';
import { CLUSTER_ROLES, type ClusterRole } from '../state/service-log-state.ts';
import type { RecoveryInfo } from '../status/cluster-counter-details.ts';
import { findClusterCounter, readRecoveryInfo } from '../status/cluster-counter-details.ts';
import type { SnapshotMessages } from './clustered-service.ts';
import { loadSnapshot } from './load-snapshot.ts';
import type { JoinRequest } from './module-requests.ts';
import type { ServiceDependencies } from './service-dependencies.ts';
import { ServiceSnapshots } from './service-snapshots.ts';

const STANDBY_SNAPSHOT_FLAG = 1;
const RETRY_DELAY_NS = 250_000_000;
/** If the image of the log has not arrived after this time, the subscription is added again. */
const IMAGE_TIMEOUT_NS = 10e9;

/** The log that the service is currently reading. */
interface JoinedLog {
  readonly request: JoinRequest;
  readonly image: Image;
}

export class ServiceLifecycle {
  /** The work done since the agent last reset this field, which it does in each duty cycle. */
  workCount = 0;
  /** The commit position counter. It is undefined until this member's consensus module runs. */
  commitPosition: GuardedCounter | undefined;
  /** Whether the last poll left committed entries unread. While that is so, the service keeps polling. */
  isBehind = false;
  /** Whether `onStart` has succeeded. */
  hasStarted = false;
  readonly snapshots: ServiceSnapshots;
  readonly #dependencies: ServiceDependencies;
  #commitWatch: CounterWatch | undefined;
  /** The application version that wrote the snapshot being loaded. Cleared when `onStart` succeeds. */
  #loadingSnapshotVersion: string | undefined;
  #isStandby = false;
  #hasTerminated = false;

  constructor(dependencies: ServiceDependencies) {
    this.#dependencies = dependencies;
    this.snapshots = new ServiceSnapshots(dependencies);
  }

  /** Runs the whole lifecycle of the service. @throws AgentTerminationError when the service terminates. */
  *run(): Task<never> {
    const { aeron, config, requests } = this.#dependencies;
    const { countersReader: counters } = aeron;
    // Wait for the recovery counter first, because a stopped consensus module may have left a commit position counter.
    const recovery = yield* until('AWAIT_CONSENSUS_MODULE', () => readRecoveryInfo(counters, config.clusterId));
    this.commitPosition = yield* until('AWAIT_CONSENSUS_MODULE', () =>
      findClusterCounter(counters, 'COMMIT_POSITION', config.clusterId),
    );
    this.#commitWatch = new CounterWatch(aeron, aeron.waitSchedule.anyEventSource.agentJob);
    this.#commitWatch.follow(this.commitPosition.counterId);
    requests.attach();
    yield* this.#recover(recovery);
    this.hasStarted = true;
    for (;;) {
      if (requests.join === undefined) {
        yield* this.#catchUpToSnapshot();
        yield* this.#serveRequests();
        yield 'AWAIT_LOG';
      } else {
        const log = yield* this.#join(requests.join);
        if (log !== undefined) {
          yield* this.#readLog(log);
        }
      }
    }
  }

  /** Loads the snapshot that the consensus module chose, and acknowledges success or failure. */
  *#recover({ logPosition, timestamp, leadershipTermId, snapshotRecordingIds }: RecoveryInfo): Task<void> {
    const { aeron, config, state, link, archiveConfig, rollbackGuard } = this.#dependencies;
    Object.assign(state, { logPosition, time: timestamp, leadershipTermId });
    let failure: Error | undefined;
    try {
      const recordingId = snapshotRecordingIds[config.serviceId];
      if (recordingId === undefined) {
        yield* this.#dependencies.files.load([]);
        yield* this.#callOnStart(undefined);
      } else {
        yield* withArchive(aeron, archiveConfig, (archive) =>
          restartOnCorruption(archive, this.#startFromSnapshot(archive, recordingId)),
        );
      }
      rollbackGuard.start();
    } catch (error) {
      failure = toError(error);
    }
    if (this.#dependencies.ioObserver.termination !== undefined) {
      // Throw without reporting the failed start to the consensus module, which would then stop permanently.
      throw this.#dependencies.ioObserver.termination;
    }
    link.postPosition(logPosition);
    const { service } = this.#dependencies;
    const querySupport = {
      servesClients: service.onQuery !== undefined,
      servesReaders: service.onStandbyQuery !== undefined,
    };
    if (querySupport.servesClients || querySupport.servesReaders) {
      link.post(new AcceptQueriesFlyweight(), { serviceId: config.serviceId, ...querySupport });
    }
    const admissionCapabilities = {
      validates: service.onValidate !== undefined,
      hasTypedCalls: service.hasTypedCalls === true,
    };
    link.post(new AcceptAdmissionFlyweight(), { serviceId: config.serviceId, ...admissionCapabilities });
    link.acknowledge(logPosition, timestamp, failure === undefined ? aeron.clientId : -1);
    if (failure !== undefined) {
      yield* until('FLUSH', () => link.isFlushed || undefined);
      // Add no advice if the service terminated the node on purpose, because its error already has advice.
      const advice =
        this.#loadingSnapshotVersion === undefined || isAeronError(failure.cause, 'TERMINATED')
          ? ''
          : `. The snapshot is from version ${this.#loadingSnapshotVersion}. If the code changed, roll back the last deployment`;
      throw new AgentTerminationError(`the service cannot start: ${failure.message}${advice}`, { cause: failure });
    }
  }

  *#startFromSnapshot(archive: ArchiveSession, recordingId: number): Task<void> {
    const { state, sessions, config, rollbackGuard } = this.#dependencies;
    const snapshot = yield* loadSnapshot(archive, { ...config, recordingId }, this.#dependencies.logger);
    try {
      rollbackGuard.onSnapshotLoad(snapshot.appVersion, snapshot.leaderVersion, snapshot.pendingRises);
      for (const session of snapshot.sessions) {
        sessions.add(session);
      }
      state.timeUnit = snapshot.timeUnit;
      this.#dependencies.entries.versions.logVersion = snapshot.appVersion;
      yield* this.#dependencies.files.load(snapshot.files);
      this.#loadingSnapshotVersion = snapshot.messages.version;
      yield* this.#callOnStart(snapshot.messages);
      this.#loadingSnapshotVersion = undefined;
      snapshot.checkFullyRead();
    } finally {
      snapshot.close();
    }
  }

  *#callOnStart(snapshot: SnapshotMessages | undefined): Task<void> {
    const { service, callbacks, cluster, ioObserver } = this.#dependencies;
    ioObserver.onStart();
    const started = callbacks.run('onStart', () => {
      const result = service.onStart?.(cluster, snapshot);
      return isPromiseLike(result) ? Promise.resolve(result) : requireSyncResult('onStart', result);
    });
    if (started instanceof Promise) {
      try {
        yield* awaitPromise('START_SERVICE', started);
      } catch (error) {
        throw callbacks.failure('onStart', error);
      }
    }
  }

  /** Joins the requested log. @returns undefined if that fails, or if a newer join request has arrived. */
  *#join(request: JoinRequest): Task<JoinedLog | undefined> {
    const { aeron, clock, config, requests, onError } = this.#dependencies;
    const isSuperseded = (): boolean => requests.join !== request;
    const channel = new ChannelUriStringBuilder(request.logChannel).alias(`log-sc-${config.serviceId}`).build();
    const pending = addSubscription(aeron, losslessChannel(channel), request.logStreamId);
    let log: JoinedLog | undefined;
    try {
      const deadlineNs = clock.nanoTime() + IMAGE_TIMEOUT_NS;
      const image = yield* until('AWAIT_LOG_IMAGE', () => {
        if (clock.nanoTime() >= deadlineNs) {
          const details = withFields`logSessionId=${request.logSessionId} timeoutNs=${IMAGE_TIMEOUT_NS}`;
          throw new AeronError(
            'TIMEOUT',
            withFields`timed out waiting for the log image (the stream that delivers the log to the service): ${details}`,
          );
        }
        const found = pending.poll(clock.nanoTime())?.imageBySessionId(request.logSessionId);
        return found ?? (isSuperseded() ? 'OLD' : undefined);
      });
      if (image !== 'OLD') {
        yield* this.#applyEntriesBefore(request, image);
      }
      if (image !== 'OLD' && !isSuperseded()) {
        log = { request, image };
        this.#onJoined(log);
      }
      return log;
    } catch (error) {
      if (isAeronError(error, 'TERMINATED')) {
        throw error;
      }
      const details = withFields`logChannel=${channel} logStreamId=${request.logStreamId} logSessionId=${request.logSessionId}`;
      onError(
        new AeronError('CLUSTER', withFields`failed to join the log, retrying: ${toError(error).message}: ${details}`),
      );
      const retryAtNs = clock.nanoTime() + RETRY_DELAY_NS;
      yield* until('PAUSE', () => isSuperseded() || clock.nanoTime() >= retryAtNs || undefined);
      return undefined;
    } finally {
      if (log === undefined) {
        pending.cancel();
      }
    }
  }

  /** Applies the entries between the service's position and the start of the log image, by replaying them. */
  *#applyEntriesBefore({ logPosition }: JoinRequest, { joinPosition }: Image): Task<void> {
    const { state, aeron, archiveConfig } = this.#dependencies;
    const details = withFields`logPosition=${logPosition} joinPosition=${joinPosition} servicePosition=${state.logPosition}`;
    if (joinPosition > logPosition) {
      // An election closed the module's subscription, so the log moved past `logPosition`. A new join request will
      // follow.
      throw new AeronError('CLUSTER', withFields`the consensus module is no longer using this log: ${details}`);
    }
    if (joinPosition < logPosition || joinPosition < state.logPosition) {
      throw new AgentTerminationError(
        withFields`the service cannot join the log, because the log does not continue at the service's position: ${details}`,
      );
    }
    if (state.logPosition < joinPosition) {
      yield* withArchive(aeron, archiveConfig, (archive) => this.#catchUp(archive, joinPosition));
    }
  }

  /** A module that has reached a snapshot requests no log until it has that, even if the last image was lost. */
  *#catchUpToSnapshot(): Task<void> {
    const { aeron, archiveConfig, clock, config, onError, requests, state } = this.#dependencies;
    const position = this.commitPosition?.get() ?? 0;
    if (state.logPosition >= position || requests.logRecordingId === -1) {
      return;
    }
    const moduleState = findClusterCounter(aeron.countersReader, 'CONSENSUS_MODULE_STATE', config.clusterId);
    if (moduleState?.get() !== MODULE_STATES.SNAPSHOT) {
      return;
    }
    try {
      yield* withArchive(aeron, archiveConfig, (archive) => this.#catchUp(archive, position));
    } catch (error) {
      if (isAeronError(error, 'TERMINATED')) {
        throw error;
      }
      onError(toError(error));
      const retryAtNs = clock.nanoTime() + RETRY_DELAY_NS;
      yield* until('PAUSE', () => clock.nanoTime() >= retryAtNs || undefined);
    }
  }

  *#catchUp(archive: ArchiveSession, toPosition: number): Task<void> {
    const { state, config, requests } = this.#dependencies;
    const details = withFields`servicePosition=${state.logPosition} logPosition=${toPosition}`;
    if (requests.logRecordingId === -1) {
      throw new AgentTerminationError(
        withFields`the service is behind the log and cannot catch up, because the log's recording id is unknown: ${details}`,
      );
    }
    const position = state.logPosition;
    const replay = yield* openReplay(archive, {
      recordingId: requests.logRecordingId,
      replayChannel: config.replayChannel,
      replayStreamId: config.replayStreamId,
      params: { position, length: toPosition - position },
    });
    try {
      while (replay.image.position < toPosition) {
        const fragments = yield* this.#applyBatch(replay.image, toPosition);
        if (fragments === 0 && replay.image.isClosed) {
          throw new AeronError('CLUSTER', withFields`the archive stopped the log replay: ${details}`);
        }
        yield 'CATCH_UP';
      }
      state.logPosition = toPosition;
    } finally {
      replay.close();
    }
  }

  #onJoined({ request, image }: JoinedLog): void {
    const { aeron, config, state, link, requests, sessions, onMember } = this.#dependencies;
    const { countersReader: counters } = aeron;
    requests.join = undefined;
    link.maxLogMessageLength = computeMaxMessageLength(image.termBufferLength);
    link.acknowledge(request.logPosition, state.time);
    const recording = findActiveRecording(counters, (key) => key.sessionId === request.logSessionId);
    requests.logRecordingId = recording?.recordingId ?? requests.logRecordingId;
    this.#isStandby = request.isStandby;
    state.memberId = request.memberId;
    onMember(request.memberId);
    const role = CLUSTER_ROLES[request.role] ?? 'FOLLOWER';
    if (role !== 'LEADER') {
      sessions.disconnectAll();
    } else {
      sessions.retryCloseRequests();
      if (config.isRespondingService && !request.isStartup) {
        sessions.connectAll();
      }
    }
    this.#enterRole(role);
  }

  /** Reads the current log until it ends, or up to the position at which the next log to join begins. */
  *#readLog({ request, image }: JoinedLog): Task<void> {
    const { requests, state, sessions } = this.#dependencies;
    // Disables wake-ups on new data, because the service can apply an entry only after it is committed.
    image.dataWatch.close();
    try {
      for (;;) {
        const endPosition = requests.join?.logPosition ?? request.maxLogPosition;
        const fragments = yield* this.#applyBatch(image, endPosition);
        yield* this.#serveRequests();
        if (fragments === 0 && this.#hasImageEnded(image, endPosition)) {
          break;
        }
        yield 'READ_LOG';
      }
      // the image's position also covers trailing padding
      state.logPosition = Math.max(state.logPosition, image.position);
    } finally {
      image.subscription.close();
    }
    sessions.disconnectAll();
    this.#enterRole('FOLLOWER');
  }

  #hasImageEnded(image: Image, endPosition: number): boolean {
    const { position } = image;
    if (position >= endPosition || image.isClosed || image.isEndOfStream) {
      return true;
    }
    // Stop waiting for committed entries that a failed leader never sent. They can be replayed from the local archive.
    const isBehind = position < (this.commitPosition?.get() ?? 0);
    return (
      this.#dependencies.requests.join !== undefined && isBehind && this.#dependencies.link.isFlushed && image.lag === 0
    );
  }

  /** Applies a batch of committed entries. @returns the number of fragments read. */
  *#applyBatch(image: Image, endPosition: number): Task<number> {
    const { reader, entries, files, link, callbacks, clock, meter, replayCost } = this.#dependencies;
    if (!link.isFlushed || (files.store.failure !== undefined && files.store.isFull)) {
      return 1; // non-zero, so that the caller does not conclude that the log has ended
    }
    const limitPosition = Math.min(this.commitPosition?.get() ?? 0, endPosition);
    const fragments = reader.poll(image, limitPosition);
    this.isBehind = image.position < limitPosition;
    this.workCount += fragments;
    if (fragments > 0) {
      replayCost.onApplied(reader.durationNs);
    }
    while (callbacks.isWithinEntry) {
      this.workCount++;
      yield 'CONTINUE_ENTRY';
      meter.startNs = clock.nanoTime();
      callbacks.step();
      const nowNs = clock.nanoTime();
      replayCost.onApplied(nowNs - meter.startNs);
      meter.nextWorkUnit(nowNs, callbacks.isWithinEntry);
    }
    if (entries.snapshotRequest !== undefined) {
      const { flags, termBaseLogPosition } = entries.snapshotRequest;
      entries.snapshotRequest = undefined;
      if (flags === 0 || (this.#isStandby && (flags & STANDBY_SNAPSHOT_FLAG) !== 0)) {
        yield* this.snapshots.take(termBaseLogPosition);
      }
    }
    return fragments;
  }

  /** Executes the consensus module's requests once the service has reached their log positions. */
  *#serveRequests(): Task<void> {
    const { requests, state, link } = this.#dependencies;
    const { termination, ackPosition, reportPosition } = requests;
    if (reportPosition !== undefined && state.logPosition >= reportPosition) {
      requests.reportPosition = undefined;
      link.postPosition(state.logPosition);
    }
    if (ackPosition !== undefined && state.logPosition >= ackPosition) {
      requests.ackPosition = undefined;
      link.acknowledge(state.logPosition, state.time);
    }
    if (termination !== undefined && state.logPosition >= termination.logPosition) {
      this.terminate();
      if (termination.ackRequired) {
        link.acknowledge(state.logPosition, state.time);
      }
      yield* until('FLUSH', () => link.isFlushed || undefined);
      const isExpected = state.logPosition === termination.logPosition;
      const details = withFields`logPosition=${state.logPosition} terminationPosition=${termination.logPosition}`;
      throw new AgentTerminationError(withFields`the cluster terminated this member: ${details}`, { isExpected });
    }
  }

  close(): void {
    this.#commitWatch?.close();
    this.snapshots.close();
  }

  /** Calls the service's `onTerminate`, at most once. */
  terminate(): void {
    const { service, callbacks, cluster, onError, ioObserver } = this.#dependencies;
    if (!this.#hasTerminated) {
      this.#hasTerminated = true;
      try {
        callbacks.attempt('onTerminate', () => service.onTerminate?.(cluster));
      } catch (error) {
        if (error !== ioObserver.termination) {
          onError(toError(error));
        }
      }
    }
  }

  #enterRole(role: ClusterRole): void {
    const { state, service, callbacks } = this.#dependencies;
    if (state.role !== role) {
      state.role = role;
      callbacks.attempt('onRoleChange', () => service.onRoleChange?.(role));
    }
  }
}
