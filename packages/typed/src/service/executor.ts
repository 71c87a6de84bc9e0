// SPDX-License-Identifier: Apache-2.0
/** Runs the handlers of one service version. A handler's table changes, events, messages and timers are atomic. */

import type { Cluster } from '@aeron/cluster';
import { DISK_EXHAUSTED, DISK_OK, deadlineOf, type EntryTime, nowMsOf, updateCrc32 } from '@aeron/cluster/internal';
import { AeronError, AgentTerminationError, type Duration, toMilliseconds } from '@aeron/core';
import { earlierNameOf, isValidName, mixHashString, mixHashWord, withFields } from '@aeron/core/internal';
import {
  appendOptional,
  CALL_ERRORS,
  callNameOf,
  decodeRequest,
  type EffectiveRules,
  EVENTS_TOPIC,
  encode,
  encodeRecord,
  errorMessageOf,
  FrozenCopier,
  formatCheckpoint,
  type Handler,
  type HandlerKind,
  inputSizeProblem,
  MAX_DURATION_MS,
  MAX_KEY_LENGTH,
  MAX_RECORD_LENGTH,
  MAX_VALUE_LENGTH,
  NO_HEADERS,
  type Outcome,
  type Permission,
  type Request,
  type Rules,
  type Schema,
  storedInputOf,
  TRACE_CONTEXT_LEVEL,
  type TraceContext,
  validate,
  withEffectiveLimits,
  withinFeatureLevel,
  withTrace,
} from '@aeron/service-protocol/internal';
import { rejectUnknownOptions } from '@aeron/thin-client/internal';
import { type Execution, Rejection, reject, rejection, WRITE_WORK, workOfBytes } from '../machine/budgets.ts';
import { type Activation, activationOf, mayHaveEarlierNames, withCurrentNames } from '../machine/earlier-entries.ts';
import type { Replies } from '../machine/replies.ts';
import { type ServiceState, timerHeapBytesOf } from '../state/service-state.ts';
import type { TableStore } from '../state/tables.ts';
import { claimServiceTopics, requirePublishCapacity, serviceRecordOf } from '../topics/service/service-topics.ts';
import type { TimeEstimate } from '../topics/service/time-estimate.ts';
import type { PermissionCheck, TopicHost } from '../topics/service/topic-host.ts';
import { isTopicFull, slowestConsumerOf } from '../topics/store/retention.ts';
import { type ClusterValues, runDeterministically } from './deterministic-globals.ts';
import { requireWithinTimeout, validInputOf } from './valid-input.ts';

/** A migration yields the thread after this many work units, which take a few milliseconds. */
const WORK_PER_MIGRATION_STEP = 30_000;
const EFFECTS_PER_STEP = 1000;
const EMIT_OPTION_NAMES = ['key'];
const NO_ACTIONS: Effects['actions'] = [];
/** A timer's handler may exceed `tableMemoryBytes` by this factor, because a timer that fails is never retried. */
const TIMER_MEMORY_LIMIT_FACTOR = 1.25;
const copier = new FrozenCopier('state', updateCrc32);
const inputCopier = new FrozenCopier('handler');
const resultCopier = new FrozenCopier('result', updateCrc32);
/**
 * Passed to a permission function in place of the input, and throws on any access. `allow` rejects functions that
 * declare an input parameter, but can't detect one that has a default value. Without this placeholder, that default
 * value would decide the permission.
 */
const NO_INPUT = new Proxy({}, { get: throwOnInputAccess, has: throwOnInputAccess, ownKeys: throwOnInputAccess });

function throwOnInputAccess(): never {
  throw new TypeError(
    'this permission function runs before schema validation, so it receives no input. To check the input, use allowInput',
  );
}

export const DISK_FULL_TEXT =
  "the cluster's disks are nearly full, so the cluster rejects commands that need space. Delete data, or add space";

interface Effects {
  readonly actions: (() => void)[];
  hasEvents: boolean;
  /** The topics to which the handler has published. */
  topicNames?: Set<string>;
  timerCount: number;
  /** The heap that the new timers take, minus the heap of the cancelled timers, in bytes. */
  timerHeapDeltaBytes: number;
  cancelledIds?: Set<number>;
  hash: number;
}

export interface ExecutorDependencies {
  readonly cluster: Cluster;
  readonly state: ServiceState;
  readonly replies: Replies;
}

export interface RequestDependencies extends ExecutorDependencies {
  readonly time: TimeEstimate;
  /** The executor of the service's current version. */
  executor: Executor;
}

export class Executor implements TopicHost {
  readonly rules: EffectiveRules;
  readonly #declaredRules: Rules;
  readonly #cluster: Cluster;
  readonly #state: ServiceState;
  readonly #replies: Replies;
  readonly #tables: TableStore;
  readonly #context: object;
  readonly #queryContext: object;
  readonly #callerContext: object;
  readonly #deterministicValues: ClusterValues;
  /** It is computed on first use, because an executor is created before its version becomes active. */
  #activation: Activation | undefined;
  #caller = '';
  /** The trace context of the running command or timer, as it was logged. Its events and messages get a copy. */
  #trace: TraceContext | undefined;
  /** The context for new timers. A timer passes on none, or one that repeats itself would extend a trace forever. */
  #timerTrace: TraceContext | undefined;
  #isInLog = false;
  /** Whether the current call has passed the permission check and the validation of its input. */
  #hasReachedHandler = false;
  /** The effects that the running handler has requested. Undefined if there are none, as for most commands. */
  #effects: Effects | undefined;

  /** @param tables the state's tables, or a copy of them if this executor is to run a migration. */
  constructor({ cluster, state, replies }: ExecutorDependencies, rules: Rules, tables = state.tables) {
    this.rules = withEffectiveLimits(rules, state.scalars);
    this.#declaredRules = rules;
    this.#cluster = cluster;
    this.#state = state;
    this.#replies = replies;
    this.#tables = tables;
    const values = { nowMs: () => this.nowMs, random: () => cluster.random() };
    this.#deterministicValues = values;
    const common = { state: tables.view(rules.tables.keys()) };
    const caller = () => this.#caller;
    const fail = (code: string, data: unknown) => this.#fail(code, data);
    this.#callerContext = contextOf(common, { caller });
    this.#queryContext = contextOf({ ...common, fail }, { caller, checkpoint: () => checkpointOf(state) });
    const effects = {
      emit: (name: string, data: unknown, options?: { key?: string }) => this.#emit(name, data, options),
      publish: (topic: string, value: unknown, options?: object) => this.#publish(topic, value, options),
      after: (delayMs: Duration) => this.#after(toMilliseconds('delayMs', delayMs)),
      cancel: (timerId: number) => this.#cancel(timerId),
    };
    this.#context = contextOf({ ...common, ...effects, fail }, { caller, nowMs: values.nowMs });
  }

  get nowMs(): number {
    return nowMsOf(this.#cluster);
  }

  get entryContext(): EntryTime {
    return { nowMs: this.nowMs, logPosition: this.#cluster.logPosition };
  }

  /** Decodes a request from the log. @returns undefined if it is malformed. */
  decodeLogged(message: unknown): Request | undefined {
    const request = withinFeatureLevel(decodeRequest(message), this.#state.scalars.featureLevel);
    return request !== undefined && mayHaveEarlierNames(this.#currentActivation(), this.#state.scalars.featureLevel)
      ? withCurrentNames(request)
      : request;
  }

  /** Runs a command or a timer. */
  apply(
    kind: Exclude<HandlerKind, 'queries'>,
    name: string,
    input: unknown,
    caller = '',
    trace?: TraceContext,
  ): Execution {
    const handler = this.rules[kind].get(name);
    if (handler === undefined) {
      return this.#unknownHandler(kind, name);
    }
    const tables = this.#tables;
    const isCommand = kind === 'commands';
    this.#trace = this.#state.scalars.featureLevel >= TRACE_CONTEXT_LEVEL ? trace : undefined;
    this.#timerTrace = isCommand ? this.#trace : undefined;
    this.#effects = undefined;
    const { heapBytes } = tables;
    tables.begin();
    let execution: Execution;
    try {
      const run = () => this.#call(handler, this.#context, input, isCommand ? name : undefined);
      execution = successfulExecution(this.#runAsCaller(caller, run));
      if (isCommand) {
        this.#requireEventCapacity();
      }
      const heapGrowthBytes =
        tables.heapBytes - heapBytes + ((this.#effects as Effects | undefined)?.timerHeapDeltaBytes ?? 0);
      if (this.#state.scalars.diskLevel !== DISK_OK) {
        this.#requireNoDiskGrowth(heapGrowthBytes);
      }
      const topicNames = (this.#effects as Effects | undefined)?.topicNames;
      if (topicNames !== undefined) {
        requirePublishCapacity(this.#state.topics, topicNames, caller, this.rules);
      }
      if (heapGrowthBytes > 0) {
        this.#requireRowCapacity(isCommand ? 1 : TIMER_MEMORY_LIMIT_FACTOR);
      }
    } catch (thrown) {
      tables.rollBack();
      return { ...this.#failedExecution(thrown), hasRun: this.#hasReachedHandler };
    } finally {
      this.#trace = undefined;
      this.#timerTrace = undefined;
    }
    this.#addToResultHash(resultCopier.hash);
    tables.commit();
    for (const action of (this.#effects as Effects | undefined)?.actions ?? NO_ACTIONS) {
      action();
    }
    return execution;
  }

  /** Runs the migration and builds the new indexes, in steps. On success, the migrated tables replace the state's. */
  *migrate(): Generator<void, Execution> {
    const { rules } = this;
    const state = this.#state;
    const tables = this.#tables;
    const context = { ...this.#context, previous: state.tables.view(rules.tables.keys()) };
    try {
      tables.declare(rules.tables);
      const steps = this.#runMigrationStep(() => rules.migrate?.(context as never));
      if (isPromise(steps)) {
        successfulExecution(steps); // throws, with a message that a migration must not be async
      }
      while (isGenerator(steps) && this.#runMigrationStep(() => this.#advanceMigration(steps))) {
        yield;
      }
      yield* tables.buildIndexes(rules.tables);
    } catch (thrown) {
      return this.#failedExecution(thrown);
    }
    this.#addToResultHash(0);
    state.tables = tables;
    claimServiceTopics(state.topics, this); // must precede the effects, which may publish to these topics
    for (const [index, action] of this.#effects?.actions.entries() ?? []) {
      action();
      if ((index + 1) % EFFECTS_PER_STEP === 0) {
        yield this.#replies.flush();
      }
    }
    return successfulExecution(undefined);
  }

  /** Runs a query. Only one member runs it, so the handler need not be deterministic. */
  query(name: string, input: unknown, caller: string): Execution {
    const handler = this.rules.queries.get(name);
    if (handler === undefined) {
      return this.#unknownHandler('queries', name);
    }
    try {
      return this.#runAsCaller(
        caller,
        () => successfulExecution(this.#call(handler, this.#queryContext, input, name)),
        false,
      );
    } catch (thrown) {
      return { ...executionFromThrown(thrown), hasRun: this.#hasReachedHandler };
    }
  }

  /**
   * Checks a command's permissions and schema on the leader, before the command enters the log.
   * @param newest this member's newest rules, whose version may become active before the command is applied.
   */
  check(name: string, input: unknown, caller: string, newest: Rules): Outcome {
    const handler = this.rules.commands.get(name);
    if (handler === undefined) {
      return this.#unknownHandler('commands', name).outcome;
    }
    return this.#runCheck(caller, () => {
      this.#authorizeAndValidate(handler, input, name);
      for (let later: Rules | undefined = newest; later && later.version > this.rules.version; later = later.previous) {
        const { schema = handler.schema } = later.commands.get(name) ?? {};
        if (schema !== handler.schema) {
          requireWithinTimeout(this.#cluster.aeron.platform.host, schema, input, later.limits.maxInputValues);
        }
      }
    });
  }

  /** Dry-runs a command on the leader. @returns whether it frees memory, and emits or publishes nothing. */
  wouldShrink(name: string, input: unknown, caller: string): boolean {
    const handler = this.rules.commands.get(name);
    const tables = this.#tables;
    const { heapBytes } = tables;
    this.#effects = undefined;
    tables.begin();
    try {
      const { code } = this.#runCheck(
        caller,
        () => handler && successfulExecution(this.#call(handler, this.#context, input, name)),
      );
      const { timerHeapDeltaBytes = 0 } = (this.#effects as Effects | undefined) ?? {};
      return code === null && !this.#hasEventsOrMessages() && tables.heapBytes + timerHeapDeltaBytes < heapBytes;
    } finally {
      tables.rollBack();
    }
  }

  /** Checks a caller against `*`, the default permission for all calls. Runs only on the leader. */
  checkCaller(caller: string): Outcome {
    const name = '*';
    return this.#runCheck(caller, () => this.#requirePermission(name, this.rules.permissions.get(name), undefined));
  }

  #runCheck(caller: string, check: () => unknown): Outcome {
    try {
      this.#runAsCaller(caller, check, false);
      return { code: null, result: undefined };
    } catch (thrown) {
      return executionFromThrown(thrown).outcome;
    }
  }

  runBuiltIn(isInLog: boolean, run: () => Execution): Execution {
    try {
      return run();
    } catch (thrown) {
      return isInLog ? this.#failedExecution(thrown) : executionFromThrown(thrown);
    }
  }

  allows(caller: string, check: PermissionCheck, isInLog: boolean): boolean {
    const { name, value, fallback } = check;
    const { permissions } = this.rules;
    const explicit = permissions.get(name);
    // The default permission `*` can restrict an action but never grant one. It skips `admin`, to avoid a lockout.
    const permission = explicit ?? (fallback && name !== 'admin' ? permissions.get('*') : undefined);
    if (permission === undefined) {
      return fallback;
    }
    return this.#runAsCaller(
      caller,
      () => this.#evaluate(permission, explicit ? inputCopier.copy(value, name, MAX_VALUE_LENGTH) : NO_INPUT),
      isInLog,
    );
  }

  forbidsAnyInput(caller: string, name: string): boolean {
    const { commands, queries } = this.rules;
    return (
      (commands.has(name) || queries.has(name)) && this.#runAsCaller(caller, () => this.#forbidsAnyInput(name), false)
    );
  }

  #evaluate(permission: Permission, value: unknown): boolean {
    return permission(this.#callerContext as never, value as never) === true;
  }

  /** @throws Rejection FORBIDDEN. */
  #requirePermission(name: string, permission: Permission | undefined, value: unknown): void {
    if (permission !== undefined && !this.#evaluate(permission, value)) {
      this.#throwForbidden(name);
    }
  }

  #throwForbidden(name: string): never {
    return reject('FORBIDDEN', `the caller does not have permission: name=${name} caller=${this.#caller}`);
  }

  #runAsCaller<Result>(caller: string, run: () => Result, isInLog = true): Result {
    const { work } = this.#state;
    this.#caller = caller;
    this.#isInLog = isInLog;
    work.begin(this.rules.limits.maxWork);
    try {
      const result = isInLog ? runDeterministically(this.#deterministicValues, run) : run();
      work.spend(0);
      return result;
    } finally {
      work.end();
    }
  }

  #call(handler: Handler, context: object, input: unknown, permissionName: string | undefined): unknown {
    const { run } = handler;
    this.#hasReachedHandler = false;
    const validInput =
      permissionName === undefined
        ? validInputOf(handler, input)
        : this.#authorizeAndValidate(handler, input, permissionName);
    this.#hasReachedHandler = true;
    return run(context as never, validInput as never);
  }

  /** Runs the cheapest check first: input size, permission, schema, then any permission that needs the input. */
  #authorizeAndValidate(handler: Handler, input: unknown, name: string): unknown {
    const { inputPermissions, limits } = this.rules;
    const problem = inputSizeProblem(input, limits.maxInputValues);
    if (problem !== undefined) {
      reject('INVALID_INPUT', problem);
    }
    if (this.#forbidsAnyInput(name)) {
      this.#throwForbidden(name);
    }
    const host = this.#isInLog ? undefined : this.#cluster.aeron.platform.host;
    const validInput = validInputOf(handler, input, limits.maxInputValues, host);
    this.#requirePermission(name, inputPermissions.get(name), validInput);
    return validInput;
  }

  #forbidsAnyInput(name: string): boolean {
    const { permissions, inputPermissions } = this.rules;
    const permission = permissions.get(name) ?? (inputPermissions.has(name) ? undefined : permissions.get('*'));
    return permission !== undefined && !this.#evaluate(permission, NO_INPUT);
  }

  /** Runs one step of a migration. No rollback is needed, because a failed migration has changed only a copy. */
  #runMigrationStep<Result>(run: () => Result): Result {
    const tables = this.#tables;
    const { hash } = tables;
    tables.begin();
    tables.hash = hash;
    const result = this.#runAsCaller('', run);
    tables.commit();
    if (tables.heapBytes + (this.#effects?.timerHeapDeltaBytes ?? 0) > this.#state.tables.heapBytes) {
      this.#requireRowCapacity(1);
    }
    return result;
  }

  /** Advances the migration's generator by one step's work budget. @returns false once the migration is complete. */
  #advanceMigration(steps: Iterator<unknown>): boolean {
    const { work } = this.#state;
    for (
      const end = work.total + Math.min(WORK_PER_MIGRATION_STEP, this.rules.limits.maxWork / 2);
      work.total < end;
      work.spend(1)
    ) {
      if (steps.next().done) {
        return false;
      }
    }
    return true;
  }

  #hasEventsOrMessages(): boolean {
    return this.#effects?.hasEvents === true || this.#effects?.topicNames !== undefined;
  }

  /**
   * Rejects a handler's changes while disk space is low. Events and messages are always rejected. Growth of rows and
   * timers is rejected only at the more severe level `DISK_EXHAUSTED`, because it needs little disk space: rows have
   * their own limit, and a timer that reschedules itself adds only to the log.
   */
  #requireNoDiskGrowth(heapGrowthBytes: number): void {
    if (this.#hasEventsOrMessages() || (heapGrowthBytes > 0 && this.#state.scalars.diskLevel === DISK_EXHAUSTED)) {
      throw new Rejection(rejection('DISK_FULL', DISK_FULL_TEXT));
    }
  }

  #requireEventCapacity(): void {
    const { topics } = this.#state;
    const { limits } = this.rules;
    const events = this.#effects?.hasEvents ? topics.get(EVENTS_TOPIC) : undefined;
    if (events !== undefined && isTopicFull(events)) {
      const details = `consumer=${slowestConsumerOf(events)?.name} eventDiskBytes=${limits.eventDiskBytes}`;
      const advice = 'Run that consumer, remove it with dropConsumer, or raise the limit';
      reject('LIMIT_REACHED', `event storage is full, because a consumer has unread events: ${details}. ${advice}`);
    }
  }

  #requireRowCapacity(limitFactor: number): void {
    const limit = this.rules.limits.tableMemoryBytes;
    const neededBytes =
      this.#tables.heapBytes + this.#state.timers.heapBytes + (this.#effects?.timerHeapDeltaBytes ?? 0);
    if (neededBytes > limitFactor * limit) {
      const advice =
        'Delete rows, or have an operator raise the limit with aeron-typed CLUSTER_DIR set-limit tableMemoryBytes SIZE';
      throw new Rejection(
        rejection(
          'LIMIT_REACHED',
          `the tables are full: neededBytes=${neededBytes} tableMemoryBytes=${limit}. ${advice}`,
        ),
      );
    }
  }

  #addToResultHash(resultHash: number): void {
    const { scalars } = this.#state;
    scalars.resultHash = mixHashWord(mixHashWord(scalars.resultHash, resultHash), this.#tables.hash);
    if (this.#effects !== undefined) {
      scalars.resultHash = mixHashWord(scalars.resultHash, this.#effects.hash);
    }
  }

  #failedExecution(thrown: unknown): Execution {
    const { scalars } = this.#state;
    scalars.resultHash = mixHashWord(scalars.resultHash, thrown instanceof Rejection ? this.#hashOf(thrown) : -2);
    return executionFromThrown(thrown);
  }

  /** A version keeps hashing our error codes as the release did that activated it. */
  #hashOf({ result, dataHash }: Rejection): number {
    const code = result.outcome.code as string;
    const earlierCode = Object.hasOwn(CALL_ERRORS, code) ? earlierNameOf(code) : code;
    const activation = this.#currentActivation();
    const state = this.#state;
    state.hasAmbiguousResults ||=
      earlierCode !== code && activation === 'either' && mayHaveEarlierNames(activation, state.scalars.featureLevel);
    return mixHashString(dataHash, activation === 'earlier' ? earlierCode : code);
  }

  #currentActivation(): Activation {
    const { version, schemaHash } = this.#state.scalars;
    if (version !== this.rules.version) {
      return 'current';
    }
    this.#activation ??= activationOf(this.#declaredRules, schemaHash);
    return this.#activation;
  }

  #beginEffect(operation: string): Effects {
    this.#tables.requireTransaction(operation);
    this.#state.work.spend(WRITE_WORK);
    this.#effects ??= { actions: [], hasEvents: false, timerCount: 0, timerHeapDeltaBytes: 0, hash: 0 };
    return this.#effects;
  }

  #emit(name: string, data: unknown, options: { key?: string } | undefined): void {
    const effects = this.#beginEffect('emit');
    rejectUnknownOptions('emit', options, EMIT_OPTION_NAMES);
    const key = options?.key;
    const { topics, work } = this.#state;
    const value = encode(eventOf(name, validateData(this.rules.events, 'event', name, data)));
    if (key !== undefined && !(isValidName(key) && Buffer.byteLength(key) <= MAX_KEY_LENGTH)) {
      throw new AeronError(
        'INVALID_ARGUMENT',
        withFields`an event key must be 1 to ${MAX_KEY_LENGTH} bytes: name=${name}`,
      );
    }
    const record = encodeRecord(
      withTrace({ key, id: undefined, headers: NO_HEADERS, value, isPacked: true }, this.#trace),
    );
    if (record.length > MAX_RECORD_LENGTH) {
      const details = withFields`name=${name} length=${record.length} maxLength=${MAX_RECORD_LENGTH}`;
      throw new AeronError('INVALID_ARGUMENT', withFields`the event is too large: ${details}`);
    }
    work.spend(workOfBytes(record.length));
    effects.actions.push(() => topics.append(topics.get(EVENTS_TOPIC), record, 1, this.entryContext));
    effects.hasEvents = true;
    effects.hash = mixHashWord(mixHashString(effects.hash, name), copier.hash);
  }

  /**
   * Publishes a message for the running handler, charged to the handler's caller. The message is added to the result
   * hash when it is appended to the topic.
   */
  #publish(topic: string, value: unknown, options: object | undefined): void {
    const effects = this.#beginEffect('publish');
    const { topics, work } = this.#state;
    const record = serviceRecordOf(this.rules, topic, value, options, this.#trace);
    const publisher = this.#caller;
    work.spend(workOfBytes(record.length));
    effects.actions.push(() => topics.append(topics.get(topic), record, 1, this.entryContext, publisher));
    effects.topicNames = (effects.topicNames ?? new Set<string>()).add(topic);
  }

  #fail(code: string, data: unknown): never {
    const frozen = validateData(this.rules.errors, 'error', code, data);
    // The outcome is stored, so its message stays empty. `failureMessage` generates one for display.
    const outcome = { code, message: '', data: frozen };
    throw new Rejection({ outcome, length: copier.length + 6 * code.length + 40 }, copier.hash);
  }

  #after(delayMs: number): object {
    if (!(typeof delayMs === 'number' && delayMs >= 0 && delayMs <= MAX_DURATION_MS)) {
      throw new AeronError('INVALID_ARGUMENT', withFields`a delay must be from 0 to 100 years: delayMs=${delayMs}`);
    }
    const cluster = this.#cluster;
    const { scalars, timers } = this.#state;
    const schedule = (name: string, schema: Schema, input: unknown): number => {
      const effects = this.#beginEffect('scheduling a timer');
      const what = `input of the timer ${name}`;
      const callName = callNameOf(name, this.#timerTrace);
      const timer = appendOptional([callName], copier.copy(storedInputOf(schema, input, what), what, MAX_VALUE_LENGTH));
      this.#state.work.spend(workOfBytes(copier.length));
      effects.hash = mixHashWord(mixHashString(effects.hash, `${name} ${delayMs}`), copier.hash);
      const heapBytes = timerHeapBytesOf(callName, copier.heapBytes);
      effects.timerHeapDeltaBytes += heapBytes;
      const timerId = scalars.lastTimerId + ++effects.timerCount;
      const deadline = deadlineOf(cluster, this.nowMs + Math.ceil(delayMs));
      effects.actions.push(() => {
        scalars.lastTimerId = timerId;
        timers.set(timerId, timer, heapBytes);
        this.#replies.request(() => cluster.scheduleTimer(timerId, deadline));
      });
      return timerId;
    };
    return Object.fromEntries(
      Array.from(this.rules.timers, ([name, { schema }]) => [name, (input: unknown) => schedule(name, schema, input)]),
    );
  }

  #cancel(timerId: number): void {
    const effects = this.#beginEffect('cancel');
    if (!Number.isSafeInteger(timerId)) {
      throw new AeronError('INVALID_ARGUMENT', withFields`expected a timer id: timerId=${timerId}`);
    }
    effects.cancelledIds ??= new Set();
    if (!effects.cancelledIds.has(timerId)) {
      effects.cancelledIds.add(timerId);
      effects.timerHeapDeltaBytes -= this.#state.timers.find(timerId)?.heapBytes ?? 0;
    }
    const cancel = (): void => this.#cluster.cancelTimer(timerId);
    const { postponedTimers, timers } = this.#state;
    effects.actions.push(
      () => timers.delete(timerId) && !postponedTimers.delete(timerId) && this.#replies.request(cancel),
    );
    effects.hash = mixHashWord(effects.hash, timerId);
  }

  #unknownHandler(kind: HandlerKind, name: string): Execution {
    return rejection(
      'UNKNOWN_CALL',
      `name not found in the service's ${kind}: name=${name} version=${this.rules.version}`,
    );
  }
}

/** Returns the checkpoint at the end of the service's events. It is empty until the first version is active. */
export function checkpointOf({ topics }: ServiceState): string {
  const log = topics.all.get(EVENTS_TOPIC)?.log;
  return log === undefined ? '' : formatCheckpoint(log.end);
}

/** Builds the value of an event. It omits `data` if that is undefined, because MessagePack can't encode undefined. */
function eventOf(name: string, data: unknown): object {
  return data === undefined ? { name } : { name, data };
}

/** Builds the context object that all handler calls share. Values that differ between calls are exposed as getters. */
function contextOf(fields: object, getters: Record<string, () => unknown>): object {
  const descriptors = Object.entries(getters).map(([name, get]) => [name, { get, enumerable: true }]);
  return Object.freeze(Object.defineProperties({ ...fields }, Object.fromEntries(descriptors)));
}

function isGenerator(value: unknown): value is Iterator<unknown> {
  return (value as Generator | undefined)?.[Symbol.toStringTag as never] === 'Generator';
}

function isPromise(value: unknown): value is Promise<unknown> {
  return typeof (value as Promise<unknown> | undefined)?.then === 'function';
}

/** Wraps a handler's result, and leaves its hash in `resultCopier`. Encode the result before the next handler runs. */
function successfulExecution(result: unknown): Execution {
  if (isPromise(result)) {
    // Avoid an unhandled rejection. The copy below throws an error that explains why promises are not allowed.
    result.then(undefined, () => undefined);
  }
  const resultCopy = resultCopier.copy(result, 'result', MAX_VALUE_LENGTH);
  return { outcome: { code: null, result: resultCopy }, length: resultCopier.length, hasRun: true };
}

function executionFromThrown(thrown: unknown): Execution {
  if (thrown instanceof AgentTerminationError) {
    throw thrown;
  }
  return thrown instanceof Rejection
    ? thrown.result
    : { ...rejection('HANDLER_FAILED', errorMessageOf(thrown)), handlerFailure: { thrown } };
}

/** Validates and copies the data of an event or an error. It leaves the length and the hash of the data in `copier`. */
function validateData(schemas: ReadonlyMap<string, Schema>, kind: string, name: string, data: unknown): unknown {
  const schema = schemas.get(name);
  if (schema === undefined) {
    throw new AeronError('INVALID_ARGUMENT', withFields`the service declares no such ${kind}: name=${name}`);
  }
  return copier.copy(validate(schema, data, kind), kind, MAX_VALUE_LENGTH);
}
