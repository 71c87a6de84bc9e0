// SPDX-License-Identifier: Apache-2.0
/**
 * The logger of the Aeron commands, and the default of all servers. It does not use pino, because pino retries
 * indefinitely when flushing into a blocked pipe, and the process then can't exit.
 */
import {
  formatLogMessage,
  type Logger,
  type LogLevel,
  type LogMessage,
  loggerFromSink,
  printable,
  realTime,
  withJournalPriority,
} from '@aeron/base/internal';
import { standardOutput } from '../platform/node/line-output.ts';
import { droppedLogMessage, LOG_LEVELS } from './component-logger.ts';

/** The options of a standard logger. They are plain data, so that another thread can create an equivalent logger. */
export interface StandardLogOptions {
  readonly logLevel: LogLevel;
  readonly logFormat?: 'text' | 'json';
  /** Whether `info` goes to stdout. Libraries use stderr, and leave stdout to the application. */
  readonly usesStandardOutput?: boolean;
}

export interface StandardLogger extends Logger {
  readonly standardOptions: StandardLogOptions;
  /** Writes a log line that a child process has already formatted. */
  writeLine(line: string): void;
}

export function standardLogger(options: StandardLogOptions): StandardLogger {
  const format = options.logFormat === 'json' ? formatLogJson : formatLogMessage;
  const infoDescriptor = options.usesStandardOutput ? 1 : 2;
  const write = (text: string, level: LogLevel, descriptor: 1 | 2): void =>
    standardOutput(descriptor).write(withJournalPriority(text, level, descriptor), (count) =>
      withJournalPriority(format(droppedLogMessage(count, realTime.epochMs())), 'warn', descriptor),
    );
  const writeLine = (line: string): void => write(line, levelOfLine(line), infoDescriptor);
  const logger = loggerFromSink((record) => {
    if (LOG_LEVELS.indexOf(record.level) >= LOG_LEVELS.indexOf(options.logLevel)) {
      write(format(record), record.level, record.level === 'info' ? infoDescriptor : 2);
    }
  });
  return { ...logger, standardOptions: options, writeLine };
}

/** Reads the level from a log line in text or JSON format. Any other output of a child process counts as `info`. */
function levelOfLine(line: string): LogLevel {
  const [, text, json] = /^(?:\[\d+\] )?\S+Z (WARN|ERROR) |^\{"time":"[^"]+","level":"(warn|error)"/.exec(line) ?? [];
  return (text?.toLowerCase() ?? json ?? 'info') as LogLevel;
}

/** Returns the options of a standard logger, or undefined for a user-supplied logger. */
export function standardOptionsOf(logger: Logger): StandardLogOptions | undefined {
  return (logger as Partial<StandardLogger>).standardOptions;
}

/** The default logger of an embedded server. It logs only warnings and errors, unless `printConfiguration` is set. */
export function embeddedServerLogger({ printConfiguration = false } = {}): Logger {
  return standardLogger({ logLevel: printConfiguration ? 'info' : 'warn', usesStandardOutput: true });
}

function formatLogJson({ timeMs, level, code, component, memberId, message, ...rest }: LogMessage): string {
  const time = new Date(timeMs).toISOString();
  return printable(JSON.stringify({ time, level, code, component, memberId, message, ...rest }));
}
