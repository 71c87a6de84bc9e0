// SPDX-License-Identifier: Apache-2.0
/** The `--json` output of every command: one object per line. */
import { fieldsOf, type MessageText, plainText, printable, printableLines } from '@aeron/base/internal';

/**
 * Prints one result of a command.
 *
 * @param text the result for a human reader. It can have several lines.
 * @param info the object that `--json` prints instead of the text. If `info` is omitted, `--json` prints the fields of
 * `text`, plus the text itself as `message`.
 */
export type Print = (text: MessageText, info?: object) => void;

/** Converts a value to JSON. A bigint becomes a number if it is a safe integer, and otherwise a string. */
export function jsonText(info: unknown): string {
  const text = JSON.stringify(info, (_key, value) =>
    typeof value === 'bigint' ? (Number.isSafeInteger(Number(value)) ? Number(value) : String(value)) : value,
  );
  return printable(text);
}

/** Creates the `Print` function of a command. A result with empty text and an `info` is shown only with `--json`. */
export function printer(isJson: boolean, writeLine: (line: string) => void): Print {
  return (message, info) => {
    const text = plainText(message);
    if (isJson && (info !== undefined || text !== '')) {
      writeLine(jsonText(info ?? { ...fieldsOf(message), message: text }));
    } else if (!isJson && (info === undefined || text !== '')) {
      writeLine(printableLines(text));
    }
  };
}
