// SPDX-License-Identifier: Apache-2.0
/** Publishes the member's state in counters, and logs state changes and pauses. */

import { AeronError } from '@aeron/core';
import { withFields } from '@aeron/core/internal';
import { maxParkNs } from '../../config/consensus-module-config.ts';
import type { ConsensusView } from '../../consensus/consensus-rules.ts';
import type { ElectionStarted, ElectionStateChanged, ModuleStateChanged } from '../../consensus/effects.ts';
import { NO_INCARNATION } from '../../consensus/plan-rejoin.ts';
import { ELECTION_STATES, MODULE_STATES, ROLES } from '../../consensus/states.ts';
import { CONSENSUS_SUBJECT, type ProblemCode } from '../../status/readiness.ts';
import type { LogDependencies } from '../log/log-dependencies.ts';
import type { LogMonitor } from '../log/log-monitor.ts';
import type { MemberInbox } from '../peers/member-inbox.ts';
import { BlockedLogDetector } from './blocked-log.ts';
import { ElectionMonitor } from './election-monitor.ts';
import { PeerMonitor } from './peer-monitor.ts';

/**
 * The leader warns at this fraction of the session limit, and again only after a drop below `SESSION_CLEAR_FRACTION`.
 */
const SESSION_WARN_FRACTION = 0.9;
const SESSION_CLEAR_FRACTION = 0.8;
/** This many client timeouts within one period cause a warning, because they suggest a network problem or overload. */
const TIMEOUT_WARN_COUNT = 20;
const TIMEOUT_PERIOD_NS = 10e9;
/** Errors less than `FAILURE_GAP_NS` apart form a series. It is reported once it lasts `MIN_FAILING_DURATION_NS`. */
const FAILURE_GAP_NS = 15e9;
const MIN_FAILING_DURATION_NS = 1e9;

export class StatusReporter {
  readonly #dependencies: LogDependencies;
  readonly #view: ConsensusView;
  readonly #inbox: MemberInbox;
  readonly #peers: PeerMonitor;
  readonly #election: ElectionMonitor;
  readonly #blockedLog: BlockedLogDetector;
  /** The leader of the last term in which this member took part. */
  #lastLeaderId = -1;
  #electionElapsedMs: () => number;
  #suspensionElapsedMs: (() => number) | undefined;
  #snapshotStartNs = 0;
  /** The position at which the archive's recording has stalled, and since when. */
  #laggingPosition: number | undefined;
  #laggingSinceNs = 0;
  #lastPauseCheckNs: number | undefined;
  #catchupPosition: number | undefined;
  #endSessionWarning: ((message: string) => void) | undefined;
  /**
   * The value of the client timeout counter when the current period began. A period begins with the first timeout after
   * the previous period has ended.
   */
  #timeoutCountAtPeriodStart: number;
  #timeoutPeriodStartNs: number | undefined;
  #failureSeries: { readonly message: string; readonly firstNs: number; readonly lastNs: number } | undefined;

  constructor(dependencies: LogDependencies, view: ConsensusView, inbox: MemberInbox) {
    this.#dependencies = dependencies;
    this.#view = view;
    this.#inbox = inbox;
    this.#peers = new PeerMonitor(dependencies, view, inbox);
    this.#election = new ElectionMonitor(dependencies, view, inbox);
    this.#blockedLog = new BlockedLogDetector(dependencies.config.leaderHeartbeatTimeoutNs / 2);
    this.#electionElapsedMs = dependencies.logger.startTimer();
    this.#timeoutCountAtPeriodStart = dependencies.counters.clientTimeouts.get();
    dependencies.counters.electionCount.increment(); // a member starts with an election
  }

  reportStates(): void {
    const { counters, memberFiles } = this.#dependencies;
    counters.role.set(ROLES[this.#view.role]);
    counters.incarnationId.set(memberFiles.record.incarnationId ?? NO_INCARNATION);
    counters.leadershipTermId.set(this.#view.leadershipTermId);
    this.#reportCatchup();
  }

  /** Detects and reports pauses of this thread and of the archive. Call it at each tick. */
  reportPauses(nowNs: number, logMonitor: LogMonitor): void {
    const { config, pauses, syncLevel } = this.#dependencies;
    // Detects a thread that woke up late. That delay is outside any duty cycle, so the cycle time does not show it.
    const wakeUpDelayNs = nowNs - Math.max(this.#lastPauseCheckNs ?? nowNs, pauses.stallEndNs) - maxParkNs(config);
    if (wakeUpDelayNs > config.cycleThresholdNs) {
      pauses.onStall(wakeUpDelayNs);
    }
    this.#lastPauseCheckNs = nowNs;
    pauses.poll(nowNs);
    const position = this.#view.electionState === 'CLOSED' ? logMonitor.pollStalledPosition() : undefined;
    if (position === this.#laggingPosition) {
      return;
    }
    // A stall of this thread is reported separately, so its time is not counted against the archive.
    const durationNs = (logMonitor.recordingResumedNs ?? nowNs) - Math.max(this.#laggingSinceNs, pauses.stallEndNs);
    if (this.#laggingPosition !== undefined && durationNs > config.cycleThresholdNs) {
      const work = syncLevel ? 'write and sync' : 'write';
      pauses.report(
        durationNs,
        withFields`its archive took that long to ${work} the log: logPosition=${this.#laggingPosition}`,
      );
    }
    this.#laggingPosition = position;
    this.#laggingSinceNs = nowNs;
  }

  /** Records an error that aborted a duty cycle. */
  onFailure(error: Error, nowNs: number): void {
    const { message = error.message, firstNs = nowNs } = this.#failureSeries ?? {};
    this.#failureSeries = { message, firstNs, lastNs: nowNs };
    // Report the problem now, because a recurring error may prevent the periodic report.
    this.reportProblem(nowNs);
  }

  reportProblem(nowNs: number): void {
    this.#peers.poll(nowNs);
    if (this.#failureSeries !== undefined && nowNs - this.#failureSeries.lastNs > FAILURE_GAP_NS) {
      this.#failureSeries = undefined;
    }
    const { readiness } = this.#dependencies;
    const { electionState } = this.#view;
    const electionWaitProblem = this.#election.poll(nowNs);
    const problem = this.#view.problem ?? electionWaitProblem;
    const failures = this.#failureSeries;
    const log = electionState === 'CLOSED' ? this.#dependencies.publisher.publication : undefined;
    const blockage = this.#blockedLog.poll(log, nowNs);
    // Report internal errors first, because they also make the other members look unreachable.
    if (
      failures !== undefined &&
      failures.lastNs - failures.firstNs >= MIN_FAILING_DURATION_NS &&
      (problem !== undefined || electionState !== 'CLOSED')
    ) {
      const text = `the member keeps failing with an internal error; see its error log for the stack trace: ${failures.message}`;
      readiness.report(CONSENSUS_SUBJECT, 'MEMBER_FAILING', text);
    } else if (problem !== undefined) {
      readiness.report(CONSENSUS_SUBJECT, problem.code, problem.text, this.#isExpectedProblem(problem.code));
    } else if (blockage !== undefined) {
      readiness.report(CONSENSUS_SUBJECT, 'LOG_STALLED', blockage);
    } else if (electionState === 'CLOSED') {
      // A problem that caused an election is not resolved until that election completes.
      readiness.clear(CONSENSUS_SUBJECT);
    }
  }

  /** Whether the problem is explained by members that shut down gracefully or have not started yet. */
  #isExpectedProblem(code: ProblemCode): boolean {
    const hasNoQuorum = this.#isCausedByGracefulStops() && this.#inbox.isQuorumUnreachable(this.#view.voters);
    if (code === 'NO_LEADER' || code === 'WAITING_FOR_MEMBERS') {
      return (
        hasNoQuorum || this.#election.unreachableIds.every((id) => this.#inbox.lastContact(id)?.hasStopped ?? true)
      );
    }
    return hasNoQuorum && (code === 'QUORUM_UNREACHABLE' || code === 'LOG_STALLED');
  }

  reportSessionCount(sessionCount: number, relayedCount: number): void {
    const { config, counters, logger, onError } = this.#dependencies;
    const fraction = sessionCount / config.maxConcurrentSessions;
    counters.openSessions.set(sessionCount);
    counters.relayedSessions.set(relayedCount);
    if (fraction < SESSION_CLEAR_FRACTION) {
      this.#endSessionWarning?.(`the cluster has session capacity again: sessionCount=${sessionCount}`);
      this.#endSessionWarning = undefined;
    } else if (fraction >= SESSION_WARN_FRACTION && this.#endSessionWarning === undefined && this.#view.isAppending) {
      this.#endSessionWarning = logger.beginProblem('SESSIONS_NEAR_LIMIT');
      const details = withFields`sessionCount=${sessionCount} aeron.cluster.max.sessions=${config.maxConcurrentSessions}`;
      onError(new AeronError('SESSIONS_NEAR_LIMIT', withFields`the cluster is near its session limit: ${details}`));
    }
  }

  /** Summarises client timeouts, because a log message for each would flood the log. */
  reportTimeouts(nowNs: number, sessionCount: number): void {
    const { counters, logger } = this.#dependencies;
    const count = counters.clientTimeouts.get() - this.#timeoutCountAtPeriodStart;
    this.#timeoutPeriodStartNs ??= count > 0 ? nowNs : undefined;
    if (nowNs - (this.#timeoutPeriodStartNs ?? nowNs) < TIMEOUT_PERIOD_NS) {
      return;
    }
    this.#timeoutCountAtPeriodStart += count;
    this.#timeoutPeriodStartNs = undefined;
    if (count >= TIMEOUT_WARN_COUNT) {
      const details = withFields`count=${count} periodMs=${TIMEOUT_PERIOD_NS / 1e6} sessionCount=${sessionCount}`;
      logger.log('SESSIONS_LOST', withFields`many clients timed out, so their sessions were closed: ${details}`);
    }
  }

  #reportCatchup(): void {
    const { catchupDistance, catchupBytes } = this.#dependencies.counters;
    const { electionState, recordedPosition, leaderPosition } = this.#view;
    if (leaderPosition !== undefined) {
      catchupDistance.set(Math.max(0, leaderPosition - recordedPosition));
    }
    if (this.#catchupPosition !== undefined && recordedPosition > this.#catchupPosition) {
      catchupBytes.getAndAdd(recordedPosition - this.#catchupPosition);
    }
    this.#catchupPosition = electionState.startsWith('FOLLOWER') ? recordedPosition : undefined;
  }

  onChange(effect: ElectionStarted | ElectionStateChanged | ModuleStateChanged, nowNs: number): void {
    this.reportStates();
    if (effect.type === 'electionStarted') {
      this.#onElectionStarted(effect);
    } else if (effect.type === 'electionStateChanged') {
      this.#onElectionState(effect);
    } else {
      this.#logModuleState(effect);
      this.#onModuleState(effect, nowNs);
    }
  }

  /** Whether graceful shutdowns explain the loss of the leader: the leader stopped, or a majority did. */
  #isCausedByGracefulStops(): boolean {
    const leader = this.#inbox.lastContact(this.#lastLeaderId);
    if (leader === undefined) {
      return this.#inbox.isQuorumUnreachable(this.#view.voters);
    }
    // Followers talk only to their leader. So a lack of messages from another follower does not show that it has
    // stopped.
    return leader.hasStopped || this.#inbox.isQuorumLostToShutdown(this.#view.voters);
  }

  #onElectionStarted({ isLeadershipTransfer, reason }: ElectionStarted): void {
    const { config, counters, logger, onError } = this.#dependencies;
    counters.electionCount.increment();
    if (counters.electionState.get() === ELECTION_STATES.CLOSED) {
      this.#electionElapsedMs = logger.startTimer();
    }
    const text = this.#lastLeaderId < 0 ? reason : withFields`${reason} (lastLeaderId=${this.#lastLeaderId})`;
    if (isLeadershipTransfer || (this.#lastLeaderId >= 0 && this.#isCausedByGracefulStops())) {
      logger.log('TERM_LEFT', withFields`member ${config.clusterMemberId} left its leadership term: ${text}`);
    } else {
      onError(new AeronError('CLUSTER_ELECTION', withFields`election started: ${text}`, { category: 'WARN' }));
    }
  }

  #onElectionState({ to, reason }: ElectionStateChanged): void {
    const { config, counters, logger } = this.#dependencies;
    counters.electionState.set(ELECTION_STATES[to]);
    if (to === 'CLOSED') {
      const { commitPosition, leaderMemberId, leadershipTermId } = this.#view;
      const details = withFields`leadershipTermId=${leadershipTermId} leaderId=${leaderMemberId} logPosition=${commitPosition} durationMs=${this.#electionElapsedMs()}`;
      this.#lastLeaderId = leaderMemberId;
      logger.log('TERM_JOINED', withFields`member ${config.clusterMemberId} ${reason}: ${details}`);
    }
  }

  #logModuleState({ to }: ModuleStateChanged): void {
    const { logger } = this.#dependencies;
    // Don't log suspensions during an election, which replays old suspensions from the log.
    if (to === 'SUSPENDED' && this.#suspensionElapsedMs === undefined && this.#view.electionState === 'CLOSED') {
      this.#suspensionElapsedMs = logger.startTimer();
      logger.log('SUSPENDED', 'the cluster is suspended and accepts no messages');
    } else if (to === 'ACTIVE' && this.#suspensionElapsedMs !== undefined) {
      logger.log('RESUMED', withFields`the cluster accepts messages again: durationMs=${this.#suspensionElapsedMs()}`);
      this.#suspensionElapsedMs = undefined;
    }
  }

  #onModuleState(effect: ModuleStateChanged, nowNs: number): void {
    const { config, counters, pauses } = this.#dependencies;
    counters.moduleState.set(MODULE_STATES[effect.to]);
    if (effect.to === 'SNAPSHOT') {
      this.#snapshotStartNs = nowNs;
    } else if (effect.from === 'SNAPSHOT') {
      const durationNs = nowNs - this.#snapshotStartNs;
      counters.maxSnapshotDuration.proposeMax(Math.round(durationNs));
      if (durationNs > config.cycleThresholdNs && effect.to === 'ACTIVE' && this.#view.electionState === 'CLOSED') {
        pauses.report(
          durationNs,
          'appends to the log were paused until the services reached the snapshot position and copied their state',
        );
      }
      if (durationNs > config.totalSnapshotDurationThresholdNs) {
        counters.snapshotDurationThresholdExceeded.increment();
      }
    }
  }
}
