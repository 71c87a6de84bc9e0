// SPDX-License-Identifier: Apache-2.0
/** Our client on the driver of an older Java Aeron, which lacks some features, and the older client on our driver. */

import { freePort } from '../support/ports.ts';
import type { InteropClient } from './support/clients.ts';
import type { InteropDriver } from './support/drivers.ts';
import { InteropFixture } from './support/fixture.ts';
import { JAVA_AERON_VERSIONS } from './support/java-versions.ts';
import { rejectionOf } from './support/rejection.ts';

const SECONDS = 1000;
const STREAM_ID = 1001;
const TOO_STALE = 'requires driver version 1.47.0 or later: driver=';
const MALFORMED_COMMAND = 7;

describe.each(JAVA_AERON_VERSIONS.slice(1))('on the driver of io.aeron:aeron-all:%s', (version) => {
  const setting = new InteropFixture(version);
  let driver: InteropDriver;
  let node: InteropClient;
  let java: InteropClient;

  beforeAll(async () => {
    driver = await setting.driver('java');
    node = await setting.client('node', driver);
    java = await setting.client('java', driver);
  }, 60 * SECONDS);
  afterAll(() => setting.close(), 60 * SECONDS);

  // It does not store the type of a log, and does not write the tails of an image.
  it.each([0, 1, 1000, -5])('reads an image with initial term id %i', async (initialTermId) => {
    const run = { first: 0, count: 300, minLength: 0, maxLength: 4000, seed: 5 };
    const channel = `aeron:udp?endpoint=127.0.0.1:${await freePort()}`;
    const position = `init-term-id=${initialTermId}|term-id=${initialTermId}|term-offset=0`;
    await node.addSubscription('s', channel, STREAM_ID);
    await java.addPublication('p', `${channel}|term-length=64k|${position}`, STREAM_ID);
    await node.awaitImages('s', 1);
    await Promise.all([java.publish('p', run), node.consume('s', run)]);
    await java.closePublication('p');
    await node.closeSubscription('s');
  });

  it('sees a revoked publication as closed', async () => {
    await java.addSubscription('s', 'aeron:ipc', STREAM_ID);
    await node.addExclusivePublication('p', 'aeron:ipc?term-length=64k', STREAM_ID);
    await java.awaitImages('s', 1);
    await node.revoke('p');
    await java.awaitImages('s', 0);
    await java.closeSubscription('s');
  });

  // It would not respond, because it ignores the sender of unknown commands.
  it('is not sent the removal of a destination by id', async () => {
    await node.addExclusivePublication('p', 'aeron:udp?control-mode=manual|term-length=64k', STREAM_ID);
    const id = await node.asyncAddDestination('p', `aeron:udp?endpoint=127.0.0.1:${await freePort()}`);
    await expect(node.removeDestinationById('p', id)).rejects.toThrow(
      `removing a destination by id ${TOO_STALE}${version}`,
    );
    await node.closePublication('p');
  });

  it('assigns no session ids, so the client chooses a random one', async () => {
    const ids = [await node.nextSessionId(STREAM_ID), await node.nextSessionId(STREAM_ID)];
    expect(ids).toEqual([expect.any(Number), expect.any(Number)]);
    expect(ids[0]).not.toBe(ids[1]);
  });

  // It would treat it as the removal of a destination, which had this command id.
  it('is not sent the rejection of an image', async () => {
    for (const channel of [`aeron:udp?endpoint=127.0.0.1:${await freePort()}`, 'aeron:ipc']) {
      await node.addSubscription('s', channel, STREAM_ID);
      await java.addPublication('p', `${channel}${channel.includes('?') ? '|' : '?'}term-length=64k`, STREAM_ID);
      await node.awaitImages('s', 1);
      await expect(node.reject('s', 'not wanted')).rejects.toThrow(`rejecting an image ${TOO_STALE}${version}`);
      await java.closePublication('p');
      await node.closeSubscription('s');
    }
  });
});

describe.each(JAVA_AERON_VERSIONS.slice(1))('a client of io.aeron:aeron-all:%s on our driver', (version) => {
  const setting = new InteropFixture(version);
  afterAll(() => setting.close(), 60 * SECONDS);

  it('can remove destinations, but not by id, because this command id has another meaning now', async () => {
    const client = await setting.client('java', await setting.driver('aeronmd'));
    const channel = `aeron:udp?endpoint=127.0.0.1:${await freePort()}`;
    await client.addExclusivePublication('p', 'aeron:udp?control-mode=manual|term-length=64k', STREAM_ID);
    const id = await client.asyncAddDestination('p', channel);
    expect(await rejectionOf(client.removeDestinationById('p', id))).toMatchObject({ code: MALFORMED_COMMAND });
    await client.removeDestination('p', channel);
  });
});
