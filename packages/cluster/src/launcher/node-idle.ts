// SPDX-License-Identifier: Apache-2.0
/** Chooses what the thread of a node waits for when its idle strategy wants it to park. */
import type { Agent } from '@aeron/core';
import { IDLE_CONTINUE, type IdleStrategy } from '@aeron/core/internal';
import type { Doorbell } from './doorbell.ts';

export class NodeIdleStrategy implements IdleStrategy {
  readonly alias: string;
  readonly #strategy: IdleStrategy;
  readonly #node: Agent;
  readonly #doorbell: Doorbell;
  readonly #dormantParkPeriodNs: number;

  constructor(strategy: IdleStrategy, node: Agent, doorbell: Doorbell, dormantParkPeriodNs: number) {
    this.alias = strategy.alias;
    this.#strategy = strategy;
    this.#node = node;
    this.#doorbell = doorbell;
    this.#dormantParkPeriodNs = dormantParkPeriodNs;
  }

  idle(workCount: number): number {
    const answer = this.#strategy.idle(workCount);
    if (answer <= 0) {
      return answer;
    }
    if (this.#doorbell.awaitAnswer()) {
      return IDLE_CONTINUE;
    }
    return this.#node.isDormant === true ? Math.max(answer, this.#dormantParkPeriodNs) : answer;
  }

  reset(): void {
    this.#strategy.reset();
  }
}
