// SPDX-License-Identifier: Apache-2.0
import { DigestBuilder } from './digest-builder.ts';
import { firstDifference, type ServiceDigest } from './service-digest.ts';

/** Entry n ends at position n. */
function digestOf(count: number, { wrongOutput = 0, wrongEntry = 0, state = 0, start = 0 } = {}): ServiceDigest {
  const digests: ServiceDigest[] = [];
  const builder = new DigestBuilder(0, (digest) => digests.push(digest));
  builder.onStart(start);
  for (let n = start + 1; n <= count; n++) {
    const payload = Uint8Array.of(n === wrongEntry ? 1 : 0);
    builder.onEntry({ callback: 'onSessionMessage', logPosition: n, timestamp: 5, id: 1, payload });
    builder.onOutput('send', 1, new Uint8Array(n === wrongOutput ? 6 : 5));
    builder.onEntryEnd();
  }
  builder.onSnapshotBegin();
  builder.onSnapshotMessage(Uint8Array.of(state));
  builder.onSnapshotEnd(count + 1);
  return digests[0] as ServiceDigest;
}

it.each([
  [255, { wrongOutput: 77 }, 'they first acted differently on the entry at logPosition=77'],
  [
    1001,
    { wrongOutput: 77 },
    'they first acted differently on one of the entries after logPosition=76 up to logPosition=80',
  ],
  [
    1001,
    { wrongOutput: 1001 },
    'they first acted differently on one of the entries after logPosition=1000 up to logPosition=1001',
  ],
  [10, { wrongEntry: 4, wrongOutput: 6 }, 'they applied different entries after logPosition=3'],
  [10, { state: 1 }, 'they wrote different snapshots'],
  [10, { start: 4, state: 1 }, 'they wrote different snapshots'],
  [10, { start: 4 }, undefined],
  [1001, {}, undefined],
])('names the first difference in %i entries: %j', (count, change, expected) => {
  expect(firstDifference(digestOf(count), digestOf(count, change))).toBe(expected);
});

it('keeps a digest short, however many entries it covers', () => {
  expect(digestOf(16_383).checkpoints).toHaveLength(256);
});
