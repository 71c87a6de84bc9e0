// SPDX-License-Identifier: Apache-2.0
import { STATUS_MESSAGE_SEND_SETUP_FLAG } from '@aeron/codecs/internal';
import { CachedClock, type DatagramSocket } from '@aeron/core/internal';
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { routeIdOf } from '../channels/udp-channel.ts';
import { ControlFrames } from '../receiver/control-frames.ts';
import { SecureEndpoint, type TestKey, testKey } from '../testing/security-harness.ts';
import { MAX_UNUSED_PATHS, ReplyPaths } from './reply-paths.ts';

const OWN = { family: 'IPv4', address: '10.0.0.1', port: 9000 } as const;
const BALANCED = routeIdOf({ ...OWN, address: '10.9.9.9' });
const NAT = '198.51.100.1';

const status = (id: bigint) => Object.assign(new ControlFrames(1n, id).statusMessage, { streamId: 102 });
const probe = (id: bigint, sessionId = BALANCED) =>
  Object.assign(status(id), { flags: STATUS_MESSAGE_SEND_SETUP_FLAG, streamId: 0, sessionId });

function open() {
  const clock = new CachedClock();
  const socket = { localAddress: OWN, send: () => 0 } as unknown as DatagramSocket;
  let lastNumber = 0;
  return { clock, paths: new ReplyPaths<string>(clock.now, () => ++lastNumber), socket };
}

it('prefers the direct route until a stream runs, and then changes only for a new mapping or after inactivity', () => {
  const { clock, paths, socket } = open();
  paths.route(socket, NAT, 1, probe(7n));
  paths.route(socket, NAT, 2, probe(7n, routeIdOf(OWN)));
  const path = paths.take('', 7n, 'egress');
  const portAfter = (port: number, frame: ReturnType<typeof status>) => {
    paths.route(socket, NAT, port, frame);
    return path.target?.port;
  };
  expect(portAfter(1, probe(7n))).toBe(2);
  expect(portAfter(3, probe(7n, routeIdOf(OWN)))).toBe(3);
  expect(portAfter(4, status(7n))).toBe(4);
  expect([3, 4].map((port) => paths.route(socket, NAT, port))).toEqual([undefined, 'egress']);
  clock.updateNanoTime(3e9);
  expect(portAfter(1, probe(7n))).toBe(1);
  expect(portAfter(1, probe(8n))).toBeUndefined();
});

it('validates an address only by the number that was sent to that address', () => {
  const { paths, socket } = open();
  const path = paths.take('', 7n, 'egress');
  const maySendAfter = (port: number, echoTimestampNs: bigint, replyFlag = false) => {
    paths.onEcho(NAT, port, Object.assign(new ControlFrames(1n, 7n).rtt, { echoTimestampNs, replyFlag }));
    return path.trySpendCredit(1000);
  };
  paths.route(socket, NAT, 1, probe(7n));
  const { nonce } = path;
  expect([path.trySpendCredit(90), path.trySpendCredit(10)]).toEqual([true, false]);
  expect([maySendAfter(1, nonce, true), maySendAfter(1, nonce)]).toEqual([false, true]);
  paths.route(socket, NAT, 2, status(7n));
  expect([maySendAfter(2, nonce), maySendAfter(2, path.nonce)]).toEqual([false, true]);
});

it('keeps a bounded number of paths for unknown peers, and all that are in use', () => {
  const { paths, socket } = open();
  const path = paths.take('', 0n, 'egress');
  const frame = probe(0n);
  for (let port = 0; port < MAX_UNUSED_PATHS + 100; port++) {
    paths.route(socket, NAT, port, Object.assign(frame, { groupTag: BigInt(port) }));
  }
  expect([paths.size, path.target?.port]).toEqual([MAX_UNUSED_PATHS + 1, 0]);
});

it('gives nothing to another key that has the id and the address of a path', () => {
  const world = new SimulatedWorld(1);
  const { cryptography } = world.platform('member');
  const own = testKey(cryptography, 'member');
  const [shop, thief] = ['shop', 'thief'].map((name) => testKey(cryptography, name, 'client')) as [TestKey, TestKey];
  const options = { audience: 'clients', isPublisher: true } as const;
  const member = new SecureEndpoint(world.platform('member'), OWN.address, [own, shop, thief], options);
  const address = world.host('nat').addresses[0] as string;
  const arrive = (key: TestKey): SecureEndpoint => {
    const end = new SecureEndpoint(world.platform('nat'), address, [key, own], { audience: 'replies' });
    world.runUntil(() => {
      end.send(key.name, member.address);
      end.pass();
      member.pass();
      return member.received.includes(key.name);
    }, 1e9);
    return end;
  };
  const { paths } = open();
  const path = paths.take('shop', 7n, 'egress');
  const first = arrive(shop);
  expect([paths.route(member.socket, address, 4000, status(7n)), path.target]).toEqual(['egress', first.address]);
  first.socket.close();
  arrive(thief);
  expect(member.socket.sender?.name).toBe('thief');
  expect(path.target).toBeUndefined();
  expect(paths.route(member.socket, address, 4000)).toBeUndefined();
  expect(paths.route(member.socket, address, 4000, status(7n))).toBeUndefined();
});
