// SPDX-License-Identifier: Apache-2.0
/** Detects hung agents by their heartbeats. A hung agent can't report that, and its other counters look normal. */
import type { AtomicBuffer, CountersReader } from '@aeron/core';
import { readCounters } from '@aeron/core/internal';

/** A thread counts as stuck if its heartbeat is older than this. */
export const STUCK_AFTER_MS = 5000;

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
      ? ([counters.getCounterLabel(id).split(' ', 1)[0], counters.getRoundedCounterValue(id)] as const)
      : undefined,
  );
  return findStuckAgents(heartbeats, nowMs);
}

/**
 * Like `stuckAgents`, for heartbeats that were already read. @param heartbeats each agent's name and last heartbeat, in
 * Unix ms.
 */
export function findStuckAgents(
  heartbeats: readonly (readonly [string | undefined, number])[],
  nowMs: number,
): string[] {
  // After a restart, the killed agent's counter remains for a few seconds next to the new one, so use only the newest
  // heartbeat.
  const newestHeartbeatByName = new Map(heartbeats.toSorted(([, a], [, b]) => a - b));
  return [...newestHeartbeatByName]
    .filter(([, timeMs]) => timeMs > 0 && nowMs - timeMs > STUCK_AFTER_MS)
    .map(
      ([name, timeMs]) =>
        `${name} is making no progress, because its thread or its disk is hung: lastContactAgeMs=${Math.round(nowMs - timeMs)}`,
    );
}
