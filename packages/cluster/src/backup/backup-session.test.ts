// SPDX-License-Identifier: Apache-2.0
import { BackupSession } from './backup-session.ts';

const configurationOf = (changeTermId: number, ...memberIds: number[]) => ({
  changeTermId,
  members: memberIds.map((memberId) => ({ memberId })),
});

it.each([
  ['stores its first member list', undefined, configurationOf(-1, 0), true],
  ['stores a newer member list', configurationOf(5, 0), configurationOf(6, 0, 1), true],
  ['stores another member list of the same term', configurationOf(5, 0), configurationOf(5, 0, 1), true],
  ['does not store the same member list again', configurationOf(5, 0), configurationOf(5, 0), false],
  ['keeps its member list if the source has an older one', configurationOf(5, 0, 1), configurationOf(4, 0), false],
])('a backup %s', (_, stored, received, isStored) => {
  const changes: unknown[] = [];
  const memberFiles = { record: { backedUpConfiguration: stored }, change: (change: unknown) => changes.push(change) };
  BackupSession.storeMembers(memberFiles as never, received as never);
  expect(changes).toEqual(isStored ? [{ backedUpConfiguration: received }] : []);
});
