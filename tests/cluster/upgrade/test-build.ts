// SPDX-License-Identifier: Apache-2.0
/**
 * A copy of the built packages that stands in for the next release. It has a higher version and feature level, and
 * differs in one rule and in its messages.
 */
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { VERSION, VERSION_PARTS } from '../../../packages/core/src/base/version.ts';
import { reworded } from '../../support/reword.ts';

const NEW_VERSION_PARTS = [VERSION_PARTS[0], VERSION_PARTS[1] + 1, 0];
export const NEW_VERSION = NEW_VERSION_PARTS.join('.');

/** From its level on, the test build gives each dead letter this header. */
export const NEW_HEADER = 'aeron-test-rule';

/** @returns a directory in which the copy is installed. Its other dependencies are those of the repository. */
export function installTestBuild(root: string, level: number): string {
  const directory = join(root, '.build', 'next-release');
  const scope = join(directory, 'node_modules', '@aeron');
  rmSync(directory, { recursive: true, force: true });
  cpSync(join(root, 'packages'), scope, { recursive: true, filter: (path) => !/packages.[\w-]+.src$/.test(path) });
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
  // A release changes the manifests, and the two constants that tools/release/write-version.mjs writes.
  for (const name of readdirSync(scope)) {
    const path = join(scope, name, 'package.json');
    const ownVersions = new RegExp(`(?<="(version|@aeron/[\\w-]+)": ")${VERSION}`, 'g');
    writeFileSync(path, readFileSync(path, 'utf8').replace(ownVersions, NEW_VERSION));
  }
  replace('core', /(?<=const VERSION=")[^"]+/, () => NEW_VERSION);
  replace('core', /(?<=const VERSION_PARTS=\[)[\d, ]+/, () => NEW_VERSION_PARTS.join(', '));
  replace('cluster', /(?<=oldestLevel: \d+, )newestLevel: \d+/, () => `newestLevel: ${level}`);
  replace(
    'typed',
    /"aeron-reason": pending\.reason,/,
    (found) => `${found} ...(this.#topics.scalars.featureLevel >= ${level} && { "${NEW_HEADER}": "new" }),`,
  );
  replace('typed', /^\/\/ src\/(machine|topics|state|service|client)\/.*?(?=^\/\/ |^export )/gms, reworded);
  return directory;
}
