// SPDX-License-Identifier: Apache-2.0
import { AgentInvoker, NS_PER_MS } from '@aeron/core/internal';
import { NodeAgent } from './node-agent.ts';

const PARK_MS = 100;

function dormantNode() {
  const world = { nowMs: 1, changeCount: 0, isArmed: true, pendingSyncCount: 0, moduleWorkCount: 0 };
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
  const node = new NodeAgent({ clock: { nanoTime: () => world.nowMs * NS_PER_MS }, files: world, watches: world });
  node.addDriver(part('driver'));
  node.addArchive(part('archive'));
  node.addModule(part('module'), PARK_MS * NS_PER_MS);
  node.doWork();
  /** @returns the parts that ran. */
  const cycle = (change: Partial<typeof world>): string => {
    Object.assign(world, { isArmed: true, pendingSyncCount: 0, moduleWorkCount: 0 }, change);
    ran = [];
    node.doWork();
    return ran.join();
  };
  return { cycle };
}

describe('a dormant node', () => {
  it('runs only the driver for heartbeats, and they do not postpone the turn of the others', () => {
    const { cycle } = dormantNode();
    expect(cycle({ nowMs: 61 })).toBe('driver');
    expect(cycle({ nowMs: 101 })).toBe('driver,archive,module');
  });

  it('runs all parts when data arrives, until they have no more work', () => {
    const { cycle } = dormantNode();
    expect(cycle({ changeCount: 1, moduleWorkCount: 1 })).toBe('driver,archive,module');
    expect(cycle({})).toBe('driver,archive,module');
    expect(cycle({})).toBe('driver');
  });

  it('runs all parts while work could go unsignalled, and when a sync has ended', () => {
    const { cycle } = dormantNode();
    expect(cycle({ isArmed: false, pendingSyncCount: 1 })).toBe('driver,archive,module');
    expect(cycle({})).toBe('driver,archive,module');
    expect(cycle({})).toBe('driver');
  });
});
