// SPDX-License-Identifier: Apache-2.0
/** Closing and flushing deliver, also over a network that loses datagrams. One stalled requester delays no other. */
import { finished } from 'node:stream/promises';
import { RecordingPos } from '@aeron/archive/low-level';
import { AERON_DIRECTORY, ArchiveFixture } from '@aeron/archive/testing/archive-fixture';
import { Aeron, type Publication, writable, writableStream } from '@aeron/client';
import { DRIVER_COUNTERS } from '@aeron/client/low-level';
import { Receipts } from '@aeron/codecs/internal';
import { SimulatedWorld, wakeDrivenPlatform } from '@aeron/core/internal-testing';
import { MediaDriver } from '@aeron/driver';
import { deliverAtClose } from '../../../packages/driver/src/launch/deliver-at-close.ts';
import { IPC, openFixture } from './call-fixture.ts';

const COUNT = 40;
const MESSAGE = Buffer.alloc(1000);
const DESTINATION = 'aeron:udp?endpoint=far:9000';
const CHANNEL = `${DESTINATION}|term-length=256k`;

jest.setTimeout(60_000);

async function startFarHost(fixture: ArchiveFixture) {
  const far = { aeronDirectoryName: AERON_DIRECTORY, platform: fixture.world.platform('far') };
  const farDriver = await MediaDriver.launch({
    ...far,
    platform: wakeDrivenPlatform(fixture.world.platform('far')),
    threadingMode: 'INVOKER',
    environment: {},
  });
  fixture.invoke(farDriver.invoker);
  return { farDriver, receiver: Aeron.connectNow({ ...far, errorHandler: () => undefined }) };
}

/** A publisher, and on another host a subscriber that reads nothing. */
async function openStream(channel = CHANNEL) {
  const fixture = new ArchiveFixture(new SimulatedWorld(1));
  const { world } = fixture;
  await fixture.startDriver();
  const { farDriver, receiver } = await startFarHost(fixture);
  const errors: Error[] = [];
  const aeron = Aeron.connectNow({
    aeronDirectoryName: AERON_DIRECTORY,
    platform: fixture.platform(),
    errorHandler: (error) => errors.push(error),
  });
  const subscription = await fixture.settle(receiver.addSubscription(CHANNEL, 1));
  const publication = await fixture.settle(aeron.addPublication(channel, 1));
  if (channel.includes('manual')) {
    await fixture.settle(publication.addDestination(DESTINATION));
  }
  await fixture.settle(Promise.all([publication.waitForSubscriber(), subscription.waitForImage()]));
  const { countersReader: counters } = receiver;
  const counterId = counters.findByTypeIdAndRegistrationId(
    DRIVER_COUNTERS.RECEIVER_POSITION.typeId,
    subscription.imageAtIndex(0).correlationId,
  );
  const offerAll = (): number => Math.max(...Array.from({ length: COUNT }, () => publication.offer(MESSAGE)));
  const received = (): number => counters.getCounterValue(counterId);
  return {
    archiveFixture: fixture,
    network: world.network,
    aeron,
    receiver,
    farDriver,
    publication,
    subscription,
    errors,
    offerAll,
    received,
  };
}

const MODES: Record<string, (aeron: Aeron, publication: Publication) => Promise<unknown>> = {
  'Publication.flush': (_, publication) => publication.flush(),
  'await using a publication': (_, publication) => publication[Symbol.asyncDispose](),
  'Aeron.flush': (aeron) => aeron.flush(),
  'Aeron.close': (aeron) => aeron.close(),
  'Aeron.close after Publication.close': (aeron, publication) => {
    publication.close();
    return aeron.close();
  },
  'the end of a writable': (_, publication) => finished(writable(publication).end()),
  'the end of a writableStream': (_, publication) => writableStream(publication).close(),
};

describe.each(Object.entries(MODES))('%s', (mode, deliver) => {
  it('ends when the receiver has everything, although a third of the datagrams is lost', async () => {
    const { archiveFixture: fixture, network, aeron, publication, errors, offerAll, received } = await openStream();
    network.setDefaultLink({ lossRate: 0.3, delayNs: 5e6 });
    const position = offerAll();
    const markersLength = mode.includes('writable') ? 64 : 0;
    expect(await fixture.settle(deliver(aeron, publication).then(received))).toBe(position + markersLength);
    expect(errors).toEqual([]);
  });

  it.each([false, true])('reports a receiver that timed out long ago: rejoined=%s', async (hasRejoined) => {
    const { archiveFixture: fixture, network, aeron, publication, errors, offerAll } = await openStream();
    network.setDefaultLink({ lossRate: 1 });
    offerAll();
    await fixture.advance(25_000, 100);
    expect(publication.isConnected).toBe(false);
    if (hasRejoined) {
      network.setDefaultLink({ lossRate: 0 });
      await fixture.settle(publication.waitForSubscriber(), 30_000);
    }
    await fixture.settle(deliver(aeron, publication).catch((error) => errors.push(error)));
    expect(errors).toMatchObject([{ code: 'NOT_DELIVERED' }]);
  });

  it('reports nothing if the receiver returns in time to get everything', async () => {
    const { archiveFixture: fixture, network, aeron, publication, errors, offerAll, received } = await openStream();
    network.setDefaultLink({ lossRate: 1 });
    const position = offerAll();
    await fixture.advance(7000, 100);
    expect(publication.isConnected).toBe(false);
    network.setDefaultLink({ lossRate: 0 });
    await fixture.until(() => received() === position && publication.isConnected);
    await fixture.settle(deliver(aeron, publication));
    expect(errors).toEqual([]);
  });

  it('reports nothing if the receiver had read everything before it failed', async () => {
    const { archiveFixture: fixture, network, aeron, publication, subscription, errors } = await openStream();
    subscription.startPolling(() => undefined);
    publication.offer(MESSAGE);
    await fixture.advance(2500, 100);
    network.setDefaultLink({ lossRate: 1 });
    await fixture.advance(7000, 100);
    expect(publication.isConnected).toBe(false);
    await fixture.settle(deliver(aeron, publication));
    expect(errors).toEqual([]);
  });

  it('reports what a receiver does not get, although its status messages still arrive', async () => {
    const { archiveFixture: fixture, network, aeron, publication, errors, offerAll } = await openStream();
    network.partitionOneWay(fixture.host.addresses[0] as string, fixture.world.host('far').addresses[0] as string);
    offerAll();
    const delivering = deliver(aeron, publication).catch((error) => errors.push(error));
    await fixture.advance(11_000, 100);
    await fixture.settle(delivering, 10);
    expect(errors).toMatchObject([{ code: 'NOT_DELIVERED', message: expect.stringContaining('streamId=1') }]);
  });
});

it('a loop throws when its stream continues after an outage that lost messages', async () => {
  const { archiveFixture: fixture, network, publication, subscription, offerAll } = await openStream();
  const outcome = subscription
    .messages()
    .next()
    .catch((error) => error);
  network.setDefaultLink({ lossRate: 1 });
  offerAll();
  await fixture.advance(25_000, 100);
  network.setDefaultLink({ lossRate: 0 });
  await fixture.settle(publication.offerAsync(MESSAGE), 30_000);
  expect(await fixture.settle(outcome)).toMatchObject({ code: 'STREAM_GAP' });
});

describe('closing a client', () => {
  it('first publishes the pending calls of offerAsync', async () => {
    const { archiveFixture: fixture, aeron, publication, subscription, errors } = await openStream();
    let count = 0;
    subscription.startPolling(() => void count++);
    const offers = Promise.all(Array.from({ length: 400 }, () => publication.offerAsync(MESSAGE)));
    await fixture.settle(Promise.all([aeron.close(), offers]));
    await fixture.until(() => count === 400, 100);
    expect(errors).toEqual([]);
  });

  it.each(['subscription', 'driver'])('does not wait for a receiver whose %s was closed', async (what) => {
    const { archiveFixture: fixture, aeron, farDriver, subscription, errors, offerAll, received } = await openStream();
    const position = offerAll();
    await fixture.until(() => received() === position);
    await (what === 'driver' ? farDriver.close() : subscription.close());
    await fixture.settle(aeron.close(), 100);
    expect(errors).toEqual([]);
  });
});

it('a publication that has ended does not wait for a receiver that leaves with a gap', async () => {
  const { archiveFixture: fixture, network, aeron, publication, subscription, errors, offerAll } = await openStream();
  network.setDefaultLink({ lossRate: 1 });
  offerAll();
  await fixture.advance(20);
  network.partitionOneWay(fixture.world.host('far').addresses[0] as string, fixture.host.addresses[0] as string);
  network.setDefaultLink({ lossRate: 0 });
  publication.close();
  await fixture.advance(200); // the end of the stream arrives, but no NAK gets through
  subscription.close();
  await fixture.advance(20);
  network.heal();
  await fixture.settle(aeron.close(), 5000);
  expect(errors).toEqual([]);
});

it('a closed publication stays until it has its receipts, however short its linger time is', async () => {
  const {
    archiveFixture: fixture,
    network,
    aeron,
    publication,
    errors,
    offerAll,
    received,
  } = await openStream(`${CHANNEL}|linger=0`);
  network.setDefaultLink({ lossRate: 1 });
  const position = offerAll();
  publication.close();
  await fixture.advance(2500, 10);
  network.setDefaultLink({ lossRate: 0 });
  expect([await fixture.settle(aeron.close().then(received)), errors]).toEqual([position, []]);
});

it('a driver that closes does not wait for a stream that ends meanwhile', async () => {
  const { archiveFixture: fixture, publication, subscription, offerAll, received } = await openStream();
  const position = offerAll();
  await fixture.until(() => received() === position);
  subscription.close();
  await fixture.until(() => !publication.isConnected, 10);
  publication.close();
  // The sender releases the stream after the close has found it, and before it asks for receipts.
  const request = jest.spyOn(Receipts.prototype, 'request').mockImplementationOnce(() => undefined);
  const errors = await fixture.settle(deliverAtClose(fixture.platform(), fixture.driver.config, () => false));
  expect([errors, request.mock.calls.length]).toEqual([[], 1]);
  request.mockRestore();
});

it.each([IPC, CHANNEL])('a stream that its closing driver has ended accepts no offer: %s', async (channel) => {
  const { archiveFixture: fixture, aeron, publication: overUdp, subscription: far } = await openStream();
  const subscription = channel === IPC ? await fixture.settle(aeron.addSubscription(IPC, 1)) : far;
  const publication = channel === IPC ? await fixture.settle(aeron.addPublication(IPC, 1)) : overUdp;
  await fixture.settle(subscription.waitForImage());
  // A quarter of the window makes the driver raise the limit once it is read.
  const count = Math.ceil(publication.positionLimit / 4 / MESSAGE.length);
  for (let i = 0; i < count; i++) {
    await fixture.settle(publication.offerAsync(MESSAGE));
  }
  await fixture.settle(publication.flush());
  const read = () => subscription.poll(() => undefined, count);
  while (channel === IPC && read() > 0);
  expect(await fixture.settle(deliverAtClose(fixture.platform(), fixture.driver.config, () => false))).toEqual([]);
  for (let i = 0; i < 20; i++) {
    expect(publication.offer(MESSAGE)).toBeLessThan(0);
    read();
    await fixture.advance(100, 10);
  }
});

it('a flush soon reports a receiver that another one has replaced', async () => {
  const { archiveFixture: fixture, network, farDriver, publication, offerAll } = await openStream();
  network.setDefaultLink({ lossRate: 1 });
  offerAll();
  const outcome = publication.flush().catch((error) => error);
  await fixture.settle(farDriver.close());
  const { receiver } = await startFarHost(fixture);
  await fixture.settle(receiver.addSubscription(CHANNEL, 1));
  network.setDefaultLink({ lossRate: 0 });
  await fixture.advance(2500, 10);
  expect(await Promise.race([outcome, 'still waiting'])).toMatchObject({ code: 'NOT_DELIVERED' });
});

it('a flush does not wait for a destination that was removed', async () => {
  const {
    archiveFixture: fixture,
    publication,
    offerAll,
  } = await openStream('aeron:udp?control-mode=manual|term-length=256k');
  await fixture.settle(publication.removeDestination(DESTINATION));
  expect(offerAll()).toBeGreaterThan(0);
  await fixture.settle(publication.flush({ timeoutMs: 100 }));
});

it('a responder that drains responds to the requests that it is handling', async () => {
  const { archiveFixture: fixture, aeron, receiver, errors } = await openStream();
  const near = fixture.host.name;
  const channels = {
    requestChannel: `aeron:udp?endpoint=${near}:9001|term-length=64k`,
    requestStreamId: 2,
    responseChannel: `aeron:udp?control=${near}:9002|term-length=64k`,
    responseStreamId: 3,
  };
  let reply: ((text: string) => void) | undefined;
  const handler = () =>
    new Promise<string>((resolve) => {
      reply = resolve;
    });
  const responder = await fixture.settle(aeron.addResponder(channels, handler));
  const response = (await fixture.settle(receiver.addRequester(channels))).request('question');
  await fixture.until(() => reply !== undefined);
  const drained = responder.drain();
  await fixture.advance(20);
  reply?.('response');
  await fixture.settle(drained);
  expect([(await fixture.settle(response, 5)).text(), responder.isClosed, errors]).toEqual(['response', true, []]);
});

it('a requester that stops reading delays no other', async () => {
  const { archiveFixture: fixture, aeron } = await openFixture();
  const channels = {
    requestChannel: 'aeron:ipc?term-length=1m',
    requestStreamId: 50,
    responseChannel: IPC,
    responseStreamId: 51,
  };
  let handledCount = 0;
  await fixture.settle(
    aeron.addResponder(channels, () => {
      handledCount++;
      return MESSAGE;
    }),
  );
  await fixture.settle(aeron.addSubscription(`${IPC}|session-id=5`, 51));
  const stalled = await fixture.settle(aeron.addExclusivePublication(`${channels.requestChannel}|session-id=5`, 50));
  await fixture.settle(Promise.all(Array.from({ length: 3000 }, () => stalled.offerAsync('request'))));
  // the other requests stay in their log
  await fixture.throughout(50, () => expect(handledCount).toBeLessThan(500));
  const requester = await fixture.settle(aeron.addRequester(channels));
  expect((await fixture.settle(requester.request('request'), 50)).length).toBe(MESSAGE.length);
});

it('closing an archive client waits until its publications are recorded', async () => {
  const { archiveFixture: fixture, archive, errors } = await openFixture();
  const { publication, recording } = await fixture.settle(archive.addRecordedPublication(IPC, 60));
  const position = await fixture.settle(
    publication.offerAsync(MESSAGE).then(async () => {
      const last = publication.offer(MESSAGE);
      await archive.close();
      const { countersReader } = archive.aeron;
      return (
        countersReader.getCounterValue(
          RecordingPos.findCounterIdByRecording(countersReader, recording.recordingId, archive.archiveId),
        ) - last
      );
    }),
  );
  expect([position, errors]).toEqual([0, []]);
});

it.each(['flush', 'close'] as const)('ClusterClient.%s waits until the leader has the messages', async (name) => {
  const { archiveFixture: fixture, cluster, members, errors } = await openFixture();
  fixture.world.network.setLoopback({ lossRate: 0.3, delayNs: 5e6 });
  const offers = Array.from({ length: COUNT }, () => cluster.offerAsync('x'.repeat(1000)));
  await fixture.settle(Promise.all([cluster[name](), ...offers]));
  fixture.world.network.setLoopback({ lossRate: 1 });
  await fixture.until(() => (members[0]?.texts.length ?? 0) >= COUNT); // only what the leader has can still be read
  expect([members[0]?.texts.length, errors]).toEqual([COUNT, []]);
});
