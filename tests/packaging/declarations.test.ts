// SPDX-License-Identifier: Apache-2.0
/** The built declarations: what an editor shows for options, and that no package can be packed without them. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { MINUTE_MS, PACKAGES, root, temporaryDirectory } from './support/packages.ts';

jest.setTimeout(3 * MINUTE_MS);

const directory = temporaryDirectory();
afterAll(() => rmSync(directory, { recursive: true, force: true }));

it('the settings of client and driver have documentation for editors', () => {
  const path = join(directory, 'options.mts');
  symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'));
  writeFileSync(
    path,
    "type C = import('@aeron/client').AeronOptions;\ntype D = import('@aeron/driver').DriverOptions;\n",
  );
  const program = ts.createProgram([path], { module: ts.ModuleKind.NodeNext, types: [], lib: ['lib.es5.d.ts'] });
  const checker = program.getTypeChecker();
  const options = (program.getSourceFile(path)?.statements ?? [])
    .flatMap((alias) => checker.getTypeAtLocation(alias).getProperties())
    .map((option) => [option.name, ts.displayPartsToString(option.getDocumentationComment(checker))]);
  expect(options).toContainEqual(['keepAliveIntervalNs', expect.stringContaining('Default: `500ms`.')]);
  expect(options).toContainEqual(['timerIntervalNs', expect.stringContaining('Property: `aeron.timer.interval`.')]);
});

it('no declaration offers an internal member', () => {
  const texts = PACKAGES.flatMap(({ directory: name }) => {
    const dist = join(root, 'packages', name, 'dist');
    return readdirSync(dist).flatMap((file) => (file.endsWith('.d.cts') ? readFileSync(join(dist, file), 'utf8') : []));
  });
  expect(texts.join().match(/.*(@internal|addRequest<).*/g)).toBeNull();
  expect(texts.join()).toMatch(/class Subscription \{(?:(?!\n\}).)*protected constructor\(\);/s);
});

it('a package without declarations is not packed', () => {
  for (const { directory: name } of PACKAGES) {
    expect(readFileSync(join(root, 'packages', name, 'package.json'), 'utf8')).toContain('check-declarations.mjs');
  }
  const cwd = join(directory, 'packages', 'client');
  mkdirSync(cwd, { recursive: true });
  cpSync(join(root, 'packages', 'client', 'package.json'), join(cwd, 'package.json'));
  symlinkSync(join(root, 'tools'), join(directory, 'tools'));
  const { status, stderr } = spawnSync('npm', ['pack'], { cwd, encoding: 'utf8' });
  expect({ status, stderr }).toEqual({ status: 1, stderr: expect.stringContaining('missing=./dist/index.d.ts') });
});
