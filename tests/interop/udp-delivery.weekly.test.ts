// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by sim/calls/delivery.
/** `flush` and closing with Java Aeron on the other side, or below our client. */
import { Aeron } from '@aeron/client';
import { DRIVER_COUNTERS } from '@aeron/client/low-level';
import { freePort } from '../support/ports.ts';
import { InteropFixture } from './support/fixture.ts';
import { JAVA_AERON_VERSIONS } from './support/java-versions.ts';
import { LOSSES } from './support/losses.ts';

const MESSAGE = Buffer.alloc(1000);
/** Less than a quarter of the receiver's window, so that no status message covers it. */
const COUNT = 10;

jest.setTimeout(90_000);

describe.each(JAVA_AERON_VERSIONS.slice(0, 1))('against io.aeron:aeron-all:%s', (version) => {
  const setting = new InteropFixture(version);
  const errors: Error[] = [];
  const clients: Aeron[] = [];
  let ours: string;
  let theirs: string;

  beforeAll(async () => {
    const drivers = await Promise.all([setting.driver('aeronmd'), setting.driver('java', LOSSES)]);
    [ours, theirs] = [drivers[0].directory, drivers[1].directory];
  });
  afterAll(async () => {
    await Promise.all(clients.map((client) => client.close()));
    await setting.close();
  });

  async function connect(from: string, to: string) {
    const channel = `aeron:udp?endpoint=127.0.0.1:${await freePort()}|term-length=1m`;
    const sender = await Aeron.connect({
      aeronDirectoryName: from,
      closeTimeoutNs: '30s',
      errorHandler: (error) => errors.push(error),
    });
    const receiver = await Aeron.connect({ aeronDirectoryName: to });
    clients.push(sender, receiver);
    const subscription = await receiver.addSubscription(channel, 1);
    const publication = await sender.addPublication(channel, 1);
    const [image] = await Promise.all([subscription.waitForImage(), publication.waitForSubscriber()]);
    const counter = ({ countersReader }: Aeron, typeId: number, registrationId: number) => {
      const id = countersReader.findByTypeIdAndRegistrationId(typeId, registrationId);
      return () => countersReader.getCounterValue(id);
    };
    return {
      sender,
      publication,
      subscription,
      offer: (count: number) => Math.max(...Array.from({ length: count }, () => publication.offer(MESSAGE))),
      sent: counter(sender, DRIVER_COUNTERS.SENDER_POSITION.typeId, publication.registrationId),
      received: counter(receiver, DRIVER_COUNTERS.RECEIVER_POSITION.typeId, image.correlationId),
    };
  }

  it('flush and close end when a Java receiver that loses a tenth of all frames has everything', async () => {
    const { sender, publication, offer, received } = await connect(ours, theirs);
    for (let round = 0; round < 3; round++) {
      const position = offer(COUNT);
      await publication.flush();
      expect(received()).toBe(position);
    }
    const position = offer(COUNT);
    await sender.close();
    expect([received(), errors]).toEqual([position, []]);
  });

  it('flush waits until a Java driver has sent everything', async () => {
    const { publication, subscription, offer, sent } = await connect(theirs, ours);
    const position = offer(400); // more than the receiver's window
    await expect(publication.flush({ timeoutMs: 100 })).rejects.toMatchObject({ code: 'NOT_DELIVERED' });
    subscription.startPolling(() => undefined);
    await publication.flush();
    expect(sent()).toBe(position);
  });
});
