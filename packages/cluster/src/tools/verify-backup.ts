// SPDX-License-Identifier: Apache-2.0
/** `verify-backup`: the real services load the snapshot and apply the log, on a scratch copy of the backup. */
import type { AeronArchive } from '@aeron/archive/low-level';
import { ChannelUri } from '@aeron/codecs/internal';
import { assert, EXIT_SUCCESS, isAeronError } from '@aeron/core/internal';
import { ROLES } from '../consensus/states.ts';
import { ServiceAcks } from '../module/base/service-acks.ts';
import { ServiceLink } from '../module/base/service-link.ts';
import { ClusteredServiceContainer } from '../service/service-container.ts';
import { clusterCounter, recoveryCounter } from '../status/cluster-counter-details.ts';
import { type BackupContents, contentsText, inspectBackup, readBackupFiles } from './inspect-backup.ts';
import { uniqueName, withOwnArchive } from './own-archive.ts';
import { serviceModuleOf } from './replayed-service.ts';
import { copyBackup } from './take-and-restore.ts';
import { type ClusterToolCall, fail, waitFor } from './tool-call.ts';

export async function verifyBackup(call: ClusterToolCall, serviceModules: readonly string[]): Promise<number> {
  const { files, host } = call.platform;
  const scratch = files.canonical(
    `${call.settings.scratchDirectoryName ?? host.temporaryDirectory}/${uniqueName(call)}`,
  );
  try {
    const entries = await copyBackup(call, `${scratch}/archive`);
    return await withOwnArchive(call, `${scratch}/archive`, async (archive, aeronDirectoryName) => {
      const contents = await inspectBackup(call, archive, entries);
      await readBackupFiles(call, contents, serviceModules.length === 0 ? undefined : scratch);
      if (serviceModules.length === 0) {
        call.print(`backup is readable: ${contentsText(contents)}; name the modules of your services to replay it`);
        return EXIT_SUCCESS;
      }
      const serviceCount = contents.latest === undefined ? serviceModules.length : contents.latest.length - 1;
      if (serviceCount !== serviceModules.length) {
        return fail(
          call,
          `name one module for each service: serviceCount=${serviceCount} modules=${serviceModules.length}`,
        );
      }
      await runServices(call, { archive, aeronDirectoryName, scratch }, contents, serviceModules);
      call.print(`backup is verified: ${contentsText(contents)} services=${serviceCount}`);
      return EXIT_SUCCESS;
    });
  } catch (error) {
    if (isAeronError(error)) {
      return fail(call, `backup is not verified: ${error.message}`);
    }
    throw error;
  } finally {
    files.deleteTree(scratch);
  }
}

async function runServices(
  call: ClusterToolCall,
  node: { readonly archive: AeronArchive; readonly aeronDirectoryName: string; readonly scratch: string },
  contents: BackupContents,
  serviceModules: readonly string[],
): Promise<void> {
  const { platform, properties } = call;
  const failure = new AbortController();
  const containers: ClusteredServiceContainer[] = [];
  try {
    for (const [serviceId, path] of serviceModules.entries()) {
      const container = await ClusteredServiceContainer.launch({
        platform,
        properties,
        serviceId,
        environment: {},
        serviceModule: serviceModuleOf(call, path),
        appVersion: contents.appVersion,
        aeronDirectoryName: node.aeronDirectoryName,
        clusterDirectoryName: node.scratch,
        markFileDirectoryName: node.scratch,
        errorHandler: (error) =>
          isAeronError(error) && error.category === 'WARN' ? call.print(error.message) : failure.abort(error),
        // The service replays a whole log, so it is behind on purpose. No client waits for it, so its pauses do not
        // matter.
        notice: (text) => (/behind the committed log| has paused for /.test(text) ? undefined : call.print(text)),
      });
      container.closed.catch((error) => failure.abort(error));
      containers.push(container);
    }
    const signal = AbortSignal.any([call.signal, failure.signal]);
    await replayToServices({ ...call, signal }, node.archive, contents, containers);
    signal.throwIfAborted();
  } finally {
    await Promise.allSettled(containers.map((container) => container.close()));
  }
}

// Stands in for a consensus module: it lets services load a snapshot and follow a replay of the log. A real module
// would elect itself, and would then tell the clients of the live cluster that their sessions are closed.

/** Resolves when all services have reached the end of the log, and have ended. */
async function replayToServices(
  call: ClusterToolCall,
  archive: AeronArchive,
  contents: BackupContents,
  containers: readonly ClusteredServiceContainer[],
): Promise<void> {
  const config = containers[0]?.config;
  assert(config !== undefined, 'there is no service');
  const acks = new ServiceAcks(containers.length);
  const link = await ServiceLink.open(archive.aeron, { ...config, serviceCount: containers.length });
  link.handlers = { ServiceAck: (ack) => acks.add(ack.toObject()), onServiceMessage: () => undefined };
  const wait = (probe: () => unknown): Promise<unknown> =>
    waitFor(call, Number.POSITIVE_INFINITY, () => {
      while (link.poll() > 0) {
        // Timers and messages that the services ask for are in the log already.
      }
      return probe();
    });
  await addCounters(archive, config.clusterId, contents, containers.length);
  await wait(() => acks.take());
  const { logRecordingId, logPosition: endPosition } = contents;
  const position = contents.latest?.[0].logPosition ?? 0;
  if (position < endPosition) {
    const { replayChannel, replayStreamId } = config;
    const { image, subscription } = await archive.replay(logRecordingId, replayChannel, replayStreamId, {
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
    await wait(() => acks.take());
    subscription.close(); // it has held the replay at its start until all services joined
  }
  let hasEnded = false;
  void Promise.allSettled(containers.map(({ closed }) => closed)).then(() => {
    hasEnded = true;
  });
  link.post('ServiceTerminationPosition', { logPosition: endPosition, ackRequired: false });
  await wait(() => hasEnded || undefined);
}

async function addCounters(
  { aeron }: AeronArchive,
  clusterId: number,
  { latest, logPosition }: BackupContents,
  serviceCount: number,
): Promise<void> {
  const commit = clusterCounter('COMMIT_POSITION', clusterId);
  (await aeron.addCounter(commit.typeId, commit)).set(logPosition);
  const start = latest?.[0] ?? { leadershipTermId: -1, logPosition: 0, timestamp: 0 };
  const snapshotRecordingIds = latest?.slice(1).map(({ recordingId }) => recordingId) ?? [];
  const recovery = recoveryCounter(clusterId, { ...start, snapshotRecordingIds, serviceCount });
  await aeron.addCounter(recovery.typeId, recovery);
}
