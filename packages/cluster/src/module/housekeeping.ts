// SPDX-License-Identifier: Apache-2.0
/** The work that a member does only every few milliseconds: timeouts, operator requests, and status reports. */

import { AgentTerminationError, NS_PER_MS } from '@aeron/core/internal';
import type { ConsensusView } from '../consensus/consensus-rules.ts';
import { logCommand } from './base/module-dependencies.ts';
import { type EffectActions, type EffectTargets, toTerminationError } from './effect-actions.ts';
import type { LogDependencies } from './log/log-dependencies.ts';
import type { LogMonitor } from './log/log-monitor.ts';
import { SnapshotProgress } from './log/module-snapshot.ts';
import { FileRetention } from './operating/file-retention.ts';
import type { LeaderMetrics } from './operating/leader-metrics.ts';
import type { MemberChanges } from './operating/member-changes.ts';
import type { StorageReserve } from './operating/storage-reserve.ts';
import { SnapshotSchedule } from './operating/take-snapshot.ts';
import type { ClockSynchroniser } from './peers/clock-synchroniser.ts';
import type { ConfigurationExchange } from './peers/configuration-exchange.ts';
import type { StartedMember } from './recovery/start-member.ts';
import type { BackupRequests } from './sessions/backup-requests.ts';

interface HousekeepingDependencies extends EffectTargets {
  readonly view: ConsensusView;
  readonly started: StartedMember;
  readonly clockSync: ClockSynchroniser;
  readonly changes: MemberChanges;
  readonly configurations: ConfigurationExchange;
  readonly backups: BackupRequests;
  readonly watch: LogMonitor;
  readonly reserve: StorageReserve;
  readonly metrics: LeaderMetrics;
  readonly actions: EffectActions;
}

export class Housekeeping {
  /** Whether a client has sent something since the last status report to the consensus rules. */
  hasClientContact = false;
  readonly #dependencies: LogDependencies;
  readonly #parts: HousekeepingDependencies;
  readonly #snapshotSchedule: SnapshotSchedule;
  readonly #snapshotProgress: SnapshotProgress;
  readonly #fileRetention: FileRetention;
  #nextSyncMeasurementNs = 0;

  constructor(dependencies: LogDependencies, parts: HousekeepingDependencies) {
    this.#dependencies = dependencies;
    this.#parts = parts;
    this.#fileRetention = new FileRetention(dependencies, () => parts.toggle.tryRequest('SNAPSHOT'));
    this.#snapshotProgress = new SnapshotProgress(dependencies);
    this.#snapshotSchedule = new SnapshotSchedule(dependencies, parts.view, () => parts.toggle.tryRequest('SNAPSHOT'));
  }

  poll(nowNs: number): void {
    const parts = this.#parts;
    if (this.#dependencies.archive.state !== 'CONNECTED') {
      throw new AgentTerminationError('local archive is not connected');
    }
    this.#pollMemberFiles(nowNs);
    parts.links.poll(nowNs);
    parts.clockSync.poll();
    if (parts.view.isAppending && this.#dependencies.serviceLink.capabilities.hasTypedCalls) {
      parts.clockSync.appendClockOffset(this.#dependencies.publisher);
    }
    parts.divergence.poll(nowNs);
    this.#snapshotSchedule.poll(nowNs, parts.started.serviceMonitor, parts.actions.isStoringSnapshot);
    parts.changes.poll(nowNs);
    parts.configurations.poll(nowNs);
    parts.maintenance.poll(nowNs);
    if (this.#dependencies.serviceLink.deletedFilePositions.size > 0) {
      this.#fileRetention.poll(nowNs, parts.reserve);
    }
    parts.backups.poll(nowNs);
    parts.state.onCommit(parts.view.commitPosition);
    this.#checkServicesAndLog(nowNs);
    this.#pollOperatorRequests();
    this.#pollClients(nowNs);
    this.#dependencies.extension?.slowWork(nowNs);
    this.#reportStatus(nowNs);
    parts.metrics.publish(nowNs);
  }

  /** Records an error that aborted a duty cycle. */
  onFailure(error: Error): void {
    this.#parts.status.onFailure(error, this.#dependencies.platform.clock.nanoTime());
  }

  /** Without a leader, this also measures disk latency, which the election timeouts depend on. */
  #pollMemberFiles(nowNs: number): void {
    const { config, memberFiles } = this.#dependencies;
    try {
      memberFiles.poll();
    } catch (error) {
      throw toTerminationError(error);
    }
    if (this.#parts.view.leaderMemberId < 0 && nowNs >= this.#nextSyncMeasurementNs) {
      this.#nextSyncMeasurementNs = nowNs + config.electionTimeoutNs;
      memberFiles.measureSync();
    }
  }

  #checkServicesAndLog(nowNs: number): void {
    const { started, view, watch } = this.#parts;
    if (!['TERMINATING', 'CLOSED'].includes(view.moduleState)) {
      started.serviceMonitor.check();
      started.hangDetector?.check(nowNs);
    }
    const { publication } = this.#dependencies.streams;
    // Terminate a leader whose service is stuck, unless it is the sole voter and no other member could take over.
    if (view.isAppending && publication !== undefined && view.voters.quorum > 1) {
      started.serviceProgress?.check(nowNs, publication, view.commitPosition);
    }
    const failure = watch.failure(nowNs, view);
    if (failure !== undefined) {
      this.#dependencies.submit(failure);
    }
  }

  #pollOperatorRequests(): void {
    const { actions, nodeControl, toggle, view } = this.#parts;
    if (view.moduleState === 'ACTIVE') {
      nodeControl.poll();
    }
    const action = toggle.requested;
    if (action !== undefined && toggle.takeOperatorRequest() !== undefined) {
      logCommand(this.#dependencies, action);
    }
    // Postpone a snapshot request while the previous snapshot is being stored, because a new snapshot would pause the
    // log.
    if (action !== undefined && !(action === 'SNAPSHOT' && actions.isStoringSnapshot)) {
      this.#dependencies.submit({ type: 'control', action });
    }
  }

  #pollClients(nowNs: number): void {
    const { clients, maintenance, reserve, state, view } = this.#parts;
    reserve.poll(nowNs);
    maintenance.isDiskLow = reserve.isNearReserve;
    if (reserve.isClosed) {
      state.sessions.refresh(nowNs / NS_PER_MS, false); // ingress is paused, so sessions must not time out
    }
    if (view.isAppending) {
      clients.pollSessions(nowNs);
      if (this.#parts.divergence.isStalled) {
        clients.announceDivergence(nowNs);
      }
    }
    clients.reviewCallers(nowNs);
    clients.replyPort?.poll(nowNs);
    const { readers } = clients;
    if (readers.isServing || readers.isBusy) {
      readers.poll(nowNs);
    }
  }

  #reportStatus(nowNs: number): void {
    const { actions, maintenance, reserve, state, status, view, watch } = this.#parts;
    const isLogPaused = view.moduleState === 'SNAPSHOT';
    const hasAdvanced = (isLogPaused || maintenance.isEndingTerm) && this.#snapshotProgress.hasAdvanced(nowNs);
    const hasSnapshotAdvanced = isLogPaused && hasAdvanced;
    if (hasAdvanced || actions.isFinishingSnapshot) {
      maintenance.snapshotProgressNs = nowNs;
    }
    const info = { hasClientContact: this.hasClientContact, hasSnapshotAdvanced, diskLevel: reserve.ownLevel };
    this.#dependencies.submit(watch.status(nowNs, info));
    this.hasClientContact = false;
    status.reportStates();
    status.reportPauses(nowNs, watch);
    status.reportProblem(nowNs);
    status.reportSessionCount(state.sessions.size, state.sessions.relayedCount);
    status.reportTimeouts(nowNs, state.sessions.size);
  }
}
