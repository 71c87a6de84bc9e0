// SPDX-License-Identifier: Apache-2.0
/** A driver that listens without keys. */

import { warningLogger } from '@aeron/core/internal-testing';
import type { DriverOptions } from '@aeron/driver';
import { KEY_OPTIONS, testKey, writeKeys } from '@aeron/driver/testing/security-harness';
import { ExposureGuard } from '../../../packages/driver/src/security/exposure.ts';
import { UdpWorld } from './udp-world.ts';

const REJECTION = 'aeron.security.required=true forbids listening without keys';

async function start(options: DriverOptions) {
  const world = new UdpWorld(1);
  const notices: string[] = [];
  writeKeys(world.world, 'a', testKey(world.world.platform('a').cryptography, 'a'), []);
  return {
    world,
    notices,
    node: await world.node('a', { ...options, logger: warningLogger((text) => notices.push(text)) }),
  };
}

it.each([
  ['loopback', ['127.0.0.1', '127.9.9.9', '::1'], false, false],
  ['private', ['10.1.2.3', '172.31.0.1', '192.168.1.1', '100.64.0.1', 'fd00::1', 'fe80::1%eth0'], false, true],
  ['multicast', ['224.0.1.1', 'ff02::1'], false, true],
  ['public', ['0.0.0.0', '::', '172.32.0.1', '203.0.113.7', '2001:db8::1'], true, true],
])('evaluates %s addresses', (_, addresses, warns, canBeRejected) => {
  for (const address of addresses) {
    const notices: string[] = [];
    const guard = (securityRequired: boolean) =>
      new ExposureGuard(
        { securityKeyFile: undefined, securityRequired },
        warningLogger((text) => notices.push(text)),
      );
    guard(false).onListening(address, undefined, '');
    const rejections = [false, true].map((isRequired) => guard(isRequired).rejection(address, undefined) !== undefined);
    expect([address, ...rejections, notices.length > 0]).toEqual([address, false, canBeRejected, warns]);
  }
});

it('warns once, and not of a publisher, a socket that fails, or a channel with security=off', async () => {
  const { world, node, notices } = await start({});
  world.addPublication(node, 'aeron:udp?endpoint=203.0.113.7:4000');
  expect(() => world.addSubscription(node, 'aeron:udp?endpoint=203.0.113.7:4000')).toThrow();
  world.addSubscription(node, 'aeron:udp?endpoint=0.0.0.0:4000|security=off');
  world.addSubscription(node, 'aeron:udp?endpoint=0.0.0.0:4001');
  world.addSubscription(node, 'aeron:udp?endpoint=0.0.0.0:4002');
  expect(notices).toEqual([expect.stringMatching(/^.* without keys.*channel=aeron:udp\?endpoint=0.0.0.0:4001/)]);
});

it('rejects each kind of socket that listens, if security is required', async () => {
  const { world, node } = await start({ securityRequired: true });
  expect(() => world.addSubscription(node, 'aeron:udp?endpoint=10.0.0.1:4000')).toThrow(REJECTION);
  expect(() => world.addSubscription(node, 'aeron:udp?control=10.0.0.2:4000')).toThrow(REJECTION);
  expect(() => world.addPublication(node, 'aeron:udp?control=10.0.0.1:4000|control-mode=dynamic')).toThrow(REJECTION);
  world.addSubscription(node, 'aeron:udp?endpoint=127.0.0.1:4000');
  const subscription = world.addSubscription(node, 'aeron:udp?control-mode=manual');
  const adding = subscription.addDestination('aeron:udp?endpoint=10.0.0.1:4000');
  await expect(world.settle('rejection', adding)).rejects.toThrow(REJECTION);

  const gossip = await start({ securityRequired: true, resolverName: 'a', resolverInterface: '0.0.0.0:8050' });
  gossip.world.until('rejection', () => gossip.node.errors.length > 0);
  expect(gossip.node.errors).toEqual([expect.stringContaining(REJECTION)]);
});

it('with keys, rejects only security=off', async () => {
  const { world, node, notices } = await start({ ...KEY_OPTIONS, securityRequired: true });
  world.addSubscription(node, 'aeron:udp?endpoint=0.0.0.0:4000');
  expect(() => world.addSubscription(node, 'aeron:udp?endpoint=0.0.0.0:4001|security=off')).toThrow(REJECTION);
  expect(notices).toEqual([]);
});
