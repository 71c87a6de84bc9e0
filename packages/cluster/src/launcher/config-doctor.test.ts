// SPDX-License-Identifier: Apache-2.0
import { type SimulatedPlatform, SimulatedWorld } from '@aeron/core/internal-testing';
import { MediaDriver } from '@aeron/driver';
import {
  KEY_OPTIONS,
  KEY_PROPERTIES,
  SecureEndpoint,
  testKey,
  writeKeys,
} from '@aeron/driver/testing/security-harness';
import { formatClusterMembers } from '../config/cluster-members.ts';
import { checkConfig, formatFinding } from './config-doctor.ts';
import { planMembers } from './port-plan.ts';

const members = (...hosts: string[]): string => formatClusterMembers(planMembers(hosts));
const TRUST = { 'aeron.security.trust.network': 'true' };
const GOOD = members('a', 'b', 'c');

/** All problems for member 0, on machine a. */
async function problems(
  list: string,
  prepare?: (world: SimulatedWorld, platform: SimulatedPlatform) => unknown,
): Promise<string[]> {
  const world = new SimulatedWorld(1);
  const platform = world.platform('a');
  world.host('b');
  world.host('c');
  prepare?.(world, platform);
  const timer = setInterval(() => world.step(1e6));
  const findings = await checkConfig(
    { properties: { ...TRUST, 'aeron.cluster.members': list }, environment: {} },
    platform,
  ).finally(() => clearInterval(timer));
  return findings.filter(({ level }) => level !== 'ok').map(formatFinding);
}

it('finds nothing in good settings', async () => {
  expect(await problems(GOOD)).toEqual([]);
});

it.each([
  ['0,a:1', /^error +settings: invalid member/],
  [members('a', 'b'), /^warning settings: 2 members/],
  [members('x', 'b', 'c'), /^error +names: x does not resolve/],
  [members('a', 'x', 'c'), /^warning names: x does not resolve/],
  [members('b', 'a', 'c'), /^error +names: b is .* not an address of this machine/],
  [members('0.0.0.0', 'b', 'c'), /^error +names: 0.0.0.0 is a wildcard/],
  [members('localhost', 'b', 'c'), /^error +loopback: localhost/],
  [members('[::1]'), /^warning loopback: ::1/],
  [
    GOOD.replace('b:9104', 'b:9103'),
    /^error +ports: the log endpoint of member 1 .* conflicts with the consensus endpoint/,
  ],
  [GOOD.replace('9003', '90030'), /^error +ports: .* needs a port/],
])('finds the mistake in list %#', async (list, expected) => {
  expect(await problems(list)).toEqual([expect.stringMatching(expected)]);
});

it('finds a host name that /etc/hosts maps to loopback', async () => {
  expect(await problems(GOOD, (world) => world.names.set('a', ['127.0.0.1']))).toEqual([
    expect.stringMatching(/^error +loopback: a is/),
  ]);
});

it('finds a port that is in use', async () => {
  const found = await problems(GOOD, (_, { datagrams }) =>
    datagrams.open({ bind: { address: '0.0.0.0', family: 'IPv4', port: 9004 } }),
  );
  expect(found).toEqual([expect.stringMatching(/^error +ports: the log endpoint .*EADDRINUSE/)]);
});

it.each([
  [12, true, [/^error +shared memory: insufficient to run the node: free=12m/]],
  [1024, false, [/^warning shared memory: elections and snapshots may run out of shared memory/]],
  [1024, true, []],
])(
  'finds whether %i MiB of shared memory are insufficient: canFreePages=%s',
  async (mebibytes, canFreePages, expected) => {
    const found = await problems(GOOD, (world, platform) => {
      world.host('a').disk.volumeOf('/dev/shm').capacity = mebibytes * 2 ** 20;
      Object.assign(platform.host, { canFreePages });
    });
    expect(found).toEqual(expected.map((each) => expect.stringMatching(each)));
  },
);

it('explains keys: a member that trusts this node, one that does not, and what the local driver has rejected', async () => {
  const world = new SimulatedWorld(1);
  const platform = world.platform('a');
  const key = (name: string) => testKey(platform.cryptography, name);
  writeKeys(world, 'a', key('a'), ['a', 'b', 'c'].map(key));
  const ends = [
    new SecureEndpoint(world.platform('b'), '10.0.0.2', [key('b'), key('a')], { port: 9103 }),
    new SecureEndpoint(world.platform('c'), '10.0.0.3', [key('c')], { port: 9203 }),
  ];
  const resolver = { resolverName: 'a', resolverInterface: '10.0.0.1:8050' };
  const options = { ...KEY_OPTIONS, ...resolver, platform, environment: {}, errorHandler: () => undefined };
  const driver = await MediaDriver.launch({ ...options, threadingMode: 'INVOKER' });
  const plain = { content: new Uint8Array(32), sourceAddress: '10.0.0.9', sourcePort: 1 };
  const pass = (): void => {
    world.step(10e6);
    world.network.inject({ ...plain, targetAddress: '10.0.0.1', targetPort: 8050 });
    driver.invoker.invoke();
    for (const end of ends) {
      end.pass();
    }
  };
  Array.from({ length: 10 }, pass);
  const examine = async (properties: Record<string, string>): Promise<string[]> => {
    const timer = setInterval(pass);
    const sources = { properties: { 'aeron.cluster.members': GOOD, ...properties }, environment: {} };
    const findings = await checkConfig(sources, platform).finally(() => clearInterval(timer));
    return findings.filter(({ check }) => check === 'security').map(formatFinding);
  };
  const logged = expect.stringMatching(/^warning .* logged: a peer is sending unencrypted datagrams.*address=10.0.0.9/);
  expect(await examine({ ...KEY_PROPERTIES, ...TRUST, 'aeron.cluster.log.channel': 'aeron:udp?security=off' })).toEqual(
    [
      expect.stringMatching(/^ok .* It trusts members=3 replicas=0 clients=0/),
      expect.stringMatching(/^warning .* logChannel has security=off/),
      expect.stringMatching(/^ok .* member 1 responded with key b /),
      expect.stringMatching(/^warning .* member 2 did not respond/),
      logged,
    ],
  );
  expect(await examine({})).toEqual([expect.stringMatching(/^error .*aeron.security.trust.network/)]);
  expect(await examine(TRUST)).toEqual([expect.stringMatching(/^ok .* no keys/), logged]);
  expect(await examine({ ...KEY_PROPERTIES, 'aeron.security.key.file': '/keys/peers.txt' })).toEqual([
    expect.stringMatching(/^error .* not a private key/),
  ]);
});
