// SPDX-License-Identifier: Apache-2.0
/** The duty cycles of all agents that have counters in a driver. */

import { ARCHIVE_COUNTERS, MEMBER_COUNTERS } from '@aeron/codecs/internal';
import type { AgentState, DriverState } from '../findings/driver-state.ts';
import type { CopiedCounter } from './counter-table.ts';
import { type Sample, SERVERS_MAX } from './sample.ts';

const SERVER_AGENTS = [
  {
    longest: ARCHIVE_COUNTERS.MAX_CYCLE_TIME,
    slow: ARCHIVE_COUNTERS.CYCLE_TIME_THRESHOLD_EXCEEDED,
    nameOf: ({ label }: CopiedCounter) => `archive ${/recorder|replayer/.exec(label)?.[0] ?? 'conductor'}`,
  },
  {
    longest: MEMBER_COUNTERS.MAX_CYCLE_TIME,
    slow: MEMBER_COUNTERS.CYCLE_TIME_THRESHOLD_EXCEEDED,
    nameOf: () => 'consensus module',
  },
  {
    longest: MEMBER_COUNTERS.CONTAINER_MAX_CYCLE_TIME,
    slow: MEMBER_COUNTERS.CONTAINER_CYCLE_TIME_THRESHOLD_EXCEEDED,
    nameOf: (counter: CopiedCounter) => `service ${counter.keyInt32(4)}`,
  },
];

export function readAgents({ table, trends }: Sample, counters: DriverState['counters']): AgentState[] {
  const ofDriver = ['CONDUCTOR', 'SENDER', 'RECEIVER'].map((agent) => ({
    name: agent.toLowerCase(),
    maxCycleNs: counters[`${agent}_MAX_CYCLE_TIME`]?.value ?? 0,
    slowCycles: counters[`${agent}_CYCLE_TIME_THRESHOLD_EXCEEDED`] ?? { value: 0, rate: 0, recent: 0 },
  }));
  const ofServers = SERVER_AGENTS.flatMap(({ longest, slow, nameOf }) =>
    table
      .of(longest)
      .slice(0, SERVERS_MAX)
      .map((counter) => {
        const name = nameOf(counter);
        const count = table
          .of(slow)
          .find((other) => other.keyInt32(0) === counter.keyInt32(0) && nameOf(other) === name);
        return { name, maxCycleNs: counter.value, slowCycles: trends.count(`cycles ${counter.id}`, count?.value) };
      }),
  );
  return [...ofDriver, ...ofServers];
}
