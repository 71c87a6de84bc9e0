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
      ? { label: counters.getCounterLabel(id), value: counters.getRoundedCounterValue(id) }
      : undefined,
  );
  return findStuckAgents(heartbeats, nowMs);
}

/** Like `stuckAgents`, for counters that were already read. Each value is the last heartbeat, in Unix ms. */
export function findStuckAgents(heartbeats: readonly { label: string; value: number }[], nowMs: number): string[] {
  // After a restart, the killed agent's counter remains for a few seconds next to the new one, so use only the newest
  // heartbeat.
  const sorted = heartbeats.toSorted((a, b) => a.value - b.value);
  const newestHeartbeatByName = new Map(sorted.map(({ label, value }) => [label.split(' ', 1)[0], value]));
  return [...newestHeartbeatByName]
    .filter(([, timeMs]) => timeMs > 0 && nowMs - timeMs > STUCK_AFTER_MS)
    .map(
      ([name, timeMs]) =>
        `${name} is making no progress, because its thread or its disk is hung: lastContactAgeMs=${Math.round(nowMs - timeMs)}`,
    );
}
