// SPDX-License-Identifier: Apache-2.0
/** What `--json` prints, in every program: one object on each line. */
import { printable, printableLines } from '@aeron/base/internal';

/**
 * Prints one result of a command.
 *
 * @param text the result for a human reader. It can have several lines.
 * @param info the object that `--json` prints instead of the text. Without it, the text becomes the field `message`.
 */
export type Print = (text: string, info?: object) => void;

/** Converts a value to JSON. A bigint becomes a number if that is exact, and a string beyond 2^53. */
export function jsonText(info: unknown): string {
  const text = JSON.stringify(info, (_key, value) =>
    typeof value === 'bigint' ? (Number.isSafeInteger(Number(value)) ? Number(value) : String(value)) : value,
  );
  return printable(text);
}

/** Creates the `Print` function of a command. A result with an empty text and an `info` is shown only with `--json`. */
export function printer(isJson: boolean, writeLine: (line: string) => void): Print {
  return (text, info) => {
    if (isJson && (info !== undefined || text !== '')) {
      writeLine(jsonText(info ?? infoOf(text)));
    } else if (!isJson && (info === undefined || text !== '')) {
      writeLine(printableLines(text));
    }
  };
}

/**
 * Converts a message to an object for `--json`. Numbers and booleans that the message names as `name=value` become
 * fields, so that a script need not parse the sentence.
 */
function infoOf(message: string): object {
  const figures = Array.from(message.matchAll(/\b(\w+)=(-?\d+|true|false)(?=[\s,)]|\.?$|\.\s)/g), ([, name, value]) => [
    name,
    value === 'true' || value === 'false' ? value === 'true' : BigInt(value as string),
  ]);
  return { ...Object.fromEntries(figures), message };
}
