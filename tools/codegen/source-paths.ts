// SPDX-License-Identifier: Apache-2.0
/** Lets the compiler and tsx use the sources of other packages, so that no build is needed. */
import type { PackageInfo } from '../bootstrap/packages.cjs';
import type { GeneratedFile } from './generate.ts';

/** The formatted part of tsconfig.json that follows from the list of packages. */
export function sourcePaths(packages: readonly PackageInfo[]): GeneratedFile {
  const rows = packages.flatMap(({ name, directory }) => [
    `      "@aeron/${name}": ["./${directory}/src/index.ts"]`,
    `      "@aeron/${name}/*": ["./${directory}/src/*.ts"]`,
  ]);
  const lines = ['{', '  "compilerOptions": {', '    "paths": {', rows.join(',\n'), '    }', '  }', '}', ''];
  return { path: 'tsconfig.paths.json', text: lines.join('\n') };
}
