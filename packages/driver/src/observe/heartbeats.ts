// SPDX-License-Identifier: Apache-2.0
/** Finds the agents that hang. Such an agent can't report that itself, and its other counters still look fine. */
import type { AtomicBuffer, CountersReader } from '@aeron/core';
import { readCounters } from '@aeron/core/internal';

/** A thread counts as stuck if its heartbeat is older than this. */
export const STUCK_MS = 5000;

/**
 * Returns a problem for each agent whose heartbeat has stopped.
 *
 * @param typeId the type of the heartbeat counters. Their labels start with the name of the agent.
 * @param isWatched selects the counters by their keys.
 */
export function stuckAgents(
  counters: CountersReader,
  typeId: number,
  nowMs: number,
  isWatched: (key: AtomicBuffer) => boolean = () => true,
): string[] {
  const heartbeats = readCounters(counters, typeId, (id) =>
    isWatched(counters.getCounterKey(id))
      ? ([counters.getCounterLabel(id).split(' ', 1)[0], counters.getCounterValue(id)] as const)
      : undefined,
  );
  return findStuckAgents(heartbeats, nowMs);
}

/** Same as `stuckAgents`. @param heartbeats the name of each agent, and its last heartbeat as epoch time. */
export function findStuckAgents(
  heartbeats: readonly (readonly [string | undefined, number])[],
  nowMs: number,
): string[] {
  // The counter of a killed agent remains for some seconds next to the counter of the restarted agent, so only the
  // newest heartbeat counts.
  const newest = new Map(heartbeats.toSorted(([, a], [, b]) => a - b));
  return [...newest]
    .filter(([, timeMs]) => timeMs > 0 && nowMs - timeMs > STUCK_MS)
    .map(
      ([name, timeMs]) =>
        `${name} is making no progress, because its thread or its disk is hung: lastContactAgeMs=${Math.round(nowMs - timeMs)}`,
    );
}
