// SPDX-License-Identifier: Apache-2.0
import { allocateBytes, recycleBytes } from './byte-pool.ts';

it('recycled memory serves one later allocation of a similar length', () => {
  const first = allocateBytes(17_000);
  recycleBytes(first);
  const [second, third] = [allocateBytes(20_000), allocateBytes(20_000)];
  expect([second.length, second.buffer === first.buffer, third.buffer === first.buffer]).toEqual([20_000, true, false]);
});

it('an allocation has its length, and wastes less than a quarter', () => {
  for (const length of [4096, 4097, 8191, 8192, 8193, 16_392, 504_096]) {
    const bytes = allocateBytes(length);
    expect([bytes.length, bytes.buffer.byteLength < 1.25 * length]).toEqual([length, true]);
    recycleBytes(bytes);
  }
});

it('the pool keeps at most 4 MiB, and makes space when other lengths are asked for', () => {
  const reusedCountOf = (length: number, count: number): number => {
    const earlier = Array.from({ length: count }, () => allocateBytes(length));
    earlier.forEach(recycleBytes);
    const later = Array.from({ length: count }, () => allocateBytes(length));
    later.forEach(recycleBytes);
    return later.filter(({ buffer }) => earlier.some((each) => each.buffer === buffer)).length;
  };
  expect(reusedCountOf(4 * 1024 ** 2, 3)).toBe(1);
  expect(reusedCountOf(1024 ** 2, 6)).toBe(4);
});
