// SPDX-License-Identifier: Apache-2.0
import { socketDefaults } from './socket-defaults.ts';

/** Linux reports twice the length that can be set. */
function lengthsOn(maxLength: number, given: Record<string, string> = {}) {
  const datagrams = { bufferLimits: async () => ({ maxReceive: 2 * maxLength }) };
  return socketDefaults({ datagrams, host: { operatingSystem: 'linux' } } as never, [given]).then((defaults) => [
    defaults['aeron.socket.so_rcvbuf'],
    defaults['aeron.rcv.initial.window.length'],
  ]);
}

it('buffers and windows are as large as the system allows, up to a bound', async () => {
  expect(await lengthsOn(212_992)).toEqual(['212992', '212992']);
  expect(await lengthsOn(2 ** 30)).toEqual(['4194304', '1048576']);
  expect(await lengthsOn(0)).toEqual([undefined, undefined]);
});

it.each([
  { 'aeron.socket.so_rcvbuf': '256k' },
  { AERON_RCV_INITIAL_WINDOW_LENGTH: '64k' },
  { 'aeron.cluster.log.channel': 'aeron:udp?so-rcvbuf=256k' },
])('no window outgrows a buffer that the user has chosen: %j', async (given) => {
  expect(await lengthsOn(2 ** 30, given as never)).toEqual([undefined, undefined]);
});
