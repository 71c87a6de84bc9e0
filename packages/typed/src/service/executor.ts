// SPDX-License-Identifier: Apache-2.0
/** Runs the handlers of one service version. A handler's table changes, events, messages and timers are atomic. */

import type { Cluster } from '@aeron/cluster';
import { type EntryTime, nowMsOf, updateCrc32 } from '@aeron/cluster/internal';
import { AgentTerminationError, type Duration, toMilliseconds } from '@aeron/core';
import {
  decodeRequest,
  type EffectiveRules,
  EVENTS_TOPIC,
  errorMessageOf,
  FrozenCopier,
  formatCheckpoint,
  type Handler,
  type HandlerKind,
  MAX_VALUE_LENGTH,
  type Outcome,
  type Request,
  type Rules,
  TRACE_CONTEXT_LEVEL,
  type TraceContext,
  withEffectiveLimits,
  withinFeatureLevel,
} from '@aeron/service-protocol/internal';
import { type Execution, Rejection, rejection } from '../machine/budgets.ts';
import { mayHaveEarlierNames, withCurrentNames } from '../machine/earlier-entries.ts';
import type { Replies } from '../machine/replies.ts';
import type { ServiceState } from '../state/service-state.ts';
import type { TableStore } from '../state/tables.ts';
import { claimServiceTopics } from '../topics/service/service-topics.ts';
import type { TimeEstimate } from '../topics/service/time-estimate.ts';
import type { PermissionCheck, TopicHost } from '../topics/service/topic-host.ts';
import { CallerScope } from './caller-scope.ts';
import { Effects, type ExecutorDependencies, entryTimeOf, failWith } from './effects.ts';
import { ResultHash } from './result-hash.ts';
import { requireWithinTimeout, validInputOf } from './valid-input.ts';

/** A migration yields the thread after this many work units, which take a few milliseconds. */
const WORK_PER_MIGRATION_STEP = 30_000;
const EFFECTS_PER_STEP = 1000;
const resultCopier = new FrozenCopier('result', updateCrc32);

export interface RequestDependencies extends ExecutorDependencies {
  readonly time: TimeEstimate;
  /** The executor of the service's current version. */
  executor: Executor;
}

export class Executor implements TopicHost {
  readonly rules: EffectiveRules;
  readonly #cluster: Cluster;
  readonly #state: ServiceState;
  readonly #replies: Replies;
  readonly #tables: TableStore;
  readonly #context: object;
  readonly #queryContext: object;
  readonly #scope: CallerScope;
  readonly #effects: Effects;
  readonly #resultHash: ResultHash;
  /** Whether the current call has passed the permission check and the validation of its input. */
  #hasReachedHandler = false;

  /** @param tables the state's tables, or a copy of them if this executor is to run a migration. */
  constructor(dependencies: ExecutorDependencies, rules: Rules, tables = dependencies.state.tables) {
    const { cluster, state, replies } = dependencies;
    this.rules = withEffectiveLimits(rules, state.scalars);
    this.#cluster = cluster;
    this.#state = state;
    this.#replies = replies;
    this.#tables = tables;
    const view = tables.view(rules.tables.keys());
    const effects = new Effects(dependencies, this.rules, tables);
    this.#effects = effects;
    this.#scope = new CallerScope(cluster, state, this.rules, view);
    this.#resultHash = new ResultHash(state, rules);
    const fail = (code: string, data: unknown) => failWith(this.rules, code, data);
    this.#queryContext = this.#scope.contextOf({ state: view, fail }, { checkpoint: () => checkpointOf(state) });
    const operations = {
      emit: (name: string, data: unknown, options?: { key?: string }) => effects.emit(name, data, options),
      publish: (topic: string, value: unknown, options?: object) => effects.publish(topic, value, options),
      after: (delayMs: Duration) => effects.after(toMilliseconds('delayMs', delayMs)),
      cancel: (timerId: number) => effects.cancel(timerId),
    };
    this.#context = this.#scope.contextOf({ state: view, ...operations, fail }, { nowMs: () => this.nowMs });
  }

  get nowMs(): number {
    return nowMsOf(this.#cluster);
  }

  get entryContext(): EntryTime {
    return entryTimeOf(this.#cluster);
  }

  /** Decodes a request from the log. @returns undefined if it is malformed. */
  decodeLogged(message: unknown): Request | undefined {
    const request = withinFeatureLevel(decodeRequest(message), this.#state.scalars.featureLevel);
    return request !== undefined && mayHaveEarlierNames(this.#resultHash.activation, this.#state.scalars.featureLevel)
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
    ignoredFields?: readonly string[],
  ): Execution {
    const handler = this.rules[kind].get(name);
    if (handler === undefined) {
      return this.#unknownHandler(kind, name);
    }
    const tables = this.#tables;
    const isCommand = kind === 'commands';
    const loggedTrace = this.#state.scalars.featureLevel >= TRACE_CONTEXT_LEVEL ? trace : undefined;
    this.#effects.begin(caller, loggedTrace, isCommand ? loggedTrace : undefined);
    const { heapBytes } = tables;
    tables.begin();
    let execution: Execution;
    try {
      const run = () => this.#call(handler, this.#context, input, isCommand ? name : undefined, ignoredFields);
      execution = successfulExecution(this.#scope.runAsCaller(caller, run));
      this.#effects.requireCapacity(isCommand, tables.heapBytes - heapBytes);
    } catch (thrown) {
      tables.rollBack();
      return { ...this.#failedExecution(thrown), hasRun: this.#hasReachedHandler };
    }
    this.#resultHash.addSuccess(resultCopier.hash, tables.hash, this.#effects.hash);
    tables.commit();
    for (const action of this.#effects.actions) {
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
    this.#resultHash.addSuccess(0, tables.hash, this.#effects.hash);
    state.tables = tables;
    claimServiceTopics(state.topics, this); // must precede the effects, which may publish to these topics
    for (const [index, action] of this.#effects.actions.entries()) {
      action();
      if ((index + 1) % EFFECTS_PER_STEP === 0) {
        yield this.#replies.flush();
      }
    }
    return successfulExecution(undefined);
  }

  /** Runs a query. Only one member runs it, so the handler need not be deterministic. */
  query(name: string, input: unknown, caller: string, ignoredFields?: readonly string[]): Execution {
    const handler = this.rules.queries.get(name);
    if (handler === undefined) {
      return this.#unknownHandler('queries', name);
    }
    try {
      return this.#scope.runAsCaller(
        caller,
        () => successfulExecution(this.#call(handler, this.#queryContext, input, name, ignoredFields)),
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
      this.#scope.authorizeAndValidate(handler, input, name);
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
    this.#effects.begin(caller);
    tables.begin();
    try {
      const { code } = this.#runCheck(
        caller,
        () => handler && successfulExecution(this.#call(handler, this.#context, input, name)),
      );
      const { hasEventsOrMessages, timerHeapDeltaBytes } = this.#effects;
      return code === null && !hasEventsOrMessages && tables.heapBytes + timerHeapDeltaBytes < heapBytes;
    } finally {
      tables.rollBack();
    }
  }

  /** Checks a caller against `*`, the default permission for all calls. Runs only on the leader. */
  checkCaller(caller: string): Outcome {
    return this.#runCheck(caller, () => this.#scope.requireDefaultPermission());
  }

  #runCheck(caller: string, check: () => unknown): Outcome {
    try {
      this.#scope.runAsCaller(caller, check, false);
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
    return this.#scope.allows(caller, check, isInLog);
  }

  forbidsAnyInput(caller: string, name: string): boolean {
    return this.#scope.forbidsAnyInput(caller, name);
  }

  #call(
    handler: Handler,
    context: object,
    input: unknown,
    permissionName?: string,
    ignored?: readonly string[],
  ): unknown {
    const { run } = handler;
    this.#hasReachedHandler = false;
    const validInput =
      permissionName === undefined
        ? validInputOf(handler, input)
        : this.#scope.authorizeAndValidate(handler, input, permissionName, ignored);
    this.#hasReachedHandler = true;
    return run(context as never, validInput as never);
  }

  /** Runs one step of a migration. No rollback is needed, because a failed migration has changed only a copy. */
  #runMigrationStep<Result>(run: () => Result): Result {
    const tables = this.#tables;
    const { hash } = tables;
    tables.begin();
    tables.hash = hash;
    const result = this.#scope.runAsCaller('', run);
    tables.commit();
    if (tables.heapBytes + this.#effects.timerHeapDeltaBytes > this.#state.tables.heapBytes) {
      this.#effects.requireRowCapacity(1);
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

  #failedExecution(thrown: unknown): Execution {
    this.#resultHash.addFailure(thrown);
    return executionFromThrown(thrown);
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
