// SPDX-License-Identifier: Apache-2.0
/** How ordinary applications exit: their last messages arrive, and a lost driver is an error. */
import { freePort } from '../support/ports.ts';
import { withFixture } from '../support/system-fixture.ts';
import { until } from '../support/until.ts';

jest.setTimeout(90_000);

const CLEAN = { code: 0, stderr: '' };

it('an application with its own driver delivers its last messages however it exits, and a reader without its driver fails', async () => {
  await withFixture(async (fixture) => {
    const directory = fixture.newDirectory();
    const driver = await fixture.startDriver(directory);
    const startReader = async () => {
      const channel = `aeron:udp?endpoint=127.0.0.1:${await freePort()}|term-length=8m`;
      const reader = fixture.startProgram('exiting-apps.mjs', 'read', directory, channel);
      await until(
        () => reader.stdout.includes('reading'),
        () => `the reader: ${reader.stderr}`,
      );
      return { channel, reader };
    };
    for (const role of ['close both', 'close the driver', 'reach the end']) {
      const { channel, reader } = await startReader();
      expect(await fixture.startProgram('exiting-apps.mjs', role, fixture.newDirectory(), channel).ended).toMatchObject(
        CLEAN,
      );
      await until(
        () => reader.stdout.includes('complete'),
        () => `all messages after "${role}": ${reader.stderr}`,
      );
      if (role !== 'reach the end') {
        expect(await reader.ended).toMatchObject(CLEAN);
      }
    }
    const { reader } = await startReader();
    await driver.kill();
    expect(await reader.ended).toMatchObject({ code: 1, stderr: expect.stringContaining('DRIVER_TIMEOUT') });
  });
});

it('an archive that closes with its driver has recorded the last messages', async () => {
  await withFixture(async (fixture) => {
    const { ended } = fixture.startProgram(
      'exiting-apps.mjs',
      'record',
      fixture.newDirectory(),
      fixture.createDirectory(),
    );
    expect(await ended).toMatchObject({ ...CLEAN, stdout: 'missing=0\n' });
  });
});
