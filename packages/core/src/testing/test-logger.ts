// SPDX-License-Identifier: Apache-2.0
import { type LogMessage, loggerFromSink } from '@aeron/base/internal';
import { ComponentLogger, withoutErrorMessages } from '../log/component-logger.ts';

/** A logger that forwards each log message as `message [CODE]`. It leaves errors to the `errorHandler` of the test. */
export function testLogger(onLine: (line: string, record: LogMessage) => unknown = () => undefined): ComponentLogger {
  const target = loggerFromSink((record) => onLine(`${record.message} [${record.code}]`, record));
  return new ComponentLogger('test', withoutErrorMessages(target));
}

/** Like `testLogger`, but drops messages of level `info`. */
export function warningLogger(onLine: (line: string) => unknown): ComponentLogger {
  return testLogger((line, { level }) => level !== 'info' && onLine(line));
}
