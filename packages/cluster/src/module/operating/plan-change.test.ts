// SPDX-License-Identifier: Apache-2.0
import { memberFromAddress } from '../../config/cluster-members.ts';
import { initialMembersOf } from '../../consensus/addresses.ts';
import { MEMBER_ROLES } from '../../consensus/configuration.ts';
import type { MemberRequest } from '../../protocol/member-request.ts';
import { planChange } from './plan-change.ts';

// Each letter is the role of a member, and member 0 leads. The cluster has used the ids up to 6.
it.each<[string, string, MemberRequest['action'], string, number[], string]>([
  ['adds a member as a learner, with an unused id', 'vv', 'add', 'x:9000', [1], 'v0 v1 l7, next 8'],
  ['adds a standby without a vote', 'v', 'addStandby', 'x:9000', [], 'v0 s7, next 8'],
  ['adds no member twice', 'vl', 'add', 'h1:9000', [], 'done'],
  ['promotes one learner at a time', 'vll', 'promote', '2', [1, 2], 'v0 l1 v2, next 7'],
  ['promotes no learner that is behind', 'vvvl', 'promote', '3', [1, 2], 'unsafe'],
  ['removes one voter, and does not free its id', 'vvv', 'remove', '2', [1], 'v0 v1, next 7'],
  ['leaves a quorum of running voters, among which no learner counts', 'vvvl', 'remove', '1', [1, 3], 'unsafe'],
  ['counts no moved member as running', 'vvv', 'move', '1', [1], 'unsafe'],
  ['never removes itself', 'vvv', 'remove', '0', [1, 2], 'transfer'],
  ['never removes the last voter', 'vs', 'remove', '0', [1], 'invalid'],
])('a leader %s', (_, roles, action, target, inSyncIds, expected) => {
  const initial = initialMembersOf([...roles].map((_, id) => memberFromAddress(id, `h${id}:9000`)));
  const members = initial.members.map((each) => ({
    ...each,
    role: MEMBER_ROLES.find(([letter]) => letter === roles[each.id]) ?? each.role,
  }));
  const request = { action, target, address: 'x:9000' } as MemberRequest;
  const plan = planChange({ ...initial, members, nextMemberId: 7 }, request, { leaderId: 0, inSyncIds });
  const next = plan.type === 'change' ? plan.configuration : undefined;
  const listed = next?.members.map(({ id, role }) => `${role[0]}${id}`).join(' ');
  expect(next === undefined ? plan.type : `${listed}, next ${next.nextMemberId}`).toBe(expected);
});
