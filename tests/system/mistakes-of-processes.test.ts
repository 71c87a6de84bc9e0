// SPDX-License-Identifier: Apache-2.0
/** Common mistakes that need a separate process or change the machine. The others are in mistakes.test.ts. */

import { spawnSync } from 'node:child_process';
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Aeron } from '@aeron/client';
import { Child } from '../support/child.ts';
import { itUnless, NOT_LINUX, NOT_ROOT } from '../support/skips.ts';
import { stopDriver, withFixture } from '../support/system-fixture.ts';
import { SHORT_TIMEOUT_MS, SHORT_TIMEOUTS } from '../support/timeouts.ts';
import { runTool } from '../support/tools.ts';
import { UNPRIVILEGED, whyNoPermissions } from '../support/unprivileged.ts';
import { until } from '../support/until.ts';

jest.setTimeout(90_000);

const SHORT_MS = 200;
const ROOT = join(__dirname, '..', '..');
const whyNoMounts = NOT_LINUX ?? NOT_ROOT;

/** The others mostly check wording, so they run weekly. */
const IN_CI = ['nothing keeps the program alive'];

/** A test with the name that the mistake has in the guide. */
function mistake(title: string, make: () => Promise<void>): void {
  it(IN_CI.includes(title) ? title : `${title} @weekly`, make);
}

/** Runs a user's program in a directory where it finds the packages. */
function program(directory: string, text: string): Child {
  const script = join(directory, 'program.mjs');
  writeFileSync(script, text.replaceAll(/'@aeron\/([\w-]+)'/g, `'${ROOT}/packages/$1/dist/index.js'`));
  return new Child(script);
}

const connected = (directory: string, options = '') => `
import { Aeron } from '@aeron/client';
const aeron = await Aeron.connect({ aeronDirectoryName: '${directory}', ${options} });
`;

describe('drivers', () => {
  const whereRestricted = whyNoPermissions === undefined ? mistake : itUnless(whyNoPermissions);

  whereRestricted('the driver runs as another user', async () => {
    await withFixture(async (fixture) => {
      const directory = fixture.newDirectory();
      const driver = await fixture.startDriver(directory);
      chmodSync(join(directory, 'cnc.dat'), 0o000);
      const script = join(fixture.directory, 'outsider.mjs');
      writeFileSync(
        script,
        `import { Aeron } from '${ROOT}/packages/client/dist/index.js';
await Aeron.connect({ aeronDirectoryName: '${directory}', driverTimeoutMs: ${SHORT_MS} }).catch(({ code, message }) => console.log(code, message));`,
      );
      const { stdout } = await fixture.start(script, [], UNPRIVILEGED).ended;
      expect(stdout).toMatch(
        /^DRIVER_TIMEOUT no media driver: .*EACCES.*the driver runs as another user.*Use the same user/,
      );
      chmodSync(join(directory, 'cnc.dat'), 0o600);
      await stopDriver(driver);
    });
  });

  mistake('the driver was killed and left its directory behind', async () => {
    await withFixture(async (fixture) => {
      const directory = fixture.newDirectory();
      const driver = await fixture.startDriver(directory);
      await driver.kill();
      await expect(Aeron.connect({ aeronDirectoryName: directory, driverTimeoutMs: SHORT_MS })).rejects.toThrow(
        /(the driver process exited: pid=|no driver heartbeat detected: ageMs=)\d+.*: start a driver \(npx --no-install aeronmd\)/,
      );
      const { stdout } = await runTool('driver-tool', directory, 'pid');
      expect(stdout.trim()).toBe(String(driver.pid)); // its process has exited
      await stopDriver(await fixture.startDriver(directory));
    });
  });

  const whereMountable = whyNoMounts === undefined ? mistake : itUnless(whyNoMounts);
  whereMountable('a shared-memory file system that is too small', async () => {
    await withFixture(async (fixture) => {
      const disk = fixture.createDirectory();
      expect(spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=24m', 'tmpfs', disk]).status).toBe(0);
      try {
        const directory = join(disk, 'aeron');
        const settings = { 'aeron.ipc.term.buffer.length': '64m', 'aeron.counters.buffer.length': '1m' };
        const driver = await fixture.startDriver(directory, settings);
        const aeron = await Aeron.connect({ aeronDirectoryName: directory });
        await expect(aeron.addPublication('aeron:ipc?sparse=false', 1)).rejects.toMatchObject({
          errorCode: 'STORAGE_SPACE',
          message: expect.stringMatching(
            /length=\d+, because the file system is full: size=24m directory=\S+: .*enlarge the file system/,
          ),
        });
        await aeron.close();
        const tight = await fixture.launchDriver(join(disk, 'second'), { 'aeron.counters.buffer.length': '64m' }).ended;
        expect([tight.code, tight.stderr]).toEqual([
          1,
          expect.stringMatching(/STORAGE_SPACE: .*ENOSPC .*length=\d+: enlarge the file system, or set aeron.dir/),
        ]);
        await stopDriver(driver);
      } finally {
        spawnSync('umount', ['-l', disk]);
      }
    });
  });
});

describe('programs', () => {
  mistake('blocking the event loop', async () => {
    await withFixture(async (fixture) => {
      const directory = fixture.newDirectory();
      const driver = await fixture.startDriver(directory, SHORT_TIMEOUTS.client);
      const text = `${connected(directory, "keepAliveIntervalNs: '200ms'")}
const subscription = await aeron.addSubscription('aeron:ipc', 1);
const counters = aeron.countersReader;
const isKnown = () => {
  let found = false;
  counters.forEach((_value, id) => { found ||= counters.getCounterLabel(id).startsWith('client-heartbeat'); });
  return found;
};
const limitMs = performance.now() + ${SHORT_TIMEOUT_MS};
while (isKnown() || performance.now() <= limitMs);
for await (const message of subscription);
`;
      const { stderr } = await program(fixture.directory, text).ended;
      expect(stderr).toMatch(/ConductorServiceTimeoutError: service interval exceeded: timeout=3s interval=\d+ms: /);
      expect(stderr).toMatch(/the event loop was blocked.*Split long work into short steps, run it in a worker thread/);
      await stopDriver(driver);
    });
  });

  mistake('nothing keeps the program alive', async () => {
    await withFixture(async (fixture) => {
      const directory = fixture.newDirectory();
      const driver = await fixture.startDriver(directory);
      const idle = `${connected(directory)}
await aeron.addSubscription('aeron:ipc', 1, { availableImageHandler: (image) => console.log('never seen', image) });
console.log('ends');
`;
      expect(await program(fixture.directory, idle).ended).toMatchObject({ code: 0, stdout: 'ends\n' });
      const held = program(fixture.directory, `${connected(directory, 'keepProcessAlive: true')}console.log('stays');`);
      await until(() => held.stdout === 'stays\n', 'the program that stays');
      await new Promise((resolve) => setTimeout(resolve, SHORT_MS));
      expect(held.isRunning).toBe(true);
      await held.kill();
      await stopDriver(driver);
    });
  });

  it('a wait keeps a process alive that invokes its client, also after an image has arrived during another wait', async () => {
    await withFixture(async (fixture) => {
      const directory = fixture.newDirectory();
      await fixture.startDriver(directory);
      const text = `${connected(directory, 'useConductorAgentInvoker: true')}
const subscription = await aeron.addSubscription('aeron:ipc', 1);
const waits = [subscription.waitForImage(), subscription.waitForImage()];
await aeron.addPublication('aeron:ipc', 1);
await Promise.all(waits);
const lonely = await aeron.addPublication('aeron:ipc', 2);
await lonely.waitForSubscriber({ timeoutMs: ${SHORT_MS} }).catch(({ code }) => console.log(code));
await aeron.close();
`;
      expect(await program(fixture.directory, text).ended).toMatchObject({ code: 0, stdout: 'TIMEOUT\n' });
    });
  });

  mistake('ending without closing the client', async () => {
    await withFixture(async (fixture) => {
      const directory = fixture.newDirectory();
      const driver = await fixture.startDriver(directory, SHORT_TIMEOUTS.client);
      const counters = fixture.view(directory);
      const text = `${connected(directory, "keepAliveIntervalNs: '100ms'")}
await aeron.addPublication('aeron:ipc', 1);
process.kill(process.pid, 'SIGKILL');
`;
      expect((await program(fixture.directory, text).ended).signal).toBe('SIGKILL');
      await until(() => counters.system('CLIENT_TIMEOUTS') === 1, 'the driver to notice');
      const { stdout } = await runTool('aeron-stat', directory, 'watch=false', 'type=^0$');
      expect(stdout).toMatch(/24: +1 - Client liveness timeouts/);
      await stopDriver(driver);
    });
  });

  mistake('closing before the message has been read', async () => {
    await withFixture(async (fixture) => {
      const directory = fixture.newDirectory();
      const driver = await fixture.startDriver(directory);
      const text = `${connected(directory)}
const publication = await aeron.addPublication('aeron:ipc', 1);
const subscription = await aeron.addSubscription('aeron:ipc', 1);
await publication.offerAsync('unread');
await aeron.close();
try {
  for await (const message of subscription) console.log(message.text());
  console.log('nothing left');
} catch ({ code, message }) {
  console.log(code, message);
}
`;
      const { stdout, stderr } = await program(fixture.directory, text).ended;
      expect(stderr).toBe('');
      expect(stdout).toBe('nothing left\n');
      await stopDriver(driver);
    });
  });
});
