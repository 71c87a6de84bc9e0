// SPDX-License-Identifier: Apache-2.0
/**
 * Assembles a service container for the calling thread. Each step needs the ones before it, and a step that fails rolls
 * them back:
 *
 *     mark file ─▶ Aeron client ─▶ counters ─▶ streams from and to the consensus module ─▶ agent
 */
import { losslessChannel } from '@aeron/archive/internal';
import { resolveArchiveClientOptions } from '@aeron/archive/low-level';
import { Aeron } from '@aeron/client';
import { formatVersion } from '@aeron/codecs/internal';
import { MARK_FILE_HEADER_MEMBER_ID_OFFSET } from '@aeron/codecs/internal-cluster';
import {
  type AtomicBuffer,
  checkArgument,
  createIdleStrategy,
  Expect,
  type MarkFile,
  MESSAGE_HEADER_LENGTH,
  type Server,
  ServerErrorHandler,
  withFields,
} from '@aeron/core/internal';
import { CLUSTER_PROTOCOL_VERSION } from '../config/versions.ts';
import { startWithClusterMarkFile, writeClusterMarkFile } from '../files/cluster-mark-file.ts';
import { serviceFilesDirectory } from '../files/service-file-list.ts';
import { ArchiveFileSource } from '../recordings/file-sources.ts';
import type { ServiceLogState } from '../state/service-log-state.ts';
import { addContainerCounters } from '../status/component-counters.ts';
import { Readiness } from '../status/readiness.ts';
import { ClientSessions } from './client-sessions.ts';
import { Cluster } from './cluster.ts';
import { nowMsOf } from './cluster-time.ts';
import type { ContainerPlan } from './container-options.ts';
import type { ContainerConfig } from './container-settings.ts';
import { CostMeter } from './cost-meter.ts';
import { DigestBuilder } from './digest-builder.ts';
import { FileMaintenance } from './file-maintenance.ts';
import { FileStore } from './file-store.ts';
import { LogEntries, LogReader } from './log-entries.ts';
import { ModuleLink } from './module-link.ts';
import { ModuleRequests } from './module-requests.ts';
import { OnlineFileRepair } from './online-file-repair.ts';
import { ReplayCost } from './replay-cost.ts';
import { ResultRecord } from './result-record.ts';
import { RollbackGuard } from './rollback-guard.ts';
import { ServiceAgent } from './service-agent.ts';
import { ServiceCallbacks } from './service-callbacks.ts';
import { type EntryPositions, EntryProgress, readEntryPositions, ServiceFailures } from './service-failures.ts';
import { ServiceFiles } from './service-files.ts';
import { ServiceIoObserver } from './service-io-observer.ts';
import { StandbyReaders } from './standby-readers.ts';

/** Each cluster has 100 stream ids for archive responses: first the consensus module's, then the services'. */
const STREAMS_PER_CLUSTER = 100;
const RESPONSE_STREAM_ID_OFFSET = 121;

type ContainerServer = Server & { readonly failures: ServiceFailures };

/** @throws AeronError ACTIVE_MARK_FILE if another process runs the service; DRIVER_TIMEOUT without a media driver. */
export async function assembleContainer(plan: ContainerPlan): Promise<ContainerServer> {
  let previousRunPositions: EntryPositions = { appliedPosition: 0, skippedPosition: 0 };
  const onExisting = (buffer: AtomicBuffer): void => {
    previousRunPositions = readEntryPositions(buffer);
  };
  const owner = { component: 'CONTAINER', serviceId: plan.config.serviceId, onExisting } as const;
  return startWithClusterMarkFile(plan, owner, async (markFile) => {
    const errors = new ServerErrorHandler(markFile, plan.platform.clock, plan);
    const aeron = await connectToDriver(plan, errors);
    try {
      return await assemble(plan, { markFile, previousRunPositions }, errors, aeron);
    } catch (error) {
      await aeron.close();
      throw error;
    }
  });
}

function connectToDriver(
  { config, platform, driverAgentInvoker, logger, signal }: ContainerPlan,
  { onError }: ServerErrorHandler,
): Promise<Aeron> {
  return Aeron.connect({
    platform,
    aeronDirectoryName: config.aeronDirectoryName,
    driverTimeoutMs: config.driverTimeoutMs,
    clientName: config.serviceName,
    useConductorAgentInvoker: true,
    errorHandler: onError,
    logger,
    subscriberErrorHandler: (error) => {
      throw error;
    },
    ...(driverAgentInvoker === undefined ? {} : { driverAgentInvoker }),
    ...(signal === undefined ? {} : { signal }),
  });
}

async function assemble(
  plan: ContainerPlan,
  { markFile, previousRunPositions }: { readonly markFile: MarkFile; readonly previousRunPositions: EntryPositions },
  errors: ServerErrorHandler,
  aeron: Aeron,
): Promise<ContainerServer> {
  const { config, platform, service, logger } = plan;
  const { clock } = platform;
  const { serviceId, controlChannel } = config;
  const { onError } = errors;
  const [counters, publication, subscription] = await Promise.all([
    addContainerCounters(aeron, config, logger),
    aeron.addPublication(controlChannel, config.consensusModuleStreamId),
    aeron.addSubscription(losslessChannel(controlChannel), config.serviceStreamId),
  ]);
  errors.counter = counters.errors;
  const state: ServiceLogState = {
    memberId: -1,
    role: 'FOLLOWER',
    logPosition: -1,
    time: 0,
    timeExact: undefined,
    timeUnit: undefined,
    leadershipTermId: -1,
  };
  const link = new ModuleLink(publication, serviceId);
  const meter = new CostMeter(link, state, serviceId);
  const ioObserver = newIoObserver(plan, state, link, onError);
  const countError = (): void => {
    if (!counters.errors.isClosed) {
      counters.errors.increment();
    }
  };
  const entry = () => ({ logPosition: state.logPosition, timeMs: nowMsOf(state) });
  const failures = new ServiceFailures({
    serviceId,
    clock,
    onError: errors.onCallerError,
    count: countError,
    entry,
    previousRunPositions,
  });
  const holdResponses = (): void => {
    if (link.hasExtendedProtocol && state.role === 'LEADER') {
      link.hold.failedPosition = state.logPosition;
    }
  };
  const skipPositions = config.skipPositions.map(Number);
  const progress = new EntryProgress({ ...counters, markFile: markFile.buffer, previousRunPositions, skipPositions });
  const callbacks = new ServiceCallbacks({ ioObserver, failures, progress, state, holdResponses });
  const maxTotalLength = Math.max(aeron.platform.host.heapBytes / 8, 2 * config.egressQueueBytes);
  const egress = { aeron, state, ioObserver, maxWaitingLength: config.egressQueueBytes, maxTotalLength, onError };
  const sessions = new ClientSessions(link, egress);
  const shared = { clock, config, service, state, link, meter, ioObserver, callbacks, sessions, logger, onError };
  const { isRespondingService } = config;
  const readers = new StandbyReaders({ ...shared, sessions: new ClientSessions(link, egress), isRespondingService });
  const rollbackGuard = new RollbackGuard({ ...shared, failures });
  const entries = new LogEntries({ ...shared, rollbackGuard });
  const readiness = new Readiness(counters.problems, logger);
  const store = new FileStore(platform.files, serviceFilesDirectory(config.clusterDirectoryName, serviceId));
  const archiveConfig = archiveConfigOf(plan, aeron, errors);
  const fileDependencies = { ...shared, platform, store };
  const fileRepair = new OnlineFileRepair({
    ...fileDependencies,
    corruptBytes: counters.corruptBytes,
    openSource: (archive) => new ArchiveFileSource({ aeron, config: archiveConfig }, archive, config.clusterId),
  });
  const mayReuseNames = service.hasTypedCalls !== true;
  const files = new FileMaintenance({ ...fileDependencies, serviceId, mayReuseNames, fileRepair, readiness });
  const serviceFiles = new ServiceFiles({ store, state, callbacks, corruption: fileRepair });
  const dependencies = {
    ...shared,
    aeron,
    archiveConfig,
    cluster: new Cluster(
      aeron,
      { ...plan.sources, config, onError, logger },
      { state, callbacks, link, sessions, ioObserver, meter, files: serviceFiles },
    ),
    readers,
    files,
    requests: new ModuleRequests(subscription, { ...shared, readers, files }),
    entries,
    reader: new LogReader(entries, { ...shared, store }, config.logFragmentLimit),
    replayCost: new ReplayCost(counters),
    rollbackGuard,
    readiness,
    cycleTracker: counters.cycles,
    snapshotTracker: counters.snapshots,
    pauses: counters.pauses,
    onMember: (memberId: number) => {
      logger.memberId = memberId;
      markFile.buffer.putInt32(MESSAGE_HEADER_LENGTH + MARK_FILE_HEADER_MEMBER_ID_OFFSET, memberId);
    },
  };
  writeMarkFileHeader(config, markFile);
  markFile.signalReady(CLUSTER_PROTOCOL_VERSION, clock.epochMs());
  const logStop = logger.logStart(
    `service ${serviceId}`,
    withFields`appVersion=${formatVersion(config.appVersion)} directory=${config.clusterDirectoryName}`,
  );
  return {
    failures,
    agent: new ServiceAgent(dependencies, markFile, counters.heartbeat),
    idleStrategy: createIdleStrategy(config.idleStrategy, { initArgs: config.idleStrategyInitArgs }),
    onError,
    close: () => {
      void aeron.close();
      errors.close();
      markFile.close(); // close it last, because another process may run the service from then on
      logStop();
    },
  };
}

function newIoObserver(
  { config, service, observer, platform, logger }: ContainerPlan,
  state: ServiceLogState,
  link: ModuleLink,
  onError: ServerErrorHandler['onError'],
): ServiceIoObserver {
  const hasTypedCalls = service.hasTypedCalls === true;
  const results = new ResultRecord({ platform, config, state, hasTypedCalls, logger, onError });
  const digests = config.checksDivergence
    ? new DigestBuilder(
        config,
        state,
        (digest) => link.postDigest(digest),
        (position) => results.isUnchecked(position),
      )
    : undefined;
  if (digests !== undefined) {
    checkArgument('responsesDependOn', service.responsesDependOn, Expect.optional(Expect.oneOf('role', 'member')));
    digests.responsesDependOn = service.responsesDependOn;
  }
  return new ServiceIoObserver(state, digests, results, observer);
}

function archiveConfigOf({ config, platform }: ContainerPlan, aeron: Aeron, { onError }: ServerErrorHandler) {
  const { archiveControlChannel, archiveControlStreamId, clusterId, serviceId, serviceName } = config;
  return resolveArchiveClientOptions({
    aeron,
    platform,
    errorHandler: onError,
    controlRequestChannel: archiveControlChannel,
    controlRequestStreamId: archiveControlStreamId,
    controlResponseChannel: archiveControlChannel,
    controlResponseStreamId: clusterId * STREAMS_PER_CLUSTER + RESPONSE_STREAM_ID_OFFSET + serviceId,
    clientName: serviceName,
  });
}

function writeMarkFileHeader(config: ContainerConfig, markFile: MarkFile): void {
  writeClusterMarkFile(markFile, 'CONTAINER', {
    archiveStreamId: config.archiveControlStreamId,
    serviceStreamId: config.serviceStreamId,
    consensusModuleStreamId: config.consensusModuleStreamId,
    ingressStreamId: -1,
    memberId: -1,
    serviceId: config.serviceId,
    errorBufferLength: config.errorBufferLength,
    clusterId: config.clusterId,
    aeronDirectory: config.aeronDirectoryName,
    controlChannel: config.controlChannel,
    ingressChannel: '',
    serviceName: config.serviceName,
    authenticator: '',
    servicesClusterDir: config.clusterDirectoryName,
  });
}
