// SPDX-License-Identifier: Apache-2.0
/** `ClusterBackup`, the code that starts its components, and its agent. */
import { EventEmitter } from 'node:events';
import { ArchiveError } from '@aeron/archive';
import { protectRecordings } from '@aeron/archive/internal';
import { type ArchiveSession, AsyncConnect, resolveArchiveClientOptions } from '@aeron/archive/low-level';
import { Aeron } from '@aeron/client';
import { addDescribedCounter, pollUntil } from '@aeron/client/internal';
import type { ClusterCounterName } from '@aeron/codecs/internal';
import { clusterEvents, createEventSource, DirectoryRegistration, NULL_VALUE } from '@aeron/codecs/internal';
import {
  type Agent,
  AgentTerminationError,
  createIdleStrategy,
  isAeronError,
  type MarkFile,
  type RunningServer,
  runServer,
  type Server,
  ServerErrorHandler,
  threadPlatform,
  toError,
  withFields,
  withPolling,
} from '@aeron/core/internal';
import { AddressCheck, startWithAddressCheck } from '../config/address-check.ts';
import { CLUSTER_PROTOCOL_VERSION } from '../config/versions.ts';
import { startWithClusterMarkFile, writeClusterMarkFile } from '../files/cluster-mark-file.ts';
import { MemberFiles } from '../files/member-files.ts';
import { clusterCounter } from '../status/cluster-counter-details.ts';
import {
  type BackupDependencies,
  CLUSTER_BACKUP_STATES,
  type ClusterBackupEvents,
  type ClusterBackupState,
} from './backup-dependencies.ts';
import { type BackupPlan, type ClusterBackupOptions, planBackup } from './backup-options.ts';
import { BackupSession } from './backup-session.ts';

/**
 * Copies the snapshots and the committed log of a cluster, and follows the log. It does not vote and runs no service.
 * It needs a media driver and an archive on its own machine. Unless you need Java Aeron's format, prefer the restore
 * points of `cluster-tool backup`.
 *
 * @source aeron-cluster/ClusterBackup
 */
export class ClusterBackup extends EventEmitter<ClusterBackupEvents> implements AsyncDisposable {
  #runningServer!: RunningServer;
  #state: ClusterBackupState = 'BACKUP_QUERY';
  #logPosition = 0;

  private constructor() {
    super();
    this.on('state', (state) => {
      this.#state = state;
    });
    this.on('liveLogProgress', (position) => {
      this.#logPosition = position;
    });
  }

  /**
   * Launches a backup. It continues from the data that is already in its directory and its archive. The cluster need
   * not be running yet.
   *
   * @throws ConfigurationError; AeronError ACTIVE_MARK_FILE if the directory is in use; DRIVER_TIMEOUT without a media
   * driver; TIMEOUT without an archive.
   */
  static async launch(options: ClusterBackupOptions): Promise<ClusterBackup> {
    const plan = planBackup(options);
    const platform = threadPlatform(plan.platform);
    const backup = new ClusterBackup();
    const server = await startWithAddressCheck(new AddressCheck(plan.endpoints, plan.platform), plan.logger, () =>
      assembleBackup({ ...plan, platform }, backup.emit.bind(backup)),
    );
    backup.#runningServer = await runServer(server, platform, 'cooperative');
    return backup;
  }

  /** The current step of the backup. */
  get state(): ClusterBackupState {
    return this.#state;
  }

  /** The position up to which the log has been copied. It is 0 until a member sends the log. */
  get logPosition(): number {
    return this.#logPosition;
  }

  /**
   * Resolves after `close`. Rejects if the backup loses its media driver, its archive or its disk. Ignoring this
   * promise causes no unhandled rejection.
   */
  get closed(): Promise<void> {
    return this.#runningServer.closed;
  }

  /** Stops copying. Idempotent. @throws the error that made the backup fail, as `closed` does. */
  close(): Promise<void> {
    return this.#runningServer.close();
  }

  /** Like `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

// Creates a backup's components in order: mark file, recording log, Aeron client, counters, local archive session. If a
// step fails, the earlier steps are undone.

function assembleBackup(plan: BackupPlan, emit: BackupDependencies['emit']): Promise<Server> {
  const { config, logger, platform, properties } = plan;
  const { aeronDirectoryName, clusterDirectoryName } = config;
  return startWithClusterMarkFile(plan, { component: 'BACKUP', serviceId: NULL_VALUE }, async (markFile) => {
    const errors = new ServerErrorHandler(markFile, platform.clock, plan);
    const { onError } = errors;
    const memberFiles = new MemberFiles(platform, clusterDirectoryName, { canRepair: false, onError });
    const { recordingLog } = memberFiles;
    const directoryRegistration = new DirectoryRegistration(platform);
    let aeron: Aeron | undefined;
    const release = (): void => {
      directoryRegistration.close();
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
        logger,
      });
      errors.counter = await addCounter(aeron, plan, 'BACKUP_ERRORS');
      const agent = await createAgent({ ...plan, aeron, emit, onError, memberFiles, recordingLog }, markFile);
      directoryRegistration.open(clusterDirectoryName);
      const logStop = logger.logStart(
        'the backup',
        withFields`directory=${clusterDirectoryName} members=${config.clusterConsensusEndpoints}`,
      );
      const close = (): void => {
        release();
        markFile.close();
        logStop();
      };
      return { agent, idleStrategy: createIdleStrategy('sleep-ms', { initArgs: '1ms' }), onError, close };
    } catch (error) {
      release();
      throw error;
    }
  });
}

async function createAgent(
  dependencies: Omit<BackupDependencies, 'emitNewEntries' | 'counters' | 'enter' | 'subscription'>,
  markFile: MarkFile,
): Promise<BackupAgent> {
  const { aeron, config, emit, platform, recordingLog } = dependencies;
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
  const asyncConnect = new AsyncConnect(aeron, archiveConfig);
  const archive = await pollUntil(aeron, archiveConfig, () => asyncConnect.poll());
  const protectTask = withPolling(archive, protectRecordings(archive));
  await pollUntil(aeron, archiveConfig, () => protectTask.next().done || undefined);
  const events = createEventSource(clusterEvents, platform);
  let oldState: ClusterBackupState = 'BACKUP_QUERY';
  const enter = (newState: ClusterBackupState): void => {
    events.refresh();
    if (events.isOn.CLUSTER_BACKUP_STATE_CHANGE) {
      events.log('CLUSTER_BACKUP_STATE_CHANGE', { memberId: NULL_VALUE, oldState, newState, reason: '' });
    }
    if (newState !== oldState && (newState === 'BACKING_UP' || oldState === 'BACKING_UP')) {
      const text =
        newState === 'BACKING_UP' ? 'has the snapshots and is following the log' : 'is querying the members again';
      dependencies.logger.log('BACKUP_STATE', withFields`the backup ${text}: state=${newState}`);
    }
    oldState = newState;
    if (!counters.state.isClosed) {
      counters.state.set(CLUSTER_BACKUP_STATES[newState]);
    }
    emit('state', newState);
  };
  writeHeader(dependencies, markFile, archiveConfig.settings.controlRequestStreamId);
  markFile.signalReady(CLUSTER_PROTOCOL_VERSION, platform.clock.epochMs());
  let emittedEntries = [...recordingLog.entries];
  const emitNewEntries = (): void => {
    if (recordingLog.entries.length !== emittedEntries.length) {
      const knownIds = new Set(emittedEntries.map(({ recordingId }) => recordingId));
      emittedEntries = [...recordingLog.entries];
      const retrieved = emittedEntries.filter((each) => each.type === 'SNAPSHOT' && !knownIds.has(each.recordingId));
      emit('recordingLogUpdated', emittedEntries, retrieved);
    }
  };
  return new BackupAgent({ ...dependencies, emitNewEntries, counters, enter, subscription }, archive, () =>
    markFile.updateActivity(platform.clock.epochMs()),
  );
}

function addCounter(aeron: Aeron, { config }: BackupPlan, name: ClusterCounterName) {
  return addDescribedCounter(aeron, clusterCounter(name, config.clusterId));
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

// The agent of a backup. It runs one backup session at a time, which copies from one member until it fails. After the
// cool-down interval, the agent starts the next session.
//
// @source aeron-cluster/ClusterBackupAgent

const HEARTBEAT_INTERVAL_NS = 1_000_000_000;

class BackupAgent implements Agent {
  readonly roleName = 'cluster-backup';
  readonly #dependencies: BackupDependencies;
  readonly #archive: ArchiveSession;
  readonly #heartbeat: () => void;
  #session: BackupSession | undefined;
  #sessionCount = 0;
  #nextSessionAtNs = 0;
  #nextHeartbeatNs = 0;

  constructor(dependencies: BackupDependencies, archive: ArchiveSession, heartbeat: () => void) {
    this.#dependencies = dependencies;
    this.#archive = archive;
    this.#heartbeat = heartbeat;
  }

  doWork(): number {
    const { aeron, platform } = this.#dependencies;
    const nowNs = platform.clock.nanoTime();
    const workCount = aeron.drainDriverEvents() + this.#archive.poll();
    if (aeron.isClosed || this.#archive.state !== 'CONNECTED') {
      throw new AgentTerminationError(
        `the backup lost the connection to its ${aeron.isClosed ? 'media driver' : 'archive'}`,
      );
    }
    if (nowNs >= this.#nextHeartbeatNs) {
      this.#nextHeartbeatNs = nowNs + HEARTBEAT_INTERVAL_NS;
      this.#heartbeat();
    }
    try {
      if (nowNs >= this.#nextSessionAtNs) {
        this.#session ??= new BackupSession(this.#dependencies, this.#archive, this.#nextEndpoints());
        this.#session.poll();
      }
    } catch (error) {
      this.#reset(toError(error), nowNs);
    }
    return workCount;
  }

  onClose(): void {
    try {
      this.#session?.close();
      this.#archive.close();
    } finally {
      this.#dependencies.enter('CLOSED');
    }
  }

  /** Rotates the endpoints for each session, so a member that responds but sends no data can't block the backup. */
  #nextEndpoints(): string[] {
    const endpoints = this.#dependencies.config.clusterConsensusEndpoints;
    const first = this.#sessionCount++ % endpoints.length;
    return [...endpoints.slice(first), ...endpoints.slice(0, first)];
  }

  #reset(error: Error, nowNs: number): void {
    const { config, emit, enter, onError } = this.#dependencies;
    if (isDiskFailure(error)) {
      throw new AgentTerminationError(`the backup cannot write its data: ${error.message}`, { cause: error });
    }
    const session = this.#session;
    this.#session = undefined;
    this.#nextSessionAtNs = nowNs + config.coolDownIntervalNs;
    onError(error);
    session?.close();
    emit('possibleFailure', error);
    enter('RESET_BACKUP');
  }
}

function isDiskFailure(error: Error): boolean {
  return error instanceof ArchiveError
    ? error.errorCode === 'STORAGE_SPACE'
    : isAeronError(error) && ['STORAGE_SPACE', 'FILE_ACCESS'].includes(error.code);
}
