// SPDX-License-Identifier: Apache-2.0
/** Routes each log entry and query to the right part of a typed service. All members apply entries in the same way. */

import type { ClientSession, Cluster, StandbyQuery } from '@aeron/cluster';
import { DISK_OK } from '@aeron/cluster/internal';
import {
  ACTIVATE,
  ANNOUNCE,
  COMMAND,
  decodeFirstVersion,
  decodeRequest,
  type EffectiveRules,
  encode,
  HELLO,
  isList,
  MAX_LIST_COUNT,
  NO_RULES,
  type Resource,
  type Rules,
  responseFields,
  responseIdOf,
  SET_LIMIT,
} from '@aeron/service-protocol/internal';
import type { Execution } from '../machine/budgets.ts';
import type { Usage } from '../machine/caller-quotas.ts';
import { Replies } from '../machine/replies.ts';
import type { ServiceState } from '../state/service-state.ts';
import { isLeaderEntry, onLeaderEntry } from '../topics/service/leader-entries.ts';
import { TimeEstimate } from '../topics/service/time-estimate.ts';
import { setTopicsTimer } from '../topics/service/topic-timer.ts';
import { recordNewLeader } from '../topics/store/wall-time.ts';
import { setLimit } from './administration.ts';
import { Commands } from './commands.ts';
import { Executor, type RequestDependencies } from './executor.ts';
import { onHello } from './hellos.ts';
import { Queries } from './queries.ts';
import { callOf, type RequestListener } from './request-listener.ts';
import { respondAtStandby } from './standby-queries.ts';
import { onTimerEvent, setDiskLevel } from './timers.ts';
import { TopicCalls } from './topic-calls.ts';
import { Upgrades } from './upgrades.ts';
import { Validation } from './validation.ts';
import { requireRules } from './versions.ts';

export class Requests {
  readonly validation: Validation;
  readonly time: TimeEstimate;
  readonly #dependencies: RequestDependencies;
  readonly #cluster: Cluster;
  readonly #state: ServiceState;
  readonly #replies: Replies;
  readonly #newestRules: Rules;
  readonly #listener: RequestListener;
  readonly #topics: TopicCalls;
  readonly #commands: Commands;
  readonly #queries: Queries;
  readonly #upgrades: Upgrades;

  /** @throws AgentTerminationError if the deployed code lacks the service version that the state uses. */
  constructor(cluster: Cluster, state: ServiceState, newest: Rules, listener: RequestListener) {
    const { version, schemaHash } = state.scalars;
    const rules = version === 0 ? NO_RULES : requireRules(newest, version, schemaHash, cluster);
    this.#cluster = cluster;
    this.#state = state;
    this.#newestRules = newest;
    this.#listener = listener;
    this.#replies = new Replies(cluster);
    const parts = { cluster, state, replies: this.#replies };
    this.time = new TimeEstimate(cluster);
    this.#dependencies = { ...parts, time: this.time, executor: new Executor(parts, rules) };
    this.#topics = new TopicCalls(this.#dependencies, listener);
    this.#commands = new Commands(this.#dependencies, listener, this.#topics);
    this.#queries = new Queries(this.#dependencies, listener, this.#topics);
    this.#upgrades = new Upgrades(this.#dependencies, listener, newest, () => this.#endEntry());
    this.validation = new Validation(this.#dependencies, newest, (session, request) =>
      this.#queries.respond(session, request),
    );
  }

  /** The rules of the current version. */
  get rules(): EffectiveRules {
    return this.#dependencies.executor.rules;
  }

  /** How much of each limited resource is in use. Call it only after the first version is active. */
  usage(): Readonly<Record<Resource, Usage>> {
    return {
      ...this.#state.usage(this.rules),
      readers: this.#topics.readerUsage,
      reserveLogBytes: this.validation.reserveUsage,
    };
  }

  /** Applies a message from the log. `session` is undefined if the leader's service sent it. */
  onMessage(session: ClientSession | undefined, message: unknown): void {
    this.#commands.hasRun = false;
    if (session === undefined && isLeaderEntry(message)) {
      onLeaderEntry(this.#dependencies, message);
    } else if (session === undefined) {
      this.#upgrades.onFirstVersion(decodeFirstVersion(message));
    } else if (isList(message) && message.length <= MAX_LIST_COUNT) {
      this.#commands.onList(session, message);
    } else {
      this.#onRequest(session, message);
    }
    if (session !== undefined && !this.#commands.hasRun && !this.#upgrades.isMigrating) {
      this.#cluster.asQuery(() => this.validation.isInvalid(session, message) && this.#cluster.markRejected());
    }
    this.#endEntry();
  }

  /** Rejects a log message that an operator has marked to be skipped. */
  onSkippedMessage(session: ClientSession, message: unknown): void {
    this.#commands.onSkippedMessage(session, message);
    this.#endEntry();
  }

  /** Runs a query. Only the leader does so, even if the query came through the log, so it must not change the state. */
  onQuery(session: ClientSession, message: unknown): void {
    this.#replies.respond(session, responseIdOf(message), this.#queries.respond(session, decodeRequest(message)));
    this.#replies.flush();
  }

  /** Serves a query on a standby, without changing the state. @returns 'wait' while a long poll is pending. */
  onStandbyQuery(session: ClientSession, message: unknown, query: StandbyQuery): 'wait' | undefined {
    const outcome = respondAtStandby(this.#queries, session, decodeRequest(message), query);
    if (outcome !== undefined) {
      session.send(encode(responseFields(responseIdOf(message), outcome)));
    }
    this.#replies.flush();
    return outcome === undefined ? 'wait' : undefined;
  }

  onTimer(timerId: number): void {
    onTimerEvent(this.#dependencies, timerId, (name, input, trace) => {
      const execute = (): Execution => this.#dependencies.executor.apply('timers', name, input, '', trace);
      const execution = this.#listener.run(callOf('timers', { name, input, trace }, ''), execute);
      this.#listener.onChange();
      return execution;
    });
    this.#endEntry();
  }

  /**
   * Resets the disk level at each leadership term, because a Java leader never reports that space is available again.
   * If space is still low, a leader of this implementation reports that in its next entry.
   */
  onNewTerm(): void {
    const { scalars, topics } = this.#state;
    setDiskLevel(this.#dependencies, DISK_OK);
    recordNewLeader(scalars, this.#dependencies.executor.nowMs);
    topics.wakeAt(scalars.timeAheadUntilMs);
    setTopicsTimer(this.#dependencies);
    this.#replies.flush();
  }

  onSessionClose(session: ClientSession): void {
    this.#topics.readers.onSessionClose(session.id, this.#state.onSessionClose(session.id));
    this.#listener.onChange();
  }

  onNewLeader(): void {
    this.#topics.readers.onNewLeader();
  }

  #onRequest(session: ClientSession, message: unknown): void {
    const request = this.#dependencies.executor.decodeLogged(message);
    if (request === undefined || request.type === COMMAND) {
      this.#commands.onCommand(session, responseIdOf(message), request);
      return;
    }
    switch (request.type) {
      case HELLO:
        onHello(this.#dependencies, session, request);
        break;
      case ANNOUNCE:
        this.#upgrades.onAnnounce(session, request);
        break;
      case ACTIVATE:
        this.#upgrades.onActivate(session, request);
        break;
      case SET_LIMIT:
        this.#replies.respond(session, request.id, setLimit(this.#dependencies, this.#newestRules, session, request));
        break;
      default:
        this.#cluster.asQuery(() => this.onQuery(session, message));
    }
  }

  /** Sends the responses of a log entry. If the entry started a migration, they are deferred until that finishes. */
  #endEntry(): void {
    if (!this.#upgrades.isMigrating) {
      this.#topics.beforeResponses();
      this.#listener.onEntryEnd();
      this.#replies.flush();
      this.#topics.afterResponses();
    }
  }
}
