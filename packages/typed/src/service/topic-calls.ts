// SPDX-License-Identifier: Apache-2.0
/** Passes a typed service's requests to the topic engine, and holds the pending long-poll reads. */

import type { ClientSession, StandbyQuery } from '@aeron/cluster';
import {
  type BuiltInCommand,
  type BuiltInQuery,
  type Command,
  type HandlerCall,
  type Outcome,
  RESOURCES,
} from '@aeron/service-protocol/internal';
import { type Execution, rejection } from '../machine/budgets.ts';
import type { Usage } from '../machine/caller-quotas.ts';
import { identityOf } from '../machine/identity.ts';
import type { RegisteredClient } from '../state/service-state.ts';
import { applyBuiltIn } from '../topics/service/built-in-commands.ts';
import { type QueryOrigin, respondToBuiltIn } from '../topics/service/built-in-queries.ts';
import { offerLeaderEntries } from '../topics/service/leader-entries.ts';
import { createServiceTopics } from '../topics/service/service-topics.ts';
import { serveWorkers } from '../topics/service/shared-work.ts';
import { setTopicsTimer } from '../topics/service/topic-timer.ts';
import { WaitingReaders } from '../topics/service/waiting-readers.ts';
import { recordEntryTime } from '../topics/store/wall-time.ts';
import type { RequestDependencies } from './executor.ts';
import type { RequestListener } from './request-listener.ts';

export const PUBLISH = 'aeron.publish';
const OUT_OF_ORDER = rejection('OUT_OF_ORDER', 'a later publish from this client was already applied');

export class TopicCalls {
  readonly readers: WaitingReaders;
  readonly #dependencies: RequestDependencies;
  readonly #listener: RequestListener;

  constructor(dependencies: RequestDependencies, listener: RequestListener) {
    this.#dependencies = dependencies;
    this.#listener = listener;
    this.readers = new WaitingReaders(dependencies);
  }

  /** How much of the quota for pending long-poll reads is in use. */
  get readerUsage(): Usage {
    return this.readers.quotas.usage(RESOURCES.readers.limit);
  }

  applyCommand(session: ClientSession, client: RegisteredClient, name: BuiltInCommand, command: Command): Execution {
    const { id } = command;
    // Reject a publish if a later one from the same client was already applied. That can happen if one leader rejects a
    // publish, and a duplicate of it reaches the next leader.
    if (name === PUBLISH && id < client.lastPublishId) {
      return OUT_OF_ORDER;
    }
    client.lastPublishId = name === PUBLISH ? id : client.lastPublishId;
    const call = { name, caller: identityOf(session), input: command.input, nowMs: this.#dependencies.executor.nowMs };
    const execute = (): Execution => applyBuiltIn(this.#dependencies, session, name, command);
    const execution = this.#listener.runBuiltIn?.(call, execute) ?? execute();
    if (name === 'aeron.acceptLoss' && execution.outcome.code === null) {
      this.#listener.onLossAccepted?.();
    } else if (name === 'aeron.holdFeatureLevel' && execution.outcome.code === null) {
      this.#listener.onSwitch(false);
    } else if (name === 'aeron.delete' || name === 'aeron.removeCaller') {
      createServiceTopics(this.#dependencies.state.topics, this.#dependencies.executor);
    }
    return execution;
  }

  /** Serves a built-in query. `atStandby` is undefined on the leader. @returns undefined for a pending long poll. */
  respondToQuery(
    session: ClientSession,
    name: BuiltInQuery,
    { id, input }: Pick<HandlerCall, 'id' | 'input'>,
    atStandby: StandbyQuery | undefined,
  ): Outcome | undefined {
    const origin: QueryOrigin =
      atStandby === undefined
        ? { at: 'leader', session, readers: this.readers, requestId: id }
        : { at: 'standby', session, query: atStandby };
    return this.#listener.runTopicQuery(name, () => respondToBuiltIn(this.#dependencies, origin, name, input));
  }

  /** Runs at the end of each log entry, before its responses are sent. Dispatches deliverable messages to workers. */
  beforeResponses(): void {
    recordEntryTime(this.#dependencies.state.scalars, this.#dependencies.executor.nowMs);
    if (this.#dependencies.state.topics.consumersToDispatch.size > 0) {
      serveWorkers(this.#dependencies);
    }
    setTopicsTimer(this.#dependencies);
  }

  /** Runs after a log entry's responses are sent. Completes the long-poll reads for which the entry added messages. */
  afterResponses(): void {
    if (this.#dependencies.state.topics.leaderEntries.due.length > 0) {
      offerLeaderEntries(this.#dependencies);
    }
    this.readers.serveWaiting();
  }
}
