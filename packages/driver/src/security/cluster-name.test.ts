// SPDX-License-Identifier: Apache-2.0
/** An unknown peer without a key forwards the datagrams of a client to a member that the client has not called. */
import { SecureFixture } from '../testing/security-harness.ts';

const NAMES = ['production', 'staging', ''];
const PAIRS = NAMES.flatMap((client) => NAMES.map((member) => ({ client, member })));
const CASES = PAIRS.flatMap((pair) =>
  ['10.0.0.99', '203.0.113.1'].flatMap((address) =>
    [false, true].map((areLinesEdited) => ({ ...pair, address, areLinesEdited })),
  ),
);

it.each(CASES)('a forwarded client reaches only the cluster that its key names: %j', (row) => {
  const fixture = new SecureFixture(1);
  const shop = { ...fixture.key('shop', 'client'), cluster: row.client };
  const node = { ...fixture.key('node'), cluster: row.member };
  const peersAt = (cluster: string) => [shop, node].map((key) => (row.areLinesEdited ? { ...key, cluster } : key));
  const client = fixture.open('a', [shop, ...peersAt(row.client)]);
  const member = fixture.open('b', [node, ...peersAt(row.member)], { audience: 'clients', isPublishedToClients: true });
  const called = { ...member.address, address: row.address };
  fixture.world.host('outsider', { addresses: [row.address] });
  fixture.tap.onDatagram = (datagram) => {
    const isFromClient = datagram.target.address === row.address;
    fixture.tap.inject({ ...datagram, ...(isFromClient ? { target: member.address } : { source: called }) });
    return 'drop';
  };
  client.send('pay 30', called);
  fixture.elapse(50);
  expect(member.received).toEqual(row.client !== '' && row.client === row.member ? ['pay 30'] : []);
});
