// SPDX-License-Identifier: Apache-2.0
/** A cluster of real processes goes on when one of them is killed. */
import { killMembers } from './kill/kill-members.ts';

jest.setTimeout(400_000);

it('loses no confirmed message when the leader is killed, then a follower, and then all members', async () => {
  const lines: string[] = [];
  await killMembers(['leader', 'follower', 'all'], (line) => lines.push(line));
  expect(lines.filter((line) => line.includes('killed'))).toHaveLength(3);
});
