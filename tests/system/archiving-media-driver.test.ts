// SPDX-License-Identifier: Apache-2.0
/**
 * A media driver and an archive that were launched together: controlled by the application, and when one of them stops.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Archive, ArchiveClient, ArchivingMediaDriver } from '@aeron/archive';
import { DATA_HEADER_SESSION_ID_OFFSET } from '@aeron/codecs/internal';
import { testLogger } from '@aeron/core/internal-testing';
import { type SystemFixture, withFixture } from '../support/system-fixture.ts';

jest.setTimeout(10 * 60_000);

function optionsOn(fixture: SystemFixture) {
  return {
    errorHandler: () => undefined,
    driver: { aeronDirectoryName: fixture.newDirectory(), dirDeleteOnShutdown: true },
    archive: { archiveDirectoryName: fixture.createDirectory(), controlChannelEnabled: false, logger: testLogger() },
  };
}

describe('an archiving media driver', () => {
  it.each([
    [{}, {}, {}, true],
    [{}, { properties: {} }, {}, true],
    [{}, { securitySameUser: false }, {}, false],
    [{}, {}, { trustNetwork: true }, false],
    [{ properties: { 'aeron.security.trust.network': 'true' } }, {}, {}, false],
    [{ environment: { AERON_SECURITY_TRUST_NETWORK: 'true' } }, {}, {}, false],
  ])('keeps out other users, unless it is told not to: %j %j %j', (common, driver, archive, isSameUser) =>
    withFixture(async (fixture) => {
      const options = optionsOn(fixture);
      await using server = await ArchivingMediaDriver.launch({
        ...options,
        ...common,
        driver: { ...options.driver, ...driver },
        archive: { ...options.archive, ...archive },
      });
      expect(server.driver.config.securitySameUser).toBe(isSameUser);
    }),
  );

  it('can be invoked by the application', () =>
    withFixture(async (fixture) => {
      const { driver, archive, ...others } = optionsOn(fixture);
      const server = await ArchivingMediaDriver.launch({
        ...others,
        driver: { ...driver, threadingMode: 'INVOKER' },
        archive: { ...archive, threadingMode: 'INVOKER' },
      });
      const timer = setInterval(() => {
        server.driver.invoker.invoke();
        server.archive.invoker.invoke();
      }, 0);
      const client = await ArchiveClient.connect({ aeronDirectoryName: server.aeronDirectoryName });
      const { publication, recording } = await client.addRecordedPublication('aeron:ipc?term-length=64k', 1001);
      await client.awaitRecorded(recording.recordingId, await publication.offerAsync('by hand'));
      await client.close();
      clearInterval(timer);
      await server.close();
      await server.closed;
      expect(existsSync(driver.aeronDirectoryName)).toBe(false);
    }));

  it("loads the application's checksum in the threads of recorder and replayer", () =>
    withFixture(async (fixture) => {
      const { archive, ...others } = optionsOn(fixture);
      const sumOfBytes = join(__dirname, '..', 'settings', 'plugins.mjs');
      await using server = await ArchivingMediaDriver.launch({
        ...others,
        archive: {
          ...archive,
          threadingMode: 'DEDICATED',
          segmentFileLength: '64k',
          recordChecksum: sumOfBytes,
          replayChecksum: sumOfBytes,
        },
      });
      await using client = await ArchiveClient.connect({ aeronDirectoryName: server.aeronDirectoryName });
      const { publication } = await client.addRecordedPublication('aeron:ipc?term-length=64k', 1001);
      await client.awaitRecorded(0, await publication.offerAsync(Uint8Array.of(1, 2, 3)));
      const segment = readFileSync(join(archive.archiveDirectoryName, '0-0.rec'));
      expect(segment.readInt32LE(DATA_HEADER_SESSION_ID_OFFSET)).toBe(6);
      const texts: string[] = [];
      for await (const message of client.replay(0, { end: 'now' })) {
        texts.push(message.text());
      }
      expect(texts).toEqual(['\x01\x02\x03']);
    }));

  it('closes the media driver when the archive fails to start', () =>
    withFixture(async (fixture) => {
      const first = await ArchivingMediaDriver.launch(optionsOn(fixture));
      const { driver, archive, ...others } = optionsOn(fixture);
      const { archiveDirectoryName } = first.archive.config;
      const launching = ArchivingMediaDriver.launch({
        ...others,
        driver,
        archive: { ...archive, archiveDirectoryName },
      });
      await expect(launching).rejects.toMatchObject({ code: 'ACTIVE_MARK_FILE' });
      expect(existsSync(driver.aeronDirectoryName)).toBe(false);
      await first.close();
    }));

  it('shuts down completely when the archive or the media driver stops @weekly', () =>
    withFixture(async (fixture) => {
      for (const end of [
        (it: ArchivingMediaDriver) => it.archive.close(),
        (it: ArchivingMediaDriver) => it.driver.close(),
      ]) {
        const server = await ArchivingMediaDriver.launch(optionsOn(fixture));
        await end(server);
        await server.closed.catch(() => undefined); // the archive fails without its media driver
        expect([server.archive.isClosed, server.driver.isClosed]).toEqual([true, true]);
        const { archiveDirectoryName } = server.archive.config;
        await using again = await ArchivingMediaDriver.launch({
          ...optionsOn(fixture),
          archive: { archiveDirectoryName, controlChannelEnabled: false, logger: testLogger() },
        });
        expect(again.archive).toBeInstanceOf(Archive);
      }
    }));
});
