// SPDX-License-Identifier: Apache-2.0
/** What `--json` prints, in every program: one object on each line. */

/**
 * Takes a result of a command.
 *
 * @param text is what a person reads. It can have several lines.
 * @param info is printed instead with `--json`. Without it, the text becomes the field `message`.
 */
export type Print = (text: string, info?: object) => void;

/** Integers are numbers while those are exact, and strings beyond 2^53. */
export function jsonText(info: unknown): string {
  return JSON.stringify(info, (_key, value) =>
    typeof value === 'bigint' ? (Number.isSafeInteger(Number(value)) ? Number(value) : String(value)) : value,
  );
}

/** Joins a command to its output. An empty text is for a result that only `--json` shows. */
export function printer(isJson: boolean, writeLine: (line: string) => void): Print {
  return (text, info) => {
    if (isJson && (info !== undefined || text !== '')) {
      writeLine(jsonText(info ?? infoOf(text)));
    } else if (!isJson && (info === undefined || text !== '')) {
      writeLine(text);
    }
  };
}

/**
 * Our messages name their figures as `name=value`. A script gets those as fields, so that it need not parse the
 * sentence.
 */
function infoOf(message: string): object {
  const figures = Array.from(message.matchAll(/\b(\w+)=(-?\d+|true|false)(?=[\s,)]|\.?$|\.\s)/g), ([, name, value]) => [
    name,
    value === 'true' || value === 'false' ? value === 'true' : BigInt(value as string),
  ]);
  return { ...Object.fromEntries(figures), message };
}
