// SPDX-License-Identifier: Apache-2.0
/** `flush` after the publisher's process was blocked together with its driver, as a cooperative driver is. */

import { ArchiveFixture } from '@aeron/archive/testing/archive-fixture';
import { Aeron } from '@aeron/client';
import { SimulatedWorld, testLogger } from '@aeron/core/internal-testing';
import { MediaDriver } from '@aeron/driver';
import { SEED } from '../../support/seed.ts';

const CHANNEL = 'aeron:udp?endpoint=reader:9000|term-length=64k';

async function startMachine(fixture: ArchiveFixture, host: string) {
  const platform = fixture.world.platform(host);
  const errorHandler = (): void => undefined;
  const options = { platform, errorHandler, environment: {}, logger: testLogger() };
  const driver = await MediaDriver.launch({ ...options, threadingMode: 'INVOKER', counterValuesBufferLength: '1m' });
  const { aeronDirectoryName } = driver;
  const aeron = Aeron.connectNow({ platform, errorHandler, aeronDirectoryName, useConductorAgentInvoker: true });
  const machine = { aeron, platform, isBlocked: false };
  fixture.invoke({
    invoke: () => (machine.isBlocked ? 0 : driver.invoker.invoke() + (aeron.conductorAgentInvoker?.invoke() ?? 0)),
  });
  return machine;
}

it.each(
  [
    [3000, 'before', 'delivered'],
    [7000, 'before', 'delivered'],
    [7000, 'after', 'delivered'],
    [10_500, 'before'],
    [13_000, 'before'],
    [13_000, 'after'],
    [30_000, 'before'],
    [30_000, 'after'],
  ].map(([pauseMs, time, expected]) => ({ pauseMs: pauseMs as number, time, expected })),
)(
  'succeeds only if the reader has all that was offered $time a pause of $pauseMs ms',
  async ({ pauseMs, time, expected }) => {
    const fixture = new ArchiveFixture(new SimulatedWorld(SEED));
    const [writer, reader] = [await startMachine(fixture, 'writer'), await startMachine(fixture, 'reader')];
    const subscription = await fixture.settle(reader.aeron.addSubscription(CHANNEL, 1));
    const read: string[] = [];
    subscription.startPolling((buffer, offset, length) => void read.push(buffer.getUtf8(offset, length)));
    const publication = await fixture.settle(writer.aeron.addPublication(CHANNEL, 1));
    await fixture.settle(publication.offerAsync('first').then(() => publication.flush()));
    const offer = () => expect(publication.offer('second')).toBeGreaterThan(0);
    if (time === 'before') {
      offer();
    }
    writer.isBlocked = true;
    const resume = writer.platform.block();
    await fixture.advance(pauseMs, 50);
    resume();
    writer.isBlocked = false;
    if (time === 'after') {
      offer();
    }
    await fixture.advance(5000, 10);
    const flushed = publication.offerAsync('third').then(() => publication.flush());
    const outcome = await fixture.settle(
      flushed.then(
        () => 'delivered',
        ({ code }) => code,
      ),
    );
    await fixture.advance(100, 5);
    expect(outcome).toBe(expected ?? (read.includes('second') ? 'delivered' : 'NOT_DELIVERED'));
    expect(read).toEqual(outcome === 'delivered' ? ['first', 'second', 'third'] : ['first', 'third']);
  },
);
