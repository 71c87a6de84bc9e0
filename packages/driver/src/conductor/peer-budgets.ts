// SPDX-License-Identifier: Apache-2.0
/**
 * Limits what the driver spends on peers: images, and the publications that peers have asked for. The sparse log of
 * such a stream may be written only up to the end of its reservation, and memory is booked before a reservation is
 * extended. As a result, network traffic can't fill the file system. See docs/internals/transport.md#limits-for-peers.
 * Conductor only.
 *
 *     given back ┐         written     reserved
 *     ───────────┴────────────┼─────────────┼────▶ position
 *                └───────── booked ─────────┘
 */
import {
  computeLogLength,
  ErrorCode,
  isTrusted,
  type LimitOf,
  type PeerQuotaBounds,
  PeerQuotas,
  streamWeight,
} from '@aeron/codecs/internal';
import { AeronError, type CachedClock, NS_PER_MS } from '@aeron/core/internal';
import { ControlProtocolError } from '../channels/control-protocol-error.ts';
import type { SubscriptionParams } from '../rules/subscription-params.ts';
import type { DriverResources } from '../shared/driver-resources.ts';

const TERM_COUNT = 3;
const DEFAULT_MAX_MEMORY = 2 ** 30;
const DEFAULT_FILE_SYSTEM_FRACTION = 1 / 4;
/** A stream has five to nine counters. */
const COUNTERS_LENGTH_PER_STREAM = 16 * 128;
/** A stream with a longer term counts as several, which bounds the address space that the logs of a peer take. */
const TERM_LENGTH_PER_STREAM = 128 * 1024 * 1024;
/** Running streams may grow only up to these fractions of a limit. The rest is kept for new streams. */
const GROWTH_FRACTION_OF_IDENTITY = 1 / 2;
const GROWTH_FRACTION_OF_FREE_SPACE = 1 / 3;
/**
 * The fraction of the free space that peers may book. Booked pages may not have been written yet, and so still count as
 * free. Even when they all get written, half of the free space remains for local publications.
 */
const FRACTION_OF_FREE_SPACE = 1 / 2;
const FREE_SPACE_LIFETIME_NS = 100 * NS_PER_MS;
/**
 * A reservation is extended by more than is needed, so that it is extended less often. The extra is a quarter of the
 * booked length, up to this maximum.
 */
const MAX_EXTRA_LENGTH = 1024 * 1024;
/**
 * Every stream is guaranteed a window of this length, whatever other streams use, so it never stalls. The window holds
 * two frames of the maximum length.
 */
export const MIN_WINDOW_LENGTH = 128 * 1024;

export interface LogWish {
  readonly termLength: number;
  readonly isSparse: boolean;
  /** How far the writer may be ahead of the reader. */
  readonly windowLength: number;
}

type Resources = Pick<DriverResources, 'config' | 'platform' | 'limitCounters'>;

export class PeerBudgets {
  /** The bytes booked for sparse logs. Other logs must leave this much space free. */
  sparseLength = 0;
  readonly pageLength: number;
  readonly streams: PeerQuotas;
  readonly memory: PeerQuotas;
  readonly #terms: PeerQuotas;
  readonly #warnings: PeerQuotas;
  readonly #lookups: PeerQuotas;
  readonly #imagesBySubscription = new WeakMap<SubscriptionParams, PeerQuotas>();
  readonly #resources: Resources;
  readonly #clock: CachedClock;
  readonly #promisedLength: () => number;
  #lastRefusal: AeronError | undefined;
  #freeLength = 0;
  #freeDeadlineNs = Number.NEGATIVE_INFINITY;

  /** @param promisedLength returns the bytes that local logs have given back and may need again. */
  constructor(resources: Resources, clock: CachedClock, promisedLength: () => number) {
    const { config, platform, limitCounters } = resources;
    const quotasOf = (name: LimitOf<'driver'>, bounds?: PeerQuotaBounds): PeerQuotas =>
      new PeerQuotas(name, limitCounters(name), bounds);
    const fileSystemLength = Math.floor(
      platform.files.totalSpace(config.aeronDirectoryName) * DEFAULT_FILE_SYSTEM_FRACTION,
    );
    const streamCount =
      config.peerMaxStreams ?? Math.floor(config.counterValuesBufferLength / COUNTERS_LENGTH_PER_STREAM);
    this.pageLength = Math.max(platform.host.pageSize, config.filePageSize);
    this.streams = quotasOf('STREAMS', { each: streamCount, all: config.allPeersMaxStreams ?? 2 * streamCount });
    this.memory = quotasOf('MEMORY', {
      each: config.peerMaxMemoryBytes ?? Math.min(DEFAULT_MAX_MEMORY, fileSystemLength),
    });
    this.#terms = quotasOf('TERM_LENGTH', { each: config.peerMaxTermLength });
    this.#warnings = quotasOf('DRIVER_WARNINGS');
    this.#lookups = quotasOf('PENDING_LOOKUPS', { exemptsLoopback: true });
    this.#resources = resources;
    this.#clock = clock;
    this.#promisedLength = promisedLength;
  }

  /**
   * Books a stream before its log is created. The caller must close the reservation.
   *
   * @throws AeronError LIMIT_REACHED.
   */
  admit(identity: string, wish: LogWish): LogReservation {
    const { streams, memory } = this;
    const logLength = computeLogLength(wish.termLength, this.#resources.config.filePageSize);
    const reservation = new LogReservation(this, identity, wish, logLength - TERM_COUNT * wish.termLength);
    const { bookedLength, streamCount } = reservation;
    this.#refuseIf(
      this.#terms.refusal(identity, wish.termLength) ??
        streams.refusal(identity, streams.heldBy(identity) + streamCount, streams.total + streamCount) ??
        memory.refusal(identity, memory.heldBy(identity) + bookedLength) ??
        (wish.isSparse ? this.#spaceRefusal(identity, bookedLength) : undefined),
    );
    streams.take(identity, streamCount);
    this.book(identity, bookedLength, wish.isSparse);
    return reservation;
  }

  /**
   * Counts a new image against the subscription's limit of images per peer.
   *
   * @returns a function to call when the subscription no longer polls the image.
   * @throws AeronError LIMIT_REACHED.
   */
  takePlace(identity: string, subscription: SubscriptionParams, termLength: number): () => void {
    const places =
      this.#imagesBySubscription.get(subscription) ??
      new PeerQuotas('INGRESS_IMAGES', this.#resources.limitCounters('INGRESS_IMAGES'), {
        each: subscription.peerImages,
        exemptsLoopback: true,
      });
    this.#imagesBySubscription.set(subscription, places);
    const weight = streamWeight(termLength);
    this.#refuseIf(places.tryTake(identity, weight));
    return () => places.release(identity, weight);
  }

  /**
   * Whether a peer's log may book `length` more bytes.
   *
   * @param canGiveBack whether the log can give pages back to the file system. If it can't, a refusal would stop the
   * stream for good, so only the free space limits its growth.
   */
  mayGrow(identity: string, length: number, canGiveBack: boolean): boolean {
    const isWithinFraction = this.memory.heldBy(identity) + length <= this.memory.each * GROWTH_FRACTION_OF_IDENTITY;
    return canGiveBack
      ? (isWithinFraction || isTrusted(identity)) && this.#fits(length, GROWTH_FRACTION_OF_FREE_SPACE)
      : this.#fits(length, FRACTION_OF_FREE_SPACE);
  }

  /** Books `length` bytes of memory for a peer. A negative length releases memory. */
  book(identity: string, length: number, isSparse: boolean): void {
    this.memory.take(identity, length);
    this.sparseLength += isSparse ? length : 0;
  }

  /** Whether the driver may log one more error that this peer has caused, or answer it with an error frame. */
  mayWarn(identity: string): boolean {
    return this.#warnings.spend(identity, this.#nowMs);
  }

  /**
   * Counts a command against the peer's limit of pending name lookups. Only the number of lookups is limited, so the
   * time that the name server takes is not charged to the peer.
   *
   * @returns a function to call when the lookup has ended.
   * @throws ControlProtocolError RESOURCE_TEMPORARILY_UNAVAILABLE if the limit is reached. Clients then ask again.
   */
  beginLookup(identity: string): () => void {
    const refusal = this.#lookups.tryTake(identity);
    if (refusal !== undefined) {
      throw new ControlProtocolError(ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE, refusal);
    }
    return () => this.#lookups.release(identity);
  }

  get #nowMs(): number {
    return this.#clock.nanoTime() / NS_PER_MS;
  }

  /**
   * Throws LIMIT_REACHED if there is a refusal. The error object is reused, because a peer repeats a refused request,
   * and capturing a new stack each time would cost more than the rest of the handling.
   */
  #refuseIf(refusal: string | undefined): void {
    if (refusal !== undefined) {
      if (this.#lastRefusal?.message !== refusal) {
        this.#lastRefusal = new AeronError('LIMIT_REACHED', refusal);
      }
      throw this.#lastRefusal;
    }
  }

  #spaceRefusal(identity: string, length: number): string | undefined {
    if (this.#fits(length, isTrusted(identity) ? 1 : FRACTION_OF_FREE_SPACE)) {
      return undefined;
    }
    this.memory.count();
    return `the shared memory for all peers together is used up: identity=${identity}: increase the file system of aeron.dir at the other end`;
  }

  #fits(length: number, fraction: number): boolean {
    const { config, platform } = this.#resources;
    if (!config.performStorageChecks) {
      return true;
    }
    const nowNs = this.#clock.nanoTime();
    if (nowNs >= this.#freeDeadlineNs) {
      this.#freeDeadlineNs = nowNs + FREE_SPACE_LIFETIME_NS;
      this.#freeLength = platform.files.usableSpace(config.aeronDirectoryName) - this.#promisedLength();
    }
    return this.sparseLength + length <= this.#freeLength * fraction;
  }
}

/** The memory that is booked for one log of a peer. */
export class LogReservation {
  readonly identity: string;
  /** The number of streams that the log counts as. */
  readonly streamCount: number;
  /** The log may be written below this position. It never moves back. */
  end = Number.POSITIVE_INFINITY;
  /** Whether the stream has less room than it needs. It must then give back pages, even if it is a fast stream. */
  isShort = false;
  /** The bytes booked for the log's terms. */
  length: number;
  /** Called each time that `extend` leaves the stream with less room than it needs. */
  onShort: () => void = () => undefined;
  readonly #budgets: PeerBudgets;
  readonly #isSparse: boolean;
  readonly #ringLength: number;
  readonly #minLength: number;
  /**
   * The bytes booked in addition to `length`: the metadata, and the page at the reserved position, which subscribers
   * read.
   */
  readonly #otherLength: number;
  /** The pages below this position were given back. */
  #start = 0;
  #canGiveBack = true;
  #isClosed = false;

  constructor(budgets: PeerBudgets, identity: string, wish: LogWish, metadataLength: number) {
    const { pageLength } = budgets;
    this.identity = identity;
    this.streamCount = Math.ceil(wish.termLength / TERM_LENGTH_PER_STREAM);
    this.#budgets = budgets;
    this.#isSparse = wish.isSparse;
    this.#ringLength = TERM_COUNT * wish.termLength;
    // Add two pages, because a window can begin and end in the middle of a page.
    const windowLength = this.#pageUp(Math.min(wish.windowLength, MIN_WINDOW_LENGTH)) + 2 * pageLength;
    this.#minLength = wish.isSparse ? Math.min(windowLength, this.#ringLength) : this.#ringLength;
    this.#otherLength = metadataLength + pageLength;
    this.length = this.#minLength;
  }

  get bookedLength(): number {
    return this.length + this.#otherLength;
  }

  /** Starts the reservation at `position`. From now on, the log is written only up to the end of the reservation. */
  begin(position: number): void {
    if (this.#minLength < this.#ringLength) {
      this.#start = position - (position % this.#budgets.pageLength);
      this.end = this.#start + this.#minLength;
    }
  }

  /**
   * Moves the end of the reservation forward, as far as the limits allow.
   *
   * @param neededEnd the position that the reservation must reach, or else the stream is slowed down.
   * @param wantedEnd the position that the reservation should reach if there is enough memory.
   * @param maxLength the most bytes by which the log may grow beyond its first window.
   */
  extend(neededEnd: number, wantedEnd: number, maxLength: number): void {
    const extraLength = Math.min(this.length / 4, MAX_EXTRA_LENGTH);
    const hasEarnedAll = !this.#canGiveBack || this.#minLength + maxLength >= this.#ringLength;
    const earnedEnd = hasEarnedAll ? Number.POSITIVE_INFINITY : this.#start + this.#minLength + maxLength;
    const bestEnd = Math.min(Math.max(neededEnd, wantedEnd) + extraLength, earnedEnd);
    if (!this.#tryMove(bestEnd) && !this.#tryMove(Math.min(neededEnd, earnedEnd))) {
      this.end = Math.max(this.end, this.#start + this.length);
    }
    const wasShort = this.isShort;
    this.isShort = this.end < neededEnd;
    if (this.isShort) {
      this.onShort();
      if (!wasShort) {
        this.#budgets.memory.count();
      }
    }
  }

  /**
   * Adjusts the booking to the memory that the log holds now.
   *
   * @param start the position below which the pages were given back.
   * @param usedEnd the end of the pages in use, which may lie beyond the end of the reservation.
   */
  settle(start: number, usedEnd: number, canGiveBack: boolean): void {
    if (this.end !== Number.POSITIVE_INFINITY) {
      this.#start = start;
      this.#canGiveBack = canGiveBack;
      this.#book(this.#lengthTo(Math.max(this.end, usedEnd)));
    }
  }

  close(): void {
    if (!this.#isClosed) {
      this.#isClosed = true;
      this.#budgets.book(this.identity, -this.bookedLength, this.#isSparse);
      this.#budgets.streams.release(this.identity, this.streamCount);
    }
  }

  #tryMove(position: number): boolean {
    const end = this.#pageUp(position);
    const length = this.#lengthTo(end);
    if (length > this.length) {
      if (!this.#budgets.mayGrow(this.identity, length - this.length, this.#canGiveBack)) {
        return false;
      }
      this.#book(length);
    }
    this.end = Math.max(this.end, end);
    return true;
  }

  #book(length: number): void {
    this.#budgets.book(this.identity, length - this.length, this.#isSparse);
    this.length = length;
  }

  #lengthTo(end: number): number {
    return Math.max(this.#minLength, Math.min(end - this.#start, this.#ringLength));
  }

  #pageUp(position: number): number {
    const { pageLength } = this.#budgets;
    return Math.ceil(position / pageLength) * pageLength;
  }
}
