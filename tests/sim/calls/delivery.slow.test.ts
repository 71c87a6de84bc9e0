// SPDX-License-Identifier: Apache-2.0
/** Closing and flushing deliver, also over a network that loses datagrams. One stalled requester delays no other. */
import { finished } from 'node:stream/promises';
import { RecordingPos } from '@aeron/archive/low-level';
import { AERON_DIRECTORY, ArchiveFixture } from '@aeron/archive/testing/archive-fixture';
import { Aeron, type Publication, writable, writableStream } from '@aeron/client';
import { DRIVER_COUNTERS } from '@aeron/client/low-level';
import { Receipts } from '@aeron/codecs/internal';
import { SimulatedWorld, wokenPlatform } from '@aeron/core/internal-testing';
import { MediaDriver } from '@aeron/driver';
import { deliverAtClose } from '../../../packages/driver/src/launch/deliver-at-close.ts';
import { IPC, openFixture } from './call-fixture.ts';

const COUNT = 40;
const MESSAGE = Buffer.alloc(1000);
const DESTINATION = 'aeron:udp?endpoint=far:9000';
const CHANNEL = `${DESTINATION}|term-length=256k`;

jest.setTimeout(60_000);

/** A publisher, and on another host a subscriber that reads nothing. */
async function openStream(channel = CHANNEL) {
  const stage = new ArchiveFixture(new SimulatedWorld(1));
  const { world } = stage;
  await stage.startDriver();
  const far = { aeronDirectoryName: AERON_DIRECTORY, platform: world.platform('far') };
  const farDriver = await MediaDriver.launch({
    ...far,
    platform: wokenPlatform(world.platform('far')),
    threadingMode: 'INVOKER',
    environment: {},
  });
  stage.invoke(farDriver.invoker);
  const errors: Error[] = [];
  const aeron = Aeron.connectNow({
    aeronDirectoryName: AERON_DIRECTORY,
    platform: stage.platform(),
    errorHandler: (error) => errors.push(error),
  });
  const receiver = Aeron.connectNow({ ...far, errorHandler: () => undefined });
  const subscription = await stage.settle(receiver.addSubscription(CHANNEL, 1));
  const publication = await stage.settle(aeron.addPublication(channel, 1));
  if (channel.includes('manual')) {
    await stage.settle(publication.addDestination(DESTINATION));
  }
  await stage.settle(Promise.all([publication.waitForSubscriber(), subscription.waitForImage()]));
  const { countersReader: counters } = receiver;
  const counterId = counters.findByTypeIdAndRegistrationId(
    DRIVER_COUNTERS.RECEIVER_POSITION.typeId,
    subscription.imageAtIndex(0).correlationId,
  );
  const offerAll = (): number => Math.max(...Array.from({ length: COUNT }, () => publication.offer(MESSAGE)));
  const received = (): number => counters.getCounterValue(counterId);
  return {
    stage,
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

const WAYS: Record<string, (aeron: Aeron, publication: Publication) => Promise<unknown>> = {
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

describe.each(Object.entries(WAYS))('%s', (_, deliver) => {
  it('ends when the receiver has everything, although a third of the datagrams is lost', async () => {
    const { stage, network, aeron, publication, errors, offerAll, received } = await openStream();
    network.setDefaultLink({ lossRate: 0.3, delayNs: 5e6 });
    const position = offerAll();
    expect(await stage.settle(deliver(aeron, publication).then(received))).toBe(position);
    expect(errors).toEqual([]);
  });

  it('reports what a receiver does not get, although its status messages still arrive', async () => {
    const { stage, network, aeron, publication, errors, offerAll } = await openStream();
    network.partitionOneWay(stage.host.addresses[0] as string, stage.world.host('far').addresses[0] as string);
    offerAll();
    const delivering = deliver(aeron, publication).catch((error) => errors.push(error));
    await stage.advance(11_000, 100);
    await stage.settle(delivering, 10);
    expect(errors).toMatchObject([{ code: 'NOT_DELIVERED', message: expect.stringContaining('streamId=1') }]);
  });
});

describe('closing a client', () => {
  it('first publishes the pending calls of offerAsync', async () => {
    const { stage, aeron, publication, subscription, errors } = await openStream();
    let count = 0;
    subscription.startPolling(() => void count++);
    const offers = Promise.all(Array.from({ length: 400 }, () => publication.offerAsync(MESSAGE)));
    await stage.settle(Promise.all([aeron.close(), offers]));
    await stage.until(() => count === 400, 100);
    expect(errors).toEqual([]);
  });

  it.each(['subscription', 'driver'])('does not wait for a receiver whose %s was closed', async (what) => {
    const { stage, aeron, farDriver, subscription, errors, offerAll, received } = await openStream();
    const position = offerAll();
    await stage.until(() => received() === position);
    await (what === 'driver' ? farDriver.close() : subscription.close());
    await stage.settle(aeron.close(), 100);
    expect(errors).toEqual([]);
  });
});

it('a publication that has ended does not wait for a receiver that leaves with a gap', async () => {
  const { stage, network, aeron, publication, subscription, errors, offerAll } = await openStream();
  network.setDefaultLink({ lossRate: 1 });
  offerAll();
  await stage.advance(20);
  network.partitionOneWay(stage.world.host('far').addresses[0] as string, stage.host.addresses[0] as string);
  network.setDefaultLink({ lossRate: 0 });
  publication.close();
  await stage.advance(200); // the end of the stream arrives, but no NAK gets through
  subscription.close();
  await stage.advance(20);
  network.heal();
  await stage.settle(aeron.close(), 5000);
  expect(errors).toEqual([]);
});

it('a closed publication stays until it has its receipts, however short its linger time is', async () => {
  const { stage, network, aeron, publication, errors, offerAll, received } = await openStream(`${CHANNEL}|linger=0`);
  network.setDefaultLink({ lossRate: 1 });
  const position = offerAll();
  publication.close();
  await stage.advance(2500, 10);
  network.setDefaultLink({ lossRate: 0 });
  expect([await stage.settle(aeron.close().then(received)), errors]).toEqual([position, []]);
});

it('a driver that closes does not wait for a stream that ends meanwhile', async () => {
  const { stage, publication, subscription, offerAll, received } = await openStream();
  const position = offerAll();
  await stage.until(() => received() === position);
  subscription.close();
  await stage.until(() => !publication.isConnected, 10);
  publication.close();
  // The sender releases the stream after the close has found it, and before it asks for receipts.
  const request = jest.spyOn(Receipts.prototype, 'request').mockImplementationOnce(() => undefined);
  const errors = await stage.settle(deliverAtClose(stage.platform(), stage.driver.config, () => false));
  expect([errors, request.mock.calls.length]).toEqual([[], 1]);
  request.mockRestore();
});

it('a flush does not wait for a destination that was removed', async () => {
  const { stage, publication, offerAll } = await openStream('aeron:udp?control-mode=manual|term-length=256k');
  await stage.settle(publication.removeDestination(DESTINATION));
  expect(offerAll()).toBeGreaterThan(0);
  await stage.settle(publication.flush({ timeoutMs: 100 }));
});

it('a responder that drains responds to the requests that it is handling', async () => {
  const { stage, aeron, receiver, errors } = await openStream();
  const near = stage.host.name;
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
  const responder = await stage.settle(aeron.addResponder(channels, handler));
  const response = (await stage.settle(receiver.addRequester(channels))).request('question');
  await stage.until(() => reply !== undefined);
  const drained = responder.drain();
  await stage.advance(20);
  reply?.('answer');
  await stage.settle(drained);
  expect([(await stage.settle(response, 5)).text(), responder.isClosed, errors]).toEqual(['answer', true, []]);
});

it('a requester that stops reading delays no other', async () => {
  const { stage, aeron } = await openFixture();
  const channels = {
    requestChannel: 'aeron:ipc?term-length=1m',
    requestStreamId: 50,
    responseChannel: IPC,
    responseStreamId: 51,
  };
  let handledCount = 0;
  await stage.settle(
    aeron.addResponder(channels, () => {
      handledCount++;
      return MESSAGE;
    }),
  );
  await stage.settle(aeron.addSubscription(`${IPC}|session-id=5`, 51));
  const stalled = await stage.settle(aeron.addExclusivePublication(`${channels.requestChannel}|session-id=5`, 50));
  await stage.settle(Promise.all(Array.from({ length: 3000 }, () => stalled.offerAsync('request'))));
  // the other requests stay in their log
  await stage.throughout(50, () => expect(handledCount).toBeLessThan(500));
  const requester = await stage.settle(aeron.addRequester(channels));
  expect((await stage.settle(requester.request('request'), 50)).length).toBe(MESSAGE.length);
});

it('closing an archive client waits until its publications are recorded', async () => {
  const { stage, archive, errors } = await openFixture();
  const { publication, recording } = await stage.settle(archive.addRecordedPublication(IPC, 60));
  const position = await stage.settle(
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
  const { stage, cluster, members, errors } = await openFixture();
  stage.world.network.setLoopback({ lossRate: 0.3, delayNs: 5e6 });
  const offers = Array.from({ length: COUNT }, () => cluster.offerAsync('x'.repeat(1000)));
  await stage.settle(Promise.all([cluster[name](), ...offers]));
  stage.world.network.setLoopback({ lossRate: 1 });
  await stage.until(() => (members[0]?.texts.length ?? 0) >= COUNT); // only what the leader has can still be read
  expect([members[0]?.texts.length, errors]).toEqual([COUNT, []]);
});
