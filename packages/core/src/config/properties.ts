// SPDX-License-Identifier: Apache-2.0
/**
 * Parses properties files as the Java and C drivers do.
 */
import { ConfigurationError, withFields } from '@aeron/base/internal';

const ESCAPES: Readonly<Record<string, string>> = { t: '\t', n: '\n', r: '\r', f: '\f' };

/**
 * Parses lines of the form `name=value` or `name:value`. Lines that start with `#` or `!` are comments. A backslash at
 * the end of a line joins the next line to it, without that line's leading spaces. Java's escapes are replaced (`\t`,
 * `\\`, `\:`, `\u` with four hex digits). If a name occurs twice, the last value wins. An empty value is kept, and
 * unsets the setting.
 *
 * @throws ConfigurationError if a line has no name or no separator. The error names `source` and the line number.
 * @source aeron-client/aeron_properties_util
 */
export function parseProperties(text: string, source = 'properties'): Record<string, string> {
  const properties: Record<string, string> = {};
  for (const { line, number } of logicalLines(text)) {
    const pair = splitPair(line, unescapeValue);
    if (pair === undefined) {
      throw new ConfigurationError(withFields`expected name=value: ${source} line=${number} text=${line}`);
    }
    properties[pair[0]] = pair[1];
  }
  return properties;
}

/**
 * Splits a string of the form `name=value`.
 *
 * @param decode replaces the escape sequences in name and value. By default nothing is replaced, because on a command
 * line a backslash is part of a Windows path. Only files have escapes.
 * @returns undefined if there is no name or no separator.
 */
export function splitPair(line: string, decode = (text: string) => text): [name: string, value: string] | undefined {
  const separator = line.search(/(?<!\\)[=:]/);
  const name = separator < 0 ? '' : decode(line.slice(0, separator).trim());
  return name === '' ? undefined : [name, decode(line.slice(separator + 1).trim())];
}

interface LogicalLine {
  line: string;
  /** The 1-based number of the first line in the file that belongs to this logical line. */
  number: number;
}

function logicalLines(text: string): LogicalLine[] {
  const result: LogicalLine[] = [];
  let current: LogicalLine | undefined;
  for (const [index, physicalLine] of text.split(/\r\n|\n|\r/).entries()) {
    const content = physicalLine.trimStart();
    const isComment = content.startsWith('#') || content.startsWith('!');
    // Empty lines and comments are skipped even within a continued value, as in Aeron's C parser. The Java parser
    // treats a comment in that position as part of the value.
    if (content === '' || isComment) {
      continue;
    }
    const isContinued = endsWithOddBackslashes(content);
    const part = isContinued ? content.slice(0, -1) : content;
    if (current === undefined) {
      current = { line: part, number: index + 1 };
      result.push(current);
    } else {
      current.line += part;
    }
    if (!isContinued) {
      current = undefined;
    }
  }
  return result;
}

function endsWithOddBackslashes(content: string): boolean {
  const backslashes = /(?<!\\)\\*$/.exec(content);
  return backslashes !== null && backslashes[0].length % 2 === 1;
}

function unescapeValue(text: string): string {
  return text.replace(
    /\\(?:u([0-9a-f]{4})|(.))/gi,
    (escapeSequence, hex: string | undefined, char: string | undefined) => {
      if (hex !== undefined) {
        return String.fromCharCode(Number.parseInt(hex, 16));
      }
      const controlChar = ESCAPES[char ?? ''];
      // Unknown escape sequences are left unchanged, as in the C driver, so that paths with backslashes still work.
      return controlChar ?? (/[\\:=#! ]/.test(char ?? '') ? (char ?? '') : escapeSequence);
    },
  );
}
