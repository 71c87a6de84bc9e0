// SPDX-License-Identifier: Apache-2.0
/** A copy of the repository, from which Lerna publishes as the release workflow does. */
import { execFileSync } from 'node:child_process';
import { cpSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Child } from '../../support/child.ts';
import { PACKAGES, root } from './packages.ts';

export const REPOSITORY_URL = 'https://example.com/owner/name';
const WORKSPACES = ['samples', 'bench', 'tests', 'tools/build'];
const MANIFESTS = [
  'lerna.json',
  'tools/release',
  'package.json',
  'package-lock.json',
  ...WORKSPACES.map((each) => `${each}/package.json`),
];

/** @param copy the folder for the copy, which `create` makes. */
export function releaseCopy(copy: string) {
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=release', '-c', 'user.email=release@localhost', ...args], {
      cwd: copy,
      encoding: 'utf8',
    }).trim();

  /** @param address that of a registry on this machine. */
  function create(address: string): void {
    execFileSync('git', ['clone', '--quiet', '--no-hardlinks', root, copy]);
    git('checkout', '--quiet', '-B', 'main');
    // The current files, also uncommitted ones.
    for (const file of MANIFESTS) {
      cpSync(join(root, file), join(copy, file), { recursive: true });
    }
    for (const { folder: name } of PACKAGES) {
      cpSync(join(root, 'packages', name), join(copy, 'packages', name), {
        recursive: true,
        filter: (path) => !path.includes('node_modules'),
      });
    }
    git('add', '--all', ...MANIFESTS, 'packages');
    git('commit', '--quiet', '--allow-empty', '-m', 'feat: what is being tested');
    symlinkSync(join(root, 'node_modules'), join(copy, 'node_modules'));
    // .gitignore names the folder, but this is a link.
    writeFileSync(join(copy, '.git', 'info', 'exclude'), 'node_modules\n');
    writeFileSync(join(copy, '.npmrc'), `registry=http://${address}/\n//${address}/:_authToken=none\n`);
    git('update-index', '--assume-unchanged', '.npmrc');
  }

  /** Runs Lerna asynchronously, because the registry may run in this process. @returns its output. */
  async function lerna(...args: string[]): Promise<string> {
    const cli = join(copy, 'node_modules', 'lerna', 'dist', 'cli.js');
    const environment = {
      ...process.env,
      GIT_AUTHOR_NAME: 'release',
      GIT_AUTHOR_EMAIL: 'release@localhost',
      GIT_COMMITTER_NAME: 'release',
      GIT_COMMITTER_EMAIL: 'release@localhost',
      NX_DAEMON: 'false',
    };
    const child = new Child(cli, args, { cwd: copy, env: environment });
    const { code } = await child.ended;
    if (code !== 0) {
      throw new Error(`lerna ${args.join(' ')}: status=${code}\n${child.output}`);
    }
    return child.output;
  }

  function publish(): Promise<string> {
    execFileSync(process.execPath, ['tools/release/name-repository.mjs', REPOSITORY_URL], { cwd: copy });
    git('commit', '--quiet', '--all', '--message', 'where this was built');
    return lerna('publish', 'from-package', '--yes');
  }

  return { create, git, lerna, publish };
}
