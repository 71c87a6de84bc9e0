// SPDX-License-Identifier: Apache-2.0
/** Errors as plain data, for messages between threads. Cloning an Error object would lose its code. */
import {
  AeronError,
  type AeronErrorCode,
  CAUSE_DEPTH_LIMIT,
  describeThrown,
  type ErrorCategory,
  isAeronError,
  type LogFields,
  systemErrorOf,
  truncateMiddle,
} from '@aeron/base/internal';

export interface ErrorData {
  readonly name: string;
  readonly message: string;
  readonly stack?: string | undefined;
  readonly code?: AeronErrorCode | undefined;
  readonly category?: ErrorCategory | undefined;
  readonly fields?: LogFields | undefined;
  /** The fields of an operating system error. */
  readonly system?: { readonly code: string; readonly path: string | undefined } | undefined;
  readonly cause?: ErrorData | undefined;
}

/** Converts any thrown value, with its causes, to plain data. */
export function errorToData(error: unknown, depth = 0): ErrorData {
  if (!(error instanceof Error)) {
    return { name: 'Error', message: String(error) };
  }
  const { name, message, stack, cause } = error;
  const shouldIncludeCause = cause !== undefined && depth < CAUSE_DEPTH_LIMIT;
  const system = systemErrorOf(error);
  return {
    name,
    message,
    stack,
    code: isAeronError(error) ? error.code : undefined,
    category: isAeronError(error) ? error.category : undefined,
    fields: isAeronError(error) ? error.fields : undefined,
    system: system === error ? { code: system.code, path: system.path } : undefined,
    cause: shouldIncludeCause ? errorToData(cause, depth + 1) : undefined,
  };
}

export function errorFromData(data: ErrorData): Error {
  const { code, category, message, name, stack, fields = {} } = data;
  const cause = data.cause === undefined ? undefined : errorFromData(data.cause);
  const error =
    code === undefined
      ? Object.assign(new Error(message, cause === undefined ? undefined : { cause }), data.system)
      : new AeronError(code, { text: message, fields }, { category, cause });
  Object.defineProperty(error, 'name', { value: name, configurable: true, writable: true });
  if (stack !== undefined) {
    error.stack = stack;
  }
  return error;
}

// Formats an error for an error log: the name, message and stack of the error and of each of its causes.

/** The maximum number of errors to format from one chain of causes, which can be long or circular. */
const MAX_ERRORS_IN_CHAIN = 16;

/** A last line repeats the error's numeric fields and its `errorCode` as JSON, so that no tool parses the message. */
export function errorText(error: Error): string {
  const { fields, errorCode }: { fields?: LogFields; errorCode?: unknown } = isAeronError(error) ? error : {};
  const numbers = Object.entries(fields ?? {}).filter(([, value]) => typeof value === 'number');
  const json = JSON.stringify({ ...Object.fromEntries(numbers), errorCode });
  return formatErrorChain(error, new Set()) + (json === '{}' ? '' : `    fields: ${json}\n`);
}

/** Whether a string from `errorText` describes a warning. Java Aeron marks its warnings in the same way. */
export function isWarningText(text: string): boolean {
  return /^[^:\n]*: WARN - /.test(text);
}

function formatErrorChain(thrown: unknown, seen: Set<unknown>): string {
  if (!(thrown instanceof Error)) {
    return `${truncateMiddle(describeThrown(thrown))}\n`;
  }
  if (seen.has(thrown) || seen.size === MAX_ERRORS_IN_CHAIN) {
    return `${thrown.name}: see above, or omitted because the chain of causes is too long\n`;
  }
  seen.add(thrown);
  let text = formatSingleError(thrown);
  for (const part of thrown instanceof AggregateError ? thrown.errors : []) {
    text += `Together with: ${formatErrorChain(part, seen)}`;
  }
  if (thrown.cause !== undefined && thrown.cause !== null) {
    text += `Caused by: ${formatErrorChain(thrown.cause, seen)}`;
  }
  return text;
}

/**
 * Formats one error without its causes. The first line of `error.stack` is not used, because it has the name of the
 * class that captured the stack, which can differ from `error.name`.
 */
function formatSingleError(error: Error): string {
  const frames = truncateMiddle(error.stack ?? '')
    .split('\n')
    .filter((line) => /^\s+at /.test(line));
  const code = 'code' in error ? ` [${String(error.code)}]` : '';
  // Write the category as Java Aeron does, because code that checks error logs looks for the word WARN.
  const category = 'category' in error && error.category !== 'ERROR' ? `${String(error.category)} - ` : '';
  return `${error.name}${code}: ${category}${truncateMiddle(String(error.message))}\n${frames.map((line) => `${line}\n`).join('')}`;
}
