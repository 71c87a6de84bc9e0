// SPDX-License-Identifier: Apache-2.0
/** Runs the handlers of one version. Changes, events and timers take effect together, or not at all. */
import { AeronError } from '@aeron/core';
import type { Cluster } from '../../service/cluster.ts';
import type { Handler, HandlerKind, Rules } from '../definition/rules.ts';
import { type Schema, validate } from '../definition/schema.ts';
import type { StoredOutcome } from '../state/callers.ts';
import type { StoredEvent } from '../state/event-log.ts';
import type { ServiceState, StoredTimer } from '../state/service-state.ts';
import { type CallErrorCode, failure, messageOf } from '../wire/call-error.ts';
import { endingWith, MAX_VALUE_LENGTH, type Outcome } from '../wire/envelope.ts';
import { FrozenCopier, mix, mixText } from '../wire/frozen-copier.ts';
import { type ClusterValues, QUERY_VALUES, runDeterministically } from './determinism.ts';

const UNITS_PER_MS = { MILLIS: 1, MICROS: 1000, NANOS: 1_000_000 } as const;
/** 100 years. A deadline must fit 64 bits of nanoseconds. */
const MAX_DELAY_MS = 100 * 365 * 86_400_000;
/** Upper bound for the fields of an event besides its name and data. */
const EVENT_HEADER_LENGTH = 36;
const copier = new FrozenCopier();

export interface Execution extends StoredOutcome {
  /** Set if the handler has thrown something other than a declared error. */
  readonly defect?: { readonly thrown: unknown };
}

/** The value that `fail` throws. It has no stack, because a refusal is an ordinary result. */
class Rejection {
  readonly execution: Execution;
  readonly hash: number;

  constructor(execution: Execution, hash: number) {
    this.execution = execution;
    this.hash = hash;
  }
}

/** The effects that a handler has requested. */
interface Effects {
  readonly events: StoredEvent[];
  readonly timers: { readonly timer: StoredTimer; readonly deadlineMs: number }[];
  readonly cancelledIds: number[];
  hash: number;
}

export function refusal(code: CallErrorCode, message: string): Execution {
  const outcome = failure(code, message);
  return { outcome, length: 3 * (outcome[1] as string).length };
}

export class Executor {
  readonly rules: Rules;
  readonly #cluster: Cluster;
  readonly #state: ServiceState;
  readonly #context: object;
  readonly #queryContext: object;
  readonly #values: ClusterValues;
  /** Most commands have none. */
  #effects: Effects | undefined;

  constructor(cluster: Cluster, state: ServiceState, rules: Rules) {
    this.rules = rules;
    this.#cluster = cluster;
    this.#state = state;
    const values = { nowMs: () => this.nowMs, random: () => cluster.random() };
    this.#values = values;
    const common = {
      state: state.tables.view(rules.tableNames),
      fail: (code: string, data: unknown) => this.#fail(code, data),
    };
    this.#queryContext = Object.freeze(common);
    this.#context = Object.freeze({
      ...common,
      previous: common.state,
      emit: (name: string, data: unknown) => this.#emit(name, data),
      after: (delayMs: number) => this.#after(delayMs),
      cancel: (timerId: number) => this.#cancel(timerId),
      get nowMs() {
        return values.nowMs();
      },
    });
  }

  get nowMs(): number {
    return Math.floor(this.#cluster.time / UNITS_PER_MS[this.#cluster.timeUnit ?? 'MILLIS']);
  }

  /** Runs a command or a timer. */
  apply(kind: Exclude<HandlerKind, 'queries'>, name: string, input: unknown): Execution {
    const handler = this.rules[kind].get(name);
    return handler === undefined
      ? this.#unknown(kind, name)
      : this.#transact(() => this.#call(handler, this.#context, input));
  }

  migrate(): Execution {
    return this.#transact(() => this.rules.migrate?.(this.#context as never), true);
  }

  query(name: string, input: unknown): Execution {
    const handler = this.rules.queries.get(name);
    if (handler === undefined) {
      return this.#unknown('queries', name);
    }
    try {
      return success(runDeterministically(QUERY_VALUES, () => this.#call(handler, this.#queryContext, input)));
    } catch (thrown) {
      return failed(thrown);
    }
  }

  #call({ schema, run }: Handler, context: object, input: unknown): unknown {
    let valid: unknown;
    try {
      // The copy also detaches bytes from the log.
      valid = validate(schema, copier.copy(input, 'input', MAX_VALUE_LENGTH), 'input');
    } catch (error) {
      throw new Rejection(refusal('INVALID_INPUT', messageOf(error)), -1);
    }
    return run(context as never, valid as never);
  }

  #transact(run: () => unknown, ignoresResult = false): Execution {
    const { tables, scalars } = this.#state;
    this.#effects = undefined;
    tables.begin();
    let execution: Execution;
    try {
      const result = runDeterministically(this.#values, run);
      execution = success(ignoresResult && !isPromise(result) ? undefined : result);
    } catch (thrown) {
      tables.rollBack();
      // Not the text of an error: that can change with the version of Node or of the schema library.
      scalars.resultHash = mix(scalars.resultHash, thrown instanceof Rejection ? thrown.hash : -2);
      return failed(thrown);
    }
    const effects = this.#effects as Effects | undefined;
    scalars.resultHash = mix(mix(mix(scalars.resultHash, copier.hash), tables.hash), effects?.hash ?? 0);
    tables.commit();
    if (effects !== undefined) {
      this.#publish(effects);
    }
    return execution;
  }

  #publish({ events, timers, cancelledIds }: Effects): void {
    const cluster = this.#cluster;
    const state = this.#state;
    for (const event of events) {
      state.events.append(event, this.rules.limits.eventMemoryLength);
    }
    for (const { timer, deadlineMs } of timers) {
      const timerId = ++state.scalars.lastTimerId;
      state.timers.set(timerId, timer);
      cluster.scheduleTimer(timerId, BigInt(deadlineMs) * BigInt(UNITS_PER_MS[cluster.timeUnit ?? 'MILLIS']));
    }
    for (const timerId of cancelledIds) {
      if (state.timers.delete(timerId)) {
        cluster.cancelTimer(timerId);
      }
    }
  }

  #effectsOf(operation: string): Effects {
    this.#state.tables.requireOpen(operation);
    this.#effects ??= { events: [], timers: [], cancelledIds: [], hash: 0 };
    return this.#effects;
  }

  #emit(name: string, data: unknown): void {
    const effects = this.#effectsOf('emit');
    const frozen = checked(this.rules.events, 'event', name, data);
    const length = EVENT_HEADER_LENGTH + 3 * name.length + copier.length;
    effects.events.push(endingWith([length, mixText(copier.hash, name), name, this.nowMs], frozen));
    effects.hash = mix(mixText(effects.hash, name), copier.hash);
  }

  #fail(code: string, data: unknown): never {
    const frozen = checked(this.rules.errors, 'error', code, data);
    const outcome: Outcome = endingWith([code, 'the service refuses the call'], frozen);
    throw new Rejection({ outcome, length: copier.length + 3 * code.length }, mixText(copier.hash, code));
  }

  #after(delayMs: number): object {
    if (!(typeof delayMs === 'number' && delayMs >= 0 && delayMs <= MAX_DELAY_MS)) {
      throw new AeronError('INVALID_ARGUMENT', `a delay must be from 0 to 100 years: delayMs=${delayMs}`);
    }
    const schedule = (name: string, schema: Schema, input: unknown): number => {
      const effects = this.#effectsOf('scheduling a timer');
      // The input is stored as given. The version that runs the timer validates it again.
      validate(schema, input, `input of the timer ${name}`);
      const timer = endingWith([name], copier.copy(input, `input of the timer ${name}`, MAX_VALUE_LENGTH));
      effects.hash = mix(mixText(effects.hash, `${name} ${delayMs}`), copier.hash);
      return (
        this.#state.scalars.lastTimerId + effects.timers.push({ timer, deadlineMs: this.nowMs + Math.ceil(delayMs) })
      );
    };
    return Object.fromEntries(
      Array.from(this.rules.timers, ([name, { schema }]) => [name, (input: unknown) => schedule(name, schema, input)]),
    );
  }

  #cancel(timerId: number): void {
    const effects = this.#effectsOf('cancel');
    if (!Number.isSafeInteger(timerId)) {
      throw new AeronError('INVALID_ARGUMENT', `expected the id of a timer: timerId=${timerId}`);
    }
    effects.cancelledIds.push(timerId);
    effects.hash = mix(effects.hash, timerId);
  }

  #unknown(kind: HandlerKind, name: string): Execution {
    return refusal('UNKNOWN_CALL', `the name is not among the ${kind}: name=${name} version=${this.rules.version}`);
  }
}

function isPromise(value: unknown): value is Promise<unknown> {
  return typeof (value as Promise<unknown> | undefined)?.then === 'function';
}

/** Leaves the hash of the result in the copier. */
function success(result: unknown): Execution {
  if (isPromise(result)) {
    result.then(undefined, () => undefined); // copying it fails, and says why
  }
  const frozen = copier.copy(result, 'result', MAX_VALUE_LENGTH);
  return { outcome: frozen === undefined ? [null] : [null, frozen], length: copier.length };
}

function failed(thrown: unknown): Execution {
  return thrown instanceof Rejection
    ? thrown.execution
    : { ...refusal('HANDLER_FAILED', messageOf(thrown)), defect: { thrown } };
}

/** The data of an event or an error. Leaves its length and hash in the copier. */
function checked(schemas: ReadonlyMap<string, Schema>, kind: string, name: string, data: unknown): unknown {
  const schema = schemas.get(name);
  if (schema === undefined) {
    throw new AeronError('INVALID_ARGUMENT', `the service declares no such ${kind}: name=${name}`);
  }
  return copier.copy(validate(schema, data, kind), kind, MAX_VALUE_LENGTH);
}
