// SPDX-License-Identifier: Apache-2.0
/**
 * Charges each log to its owner, and limits the resources that the driver spends on peers: images, and the publications
 * that peers requested. See docs/internals/transport.md#limits-for-peers. Conductor only.
 */
import {
  computeLogLength,
  ErrorCode,
  isTrusted,
  type LimitNameOf,
  type PeerQuotaBounds,
  PeerQuotas,
  streamWeight,
  TERM_MIN_LENGTH,
} from '@aeron/codecs/internal';
import {
  AeronError,
  assert,
  type Clock,
  type MessageText,
  NS_PER_MS,
  plainText,
  withFields,
} from '@aeron/core/internal';
import { ControlProtocolError } from '../channels/control-protocol-error.ts';
import type { SubscriptionParams } from '../rules/subscription-params.ts';
import type { LogKind } from '../shared/agent-commands.ts';
import type { DriverResources } from '../shared/driver-resources.ts';
import { type LogOwner, type LogRequirements, LogReservation, type ReservationReason } from './log-reservation.ts';
import { MemoryBudget, type ReservationPurpose } from './memory-budget.ts';

const DEFAULT_MAX_MEMORY = 2 ** 30;
const DEFAULT_BUDGET_FRACTION = 1 / 2;
/**
 * The bytes of the counter buffer assumed per stream, used to compute the default limit on the number of streams. A
 * stream has five to nine counters.
 */
const COUNTERS_LENGTH_PER_STREAM = 16 * 128;
/**
 * Above this term length, a log does not fit a normal arena (a preallocated address range), so mapping it can cause a
 * full garbage collection.
 */
const LARGE_TERM_LENGTH = 128 * 1024 * 1024;
/** The fraction of its quota up to which a peer may reserve, for each reason. The rest is left for its new streams. */
const QUOTA_FRACTIONS: Readonly<Record<ReservationReason, number>> = {
  growth: 1 / 2,
  backlog: 1 / 2,
  message: 15 / 16,
};
/** While a peer uses less than this fraction of its quota, the full window of its images is reserved in advance. */
const LOW_USAGE_FRACTION = 1 / 16;
/**
 * Windows are not reserved in advance once all peers together use this fraction of the driver's memory budget, because
 * an attacker may have many addresses.
 */
const LOW_TOTAL_USAGE_FRACTION = 7 / 8;
/** The bytes of each quota that ordinary streams must leave free, so that a server can still send an error reply. */
const ERROR_REPLY_BYTES = 256 * 1024;
/**
 * The budget for the page tables of all peers. It is half of the memory beyond `PROCESS_MEMORY_LENGTH`, but at least
 * 1/8 of the total memory. It is capped at the greater of 768 MiB and 1/4 of the total memory. One peer may use 15/16
 * of this budget, so that 1,200 sessions from one address fit into 2 GiB.
 */
const PAGE_TABLE_BUDGET = {
  remainderFraction: 1 / 2,
  minFraction: 1 / 8,
  length: 768 * 1024 * 1024,
  ofLarge: 1 / 4,
  perPeerFraction: 15 / 16,
};
const PROCESS_MEMORY_LENGTH = 512 * 1024 * 1024;
const SETUP_WARNING_INTERVAL_MS = 1000;

type Resources = Pick<DriverResources, 'config' | 'platform' | 'limitCounters' | 'onError'>;

export class PeerBudgets {
  readonly memoryBudget: MemoryBudget;
  readonly pageLength: number;
  readonly #streamQuotas: PeerQuotas;
  readonly #memoryQuotas: PeerQuotas;
  readonly #pageTableQuotas: PeerQuotas;
  readonly #termLengthQuotas: PeerQuotas;
  readonly #largeTermQuotas: PeerQuotas;
  readonly #warningQuotas: PeerQuotas;
  readonly #lookupQuotas: PeerQuotas;
  readonly #imagesBySubscription = new WeakMap<SubscriptionParams, PeerQuotas>();
  readonly #resources: Resources;
  readonly #clock: Pick<Clock, 'nanoTime'>;
  #lastRejection: AeronError | undefined;
  #lastSetupWarning: { readonly identity: string; readonly sessionId: number; readonly atMs: number } | undefined;

  constructor(resources: Resources, clock: Pick<Clock, 'nanoTime'>) {
    const { config, platform, limitCounters } = resources;
    const quotasOf = (name: LimitNameOf<'driver'>, bounds?: PeerQuotaBounds): PeerQuotas =>
      new PeerQuotas(name, limitCounters(name), bounds);
    this.memoryBudget = new MemoryBudget(resources, clock);
    const streamCount =
      config.peerMaxStreams ?? Math.floor(config.counterValuesBufferLength / COUNTERS_LENGTH_PER_STREAM);
    const memoryLength = Math.floor(this.memoryBudget.maxLength * DEFAULT_BUDGET_FRACTION);
    this.pageLength = Math.max(platform.host.pageSize, config.filePageSize);
    this.#streamQuotas = quotasOf('STREAMS', {
      perPeer: streamCount,
      allPeers: config.allPeersMaxStreams ?? 2 * streamCount,
    });
    this.#memoryQuotas = quotasOf('MEMORY', {
      perPeer: config.peerMaxMemoryBytes ?? Math.min(DEFAULT_MAX_MEMORY, memoryLength),
    });
    const pageTablesLength = allowedPageTablesLength(resources);
    this.#pageTableQuotas = quotasOf('PAGE_TABLES', {
      perPeer: config.peerMaxMemoryBytes ?? Math.floor(pageTablesLength * PAGE_TABLE_BUDGET.perPeerFraction),
      allPeers: pageTablesLength,
    });
    this.#termLengthQuotas = quotasOf('TERM_LENGTH', { perPeer: config.peerMaxTermLength });
    this.#largeTermQuotas = quotasOf('LARGE_TERMS');
    this.#warningQuotas = quotasOf('DRIVER_WARNINGS');
    this.#lookupQuotas = quotasOf('PENDING_LOOKUPS', { exemptsLoopback: true });
    this.#resources = resources;
    this.#clock = clock;
  }

  /**
   * Reserves the minimum memory that a peer's stream needs to make progress, before its log is created. The caller must
   * close the reservation.
   *
   * @throws AeronError LIMIT_REACHED. ControlProtocolError RESOURCE_TEMPORARILY_UNAVAILABLE if the stream must wait to
   * be admitted. Clients and senders then retry.
   */
  admit(identity: string, logKind: LogKind, requirements: LogRequirements): LogReservation {
    const [streams, memory, tables] = [this.#streamQuotas, this.#memoryQuotas, this.#pageTableQuotas];
    assert(memory.total <= this.memoryBudget.reservedBytes, 'peers are charged more memory than is reserved');
    assert(
      tables.total === this.memoryBudget.pageTablesLength,
      'the memory budget and the peer quotas have different page table totals',
    );
    const weight = streamWeight(requirements.termLength);
    const reservation = this.#newReservation(requirements, this.#peerOwner(identity, weight));
    const { reservedBytes, pageTablesLength } = reservation;
    const purpose = purposeOf(identity, logKind, requirements);
    const errorReplyHeadroom = purpose === 'errorReply' ? 0 : ERROR_REPLY_BYTES;
    const tablesLength = pageTablesLength + errorReplyHeadroom;
    this.#throwIfRejected(
      this.#termLengthQuotas.rejection(identity, requirements.termLength) ??
        streams.rejection(identity, streams.usedBy(identity) + weight, streams.total + weight) ??
        memory.rejection(identity, memory.usedBy(identity) + reservedBytes + errorReplyHeadroom) ??
        tables.rejection(identity, tables.usedBy(identity) + tablesLength, tables.total + tablesLength) ??
        this.memoryBudget.rejection(reservedBytes, purpose, isTrusted(identity) ? 0 : pageTablesLength),
    );
    const rateLimitRejection =
      requirements.termLength > LARGE_TERM_LENGTH ? this.#largeTermQuotas.tryConsume(identity, this.#nowMs) : undefined;
    if (rateLimitRejection !== undefined) {
      throw new ControlProtocolError(ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE, rateLimitRejection);
    }
    streams.forceAcquire(identity, weight);
    reservation.open();
    return reservation;
  }

  /** Like `admit`, for a publication that no peer requested. @throws AeronError STORAGE_SPACE. */
  admitLocal(requirements: LogRequirements): LogReservation {
    const reservation = this.#newReservation(requirements, this.#localOwner());
    const rejection = this.memoryBudget.rejection(reservation.reservedBytes, 'stream');
    if (rejection !== undefined) {
      throw new AeronError('STORAGE_SPACE', rejection);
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
  acquireImageSlot(identity: string, subscription: SubscriptionParams, termLength: number): () => void {
    const imageQuotas = this.#imagesBySubscription.getOrInsertComputed(
      subscription,
      () =>
        new PeerQuotas('INGRESS_IMAGES', this.#resources.limitCounters('INGRESS_IMAGES'), {
          perPeer: subscription.peerImages,
          exemptsLoopback: true,
        }),
    );
    const weight = streamWeight(termLength);
    this.#throwIfRejected(imageQuotas.tryAcquire(identity, weight));
    return () => imageQuotas.release(identity, weight);
  }

  #newReservation(requirements: LogRequirements, owner: LogOwner): LogReservation {
    const { config, platform } = this.#resources;
    const logLength = computeLogLength(requirements.termLength, config.filePageSize);
    const pages = { pageLength: this.pageLength, pageTableLength: platform.host.pageSize };
    return new LogReservation({ ...requirements, ...pages, logLength, owner, budget: this.memoryBudget });
  }

  #localOwner(): LogOwner {
    return {
      isTrusted: true,
      isOverQuota: () => this.memoryBudget.isExceeded,
      isWellUnderQuota: () => true,
      mayReserve: () => true,
      reserve: () => undefined,
      reservePageTables: () => undefined,
      onStarved: () => undefined,
      onLongMemoryWait: () => this.#warnOfMemoryWait('STORAGE_SPACE', this.memoryBudget.limitDescription),
      close: () => undefined,
    };
  }

  #peerOwner(identity: string, streamCount: number): LogOwner {
    const memory = this.#memoryQuotas;
    const isExempt = isTrusted(identity);
    const isWithinQuotaFraction = (length: number, fraction: number): boolean =>
      isExempt || memory.usedBy(identity) + length <= memory.perPeer * fraction;
    const mayReserve = (length: number, reason: ReservationReason): boolean =>
      isWithinQuotaFraction(length, QUOTA_FRACTIONS[reason]);
    const isWellUnderQuota = (length: number): boolean =>
      isWithinQuotaFraction(length, LOW_USAGE_FRACTION) &&
      (isExempt || memory.total + length <= this.memoryBudget.maxLength * LOW_TOTAL_USAGE_FRACTION);
    return {
      isTrusted: isExempt,
      isOverQuota: () => !isWithinQuotaFraction(0, 1) || this.memoryBudget.isExceeded,
      isWellUnderQuota,
      mayReserve,
      reserve: (length) => memory.forceAcquire(identity, length),
      reservePageTables: (length) => {
        this.#pageTableQuotas.forceAcquire(identity, isExempt ? 0 : length);
        this.memoryBudget.pageTablesLength = this.#pageTableQuotas.total;
      },
      onStarved: () => memory.countRejection(),
      onLongMemoryWait: (length) => {
        if (this.mayWarn(identity)) {
          const overQuota = mayReserve(length, 'message')
            ? undefined
            : memory.rejection(identity, Number.POSITIVE_INFINITY);
          this.#warnOfMemoryWait('LIMIT_REACHED', overQuota ?? this.memoryBudget.limitDescription);
        }
      },
      close: () => this.#streamQuotas.release(identity, streamCount),
    };
  }

  #warnOfMemoryWait(code: 'STORAGE_SPACE' | 'LIMIT_REACHED', reason: MessageText): void {
    const message = withFields`a publisher is waiting for shared memory to send a large message: ${reason}`;
    this.#resources.onError(new AeronError(code, message, { category: 'WARN' }));
  }

  /** Whether the driver may log one more error caused by this peer, or respond with an error frame. */
  mayWarn(identity: string): boolean {
    return this.#warningQuotas.consume(identity, this.#nowMs);
  }

  /** Like `mayWarn`, but at most once a second per session, so that resent SETUPs don't use up the warning quota. */
  mayWarnOfSetup(identity: string, sessionId: number): boolean {
    const last = this.#lastSetupWarning;
    const nowMs = this.#nowMs;
    if (last?.identity === identity && last.sessionId === sessionId && nowMs < last.atMs + SETUP_WARNING_INTERVAL_MS) {
      return false;
    }
    this.#lastSetupWarning = { identity, sessionId, atMs: nowMs };
    return this.mayWarn(identity);
  }

  /**
   * Counts a command against the peer's limit of pending name lookups. Only the number of lookups is limited, so the
   * time that the name server takes is not charged to the peer.
   *
   * @returns a function to call when the lookup completes.
   * @throws ControlProtocolError RESOURCE_TEMPORARILY_UNAVAILABLE if the limit is reached. Clients then retry.
   */
  startLookup(identity: string): () => void {
    const rejection = this.#lookupQuotas.tryAcquire(identity);
    if (rejection !== undefined) {
      throw new ControlProtocolError(ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE, rejection);
    }
    return () => this.#lookupQuotas.release(identity);
  }

  get #nowMs(): number {
    return this.#clock.nanoTime() / NS_PER_MS;
  }

  /** Throws LIMIT_REACHED if `rejection` is set. Reuses the error, since peers retry and stack capture is slow. */
  #throwIfRejected(rejection: MessageText | undefined): void {
    if (rejection !== undefined) {
      if (this.#lastRejection?.message !== plainText(rejection)) {
        this.#lastRejection = new AeronError('LIMIT_REACHED', rejection);
      }
      throw this.#lastRejection;
    }
  }
}

function allowedPageTablesLength({ config, platform }: Resources): number {
  const limitBytes = platform.files.memoryLimit(config.aeronDirectoryName)?.limitBytes ?? Number.POSITIVE_INFINITY;
  const length = Math.min(platform.host.memoryBytes, limitBytes);
  const targetLength = Math.max(
    length * PAGE_TABLE_BUDGET.minFraction,
    (length - PROCESS_MEMORY_LENGTH) * PAGE_TABLE_BUDGET.remainderFraction,
  );
  return Math.floor(Math.min(targetLength, Math.max(PAGE_TABLE_BUDGET.length, length * PAGE_TABLE_BUDGET.ofLarge)));
}

function purposeOf(identity: string, logKind: LogKind, { termLength }: LogRequirements): ReservationPurpose {
  if (isTrusted(identity)) {
    return 'stream';
  }
  return logKind === 'publication' && termLength === TERM_MIN_LENGTH ? 'errorReply' : 'peerStream';
}
