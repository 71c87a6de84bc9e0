// SPDX-License-Identifier: Apache-2.0
/** Sends requests, retries them after a failover, and classifies failures for the caller. */
import {
  assert,
  type Bytes,
  DURATION_FORMS,
  type Duration,
  type Envelope,
  fail,
  isValidName,
  optionsProblem,
  parseDurationMs,
  type RequestLimits,
  withFields,
} from '@aeron/base/internal';
import {
  ACTIVATE,
  activeTrace,
  BYTES,
  CALL_ERRORS,
  CallError,
  COMMAND,
  decode,
  decodeRequest,
  decodeResponse,
  decodeStandbyOutcome,
  encode,
  encodeWithTrailingBytes,
  errorMessageOf,
  FrozenCopier,
  failureMessage,
  HELLO,
  ignoredFieldsOf,
  isList,
  KEPT_FIELDS_LEVEL,
  MAX_LIST_LENGTH,
  MAX_VALUE_LENGTH,
  NAME_RULE,
  NOT_LOGGED,
  type Outcome,
  PackedWriter,
  PROTOCOL_VERSION,
  QUERY,
  type Request,
  recyclableCopyOf,
  recycleBytes,
  requestFields,
  type Schema,
  SET_LIMIT,
  type ServiceStatus,
  type SinkStep,
  STATUS,
  storedInputOf,
  type TraceContext,
  validate,
  withOldestPendingId,
} from '@aeron/service-protocol/internal';
import { transportFailure, withTraceAdvice } from './call-failures.ts';
import type { CallTransport } from './call-transport.ts';
import { VersionGate } from './version-gate.ts';

/** The default timeout of a call. It is long enough for an election and for opening a new session. */
export const DEFAULT_TIMEOUT_MS = 30_000;
/** A command fails once the client's registration has expired this often. The service is then low on memory. */
export const MAX_REGISTRATION_EXPIRIES = 3;
/**
 * Each command counts as at least this many bytes, which limits a batch to 125 commands. The limit is needed because
 * the leader validates a whole batch within the work limit of one handler
 * (docs/internals/typed-services.md#validation).
 */
const MIN_ITEM_LENGTH = 64;
/**
 * If more than this many earlier commands are pending when a command is created, `#pack` refreshes its
 * `oldestPendingId` at send time. That field tells the service which stored responses it can drop.
 */
const BACKLOG_THRESHOLD = 32;
/** The header length of a MessagePack array with fewer than 16 items. */
const SHORT_LIST_HEADER_LENGTH = 1;
/** A loop or a batch sends these for many callers, so they belong to the trace of none. */
const BACKGROUND_COMMANDS: ReadonlySet<string> = new Set([
  'aeron.publish',
  'aeron.acquire',
  'aeron.commit',
  'aeron.commitLate',
  'aeron.join',
  'aeron.take',
  'aeron.finish',
]);
const copier = new FrozenCopier('request');
const writer = new PackedWriter();

/** Batches concurrent commands into one message, because a log entry costs more than most handlers do. */
const ENVELOPE: Omit<Envelope, 'pack'> = {
  maxListLength: MAX_LIST_LENGTH,
  unpack(data, onResponse) {
    const message = decode(data);
    for (const fields of isList(message) ? message : [message]) {
      const response = decodeResponse(fields);
      if (response === undefined) {
        // The service is not a typed service. Pass the raw response to the first request (id 0), which then fails.
        onResponse(0, data);
      } else {
        onResponse(response.id, response.outcome);
      }
    }
  },
};

/** The timeout and the abort signal of a call. */
export interface CallOptions {
  /**
   * The timeout for the whole call. By default, a call fails only after 30 s in which neither it nor an earlier call of
   * this client got a response. So a long series of calls does not time out while it makes progress.
   */
  readonly timeoutMs?: Duration | undefined;
  /** Aborts the wait. The call then fails with ABORTED. */
  readonly signal?: AbortSignal | undefined;
}

export const CALL_OPTION_NAMES = ['signal', 'timeoutMs'];

/** The options of a command. */
export interface CommandOptions extends CallOptions {
  /**
   * Calls with the same key run only once, and all get the first result. This holds across all clients of the same
   * caller. The limit `keyTtlMs` sets how long a key is remembered.
   */
  readonly idempotencyKey?: string | undefined;
}

export const COMMAND_OPTION_NAMES = ['idempotencyKey', ...CALL_OPTION_NAMES];

interface TracedCallOptions extends CallOptions {
  /** Default: the active context. */
  readonly trace?: TraceContext | undefined;
  /** For a handler of the service: the version that last defined it, in the caller's code. */
  readonly version?: number;
}

interface QueryOptions extends TracedCallOptions {
  /** For a caller whose real schema is in another thread. Asking it is slow, so that is done only after a refusal. */
  readonly findIgnoredFields?: () => Promise<readonly string[]>;
}

interface InternalCommandOptions extends CommandOptions, TracedCallOptions {
  readonly step?: SinkStep;
  /** Bytes that are sent in place of the empty byte array that ends the input. The producer owns them. */
  readonly trailingBytes?: readonly Uint8Array[];
}

/** The options of an idempotent request. */
export interface SendRequestOptions
  extends CallOptions,
    Pick<RequestLimits, 'survivesIncarnation' | 'isLongPoll' | 'timeoutOptionText'> {}

/** A client's registration: the id that the service assigned, and a secret that prevents others from using that id. */
export interface Registration {
  readonly id: number;
  readonly secret: number;
  /** The cluster's level at the registration. It never falls while the registration is valid. */
  readonly featureLevel: number;
}

export class Calls {
  readonly #transport: CallTransport;
  readonly nowMs: () => number;
  readonly versions: VersionGate;
  #nextId = 0;
  /** No command with a lower id is still waiting for its response. */
  #oldestPendingId = 0;
  /** The id of the last command created with more than `BACKLOG_THRESHOLD` earlier commands pending. */
  #lastBackloggedId = -1;
  #registration: Registration | undefined;
  /** The cluster incarnation that assigned the client's id. */
  #registrationIncarnationId: string | undefined;
  #isRegistering = false;
  /** The calls that wait for a registration, oldest first. */
  readonly #waiters = new Set<(registration: Registration) => void>();

  constructor(transport: CallTransport) {
    this.nowMs = transport.host.nowMs;
    this.#transport = transport;
    this.versions = new VersionGate(transport, (signal) => this.#activeVersion(signal));
    transport.useEnvelope({ ...ENVELOPE, pack: (lists) => this.#pack(lists) });
  }

  async #activeVersion(signal: AbortSignal): Promise<number> {
    const options = { signal, timeoutMs: Number.POSITIVE_INFINITY };
    const result = await this.sendRequest((id) => ({ type: STATUS, id }), 'status', options);
    const status = this.#transport.isStandby
      ? resultOf('status', decodeStandbyOutcome(result).outcome, 'not-applied')
      : result;
    return (status as ServiceStatus).version;
  }

  /**
   * The current registration, or undefined if the next command has to register first. A registration from another
   * incarnation does not count, because a restored cluster may not know the client id and would reject the command. If
   * that command had been sent twice, the client could not tell whether the other copy ran.
   */
  get registration(): Registration | undefined {
    return this.#registrationIncarnationId === this.#transport.incarnationId() ? this.#registration : undefined;
  }

  /** Registers with the service, which assigns a client id that outlives sessions. Waiting calls resume in order. */
  register(getOptions: () => SendRequestOptions): Promise<Registration> {
    return new Promise((resolve, reject) => {
      this.#waiters.add(resolve);
      this.#registerFor(resolve, getOptions).catch((error) => {
        this.#waiters.delete(resolve);
        reject(error);
      });
    });
  }

  async #registerFor(
    waiter: (registration: Registration) => void,
    getOptions: () => SendRequestOptions,
  ): Promise<void> {
    // Only one call registers at a time, because each client id costs memory in the service. The other calls wait by
    // sending status queries in a loop, so that each call's own timeout and signal apply.
    while (this.#isRegistering && this.#waiters.has(waiter)) {
      await this.sendRequest((id) => ({ type: STATUS, id }), 'registration', getOptions());
    }
    if (!this.#waiters.has(waiter)) {
      return;
    }
    this.#isRegistering = true;
    try {
      const registration = this.registration ?? (await this.#hello(getOptions));
      const incarnationId = this.#transport.incarnationId();
      // Store the registration only after all waiting calls have resumed. Otherwise a new call could overtake them.
      while (this.#waiters.size > 0) {
        this.#waiters.forEach((resolve) => void resolve(registration));
        this.#waiters.clear();
        await Promise.resolve();
      }
      this.#registration = registration;
      this.#registrationIncarnationId = incarnationId;
    } finally {
      this.#isRegistering = false;
    }
  }

  async #hello(getOptions: () => SendRequestOptions): Promise<Registration> {
    const { host } = this.#transport;
    const secret = (host.randomInt32() >>> 11) * 2 ** 32 + (host.randomInt32() >>> 0); // 53 bits
    const hello = (id: number): Request => ({ type: HELLO, id, protocolVersion: PROTOCOL_VERSION, secret });
    const id = (await this.sendRequest(hello, 'registration', getOptions())) as number;
    const status = await this.sendRequest((id) => ({ type: STATUS, id }), 'registration', getOptions());
    return { id, secret, featureLevel: (status as ServiceStatus).featureLevel };
  }

  /**
   * Sends a command, and returns its result.
   *
   * @param schema the schema of the input. Undefined for a command about topics, whose input is plain data already.
   * @param pinnedRegistration if given, the command is sent only under this registration, and fails if it has expired.
   */
  async command(
    name: string,
    schema: Schema | undefined,
    input: unknown,
    options: InternalCommandOptions = {},
    pinnedRegistration?: Registration,
  ): Promise<unknown> {
    const { idempotencyKey = null, step, trailingBytes, signal, timeoutMs: duration = DEFAULT_TIMEOUT_MS } = options;
    const timeoutMs = typeof duration === 'string' ? durationOptionMs('timeoutMs', duration) : duration;
    const ignoredFields: string[] = [];
    let plain =
      schema === undefined
        ? input
        : checkedInput(name, () => storedInputOf(schema, input, 'input', idempotencyKey !== null, ignoredFields));
    if (idempotencyKey !== null && !isValidName(idempotencyKey)) {
      throw invalid(`an idempotency key must be a string of ${NAME_RULE}: name=${name}`);
    }
    const trace = options.trace ?? (BACKGROUND_COMMANDS.has(name) ? undefined : activeTrace());
    const extendsTimeoutOnProgress = options.timeoutMs === undefined;
    const deadlineMs = extendsTimeoutOnProgress ? undefined : this.nowMs() + timeoutMs;
    const { version } = options;
    const isGated = version !== undefined && !this.versions.isOpenFor(version);
    if (isGated) {
      plain = cloneInput(plain);
      await this.versions.wait({ name, version, timeoutMs, signal });
    }
    let expiredCount = 0;
    let command: Bytes | undefined;
    for (let attempt = 1; ; attempt++) {
      const known = pinnedRegistration ?? this.registration;
      const isImmediateFirstAttempt = attempt === 1 && known !== undefined && !isGated;
      if (!isImmediateFirstAttempt) {
        // Copy the input, because the application may modify it while this call waits.
        plain = command === undefined ? cloneInput(plain) : inputOf(command);
      }
      const timeoutOptionText = isImmediateFirstAttempt ? undefined : withFields`timeoutMs=${Math.ceil(timeoutMs)}`;
      const registration =
        known ?? (await this.#registerUntil(deadlineMs, { signal, timeoutOptionText: timeoutOptionText }));
      const id = this.#nextId++;
      this.#advanceOldestPendingId(id);
      this.#lastBackloggedId = id - this.#oldestPendingId > BACKLOG_THRESHOLD ? id : this.#lastBackloggedId;
      const hasFields = schema !== undefined && typeof plain === 'object';
      const fields = requestFields({
        type: COMMAND,
        id,
        clientId: registration.id,
        secret: registration.secret,
        oldestPendingId: this.#oldestPendingId,
        idempotencyKey,
        step,
        name,
        trace,
        input: plain,
        ignoredFields: hasFields && registration.featureLevel >= KEPT_FIELDS_LEVEL ? ignoredFields : undefined,
      });
      // On a retry, the input was decoded from the previous attempt, so it already includes the trailing bytes.
      command =
        trailingBytes === undefined || command !== undefined
          ? recyclableCopyOf(encode([fields]))
          : encodeWithTrailingBytes([fields], trailingBytes);
      let sendCount = 0;
      let response: Outcome;
      try {
        response = await this.#transport.request<Outcome>(command, id, {
          signal,
          timeoutMs: isImmediateFirstAttempt ? timeoutMs : (this.#remainingMs(deadlineMs) ?? timeoutMs),
          timeoutOptionText: timeoutOptionText,
          extendsTimeoutOnProgress,
          idempotent: true,
          isQuery: false,
          onSent: () => sendCount++,
          itemLength: Math.max(command.length - SHORT_LIST_HEADER_LENGTH, MIN_ITEM_LENGTH),
        });
      } catch (error) {
        throw transportFailure(name, error, signal, sendCount > 0);
      }
      response = withTraceAdvice(response, trace);
      if (response.code === 'NOT_STARTED') {
        continue; // Retry with a new id. The service stored the rejection, so a duplicate with the old id can't run.
      }
      if (response.code !== null && response.data === NOT_LOGGED && response.code in CALL_ERRORS) {
        // If the command was sent more than once, this rejection may come from an earlier leader, while the new leader
        // runs another copy. The outcome is then unknown.
        return resultOf(name, { ...response, data: undefined }, sendCount > 1 ? 'unknown' : 'not-applied');
      }
      if (response.code !== 'CLIENT_EXPIRED') {
        recycleBytes(command);
        return resultOf(name, response, 'not-applied');
      }
      this.#registration = this.#registration === registration ? undefined : this.#registration;
      // A command that was sent more than once is not retried, because an earlier copy may have been applied before
      // this client's registration expired.
      if (sendCount > 1 || pinnedRegistration !== undefined || ++expiredCount === MAX_REGISTRATION_EXPIRIES) {
        return resultOf(name, response, sendCount > 1 ? 'unknown' : 'not-applied');
      }
    }
  }

  #advanceOldestPendingId(endId: number): void {
    while (this.#oldestPendingId < endId && !this.#transport.hasItem(this.#oldestPendingId)) {
      this.#oldestPendingId++;
    }
  }

  /**
   * Packs commands into one message. If they have waited in a long queue, the first one gets the current
   * `oldestPendingId`, which tells the service which responses arrived in the meantime. Otherwise the service would
   * keep the responses for the whole queue, and evict this client when they fill its memory.
   *
   * @param lists the commands, each encoded as a one-item list. That is already a valid message, so a large command,
   *   which is always sent alone, needs no copy.
   */
  #pack(lists: readonly Uint8Array[]): Uint8Array {
    const first = lists[0] ?? fail('message has no command');
    const isBacklogged = this.#oldestPendingId < this.#lastBackloggedId;
    if (lists.length === 1 && !isBacklogged) {
      return first;
    }
    writer.clear();
    const start = writer.beginList();
    if (isBacklogged) {
      this.#advanceOldestPendingId(this.#nextId);
      for (const part of withOldestPendingId(onlyItemOf(first), encode(this.#oldestPendingId))) {
        writer.add(part);
      }
    }
    for (let next = isBacklogged ? 1 : 0; next < lists.length; next++) {
      writer.add(onlyItemOf(lists[next] ?? fail('message has no command')));
    }
    return writer.message(start, writer.length, lists.length);
  }

  #registerUntil(deadlineMs: number | undefined, options: SendRequestOptions): Promise<Registration> {
    return this.register(() => ({ ...options, timeoutMs: this.#remainingMs(deadlineMs) }));
  }

  #remainingMs(deadlineMs: number | undefined): number | undefined {
    return deadlineMs === undefined ? undefined : Math.max(0, deadlineMs - this.nowMs());
  }

  /** Sends a query. The member refuses to run it without a field that `schema` keeps. */
  async query(name: string, schema: Schema, input: unknown, options: QueryOptions = {}): Promise<unknown> {
    const { version, signal, trace = activeTrace() } = options;
    const { plain, ignored } = checkedInput(name, () => queryInputOf(schema, input));
    const timeoutMs = durationOptionMs('timeoutMs', options.timeoutMs ?? DEFAULT_TIMEOUT_MS);
    const deadlineMs = options.timeoutMs === undefined ? undefined : this.nowMs() + timeoutMs;
    const send = (ignoredFields: readonly string[] | undefined, limits?: CallOptions) =>
      this.sendRequest(
        (id) => ({ type: QUERY, id, name, trace, input: plain, ignoredFields }),
        name,
        limits ?? { signal, timeoutMs: this.#remainingMs(deadlineMs) },
      );
    const isGated = version !== undefined && !this.versions.isOpenFor(version);
    if (isGated) {
      await this.versions.wait({ name, version, timeoutMs, signal });
    }
    try {
      return await send(ignored, isGated ? undefined : options);
    } catch (error) {
      const { code } = error as CallError;
      if (code === 'INVALID_MESSAGE' && ignored !== undefined) {
        return send(undefined); // A member of 0.4.0 does not know the list.
      }
      if (code === 'NOT_READY' && options.findIgnoredFields !== undefined) {
        return send(await options.findIgnoredFields());
      }
      throw error;
    }
  }

  /** Sends an idempotent request. @throws CallError. */
  async sendRequest(
    build: (id: number) => Request,
    callName: string,
    options: SendRequestOptions = {},
  ): Promise<unknown> {
    const {
      signal,
      timeoutMs: duration = DEFAULT_TIMEOUT_MS,
      survivesIncarnation = false,
      isLongPoll = false,
    } = options;
    const timeoutMs = typeof duration === 'string' ? durationOptionMs('timeoutMs', duration) : duration;
    const id = this.#nextId++;
    const request = build(id);
    const bytes = BYTES.from(encode(requestFields(request)));
    const isQuery = request.type === QUERY || request.type === STATUS || this.#transport.isStandby;
    const mayHaveApplied = request.type === ACTIVATE || request.type === SET_LIMIT;
    const limits = {
      signal,
      timeoutMs,
      timeoutOptionText: options.timeoutOptionText,
      extendsTimeoutOnProgress: options.timeoutMs === undefined,
      idempotent: true,
      isQuery,
      onSent: undefined,
      itemLength: 0,
      survivesIncarnation,
      isLongPoll,
    };
    const pending = this.#transport.request<Outcome | Bytes>(bytes, id, limits);
    const response = await this.#transport.host.yielder
      .settleFairly(pending)
      .catch((error) => Promise.reject(transportFailure(callName, error, signal, mayHaveApplied)));
    if (response instanceof Uint8Array) {
      const details = `length=${response.length} firstBytes=${response.toString('hex', 0, 16)}`;
      const text = `the response is not from a typed service: ${details}. Check that the members option points to the right cluster`;
      throw new CallError('INVALID_MESSAGE', text, { outcome: 'unknown' });
    }
    return resultOf(callName, response, 'not-applied');
  }
}

export function invalid(message: string, issues?: unknown): CallError {
  return new CallError('INVALID_INPUT', message, { outcome: 'not-applied', data: issues });
}

/** @throws CallError INVALID_INPUT for an unknown option. Ignoring a misspelled one could run a command twice. */
export function rejectUnknownOptions(call: string, options: unknown, known: readonly string[]): void {
  const problem = optionsProblem('options', options, known);
  if (problem !== undefined) {
    throw invalid(`${call}: ${problem}`);
  }
}

function onlyItemOf(list: Uint8Array): Uint8Array {
  return new Uint8Array(
    list.buffer,
    list.byteOffset + SHORT_LIST_HEADER_LENGTH,
    list.length - SHORT_LIST_HEADER_LENGTH,
  );
}

function inputOf(command: Uint8Array): unknown {
  const request = decodeRequest(decode(onlyItemOf(command)));
  assert(request?.type === COMMAND, 'the client encoded an invalid command');
  return request.input;
}

function cloneInput(plain: unknown): unknown {
  return plain === undefined ? undefined : decode(BYTES.from(encode(plain)));
}

/** A query's input is not stored, so it is sent as given. It gets its own bytes, because it may be sent again. */
function queryInputOf(schema: Schema, input: unknown): { plain: unknown; ignored: string[] | undefined } {
  const output = validate(schema, input, 'input');
  const plain = cloneInput(copier.copy(input, 'input', MAX_VALUE_LENGTH));
  return { plain, ignored: typeof plain === 'object' ? ignoredFieldsOf(schema, plain, output) : undefined };
}

function checkedInput<Input>(name: string, check: () => Input): Input {
  try {
    return check();
  } catch (error) {
    throw invalid(`${name}: ${errorMessageOf(error)}`, (error as Error | undefined)?.cause);
  }
}

export function resultOf(callName: string, response: Outcome, outcome: CallError['outcome']): unknown {
  if (response.code !== null) {
    throw new CallError(response.code, `${callName}: ${failureMessage(response)}`, { outcome, data: response.data });
  }
  return response.result;
}

/** Converts a duration option to ms. A malformed string throws a CallError, like any other mistake in a typed call. */
export function durationOptionMs(name: string, duration: Duration): number {
  const durationMs = typeof duration === 'string' ? parseDurationMs(duration) : duration;
  if (durationMs === undefined) {
    throw invalid(`expected ${DURATION_FORMS}: ${name}=${duration}`);
  }
  return durationMs;
}
