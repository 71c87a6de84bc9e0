// SPDX-License-Identifier: Apache-2.0
import { AtomicBuffer } from './atomic-buffer.ts';

const GETTERS: Record<string, (buffer: AtomicBuffer) => number> = {
  getInt64: (buffer) => buffer.getInt64(0),
  getInt64Volatile: (buffer) => buffer.getInt64Volatile(0),
  getInt64Unaligned: (buffer) => buffer.getInt64Unaligned(0),
  getAndAddInt64: (buffer) => buffer.getAndAddInt64(0, 1),
  getInt64Into: (buffer) => {
    const target = new Float64Array(1);
    buffer.getInt64Into(0, target);
    return target[0] as number;
  },
};

describe.each(Object.entries(GETTERS))('AtomicBuffer.%s', (_, get) => {
  const buffer = AtomicBuffer.allocate(8);

  it.each([2n ** 53n - 1n, 1n - 2n ** 53n, 2n ** 53n, 2n ** 60n + 256n, -(2n ** 63n)])('returns %s', (value) => {
    buffer.putBigInt64(0, value);
    expect(BigInt(get(buffer))).toBe(value);
  });

  it.each([2n ** 53n + 1n, -(2n ** 53n) - 1n, 1_700_000_000_123_456_789n, 2n ** 63n - 1n])('rejects %s', (value) => {
    buffer.putBigInt64(0, value);
    expect(() => get(buffer)).toThrow(/getBigInt64/);
    expect(buffer.getBigInt64(0)).toBe(value);
  });
});
