// SPDX-License-Identifier: Apache-2.0
/**
 * Assembles a service container for the calling thread. Each step needs the ones before it, and a step that fails
 * undoes them:
 *
 *     mark file ─▶ Aeron client ─▶ counters ─▶ streams from and to the consensus module ─▶ agent
 */

import { resolveArchiveClientOptions } from '@aeron/archive/low-level';
import { Aeron } from '@aeron/client';
import { MARK_FILE_HEADER_MEMBER_ID_OFFSET } from '@aeron/codecs/cluster';
import {
  type AtomicBuffer,
  createIdleStrategy,
  type MarkFile,
  MESSAGE_HEADER_LENGTH,
  type Server,
  ServerErrors,
  startWithMarkFile,
} from '@aeron/core/internal';
import { CLUSTER_PROTOCOL_VERSION } from '../config/protocol-version.ts';
import { DigestBuilder } from '../divergence/digest-builder.ts';
import {
  clusterMarkFileOptions,
  FILE_PAGE_SIZE,
  linkClusterMarkFile,
  writeClusterMarkFile,
} from '../files/cluster-mark-file.ts';
import { hasRecord } from '../files/member-record.ts';
import { addContainerCounters } from '../status/container-counters.ts';
import { Readiness } from '../status/readiness.ts';
import { Cluster } from './cluster.ts';
import type { ContainerConfig } from './config/container-config.ts';
import type { ContainerPlan } from './container-options.ts';
import { EntryProgress, type PastEntries, readPastEntries } from './entry-progress.ts';
import { LogEntries, LogReader } from './log/log-entries.ts';
import type { LogState } from './log-state.ts';
import { ModuleLink } from './module-link.ts';
import { ModuleRequests } from './module-requests.ts';
import { ServiceTap } from './observe/service-tap.ts';
import { ServiceAgent } from './service-agent.ts';
import { ServiceCallbacks } from './service-callbacks.ts';
import { ServiceFailures } from './service-failures.ts';
import { ClientSessions } from './sessions/client-sessions.ts';
import { StandbyReaders } from './standby-readers.ts';

/**
 * Response streams of the archive: each cluster has 100, and those of its services follow that of the consensus module.
 */
const STREAMS_PER_CLUSTER = 100;
const FIRST_RESPONSE_STREAM = 121;

type ContainerServer = Server & { readonly failures: ServiceFailures };

/** @throws AeronError ACTIVE_MARK_FILE if another process runs the service; DRIVER_TIMEOUT without a media driver. */
export async function assembleContainer(plan: ContainerPlan): Promise<ContainerServer> {
  const { config, platform, notice, signal } = plan;
  const { serviceId, clusterDirectoryName, markFileDirectoryName: markDirectory, errorBufferLength } = config;
  const facts = { component: 'CONTAINER', serviceId, markDirectory } as const;
  platform.files.createDirectories(clusterDirectoryName);
  platform.files.createDirectories(markDirectory);
  const options = clusterMarkFileOptions({
    ...facts,
    isOwn: hasRecord(platform.files, clusterDirectoryName),
    errorBufferLength,
    filePageSize: FILE_PAGE_SIZE,
    notice,
    signal,
  });
  let past: PastEntries = { appliedPosition: 0, skippedPosition: 0 };
  const checkExisting = (buffer: AtomicBuffer) => {
    past = readPastEntries(buffer);
    return options.checkExisting?.(buffer);
  };
  return startWithMarkFile(platform, { ...options, checkExisting }, async (markFile) => {
    linkClusterMarkFile(platform.files, facts, clusterDirectoryName);
    const errors = new ServerErrors(markFile, platform.clock, plan);
    const aeron = await connectToDriver(plan, errors);
    try {
      return await assemble(plan, { markFile, past }, errors, aeron);
    } catch (error) {
      await aeron.close();
      throw error;
    }
  });
}

function connectToDriver(
  { config, platform, driverAgentInvoker, signal }: ContainerPlan,
  { onError }: ServerErrors,
): Promise<Aeron> {
  return Aeron.connect({
    platform,
    aeronDirectoryName: config.aeronDirectoryName,
    clientName: config.serviceName,
    useConductorAgentInvoker: true,
    errorHandler: onError,
    subscriberErrorHandler: (error) => {
      throw error;
    },
    ...(driverAgentInvoker === undefined ? {} : { driverAgentInvoker }),
    ...(signal === undefined ? {} : { signal }),
  });
}

async function assemble(
  plan: ContainerPlan,
  { markFile, past }: { readonly markFile: MarkFile; readonly past: PastEntries },
  errors: ServerErrors,
  aeron: Aeron,
): Promise<ContainerServer> {
  const { config, platform } = plan;
  const { serviceId, controlChannel } = config;
  const { onError } = errors;
  const [counters, publication, subscription] = await Promise.all([
    addContainerCounters(aeron, config),
    aeron.addPublication(controlChannel, config.consensusModuleStreamId),
    aeron.addSubscription(controlChannel, config.serviceStreamId),
  ]);
  errors.counter = counters.errors;
  const state: LogState = {
    memberId: -1,
    role: 'FOLLOWER',
    logPosition: -1,
    time: 0,
    timeUnit: undefined,
    leadershipTermId: -1,
  };
  const { service } = plan;
  const link = new ModuleLink(publication, serviceId);
  const tap = newTap(plan, state, link);
  const count = (): void => void (counters.errors.isClosed || counters.errors.increment());
  const failures = new ServiceFailures({ serviceId, clock: platform.clock, onError, count });
  const holdAnswers = (): void => {
    if (link.hasExtendedProtocol && state.role === 'LEADER') {
      link.hold.failedPosition = state.logPosition;
    }
  };
  const skipPositions = config.skipPositions.map(Number);
  const progress = new EntryProgress({ ...counters, markFile: markFile.buffer, past, skipPositions });
  const callbacks = new ServiceCallbacks({ tap, failures, progress, state, holdAnswers });
  const egress = { aeron, state, tap, maxWaitingLength: config.egressQueueLength, onError };
  const sessions = new ClientSessions(link, egress);
  const readers = new StandbyReaders({
    service,
    callbacks,
    state,
    sessions: new ClientSessions(link, egress),
    clock: platform.clock,
    isRespondingService: config.isRespondingService,
  });
  const entries = new LogEntries({ service, link, callbacks, state, tap, sessions, config, onError });
  const dependencies = {
    aeron,
    clock: platform.clock,
    config,
    archiveConfig: archiveConfigOf(plan, aeron, errors),
    service,
    cluster: new Cluster(aeron, { ...plan.sources, config, onError }, { state, callbacks, link, sessions, tap }),
    callbacks,
    tap,
    state,
    sessions,
    readers,
    link,
    requests: new ModuleRequests(subscription, link, platform.clock, { service, callbacks, sessions, readers, state }),
    entries,
    reader: new LogReader(entries, link, config.logFragmentLimit, platform.clock),
    readiness: new Readiness(counters.problems, plan.notice),
    cycleTracker: counters.cycles,
    snapshotTracker: counters.snapshots,
    onError,
    onMember: (memberId: number) =>
      markFile.buffer.putInt32(MESSAGE_HEADER_LENGTH + MARK_FILE_HEADER_MEMBER_ID_OFFSET, memberId),
  };
  writeHeader(config, markFile);
  markFile.signalReady(CLUSTER_PROTOCOL_VERSION, platform.clock.epochMs());
  return {
    failures,
    agent: new ServiceAgent(dependencies, markFile),
    idleStrategy: createIdleStrategy(config.idleStrategy, { initArgs: config.idleStrategyInitArgs }),
    onError,
    close: () => {
      void aeron.close();
      errors.close();
      markFile.close(); // last: from then on another process may run the service
    },
  };
}

function newTap({ config, service, observer }: ContainerPlan, state: LogState, link: ModuleLink): ServiceTap {
  const digests = config.checksDivergence
    ? new DigestBuilder(config, state, (digest) => link.postDigest(digest))
    : undefined;
  const tap = new ServiceTap(state, digests, observer);
  if (service.onRoleChange !== undefined) {
    tap.onLocalFact('knowsRole');
  }
  if (service.onNewLeadershipTerm !== undefined) {
    tap.onLocalFact('knowsLeaderId');
  }
  return tap;
}

function archiveConfigOf({ config, platform }: ContainerPlan, aeron: Aeron, { onError }: ServerErrors) {
  const { archiveControlChannel, archiveControlStreamId, clusterId, serviceId, serviceName } = config;
  return resolveArchiveClientOptions({
    aeron,
    platform,
    errorHandler: onError,
    controlRequestChannel: archiveControlChannel,
    controlRequestStreamId: archiveControlStreamId,
    controlResponseChannel: archiveControlChannel,
    controlResponseStreamId: clusterId * STREAMS_PER_CLUSTER + FIRST_RESPONSE_STREAM + serviceId,
    clientName: serviceName,
  });
}

function writeHeader(config: ContainerConfig, markFile: MarkFile): void {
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
