// SPDX-License-Identifier: Apache-2.0
/**
 * The CommonJS files repeat the ES modules, so they are made compact (ADR 173). Top-level functions, classes and
 * methods keep their names, which stack traces show.
 */
import { readFile, writeFile } from 'node:fs/promises';
import { transform } from 'esbuild';

/** Node prints the whole line of an uncaught error. */
const LINE_LENGTH = 160;
/**
 * What tsup makes of `import(name)`. Unlike `import`, `require` takes no file URL, and that is how settings name the
 * user's modules.
 */
const DYNAMIC_IMPORT = /(?<=_interopRequireWildcard\(require\()(?:\s|\/\*.*?\*\/)*(\w+)\s*(?=\)\))/g;
const asPath = (_argument: string, name: string): string =>
  `/^file:/.test(${name}) ? require("node:url").fileURLToPath(${name}) : ${name}`;

/**
 * What tsup makes of an assignment to a class field that has the name of an export. It would replace that export, and
 * an operator such as `??=` would also read it.
 */
const FIELD_AS_EXPORT = /(?<=\bthis\.#?(\w+)) = exports\.\1(?= [-+*/%&|^?]*= )/g;

export async function compactCommonJs(path: string): Promise<void> {
  const repaired = (await readFile(path, 'utf8')).replace(DYNAMIC_IMPORT, asPath).replace(FIELD_AS_EXPORT, '');
  // Without a format, esbuild takes the file for a script, and renames nothing at its top level.
  const { code } = await transform(repaired, {
    minify: true,
    lineLimit: LINE_LENGTH,
    charset: 'utf8',
  });
  await writeFile(path, code);
}
