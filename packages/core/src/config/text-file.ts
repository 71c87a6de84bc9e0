// SPDX-License-Identifier: Apache-2.0
/** Turns the bytes of users' text files into text. Every reader of such a file calls this one. */
import { ConfigurationError, withFields } from '@aeron/base/internal';

/**
 * Decodes a file, drops its byte order mark, and ends each line with `\n`.
 *
 * @param name the file's path, or another name that the user recognises.
 * @param encoding only for a format that declares its encoding, as XML does.
 * @throws ConfigurationError if the bytes are not text in that encoding.
 */
export function decodeTextFile(bytes: Uint8Array, name: string, encoding = 'utf-8'): string {
  const problem = withFields`the text is not valid ${encoding.toUpperCase()}: file=${name}. Save it as UTF-8`;
  let text: string;
  try {
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (cause) {
    throw new ConfigurationError(problem, { cause });
  }
  // No text has a NUL. UTF-16 without a byte order mark has many, and is otherwise often valid UTF-8.
  if (text.includes('\0')) {
    throw new ConfigurationError(problem);
  }
  return text.replace(/\r\n?/g, '\n');
}
