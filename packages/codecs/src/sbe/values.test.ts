// SPDX-License-Identifier: Apache-2.0
import { AtomicBuffer } from '@aeron/core';
import { getInt64Data, getUint64Data, putInt64Data } from './values.ts';

describe.each([
  ['getInt64Data', getInt64Data, true],
  ['getUint64Data', getUint64Data, false],
])('%s', (_, get, isLittleEndian) => {
  const buffer = AtomicBuffer.allocate(8);
  const value = 2n ** 63n - 1n;
  beforeAll(() => putInt64Data(buffer, 0, value, isLittleEndian));

  it('throws instead of rounding, and names the alternative', () => {
    expect(() => get(buffer, 0, isLittleEndian, 'the property serial')).toThrow(
      expect.objectContaining({ code: 'INVALID_MESSAGE', message: expect.stringContaining('the property serial') }),
    );
  });

  it('returns the null value of an optional field', () => {
    expect(get(buffer, 0, isLittleEndian, 'the property serial', value)).toBe(2 ** 63);
  });
});
