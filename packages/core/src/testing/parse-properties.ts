// SPDX-License-Identifier: Apache-2.0
import { parsePropertyLines } from '../config/properties.ts';

/** Like `parsePropertyLines`, but returns the values by name. If a name occurs twice, the last value wins. */
export function parseProperties(text: string, source?: string): Record<string, string> {
  return Object.fromEntries(parsePropertyLines(text, source).map(({ name, value }) => [name, value]));
}
