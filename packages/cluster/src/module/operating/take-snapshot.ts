// SPDX-License-Identifier: Apache-2.0
/** Decides when a member takes a set of snapshots, and writes, verifies and registers the set. */

import { AeronError, assert, NS_PER_MS, type Task, until, withFields } from '@aeron/core/internal';
import { declaredVersions } from '../../config/snapshot-versions.ts';
import type { ConsensusView } from '../../consensus/consensus-rules.ts';
import type { TakeSnapshot } from '../../consensus/effects.ts';
import { CONSENSUS_MODULE_ID, type RecordingLogEntry } from '../../files/recording-log-entry.ts';
import { cloneMessage } from '../../protocol/clone-message.ts';
import { makeDurable, makeSnapshotDurable, purgeRecording } from '../../recordings/archive-calls.ts';
import {
  type NewSnapshot,
  ownerAt,
  verifySnapshot,
  WRITTEN_IN_BACKGROUND,
  writeSnapshot,
} from '../../recordings/snapshot-format.ts';
import { UNITS_PER_MS } from '../../state/cluster-clock.ts';
import type { ReplicatedState } from '../../state/replicated-state.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';
import type { ServiceAcks } from '../base/service-acks.ts';
import type { LogDependencies } from '../log/log-dependencies.ts';
import { moduleSnapshotEntries } from '../log/module-snapshot.ts';
import type { ServiceMonitor } from '../log/service-monitor.ts';
import { repairServiceMessages } from '../log/service-requests.ts';
import type { DivergenceGuard } from './divergence-guard.ts';

/** The step in which the services write their snapshots. It needs no polling, because their reports wake the member. */
export const AWAIT_SERVICE_SNAPSHOT = 'AWAIT_SERVICE_SNAPSHOT';
const CHECK_INTERVAL_NS = 100_000_000;
/** Replay time triggers a snapshot only above this multiple of the snapshot time, to limit the cost of large states. */
const REPLAY_TIME_PER_SNAPSHOT_TIME = 3;

export interface SnapshotSetDependencies {
  readonly state: ReplicatedState;
  readonly divergence: DivergenceGuard;
  /** Whether the member stops after this snapshot. */
  readonly isLast: () => boolean;
}

/**
 * Copies the state of the consensus module. The log must be paused at the snapshot request until this function returns.
 *
 * @returns a task that writes the copy, and then adds it and the snapshots of the services to recording.log. The
 *   snapshots are valid only as a complete set, and only if all of them can be read back.
 */
export function captureSnapshotSet(
  dependencies: LogDependencies,
  parts: SnapshotSetDependencies,
  effect: TakeSnapshot,
): Task<void> {
  const { clusterClock, config, extension, recordingLog } = dependencies;
  const { leadershipTermId, logPosition } = effect;
  const term = recordingLog.terms.find((entry) => entry.leadershipTermId === leadershipTermId);
  assert(
    term !== undefined,
    `no matching term for snapshot in the recording log: leadershipTermId=${leadershipTermId}`,
  );
  parts.state.onCommit(logPosition);
  repairServiceMessages(dependencies, parts.state);
  const { termBaseLogPosition } = term;
  const snapshotPoint = { leadershipTermId, termBaseLogPosition, logPosition, timestamp: clusterClock.time() };
  const entries = moduleSnapshotEntries(parts.state, leadershipTermId, logPosition);
  const body = Array.from(extension?.takeSnapshot() ?? [], (message) => cloneMessage(message));
  const snapshot: NewSnapshot = {
    owner: 'module',
    channel: config.snapshotChannel,
    streamId: config.snapshotStreamId,
    leadershipTermId,
    termBaseLogPosition,
    logPosition,
    ...(extension?.snapshotVersions() ?? declaredVersions(config.appVersion, undefined)),
    timeUnit: config.timeUnit,
    entries,
    bodyLengths: {
      largestLength: body.reduce((max, { length }) => Math.max(max, length), 0),
      totalLength: body.reduce((total, { length }) => total + length, 0),
    },
    writeBody: (writer) => writer.write(body),
  };
  return storeSnapshotSet(dependencies, parts, {
    snapshotPoint,
    snapshot,
    acknowledgedIds: effect.snapshotRecordingIds,
  });
}

interface CapturedSnapshotSet {
  readonly snapshotPoint: Pick<
    RecordingLogEntry,
    'leadershipTermId' | 'termBaseLogPosition' | 'logPosition' | 'timestamp'
  >;
  /** The snapshot of the consensus module. */
  readonly snapshot: NewSnapshot;
  /** For each service, the recording id of its snapshot, or `WRITTEN_IN_BACKGROUND`. */
  readonly acknowledgedIds: readonly number[];
}

function* storeSnapshotSet(
  dependencies: LogDependencies,
  { divergence, isLast }: SnapshotSetDependencies,
  { snapshotPoint, snapshot, acknowledgedIds }: CapturedSnapshotSet,
): Task<void> {
  const { archive, config, counters, memberFiles, recordingLog, serviceAcks } = dependencies;
  const { logPosition } = snapshotPoint;
  const serviceRecordingIds = yield* awaitServiceSnapshots(serviceAcks, logPosition, acknowledgedIds);
  const moduleRecordingId = yield* writeSnapshot(archive, snapshot);
  const recordingIds = [moduleRecordingId, ...serviceRecordingIds];
  for (const [index, recordingId] of recordingIds.entries()) {
    const verifyResult = yield* verifySnapshot(archive, { ...config, recordingId, owner: ownerAt(index) }, logPosition);
    if (typeof verifyResult === 'string') {
      throw new AeronError('SNAPSHOT_FAILED', `failed to read back a snapshot recording: ${verifyResult}`);
    }
    yield* makeSnapshotDurable(archive, recordingId);
  }
  // The log is made durable first. Otherwise a power failure could leave a snapshot of log entries that no longer
  // exist.
  yield* makeDurable(archive, dependencies.recording.recordingId, logPosition);
  if (!(yield* divergence.awaitSnapshotApproval(logPosition, isLast))) {
    for (const recordingId of recordingIds) {
      yield* purgeRecording(archive, recordingId);
    }
    const problem = "the snapshot was discarded, because no majority of the members confirmed the snapshot's contents";
    throw new AeronError('SNAPSHOT_FAILED', withFields`${problem}: logPosition=${logPosition}`);
  }
  for (const [serviceId, recordingId] of [...serviceRecordingIds.entries()].reverse()) {
    recordingLog.appendSnapshot({ ...snapshotPoint, serviceId, recordingId });
  }
  // The module's entry comes last, because it marks the set as complete.
  recordingLog.appendSnapshot({ ...snapshotPoint, serviceId: CONSENSUS_MODULE_ID, recordingId: moduleRecordingId });
  yield* memberFiles.storeInBackground();
  counters.snapshotCount.increment();
}

/** Waits until all services have written their snapshots. @returns the recording ids, indexed by service id. */
function* awaitServiceSnapshots(
  acks: ServiceAcks,
  logPosition: number,
  acknowledgedIds: readonly number[],
): Task<number[]> {
  const recordingIds: number[] = [];
  for (const [serviceId, id] of acknowledgedIds.entries()) {
    const isWritten = id !== WRITTEN_IN_BACKGROUND;
    recordingIds.push(
      isWritten ? id : yield* until(AWAIT_SERVICE_SNAPSHOT, () => acks.writtenSnapshot(serviceId, logPosition)),
    );
  }
  const serviceId = recordingIds.findIndex((id) => id < 0);
  if (serviceId !== -1) {
    throw new AeronError('SNAPSHOT_FAILED', withFields`a service failed to write its snapshot: serviceId=${serviceId}`);
  }
  return recordingIds;
}

/** Makes the leader take a snapshot when the log since the last one is too long, too old, or too slow to replay. */
export class SnapshotSchedule {
  readonly #dependencies: ModuleDependencies;
  readonly #view: ConsensusView;
  readonly #trySnapshot: () => boolean;
  #nextCheckNs = Number.NEGATIVE_INFINITY;
  #storingSinceNs: number | undefined;
  /** Replay time triggers no snapshot until then. The cool-down lasts as long as storing the last snapshot took. */
  #cooldownUntilNs = Number.NEGATIVE_INFINITY;
  /** The position and time of the last attempt. A failed snapshot is retried only after another full interval. */
  #lastAttempt = { logPosition: 0, timestamp: 0 };

  /** @param trySnapshot returns false if the member is busy. */
  constructor(dependencies: ModuleDependencies, view: ConsensusView, trySnapshot: () => boolean) {
    this.#dependencies = dependencies;
    this.#view = view;
    this.#trySnapshot = trySnapshot;
  }

  poll(nowNs: number, services: ServiceMonitor, isStoring: boolean): void {
    if (isStoring) {
      this.#storingSinceNs ??= nowNs;
      this.#cooldownUntilNs = nowNs + (nowNs - this.#storingSinceNs);
    } else {
      this.#storingSinceNs = undefined;
    }
    const { clusterClock, config, recordingLog } = this.#dependencies;
    const { snapshotLogBytes, snapshotIntervalNs, snapshotReplayTimeNs } = config;
    const isDisabled = snapshotLogBytes === 0 && snapshotIntervalNs === 0 && snapshotReplayTimeNs === 0;
    if (isDisabled || nowNs < this.#nextCheckNs || !this.#view.isAppending) {
      return;
    }
    this.#nextCheckNs = nowNs + CHECK_INTERVAL_NS;
    // The last snapshot is looked up in the recording log, so that elections and restarts do not postpone the next one.
    const lastSnapshot = recordingLog.snapshots.at(-1);
    const now = { logPosition: this.#view.commitPosition, timestamp: clusterClock.time() };
    const length = now.logPosition - Math.max(lastSnapshot?.logPosition ?? 0, this.#lastAttempt.logPosition);
    const age =
      now.timestamp - Math.max((lastSnapshot ?? recordingLog.terms[0])?.timestamp ?? 0, this.#lastAttempt.timestamp);
    const isLogLarge = snapshotLogBytes > 0 && length >= snapshotLogBytes;
    const hasIntervalElapsed =
      snapshotIntervalNs > 0 && (age / UNITS_PER_MS[config.timeUnit]) * NS_PER_MS >= snapshotIntervalNs;
    const minReplayNs = REPLAY_TIME_PER_SNAPSHOT_TIME * services.totalNs('CONTAINER_SNAPSHOT_TIME');
    const isReplayTooSlow =
      snapshotReplayTimeNs > 0 &&
      nowNs > this.#cooldownUntilNs &&
      services.totalNs('CONTAINER_REPLAY_TIME') >= Math.max(snapshotReplayTimeNs, minReplayNs);
    if ((isLogLarge || ((hasIntervalElapsed || isReplayTooSlow) && length > 0)) && this.#trySnapshot()) {
      this.#lastAttempt = now;
    }
  }
}
