// SPDX-License-Identifier: Apache-2.0
/**
 * What all topics of one client share: the calls to the cluster, the clock, and what has to end before the client does.
 */
import {
  AeronError,
  DURATION_FORMS,
  type Duration,
  parseDurationMs,
  parseSize,
  SIZE_FORMS,
  type Size,
} from '@aeron/base/internal';
import type { Schema } from '../definition/shape.ts';
import type { CallTransport, ClientHost } from '../session/call-transport.ts';
import { type AskOptions, type CallOptions, type Calls, invalid, resultOf } from '../session/calls.ts';
import {
  type BuiltInCommand,
  type BuiltInQuery,
  type CallInput,
  type CallResult,
  resultCodecOf,
} from '../wire/built-in-calls.ts';
import { CallError, messageOf } from '../wire/call-error.ts';
import { decodeAgedOutcome, QUERY } from '../wire/envelope.ts';
import { between, COUNT, isCount } from '../wire/fields.ts';
import {
  type KnownStart,
  MAX_DURATION_MS,
  PLAIN_NAME,
  parseCheckpoint,
  type Start,
  TOPIC_NAME_RULE,
} from '../wire/topic-values.ts';
import { type InstanceOrigin, MAX_HOST_LENGTH } from '../wire/work-values.ts';

/**
 * How long the end of a client, a loop or a worker waits for the cluster to confirm its publishes, positions and
 * results.
 */
const LINGER_MS = 5000;
const DEFAULT_GRACE_MS = 5000;
const FULL_DISK_WAIT_MS = 1000;
/** The reads of all loops of a client ask for about this much, which the leader may have to keep for it. */
const CLIENT_READ_LENGTH = 4 * 1024 ** 2;
const MIN_READ_LENGTH = 2048;
const BATCHES_PER_READ = 4;
const BATCHES_PER_PUBLISH = 4;
/** What a publish needs besides its records: the fields of the command, and the name of the topic. */
const PUBLISH_OVERHEAD_LENGTH = 1024;
/** A member gets a damaged batch from another within a few of these. It ends its attempt after some seconds. */
const REPAIR_WAIT_MS = 100;
/** The time may come from a machine whose clock is a little ahead. */
const FUTURE_SLACK_MS = 1000;

/**
 * A place in a topic: its oldest message, its end, the first message at or after a time, an offset, or the `checkpoint`
 * of the message before it. An offset is one of the present incarnation, so store checkpoints instead.
 */
export type Position = 'start' | 'now' | Date | { readonly offset: number } | (string & {});

export class TopicLink {
  readonly host: ClientHost;
  readonly isStandby: boolean;
  readonly calls: Calls;
  /** The bytes of messages that fit one request or answer. */
  readonly batchLength: number;
  readonly origin: InstanceOrigin;
  /** Each stops a worker or a consumer. @returns what to await if its handlers still run. */
  readonly handlers = new Set<() => Promise<unknown> | undefined>();
  /** Each gives the cluster what it has yet to learn. */
  readonly beforeClose = new Set<() => Promise<unknown>>();
  /** The commands of the service, by the functions that the client has for them. */
  readonly commands = new Map<unknown, { readonly name: string; readonly schema: Schema }>();
  isClosing = false;
  loopCount = 0;
  /** The cluster frees the names of a session that has ended. */
  sessionLostMs = Number.NEGATIVE_INFINITY;
  readonly #transport: CallTransport;
  #lastReader = 0;
  #lastTrial: Promise<unknown> = Promise.resolve();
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

  /**
   * Each read costs the leader a round with its followers, so it is long. The leader shortens it if its stream needs
   * that.
   */
  get readLength(): number {
    const loopLength = Math.max(MIN_READ_LENGTH, Math.floor(CLIENT_READ_LENGTH / this.loopCount));
    return Math.min(BATCHES_PER_READ * this.batchLength, loopLength);
  }

  /** The bytes of records in one publish. An entry costs the members as much as about 100 KiB of its bytes. */
  get publishLength(): number {
    const requestLength = this.#transport.maxRequestBytes();
    return requestLength === undefined
      ? this.batchLength
      : Math.min(BATCHES_PER_PUBLISH * this.batchLength, requestLength - PUBLISH_OVERHEAD_LENGTH);
  }

  nowMs(): number {
    return this.calls.nowMs();
  }

  nextReader(): number {
    return ++this.#lastReader;
  }

  /** Resolves in the next turn of the event loop if this one is over; otherwise it is undefined. */
  turn(): Promise<void> | undefined {
    return this.host.turns.due();
  }

  /** @returns a function that cancels the timer. */
  after(delayMs: number, run: () => void): () => void {
    return this.host.after(Math.min(Math.max(0, delayMs), 2 ** 31 - 1), run);
  }

  report(error: Error): void {
    this.host.report(error);
  }

  warn(text: string, cause?: unknown): void {
    this.report(new AeronError('CLUSTER', text, { category: 'WARN', ...(cause !== undefined && { cause }) }));
  }

  /** The workers of a client share a process. So they try their possible poison messages one at a time. See ADR 269. */
  inTrialTurn(run: () => Promise<void>): Promise<void> {
    const ended = this.#lastTrial.then(run);
    this.#lastTrial = ended.catch(() => undefined); // the caller gets the error, and the next trial still runs
    return ended;
  }

  /** Sends a command that tells of finished work. A full disk only delays it, for as long as it is wanted. */
  async tell<Name extends BuiltInCommand>(
    name: Name,
    input: CallInput<Name>,
    isWanted: () => boolean,
  ): Promise<CallResult<Name>> {
    for (;;) {
      try {
        const result = await this.command(name, input, { timeoutMs: Number.POSITIVE_INFINITY });
        this.#isDiskFull = false;
        return result;
      } catch (error) {
        if (!(hasCode(error, 'DISK_FULL') && isWanted())) {
          throw error;
        }
        if (!this.#isDiskFull) {
          this.#isDiskFull = true;
          this.warn(`workers and consumers wait until the cluster has disk space: ${messageOf(error)}`, error);
        }
      }
      await new Promise<void>((resolve) => this.host.after(FULL_DISK_WAIT_MS, resolve, true));
    }
  }

  /** @throws CallError READ_ONLY at a standby. */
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
    const result = await this.host.turns.pass(this.calls.command(name, undefined, input, options));
    return resultCodecOf(name).unpack(result);
  }

  /** It waits while the member repairs the messages that the query needs. The member reports that damage. */
  async query<Name extends BuiltInQuery>(
    name: Name,
    input: CallInput<Name>,
    options?: AskOptions,
  ): Promise<CallResult<Name>> {
    for (;;) {
      try {
        return await this.#queryOnce(name, input, options);
      } catch (error) {
        if (!hasCode(error, 'BEING_REPAIRED')) {
          throw error;
        }
      }
      await this.waitForRepair();
    }
  }

  waitForRepair(): Promise<void> {
    return new Promise((resolve) => this.after(REPAIR_WAIT_MS, resolve));
  }

  /** No command reads a file, so a time or a checkpoint is looked up before. */
  async locate(topic: string, from: Start, options?: AskOptions): Promise<KnownStart> {
    return isKnown(from) ? from : { offset: (await this.query('aeron.locate', { topic, from }, options)).offset };
  }

  /** Sends a command that creates a consumer if it is new. Only then does it matter whether the start can be found. */
  withStart<Result>(
    topic: string,
    from: Start,
    signal: AbortSignal | undefined,
    send: (from: KnownStart | null) => Promise<Result>,
  ): Promise<Result> {
    if (isKnown(from)) {
      return send(from);
    }
    const wait = { signal, timeoutMs: Number.POSITIVE_INFINITY, isLongPoll: true };
    return this.locate(topic, from, wait).then(send, (cause) => {
      signal?.throwIfAborted();
      return send(null).catch((error) => Promise.reject(hasCode(error, 'UNKNOWN_CONSUMER') ? cause : error));
    });
  }

  async #queryOnce<Name extends BuiltInQuery>(
    name: Name,
    input: CallInput<Name>,
    options?: AskOptions,
  ): Promise<CallResult<Name>> {
    const result = await this.calls.ask(
      (id) => ({ type: QUERY, id, name, traceparent: undefined, input }),
      name,
      options,
    );
    const fields = this.isStandby ? resultOf(name, decodeAgedOutcome(result).outcome, 'not-applied') : result;
    return resultCodecOf(name).unpack(fields);
  }

  /** Tells the leader to forget a loop. If that fails, the leader has gone, or forgets it with the session. */
  stop(reader: number): void {
    if (!this.isStandby && !this.isClosing) {
      this.query('aeron.stop', { reader }).catch(() => undefined);
    }
  }

  /** All rows of a list that comes in pages. */
  async pages<Row>(
    page: (place: CallInput<'aeron.topics'>) => Promise<readonly Row[]>,
    keyOf: (row: Row) => string,
  ): Promise<Row[]> {
    const rows: Row[] = [];
    for (;;) {
      const last = rows.at(-1);
      const more = await page({ after: last === undefined ? '' : keyOf(last), maxBytes: this.batchLength });
      if (more.length === 0) {
        return rows;
      }
      rows.push(...more);
    }
  }

  /**
   * A named consumer is part of an incarnation. After a restore it is back at an older message, which its loop must not
   * hide.
   *
   * @returns a function that throws a CallError INCARNATION_CHANGED if the client has gone to another incarnation
   * since.
   */
  watchIncarnation(topic: string, consumer: string): () => void {
    const first = this.#transport.incarnationId();
    return () => {
      const incarnationId = this.#transport.incarnationId();
      if (incarnationId !== first && first !== undefined) {
        const details = `topic=${topic} consumer=${consumer} incarnationId=${incarnationId}`;
        const advice =
          'To go on at the position that the cluster has now, which may repeat messages, run the consumer again';
        const text = `the cluster was restored or bootstrapped again: ${details}. ${advice}`;
        throw new CallError('INCARNATION_CHANGED', text, { outcome: 'not-applied' });
      }
    };
  }

  /**
   * Waits for something that only tells the cluster what is done. Without a leader, the program must be able to end.
   */
  async linger(pending: Promise<unknown>, limitMs = LINGER_MS): Promise<void> {
    let cancel = (): void => undefined;
    const overdue = new Promise<void>((resolve) => {
      cancel = this.host.after(Math.min(limitMs, 2 ** 31 - 1), resolve, true);
    });
    await Promise.race([pending, overdue]).finally(cancel);
  }

  /** @returns what to await before the client closes; undefined if there is nothing. */
  finish(grace: Duration = DEFAULT_GRACE_MS): Promise<void> | undefined {
    const graceMs = boundedMs('grace', grace, 0);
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

function isKnown(from: Start): from is KnownStart {
  return typeof from === 'string' || !('timeMs' in from || 'fingerprint' in from);
}

export function hasCode(error: unknown, code: string): boolean {
  return error instanceof CallError && error.code === code;
}

/** A misspelled option must not pass: a topic could lack its limit, or a consumer begin elsewhere. */
export function refuseUnknown(call: string, options: object, known: readonly string[]): void {
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown !== undefined) {
    throw invalid(`${call} has no such option: option=${unknown}. It has ${known.join(', ')}`);
  }
}

export function requireName(kind: 'topic' | 'consumer', name: string): void {
  if (!PLAIN_NAME.accepts(name)) {
    throw invalid(`the name of a ${kind} must have ${TOPIC_NAME_RULE}: name=${name}`);
  }
}

export function boundedMs(name: string, given: Duration, minMs: number): number {
  const durationMs = typeof given === 'string' ? parseDurationMs(given) : given;
  if (!between(minMs, MAX_DURATION_MS).accepts(durationMs)) {
    throw invalid(`expected from ${minMs} ms to 100 years, in whole ms or as ${DURATION_FORMS}: ${name}=${given}`);
  }
  return durationMs;
}

export function timeMsOf(name: string, given: Date): number {
  // Not `instanceof`: a test runner has more than one Date.
  const timeMs = (given as Date | undefined)?.getTime?.();
  if (!between(0, 2 * MAX_DURATION_MS).accepts(timeMs)) {
    throw invalid(`expected a Date in the 200 years from 1970 on: ${name}=${String(given)}`);
  }
  return timeMs;
}

export function boundedBytes(name: string, given: Size, minLength: number): number {
  const length = typeof given === 'string' ? parseSize(given) : given;
  if (!between(minLength).accepts(length)) {
    throw invalid(`expected at least ${minLength} bytes, as a number or as ${SIZE_FORMS}: ${name}=${given}`);
  }
  return length;
}

export function countOf(name: string, given: number, maxCount = Number.MAX_SAFE_INTEGER): number {
  if (!(isCount(given) && given >= 1 && given <= maxCount)) {
    throw invalid(`expected a whole number from 1 to ${maxCount}: ${name}=${given}`);
  }
  return given;
}

export function startOf({ host }: TopicLink, name: string, given: Position): Start {
  if (given === 'start' || given === 'now') {
    return given as Start;
  }
  // Not `instanceof`: a test runner has more than one Date.
  const timeMs = (given as Date | undefined)?.getTime?.();
  if (timeMs !== undefined && timeMs > host.epochMs() + FUTURE_SLACK_MS) {
    throw invalid(`a place can't be in the future: ${name}=${(given as Date).toISOString()}`);
  }
  const offset = (given as { offset?: number } | undefined)?.offset;
  const start = COUNT.accepts(timeMs) ? { timeMs } : COUNT.accepts(offset) ? { offset } : parseCheckpoint(given);
  if (start === undefined) {
    const reason =
      typeof given === 'number' ? '. A number alone is refused, because a restored cluster uses offsets again' : '';
    throw invalid(`expected "start", "now", a Date, a checkpoint or { offset }: ${name}=${String(given)}${reason}`);
  }
  return start;
}
