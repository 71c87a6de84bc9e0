// SPDX-License-Identifier: Apache-2.0
/** Starts a member from its disk: it finds the log, loads the snapshots and waits for the services. */

import { protectRecordings } from '@aeron/archive/internal';
import type { ArchiveSession } from '@aeron/archive/low-level';
import type { Counter, Subscription } from '@aeron/client';
import { NULL_VALUE } from '@aeron/codecs/internal';
import { AeronError, NS_PER_MS, polling, type Task, until } from '@aeron/core/internal';
import type { RecoveredState } from '../../consensus/member-setup.ts';
import { planRecovery, type RecoveryPlan } from '../../consensus/plan-recovery.ts';
import { PendingCopies } from '../../recordings/pending-copies.ts';
import { restartOnDamage } from '../../recordings/restart-on-damage.ts';
import type { ReplicatedState } from '../../state/replicated-state.ts';
import { recoveryCounter } from '../../status/cluster-counter-details.ts';
import { fetchStandbySnapshots } from '../backup/fetch-standby-snapshots.ts';
import { awaitServices } from '../log/join-services.ts';
import type { LogRecording } from '../log/log-recording.ts';
import { MemberLinks } from '../members/member-links.ts';
import type { ModuleDependencies } from '../module-dependencies.ts';
import type { ServiceAcks } from '../services/service-acks.ts';
import type { ServiceLink } from '../services/service-link.ts';
import { ServiceProgress } from '../services/service-progress.ts';
import { ServiceWatch } from '../services/service-watch.ts';
import { loadModuleSnapshot } from '../snapshots/module-snapshot.ts';
import { findLog } from './find-log.ts';
import { prepareDisk } from './prepare-disk.ts';

const UNPROTECTED_WARNING =
  'WARNING: this archive does not verify the log. A power failure can lose answered messages, unless the archive has ' +
  'aeron.archive.file.sync.level=1 and aeron.archive.catalog.file.sync.level=1';

export interface StartedMember {
  readonly archive: ArchiveSession;
  /** The archive's sync level for log and snapshots. An archive of the reference does not report it. */
  readonly syncLevel: number | undefined;
  readonly recording: LogRecording;
  readonly recovered: RecoveredState;
  readonly serviceWatch: ServiceWatch;
  /** An extension has none. */
  readonly serviceProgress?: ServiceProgress;
  readonly links: MemberLinks;
}

/** @param connect polls the connection to the archive of this member. */
export function* startMember(
  dependencies: ModuleDependencies,
  {
    consensusSubscription,
    state,
    serviceAcks,
    serviceLink,
  }: {
    readonly consensusSubscription: Subscription;
    readonly state: ReplicatedState;
    readonly serviceAcks: ServiceAcks;
    readonly serviceLink: ServiceLink;
  },
  connect: () => ArchiveSession | undefined,
): Task<StartedMember> {
  const { aeron, config, counters, memberFiles, platform, recordingLog } = dependencies;
  const archive = yield* until('CONNECT_ARCHIVE', connect);
  const syncLevel = yield* polling(archive, protectRecordings(archive));
  if (syncLevel === undefined) {
    dependencies.notice(UNPROTECTED_WARNING);
  }
  const links = new MemberLinks(dependencies);
  const hasAwaitedMembers = yield* prepareDisk(dependencies, archive, links, consensusSubscription);
  const { recording, startPosition } = yield* polling(archive, findLog(dependencies, archive));
  invalidateLostSnapshots(dependencies, recording.position);
  yield* polling(archive, fetchStandbySnapshots(dependencies, archive));
  yield* polling(archive, new PendingCopies(dependencies, archive).sweep());
  const extent = { startPosition, stopPosition: recording.position };
  const plan = planRecovery(recordingLog.entries, extent, config.serviceCount, memberFiles.candidateTermId);
  removeLostTerms(dependencies, plan.recovered);
  const { snapshots } = plan;
  const recovered = {
    ...plan.recovered,
    hasAwaitedMembers,
    isRejoining: config.rejoinEnabled && memberFiles.state.isRejoining,
  };
  counters.commitPosition.set(recovered.commitPosition);
  if (snapshots !== undefined) {
    dependencies.clusterClock.advanceTo(snapshotTime(dependencies, plan));
    const target = {
      state,
      format: config,
      logPosition: snapshots.logPosition,
      nowMs: platform.clock.nanoTime() / NS_PER_MS,
    };
    const loading = loadModuleSnapshot(archive, snapshots.moduleRecordingId, config, target);
    const trailing = yield* polling(archive, restartOnDamage(archive, loading));
    if (dependencies.extension !== undefined) {
      dependencies.extension.loadedSnapshot = trailing;
    }
  }
  if (dependencies.extension !== undefined) {
    yield* polling(archive, dependencies.extension.connectArchive(archive));
    return {
      archive,
      syncLevel,
      recording,
      recovered,
      links,
      serviceWatch: new ServiceWatch(aeron.countersReader, []),
    };
  }
  const counter = yield* addRecoveryCounter(dependencies, plan);
  try {
    const { logPosition, relevantIds } = yield* polling(archive, awaitServices(serviceAcks));
    if (logPosition !== recovered.commitPosition) {
      const facts = `logPosition=${logPosition} expected=${recovered.commitPosition}`;
      throw new AeronError('CLUSTER', `the services loaded a snapshot of an unexpected position: ${facts}`);
    }
    const serviceWatch = new ServiceWatch(aeron.countersReader, relevantIds);
    if (state.timers.expiries.knowsPositions) {
      serviceLink.post('ModuleGreeting', { memberId: config.clusterMemberId });
    }
    // A single member has nobody to transfer leadership to.
    const timeoutNs = config.members.length > 1 ? config.serviceStallTimeoutNs : 0;
    const serviceProgress = new ServiceProgress(aeron.countersReader, relevantIds, timeoutNs, dependencies.onError);
    return { archive, syncLevel, recording, recovered, serviceWatch, serviceProgress, links };
  } finally {
    counter.close();
  }
}

/** Invalidates snapshots beyond the end of the log, which may continue with other entries than they hold. */
function invalidateLostSnapshots({ notice, recordingLog }: ModuleDependencies, stopPosition: number): void {
  const lost = recordingLog.entries.filter(
    ({ type, isValid, logPosition }) => type === 'SNAPSHOT' && isValid && logPosition > stopPosition,
  );
  for (const entry of lost) {
    recordingLog.invalidate(entry);
    notice(
      `a snapshot is beyond the end of the log, and is not used: logPosition=${entry.logPosition} stopPosition=${stopPosition}`,
    );
  }
  if (lost.length > 0) {
    recordingLog.sync();
  }
}

/** The machine has lost power before the log of these terms was on the disk. */
function removeLostTerms({ recordingLog }: ModuleDependencies, { terms, appendPosition }: RecoveredState): void {
  const known = terms.at(-1);
  const stored = recordingLog.terms.at(-1);
  if (known !== undefined && stored !== undefined && stored.leadershipTermId > known.leadershipTermId) {
    recordingLog.truncate(known.leadershipTermId, appendPosition);
  }
}

/** Tells the services what to load. It exists until they have done so. */
function* addRecoveryCounter(dependencies: ModuleDependencies, plan: RecoveryPlan): Task<Counter> {
  const { aeron, config } = dependencies;
  const { snapshots, recovered } = plan;
  const details = recoveryCounter(config.clusterId, {
    leadershipTermId: snapshots?.leadershipTermId ?? NULL_VALUE,
    logPosition: recovered.commitPosition,
    timestamp: snapshotTime(dependencies, plan),
    snapshotRecordingIds: snapshots?.serviceRecordingIds ?? [],
    serviceCount: config.serviceCount,
  });
  const id = aeron.asyncAddCounter(details.typeId, details);
  return yield* until('ADD_RECOVERY_COUNTER', () => aeron.getCounter(id));
}

/** The cluster time of the snapshots to load; 0 without any. */
function snapshotTime({ recordingLog }: ModuleDependencies, { snapshots }: RecoveryPlan): number {
  const entry = recordingLog.entries.find(
    ({ type, recordingId }) => type === 'SNAPSHOT' && recordingId === snapshots?.moduleRecordingId,
  );
  return entry?.timestamp ?? 0;
}
