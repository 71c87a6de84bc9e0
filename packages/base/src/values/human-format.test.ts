// SPDX-License-Identifier: Apache-2.0
import { formatBytes, formatDuration } from './human-format.ts';

describe('quantities for people', () => {
  it.each([
    [0, '0 B'],
    [12.6, '13 B'],
    [1536, '1.5 KiB'],
    [150.4 * 1024 ** 2, '150 MiB'],
    [2 ** 41, '2 TiB'],
  ])('formats %d bytes as %s', (bytes, text) => {
    expect(formatBytes(bytes)).toBe(text);
  });

  it.each([
    [0, '0 ms'],
    [0.1234, '0.12 ms'],
    [153, '153 ms'],
    [3700, '3 s'],
    [90_000, '1.5 min'],
    [7 * 86_400_000, '7 d'],
  ])('formats %d ms as %s', (durationMs, text) => {
    expect(formatDuration(durationMs)).toBe(text);
  });
});
