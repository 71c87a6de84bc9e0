// SPDX-License-Identifier: Apache-2.0
import { Archive } from '@aeron/archive';
import { ClusteredServiceContainer, ConsensusModule } from '@aeron/cluster';
import { createIdleStrategy, NS_PER_MS, runAgent, threadPlatform } from '@aeron/core/internal';
import { MediaDriver } from '@aeron/driver';
import { alignTimers, NodeAgent, SINGLE_THREAD_DEFAULTS } from '../../../packages/cluster/src/launcher/cluster-node.ts';
import { KEY_PROPERTIES, testKey, writeKeys } from '../../../packages/driver/src/testing/security-harness.ts';
import { WakeupWorld } from './wakeup-world.ts';

const HOSTS = ['a', 'b', 'c'];
const COUNTED_S = 5;
/** Passes within this time count as one wake-up, because simulated passes take no time and timers have whole ms. */
const AWAKE_NS = 2 * NS_PER_MS;
const PROPERTIES = {
  ...SINGLE_THREAD_DEFAULTS,
  'aeron.cluster.members': HOSTS.map((host, id) => [id, ...[2, 3, 4, 5, 1].map((at) => `${host}:900${at}`)]).join('|'),
  // `WakeupWorld` lengthens these two. This restores their defaults.
  'aeron.timer.interval': '1s',
  'aeron.rcv.status.message.timeout': '200ms',
};

/** @returns the wake-ups of the member's two threads, which keep counting. */
async function startMember(world: WakeupWorld, host: string) {
  const counts = { node: 0, service: 0 };
  const serverOf = (thread: keyof typeof counts) => {
    const server = world.server(host);
    const { clock } = server.platform;
    const { nanoTime } = clock;
    let wokenNs = 0;
    clock.nanoTime = () => {
      if (nanoTime() > wokenNs + AWAKE_NS) {
        wokenNs = nanoTime();
        counts[thread]++;
      }
      return nanoTime();
    };
    return server;
  };
  const { callingThread: _, ...server } = serverOf('node');
  const platform = threadPlatform(server.platform);
  alignTimers(platform, world.world.nowNs / NS_PER_MS);
  const agent = new NodeAgent(platform);
  runAgent(
    { agent, idleStrategy: createIdleStrategy('wake'), errorHandler: server.errorHandler },
    platform,
    'cooperative',
  );
  const common = { ...server, platform };
  agent.add('driver', (await world.within(100, MediaDriver.launch(common))).invoker);
  const controlChannel = `aeron:udp?endpoint=${host}:9001`;
  agent.add('archive', (await world.within(100, Archive.launch({ ...common, controlChannel }))).invoker);
  const module = ConsensusModule.launch({ ...common, clusterMemberId: HOSTS.indexOf(host), callingThread: 'invoked' });
  agent.add('module', (await world.within(100, module)).invoker);
  const service = { onSessionMessage: () => undefined };
  await world.within(100, ClusteredServiceContainer.launch({ ...serverOf('service'), service }));
  return counts;
}

it.each([
  ['without keys', {}],
  ['with keys', KEY_PROPERTIES],
])('an idle member %s wakes about ten times a second, and its service four times', async (_, properties) => {
  const world = new WakeupWorld(1, { ...PROPERTIES, ...properties }, true);
  const keys = HOSTS.map((host) => testKey(world.world.platform(host).cryptography, host));
  const members = [];
  for (const key of keys) {
    writeKeys(world.world, key.name, key, keys);
    members.push(await startMember(world, key.name));
    await world.pass(17); // so that the clocks of the members have different zeros
  }
  await world.pass(2000);
  world.world.step(15_000 * NS_PER_MS);
  for (const counts of members) {
    Object.assign(counts, { node: 0, service: 0 });
  }
  world.world.step(COUNTED_S * 1000 * NS_PER_MS);
  expect(world.errors).toEqual([]);
  expect(world.notices.filter((text) => text.includes('follows member'))).toHaveLength(2);
  for (const { node, service } of members) {
    expect(node / COUNTED_S).toBeGreaterThan(5);
    expect(node / COUNTED_S).toBeLessThan(12);
    expect(service / COUNTED_S).toBeLessThan(5);
  }
});
