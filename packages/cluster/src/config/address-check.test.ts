// SPDX-License-Identifier: Apache-2.0
import { ComponentLogger, loggerFromSink } from '@aeron/core/internal';
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { AddressCheck, backupEndpoints, memberEndpoints, startWithAddressCheck } from './address-check.ts';
import { resolveConsensusModuleConfig } from './consensus-module-config.ts';

const S = 1e9;
const endpointsAt = (host: string, id: number): string =>
  [2, 3, 4, 5, 1].map((port) => `${host}:${9000 + 100 * id + port}`).join();
const members = (...hosts: string[]) => ({
  'aeron.cluster.members': hosts.map((host, id) => `${id},${endpointsAt(host, id)}`).join('|'),
});
const JOINER = { 'aeron.cluster.join': 'b:9103', 'aeron.cluster.member.endpoints': endpointsAt('a', 0) };
const ON_LOOPBACK = /^warn ADDRESS_MISCONFIGURED a is loopback.*address=127\.0\.1\.1.*\/etc\/hosts/;

/** The machine a, beside b and c. */
function fixture() {
  const world = new SimulatedWorld(1);
  const platform = world.platform('a');
  world.host('b');
  world.host('c');
  const lines: string[] = [];
  const target = loggerFromSink(({ level, code, message }) => lines.push(`${level} ${code} ${message}`));
  const logger = new ComponentLogger('module', target, platform.clock);
  const checkOf = (properties: Record<string, string> | 'backup') =>
    new AddressCheck(
      properties === 'backup'
        ? backupEndpoints('a:0', ['b:9103', 'c:9203'])
        : memberEndpoints(resolveConsensusModuleConfig({ properties, environment: {} }, platform)),
      platform,
    );
  const start = (properties: Record<string, string> | 'backup') =>
    startWithAddressCheck(checkOf(properties), logger, async () => ({ close: () => undefined }));
  const pass = (seconds: number): void => {
    for (let i = 0; i < 10 * seconds; i++) {
      world.step(S / 10);
    }
  };
  return { world, platform, lines, logger, checkOf, start, pass };
}

it.each([
  ['a member', members('a', 'b', 'c')],
  ['a member that joins', JOINER],
  ['a backup', 'backup'],
] as const)('warns %s once that its own name is loopback', async (_, properties) => {
  const { world, lines, start, pass } = fixture();
  world.names.set('a', ['127.0.1.1']);
  await start(properties);
  pass(60);
  expect(lines).toEqual([expect.stringMatching(ON_LOOPBACK)]);
});

it.each([
  ['three machines', members('a', 'b', 'c')],
  ['one machine', members('localhost', 'localhost', '127.0.0.1')],
  ['names that do not resolve yet', members('a', 'x', 'y')],
  ['a member that joins', JOINER],
  ['a backup', 'backup'],
] as const)('logs nothing for %s', async (_, properties) => {
  const { lines, start, pass } = fixture();
  await start(properties);
  pass(60);
  expect(lines).toEqual([]);
});

it.each([
  [members('a', '0.0.0.0', 'c'), /^warn ADDRESS_MISCONFIGURED 0.0.0.0 is a wildcard/],
  [members('localhost', 'b', 'c'), /^warn ADDRESS_MISCONFIGURED localhost is loopback.*Use a name/],
  [
    { 'aeron.cluster.members': '0,a:1,a:2,a:2,a:4,a:5' },
    /^warn ADDRESS_MISCONFIGURED the log endpoint .* conflicts with/,
  ],
  [members('own'), /^info SETTINGS own is loopback. Only this machine/],
])('finds the mistake in list %#', async (properties, expected) => {
  const { world, lines, start, pass } = fixture();
  world.names.set('own', ['127.0.1.1']);
  await start(properties);
  pass(1);
  expect(lines).toEqual([expect.stringMatching(expected)]);
});

it('does not wait for names, and evaluates when another member appears', async () => {
  const { world, lines, start, pass } = fixture();
  world.names.set('a', ['127.0.1.1']);
  world.names.latenciesNs.set('y', 1000 * S);
  await start(members('a', 'x', 'y'));
  pass(60);
  expect(lines).toEqual([]);
  world.names.set('x', ['10.0.0.99']);
  pass(30);
  expect(lines).toEqual([expect.stringMatching(ON_LOOPBACK)]);
});

it('stops with its server', async () => {
  const { world, lines, start, pass } = fixture();
  world.names.set('a', ['127.0.1.1']);
  (await start(members('a', 'b', 'c'))).close();
  pass(60);
  expect(lines).toEqual([]);
});

it('starts where the interfaces cannot be listed', async () => {
  const { platform, lines, start, pass } = fixture();
  jest.spyOn(platform.datagrams, 'interfaces').mockImplementation(() => {
    throw new Error('EAFNOSUPPORT');
  });
  await start(members('a', 'b', 'c'));
  pass(1);
  expect(lines).toEqual([]);
});

it.each([
  [members('b', 'a', 'c'), /b is .* not an address of this machine. Check aeron.cluster.member.id/],
  [members('x', 'b', 'c'), /x does not resolve/],
])('explains the failed start %#', async (properties, expected) => {
  const { lines, logger, checkOf, pass } = fixture();
  const fail = async (): Promise<never> => {
    pass(1);
    throw new Error('no bind');
  };
  await expect(startWithAddressCheck(checkOf(properties), logger, fail)).rejects.toThrow('no bind');
  expect(lines).toEqual([expect.stringMatching(expected)]);
});
