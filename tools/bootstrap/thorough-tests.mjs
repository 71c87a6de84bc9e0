// SPDX-License-Identifier: Apache-2.0
// Divides the tests between `npm test`, which has to stay quick, and `npm test -- --thorough`. CI runs both.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

/** The system tests of `npm test`: some for each part and each kind of fault. A new file is thorough until it is listed here. */
const QUICK_SYSTEM_TESTS = [
  'archiving-media-driver',
  'bad-requests',
  'counter-owners',
  'exit-client',
  'request-response',
  'slow-subscribers',
  'udp',
  'vandal',
].map((name) => `tests/system/${name}.test.ts`);

/** Simulations of whole nodes. A new file is thorough until it is listed here. */
const QUICK_NODE_TESTS = ['tests/sim/cluster-nodes/sessions.test.ts'];

/** Other unit tests and simulations that take more than about 4 s on a fast machine. `npm test` runs all others. */
const LONG_TESTS = [
  'tests/sim/wake/cluster-wake-ups',
  'tests/sim/wake/wake-ups',
  'tests/sim/udp/secure',
  'packages/archive/src/client/archive-client',
  'packages/archive/src/client/consuming/consumer',
  'packages/archive/src/client/following/live',
  'packages/archive/src/client/following/replay',
  'packages/archive/src/client/recording/recording',
  'packages/archive/src/server/control/control-sessions',
  'packages/archive/src/server/control/answers',
  'packages/archive/src/server/failing-disk',
  'packages/archive/src/server/integrity/integrity',
  'packages/archive/src/server/replication/replication',
  'packages/archive/src/server/segments/retention',
  'packages/archive/src/server/segments/segments',
  'packages/cluster/src/client/cluster-client',
  'packages/cluster/src/launcher/health/health',
  'packages/cluster/src/service/service-container',
  'packages/core/src/concurrent/concurrency',
  'packages/core/src/platform/node/datagram/batch/batch-socket',
  'packages/core/src/platform/node/mapping/mapping',
  'packages/driver/src/loss/loss-recovery',
  'tests/sim/archive/archive',
  'tests/sim/consensus/search/search',
  'tests/sim/ipc',
  'tests/sim/sabotage',
  'tests/sim/typed/authenticated',
  'tests/sim/typed/calls',
  'tests/sim/typed/upgrades',
  'tests/sim/udp/faults',
  'tests/sim/udp/udp-life',
  'tools/ci/run-steps',
  'tools/codegen/generated-code',
  'tools/codegen/sbe-messages',
].map((name) => `${name}.test.ts`);

/** @returns the files that `npm test` leaves out, relative to `root`. */
export function slowTests(root) {
  const testsIn = (folder) =>
    readdirSync(join(root, folder), { recursive: true })
      .filter((name) => name.endsWith('.test.ts'))
      .map((name) => `${folder}/${name}`);
  const quick = [...QUICK_SYSTEM_TESTS, ...QUICK_NODE_TESTS];
  const others = [...testsIn('tests/system'), ...testsIn('tests/sim/cluster-nodes')];
  return [...LONG_TESTS, ...others.filter((path) => !quick.includes(path))];
}
