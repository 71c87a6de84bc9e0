// SPDX-License-Identifier: Apache-2.0
/** The log messages that operators read. They are plain data, so that they can pass between threads. */

import { type AeronErrorCode, CAUSE_DEPTH_LIMIT, isAeronError } from './aeron-error.ts';
import type { INFO_CODES } from './info-codes.ts';
import type { LogFields } from './message-text.ts';
import { nodeModule } from './node-module.ts';
import { printableLines, type TextLimits, truncateMiddle } from './printable.ts';

/** `error` needs attention now, `warn` needs attention if it persists, and `info` is a state change. */
export type LogLevel = 'info' | 'warn' | 'error';

/** The code of a log message. The meaning of a code never changes. */
export type LogCode = AeronErrorCode | keyof typeof INFO_CODES;

/** The first argument of the methods of a {@link Logger}. */
export interface LogDetails {
  /** The time of the event, in ms since the Unix epoch. A message from another thread may reach the logger later. */
  readonly timeMs: number;
  readonly code: LogCode;
  /** The source of the message, such as `driver`, `archive`, `consensus`, `service` or `gateway`. */
  readonly component: string;
  /** The cluster member that logged the message, once it knows its id. */
  readonly memberId?: number | undefined;
  /** The `name=value` pairs of the message, as structured data. */
  readonly fields: LogFields;
  /** The error's `name`. Set only if the message reports an error that an `errorHandler` would receive. */
  readonly errorName?: string | undefined;
  /** The stack trace of the root cause. Set only for an error that is unexpected or comes from a service. */
  readonly stack?: string | undefined;
}

/** Receives log messages. A pino logger is compatible. If a method throws, only that message is lost. */
export interface Logger {
  /** Reports a state change. */
  info(details: LogDetails, message: string): void;
  /** Reports a problem that needs attention if it persists. */
  warn(details: LogDetails, message: string): void;
  /** Reports a problem that needs attention now. */
  error(details: LogDetails, message: string): void;
}

export interface LogMessage extends LogDetails {
  readonly level: LogLevel;
  readonly message: string;
}

/** The SETTINGS message has higher limits, because the list of settings is long and contains no input from peers. */
const SETTINGS_LIMITS: TextLimits = { maxLength: 65_536, maxLineCount: 1024 };
const MAX_ERROR_NAME_LENGTH = 100;
const MAX_FIELD_COUNT = 32;
const FIELD_LIMITS: TextLimits = { maxLength: 1024, maxLineCount: 8 };
/** A termination that one of these errors caused is deliberate, so no stack trace is logged for it. */
const EXPECTED_ERROR_CODES = [
  'CONFIGURATION',
  'FORMAT_TOO_NEW',
  'TERMINATED',
  'CLUSTER_RESTART',
  'CLUSTER_APP_VERSION',
] as const;

/** The line prefixes from which journald reads the syslog priority. See sd-daemon(3). */
const JOURNAL_PREFIXES: Readonly<Record<LogLevel, string>> = { info: '<6>', warn: '<4>', error: '<3>' };

/** Returns a logger that calls `write` for every level, with the level, details and text in one object. */
export function loggerFromSink(write: (record: LogMessage) => unknown): Logger {
  const methodForLevel = (level: LogLevel) => (details: LogDetails, message: string) =>
    write({ ...details, level, message });
  return { info: methodForLevel('info'), warn: methodForLevel('warn'), error: methodForLevel('error') };
}

/**
 * Passes a message to a logger. All log messages pass through here, so their size is limited here.
 *
 * @returns what the logger returns, which may be a promise.
 */
export function dispatchLogMessage(logger: Logger, { level, message, ...details }: LogMessage): unknown {
  const { code, errorName, stack } = details;
  const truncatedDetails = {
    ...details,
    fields: truncateFields(details.fields),
    ...(errorName !== undefined && { errorName: String(errorName).slice(0, MAX_ERROR_NAME_LENGTH) }),
    ...(stack !== undefined && { stack: truncateMiddle(String(stack)) }),
  };
  return logger[level](
    truncatedDetails,
    code === 'SETTINGS' ? truncateMiddle(message, SETTINGS_LIMITS) : truncateMiddle(message),
  );
}

function truncateFields(fields: LogFields): LogFields {
  const entries = Object.entries(fields).slice(0, MAX_FIELD_COUNT);
  return Object.fromEntries(
    entries.map(([name, value]) => [name, typeof value === 'string' ? truncateMiddle(value, FIELD_LIMITS) : value]),
  );
}

export function errorLogMessage(error: Error, component: string, timeMs: number): LogMessage {
  const { code, category } = isAeronError(error) ? error : ({ code: 'AERON', category: 'ERROR' } as const);
  // The end of an outage is logged as info. It is an Error only so that it reaches the same error handler as the outage
  // itself.
  const level = code.endsWith('_REACHABLE') ? 'info' : category === 'WARN' ? 'warn' : 'error';
  const message = String(error.message);
  const fields = isAeronError(error) ? { ...error.fields } : {};
  const stack = level === 'error' ? rootCauseStack(error) : undefined;
  return { timeMs, level, code, component, message, fields, errorName: error.name, stack };
}

function rootCauseStack(error: Error): string | undefined {
  let rootCause = error;
  for (let depth = 0; depth < CAUSE_DEPTH_LIMIT && rootCause.cause instanceof Error; depth++) {
    rootCause = rootCause.cause;
  }
  const isCrash =
    isAeronError(error, 'TERMINATED') && !EXPECTED_ERROR_CODES.some((code) => isAeronError(rootCause, code));
  const isServiceError = rootCause !== error && isAeronError(error, 'CLUSTER_SERVICE');
  return isCrash || isServiceError || !('code' in rootCause) ? rootCause.stack : undefined;
}

/**
 * Formats a log message for display. Each line has the time and the level, and control characters are escaped. So a
 * line filter such as grep keeps all lines of a message, and a peer's input can't forge another message.
 */
export function formatLogMessage({ timeMs, level, code, component, memberId, message, stack }: LogMessage): string {
  const source = memberId === undefined ? component : `${component}[${memberId}]`;
  const linePrefix = `${new Date(timeMs).toISOString()} ${level.toUpperCase().padEnd(5)} ${source}`;
  return printableLines((stack === undefined ? message : `${message}\ncaused by ${stack}`).trimEnd())
    .split('\n')
    .map((line, index) => (index === 0 ? `${linePrefix}: ${line} [${code}]` : `${linePrefix}| ${line}`))
    .join('\n');
}

/**
 * Prefixes each line with its priority if the file descriptor is connected to journald. Without the prefix, journald
 * stores every line as `info`.
 */
export function withJournalPriority(text: string, level: LogLevel, descriptor: 1 | 2): string {
  const prefix = JOURNAL_PREFIXES[level];
  return isConnectedToJournald(descriptor) ? prefix + text.replaceAll('\n', `\n${prefix}`) : text;
}

/**
 * Whether a file descriptor is connected to journald. The device and inode must match JOURNAL_STREAM, because a child
 * process inherits that variable even if its output is redirected.
 */
function isConnectedToJournald(descriptor: number): boolean {
  type Files = { fstatSync(descriptor: number, options: { bigint: true }): { dev: bigint; ino: bigint } };
  try {
    const stream = globalThis.process?.env?.['JOURNAL_STREAM'];
    const info = stream && nodeModule<Files>('node:fs')?.fstatSync(descriptor, { bigint: true });
    return typeof info === 'object' && stream === `${info.dev}:${info.ino}`;
  } catch {
    return false; // the descriptor is closed, or Deno has no permission to read the environment
  }
}

/** Returns a logger that prints to the console. It is the default for clients, and also works in a browser. */
export function consoleLogger(method: 'error' | 'log' = 'error'): Logger {
  const descriptor = method === 'log' ? 1 : 2;
  return loggerFromSink((record) =>
    // biome-ignore lint/suspicious/noConsole: this is the one place where a library prints to the console.
    console[method](withJournalPriority(formatLogMessage(record), record.level, descriptor)),
  );
}
