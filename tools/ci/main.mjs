// SPDX-License-Identifier: Apache-2.0
/**
 * Runs all steps of CI or of the nightly run, or those named on the command line. Each step is a command that also
 * works alone.
 */
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { runSteps } from './run-steps.mjs';

const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');

/** See tests/support/variants.ts. */
const ALL_VARIANTS = 'env AERON_TEST_ALL_VARIANTS=true';
const SLOW_TESTS = 'npm test -- --tier=slow --selectProjects';
const SHORT_SCENARIOS =
  'npm run sim -- --except cluster-nodes,cluster-operator,cluster-secure,diagnoses,gateways,rights,settings,storage,topics,udp-secure';
const SIMULATED_NODES = 'npm run sim -- --built --scenario cluster-nodes';
const SIMULATED_RIGHTS = 'npm run sim -- --scenario rights --first 19';
const INSTALL_CHROMIUM = 'node tools/ci/install-chromium.mjs';
/** Machines differ by a factor of three, so a step is stopped only after three times what it may take. */
const SLOW_MACHINE_FACTOR = 3;
/** The longest step of the nightly run, apart from `hour`. Divide one that grows beyond this. */
const NIGHTLY_STEP_MINUTES = 30;

/**
 * The last argument of `step` is the minutes that it may take on two cores. The first three steps give a first verdict,
 * and leave everything installed and bundled. Then the steps that only compute run in the background, while the tests
 * with real processes and real timeouts wait (docs/internals/testing.md#tiers).
 */
const CI_STEPS = [
  step('start', 'npm start', 3),
  step('test', 'npm test', 5),
  step('check', 'npm run check', 3),

  background('api', 'npm run api -- --check'),
  background('allocation', `${SLOW_TESTS} allocation`),
  // Fixed seeds give the same result on each run. New ones belong to the nightly run.
  background('simulation', `${SHORT_SCENARIOS} --seeds 1`),
  background('simulated-nodes', `${SIMULATED_NODES} --seeds 1`),
  // This comes last, because it can use both cores when the other queue has ended.
  background('sim-tests', `${SLOW_TESTS} sim`),

  // The declarations are written mostly on one core, so the background has the other one.
  step('build', 'npm run build', 4),
  step('unit', `${SLOW_TESTS} unit`, 4),
  step('system', `${SLOW_TESTS} system --maxWorkers=3`, 10),
  step('cluster', `${SLOW_TESTS} cluster`, 7),
  step('interop', 'npm run test:interop -- --tier=slow --maxWorkers=3', 15),
  step('packaging', `${SLOW_TESTS} packaging`, 5),
  step('chromium', INSTALL_CHROMIUM, 4),
  step('browser', `${SLOW_TESTS} browser`, 4),
];

/** The long runs, and all tests in all variants: `npm run nightly`. */
const NIGHTLY_STEPS = [
  ['all-unit', `${ALL_VARIANTS} npm test -- --selectProjects unit`],
  ...inParts(3, 'all-sim', `${ALL_VARIANTS} npm test -- --selectProjects sim`),
  ['allocation', 'npm test -- --selectProjects allocation'],
  ...inParts(2, 'all-system', `${ALL_VARIANTS} npm test -- --selectProjects system`),
  // Some of these tests measure a rate, or load both cores with the shipped timeouts. So each file runs alone.
  ...inParts(3, 'cluster', `${ALL_VARIANTS} npm test -- --selectProjects cluster --runInBand`),
  ['packaging', `${ALL_VARIANTS} npm test -- --selectProjects packaging`],
  // One step does both, because two could be in different shards.
  ['browser', ['sh', '-c', `${INSTALL_CHROMIUM} && ${ALL_VARIANTS} npm test -- --selectProjects browser`]],
  ['readme', 'npm test -- --selectProjects readme'],
  ...inParts(3, 'interop', `${ALL_VARIANTS} npm run test:interop -- --all-versions`),
  ...inParts(2, 'interop-1.47', `${ALL_VARIANTS} AERON_JAVA_VERSION=1.47.4 npm run test:interop --`),
  ['archive-differential-1', 'env AERON_DIFFERENTIAL_SEEDS=1-250 npm run test:interop -- -i differential'],
  ['archive-differential-2', 'env AERON_DIFFERENTIAL_SEEDS=251-500 npm run test:interop -- -i differential'],
  ['site', 'npm run site'],
  ['fuzz', 'npm run sim -- --fuzz-minutes 2 --first random'],
  ['bench', 'npm run bench -- --quick'],
  ['bench-headlines', 'npm run bench -- --headlines --quick'],
  ['sweep', 'npm run bench -- --sweep'],
  [
    'fixed-seeds',
    ['sh', '-c', `${SHORT_SCENARIOS} --seeds 4 && ${SIMULATED_NODES} --seeds 8 && ${SIMULATED_RIGHTS} --seeds 3`],
  ],
  ['simulated-nodes', 'npm run sim -- --built --scenario cluster-nodes --first random --minutes 27 --workers 2'],
  ['simulated-operator', 'npm run sim -- --built --scenario cluster-operator --first random --minutes 15 --workers 2'],
  ['simulated-diagnoses', 'npm run sim -- --scenario diagnoses --first random --minutes 10 --workers 2'],
  ['simulated-rights', 'npm run sim -- --scenario rights --first random --minutes 10 --workers 2'],
  ['simulated-topics', 'npm run sim -- --built --scenario topics --first random --minutes 20 --workers 2'],
  ['simulated-gateways', 'npm run sim -- --scenario gateways --first random --minutes 15 --workers 2'],
  ['simulated-storage', 'npm run sim -- --scenario storage --first random --minutes 20 --workers 2'],
  [
    'simulation',
    'npm run sim -- --except cluster-nodes,cluster-operator,diagnoses,gateways,rights,storage,topics --first random --minutes 6 --workers 2',
  ],
  ['settings', 'npm run script -- tests/settings/main.ts simulated real'],
  ['settings-java', 'npm run script -- tests/settings/main.ts java'],
  ['typed-services', 'npm run script -- tests/sim/typed/main.ts 40'],
  ['sbe', 'npm run script -- tests/interop/sbe/main.ts --schemas 500 --first random'],
  ['search', 'npm run script -- tests/sim/consensus/search/main.ts pairs,5,1 pairs,4,2 all,2,2 delays,2,0'],
  ['search-members', 'npm run script -- tests/sim/consensus/search/main.ts pairs,4,0,vll pairs,3,1,vvl'],
  ['search-moves', 'npm run script -- tests/sim/consensus/search/main.ts pairs,3,1,vvv,moves'],
  ['sabotage', 'env AERON_UNGUIDED=1 npm test -- tests/sim/cluster-nodes/swarm'],
  ['mutation', 'npm run mutation'],
  ['elections', 'npm run sim -- --scenario elections --first random --minutes 1'],
  ['schemathesis', 'npm run schemathesis'],
  ['hostile', 'npm run hostile -- --minutes 20'],
  ['monitoring', 'npm run script -- tests/monitoring/main.ts'],
  ['platforms', 'npm run script -- tests/platforms/main.ts'],
  ['deployment', 'npm run script -- tests/deployment/main.ts'],
  ['kubernetes', 'npm run script -- tests/kubernetes/main.ts'],
  ['kubernetes-topics', 'npm run script -- tests/kubernetes/main.ts --topics'],
  ['topics-scale', 'npm run topics-scale'],
  ['backup-speed', 'npm run backup-speed'],
  ['networks', 'npm run script -- tests/networks/main.ts'],
  ['chaos', 'npm run chaos -- --minutes 25'],
  ['chaos-ledger', 'npm run chaos -- --workload ledger --minutes 5'],
  ['chaos-exchange', 'npm run chaos -- --workload exchange --minutes 5'],
  ['chaos-topics', 'npm run chaos -- --workload topics --minutes 10'],
  ['chaos-gateways', 'npm run chaos -- --workload gateways --minutes 10'],
  ['chaos-five', 'npm run chaos -- --minutes 5 --members 5'],
  ['upgrade', 'npm run upgrade'],
  ['soak', 'npm run hour -- --soak --minutes 10'],
  ['hour', 'npm run hour'],
].map(([name, command]) => step(name, command, NIGHTLY_STEP_MINUTES));

function step(name, command, minutes) {
  const words = Array.isArray(command) ? command : command.split(' ');
  return { name, command: words, limitMs: SLOW_MACHINE_FACTOR * minutes * 60_000 };
}

/** Such a step may have to wait for all the others. */
function background(name, command) {
  return { ...step(name, command, 25), isBackground: true };
}

/** Divides the files of a jest command among several steps. */
function inParts(count, name, command) {
  return Array.from({ length: count }, (_, index) => [
    `${name}-${index + 1}`,
    `${command} --shard=${index + 1}/${count}`,
  ]);
}

/**
 * `--shard=2/3` takes every third step. A job of GitHub may last six hours, which is too little for the nightly run.
 */
function shardOf(steps, shard) {
  const [number, count] = /^(\d+)\/(\d+)$/.exec(shard)?.slice(1).map(Number) ?? [];
  if (!(number >= 1 && number <= count)) {
    console.error(`shard=${shard} must be NUMBER/COUNT, such as 2/3`);
    process.exit(2);
  }
  return steps.filter((_, index) => index % count === number - 1);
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
