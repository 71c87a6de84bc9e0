// SPDX-License-Identifier: Apache-2.0
/**
 * Gives queries to the service. They are not log entries, so they can't act on the cluster, and no digest has their
 * answers.
 */
import type { SessionQueryFlyweight } from '@aeron/codecs/cluster';
import type { LogEntriesDependencies } from './log-entries.ts';

export type QueryDependencies = Pick<LogEntriesDependencies, 'service' | 'callbacks' | 'sessions' | 'state'>;

/**
 * The position of a query is committed, so a leading service reaches it without another message of the module.
 *
 * @returns false if the query has to wait for that.
 */
export function answerQuery(
  { service, callbacks, sessions, state }: QueryDependencies,
  query: SessionQueryFlyweight,
): boolean {
  if (state.role !== 'LEADER') {
    return true; // the client repeats it with the next leader
  }
  if (state.logPosition < query.logPosition || callbacks.isWithinEntry) {
    return false;
  }
  const session = sessions.get(query.clusterSessionId);
  if (session !== undefined) {
    const { buffer, payloadOffset, payloadLength } = query;
    callbacks.attempt('onQuery', () => service.onQuery?.(session, buffer, payloadOffset, payloadLength));
  }
  return true;
}
