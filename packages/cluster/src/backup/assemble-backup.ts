// SPDX-License-Identifier: Apache-2.0
/**
 * Assembles a backup: mark file, recording log, Aeron client, counters, local archive. A step that fails undoes those
 * before it.
 */

import { protectRecordings } from '@aeron/archive/internal';
import { AsyncConnect, resolveArchiveClientOptions } from '@aeron/archive/low-level';
import { Aeron } from '@aeron/client';
import { pollUntil } from '@aeron/client/internal';
import { clusterEvents, findEvents, NULL_VALUE, ServedDirectory } from '@aeron/codecs/internal';
import {
  createIdleStrategy,
  type MarkFile,
  polling,
  type Server,
  ServerErrors,
  startWithMarkFile,
} from '@aeron/core/internal';
import { CLUSTER_PROTOCOL_VERSION } from '../config/protocol-version.ts';
import {
  clusterMarkFileOptions,
  FILE_PAGE_SIZE,
  linkClusterMarkFile,
  writeClusterMarkFile,
} from '../files/cluster-mark-file.ts';
import { MemberFiles } from '../files/member-files.ts';
import { clusterCounter } from '../status/cluster-counter-details.ts';
import type { ClusterCounterName } from '../status/cluster-counters.ts';
import { BackupAgent } from './backup-agent.ts';
import { type BackupDependencies, CLUSTER_BACKUP_STATES, type ClusterBackupState } from './backup-dependencies.ts';
import type { BackupPlan } from './backup-options.ts';

export function assembleBackup(plan: BackupPlan, emit: BackupDependencies['emit']): Promise<Server> {
  const { config, notice, platform, properties } = plan;
  const { aeronDirectoryName, clusterDirectoryName, errorBufferLength } = config;
  const facts = { component: 'BACKUP', serviceId: NULL_VALUE, markDirectory: config.markFileDirectoryName } as const;
  platform.files.createDirectories(clusterDirectoryName);
  platform.files.createDirectories(facts.markDirectory);
  const options = clusterMarkFileOptions({ ...facts, errorBufferLength, filePageSize: FILE_PAGE_SIZE, notice });
  return startWithMarkFile(platform, options, async (markFile) => {
    linkClusterMarkFile(platform.files, facts, clusterDirectoryName);
    const errors = new ServerErrors(markFile, platform.clock, plan);
    const { onError } = errors;
    const memberFiles = new MemberFiles(platform, clusterDirectoryName, { canRepair: false, onError });
    const { recordingLog } = memberFiles;
    const servedDirectory = new ServedDirectory(platform);
    let aeron: Aeron | undefined;
    const release = (): void => {
      servedDirectory.close();
      memberFiles.close();
      void aeron?.close();
      errors.close();
    };
    try {
      const clientName = `cluster-backup clusterId=${config.clusterId}`;
      aeron = await Aeron.connect({
        platform,
        properties,
        aeronDirectoryName,
        clientName,
        useConductorAgentInvoker: true,
        errorHandler: onError,
      });
      errors.counter = await addCounter(aeron, plan, 'BACKUP_ERRORS');
      const agent = await createAgent({ ...plan, aeron, emit, onError, memberFiles, recordingLog }, markFile);
      servedDirectory.open(clusterDirectoryName);
      const close = (): void => {
        release();
        markFile.close();
      };
      return { agent, idleStrategy: createIdleStrategy('sleep-ms', { initArgs: '1ms' }), onError, close };
    } catch (error) {
      release();
      throw error;
    }
  });
}

async function createAgent(
  dependencies: Omit<BackupDependencies, 'counters' | 'enter' | 'subscription'>,
  markFile: MarkFile,
): Promise<BackupAgent> {
  const { aeron, config, emit, platform } = dependencies;
  const counters = {
    state: await addCounter(aeron, dependencies, 'BACKUP_STATE'),
    logPosition: await addCounter(aeron, dependencies, 'BACKUP_LIVE_LOG_POSITION'),
    queryDeadline: await addCounter(aeron, dependencies, 'BACKUP_QUERY_DEADLINE'),
    snapshots: await addCounter(aeron, dependencies, 'BACKUP_SNAPSHOTS_RETRIEVED'),
  };
  const subscription = await aeron.addSubscription(config.consensusChannel, config.consensusStreamId);
  const archiveConfig = resolveArchiveClientOptions({
    errorHandler: dependencies.onError,
    ...dependencies.localOptions,
    aeron,
  });
  const connecting = new AsyncConnect(aeron, archiveConfig);
  const archive = await pollUntil(aeron, archiveConfig, () => connecting.poll());
  const protecting = polling(archive, protectRecordings(archive));
  await pollUntil(aeron, archiveConfig, () => protecting.next().done || undefined);
  const events = findEvents(clusterEvents, platform);
  let oldState: ClusterBackupState = 'BACKUP_QUERY';
  const enter = (newState: ClusterBackupState): void => {
    events.refresh();
    if (events.isOn.CLUSTER_BACKUP_STATE_CHANGE) {
      events.log('CLUSTER_BACKUP_STATE_CHANGE', { memberId: NULL_VALUE, oldState, newState, reason: '' });
    }
    oldState = newState;
    if (!counters.state.isClosed) {
      counters.state.set(CLUSTER_BACKUP_STATES[newState]);
    }
    emit('state', newState);
  };
  writeHeader(dependencies, markFile, archiveConfig.settings.controlRequestStreamId);
  markFile.signalReady(CLUSTER_PROTOCOL_VERSION, platform.clock.epochMs());
  return new BackupAgent({ ...dependencies, counters, enter, subscription }, archive, () =>
    markFile.updateActivity(platform.clock.epochMs()),
  );
}

function addCounter(aeron: Aeron, { config }: BackupPlan, name: ClusterCounterName) {
  const details = clusterCounter(name, config.clusterId);
  return aeron.addCounter(details.typeId, details);
}

function writeHeader({ config }: BackupPlan, markFile: MarkFile, archiveStreamId: number): void {
  writeClusterMarkFile(markFile, 'BACKUP', {
    archiveStreamId,
    serviceStreamId: NULL_VALUE,
    consensusModuleStreamId: NULL_VALUE,
    ingressStreamId: NULL_VALUE,
    memberId: NULL_VALUE,
    serviceId: NULL_VALUE,
    errorBufferLength: config.errorBufferLength,
    clusterId: config.clusterId,
    aeronDirectory: config.aeronDirectoryName,
    controlChannel: '',
    ingressChannel: '',
    serviceName: '',
    authenticator: '',
    servicesClusterDir: '',
  });
}
