// SPDX-License-Identifier: Apache-2.0
/** Directories and files that the driver or the client may not read or write. */
import { chmodSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { RemoteClient } from '../support/remote-client.ts';
import { describeUnless } from '../support/skips.ts';
import { PROGRAMS, type SystemFixture, stopDriver, withFixture } from '../support/system-fixture.ts';
import { UNPRIVILEGED, whyNoPermissions } from '../support/unprivileged.ts';

jest.setTimeout(60_000);

const READ_ONLY_DIRECTORY = 0o555;
const WRITABLE_DIRECTORY = 0o755;
const NO_ACCESS = 0o000;

function readOnlyDirectory(fixture: SystemFixture): string {
  const directory = fixture.createDirectory();
  chmodSync(directory, READ_ONLY_DIRECTORY);
  return directory;
}

describeUnless(whyNoPermissions)('without permission', () => {
  it('to create its directory, the driver exits with an error that names the path', async () => {
    await withFixture(async (fixture) => {
      const directory = join(readOnlyDirectory(fixture), 'aeron');
      expect(await fixture.launchDriver(directory, {}, UNPRIVILEGED).ended).toMatchObject({
        code: 1,
        stderr: expect.stringMatching(new RegExp(`FILE_ACCESS: failed to create: EACCES path=${directory}`)),
      });
    });
  });

  it('to write into its existing directory, the driver exits with an error that names the path', async () => {
    await withFixture(async (fixture) => {
      const parent = fixture.createDirectory();
      const directory = join(parent, 'aeron');
      mkdirSync(directory);
      chmodSync(directory, READ_ONLY_DIRECTORY);
      chmodSync(parent, READ_ONLY_DIRECTORY); // otherwise the driver could replace the directory
      try {
        const { code, stderr } = await fixture.launchDriver(directory, {}, UNPRIVILEGED).ended;
        expect(code).toBe(1);
        expect(stderr).toMatch(/FILE_ACCESS: .*E(ACCES|PERM)/);
        expect(stderr).toContain(directory);
      } finally {
        chmodSync(parent, WRITABLE_DIRECTORY);
      }
    });
  });

  it('to read cnc.dat, a client reports the path, and other clients are not affected', async () => {
    await withFixture(async (fixture) => {
      const directory = fixture.newDirectory();
      const driver = await fixture.startDriver(directory);
      const connected = await fixture.startClient(directory);
      chmodSync(join(directory, 'cnc.dat'), NO_ACCESS);
      const options = JSON.stringify({ aeronDirectoryName: directory, driverTimeoutMs: 100 });
      const rejected = new RemoteClient(fixture.start(join(PROGRAMS, 'client.mjs'), [options], UNPRIVILEGED));
      await expect(rejected.call('connect')).rejects.toMatchObject({
        code: 'DRIVER_TIMEOUT',
        message: expect.stringMatching(new RegExp(`EACCES.*path=${directory}/cnc.dat`)),
      });
      await connected.publication(1001);
      expect(await connected.call('status')).toMatchObject({ isClosed: false, errors: [] });
      await stopDriver(driver);
    });
  });

  it('because part of the path is a file, the driver exits with an error that names the path', async () => {
    await withFixture(async (fixture) => {
      expect(await fixture.launchDriver('/dev/null/aeron').ended).toMatchObject({
        code: 1,
        stderr: expect.stringMatching(/FILE_ACCESS: .*ENOTDIR path=\/dev\/null\/aeron/),
      });
    });
  });
});
