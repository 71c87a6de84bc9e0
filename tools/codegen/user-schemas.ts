// SPDX-License-Identifier: Apache-2.0
/** The code of the schemas of tests and samples, which shows and tests what users of @aeron/sbe get. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { generateSbe } from '../../packages/sbe/src/commands/generate.ts';
import type { SchemaFile } from '../../packages/sbe/src/schema/element.ts';
import type { GeneratedFile } from './generate.ts';

/** The directories that hold nothing but this code, each with its schema. */
const SCHEMAS = {
  'tests/support/sbe/generated/car': 'tests/support/sbe/car.xml',
  'tests/support/sbe/generated/fleet': 'tests/support/sbe/fleet.xml',
  'tests/support/sbe/generated/seats-1': 'tests/support/sbe/seats-1.xml',
  'tests/support/sbe/generated/seats-2': 'tests/support/sbe/seats-2.xml',
  'samples/src/outbox/generated': 'samples/src/outbox/seats.xml',
};

export const USER_CODE_DIRECTORIES = Object.keys(SCHEMAS);

/** @param root of the repository. */
export function userCode(root: string): GeneratedFile[] {
  const read = (path: string): SchemaFile => ({ path, text: readFileSync(join(root, path), 'utf8') });
  return Object.entries(SCHEMAS).flatMap(([directory, schema]) => {
    const files = generateSbe(read(schema), { importExtension: '.ts' }, (href, from) =>
      read(join(dirname(from), href)),
    );
    return files.map((file) => ({
      path: `${directory}/${file.name}`,
      text: `// SPDX-License-Identifier: Apache-2.0\n${file.text}`,
    }));
  });
}
