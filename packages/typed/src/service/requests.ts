// SPDX-License-Identifier: Apache-2.0
/** Applies requests and timers to the replicated state. Everything here is the same on all members. */

import type { ClientSession, Cluster, StandbyQuery } from '@aeron/cluster';
import { DISK_OK, requireLevel } from '@aeron/cluster/internal';
import { FORMATS, fail, mixText, newerVersion } from '@aeron/core/internal';
import {
  ACTIVATE,
  type Activate,
  ANNOUNCE,
  ANSWER_HEADER_LENGTH,
  type Announce,
  type Announcement,
  agedOutcomeFields,
  answerFields,
  type BuiltInCommand,
  type BuiltInName,
  COMMAND,
  type Command,
  decodeFirstVersion,
  decodeRequest,
  diskLimitsOf,
  encode,
  type FirstVersion,
  FrozenCopier,
  failure,
  type HandlerCall,
  type HandlerKind,
  HELLO,
  type Hello,
  idOf,
  isBuiltInCommand,
  isBuiltInQuery,
  isList,
  limitProblem,
  MAX_LIST_COUNT,
  MAX_LIST_LENGTH,
  MAX_VALUE_LENGTH,
  memoryLimitsOf,
  messageOf,
  NO_RULES,
  type Outcome,
  POOLS,
  type Pool,
  PROTOCOL_VERSION,
  QUERY,
  type Request,
  type Rules,
  type RulesInForce,
  SET_LIMIT,
  type ServiceStatus,
  type SetLimit,
  STATUS,
} from '@aeron/services/internal';
import {
  type Execution,
  type PackedOutcome,
  packed,
  refusal,
  restored,
  type StoredOutcome,
  storable,
  unpacked,
  workOfBytes,
} from '../machine/budgets.ts';
import { identityOf } from '../machine/identity.ts';
import { Replies, type Reply } from '../machine/replies.ts';
import type { Usage } from '../machine/shares.ts';
import type { Caller, ServiceState } from '../state/service-state.ts';
import { applyBuiltIn, checkRequest } from '../topics/service/built-in-commands.ts';
import { answerBuiltIn, type QueryOrigin } from '../topics/service/built-in-queries.ts';
import { applyStep } from '../topics/service/feeding.ts';
import { isNote, offerNotes, onNote } from '../topics/service/leader-notes.ts';
import { claimServiceTopics, createServiceTopics } from '../topics/service/service-topics.ts';
import { serveWorkers } from '../topics/service/shared-work.ts';
import { configureEvents } from '../topics/service/topic-commands.ts';
import { setTopicsTimer } from '../topics/service/topic-timer.ts';
import { WaitingReaders } from '../topics/service/waiting-readers.ts';
import { checkpointOf, Executor, type RequestDependencies } from './executor.ts';
import { forgotten, INVALID_MESSAGE, Screening } from './screening.ts';
import { onTimerEvent, setDiskLevel } from './timers.ts';
import { agreedLevel, isAgreed, NO_VERSION, requireRules } from './versions.ts';

/** A message begins no more commands when it has done the most work of this many. */
const COMMANDS_OF_WORK = 2;
const INVALID = refusal('INVALID_MESSAGE', INVALID_MESSAGE.message);
const SKIPPED = refusal(
  'HANDLER_FAILED',
  'the service hung on the message with this call, so an operator had it skipped',
);
const EXHAUSTED = refusal('NOT_STARTED', 'the commands before it in the same message have done too much work');
const READ_ONLY = failure('READ_ONLY', 'a standby serves only queries, and reads without the name of a consumer');
const OUT_OF_ORDER = refusal('OUT_OF_ORDER', 'a later publish of this client has been applied already');
const STARTING = failure('TOO_OLD', 'the standby has not caught up since its start');
const PUBLISH = 'aeron.publish';
const copier = new FrozenCopier('result');

/** A command, a query or a timer, as it was received. */
export interface Call {
  readonly kind: HandlerKind;
  readonly name: string;
  readonly caller: string;
  readonly input: unknown;
  readonly idempotencyKey: string | null;
  readonly traceparent: string | undefined;
}

export interface RequestListener {
  /** Must call `execute` once, and return its result. It sees no copy of a command that was answered before. */
  run(call: Call, execute: () => Execution): Execution;
  /** The same for a query about topics. The outcome is undefined while it waits. */
  runTopicQuery(name: string, answer: () => Outcome | undefined): Outcome | undefined;
  /** A version or an engine level has begun, a migration has failed, or the level was held or released. */
  onSwitch(isUpgrade: boolean): void;
  /** Messages were given up. Backups and repairs ask for them until a snapshot says so. */
  onLoss?(): void;
  /** A command, a timer or a migration has run. */
  onChange(): void;
  /** An entry has ended, and its answers are about to be sent. */
  onEntryEnd(): void;
}

export class Requests {
  readonly screening: Screening;
  readonly #dependencies: RequestDependencies;
  readonly #cluster: Cluster;
  readonly #state: ServiceState;
  readonly #replies: Replies;
  readonly #readers: WaitingReaders;
  readonly #newest: Rules;
  readonly #listener: RequestListener;
  #isMigrating = false;
  /** Whether the present message has a command whose handler has run. */
  #hasRun = false;

  /** @throws AgentTerminationError if this code lacks the version of the state. */
  constructor(cluster: Cluster, state: ServiceState, newest: Rules, listener: RequestListener) {
    const { version, outline } = state.scalars;
    const rules = version === 0 ? NO_RULES : requireRules(newest, version, outline, cluster.logPosition);
    this.#cluster = cluster;
    this.#state = state;
    this.#newest = newest;
    this.#listener = listener;
    this.#replies = new Replies(cluster);
    const parts = { cluster, state, replies: this.#replies };
    this.#dependencies = { ...parts, executor: new Executor(parts, rules) };
    this.#readers = new WaitingReaders(this.#dependencies);
    this.screening = new Screening(this.#dependencies, (session, request) => this.#query(session, request));
  }

  /** The rules of the current version. */
  get rules(): RulesInForce {
    return this.#dependencies.executor.rules;
  }

  /** How full each pool is. Ask only after the first version has begun. */
  usage(): Readonly<Record<Pool, Usage>> {
    return {
      ...this.#state.usage(this.rules),
      readers: this.#readers.shares.usage(POOLS.readers.limit),
      reserveLogLength: this.screening.reserveUsage,
    };
  }

  /** A message of the log. One without a session is from a service. */
  onMessage(session: ClientSession | undefined, message: unknown): void {
    this.#hasRun = false;
    if (session === undefined && isNote(message)) {
      onNote(this.#dependencies, message);
    } else if (session === undefined) {
      this.#onFirstVersion(decodeFirstVersion(message));
    } else if (isList(message) && message.length <= MAX_LIST_COUNT) {
      this.#onCommands(session, message);
    } else {
      this.#onRequest(session, message);
    }
    if (session !== undefined && !this.#hasRun && !this.#isMigrating) {
      this.#cluster.asQuery(() => this.screening.isJunk(session, message) && this.#cluster.markRefused());
    }
    this.#endEntry();
  }

  /** Runs no code of the user. The refusal of a command is stored, so the copies that follow get it too. */
  onSkippedMessage(session: ClientSession, message: unknown): void {
    for (const each of isList(message) ? message.slice(0, MAX_LIST_COUNT) : [message]) {
      const request = decodeRequest(each);
      const stored = request?.type === COMMAND ? this.#onCommand(session, request, SKIPPED) : packed(SKIPPED);
      this.#replies.answerCommand(session, idOf(each), stored);
    }
    this.#endEntry();
  }

  /** Only the leader runs it, also if it has come through the log. It must change nothing. */
  onQuery(session: ClientSession, message: unknown): void {
    this.#replies.answer(session, idOf(message), this.#query(session, decodeRequest(message)));
    this.#replies.flush();
  }

  /** It must change nothing. The outcome of a read is sent as a result that begins with the age. */
  onStandbyQuery(session: ClientSession, message: unknown, query: StandbyQuery): 'wait' | undefined {
    const outcome = this.#standbyOutcome(session, decodeRequest(message), query);
    if (outcome !== undefined) {
      session.send(encode(answerFields(idOf(message), outcome)));
    }
    this.#replies.flush();
    return outcome === undefined ? 'wait' : undefined;
  }

  /** @returns undefined while a read waits for messages. */
  #standbyOutcome(session: ClientSession, request: Request | undefined, query: StandbyQuery): Outcome | undefined {
    const { ageMs } = query;
    if (ageMs === Number.POSITIVE_INFINITY) {
      return STARTING;
    }
    if (request === undefined) {
      return INVALID.outcome;
    }
    if (![QUERY, STATUS].includes(request.type)) {
      return READ_ONLY;
    }
    const outcome = this.#query(session, request, query);
    return outcome && { code: null, result: agedOutcomeFields({ ageMs, outcome }) };
  }

  /** @param atStandby undefined on the leader. @returns undefined while a query about a topic waits. */
  #query(session: ClientSession, request: Request | undefined, atStandby?: StandbyQuery): Outcome | undefined {
    if (request?.type === STATUS) {
      const { outcome } = checkRequest(this.#dependencies, session, 'status', false);
      return outcome.code === null ? { code: null, result: this.#status() } : outcome;
    }
    if (request?.type !== QUERY) {
      return INVALID.outcome;
    }
    const { id, name, input } = request;
    if (isBuiltInQuery(name)) {
      const origin: QueryOrigin =
        atStandby === undefined
          ? { at: 'leader', session, readers: this.#readers, requestId: id }
          : { at: 'standby', session, query: atStandby };
      return this.#listener.runTopicQuery(name, () => answerBuiltIn(this.#dependencies, origin, name, input));
    }
    const call = callOf('queries', request, identityOf(session));
    const { executor } = this.#dependencies;
    const execution = this.#listener.run(call, () => executor.query(call.name, call.input, call.caller));
    return this.#replies.track(execution, call.name).outcome;
  }

  onTimer(timerId: number): void {
    onTimerEvent(this.#dependencies, timerId, (name, input) => {
      const execute = (): Execution => this.#dependencies.executor.apply('timers', name, input);
      const execution = this.#listener.run(callOf('timers', { name, input, traceparent: undefined }, ''), execute);
      this.#listener.onChange();
      return execution;
    });
    this.#endEntry();
  }

  /** If the disks are still low, the next entry says so. A leader of the reference could never end that state. */
  onNewTerm(): void {
    setDiskLevel(this.#dependencies, DISK_OK);
    this.#replies.flush();
  }

  onSessionClose(session: ClientSession): void {
    this.#state.onSessionClose(session.id);
    this.#readers.onSessionClose(session.id);
    this.#readers.serveWaiting();
    this.#listener.onChange();
  }

  onNewLeader(): void {
    this.#readers.onNewLeader();
  }

  /** Each leader of a new cluster offers one. The first in the log counts. */
  #onFirstVersion(first: FirstVersion | undefined): void {
    const { scalars, tables } = this.#state;
    if (first !== undefined && scalars.version === 0) {
      const { version, outline, secret } = first;
      requireLevel(this.#state.engine, first.engineLevel);
      scalars.engineLevel = first.engineLevel;
      const rules = requireRules(this.#newest, version, outline, this.#cluster.logPosition);
      scalars.memberSecret = secret;
      scalars.heapLength = first.heapLength;
      scalars.diskLength = first.diskLength;
      scalars.reserveLength = first.reserveLength;
      tables.declare(rules.tables);
      this.#begin(new Executor(this.#dependencies, rules), outline);
      this.#listener.onSwitch(false);
    }
  }

  #endEntry(): void {
    if (!this.#isMigrating) {
      if (this.#state.topics.dueWork.size > 0) {
        serveWorkers(this.#dependencies);
      }
      setTopicsTimer(this.#dependencies);
      this.#listener.onEntryEnd();
      this.#replies.flush();
      if (this.#state.topics.notes.due.length > 0) {
        offerNotes(this.#dependencies);
      }
      this.#readers.serveWaiting();
    }
  }

  #onRequest(session: ClientSession, message: unknown): void {
    const request = decodeRequest(message);
    if (request === undefined || request.type === COMMAND) {
      const outcome = request === undefined ? packed(INVALID) : this.#onCommand(session, request);
      this.#replies.answerCommand(session, idOf(message), outcome);
      return;
    }
    switch (request.type) {
      case HELLO:
        this.#onHello(session, request);
        break;
      case ANNOUNCE:
        this.#onAnnounce(session, request);
        break;
      case ACTIVATE:
        this.#onActivate(session, request);
        break;
      case SET_LIMIT:
        this.#replies.answer(session, request.id, this.#onSetLimit(session, request));
        break;
      default:
        this.#cluster.asQuery(() => this.onQuery(session, message));
    }
  }

  #onHello(session: ClientSession, hello: Hello): void {
    const { id, protocolVersion, secret } = hello;
    const { scalars, callers, earlyHellos } = this.#state;
    const newer = newerVersion(FORMATS.envelope, protocolVersion);
    if (newer !== undefined) {
      // The data lets a newer client say hello again, in a version that both know.
      this.#replies.answer(session, id, { ...failure('FORMAT_TOO_NEW', newer.message), data: PROTOCOL_VERSION });
    } else if (protocolVersion !== PROTOCOL_VERSION) {
      const facts = `protocolVersion=${protocolVersion} supported=${PROTOCOL_VERSION}`;
      this.#replies.answer(session, id, failure('INVALID_MESSAGE', `unknown version of the envelope: ${facts}`));
    } else if (scalars.version === 0) {
      earlyHellos.set(session.id, hello);
    } else {
      const { nowMs } = this.#dependencies.executor;
      callers.add(++scalars.lastCallerId, identityOf(session), secret, nowMs);
      callers.trim(identityOf(session), nowMs, this.rules.limits);
      this.#replies.answer(session, id, { code: null, result: scalars.lastCallerId });
    }
  }

  #onCommands(session: ClientSession, messages: readonly unknown[]): void {
    const { work } = this.#state;
    const workEnd = work.total + COMMANDS_OF_WORK * this.rules.limits.maxWork;
    let list: Reply | undefined;
    let room = 0;
    for (const message of messages) {
      const request = decodeRequest(message);
      // A publish that came again later would lose its place. Its work is bounded by its length.
      const refused =
        work.total < workEnd || (request?.type === COMMAND && request.name === PUBLISH) ? undefined : EXHAUSTED;
      const stored = request?.type === COMMAND ? this.#onCommand(session, request, refused) : packed(INVALID);
      // Beyond the budget, a long answer is not sent again. A client that lacks it repeats its command later.
      if (stored !== undefined && (refused === undefined || stored.length <= MAX_LIST_LENGTH)) {
        work.total += workOfBytes(stored.length);
        room -= ANSWER_HEADER_LENGTH + stored.length;
        if (list === undefined || room < 0) {
          list = this.#replies.beginList(session);
          room = MAX_LIST_LENGTH - ANSWER_HEADER_LENGTH - stored.length;
        }
        this.#replies.addToList(list, request?.type === COMMAND ? request.id : idOf(message), stored);
      }
    }
  }

  /**
   * @param refused takes the place of running the command.
   * @returns undefined for a late copy of a command that nobody waits for.
   */
  #onCommand(session: ClientSession, command: Command, refused?: StoredOutcome): PackedOutcome | undefined {
    const { id, callerId, secret, oldestPendingId, idempotencyKey: key, step, name, input } = command;
    const { callers, keys } = this.#state;
    const { executor } = this.#dependencies;
    const { nowMs, rules } = executor;
    const identity = identityOf(session);
    const caller = callers.onCommand(callerId, identity, secret, refused === EXHAUSTED ? 0 : oldestPendingId, nowMs);
    if (caller === undefined) {
      return packed(refusal('CALLER_FORGOTTEN', forgotten(callerId).message));
    }
    if (id < caller.oldestPendingId) {
      return undefined;
    }
    const stored = callers.answerOf(caller, id);
    if (stored !== undefined) {
      return restored(stored);
    }
    keys.expire(nowMs, rules.limits);
    const call = callOf('commands', command, identity, key);
    const apply = (): Execution => {
      if (isBuiltInCommand(name)) {
        return this.#applyBuiltIn(session, caller, name, command);
      }
      if (step !== undefined) {
        return applyStep(this.#dependencies, session, step, () => executor.apply('commands', name, input, identity));
      }
      return key === null
        ? executor.apply('commands', name, input, identity)
        : this.#applyOnce(identity, key, name, input);
    };
    const execution = this.#listener.run(call, refused === undefined ? apply : () => refused);
    this.#hasRun ||= execution.hasRun === true;
    // Refusals are stored too. Otherwise a second copy could succeed after the caller was told "not applied".
    const outcome = execution.packed ?? packed(execution);
    callers.store(caller, id, storable(outcome));
    callers.trim(identity, nowMs, rules.limits);
    this.#listener.onChange();
    this.#replies.track(execution, name);
    return outcome;
  }

  /** A publish that one leader has refused before the log can reach the next one, behind a later publish. */
  #applyBuiltIn(session: ClientSession, caller: Caller, name: BuiltInCommand, command: Command): Execution {
    const { id } = command;
    if (name === PUBLISH && id < caller.lastPublishId) {
      return OUT_OF_ORDER;
    }
    caller.lastPublishId = name === PUBLISH ? id : caller.lastPublishId;
    const execution = applyBuiltIn(this.#dependencies, session, name, command);
    if (name === 'aeron.acceptLoss' && execution.outcome.code === null) {
      this.#listener.onLoss?.();
    } else if (name === 'aeron.holdLevel' && execution.outcome.code === null) {
      this.#listener.onSwitch(false);
    } else if (name === 'aeron.delete' || name === 'aeron.removeCaller') {
      createServiceTopics(this.#state.topics, this.#dependencies.executor);
    }
    return execution;
  }

  #applyOnce(identity: string, key: string, name: string, input: unknown): Execution {
    const { keys } = this.#state;
    const { executor } = this.#dependencies;
    const { rules, nowMs } = executor;
    try {
      copier.copy(input, 'input', MAX_VALUE_LENGTH);
    } catch (error) {
      return refusal('INVALID_INPUT', messageOf(error));
    }
    const callHash = mixText(copier.hash, name);
    const scope = { owner: identity };
    const first = keys.get(scope, key);
    if (first !== undefined) {
      return first.callHash === callHash
        ? {
            outcome: unpacked(first.outcome),
            length: first.outcome.length,
            isRepeated: true,
            packed: restored(first.outcome),
          }
        : refusal('KEY_REUSED', `another call has used the key: key=${key}`);
    }
    const { keyMemoryLength, keyTtlMs } = rules.limits;
    const usage = keys.makeRoom(scope, nowMs, rules.limits);
    if (usage.used >= usage.limit) {
      const facts = `keyMemoryLength=${keyMemoryLength} keyTtlMs=${keyTtlMs}`;
      return refusal('LIMIT_REACHED', `the idempotency keys of this caller use all their memory: ${facts}`);
    }
    const execution = executor.apply('commands', name, input, identity);
    // After these refusals the same call may succeed later, so they do not use up a key.
    if (!execution.hasRun || execution.outcome.code === 'LIMIT_REACHED' || execution.outcome.code === 'DISK_FULL') {
      return execution;
    }
    execution.packed = packed(execution);
    keys.add(scope, key, { outcome: storable(execution.packed), callHash, timeMs: nowMs });
    return execution;
  }

  #onAnnounce(session: ClientSession, { announcement, secret }: Announce): void {
    const { memberId, fromVersion, version, needsActivation, engineLevel } = announcement;
    const { announcements, scalars } = this.#state;
    const hasVersion = fromVersion === scalars.version && version > Math.max(fromVersion, scalars.failedVersion);
    if (session.keyRole === 'replica') {
      return; // a standby announces too, but an upgrade does not wait for it
    }
    // A forged version would stop all members, again at each replay.
    if (secret !== scalars.memberSecret || this.#permission(session, 'announce').code !== null) {
      const problem = secret === scalars.memberSecret ? 'it is not from a member' : 'its secret is wrong';
      const facts = `memberId=${memberId} clusterSessionId=${session.id} principal=${identityOf(session)}`;
      // It is no failure of the entry, or any client could make all answers wait for a vote.
      this.#cluster.asQuery(() =>
        this.#cluster.reportFailure(`an announcement of a version is ignored: ${problem}: ${facts}`),
      );
    } else if (hasVersion || engineLevel > scalars.engineLevel) {
      const kept = hasVersion ? announcement : { ...announcement, ...NO_VERSION, engineLevel };
      announcements.set(memberId, { sessionId: session.id, announcement: kept });
      this.#raiseLevel(kept);
      if (hasVersion && !needsActivation && isAgreed(announcement, this.#announced())) {
        this.#upgrade(announcement, () => undefined);
      }
    } else {
      announcements.delete(memberId);
    }
  }

  #raiseLevel(latest: Announcement): void {
    const { announcements, engine, scalars } = this.#state;
    const all = Array.from(announcements.values(), ({ announcement }) => announcement);
    const level = agreedLevel(latest, all);
    if (level > scalars.engineLevel && !scalars.isLevelHeld) {
      requireLevel(engine, level);
      scalars.engineLevel = level;
      this.#listener.onSwitch(true);
    }
  }

  #onActivate(session: ClientSession, { id, version }: Activate): void {
    const { scalars } = this.#state;
    const answer = (outcome: Outcome): void => this.#replies.answer(session, id, outcome);
    const permission = this.#permission(session, 'activate');
    const ready = this.#announced().filter((each) => each.version === version);
    const agreed = ready.find((each) => isAgreed(each, ready));
    if (permission.code !== null || version === scalars.version) {
      answer(permission);
    } else if (version > 0 && version === scalars.failedVersion) {
      answer(failure('HANDLER_FAILED', `the migration of this version has failed: version=${version}`));
    } else if (agreed !== undefined) {
      this.#upgrade(agreed, answer);
    } else {
      const facts = `version=${version} currentVersion=${scalars.version} readyMembers=${ready.map((each) => each.memberId)}`;
      answer(failure('NOT_READY', `not all members run this as their next version: ${facts}`));
    }
  }

  #onSetLimit(session: ClientSession, { name, length }: SetLimit): Outcome {
    const { scalars } = this.#state;
    const permission = this.#permission(session, 'setLimit');
    const problem = limitProblem(name, length);
    if (permission.code !== null) {
      return permission;
    }
    if (problem !== undefined) {
      return failure('INVALID_INPUT', problem);
    }
    if (scalars.version === 0) {
      return failure('NOT_READY', 'the first version of the service has not begun');
    }
    const others = Object.entries(scalars.operatorLimits).filter(([each]) => each !== name);
    scalars.operatorLimits = Object.fromEntries(length === null ? others : [...others, [name, length]]);
    const declared = requireRules(this.#newest, scalars.version, scalars.outline, this.#cluster.logPosition);
    this.#dependencies.executor = new Executor(this.#dependencies, declared);
    configureEvents(this.#dependencies);
    return { code: null, result: this.#status() };
  }

  #permission(session: ClientSession, name: BuiltInName): Outcome {
    return this.#replies.track(checkRequest(this.#dependencies, session, name, true), 'of a permission').outcome;
  }

  /** The announcements of a version of the service. */
  #announced(): Announcement[] {
    const all = Array.from(this.#state.announcements.values(), ({ announcement }) => announcement);
    return all.filter(({ version }) => version !== NO_VERSION.version);
  }

  #upgrade({ version, outline }: Announcement, onEnd: (outcome: Outcome) => void): void {
    const rules = requireRules(this.#newest, version, outline, this.#cluster.logPosition);
    const executor = new Executor(this.#dependencies, rules, this.#state.tables.copy());
    this.#isMigrating = true;
    this.#cluster.continueEntry(this.#migrate(executor, outline, onEnd));
  }

  *#migrate(executor: Executor, outline: string, onEnd: (outcome: Outcome) => void): Generator<void> {
    const { announcements, scalars } = this.#state;
    const { version } = executor.rules;
    const execution = yield* executor.migrate();
    announcements.clear();
    const consequence = `version ${version} never begins; repair it under a higher number. Its migration has failed`;
    if (this.#replies.requireSuccess(execution, consequence)) {
      this.#begin(executor, outline);
    } else {
      scalars.failedVersion = version;
    }
    onEnd(execution.outcome);
    this.#listener.onSwitch(true);
    this.#isMigrating = false;
    this.#endEntry();
  }

  #begin(executor: Executor, outline: string): void {
    const { earlyHellos, scalars } = this.#state;
    this.#dependencies.executor = executor;
    scalars.version = executor.rules.version;
    scalars.outline = outline;
    configureEvents(this.#dependencies);
    claimServiceTopics(this.#state.topics, executor);
    for (const [sessionId, hello] of earlyHellos) {
      earlyHellos.delete(sessionId);
      this.#onHello(this.#cluster.session(sessionId) ?? fail('an early hello has outlived its session'), hello);
    }
    this.#listener.onChange();
  }

  #status(): ServiceStatus {
    const { scalars } = this.#state;
    return {
      version: scalars.version,
      readyMembers: this.#announced().map(({ memberId, version }) => ({ memberId, version })),
      failedVersion: scalars.failedVersion,
      engineLevel: scalars.engineLevel,
      isLevelHeld: scalars.isLevelHeld,
      checkpoint: checkpointOf(this.#state),
      tableMemoryUsed: this.#state.tableMemoryUsed,
      memoryLimits: memoryLimitsOf(this.rules),
      diskLimits: diskLimitsOf(this.rules),
    };
  }
}

function callOf(
  kind: HandlerKind,
  { name, input, traceparent }: Omit<HandlerCall, 'id'>,
  caller: string,
  idempotencyKey: string | null = null,
): Call {
  return { kind, name, caller, input, idempotencyKey, traceparent };
}
