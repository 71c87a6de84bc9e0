// SPDX-License-Identifier: Apache-2.0
/** Applies requests and timers to the replicated state. Everything here is the same on all members. */

import { AeronError } from '@aeron/core';
import type { Cluster } from '../../service/cluster.ts';
import type { ClientSession } from '../../service/sessions/client-session.ts';
import { ownerOf } from '../../state/session-owner.ts';
import { NO_RULES, type Rules } from '../definition/rules.ts';
import type { StoredOutcome } from '../state/callers.ts';
import type { ServiceState } from '../state/service-state.ts';
import { failure, messageOf } from '../wire/call-error.ts';
import { encode } from '../wire/encoding.ts';
import {
  ANNOUNCE,
  type Announce,
  type AnnounceRequest,
  COMMAND,
  type Command,
  CURSOR,
  type Cursor,
  checkpointText,
  FIELDS_LENGTH,
  type FirstVersion,
  HELLO,
  type Hello,
  isCount,
  isList,
  isRequest,
  MAX_LIST_LENGTH,
  MAX_VALUE_LENGTH,
  type Outcome,
  PROTOCOL_VERSION,
  QUERY,
  READ_EVENTS,
  type ReadEvents,
  type ServiceStatus,
  STATUS,
} from '../wire/envelope.ts';
import { FrozenCopier, mixText } from '../wire/frozen-copier.ts';
import { type Execution, Executor, refusal } from './executor.ts';
import { isAgreed, requireRules } from './versions.ts';

const MEMBER_PRINCIPAL = 'member';
const INVALID = refusal('INVALID_MESSAGE', 'the message does not follow the envelope of typed services');
const copier = new FrozenCopier();

export interface RequestListener {
  /** A version has begun, or its migration has failed. */
  onSwitch(isUpgrade: boolean): void;
  /** A command, a timer or a migration has run. */
  onChange(): void;
}

export class Requests {
  /** The first error of an entry that is not a declared one. */
  defect: AeronError | undefined;
  readonly #cluster: Cluster;
  readonly #state: ServiceState;
  readonly #newest: Rules;
  readonly #listener: RequestListener;
  #executor: Executor;

  /** @throws AgentTerminationError if this code lacks the version of the state. */
  constructor(cluster: Cluster, state: ServiceState, newest: Rules, listener: RequestListener) {
    const { version, code } = state.scalars;
    this.#cluster = cluster;
    this.#state = state;
    this.#newest = newest;
    this.#listener = listener;
    const rules = version === 0 ? NO_RULES : requireRules(newest, version, code, cluster.logPosition);
    this.#executor = new Executor(cluster, state, rules);
  }

  /** A message of the log. */
  onMessage(session: ClientSession, message: unknown): void {
    if (isList(message)) {
      this.#onCommands(session, message);
      return;
    }
    if (!isRequest(message)) {
      answer(session, idOf(message), INVALID.outcome);
      return;
    }
    switch (message[0]) {
      case COMMAND:
        answer(session, message[1], this.#onCommand(message)?.outcome);
        break;
      case HELLO:
        this.#onHello(session, message);
        break;
      case READ_EVENTS:
        this.#onRead(session, message);
        break;
      case CURSOR:
        this.#onCursor(session, message);
        break;
      case ANNOUNCE:
        this.#onAnnounce(session, message);
        break;
      default:
        this.onQuery(session, message);
    }
  }

  /** Each leader of a new cluster offers one. The first in the log counts. */
  onFirstVersion([version, code, secret]: FirstVersion): void {
    if (this.#state.scalars.version === 0) {
      this.#state.scalars.memberSecret = secret;
      this.#begin(version, code);
    }
  }

  /** A message that must change nothing. It may have come through the log, or bypassed it. */
  onQuery(session: ClientSession, message: unknown): void {
    if (isRequest(message) && message[0] === QUERY) {
      const [, id, name, input] = message;
      answer(session, id, this.#trackDefect(this.#executor.query(name, input), name).outcome);
    } else if (isRequest(message) && message[0] === STATUS) {
      answer(session, message[1], [null, this.#status()]);
    } else {
      answer(session, idOf(message), INVALID.outcome);
    }
  }

  onTimer(timerId: number): void {
    const { timers } = this.#state;
    const timer = timers.get(timerId);
    if (timer !== undefined) {
      timers.delete(timerId);
      this.#requireSuccess(this.#executor.apply('timers', timer[0], timer[1]), `the timer ${timer[0]} is dropped`);
      this.#onChange();
    }
  }

  #onHello(session: ClientSession, [type, id, protocolVersion, secret]: Hello): void {
    const { scalars, callers, earlyHellos } = this.#state;
    if (protocolVersion !== PROTOCOL_VERSION) {
      const facts = `protocolVersion=${protocolVersion} supported=${PROTOCOL_VERSION}`;
      answer(session, id, failure('INVALID_MESSAGE', `unknown version of the envelope: ${facts}`));
    } else if (scalars.version === 0) {
      earlyHellos.set(session.id, [type, id, protocolVersion, secret]);
    } else {
      callers.add(++scalars.lastCallerId, secret);
      callers.trim(this.#executor.rules.limits.answerMemoryLength);
      answer(session, id, [null, scalars.lastCallerId]);
    }
  }

  #onCommands(session: ClientSession, messages: readonly unknown[]): void {
    let answers: unknown[] = [];
    let room = MAX_LIST_LENGTH;
    for (const message of messages) {
      const stored = isRequest(message) && message[0] === COMMAND ? this.#onCommand(message) : INVALID;
      if (stored !== undefined) {
        room -= FIELDS_LENGTH + stored.length;
        if (room < 0 && answers.length > 0) {
          session.send(encode(answers));
          answers = [];
          room = MAX_LIST_LENGTH - FIELDS_LENGTH - stored.length;
        }
        answers.push([idOf(message), ...stored.outcome]);
      }
    }
    if (answers.length > 0) {
      session.send(encode(answers));
    }
  }

  /** @returns undefined for a late copy of a command that nobody waits for. */
  #onCommand(command: Command): StoredOutcome | undefined {
    const { 1: id, 2: callerId, 3: secret, 4: oldestPendingId, 5: key, 6: name, 7: input } = command;
    const { callers, keys } = this.#state;
    const { rules, nowMs } = this.#executor;
    const caller = callers.onCommand(callerId, secret, oldestPendingId);
    if (caller === undefined) {
      return refusal('CALLER_FORGOTTEN', `no caller has this id and secret: callerId=${callerId}`);
    }
    if (id < caller.oldestPendingId) {
      return undefined;
    }
    let stored = caller.answers.get(id);
    if (stored === undefined) {
      keys.expire(nowMs, rules.limits.keyTtlMs);
      const execution =
        key === null ? this.#executor.apply('commands', name, input) : this.#applyOnce(key, name, input);
      // Refusals are stored too. Otherwise a second copy could succeed after the caller was told "not applied".
      stored = { outcome: execution.outcome, length: execution.length };
      callers.store(caller, id, stored);
      callers.trim(rules.limits.answerMemoryLength);
      this.#trackDefect(execution, name);
      this.#onChange();
    }
    return stored;
  }

  #applyOnce(key: string, name: string, input: unknown): Execution {
    const { keys } = this.#state;
    const { rules, nowMs } = this.#executor;
    try {
      copier.copy(input, 'input', MAX_VALUE_LENGTH);
    } catch (error) {
      return refusal('INVALID_INPUT', messageOf(error));
    }
    const callHash = mixText(copier.hash, name);
    const first = keys.get(key);
    if (first !== undefined) {
      return first.callHash === callHash ? first : refusal('KEY_REUSED', `another call has used the key: key=${key}`);
    }
    const { keyMemoryLength } = rules.limits;
    if (keys.length >= keyMemoryLength) {
      return refusal('LIMIT_REACHED', `idempotency keys use all their memory: keyMemoryLength=${keyMemoryLength}`);
    }
    const execution = this.#executor.apply('commands', name, input);
    const { outcome, length } = execution;
    // A call that has not reached its handler may succeed after an upgrade.
    if (outcome[0] !== 'UNKNOWN_CALL' && outcome[0] !== 'INVALID_INPUT') {
      keys.add(key, { outcome, length, callHash, timeMs: nowMs });
    }
    return execution;
  }

  #onCursor(session: ClientSession, [, id, name, position, fingerprint]: Cursor): void {
    const { events } = this.#state;
    answer(session, id, events.checkHistory(position, fingerprint) ?? events.advance(name, position));
  }

  #onRead(session: ClientSession, [type, id, position, maxLength, fingerprint]: ReadEvents): void {
    const { events } = this.#state;
    const refused = events.checkHistory(position, fingerprint);
    if (refused !== undefined || position !== events.nextPosition) {
      answer(session, id, refused ?? events.read(position, maxLength));
      return;
    }
    const replaced = events.waiting.get(session.id);
    events.waiting.set(session.id, [type, id, position, maxLength]);
    if (replaced !== undefined && replaced[1] !== id) {
      answer(session, replaced[1], [null, []]);
    }
  }

  /** Answers the readers that wait. All of them wait for the same position. */
  #onChange(): void {
    const { events } = this.#state;
    this.#listener.onChange();
    if (events.waiting.size === 0) {
      return;
    }
    for (const [sessionId, [, id, position, maxLength]] of events.waiting) {
      if (position === events.nextPosition) {
        return;
      }
      events.waiting.delete(sessionId);
      answer(this.#cluster.session(sessionId), id, events.read(position, maxLength));
    }
  }

  #onAnnounce(session: ClientSession, message: AnnounceRequest): void {
    const [, memberId, memberCount, fromVersion, version, code, secret] = message;
    const { announcements, scalars } = this.#state;
    const principal = Buffer.from(session.encodedPrincipal).toString();
    const owner = ownerOf(session.responseChannel) ?? '';
    const hasMemberPrincipal = principal === '' || principal === MEMBER_PRINCIPAL;
    const isMember = owner.startsWith('member:') || (hasMemberPrincipal && !owner.startsWith('client:'));
    // A forged version would stop all members, again at each replay.
    if (secret !== scalars.memberSecret || !isMember) {
      const problem =
        secret === scalars.memberSecret
          ? `its principal is not ${MEMBER_PRINCIPAL}, or its key is that of a client`
          : 'its secret is wrong';
      const facts = `memberId=${memberId} clusterSessionId=${session.id} principal=${principal}`;
      this.defect = new AeronError('CLUSTER', `an announcement of a version is ignored: ${problem}: ${facts}`);
    } else if (fromVersion === scalars.version && version > fromVersion) {
      const announcement: Announce = [ANNOUNCE, memberId, memberCount, fromVersion, version, code];
      announcements.set(memberId, [session.id, announcement]);
      const all = Array.from(announcements.values(), ([, each]) => each);
      if (isAgreed(announcement, all)) {
        this.#begin(version, code);
      }
    }
  }

  #begin(version: number, code: string): void {
    const cluster = this.#cluster;
    const { announcements, earlyHellos, scalars } = this.#state;
    const executor = new Executor(cluster, this.#state, requireRules(this.#newest, version, code, cluster.logPosition));
    const isUpgrade = scalars.version > 0;
    announcements.clear();
    if (!isUpgrade || this.#requireSuccess(executor.migrate(), `version ${version} does not begin`)) {
      this.#executor = executor;
      scalars.version = version;
      scalars.code = code.split('+')[0] as string;
    }
    for (const [sessionId, hello] of earlyHellos) {
      earlyHellos.delete(sessionId);
      this.#onHello(cluster.session(sessionId) as ClientSession, hello);
    }
    this.#onChange();
    this.#listener.onSwitch(isUpgrade);
  }

  #status(): ServiceStatus {
    const { announcements, events, scalars } = this.#state;
    return {
      version: scalars.version,
      readyMembers: Array.from(announcements, ([memberId, [, [, , , , version, code]]]) => ({
        memberId,
        version,
        code,
      })),
      firstEventPosition: events.firstPosition,
      nextEventPosition: events.nextPosition,
      checkpoint: checkpointText(events.nextPosition, events.fingerprintAt(events.nextPosition) as number),
    };
  }

  #trackDefect(execution: Execution, name: string): Execution {
    if (execution.defect !== undefined) {
      this.#requireSuccess(execution, `the call ${name} has failed`);
    }
    return execution;
  }

  /** Checks the outcome of a handler that has no caller to receive its errors. */
  #requireSuccess({ outcome: [code, message], defect }: Execution, consequence: string): boolean {
    if (code !== null) {
      const text = `${consequence}, and its changes are undone: ${message}: code=${code}`;
      this.defect ??= new AeronError('CLUSTER', text, { cause: defect?.thrown });
    }
    return code === null;
  }
}

function answer(session: ClientSession | undefined, id: number | null, outcome: Outcome | undefined): void {
  if (outcome !== undefined) {
    session?.send(encode([id, ...outcome]));
  }
}

function idOf(message: unknown): number | null {
  return Array.isArray(message) && isCount(message[1]) ? (message[1] as number) : null;
}
