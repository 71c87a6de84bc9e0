// SPDX-License-Identifier: Apache-2.0
import {
  type Cluster,
  consumerStatusOf,
  diagnoseConsumer,
  groupIntoClusters,
  hasQuorum,
  isDispensable,
  isRetired,
} from './clusters.ts';
import type { ConsumerState, DriverState, MemberState } from './driver-state.ts';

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

it.each([
  [[0, 1, 2], 1],
  [[0, 0, 1, 2], 4],
])('stopped members with the ids %j form %i clusters', (memberIds, count) => {
  const drivers = memberIds.map((memberId, id) => ({
    id: `${id}`,
    status: 'stopped',
    members: [{ clusterId: 0, incarnationId: null, memberId }],
  }));
  expect(groupIntoClusters(drivers as unknown as DriverState[])).toHaveLength(count);
});

/**
 * Each member is a role or its lower case if it is down, and a term. With `!` it is not ready, and with `?` it is in
 * an election. A leader lists the members 0 to 2.
 */
function clusterFrom(text: string): Cluster {
  const drivers = text.split(' ').map(([letter = '', term, mark], memberId) => {
    const role = /l/i.test(letter) ? 'LEADER' : 'FOLLOWER';
    const followers = letter === 'L' ? [1, 2].map((id) => ({ memberId: id, lastContactMs: 0 })) : [];
    const state = { problems: mark === '!' ? ['hung'] : [], electionState: mark === '?' ? 'CANVASS' : 'CLOSED' };
    const member = { clusterId: 0, incarnationId: 'a', memberId, role, termId: Number(term), followers, ...state };
    return { status: /[LF]/.test(letter) ? 'running' : 'stopped', members: [member] };
  });
  return groupIntoClusters(drivers as unknown as DriverState[])[0] as Cluster;
}

it.each([
  ['L1 F1 f1', true, false],
  ['L1 f1 f1', false, false],
  ['F1 F1 l1', true, false],
  ['F1? F1? l1', true, false],
  ['F1! F1! l1', false, false],
  ['F1 l1', false, false],
  ['L2 F2 l1', true, false],
  ['F2 l1', true, false],
  ['l1 f1 f1', false, false],
  ['L1 F1 F1 f1', true, true],
])('the members %s have a quorum: %s, and the last is retired: %s', (text, isQuorate, isLastRetired) => {
  const cluster = clusterFrom(text);
  const last = cluster.nodes.at(-1)?.member as MemberState;
  expect([hasQuorum(cluster), isRetired(last, cluster)]).toEqual([isQuorate, isLastRetired]);
});

it.each([
  ['L1 F1 F1!', true],
  ['L1 f1 F1!', false],
  ['L1 F1! F1!', false],
  ['F1 F1 L1!', false],
  ['L2 F2 L1!', true],
  ['F1', false],
])('the members %s serve without the last: %s', (text, expected) => {
  const cluster = clusterFrom(text);
  expect(isDispensable(cluster.nodes.at(-1)?.member as MemberState, [cluster])).toBe(expected);
});
