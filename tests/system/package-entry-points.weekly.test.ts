// SPDX-License-Identifier: Apache-2.0
// In CI, the same is proven by packaging/install, which loads each entry point in both formats.
/** Checks that the built packages export what their sources export, in both module formats. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { readPackages } from '../../tools/bootstrap/packages.cjs';

const ROOT = join(__dirname, '..', '..');
/** Loading this entry starts event logging, so its exports can't be inspected. */
const HAS_EFFECTS = ['register'];
const ENTRY_POINTS = readPackages(ROOT).flatMap(({ name, entryPoints }) =>
  entryPoints
    .filter((entryPoint) => !HAS_EFFECTS.includes(entryPoint))
    .map((entryPoint) => [
      entryPoint === 'index' ? `@aeron/${name}` : `@aeron/${name}/${entryPoint}`,
      `${name}/src/${entryPoint}.ts`,
    ]),
);

describe.each(ENTRY_POINTS)('%s', (specifier, source) => {
  const promised = Object.keys(require(join(ROOT, 'packages', source))).sort();

  it('exports to require what its source exports', () => {
    expect(Object.keys(require(specifier)).sort()).toEqual(promised);
  });

  it('exports as ESM what its source exports', () => {
    const script = `console.log(JSON.stringify(Object.keys(await import('${specifier}')).sort()))`;
    const { stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '--eval', script], {
      cwd: __dirname,
      encoding: 'utf8',
    });
    expect(stderr).toBe('');
    expect(JSON.parse(stdout)).toEqual(promised);
  });
});
