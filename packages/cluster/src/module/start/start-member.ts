// SPDX-License-Identifier: Apache-2.0
/** From what is on the disk to a member that can take part in elections: log, snapshots, services. */
import type { ArchiveSession } from '@aeron/archive';
import { type Task, until } from '@aeron/archive/internal';
import type { Counter } from '@aeron/client';
import { AeronError, NS_PER_MS } from '@aeron/core/internal';
import type { RecoveredState } from '../../consensus/consensus-rules.ts';
import { planRecovery, type RecoveryPlan } from '../../consensus/plan-recovery.ts';
import { recoveryCounter } from '../../status/cluster-counter-details.ts';
import { fetchStandbySnapshots } from '../backup/fetch-standby-snapshots.ts';
import { awaitServices } from '../log/join-services.ts';
import type { LogRecording } from '../log/log-recording.ts';
import type { ModuleServices } from '../module-services.ts';
import type { ReplicatedState } from '../replicated-state.ts';
import type { ServiceAcks } from '../services/service-acks.ts';
import { ServiceProgress } from '../services/service-progress.ts';
import { ServiceWatch } from '../services/service-watch.ts';
import { loadModuleSnapshot } from '../snapshots/module-snapshot.ts';
import { findLog } from './find-log.ts';

const NONE = -1;

export interface StartedMember {
  readonly archive: ArchiveSession;
  readonly recording: LogRecording;
  readonly recovered: RecoveredState;
  readonly serviceWatch: ServiceWatch;
  /** An extension has none. */
  readonly serviceProgress?: ServiceProgress;
}

/** @param connect polls the connection to the archive of this member. */
export function* startMember(
  services: ModuleServices,
  { state, serviceAcks }: { readonly state: ReplicatedState; readonly serviceAcks: ServiceAcks },
  connect: () => ArchiveSession | undefined,
): Task<StartedMember> {
  const { aeron, config, counters, nodeState, platform, recordingLog } = services;
  const archive = yield* until('CONNECT_ARCHIVE', connect);
  const { recording, startPosition } = yield* polling(archive, findLog(services, archive));
  yield* polling(archive, fetchStandbySnapshots(services, archive));
  const extent = { startPosition, stopPosition: recording.position };
  const plan = planRecovery(recordingLog.entries, extent, config.serviceCount, nodeState.candidateTermId);
  removeLostTerms(services, plan.recovered);
  const { snapshots, recovered } = plan;
  counters.commitPosition.set(recovered.commitPosition);
  if (snapshots !== undefined) {
    const target = { state, format: config, nowMs: platform.clock.nanoTime() / NS_PER_MS };
    const trailing = yield* polling(archive, loadModuleSnapshot(archive, snapshots.moduleRecordingId, config, target));
    if (services.extension !== undefined) {
      services.extension.loadedSnapshot = trailing;
    }
  }
  if (services.extension !== undefined) {
    return { archive, recording, recovered, serviceWatch: new ServiceWatch(aeron.countersReader, []) };
  }
  const counter = yield* addRecoveryCounter(services, plan);
  try {
    const { logPosition, relevantIds } = yield* polling(archive, awaitServices(serviceAcks));
    if (logPosition !== recovered.commitPosition) {
      const facts = `logPosition=${logPosition} expected=${recovered.commitPosition}`;
      throw new AeronError('AERON', `the services have loaded a state of another position: ${facts}`);
    }
    const serviceWatch = new ServiceWatch(aeron.countersReader, relevantIds);
    // A single member has no successor.
    const timeoutNs = config.members.length > 1 ? config.serviceStallTimeoutNs : 0;
    const serviceProgress = new ServiceProgress(aeron.countersReader, relevantIds, timeoutNs, services.onError);
    return { archive, recording, recovered, serviceWatch, serviceProgress };
  } finally {
    counter.close();
  }
}

/** Runs a task that waits for the archive. */
function* polling<Result>(archive: ArchiveSession, task: Task<Result>): Task<Result> {
  try {
    for (let step = task.next(); ; step = task.next()) {
      if (step.done === true) {
        return step.value;
      }
      yield step.value;
      archive.poll();
    }
  } finally {
    task.return(undefined as never);
  }
}

/** The machine has lost power before the log of these terms was on the disk. */
function removeLostTerms({ recordingLog }: ModuleServices, { terms, appendPosition }: RecoveredState): void {
  const known = terms.at(-1);
  const stored = recordingLog.terms.at(-1);
  if (known !== undefined && stored !== undefined && stored.leadershipTermId > known.leadershipTermId) {
    recordingLog.truncate(known.leadershipTermId, appendPosition);
  }
}

/** Tells the services what to load. It exists until they have done so. */
function* addRecoveryCounter(
  { aeron, config, recordingLog }: ModuleServices,
  { snapshots, recovered }: RecoveryPlan,
): Task<Counter> {
  const moduleSnapshot = recordingLog.entries.find(
    ({ type, recordingId }) => type === 'SNAPSHOT' && recordingId === snapshots?.moduleRecordingId,
  );
  const details = recoveryCounter(config.clusterId, {
    leadershipTermId: snapshots?.leadershipTermId ?? NONE,
    logPosition: recovered.commitPosition,
    timestamp: moduleSnapshot?.timestamp ?? 0,
    snapshotRecordingIds: snapshots?.serviceRecordingIds ?? [],
    serviceCount: config.serviceCount,
  });
  const id = aeron.asyncAddCounter(details.typeId, details);
  return yield* until('ADD_RECOVERY_COUNTER', () => aeron.getCounter(id));
}
