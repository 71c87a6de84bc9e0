// SPDX-License-Identifier: Apache-2.0
/** The code of the schemas in tests/support/sbe, which shows and tests what users of @aeron/sbe get. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { generateSbe } from '../../packages/sbe/src/commands/generate.ts';
import type { SchemaFile } from '../../packages/sbe/src/schema/element.ts';
import type { GeneratedFile } from './generate.ts';

const FOLDER = 'tests/support/sbe';
const SCHEMAS = ['car', 'fleet'];

/** Folders that hold nothing but this code. */
export const USER_CODE_FOLDERS = SCHEMAS.map((name) => `${FOLDER}/generated/${name}`);

/** @param root of the repository. */
export function userCode(root: string): GeneratedFile[] {
  const read = (path: string): SchemaFile => ({ path, text: readFileSync(join(root, path), 'utf8') });
  return SCHEMAS.flatMap((name) => {
    const files = generateSbe(read(`${FOLDER}/${name}.xml`), { importExtension: '.ts' }, (href, from) =>
      read(join(dirname(from), href)),
    );
    return files.map((file) => ({
      path: `${FOLDER}/generated/${name}/${file.name}`,
      text: `// SPDX-License-Identifier: Apache-2.0\n${file.text}`,
    }));
  });
}
