// SPDX-License-Identifier: Apache-2.0
/** A copy of the built packages that stands in for the next release. It differs in one rule, and in its texts. */
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { reworded } from '../../support/reword.ts';

/** From its level on, the test build gives each dead letter this header. */
export const NEW_HEADER = 'aeron-test-rule';

/** @returns a folder in which the copy is installed. Its other dependencies are those of the repository. */
export function installTestBuild(root: string, level: number): string {
  const folder = join(root, '.build', 'next-release');
  const scope = join(folder, 'node_modules', '@aeron');
  rmSync(folder, { recursive: true, force: true });
  cpSync(join(root, 'packages'), scope, { recursive: true, filter: (path) => !/packages.\w+.src$/.test(path) });
  const replace = (packageName: string, pattern: RegExp, replacement: (found: string) => string): void => {
    const dist = join(scope, packageName, 'dist');
    const paths = readdirSync(dist).flatMap((name) => (name.endsWith('.js') ? join(dist, name) : []));
    const found = paths.filter((path) => readFileSync(path, 'utf8').search(pattern) >= 0);
    if (found.length === 0) {
      throw new Error(`the built code has no such place: pattern=${pattern}`);
    }
    for (const path of found) {
      writeFileSync(path, readFileSync(path, 'utf8').replace(pattern, replacement));
    }
  };
  replace('cluster', /(?<=oldestLevel: \d+, )newestLevel: \d+/, () => `newestLevel: ${level}, build: "test"`);
  replace(
    'typed',
    /"aeron-reason": dying\.reason,/,
    (found) => `${found} ...(this.#topics.scalars.featureLevel >= ${level} && { "${NEW_HEADER}": "new" }),`,
  );
  replace('typed', /^\/\/ src\/(machine|topics|state|service|client)\/.*?(?=^\/\/ |^export )/gms, reworded);
  return folder;
}
