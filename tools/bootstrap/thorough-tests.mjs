// SPDX-License-Identifier: Apache-2.0
// Divides the tests between `npm test`, which has to stay quick, and `npm test -- --thorough`. CI runs both.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The system tests of `npm test`: some for each part and each kind of fault. A new file is thorough until it is listed here. */
const QUICK_SYSTEM_TESTS = [
  'aeronmd',
  'archive-disk',
  'archiving-media-driver',
  'bad-requests',
  'burst',
  'counter-owners',
  'exit-client',
  'file-transfer',
  'hold-process',
  'kill-driver',
  'mistakes',
  'request-response',
  'slow-subscribers',
  'udp',
  'vandal',
].map((name) => `tests/system/${name}.test.ts`);

/** Simulations that need many seeds to see each kind of fault. `npm test` runs all others. */
const LONG_SIMULATIONS = [
  'ipc',
  'udp/udp-life',
  'archive/archive',
  'cluster-nodes/event-log',
  'cluster-nodes/settings',
].map((name) => `tests/sim/${name}.test.ts`);

/** @returns the files that `npm test` leaves out, relative to `root`. */
export function slowTests(root) {
  const systemTests = readdirSync(join(root, 'tests', 'system'))
    .filter((name) => name.endsWith('.test.ts'))
    .map((name) => `tests/system/${name}`);
  return [...LONG_SIMULATIONS, ...systemTests.filter((path) => !QUICK_SYSTEM_TESTS.includes(path))];
}

/** @returns the slow files, and the quick ones that have more variants: see tests/support/variants.ts. */
export function thoroughTests(root) {
  const hasVariants = (path) => readFileSync(join(root, path), 'utf8').includes('/variants.ts');
  return [...slowTests(root), ...QUICK_SYSTEM_TESTS.filter(hasVariants)];
}
