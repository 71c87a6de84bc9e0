// SPDX-License-Identifier: Apache-2.0
/** Installs the packages from their tarballs into an empty project, as users do. */
import { rmSync } from 'node:fs';
import { entriesOf, MINUTE_MS, PACKAGES, packedPackages, programs, temporaryFolder } from './support/packages.ts';
import { Project } from './support/project.ts';
import { entriesProgram, LIFE_CJS, LIFE_ESM, LIFE_OUTPUT } from './support/user-programs.ts';

describe('packed packages', () => {
  const folder = temporaryFolder();
  let together: Project;

  beforeAll(() => {
    // Without install scripts mmap-io is installed but not built.
    together = new Project(folder, packedPackages(), { npmOptions: ['--ignore-scripts'] });
  }, 5 * MINUTE_MS);

  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it(
    'work as ES modules and as CommonJS',
    () => {
      expect(together.run('esm.mjs', LIFE_ESM)).toBe(LIFE_OUTPUT);
      expect(together.run('cjs.cjs', LIFE_CJS)).toBe(LIFE_OUTPUT);
      expect(together.run('entries.mjs', entriesProgram(PACKAGES.flatMap(entriesOf)))).toBe('all entries');
    },
    3 * MINUTE_MS,
  );

  it.each(programs())('contain the command %s, which prints help and version', (name) => {
    const help = together.command(name, '--help');
    expect([help.status, help.stderr]).toEqual([0, '']);
    expect(help.stdout).toMatch(/usage/i);
    const version = together.command(name, '--version');
    expect([version.status, version.stdout]).toEqual([0, expect.stringMatching(/\d+\.\d+\.\d+/)]);
  });

  it('map stack traces to the sources', () => {
    const program = "import { AtomicBuffer } from '@aeron/core';\nAtomicBuffer.allocate(8).putInt64(16, 1);\n";
    const required = "const { AtomicBuffer } = require('@aeron/core');\nAtomicBuffer.allocate(8).slice(4, 8);\n";
    for (const [file, text] of [
      ['throws.mjs', program],
      ['throws.cjs', required],
    ] as const) {
      const result = together.attempt(file, text, '--enable-source-maps');
      expect([file, result.status]).toEqual([file, 1]);
      expect(result.stderr).toMatch(/at .*src\/buffer\/atomic-buffer\.ts:\d+:\d+/);
      expect(result.stderr).toContain('RangeError');
    }
  });
});
