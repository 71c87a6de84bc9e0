// SPDX-License-Identifier: Apache-2.0
/** A full disk for shared memory. The tests mount a small tmpfs where they are allowed to. */
import { readdirSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Aeron, RegistrationError } from '@aeron/client';
import { MediaDriver } from '@aeron/driver';
import { describeUnless } from '../support/skips.ts';
import { MIB, onDisk, whyNoDisk } from '../support/small-disk.ts';
import { stopDriver, withFixture } from '../support/system-fixture.ts';

jest.setTimeout(60_000);

const problem = whyNoDisk();
const whereMountable = describeUnless(problem);

whereMountable('on a disk without room', () => {
  it('a driver does not start, reports path and required size, and deletes its files', async () => {
    await onDisk(4 * MIB, async (disk) => {
      await withFixture(async (fixture) => {
        const directory = join(disk, 'aeron');
        const { code, stderr } = await fixture.launchDriver(directory).ended;
        expect(code).toBe(1);
        expect(stderr).toMatch(/STORAGE_SPACE: .*length=\d{7,}/);
        expect(stderr).toContain(`${directory}/cnc.dat`);
        expect(readdirSync(disk)).toEqual([]);
      });
    });
  });

  it('a publication is rejected, and existing ones continue', async () => {
    await onDisk(32 * MIB, async (disk) => {
      const aeronDirectoryName = join(disk, 'aeron');
      const errors: Error[] = [];
      await using driver = await MediaDriver.launch({
        aeronDirectoryName,
        counterValuesBufferLength: '1m',
        ipcTermBufferLength: '64k',
        lowStorageWarningThreshold: '0',
        errorHandler: (error) => errors.push(error),
      });
      await using aeron = await Aeron.connect({ aeronDirectoryName });
      const subscription = await aeron.addSubscription('aeron:ipc', 1001);
      const publication = await aeron.addPublication('aeron:ipc', 1001);

      const rejection: unknown = await aeron
        .addPublication('aeron:ipc?term-length=16m|sparse=false', 1002)
        .catch((error: unknown) => error);
      expect(rejection).toBeInstanceOf(RegistrationError);
      expect(rejection).toMatchObject({ code: 'REGISTRATION', errorCode: 'STORAGE_SPACE' });
      const free = statfsSync(disk).bavail * statfsSync(disk).bsize;
      expect(String(rejection)).toMatch(/new log of length=50\d{6}, because the file system is full: size=32m/);
      expect(String(rejection)).toContain(aeronDirectoryName);

      // Existing publications keep working when others fill the rest of the disk.
      writeFileSync(join(disk, 'ballast'), new Uint8Array(Math.max(0, free - 512 * 1024)));
      let received = 0;
      for (let i = 0; i < 1000; i++) {
        while (publication.offer(`message ${i}`) < 0) {
          await new Promise((resolve) => setImmediate(resolve));
          received += subscription.poll(() => undefined, 100);
        }
      }
      for (; received < 1000; await new Promise((resolve) => setImmediate(resolve))) {
        received += subscription.poll(() => undefined, 100);
      }
      await expect(aeron.addPublication('aeron:ipc?term-length=1m|sparse=false', 1003)).rejects.toMatchObject({
        errorCode: 'STORAGE_SPACE',
      });
      rmSync(join(disk, 'ballast'));
      const later = await aeron.addPublication('aeron:ipc?term-length=1m', 1003);
      expect(later.termBufferLength).toBe(MIB);
      expect(errors.every((error) => /insufficient usable storage|ENOSPC/.test(error.message))).toBe(true);
      expect(driver.config.aeronDirectoryName).toBe(aeronDirectoryName);
    });
  });

  it('a rejected driver can start once there is space', async () => {
    await onDisk(64 * MIB, async (disk) => {
      await withFixture(async (fixture) => {
        const directory = join(disk, 'aeron');
        writeFileSync(join(disk, 'ballast'), new Uint8Array(60 * MIB));
        expect(await fixture.launchDriver(directory).ended).toMatchObject({ code: 1 });
        rmSync(join(disk, 'ballast'));
        const driver = await fixture.startDriver(directory);
        await stopDriver(driver);
      });
    });
  });
});
