// SPDX-License-Identifier: Apache-2.0
/**
 * Assembles an archive for the calling thread: all agents, or the conductor alone with recorder and replayer in
 * dedicated threads. Each step needs the ones before it, and a step that fails undoes them:
 *
 *     mark file ─▶ catalog and repairs ─▶ Aeron client ─▶ counters ─▶ control channels ─▶ other agents ─▶ conductor
 */
import { Aeron, type Subscription } from '@aeron/client';
import { createPeerWarner, failClosed } from '@aeron/client/internal';
import {
  archiveEvents,
  ChannelUri,
  checkListening,
  createEventSource,
  DirectoryRegistration,
  hasTransportSecurity,
  PeerQuotas,
  preferFastestReceiver,
} from '@aeron/codecs/internal';
import type { ErrorHandler } from '@aeron/core';
import {
  AgentOutbox,
  type AgentQueues,
  AgentThreads,
  checkNoNewerFiles,
  createRingQueueMemory,
  INT32_MAX,
  type MarkFile,
  type Server,
  ServerErrorHandler,
  startWithMarkFile,
  ThreadLocalQueues,
  toError,
  updateMarkFileLink,
  VERSION,
} from '@aeron/core/internal';
import type { ArchiveEvents } from '../common/archive-events.ts';
import type { ArchiveConfig } from '../config/archive-config.ts';
import { threadIdleStrategy } from '../config/idle-strategies.ts';
import { ARCHIVE_FILES_VERSION } from '../storage/catalog-layout.ts';
import { agentThreadSpecs } from './agent-thread.ts';
import type { ArchiveSetup } from './archive-setup.ts';
import { MARK_LINK_NAME, markFileOptions, writeMarkFileHeader } from './base/archive-mark-file.ts';
import type { ConductorDependencies } from './base/conductor-dependencies.ts';
import { Durability } from './base/durability.ts';
import { RecordingEvents } from './base/recording-events.ts';
import { addServerCounters } from './base/server-counters.ts';
import { Sessions } from './base/sessions.ts';
import {
  ARCHIVE_QUEUE_NAMES,
  type ArchiveQueueContents,
  createSharedAgent,
  threadQueues,
} from './conductor/archive-agents.ts';
import { ArchiveConductor } from './conductor/archive-conductor.ts';
import { ControlSessions } from './conductor/control-sessions.ts';
import { DiskLimits } from './conductor/disk-limits.ts';
import { hasRetention, Retention } from './conductor/retention.ts';
import { Scrubber } from './conductor/scrubber.ts';
import { createOperations } from './conductor/server-operations.ts';
import { ArchiveIdCheck, checkEndpoints } from './conductor/start-checks.ts';
import { type ArchiveStorage, openStorage, usesNativeFileFormat } from './open-storage.ts';
import { diskLimitsOf } from './rules/disk-limit-rules.ts';

export interface ArchiveServer extends Server {
  readonly archiveId: bigint;
}

/** Resources of a running archive that must be closed, besides its agents. */
interface Resources {
  readonly markFile: MarkFile;
  readonly errors: ServerErrorHandler;
  readonly events: ArchiveEvents;
  readonly directoryRegistration: DirectoryRegistration;
  readonly storage: ArchiveStorage;
  readonly aeron: Aeron;
}

/**
 * Assembles the archive, and resolves when it can serve clients.
 *
 * @throws AeronError ACTIVE_MARK_FILE if another archive uses the directory; DRIVER_TIMEOUT without a media driver;
 * REGISTRATION if the driver rejects the control channels; ARCHIVE if the directory has an incompatible version; or
 * what the file system reports.
 */
export async function assembleArchiveServer(setup: ArchiveSetup): Promise<ArchiveServer> {
  const { platform, config, hooks, signal } = setup;
  checkNoNewerFiles(platform.files, config.archiveDirectoryName);
  platform.files.createDirectories(config.archiveDirectoryName);
  platform.files.createDirectories(config.markFileDirectoryName);
  return startWithMarkFile(
    platform,
    markFileOptions(config, { logger: hooks.logger, signal }, usesNativeFileFormat(platform.files, config)),
    async (markFile) => {
      const linkPath = `${config.archiveDirectoryName}/${MARK_LINK_NAME}`;
      updateMarkFileLink(platform.files, linkPath, config.archiveDirectoryName, config.markFileDirectoryName);
      const errors = new ServerErrorHandler(markFile, platform.clock, hooks);
      const events = createEventSource(archiveEvents, platform);
      const storage = openStorage(platform, config, { logger: hooks.logger, events }, setup.checksums.recorder);
      try {
        const aeron = await connectToDriver(setup, errors.onError);
        const directoryRegistration = new DirectoryRegistration(platform);
        return await assemble(setup, { markFile, errors, events, directoryRegistration, storage, aeron });
      } catch (error) {
        storage.catalog.close();
        throw error;
      }
    },
  );
}

async function assemble(setup: ArchiveSetup, resources: Resources): Promise<ArchiveServer> {
  const { platform, config } = setup;
  const { markFile, errors, events, directoryRegistration, aeron } = resources;
  const { onError } = errors;
  try {
    checkListening('an archive', config.controlChannelEnabled ? [ChannelUri.parse(config.controlChannel)] : [], {
      hasKeys: hasTransportSecurity(aeron.countersReader),
      trustNetwork: config.trustNetwork,
    });
    const archiveId = config.archiveId ?? BigInt(aeron.clientId);
    const enforcedLimits = config.retentionDryRun ? [] : diskLimitsOf(config);
    const counters = await addServerCounters(aeron, archiveId, config, enforcedLimits);
    errors.counter = counters.errors;
    counters.repairedRecordings.set(resources.storage.repairCount);
    const queueMemory = createRingQueueMemory<ArchiveQueueContents>(ARCHIVE_QUEUE_NAMES);
    const isDedicated = config.threadingMode === 'DEDICATED';
    const thread = { platform, wakeFile: aeron.waitSchedule.file, counters: aeron.countersReader };
    const queues = isDedicated
      ? threadQueues(queueMemory, counters.cycles, thread)
      : new ThreadLocalQueues<ArchiveQueueContents>();
    const recordingEvents = await addRecordingEvents(aeron, config);
    const operations = createOperations(
      createConductorDependencies(setup, resources, { archiveId, counters, queues, recordingEvents }),
    );
    operations.dependencies.sessions.add(new Scrubber(operations));
    if (operations.dependencies.diskLimits.length > 0) {
      operations.dependencies.sessions.add(new DiskLimits(operations));
    }
    if (hasRetention(config)) {
      operations.dependencies.sessions.add(new Retention(operations, setup.hooks.logger));
    }
    operations.recordings.resume();
    const subscriptions = await addControlSubscriptions(aeron, config);
    const controlSessions = new ControlSessions(operations, subscriptions);
    checkEndpoints(operations.dependencies, setup.hooks.logger);
    operations.dependencies.sessions.add(new ArchiveIdCheck(operations.dependencies));
    const conductor = new ArchiveConductor(operations, controlSessions, queues, setup.threadSharing);
    const threads = isDedicated
      ? await AgentThreads.start(platform, agentThreadSpecs(config, queueMemory, counters), onError)
      : undefined;
    writeMarkFileHeader(markFile, config, archiveId);
    markFile.signalReady(ARCHIVE_FILES_VERSION, platform.clock.epochMs());
    directoryRegistration.open(config.archiveDirectoryName);
    if (events.isAnyOn) {
      events.log('START', { version: VERSION });
    }
    const fileIoCounterIds = counters.fileIo;
    const agentDependencies = { ...thread, config, checksums: setup.checksums, fileIoCounterIds, queues, onError };
    return {
      archiveId,
      agent: isDedicated ? conductor : createSharedAgent(agentDependencies, conductor),
      idleStrategy: threadIdleStrategy('conductor', config, setup.threadSharing),
      threads,
      onError,
      close: () => closeResources(resources),
    };
  } catch (error) {
    await aeron.close();
    throw error;
  }
}

type AssembledDependencies = Pick<ConductorDependencies, 'archiveId' | 'counters' | 'recordingEvents'> & {
  readonly queues: AgentQueues<ArchiveQueueContents>;
};

function createConductorDependencies(
  { platform, config, authenticator, authorisationService, hooks }: ArchiveSetup,
  { markFile, errors, events, storage, aeron }: Resources,
  { archiveId, counters, queues, recordingEvents }: AssembledDependencies,
): ConductorDependencies {
  const { onError } = errors;
  const sessions = new Sessions(onError);
  if (recordingEvents !== undefined) {
    sessions.add(recordingEvents);
  }
  let nextSessionId = platform.host.randomInt32() & INT32_MAX;
  const recorder = new AgentOutbox(queues.proxy('to-recorder'));
  return Object.freeze({
    config,
    platform,
    archiveId,
    aeron,
    counters,
    markFile,
    catalog: storage.catalog,
    pendingChanges: storage.pendingChanges,
    store: storage.store,
    hasCustomChecksum: storage.hasCustomChecksum,
    warnWeakSettings: storage.warnWeakSettings,
    diskLimits: diskLimitsOf(config),
    durability: new Durability({ ...storage, recorder, sessions }),
    recorder,
    replayer: new AgentOutbox(queues.proxy('to-replayer')),
    authenticator,
    authorisationService: failClosed(authorisationService, onError),
    sessions,
    recordingEvents,
    events,
    nextSessionId: () => nextSessionId++,
    onError,
    logger: hooks.logger,
    warn: createPeerWarner(
      new PeerQuotas('ARCHIVE_WARNINGS', counters.limits.ARCHIVE_WARNINGS),
      platform.clock,
      onError,
    ),
  });
}

/** Closes the resources. The mark file is closed last, because that unlocks the directory for other archives. */
function closeResources({ markFile, errors, directoryRegistration, storage, aeron }: Resources): void {
  directoryRegistration.close();
  try {
    storage.catalog.close();
  } catch (error) {
    // Only report the error and continue closing. The next start repairs whatever did not reach the disk.
    errors.onError(toError(error));
  }
  void aeron.close();
  errors.close();
  markFile.close();
}

/** Connects to the media driver, waiting for it to start if necessary. @throws AeronError DRIVER_TIMEOUT. */
function connectToDriver(
  { platform, config, driverAgentInvoker, hooks, signal }: ArchiveSetup,
  errorHandler: ErrorHandler,
): Promise<Aeron> {
  const { aeronDirectoryName, archiveId, driverTimeoutMs } = config;
  return Aeron.connect({
    platform,
    aeronDirectoryName,
    driverTimeoutMs,
    clientName: archiveId === undefined ? 'archive' : `archive archiveId=${archiveId}`,
    useConductorAgentInvoker: true,
    errorHandler,
    logger: hooks.logger,
    subscriberErrorHandler: (error) => {
      throw error;
    },
    ...(driverAgentInvoker === undefined ? {} : { driverAgentInvoker }),
    ...(signal === undefined ? {} : { signal }),
  });
}

/** Adds the subscriptions for client requests. @throws RegistrationError if the driver rejects a channel. */
function addControlSubscriptions(aeron: Aeron, config: ArchiveConfig): Promise<readonly Subscription[]> {
  const subscriptions = [aeron.addSubscription(config.localControlChannel, config.localControlStreamId)];
  if (config.controlChannelEnabled) {
    const uri = ChannelUri.parse(config.controlChannel);
    uri.put('sparse', String(config.controlTermBufferSparse));
    if (hasTransportSecurity(aeron.countersReader) && !uri.containsKey('security')) {
      // Admit keys with the role `replica` too, because backups and standbys copy recordings.
      uri.put('security', 'replicas');
    }
    subscriptions.push(aeron.addSubscription(uri.toString(), config.controlStreamId));
  }
  return Promise.all(subscriptions);
}

/** Adds the publication for recording events, if they are enabled. @throws RegistrationError. */
async function addRecordingEvents(aeron: Aeron, config: ArchiveConfig): Promise<RecordingEvents | undefined> {
  const { recordingEventsEnabled, recordingEventsChannel, recordingEventsStreamId } = config;
  if (!recordingEventsEnabled || recordingEventsChannel === undefined) {
    return undefined;
  }
  const channel = preferFastestReceiver(ChannelUri.parse(recordingEventsChannel)).toString();
  return new RecordingEvents(await aeron.addExclusivePublication(channel, recordingEventsStreamId));
}
