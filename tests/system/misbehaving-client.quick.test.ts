// SPDX-License-Identifier: Apache-2.0
/**
 * One client writes random data wherever it may write. The driver must survive, and other clients must exchange their
 * messages as before.
 */

import { describeUnless, NOT_POSIX } from '../support/skips.ts';
import { stopDriver, withFixture } from '../support/system-fixture.ts';
import { until } from '../support/until.ts';
import { variants } from '../support/variants.ts';

jest.setTimeout(10 * 60_000);

const STREAM = 1001;
const MESSAGES = 1500;
const COMMANDS = 2000;

describeUnless(NOT_POSIX)('a client that writes random data', () => {
  it.each(variants([1, 2, 3], (seed) => seed === 1))(
    'affects only itself and its subscribers (seed %i)',
    async (seed) => {
      await withFixture(async (fixture) => {
        const directory = fixture.newDirectory();
        const driver = await fixture.startDriver(directory);
        const [publisher, subscriber, listener] = await fixture.startClients(directory, 3);
        const images = await subscriber.subscription(STREAM);
        const handle = await publisher.publication(STREAM);
        await listener.subscription(STREAM + 1);
        const published = publisher.call('publish', { handle, publisher: 1, count: MESSAGES });
        const corrupter = fixture.startProgram(
          'misbehaving-client.mjs',
          directory,
          String(seed),
          String(COMMANDS),
          String(STREAM + 1),
        );
        await until(
          () => corrupter.stdout.includes('done') || !corrupter.isRunning,
          () => corrupter.stderr,
        );
        expect(corrupter.stderr).toBe('');

        await published;
        await until(async () => (await subscriber.received(images)).counts[1] === MESSAGES, 'all messages');
        expect((await subscriber.received(images)).problem).toBeNull();
        const more = await publisher.publication(STREAM + 2); // the driver still handles commands
        await publisher.call('close', { handle: more });
        for (const client of [publisher, subscriber]) {
          expect(await client.call('status')).toMatchObject({ isClosed: false, errors: [] });
        }
        // Subscribers of its stream get errors, but do not crash.
        expect(await listener.call('status')).toMatchObject({ isClosed: false });
        const view = fixture.view(directory);
        expect(view.system('ERRORS')).toBeGreaterThan(COMMANDS / 2);
        expect(driver.isRunning).toBe(true);

        await corrupter.kill();
        for (const client of [publisher, subscriber, listener]) {
          await client.call('closeClient');
          expect(await client.exit()).toMatchObject({ code: 0, signal: null, stderr: '' });
        }
        await until(
          () => view.counters().length === 0,
          () => JSON.stringify(view.counters()),
        );
        await stopDriver(driver);
        expect(fixture.leftovers()).toEqual([]);
      });
    },
  );
});
