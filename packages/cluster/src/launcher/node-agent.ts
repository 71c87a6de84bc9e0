// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the parts of a node in one thread, as stages of one schedule. So a message goes from the socket to the log, to
 * the disk and into a report without a context switch, and a part without work is not visited.
 */
import type { Agent } from '@aeron/core';
import { type AgentInvoker, type Duty, Schedule, type ScheduleDependencies } from '@aeron/core/internal';

const STAGES = { driver: 0, archive: 1, module: 2 };
/**
 * The module works off a backlog before the others get their turn. Their system calls cost about the same for a short
 * batch and a long one.
 */
const MODULE_CYCLES = 16;
const BACKLOG_WORK_COUNT = 10;

export class NodeAgent implements Agent {
  readonly roleName = 'cluster-node';
  readonly schedule: Schedule;
  /** The parts await promises while they start. */
  needsEventLoop = true;

  constructor(ports: ScheduleDependencies) {
    this.schedule = new Schedule(ports);
  }

  /** The part runs until its agent closes. The module comes last, and can be added again after that. */
  add(part: keyof typeof STAGES, invoker: AgentInvoker): void {
    const cycles = part === 'module' ? MODULE_CYCLES : 1;
    const doWork = (): number => {
      let total = 0;
      for (let i = 0, count = BACKLOG_WORK_COUNT; i < cycles && count >= BACKLOG_WORK_COUNT; i++) {
        count = invoker.invoke();
        total += count;
      }
      if (total === 0 && invoker.isClosed) {
        duty.close();
      }
      return total;
    };
    const duty: Duty = this.schedule.add({ doWork }, { stage: STAGES[part], inner: invoker.agent.schedule });
    this.needsEventLoop &&= part !== 'module';
  }

  doWork(): number {
    return this.schedule.doWork();
  }
}
