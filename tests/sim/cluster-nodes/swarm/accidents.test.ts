// SPDX-License-Identifier: Apache-2.0
/** Each accident once, in a cheap run. The random runs combine them with other settings, and among more faults. */
import { ACCIDENT_KINDS } from './accidents.ts';
import { choosePlan, type Plan, withAccident } from './plan.ts';
import { SwarmRun } from './swarm-run.ts';

const SEED = 2;
const CHEAP: Partial<Plan> = {
  nodes: 3,
  hasHostileClient: false,
  serviceCount: 1,
  clientCount: 1,
  stepMs: 8,
  delayMs: 1,
  uptimeMs: 0,
  roundCount: 0,
  properties: {},
};

it.each(ACCIDENT_KINDS)('the cluster survives the accident %s', async (kind) => {
  await new SwarmRun(SEED, withAccident({ ...choosePlan(SEED), ...CHEAP }, kind)).run();
});
