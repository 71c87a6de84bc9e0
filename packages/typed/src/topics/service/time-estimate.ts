// SPDX-License-Identifier: Apache-2.0
/** Estimates cluster time for queries, because cluster time advances only with new log entries. */
import type { Cluster } from '@aeron/cluster';
import { nowMsOf } from '@aeron/cluster/internal';
import { elapsedNs, LARGE_CLOCK_STEP_MS, NS_PER_MS } from '@aeron/core/internal';
import type { LeaderClock } from '../store/wall-time.ts';

export class TimeEstimate {
  readonly #cluster: Cluster;
  #entryTimeMs = Number.NEGATIVE_INFINITY;
  #appliedAtNs = 0;
  #steadySinceMs = Number.POSITIVE_INFINITY;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /**
   * The last log entry's time plus the time elapsed since. It is capped by the wall clock, because a reader would skip
   * messages if the estimate were in the future.
   */
  get nowMs(): number {
    const { clock } = this.#cluster.aeron.platform;
    const advancedMs = this.#entryTimeMs + (elapsedNs(clock) - this.#appliedAtNs) / NS_PER_MS;
    return Math.floor(Math.max(nowMsOf(this.#cluster), Math.min(advancedMs, clock.epochMs())));
  }

  get ownClock(): LeaderClock {
    return { wallMs: this.#cluster.aeron.platform.clock.epochMs(), steadySinceMs: this.#steadySinceMs };
  }

  onEntry(): void {
    const timeMs = nowMsOf(this.#cluster);
    if (timeMs !== this.#entryTimeMs) {
      const nowNs = elapsedNs(this.#cluster.aeron.platform.clock);
      if (timeMs - this.#entryTimeMs - (nowNs - this.#appliedAtNs) / NS_PER_MS > LARGE_CLOCK_STEP_MS) {
        this.#steadySinceMs = timeMs;
      }
      this.#entryTimeMs = timeMs;
      this.#appliedAtNs = nowNs;
    }
  }
}
