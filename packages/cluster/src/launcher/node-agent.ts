// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the parts of a node in turn in one thread, so that a message passes all of them without a context switch.
 *
 * A dormant node is mostly woken by heartbeats and status messages. Only the driver needs those. Archive and module are skipped then, because a
 * duty cycle with cold caches is what an idle node spends its time on.
 */
import type { Agent } from '@aeron/core';
import type { AgentInvoker, Clock } from '@aeron/core/internal';
import type { DriverTraffic } from './driver-traffic.ts';

/** The module works off a backlog before the others get their turn. Their system calls cost about the same for a short batch and a long one. */
const MODULE_CYCLES = 16;
const BACKLOG_WORK_COUNT = 10;
/** A new stream is one step of a handshake. The next steps must not wait for a long park each. */
const ALERT_NS = 100_000_000;

type Traffic = Pick<DriverTraffic, 'hasMovedData' | 'hasNotifiedClients'>;

export class NodeAgent implements Agent {
  readonly roleName = 'cluster-node';
  /** The parts await promises while they start. */
  needsEventLoop = true;
  /** Driver and archive always have streams in a cluster. They are as quiet as the consensus module is. */
  isDormant = false;
  readonly #clock: Pick<Clock, 'nanoTime'>;
  #driver: AgentInvoker | undefined;
  #traffic: Traffic | undefined;
  #archive: AgentInvoker | undefined;
  #module: AgentInvoker | undefined;
  #dormantParkPeriodNs = 0;
  #alertUntilNs = 0;
  /** Archive and module are not skipped after this time. */
  #turnDueNs = 0;

  constructor(clock: Pick<Clock, 'nanoTime'>) {
    this.#clock = clock;
  }

  addDriver(invoker: AgentInvoker, traffic: Traffic): void {
    this.#driver = invoker;
    this.#traffic = traffic;
  }

  addArchive(invoker: AgentInvoker): void {
    this.#archive = invoker;
  }

  /** The last part. */
  addModule(invoker: AgentInvoker, dormantParkPeriodNs: number): void {
    this.#module = invoker;
    this.#dormantParkPeriodNs = dormantParkPeriodNs;
    this.needsEventLoop = false;
  }

  /** Call it before a module starts again. */
  removeModule(): void {
    this.#module = undefined;
    this.needsEventLoop = true;
  }

  /** How long a dormant node may sleep from now on. */
  get dormantParkNs(): number {
    return this.isDormant ? this.#turnDueNs - this.#clock.nanoTime() : 0;
  }

  doWork(): number {
    const driverWorkCount = this.#invoke(this.#driver);
    const nowNs = this.#clock.nanoTime();
    const traffic = this.#traffic;
    if (traffic?.hasNotifiedClients() !== false) {
      this.#alertUntilNs = nowNs + ALERT_NS;
    } else if (this.isDormant && !traffic.hasMovedData() && nowNs < this.#turnDueNs) {
      return driverWorkCount;
    }
    const workCount = this.#invoke(this.#archive) + this.#invokeModule();
    this.#turnDueNs = workCount > 0 ? nowNs : nowNs + this.#dormantParkPeriodNs;
    this.isDormant =
      this.#dormantParkPeriodNs > 0 && nowNs > this.#alertUntilNs && this.#module?.agent.isDormant === true;
    return driverWorkCount + workCount;
  }

  #invokeModule(): number {
    let workCount = 0;
    for (let i = 0; i < MODULE_CYCLES; i++) {
      const count = this.#invoke(this.#module);
      workCount += count;
      if (count < BACKLOG_WORK_COUNT) {
        break;
      }
    }
    return workCount;
  }

  #invoke(part: AgentInvoker | undefined): number {
    if (this.isDormant) {
      part?.agent.onResume?.();
    }
    return part?.invoke() ?? 0;
  }
}
