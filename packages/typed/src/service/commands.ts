// SPDX-License-Identifier: Apache-2.0
/** Applies each command exactly once. It stores the response, and resends it if the client retries the command. */

import type { ClientSession } from '@aeron/cluster';
import { updateCrc32 } from '@aeron/cluster/internal';
import { mixHashString } from '@aeron/core/internal';
import {
  COMMAND,
  type Command,
  errorMessageOf,
  FrozenCopier,
  inputSizeProblem,
  isBuiltInCommand,
  isList,
  MAX_LIST_COUNT,
  MAX_LIST_LENGTH,
  MAX_VALUE_LENGTH,
  RESPONSE_HEADER_LENGTH,
  responseIdOf,
} from '@aeron/service-protocol/internal';
import {
  type Execution,
  type PackedOutcome,
  packed,
  rejection,
  restoreOutcome,
  type StoredOutcome,
  storableBytes,
  unpackOutcome,
  workOfBytes,
} from '../machine/budgets.ts';
import { identityOf, readOnlyRejectionOf } from '../machine/identity.ts';
import type { Reply } from '../machine/replies.ts';
import { applySinkStep } from '../topics/service/sink-step.ts';
import type { RequestDependencies } from './executor.ts';
import { callOf, type RequestListener } from './request-listener.ts';
import { PUBLISH, type TopicCalls } from './topic-calls.ts';
import { clientExpired, INVALID_MESSAGE } from './validation.ts';

/** The work budget of a batch of commands, as a multiple of `maxWork`. Commands beyond the budget are rejected. */
const LIST_WORK_FACTOR = 2;
const MALFORMED_REJECTION = rejection('INVALID_MESSAGE', INVALID_MESSAGE.message);
const SKIPPED_ENTRY_REJECTION = rejection(
  'HANDLER_FAILED',
  'the service hung on the log entry that contains this call, so an operator skipped that entry',
);
const NO_BUDGET_REJECTION = rejection(
  'NOT_STARTED',
  "the command did not run, because earlier commands in the same batch exhausted the batch's work budget",
);
const copier = new FrozenCopier('result', updateCrc32);

export class Commands {
  /** Set when the handler of a command runs. `Requests` resets it for each message. */
  hasRun = false;
  readonly #dependencies: RequestDependencies;
  readonly #listener: RequestListener;
  readonly #topics: TopicCalls;

  constructor(dependencies: RequestDependencies, listener: RequestListener, topics: TopicCalls) {
    this.#dependencies = dependencies;
    this.#listener = listener;
    this.#topics = topics;
  }

  /** Handles a message with one command. `command` is undefined if the message is invalid. */
  onCommand(session: ClientSession, id: number | null, command: Command | undefined): void {
    const outcome = command === undefined ? packed(MALFORMED_REJECTION) : this.#apply(session, command);
    this.#dependencies.replies.respondToCommand(session, id, outcome);
  }

  /** Handles a message with a list of commands. The responses are also sent as lists. */
  onList(session: ClientSession, messages: readonly unknown[]): void {
    const { executor, replies, state } = this.#dependencies;
    const { work } = state;
    const maxWorkTotal = work.total + LIST_WORK_FACTOR * executor.rules.limits.maxWork;
    let list: Reply | undefined;
    let remainingListBytes = 0;
    for (const message of messages) {
      const request = executor.decodeLogged(message);
      // Never reject a publish for lack of work budget: a retry would reorder it, and the size of a publish already
      // bounds its work.
      const presetRejection =
        work.total < maxWorkTotal || (request?.type === COMMAND && request.name === PUBLISH)
          ? undefined
          : NO_BUDGET_REJECTION;
      const stored =
        request?.type === COMMAND ? this.#apply(session, request, presetRejection) : packed(MALFORMED_REJECTION);
      // Once the budget is exhausted, skip large stored responses. The client retries those commands later.
      if (stored !== undefined && (presetRejection === undefined || stored.length <= MAX_LIST_LENGTH)) {
        work.total += workOfBytes(stored.length);
        remainingListBytes -= RESPONSE_HEADER_LENGTH + stored.length;
        if (list === undefined || remainingListBytes < 0) {
          list = replies.beginList(session);
          remainingListBytes = MAX_LIST_LENGTH - RESPONSE_HEADER_LENGTH - stored.length;
        }
        replies.addToList(list, request?.type === COMMAND ? request.id : responseIdOf(message), stored);
      }
    }
  }

  /** Rejects the commands in a log entry that an operator skipped. A retry gets the same, stored rejection. */
  onSkippedMessage(session: ClientSession, message: unknown): void {
    for (const each of isList(message) ? message.slice(0, MAX_LIST_COUNT) : [message]) {
      const request = this.#dependencies.executor.decodeLogged(each);
      const stored =
        request?.type === COMMAND
          ? this.#apply(session, request, SKIPPED_ENTRY_REJECTION)
          : packed(SKIPPED_ENTRY_REJECTION);
      this.#dependencies.replies.respondToCommand(session, responseIdOf(each), stored);
    }
  }

  /**
   * Applies a command, or returns its stored response. If `presetRejection` is given, it replaces running the command.
   * @returns undefined for a late duplicate whose client no longer waits for the response.
   */
  #apply(session: ClientSession, command: Command, presetRejection?: StoredOutcome): PackedOutcome | undefined {
    const { id, clientId, secret, oldestPendingId, idempotencyKey: key, step, name } = command;
    const { executor, replies, state } = this.#dependencies;
    const { clients, keys } = state;
    const { nowMs, rules } = executor;
    const identity = identityOf(session);
    const client = clients.onCommand(
      clientId,
      identity,
      secret,
      presetRejection === NO_BUDGET_REJECTION ? 0 : oldestPendingId,
      nowMs,
    );
    if (client === undefined) {
      return packed(rejection('CLIENT_EXPIRED', clientExpired(clientId).message));
    }
    if (id < client.oldestPendingId) {
      return undefined;
    }
    const stored = clients.responseOf(client, id);
    if (stored !== undefined) {
      return restoreOutcome(stored);
    }
    keys.expire(nowMs, rules.limits);
    const call = callOf('commands', command, identity, key);
    const apply = (): Execution => {
      if (isBuiltInCommand(name)) {
        return this.#topics.applyCommand(session, client, name, command);
      }
      const readOnlyRejection = readOnlyRejectionOf(session, state.scalars.featureLevel);
      if (readOnlyRejection !== undefined) {
        return readOnlyRejection;
      }
      if (step !== undefined) {
        return applySinkStep(this.#dependencies, session, step, () => this.#run(identity, command));
      }
      return key === null ? this.#run(identity, command) : this.#applyWithIdempotencyKey(identity, key, command);
    };
    const execution = this.#listener.run(call, presetRejection === undefined ? apply : () => presetRejection);
    this.hasRun ||= execution.hasRun === true;
    // Store rejections too. Otherwise a duplicate could succeed after the client was told "not applied".
    const outcome = execution.packed ?? packed(execution);
    clients.store(client, id, storableBytes(outcome));
    clients.trim(identity, nowMs, rules.limits);
    this.#listener.onChange();
    replies.recordUndeclaredError(execution, name);
    return outcome;
  }

  #run(identity: string, { name, input, trace, ignoredFields }: Command): Execution {
    return this.#dependencies.executor.apply('commands', name, input, identity, trace, ignoredFields);
  }

  /** Applies a command that has an idempotency key, unless an earlier call has used that key. */
  #applyWithIdempotencyKey(identity: string, key: string, command: Command): Execution {
    const { name, input } = command;
    const { executor, state } = this.#dependencies;
    const { keys } = state;
    const { rules, nowMs } = executor;
    const problem = inputSizeProblem(input, rules.limits.maxInputValues);
    if (problem !== undefined) {
      return rejection('INVALID_INPUT', problem);
    }
    try {
      copier.copy(input, 'input', MAX_VALUE_LENGTH);
    } catch (error) {
      return rejection('INVALID_INPUT', errorMessageOf(error));
    }
    const callHash = mixHashString(copier.hash, name);
    const scope = { owner: identity };
    const firstCall = keys.get(scope, key);
    if (firstCall !== undefined) {
      return firstCall.callHash === callHash
        ? {
            outcome: unpackOutcome(firstCall.outcome),
            length: firstCall.outcome.length,
            isDuplicate: true,
            packed: restoreOutcome(firstCall.outcome),
          }
        : rejection('KEY_REUSED', `the idempotency key was already used by a different call: key=${key}`);
    }
    const { keyMemoryBytes, keyTtlMs } = rules.limits;
    const usage = keys.evictForCapacity(scope, nowMs, rules.limits);
    if (usage.used >= usage.limit) {
      const details = `keyMemoryBytes=${keyMemoryBytes} keyTtlMs=${keyTtlMs}`;
      return rejection('LIMIT_REACHED', `this caller's memory quota for idempotency keys is exhausted: ${details}`);
    }
    const execution = this.#run(identity, command);
    // Don't store the key if the handler did not run or hit a limit or a full disk, so that a retry can succeed.
    if (!execution.hasRun || execution.outcome.code === 'LIMIT_REACHED' || execution.outcome.code === 'DISK_FULL') {
      return execution;
    }
    execution.packed = packed(execution);
    keys.add(scope, key, { outcome: storableBytes(execution.packed), callHash, timeMs: nowMs });
    return execution;
  }
}
