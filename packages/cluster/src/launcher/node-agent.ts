// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the parts of a node in turn in one thread, so that a message passes all of them without a context switch.
 *
 * A dormant node is mostly woken by heartbeats and status messages. Only the driver needs those. Archive and module are
 * skipped then, because a duty cycle with cold caches is what an idle node spends its time on.
 */
import type { Agent } from '@aeron/core';
import type { AgentInvoker, Clock, Files, WatchSet } from '@aeron/core/internal';

/**
 * The module works off a backlog before the others get their turn. Their system calls cost about the same for a short
 * batch and a long one.
 */
const MODULE_CYCLES = 16;
const BACKLOG_WORK_COUNT = 10;

interface NodeAgentDependencies {
  readonly clock: Pick<Clock, 'nanoTime'>;
  readonly files: Pick<Files, 'pendingSyncCount'>;
  readonly watches: Pick<WatchSet, 'changeCount' | 'isArmed'>;
}

export class NodeAgent implements Agent {
  readonly roleName = 'cluster-node';
  /** The parts await promises while they start. */
  needsEventLoop = true;
  readonly #dependencies: NodeAgentDependencies;
  #driver: AgentInvoker | undefined;
  #archive: AgentInvoker | undefined;
  #module: AgentInvoker | undefined;
  #dormantParkPeriodNs = 0;
  #changeCount = 0;
  /** Archive and module are not skipped after this time. */
  #turnDueNs = 0;

  constructor(dependencies: NodeAgentDependencies) {
    this.#dependencies = dependencies;
  }

  addDriver(invoker: AgentInvoker): void {
    this.#driver = invoker;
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

  get schedule(): Agent['schedule'] {
    return this.#driver?.isRunning ? this.#driver.agent.schedule : undefined;
  }

  get isDormant(): boolean {
    return this.#areOthersDormant;
  }

  get longestParkNs(): number | undefined {
    return this.#module?.agent.longestParkNs;
  }

  onResume(): void {
    for (const part of [this.#driver, this.#archive, this.#module]) {
      if (part?.isRunning) {
        part.agent.onResume?.();
      }
    }
  }

  doWork(): number {
    const { clock, files, watches } = this.#dependencies;
    const driverWorkCount = this.#driver?.invoke() ?? 0;
    const nowNs = clock.nanoTime();
    const { changeCount } = watches;
    if (changeCount === this.#changeCount && watches.isArmed && nowNs < this.#turnDueNs && this.#areOthersDormant) {
      return driverWorkCount;
    }
    this.#changeCount = changeCount;
    const workCount = (this.#archive?.invoke() ?? 0) + this.#invokeModule();
    this.#turnDueNs = workCount > 0 || files.pendingSyncCount > 0 ? nowNs : nowNs + this.#dormantParkPeriodNs;
    return driverWorkCount + workCount;
  }

  get #areOthersDormant(): boolean {
    return (
      this.#module?.isRunning === true &&
      this.#module.agent.isDormant === true &&
      this.#archive?.agent.isDormant !== false
    );
  }

  #invokeModule(): number {
    let workCount = 0;
    for (let i = 0; i < MODULE_CYCLES; i++) {
      const count = this.#module?.invoke() ?? 0;
      workCount += count;
      if (count < BACKLOG_WORK_COUNT) {
        break;
      }
    }
    return workCount;
  }
}
