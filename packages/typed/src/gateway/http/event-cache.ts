// SPDX-License-Identifier: Apache-2.0
/**
 * Encodes topic messages as server-sent events (SSE) once, and shares the result among all SSE connections. A
 * connection can look up only records that the cluster sent to it, so the cache cannot bypass permissions.
 */
import { type RecordBatch, recordEndOf } from '@aeron/service-protocol/internal';
import { batchToJson } from './messages.ts';
import { MAX_JSON_EXPANSION_RATIO, type Steps } from './packed-json.ts';

/** The memory limits in bytes: for all cache entries, and for those that no SSE connection currently uses. */
const MAX_CACHE_BYTES = 32 * 1024 ** 2;
const MAX_UNUSED_BYTES = 8 * 1024 ** 2;
const ENTRY_OVERHEAD_LENGTH = 2048;
const MESSAGE_OVERHEAD_LENGTH = 512;

export interface EventCacheUser {
  /**
   * Called when the cache evicts an entry that this SSE connection has yet to send. The entry's memory then counts
   * against the quota of the connection's caller.
   */
  onDropped(length: number): void;
}

/** A cache entry: the server-sent events for one record batch. */
export interface Events {
  readonly key: string;
  readonly records: Uint8Array;
  readonly users: Set<EventCacheUser>;
  /** The encoded events or, until encoding finishes, a generator that any user of the entry can advance. */
  value: Uint8Array | Steps<Uint8Array>;
  length: number;
}

export class EventCache {
  /** `#entries` and `#unused` are both ordered oldest first. */
  readonly #entries = new Map<string, Events>();
  readonly #unused = new Set<Events>();
  #totalBytes = 0;
  #unusedBytes = 0;

  /** Returns the entry for a batch, and creates it if needed. Call `trim` once you have stored the returned entry. */
  acquire(topic: string, batch: RecordBatch, user: EventCacheUser): Events {
    const key = `${batch.offset} ${batch.timeMs} ${batch.fingerprint} ${batch.records.length} ${topic}`;
    let entry = this.#entries.get(key);
    if (entry === undefined || Buffer.compare(entry.records, batch.records) !== 0) {
      this.#drop(entry);
      const records = new Uint8Array(batch.records);
      const length = peakEncodingBytes(records);
      entry = { key, records, users: new Set(), value: encode(topic, { ...batch, records }), length };
      this.#entries.set(key, entry);
      this.#totalBytes += length;
    }
    this.#unusedBytes -= this.#unused.delete(entry) ? entry.length : 0;
    entry.users.add(user);
    return entry;
  }

  release(entry: Events, user: EventCacheUser): void {
    if (entry.users.delete(user) && entry.users.size === 0 && this.#entries.get(entry.key) === entry) {
      this.#unused.add(entry);
      this.#unusedBytes += entry.length;
    }
  }

  /** Does one step of the encoding, if any is left. @returns undefined while the events are incomplete. */
  advance(entry: Events): Uint8Array | undefined {
    if (ArrayBuffer.isView(entry.value)) {
      return entry.value;
    }
    const next = entry.value.next();
    if (!next.done) {
      return undefined;
    }
    const length = ENTRY_OVERHEAD_LENGTH + entry.records.length + next.value.length;
    this.#totalBytes += this.#entries.get(entry.key) === entry ? length - entry.length : 0;
    entry.length = length;
    entry.value = next.value;
    return next.value;
  }

  /** Evicts the oldest entries, unused ones first, until the cache is within its limits. */
  trim(): void {
    if (this.#unusedBytes > MAX_UNUSED_BYTES || this.#totalBytes > MAX_CACHE_BYTES) {
      this.#dropWhile(
        this.#unused,
        () => this.#unusedBytes > MAX_UNUSED_BYTES / 2 || this.#totalBytes > MAX_CACHE_BYTES,
      );
      this.#dropWhile(this.#entries.values(), () => this.#totalBytes > MAX_CACHE_BYTES);
    }
  }

  #dropWhile(entries: Iterable<Events>, isTooFull: () => boolean): void {
    for (const entry of entries) {
      if (!isTooFull()) {
        return;
      }
      this.#drop(entry);
    }
  }

  #drop(entry: Events | undefined): void {
    if (entry !== undefined) {
      this.#entries.delete(entry.key);
      this.#totalBytes -= entry.length;
      this.#unusedBytes -= this.#unused.delete(entry) ? entry.length : 0;
      entry.users.forEach((user) => void user.onDropped(entry.length));
    }
  }
}

/** The peak memory that an entry takes while it is being encoded. */
function peakEncodingBytes(records: Uint8Array): number {
  let length = ENTRY_OVERHEAD_LENGTH + (1 + MAX_JSON_EXPANSION_RATIO) * records.length;
  for (let start = 0; start < records.length; start = recordEndOf(records, start)) {
    length += MESSAGE_OVERHEAD_LENGTH;
  }
  return length;
}

function* encode(topic: string, batch: RecordBatch): Steps<Uint8Array> {
  const messages = yield* batchToJson(topic, batch);
  const text = messages.map(({ checkpoint, json }) => `id: ${checkpoint}\ndata: ${json}\n\n`).join('');
  yield;
  // Avoid Node's buffer pool, because a pooled buffer would keep its whole slab in memory.
  const bytes = Buffer.allocUnsafeSlow(Buffer.byteLength(text));
  bytes.write(text);
  return bytes;
}
