// SPDX-License-Identifier: Apache-2.0
// The "prepack" script of each package. `npm start` and `npm test` build without declarations, and such a build must
// not be packed.
import { existsSync, readFileSync } from 'node:fs';

const { name, exports } = JSON.parse(readFileSync('package.json', 'utf8'));
const pathsIn = (entry) => (typeof entry === 'string' ? [entry] : Object.values(entry).flatMap(pathsIn));
const missing = pathsIn(exports).find((path) => !path.includes('*') && !existsSync(path));
if (missing !== undefined) {
  console.error(
    `${name} can't be packed: missing=${missing}. Run \`npm run build\` first, which also builds the type declarations.`,
  );
  process.exitCode = 1;
}
