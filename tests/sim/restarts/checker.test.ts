// SPDX-License-Identifier: Apache-2.0
/** The oracle must notice each way in which an object can break the contract. */
import { type Delivery, Oracle, type Run } from './oracle.ts';

/** A sender sends one message each second, and a reader gets the listed ones a moment later. */
function judge(delivery: Delivery, texts: string, { report = '', sentCount = 4, backMs = 0 } = {}): string[] {
  let nowMs = 0;
  const oracle = new Oracle({ delivery }, () => nowMs);
  const reader: Run = { program: 'reader', startMs: 0 };
  const sender: Run = { program: 'sender', startMs: 1000 };
  oracle.addReader(reader);
  for (let i = 0; i < sentCount; i++) {
    nowMs += 1000;
    oracle.succeed(oracle.send(sender));
  }
  if (report !== '') {
    oracle.report(report);
  }
  for (const text of texts) {
    oracle.read(reader, text);
  }
  oracle.checkProgress(['sender'], backMs);
  return [...oracle.verdict().violations.keys()];
}

it.each([
  ['live', '0123', []],
  ['live', '013', ['loses']],
  ['live', '123', ['loses']],
  ['live', '012', ['loses']],
  ['live', '01223', ['repeats']],
  ['live', '0213', ['reorders']],
  ['live', '01237', ['invents']],
  ['live', '', ['stalls', 'loses']],
  ['values', '32103', []],
  ['values', '320', ['loses']],
  ['last', '13', []],
  ['last', '12', ['loses']],
  ['stored', '123', ['loses']],
  ['shared', '1032', []],
  ['shared', '01233', ['repeats']],
  ['shared', '013', ['loses']],
] as const)('judges the %s messages "%s"', (delivery, texts, violations) => {
  expect(judge(delivery, texts)).toEqual(violations);
});

it('excuses a loss only by a report that says so', () => {
  expect(judge('live', '013', { report: 'STREAM_GAP' })).toEqual([]);
  expect(judge('live', '013', { report: 'TIMEOUT' })).toEqual(['loses']);
});

it('gives an object 5 s after its peer is back', () => {
  expect(judge('live', '0123456', { sentCount: 7, backMs: 2000 })).toEqual([]);
  expect(judge('live', '0123456', { sentCount: 7, backMs: 1000 })).toEqual(['stalls']);
});

it('notices a confirmation for which no reader existed', () => {
  const oracle = new Oracle({ delivery: 'live', isConfirmed: true }, () => 5000);
  oracle.addReader({ program: 'reader', startMs: 0, endMs: 1000 });
  oracle.succeed(oracle.send({ program: 'sender', startMs: 0 }));
  expect([...oracle.verdict().violations.keys()]).toEqual(['loses']);
});
