// SPDX-License-Identifier: Apache-2.0
import { type Task, until } from '@aeron/archive/internal';
import type { AppendTermEvent } from '../../consensus/effects.ts';
import type { TermEventAppended } from '../../consensus/inputs.ts';
import type { LogContext } from './log-context.ts';

/** The first entry of a term: with it, everything before is committed for good. */
export function* appendTermEvent(
  { clusterClock, config, publisher }: LogContext,
  { leadershipTermId, termBaseLogPosition }: AppendTermEvent,
): Task<TermEventAppended> {
  const logPosition = yield* until('APPEND_TERM_EVENT', () =>
    publisher.appendNewTerm({
      leadershipTermId,
      termBaseLogPosition,
      leaderMemberId: config.clusterMemberId,
      timestamp: clusterClock.time(),
      appVersion: config.appVersion,
      timeUnit: config.timeUnit,
    }),
  );
  return { type: 'termEventAppended', logPosition };
}
