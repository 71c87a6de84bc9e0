// SPDX-License-Identifier: Apache-2.0
/**
 * For each supported major version of Node: installs the packages, imports them in both formats, and exchanges messages
 * between a driver and a client.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { entriesOf, MINUTE_MS, NPM_QUIET, PACKAGES, packedPackages, temporaryDirectory } from '../support/packages.ts';
import { Project } from '../support/project.ts';
import {
  entriesProgram,
  LIFECYCLE_CJS,
  LIFECYCLE_ESM,
  LIFECYCLE_OUTPUT,
  LOGGED,
  LOGGING,
} from '../support/user-programs.ts';

const CURRENT = Number(process.versions.node.split('.')[0]);

export function testOnNode(major: number): void {
  const directory = temporaryDirectory();
  let node = process.execPath;

  beforeAll(() => {
    node = major === CURRENT ? process.execPath : installNode(join(directory, 'node'), major);
  }, 5 * MINUTE_MS);

  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  it(
    'installs and runs the packed packages',
    () => {
      expect(execFileSync(node, ['--version'], { encoding: 'utf8' })).toMatch(new RegExp(`^v${major}\\.`));
      const project = new Project(join(directory, 'project'), packedPackages(), {
        node,
        npmOptions: ['--ignore-scripts', '--engine-strict'],
      });
      expect(project.run('entries.mjs', entriesProgram(PACKAGES.flatMap(entriesOf)))).toBe('all entries');
      expect(project.run('esm.mjs', LIFECYCLE_ESM)).toBe(LIFECYCLE_OUTPUT);
      expect(project.run('cjs.cjs', LIFECYCLE_CJS)).toBe(LIFECYCLE_OUTPUT);
      expect(project.run('logged.mjs', LIFECYCLE_ESM, ...LOGGING)).toMatch(LOGGED);
      expect(project.run('logged.cjs', LIFECYCLE_CJS, ...LOGGING)).toMatch(LOGGED);
      expect(project.command('aeronmd', '--version').stdout).toMatch(/\d+\.\d+\.\d+/);
      // The tool reports a missing driver, so all of its modules were loaded.
      const stat = project.command('aeron-stat', '-d', join(directory, 'nobody'), '-t', '0', 'watch=false');
      expect([stat.status, stat.stderr]).toEqual([1, expect.stringContaining(join(directory, 'nobody'))]);
    },
    5 * MINUTE_MS,
  );
}

/** Installs Node from the registry, which has a package for each platform. @returns path of the binary. */
function installNode(directory: string, major: number): string {
  mkdirSync(directory);
  writeFileSync(join(directory, 'package.json'), JSON.stringify({ name: 'binaries', private: true }));
  const name = `node-${process.platform}-${process.arch}`;
  execFileSync('npm', ['install', `${name}@${major}`, ...NPM_QUIET], { cwd: directory, encoding: 'utf8' });
  return join(directory, 'node_modules', name, 'bin', 'node');
}
