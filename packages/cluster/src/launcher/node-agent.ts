// SPDX-License-Identifier: Apache-2.0
/** Runs the parts of a node in turn in one thread, so that a message passes all of them without a context switch. */
import type { Agent } from '@aeron/core';
import type { AgentInvoker } from '@aeron/core/internal';

export class NodeAgent implements Agent {
  readonly roleName = 'cluster-node';
  /** The parts await promises while they start. */
  needsEventLoop = true;
  readonly #invokers: AgentInvoker[] = [];
  #module: Agent | undefined;

  /** Driver and archive always have streams in a cluster. They are as quiet as the consensus module is. */
  get isDormant(): boolean {
    return this.#module?.isDormant === true;
  }

  add(invoker: AgentInvoker): void {
    this.#invokers.push(invoker);
  }

  /** The last part. */
  addModule(invoker: AgentInvoker): void {
    this.add(invoker);
    this.#module = invoker.agent;
    this.needsEventLoop = false;
  }

  doWork(): number {
    const invokers = this.#invokers;
    let workCount = 0;
    for (let i = 0; i < invokers.length; i++) {
      workCount += (invokers[i] as AgentInvoker).invoke();
    }
    return workCount;
  }
}
