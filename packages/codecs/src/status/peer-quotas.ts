// SPDX-License-Identifier: Apache-2.0
/**
 * Tracks each peer's usage of one resource that has a row in `LIMITS`. Check the quota before the resource is
 * allocated. See docs/internals/transport.md#limits-for-peers. docs/reference/LIMITS.md compares the three kinds of
 * quotas.
 */
import { type MessageText, withFields } from '@aeron/core/internal';
import { LIMITS, type LimitName, type LimitRow, type LimitValue } from './limits.ts';

/**
 * Matches the identities that are exempt from limits: members and local clients. They can already do far more harm than
 * waste memory, so limiting them gains nothing.
 */
const TRUSTED_IDENTITY_PATTERN = /^(member|local):/;
/** The loopback addresses that can be exempt from the per-peer limit. `isLoopback` matches more than these two. */
const QUOTA_EXEMPT_ADDRESS = /^address:(127\.0\.0\.1|::1)$/;
const DEFAULT_PER_PEER_FRACTION = 0.9;
const STANDARD_TERM_LENGTH = 16 * 1024 * 1024;

/** The configured limits of a row in `LIMITS`. If a value is missing here, the fixed number in the row applies. */
export interface PeerQuotaBounds {
  readonly perPeer?: number | undefined;
  readonly allPeers?: number | undefined;
  /** Whether clients on the loopback interface are exempt from the limit `perPeer`. */
  readonly exemptsLoopback?: boolean;
}

/**
 * Returns the bounds for a resource with a fixed number of slots. By default, one identity may take nine tenths of the
 * slots, which leaves a tenth for other identities. Clients on the loopback interface may take all slots, because they
 * share one address and so count as a single identity.
 */
export function quotaBoundsOf(capacity: number, perPeer: number | undefined): PeerQuotaBounds {
  return perPeer === undefined
    ? { perPeer: Math.ceil(capacity * DEFAULT_PER_PEER_FRACTION), exemptsLoopback: true }
    : { perPeer };
}

/**
 * Returns how many streams with 16 MiB terms this stream counts as. Larger terms count more, because mapping a larger
 * log buffer triggers more garbage collections (docs/internals/transport.md#memory-of-logs).
 */
export function streamWeight(termLength: number): number {
  return Math.max(Math.ceil(termLength / STANDARD_TERM_LENGTH), 1);
}

export function isTrusted(identity: string): boolean {
  return TRUSTED_IDENTITY_PATTERN.test(identity);
}

export class PeerQuotas {
  readonly perPeer: number;
  readonly allPeers: number;
  readonly #row: LimitRow;
  readonly #exemptsLoopback: boolean;
  readonly #rejectionCounter: { increment(): unknown };
  readonly #usage = new Map<string, number>();
  #total = 0;
  #periodEndMs = Number.NEGATIVE_INFINITY;

  /** @param counter counts the rejections. */
  constructor(name: LimitName, counter: { increment(): unknown }, bounds: PeerQuotaBounds = {}) {
    const row: LimitRow = LIMITS[name];
    this.perPeer = bounds.perPeer ?? fixedLimit(row.perPeer);
    this.allPeers = bounds.allPeers ?? fixedLimit(row.allPeers);
    this.#row = row;
    this.#exemptsLoopback = bounds.exemptsLoopback ?? false;
    this.#rejectionCounter = counter;
  }

  get total(): number {
    return this.#total;
  }

  usedBy(identity: string): number {
    return this.#usage.get(identity) ?? 0;
  }

  /** Acquires an amount for a peer. @returns undefined on success, or the rejection message. */
  tryAcquire(identity: string, amount = 1): MessageText | undefined {
    const rejection = this.rejection(identity, this.usedBy(identity) + amount, this.#total + amount);
    if (rejection === undefined) {
      this.forceAcquire(identity, amount);
    }
    return rejection;
  }

  /**
   * Consumes one unit of a rate limit (a row with `periodMs`). All usage is reset when the period ends.
   *
   * @returns whether the limit allowed the unit to be consumed.
   */
  consume(identity: string, nowMs: number): boolean {
    return this.tryConsume(identity, nowMs) === undefined;
  }

  /** Like `consume`, but returns the rejection message, or undefined on success. */
  tryConsume(identity: string, nowMs: number): MessageText | undefined {
    if (nowMs >= this.#periodEndMs) {
      this.#periodEndMs = nowMs + (this.#row.periodMs ?? 0);
      this.#usage.clear();
      this.#total = 0;
    }
    return isTrusted(identity) ? undefined : this.tryAcquire(identity);
  }

  /**
   * Checks totals against the limits, for a caller that tracks the usage itself. Increments the rejection counter if a
   * limit is exceeded. The rejection message omits the current usage, so that the error log can deduplicate it.
   *
   * @param peerTotal the peer's usage if the request were accepted.
   * @returns the rejection message; undefined if the totals are within the limits.
   */
  rejection(identity: string, peerTotal: number, allPeersTotal = peerTotal): MessageText | undefined {
    const isExempt = this.#exemptsLoopback && QUOTA_EXEMPT_ADDRESS.test(identity);
    const exceededLimit =
      peerTotal > this.perPeer && !isExempt ? 'perPeer' : allPeersTotal > this.allPeers ? 'allPeers' : undefined;
    if (exceededLimit === undefined || isTrusted(identity)) {
      return undefined;
    }
    this.countRejection();
    const value = this.#row[exceededLimit];
    const scopeText = exceededLimit === 'perPeer' ? 'one peer' : 'all peers';
    const advice =
      typeof value === 'object' ? `: reduce usage, or raise ${value.setting ?? 'the memory'} on the remote side` : '';
    return withFields`limit on ${this.#row.resource} reached for ${scopeText}: limit=${this[exceededLimit]} identity=${identity}${advice}`;
  }

  /**
   * Acquires an amount without checking the limit, for usage that it is too late to reject. Pass a negative amount to
   * release what was acquired.
   */
  forceAcquire(identity: string, amount = 1): void {
    const usage = this.usedBy(identity) + amount;
    this.#total += amount;
    if (usage === 0) {
      this.#usage.delete(identity);
    } else {
      this.#usage.set(identity, usage);
    }
  }

  release(identity: string, amount = 1): void {
    this.forceAcquire(identity, -amount);
  }

  /** Increments the rejection counter, for a request that the caller itself rejected. */
  countRejection(): void {
    this.#rejectionCounter.increment();
  }
}

function fixedLimit(value: LimitValue | undefined): number {
  return typeof value === 'number' ? value : Number.POSITIVE_INFINITY;
}
