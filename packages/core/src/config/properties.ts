// SPDX-License-Identifier: Apache-2.0
/** Parses properties files in the syntax of `java.util.Properties.load`. */
import { ConfigurationError, toError, withFields } from '@aeron/base/internal';
import { Properties } from 'properties-file/parser';

const AERON_NAME_PATTERN = /^aeron[._]/i;
/** An escape sequence. The group matches those that are far more likely part of a Windows path. */
const ESCAPE_PATTERN = /\\(?:u[\da-fA-F]{4}|([\p{L}\p{N}._])|.)/gsu;

/** A line that sets a property, together with its continuation lines. */
export interface PropertyLine {
  readonly name: string;
  readonly value: string;
  /** What stands between the name and the value, including spaces. */
  readonly separator: string;
  /** The number of the first line, from 1. */
  readonly number: number;
}

/**
 * Parses a file into its lines, without comments and blank lines.
 *
 * @throws ConfigurationError for a malformed `\u` escape, as Java does, and for a mistake that Java would misread
 *   silently. The error names `source`.
 */
export function parsePropertyLines(text: string, source = 'properties'): PropertyLine[] {
  return parse(text, source).map((node) => {
    const { key: name, value, startingLineNumber: number } = node;
    const isOurs = AERON_NAME_PATTERN.test(name);
    if (name === '' || (isOurs && node.separatorChar === undefined && value === '')) {
      throw new ConfigurationError(withFields`expected name=value: ${source} line=${number} name=${name}`);
    }
    if (isOurs && Array.from(node.escapedValue.matchAll(ESCAPE_PATTERN)).some(([, inPath]) => inPath !== undefined)) {
      throw new ConfigurationError(
        withFields`a backslash would be lost: ${source} line=${number} name=${name}. Write / or \\\\ in a path`,
      );
    }
    if (isOurs && /^(["']).*\1$/.test(value.trim())) {
      throw new ConfigurationError(
        withFields`quotes would be part of the value: ${source} line=${number} name=${name}. Remove them`,
      );
    }
    const separator = node.separatorLeading + (node.separatorChar ?? '') + node.separatorTrailing;
    return { name, value, separator, number };
  });
}

function parse(text: string, source: string) {
  try {
    return new Properties(text).getProperties();
  } catch (cause) {
    const problem = withFields`${toError(cause).message}: file=${source}. Write / or \\\\ in a path`;
    throw new ConfigurationError(problem, { cause });
  }
}

/**
 * Splits the `name=value` of a `-D` option. It has no escapes, because there a backslash is part of a Windows path.
 *
 * @returns undefined if there is no name or no separator.
 */
export function splitPair(text: string): [name: string, value: string] | undefined {
  const separator = text.search(/[=:]/);
  const name = separator < 0 ? '' : text.slice(0, separator).trim();
  return name === '' ? undefined : [name, text.slice(separator + 1).trim()];
}
