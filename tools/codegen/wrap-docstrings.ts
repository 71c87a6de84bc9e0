// SPDX-License-Identifier: Apache-2.0
/** Generated docstrings contain names of any length. This keeps them within the width that tidy requires. */

const MAX_COLUMNS = 120;

export function wrapDocstrings(code: string): string {
  return code.replace(
    /^( *)(?:\/\*\* (.*) \*\/| \* (.*))$/gm,
    (line, indent: string, whole?: string, part?: string) => {
      if (line.length <= MAX_COLUMNS) {
        return line;
      }
      const prefix = `${indent} * `;
      const chunks =
        (whole ?? part)?.match(new RegExp(`\\S.{0,${MAX_COLUMNS - prefix.length - 1}}(?= |$)|\\S+`, 'g')) ?? [];
      const body = chunks.map((chunk) => prefix + chunk).join('\n');
      return whole === undefined ? body : `${indent}/**\n${body}\n${indent} */`;
    },
  );
}
