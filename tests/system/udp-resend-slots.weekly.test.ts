// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by the unit tests of the sender.
/**
 * A multicast publication with more gaps than slots for retransmissions. A NAK without a free slot is counted and
 * dropped, and the receiver's next NAK is handled later.
 */
import { freePort } from '../support/ports.ts';
import { nakFrame, RawPeer } from '../support/raw-peer.ts';
import { UdpFixture } from '../support/udp-fixture.ts';
import { Flow } from '../support/udp-flow.ts';
import { until } from '../support/until.ts';
import { variants } from '../support/variants.ts';

jest.setTimeout(120_000);

const TRANSPORTS = process.platform === 'linux' ? (['dgram', 'batch', 'offload'] as const) : (['dgram'] as const);
const TERM_ID = 7;
const FRAME_ALIGNMENT = 32;
/** Group address for data. The next address is for control frames. */
const DATA_GROUP = '224.20.30.99';
const CONTROL_GROUP = '224.20.30.100';
/** Time after which a slot can be used again. */
const LINGER = 'aeron.retransmit.unicast.linger';

describe.each(variants(TRANSPORTS, (transport) => transport === TRANSPORTS.at(-1)))('over %s', (datagramTransport) => {
  let fixture: UdpFixture;

  beforeEach(() => {
    fixture = new UdpFixture({ threadingMode: 'DEDICATED', datagramTransport });
  });

  afterEach(() => fixture.close());

  it('each NAK without a free slot is counted', async () => {
    const near = await fixture.peer(0, { [LINGER]: '3s' });
    const far = await fixture.peer(1);
    const view = fixture.system.view(near.directory);
    const [slots, gaps] = [3, 10];
    const port = await freePort();
    const channel = `aeron:udp?endpoint=${DATA_GROUP}:${port}|interface=localhost`;
    const flow = new Flow(fixture);
    const subscription = await flow.subscription(far, channel);
    const publication = await flow.publication(
      near,
      `${channel}|max-resend=${slots}|init-term-id=${TERM_ID}|term-id=${TERM_ID}|term-offset=0`,
      { isExclusive: true },
    );
    const { handle } = publication;
    await flow.connected([publication], [subscription]);
    await flow.transferInSteps(publication, [subscription], 1);
    expect(view.system('NAK_MESSAGES_RECEIVED')).toBe(0);

    const { sessionId } = await near.client.call<{ sessionId: number }>('describe', { handle });
    const key = { sessionId, streamId: flow.streamId };
    const unknownPeer = await RawPeer.open();
    const ask = async (): Promise<void> => {
      for (let gap = 0; gap < gaps; gap++) {
        const nak = nakFrame(key, TERM_ID, gap * FRAME_ALIGNMENT, FRAME_ALIGNMENT);
        await unknownPeer.send(nak, port, CONTROL_GROUP);
      }
    };
    for (const round of [1, 2]) {
      await ask();
      await until(() => view.system('NAK_MESSAGES_RECEIVED') === round * gaps, 'the NAKs');
      expect(view.system('RETRANSMIT_OVERFLOW')).toBe(round * (gaps - slots));
    }
    unknownPeer.close();
    await flow.transferInSteps(publication, [subscription]);
    expect(view.system('ERRORS')).toBe(0);
  });

  it('receivers get all data although they lose more than can be resent at a time', async () => {
    const near = await fixture.peer(0);
    const losing = { 'aeron.ReceiveChannelEndpoint.supplier': 'debug', 'aeron.debug.receive.data.loss.rate': '0.2' };
    const peers = [await fixture.peer(1, losing), await fixture.peer(2, losing)];
    const view = fixture.system.view(near.directory);
    const flow = new Flow(fixture);
    const channel = `aeron:udp?endpoint=${DATA_GROUP}:${await freePort()}|interface=localhost`;
    const subscriptions = await Promise.all(peers.map((peer) => flow.subscription(peer, `${channel}|rcv-wnd=16k`)));
    const publication = await flow.publication(near, `${channel}|fc=min,g:/2|max-resend=1`);
    await flow.connected([publication], subscriptions);
    do {
      await flow.transfer([publication], subscriptions);
    } while (view.system('RETRANSMIT_OVERFLOW') === 0);
    await flow.transfer([publication], subscriptions);
    expect(view.system('RETRANSMITS_SENT')).toBeGreaterThan(0);
    expect(view.system('ERRORS')).toBe(0);
  });
});
