// SPDX-License-Identifier: Apache-2.0
/**
 * The idle strategy `wake` for the thread of an agent. Signals and datagrams can interrupt every park.
 *
 *     no job is due ─▶ spin, if useful ─────┬─ unsignalled producer ───▶ as `backoff`
 *                                           ├─ a job polls ────────────▶ parks of up to 1 ms
 *                                           └─ else ───────────────────▶ one park until the next deadline
 *
 * An agent without a schedule polls.
 *
 * Under a heavy load the thread first idles as `backoff` does, until the parks become long. But a thread that is busy
 * only with long network paths never spins, and lets datagrams collect for a millisecond.
 */

import type { Agent } from '../agent/agent.ts';
import { IDLE_CONTINUE, type IdleStrategy } from '../agent/idle-strategy.ts';
import { IDLE_POLLING, IDLE_RUNNABLE, IDLE_UNSIGNALLED } from '../agent/schedule.ts';
import type { Platform } from '../platform/platform.ts';
import { NS_PER_MS } from '../platform/time-units.ts';
import { HeavyLoadDetector } from '../wake/heavy-load.ts';
import { SpinPolicy } from '../wake/spin.ts';
import type { WatchSet } from '../wake/watch-set.ts';

/** The maximum duration of a blocking park. A limit is needed, because event-loop timers do not interrupt a park. */
const MAX_PARK_NS = 100_000_000;
const FIRST_PARK_NS = 125_000;
/**
 * Under a heavy load, the thread idles with `backoff` until a park would exceed this duration. All shorter parks add up
 * to less than a millisecond.
 */
const MAX_HEAVY_LOAD_PARK_NS = 200_000;

export interface WakeIdleOptions {
  readonly agent: Agent;
  readonly watches: WatchSet;
  /** The strategy to use while the thread must poll. */
  readonly backoff: IdleStrategy;
  /** Whether the thread has sockets whose incoming datagrams would not wake it from a park. */
  readonly hasUnwatchedSockets: () => boolean;
  readonly maySpin: boolean;
  /** Whether the agent's work count includes transferred bytes, from which a heavy load can be detected. */
  readonly countsBytes: boolean;
}

export class WakeIdleStrategy implements IdleStrategy {
  readonly alias = 'wake';
  readonly #options: WakeIdleOptions;
  readonly #spin: SpinPolicy;
  readonly #load: HeavyLoadDetector;
  #nextPollParkNs = FIRST_PARK_NS;

  constructor(options: WakeIdleOptions, platform: Pick<Platform, 'clock' | 'wakePipes'>) {
    this.#options = options;
    this.#spin = new SpinPolicy(platform.clock, platform.wakePipes);
    this.#load = new HeavyLoadDetector(platform.clock);
    options.watches.isWoken = true;
    options.watches.isArming = true;
  }

  idle(workCount: number): number {
    const { agent, watches, backoff, maySpin, countsBytes } = this.#options;
    const { schedule } = agent;
    const { batching } = watches;
    const isBatching = schedule !== undefined && maySpin && batching.isActive(schedule.now);
    batching.isCollecting = false;
    if (isBatching) {
      this.#load.isHeavy = false;
      watches.isArming = true;
      const idleTimeNs = schedule.idleTimeNs();
      if (idleTimeNs === IDLE_RUNNABLE || watches.sleeper.takeSignals()) {
        return IDLE_CONTINUE;
      }
      batching.isCollecting = batching.hasReceived;
      batching.hasReceived = false;
      const maxParkNs =
        batching.isCollecting || idleTimeNs < 0 || this.#options.hasUnwatchedSockets() ? NS_PER_MS : MAX_PARK_NS;
      return idleTimeNs < 0 ? maxParkNs : Math.min(idleTimeNs, maxParkNs);
    }
    if (workCount > 0) {
      this.reset();
      if (countsBytes && maySpin) {
        this.#load.onBytes(workCount);
        watches.isArming = !this.#load.isHeavy;
      }
      // After doing work, poll once more without yielding the CPU. The work may have caused more work that is ready
      // now, such as a datagram to this host.
      if (schedule === undefined || (maySpin && !this.#spin.isSkipping)) {
        return IDLE_CONTINUE;
      }
    }
    const idleTimeNs = schedule === undefined ? IDLE_POLLING : schedule.idleTimeNs();
    if (idleTimeNs === IDLE_RUNNABLE) {
      return IDLE_CONTINUE;
    }
    if (this.#load.isHeavy) {
      const idleResult = backoff.idle(0);
      if (idleResult <= MAX_HEAVY_LOAD_PARK_NS) {
        return idleResult;
      }
      this.#load.isHeavy = false;
      watches.isArming = true;
      return IDLE_CONTINUE;
    }
    if (maySpin && idleTimeNs !== IDLE_UNSIGNALLED && this.#spin.shouldContinue()) {
      return IDLE_CONTINUE;
    }
    return watches.sleeper.takeSignals() ? IDLE_CONTINUE : this.#park(idleTimeNs);
  }

  reset(): void {
    this.#options.backoff.reset();
    this.#spin.onWork();
    this.#nextPollParkNs = FIRST_PARK_NS;
  }

  #park(idleTimeNs: number): number {
    const { backoff, hasUnwatchedSockets, maySpin } = this.#options;
    if (idleTimeNs === IDLE_UNSIGNALLED || hasUnwatchedSockets()) {
      return backoff.idle(0);
    }
    if (idleTimeNs !== IDLE_POLLING) {
      // An agent that shares its thread with the application can only park with a timer of the event loop. The park
      // time is then rounded up to whole ms, because a timer that fires before the deadline would find no work.
      return maySpin ? Math.min(idleTimeNs, MAX_PARK_NS) : Math.ceil(idleTimeNs / NS_PER_MS) * NS_PER_MS;
    }
    const parkNs = this.#nextPollParkNs;
    this.#nextPollParkNs = Math.min(2 * parkNs, NS_PER_MS);
    return parkNs;
  }
}
