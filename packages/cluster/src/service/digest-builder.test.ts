// SPDX-License-Identifier: Apache-2.0

import { confirmsDigest, findOpposingMajority, type ServiceDigest } from '../divergence/service-digest.ts';
import type { ServiceLogState } from '../state/service-log-state.ts';
import { DigestBuilder, updateDigest } from './digest-builder.ts';

const BYTES = Uint8Array.of(1, 2, 3);

/** Entry n ends at position n, 100 ms after the one before. A snapshot is at 7, and ends after `snapshotEnd`. */
function digestsOf({ start = 0, snapshotEnd = 7, snapshot = [1, 2] } = {}): ServiceDigest[] {
  const digests: ServiceDigest[] = [];
  const state = { role: 'FOLLOWER', timeUnit: 'MILLIS' } as ServiceLogState;
  const builder = new DigestBuilder(
    { serviceId: 0, appVersion: 1 },
    state,
    (digest) => digests.push(digest),
    () => false,
  );
  builder.onStart(start);
  for (let n = start + 1; n <= 17; n++) {
    Object.assign(state, { logPosition: n, time: 100 * n });
    if (n === 7) {
      builder.onSnapshotBegin();
    } else {
      builder.onEntry(1, BYTES, 0, 3);
      builder.onOutput('send', 1, BYTES, 0, 3);
    }
    if (n === snapshotEnd) {
      for (const byte of snapshot) {
        builder.onSnapshotMessage(Uint8Array.of(byte));
      }
      builder.onSnapshotEnd(true);
    }
  }
  builder.poll(0);
  builder.poll(1e9);
  return digests.slice(1);
}

it('makes a digest after each period, at a snapshot, and where the log pauses', () => {
  expect(digestsOf().map(({ logPosition }) => logPosition)).toEqual([4, 7, 9, 14, 17]);
});

it('makes the same digests after a start from a snapshot, with one in the background, and in any order of it', () => {
  expect(digestsOf({ start: 7 })).toEqual(digestsOf().slice(2));
  expect(digestsOf({ snapshotEnd: 11 })).toEqual(digestsOf());
  expect(digestsOf({ snapshot: [2, 1] })).toEqual(digestsOf());
  expect(digestsOf({ snapshot: [2, 2] })).not.toEqual(digestsOf());
});

it.each([7, 300, 5000])('hashes each of %i bytes, and no others', (length) => {
  const hashWith = (index: number) => updateDigest(0, new Uint8Array(length + 2).fill(1, index, index + 1), 1, length);
  expect(new Set(Array.from({ length: length + 1 }, (_, index) => hashWith(index))).size).toBe(length + 1);
  expect(hashWith(0)).toBe(hashWith(length + 1));
});

const base = digestsOf()[1] as ServiceDigest;
const leader = { roleHash: 1, usesRole: true };

it.each<[Partial<ServiceDigest>, Partial<ServiceDigest>, string | undefined]>([
  [{ entryHash: 1 }, {}, 'entryHash'],
  [{ ...leader, actionHash: 1 }, {}, 'actionHash'],
  [{ roleHash: 1, responseHash: 1 }, {}, 'responseHash'],
  [{ ...leader, responseHash: 1 }, {}, undefined],
  [{ responseHash: 1 }, leader, 'responseHash'],
  [{ responseHash: 1 }, { ...leader, responseHash: 2 }, undefined],
  [{ snapshotHash: 1 }, {}, 'snapshotHash'],
  [{ snapshotHash: 1, appVersion: 2 }, {}, undefined],
  [{ responseHash: 1, appVersion: 2 }, {}, 'responseHash'],
  [{ actionHash: 1 }, { snapshotHash: 1 }, undefined],
])('a member with %j, beside one with %j and a usual one, is found to diverge by %s', (own, second, expected) => {
  const checked = { ...base, ...own };
  expect(findOpposingMajority(checked, [checked, { ...base, ...second }, base], 2)?.difference).toBe(expected);
});

it('a snapshot that has failed confirms no other', () => {
  expect([base, { ...base, hasSnapshot: false }].map((other) => confirmsDigest(other, base))).toEqual([true, false]);
});
