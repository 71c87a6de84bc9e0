// SPDX-License-Identifier: Apache-2.0
/**
 * Summarises rejected tokens for the log. Any client can send a token, so rejections are not logged individually, and
 * the summary is not passed to the application's `errorHandler`.
 */
import { type ComponentLogger, joinMessages, printable, withFields } from '@aeron/core/internal';

const REPORT_INTERVAL_MS = 60_000;
const MAX_TRACKED_NETWORKS = 1024;
const MAX_REPORTED_NETWORKS = 10;
const MAX_REASON_LENGTH = 200;

export class RejectedTokens {
  readonly #logger: Pick<ComponentLogger, 'log'> | undefined;
  /** For each network, the number of its rejections since the last log message, and the reason for the last one. */
  readonly #byNetwork = new Map<string, { readonly count: number; readonly reason: string }>();
  #count = 0;
  #nextReportMs = Number.NEGATIVE_INFINITY;

  constructor(logger: Pick<ComponentLogger, 'log'> | undefined) {
    this.#logger = logger;
  }

  add(network: string, reason: string): void {
    this.#count++;
    const previous = this.#byNetwork.get(network);
    if (previous !== undefined || this.#byNetwork.size < MAX_TRACKED_NETWORKS) {
      this.#byNetwork.set(network, { count: (previous?.count ?? 0) + 1, reason: reason.slice(0, MAX_REASON_LENGTH) });
    }
  }

  /** Logs a summary of the rejections, at most once a minute. */
  report(nowMs: number): void {
    if (this.#count === 0 || nowMs < this.#nextReportMs) {
      return;
    }
    const lines = [...this.#byNetwork]
      .sort(([, a], [, b]) => b.count - a.count)
      .slice(0, MAX_REPORTED_NETWORKS)
      .map(([network, { count, reason }]) => `${count} from ${network}, most recently because ${printable(reason)}`);
    const head = withFields`the gateway rejected tokens: count=${this.#count} networkCount=${this.#byNetwork.size}`;
    this.#count = 0;
    this.#byNetwork.clear();
    this.#nextReportMs = nowMs + REPORT_INTERVAL_MS;
    this.#logger?.log('TOKENS_REJECTED', joinMessages([head, ...lines], '\n'));
  }
}
