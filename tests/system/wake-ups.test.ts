// SPDX-License-Identifier: Apache-2.0
/** Wake-ups between real processes. The clients have no fall-back timer, so a lost wake-up makes a test time out. */
import { chmodSync, closeSync, constants, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { Child, ChildOptions } from '../support/child.ts';
import { describeUnless, itUnless, NOT_LINUX } from '../support/skips.ts';
import { PROGRAMS, type SystemFixture, withFixture } from '../support/system-fixture.ts';
import { UNPRIVILEGED, whyNoPermissions } from '../support/unprivileged.ts';
import { until } from '../support/until.ts';

jest.setTimeout(120_000);

const FIFO_CAPACITY = 64 * 1024;

async function fixture(harness: SystemFixture) {
  const directory = harness.newDirectory();
  await harness.startDriver(directory);
  const start = async (args: readonly string[], options?: ChildOptions): Promise<Child> => {
    const child = harness.start(join(PROGRAMS, 'wake.mjs'), [directory, ...args], options);
    await until(
      () => child.stdout.includes('ready'),
      () => `${args[0]}: ${child.stderr}`,
    );
    return child;
  };
  const ping = async (count: number, canBeWoken: boolean, options?: ChildOptions): Promise<void> => {
    const { ended } = await start(['ping', String(count)], options);
    expect(await ended).toMatchObject({ code: 0, stdout: `ready canBeWoken=${canBeWoken}\n`, stderr: '' });
  };
  return { directory: join(directory, 'wake'), start, ping };
}

/** The FIFO stays full while the returned descriptor is open and no process reads. */
function fillWakePipe(path: string): number {
  const descriptor = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
  writeSync(descriptor, new Uint8Array(FIFO_CAPACITY));
  return descriptor;
}

describeUnless(NOT_LINUX)('no wake-up is lost', () => {
  it('when messages race with a process that falls asleep', async () => {
    await withFixture(async (harness) => {
      const { start, ping } = await fixture(harness);
      await start(['echo']);
      await ping(2000, true);
    });
  });

  it('after a sleeper was killed, and the wake pipes have run full', async () => {
    await withFixture(async (harness) => {
      const { directory, start, ping } = await fixture(harness);
      await (await start(['echo'])).kill();
      const descriptors = [0, 1, 2].map((slot) => fillWakePipe(join(directory, String(slot))));
      try {
        await start(['echo']);
        await ping(100, true);
      } finally {
        descriptors.forEach(closeSync);
      }
    });
  });

  it('when all wake pipes are in use, and they are free again after their owner was killed @weekly', async () => {
    await withFixture(async (harness) => {
      const { start, ping } = await fixture(harness);
      await start(['echo']);
      const hog = await start(['hog']);
      await ping(100, false);
      await hog.kill();
      await ping(10, true);
    });
  });

  itUnless(whyNoPermissions)('with a client that may not use the wake pipes', async () => {
    await withFixture(async (harness) => {
      const { directory, start, ping } = await fixture(harness);
      await start(['echo']);
      chmodSync(join(directory, 'wake.dat'), 0o400);
      await ping(100, false, UNPRIVILEGED);
    });
  });
});
