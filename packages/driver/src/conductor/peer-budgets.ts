// SPDX-License-Identifier: Apache-2.0
/**
 * Limits what the driver spends on peers: images, and the publications that peers have asked for. Such a stream gets a
 * reservation for its log, so network traffic can't fill the file system. Under a memory limit, local publications get
 * one too. See docs/internals/transport.md#limits-for-peers. Conductor only.
 */
import {
  computeLogLength,
  ErrorCode,
  isTrusted,
  type LimitOf,
  type PeerQuotaBounds,
  PeerQuotas,
  streamWeight,
  TERM_MIN_LENGTH,
} from '@aeron/codecs/internal';
import { AeronError, type CachedClock, NS_PER_MS } from '@aeron/core/internal';
import { ControlProtocolError } from '../channels/control-protocol-error.ts';
import type { SubscriptionParams } from '../rules/subscription-params.ts';
import type { LogKind } from '../shared/agent-commands.ts';
import type { DriverResources } from '../shared/driver-resources.ts';
import { LogReservation, type LogWish, type PeerAccount } from './log-reservation.ts';
import { MemoryBudget, type Purpose } from './memory-budget.ts';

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

type Resources = Pick<DriverResources, 'config' | 'platform' | 'limitCounters' | 'onError'>;

export class PeerBudgets {
  /** Present under a memory limit. It then decides what fits, instead of the free space. */
  readonly memoryBudget: MemoryBudget | undefined;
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
  /** The bytes booked for the sparse logs of peers. */
  #sparseLength = 0;
  #freeLength = 0;
  #freeDeadlineNs = Number.NEGATIVE_INFINITY;

  /** @param promisedLength returns the bytes that local logs have given back and may need again. */
  constructor(resources: Resources, clock: CachedClock, promisedLength: () => number) {
    const { config, platform, limitCounters } = resources;
    const quotasOf = (name: LimitOf<'driver'>, bounds?: PeerQuotaBounds): PeerQuotas =>
      new PeerQuotas(name, limitCounters(name), bounds);
    const limit = platform.files.memoryLimit(config.aeronDirectoryName);
    const space = Math.min(
      platform.files.totalSpace(config.aeronDirectoryName),
      limit?.limitBytes ?? Number.POSITIVE_INFINITY,
    );
    const fileSystemLength = Math.floor(space * DEFAULT_FILE_SYSTEM_FRACTION);
    this.memoryBudget = limit && config.performStorageChecks ? new MemoryBudget(limit, resources, clock) : undefined;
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

  /** The free space that a new log must leave for the existing logs, unless the memory budget has seen to that. */
  get promisedLength(): number {
    return this.memoryBudget === undefined ? this.#promisedLength() + this.#sparseLength : 0;
  }

  /**
   * Books a stream of a peer before its log is created. The caller must close the reservation.
   *
   * @throws AeronError LIMIT_REACHED.
   */
  admit(identity: string, logKind: LogKind, wish: LogWish): LogReservation {
    const { streams, memory } = this;
    const streamCount = Math.ceil(wish.termLength / TERM_LENGTH_PER_STREAM);
    const reservation = this.#newReservation(wish, this.#accountOf(identity, wish.isSparse, streamCount));
    const { bookedLength } = reservation;
    this.#refuseIf(
      this.#terms.refusal(identity, wish.termLength) ??
        streams.refusal(identity, streams.heldBy(identity) + streamCount, streams.total + streamCount) ??
        memory.refusal(identity, memory.heldBy(identity) + bookedLength) ??
        this.memoryBudget?.refusal(bookedLength, purposeOf(identity, logKind, wish)) ??
        (wish.isSparse ? this.#spaceRefusal(identity, bookedLength) : undefined),
    );
    streams.take(identity, streamCount);
    reservation.open();
    return reservation;
  }

  /**
   * As `admit`, for a publication that no peer has asked for. It needs a reservation only under a memory limit.
   *
   * @throws AeronError STORAGE_SPACE.
   */
  admitLocal(wish: LogWish): LogReservation | undefined {
    if (this.memoryBudget === undefined) {
      return undefined;
    }
    const reservation = this.#newReservation(wish, undefined);
    const refusal = this.memoryBudget.refusal(reservation.bookedLength, 'stream');
    if (refusal !== undefined) {
      throw new AeronError('STORAGE_SPACE', refusal);
    }
    reservation.open();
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
  #mayGrow(identity: string, length: number, canGiveBack: boolean): boolean {
    const isWithinFraction = this.memory.heldBy(identity) + length <= this.memory.each * GROWTH_FRACTION_OF_IDENTITY;
    return canGiveBack
      ? (isWithinFraction || isTrusted(identity)) && this.#fits(length, GROWTH_FRACTION_OF_FREE_SPACE)
      : this.#fits(length, FRACTION_OF_FREE_SPACE);
  }

  #newReservation(wish: LogWish, peer: PeerAccount | undefined): LogReservation {
    const logLength = computeLogLength(wish.termLength, this.#resources.config.filePageSize);
    return new LogReservation({ ...wish, logLength, pageLength: this.pageLength, peer, budget: this.memoryBudget });
  }

  #accountOf(identity: string, isSparse: boolean, streamCount: number): PeerAccount {
    return {
      isTrusted: isTrusted(identity),
      mayGrow: (length, canGiveBack) => this.#mayGrow(identity, length, canGiveBack),
      book: (length) => {
        this.memory.take(identity, length);
        this.#sparseLength += isSparse ? length : 0;
      },
      onShort: () => this.memory.count(),
      close: () => this.streams.release(identity, streamCount),
    };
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
    if (!config.performStorageChecks || this.memoryBudget !== undefined) {
      return true;
    }
    const nowNs = this.#clock.nanoTime();
    if (nowNs >= this.#freeDeadlineNs) {
      this.#freeDeadlineNs = nowNs + FREE_SPACE_LIFETIME_NS;
      this.#freeLength = platform.files.usableSpace(config.aeronDirectoryName) - this.#promisedLength();
    }
    return this.#sparseLength + length <= this.#freeLength * fraction;
  }
}

function purposeOf(identity: string, logKind: LogKind, { termLength }: LogWish): Purpose {
  if (isTrusted(identity)) {
    return 'stream';
  }
  return logKind === 'publication' && termLength === TERM_MIN_LENGTH ? 'shortReply' : 'streamOfPeer';
}
