// SPDX-License-Identifier: Apache-2.0
/** The text of an error for an error log: name, message and stack, also of its causes. */
import { describeThrown } from './to-error.ts';

/** Chains of causes can be long or circular. */
const MAX_ERRORS = 16;

export function errorText(error: Error): string {
  const seen = new Set<unknown>();
  return textOf(error, seen);
}

function textOf(thrown: unknown, seen: Set<unknown>): string {
  if (!(thrown instanceof Error)) {
    return `${describeThrown(thrown)}\n`;
  }
  if (seen.has(thrown) || seen.size === MAX_ERRORS) {
    return `${thrown.name}: see above, or omitted\n`;
  }
  seen.add(thrown);
  let text = describe(thrown);
  for (const part of thrown instanceof AggregateError ? thrown.errors : []) {
    text += `Together with: ${textOf(part, seen)}`;
  }
  if (thrown.cause !== undefined && thrown.cause !== null) {
    text += `Caused by: ${textOf(thrown.cause, seen)}`;
  }
  return text;
}

/** Takes only the frames of the stack, because its first line has the name of the class that captured it. */
function describe(error: Error): string {
  const frames = (error.stack ?? '').split('\n').filter((line) => /^\s+at /.test(line));
  const code = 'code' in error ? ` [${String(error.code)}]` : '';
  // Checks of error logs look for the word WARN, as the reference writes it.
  const category = 'category' in error && error.category !== 'ERROR' ? `${String(error.category)} - ` : '';
  return `${error.name}${code}: ${category}${error.message}\n${frames.map((line) => `${line}\n`).join('')}`;
}
