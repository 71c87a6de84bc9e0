// SPDX-License-Identifier: Apache-2.0
/** The two clocks of a member: cluster time, which is recorded in the log, and the clock of the consensus rules. */

import {
  ActiveProblems,
  AeronError,
  elapsedNs,
  LARGE_CLOCK_STEP_MS,
  NS_PER_MS,
  withFields,
} from '@aeron/core/internal';
import type { ConsensusView } from '../../consensus/consensus-rules.ts';
import type { Effect } from '../../consensus/effects.ts';
import type { MemberMessage } from '../../consensus/messages.ts';
import {
  type ClockSkewChange,
  MAX_SKEW_MS,
  SlewedClock,
  TIME_AHEAD_TIMER_ID,
  WallClocks,
} from '../../state/cluster-clock.ts';
import type { LogPublisher } from '../base/log-publisher.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';
import type { MessageOrigin } from './member-inbox.ts';

/** Cluster time counts as correct again once it is less than this far ahead. Slewing stops at `MAX_SKEW_MS` / 2. */
const RECOVERED_OFFSET_MS = 0.75 * MAX_SKEW_MS;
/** The services are notified when the offset between cluster time and the wall clocks changes by this much. */
const OFFSET_CHANGE_THRESHOLD_MS = 500;
const CLUSTER_TIME_AHEAD_ADVICE =
  'If the wall clock is correct, the cluster previously ran with a clock that was ahead, and cluster time never moves backwards. ' +
  'To correct cluster time, stop all members until the wall clock has caught up, or restore an earlier backup. If the wall clock is wrong, check time synchronisation (NTP)';

/** Keeps the leader's cluster time in sync with the wall clocks of a quorum, and reports skewed clocks. */
export class ClockSynchroniser {
  readonly #dependencies: ModuleDependencies;
  readonly #view: ConsensusView;
  readonly #hasJavaPeer: () => boolean;
  readonly #problems = new ActiveProblems<number>();
  readonly #clocks: WallClocks;
  #isStarting = true;
  /** How far cluster time is ahead of the wall clocks, as last measured. */
  #aheadMs = 0;
  #lastAppendedOffset = { leadershipTermId: -1, aheadMs: 0 };

  constructor(dependencies: ModuleDependencies, view: ConsensusView, hasJavaPeer: () => boolean) {
    this.#dependencies = dependencies;
    this.#view = view;
    this.#hasJavaPeer = hasJavaPeer;
    const { membership } = dependencies;
    this.#clocks = new WallClocks(membership.memberId, membership.voters);
    membership.onChange(() => this.#clocks.setVoters(membership.voters));
  }

  onMessage(message: MemberMessage, { memberId, wallMs }: MessageOrigin): void {
    const { clusterClock, platform } = this.#dependencies;
    if (memberId !== undefined && wallMs !== undefined) {
      this.#clocks.onReading(memberId, wallMs, elapsedNs(platform.clock) / NS_PER_MS);
    }
    if (message.type === 'NewLeadershipTerm') {
      // Adopt the leader's time now, because a follower timestamps the new term before it reads any entry of that term.
      clusterClock.advanceTo(message.timestamp);
    }
  }

  /** Updates cluster time before a term is stored, because a new leader needs the time for that term immediately. */
  onEffect(effect: Effect): void {
    if (effect.type === 'storeTerm') {
      this.poll();
    }
  }

  /** Runs the periodic maintenance. Must be called every few milliseconds. */
  poll(): void {
    const { clusterClock, config, counters, platform } = this.#dependencies;
    if (!(clusterClock instanceof SlewedClock)) {
      return; // a clock that the application supplies need not agree with any wall clock
    }
    const wallMs = platform.clock.epochMs();
    const nowMs = elapsedNs(platform.clock) / NS_PER_MS;
    this.#clocks.onReading(config.clusterMemberId, wallMs, nowMs);
    const isLeader = this.#view.role === 'LEADER';
    // At startup, cluster time must jump over the downtime before the first entry is appended. A later jump would make
    // new timers and idempotency keys expire early.
    const wasStarting = this.#isStarting;
    const previousTimeMs = clusterClock.timeMs();
    const loggedMs = wasStarting ? previousTimeMs : undefined;
    this.#isStarting &&= this.#view.electionState !== 'CLOSED';
    clusterClock.follow(isLeader ? this.#clocks.quorumTimeMs(nowMs, this.#hasJavaPeer(), loggedMs) : undefined);
    if (isLeader && !this.#isStarting) {
      this.#reportLargeTimeJump(wasStarting ? clusterClock.loggedMs : previousTimeMs, clusterClock.timeMs());
    }
    const aheadMs = this.#clocks.aheadMs(clusterClock.timeMs(), nowMs, this.#hasJavaPeer());
    if (aheadMs !== undefined && this.#view.electionState === 'CLOSED') {
      this.#aheadMs = aheadMs;
      this.#storeTimeAhead(aheadMs);
    }
    const finding = isLeader ? this.#clocks.check(clusterClock.timeMs(), nowMs) : undefined;
    if (finding !== undefined) {
      this.#reportClockSkew(finding, aheadMs);
    }
    counters.skewedClocks.set(isLeader ? this.#clocks.skewedCount : 0);
  }

  /**
   * Appends to the log how far cluster time is ahead of the wall clocks, so that services can correct user-supplied
   * times. Call it only on a leader that is appending and runs a typed service.
   */
  appendClockOffset(publisher: LogPublisher): void {
    const { clusterClock } = this.#dependencies;
    const { leadershipTermId } = this.#view;
    const loggedMs =
      this.#lastAppendedOffset.leadershipTermId === leadershipTermId ? this.#lastAppendedOffset.aheadMs : 0;
    const aheadMs = this.#aheadMs < (loggedMs === 0 ? MAX_SKEW_MS : RECOVERED_OFFSET_MS) ? 0 : this.#aheadMs;
    if (Math.abs(aheadMs - loggedMs) >= OFFSET_CHANGE_THRESHOLD_MS) {
      const entry = { leadershipTermId, correlationId: TIME_AHEAD_TIMER_ID - aheadMs, timestamp: clusterClock.time() };
      if (publisher.appendTimer(entry) !== undefined) {
        this.#lastAppendedOffset = { leadershipTermId, aheadMs };
      }
    }
  }

  #reportLargeTimeJump(fromMs: number, toMs: number): void {
    if (fromMs > 0 && toMs - fromMs > LARGE_CLOCK_STEP_MS) {
      const [from, to] = [fromMs, toMs].map((timeMs) => new Date(timeMs).toISOString());
      this.#dependencies.logger.log(
        'CLUSTER_CLOCK',
        withFields`cluster time jumped ahead by more than a day: stepMs=${Math.round(toMs - fromMs)} from=${from} to=${to}. If the new time is correct, no action is needed. Otherwise correct the wall clock within an hour, because after that hour topics resume deleting messages by age`,
      );
    }
  }

  /** Stores when cluster time starts and stops being ahead of the wall clocks, so that a backup can detect it later. */
  #storeTimeAhead(aheadMs: number): void {
    const { memberFiles } = this.#dependencies;
    if (memberFiles.isStoring) {
      return; // another change of the member record would block until the pending one is stored, so retry later
    }
    const { timeAhead } = memberFiles.record;
    const wasAhead = timeAhead !== undefined && timeAhead.endPosition === undefined;
    if (aheadMs >= (wasAhead ? timeAhead.aheadMs : 0) + MAX_SKEW_MS) {
      memberFiles.changeWithOneSync({ timeAhead: { aheadMs } });
    } else if (wasAhead && aheadMs < RECOVERED_OFFSET_MS) {
      memberFiles.changeWithOneSync({ timeAhead: { ...timeAhead, endPosition: this.#view.commitPosition } });
    }
  }

  #reportClockSkew({ memberId, offsetMs, isSkewed }: ClockSkewChange, aheadMs = 0): void {
    const { config, logger, onError } = this.#dependencies;
    if (isSkewed) {
      // A delayed message carries an old clock reading, so the sender's clock appears to be behind.
      const caveat =
        offsetMs < 0 && memberId !== config.clusterMemberId
          ? ', or whether its messages are delayed in the network'
          : '';
      const text =
        offsetMs < 0 && aheadMs >= MAX_SKEW_MS
          ? withFields`cluster time is ahead of the wall clock of member ${memberId}: aheadMs=${-offsetMs}. ${CLUSTER_TIME_AHEAD_ADVICE}`
          : withFields`the wall clock of member ${memberId} differs from cluster time: offsetMs=${offsetMs}; check its time synchronisation (NTP)${caveat}`;
      this.#problems.begin(memberId, logger, 'CLUSTER_CLOCK');
      onError(new AeronError('CLUSTER_CLOCK', text, { category: 'WARN' }));
    } else {
      this.#problems.end(memberId, `the wall clock of member ${memberId} agrees with cluster time again`);
    }
  }
}

/**
 * The clock of the consensus rules, which excludes the member's own stalls. A member that waits for its disk or a CPU
 * can't receive messages, so it must not conclude that the other members were unreachable. Excluding that time is safe,
 * because the safety of the consensus protocol does not depend on time.
 */
export class StallFreeClock {
  readonly #maxStepNs: number;
  #lastNs: number;
  #stalledNs = 0;

  /** @param maxStepNs the maximum by which the clock advances between two readings. */
  constructor(nowNs: number, maxStepNs: number) {
    this.#lastNs = nowNs;
    this.#maxStepNs = maxStepNs;
  }

  /** Returns the stall-free time for a reading of the monotonic clock. */
  read(nowNs: number): number {
    this.#stalledNs += Math.max(0, nowNs - this.#lastNs - this.#maxStepNs);
    this.#lastNs = nowNs;
    return nowNs - this.#stalledNs;
  }
}
