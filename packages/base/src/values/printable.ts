// SPDX-License-Identifier: Apache-2.0
/**
 * Makes text safe to print. Channels, labels and parts of error messages can come from an untrusted peer, and are
 * stored and printed.
 */

/**
 * The characters to escape: control characters, which a terminal acts on; format characters, which can reverse text;
 * and Unicode separators, which some readers treat as line breaks.
 */
const UNPRINTABLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

/**
 * Returns the text as one line, with an escape such as `\u001b` for each unprintable character. If the text is JSON, it
 * still parses to the same value.
 */
export function printable(text: string): string {
  return text.replace(UNPRINTABLE, (character) => character.split('').map(escapeCodeUnit).join(''));
}

/** Like `printable`, but keeps line breaks and tabs. Pass a peer's input through `printable` before adding it. */
export function printableLines(text: string): string {
  return text.replaceAll('\r\n', '\n').replace(/[^\n\t]+/g, printable);
}

function escapeCodeUnit(unit: string): string {
  return `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

/** The size limits of a string. */
export interface TextLimits {
  /** The maximum length in UTF-16 code units, as in `String.length`. */
  readonly maxLength: number;
  readonly maxLineCount: number;
}

/** The limits for a message or a stack trace. The line count is limited too, because each logged line gets a prefix. */
const ERROR_TEXT_LIMITS: TextLimits = { maxLength: 4096, maxLineCount: 32 };
/** The length reserved for the note "[N characters omitted]", which replaces the middle of a string. */
const ELISION_NOTE_LENGTH = 64;

/** Removes the middle of a long string. The end is kept, because it contains an error's advice or the stack frames. */
export function truncateMiddle(text: string, { maxLength, maxLineCount }: TextLimits = ERROR_TEXT_LIMITS): string {
  if (text.length <= maxLength && text.split('\n', maxLineCount + 1).length <= maxLineCount) {
    return text;
  }
  const [length, lineCount] = [(maxLength - ELISION_NOTE_LENGTH) >> 1, maxLineCount >> 1];
  const head = text.slice(0, length).split('\n', lineCount).join('\n');
  const tail = text
    .slice(Math.max(head.length, text.length - length))
    .split('\n')
    .slice(-lineCount)
    .join('\n');
  return `${head} [${text.length - head.length - tail.length} characters omitted] ${tail}`;
}
