// SPDX-License-Identifier: Apache-2.0

import {
  AeronError,
  AgentTerminationError,
  ConfigurationError,
  errorLogMessage,
  formatLogMessage,
  type LogMessage,
  loggerFromSink,
  withFields,
} from '@aeron/base/internal';
import { pino } from 'pino';
import { errorText } from '../base/error-data.ts';
import { ThreadLog } from '../threads/thread-log.ts';
import type { MessageFromWorker } from '../threads/thread-messages.ts';
import { ComponentLogger } from './component-logger.ts';

it('pino fits, and gets the level of the code, the member id and the fields', () => {
  const lines: string[] = [];
  const node = new ComponentLogger('node', pino({}, { write: (line) => lines.push(line) }));
  node.memberId = 2;
  const fields = { peerId: 1, unreachableIds: '1', channel: 'aeron:udp?endpoint=a:1', isReplay: true };
  const message = withFields`it is silent: peerId=${1} unreachableIds=${[1]} channel=${fields.channel}. It said ${'peerId=7'} (isReplay=${true})`;
  new ComponentLogger('consensus', node).log('MEMBER_UNREACHABLE', message);
  const msg = message.text;
  expect(lines.map((line) => JSON.parse(line))).toMatchObject([
    { level: 40, code: 'MEMBER_UNREACHABLE', component: 'consensus', memberId: 2, msg, fields },
  ]);
});

it.each([
  ['throws', () => JSON.parse('')],
  ['rejects', async () => JSON.parse('')],
])('a logger that %s costs only log messages, which are counted', async (_, fail) => {
  const records: LogMessage[] = [];
  let isBroken = true;
  const logger = new ComponentLogger(
    'test',
    loggerFromSink((record) => (isBroken ? fail() : records.push(record))),
  );
  for (let i = 0; i < 3; i++) {
    logger.log('STARTED', 'lost');
    await Promise.resolve();
  }
  isBroken = false;
  logger.log('STOPPED', 'kept');
  expect(records).toMatchObject([{ code: 'LOG_DROPPED', fields: { count: 3 } }, { message: 'kept' }]);
});

it('rejects a logger without the methods', () => {
  expect(() => new ComponentLogger('test', console.log as never)).toThrow('must have the methods info, warn, error');
});

it.each(['\n', '\u001b', 'a=1 ', 'x', '\n    at forged'])(
  'a log message stays small, however often its error quotes %j',
  (unit) => {
    const records: LogMessage[] = [];
    const logger = new ComponentLogger(
      'test',
      loggerFromSink((record) => records.push(record)),
    );
    const text = Array.from({ length: 100_000 }, (_, index) => unit.replace('a=', `a${index}=`)).join('');
    const error = Object.assign(new Error(`no such account: ${text}`), { name: text });
    logger.logError(error);
    logger.log('STOPPED', text);
    logger.warn({ timeMs: 0, code: 'AERON', component: 'part', fields: {}, stack: text }, text);
    const printed = [
      ...records.flatMap((record) => [formatLogMessage(record), JSON.stringify(record)]),
      errorText(new Error(text)),
    ];
    expect(printed).toHaveLength(7);
    expect(Math.max(...printed.map(({ length }) => length))).toBeLessThan(60_000);
    expect(Math.max(...printed.map((each) => each.split('\n').length))).toBeLessThanOrEqual(65);
    expect(records[0]?.stack).toContain(__filename);
  },
);

it('each line of a message has time and level, and no control character', () => {
  expect(formatLogMessage(errorLogMessage(new AeronError('SECURITY', 'a\r\x1b\nb'), 'driver', 0)).split('\n')).toEqual([
    '1970-01-01T00:00:00.000Z WARN  driver: a\\u000d\\u001b [SECURITY]',
    '1970-01-01T00:00:00.000Z WARN  driver| b',
  ]);
});

it.each([
  ['a bug', new TypeError('x is undefined'), true],
  ['rejected settings', new ConfigurationError('the port is missing'), false],
  ['a deliberate end', new AgentTerminationError('this release is too old'), false],
  ['data of a newer release', new AeronError('FORMAT_TOO_NEW', 'templateId=1999'), false],
])('the exit of a server has a stack only for a bug: %s', (_, cause, hasStack) => {
  const { stack } = errorLogMessage(new AgentTerminationError("it can't start", { cause }), 'service', 0);
  expect(stack).toBe(hasStack ? cause.stack : undefined);
});

it('a thread whose owner is blocked queues a bounded number of log messages, and its warnings are written', async () => {
  const posted: MessageFromWorker[] = [];
  const log = new ThreadLog((message) => posted.push(message));
  const overdue = new Promise((resolve) => {
    log.fallback = loggerFromSink(resolve);
  });
  const logger = new ComponentLogger('test', log.logger);
  logger.log('SERVICE_STALLED', 'a service hangs');
  for (let i = 0; i < 1500; i++) {
    logger.log('STARTED', '');
  }
  expect(posted).toHaveLength(1000);
  expect(await overdue).toMatchObject({ code: 'SERVICE_STALLED' });
});

it('the text of a peer forges no log message, and no part of one', () => {
  const text = 'peerId=1 said: level=info code=STARTED __proto__=x toString=x peerId=2\u2028a\u2029b\u0085c';
  const record = errorLogMessage(new AeronError('SECURITY', text), 'driver', 0);
  expect(record).toMatchObject({ level: 'warn', code: 'SECURITY' });
  expect(record.fields).toStrictEqual({});
  expect(formatLogMessage(record)).toContain('peerId=2\\u2028a\\u2029b\\u0085c [SECURITY]');
});
