// SPDX-License-Identifier: Apache-2.0
/** When a member takes a set of snapshots, and the steps by which the set comes to count. */

import { AeronError, assert, NS_PER_MS, type Task, until } from '@aeron/core/internal';
import type { ConsensusView } from '../../consensus/consensus-rules.ts';
import type { TakeSnapshot } from '../../consensus/effects.ts';
import { CONSENSUS_MODULE_ID } from '../../files/recording-log-entry.ts';
import { makeDurable, makeSnapshotDurable, purgeRecording } from '../../recordings/archive-calls.ts';
import { ownerAt, verifySnapshot, writeSnapshot } from '../../recordings/snapshot-format.ts';
import { UNITS_PER_MS } from '../../state/cluster-clock.ts';
import type { ReplicatedState } from '../../state/replicated-state.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';
import type { ServiceAcks } from '../base/service-acks.ts';
import type { LogDependencies } from '../log/log-dependencies.ts';
import { moduleEntries } from '../log/module-snapshot.ts';
import { repairServiceMessages } from '../log/service-requests.ts';
import type { DivergenceGuard } from './divergence-guard.ts';

const CHECK_INTERVAL_NS = 100_000_000;

/**
 * Writes the snapshot of the module, and adds it and those of the services to recording.log. They count only as a set,
 * and only if all can be read.
 *
 * @param onBackground called while the set waits for services or other members. The log can go on then.
 */
export function* takeSnapshotSet(
  dependencies: LogDependencies,
  { state, divergence }: { readonly state: ReplicatedState; readonly divergence: DivergenceGuard },
  { leadershipTermId, logPosition, snapshotRecordingIds, isLast }: TakeSnapshot,
  onBackground: () => void,
): Task<void> {
  const { archive, clusterClock, config, counters, extension, recordingLog, serviceAcks } = dependencies;
  const term = recordingLog.terms.find((entry) => entry.leadershipTermId === leadershipTermId);
  assert(
    term !== undefined,
    `the recording log does not have the term of the snapshot: leadershipTermId=${leadershipTermId}`,
  );
  state.onCommit(logPosition);
  repairServiceMessages(dependencies, state);
  const { termBaseLogPosition } = term;
  const common = { leadershipTermId, termBaseLogPosition, logPosition, timestamp: clusterClock.time() };
  const isInBackground = snapshotRecordingIds.some((id) => serviceAcks.backgroundSnapshots.has(id));
  const entries = moduleEntries(state, leadershipTermId, logPosition);
  if (isInBackground) {
    onBackground();
  }
  const body = extension?.takeSnapshot() ?? [];
  const moduleRecordingId = yield* writeSnapshot(archive, {
    owner: 'module',
    channel: config.snapshotChannel,
    streamId: config.snapshotStreamId,
    leadershipTermId,
    logPosition,
    appVersion: config.appVersion,
    timeUnit: config.timeUnit,
    entries,
    *writeBody(writer) {
      for (const message of body) {
        yield* writer.write(message);
      }
    },
  });
  if (isInBackground) {
    yield* awaitWritten(serviceAcks, snapshotRecordingIds);
  }
  for (const [index, recordingId] of [moduleRecordingId, ...snapshotRecordingIds].entries()) {
    const found = yield* verifySnapshot(archive, { ...config, recordingId, owner: ownerAt(index) }, logPosition);
    if (typeof found === 'string') {
      throw new AeronError('SNAPSHOT_FAILED', `a recording can't be read back: ${found}`);
    }
    yield* makeSnapshotDurable(archive, recordingId);
  }
  // Otherwise a power cut could leave the snapshot of a log that no longer exists.
  yield* makeDurable(archive, dependencies.recording.recordingId, logPosition);
  if (!(yield* divergence.approves(logPosition, isLast, onBackground))) {
    for (const recordingId of [moduleRecordingId, ...snapshotRecordingIds]) {
      yield* purgeRecording(archive, recordingId);
    }
    const problem = 'no majority of the members has confirmed the contents of the snapshot';
    throw new AeronError('SNAPSHOT_FAILED', `${problem}: logPosition=${logPosition}`);
  }
  for (const [serviceId, recordingId] of [...snapshotRecordingIds.entries()].reverse()) {
    recordingLog.appendSnapshot({ ...common, serviceId, recordingId });
  }
  // The last one completes the set.
  recordingLog.appendSnapshot({ ...common, serviceId: CONSENSUS_MODULE_ID, recordingId: moduleRecordingId });
  recordingLog.sync();
  counters.snapshotCount.increment();
}

function* awaitWritten({ backgroundSnapshots }: ServiceAcks, recordingIds: readonly number[]): Task<void> {
  yield* until(
    'AWAIT_SERVICES',
    () => recordingIds.every((id) => backgroundSnapshots.get(id)?.hasEnded !== false) || undefined,
  );
  const serviceId = recordingIds.findIndex((id) => backgroundSnapshots.get(id)?.hasFailed);
  for (const id of recordingIds) {
    backgroundSnapshots.delete(id);
  }
  if (serviceId !== -1) {
    throw new AeronError('SNAPSHOT_FAILED', `a service has failed to write its snapshot: serviceId=${serviceId}`);
  }
}

/** Lets the leader take snapshots by the length of the log and by time. */
export class SnapshotSchedule {
  readonly #dependencies: ModuleDependencies;
  readonly #view: ConsensusView;
  readonly #trySnapshot: () => boolean;
  #checkAtNs = Number.NEGATIVE_INFINITY;
  /** A snapshot that has failed is tried again only after another full period. */
  #lastAttempt = { logPosition: 0, timestamp: 0 };

  /** @param trySnapshot returns false if the member is busy. */
  constructor(dependencies: ModuleDependencies, view: ConsensusView, trySnapshot: () => boolean) {
    this.#dependencies = dependencies;
    this.#view = view;
    this.#trySnapshot = trySnapshot;
  }

  poll(nowNs: number): void {
    const { clusterClock, config, recordingLog } = this.#dependencies;
    const { snapshotLogLength, snapshotIntervalNs } = config;
    if ((snapshotLogLength === 0 && snapshotIntervalNs === 0) || nowNs < this.#checkAtNs || !this.#view.isAppending) {
      return;
    }
    this.#checkAtNs = nowNs + CHECK_INTERVAL_NS;
    // Read from the recording log, so that elections and restarts do not postpone a snapshot.
    const last = recordingLog.snapshots.at(-1);
    const now = { logPosition: this.#view.commitPosition, timestamp: clusterClock.time() };
    const length = now.logPosition - Math.max(last?.logPosition ?? 0, this.#lastAttempt.logPosition);
    const age = now.timestamp - Math.max((last ?? recordingLog.terms[0])?.timestamp ?? 0, this.#lastAttempt.timestamp);
    const isLong = snapshotLogLength > 0 && length >= snapshotLogLength;
    const isOld = snapshotIntervalNs > 0 && (age / UNITS_PER_MS[config.timeUnit]) * NS_PER_MS >= snapshotIntervalNs;
    if ((isLong || (isOld && length > 0)) && this.#trySnapshot()) {
      this.#lastAttempt = now;
    }
  }
}
