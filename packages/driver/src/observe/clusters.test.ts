// SPDX-License-Identifier: Apache-2.0
import { consumerStatusOf, diagnoseConsumer, groupIntoClusters } from './clusters.ts';
import type { ConsumerState, DriverState } from './driver-state.ts';

const HOUR_MS = 3_600_000;
const CONSUMER: ConsumerState = {
  topic: 'hooks',
  name: 'sender',
  lagMessages: 3,
  lagMs: HOUR_MS,
  overdueMs: 0,
  idleMs: HOUR_MS,
  done: { value: 5, rate: 0 },
  instanceCount: 1,
  retryingCount: 0,
  delayedCount: 0,
  deadLetterCount: 0,
};

it.each<[Partial<ConsumerState>, string, string[]]>([
  [{ retryingCount: 1 }, 'waiting', []],
  [{ delayedCount: 3, instanceCount: 0 }, 'waiting', []],
  [{ instanceCount: 0, overdueMs: 9000 }, 'waiting', []],
  [{ instanceCount: 0, overdueMs: 10_000 }, 'stuck', ['CONSUMER_STUCK']],
  [{ overdueMs: 60_000 }, 'stuck', ['CONSUMER_STUCK']],
  [{ overdueMs: 60_000, idleMs: 0 }, 'working', []],
  [{ overdueMs: HOUR_MS, idleMs: 0 }, 'behind', ['CONSUMER_BEHIND']],
  [{ lagMessages: 0, deadLetterCount: 1 }, 'up to date', ['DEAD_LETTERS']],
])('a consumer with %j is %s', (info, state, codes) => {
  const consumer = { ...CONSUMER, ...info };
  expect(consumerStatusOf(consumer).state).toBe(state);
  expect([...diagnoseConsumer(consumer, '0')].map(({ code }) => code)).toEqual(codes);
});

it.each<[string, (string | null)[], number[], string[][]]>([
  ['their incarnation ids', ['a', 'b', 'a'], [0, 1, 2], [['d0', 'd2'], ['d1']]],
  ['the only incarnation id, if one has none yet', ['a', null, 'a'], [0, 1, 2], [['d0', 'd1', 'd2']]],
  ['their incarnation ids, if the member id of a new one is taken', ['a', null], [0, 0], [['d0'], ['d1']]],
  ['their cluster id, without incarnation ids', [null, null], [0, 1], [['d0', 'd1']]],
  [
    'nothing, if two without an incarnation id have one member id',
    [null, null, null],
    [0, 1, 0],
    [['d0'], ['d1'], ['d2']],
  ],
])('groups members by %s', (_, incarnationIds, memberIds, expected) => {
  const drivers = incarnationIds.map((incarnationId, index) => {
    const members = [{ clusterId: 0, incarnationId, memberId: memberIds[index] }];
    return { id: `d${index}`, status: 'running', members } as unknown as DriverState;
  });
  expect(groupIntoClusters(drivers).map(({ nodes }) => nodes.map(({ driver }) => driver.id))).toEqual(expected);
});
