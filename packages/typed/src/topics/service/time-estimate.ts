// SPDX-License-Identifier: Apache-2.0
/** Estimates cluster time for queries, because the time of the log stands still while the log has no entries. */
import type { Cluster } from '@aeron/cluster';
import { nowMsOf } from '@aeron/cluster/internal';
import { elapsedNs, NS_PER_MS } from '@aeron/core/internal';

export class TimeEstimate {
  readonly #cluster: Cluster;
  #entryTimeMs = Number.NEGATIVE_INFINITY;
  #appliedAtNs = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /**
   * The time of the last entry, plus the time that has elapsed since. This member's wall clock can only lower the
   * result: an estimate that is too late would make a reader skip messages.
   */
  get nowMs(): number {
    const { clock } = this.#cluster.aeron.platform;
    const advancedMs = this.#entryTimeMs + (elapsedNs(clock) - this.#appliedAtNs) / NS_PER_MS;
    return Math.max(nowMsOf(this.#cluster), Math.min(Math.floor(advancedMs), clock.epochMs()));
  }

  onEntry(): void {
    const timeMs = nowMsOf(this.#cluster);
    if (timeMs !== this.#entryTimeMs) {
      this.#entryTimeMs = timeMs;
      this.#appliedAtNs = elapsedNs(this.#cluster.aeron.platform.clock);
    }
  }
}
