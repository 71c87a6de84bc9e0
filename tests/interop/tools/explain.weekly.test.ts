// SPDX-License-Identifier: Apache-2.0
/** `aeron-stat --explain` with one driver for each end of a stream. */
import { Aeron } from '@aeron/client';
import { freePort } from '../../support/ports.ts';
import { InteropFixture } from '../support/fixture.ts';
import { ownTool } from '../support/java-tools.ts';
import { JAVA_AERON_VERSION } from '../support/java-versions.ts';

jest.setTimeout(180_000);

const setting = new InteropFixture(JAVA_AERON_VERSION);
afterAll(() => setting.close());

it.each(['java', 'aeronmd'] as const)('names a slow subscriber from its own side, on drivers of %s', async (kind) => {
  // A window other than the default shows that the tool reads it from the driver.
  const here = await setting.driver(kind, { 'aeron.rcv.initial.window.length': '32k' });
  const there = await setting.driver(kind);
  await using risk = await Aeron.connect({ aeronDirectoryName: here.directory, clientName: 'risk' });
  await using feed = await Aeron.connect({ aeronDirectoryName: there.directory });
  const channel = `aeron:udp?endpoint=localhost:${await freePort()}|term-length=64k`;
  const subscription = await risk.addSubscription(channel, 1001);
  const publication = await feed.addExclusivePublication(channel, 1001);
  await publication.waitForSubscriber();
  const message = new Uint8Array(64);
  const timer = setInterval(() => {
    while (publication.offer(message) > 0);
    subscription.poll(() => undefined, 10);
  }, 20);
  try {
    const explainOn = ({ directory }: typeof here) => ownTool(directory, ['aeron-stat', '--explain']);
    expect(await explainOn(here)).toMatch(/Not shown.*publishers of 1 stream.*\(risk\) reads .* receiver window/s);
    expect(await explainOn(there)).toMatch(
      /Not shown.*receivers of 1 stream.*usual cause is a subscriber on that driver/s,
    );
  } finally {
    clearInterval(timer);
    publication.revoke();
  }
});
