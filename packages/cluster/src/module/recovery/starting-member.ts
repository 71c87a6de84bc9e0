// SPDX-License-Identifier: Apache-2.0
/**
 * A member in its startup phase. It talks to the other members, but neither votes nor follows a leader.
 *
 * It queries their log states, replies to their queries, and lets `planStart` decide how to continue.
 * `join-incarnation.ts` and `repair-member.ts` execute that decision.
 */

import { AeronError, NS_PER_MS, type Task, until, withPolling } from '@aeron/core/internal';
import { DISK_OK } from '../../consensus/disk-levels.ts';
import { type LogStateQuery, type LogStateReport, NULL_VALUE } from '../../consensus/messages.ts';
import type { RepairCause } from '../../consensus/plan-recovery.ts';
import { NO_INCARNATION, type ProbeResult } from '../../consensus/plan-rejoin.ts';
import {
  awaitsIncarnation,
  planStart,
  type StartInfo,
  type StartPlan,
  type StartRule,
} from '../../consensus/plan-start.ts';
import { compareLogs } from '../../consensus/quorum.ts';
import { startRejectionError } from '../../consensus/start-rejections.ts';
import type { LogFormat } from '../log/log-channels.ts';
import { ConfigurationExchange } from '../peers/configuration-exchange.ts';
import type { InboxHandlers } from '../peers/member-inbox.ts';
import { ClusterBootstrap } from './bootstrap-cluster.ts';
import { filterByIncarnation } from './recovery-probe.ts';
import type { DiskAccess, Peers } from './start-dependencies.ts';
import { StartupWaitReporter } from './wait-reporter.ts';

/** A voter that has not replied within this many election timeouts is assumed to be down. */
const PROBE_TIMEOUT_MULTIPLIER = 2;

type StartDecision = Extract<StartPlan, { readonly incarnationId: number }>;

/** The local state that the member reports in addition to its member record. */
type LocalReport = Partial<Pick<LogStateReport, 'isBootstrapping' | 'hasLostData'>>;

/** Returns a task that queries the other voters' log states. */
type NextProbe = () => Task<ProbeResult<LogStateReport>>;

export class StartingMember {
  /** Whether at least one voter failed to reply to the last recovery probe. */
  hasAwaitedMembers = false;
  readonly #disk: DiskAccess;
  readonly #peers: Peers;
  readonly #configurations: ConfigurationExchange;
  readonly #bootstrap: ClusterBootstrap;
  readonly #waitReporter: StartupWaitReporter;
  /** The last unanswered query of each member. Replies are deferred until the bootstrap delay has elapsed. */
  readonly #unansweredQueries = new Map<number, LogStateQuery>();
  #localReport: LocalReport = {};
  /** The replies to the last recovery probe. */
  #lastProbeReplies: readonly LogStateReport[] = [];
  /** The latest term in which a message from a leader was received. */
  #leadershipTermId = NULL_VALUE;
  #leaderContactNs = Number.NEGATIVE_INFINITY;
  /** The rule of `planStart` that produced the most recent startup decision. */
  #lastStartRule: StartRule | undefined;

  constructor(disk: DiskAccess, peers: Peers) {
    const { membership } = disk;
    this.#disk = disk;
    this.#peers = peers;
    this.#configurations = new ConfigurationExchange(disk, peers.links, peers.exchangeState, {
      adopt: (configuration) => membership.store(configuration),
      isCommitted: () => false,
      lostIds: () => membership.others.map(({ id }) => id),
    });
    this.#bootstrap = new ClusterBootstrap(disk);
    this.#waitReporter = new StartupWaitReporter(disk);
  }

  /** The format of the newest non-empty log that another member reported. Java members report no format. */
  get logFormat(): LogFormat | undefined {
    return filterByIncarnation(this.#lastProbeReplies, this.#disk.memberFiles.record.incarnationId)
      .filter(({ logPosition, termBufferLength }) => logPosition > 0 && termBufferLength > 0)
      .sort(compareLogs)
      .at(-1);
  }

  /** Must be called between the steps of each task that waits for other members. */
  poll(): void {
    const { archive, platform } = this.#disk;
    archive.poll();
    if (archive.state !== 'CONNECTED') {
      throw new AeronError('CLUSTER', 'local archive is not connected');
    }
    this.#peers.links.poll(platform.clock.nanoTime());
    this.#peers.inbox.poll(this.#handlers);
    this.#storeForeignMember();
    const nowNs = platform.clock.nanoTime();
    this.#configurations.poll(nowNs);
    this.#bootstrap.onInboxRead(nowNs);
    this.#respondToQueries();
  }

  /**
   * Runs the last task before the active member takes over. A sole voter listens meanwhile, in case its disk reverted
   * to a state from before other members were added. Any other member discovers them when it requests votes.
   */
  *finish<Result>(task: Task<Result>): Task<Result> {
    const isAlone = this.#disk.membership.voters.otherIds.length === 0;
    // After the delay, a poll would report an empty log to the other members.
    const poll = (): unknown => (isAlone && !this.#bootstrap.hasListened ? this.poll() : this.#disk.archive.poll());
    const result = yield* withPolling({ poll }, task);
    if (isAlone) {
      yield* withPolling(this, this.listen());
    }
    this.#configurations.close();
    return result;
  }

  /** Stops reporting that the member is waiting. Call it once enough members have replied. */
  endWait(): void {
    this.#waitReporter.clear();
  }

  /**
   * Waits for the bootstrap delay, so that any cluster that lists this member can contact it. It never completes if the
   * member must terminate.
   */
  *listen(): Task<void> {
    const { exchangeState } = this.#peers;
    yield* until('LISTEN', () => (this.#bootstrap.hasListened && exchangeState.pendingStop === undefined) || undefined);
  }

  /**
   * Starts a series of recovery probes, with at most one probe in each election timeout. If the probes continue for
   * long, the member tells the operator what it is waiting for.
   *
   * @param localReport what this member reports about itself from now on, when it replies to the probes of other
   *   members.
   */
  beginProbes(localReport: LocalReport, repairCause: RepairCause | undefined): NextProbe {
    const { config, counters, memberFiles, platform, membership } = this.#disk;
    const { inbox, recoveryProbe } = this.#peers;
    this.#localReport = localReport;
    const startNs = platform.clock.nanoTime();
    let lastProbeNs = Number.NEGATIVE_INFINITY;
    let probeReplies: readonly LogStateReport[] = [];
    return function* (this: StartingMember) {
      // A restored member withholds its disk id during the bootstrap delay, and may decide only on replies that arrive
      // after the delay. So it waits for the delay before it probes.
      if (awaitsIncarnation(memberFiles.record) || membership.voters.otherIds.length === 0) {
        yield* this.listen();
      }
      // If the member waits for disk space, `RepairSpace` has reported that already.
      const waitsForSpace = counters.diskLevel.get() !== DISK_OK && probeReplies.length > 0;
      if (lastProbeNs >= startNs && !waitsForSpace) {
        const hasLeader = lastProbeNs - this.#leaderContactNs < PROBE_TIMEOUT_MULTIPLIER * config.electionTimeoutNs;
        this.#waitReporter.onProbe({
          probeReplies,
          hasLeader,
          rejection: inbox.gate.takeRejection(),
          repairCause,
          row: this.#lastStartRule,
        });
      }
      yield* until(
        'PROBE_MEMBERS',
        () => platform.clock.nanoTime() >= lastProbeNs + config.electionTimeoutNs || undefined,
      );
      lastProbeNs = platform.clock.nanoTime();
      probeReplies = yield* recoveryProbe.queryMembers();
      this.#lastProbeReplies = probeReplies;
      if (
        memberFiles.record.incarnationId === undefined &&
        probeReplies.every(({ incarnationId }) => incarnationId === NO_INCARNATION)
      ) {
        yield* this.listen();
      }
      this.hasAwaitedMembers = probeReplies.length < membership.voters.otherIds.length;
      const hasJavaMember = inbox.hasJavaPeer || probeReplies.some(({ hasJavaPeer }) => hasJavaPeer);
      const waitedMs = (lastProbeNs - startNs) / NS_PER_MS;
      return { probeReplies, waitedMs, hasJavaMember, leadershipTermId: this.#leadershipTermId };
    }.bind(this);
  }

  /** Runs `planStart`. @returns undefined while the member must wait. @throws ConfigurationError if it can't start. */
  decide(probeResult: ProbeResult<LogStateReport>, missingData: StartInfo['missingData']): StartDecision | undefined {
    const { config, memberFiles, membership } = this.#disk;
    const plan = planStart({
      ...memberFiles.record,
      ...probeResult,
      ...this.#bootstrap.info(),
      memberId: membership.memberId,
      configuration: membership.configuration,
      missingData,
      isRejoinEnabled: config.rejoinEnabled,
      hasWaitedForReplies: probeResult.waitedMs * NS_PER_MS >= PROBE_TIMEOUT_MULTIPLIER * config.electionTimeoutNs,
    });
    this.#lastStartRule = plan.row;
    if (plan.action === 'reject') {
      throw startRejectionError(plan, config.clusterDirectoryName);
    }
    return plan.action === 'wait' ? undefined : plan;
  }

  readonly #handlers: InboxHandlers = {
    owners: {
      configurations: (message, origin) => this.#configurations.onMessage(message, origin),
      rules: (message) => {
        if (message.type === 'CommitPosition' || message.type === 'NewLeadershipTerm') {
          this.#leadershipTermId = Math.max(this.#leadershipTermId, message.leadershipTermId);
          this.#leaderContactNs = this.#disk.platform.clock.nanoTime();
        }
        this.#peers.recoveryProbe.onMessage(message);
      },
      recoveryProbe: (message) => {
        if (message.type === 'LogStateQuery') {
          this.#bootstrap.onLogStateQuery(message);
          this.#unansweredQueries.set(message.memberId, message);
        } else {
          this.#peers.recoveryProbe.onMessage(message);
        }
      },
    },
    onOtherConfiguration: (memberId) => this.#configurations.sendTo(memberId),
    knownTermId: () => Number.POSITIVE_INFINITY,
  };

  #respondToQueries(): void {
    const diskId = this.#bootstrap.diskIdForResponse();
    if (diskId !== undefined) {
      const hasLostData = this.#localReport.hasLostData === true || this.#disk.memberFiles.record.isRejoining;
      for (const query of this.#unansweredQueries.values()) {
        this.#peers.recoveryProbe.respond(query, { ...this.#localReport, diskId, hasLostData });
      }
      this.#unansweredQueries.clear();
    }
  }

  /**
   * Stores the address of a peer from another cluster that contacted this member. After a restart, the member then
   * still refuses to start, even if that cluster is unreachable.
   */
  #storeForeignMember(): void {
    const { memberFiles } = this.#disk;
    const { foreignMemberAddress } = this.#peers.inbox.gate;
    const { record } = memberFiles;
    if (
      foreignMemberAddress !== undefined &&
      record.incarnationId === undefined &&
      record.foreignMemberAddress === undefined
    ) {
      memberFiles.change({ foreignMemberAddress });
    }
  }
}
