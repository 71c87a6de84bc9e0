// SPDX-License-Identifier: Apache-2.0
import {
  COMMIT_POSITION_OFFSET,
  decodeRecord,
  encodeCommitPosition,
  encodeRecord,
  type MemberRecord,
  recoverRecord,
} from './member-record.ts';

const VOTE = { candidateTermId: 3, logPosition: 0, timestamp: 30 };
const recordingLog = new Uint8Array();

const recover = (copies: readonly (MemberRecord | undefined)[], vote = VOTE) =>
  recoverRecord({ copies, recordingLog, vote }, 1);
const copyOf = (generation: number, commitPosition = 0): MemberRecord => ({
  ...recover([]),
  generation,
  commitPosition,
});

it('the newer copy counts, even if the older one has a higher commit position', () => {
  const copies = [copyOf(1, 128), copyOf(2, 64)];
  expect([recover(copies), recover(copies.toReversed())]).toEqual([copies[1], copies[1]]);
});

it('the higher commit position of one generation counts', () => {
  const copies = [copyOf(1, 64), copyOf(1, 128)];
  expect([recover(copies), recover(copies.toReversed())]).toEqual([copies[1], copies[1]]);
});

it('a commit position counts only with the generation of its copy, and with its checksum', () => {
  const slots = [2, 1].map((generation) => encodeCommitPosition(generation, 128).slice());
  const positions = [...slots, encodeCommitPosition(2, 128).with(9, 1)].map((slot) => {
    const content = encodeRecord(copyOf(2, 64));
    content.set(slot, COMMIT_POSITION_OFFSET);
    return decodeRecord(content, 'copy')?.commitPosition;
  });
  expect(positions).toEqual([128, 64, 64]);
});

it('node-state.dat can raise the vote, but never lower it', () => {
  const votes = [2, 4].map((candidateTermId) => ({ ...VOTE, candidateTermId, timestamp: 40 }));
  expect(votes.map((vote) => recover([copyOf(1), copyOf(1)], vote).vote)).toEqual([VOTE, votes[1]]);
});

it.each([
  ['no copy is intact', [undefined, undefined], VOTE],
  ['the copies are from different disks', [copyOf(1), { ...copyOf(2), diskId: 2 }], VOTE],
  ['another file contradicts the only intact copy', [copyOf(1), undefined], { ...VOTE, candidateTermId: 2 }],
])('a member does not trust its record if %s', (_, copies, vote) => {
  expect(recover(copies, vote).repairCause?.kind).toBe('LOST');
});
