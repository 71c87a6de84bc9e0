// SPDX-License-Identifier: Apache-2.0
/** Chooses what the thread of a node waits for when its idle strategy wants it to park. */
import { IDLE_CONTINUE, type IdleStrategy } from '@aeron/core/internal';
import type { Doorbell } from './doorbell.ts';
import type { NodeAgent } from './node-agent.ts';

export class NodeIdleStrategy implements IdleStrategy {
  readonly alias: string;
  readonly #strategy: IdleStrategy;
  readonly #node: NodeAgent;
  readonly #doorbell: Doorbell;

  constructor(strategy: IdleStrategy, node: NodeAgent, doorbell: Doorbell) {
    this.alias = strategy.alias;
    this.#strategy = strategy;
    this.#node = node;
    this.#doorbell = doorbell;
  }

  idle(workCount: number): number {
    const answer = this.#strategy.idle(workCount);
    if (answer <= 0) {
      return answer;
    }
    if (this.#doorbell.awaitAnswer()) {
      return IDLE_CONTINUE;
    }
    return Math.max(answer, this.#node.dormantParkNs);
  }

  reset(): void {
    this.#strategy.reset();
  }
}
