// SPDX-License-Identifier: Apache-2.0
/**
 * The duty cycle of a service: one step of its main task (service-life.ts), and the work that is needed in every state.
 */

import {
  type Agent,
  AgentTerminationError,
  CounterState,
  type CountersReader,
  type ReadableCounter,
} from '@aeron/core';
import { type Duty, isAeronError, type MarkFile, Schedule, type Task, toError } from '@aeron/core/internal';
import type { ServiceDependencies } from './service-dependencies.ts';
import { ServiceLife } from './service-life.ts';

const TICK_INTERVAL_NS = 1_000_000;
const ACTIVITY_INTERVAL_MS = 1000;
/** Background work that fails would fail in each duty cycle. */
const FAILURE_PAUSE_NS = 1_000_000_000;
/** All work of a service that reads the log causes a wake-up. Only its heartbeats need a timer. */
const TICK_SLACK_NS = 250_000_000;

export class ServiceAgent implements Agent {
  readonly roleName: string;
  readonly schedule: Schedule;
  readonly #duty: Duty;
  readonly #dependencies: ServiceDependencies;
  readonly #markFile: MarkFile;
  readonly #life: ServiceLife;
  readonly #task: Task<never>;
  #nextTickNs = Number.NEGATIVE_INFINITY;
  #nextActivityMs = 0;
  #isResting = false;
  #backgroundAtNs = Number.NEGATIVE_INFINITY;
  /** The step that the task is waiting in. */
  #stepName = '';

  constructor(dependencies: ServiceDependencies, markFile: MarkFile) {
    this.roleName = dependencies.config.serviceName;
    this.#dependencies = dependencies;
    this.#markFile = markFile;
    this.#life = new ServiceLife(dependencies);
    this.#task = this.#life.run();
    const { aeron, cycleTracker: tracker } = dependencies;
    this.schedule = new Schedule(aeron.platform, { tracker });
    this.schedule.interleave(aeron.platform.threads);
    this.#duty = this.schedule.add({ doWork: ({ ns }) => this.#step(ns) }, { repeats: false });
    aeron.waits.anything.wakes(this.#duty);
  }

  /** Whether all further work comes from the consensus module. */
  get #isWaiting(): boolean {
    const { service, sessions, readers, link } = this.#dependencies;
    const isReading = this.#stepName === 'READ_LOG' && !this.#life.snapshots.isWriting && !this.#life.isBehind;
    return isReading && link.isFlushed && !sessions.isBusy && !readers.isBusy && service.doBackgroundWork === undefined;
  }

  /** A service may use promises to load and to write snapshots. */
  get needsEventLoop(): boolean {
    return this.#stepName === 'START_SERVICE' || this.#life.snapshots.needsEventLoop;
  }

  /** @throws AgentTerminationError for any error of the container. */
  doWork(): number {
    return this.schedule.doWork();
  }

  #step(nowNs: number): number {
    const { aeron, callbacks, link, readers, sessions, tap } = this.#dependencies;
    const duty = this.#duty;
    try {
      this.#life.workCount = 0;
      // A thread that rests ticks when its timer has fired.
      const isTickDue = nowNs >= this.#nextTickNs && (duty.deadlineNs === Number.POSITIVE_INFINITY || !this.#isResting);
      const tickCount = isTickDue || aeron.hasDriverEvents ? this.#tick(nowNs) : 0;
      const inputCount = tickCount + this.#dependencies.requests.poll() + link.flush();
      this.#stepName = this.#task.next().value;
      let workCount = inputCount + this.#life.workCount + sessions.poll(nowNs) + this.#life.snapshots.poll();
      workCount += readers.hasReaders ? readers.poll(nowNs) : 0;
      workCount += this.#doBackgroundWork(nowNs);
      if (!callbacks.isWithinEntry) {
        tap.digests?.poll(nowNs);
      }
      link.hold.poll(nowNs);
      this.#dependencies.entries.versions.poll(nowNs, this.#dependencies.readiness);
      this.#isResting = inputCount === 0 && this.#isWaiting;
      if (this.#isResting) {
        duty.wakeAt(this.#nextTickNs, TICK_SLACK_NS);
      } else if (workCount > 0) {
        duty.wake();
      } else {
        duty.poll();
      }
      return workCount;
    } catch (error) {
      throw isAeronError(error, 'TERMINATED') ? error : terminationBy(toError(error));
    }
  }

  onClose(): void {
    this.#task.return(undefined as never);
    this.#life.close();
    this.#life.terminate();
    const { sessions, readers, link, requests, aeron } = this.#dependencies;
    if (!aeron.isClosed) {
      sessions.disconnectAll();
      readers.close();
      link.close();
      requests.close();
    }
  }

  #doBackgroundWork(nowNs: number): number {
    const { service, callbacks } = this.#dependencies;
    if (service.doBackgroundWork === undefined || !this.#life.hasStarted || nowNs < this.#backgroundAtNs) {
      return 0;
    }
    const result = callbacks.attempt('doBackgroundWork', () => service.doBackgroundWork?.(nowNs) ?? 0);
    if (result === undefined) {
      this.#backgroundAtNs = nowNs + FAILURE_PAUSE_NS;
    }
    return typeof result === 'number' ? result : 0;
  }

  #tick(nowNs: number): number {
    const { aeron, clock } = this.#dependencies;
    this.#nextTickNs = nowNs + TICK_INTERVAL_NS;
    const workCount = aeron.conductorAgentInvoker?.invoke() ?? 0;
    if (aeron.isClosed) {
      const reason = aeron.closeReason?.message ?? 'its Aeron client was closed';
      throw new AgentTerminationError(`the service has lost its media driver: ${reason}`, { cause: aeron.closeReason });
    }
    const { commitPosition } = this.#life;
    if (commitPosition !== undefined && isFreed(aeron.countersReader, commitPosition)) {
      throw new AgentTerminationError('the consensus module of this member has ended', { isExpected: true });
    }
    const nowMs = clock.epochMs();
    if (nowMs >= this.#nextActivityMs) {
      this.#nextActivityMs = nowMs + ACTIVITY_INTERVAL_MS;
      this.#markFile.updateActivity(nowMs);
    }
    return workCount;
  }
}

/** After a long pause of this thread, another counter can have the id. */
function isFreed(counters: CountersReader, { state, counterId, registrationId }: ReadableCounter): boolean {
  return state !== CounterState.ALLOCATED || counters.getCounterRegistrationId(counterId) !== registrationId;
}

function terminationBy(cause: Error): AgentTerminationError {
  return new AgentTerminationError(cause.message, { cause });
}
