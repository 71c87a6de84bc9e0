// SPDX-License-Identifier: Apache-2.0
/**
 * The steps of CI, the release check, the exploration and the weekly run (docs/internals/testing.md#runs). Each step is
 * a command that also works alone.
 */
import { randomInt } from 'node:crypto';

/** See tests/support/variants.ts. */
const ALL_VARIANTS = 'env AERON_TEST_ALL_VARIANTS=true';
const SLOW_TESTS = 'npm test -- --tier=slow --selectProjects';
const WEEKLY_TESTS = 'npm test -- --tier=weekly';
/** A seed of these takes seconds, and a seed of the others less. */
const LONG_SCENARIOS = [
  'cluster-nodes',
  'cluster-operator',
  'cluster-secure',
  'diagnoses',
  'gateways',
  'memory',
  'permissions',
  'service-releases',
  'settings',
  'storage',
  'topics',
  'udp-secure',
];
const SHORT_SCENARIOS = `npm run sim -- --except ${LONG_SCENARIOS}`;
const SEARCH = 'npm run script -- tests/sim/consensus/search/main.ts';
const INSTALL = 'node tools/ci/install-programs.mjs';
/** Machines differ by a factor of three, so a step is stopped only after three times its time budget. */
const SLOW_MACHINE_FACTOR = 3;
/** The longest step of the weekly run, apart from `hour`. Divide one that grows beyond this. */
const WEEKLY_STEP_MINUTES = 30;

/** Without these programs, some tests would skip themselves. */
export const PROGRAMS_STEP = step('programs', `${INSTALL} chromium ip nft mkfs.ext4 nginx openssl strace`, 4);

/**
 * The first three steps give a first result, and leave everything installed and bundled. Then the steps that only
 * compute run in the background, while the tests with real processes and real timeouts wait.
 */
export const CI_STEPS = [
  step('start', 'npm start', 3),
  step('test', 'npm test', 5),
  step('check', 'npm run check', 3),

  background('api', 'npm run api -- --check'),
  background('allocation', `${SLOW_TESTS} allocation`),
  // Fixed seeds give the same result on each run. New ones belong to the exploration.
  background('simulation', `${SHORT_SCENARIOS} --seeds 1`),
  background('simulated-nodes', 'npm run sim -- --built --scenario cluster-nodes --seeds 1'),
  // This comes last, because it can use both cores when the other queue has finished.
  background('sim-tests', `${SLOW_TESTS} sim`),

  // The declarations are written mostly on one core, so the background has the other one.
  step('build', 'npm run build', 4),
  step('unit', `${SLOW_TESTS} unit`, 4),
  step('system', `${SLOW_TESTS} system --maxWorkers=3`, 10),
  step('cluster', `${SLOW_TESTS} cluster`, 7),
  step('interop', 'npm run test:interop -- --tier=slow --maxWorkers=3', 15),
  step('packaging', `${SLOW_TESTS} packaging`, 7),
  step('chromium', `${INSTALL} chromium`, 4),
  step('browser', `${SLOW_TESTS} browser`, 4),
];

/**
 * It runs each script that the workflows and the README name, but only one step each of `explore` and `weekly`. All
 * seeds are fixed, except for the models and some seconds of fuzzing, and no step fails for a speed target. Together
 * the steps may take 90 minutes on two cores.
 */
export const RELEASE_STEPS = [
  ...CI_STEPS,

  background('search', `${SEARCH} all,2,1,wipe all,2,1,slow delays,1,1,wipe pairs,3,0,vll pairs,3,0,vvv,moves`),
  background('mutation', 'npm run mutation -- consensus'),
  background('fixed-seeds', 'npm run sim -- --first 2 --seeds 4 --workers 2'),

  step('workflows', 'node tools/ci/lint-workflows.mjs', 3),
  // This runs `npm run docs` first, because the site contains the API reference.
  step('site', 'npm run site', 8),
  // Both runs take hours. One step of each shows that they still start.
  step('explore', 'npm run explore -- --minutes 0.1 fuzz', 4),
  step('weekly', 'npm run weekly -- readme', 6),
  step('models', 'npm run models -- --minutes 2', 5),
  step('cluster-demo', 'npm start -- cluster', 3),
  step('topics-demo', 'npm start -- topics', 3),
  step('recovery', `${WEEKLY_TESTS} backup-seed lost-majority --selectProjects cluster`, 6),
  step('java-cluster', 'npm run test:interop -- --tier=weekly cluster/failover cluster/backup', 8),
  step('registry', `${WEEKLY_TESTS} registry release --selectProjects packaging`, 6),
  step('chaos', 'npm run chaos -- --seed 1 --minutes 2', 5),
  step('chaos-topics', 'npm run chaos -- --seed 1 --minutes 2 --workload topics', 5),
  step('upgrade', 'npm run upgrade', 10),
  step('hostile', 'npm run hostile -- --seed 1 --minutes 1', 5),
];

/** The name of each step, its share of the time, and its command up to the number of minutes. */
const EXPLORATIONS = [
  ...LONG_SCENARIOS.map((name) => [
    name,
    name === 'cluster-nodes' ? 4 : 2,
    `npm run sim -- --scenario ${name} --first random --workers 2 --minutes`,
  ]),
  ['short-scenarios', 4, `${SHORT_SCENARIOS} --first random --workers 2 --minutes`],
  ['fuzz', 1, 'npm run sim -- --first random --fuzz-minutes'],
  ['hostile', 2, 'npm run hostile -- --minutes'],
  ['chaos', 3, 'npm run chaos -- --minutes'],
  ['chaos-five', 1, 'npm run chaos -- --members 5 --minutes'],
  ...['ledger', 'exchange', 'topics', 'gateways'].map((name) => [
    `chaos-${name}`,
    1,
    `npm run chaos -- --workload ${name} --minutes`,
  ]),
];
/** The chaos run accepts no shorter time. */
const MIN_EXPLORATION_MINUTES = 0.1;
/** The time for building, for starting, and for the end of the last seed or round. */
const EXPLORATION_OVERHEAD_MINUTES = 3;

/** Random runs with new seeds. The steps with these names share the time, or all steps if there is no name. */
export function explorationSteps(totalMinutes, names) {
  const chosen = EXPLORATIONS.filter(([name]) => names.length === 0 || names.includes(name));
  const totalShares = chosen.reduce((sum, [, share]) => sum + share, 0);
  return EXPLORATIONS.map(([name, share, command]) => {
    const minutes = Math.max(MIN_EXPLORATION_MINUTES, (totalMinutes * share) / totalShares);
    return step(name, `${command} ${minutes.toFixed(2)}`, minutes + EXPLORATION_OVERHEAD_MINUTES);
  });
}

/** All tests in all variants, old versions of Java Aeron, third-party tools, long runs and benchmarks. */
export const WEEKLY_STEPS = [
  ['all-unit', `${ALL_VARIANTS} AERON_SIM_SEED=${randomInt(2 ** 30)} npm test -- --selectProjects unit`],
  ...inParts(3, 'all-sim', `${ALL_VARIANTS} npm test -- --selectProjects sim`),
  ['models', 'npm run models -- --minutes 20'],
  ['allocation', 'npm test -- --selectProjects allocation'],
  ...inParts(2, 'all-system', `${ALL_VARIANTS} npm test -- --selectProjects system`),
  // Some of these tests measure throughput, or load both cores with the shipped timeouts. So each file runs alone.
  ...inParts(3, 'cluster', `${ALL_VARIANTS} npm test -- --selectProjects cluster --runInBand`),
  ['packaging', `${ALL_VARIANTS} npm test -- --selectProjects packaging`],
  ['browser', `${ALL_VARIANTS} npm test -- --selectProjects browser`],
  ['readme', 'npm test -- --selectProjects readme'],
  ...inParts(3, 'interop', `${ALL_VARIANTS} npm run test:interop -- --all-versions`),
  ['archive-differential-1', 'env AERON_DIFFERENTIAL_SEEDS=1-250 npm run test:interop -- -i differential'],
  ['archive-differential-2', 'env AERON_DIFFERENTIAL_SEEDS=251-500 npm run test:interop -- -i differential'],
  ['site', 'npm run site'],
  [
    'bench-paired',
    'npm run bench -- --paired --against .,tcp,bbr,zeromq,nats,java --sizes mixed --rounds 1 --warm-up 0',
  ],
  ['bench-headlines', 'npm run bench -- --headlines --quick'],
  ['valgrind', `${INSTALL} valgrind`],
  ['counts', 'npm run bench -- --count'],
  ['sweep', 'npm run bench -- --sweep'],
  ['settings', 'npm run script -- tests/settings/main.ts simulated real'],
  ['settings-java', 'npm run script -- tests/settings/main.ts java'],
  ['typed-services', 'npm run script -- tests/sim/typed/main.ts 40'],
  ['sbe', 'npm run script -- tests/interop/sbe/main.ts --schemas 500 --evolved 25 --first random'],
  ['search', `${SEARCH} pairs,5,1 pairs,4,2 all,2,2 delays,2,0`],
  ['search-members', `${SEARCH} pairs,4,0,vll pairs,3,1,vvl`],
  ['search-moves', `${SEARCH} pairs,3,1,vvv,moves`],
  ['sabotage', 'env AERON_UNGUIDED=1 npm test -- tests/sim/cluster-nodes/swarm'],
  ['mutation', 'npm run mutation'],
  ['schemathesis', 'npm run schemathesis'],
  ['monitoring', 'npm run script -- tests/monitoring/main.ts'],
  ['platforms', 'npm run script -- tests/platforms/main.ts'],
  ['deployment', 'npm run script -- tests/deployment/main.ts'],
  ['docker', 'npm run script -- tests/docker/main.ts driver compose compose-archive archive systemd'],
  ['docker-clusters', 'npm run script -- tests/docker/main.ts cluster topics'],
  ['kubernetes', 'npm run script -- tests/kubernetes/main.ts'],
  ['kubernetes-topics', 'npm run script -- tests/kubernetes/main.ts --topics'],
  ['topics-scale', 'npm run topics-scale'],
  ['backup-speed', 'npm run backup-speed'],
  ['networks', 'npm run script -- tests/networks/main.ts'],
  ['path-mtu', 'npm run script -- tests/networks/path-mtu.ts'],
  ['hour', 'npm run hour'],
].map(([name, command]) => step(name, command, WEEKLY_STEP_MINUTES));

/** @param minutes the time that the step may take on two cores. */
function step(name, command, minutes) {
  return { name, command: command.split(' '), limitMs: SLOW_MACHINE_FACTOR * minutes * 60_000 };
}

/** Such a step may have to wait for all the others, including those of the release check. */
function background(name, command) {
  return { ...step(name, command, 35), isBackground: true };
}

/** Divides the files of a jest command among several steps. */
function inParts(count, name, command) {
  return Array.from({ length: count }, (_, index) => [
    `${name}-${index + 1}`,
    `${command} --shard=${index + 1}/${count}`,
  ]);
}
