// SPDX-License-Identifier: Apache-2.0

import { AeronError } from '@aeron/base/internal';
import { CountedErrorHandler } from '../agent/counted-error-handler.ts';
import { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import { DistinctErrorLog, distinctErrors, formatErrorLog } from './distinct-error-log.ts';

/** Large enough for about a dozen errors. The length of a stack depends on the path of the checkout. */
const AMPLE_LENGTH = 1024 * 1024;

class TickingClock {
  nowMs = 1000;

  epochMs(): number {
    return this.nowMs;
  }
}

interface Entry {
  readonly count: number;
  readonly first: number;
  readonly last: number;
  readonly text: string;
}

function entriesOf(buffer: AtomicBuffer): Entry[] {
  return distinctErrors(buffer).map(
    ({ observationCount: count, firstObservationMs: first, lastObservationMs: last, text }) => ({
      count,
      first,
      last,
      text,
    }),
  );
}

function failAt(message: string, cause?: unknown): Error {
  return new Error(message, { cause });
}

describe('DistinctErrorLog', () => {
  const clock = new TickingClock();
  let buffer: AtomicBuffer;
  let log: DistinctErrorLog;

  beforeEach(() => {
    clock.nowMs = 1000;
    buffer = AtomicBuffer.allocate(AMPLE_LENGTH);
    log = new DistinctErrorLog(buffer, clock);
  });

  it('has the same layout as Java Aeron', () => {
    const error = new AeronError('MAPPING', 'no memory: length=7');
    expect(entriesOf(buffer)).toEqual([]);
    expect(log.record(error)).toBe(true);
    const length = buffer.getInt32(0);
    const text = buffer.getUtf8(24, length - 24);
    expect(text.startsWith('AeronError [MAPPING]: no memory: length=7\n    at ')).toBe(true);
    expect([buffer.getInt32(4), buffer.getInt64(8), buffer.getInt64(16)]).toEqual([1, 1000, 1000]);
    expect(buffer.getInt32((length + 7) & ~7)).toBe(0);
  });

  it('counts occurrences of an error, with the time of the last one', () => {
    const errors = [1, 2, 3].map(() => failAt('again'));
    for (const error of errors) {
      log.record(error);
      clock.nowMs += 10;
    }
    expect(entriesOf(buffer)).toMatchObject([{ count: 3, first: 1000, last: 1020 }]);
  });

  it('distinguishes errors by name, message, location and cause', () => {
    const make = (message: string, cause?: unknown) => failAt(message, cause);
    for (const [message, cause] of [
      ['a', undefined],
      ['b', undefined],
      ['a', 'text'],
      ['a', make('inner')],
      ['a', make('other')],
    ] as const) {
      log.record(make(message, cause));
    }
    log.record(failAt('a'));
    log.record(new TypeError('a'));
    expect(entriesOf(buffer).map((entry) => entry.count)).toEqual(Array(7).fill(1));
    expect(entriesOf(buffer)[3]?.text).toMatch(/^Error: a\n( {4}at .*\n)+Caused by: Error: inner\n( {4}at .*\n)+$/);
  });

  it('survives a cycle of causes', () => {
    const a = failAt('a');
    const b = failAt('b', a);
    a.cause = b;
    expect(log.record(a)).toBe(true);
    const lines = entriesOf(buffer)[0]
      ?.text.split('\n')
      .filter((line) => !line.startsWith(' '));
    expect(lines).toEqual([
      'Error: a',
      'Caused by: Error: b',
      'Caused by: Error: see above, or omitted because the chain of causes is too long',
      '',
    ]);
  });

  it('includes all parts of an aggregate error', () => {
    log.record(new AggregateError([failAt('a'), 'b'], 'both'));
    const lines = entriesOf(buffer)[0]
      ?.text.split('\n')
      .filter((line) => !line.startsWith(' '));
    expect(lines).toEqual(['AggregateError: both', 'Together with: Error: a', 'Together with: b', '']);
  });

  it('reports that the log is full, and still counts the errors in it', () => {
    const first = failAt('first');
    // Large enough for about three; the length of a stack depends on the path of the checkout.
    const small = AtomicBuffer.allocate(Math.ceil((String(first.stack).length * 3.5) / 8) * 8);
    const full = new DistinctErrorLog(small, clock);
    expect(full.record(first)).toBe(true);
    let recorded = 1;
    while (full.record(failAt(`filler ${recorded}`))) {
      recorded++;
    }
    expect(full.record(first)).toBe(true);
    expect(entriesOf(small).map((entry) => entry.count)).toEqual([2, ...Array(recorded - 1).fill(1)]);
  });

  it('appends after the errors of another thread in the same memory', () => {
    const other = new DistinctErrorLog(buffer, clock);
    log.record(failAt('a'));
    other.record(failAt('b'));
    log.record(failAt('c'));
    other.record(failAt('d'));
    expect(entriesOf(buffer).map((entry) => entry.text.slice(7, 8))).toEqual(['a', 'b', 'c', 'd']);
  });

  it('rejects unaligned memory', () => {
    expect(() => new DistinctErrorLog(new AtomicBuffer(new ArrayBuffer(64), 4, 32), clock)).toThrow('length=32');
  });
});

describe('distinctErrors', () => {
  it.each([0, 1, 23, -40, -(2 ** 31)])('ends at an invalid length of %i', (length) => {
    const buffer = AtomicBuffer.allocate(64);
    buffer.putInt32(0, length);
    expect(entriesOf(buffer)).toEqual([]);
  });

  it('truncates a record that extends beyond the end', () => {
    const buffer = AtomicBuffer.allocate(64);
    buffer.putInt32(0, 0x7fffffff);
    buffer.putInt32(4, 3);
    buffer.putAscii(24, 'x'.repeat(40));
    expect(entriesOf(buffer)).toEqual([{ count: 3, first: 0, last: 0, text: 'x'.repeat(40) }]);
    expect(entriesOf(AtomicBuffer.allocate(0))).toEqual([]);
  });
});

describe('CountedErrorHandler', () => {
  function handlerOver(length: number, delegate?: (error: Error) => void) {
    const buffer = AtomicBuffer.allocate(length);
    const errorCounter = { isClosed: false, count: 0, increment: () => ++errorCounter.count };
    const printed: string[] = [];
    const handler = new CountedErrorHandler({
      errorLog: new DistinctErrorLog(buffer, new TickingClock()),
      errorCounter,
      delegate,
      print: (text) => printed.push(text),
    });
    return { buffer, errorCounter, printed, handler };
  }

  it('counts and logs an error, and passes it to its delegate', () => {
    const notified: Error[] = [];
    const { buffer, errorCounter, printed, handler } = handlerOver(AMPLE_LENGTH, (error) => notified.push(error));
    const error = failAt('x');
    const { onError } = handler;
    onError(error);
    expect(errorCounter.count).toBe(1);
    expect(entriesOf(buffer)).toHaveLength(1);
    expect(notified).toEqual([error]);
    expect(printed).toEqual([]);
  });

  it('logs an error of its delegate', () => {
    const { buffer, handler } = handlerOver(AMPLE_LENGTH, () => {
      throw failAt('delegate');
    });
    handler.onError(failAt('x'));
    expect(entriesOf(buffer)[1]?.text).toContain('Caused by: Error: delegate');
  });

  it('prints errors that do not fit, and all errors once it is closed', () => {
    const { errorCounter, printed, handler } = handlerOver(64);
    handler.onError(failAt('too long'));
    handler.close();
    handler.onError(failAt('late'));
    expect(errorCounter.count).toBe(1);
    expect(printed.map((text) => text.split('\n').slice(0, 2))).toEqual([
      ['error log is full, consider increasing the length of the error buffer', 'Error: too long'],
      ['error log is closed', 'Error: late'],
    ]);
  });
});

it("prints a peer's text so that it can neither control a terminal nor pose as another error", () => {
  const log = new DistinctErrorLog(AtomicBuffer.allocate(65_536), { epochMs: () => 0 });
  log.record(
    new Error('\u001b[2J\n\n7 observations from then to now for:\nError: forged', { cause: new Error('real') }),
  );
  const { text } = formatErrorLog(log.buffer);
  expect(text).toContain('Error: \\u001b[2J\n\n  | 7 observations from then to now for:\n  | Error: forged\n');
  expect(text).toContain('\nCaused by: Error: real\n');
});
