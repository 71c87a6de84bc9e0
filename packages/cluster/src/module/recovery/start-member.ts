// SPDX-License-Identifier: Apache-2.0
/**
 * Starts a member. docs/internals/recovery.md#startup walks through it.
 *
 *     gather ─▶ decide ─▶ load the snapshots ─▶ wait for the services
 *        ▲         │ data is missing
 *        └─ install the snapshots of another member
 */

import { protectRecordings } from '@aeron/archive/internal';
import type { ArchiveSession } from '@aeron/archive/low-level';
import type { Counter, Subscription } from '@aeron/client';
import { ChannelUri, NULL_VALUE, PeerQuotas } from '@aeron/codecs/internal';
import {
  AeronError,
  assert,
  ConfigurationError,
  isAeronError,
  joinMessages,
  NS_PER_MS,
  parseSize,
  type Task,
  toError,
  until,
  withFields,
  withPolling,
} from '@aeron/core/internal';
import { JAVA_LOG_CHANNEL } from '../../config/consensus-module-config.ts';
import type { RecoveredState } from '../../consensus/member-setup.ts';
import {
  assessDisk,
  type DiskAssessment,
  type DiskInfo,
  planRecovery,
  type RecoveryPlan,
  snapshotServiceCount,
} from '../../consensus/plan-recovery.ts';
import { NO_INCARNATION } from '../../consensus/plan-rejoin.ts';
import {
  findIncompleteFiles,
  missingDataText,
  neededBlockRanges,
  serviceFilesDirectory,
} from '../../files/service-file-list.ts';
import { describeRecording, restartOnCorruption, stopRecording } from '../../recordings/archive-calls.ts';
import { incompleteText } from '../../recordings/copy-files.ts';
import { shareFiles } from '../../recordings/file-sources.ts';
import { SOURCE_CONNECT_TIMEOUT_NS } from '../../recordings/repair-blocks.ts';
import { deleteOrphanedCopies } from '../../recordings/replicate.ts';
import type { ReplicatedState } from '../../state/replicated-state.ts';
import { recoveryCounter } from '../../status/cluster-counter-details.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';
import type { ServiceAcks } from '../base/service-acks.ts';
import type { ServiceLink } from '../base/service-link.ts';
import { awaitServiceAcks } from '../log/join-services.ts';
import { formatOf, type LogFormat } from '../log/log-channels.ts';
import { LogRecording } from '../log/log-recording.ts';
import { loadModuleSnapshot } from '../log/module-snapshot.ts';
import { HangDetector, ServiceMonitor, ServiceStallDetector } from '../log/service-monitor.ts';
import { ExchangeState } from '../peers/configuration-exchange.ts';
import { MemberInbox } from '../peers/member-inbox.ts';
import { MemberLinks } from '../peers/member-links.ts';
import { type InspectedDisk, inspectDisk, recordingIdentity } from './inspect-disk.ts';
import { createLog } from './install-snapshot.ts';
import { findIncarnation } from './join-incarnation.ts';
import { invalidateSnapshots, sendServiceHello } from './recovery-monitor.ts';
import { RecoveryProbe } from './recovery-probe.ts';
import { canRepair, noSourceError, repairMember, requireRepairSource } from './repair-member.ts';
import { snapshotsToSkip } from './rewrite-files.ts';
import { fetchStandbySnapshots } from './standby-snapshots.ts';
import { DISK_FULL_REASON, type DiskAccess, type Peers, REPAIR_SUBJECT } from './start-dependencies.ts';
import { StartingMember } from './starting-member.ts';
import { StartupFileRepair } from './startup-file-repair.ts';

/** Limits snapshot installations per start. Otherwise a disk that corrupts every copy would fill up with them. */
const MAX_INSTALL_COUNT = 3;
const NO_CHECKSUMS_WARNING =
  'this archive does not verify the log with checksums. A power failure can lose acknowledged messages, unless the archive has ' +
  'aeron.archive.file.sync.level=1 and aeron.archive.catalog.file.sync.level=1';

export interface StartedMember extends Peers {
  readonly archive: ArchiveSession;
  /** The archive's sync level for log and snapshots. A Java archive does not report it. */
  readonly syncLevel: number | undefined;
  readonly recording: LogRecording;
  readonly recovered: RecoveredState;
  readonly serviceMonitor: ServiceMonitor;
  /** A member that runs an extension has neither `hangDetector` nor `serviceProgress`. */
  readonly hangDetector?: HangDetector;
  readonly serviceProgress?: ServiceStallDetector;
  /** Whether the services were sent `ModuleHello`. Java services don't understand it, so they never get it. */
  readonly isHelloSent: boolean;
}

interface StartDependencies {
  readonly consensusSubscription: Subscription;
  readonly state: ReplicatedState;
  readonly serviceAcks: ServiceAcks;
  readonly serviceLink: ServiceLink;
}

/** Starts the member. @param connect polls the connection to the member's archive. */
export function* startMember(
  dependencies: ModuleDependencies,
  { consensusSubscription, state, serviceAcks, serviceLink }: StartDependencies,
  connect: () => ArchiveSession | undefined,
): Task<StartedMember> {
  const { aeron, config, counters, memberFiles, platform, recordingLog, membership } = dependencies;
  const archive = yield* until('CONNECT_ARCHIVE', connect);
  const syncLevel = yield* withPolling(archive, protectRecordings(archive));
  if (syncLevel === undefined) {
    dependencies.logger.log('WEAK_DURABILITY', NO_CHECKSUMS_WARNING);
  } else {
    // Serve the service files to other members before this member's repair starts. That repair may wait for another
    // member that needs these files.
    shareFiles(archive, config).onDone = ({ error }) => {
      if (error !== undefined && !isAeronError(error, 'CLOSED')) {
        dependencies.onError(error);
      }
    };
  }
  const links = new MemberLinks(dependencies);
  const disk = { ...dependencies, archive };
  const reassemblyQuotas = new PeerQuotas('CONSENSUS_ASSEMBLY', counters.limits.CONSENSUS_ASSEMBLY);
  const peers = {
    inbox: new MemberInbox(consensusSubscription, disk, reassemblyQuotas),
    links,
    recoveryProbe: new RecoveryProbe(disk, links),
    exchangeState: new ExchangeState(platform.clock.nanoTime()),
  };
  const member = new StartingMember(disk, peers);
  yield* recoverDisk(disk, member);
  member.endWait();
  const { recording, startPosition } = yield* withPolling(
    archive,
    openLog(disk, member.logFormat, syncLevel !== undefined),
  );
  yield* invalidateLostSnapshots(dependencies, recording.position);
  yield* withPolling(archive, fetchStandbySnapshots(dependencies, archive, true));
  yield* withPolling(archive, deleteOrphanedCopies(archive, memberFiles));
  const extent = { startPosition, stopPosition: recording.position };
  const plan = planRecovery(recordingLog.entries, extent, config.serviceCount, memberFiles.candidateTermId);
  yield* removeLostTerms(dependencies, plan.recovered);
  const { snapshots } = plan;
  const { commitPosition } = plan.recovered;
  // The configuration can change until the member has finished listening.
  const recovered = (): RecoveredState => ({
    ...plan.recovered,
    configuration: membership.configuration,
    quorumPosition: memberFiles.record.commitPosition,
    hasAwaitedMembers: member.hasAwaitedMembers,
    isRejoining: config.rejoinEnabled && memberFiles.record.isRejoining,
  });
  dependencies.logger.log(
    'STATE_LOADED',
    withFields`the member is recovering from disk: snapshotPosition=${snapshots?.logPosition ?? 'none'} logPosition=${recording.position}`,
  );
  const started = { archive, syncLevel, recording, ...peers };
  counters.commitPosition.set(commitPosition);
  if (snapshots !== undefined) {
    dependencies.clusterClock.advanceTo(snapshotTime(dependencies, plan));
    const target = { state, logPosition: snapshots.logPosition, nowMs: platform.clock.nanoTime() / NS_PER_MS };
    const loading = loadModuleSnapshot(archive, { ...config, recordingId: snapshots.moduleRecordingId }, target);
    const { body, versions } = yield* withPolling(archive, restartOnCorruption(archive, loading));
    state.logVersions.push(versions.appVersion);
    dependencies.extension?.onSnapshotLoaded(body, versions);
  }
  if (dependencies.extension !== undefined) {
    yield* member.finish(dependencies.extension.connectArchive(archive));
    const serviceMonitor = new ServiceMonitor(aeron.countersReader, []);
    return { ...started, recovered: recovered(), isHelloSent: false, serviceMonitor };
  }
  const counter = yield* addRecoveryCounter(dependencies, plan);
  try {
    const { logPosition, relevantIds } = yield* member.finish(awaitServiceAcks(serviceAcks));
    if (logPosition !== commitPosition) {
      const details = withFields`logPosition=${logPosition} expected=${commitPosition}`;
      throw new AeronError('CLUSTER', withFields`the services loaded a snapshot at an unexpected position: ${details}`);
    }
    const serviceMonitor = new ServiceMonitor(aeron.countersReader, relevantIds);
    const isHelloSent = state.timers.expiries.doServicesReportPositions;
    if (isHelloSent) {
      const sendHello = (): void => sendServiceHello({ ...disk, recording, serviceLink });
      sendHello();
      membership.onChange(sendHello);
    }
    const timeoutNs = config.serviceStallTimeoutNs;
    const serviceProgress = new ServiceStallDetector(
      aeron.countersReader,
      relevantIds,
      timeoutNs,
      dependencies.onError,
    );
    const hangDetector = new HangDetector(aeron.countersReader, relevantIds, dependencies);
    return { ...started, recovered: recovered(), serviceMonitor, serviceProgress, hangDetector, isHelloSent };
  } finally {
    counter.close();
  }
}

/** Verifies the log and snapshots, and repairs them if needed. @throws AeronError if they can't be repaired. */
function* recoverDisk(disk: DiskAccess, member: StartingMember): Task<void> {
  const { archive, memberFiles, onError, readiness, recordingLog } = disk;
  for (let installCount = 0; ; installCount++) {
    yield* withPolling(archive, stopRecordings(disk));
    const info = yield* inspectAndCompleteFiles(disk, member);
    const assessment = assessDisk(info);
    checkServiceCount(disk, info, assessment);
    const { repairCause } = assessment;
    if (repairCause !== undefined && installCount === 0) {
      if (disk.membership.voters.otherIds.length === 0 && repairCause.kind !== 'EMPTY') {
        yield* withPolling(member, member.listen()); // other voters that can repair this member may contact it
      }
      requireRepairSource(disk, repairCause);
    }
    // A member that is still empty after one repair does not retry, because the others have no snapshots.
    const canInstallSnapshots =
      canRepair(disk) && installCount < (repairCause?.kind === 'EMPTY' ? 1 : MAX_INSTALL_COUNT);
    if (repairCause !== undefined && canInstallSnapshots) {
      if (repairCause.reason === DISK_FULL_REASON) {
        const text = withFields`${DISK_FULL_REASON}: memberId=${disk.membership.memberId}. Add disk space. Until then, the member tries to replace its log with newer snapshots`;
        readiness.report(REPAIR_SUBJECT, 'STORAGE_SPACE', text);
      } else if (repairCause.kind !== 'EMPTY') {
        onError(new AeronError('REPAIR_NEEDED', `this member needs a repair: ${repairCause.reason}`));
        readiness.report(REPAIR_SUBJECT, 'REPAIR_NEEDED', `it is being repaired: ${repairCause.reason}`);
      } else {
        disk.logger.log(
          'EMPTY_START',
          'the member has an empty directory and is asking the other members whether the cluster has data',
        );
      }
      if (assessment.row === 'LOG_CORRUPT' && repairCause.kind === 'LOST') {
        // Store the repair cause, because the log may look intact at the next start.
        yield* memberFiles.storeInBackground({ repairCause });
      }
      const logLeadershipTermId = recordingLog.terms.at(-1)?.leadershipTermId ?? NULL_VALUE;
      const isLogEndKnown = ['CORRUPT', 'OUTDATED'].includes(repairCause.kind) && !memberFiles.record.isRejoining;
      const logEnd = isLogEndKnown ? { logLeadershipTermId, logPosition: info.log?.stopPosition ?? 0 } : undefined;
      if (yield* withPolling(member, repairMember(disk, member, repairCause, logEnd, info))) {
        continue;
      }
    } else if (repairCause?.kind === 'LOST' || repairCause?.kind === 'CORRUPT') {
      throw noSourceError(disk, repairCause, '');
    }
    yield* acceptDisk(disk, info, assessment);
    if (yield* withPolling(member, findIncarnation(disk, member))) {
      yield* withPolling(member, repairFiles(disk, info));
      return;
    }
  }
}

/**
 * Checks the service count against the newest snapshot. A new service needs the log from its start, and a missing
 * service would lose its state. @throws ConfigurationError, because the disk is intact and must not be repaired.
 */
function checkServiceCount(
  { config, logger }: DiskAccess,
  { entries, base }: InspectedDisk,
  { row }: DiskAssessment,
): void {
  const validSnapshotServiceCount = snapshotServiceCount(entries.filter(({ isValid }) => isValid)) ?? 0;
  if (validSnapshotServiceCount > config.serviceCount) {
    throw new ConfigurationError(
      joinMessages([
        withFields`the member has fewer services than its newest snapshot: aeron.cluster.service.count=${config.serviceCount} snapshotServiceCount=${validSnapshotServiceCount}.`,
        'The state of the missing services would be lost. Start the member with all its services. To retire a service,',
        'see "Add a service" in the guide to clustered services',
      ]),
    );
  }
  const storedCount = snapshotServiceCount(entries) ?? config.serviceCount;
  const problem = withFields`the member has more services than its newest snapshot: aeron.cluster.service.count=${config.serviceCount} snapshotServiceCount=${storedCount}`;
  if (storedCount < config.serviceCount && row === 'NO_BASE') {
    throw new ConfigurationError(
      joinMessages([
        withFields`${problem}. A new service would have to replay the whole log, but the start of the log was purged. Start the member with`,
        'its previous set of services, and see "Add a service" in the guide to clustered services. But if a majority is already',
        'running with the new service, take a snapshot on those members, and start only this member with empty directories',
      ]),
    );
  }
  if (storedCount < config.serviceCount && base !== undefined) {
    logger.log(
      'SETTINGS',
      withFields`${problem}. All services therefore replay the log from position ${base.logPosition}`,
    );
  }
}

/**
 * Repairs corrupt service files by copying from other members, or by making the log replay rewrite them. The services
 * start even if some corruption remains, and keep requesting the corrupt blocks.
 */
function* repairFiles(disk: DiskAccess, { intactFiles: lists, incompleteFiles, log }: InspectedDisk): Task<void> {
  const reason = incompleteFiles === undefined ? yield* findFileCorruption(disk, lists) : undefined;
  if (reason === undefined || log === undefined) {
    return;
  }
  disk.readiness.report(REPAIR_SUBJECT, 'REPAIR_NEEDED', `it is being repaired: ${reason}`);
  try {
    const { incomplete } = yield* new StartupFileRepair(disk, lists).copy(lists, undefined, SOURCE_CONNECT_TIMEOUT_NS);
    if (incomplete[0] !== undefined) {
      const text = `${incompleteText(incomplete[0])}; replaying the earlier log recreates the corrupt blocks`;
      const positions = yield* snapshotsToSkip(disk, log, incomplete);
      yield* invalidateSnapshots(
        disk,
        positions.map((logPosition) => ({ logPosition, reason: text })),
      );
    }
  } catch (error) {
    if (!['ENOSPC', 'EIO', 'EDQUOT'].includes(String((error as { readonly code?: unknown }).code))) {
      throw error;
    }
    disk.onError(toError(error));
  }
}

function* findFileCorruption(
  { config, onError, platform }: DiskAccess,
  lists: InspectedDisk['intactFiles'],
): Task<string | undefined> {
  let reason: string | undefined;
  for (const [serviceId, list] of lists.entries()) {
    const path = serviceFilesDirectory(config.servicesDirectoryName, serviceId);
    if (list.some((file) => neededBlockRanges(file).length > 0) && platform.files.kind(path) === 'none') {
      const problem = withFields`the directory with ALL files of a service is missing: path=${path} fileCount=${list.length}`;
      const advice =
        'If the disk is not mounted or the directory was moved, stop this member now, and put the directory back';
      onError(new AeronError('FILE_ACCESS', withFields`${problem}. ${advice}`));
    }
    reason ??= missingDataText(path, yield* findIncompleteFiles(platform.files, path, list));
  }
  return reason;
}

/**
 * Inspects the disk, and copies missing files of the services. That repair needs no quorum, because the member keeps
 * its snapshots and its log, and so loses nothing that it has acknowledged.
 */
function* inspectAndCompleteFiles(disk: DiskAccess, member: StartingMember): Task<InspectedDisk> {
  const { archive, memberFiles, onError, readiness, membership } = disk;
  const inspect = () => withPolling(archive, restartOnCorruption(archive, inspectDisk(disk)));
  const info = yield* inspect();
  const { intactFiles, incompleteFiles } = info;
  if (incompleteFiles === undefined || memberFiles.record.repairCause !== undefined || membership.others.length === 0) {
    return info;
  }
  onError(new AeronError('REPAIR_NEEDED', `this member needs a repair: ${incompleteFiles.reason}`));
  readiness.report(REPAIR_SUBJECT, 'REPAIR_NEEDED', `it is being repaired: ${incompleteFiles.reason}`);
  const isComplete = yield* withPolling(
    member,
    new StartupFileRepair(disk, intactFiles).complete(incompleteFiles.lists),
  );
  return isComplete ? yield* inspect() : info;
}

/** Stops the recordings that a killed module left active, so that they have a stop position. */
function* stopRecordings({ archive, recordingLog }: DiskAccess): Task<void> {
  for (const { recordingId } of [...recordingLog.terms.slice(-1), ...recordingLog.snapshots]) {
    if ((yield* describeRecording(archive, recordingId))?.stopPosition === NULL_VALUE) {
      yield* stopRecording(archive, recordingId);
    }
  }
}

/** Applies the result of `assessDisk` to the member's files, once the member has decided to use its own data. */
function* acceptDisk(
  disk: DiskAccess,
  { unusable }: DiskInfo,
  { isUnverified, unstoredTerm }: DiskAssessment,
): Task<void> {
  const { memberFiles, platform } = disk;
  const isRejoining = memberFiles.record.isRejoining || (isUnverified === true && canRepair(disk));
  yield* memberFiles.storeInBackground({ repairCause: undefined, isRejoining });
  if (unstoredTerm !== undefined) {
    memberFiles.propose(unstoredTerm.leadershipTermId, unstoredTerm.termBaseLogPosition, platform.clock.epochMs());
  }
  yield* invalidateSnapshots(disk, unusable);
}

/**
 * Finds the recording of the log. If there is none it creates an empty one, because a term can only be stored with a
 * recording.
 *
 * @param clusterFormat the format for a new recording. If it is undefined, the member's settings decide.
 * @param shouldStoreOrigin whether to store the origin of the recording. False for a Java archive, whose replication
 *   replaces the catalog entry of an empty recording.
 */
function* openLog(
  disk: DiskAccess,
  clusterFormat: LogFormat | undefined,
  shouldStoreOrigin: boolean,
): Task<{ readonly recording: LogRecording; readonly startPosition: number }> {
  const { archive, memberFiles, recordingLog } = disk;
  const recordingId = recordingLog.terms.at(-1)?.recordingId ?? (yield* createLog(forNewLog(disk), 0, clusterFormat));
  const descriptor = yield* describeRecording(archive, recordingId);
  assert(descriptor !== undefined, `log recording not found in the archive: recordingId=${recordingId}`);
  const logOrigin = shouldStoreOrigin ? { recordingId, origin: recordingIdentity(descriptor) } : undefined;
  if (JSON.stringify(logOrigin) !== JSON.stringify(memberFiles.record.logOrigin)) {
    yield* memberFiles.storeInBackground({ logOrigin });
  }
  const { startPosition } = descriptor;
  const format = formatOf(descriptor);
  warnIfFormatDiffers(disk, format);
  const position = yield* stopRecording(archive, recordingId);
  return { recording: new LogRecording(archive, recordingId, format, position), startPosition };
}

/** A Java leader reports no format, and a follower's log must match its log. So the default is Java Aeron's there. */
function forNewLog(disk: DiskAccess): DiskAccess {
  const hasJavaMembers = disk.memberFiles.record.incarnationId === NO_INCARNATION;
  return hasJavaMembers && disk.config.hasDefaultLogChannel
    ? { ...disk, config: { ...disk.config, logChannel: JAVA_LOG_CHANNEL } }
    : disk;
}

/** Logs if the configured term length or MTU is ignored, because the recorded log has a different one. */
function warnIfFormatDiffers({ config, logger }: ModuleDependencies, { termBufferLength, mtuLength }: LogFormat): void {
  const uri = ChannelUri.parse(config.logChannel);
  for (const [key, recorded] of Object.entries({ 'term-length': termBufferLength, mtu: mtuLength })) {
    const configured = uri.get(key);
    if (!config.hasDefaultLogChannel && configured !== undefined && parseSize(configured) !== recorded) {
      logger.log(
        'SETTING_NOT_APPLIED',
        `the existing log still uses ${key}=${recorded}, though aeron.cluster.log.channel has ${key}=${configured}; ` +
          'to apply the configured value, run on each member: cluster-tool CLUSTER_DIR reconfigure',
      );
    }
  }
}

/** Invalidates the snapshots beyond the end of the log, because the log may continue with different entries. */
function* invalidateLostSnapshots(
  { logger, memberFiles, recordingLog }: ModuleDependencies,
  stopPosition: number,
): Task<void> {
  const lost = recordingLog.invalidate(({ type, logPosition }) => type === 'SNAPSHOT' && logPosition > stopPosition);
  for (const entry of lost) {
    logger.log(
      'SNAPSHOT_DISCARDED',
      withFields`a snapshot is beyond the end of the log, and is not used: logPosition=${entry.logPosition} stopPosition=${stopPosition}`,
    );
  }
  if (lost.length > 0) {
    yield* memberFiles.storeInBackground();
  }
}

/** Removes the terms from recording.log whose log entries were not durable yet when the machine lost power. */
function* removeLostTerms(
  { memberFiles, recordingLog }: ModuleDependencies,
  { terms, appendPosition }: RecoveredState,
): Task<void> {
  const recoveredTerm = terms.at(-1);
  const stored = recordingLog.terms.at(-1);
  if (recoveredTerm !== undefined && stored !== undefined && stored.leadershipTermId > recoveredTerm.leadershipTermId) {
    yield* memberFiles.storeInBackground({}, () =>
      recordingLog.truncate(recoveredTerm.leadershipTermId, appendPosition),
    );
  }
}

/** Adds the counter that tells the services which snapshots to load. It exists until they have loaded them. */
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
  const id = aeron.asyncAddCounter(details.typeId, { label: details.label, key: details.key });
  return yield* until('ADD_RECOVERY_COUNTER', () => aeron.getCounter(id));
}

/** The cluster time of the snapshots to load, or 0 if there are none. */
function snapshotTime({ recordingLog }: ModuleDependencies, { snapshots }: RecoveryPlan): number {
  const entry = recordingLog.entries.find(
    ({ type, recordingId }) => type === 'SNAPSHOT' && recordingId === snapshots?.moduleRecordingId,
  );
  return entry?.timestamp ?? 0;
}
