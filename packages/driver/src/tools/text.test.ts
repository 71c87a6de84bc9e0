// SPDX-License-Identifier: Apache-2.0

import { formatDateTime, formatLongDate, formatTime, formatTimestamp } from '@aeron/core/internal';
import * as fc from 'fast-check';
import { groupDigits, jsonLine } from './text.ts';

describe('numbers', () => {
  it('are grouped by three digits', () => {
    expect([0n, 999n, 1000n, -1234567n, 2n ** 63n - 1n].map(groupDigits)).toEqual([
      '0',
      '999',
      '1,000',
      '-1,234,567',
      '9,223,372,036,854,775,807',
    ]);
  });
});

describe('times', () => {
  // In any time zone.
  const parsed = (text: string) => Date.parse(text.replace(' ', 'T').replace(/([+-]\d\d)(\d\d)$/, '$1:$2'));

  it('include the time zone, so that they can be parsed', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 4_000_000_000_000 }), (epochMs) => {
        expect(parsed(formatTimestamp(epochMs))).toBe(epochMs);
        expect(formatTimestamp(epochMs).startsWith(`${formatDateTime(epochMs)}.`)).toBe(true);
        expect(formatDateTime(epochMs).endsWith(` ${formatTime(epochMs)}`)).toBe(true);
        expect(Date.parse(formatLongDate(epochMs))).toBe(Math.floor(epochMs / 1000) * 1000);
      }),
    );
  });

  it('are limited to the range of Date', () => {
    expect(formatDateTime(2 ** 63)).toMatch(/^275760-09-1[23] /);
    expect(formatTimestamp(-(2 ** 63))).toMatch(/^-271821-04-/);
  });

  it('have the format of Aeron', () => {
    expect(formatTimestamp(1_700_000_000_007)).toMatch(/^2023-11-1[45] \d\d:\d\d:\d\d\.007[+-]\d{4}$/);
    expect(formatLongDate(1_700_000_000_007)).toMatch(/^(Tue|Wed) Nov 1[45] \d\d:\d\d:20 \S+ 2023$/);
  });
});

describe('JSON', () => {
  it('has one document per line, with exact integers', () => {
    expect(jsonLine({ a: 5n, b: -(2n ** 63n), c: 'x\ny', d: undefined })).toBe(
      '{"a":5,"b":"-9223372036854775808","c":"x\\ny"}\n',
    );
  });
});
