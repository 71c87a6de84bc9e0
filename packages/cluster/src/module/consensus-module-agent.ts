// SPDX-License-Identifier: Apache-2.0
/**
 * The agent of a member: first the task that starts it, then the member itself. It only schedules.
 *
 * @source aeron-cluster/ConsensusModuleAgent
 */

import type { ArchiveClientConfig } from '@aeron/archive';
import { type ArchiveSession, AsyncConnect } from '@aeron/archive/low-level';
import { type Agent, AgentTerminationError } from '@aeron/core';
import { isAeronError, type MarkFile, type Task } from '@aeron/core/internal';
import { ActiveMember, type MemberDependencies } from './active-member.ts';
import { Operator } from './operating/maintenance.ts';
import { type StartedMember, startMember } from './recovery/start-member.ts';
import { pauseAfterDivergence } from './services/divergence-guard.ts';
import { serviceRequestHandlers } from './services/service-requests.ts';

const SLOW_WORK_INTERVAL_NS = 10_000_000;
/** The interval while the thread of a dormant member sleeps between duty cycles. */
const DORMANT_SLOW_WORK_INTERVAL_NS = 100_000_000;
/** An event of the driver is one step of a handshake. The next steps must not wait for a long park each. */
const ALERT_NS = 100_000_000;
const MARK_FILE_INTERVAL_NS = 1_000_000_000;

export class ConsensusModuleAgent implements Agent {
  readonly roleName: string;
  readonly operator = new Operator(() => this.#member?.maintenance);
  readonly #dependencies: MemberDependencies;
  readonly #markFile: MarkFile;
  readonly #archiveConfig: ArchiveClientConfig;
  #starting: Task<StartedMember> | undefined;
  #member: ActiveMember | undefined;
  #lastSlowWorkNs = Number.NEGATIVE_INFINITY;
  #hasRested = false;
  #alertUntilNs = 0;
  #lastCycleNs = Number.POSITIVE_INFINITY;
  #maxCycleNs = 0;
  #markFileAtNs = 0;

  constructor(dependencies: MemberDependencies, markFile: MarkFile, archiveConfig: ArchiveClientConfig) {
    const { agentRoleName, clusterId, clusterMemberId } = dependencies.shared.config;
    this.roleName = agentRoleName ?? `consensus-module-${clusterId}-${clusterMemberId}`;
    this.#dependencies = dependencies;
    this.#markFile = markFile;
    this.#archiveConfig = archiveConfig;
    const { shared, state, serviceLink, serviceAcks, progresses } = dependencies;
    const { config, platform } = shared;
    const view = () => this.#member?.view;
    const handlers = serviceRequestHandlers({
      config,
      platform,
      events: shared.events,
      state,
      serviceLink,
      serviceAcks,
      digests: dependencies.digests,
      progresses,
      view,
    });
    serviceLink.handlers = { ...handlers, ...this.operator.toolHandlers(serviceLink) };
  }

  get isDormant(): boolean {
    return this.#lastSlowWorkNs >= this.#alertUntilNs && this.#member?.isDormant === true;
  }

  get longestParkNs(): number | undefined {
    return this.#member?.longestParkNs;
  }

  onResume(): void {
    this.#hasRested = true;
    this.#lastCycleNs = Number.POSITIVE_INFINITY;
  }

  doWork(): number {
    const nowNs = this.#dependencies.shared.platform.clock.nanoTime();
    let workCount = 0;
    this.#measureCycle(nowNs);
    const { aeron } = this.#dependencies.shared;
    if (aeron.hasDriverEvents) {
      this.#alertUntilNs = nowNs + ALERT_NS;
      workCount += this.#invokeClient();
    }
    const intervalNs = this.#hasRested && this.isDormant ? DORMANT_SLOW_WORK_INTERVAL_NS : SLOW_WORK_INTERVAL_NS;
    if (nowNs >= this.#lastSlowWorkNs + intervalNs) {
      workCount += this.#slowWork(nowNs);
    }
    return workCount + (this.#member === undefined ? this.#start() : this.#member.work(nowNs));
  }

  onClose(): void {
    this.#starting?.return(undefined as never);
    this.#member?.close();
  }

  /** Includes the time that the thread spent on other work, because the member was unresponsive then too. */
  #measureCycle(nowNs: number): void {
    const durationNs = nowNs - this.#lastCycleNs;
    this.#lastCycleNs = nowNs;
    if (durationNs > this.#maxCycleNs) {
      this.#maxCycleNs = durationNs;
      this.#dependencies.shared.counters.maxCycleTime.set(durationNs);
    }
    if (durationNs > this.#dependencies.shared.config.cycleThresholdNs) {
      this.#dependencies.shared.counters.cycleTimeThresholdExceeded.increment();
    }
  }

  #invokeClient(): number {
    const { aeron } = this.#dependencies.shared;
    const workCount = aeron.conductorAgentInvoker?.invoke() ?? 0;
    if (aeron.isClosed) {
      throw new AgentTerminationError('the media driver of this member is gone');
    }
    return workCount;
  }

  #slowWork(nowNs: number): number {
    this.#lastSlowWorkNs = nowNs;
    this.#hasRested = false;
    const { events, platform } = this.#dependencies.shared;
    events.refresh();
    const workCount = this.#invokeClient();
    if (nowNs >= this.#markFileAtNs) {
      this.#markFileAtNs = nowNs + MARK_FILE_INTERVAL_NS;
      this.#markFile.updateActivity(platform.clock.epochMs());
    }
    this.#member?.slowWork(nowNs);
    return workCount;
  }

  /** Runs the start task. A member that can't start ends. */
  #start(): number {
    const { shared, serviceLink } = this.#dependencies;
    this.#starting ??= this.#newStart();
    const workCount = serviceLink.poll();
    shared.aeron.conductorAgentInvoker?.invoke();
    try {
      const { done, value } = this.#starting.next();
      if (done === true) {
        this.#member = new ActiveMember(this.#dependencies, value);
      }
    } catch (error) {
      if (isAeronError(error, 'TERMINATED')) {
        throw error;
      }
      throw new AgentTerminationError(`the member can't start: ${(error as Error).message}`, { cause: error });
    }
    return workCount;
  }

  *#newStart(): Task<StartedMember> {
    yield* pauseAfterDivergence(this.#dependencies.shared);
    const connecting = new AsyncConnect(this.#dependencies.shared.aeron, this.#archiveConfig);
    return yield* startMember(this.#dependencies.shared, this.#dependencies, (): ArchiveSession | undefined =>
      connecting.poll(),
    );
  }
}
