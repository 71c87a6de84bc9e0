// SPDX-License-Identifier: Apache-2.0
/**
 * Tracks which callback of the service is running. Only a callback for a log entry may change the replicated state,
 * because only those run identically on all members.
 */
import type { Header } from '@aeron/client';
import {
  AeronError,
  AgentTerminationError,
  type ArgumentKind,
  type AtomicBuffer,
  checkArgument,
  isAeronError,
  requireSyncResult,
  withFields,
} from '@aeron/core/internal';
import type { ServiceLogState } from '../state/service-log-state.ts';
import { sessionOwner } from '../state/session-owner.ts';
import type { ClientSession } from './client-session.ts';
import type { EntryProgress, ServiceFailures } from './service-failures.ts';
import type { ServiceIoObserver } from './service-io-observer.ts';
import { type CallbackName, HANDLES_ENTRY } from './service-observer.ts';

const ENTRY_CALLBACK_NAMES = Object.entries(HANDLES_ENTRY)
  .filter(([, handlesEntry]) => handlesEntry)
  .map(([name]) => name)
  .join(', ');

const CALLBACKS_WITH_SENDER = new Set<CallbackName>([
  'onSessionOpen',
  'onSessionClose',
  'onSessionMessage',
  'onQuery',
  'onValidate',
  'onStandbyQuery',
]);

const EXPECT_SYNC_ITERATOR: ArgumentKind = {
  expected: 'a synchronous iterator, such as the result of a function*',
  accepts: (value) => typeof Object(value).next === 'function' && !(Symbol.asyncIterator in Object(value)),
};

/** Runs the iterator's next step. @returns whether there are more steps. */
function runNextStep(steps: Iterator<unknown>): boolean {
  const { done, value } = requireSyncResult('a step', steps.next());
  requireSyncResult('a step', value);
  return !done;
}

/** Repeats the message callbacks of `ClusteredService`, because importing that type would be circular. */
interface MessageCallbacks {
  onSessionMessage(
    session: ClientSession | undefined,
    timestamp: number,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    header: Header,
  ): unknown;
  onSkippedMessage?(session: ClientSession | undefined, buffer: AtomicBuffer, offset: number, length: number): unknown;
}

interface CallbackDependencies {
  readonly ioObserver: ServiceIoObserver;
  readonly failures: ServiceFailures;
  readonly progress: EntryProgress;
  readonly state: ServiceLogState;
  readonly holdResponses: () => void;
}

export class ServiceCallbacks {
  /** The session whose message or query the service received last. Set it before the call. */
  sender: ClientSession | undefined;
  readonly #dependencies: CallbackDependencies;
  readonly #ioObserver: ServiceIoObserver;
  readonly #failures: ServiceFailures;
  #currentCallback: CallbackName | undefined;
  /** The steps of the current log entry that the service registered with `continueEntry`, and that have not run yet. */
  #remainingSteps: { readonly name: CallbackName; readonly steps: Iterator<unknown> } | undefined;

  readonly #onPromiseRejection = (error: unknown): void => this.#failures.report('a promise', error);

  constructor(dependencies: CallbackDependencies) {
    this.#dependencies = dependencies;
    this.#ioObserver = dependencies.ioObserver;
    this.#failures = dependencies.failures;
  }

  /** Whether the service is between two steps of a log entry. Its state is incomplete then, and must not be read. */
  get isWithinEntry(): boolean {
    return this.#remainingSteps !== undefined;
  }

  /** Calls a callback whose failure is fatal. @throws AgentTerminationError with the failure's message. */
  run<T>(name: CallbackName, call: () => T): T {
    const previous = this.#currentCallback;
    this.#currentCallback = name;
    try {
      return call();
    } catch (error) {
      throw this.failure(name, error);
    } finally {
      this.#currentCallback = previous;
    }
  }

  /**
   * Calls a callback of the service, and reports any error that it throws.
   *
   * @returns undefined after a failure.
   * @throws AgentTerminationError if the service throws that to terminate the node.
   */
  attempt<T>(name: CallbackName, call: () => T): T | undefined {
    const previous = this.#currentCallback;
    this.#currentCallback = name;
    try {
      return this.#checkResult(name, call());
    } catch (error) {
      this.#onThrown(error);
      return undefined;
    } finally {
      this.#currentCallback = previous;
    }
  }

  #checkResult<T>(name: CallbackName, result: T): T {
    if (this.#ioObserver.termination !== undefined) {
      throw this.#ioObserver.termination;
    }
    return requireSyncResult(name, result, this.#onPromiseRejection);
  }

  #onThrown(error: unknown): void {
    if (isAeronError(error, 'TERMINATED')) {
      throw error;
    }
    this.reportFailure(error);
  }

  /** Logs a failure of the running callback. Later responses wait until the members confirm that all failed alike. */
  reportFailure(error: unknown): void {
    if (this.#ioObserver.onFailure()) {
      this.#dependencies.holdResponses();
    }
    this.#failures.report(this.#currentCallback ?? 'an event loop callback', error, this.#currentCaller());
  }

  /** Identifies the caller of the running callback. Sessions with the same key or address are one caller. */
  #currentCaller(): string | undefined {
    const session =
      this.#currentCallback !== undefined && CALLBACKS_WITH_SENDER.has(this.#currentCallback) ? this.sender : undefined;
    return session && (sessionOwner(session) ?? `session:${session.id}`);
  }

  /** Like `attempt`, for a log entry without a payload. `id` is the id of its session, timer or leadership term. */
  applyEntry(name: CallbackName, id: number | bigint, call: () => unknown): void {
    this.#ioObserver.onEntry(name, id);
    const { progress, state } = this.#dependencies;
    this.attempt(name, progress.begin(state.logPosition) ? call : () => this.#reportSkipped());
    this.#endEntry();
  }

  /** Like `applyEntry`, but allocates no closure. */
  applyMessage(
    service: MessageCallbacks,
    session: ClientSession | undefined,
    payload: AtomicBuffer,
    header: Header,
  ): void {
    this.#ioObserver.onEntry('onSessionMessage', session?.id ?? -1, payload, 0, payload.capacity);
    const { progress, state } = this.#dependencies;
    const shouldApply = progress.begin(state.logPosition);
    const previous = this.#currentCallback;
    this.#currentCallback = 'onSessionMessage';
    this.sender = session;
    try {
      if (shouldApply) {
        this.#checkResult(
          'onSessionMessage',
          service.onSessionMessage(session, state.time, payload, 0, payload.capacity, header),
        );
      } else {
        this.#reportSkipped();
        service.onSkippedMessage?.(session, payload, 0, payload.capacity);
        this.#checkResult('onSessionMessage', undefined);
      }
    } catch (error) {
      this.#onThrown(error);
    } finally {
      this.#currentCallback = previous;
    }
    this.#endEntry();
  }

  #reportSkipped(): void {
    const { logPosition } = this.#dependencies.state;
    this.reportFailure(`entry skipped: aeron.cluster.service.skip.positions contains ${logPosition}`);
  }

  /**
   * Registers further steps of the current entry.
   * @throws AeronError CLUSTER_CALL_NOT_ALLOWED outside a callback for a log entry, or if the entry already has further
   * steps; INVALID_ARGUMENT unless `steps` is a synchronous iterator.
   */
  continueEntry(steps: Iterator<unknown>): void {
    this.requireEntry('continueEntry');
    checkArgument('steps', steps, EXPECT_SYNC_ITERATOR);
    if (this.#remainingSteps !== undefined) {
      throw new AeronError(
        'CLUSTER_CALL_NOT_ALLOWED',
        withFields`continueEntry was called twice for one entry: logPosition=${this.#dependencies.state.logPosition}`,
      );
    }
    this.#remainingSteps = { name: this.#currentCallback as CallbackName, steps };
  }

  /** Runs the next step of the current entry, if it has one. */
  step(): void {
    const remainingSteps = this.#remainingSteps;
    if (remainingSteps !== undefined) {
      this.#dependencies.progress.onStep();
      this.#remainingSteps = this.attempt(remainingSteps.name, () => runNextStep(remainingSteps.steps))
        ? remainingSteps
        : undefined;
      this.#endEntry();
    }
  }

  #endEntry(): void {
    if (this.#remainingSteps === undefined) {
      this.#dependencies.progress.end(this.#dependencies.state.logPosition);
      this.#ioObserver.onEntryEnd();
    }
  }

  failure(name: CallbackName, cause: unknown): AeronError {
    return new AgentTerminationError(this.#failures.describe(name, cause), { cause });
  }

  /** @throws AeronError CLUSTER_CALL_NOT_ALLOWED unless the service is currently handling a log entry. */
  requireEntry(operation: string): void {
    const name = this.#currentCallback;
    if (name !== undefined && HANDLES_ENTRY[name]) {
      return;
    }
    const location = name === undefined ? "outside the service's callbacks" : `in ${name}`;
    throw new AeronError(
      'CLUSTER_CALL_NOT_ALLOWED',
      `${operation} is not allowed ${location}, because the members would diverge. Call it in one of ${ENTRY_CALLBACK_NAMES}`,
    );
  }
}
