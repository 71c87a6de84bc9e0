// SPDX-License-Identifier: Apache-2.0
/** The typed layer stands on the public API of the cluster, and on the few hooks that are listed here (ADR 249). */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

const SOURCES = dirname(__dirname);
const PACKAGES = [
  '@aeron/client',
  '@aeron/client/low-level',
  '@aeron/core',
  '@aeron/core/internal',
  '@aeron/services/internal',
  'sorted-btree',
  'node:zlib',
  'node:crypto',
];

const HOOKS = [
  'membershipOf',
  'Membership',
  'directorySettings',
  'ENTRY_OVERHEAD_LENGTH',
  // The consensus module needs these too: for gateways (ADR 281), and to show the builds (ADR 286).
  'MEMBER_PRINCIPAL',
  'ENGINE',
  'Engine',
  'requireLevel',
  // The level of the disks reaches only typed services (ADR 259).
  'DiskLevel',
  'DISK_OK',
  'DISK_EXHAUSTED',
  'DISK_LEVEL_TIMER_IDS',
];
const LAYER = ['machine', 'topics', 'typed'].map((folder) => join(SOURCES, folder));

/** Each name that a file imports or exports again, with its package or file. */
function borrowedBy(path: string): { readonly name: string; readonly from: string }[] {
  const statements = readFileSync(path, 'utf8').matchAll(/^(?:import|export) ([^;=]*?) from '(.+)';/gm);
  return Array.from(statements).flatMap(([, names = '', from = '']) =>
    Array.from(names.matchAll(/\b(?!type\b)\w+/g), ([name]) => ({
      name,
      from: from.startsWith('.') ? resolve(dirname(path), from) : from,
    })),
  );
}

it('the typed layer imports only public names', () => {
  const entries = readdirSync(SOURCES).filter((name) => /^(index|low-level)\.ts$/.test(name));
  const published = entries.flatMap((name) => borrowedBy(join(SOURCES, name)));
  const foreign = LAYER.flatMap((folder) =>
    readdirSync(folder, { recursive: true }).map((name) => join(folder, `${name}`)),
  )
    .filter((name) => /(?<!\.test)\.ts$/.test(name) && !name.includes('fixtures'))
    .flatMap(borrowedBy)
    .filter(
      ({ name, from }) =>
        !LAYER.some((folder) => from.startsWith(folder)) && !PACKAGES.includes(from) && !HOOKS.includes(name),
    );
  expect(foreign.length).toBeGreaterThan(0);
  expect(published).toEqual(expect.arrayContaining(foreign));
});
