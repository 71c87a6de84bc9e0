// SPDX-License-Identifier: Apache-2.0
/** docs/internals/linux-facilities.md must state the fallback of each Linux-only facility that the packages use. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const ROOT = join(__dirname, '..', '..');
const NOT_PRODUCT = /\.test\.ts$|\/(testing|sim|conformance|fixtures)\//;
const COMMENT = /^\s*(\/\/|\/?\*).*$/gm;
const LINUX_ONLY = /['`]\/(proc|sys|dev\/shm)\b|'linux'/;

it('the table of Linux-only facilities names exactly the source files that use one', () => {
  const users = readdirSync(join(ROOT, 'packages'))
    .flatMap((name) =>
      readdirSync(join(ROOT, 'packages', name, 'src'), { recursive: true, encoding: 'utf8' }).map(
        (path) => `packages/${name}/src/${path.replaceAll('\\', '/')}`,
      ),
    )
    .filter((path) => path.endsWith('.ts') && !NOT_PRODUCT.test(path))
    .filter((path) => LINUX_ONLY.test(readFileSync(join(ROOT, path), 'utf8').replace(COMMENT, '')));
  const table = readFileSync(join(ROOT, 'docs', 'internals', 'linux-facilities.md'), 'utf8');
  expect([...new Set(table.match(/packages\/[\w/.-]+\.ts/g))].sort()).toEqual(users.sort());
});
