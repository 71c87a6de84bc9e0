// SPDX-License-Identifier: Apache-2.0
import { createRingQueueMemory } from '@aeron/core/internal';
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { resolveDriverConfig } from '../config/driver-config.ts';
import { QUEUE_NAMES, type QueueContents } from '../shared/driver-queues.ts';
import { createStateMemory } from '../shared/state-table.ts';
import { type AgentThreadData, agentThreadSpecs, type SharedThreadData } from './agent-thread.ts';
import { driverThreadModule } from './driver-thread-module.ts';

describe('agentThreadSpecs', () => {
  it.each([
    ['DEDICATED', 'classic', ['sender', 'receiver', 'aeron-md-nra']],
    ['DEDICATED', 'new', ['aeron-md-snd', 'aeron-md-rcv', 'aeron-md-nra']],
    ['SHARED_NETWORK', 'classic', ['[sender, receiver]', 'aeron-md-nra']],
    ['SHARED_NETWORK', 'new', ['aeron-md-net', 'aeron-md-nra']],
  ] as const)('has a thread for each agent of %s mode, with %s names', (threadingMode, threadNaming, names) => {
    const shared: SharedThreadData = {
      config: resolveDriverConfig({ options: { threadingMode, threadNaming } }, new SimulatedWorld(1).platform('host')),
      queues: createRingQueueMemory<QueueContents>(QUEUE_NAMES),
      stateMemory: createStateMemory(),
      resolverCounterIds: { neighbors: -1, cacheEntries: -1 } as unknown as SharedThreadData['resolverCounterIds'],
    };
    const plans = agentThreadSpecs(shared);
    expect(plans.map(({ name }) => name)).toEqual(names);
    const data = plans.map((plan) => plan.data as AgentThreadData);
    expect(data.flatMap(({ roles }) => roles)).toEqual(['sender', 'receiver', 'native']);
    expect(
      data.every(({ queues, stateMemory }) => queues === shared.queues && stateMemory === shared.stateMemory),
    ).toBe(true);
  });
});

describe('driverThreadModule', () => {
  it.each([
    ['file:///x/dist/chunk-AB.js', 'file:///x/dist/driver-thread.js'],
    ['file:///x/dist/index.cjs', 'file:///x/dist/driver-thread.js'],
    ['file:///x/src/threads/driver-thread-module.ts', 'file:///x/src/bin/driver-thread.ts'],
  ])('beside %s is %s', (moduleUrl, expected) => {
    expect(driverThreadModule(moduleUrl)).toBe(expected);
  });
});
