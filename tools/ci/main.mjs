// SPDX-License-Identifier: Apache-2.0
/** Runs all steps of CI or of the nightly run, or those named on the command line. Each step is a command that also works alone. */
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { NIGHTLY_TESTS } from './nightly-tests.mjs';
import { runSteps } from './run-steps.mjs';

const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');

const WITHOUT_NIGHTLY_TESTS = `--testPathIgnorePatterns=/node_modules/|${Object.keys(NIGHTLY_TESTS).join('|')}`;
/** See tests/support/variants.ts. */
const ALL_VARIANTS = 'env AERON_TEST_ALL_VARIANTS=true';

/**
 * The last argument is the limit in minutes. It is about three times what the step takes on a fast machine with two cores. Packages are built
 * with declarations first, so that the other steps find them built.
 */
const CI_STEPS = [
  step('build', 'npm run build', 10),
  step('start', 'npm start', 3),
  step('test', 'npm test', 30),
  step('check', 'npm run check', 5),
  step('api', 'npm run api -- --check', 3),
  step('thorough', `npm test -- --thorough ${WITHOUT_NIGHTLY_TESTS}`, 35),
  step('cluster', 'npm test -- --selectProjects cluster --maxWorkers=1', 20),
  step('packaging', `npm test -- --selectProjects packaging ${WITHOUT_NIGHTLY_TESTS}`, 15),
  step('docs', 'npm run docs', 5),
  // Fixed seeds give the same result on each run. New ones belong to the nightly run.
  step('simulation', 'npm run sim -- --except cluster-nodes,cluster-secure,udp-secure --seeds 50 --workers 2', 8),
  step('simulated-nodes', 'npm run sim -- --built --scenario cluster-nodes --seeds 14 --workers 2', 6),
  step('fuzz', 'npm run sim -- --fuzz-minutes 0.25', 3),
  step('interop', `npm run test:interop -- ${WITHOUT_NIGHTLY_TESTS}`, 40),
  step('chromium', 'node tools/ci/install-chromium.mjs', 10),
  step('browser', 'npm test -- --selectProjects browser --maxWorkers=1', 10),
  // Shows that the benchmarks still run, with one workload for each part.
  step('bench', 'npm run bench -- --quick --only ipc.ping.32.p50,udp.rate.1344.1408,archive.288.record', 5),
];

/** The long runs, and all tests in all variants: `npm run nightly`. */
const NIGHTLY_STEPS = [
  step('build', 'npm run build', 10),
  step('all-variants', `${ALL_VARIANTS} npm test -- --selectProjects unit sim system`, 60),
  step('packaging', `${ALL_VARIANTS} npm test -- --selectProjects packaging`, 15),
  step('readme', 'npm test -- --selectProjects readme', 10),
  step('interop', `${ALL_VARIANTS} npm run test:interop -- --all-versions`, 60),
  step('site', 'npm run site', 15),
  step('fuzz', 'npm run sim -- --fuzz-minutes 2 --first random', 10),
  step('bench', 'npm run bench -- --quick', 10),
  step(
    'simulated-nodes',
    'npm run sim -- --built --scenario cluster-nodes --first random --seeds 3000 --workers 2',
    120,
  ),
  step('simulation', 'npm run sim -- --except cluster-nodes --first random --minutes 6 --workers 2', 20),
  step('typed-services', 'npx tsx tests/sim/typed/main.ts 40', 30),
  step('sbe', 'npx tsx tests/interop/sbe/main.ts --schemas 500 --first random', 15),
  step('interop-1.47', `${ALL_VARIANTS} AERON_REFERENCE_VERSION=1.47.4 npm run test:interop`, 50),
  step('archive-differential', 'env AERON_DIFFERENTIAL_SEEDS=1-500 npm run test:interop -- -i differential', 60),
  step('chaos', 'npm run chaos -- --minutes 30', 40),
  step('search', 'npx tsx tests/sim/consensus/search/main.ts pairs,5,1 pairs,4,2 all,2,2 delays,2,0', 20),
  step('sabotage', 'env AERON_UNGUIDED=1 npm test -- tests/sim/cluster-nodes/swarm', 60),
  step('elections', 'npm run sim -- --scenario elections --first random --minutes 1', 10),
  step('platforms', 'npx tsx tests/platforms/main.ts', 60),
  step('chaos-ledger', 'npm run chaos -- --workload ledger --minutes 5', 15),
  step('chaos-five', 'npm run chaos -- --minutes 5 --members 5', 15),
];

function step(name, command, limitMinutes) {
  return { name, command: command.split(' '), limitMs: limitMinutes * 60_000 };
}

/** `--shard=2/3` takes the build and every third step. A job of GitHub may last six hours, which is too little for the nightly run. */
function shardOf(steps, shard) {
  const [number, count] = /^(\d+)\/(\d+)$/.exec(shard)?.slice(1).map(Number) ?? [];
  if (!(number >= 1 && number <= count)) {
    console.error(`shard=${shard} must be NUMBER/COUNT, such as 2/3`);
    process.exit(2);
  }
  return steps.filter(({ name }, index) => name === 'build' || index % count === number - 1);
}

const { values, positionals: names } = parseArgs({
  options: { nightly: { type: 'boolean' }, shard: { type: 'string', default: '1/1' } },
  allowPositionals: true,
});
const STEPS = shardOf(values.nightly ? NIGHTLY_STEPS : CI_STEPS, values.shard);
const unknown = names.filter((name) => !STEPS.some((known) => known.name === name));
if (unknown.length > 0) {
  console.error(`unknown steps: ${unknown.join(', ')}; there are: ${STEPS.map(({ name }) => name).join(', ')}`);
  process.exit(2);
}
const isSuccess = await runSteps(names.length === 0 ? STEPS : STEPS.filter(({ name }) => names.includes(name)), root);
process.exitCode = isSuccess ? 0 : 1;
