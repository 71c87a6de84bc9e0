// SPDX-License-Identifier: Apache-2.0
import type { MemberConfiguration } from './addresses.ts';
import { chooseConfiguration } from './choose-configuration.ts';

/** @param places the address of each voter. A capital letter has moved once, and `-` was removed. */
function configuration(places: string, changeTermId: number, termId: number): MemberConfiguration {
  const members = [...places].flatMap((endpoints, id) =>
    endpoints === '-' ? [] : { id, role: 'voter' as const, endpoints, moveCount: endpoints < 'a' ? 1 : 0 },
  );
  return { changeTermId, termId, nextMemberId: places.length, members };
}

type Side = Parameters<typeof configuration>;

// Member 0 runs at `a`, and receives from member 1.
it.each<[string, Side, number, Side, string, string]>([
  ['takes the change of a later term', ['abc', -1, 3], 3, ['abcd', 3, 3], '', 'adopt abcd'],
  ['keeps its members if a later leader has undone the change', ['abc', -1, 4], -1, ['ab-', 3, 3], '', 'keep abc'],
  ['takes nothing from a sender without its incarnation', ['abc', -1, 3], 3, ['abcd', 3, 4], 'unproven', 'keep abc'],
  ['learns the address of any member within one change', ['abc', 2, 3], 3, ['abX', 2, 3], '', 'keep abX'],
  ['learns the address of the sender across changes', ['abc', 2, 3], 3, ['aXY', 1, 2], '', 'keep aXc'],
  ['learns only the own address of an unproven sender', ['abc', 2, 3], 3, ['aXY', 2, 3], 'unproven', 'keep aXc'],
  ['learns no unproven address of an earlier change', ['abc', 2, 3], 3, ['aXc', 1, 3], 'unproven', 'keep abc'],
  ['learns no unproven address of a later change', ['abc', 2, 3], 3, ['aXc', 3, 3], 'unproven', 'keep abc'],
  ['has no fork with its own change', ['a-', 2, 3], 3, ['a-', 2, 3], 'committed', 'keep a'],
  ['has no fork with an earlier change', ['a-', 2, 3], 3, ['ab', 1, 2], 'committed', 'keep a'],
  ['takes the higher of two addresses with the same count', ['aXY', 2, 3], 3, ['aYX', 2, 3], '', 'keep aYY'],
  ['takes no address of a member that has never moved', ['abc', 2, 3], 3, ['abx', 2, 3], '', 'keep abc'],
  ['forgets a move that was undone', ['abX', 3, 3], 3, ['abc', -1, 4], '', 'adopt abc'],
  ['does not end by a move that was undone', ['abc', -1, 4], 4, ['Xbc', 3, 3], '', 'keep abc'],
  ['does not end by a move that may be undone', ['abc', -1, 3], 3, ['Xbc', 3, 3], '', 'keep abc'],
  ['ends by a committed move', ['abc', -1, 3], 3, ['Xbc', 3, 4], 'committed', 'moved Xbc'],
  ['ends if a copy of it has moved', ['abc', -1, 3], 3, ['Xbc', -1, 3], '', 'moved Xbc'],
  ['does not end by a removal that may be undone', ['abc', -1, 3], 3, ['-bc', 3, 3], '', 'keep abc'],
  ['ends by a committed removal', ['abc', -1, 3], 3, ['-bc', 3, 4], 'committed', 'removed bc'],
  ['has a fork if it was the only voter, in an earlier term', ['a', -1, 0], 0, ['abc', 3, 4], '', 'fork abc'],
  ['has a fork if it was the only voter, in the same term', ['a', -1, 1], 1, ['ab', 1, 2], '', 'fork ab'],
  ['has a fork if it was the only voter, in a later term', ['a', -1, 9], 9, ['ab', 1, 2], '', 'fork ab'],
  [
    'has a fork if it has committed a term after the change',
    ['abc', -1, 5],
    5,
    ['abcd', 3, 4],
    'committed',
    'fork abcd',
  ],
  ['ignores a member that has forgotten ids', ['abc', 3, 4], 4, ['-b', 7, 8], 'committed', 'keep abc'],
])('a member %s', (_, own, committedTermId, received, flag, expected) => {
  const choice = chooseConfiguration(
    { memberId: 0, configuration: configuration(...own), committedTermId, isAt: (endpoints) => endpoints === 'a' },
    {
      senderId: 1,
      configuration: configuration(...received),
      isCommitted: flag === 'committed',
      isVerified: flag !== 'unproven',
    },
  );
  expect(`${choice.action} ${choice.configuration.members.map(({ endpoints }) => endpoints).join('')}`).toBe(expected);
});
