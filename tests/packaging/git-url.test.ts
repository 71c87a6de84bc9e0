// SPDX-License-Identifier: Apache-2.0
/** Installs the last commit from a git URL into an empty project. See tools/bootstrap/prepare.mjs. */
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { entriesOf, MINUTE_MS, PACKAGES, programs, root, temporaryDirectory } from './support/packages.ts';
import { Project } from './support/project.ts';
import { entriesProgram, firstReadmeExample } from './support/user-programs.ts';

jest.setTimeout(3 * MINUTE_MS);

const directory = temporaryDirectory();
let project: Project;

beforeAll(() => {
  const guide = readFileSync(join(root, 'docs', 'guides', 'installing.md'), 'utf8');
  const [, options = ''] = /^npm install (.+) git\+https/m.exec(guide) ?? [];
  const npmOptions = [...options.split(' '), `git+${pathToFileURL(root)}`, '@types/node@26'];
  project = new Project(directory, [], { npmOptions, timeoutMs: 12 * MINUTE_MS });
}, 12 * MINUTE_MS);

afterAll(() => rmSync(directory, { recursive: true, force: true }));

it("runs the README's first example", () => {
  expect(project.run('hello.mjs', firstReadmeExample())).toBe('Hello');
});

it('has each entry point', () => {
  expect(project.run('entries.mjs', entriesProgram(PACKAGES.flatMap(entriesOf)))).toBe('all entries');
});

it('has each command', () => {
  const statuses = programs().map((name) => [name, project.command(name, '--version').status]);
  expect(statuses).toEqual(programs().map((name) => [name, 0]));
});

it('has the types', () => {
  const imports = PACKAGES.map(({ manifest }, index) => `export * as package${index} from '${manifest.name}';\n`);
  const wrong = '// @ts-expect-error\nvoid Aeron.connect({ aeronDirectoryName: 1 });\n';
  writeFileSync(join(directory, 'typed.mts'), imports.join('') + firstReadmeExample() + wrong);
  const tsc = join(root, 'node_modules', 'typescript-native', 'bin', 'tsc');
  const options = '--noEmit --strict --module nodenext --target es2022 --lib es2022,esnext.disposable --types node';
  const { status, stdout } = spawnSync(process.execPath, [tsc, ...options.split(' '), 'typed.mts'], {
    cwd: directory,
    encoding: 'utf8',
  });
  expect([status, stdout]).toEqual([0, '']);
});

it('takes no package of ours from a registry, and leaves a valid tree', () => {
  const { packages } = JSON.parse(readFileSync(join(directory, 'package-lock.json'), 'utf8'));
  const ours = Object.entries<{ link?: boolean }>(packages).filter(([path]) => /node_modules\/@aeron\//.test(path));
  expect(ours.map(([, { link }]) => link)).toEqual(PACKAGES.map(() => true));
  expect(spawnSync('npm', ['ls', '--all'], { cwd: directory, encoding: 'utf8' })).toMatchObject({ status: 0 });
});
