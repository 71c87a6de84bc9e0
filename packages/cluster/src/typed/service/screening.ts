// SPDX-License-Identifier: Apache-2.0
/**
 * Refuses requests before they enter the log: those that are malformed, those that their caller may not make, and those
 * that a full disk has no room for. It runs on the leader alone, and changes no replicated state. See ADR 221.
 */

import {
  ANNOUNCE,
  COMMAND,
  type Command,
  decodeRequest,
  type Failure,
  failure,
  idOf,
  isList,
  isTopicCommand,
  MAX_LIST_COUNT,
  NOT_LOGGED,
  type Outcome,
  QUERY,
  type Request,
  STATUS,
} from '@aeron/services/internal';
import { restored, unpacked } from '../../machine/budgets.ts';
import { identityOf, mayBeMember } from '../../machine/replies.ts';
import type { ClientSession } from '../../service/client-session.ts';
import type { TopicCommands } from '../../topics/service/topic-commands.ts';
import type { RequestDependencies } from './executor.ts';

/** A caller that may call nothing can still connect, because it may get a permission later. */
const OUTSIDER_INTERVAL_NS = 1e9;
const OUTSIDER_BURST_COUNT = 8;
const JUNK_CODES = ['INVALID_MESSAGE', 'UNKNOWN_CALL', 'INVALID_INPUT', 'FORBIDDEN', 'CALLER_FORGOTTEN'];
/** A late copy of a command gets no answer. */
const NO_ANSWER = 'no answer';

export const INVALID_MESSAGE = failure('INVALID_MESSAGE', 'the message does not follow the envelope of typed services');

const DISK_FULL: Failure = {
  ...failure(
    'DISK_FULL',
    "the leader's disk is nearly full, so it takes no commands that need space. Free some, or add some",
  ),
  data: NOT_LOGGED,
};

/** The built-in commands of topics read, acknowledge and delete. Only publishing needs space. */
function mayRunAtFullDisk(name: string): boolean {
  return name.startsWith('aeron.') && name !== 'aeron.publish';
}

export function forgotten(callerId: number): Failure {
  return failure('CALLER_FORGOTTEN', `no caller has this id and secret: callerId=${callerId}`);
}

/** Whether the call was refused before its handler. @param outcome undefined for a copy that nobody waits for. */
export function isJunk(outcome: Pick<Outcome, 'code'> | undefined): boolean {
  return outcome === undefined || (outcome.code !== null && JUNK_CODES.includes(outcome.code));
}

/** @returns undefined for a query that waits. */
type QueryAnswerer = (session: ClientSession, request: Request) => Outcome | undefined;

export class Screening {
  readonly #dependencies: RequestDependencies;
  readonly #topicCommands: TopicCommands;
  readonly #answerQuery: QueryAnswerer;
  /** For the sessions of outsiders: the time at which their requests so far are paid for. */
  readonly #paidAtNs = new WeakMap<ClientSession, number>();

  constructor(dependencies: RequestDependencies, topicCommands: TopicCommands, answerQuery: QueryAnswerer) {
    this.#topicCommands = topicCommands;
    this.#dependencies = dependencies;
    this.#answerQuery = answerQuery;
  }

  /** Whether the session is no member's, and its caller may call nothing and see no event. Only for the leader. */
  isOutsider(session: ClientSession): boolean {
    return !mayBeMember(session) && this.#dependencies.executor.forbidsAll(identityOf(session));
  }

  /** Answers the message, unless it has a request that needs the log. @returns whether it has one. */
  screen(session: ClientSession, message: unknown, isDiskFull: boolean): boolean {
    const { executor, replies, state } = this.#dependencies;
    const hasCommands = isList(message) && message.length <= MAX_LIST_COUNT;
    const workEnd = state.work.total + executor.rules.limits.maxWork;
    const answers: [number | null, Outcome | typeof NO_ANSWER][] = [];
    for (const each of hasCommands ? message : [message]) {
      const request = decodeRequest(each);
      const isValid = request !== undefined && (!hasCommands || request.type === COMMAND);
      const answer = isValid ? this.#answerOf(session, request, isDiskFull) : INVALID_MESSAGE;
      if (answer === undefined || state.work.total > workEnd) {
        return true;
      }
      answers.push([idOf(each), answer]);
    }
    for (const [id, answer] of answers) {
      replies.answer(session, id, answer === NO_ANSWER ? undefined : answer);
    }
    replies.flush();
    return false;
  }

  /** @returns undefined if the request needs the log. */
  #answerOf(session: ClientSession, request: Request, isDiskFull: boolean): Outcome | typeof NO_ANSWER | undefined {
    if (request.type === COMMAND) {
      return this.#refusalOf(session, request, isDiskFull);
    }
    if (request.type === QUERY || request.type === STATUS) {
      return this.#answerQuery(session, request) ?? NO_ANSWER;
    }
    if (request.type === ANNOUNCE) {
      return mayBeMember(session) && request.secret === this.#dependencies.state.scalars.memberSecret
        ? undefined
        : NO_ANSWER;
    }
    if (!this.isOutsider(session) || this.#tryPay(session)) {
      return undefined;
    }
    return failure(
      'FORBIDDEN',
      `the caller has no permission at all, and asks too often: caller=${identityOf(session)}`,
    );
  }

  /** A copy of a command that has run gets its first answer, even if the caller has lost the permission since then. */
  #refusalOf(session: ClientSession, command: Command, isDiskFull: boolean): Outcome | typeof NO_ANSWER | undefined {
    const identity = identityOf(session);
    const { id, callerId, secret, idempotencyKey, name, input } = command;
    const { executor, state } = this.#dependencies;
    const caller = state.callers.find(callerId, identity, secret);
    if (caller === undefined) {
      return forgotten(callerId);
    }
    if (id < caller.oldestPendingId) {
      return NO_ANSWER;
    }
    const stored = state.callers.answerOf(caller, id);
    if (stored !== undefined) {
      return isJunk(restored(stored)) ? unpacked(stored) : undefined;
    }
    if (idempotencyKey !== null && state.keys.get(identity, idempotencyKey) !== undefined) {
      return undefined;
    }
    const outcome = isTopicCommand(name)
      ? this.#topicCommands.check(session, name, input).outcome
      : executor.check(name, input, identity);
    if (outcome.code !== null && isJunk(outcome)) {
      return { ...outcome, data: NOT_LOGGED };
    }
    return isDiskFull && !mayRunAtFullDisk(name) ? DISK_FULL : undefined;
  }

  #tryPay(session: ClientSession): boolean {
    const nowNs = this.#dependencies.cluster.aeron.platform.clock.nanoTime();
    const paidAtNs = Math.max(this.#paidAtNs.get(session) ?? nowNs, nowNs) + OUTSIDER_INTERVAL_NS;
    const isAllowed = paidAtNs <= nowNs + OUTSIDER_BURST_COUNT * OUTSIDER_INTERVAL_NS;
    if (isAllowed) {
      this.#paidAtNs.set(session, paidAtNs);
    }
    return isAllowed;
  }
}
