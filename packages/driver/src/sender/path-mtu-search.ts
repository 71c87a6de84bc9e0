// SPDX-License-Identifier: Apache-2.0
/**
 * Finds the longest datagram that the path to one destination carries, as in RFC 8899. It is a pure state machine: it
 * takes events and the time, and returns the lengths of the probes to send.
 *
 *     base ──route allows more──▶ searching ──route's length confirmed──▶ complete
 *                                   ▲    │ timer or loss                     │ timer or loss
 *                          no reply └─ confirming ◀──────────────────────────┘
 *
 * A reply returns the search from `confirming` to its previous phase.
 */
import { Backoff } from '@aeron/core/internal';
import { PADDED_HEADER_LENGTH } from '../shared/padded-datagram.ts';

/** A length is confirmed again after this time, because a receiver with `reliable=false` reports no loss. */
const CONFIRM_INTERVAL_NS = 1_000_000_000;
/** Replaces `CONFIRM_INTERVAL_NS` after a loss. */
const CONFIRM_INTERVAL_AFTER_LOSS_NS = 200_000_000;
export const PROBE_INTERVAL_NS = 100_000_000;
/** A length is given up after this many probes without a reply. A later reply restores it. */
const MAX_PROBES = 3;
const MAX_PROBE_INTERVAL_NS = 2_000_000_000;
/** A lost probe makes a sample too long, so the shortest of the last samples counts. */
const ROUND_TRIP_SAMPLES = 8;
const MAX_SEARCH_INTERVAL_NS = 30_000_000_000;
/** The lengths to try below the route's: for one padded frame, and for jumbo frames behind a tunnel or gateway. */
const FALLBACK_LENGTHS = [1408 + PADDED_HEADER_LENGTH, 8192];

export type PathMtuPhase = 'base' | 'searching' | 'complete' | 'confirming';

export class PathMtuSearch {
  /** The longest datagram that is known to pass. It is at least the base length. */
  length: number;
  /** Whether a receiver has replied that can't read padded datagrams. */
  hasPlainReceiver = false;
  readonly #baseLength: number;
  readonly #backoff = new Backoff(2 * PROBE_INTERVAL_NS, MAX_SEARCH_INTERVAL_NS);
  #routeLength: number;
  #nextSearchNs = Number.NEGATIVE_INFINITY;
  #confirmedNs = 0;
  /** When the first probe since the last reply was sent. */
  #probeNs: number | undefined = undefined;
  #roundTripsNs: number[] = [];
  /** A probe is repeated only after its reply could have arrived. */
  #probeIntervalNs = PROBE_INTERVAL_NS;
  #nextConfirmationNs = 0;
  /** When `length` is given up. Undefined outside the phase `confirming`. */
  #giveUpNs: number | undefined = undefined;

  /** @param baseLength the length that is assumed to pass without a probe. */
  constructor(baseLength: number) {
    this.#baseLength = baseLength;
    this.#routeLength = baseLength;
    this.length = baseLength;
  }

  get phase(): PathMtuPhase {
    if (this.#giveUpNs !== undefined) {
      return 'confirming';
    }
    if (this.length < this.#routeLength) {
      return 'searching';
    }
    return this.length === this.#baseLength ? 'base' : 'complete';
  }

  /** `poll` does nothing before this time, unless an event occurs. */
  get deadlineNs(): number {
    return Math.min(
      this.length === this.#baseLength ? Number.POSITIVE_INFINITY : this.#nextConfirmationNs,
      this.phase === 'searching' ? this.#nextSearchNs : Number.POSITIVE_INFINITY,
    );
  }

  /** @param length the longest datagram that the local route allows. */
  onRoute(length: number): void {
    const routeLength = Math.max(length, this.#baseLength);
    if (routeLength !== this.#routeLength) {
      this.#routeLength = routeLength;
      this.#searchFrom(Math.min(this.length, routeLength));
    }
  }

  onReply(probeLength: number, acceptsPadding: boolean, nowNs: number): void {
    this.hasPlainReceiver ||= !acceptsPadding;
    if (probeLength >= this.length) {
      this.length = Math.min(probeLength, this.#routeLength);
      if (this.#probeNs !== undefined) {
        this.#roundTripsNs = [nowNs - this.#probeNs, ...this.#roundTripsNs.slice(0, ROUND_TRIP_SAMPLES - 1)];
        const intervalNs = 1.5 * Math.min(...this.#roundTripsNs);
        this.#probeIntervalNs = Math.min(Math.max(intervalNs, PROBE_INTERVAL_NS), MAX_PROBE_INTERVAL_NS);
      }
      this.#probeNs = undefined;
      this.#confirmedNs = nowNs;
      this.#nextConfirmationNs = nowNs + CONFIRM_INTERVAL_NS;
      this.#giveUpNs = undefined;
    }
  }

  /** Data was lost, perhaps because the path has started to drop long datagrams. */
  onLoss(): void {
    if (this.phase !== 'confirming') {
      this.#nextConfirmationNs = this.#confirmedNs + CONFIRM_INTERVAL_AFTER_LOSS_NS;
    }
  }

  /** @returns the lengths of the probes to send now, in ascending order. */
  poll(nowNs: number): number[] {
    if (this.length > this.#baseLength && nowNs >= this.#nextConfirmationNs) {
      this.#giveUpNs ??= nowNs + MAX_PROBES * this.#probeIntervalNs;
      if (nowNs < this.#giveUpNs) {
        this.#probeNs ??= nowNs;
        this.#nextConfirmationNs = nowNs + this.#probeIntervalNs;
        return [this.length];
      }
      this.#searchFrom(this.#baseLength);
    }
    if (this.phase !== 'searching' || nowNs < this.#nextSearchNs) {
      return [];
    }
    // Longer probes may never get a reply, so an old one says nothing about the round trip.
    this.#probeNs = nowNs - (this.#probeNs ?? -Infinity) < MAX_PROBE_INTERVAL_NS ? this.#probeNs : nowNs;
    this.#nextSearchNs = nowNs + this.#backoff.next();
    const fallbackLengths = FALLBACK_LENGTHS.filter((length) => length > this.length && length < this.#routeLength);
    return [...fallbackLengths, this.#routeLength];
  }

  #searchFrom(length: number): void {
    this.length = length;
    this.#giveUpNs = undefined;
    this.#nextSearchNs = Number.NEGATIVE_INFINITY;
    this.#backoff.reset();
  }
}
