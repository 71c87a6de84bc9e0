// SPDX-License-Identifier: Apache-2.0
/**
 * Caches large messages for topics with per-caller permissions, where each caller has its own read. One copy per caller
 * would saturate the stream from the leader. So the leader sends the messages once, and sends the other callers a
 * reference, which this cache resolves. A caller gets only the messages that its own reference covers, so the cache
 * cannot bypass permissions. See docs/internals/typed-services.md#the-gateway.
 */
import {
  BATCH_OVERHEAD_LENGTH,
  type CallInput,
  type Outcome,
  READ_RESULT,
  type ReadResult,
} from '@aeron/service-protocol/internal';
import type { RelayHost } from './relay-dependencies.ts';
import type { Session, Sessions } from './sessions.ts';

const MAX_CACHE_BYTES = 16 * 1024 ** 2;
const ENTRY_OVERHEAD_LENGTH = 1024;
/** How long other callers wait for a fetch before one of them fetches too. The leader may be throttling the first. */
const FETCH_RETRY_DELAY_MS = 100;
/** After waiting this long, a caller fetches the messages itself, even if other callers' fetches are pending. */
const MAX_WAIT_MS = 2000;

type OnOutcome = (outcome: Outcome, isCached?: boolean) => void;

interface Entry {
  result: ReadResult | undefined;
  length: number;
  nextFetchMs: number;
  readonly waiting: Set<() => void>;
}

export class ReadCache {
  readonly #sessions: Sessions;
  readonly #host: RelayHost;
  /** The cache entries, oldest first. */
  readonly #entries = new Map<string, Entry>();
  #length = 0;

  constructor(sessions: Sessions, host: RelayHost) {
    this.#sessions = sessions;
    this.#host = host;
  }

  /**
   * Reads in a caller's session. If the leader returns a reference instead of messages, looks them up in the cache or
   * fetches them. @returns a function that cancels the read.
   */
  read(session: Session, input: CallInput<'aeron.read'>, onOutcome: OnOutcome): () => void {
    const resolve = (reference: ReadResult, deadlineMs: number): void => {
      const entry = this.#getOrCreateEntry(cacheKeyOf(input, reference));
      const nowMs = this.#host.nowMs();
      if (entry.result !== undefined && entry.result.next.offset <= reference.next.offset) {
        onOutcome({ code: null, result: READ_RESULT.pack(entry.result) }, true);
      } else if (entry.result !== undefined) {
        // the cached result extends past the reference, and the caller may lack permission for the rest
        cancel = this.read(session, input, onOutcome);
      } else if (nowMs >= Math.min(entry.nextFetchMs, deadlineMs)) {
        entry.nextFetchMs = nowMs + FETCH_RETRY_DELAY_MS;
        cancel = this.#fetch(session, input, reference, onOutcome);
      } else {
        cancel = this.#waitForEntry(entry, () => resolve(reference, deadlineMs));
      }
    };
    let cancel = this.#sessions.sendQuery(session, 'aeron.read', input, (outcome) => {
      const result = outcome.code === null ? READ_RESULT.unpack(outcome.result) : undefined;
      if (result?.batches[0]?.records.length === 0) {
        resolve(result, this.#host.nowMs() + MAX_WAIT_MS);
      } else {
        onOutcome(outcome);
      }
    });
    return () => cancel();
  }

  /** Clears the cache. Call it when the leader is lost, because the keys contain ids that only that leader knows. */
  clear(): void {
    this.#entries.clear();
    this.#length = 0;
  }

  #fetch(session: Session, input: CallInput<'aeron.read'>, reference: ReadResult, onOutcome: OnOutcome) {
    return this.#sessions.sendQuery(session, 'aeron.read', { ...input, reader: null, epoch: 0 }, (outcome) => {
      const key = cacheKeyOf(input, reference);
      const result = outcome.code === null ? READ_RESULT.unpack(outcome.result) : undefined;
      onOutcome(outcome);
      const entry = this.#entries.get(key);
      if (
        result !== undefined &&
        cacheKeyOf(input, result) === key &&
        entry !== undefined &&
        entry.result === undefined
      ) {
        entry.result = result;
        this.#addSizeAndEvict(
          entry,
          result.batches.reduce((sum, { records }) => sum + BATCH_OVERHEAD_LENGTH + records.length, 0),
        );
        for (const wake of entry.waiting) {
          wake();
        }
      }
    });
  }

  #waitForEntry({ waiting }: Entry, onWake: () => void): () => void {
    const cancel = (): void => {
      waiting.delete(wake);
      cancelTimer();
    };
    const wake = (): void => {
      cancel();
      onWake();
    };
    const cancelTimer = this.#host.after(FETCH_RETRY_DELAY_MS, wake);
    waiting.add(wake);
    return cancel;
  }

  #getOrCreateEntry(key: string): Entry {
    let entry = this.#entries.get(key);
    if (entry === undefined) {
      entry = { result: undefined, length: 0, nextFetchMs: 0, waiting: new Set() };
      this.#entries.set(key, entry);
      this.#addSizeAndEvict(entry, ENTRY_OVERHEAD_LENGTH);
    }
    return entry;
  }

  #addSizeAndEvict(entry: Entry, length: number): void {
    entry.length += length;
    this.#length += length;
    for (const [key, oldest] of this.#entries) {
      if (this.#length <= MAX_CACHE_BYTES) {
        return;
      }
      this.#entries.delete(key);
      this.#length -= oldest.length;
    }
  }
}

/** The key includes time and fingerprint, to tell a recreated topic from a deleted one with the same name. */
function cacheKeyOf({ topic, epoch }: CallInput<'aeron.read'>, { start, batches: [first] }: ReadResult): string {
  return `${epoch} ${start.offset} ${first?.timeMs} ${first?.fingerprint} ${topic}`;
}
