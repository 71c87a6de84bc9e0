// SPDX-License-Identifier: Apache-2.0
/** Runs the parts of a node in turn in one thread, so that a message passes all of them without a context switch. */
import type { Agent } from '@aeron/core';
import type { AgentInvoker } from '@aeron/core/internal';

/** The module works off a backlog before the others get their turn. Their system calls cost about the same for a short batch and a long one. */
const MODULE_CYCLES = 16;
const BACKLOG_WORK_COUNT = 10;

export class NodeAgent implements Agent {
  readonly roleName = 'cluster-node';
  /** The parts await promises while they start. */
  needsEventLoop = true;
  readonly #invokers: AgentInvoker[] = [];
  #module: AgentInvoker | undefined;

  /** Driver and archive always have streams in a cluster. They are as quiet as the consensus module is. */
  get isDormant(): boolean {
    return this.#module?.agent.isDormant === true;
  }

  add(invoker: AgentInvoker): void {
    this.#invokers.push(invoker);
  }

  /** The last part. */
  addModule(invoker: AgentInvoker): void {
    this.#module = invoker;
    this.needsEventLoop = false;
  }

  doWork(): number {
    const invokers = this.#invokers;
    let workCount = 0;
    for (let i = 0; i < invokers.length; i++) {
      workCount += (invokers[i] as AgentInvoker).invoke();
    }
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
