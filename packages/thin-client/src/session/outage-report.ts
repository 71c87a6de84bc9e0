// SPDX-License-Identifier: Apache-2.0
/** Tells the application once of each outage, and once of its end. See docs/internals/typed-services.md#clients. */
import { AeronError, toError, withFields } from '@aeron/base/internal';
import type { ClientHost } from './call-transport.ts';

/** Shorter outages, such as an election or a gateway failover, are not reported. */
const MIN_REPORTED_OUTAGE_MS = 2000;

/**
 * The client has lost its connection to the cluster, or has regained it. The two kinds of change alternate. `outageMs`
 * counts from the last frame that an unresponsive gateway sent, or from the start of the oldest pending call. If
 * neither applies, it counts from when the client detected the loss.
 */
export type ConnectionChange =
  { readonly isConnected: false; readonly cause: Error } | { readonly isConnected: true; readonly outageMs: number };

/** How an application is notified of outages. */
export interface OutageOptions {
  /**
   * Called when the client cannot reach a leader for 2 s, and again when it reaches one. Without this callback, the
   * error handler gets the warnings CLUSTER_UNREACHABLE and CLUSTER_REACHABLE, and logs them by default.
   */
  readonly onConnectionChange?: ((change: ConnectionChange) => void) | undefined;
}

/** Reports each outage once, even if a transport calls `onLost` and `onRecovered` repeatedly. */
export class OutageReport {
  isLost = false;
  readonly #host: ClientHost;
  readonly #listener: (change: ConnectionChange) => void;
  #outage: { readonly sinceMs: number; readonly cancel: () => void; cause: Error; isReported: boolean } | undefined;

  constructor(host: ClientHost, { onConnectionChange }: OutageOptions) {
    this.#host = host;
    this.#listener = onConnectionChange ?? ((change) => host.report(outageWarning(change)));
  }

  /**
   * Records that the cluster can't be reached. The report names the latest cause, because that one still prevents a
   * connection.
   *
   * @param stalledMs how long the server was already unresponsive before the client noticed, which can take seconds.
   */
  onLost(cause: Error, stalledMs: number): void {
    this.isLost = true;
    this.#outage ??= {
      sinceMs: this.#host.nowMs() - stalledMs,
      cancel: this.#host.after(MIN_REPORTED_OUTAGE_MS, () => this.reportNow()),
      cause,
      isReported: false,
    };
    this.#outage.cause = cause;
  }

  /** Reports the current outage, unless it has been reported already. */
  reportNow(): void {
    if (this.#outage?.isReported === false) {
      this.#outage.isReported = true;
      this.#notify({ isConnected: false, cause: this.#outage.cause });
    }
  }

  onRecovered(): void {
    const outage = this.#outage;
    this.clear();
    if (outage?.isReported) {
      this.#notify({ isConnected: true, outageMs: Math.round(this.#host.nowMs() - outage.sinceMs) });
    }
  }

  clear(): void {
    this.isLost = false;
    this.#outage?.cancel();
    this.#outage = undefined;
  }

  #notify(change: ConnectionChange): void {
    try {
      this.#listener(change);
    } catch (error) {
      this.#host.report(toError(error));
    }
  }
}

function outageWarning(change: ConnectionChange): AeronError {
  if (change.isConnected) {
    return new AeronError('CLUSTER_REACHABLE', withFields`the cluster is reachable again: outageMs=${change.outageMs}`);
  }
  const { cause } = change;
  return new AeronError('CLUSTER_UNREACHABLE', `lost connection to the cluster: ${cause.message}`, { cause });
}
