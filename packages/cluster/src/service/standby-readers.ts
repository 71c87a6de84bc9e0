// SPDX-License-Identifier: Apache-2.0
/**
 * Passes the queries of readers (read-only sessions) to a standby's service, with the age of the service's state. See
 * docs/internals/consensus.md#queries.
 *
 * A query that has to wait is stored here. If it stayed in the stream from the module, it would block the module's
 * request to join the next log.
 */
import type { ReaderQueryFlyweight, SessionOpenEventFlyweight } from '@aeron/codecs/internal-cluster';
import { Queue } from '@aeron/core/internal';
import type { ClientSession } from './client-session.ts';
import { MAX_POLL_NS } from './log-entries.ts';
import type { SharedDependencies } from './shared-dependencies.ts';

/** At most this many `FreshnessMark`s are stored. If the service lags further, newer ones are dropped. */
const MAX_MARK_COUNT = 256;
/** The limit for the waiting queries of one reader, in bytes. It allows 64 small queries. */
const MAX_READER_QUEUED_BYTES = 256 * 1024;
const MIN_CHARGED_QUERY_BYTES = 4096;
/** While all waiting queries total more than this, a reader that sends one may have only four small ones waiting. */
const CONGESTED_BYTES = 16 * 1024 * 1024;
const CONGESTED_READER_BYTES = 4 * MIN_CHARGED_QUERY_BYTES;

/** Shows how fresh the state is: all entries that were committed at the time `timeMs` lie before `logPosition`. */
interface FreshnessMark {
  readonly logPosition: number;
  readonly timeMs: number;
}

interface Query {
  readonly data: Uint8Array;
  readonly timeMs: number;
}

interface Reader {
  readonly session: ClientSession;
  readonly waiting: Set<Query>;
  waitingLength: number;
}

/** Here `sessions` holds only the sessions of readers. */
interface ReaderDependencies extends SharedDependencies {
  readonly isRespondingService: boolean;
}

export class StandbyReaders {
  hasReaders = false;
  /** Whether `poll` has remaining work, for which no wake-up will arrive. */
  isBusy = false;
  readonly #dependencies: ReaderDependencies;
  readonly #readers = new Map<number, Reader>();
  /** The freshness marks whose log position the service has not reached yet. */
  readonly #marks = new Queue<FreshnessMark>();
  /** The time of the last freshness mark that the service has reached, on the consensus module's clock. */
  #freshAsOfMs = Number.NEGATIVE_INFINITY;
  #chunks: Uint8Array[] = [];
  #totalQueuedBytes = 0;
  /** The running pass that redelivers the waiting queries to the service, one query per step. */
  #redelivery: Iterator<void> | undefined;
  #lastRedeliveryPosition = 0;
  #lastRedeliveryFreshMs = 0;

  constructor(dependencies: ReaderDependencies) {
    this.#dependencies = dependencies;
  }

  onOpen(event: SessionOpenEventFlyweight): void {
    const { sessions, isRespondingService } = this.#dependencies;
    const session = sessions.add(event.toObject());
    this.#readers.set(session.id, { session, waiting: new Set(), waitingLength: 0 });
    this.hasReaders = true;
    if (isRespondingService) {
      sessions.connect(session.id);
    }
  }

  onClose(clusterSessionId: number): void {
    this.#dependencies.sessions.remove(clusterSessionId);
    this.#totalQueuedBytes -= this.#readers.get(clusterSessionId)?.waitingLength ?? 0;
    this.#readers.get(clusterSessionId)?.waiting.clear();
    this.#readers.delete(clusterSessionId);
    this.hasReaders = this.#readers.size > 0;
    this.isBusy &&= this.hasReaders;
  }

  onMark(mark: FreshnessMark): void {
    if (this.#marks.length < MAX_MARK_COUNT) {
      this.#marks.push(mark);
    }
    this.#consumeMarks();
  }

  /** @returns false if the query must be delivered again. */
  onQuery({ clusterSessionId, timeMs, queryId, isLast, payload }: ReaderQueryFlyweight): boolean {
    if (this.#dependencies.callbacks.isWithinEntry) {
      return false;
    }
    this.#chunks.push(payload.slice());
    if (!isLast) {
      return true;
    }
    // Copies the query, because a slice of Node's buffer pool would retain the whole pool while the query waits.
    const query = { data: Buffer.from(new Uint8Array(Buffer.concat(this.#chunks)).buffer), timeMs };
    const reader = this.#readers.get(clusterSessionId);
    this.#chunks = [];
    this.#dependencies.meter.onQuery(reader?.session, queryId, query.data.length);
    if (reader !== undefined) {
      reader.waiting.add(query);
      reader.waitingLength += queuedBytes(query);
      this.#totalQueuedBytes += queuedBytes(query);
      this.#dispatch(reader, query, true);
      const limit = this.#totalQueuedBytes > CONGESTED_BYTES ? CONGESTED_READER_BYTES : MAX_READER_QUEUED_BYTES;
      for (const oldest of reader.waitingLength > limit ? reader.waiting : []) {
        if (reader.waitingLength > limit) {
          this.#dispatch(reader, oldest, false);
        }
      }
    }
    return true;
  }

  /** Call it after each read of the log, as long as there are readers. @returns the work count. */
  poll(nowNs: number): number {
    const { callbacks, clock, sessions, state } = this.#dependencies;
    this.#consumeMarks();
    if (this.#redelivery === undefined && this.#hasStateAdvanced) {
      this.#lastRedeliveryPosition = state.logPosition;
      this.#lastRedeliveryFreshMs = this.#freshAsOfMs;
      this.#redelivery = this.#dispatchAll();
    }
    let dispatchCount = 0;
    const endNs = clock.nanoTime() + MAX_POLL_NS;
    while (this.#redelivery !== undefined && !callbacks.isWithinEntry && clock.nanoTime() < endNs) {
      this.#redelivery = this.#redelivery.next().done ? undefined : this.#redelivery;
      dispatchCount += this.#redelivery === undefined ? 0 : 1;
    }
    const sentCount = sessions.poll(nowNs);
    this.isBusy = this.#redelivery !== undefined || this.#hasStateAdvanced || sessions.isBusy;
    return dispatchCount + sentCount;
  }

  close(): void {
    this.#dependencies.sessions.disconnectAll();
  }

  get #hasStateAdvanced(): boolean {
    return (
      this.#lastRedeliveryPosition !== this.#dependencies.state.logPosition ||
      this.#lastRedeliveryFreshMs !== this.#freshAsOfMs
    );
  }

  #consumeMarks(): void {
    const { logPosition } = this.#dependencies.state;
    for (
      let mark = this.#marks.at(0);
      mark !== undefined && mark.logPosition <= logPosition;
      mark = this.#marks.at(0)
    ) {
      this.#freshAsOfMs = Math.max(this.#freshAsOfMs, mark.timeMs);
      this.#marks.shift();
    }
  }

  /** Redelivers each waiting query. Iterates over copies, so that the loop ends however fast new queries arrive. */
  *#dispatchAll(): Generator<void> {
    for (const reader of [...this.#readers.values()]) {
      for (const query of [...reader.waiting]) {
        if (reader.waiting.has(query)) {
          this.#dispatch(reader, query, true);
          yield;
        }
      }
    }
  }

  /**
   * Passes a query to the service. If `mayWait` is true, the query is deferred until the service reaches its first
   * `FreshnessMark`. Until then, the state may be older than what the reader saw before a restart.
   */
  #dispatch(reader: Reader, query: Query, mayWait: boolean): void {
    const { callbacks, service } = this.#dependencies;
    this.#consumeMarks();
    const ageMs = query.timeMs - this.#freshAsOfMs;
    callbacks.sender = reader.session;
    const call = () => service.onStandbyQuery?.(reader.session, { data: query.data, ageMs, mayWait });
    const isFreshnessUnknown = mayWait && ageMs === Number.POSITIVE_INFINITY;
    if (!isFreshnessUnknown && (callbacks.attempt('onStandbyQuery', call) !== 'wait' || !mayWait)) {
      reader.waiting.delete(query);
      reader.waitingLength -= queuedBytes(query);
      this.#totalQueuedBytes -= queuedBytes(query);
    }
  }
}

function queuedBytes({ data }: Query): number {
  return Math.max(MIN_CHARGED_QUERY_BYTES, data.length);
}
