// SPDX-License-Identifier: Apache-2.0
/**
 * Drivers on a network are killed (kill -9) and replaced, or suspended for a long time. The others must continue, and
 * the streams must recover.
 */

import { freePort } from './ports.ts';
import { SHORT_TIMEOUTS } from './timeouts.ts';
import { type Peer, UdpFixture } from './udp-fixture.ts';
import { Flow, type PublishingEnd } from './udp-flow.ts';

jest.setTimeout(120_000);

// Otherwise it would wait until the heartbeat of the killed driver has expired.
const REPLACEMENT = { 'aeron.dir.delete.on.start': 'true' };
const TIMEOUTS = {
  ...SHORT_TIMEOUTS.sender,
  ...SHORT_TIMEOUTS.receiver,
};

async function disconnected({ client, handle }: PublishingEnd): Promise<void> {
  await client.call('untilConnected', { handle, isConnected: false });
}

/** A stream between two drivers that are not disturbed. */
async function bystanders(fixture: UdpFixture, from: Peer, to: Peer): Promise<{ goOn(): Promise<void> }> {
  const flow = new Flow(fixture);
  const channel = `aeron:udp?endpoint=${to.address}:${await freePort()}`;
  const subscription = await flow.subscription(to, channel);
  const publication = await flow.publication(from, channel);
  await flow.connected([publication], [subscription]);
  return { goOn: () => flow.transferInSteps(publication, [subscription], 2) };
}

export function testKilledDrivers(threadingMode: 'SHARED' | 'DEDICATED'): void {
  let fixture: UdpFixture;

  beforeEach(async () => {
    fixture = new UdpFixture({ threadingMode, datagramTransport: 'auto', settings: TIMEOUTS });
    await fixture.open();
  });

  afterEach(() => fixture.close());

  it('a receiver that is killed and replaced joins the stream again; other receivers lose nothing', async () => {
    const { near, far, third } = fixture;
    const flow = new Flow(fixture);
    const others = await bystanders(fixture, third, near);
    const group = await fixture.nextGroup();
    const [lost, kept] = [await flow.subscription(far, group), await flow.subscription(third, group)];
    const publication = await flow.publication(near, `${group}|fc=min`);
    await flow.connected([publication], [lost, kept]);
    await flow.transfer([publication], [lost, kept]);
    await far.driver.kill();
    await flow.transfer([publication], [kept]); // waits until flow control has dropped the killed receiver
    await others.goOn();
    await far.client.child.kill();
    const next = await fixture.peer(1, REPLACEMENT, far.directory);
    const found = await flow.subscription(next, group, { isLate: true });
    await flow.images(found, 1);
    await flow.transfer([publication], [found, kept]);
    expect(await near.client.call('status')).toMatchObject({ isClosed: false, errors: [] });
    expect(fixture.system.view(near.directory).system('ERRORS')).toBe(0);
  });

  it('a sender that is killed and replaced creates a new image; the old one ends complete', async () => {
    const { near, far, third } = fixture;
    const flow = new Flow(fixture);
    const others = await bystanders(fixture, third, far);
    const channel = `aeron:udp?endpoint=${far.address}:${await freePort()}`;
    const subscription = await flow.subscription(far, channel);
    const publication = await flow.publication(near, channel);
    await flow.connected([publication], [subscription]);
    await flow.transfer([publication], [subscription]);
    await near.driver.kill();
    await near.client.child.kill();
    await others.goOn();
    await flow.images(subscription, 0);
    const next = await fixture.peer(0, REPLACEMENT, near.directory);
    const successor = await flow.publication(next, channel);
    await flow.connected([successor], [subscription]);
    await flow.transfer([successor], [subscription]);
    await others.goOn();
    expect((await far.client.received(subscription.handle)).counts).toEqual({
      1: publication.count,
      2: successor.count,
    });
    expect(fixture.system.view(far.directory).system('ERRORS')).toBe(0);
  });

  it('a receiver that is suspended until its connection times out connects again, and gets all later messages', async () => {
    const { near, far, third } = fixture;
    const flow = new Flow(fixture);
    const others = await bystanders(fixture, third, near);
    const channel = `aeron:udp?endpoint=${far.address}:${await freePort()}`;
    const subscription = await flow.subscription(far, channel);
    const publication = await flow.publication(near, channel);
    await flow.connected([publication], [subscription]);
    await flow.transfer([publication], [subscription]);
    far.driver.signal('SIGSTOP');
    await disconnected(publication);
    await others.goOn();
    far.driver.signal('SIGCONT');
    await near.client.call('untilConnected', { handle: publication.handle });
    await flow.transfer([publication], [subscription]);
    expect(await far.client.call('status')).toMatchObject({ isClosed: false, errors: [] });
  });
}
