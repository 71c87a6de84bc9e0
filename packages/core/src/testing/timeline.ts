// SPDX-License-Identifier: Apache-2.0
/** Drives virtual time: runs the duty cycles of all agents, advances the clocks, and resumes scripts that wait. */
import { isAeronError, NS_PER_MS, realTime } from '@aeron/base/internal';
import type { MemoryPool } from '../platform/sim/memory.ts';
import { SimulatedWorld } from '../platform/sim/simulated-world.ts';
import type { PolledAgent } from './polled-agent.ts';

/** While no agent has work, the simulation's time step doubles, up to this length. */
const MAX_STEP_MS = 16;
/** The cluster is idle after this many steps without a `markActive`. */
const STEPS_UNTIL_IDLE = 24;

/** Formats an error for the trace. */
export function formatErrorForTrace(error: Error): string {
  return `reports: ${error.message}${isAeronError(error) ? ` [${error.code}]` : ''}`;
}

export class Timeline {
  readonly world: SimulatedWorld;
  readonly trace: string[] = [];
  readonly polledAgents = new Set<PolledAgent>();
  /** The number of times that a script was resumed. */
  resumeCount = 0;
  /** The minimum time step while the cluster is idle. A larger step runs faster, as it spans several heartbeats. */
  idleStepMs = 1;
  /** The length of the current step. No agent runs again before the step has ended. */
  tickMs = 1;
  #lastActiveMs = 0;
  readonly #waiters = new Set<() => void>();
  readonly #log: ((line: string) => void) | undefined;
  #failure: { readonly error: unknown } | undefined;
  readonly #busyStepMs: number;
  #stepMs = 1;

  constructor(
    seed: number,
    busyStepMs: number,
    log: ((line: string) => void) | undefined,
    world: { readonly memory?: MemoryPool | undefined; readonly hasFixedOrder?: boolean } = {},
  ) {
    this.world = new SimulatedWorld(seed, world);
    this.#log = log;
    this.#busyStepMs = busyStepMs;
  }

  get nowMs(): number {
    return this.world.nowNs / NS_PER_MS;
  }

  /** Records an event whose timing matters. The timeline then keeps its next steps short. */
  markActive(): void {
    this.#lastActiveMs = this.nowMs;
  }

  note(text: string): void {
    this.markActive();
    const line = `${(this.nowMs / 1000).toFixed(3).padStart(8)} ${text}`;
    this.trace.push(line);
    this.#log?.(line);
  }

  /** Fails the run after this step. Only the first failure is kept. */
  fail(error: unknown): void {
    this.#failure ??= { error };
  }

  /** Resolves when the condition is true. Rejects if the condition throws. */
  when(condition: () => boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      const check = (): void => {
        try {
          if (!condition()) {
            return;
          }
          this.resumeCount++;
          resolve();
        } catch (error) {
          reject(error);
        }
        this.#waiters.delete(check);
      };
      this.#waiters.add(check);
      check();
    });
  }

  /** Lets time pass until the script has finished. @throws the first failure. */
  async run(script: Promise<unknown>, limitMs: number): Promise<void> {
    let isDone = false;
    script.then(
      () => {
        isDone = true;
      },
      (error) => this.fail(error),
    );
    for (;;) {
      // Drains the microtask queue before time advances, which makes the run reproducible.
      await new Promise<void>((resolve) => realTime.setImmediate(resolve));
      if (this.#failure !== undefined) {
        throw this.#failure.error;
      }
      if (isDone) {
        return;
      }
      if (this.nowMs > limitMs) {
        throw new Error(`the simulation timed out: timeLimitMs=${limitMs}`);
      }
      this.#step();
    }
  }

  #isAnyAgentReadyToRun(): boolean {
    const { nowMs } = this;
    for (const polledAgent of this.polledAgents) {
      if (polledAgent.isDue(nowMs)) {
        return true;
      }
    }
    return false;
  }

  #step(): void {
    const { nowMs } = this;
    let workCount = 0;
    for (const polledAgent of this.polledAgents) {
      if (polledAgent.isDue(nowMs)) {
        workCount += polledAgent.run(nowMs, this.#busyStepMs);
      }
    }
    this.#stepMs = workCount > 0 ? this.#busyStepMs : Math.min(2 * this.#stepMs, MAX_STEP_MS);
    const isIdle = nowMs > this.#lastActiveMs + STEPS_UNTIL_IDLE * this.#busyStepMs;
    this.tickMs = Math.max(this.#busyStepMs, isIdle ? this.idleStepMs : 0);
    do {
      this.world.step(this.tickMs * NS_PER_MS);
    } while (this.nowMs < nowMs + this.#stepMs && !this.#isAnyAgentReadyToRun());
    for (const check of this.#waiters) {
      check();
    }
  }
}
