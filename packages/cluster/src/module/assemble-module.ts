// SPDX-License-Identifier: Apache-2.0
/**
 * Assembles a consensus module for the calling thread. Each step needs the steps before it. If a step fails, the
 * earlier steps are rolled back:
 *
 *     mark file ─▶ record ─▶ Aeron client ─▶ streams to services and members ─▶ a new member's id ─▶ counters ─▶ agent
 */

import { resolveArchiveClientOptions } from '@aeron/archive/low-level';
import { Aeron } from '@aeron/client';
import { delay, failClosed } from '@aeron/client/internal';
import { checkListening, clusterEvents, createEventSource, DirectoryRegistration } from '@aeron/codecs/internal';
import {
  createIdleStrategy,
  type MarkFile,
  type Platform,
  type Server,
  ServerErrorHandler,
  withFields,
} from '@aeron/core/internal';
import { AddressCheck, memberEndpoints, startWithAddressCheck } from '../config/address-check.ts';
import { addressOf } from '../config/cluster-members.ts';
import type { ConsensusModuleConfig } from '../config/consensus-module-config.ts';
import { listeningChannels } from '../config/listening-channels.ts';
import { CLUSTER_PROTOCOL_VERSION } from '../config/versions.ts';
import type { StoredMembership } from '../consensus/addresses.ts';
import { identify, wrongOwnerRejection } from '../consensus/plan-start.ts';
import { reject, startRejectionError } from '../consensus/start-rejections.ts';
import { DigestExchange } from '../divergence/digest-exchange.ts';
import { requireAccessChecks } from '../files/access-checks.ts';
import { candidateTermOfMarkFile, startWithClusterMarkFile, writeClusterMarkFile } from '../files/cluster-mark-file.ts';
import { MemberFiles } from '../files/member-files.ts';
import { isRemoved } from '../files/removal-marker.ts';
import { isSecure } from '../protocol/client-security.ts';
import { SlewedClock } from '../state/cluster-clock.ts';
import { ReplicatedState } from '../state/replicated-state.ts';
import { SuppliedClock } from '../state/supplied-clock.ts';
import { addModuleCounters, awaitFreeClusterId } from '../status/component-counters.ts';
import { PauseMonitor } from '../status/pause-monitor.ts';
import { Readiness } from '../status/readiness.ts';
import type { ConsensusModulePlan } from './base/consensus-module-options.ts';
import { CurrentMembership } from './base/current-membership.ts';
import { ExtensionHost } from './base/extension-host.ts';
import { ServiceAcks } from './base/service-acks.ts';
import { ServiceLink } from './base/service-link.ts';
import { ConsensusModuleAgent } from './consensus-module-agent.ts';
import { MemberPositions } from './log/service-requests.ts';
import { joinCluster } from './peers/join-cluster.ts';
import { MemberInbox } from './peers/member-inbox.ts';

/** The offset of the module's response stream id within the range of stream ids that belongs to one cluster. */
const RESPONSE_STREAM_ID_OFFSET = 120;
const STREAMS_PER_CLUSTER = 100;
const MAX_BLOCKING_SLICE_NS = 500_000_000;
/** The pause between slices of blocking work. It is long enough for an idle driver and archive to run a duty cycle. */
const SLICE_PAUSE_MS = 100;

export type ModuleServer = Server & { readonly agent: ConsensusModuleAgent; readonly config: ConsensusModuleConfig };

/** The resources of a running module, besides its agent. */
interface Resources {
  readonly addresses: AddressCheck;
  readonly markFile: MarkFile;
  readonly errors: ServerErrorHandler;
  readonly memberFiles: MemberFiles;
  /** The member's id and configuration, or undefined if the member must first request them from a running cluster. */
  readonly storedMembership: StoredMembership | undefined;
}

export function assembleModule(plan: ConsensusModulePlan): Promise<ModuleServer> {
  const addresses = new AddressCheck(memberEndpoints(plan.config), plan.platform);
  return startWithAddressCheck(addresses, plan.logger, () => start(plan, addresses));
}

async function start(plan: ConsensusModulePlan, addresses: AddressCheck): Promise<ModuleServer> {
  const { config, platform, logger } = plan;
  const { files } = platform;
  const { clusterDirectoryName } = config;
  return startWithClusterMarkFile(plan, { component: 'CONSENSUS_MODULE', serviceId: -1 }, async (markFile) => {
    if (config.deleteClusterOnStart) {
      for (const name of files.list(clusterDirectoryName).filter((each) => !each.startsWith('cluster-mark'))) {
        files.deleteTree(`${clusterDirectoryName}/${name}`);
      }
    }
    // A removed member must not start, or it could form a second cluster with a member that lost its disk.
    if (isRemoved(files, clusterDirectoryName)) {
      throw startRejectionError(reject('REMOVED', ''), clusterDirectoryName);
    }
    requireAccessChecks(files, clusterDirectoryName, plan.policy);
    const errors = new ServerErrorHandler(markFile, platform.clock, plan);
    let storedMembership: StoredMembership | undefined;
    let deferredWrites: Iterable<string> = [];
    const memberFiles = new MemberFiles(platform, clusterDirectoryName, {
      canRepair: config.rejoinEnabled,
      identify: (record) => {
        const identity = identify(config, record);
        if (identity.action === 'reject') {
          throw startRejectionError(identity, clusterDirectoryName);
        }
        storedMembership = identity.action === 'start' ? identity.membership : undefined;
        return storedMembership;
      },
      initialTermId: candidateTermOfMarkFile(markFile),
      onError: errors.onError,
      deferWrites: (task) => {
        deferredWrites = task;
      },
    });
    await runInSlices(deferredWrites, platform, markFile);
    logger.memberId = storedMembership?.memberId;
    return connect(plan, { addresses, markFile, errors, memberFiles, storedMembership });
  });
}

/** Pauses between blocking steps to let a driver in this thread run, so a slow disk does not time out its clients. */
async function runInSlices(steps: Iterable<string>, { clock, scheduler }: Platform, markFile: MarkFile): Promise<void> {
  let startNs = clock.nanoTime();
  for (const _ of steps) {
    if (clock.nanoTime() - startNs >= MAX_BLOCKING_SLICE_NS) {
      markFile.updateActivity(clock.epochMs());
      await delay(scheduler, SLICE_PAUSE_MS);
      startNs = clock.nanoTime();
    }
  }
}

async function connect(plan: ConsensusModulePlan, resources: Resources): Promise<ModuleServer> {
  const { config, platform, signal } = plan;
  const { onError } = resources.errors;
  const aeron = await Aeron.connect({
    platform,
    aeronDirectoryName: config.aeronDirectoryName,
    driverTimeoutMs: config.driverTimeoutMs,
    clientName:
      config.agentRoleName ??
      `consensus-module clusterId=${config.clusterId} memberId=${resources.storedMembership?.memberId ?? 'new'}`,
    useConductorAgentInvoker: true,
    errorHandler: onError,
    logger: plan.logger,
    subscriberErrorHandler: (error) => {
      throw error;
    },
    ...(signal === undefined ? {} : { signal }),
  });
  try {
    const { trustNetwork } = config;
    checkListening('a cluster member', listeningChannels(config), { hasKeys: isSecure(aeron), trustNetwork });
    await awaitFreeClusterId(aeron, config.clusterId, signal);
    return await assemble(plan, resources, aeron);
  } catch (error) {
    await aeron.close();
    throw error;
  }
}

async function assemble(basePlan: ConsensusModulePlan, resources: Resources, aeron: Aeron): Promise<ModuleServer> {
  const { platform, authenticator, authorisationService, logger } = basePlan;
  const { markFile, errors, memberFiles } = resources;
  const { onError } = errors;
  const [serviceLink, consensusSubscription] = await Promise.all([
    ServiceLink.open(aeron, basePlan.config),
    MemberInbox.open(aeron, basePlan.config),
  ]);
  const storedMembership =
    resources.storedMembership ?? (await joinCluster(basePlan, { aeron, consensusSubscription, markFile, onError }));
  if (resources.storedMembership === undefined) {
    const { incarnationId, repairCause, latestTermId, memberId } = memberFiles.record;
    // The stored member id must match the assigned id. There are two exceptions: a record that is marked as lost, which
    // a repair replaces, and a record that was never used (no incarnation and no term).
    const mustMatchStoredMemberId = repairCause?.kind !== 'LOST' && (incarnationId !== undefined || latestTermId >= 0);
    const rejection = wrongOwnerRejection(mustMatchStoredMemberId ? memberId : undefined, storedMembership.memberId);
    if (rejection !== undefined) {
      throw startRejectionError(rejection, basePlan.config.clusterDirectoryName);
    }
    memberFiles.change(storedMembership);
    logger.memberId = storedMembership.memberId;
    logger.log('MEMBERSHIP', `member ${storedMembership.memberId} joined the cluster`);
  }
  const membership = new CurrentMembership(memberFiles, storedMembership);
  const { join } = basePlan.config;
  const isJoinSettingConsistent =
    join.length === 0 || membership.members.some(({ ingressEndpoint }) => join.includes(ingressEndpoint));
  if (resources.storedMembership !== undefined && !isJoinSettingConsistent) {
    const details = withFields`join=${join} members=${membership.members.map(addressOf)}`;
    logger.log(
      'SETTING_NOT_APPLIED',
      withFields`the member stays in the cluster stored in its directory, although aeron.cluster.join lists none of that cluster's members: ${details}`,
    );
  }
  const id = membership.memberId;
  const config = Object.freeze({ ...basePlan.config, clusterMemberId: id, member: { ...basePlan.config.member, id } });
  const plan = { ...basePlan, config };
  const digests = new DigestExchange(id, membership.voters);
  membership.onChange(() => digests.setVoters(membership.voters));
  const counters = await addModuleCounters(aeron, config);
  errors.counter = counters.errors;
  const clusterClock = plan.suppliedClock
    ? new SuppliedClock(plan.suppliedClock, config.timeUnit, onError)
    : new SlewedClock(platform.clock, config.timeUnit);
  const events = createEventSource(clusterEvents, platform);
  const extension = plan.extension && new ExtensionHost(plan.extension, { aeron, config, logger, onError, platform });
  const shared = {
    config,
    policy: plan.policy,
    platform,
    aeron,
    clusterClock,
    recordingLog: memberFiles.recordingLog,
    memberFiles,
    membership,
    counters,
    readiness: new Readiness(counters.problems, logger),
    addresses: resources.addresses,
    pauses: new PauseMonitor({
      subject: `member ${config.clusterMemberId}`,
      counter: counters.pauses,
      platform,
      logger,
    }),
    events,
    extension,
    onError,
    logger,
  };
  const archiveConfig = resolveArchiveClientOptions({
    aeron,
    platform,
    errorHandler: onError,
    controlRequestChannel: config.archiveControlChannel,
    controlRequestStreamId: config.archiveControlStreamId,
    controlResponseChannel: config.archiveControlChannel,
    controlResponseStreamId: config.clusterId * STREAMS_PER_CLUSTER + RESPONSE_STREAM_ID_OFFSET,
    clientName: `consensus-module clusterId=${config.clusterId} memberId=${config.clusterMemberId}`,
  });
  const dependencies = {
    shared,
    state: new ReplicatedState(config),
    serviceLink,
    serviceAcks: new ServiceAcks(config.serviceCount),
    consensusSubscription,
    digests,
    memberPositions: new MemberPositions(),
    authenticator,
    authorisationService: failClosed(authorisationService, onError),
  };
  const directoryRegistration = new DirectoryRegistration(platform);
  directoryRegistration.open(config.clusterDirectoryName);
  writeMarkFileHeader(plan, markFile);
  markFile.signalReady(CLUSTER_PROTOCOL_VERSION, platform.clock.epochMs());
  const logStop = logger.logStart(
    `member ${id}`,
    withFields`address=${addressOf(config.member)} members=${membership.members.map(addressOf)} directory=${config.clusterDirectoryName}`,
  );
  return {
    config,
    agent: new ConsensusModuleAgent(dependencies, markFile, archiveConfig),
    idleStrategy: createIdleStrategy(config.idleStrategy, { initArgs: config.idleStrategyInitArgs }),
    onError,
    close: () => {
      directoryRegistration.close();
      memberFiles.close();
      void aeron.close();
      errors.close();
      markFile.close(); // close it last, because another member may use the directory from then on
      logStop();
    },
  };
}

function writeMarkFileHeader({ config }: ConsensusModulePlan, markFile: MarkFile): void {
  writeClusterMarkFile(markFile, 'CONSENSUS_MODULE', {
    archiveStreamId: config.archiveControlStreamId,
    serviceStreamId: config.serviceStreamId,
    consensusModuleStreamId: config.consensusModuleStreamId,
    ingressStreamId: config.ingressStreamId,
    memberId: config.clusterMemberId,
    serviceId: -1,
    errorBufferLength: config.errorBufferLength,
    clusterId: config.clusterId,
    aeronDirectory: config.aeronDirectoryName,
    controlChannel: config.controlChannel,
    ingressChannel: config.ingressChannel,
    serviceName: '',
    authenticator: config.authenticatorSupplier,
    servicesClusterDir: config.servicesDirectoryName,
  });
}
