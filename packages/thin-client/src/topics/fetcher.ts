// SPDX-License-Identifier: Apache-2.0
/** Fetches and decodes the messages for a loop that reads a topic in order. */
import { fail, isAeronError, onAbort, Queue, withFields } from '@aeron/base/internal';
import {
  type Acquired,
  bufferOf,
  type CallError,
  decodeRecord,
  type ReadResult,
  recordEndOf,
  type Start,
  type StartOrAge,
  type TopicCursor,
  type TopicTime,
} from '@aeron/service-protocol/internal';
import { localTime, splitAtDelay } from './delays.ts';
import type { MessageDecoder, MessageInfo } from './messages.ts';
import { hasCode, type TopicLink } from './topic-link.ts';

const NO_TIMEOUT = Number.POSITIVE_INFINITY;
/** How many reads one loop keeps in flight, so that the leader need not wait for the loop's next request. */
const MAX_READS_IN_FLIGHT = 3;
/** A loop that stops at a delayed message reads it again, neither too often nor too late to notice a reset. */
const MIN_HOLD_MS = 100;
const MAX_HOLD_MS = 1000;
const WARN_HOLD_MS = 10_000;

/** A topic and the decoder for its records. */
export interface TopicSource {
  readonly link: TopicLink;
  readonly topic: string;
  readonly decode: MessageDecoder;
  /** The offset ranges that an operator skipped. They are not decoded, because they may not match the schema. */
  readonly skipped?: Acquired['skipped'];
}

export interface ReadParams {
  readonly from: StartOrAge;
  readonly end: StartOrAge | undefined;
  readonly only: readonly string[] | null;
  readonly signal: AbortSignal | undefined;
  readonly ignoreDelays?: boolean | undefined;
}

/** The messages that one read returned after filtering, and the offset at which the next read starts. */
interface Fetched {
  readonly messages: MessageInfo[];
  readonly nextOffset: number;
}

/** Reads consecutive messages of a topic, from a start up to an optional end. */
export class Fetcher {
  readonly #source: TopicSource;
  readonly #params: Omit<ReadParams, 'end'>;
  readonly #consumerAndEpoch: { readonly consumer: string | null; readonly epoch: number };
  #endOffset = NO_TIMEOUT;
  /** The cursor after the messages read so far. Undefined until the first response. */
  #cursor: TopicCursor | undefined;
  #readerId: number | undefined;
  #abort = new AbortController();
  #pendingReads = new Queue<{ readonly offset: number; readonly result: Promise<ReadResult> }>();
  /** A schema validation error, deferred until the messages before the invalid one have been returned. */
  #deferredError: unknown;
  /** The cluster's last known time. It is fetched only for a delayed message that it does not show to be due. */
  #time: TopicTime = { nowMs: 0, aheadMs: 0 };
  /** How long to wait before the next read, because its first message is not due. */
  #holdMs = 0;
  #hasWarnedOfDelay = false;
  readonly #removeAbortListener: () => void;

  constructor(source: TopicSource, params: Omit<ReadParams, 'end'>, consumer: string | null = null, epoch = 0) {
    this.#source = source;
    this.#params = params;
    this.#consumerAndEpoch = { consumer, epoch };
    source.link.readLoopCount++;
    this.#removeAbortListener = onAbort(params.signal, () => this.#abort.abort());
  }

  async endAt(end: StartOrAge): Promise<void> {
    this.#params.signal?.throwIfAborted();
    this.#endOffset = (await this.#locate(end)).offset;
  }

  /** Fetches the next messages. Returns undefined once the end offset is reached. */
  async next(): Promise<Fetched | undefined> {
    this.#params.signal?.throwIfAborted();
    if (this.#deferredError !== undefined) {
      throw this.#deferredError;
    }
    if ((this.#cursor?.offset ?? -1) >= this.#endOffset) {
      return undefined;
    }
    if (this.#holdMs > 0) {
      await this.#source.link.sleep(this.#holdMs);
      // Count the sleep here, because a cluster's time can stand still while it is ahead of the wall clocks.
      this.#time = { ...this.#time, nowMs: this.#time.nowMs + this.#holdMs };
      this.#holdMs = 0;
      return this.next();
    }
    // The first read is not a long poll. Otherwise a failover would resend it, the next leader would resolve `now` to a
    // later position, and the loop would miss messages.
    const fetched = await (this.#cursor === undefined ? this.#firstResult() : this.#nextResult(this.#cursor));
    const result = this.#params.ignoreDelays || !this.#split(fetched).waitMs ? fetched : await this.#duePartOf(fetched);
    const messages: MessageInfo[] = [];
    try {
      decodeBatches(this.#source, result, this.#endOffset, messages);
    } catch (error) {
      this.#deferredError = error;
      const failed = (error as CallError).data as { readonly offset?: number } | undefined;
      return { messages, nextOffset: failed?.offset ?? (messages.at(-1)?.offset ?? result.start.offset - 1) + 1 };
    }
    this.#cursor = result.next;
    return { messages, nextOffset: result.next.offset };
  }

  close(): void {
    this.#discardReads();
    this.#source.link.readLoopCount--;
    this.#removeAbortListener();
  }

  #split(result: ReadResult) {
    const { skipped = [] } = this.#source;
    return splitAtDelay(result, this.#time, (offset) => offset >= this.#endOffset || isOffsetInRanges(skipped, offset));
  }

  /** Returns the messages before the first one that is not due. */
  async #duePartOf(result: ReadResult): Promise<ReadResult> {
    const { link, topic } = this.#source;
    const wait = { signal: this.#abort.signal, timeoutMs: NO_TIMEOUT, isLongPoll: true };
    const { time = localTime() } = await link.query('aeron.topic', { topic }, wait);
    this.#time = { ...time, nowMs: Math.max(time.nowMs, this.#time.nowMs) };
    const { due, waitMs = 0 } = this.#split(result);
    if (waitMs > 0) {
      this.#discardReads();
      this.#holdMs = Math.min(Math.max(waitMs, MIN_HOLD_MS), MAX_HOLD_MS);
    }
    if (waitMs > WARN_HOLD_MS && !this.#hasWarnedOfDelay) {
      this.#hasWarnedOfDelay = true;
      const text = withFields`a reader waits for a delayed message that an older release stored: topic=${topic} offset=${due.next.offset} waitMs=${waitMs}. Skip it, or set ignoreDelays (--ignore-delays)`;
      link.warn('MESSAGE_DELAYED', text);
    }
    return due;
  }

  #locate(from: StartOrAge): Promise<TopicCursor> {
    const { link, topic } = this.#source;
    const wait = { signal: this.#abort.signal, timeoutMs: NO_TIMEOUT, isLongPoll: true };
    return link.query('aeron.locate', { topic, from }, wait);
  }

  #firstResult(): Promise<ReadResult> {
    const { from } = this.#params;
    return typeof from === 'object' && 'ageMs' in from
      ? this.#locate(from).then((cursor) => this.#read(cursor, null))
      : this.#read(from, null);
  }

  /**
   * Returns the read result that starts at `cursor`. A pipelined read carries the cursor as of when it was sent. If a
   * new leader responds from that outdated cursor, this method discards the pending reads and retries.
   */
  async #nextResult(cursor: TopicCursor): Promise<ReadResult> {
    const { link } = this.#source;
    for (;;) {
      this.#readerId ??= link.nextReaderId();
      while (this.#pendingReads.length < (link.isStandby ? 1 : MAX_READS_IN_FLIGHT)) {
        const result = this.#read(cursor, this.#readerId);
        result.catch(() => undefined); // avoids an unhandled rejection if the loop ends first
        this.#pendingReads.push({ offset: cursor.offset, result });
      }
      const oldest = this.#pendingReads.shift() ?? fail('the loop has no pending read');
      try {
        const result = await oldest.result;
        // Use the result only if it starts exactly where the loop has read up to. A new leader starts at the cursor of
        // the oldest pending read, which may be earlier. After a restore, the same offset may also have a different
        // fingerprint.
        if (result.start.offset === cursor.offset && result.start.fingerprint === cursor.fingerprint) {
          return result;
        }
      } catch (error) {
        // An anonymous reader retries after a cluster restore. The service uses the cursor's fingerprint to check that
        // it still has all messages that this reader has seen.
        const shouldRetryAfterRestore =
          this.#consumerAndEpoch.consumer === null &&
          isAeronError((error as Error).cause, 'CLUSTER_INCARNATION_CHANGED');
        if (!(shouldRetryAfterRestore || (hasCode(error, 'MESSAGES_DELETED') && oldest.offset < cursor.offset))) {
          throw error;
        }
      }
      this.#discardReads();
      this.#params.signal?.throwIfAborted();
    }
  }

  #read(from: Start, reader: number | null): Promise<ReadResult> {
    const { link, topic } = this.#source;
    const input = {
      topic,
      from,
      maxBytes: link.readLength,
      only: this.#params.only,
      reader,
      ...this.#consumerAndEpoch,
    };
    // A read may be resent to a restored cluster only if the cluster can verify the read's start position. An offset
    // without a fingerprint would be accepted unchecked.
    const isVerifiable =
      this.#consumerAndEpoch.consumer === null && (typeof from === 'string' || 'fingerprint' in from);
    return link.query('aeron.read', input, {
      signal: this.#abort.signal,
      timeoutMs: NO_TIMEOUT,
      // Mark every read as a long poll, even the first, so that it is resent after a failover. Other slow queries are
      // not resent, in case they blocked the leader, but a read is too cheap to block the leader.
      isLongPoll: true,
      survivesIncarnation: reader === null && isVerifiable,
    });
  }

  #discardReads(): void {
    this.#abort.abort();
    this.#abort = new AbortController();
    this.#pendingReads.clear();
    if (this.#readerId !== undefined) {
      this.#source.link.stop(this.#readerId);
      this.#readerId = undefined;
    }
  }
}

/** Decodes the messages before `endOffset`, and appends them to `messages`. */
export function decodeBatches(
  { decode, skipped = [] }: TopicSource,
  { batches }: ReadResult,
  endOffset: number,
  messages: MessageInfo[],
): void {
  for (const { offset: batchOffset, timeMs, fingerprint, records: bytes } of batches) {
    const records = bufferOf(bytes);
    const suffix = `-${fingerprint.toString(16)}`; // as in `formatCheckpoint`, but once for each batch
    for (let start = 0, offset = batchOffset; start < records.length && offset < endOffset; offset++) {
      if (skipped.length === 0 || !isOffsetInRanges(skipped, offset)) {
        messages.push(decode(decodeRecord(records, start), offset, timeMs, `${offset + 1}${suffix}`));
      }
      start = recordEndOf(records, start);
    }
  }
}

function isOffsetInRanges(ranges: Acquired['skipped'], offset: number): boolean {
  return ranges.some(([firstOffset, nextOffset]) => offset >= firstOffset && offset < nextOffset);
}
