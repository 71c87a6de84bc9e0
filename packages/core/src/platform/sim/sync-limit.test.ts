// SPDX-License-Identifier: Apache-2.0
import { SimulatedWorld } from './simulated-world.ts';
import { invokeWithSyncLimit } from './sync-limit.ts';

function agentWith(syncCount: number, isClosed = false) {
  const { files } = new SimulatedWorld(1).platform('host');
  const invoke = (): number => {
    for (let count = 0; count < syncCount; count++) {
      files.syncDirectory('/');
    }
    return 1;
  };
  return { invoke, isClosed };
}

it('a duty cycle may wait for two syncs, and for more only if its agent closes', () => {
  const agent = agentWith(2);
  expect([agent, agent, agentWith(3, true)].map(invokeWithSyncLimit)).toEqual([1, 1, 1]);
  expect(() => invokeWithSyncLimit(agentWith(3))).toThrow('more than 2 syncs, for these paths: /,/,/');
});
