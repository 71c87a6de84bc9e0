// SPDX-License-Identifier: Apache-2.0
import { AgentInvoker, NS_PER_MS } from '@aeron/core/internal';
import { NodeAgent } from './node-agent.ts';

const PARK_MS = 100;

function dormantNode() {
  const world = { nowMs: 1, hasData: false, hasNewStream: false, moduleWorkCount: 0 };
  let ran: string[] = [];
  const part = (roleName: string): AgentInvoker => {
    const doWork = (): number => {
      ran.push(roleName);
      return roleName === 'module' ? world.moduleWorkCount : 0;
    };
    const invoker = new AgentInvoker({ agent: { roleName, doWork, isDormant: true }, errorHandler: () => undefined });
    invoker.start();
    return invoker;
  };
  const node = new NodeAgent({ nanoTime: () => world.nowMs * NS_PER_MS });
  node.addDriver(part('driver'), { hasMovedData: () => world.hasData, hasNotifiedClients: () => world.hasNewStream });
  node.addArchive(part('archive'));
  node.addModule(part('module'), PARK_MS * NS_PER_MS);
  node.doWork();
  /** @returns the parts that ran. */
  const cycle = (change: Partial<typeof world>): string => {
    Object.assign(world, { hasData: false, hasNewStream: false, moduleWorkCount: 0 }, change);
    ran = [];
    node.doWork();
    return ran.join();
  };
  return { node, cycle };
}

describe('a dormant node', () => {
  it('runs only the driver for heartbeats, and they do not postpone the turn of the others', () => {
    const { node, cycle } = dormantNode();
    expect(cycle({ nowMs: 61 })).toBe('driver');
    expect(node.dormantParkNs).toBe(40 * NS_PER_MS);
    expect(cycle({ nowMs: 101 })).toBe('driver,archive,module');
  });

  it('runs all parts when data arrives, until they have no more work', () => {
    const { cycle } = dormantNode();
    expect(cycle({ hasData: true, moduleWorkCount: 1 })).toBe('driver,archive,module');
    expect(cycle({})).toBe('driver,archive,module');
    expect(cycle({})).toBe('driver');
  });

  it('stays awake for a while after a new stream', () => {
    const { node, cycle } = dormantNode();
    cycle({ hasNewStream: true });
    expect(cycle({ nowMs: 50 })).toBe('driver,archive,module');
    expect(node.dormantParkNs).toBe(0);
    cycle({ nowMs: 200 });
    expect(node.dormantParkNs).toBe(PARK_MS * NS_PER_MS);
  });
});
