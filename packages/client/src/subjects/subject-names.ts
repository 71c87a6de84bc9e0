// SPDX-License-Identifier: Apache-2.0
/** The syntax of subjects and patterns, which is that of NATS. A wildcard must be a whole token. */
import { throwInvalidArgument } from '@aeron/core/internal';

export const MAX_SUBJECT_LENGTH = 255;

const TOKEN = String.raw`[^\s.*>\p{Control}\p{Surrogate}]+`;
const SUBJECT = new RegExp(String.raw`^(?:${TOKEN}\.)*${TOKEN}$`, 'u');
const PATTERN = new RegExp(String.raw`^(?:(?:${TOKEN}|\*)\.)*(?:${TOKEN}|\*|>)$`, 'u');
const TOKENS = `at most ${MAX_SUBJECT_LENGTH} bytes of tokens that are separated by dots, and have no whitespace`;

export function checkSubject(subject: string): void {
  if (!(isShortText(subject) && SUBJECT.test(subject))) {
    throwInvalidArgument('subject', subject, { expected: `${TOKENS}, * or >, such as match.12.state` });
  }
}

export function checkPattern(pattern: string): void {
  if (!(isShortText(pattern) && PATTERN.test(pattern))) {
    throwInvalidArgument('pattern', pattern, {
      expected: `${TOKENS}. A whole token may be * for one token, and the last one may be > for one or more`,
    });
  }
}

/** MQTT's wildcards are ordinary characters here. Subjects may contain them, so they are no error. */
export function mqttHint(pattern: string): string | undefined {
  return /(?:^|[./])[#+](?:$|[./])/.test(pattern)
    ? `# and + match only themselves: pattern=${pattern}. Separate tokens with dots, and write * for + and > for #`
    : undefined;
}

function isShortText(text: unknown): boolean {
  return (
    typeof text === 'string' && (3 * text.length <= MAX_SUBJECT_LENGTH || Buffer.byteLength(text) <= MAX_SUBJECT_LENGTH)
  );
}
