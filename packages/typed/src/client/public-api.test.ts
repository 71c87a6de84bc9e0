// SPDX-License-Identifier: Apache-2.0
/** Typed services and topics are built on the public API of the cluster, and on the few names listed here (ADR 249). */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const SOURCES = dirname(__dirname);
/** The gateway, the launchers and the tools are left out: they assemble nodes, and so need more of the cluster. */
const DIRECTORIES = ['machine', 'topics', 'state', 'service', 'client'];

const PACKAGES = [
  '@aeron/base/internal',
  '@aeron/client',
  '@aeron/client/low-level',
  '@aeron/cluster',
  '@aeron/cluster/client',
  '@aeron/cluster/low-level',
  '@aeron/core',
  '@aeron/core/internal',
  '@aeron/service-protocol/internal',
  '@aeron/thin-client/internal',
  'sorted-btree',
  'sorted-btree/extended/bulkLoad.js',
  'node:zlib',
  'node:crypto',
  // The guards against sources of time and randomness patch these.
  'node:module',
  'node:os',
  // These analyse the regular expressions of schemas.
  'refa',
  'scslre',
];

const INTERNAL_NAMES = [
  'membershipOf',
  'Membership',
  'directorySettings',
  'ENTRY_OVERHEAD_LENGTH',
  'FILE_BLOCK_HEADER_BYTES',
  'SERVICE_METRIC_TYPE_ID',
  // The hash of results uses the checksum of a service's files, which is faster than that of Node.
  'updateCrc32',
  // These convert the time of the cluster's clock.
  'EntryTime',
  'deadlineOf',
  'nowMsOf',
  'TIME_AHEAD_TIMER_ID',
  // The consensus module needs these too: for gateways (docs/internals/typed-services.md#the-gateway), and to show the
  // builds (docs/internals/typed-services.md#feature-levels).
  'MEMBER_PRINCIPAL',
  'SUPPORTED_LEVELS',
  'SupportedLevels',
  'requireFeatureLevel',
  // The level of the disks reaches only typed services (docs/internals/recovery.md#low-disk-space).
  'DiskLevel',
  'DISK_OK',
  'DISK_EXHAUSTED',
  'DISK_LEVEL_TIMER_IDS',
];

/** Each name that a file imports from another package, with that package. */
function importsOf(path: string): { readonly name: string; readonly from: string }[] {
  const statements = readFileSync(path, 'utf8').matchAll(/^(?:import|export) ([^;=]*?) from '([^.].*)';/gm);
  return Array.from(statements).flatMap(([, names = '', from = '']) =>
    Array.from(names.matchAll(/\b(?!type\b)\w+/g), ([name]) => ({ name, from })),
  );
}

it('typed services and topics import only public names of the cluster, and the listed ones', () => {
  const others = DIRECTORIES.flatMap((directory) =>
    readdirSync(join(SOURCES, directory), { recursive: true }).map((name) => join(SOURCES, directory, `${name}`)),
  )
    .filter((name) => /(?<!\.test)\.ts$/.test(name) && !name.includes('fixtures'))
    .flatMap(importsOf)
    .filter(({ from }) => !PACKAGES.includes(from));
  expect(new Set(others.map(({ from }) => from))).toEqual(new Set(['@aeron/cluster/internal']));
  expect(new Set(others.map(({ name }) => name))).toEqual(new Set(INTERNAL_NAMES));
});
