// SPDX-License-Identifier: Apache-2.0
/**
 * Limits the bytes that are on their way to a subscriber to about what it has received in two round trips. Values can
 * be skipped only until they are sent, so a longer queue in the transport would make them stale.
 */
import { NS_PER_MS, Queue } from '@aeron/core/internal';

const MIN_WINDOW = 16 * 1024;
const MIN_PING_INTERVAL_BYTES = MIN_WINDOW / 2;
/** Covers the pauses of a busy subscriber on a short path. */
const EXTRA_DELAY_NS = 40 * NS_PER_MS;
/**
 * How much of the window survives a pause between two responses. A busy event loop on either side makes them come in
 * bursts, and the window then covers more than two of its turns.
 */
const MIN_RETAINED_SHARE = 0.6;

interface Ping {
  /** The bytes since the previous ping. */
  readonly length: number;
  readonly sentNs: number;
  /** Whether so little was ahead of it that its round trip shows the path, and not our own queue. */
  readonly isUnqueued: boolean;
}

export class SendWindow {
  readonly #pings = new Queue<Ping>();
  #bytesInFlight = 0;
  #bytesSincePing = 0;
  #roundTripNs = Number.POSITIVE_INFINITY;
  /** The received bytes. They fade with the time that the window is meant to cover. */
  #recentBytes = 0;
  #updatedNs = 0;

  get hasPings(): boolean {
    return this.#pings.length > 0;
  }

  get length(): number {
    return MIN_WINDOW + this.#recentBytes;
  }

  /** Without a ping, no response would open the window again. */
  get isOpen(): boolean {
    return this.#bytesInFlight < this.length || !this.hasPings;
  }

  /** @returns whether the subscriber must be pinged after these bytes. */
  onSent(length: number, nowNs: number, mustPing: boolean): boolean {
    this.#bytesInFlight += length;
    this.#bytesSincePing += length;
    if (!mustPing && this.#bytesSincePing < Math.max(MIN_PING_INTERVAL_BYTES, this.length / 8)) {
      return false;
    }
    this.#pings.push({ length: this.#bytesSincePing, sentNs: nowNs, isUnqueued: this.#bytesInFlight <= MIN_WINDOW });
    this.#bytesSincePing = 0;
    return true;
  }

  onPong(nowNs: number): void {
    const ping = this.#pings.shift();
    if (ping !== undefined) {
      // The estimate may rise, because a route can change.
      const limitNs = ping.isUnqueued ? 2 * this.#roundTripNs + NS_PER_MS : this.#roundTripNs;
      const share = Math.exp((this.#updatedNs - nowNs) / (2 * this.#roundTripNs + EXTRA_DELAY_NS));
      this.#recentBytes = this.#recentBytes * Math.max(share, MIN_RETAINED_SHARE) + ping.length;
      this.#updatedNs = nowNs;
      this.#roundTripNs = Math.min(nowNs - ping.sentNs, limitNs);
      this.#bytesInFlight -= ping.length;
    }
  }
}
