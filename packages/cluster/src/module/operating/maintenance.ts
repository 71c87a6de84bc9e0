// SPDX-License-Identifier: Apache-2.0
/** The maintenance work of a running member: leadership transfers, membership changes, and purging old data. */

import { awaitDone } from '@aeron/archive/internal';
import {
  AeronError,
  type ComponentLogger,
  ConfigurationError,
  formatDurationNs,
  isAeronError,
  type MessageText,
  NS_PER_MS,
  type Task,
  toError,
  until,
  withFields,
} from '@aeron/core/internal';
import type { Configuration } from '../../consensus/configuration.ts';
import type { ConsensusView } from '../../consensus/consensus-rules.ts';
import { serviceFilesRoot } from '../../files/service-file-list.ts';
import type { MemberRequest, MemberResult } from '../../protocol/member-request.ts';
import { decodeMemberRequest } from '../../protocol/member-request.ts';
import { shareFiles } from '../../recordings/file-sources.ts';
import type { ControlToggle } from '../base/control-toggle.ts';
import { logCommand } from '../base/module-dependencies.ts';
import type { ServiceLink, ToolRequestHandlers } from '../base/service-link.ts';
import { TaskQueue, type TaskResultHandler } from '../base/task-queue.ts';
import type { LogDependencies } from '../log/log-dependencies.ts';
import { RecoveryMonitor } from '../recovery/recovery-monitor.ts';
import type { StartedMember } from '../recovery/start-member.ts';
import { type PurgeOptions, type PurgeResult, purge, purgeLines } from './purge.ts';

/** Another member is assumed to be still copying the service files for this long after its last read. */
const COPY_IDLE_TIMEOUT_MS = 5000;
/** The maximum time that retention waits for members that copy files, so that they can't block it forever. */
const MAX_RETENTION_DELAY_NS = 600e9;
const LOW_DISK_RETENTION_INTERVAL_NS = 1e9;
/** The maximum number of consecutive disk syncs between a leadership transfer request and the new term. */
const TRANSFER_SYNC_COUNT = 12;

export class Maintenance {
  /** While true, retention runs soon after each snapshot, even if another member is copying the service files. */
  isDiskLow = false;
  /** When a snapshot last made progress. */
  snapshotProgressNs = Number.NEGATIVE_INFINITY;
  readonly recovery: RecoveryMonitor;
  readonly #dependencies: LogDependencies;
  readonly #view: ConsensusView;
  readonly #startedMember: StartedMember;
  readonly #toggle: ControlToggle;
  readonly #termEndingTasks = new TaskQueue();
  readonly #diskTasks = new TaskQueue();
  #transferFailure: MessageText | undefined;
  #lastRetentionNs = Number.NEGATIVE_INFINITY;
  /** When retention started to wait for another member's copy of the service files. */
  #deferredSinceNs: number | undefined;
  /** The snapshot count at the last retention run that did not have to retain log for a lagging member. */
  #snapshotCountAtLastPurge = -1;

  constructor(dependencies: LogDependencies, view: ConsensusView, started: StartedMember, toggle: ControlToggle) {
    this.#toggle = toggle;
    this.#dependencies = dependencies;
    this.#view = view;
    this.#startedMember = started;
    this.recovery = new RecoveryMonitor(dependencies, view, started.recoveryProbe, started.isHelloSent);
  }

  get isLeader(): boolean {
    return this.#view.role === 'LEADER' && !this.#termEndingTasks.isClosed;
  }

  get isIdle(): boolean {
    return this.#termEndingTasks.isEmpty && this.#diskTasks.isEmpty;
  }

  get hasTransferee(): boolean {
    return this.#view.voters.otherIds.length > 0;
  }

  /** Whether a leadership transfer or a membership change is in progress. */
  get isEndingTerm(): boolean {
    return !this.#termEndingTasks.isEmpty;
  }

  /**
   * Makes one attempt to change the membership. It does not retry, because the caller's safety checks would be stale.
   * To see whether it worked, the caller checks the current membership.
   */
  changeMembers(configuration: Configuration): void {
    this.#termEndingTasks.add(this.#changeMembers(configuration, this.#view.leadershipTermId), {
      reject: this.#reportError,
    });
  }

  /** Transfers leadership. @param outcome receives the id of the new leader. */
  transferLeadership(transfereeId: number, outcome: TaskResultHandler<number>): void {
    this.#termEndingTasks.add(this.#transferLeadership(transfereeId), outcome);
  }

  /** Ends the log with a snapshot, so that the next start replays nothing. The member must be closed afterwards. */
  takeLastSnapshot(outcome: TaskResultHandler<void>): void {
    this.#termEndingTasks.add(this.#takeLastSnapshot(), outcome);
  }

  purge(options: PurgeOptions, outcome: TaskResultHandler<PurgeResult>): void {
    const { snapshotCount = this.#dependencies.config.retentionSnapshotCount, isDryRun = false } = options;
    if (Number.isInteger(snapshotCount) && snapshotCount >= 1) {
      const { inbox, recoveryProbe } = this.#startedMember;
      const request = { snapshotCount, isDryRun, hasJavaPeer: inbox.hasJavaPeer };
      this.#diskTasks.add(purge(this.#dependencies, recoveryProbe, request), outcome);
    } else {
      const advice = 'specify the number, or set aeron.cluster.retention.snapshots';
      outcome.reject(
        new ConfigurationError(
          withFields`the number of snapshot sets to retain must be 1 or more: count=${snapshotCount}; ${advice}`,
        ),
      );
    }
  }

  onLeadershipTransferFailed(reason: MessageText): void {
    this.#transferFailure = reason;
  }

  /** Runs the periodic maintenance. Must be called every few milliseconds. */
  poll(nowNs: number): void {
    this.recovery.poll(nowNs);
    this.#termEndingTasks.poll();
    if (!this.#diskTasks.isEmpty) {
      this.#diskTasks.poll();
    } else if (this.#view.electionState === 'CLOSED') {
      this.#runRetention(nowNs);
    }
  }

  close(): void {
    this.recovery.close();
    this.#termEndingTasks.close();
    this.#diskTasks.close();
  }

  *#takeLastSnapshot(): Task<void> {
    const { config, platform, publisher, recordingLog } = this.#dependencies;
    const startNs = platform.clock.nanoTime();
    publisher.isEnding = true;
    let isRequested = false;
    // The toggle is busy until a snapshot is stored, or has failed.
    while (!(this.#toggle.isNeutral && isRequested)) {
      if (this.#view.electionState !== 'CLOSED' || this.#view.moduleState === 'SUSPENDED') {
        throw new AeronError('CLUSTER', 'the member is not active');
      }
      if (
        platform.clock.nanoTime() >=
        Math.max(startNs, this.snapshotProgressNs) + config.leadershipTransferTimeoutNs
      ) {
        const timeout = formatDurationNs(config.leadershipTransferTimeoutNs);
        throw new AeronError(
          'TIMEOUT',
          withFields`the snapshot made no progress: aeron.cluster.leadership.transfer.timeout=${timeout}`,
        );
      }
      isRequested ||=
        recordingLog.snapshots.at(-1)?.logPosition === publisher.endPosition || this.#toggle.tryRequest('SNAPSHOT');
      yield 'AWAIT_SNAPSHOT';
    }
  }

  *#transferLeadership(transfereeId: number): Task<number> {
    const { streams, submit } = this.#dependencies;
    const view = this.#view;
    const startNs = this.#dependencies.platform.clock.nanoTime();
    yield* this.#awaitTransfer(
      startNs,
      'AWAIT_SNAPSHOT',
      () => view.role !== 'LEADER' || view.moduleState !== 'SNAPSHOT',
    );
    const { leadershipTermId } = view;
    this.#transferFailure = undefined;
    submit({ type: 'transferLeadership', transfereeId, logPosition: streams.publication?.position ?? 0 });
    const hasNewLeader = (): boolean => view.leadershipTermId > leadershipTermId && view.electionState === 'CLOSED';
    yield* this.#awaitTransfer(startNs, 'AWAIT_LEADER', () => {
      if (this.#startedMember.inbox.isQuorumUnreachable(view.voters)) {
        this.#transferFailure ??= 'the other members stopped';
      }
      return hasNewLeader() || this.#transferFailure !== undefined;
    });
    if (!hasNewLeader() || view.role === 'LEADER') {
      throw new AeronError(
        'CLUSTER',
        withFields`leadership transfer failed: ${this.#transferFailure ?? 'this member was elected again'}`,
      );
    }
    return view.leaderMemberId;
  }

  /** Waits for one step of a leadership transfer. The timeout excludes the time of the election's disk syncs. */
  *#awaitTransfer(startNs: number, step: string, isDone: () => boolean): Task<void> {
    const { config, memberFiles, platform } = this.#dependencies;
    while (!isDone()) {
      const syncNs = Math.round(memberFiles.syncTimer.syncMs) * NS_PER_MS;
      // Allow extra time for syncs, unless one takes longer than the heartbeat timeout, which means a stalled disk.
      const syncAllowanceNs = syncNs < config.leaderHeartbeatTimeoutNs ? TRANSFER_SYNC_COUNT * syncNs : 0;
      if (platform.clock.nanoTime() - startNs > config.leadershipTransferTimeoutNs + syncAllowanceNs) {
        const details = withFields`step=${step} timeout=${formatDurationNs(config.leadershipTransferTimeoutNs)}`;
        throw new AeronError('TIMEOUT', withFields`timed out waiting for the leadership transfer: ${details}`);
      }
      yield step;
    }
  }

  *#changeMembers(configuration: Configuration, leadershipTermId: number): Task<void> {
    const { streams, submit } = this.#dependencies;
    const view = this.#view;
    this.#transferFailure = undefined;
    submit({ type: 'changeMembers', configuration, leadershipTermId, logPosition: streams.publication?.position ?? 0 });
    const hasTermEnded = (): boolean => view.role !== 'LEADER' || view.leadershipTermId > leadershipTermId;
    yield* until('END_TERM', () => hasTermEnded() || this.#transferFailure);
  }

  #runRetention(nowNs: number): void {
    const { config, counters, logger, platform, syncLevel } = this.#dependencies;
    const snapshotCount = counters.snapshotCount.get();
    const intervalNs = this.isDiskLow
      ? Math.min(LOW_DISK_RETENTION_INTERVAL_NS, config.retentionIntervalNs)
      : config.retentionIntervalNs;
    if (
      config.retentionSnapshotCount === 0 ||
      snapshotCount === this.#snapshotCountAtLastPurge ||
      nowNs < this.#lastRetentionNs + intervalNs
    ) {
      return;
    }
    this.#lastRetentionNs = nowNs;
    const resolve = (result: PurgeResult): void => {
      if (result.awaitedMemberIds.length === 0) {
        this.#snapshotCountAtLastPurge = snapshotCount;
      }
      if (result.deletedSnapshotPositions.length > 0 || result.deletedLogBytes > 0) {
        logger.log('RETENTION', {
          text: `retention ${purgeLines(result, false).join('; ')}`,
          fields: {
            deletedSnapshotCount: result.deletedSnapshotPositions.length,
            keptSnapshotCount: result.keptSnapshotPositions.length,
            deletedLogBytes: result.deletedLogBytes,
            logStartPosition: result.logStartPosition,
          },
        });
      }
    };
    const run = (): void => this.purge({}, { resolve, reject: this.#reportError });
    if (
      this.isDiskLow ||
      syncLevel === undefined ||
      platform.files.kind(serviceFilesRoot(config.servicesDirectoryName)) === 'none'
    ) {
      run();
    } else {
      this.#diskTasks.add(this.#runUnlessFilesAreCopied(nowNs, run), { reject: this.#reportError });
    }
  }

  /** Calls `run`, unless another member is copying a snapshot's files, and so needs them and the later log. */
  *#runUnlessFilesAreCopied(nowNs: number, run: () => void): Task<void> {
    const { archive, config } = this.#dependencies;
    const { relevantId: pauseMs } = yield* awaitDone('ASK_FOR_COPIES', shareFiles(archive, config));
    this.#deferredSinceNs ??= nowNs;
    if (pauseMs < 0 || pauseMs >= COPY_IDLE_TIMEOUT_MS || nowNs - this.#deferredSinceNs >= MAX_RETENTION_DELAY_NS) {
      this.#deferredSinceNs = undefined;
      run();
    }
  }

  readonly #reportError = (error: Error): void => {
    if (!isAeronError(error, 'CLOSED')) {
      this.#dependencies.onError(error);
    }
  };
}

interface RunningMember {
  readonly maintenance: Maintenance;
  readonly changes: {
    runForTool(request: MemberRequest, toolId: number, onEnd: (response: MemberResult) => void): void;
  };
}

/** Accepts requests to transfer leadership, to purge or to change the members, from the application and from tools. */
export class OperatorRequests {
  readonly #member: () => RunningMember | undefined;

  /** @param member returns undefined while the member starts. */
  constructor(member: () => RunningMember | undefined) {
    this.#member = member;
  }

  get isLeader(): boolean {
    return this.#member()?.maintenance.isLeader === true;
  }

  get hasTransferee(): boolean {
    return this.#member()?.maintenance.hasTransferee === true;
  }

  transferLeadership(transfereeId: number): Promise<number> {
    return new Promise((resolve, reject) =>
      this.#startedMember(reject)?.transferLeadership(transfereeId, { resolve, reject }),
    );
  }

  takeLastSnapshot(): Promise<void> {
    return new Promise((resolve, reject) => this.#startedMember(reject)?.takeLastSnapshot({ resolve, reject }));
  }

  purge(options: PurgeOptions): Promise<PurgeResult> {
    return new Promise((resolve, reject) => this.#startedMember(reject)?.purge(options, { resolve, reject }));
  }

  /** Returns the handlers for tool requests. They avoid promises, because the module may block the event loop. */
  toolHandlers(link: ServiceLink, logger: ComponentLogger): ToolRequestHandlers {
    return {
      TransferLeadershipRequest: ({ correlationId, transfereeMemberId }) => {
        logCommand(
          { logger },
          'TRANSFER_LEADERSHIP',
          withFields`to=${transfereeMemberId < 0 ? 'any' : transfereeMemberId}`,
        );
        const outcome = respond(link, correlationId, (leaderId: number) => `member ${leaderId} leads`);
        this.#startedMember(outcome.reject)?.transferLeadership(transfereeMemberId, outcome);
      },
      PurgeRequest: ({ correlationId, isDryRun, snapshotCount }) => {
        logCommand({ logger }, 'PURGE', withFields`isDryRun=${isDryRun}`);
        const outcome = respond(link, correlationId, (result: PurgeResult) => purgeLines(result, isDryRun).join('\n'));
        this.#startedMember(outcome.reject)?.purge({ isDryRun, snapshotCount: snapshotCount || undefined }, outcome);
      },
      MemberRequest: (message) => {
        const { resolve, reject } = respond(link, Number(message.correlationId), (text: string) => text);
        const onEnd = ({ code, text }: MemberResult) => (code === 'DONE' ? resolve?.(text) : reject(new Error(text)));
        try {
          if (this.#startedMember(reject)) {
            this.#member()?.changes.runForTool(
              decodeMemberRequest(message.toObject()),
              Number(message.correlationId),
              onEnd,
            );
          }
        } catch (error) {
          reject(toError(error));
        }
      },
    };
  }

  #startedMember(reject: (error: Error) => void): Maintenance | undefined {
    const maintenance = this.#member()?.maintenance;
    if (maintenance === undefined) {
      reject(new AeronError('CLUSTER', 'the member has not started yet'));
    }
    return maintenance;
  }
}

function respond<Result>(
  link: ServiceLink,
  correlationId: number,
  textOf: (result: Result) => string,
): TaskResultHandler<Result> {
  const post = (isDone: boolean, text: string): void =>
    link.post('OperatorResponse', { correlationId, isDone, text: text.replace(/\P{ASCII}/gu, '?') });
  return { resolve: (result) => post(true, textOf(result)), reject: ({ message }) => post(false, message) };
}
