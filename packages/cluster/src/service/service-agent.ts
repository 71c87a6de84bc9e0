// SPDX-License-Identifier: Apache-2.0
/**
 * The duty cycle of a service: one step of its main task (service-lifecycle.ts), and the work that is needed in every
 * state.
 */

import type { Counter } from '@aeron/client';
import { type Agent, AgentTerminationError } from '@aeron/core';
import { isAeronError, type Job, type MarkFile, Schedule, type Task, toError, workCountOf } from '@aeron/core/internal';
import type { TimedWork } from '../status/pause-monitor.ts';
import { LagMonitor } from './lag-monitor.ts';
import type { ServiceDependencies } from './service-dependencies.ts';
import { ServiceLifecycle } from './service-lifecycle.ts';

const TICK_INTERVAL_NS = 1_000_000;
const ACTIVITY_INTERVAL_MS = 1000;
/** The retry delay after background work fails, so that it does not fail in every duty cycle. */
const BACKGROUND_RETRY_DELAY_NS = 1_000_000_000;
/** How late a tick may be while the service is idle. In that state, only heartbeats depend on the tick. */
const TICK_SLACK_NS = 250_000_000;

export class ServiceAgent implements Agent {
  readonly roleName: string;
  readonly schedule: Schedule;
  readonly #job: Job;
  readonly #dependencies: ServiceDependencies;
  readonly #markFile: MarkFile;
  readonly #heartbeat: Counter;
  readonly #lifecycle: ServiceLifecycle;
  readonly #task: Task<never>;
  readonly #lagMonitor: LagMonitor;
  #nextTickNs = Number.NEGATIVE_INFINITY;
  #nextActivityMs = 0;
  #isIdle = false;
  #nextBackgroundWorkNs = Number.NEGATIVE_INFINITY;
  /** The name of the step in which the main task is suspended. */
  #stepName = '';

  constructor(dependencies: ServiceDependencies, markFile: MarkFile, heartbeat: Counter) {
    this.roleName = dependencies.config.serviceName;
    this.#dependencies = dependencies;
    this.#markFile = markFile;
    this.#heartbeat = heartbeat;
    this.#lifecycle = new ServiceLifecycle(dependencies);
    this.#task = this.#lifecycle.run();
    this.#lagMonitor = new LagMonitor(dependencies.readiness);
    const { aeron, cycleTracker: tracker } = dependencies;
    this.schedule = new Schedule(aeron.platform, { tracker });
    this.schedule.enableSimulatedPreemption(aeron.platform.threads);
    this.#job = this.schedule.add({ doWork: ({ ns }) => this.#step(ns) }, { repeats: false });
    aeron.waitSchedule.anyEventSource.registerJob(this.#job);
    dependencies.pauses.takeLongestWork = () => this.#takeLongestWork();
  }

  #takeLongestWork(): TimedWork {
    const { meter } = this.#dependencies;
    const { snapshots } = this.#lifecycle;
    const work =
      snapshots.longestStepNs > meter.longestNs
        ? { name: 'a snapshot step', durationNs: snapshots.longestStepNs }
        : { name: 'a handler', durationNs: meter.longestNs };
    meter.longestNs = snapshots.longestStepNs = 0;
    return work;
  }

  /** Whether the container has nothing to do until the consensus module gives it more work. */
  #hasNothingToDo(): boolean {
    const { service, sessions, readers, link } = this.#dependencies;
    const isReading =
      this.#stepName === 'READ_LOG' && !this.#lifecycle.snapshots.isWriting && !this.#lifecycle.isBehind;
    return isReading && link.isFlushed && !sessions.isBusy && !readers.isBusy && service.doBackgroundWork === undefined;
  }

  /** Whether the event loop must run now, because a service may use promises to load and to write snapshots. */
  get needsEventLoop(): boolean {
    return this.#stepName === 'START_SERVICE' || this.#lifecycle.snapshots.needsEventLoop;
  }

  /** @throws AgentTerminationError for any error of the container. */
  doWork(): number {
    return this.schedule.doWork();
  }

  #step(nowNs: number): number {
    const { aeron, callbacks, files, link, meter, readers, sessions, ioObserver } = this.#dependencies;
    const job = this.#job;
    try {
      if (ioObserver.termination !== undefined) {
        throw ioObserver.termination;
      }
      this.#lifecycle.workCount = 0;
      // While the service is idle, run a tick only after the job's timer has fired.
      const isTickDue = nowNs >= this.#nextTickNs && (job.deadlineNs === Number.POSITIVE_INFINITY || !this.#isIdle);
      const tickCount = isTickDue || aeron.hasDriverEvents ? this.#tick(nowNs) : 0;
      const inputCount = tickCount + this.#dependencies.requests.poll() + link.flush();
      this.#stepName = this.#task.next().value;
      this.#dependencies.rollbackGuard.poll();
      let workCount = inputCount + this.#lifecycle.workCount + sessions.poll(nowNs);
      workCount += readers.hasReaders ? readers.poll(nowNs) : 0;
      workCount += this.#lifecycle.snapshots.poll(workCount - tickCount);
      workCount += this.#doBackgroundWork(nowNs);
      workCount += files.store.isUsed && this.#lifecycle.hasStarted ? files.poll(nowNs) : 0;
      if (!callbacks.isWithinEntry) {
        ioObserver.digests?.poll(nowNs);
      }
      meter.poll(nowNs);
      link.hold.poll(nowNs);
      this.#dependencies.entries.versions.poll(nowNs, this.#dependencies.readiness);
      this.#isIdle = inputCount === 0 && !files.isBusy && this.#hasNothingToDo();
      if (this.#isIdle) {
        job.wakeAt(this.#nextTickNs, TICK_SLACK_NS);
      } else if (workCount > 0) {
        job.wake();
      } else {
        job.poll();
      }
      return workCount;
    } catch (error) {
      throw ioObserver.termination ?? (isAeronError(error, 'TERMINATED') ? error : toTerminationError(toError(error)));
    }
  }

  onClose(): void {
    this.#task.return(undefined as never);
    this.#lifecycle.close();
    this.#dependencies.pauses.close();
    this.#lifecycle.terminate();
    const { sessions, readers, link, requests, aeron, files } = this.#dependencies;
    files.close();
    this.#dependencies.ioObserver.results.close();
    if (!aeron.isClosed) {
      sessions.disconnectAll();
      readers.close();
      link.close();
      requests.close();
    }
  }

  #doBackgroundWork(nowNs: number): number {
    const { service, callbacks } = this.#dependencies;
    if (service.doBackgroundWork === undefined || !this.#lifecycle.hasStarted || nowNs < this.#nextBackgroundWorkNs) {
      return 0;
    }
    const result = callbacks.attempt('doBackgroundWork', () => service.doBackgroundWork?.(nowNs) ?? 0);
    if (result === undefined) {
      this.#nextBackgroundWorkNs = nowNs + BACKGROUND_RETRY_DELAY_NS;
    }
    return workCountOf('doBackgroundWork', result);
  }

  #tick(nowNs: number): number {
    const { aeron, clock, pauses } = this.#dependencies;
    this.#nextTickNs = nowNs + TICK_INTERVAL_NS;
    if (nowNs >= pauses.nextPollNs && this.#lifecycle.hasStarted) {
      pauses.poll(nowNs);
    }
    const workCount = aeron.drainDriverEvents();
    if (aeron.isClosed) {
      const reason = aeron.closeReason?.message ?? 'its Aeron client was closed';
      throw new AgentTerminationError(`the service lost its media driver connection: ${reason}`, {
        cause: aeron.closeReason,
      });
    }
    const { commitPosition } = this.#lifecycle;
    if (commitPosition?.isStillAllocated === false) {
      throw new AgentTerminationError("this member's consensus module stopped", { isExpected: true });
    }
    if (nowNs >= this.#lagMonitor.nextCheckNs) {
      this.#lagMonitor.check(
        nowNs,
        this.#dependencies.state.logPosition,
        this.#lifecycle.isBehind ? commitPosition?.get() : undefined,
      );
    }
    const nowMs = clock.epochMs();
    if (nowMs >= this.#nextActivityMs) {
      this.#nextActivityMs = nowMs + ACTIVITY_INTERVAL_MS;
      this.#heartbeat.set(Math.floor(nowMs));
      this.#markFile.updateActivity(nowMs);
    }
    return workCount;
  }
}

function toTerminationError(cause: Error): AgentTerminationError {
  return new AgentTerminationError(cause.message, { cause });
}
