// SPDX-License-Identifier: Apache-2.0
/** Random runs must notice faults that the cluster once had. Each test undoes a fix, and searches a range of seeds. */
import { FOLLOWER_CATCHUP } from '@aeron/cluster/consensus/election/follower-states';
import { choosePlan, type Plan, SYNC_LEVEL } from './plan.ts';
import { SwarmRun } from './swarm-run.ts';

const MAX_SEED = 20;
const CHEAP: Partial<Plan> = { nodes: 3, serviceCount: 1, clientCount: 1, stepMs: 8, uptimeMs: 0, properties: {} };

jest.setTimeout(300_000); // the results do not depend on real time, but a busy machine needs long

let wrongDefaults = {};

jest.mock('@aeron/cluster/launcher/node-defaults', () => {
  const actual = jest.requireActual('@aeron/cluster/launcher/node-defaults');
  return {
    ...actual,
    withNodeDefaults: (sources: unknown) => actual.withNodeDefaults(actual.withDefaults(sources, wrongDefaults)),
  };
});

afterEach(() => {
  wrongDefaults = {};
  jest.restoreAllMocks();
});

async function expectFinding(choices: Partial<Plan>, finding: RegExp): Promise<void> {
  let failures = '';
  for (let seed = 1; seed <= MAX_SEED && !finding.test(failures); seed++) {
    const run = new SwarmRun(seed, { ...choosePlan(seed), ...CHEAP, ...choices }).run();
    failures += await run.then(
      () => '',
      (error) => `${error.message}\n`,
    );
  }
  expect(failures).toMatch(finding);
}

it('notices answers that are given before the log is on disk', () => {
  wrongDefaults = { [SYNC_LEVEL]: '0' };
  return expectFinding(
    { faults: ['power', 'isolate'], snapshotRate: 0 },
    /has lost a part of its log|lacks committed entries/,
  );
});

it('notices a follower that catches up only when the load pauses', () => {
  jest.spyOn(FOLLOWER_CATCHUP as { localStatus(): void }, 'localStatus').mockReturnValue();
  return expectFinding({ faults: ['kill'], delayMs: 25, roundCount: 1 }, /to be ready: .*FOLLOWER_CATCHUP/);
});
