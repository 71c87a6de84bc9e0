// SPDX-License-Identifier: Apache-2.0
import {
  AeronError,
  type LogCode,
  type LogMessage,
  loggerFromSink,
  WARNING_CODES,
  withFields,
} from '@aeron/base/internal';
import { ComponentLogger } from './component-logger.ts';

function setUp() {
  const records: LogMessage[] = [];
  const clock = { nowMs: 0, epochMs: () => clock.nowMs, nanoTime: () => clock.nowMs * 1e6 };
  const target = loggerFromSink((record) => records.push(record));
  return { records, clock, logger: new ComponentLogger('test', target, clock) };
}

const countOf = (records: LogMessage[]) =>
  records.reduce((sum, { fields }) => sum + Number(fields.repeatCount ?? 1), 0);

it('writes a flood of any warning in four log messages a minute, and loses no count', () => {
  for (const code of Object.keys(WARNING_CODES).filter((each) => !each.endsWith('_REACHABLE'))) {
    const { records, clock, logger } = setUp();
    for (; clock.nowMs < 180_000; clock.nowMs += 600) {
      const message = withFields`it has failed: peerId=${1} correlationId=${clock.nowMs} position=${clock.nowMs * 32}`;
      logger.logError(new AeronError(code as 'SEND_FAILED', message));
    }
    logger.log('STOPPED', 'it has stopped');
    const repeats = records.slice(0, -1);
    expect([code, repeats.length, countOf(repeats)]).toEqual([code, 12, 300]);
  }
});

it('never lets the duplicates about one subject hide another', () => {
  const { records, logger } = setUp();
  const others = [
    withFields`it has failed: peerId=${2} path=${'a'}`,
    withFields`it has failed: peerId=${1} path=${'b'}`,
    withFields`it is slow: peerId=${1} path=${'a'}`,
  ];
  for (const message of [...Array(10).fill(withFields`it has failed: peerId=${1} path=${'a'}`), ...others]) {
    logger.log('COPY_FAILED', message);
  }
  expect(records.slice(3).map(({ message }) => message)).toEqual(others.map(String));
});

it('writes each change of state, and a problem again after it was resolved', () => {
  const { records, logger } = setUp();
  const codes: LogCode[] = [];
  for (let i = 0; i < 10; i++) {
    logger.log('MEMBER_UNREACHABLE', 'it is silent');
    logger.beginProblem('MEMBER_UNREACHABLE')('it is heard');
    codes.push('MEMBER_UNREACHABLE', 'PROBLEM_RESOLVED');
  }
  expect(records.map(({ code }) => code)).toEqual(codes);
});

it('evicts old log messages when there are many kinds, and reports their counts then', () => {
  const { records, logger } = setUp();
  for (let i = 0; i < 10; i++) {
    logger.log('SEND_FAILED', 'the first');
  }
  for (let peerId = 0; peerId < 300; peerId++) {
    logger.log('SEND_FAILED', withFields`peerId=${peerId}`);
  }
  expect(countOf(records)).toBe(310);
});
