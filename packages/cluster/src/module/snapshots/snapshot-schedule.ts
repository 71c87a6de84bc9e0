// SPDX-License-Identifier: Apache-2.0
/** Lets the leader take snapshots by the length of the log and by time. */
import { NS_PER_MS } from '@aeron/core/internal';
import type { ConsensusView } from '../../consensus/consensus-rules.ts';
import { UNITS_PER_MS } from '../../state/cluster-clock.ts';
import type { ModuleDependencies } from '../module-dependencies.ts';

const CHECK_INTERVAL_NS = 100_000_000;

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
    const last = recordingLog.entries.findLast(({ type, isValid }) => type === 'SNAPSHOT' && isValid);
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
