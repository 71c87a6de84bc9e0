// SPDX-License-Identifier: Apache-2.0
/** A copy of the repository, from which packages are packed and published as the release workflow does it. */
import { execFileSync } from 'node:child_process';
import { cpSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { VERSION } from '../../../packages/core/src/base/version.ts';
import { Child } from '../../support/child.ts';
import { PACKAGES, root } from './packages.ts';

export const REPOSITORY_URL = 'https://example.com/owner/name';
const WORKSPACES = ['samples', 'bench', 'tests', 'tools/build'];
const MANIFESTS = [
  'biome.json',
  'lerna.json',
  'tools/release',
  'package.json',
  'package-lock.json',
  ...WORKSPACES.map((each) => `${each}/package.json`),
];

/** @param copy the directory for the copy, which `create` makes. */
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
    for (const { directory: name } of PACKAGES) {
      cpSync(join(root, 'packages', name), join(copy, 'packages', name), {
        recursive: true,
        filter: (path) => !path.includes('node_modules'),
      });
    }
    git('add', '--all', ...MANIFESTS, 'packages');
    git('commit', '--quiet', '--allow-empty', '-m', 'chore: the last release');
    // The release workflow runs at a tag, so no package has changed since the last tag.
    git('tag', '--force', '--annotate', `v${VERSION}`, '-m', `v${VERSION}`);
    git('commit', '--quiet', '--allow-empty', '-m', 'feat: what is being tested');
    symlinkSync(join(root, 'node_modules'), join(copy, 'node_modules'));
    // .gitignore names the directory, but this is a link.
    writeFileSync(join(copy, '.git', 'info', 'exclude'), 'node_modules\n');
    writeFileSync(
      join(copy, '.npmrc'),
      `registry=http://${address}/\n@aeron:registry=http://${address}/\n//${address}/:_authToken=none\n`,
    );
    git('update-index', '--assume-unchanged', '.npmrc');
  }

  /** It is asynchronous, because the registry may run in this process. @returns the output of the script. */
  async function run(script: string, ...args: string[]): Promise<string> {
    const environment = {
      // npm's variables would win over the `.npmrc` of the copy, and could name a real registry.
      ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^npm_/i.test(name))),
      GIT_AUTHOR_NAME: 'release',
      GIT_AUTHOR_EMAIL: 'release@localhost',
      GIT_COMMITTER_NAME: 'release',
      GIT_COMMITTER_EMAIL: 'release@localhost',
      NX_DAEMON: 'false',
    };
    const child = new Child(join(copy, script), args, { cwd: copy, env: environment });
    const { code } = await child.ended;
    if (code !== 0) {
      throw new Error(`${script} ${args.join(' ')}: status=${code}\n${child.output}`);
    }
    return child.output;
  }

  const tarballs = join(copy, '.build', 'tarballs');
  const lerna = (...args: string[]) => run('node_modules/lerna/dist/cli.js', ...args);
  const biome = (...args: string[]) => run('node_modules/@biomejs/biome/bin/biome', ...args);
  const pack = () => run('tools/release/pack.mjs', tarballs, REPOSITORY_URL);
  const publish = () => run('tools/release/publish.mjs', tarballs);

  return { biome, create, git, lerna, pack, publish, tarballs };
}
