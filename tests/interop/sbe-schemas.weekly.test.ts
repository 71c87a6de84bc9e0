// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by golden/sbe and the unit tests of packages/sbe.
/** Code that @aeron/sbe generates against the code that Java Aeron generates from the same schemas. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

const LIMIT_MS = 300_000;

it(
  'compiles strictly and has the bytes and values of sbe-tool, for the examples, random schemas and earlier versions',
  () => {
    const examples = ['car', 'fleet'].map((name) => `tests/support/sbe/${name}.xml`);
    const args = ['--import', 'tsx', 'tests/interop/sbe/main.ts', '--schemas', '5', '--evolved', '3', ...examples];
    const { stdout, stderr } = spawnSync(process.execPath, args, {
      cwd: join(__dirname, '..', '..'),
      encoding: 'utf8',
      timeout: LIMIT_MS,
    });
    expect(stdout + stderr).toMatch(/^schemas=19 failed=0 messages=\d{2,3}$/m);
  },
  LIMIT_MS,
);
