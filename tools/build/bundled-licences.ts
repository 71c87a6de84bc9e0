// SPDX-License-Identifier: Apache-2.0
/** Libraries whose code becomes part of a build require that their licences are shipped with it. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Metafile } from 'esbuild';

const FILE_NAME = 'third-party-licences.txt';
const LIBRARY_DIRECTORY = /^.*node_modules\/(@[^/]+\/)?[^/]+/;

/**
 * Writes the name, version and licence of each bundled library into one file in `directory`, or nothing if there is
 * none.
 *
 * @throws if a library has no licence file.
 */
export function writeBundledLicences({ inputs }: Metafile, directory: string): void {
  const libraries = new Set(Object.keys(inputs).flatMap((path) => LIBRARY_DIRECTORY.exec(path)?.[0] ?? []));
  if (libraries.size > 0) {
    writeFileSync(join(directory, FILE_NAME), [...new Set([...libraries].map(licenceOf))].sort().join('\n\n'));
  }
}

function licenceOf(library: string): string {
  const { name, version } = JSON.parse(readFileSync(join(library, 'package.json'), 'utf8'));
  const file = readdirSync(library).find((each) => /^licen[cs]e/i.test(each));
  if (file === undefined) {
    throw new Error(`a bundled library has no licence file: library=${name}`);
  }
  return `# ${name} ${version}\n\n${readFileSync(join(library, file), 'utf8')}`;
}
