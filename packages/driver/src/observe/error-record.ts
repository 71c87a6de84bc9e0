// SPDX-License-Identifier: Apache-2.0
/**
 * Decodes the structure of an error log's record, which is Java Aeron's. The messages in it are only ever displayed.
 *
 *     CLASS [CODE]: CATEGORY - message       the code is ours, and the category is optional
 *         at FRAME
 *     Caused by: CLASS [CODE]: message
 *         fields: JSON                       ours
 */
import type { ErrorFacts, LoggedError } from './driver-state.ts';

const HEADER_PATTERN = /(?:^|\nCaused by: )(?:[\w$]+\.)*([\w$]*(?:Error|Exception|Event))(?: \[(\w+)\])?(?![^:\n ])/g;
const FIELD_PATTERN = /"(\w+)":(?:"(\w+)"|(-?[\d.]+))/g;
const CLASS_PREFIX_PATTERN = /^([\w.]*(Error|Exception|Event)( \[\w+\])?: )+((FATAL|ERROR|WARN) - )?/;
const MAX_HEADLINE_LENGTH = 400;

export function factsOf(record: string): ErrorFacts {
  const codes = Array.from(record.matchAll(HEADER_PATTERN), ([, className = '', code]) => code ?? className);
  const fields = [...(/\n {4}fields: (.*)\n$/.exec(record)?.[1] ?? '').matchAll(FIELD_PATTERN)];
  return {
    codes: [...codes, ...fields.flatMap(([, , errorCode]) => errorCode ?? [])],
    isFatal: /^[^:\n]*: FATAL - /.test(record),
    fields: Object.fromEntries(fields.flatMap(([, name, , value]) => (value ? [[name, Number(value)]] : []))),
  };
}

/** The first line of the error's message. */
export function headlineOf({ text }: LoggedError): string {
  return text.slice(0, MAX_HEADLINE_LENGTH).split('\n')[0]?.replace(CLASS_PREFIX_PATTERN, '') ?? '';
}

/** Identifies a kind of error by its codes, and by the place in the source that created it. */
export function originOf({ codes, text }: LoggedError): string {
  return `${codes} ${/\n[ \t]+at (.*)/.exec(text)?.[1]}`;
}

/** A member's reason for not being ready ends with its code, unless the reason is a hung thread. */
export function problemCodeOf(problem: string): string | undefined {
  return /\[([A-Z_]+)\]$/.exec(problem)?.[1];
}
