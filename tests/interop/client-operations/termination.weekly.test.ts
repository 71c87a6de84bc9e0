// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by interop/tools/termination.
/** Clients of one implementation ask a driver of the other to terminate. */
import { existsSync } from 'node:fs';
import { MediaDriver } from '@aeron/driver';
import { eventually } from '../support/clients.ts';
import { freshDirectory } from '../support/driver-directories.ts';
import { InteropFixture } from '../support/fixture.ts';
import { JAVA_AERON_VERSIONS } from '../support/java-versions.ts';

const SECONDS = 1000;
const CHANNEL = 'aeron:ipc?term-length=64k';

/** Runs in this thread, where the validator can be a function. Terminates for the right token. */
function ownDriverWithToken(): Promise<MediaDriver> {
  return MediaDriver.launch({
    aeronDirectoryName: freshDirectory(),
    dirDeleteOnShutdown: true,
    threadingMode: 'SHARED',
    callingThread: 'cooperative',
    validateTermination: (_directory, token) => new TextDecoder().decode(token) === 'the word',
  });
}

describe.each(JAVA_AERON_VERSIONS.slice(0, 1))('against io.aeron:aeron-all:%s', (version) => {
  describe.each([
    ['aeronmd', 'java'],
    ['java', 'node'],
  ] as const)('a driver of kind %s, with a termination request of a client of kind %s', (kind, client) => {
    const setting = new InteropFixture(version);
    afterEach(() => setting.close(), 60 * SECONDS);

    it('continues if that is not permitted', async () => {
      const driver = await setting.driver(kind);
      const asking = await setting.client(client, driver);
      expect(await asking.requestDriverTermination(driver.directory, 'token')).toBe(true);
      // The request is before this command in the ring.
      expect(await asking.addPublication('p', CHANNEL, 1)).toEqual(expect.any(Number));
      expect(existsSync(driver.directory)).toBe(true);
    });

    it('shuts down if that is permitted', async () => {
      const driver = await setting.driver(kind, {
        'aeron.driver.termination.validator': 'io.aeron.driver.DefaultAllowTerminationValidator',
      });
      const asking = await setting.client(client, driver);
      expect(await asking.requestDriverTermination(driver.directory, 'token')).toBe(true);
      await eventually('driver gone', () => !existsSync(driver.directory));
    });
  });

  // The Java driver does not pass the token to its validator: docs/interop.md.
  it('our driver passes the token of a Java client to its validator', async () => {
    const setting = new InteropFixture(version);
    const driver = await ownDriverWithToken();
    try {
      const directory = driver.aeronDirectoryName;
      const asking = await setting.client('java', { directory });
      expect(await asking.requestDriverTermination(directory, 'another word')).toBe(true);
      expect(await asking.addPublication('p', CHANNEL, 1)).toEqual(expect.any(Number));
      expect(await asking.requestDriverTermination(directory, 'the word')).toBe(true);
      await eventually('driver gone', () => !existsSync(directory));
    } finally {
      await setting.close();
      await driver.close();
    }
  });
});
