// SPDX-License-Identifier: Apache-2.0
/** Complete drivers with keys. `npm run sim -- --scenario udp-secure` runs many more seeds. */
import { SECURITY_COUNTER_TYPE_ID } from '@aeron/codecs/internal';
import type { DriverOptions } from '@aeron/driver';
import { KEY_OPTIONS, type TestKey, testKey, Wiretap, writeKeys } from '@aeron/driver/testing/security-harness';
import { runSeeds } from '../run-seeds.ts';
import { Consumer, Producer } from './traffic.ts';
import { type UdpNode, UdpWorld } from './udp-world.ts';

const TO_B = 'aeron:udp?endpoint=10.0.0.2:40123';

async function fixture(aOptions: DriverOptions = KEY_OPTIONS, bOptions: DriverOptions = KEY_OPTIONS) {
  const world = new UdpWorld(1);
  const key = (name: string): TestKey => testKey(world.world.platform('a').cryptography, name);
  const setKeys = (host: string, own: string, ...peers: string[]) =>
    writeKeys(world.world, host, key(own), peers.map(key));
  setKeys('a', 'a', 'b');
  setKeys('b', 'b', 'a');
  const tap = new Wiretap(world.world);
  return { world, tap, setKeys, a: await world.node('a', aOptions), b: await world.node('b', bOptions) };
}

/** @returns a function that sends for a time, and returns the number of messages that have arrived meanwhile. */
function stream(world: UdpWorld, from: UdpNode, to: UdpNode, channel = TO_B) {
  const consumer = new Consumer(world.addSubscription(to, channel));
  const producer = new Producer(world.addPublication(from, channel));
  let passCount = 0;
  return (durationMs: number): number => {
    const before = consumer.count;
    world.elapse(durationMs, () => (++passCount % 200 === 0 ? producer.offer(1) : consumer.poll()));
    return consumer.count - before;
  };
}

it('all kinds of channel deliver under faults and attacks, and use no nonce twice', async () => {
  const { seedCount, failures, messages, actions } = await runSeeds('udp-secure', {
    first: 1,
    count: 2,
    budgetMs: 1000,
  });
  expect(failures).toEqual([]);
  expect(messages).toBeGreaterThan(200 * seedCount);
  expect(actions.get('attack')).toBeGreaterThan(50 * seedCount);
});

it('datagrams are not longer than the MTU of the driver', async () => {
  const { world, tap, a, b } = await fixture();
  expect(stream(world, a, b)(500)).toBeGreaterThan(10);
  expect(Math.max(...tap.seen.map(({ content }) => content.length))).toBe(1408);
  expect(() => world.addPublication(a, `${TO_B}|mtu=65504|term-length=1m`, 2)).toThrow(/at most 65472/);
  expect([a.errors.length, b.errors]).toEqual([1, []]);
});

it('keys are added, rotated and revoked by their files, and no message is lost', async () => {
  const { world, setKeys, a, b } = await fixture();
  const send = stream(world, a, b);
  setKeys('b', 'b', 'a', 'a2');
  expect(send(2200)).toBeGreaterThan(80);
  setKeys('a', 'a2', 'b');
  expect(send(2200)).toBeGreaterThan(106);
  setKeys('b', 'b', 'a2');
  expect(send(2200)).toBeGreaterThan(106);
  expect([a.errors, b.errors]).toEqual([[], []]);
  setKeys('b', 'b');
  send(2200);
  expect(send(1100)).toBe(0);
  expect(b.errors).toEqual([expect.stringContaining("the peer's key is revoked: key=a2 ")]);
  expect(b.valuesOf(SECURITY_COUNTER_TYPE_ID)[0]).toBe(1);
});

it.each([
  [KEY_OPTIONS, {}, 'a peer is sending encrypted datagrams'],
  [{}, KEY_OPTIONS, 'a peer is sending unencrypted datagrams'],
])(
  'security on one side delivers nothing and is explained, until the channel opts out: %#',
  async (aOptions, bOptions, text) => {
    const { world, a, b } = await fixture(aOptions, bOptions);
    expect(stream(world, a, b)(500)).toBe(0);
    expect(b.errors).toEqual([expect.stringContaining(text)]);
    expect(stream(world, a, b, 'aeron:udp?endpoint=10.0.0.2:40124|security=off')(500)).toBeGreaterThan(10);
  },
);

it('a driver rejects what it cannot secure, and never shares a socket between kinds of security', async () => {
  const { world, a, b } = await fixture(KEY_OPTIONS, {});
  const group = 'aeron:udp?endpoint=239.1.1.1:40000';
  expect(() => world.addPublication(a, group)).toThrow(/does not support multicast/);
  expect(() => world.addSubscription(a, group)).toThrow(/does not support multicast/);
  world.addSubscription(a, `${group}|security=off`);
  const manual = world.addPublication(a, 'aeron:udp?control-mode=manual|tags=7,8');
  const add = (to: { addDestination(uri: string): Promise<number> }, uri: string) =>
    world.settle(uri, to.addDestination(uri));
  await expect(add(manual, group)).rejects.toThrow(/does not support multicast/);
  await expect(add(manual, `${TO_B}|security=off`)).rejects.toThrow(/does not match security=members/);
  await expect(add(world.addSubscription(a, 'aeron:udp?control-mode=manual'), group)).rejects.toThrow(/multicast/);
  expect(() => world.addPublication(a, 'aeron:udp?tags=7|security=clients', 2)).toThrow(/does not match/);
  world.addSubscription(a, 'aeron:udp?endpoint=10.0.0.1:40001|security=off');
  expect(() => world.addSubscription(a, 'aeron:udp?endpoint=10.0.0.1:40001')).toThrow(/does not match security=off/);
  const [plain, secure] = [`${TO_B}|security=off`, TO_B].map((uri) => world.addPublication(a, uri));
  expect(plain?.channelStatusId).not.toBe(secure?.channelStatusId);
  expect(() => world.addPublication(a, `${TO_B}|security=of`)).toThrow(/security/);
  expect(() => world.addPublication(b, `${TO_B}|security=members`)).toThrow(
    /requires a driver with aeron.security.key.file/,
  );
  await expect(world.node('c', { securityPeersFile: '/keys/peers.txt' })).rejects.toThrow(/both be set/);
  await expect(world.node('c', KEY_OPTIONS)).rejects.toThrow(/file not found/);
});

it('drivers exchange their names with security', async () => {
  const resolver = (name: string, address: string) => ({
    ...KEY_OPTIONS,
    resolverName: name,
    resolverInterface: `${address}:8050`,
  });
  const { world, tap, a, b } = await fixture(resolver('first', '10.0.0.1'), {
    ...resolver('second', '10.0.0.2'),
    resolverBootstrapNeighbor: '10.0.0.1:8050',
  });
  world.elapse(1500); // longer than the interval at which the resolvers exchange their names
  expect(stream(world, a, b, 'aeron:udp?endpoint=second:40123')(500)).toBeGreaterThan(10);
  expect(tap.seen.filter(({ content }) => Buffer.from(content).includes('second'))).toEqual([]);
});
