// SPDX-License-Identifier: Apache-2.0
/** Checks the workflows with actionlint and zizmor. It needs micromamba, to install them from conda-forge. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** actionlint checks the commands with shellcheck. The versions are fixed, because a new one may have new rules. */
const PACKAGES = ['actionlint=1.7.12', 'zizmor=1.23.1', 'shellcheck'];

const root = fileURLToPath(new URL('../..', import.meta.url));
const prefix = join(root, '.build', 'workflow-linters');
const env = { ...process.env, PATH: `${join(prefix, 'bin')}${delimiter}${process.env['PATH']}` };

if (!existsSync(join(prefix, 'bin', 'zizmor'))) {
  run('micromamba', 'create', '--yes', '--quiet', '--prefix', prefix, '--channel', 'conda-forge', ...PACKAGES);
}
run('actionlint');
run('zizmor', '--offline', '--quiet', '.github');

function run(program, ...args) {
  const { status, error } = spawnSync(program, args, { cwd: root, env, stdio: 'inherit' });
  if (status !== 0) {
    console.error(`${program} has failed: ${error?.message ?? `status=${status}`}`);
    process.exit(1);
  }
}
