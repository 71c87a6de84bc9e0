// SPDX-License-Identifier: Apache-2.0
/** While a member runs: scrubs the cluster directory, and acts on damage that the archive has found. See ADR 106. */

import { listDamage, type RecordingDamage } from '@aeron/archive/internal';
import { AeronError, isAeronError, type Task, until } from '@aeron/core/internal';
import type { ConsensusView } from '../../consensus/consensus-rules.ts';
import { canLeaveForRepair } from '../../consensus/plan-rejoin.ts';
import { describeRecording, durablePosition } from '../../recordings/archive-calls.ts';
import { restartRequest } from '../../restart-request.ts';
import { ControlToggle } from '../control-toggle.ts';
import type { LogDependencies } from '../log/log-dependencies.ts';
import type { DiskSurvey } from '../operating/disk-survey.ts';
import { TaskQueue } from '../operating/task-queue.ts';
import { damageText, invalidateBase, recoveryBases } from './recovery-base.ts';
import { canRepair, REPAIR_TOPIC, requestRepair } from './request-repair.ts';
import { purgeRetired } from './retired-recordings.ts';

const ASK_INTERVAL_NS = 1_000_000_000;
const SCRUB_INTERVAL_NS = 10_000_000_000;

export class DamageWatch {
  readonly survey: DiskSurvey;
  readonly #dependencies: LogDependencies;
  readonly #view: ConsensusView;
  readonly #tasks = new TaskQueue();
  #askAtNs = 0;
  #scrubAtNs = 0;
  /** End of the log when the member had caught up. */
  #joinedPosition = 0;
  #lastReason = '';

  constructor(dependencies: LogDependencies, view: ConsensusView, survey: DiskSurvey) {
    this.#dependencies = dependencies;
    this.#view = view;
    this.survey = survey;
  }

  /** Call it every few milliseconds. @throws a `restartRequest`. */
  poll(nowNs: number): void {
    if (this.#tasks.isEmpty && nowNs >= this.#askAtNs) {
      this.#askAtNs = nowNs + ASK_INTERVAL_NS;
      this.#tasks.add(this.#check(nowNs), {
        resolve: () => undefined,
        reject: (error) =>
          isAeronError(error, 'CLOSED') || isAeronError(error, 'TERMINATED') || this.#dependencies.onError(error),
      });
    }
    this.#tasks.poll();
  }

  onElectionCompleted(): void {
    this.#dependencies.memberFiles.change({ isRejoining: false });
    this.#dependencies.readiness.clear(REPAIR_TOPIC);
    this.#joinedPosition = this.#dependencies.recording.position;
    this.#scrubAtNs = 0;
  }

  close(): void {
    this.#tasks.close();
  }

  *#check(nowNs: number): Task<void> {
    const damages = yield* listDamage(this.#dependencies.archive);
    if (damages.length > 0) {
      yield* this.#onDamage(damages);
    }
    const { memberFiles } = this.#dependencies;
    const isScrubDue = nowNs >= this.#scrubAtNs;
    if (isScrubDue) {
      this.#scrubAtNs = nowNs + SCRUB_INTERVAL_NS;
      memberFiles.scrub();
    }
    if (isScrubDue || memberFiles.state.retiredRecordingIds.length > 0) {
      yield* this.#checkDurable();
    }
  }

  *#checkDurable(): Task<void> {
    const { archive, memberFiles, recording } = this.#dependencies;
    const { commitPosition, electionState } = this.#view;
    if (electionState !== 'CLOSED') {
      return;
    }
    const position = yield* durablePosition(archive, recording.recordingId);
    memberFiles.noteDurable(Math.min(commitPosition, position ?? 0));
    if (
      memberFiles.state.retiredRecordingIds.length > 0 &&
      (position === undefined || position >= this.#joinedPosition)
    ) {
      yield* purgeRetired(this.#dependencies, archive);
    }
  }

  *#onDamage(damages: readonly RecordingDamage[]): Task<void> {
    const dependencies = this.#dependencies;
    const { archive, recording } = dependencies;
    const startPosition = (yield* describeRecording(archive, recording.recordingId))?.startPosition ?? 0;
    const bases = () => recoveryBases(dependencies, { startPosition, stopPosition: recording.position });
    for (const base of bases()) {
      const damage = damages.find(({ recordingId }) => base.recordingIds.includes(recordingId));
      if (damage !== undefined) {
        invalidateBase(dependencies, base, damageText('a snapshot', damage));
      }
    }
    const [base] = bases();
    const damage = damages.find(({ recordingId }) => recordingId === recording.recordingId);
    if (base === undefined) {
      yield* this.#repair('no intact set of snapshots is left', true);
    } else if (damage !== undefined) {
      yield* this.#repair(damageText('the log', damage), damage.intactPosition >= base.logPosition);
    }
  }

  /** @param isNeeded whether the next start needs the damaged data. Otherwise only other members may ask for it. */
  *#repair(reason: string, isNeeded: boolean): Task<void> {
    const { config, counters, onError, readiness } = this.#dependencies;
    const isNew = reason !== this.#lastReason;
    this.#lastReason = reason;
    if (isNew) {
      onError(new AeronError('CLUSTER', reason));
    }
    if (!isNeeded) {
      if (isNew) {
        yield* this.#transferLeadership();
      }
      if (canRepair(config) && canLeaveForRepair(config.members.length, yield* this.survey.ask())) {
        throw requestRepair(this.#dependencies, reason);
      }
    } else if (config.members.length === 1 && this.#view.electionState === 'CLOSED') {
      // The services have the only intact copy of the state.
      new ControlToggle(counters.controlToggle).tryRequest('SNAPSHOT');
    } else {
      readiness.report(REPAIR_TOPIC, reason);
      yield* this.#transferLeadership();
      throw restartRequest(reason); // the start finds the damage again
    }
  }

  /** A leadership transfer saves the others from waiting for a timeout. */
  *#transferLeadership(): Task<void> {
    const { config, platform, streams, submit } = this.#dependencies;
    const { leadershipTermId, role } = this.#view;
    if (role === 'LEADER' && config.members.length > 1) {
      const deadlineNs = platform.clock.nanoTime() + config.electionTimeoutNs;
      submit({ type: 'transferLeadership', transfereeId: -1, logPosition: streams.publication?.position ?? 0 });
      yield* until(
        'TRANSFER_LEADERSHIP',
        () => this.#view.leadershipTermId > leadershipTermId || platform.clock.nanoTime() >= deadlineNs || undefined,
      );
    }
  }
}
