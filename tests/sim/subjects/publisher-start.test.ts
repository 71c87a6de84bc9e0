// SPDX-License-Identifier: Apache-2.0
/** What a new subject publisher waits for: its predecessor, its ports, and the running subscribers. */

import { Aeron } from '@aeron/client';
import { testLogger } from '@aeron/core/internal-testing';
import { MediaDriver } from '@aeron/driver';
import { CHANNELS, STREAM_ID, SubjectWorld } from './subject-world.ts';

const MS = 1e6;

/** A client with its own driver, on the machine of the publishers. */
async function embedded(world: SubjectWorld, name: string): Promise<Aeron> {
  const options = { aeronDirectoryName: `/dev/shm/${name}`, platform: world.world.platform('server') };
  const driver = await MediaDriver.launch({
    ...options,
    threadingMode: 'INVOKER',
    counterValuesBufferLength: '1m',
    environment: {},
    logger: testLogger(),
  });
  const aeron = Aeron.connectNow({ ...options, useConductorAgentInvoker: true });
  world.invoke(driver.invoker);
  world.invoke({ invoke: () => aeron.conductorAgentInvoker?.invoke() ?? 0 });
  return aeron;
}

it.each([
  ['ipc', 0, undefined],
  ['udp', 0, undefined],
  ['udp', 200, undefined],
  ['udp', 20, 'member'],
] as const)('a short job reaches a running subscriber (%s, delay %d ms, key %s)', async (media, delayMs, role) => {
  const world = await SubjectWorld.start(1, role);
  world.world.network.setDefaultLink({ delayNs: delayMs * MS });
  const { aeron } = world.spawn(media === 'ipc' ? 'server' : 'edge');
  const subscriber = await world.settle(aeron.addSubjectSubscriber(CHANNELS[media], STREAM_ID));
  const texts: string[] = [];
  void subscriber.subscribe('job').then(async (subscription) => {
    while (!subscription.isClosed) {
      await subscription.next().then(
        ({ value }) => value && texts.push(value.text()),
        () => undefined,
      );
    }
  });
  const pausesMs = [4000, 0, 130, 1500, 12_000];
  for (const pauseMs of pausesMs) {
    await world.advance(pauseMs, 10);
    const job = world.spawn('server').aeron;
    (await world.settle(job.addSubjectPublisher(CHANNELS[media], STREAM_ID))).publish('job', `${pauseMs}`);
    await world.settle(job.close());
  }
  expect(texts).toEqual(pausesMs.map(String));
});

it('starts although a subscriber hangs while it connects', async () => {
  const world = await SubjectWorld.start();
  const { aeron, freeze } = world.spawn('server');
  await world.settle(aeron.addSubjectSubscriber(CHANNELS.ipc, STREAM_ID));
  freeze();
  const startNs = world.world.nowNs;
  await world.settle(world.spawn('server').aeron.addSubjectPublisher(CHANNELS.ipc, STREAM_ID));
  expect((world.world.nowNs - startNs) / MS).toBeLessThan(3500);
});

it('waits for the publisher of another driver', async () => {
  const world = await SubjectWorld.start();
  const first = await world.settle(world.spawn('server').aeron.addSubjectPublisher(CHANNELS.udp, STREAM_ID));
  const adding = (await embedded(world, 'second')).addSubjectPublisher(CHANNELS.udp, STREAM_ID);
  await world.advance(3000, 10);
  await world.settle(first.close());
  expect((await world.settle(adding)).isClosed).toBe(false);
});

it.each([
  [8999, 'portInUse=control endpoint=server:8999 control=server:9000'],
  [9001, 'portInUse=endpoint endpoint=server:9001 control=server:9002'],
])('names the port that stays in use, beside a publisher on 9000 (%d)', async (port, fields) => {
  const world = await SubjectWorld.start();
  const { aeron } = world.spawn('server');
  await world.settle(aeron.addSubjectPublisher(CHANNELS.udp, STREAM_ID));
  const adding = aeron.addSubjectPublisher(`aeron:udp?endpoint=server:${port}`, STREAM_ID, { timeoutMs: 600 });
  await expect(world.settle(adding)).rejects.toMatchObject({
    code: 'TIMEOUT',
    message: expect.stringContaining(fields),
    cause: { code: 'REGISTRATION' },
  });
});

it('rejects a stream of patterns that returns after an outage, and reports no gap', async () => {
  const world = await SubjectWorld.start();
  await world.settle(world.spawn('server').aeron.addSubjectPublisher(CHANNELS.udp, STREAM_ID));
  const patterns = await world.settle(world.spawn('edge').aeron.addExclusivePublication(CHANNELS.udp, ~STREAM_ID));
  await world.until(() => patterns.isConnected);
  world.partition();
  expect(patterns.offer('lost')).toBeGreaterThan(0);
  await world.advance(15_000, 50);
  world.world.network.heal();
  await world.until(() => patterns.rejection !== undefined, 5000, 20);
  expect(world.reportedCodes).not.toContain('STREAM_GAP');
});
