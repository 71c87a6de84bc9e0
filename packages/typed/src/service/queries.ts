// SPDX-License-Identifier: Apache-2.0
/** Serves queries. Only one member runs a query, so nothing here may change the replicated state. */

import type { ClientSession, StandbyQuery } from '@aeron/cluster';
import { isBuiltInQuery, type Outcome, QUERY, type Request, STATUS } from '@aeron/service-protocol/internal';
import { identityOf } from '../machine/identity.ts';
import { checkRequest } from '../topics/service/built-in-commands.ts';
import { statusOf } from './administration.ts';
import type { RequestDependencies } from './executor.ts';
import { callOf, type RequestListener } from './request-listener.ts';
import type { TopicCalls } from './topic-calls.ts';
import { INVALID_MESSAGE } from './validation.ts';

export class Queries {
  readonly #dependencies: RequestDependencies;
  readonly #listener: RequestListener;
  readonly #topics: TopicCalls;

  constructor(dependencies: RequestDependencies, listener: RequestListener, topics: TopicCalls) {
    this.#dependencies = dependencies;
    this.#listener = listener;
    this.#topics = topics;
  }

  /**
   * Responds to a query. `request` is undefined if it is invalid, and `atStandby` is undefined on the leader.
   * @returns undefined if the query is a long poll that is still pending.
   */
  respond(session: ClientSession, request: Request | undefined, atStandby?: StandbyQuery): Outcome | undefined {
    if (request?.type === STATUS) {
      const { outcome } = checkRequest(this.#dependencies, session, 'status', false);
      return outcome.code === null ? { code: null, result: statusOf(this.#dependencies) } : outcome;
    }
    if (request?.type !== QUERY) {
      return INVALID_MESSAGE;
    }
    if (isBuiltInQuery(request.name)) {
      return this.#topics.respondToQuery(session, request.name, request, atStandby);
    }
    const call = callOf('queries', request, identityOf(session));
    const { executor, replies } = this.#dependencies;
    const execution = this.#listener.run(call, () =>
      executor.query(call.name, call.input, call.caller, request.ignoredFields),
    );
    return replies.recordUndeclaredError(execution, call.name).outcome;
  }
}
