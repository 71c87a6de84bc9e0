// SPDX-License-Identifier: Apache-2.0
/** What a client's topics share: the calls to the cluster, the clock, and work that must finish before closing. */
import {
  AeronError,
  type AeronErrorCode,
  DURATION_FORMS,
  type Duration,
  type MessageText,
  parseDurationMs,
  parseSize,
  SIZE_FORMS,
  type Size,
} from '@aeron/base/internal';
import {
  type BuiltInCommand,
  type BuiltInQuery,
  between,
  CallError,
  type CallInput,
  type CallResult,
  COUNT,
  decodeStandbyOutcome,
  errorMessageOf,
  type InstanceOrigin,
  isCount,
  MAX_DURATION_MS,
  MAX_HOST_LENGTH,
  parseCheckpoint,
  QUERY,
  type ResolvedStart,
  resultCodecOf,
  type Schema,
  SIMPLE_NAME,
  type Start,
  type StartOrAge,
  TOPIC_NAME_RULE,
} from '@aeron/service-protocol/internal';
import type { CallTransport, ClientHost } from '../session/call-transport.ts';
import { type CallOptions, type Calls, invalid, resultOf, type SendRequestOptions } from '../session/calls.ts';

/** How long a closing client, loop or worker waits for the cluster to acknowledge its messages, commits and results. */
const FLUSH_TIMEOUT_MS = 5000;
const DEFAULT_GRACE_MS = 5000;
const DISK_FULL_RETRY_DELAY_MS = 1000;
/** The total bytes that all of a client's read loops may request. It bounds the leader's memory for those reads. */
const MAX_READ_BYTES_PER_CLIENT = 4 * 1024 ** 2;
const MIN_READ_LENGTH = 2048;
const BATCHES_PER_READ = 4;
const BATCHES_PER_PUBLISH = 4;
/** The bytes that a publish command needs besides its records, for its fields and the name of the topic. */
const PUBLISH_OVERHEAD_LENGTH = 1024;
/** The delay before retrying a read of messages that are being repaired. A repair usually takes a few retries. */
const REPAIR_RETRY_DELAY_MS = 100;
/** The allowed clock skew: how far in the future a start time may be. */
const MAX_CLOCK_SKEW_MS = 1000;

/**
 * A position in a topic. It can be the oldest message (`start`), the end (`now`), the first message at or after a
 * `Date`, an age relative to the cluster's clock, an offset, or a message's `checkpoint`, which is the position after
 * that message. An offset is valid only in the current incarnation of the cluster, so store checkpoints instead.
 */
export type TopicPosition =
  'start' | 'now' | Date | { readonly ageMs: number } | { readonly offset: number } | (string & {});

export class TopicLink {
  readonly host: ClientHost;
  readonly isStandby: boolean;
  readonly calls: Calls;
  /** The maximum total bytes of the messages in one batch. */
  readonly batchLength: number;
  readonly origin: InstanceOrigin;
  /** The stop function of each worker and consumer. It returns a promise if handlers are still running. */
  readonly handlers = new Set<() => Promise<unknown> | undefined>();
  /** Functions that flush unsent messages, positions or results before the client closes. */
  readonly beforeClose = new Set<() => Promise<unknown>>();
  /** Maps each command method of the client to the name and the schema of the service's command. */
  readonly commands = new Map<unknown, { readonly name: string; readonly schema: Schema; readonly version: number }>();
  isClosing = false;
  readLoopCount = 0;
  /** The time at which the last session was lost. The cluster then released all consumers of that session. */
  sessionLostMs = Number.NEGATIVE_INFINITY;
  readonly #transport: CallTransport;
  #lastReaderId = 0;
  #lastIsolatedRun: Promise<unknown> = Promise.resolve();
  #isDiskFull = false;

  constructor(transport: CallTransport, calls: Calls) {
    this.#transport = transport;
    this.host = transport.host;
    this.isStandby = transport.isStandby;
    this.batchLength = transport.batchLength;
    this.calls = calls;
    this.origin = { host: this.host.hostName.slice(0, MAX_HOST_LENGTH), pid: this.host.pid };
    transport.onSessionLost(() => {
      this.sessionLostMs = this.nowMs();
    });
  }

  /** The maximum bytes per read. Reads are large, because each costs the leader a round trip to its followers. */
  get readLength(): number {
    const bytesPerLoop = Math.max(MIN_READ_LENGTH, Math.floor(MAX_READ_BYTES_PER_CLIENT / this.readLoopCount));
    return Math.min(BATCHES_PER_READ * this.batchLength, bytesPerLoop);
  }

  /** The maximum record bytes per publish command. Large, because a log entry's fixed cost equals that of 100 KiB. */
  get publishLength(): number {
    const requestLength = this.#transport.maxRequestBytes();
    return requestLength === undefined
      ? this.batchLength
      : Math.min(BATCHES_PER_PUBLISH * this.batchLength, requestLength - PUBLISH_OVERHEAD_LENGTH);
  }

  nowMs(): number {
    return this.calls.nowMs();
  }

  nextReaderId(): number {
    return ++this.#lastReaderId;
  }

  /** Returns a promise for the next event loop iteration if the current time slice is used up, or else undefined. */
  yieldIfDue(): Promise<void> | undefined {
    return this.host.yielder.yieldIfDue();
  }

  /** Starts a timer, and returns a function that cancels it. */
  after(delayMs: number, run: () => void): () => void {
    return this.host.after(Math.min(Math.max(0, delayMs), 2 ** 31 - 1), run);
  }

  sleep(durationMs: number): Promise<void> {
    return new Promise((resolve) => this.host.after(durationMs, resolve, true));
  }

  report(error: Error): void {
    this.host.report(error);
  }

  warn(code: AeronErrorCode, text: MessageText, cause?: unknown): void {
    this.report(new AeronError(code, text, { category: 'WARN', ...(cause !== undefined && { cause }) }));
  }

  /**
   * Runs the handler for a suspected poison message, after all earlier calls of this method have finished. The workers
   * of a client share a process, so only one such handler may run at a time. Otherwise a crash could not be blamed on
   * one message. See docs/internals/typed-services.md#workers.
   */
  runIsolated(run: () => Promise<void>): Promise<void> {
    const ended = this.#lastIsolatedRun.then(run);
    this.#lastIsolatedRun = ended.catch(() => undefined); // the caller gets the error; the next run still starts
    return ended;
  }

  /** Sends a command that reports finished work, such as a commit. Retries on DISK_FULL while `shouldRetry` is true. */
  async sendRetryingDiskFull<Name extends BuiltInCommand>(
    name: Name,
    input: CallInput<Name>,
    shouldRetry: () => boolean,
  ): Promise<CallResult<Name>> {
    for (;;) {
      try {
        const result = await this.command(name, input, { timeoutMs: Number.POSITIVE_INFINITY });
        this.#isDiskFull = false;
        return result;
      } catch (error) {
        if (!(hasCode(error, 'DISK_FULL') && shouldRetry())) {
          throw error;
        }
        if (!this.#isDiskFull) {
          this.#isDiskFull = true;
          this.warn(
            'STORAGE_SPACE',
            `workers and consumers are paused until the cluster has disk space: ${errorMessageOf(error)}`,
            error,
          );
        }
      }
      await this.sleep(DISK_FULL_RETRY_DELAY_MS);
    }
  }

  /** Throws CallError READ_ONLY if the client is connected to a standby. */
  requireLeader(what: string): void {
    if (this.isStandby) {
      resultOf(what, { code: 'READ_ONLY', message: '' }, 'not-applied');
    }
  }

  async command<Name extends BuiltInCommand>(
    name: Name,
    input: CallInput<Name>,
    options: CallOptions = {},
  ): Promise<CallResult<Name>> {
    this.requireLeader(name);
    const result = await this.host.yielder.settleFairly(this.calls.command(name, undefined, input, options));
    return resultCodecOf(name).unpack(result);
  }

  /** Sends a built-in query. Retries silently while the member is repairing messages that the query needs. */
  async query<Name extends BuiltInQuery>(
    name: Name,
    input: CallInput<Name>,
    options?: SendRequestOptions,
  ): Promise<CallResult<Name>> {
    for (;;) {
      try {
        return await this.#queryOnce(name, input, options);
      } catch (error) {
        if (!hasCode(error, 'BEING_REPAIRED')) {
          throw error;
        }
      }
      await this.sleep(REPAIR_RETRY_DELAY_MS);
    }
  }

  /** Resolves a time, an age or a checkpoint to an offset. This needs a query, because commands can't read files. */
  async locate(topic: string, from: StartOrAge, options?: SendRequestOptions): Promise<ResolvedStart> {
    return needsNoOffsetLookup(from)
      ? from
      : { offset: (await this.query('aeron.locate', { topic, from }, options)).offset };
  }

  /**
   * Resolves the start position, and then sends a command that creates the consumer if it is new. If the start can't be
   * found, that is an error only for a new consumer, because an existing one ignores the start position.
   */
  withStart<Result>(
    topic: string,
    from: StartOrAge,
    signal: AbortSignal | undefined,
    send: (from: ResolvedStart | null) => Promise<Result>,
  ): Promise<Result> {
    if (needsNoOffsetLookup(from)) {
      return send(from);
    }
    const options = { signal, timeoutMs: Number.POSITIVE_INFINITY, isLongPoll: true };
    return this.locate(topic, from, options).then(send, (cause) => {
      signal?.throwIfAborted();
      return send(null).catch((error) => Promise.reject(hasCode(error, 'UNKNOWN_CONSUMER') ? cause : error));
    });
  }

  async #queryOnce<Name extends BuiltInQuery>(
    name: Name,
    input: CallInput<Name>,
    options?: SendRequestOptions,
  ): Promise<CallResult<Name>> {
    const result = await this.calls.sendRequest(
      (id) => ({ type: QUERY, id, name, trace: undefined, input }),
      name,
      options,
    );
    const fields = this.isStandby ? resultOf(name, decodeStandbyOutcome(result).outcome, 'not-applied') : result;
    return resultCodecOf(name).unpack(fields);
  }

  /** Cancels a reader on the leader. Errors are ignored, as the reader is also discarded when the session closes. */
  stop(reader: number): void {
    if (!this.isStandby && !this.isClosing) {
      this.query('aeron.stop', { reader }).catch(() => undefined);
    }
  }

  /** Fetches all rows of a paginated list. */
  async pages<Row>(
    page: (cursor: CallInput<'aeron.topics'>) => Promise<readonly Row[]>,
    keyOf: (row: Row) => string,
  ): Promise<Row[]> {
    const rows: Row[] = [];
    for (;;) {
      const last = rows.at(-1);
      const nextRows = await page({ after: last === undefined ? '' : keyOf(last), maxBytes: this.batchLength });
      if (nextRows.length === 0) {
        return rows;
      }
      rows.push(...nextRows);
    }
  }

  /**
   * Watches for a restore while a named consumer runs. A restore can rewind the consumer's offset, and the application
   * must be told.
   *
   * @returns a function that throws a CallError INCARNATION_CHANGED if the client has since connected to another
   *   incarnation.
   */
  watchIncarnation(topic: string, consumer: string): () => void {
    const initialId = this.#transport.incarnationId();
    return () => {
      const incarnationId = this.#transport.incarnationId();
      if (incarnationId !== initialId && initialId !== undefined) {
        const details = `topic=${topic} consumer=${consumer} incarnationId=${incarnationId}`;
        const advice =
          "To continue from the cluster's current position, which may redeliver messages, run the consumer again";
        const text = `the cluster was restored or bootstrapped again: ${details}. ${advice}`;
        throw new CallError('INCARNATION_CHANGED', text, { outcome: 'not-applied' });
      }
    };
  }

  /** Waits for `pending` for at most `limitMs`, so that the process can exit even while the cluster has no leader. */
  async linger(pending: Promise<unknown>, limitMs = FLUSH_TIMEOUT_MS): Promise<void> {
    let cancel = (): void => undefined;
    const timeout = new Promise<void>((resolve) => {
      cancel = this.host.after(Math.min(limitMs, 2 ** 31 - 1), resolve, true);
    });
    await Promise.race([pending, timeout]).finally(cancel);
  }

  /** Stops all handlers and flushes their results. Returns undefined if there is nothing to wait for. */
  finish(grace: Duration = DEFAULT_GRACE_MS): Promise<void> | undefined {
    const graceMs = parseBoundedDurationMs('grace', grace, 0);
    this.isClosing = true;
    const running = [...this.handlers].flatMap((stop) => stop() ?? []);
    return running.length === 0
      ? this.#deliverResults()
      : this.linger(Promise.all(running), graceMs).then(() => this.#deliverResults());
  }

  #deliverResults(): Promise<void> | undefined {
    const pending = Array.from(this.beforeClose, (finish) => finish());
    return pending.length === 0 ? undefined : this.linger(Promise.allSettled(pending));
  }
}

function needsNoOffsetLookup(from: StartOrAge): from is ResolvedStart {
  return typeof from === 'string' || !('timeMs' in from || 'ageMs' in from || 'fingerprint' in from);
}

export function hasCode(error: unknown, code: string): boolean {
  return error instanceof CallError && error.code === code;
}

export function requireName(kind: 'topic' | 'consumer', name: string): void {
  if (!SIMPLE_NAME.accepts(name)) {
    throw invalid(`a ${kind} name must have ${TOPIC_NAME_RULE}: name=${name}`);
  }
}

export function parseBoundedDurationMs(name: string, value: Duration, minMs: number): number {
  const durationMs = typeof value === 'string' ? parseDurationMs(value) : value;
  if (!between(minMs, MAX_DURATION_MS).accepts(durationMs)) {
    throw invalid(
      `expected between ${minMs} ms and 100 years, as an integer of milliseconds or as ${DURATION_FORMS}: ${name}=${value}`,
    );
  }
  return durationMs;
}

export function parseTimeMs(name: string, value: Date): number {
  // Avoid `instanceof Date`, which fails in test runners that give each VM context its own Date class.
  const timeMs = (value as Date | undefined)?.getTime?.();
  if (!between(0, 2 * MAX_DURATION_MS).accepts(timeMs)) {
    throw invalid(`expected a Date between the years 1970 and 2170: ${name}=${String(value)}`);
  }
  return timeMs;
}

export function parseBoundedSize(name: string, value: Size, minLength: number): number {
  const length = typeof value === 'string' ? parseSize(value) : value;
  if (!between(minLength).accepts(length)) {
    throw invalid(`expected at least ${minLength} bytes, as a number or as ${SIZE_FORMS}: ${name}=${value}`);
  }
  return length;
}

export function checkedCount(name: string, value: number, maxCount = Number.MAX_SAFE_INTEGER): number {
  if (!(isCount(value) && value >= 1 && value <= maxCount)) {
    throw invalid(`expected an integer from 1 to ${maxCount}: ${name}=${value}`);
  }
  return value;
}

export function parseStart({ host }: TopicLink, name: string, value: TopicPosition): StartOrAge {
  if (value === 'start' || value === 'now') {
    return value as Start;
  }
  const ageMs = (value as { ageMs?: number } | undefined)?.ageMs;
  if (COUNT.accepts(ageMs)) {
    return { ageMs };
  }
  // Avoid `instanceof Date`, which fails in test runners that give each VM context its own Date class.
  const timeMs = (value as Date | undefined)?.getTime?.();
  if (timeMs !== undefined && timeMs > host.epochMs() + MAX_CLOCK_SKEW_MS) {
    throw invalid(`a position cannot be in the future: ${name}=${(value as Date).toISOString()}`);
  }
  const offset = (value as { offset?: number } | undefined)?.offset;
  const start = COUNT.accepts(timeMs) ? { timeMs } : COUNT.accepts(offset) ? { offset } : parseCheckpoint(value);
  if (start === undefined) {
    const reason =
      typeof value === 'number' ? '. A bare number is not accepted, because a restored cluster reuses offsets' : '';
    throw invalid(
      `expected "start", "now", a Date, a checkpoint, { ageMs } or { offset }: ${name}=${String(value)}${reason}`,
    );
  }
  return start;
}
