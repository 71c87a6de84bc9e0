// SPDX-License-Identifier: Apache-2.0
/**
 * The idle strategy `wake` for the thread of an agent. Signals and datagrams end each of its parks.
 *
 *     no work ─▶ spin, if that pays ─▶ arm ─▶ one more duty cycle ─┬─ a producer wakes nobody ─▶ as `backoff`
 *                                                                  ├─ the agent is dormant ────▶ one long park
 *                                                                  └─ else ────────────────────▶ parks of up to 1 ms
 *
 * Under a heavy load it first idles as `backoff` does, until the parks become long.
 */
import type { Agent } from '../agent/agent.ts';
import { IDLE_CONTINUE, type IdleStrategy } from '../agent/idle-strategy.ts';
import type { Platform } from '../platform/ports.ts';
import { NS_PER_MS } from '../platform/time-units.ts';
import { HeavyLoad } from '../wake/heavy-load.ts';
import { Spin } from '../wake/spin.ts';
import type { WatchSet } from '../wake/watch-set.ts';

const FIRST_PARK_NS = 125_000;
/** The parks of `backoff` up to this one take less than a millisecond together. */
const MAX_HEAVY_PARK_NS = 200_000;

export interface WakeIdleOptions {
  readonly agent: Agent;
  readonly watches: WatchSet;
  /** Applies while the thread must poll. */
  readonly backoff: IdleStrategy;
  readonly dormantParkPeriodNs: number;
  /** Whether the thread has sockets that would not end a park. */
  readonly hasUnwatchedSockets: () => boolean;
  readonly maySpin: boolean;
  /** Whether large work counts are bytes, which tell a heavy load. */
  readonly countsBytes: boolean;
}

export class WakeIdleStrategy implements IdleStrategy {
  readonly alias = 'wake';
  readonly #options: WakeIdleOptions;
  readonly #ports: Pick<Platform, 'clock' | 'doorbells'>;
  readonly #spin: Spin;
  readonly #load: HeavyLoad;
  #parkNs = FIRST_PARK_NS;
  #lastFallbackNs = 0;
  #changeCount = 0;

  constructor(options: WakeIdleOptions, ports: Pick<Platform, 'clock' | 'doorbells'>) {
    this.#options = options;
    this.#ports = ports;
    this.#spin = new Spin(ports.clock, ports.doorbells);
    this.#load = new HeavyLoad(ports.clock);
  }

  idle(workCount: number): number {
    const { watches, backoff, maySpin, countsBytes } = this.#options;
    if (workCount > 0) {
      this.reset();
      if (countsBytes && maySpin) {
        this.#load.onBytes(workCount);
      }
      return IDLE_CONTINUE;
    }
    if (this.#load.isHeavy && !watches.isPolled) {
      const answer = backoff.idle(0);
      if (answer <= MAX_HEAVY_PARK_NS) {
        return answer;
      }
      this.#load.isHeavy = false;
    }
    if (maySpin && !watches.isPolled && this.#spin.goOn()) {
      return IDLE_CONTINUE;
    }
    watches.sleeper.takeSignals();
    watches.arm();
    const { changeCount } = watches;
    if (changeCount !== this.#changeCount) {
      this.#changeCount = changeCount;
      return IDLE_CONTINUE;
    }
    return this.#park();
  }

  reset(): void {
    this.#options.backoff.reset();
    this.#spin.onWork();
    this.#parkNs = FIRST_PARK_NS;
  }

  #park(): number {
    const { agent, watches, backoff, dormantParkPeriodNs, hasUnwatchedSockets } = this.#options;
    if (watches.isPolled || hasUnwatchedSockets()) {
      return backoff.idle(0);
    }
    const { clock, doorbells } = this.#ports;
    const nowNs = clock.nanoTime();
    if (
      doorbells !== undefined &&
      nowNs - this.#lastFallbackNs > doorbells.fallbackIntervalMs * watches.sleeper.fallbackFactor * NS_PER_MS
    ) {
      this.#lastFallbackNs = nowNs;
      watches.sleeper.fireAll();
      return IDLE_CONTINUE;
    }
    if (agent.isDormant === true) {
      const longParkNs = Math.min(dormantParkPeriodNs, agent.longestParkNs ?? dormantParkPeriodNs);
      return watches.isUnsure ? NS_PER_MS : Math.max(longParkNs, NS_PER_MS);
    }
    const parkNs = this.#parkNs;
    this.#parkNs = Math.min(2 * parkNs, NS_PER_MS);
    return parkNs;
  }
}
