// SPDX-License-Identifier: Apache-2.0
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { networkInterfaces } from 'node:os';
import { type NativeSockets, nativeSockets } from './native/native-sockets.ts';
import { findAmbiguousUserId, ownerOf, socketOwner } from './socket-owners.ts';

const OWN = { otherUserId: undefined };
const at = (port: number, address = '127.0.0.1') => ({ address, port });

async function bound(address: string) {
  const socket = createSocket(address.includes(':') ? 'udp6' : 'udp4').bind(0, address);
  await once(socket, 'listening');
  return socket;
}

it('counts root as no other user, and trusts no id that unmapped users share', () => {
  expect([1000, 0, 1001, 65534].map((id) => ownerOf(id, 1000, 65534).otherUserId)).toEqual([
    undefined,
    undefined,
    1001,
    65534,
  ]);
  expect([ownerOf(65534, 65534, -1), ownerOf(0, 65534, 65534)]).toEqual([OWN, OWN]);
  expect(() => ownerOf(65534, 65534, 65534)).toThrow('65534');
});

it.each([
  ['         0          0 4294967295\n', '65534\n', -1],
  ['     65534       1001          1\n', '777\n', 777],
  [undefined, undefined, 65534],
])('finds the id of unmapped users: %#', (map, overflow, id) => {
  expect(findAmbiguousUserId((path) => (path.endsWith('uid_map') ? map : overflow))).toBe(id);
});

(process.platform === 'linux' ? describe : describe.skip)('the kernel', () => {
  afterEach(() => jest.restoreAllMocks());

  // This test comes first, because one found socket proves the module for good.
  it('is not believed if it finds no socket at all', () => {
    const native = nativeSockets() as NativeSockets;
    const { inetPton } = native;
    jest.spyOn(native, 'inetPton').mockImplementation((family, _, target) => inetPton(family, '127.9.9.9', target));
    expect(() => socketOwner(at(1), at(0))).toThrow('udp_diag');
  });

  it('finds nobody at a free port', () => {
    expect(socketOwner(at(1), at(0))).toBeUndefined();
  });

  const hasIPv6 = networkInterfaces()['lo']?.some(({ address }) => address === '::1');
  it.each([
    ['127.0.0.1', '127.0.0.1', OWN],
    ['127.0.0.1', '127.0.0.2', undefined],
    ['0.0.0.0', '127.0.0.2', OWN],
    ...(hasIPv6
      ? [
          ['::', '127.0.0.1', OWN],
          ['::ffff:127.0.0.1', '127.0.0.1', OWN],
          ['::1', '::1', OWN],
        ]
      : []),
  ] as [string, string, unknown][])('looks for a socket on %s at %s', async (binding, address, owner) => {
    await using socket = await bound(binding);
    expect(socketOwner(at(1, address), at(socket.address().port, address))).toEqual(owner);
  });

  it('finds a connected socket only for its peer', async () => {
    await using peer = await bound('127.0.0.1');
    await using socket = await bound('0.0.0.0');
    socket.connect(peer.address().port, '127.0.0.1');
    await once(socket, 'connect');
    const owners = [peer.address().port, 1].map((port) => socketOwner(at(port), at(socket.address().port)));
    expect(owners).toEqual([OWN, undefined]);
  });

  it('fails in a sandbox without netlink', () => {
    jest.spyOn(nativeSockets() as NativeSockets, 'socket').mockReturnValue(-1);
    expect(() => socketOwner(at(1), at(0))).toThrow(expect.objectContaining({ syscall: 'socket' }));
  });
});
