// SPDX-License-Identifier: Apache-2.0
/** Publishes the member's state in counters. */
import { AeronError } from '@aeron/core';
import type { ConsensusView } from '../../consensus/consensus-rules.ts';
import type { ElectionStarted, ElectionStateChanged, ModuleStateChanged } from '../../consensus/effects.ts';
import { ELECTION_STATES, MODULE_STATES, ROLES } from '../../consensus/states.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';

/** Fractions of the session limit. The leader warns at the first, and can warn again after falling below the second. */
const NEARLY_FULL = 0.9;
const RELAXED = 0.8;

export class StatusDisplay {
  readonly #dependencies: ModuleDependencies;
  readonly #view: ConsensusView;
  #snapshotStartNs = 0;
  #catchupPosition: number | undefined;
  #hasWarnedOfSessions = false;

  constructor(dependencies: ModuleDependencies, view: ConsensusView) {
    this.#dependencies = dependencies;
    this.#view = view;
    dependencies.counters.electionCount.increment(); // a member starts with an election
  }

  showStates(): void {
    const { counters } = this.#dependencies;
    counters.role.set(ROLES[this.#view.role]);
    counters.leadershipTermId.set(this.#view.leadershipTermId);
    this.#showCatchup();
  }

  showProblem(): void {
    const { problem } = this.#view;
    if (problem === undefined) {
      this.#dependencies.readiness.clear('consensus');
    } else {
      this.#dependencies.readiness.report('consensus', problem);
    }
  }

  showSessionCount(sessionCount: number): void {
    const { config, counters, onError } = this.#dependencies;
    const share = sessionCount / config.maxConcurrentSessions;
    counters.openSessions.set(sessionCount);
    this.#hasWarnedOfSessions &&= share >= RELAXED;
    if (share >= NEARLY_FULL && !this.#hasWarnedOfSessions && this.#view.isAppending) {
      this.#hasWarnedOfSessions = true;
      const facts = `sessionCount=${sessionCount} aeron.cluster.max.sessions=${config.maxConcurrentSessions}`;
      onError(new AeronError('CLUSTER', `the cluster is near its limit of sessions: ${facts}`, { category: 'WARN' }));
    }
  }

  #showCatchup(): void {
    const { catchupDistance, catchupLength } = this.#dependencies.counters;
    const { electionState, recordedPosition, leaderPosition } = this.#view;
    if (leaderPosition !== undefined) {
      catchupDistance.set(Math.max(0, leaderPosition - recordedPosition));
    }
    if (this.#catchupPosition !== undefined && recordedPosition > this.#catchupPosition) {
      catchupLength.getAndAdd(recordedPosition - this.#catchupPosition);
    }
    this.#catchupPosition = electionState.startsWith('FOLLOWER') ? recordedPosition : undefined;
  }

  onChange(effect: ElectionStarted | ElectionStateChanged | ModuleStateChanged, nowNs: number): void {
    const { config, counters, notice, onError } = this.#dependencies;
    this.showStates();
    if (effect.type === 'electionStarted') {
      counters.electionCount.increment();
      if (effect.isPlanned === true) {
        notice(`member ${config.clusterMemberId} leaves its term: ${effect.reason}`);
      } else {
        onError(new AeronError('CLUSTER_ELECTION', `election started: ${effect.reason}`, { category: 'WARN' }));
      }
      return;
    }
    if (effect.type === 'electionStateChanged') {
      counters.electionState.set(ELECTION_STATES[effect.to]);
      if (effect.to === 'CLOSED') {
        notice(`member ${config.clusterMemberId} ${effect.reason}: leadershipTermId=${this.#view.leadershipTermId}`);
      }
      return;
    }
    counters.moduleState.set(MODULE_STATES[effect.to]);
    if (effect.to === 'SNAPSHOT') {
      this.#snapshotStartNs = nowNs;
    } else if (effect.from === 'SNAPSHOT') {
      const durationNs = nowNs - this.#snapshotStartNs;
      counters.maxSnapshotDuration.proposeMax(durationNs);
      if (durationNs > config.totalSnapshotDurationThresholdNs) {
        counters.snapshotDurationThresholdExceeded.increment();
      }
    }
  }
}
