// SPDX-License-Identifier: Apache-2.0
import { GroupCommit } from './group-commit.ts';

const MS = 1e6;

function afterBatch(log: { endPosition: number; entryCount: number }): GroupCommit {
  const group = new GroupCommit();
  group.onIngressDrained(0, 0, log);
  return group;
}

it('never delays calls that come one at a time', () => {
  const group = new GroupCommit();
  for (let entryCount = 0; entryCount < 1000; entryCount++) {
    const commitPosition = 96 * entryCount;
    expect(group.mustWait(0, commitPosition, { endPosition: commitPosition, entryCount })).toBe(false);
    const log = { endPosition: commitPosition + 96, entryCount: entryCount + 1 };
    group.onIngressDrained(0, commitPosition, log);
  }
});

it('delays the next batch until the commit, but not for a slow one', () => {
  const log = { endPosition: 9600, entryCount: 150 };
  expect(afterBatch(log).mustWait(MS, 9504, log)).toBe(true);
  expect(afterBatch(log).onProgress(MS, 9600, 9600)).toBe(true);
  expect(afterBatch(log).mustWait(MS, 9600, log)).toBe(false);
  expect(afterBatch(log).mustWait(30 * MS, 0, log)).toBe(false);
});

it('does not wait for a large batch', () => {
  const log = { endPosition: 1024 ** 2, entryCount: 150 };
  expect(afterBatch(log).mustWait(0, 0, log)).toBe(false);
});

it("waits for a small batch only twice as long as the leader's sync takes, so commits with distant members overlap", () => {
  const log = { endPosition: 960, entryCount: 10 };
  const group = afterBatch(log);
  expect(group.onProgress(MS, 0, 864)).toBe(false);
  expect(group.onProgress(2 * MS, 0, 960)).toBe(true);
  expect(group.onProgress(3 * MS, 0, 960)).toBe(false);
  expect(group.mustWait(3.9 * MS, 0, log)).toBe(true);
  expect(group.mustWait(4 * MS, 0, log)).toBe(false);
});

it("keeps waiting for a larger batch after the leader's sync", () => {
  const log = { endPosition: 9600, entryCount: 150 };
  const group = afterBatch(log);
  expect(group.onProgress(MS, 0, 9600)).toBe(false);
  expect(group.mustWait(20 * MS, 0, log)).toBe(true);
});
