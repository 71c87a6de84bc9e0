// SPDX-License-Identifier: Apache-2.0
/**
 * Refuses requests before they enter the log: those that are malformed, those that their caller may not make, and those
 * that a full disk has no room for. It runs on the leader alone, and changes no replicated state. See ADR 221.
 *
 * A request is invalid if this class would reject it. There is no second list, so a new check can't be forgotten in
 * one.
 */

import type { ClientSession } from '@aeron/cluster';
import { DISK_EXHAUSTED, ENTRY_OVERHEAD_LENGTH } from '@aeron/cluster/internal';
import {
  ANNOUNCE,
  BUILT_IN_CALLS,
  type CallRow,
  COMMAND,
  type Command,
  decodeRequest,
  type Failure,
  failure,
  HELLO,
  idOf,
  isBuiltInCommand,
  isList,
  MAX_LIST_COUNT,
  MAX_LIST_LENGTH,
  NOT_LOGGED,
  needsFreeDisk,
  type Outcome,
  QUERY,
  REQUEST_NAMES,
  type Request,
  STATUS,
} from '@aeron/services/internal';
import { unpacked } from '../machine/budgets.ts';
import { CallerQuotas, fullestOf, type Usage, usageText } from '../machine/caller-quotas.ts';
import { identityOf, isMember } from '../machine/identity.ts';
import { checkBuiltIn, checkRequest } from '../topics/service/built-in-commands.ts';
import { refusalOfStep } from '../topics/service/sink-step.ts';
import { DISK_FULL_TEXT, type RequestDependencies } from './executor.ts';

/** How often a session may use the log without any right. A caller must be able to connect before it has one. */
const TOLERATED_INTERVAL_NS = 1e9;
const TOLERATED_BURST_COUNT = 8;
/** The part of the storage reserve that the consumers of one caller may take, and its other calls too. */
const RESERVE_FRACTION = 1 / 32;

export const INVALID_MESSAGE = failure('INVALID_MESSAGE', 'the message does not follow the envelope of typed services');

const DISK_FULL = notLogged(failure('DISK_FULL', DISK_FULL_TEXT));
/** These calls about consumers let retention delete. */
const FREEING_ROWS: readonly CallRow[] = [BUILT_IN_CALLS['aeron.reset'], BUILT_IN_CALLS['aeron.dropConsumer']];
const TOO_OFTEN = failure('LIMIT_REACHED', 'this session registers clients too often');

/** What validation says about one request. */
type Verdict =
  /** The caller may make the call. `row` is undefined for a command of the service itself. */
  | { readonly kind: 'entitled'; readonly row: CallRow | undefined; readonly isRepeat: boolean }
  /** The request needs the log, although its caller may have no right. If it comes too often, it gets `outcome`. */
  | { readonly kind: 'tolerated'; readonly outcome: Outcome }
  /** The request needs no entry. A late copy of a command and an announcement get no answer. */
  | { readonly kind: 'answered'; readonly outcome: Outcome | undefined }
  | { readonly kind: 'query'; readonly request: Request };

/** @returns undefined for a query that waits. */
type QueryAnswerer = (session: ClientSession, request: Request) => Outcome | undefined;

export function forgotten(clientId: number): Failure {
  return failure('CLIENT_FORGOTTEN', `no client has this id and secret: clientId=${clientId}`);
}

export class Validation {
  readonly #dependencies: RequestDependencies;
  readonly #answerQuery: QueryAnswerer;
  /** For each session, the time at which its tolerated requests so far are paid for. */
  readonly #paidAtNs = new WeakMap<ClientSession, number>();
  /** The log that callers have added at a full disk. Their consumers must not use up what they need for deleting. */
  #reserveLog = { consuming: new CallerQuotas(), other: new CallerQuotas() };

  constructor(dependencies: RequestDependencies, answerQuery: QueryAnswerer) {
    this.#dependencies = dependencies;
    this.#answerQuery = answerQuery;
  }

  get reserveUsage(): Usage {
    const { consuming, other } = this.#reserveLog;
    return fullestOf(consuming.usage(this.#reserveLimit), [other.usage(this.#reserveLimit)]);
  }

  /** The log before a snapshot can be deleted. */
  onSnapshot(): void {
    this.#reserveLog = { consuming: new CallerQuotas(), other: new CallerQuotas() };
  }

  /** Whether a message of the log should not have got there. Then the leader validates the next ones of its caller. */
  isInvalid(session: ClientSession, message: unknown): boolean {
    for (const { request, verdict } of this.#verdictsOf(session, message)) {
      if (verdict.kind === 'entitled') {
        return false;
      }
      if (request?.type === HELLO) {
        // A caller that `*` refuses will probably send invalid requests, so its messages are validated from its first
        // command on.
        return !(this.#tryPay(session) && this.#dependencies.executor.checkCaller(identityOf(session)).code === null);
      }
    }
    return true;
  }

  /**
   * Answers the message, unless it has a request that may enter the log.
   *
   * @param length of the encoded message.
   * @returns whether it has one.
   */
  validate(session: ClientSession, message: unknown, length: number, isDiskFull: boolean): boolean {
    const { replies } = this.#dependencies;
    const count = requestsOf(message).length;
    // At a full disk, a list that passes is validated again call by call, and only then takes from the reserve.
    const reserveBytes = count > 1 ? 0 : length + ENTRY_OVERHEAD_LENGTH;
    const answers: { readonly id: number | null; readonly outcome: Outcome | undefined }[] = [];
    for (const { id, request, verdict } of this.#verdictsOf(session, message)) {
      if (verdict.kind === 'query') {
        answers.push({ id, outcome: this.#answerQuery(session, verdict.request) });
      } else if (verdict.kind === 'answered' || (verdict.kind === 'tolerated' && !this.#tolerates(session, length))) {
        answers.push({ id, outcome: verdict.outcome });
      } else {
        const outcome = isDiskFull ? this.#refusalAtFullDisk(session, request, verdict, reserveBytes) : undefined;
        if (outcome === undefined) {
          return true;
        }
        answers.push({ id, outcome });
      }
    }
    if (answers.length < count) {
      return true; // the checks have used up their work, and only the log can answer the rest with NOT_STARTED
    }
    for (const { id, outcome } of answers) {
      replies.answer(session, id, outcome);
    }
    replies.flush();
    return false;
  }

  /** It ends early when the checks have done the most work of one handler. */
  *#verdictsOf(session: ClientSession, message: unknown) {
    const { executor, state } = this.#dependencies;
    const workEnd = state.work.total + executor.rules.limits.maxWork;
    for (const each of requestsOf(message)) {
      if (state.work.total > workEnd) {
        return;
      }
      const decoded = decodeRequest(each);
      const request = each === message || decoded?.type === COMMAND ? decoded : undefined;
      yield { id: idOf(each), request, verdict: this.#verdictOf(session, request) };
    }
  }

  #verdictOf(session: ClientSession, request: Request | undefined): Verdict {
    if (request === undefined) {
      return { kind: 'answered', outcome: INVALID_MESSAGE };
    }
    if (request.type === COMMAND) {
      return this.#verdictOfCommand(session, request);
    }
    if (request.type === QUERY || request.type === STATUS) {
      return { kind: 'query', request };
    }
    const name = REQUEST_NAMES[request.type];
    const row = BUILT_IN_CALLS[name];
    const { outcome } = checkRequest(this.#dependencies, session, name, false);
    if (
      request.type === ANNOUNCE &&
      (outcome.code !== null || request.secret !== this.#dependencies.state.scalars.memberSecret)
    ) {
      return { kind: 'answered', outcome: undefined };
    }
    if (outcome.code !== null) {
      return { kind: 'answered', outcome };
    }
    return row.right === 'none' && !isMember(session)
      ? { kind: 'tolerated', outcome: TOO_OFTEN }
      : { kind: 'entitled', row, isRepeat: false };
  }

  /** A copy of a command that has run gets its first answer, even if the caller has lost the permission since then. */
  #verdictOfCommand(session: ClientSession, command: Command): Verdict {
    const identity = identityOf(session);
    const { id, clientId, secret, idempotencyKey, name, input } = command;
    const { executor, state } = this.#dependencies;
    const client = state.clients.find(clientId, identity, secret);
    if (client === undefined || id < client.oldestPendingId) {
      return { kind: 'answered', outcome: client === undefined ? forgotten(clientId) : undefined };
    }
    const stored = state.clients.answerOf(client, id);
    const hasKey = idempotencyKey !== null && state.keys.get({ owner: identity }, idempotencyKey) !== undefined;
    const isBuiltIn = isBuiltInCommand(name);
    const outcome = isBuiltIn
      ? checkBuiltIn(this.#dependencies, session, name, command)
      : (refusalOfStep(this.#dependencies, session, command) ?? executor.check(name, input, identity));
    if (outcome.code === null) {
      return {
        kind: 'entitled',
        row: isBuiltIn ? BUILT_IN_CALLS[name] : undefined,
        isRepeat: stored !== undefined || hasKey,
      };
    }
    // A list of short copies must not make the leader send many long answers. Such a caller learns "unknown" instead.
    if (stored !== undefined && stored.length <= MAX_LIST_LENGTH) {
      return { kind: 'answered', outcome: unpacked(stored) };
    }
    return { kind: hasKey ? 'tolerated' : 'answered', outcome: notLogged(outcome) };
  }

  /** A call that needs no free disk still adds to the log, so each client has a quota of the reserve for that. */
  #refusalAtFullDisk(
    session: ClientSession,
    request: Request | undefined,
    verdict: Verdict,
    length: number,
  ): Failure | undefined {
    const row = verdict.kind === 'entitled' ? verdict.row : undefined;
    if (verdict.kind === 'entitled' && !verdict.isRepeat && this.#needsSpace(session, request, row)) {
      return DISK_FULL;
    }
    if (isMember(session)) {
      return undefined;
    }
    const quotas = row?.right === 'consume' ? this.#reserveLog.consuming : this.#reserveLog.other;
    const usage = quotas.usageOf(identityOf(session), this.#reserveLimit);
    if (usage.used >= usage.limit) {
      return notLogged(failure('DISK_FULL', `the disks are nearly full: ${usageText('reserveLogBytes', usage)}`));
    }
    quotas.add(identityOf(session), length);
    return undefined;
  }

  #needsSpace(session: ClientSession, request: Request | undefined, row: CallRow | undefined): boolean {
    const { executor, state } = this.#dependencies;
    if (row === undefined) {
      return !(request?.type === COMMAND && executor.shrinks(request.name, request.input, identityOf(session)));
    }
    const isConsuming = row.right === 'consume' && !FREEING_ROWS.includes(row);
    return needsFreeDisk(row) || (isConsuming && state.scalars.diskLevel === DISK_EXHAUSTED);
  }

  get #reserveLimit(): number {
    return Math.floor(RESERVE_FRACTION * this.#dependencies.state.scalars.reserveBytes);
  }

  #tolerates(session: ClientSession, length: number): boolean {
    return length <= MAX_LIST_LENGTH && this.#tryPay(session);
  }

  #tryPay(session: ClientSession): boolean {
    const nowNs = this.#dependencies.cluster.aeron.platform.clock.nanoTime();
    const paidAtNs = Math.max(this.#paidAtNs.get(session) ?? nowNs, nowNs) + TOLERATED_INTERVAL_NS;
    const isAllowed = paidAtNs <= nowNs + TOLERATED_BURST_COUNT * TOLERATED_INTERVAL_NS;
    if (isAllowed) {
      this.#paidAtNs.set(session, paidAtNs);
    }
    return isAllowed;
  }
}

function requestsOf(message: unknown): readonly unknown[] {
  return isList(message) && message.length <= MAX_LIST_COUNT ? message : [message];
}

function notLogged(refused: Failure): Failure {
  return { ...refused, data: NOT_LOGGED };
}
