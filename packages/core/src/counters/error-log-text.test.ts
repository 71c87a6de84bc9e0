// SPDX-License-Identifier: Apache-2.0

import { AeronError } from '@aeron/base/internal';
import { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import { DistinctErrorLog, formatErrorLog, savedErrorsPath } from './distinct-error-log.ts';

describe('an error log as text', () => {
  it('contains the number and times of the observations of each error', () => {
    // Large enough for two stacks, which contain the path of the checkout in each line.
    const buffer = AtomicBuffer.allocate(1024 * 1024);
    let nowMs = 1_700_000_000_000;
    const log = new DistinctErrorLog(buffer, { epochMs: () => nowMs });
    const error = new Error('first thing');
    log.record(error);
    nowMs += 1500;
    log.record(error);
    log.record(new Error('second thing'));
    const report = formatErrorLog(buffer);
    expect(report.distinctErrorCount).toBe(2);
    expect(report.text).toContain(
      '2 observations from 2023-11-14 22:13:20.000+0000 to 2023-11-14 22:13:21.500+0000 for:',
    );
    expect(report.text).toContain('first thing');
    expect(report.text).toContain('second thing');
    expect(report.text).toContain('2 distinct errors observed.');
  });

  it('distinguishes a warning from an error by the word WARN', () => {
    const buffer = AtomicBuffer.allocate(1024 * 1024);
    const log = new DistinctErrorLog(buffer, { epochMs: () => 1 });
    log.record(new AeronError('AERON', 'slow client', { category: 'WARN' }));
    log.record(new AeronError('AERON', 'broken disk'));
    expect(formatErrorLog(buffer).text.match(/\[AERON\].*/g)).toEqual([
      '[AERON]: WARN - slow client',
      '[AERON]: broken disk',
    ]);
  });

  it('reports when there are no errors', () => {
    expect(formatErrorLog(AtomicBuffer.allocate(1024))).toEqual({
      distinctErrorCount: 0,
      text: '\n0 distinct errors observed\n',
    });
  });

  it('can be created from any bytes', () => {
    const buffer = AtomicBuffer.allocate(256);
    buffer.setMemory(0, 256, 0x7f);
    expect(formatErrorLog(buffer).distinctErrorCount).toBe(1);
  });

  it('has a file name with the directory and the time', () => {
    expect(savedErrorsPath('/dev/shm/aeron-ann', 1_700_000_000_007)).toBe(
      '/dev/shm/aeron-ann-2023-11-14-22-13-20-007+0000-error.log',
    );
  });
});
