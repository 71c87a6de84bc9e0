// SPDX-License-Identifier: Apache-2.0
/** A finding of the scenario `permissions`: the commands of a snapshot timed out behind those that change counters. */
import type { Attack } from './hostile-caller.ts';
import { PermissionsRun } from './permissions-run.ts';

const SEED = 3;
const ATTACK: Attack = {
  steps: ['aeron.create', 'aeron.publish', 'aeron.acquire'],
  roundCount: 640,
  topic: 'open-#',
  consumer: 'c#',
  mutations: [],
};

jest.setTimeout(300_000);

it('takes snapshots while a key keeps changing the series of the metrics', async () => {
  await new PermissionsRun(SEED, {
    nodes: 1,
    role: 'client',
    rights: ['create', 'publish', 'read', 'consume'],
    disk: 'large',
    hasRestart: false,
    attacks: [ATTACK, ATTACK],
  }).run();
});
