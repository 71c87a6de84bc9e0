// SPDX-License-Identifier: Apache-2.0
/** The `verify-backup` command. It reads all backup parts, then runs the given services on a temporary restore. */
import type { AeronArchive } from '@aeron/archive/low-level';
import { addDescribedCounter } from '@aeron/client/internal';
import { ChannelUri } from '@aeron/codecs/internal';
import { AeronError, assert, EXIT_SUCCESS, isAeronError, resolveSettings, withFields } from '@aeron/core/internal';
import { directorySettings } from '../config/directory-settings.ts';
import { ROLES } from '../consensus/states.ts';
import { ServiceAcks } from '../module/base/service-acks.ts';
import { ServiceLink } from '../module/base/service-link.ts';
import type { BackupDirectory } from '../restore-points/backup-directory.ts';
import { choosePoint } from '../restore-points/choose-points.ts';
import {
  formatPositions,
  olderRestorePoint,
  partsOf,
  type RestorePoint,
  totalBytes,
} from '../restore-points/manifest.ts';
import { checkFreeSpace, LOG_RECORDING_ID, writePoint } from '../restore-points/write-point.ts';
import { ClusteredServiceContainer } from '../service/service-container.ts';
import { clusterCounter, recoveryCounter } from '../status/cluster-counter-details.ts';
import { scratchDirectoryOf, toolLogger, withEmbeddedArchive } from './embedded-archive.ts';
import { createProgress, runPointTask, withBackup } from './point-commands.ts';
import { type OpenRestorePoint, openPoint } from './restore.ts';
import { type ClusterToolContext, fail, serviceModuleOf, waitFor } from './tool-context.ts';

export async function verifyBackup(context: ClusterToolContext, serviceModules: readonly string[]): Promise<number> {
  const { pointId } = context.settings;
  try {
    return await withBackup(context, {}, async (backup) => {
      const pointCount = await verifyParts(context, backup);
      const openedPoint = await openPoint(context, backup, { pointId });
      const details = withFields`${formatPositions(openedPoint.point)} points=${pointCount}`;
      if (serviceModules.length === 0) {
        context.print(withFields`backup is readable: ${details}`);
      } else {
        await replayPoint(context, openedPoint, serviceModules);
        context.print(withFields`backup is verified: ${details} services=${serviceModules.length}`);
      }
      return EXIT_SUCCESS;
    });
  } catch (error) {
    if (isAeronError(error)) {
      return fail(context, `backup is not verified: ${error.message}`);
    }
    throw error;
  }
}

/** Verifies each part once. @returns the restore point count. @throws AeronError if a part or manifest is corrupt. */
async function verifyParts(context: ClusterToolContext, backup: BackupDirectory): Promise<number> {
  const { pointId } = context.settings;
  const points = pointId === undefined ? backup.points : [choosePoint(backup, { pointId })];
  const unreadableIds = pointId === undefined ? backup.corruptIds : [];
  const allPartsOf = (point: RestorePoint) =>
    [pointId === undefined ? backup.withExtendedLog(point) : point, ...olderRestorePoint(point)].flatMap(partsOf);
  const parts = [...new Map(points.flatMap(allPartsOf).map((part) => [part.name, part])).values()];
  const progress = createProgress(context);
  progress.begin('verifying', totalBytes(parts));
  backup.parts.onCorruption = context.print;
  const corruptParts = await runPointTask(context, backup.parts.findCorrupt(parts, progress.advance), progress);
  const corruptPartNames = new Set(corruptParts.map(({ name }) => name));
  for (const part of parts) {
    backup.parts.mark(part, corruptPartNames.has(part.name));
  }
  for (const id of unreadableIds) {
    context.print(
      withFields`a manifest is corrupt: path=${backup.manifestPath(id)}. Replace that file with an intact copy, or delete it`,
    );
  }
  if (corruptPartNames.size + unreadableIds.length === 0) {
    return points.length;
  }
  const pointIdsWhere = (isCorrupt: boolean): number[] =>
    points
      .filter((point) => partsOf(point).some(({ name }) => corruptPartNames.has(name)) === isCorrupt)
      .map(({ id }) => id);
  const details = `corruptPoints=[${[...unreadableIds, ...pointIdsWhere(true)]}] intactPoints=[${pointIdsWhere(false)}]`;
  const advice =
    pointIdsWhere(true).length > 0
      ? 'Run backup again. The new backup creates an intact restore point, and repairs the corrupt files that this point shares with older restore points. Any other corrupt file remains until the restore points that use it are pruned'
      : corruptPartNames.size > 0
        ? "The corrupt data is older than a restore point's snapshot, so it can affect only a restore to an earlier point with --to"
        : 'The intact restore points are not affected by the corrupt manifest';
  throw new AeronError('FILE_ACCESS', `${details}. ${advice}`);
}

async function replayPoint(
  context: ClusterToolContext,
  openedPoint: OpenRestorePoint,
  serviceModules: readonly string[],
): Promise<void> {
  const { files } = context.platform;
  const { backup, point } = openedPoint;
  if (point.snapshots.length > 0 && point.snapshots.length - 1 !== serviceModules.length) {
    const details = withFields`serviceCount=${point.snapshots.length - 1} modules=${serviceModules.length}`;
    throw new AeronError('INVALID_ARGUMENT', withFields`specify one module for each service: ${details}`);
  }
  const scratch = scratchDirectoryOf(context);
  const target = { files, clusterDirectory: scratch, archiveDirectory: `${scratch}/archive` };
  const progress = createProgress(context);
  try {
    checkFreeSpace(point, target);
    await runPointTask(context, writePoint(backup.parts, point, target, progress), progress);
    await withEmbeddedArchive(context, target.archiveDirectory, (archive, aeronDirectoryName) =>
      runServices(context, { archive, aeronDirectoryName, scratch }, openedPoint, serviceModules),
    );
  } finally {
    files.deleteTree(scratch);
  }
}

/** Returns the configured application version. The default is the version that wrote the backup. */
function resolveAppVersion({ platform, properties }: ClusterToolContext, writerVersion: number): number {
  const property = 'aeron.cluster.app.version';
  return resolveSettings(directorySettings, {
    environment: platform.host.environment,
    properties: { [property]: properties[property] ?? String(writerVersion) },
  }).appVersion;
}

async function runServices(
  context: ClusterToolContext,
  node: { readonly archive: AeronArchive; readonly aeronDirectoryName: string; readonly scratch: string },
  { point, reader }: OpenRestorePoint,
  serviceModules: readonly string[],
): Promise<void> {
  const { platform, properties } = context;
  const appVersion = resolveAppVersion(context, reader.appVersion);
  const failureAbort = new AbortController();
  const containers: ClusteredServiceContainer[] = [];
  try {
    for (const [serviceId, path] of serviceModules.entries()) {
      const container = await ClusteredServiceContainer.launch({
        platform,
        properties,
        serviceId,
        environment: {},
        serviceModule: serviceModuleOf(context, path),
        appVersion,
        aeronDirectoryName: node.aeronDirectoryName,
        clusterDirectoryName: node.scratch,
        markFileDirectoryName: node.scratch,
        errorHandler: (error) =>
          isAeronError(error) && error.category === 'WARN' ? context.print(error.message) : failureAbort.abort(error),
        logger: toolLogger(context.print),
      });
      container.closed.catch((error) => failureAbort.abort(error));
      containers.push(container);
    }
    const signal = AbortSignal.any([context.signal, failureAbort.signal]);
    await replayToServices({ ...context, signal }, node.archive, point, containers);
    signal.throwIfAborted();
  } finally {
    await Promise.allSettled(containers.map((container) => container.close()));
  }
}

// Stands in for a consensus module: it lets services load a snapshot and follow a replay of the log. A real consensus
// module would elect itself leader, and would then tell the clients of the live cluster that their sessions are closed.

/** Resolves when all services have reached the end of the log, and have stopped. */
async function replayToServices(
  context: ClusterToolContext,
  archive: AeronArchive,
  point: RestorePoint,
  containers: readonly ClusteredServiceContainer[],
): Promise<void> {
  const config = containers[0]?.config;
  assert(config !== undefined, 'verifying a restore point requires at least one service');
  const acks = new ServiceAcks(containers.length);
  const link = await ServiceLink.open(archive.aeron, { ...config, serviceCount: containers.length });
  const router = link.createRouter({
    ServiceAck: (ack) => acks.add(ack.toObject()),
    onServiceMessage: () => undefined,
  });
  const pollUntil = (probe: () => unknown): Promise<unknown> =>
    waitFor(context, Number.POSITIVE_INFINITY, () => {
      while (link.poll(router) > 0) {
        // Ignore the timers and messages that the services request, because they are in the log already.
      }
      return probe();
    });
  await addCounters(archive, config.clusterId, point, containers.length);
  await pollUntil(() => acks.take());
  const { startPosition: position, stopPosition: endPosition } = point.log;
  if (position < endPosition) {
    const { replayChannel, replayStreamId } = config;
    const { image, subscription } = await archive.replay(LOG_RECORDING_ID, replayChannel, replayStreamId, {
      position,
      length: endPosition - position,
    });
    link.post('JoinLog', {
      logPosition: position,
      maxLogPosition: endPosition,
      memberId: 0,
      logSessionId: image.sessionId,
      logStreamId: replayStreamId,
      isStartup: true,
      role: ROLES.FOLLOWER,
      isStandby: false,
      logChannel: ChannelUri.addSessionId(replayChannel, image.sessionId),
    });
    await pollUntil(() => acks.take());
    subscription.close(); // this unread subscription paused the replay until the services had joined it
  }
  let hasExited = false;
  void Promise.allSettled(containers.map(({ closed }) => closed)).then(() => {
    hasExited = true;
  });
  link.post('ServiceTerminationPosition', { logPosition: endPosition, ackRequired: false });
  await pollUntil(() => hasExited || undefined);
}

async function addCounters(
  { aeron }: AeronArchive,
  clusterId: number,
  { snapshots, log }: RestorePoint,
  serviceCount: number,
): Promise<void> {
  const commit = clusterCounter('COMMIT_POSITION', clusterId);
  (await addDescribedCounter(aeron, commit)).set(log.stopPosition);
  const start = snapshots[0] ?? { leadershipTermId: -1, logPosition: 0, timestamp: 0 };
  const snapshotRecordingIds = snapshots.map((_, index) => LOG_RECORDING_ID + 1 + index).slice(1);
  const recovery = recoveryCounter(clusterId, { ...start, snapshotRecordingIds, serviceCount });
  await addDescribedCounter(aeron, recovery);
}
