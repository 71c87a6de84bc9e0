// SPDX-License-Identifier: Apache-2.0
/**
 * Combines several agents into one. One duty cycle of the composite runs the agents that have work, in order. If an
 * agent throws, the next duty cycle starts with the following one, so an agent that always fails does not stop others.
 *
 * @source agrona/CompositeAgent, aeron-driver/FixedNameCompositeAgent
 */
import { assert } from '@aeron/base/internal';
import type { Threads } from '../platform/platform.ts';
import type { Agent } from './agent.ts';
import { Schedule, type ScheduleDependencies } from './schedule.ts';

type Dependencies = ScheduleDependencies & { readonly threads: Threads };

export class CompositeAgent implements Agent {
  readonly roleName: string;
  readonly schedule: Schedule;
  readonly #agents: readonly Agent[];

  /** @param roleName default: the names of the agents, as in `[a,b]`. */
  constructor(agents: readonly Agent[], roleName: string | undefined, platform: Dependencies) {
    assert(agents.length > 0, 'a composite agent requires at least one agent');
    this.#agents = agents.slice();
    this.roleName = roleName ?? `[${agents.map((agent) => agent.roleName).join(',')}]`;
    this.schedule = new Schedule(platform);
    for (const [stage, agent] of agents.entries()) {
      assert(agent.schedule !== undefined, `agent has no schedule: role=${agent.roleName}`);
      agent.schedule.enableSimulatedPreemption(platform.threads);
      this.schedule.add(agent, { stage, inner: agent.schedule });
    }
  }

  /** Starts all agents. @throws AggregateError with the errors of those that failed. */
  onStart(): void {
    this.#runForAllAgents('start', (agent) => agent.onStart?.());
  }

  doWork(): number {
    return this.schedule.doWork();
  }

  /** Closes all agents. @throws AggregateError with the errors of those that failed. */
  onClose(): void {
    this.#runForAllAgents('close', (agent) => agent.onClose?.());
  }

  #runForAllAgents(actionName: string, action: (agent: Agent) => void): void {
    const errors: unknown[] = [];
    for (const agent of this.#agents) {
      try {
        action(agent);
      } catch (error) {
        errors.push(error);
      }
    }
    if (errors.length > 0) {
      throw new AggregateError(
        errors,
        `agents failed to ${actionName}: role=${this.roleName} failures=${errors.length}`,
      );
    }
  }
}
