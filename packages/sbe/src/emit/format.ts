// SPDX-License-Identifier: Apache-2.0
/** Formats generated code with dprint, which parses the code and so throws if the emitter produced invalid syntax. */
import { readFileSync } from 'node:fs';
import { createFromBuffer, type Formatter } from '@dprint/formatter';
import { getPath } from '@dprint/typescript';

let formatter: Formatter | undefined;

/** Indents, breaks lines and sorts imports. */
export function format(filePath: string, fileText: string): string {
  if (formatter === undefined) {
    formatter = createFromBuffer(readFileSync(getPath()));
    formatter.setConfig({ lineWidth: 120, indentWidth: 2 }, { quoteStyle: 'preferSingle' });
  }
  return formatter.formatText({ filePath, fileText });
}
