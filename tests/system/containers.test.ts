// SPDX-License-Identifier: Apache-2.0
/** Programs in containers, with directories that are removed, and with options of Node. */

import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { servingPid } from '../support/driver-view.ts';
import { freePorts } from '../support/ports.ts';
import { expectToSurviveRestarts, itWithMounts, withMounts } from '../support/private-mounts.ts';
import { itUnless } from '../support/skips.ts';
import { describeOnLinux, type Start } from '../support/starts.ts';
import { PROGRAMS, type SystemFixture, withFixture } from '../support/system-fixture.ts';
import { useShippedTimeouts } from '../support/timeouts.ts';
import { until } from '../support/until.ts';
import { variants } from '../support/variants.ts';

jest.setTimeout(120_000);

const ENDING = join(PROGRAMS, 'exit-without-close.mjs');

/** Starts a program that stays. */
async function started(fixture: SystemFixture, start: Start, directory: string, command: string[] = []) {
  const program = fixture.start(ENDING, [start, 'stay', directory, String(await freePorts())], { command });
  await until(
    () => program.stdout.includes('\n') || !program.isRunning,
    () => `the start: ${program.stderr}`,
  );
  return program;
}

describeOnLinux('a directory that is removed', () => {
  it('stops aeronmd with an error, which spares the files of a driver that has replaced it', async () => {
    await withFixture(async (fixture) => {
      const directory = fixture.newDirectory();
      const first = await fixture.startDriver(directory);
      first.signal('SIGSTOP');
      const second = await fixture.startDriver(directory, { 'aeron.dir.delete.on.start': 'true' });
      first.signal('SIGCONT');
      expect(await first.ended).toMatchObject({
        code: 1,
        stderr: expect.stringContaining(`removed, so no client can connect: aeron.dir=${directory}`),
      });
      expect(servingPid(directory)).toBe(second.pid);
      rmSync(directory, { recursive: true });
      expect(await second.ended).toMatchObject({ code: 1 });
    });
  });

  it.each(['archive', 'cluster'])('stops a member with an error: %s @weekly', async (name) => {
    await withFixture(async (fixture) => {
      const directory = fixture.createDirectory();
      const program = await started(fixture, 'serve', directory);
      rmSync(join(directory, name), { recursive: true, maxRetries: 3 });
      expect(await program.ended).toMatchObject({ code: 1, stderr: expect.stringContaining('removed while in use') });
    });
  });
});

describe('in a container', () => {
  itWithMounts(
    'the directories of driver, archive and cluster can be mount points, also after a kill @weekly',
    async () => {
      await withFixture(async (fixture) => {
        const directory = fixture.createDirectory();
        const paths = ['driver', 'archive', 'cluster'].map((name) => join(directory, name));
        const env = { ...process.env, START_PROPERTIES: JSON.stringify({ 'aeron.dir': paths[0] }) };
        const command = [
          ...withMounts('4g', ...paths),
          'sh',
          '-c',
          `mkdir ${paths.map((path) => `${path}/lost+found`).join(' ')}; ENDING=kill "$@"; exec "$@"`,
          'sh',
        ];
        const { code, stdout, stderr } = await fixture.start(
          ENDING,
          ['serve', 'exit', directory, String(await freePorts())],
          {
            command,
            env,
          },
        ).ended;
        expect({ code, starts: stdout.trim().split('\n').length, stderr }).toEqual({
          code: 3,
          starts: 2,
          stderr: expect.not.stringMatching(/can't|error/i),
        });
      });
    },
  );

  itWithMounts(
    'a start leaves alone what a stopped process of another container uses, and takes it immediately after a kill',
    async () => {
      await withFixture(async (fixture) => {
        const directory = fixture.createDirectory();
        const container = ['unshare', '-rpf', '--kill-child', '--mount-proc'];
        const embedded = await started(fixture, 'MediaDriver.launchEmbedded', directory);
        const named = await started(fixture, 'MediaDriver.launch', directory);
        const cnc = /[^"]*cnc\.dat/.exec(embedded.stdout)?.[0] ?? '';
        embedded.signal('SIGSTOP');
        named.signal('SIGSTOP');
        const rejected = await started(fixture, 'MediaDriver.launch', directory, container);
        expect((await rejected.ended).stderr).toContain('active media driver detected');
        expect(existsSync(cnc)).toBe(true);
        await Promise.all([embedded.kill(), named.kill()]);
        expect((await started(fixture, 'MediaDriver.launch', directory, container)).stderr).toBe('');
        expect(existsSync(cnc)).toBe(false);
      });
    },
  );

  itWithMounts('an embedded driver survives restarts by node --watch in 64 MiB @weekly', () =>
    withFixture((fixture) => expectToSurviveRestarts(fixture, 4)),
  );
});

describe('options of Node', () => {
  const MODULE = '--input-type=module';
  const CASES = [
    [[MODULE, '--max-old-space-size=500', '--stack-size=900', '--title=aeron-test', '--expose-gc'], ''],
    [[], `${MODULE} --max-old-space-size=500`],
    [['--input-type', 'commonjs'], ''],
    [['--disable-proto=throw', '--disallow-code-generation-from-strings', '--unhandled-rejections=strict'], ''],
    [['--frozen-intrinsics'], ''],
    [['--jitless'], ''],
    [['--enable-source-maps', '--preserve-symlinks-main', '--throw-deprecation', '--pending-deprecation'], ''],
  ] as const;

  it.each(variants(CASES, (row) => CASES.indexOf(row) < 2))(
    'do not keep a driver from starting: %j %s',
    async (execArgv, options) => {
      await withFixture(async (fixture) => {
        const launch = `MediaDriver.launch({ aeronDirectoryName: ${JSON.stringify(fixture.newDirectory())}, dirDeleteOnShutdown: true, threadingMode: 'DEDICATED' })`;
        const code = `import('@aeron/driver').then(({ MediaDriver }) => ${launch}).then((driver) => driver.close())`;
        const ended = await fixture.start('-e', [code], { execArgv, env: { ...process.env, NODE_OPTIONS: options } })
          .ended;
        expect(ended).toMatchObject({ code: 0 });
        expect(readdirSync(fixture.directory)).toEqual([]);
      });
    },
  );

  it('--inspect lets aeron.debug.timeout replace the timeouts @weekly', async () => {
    await withFixture(async (fixture) => {
      useShippedTimeouts();
      const launch = "MediaDriver.launchEmbedded({ properties: { 'aeron.debug.timeout': '600s' } })";
      const code = `import('@aeron/driver').then(({ MediaDriver }) => ${launch}).then(({ config }) => {
        console.log(config.clientLivenessTimeoutNs / 1e9 + ' ' + config.publicationUnblockTimeoutNs / 1e9);
        process.exit();
      })`;
      const ends = [[], ['--inspect=127.0.0.1:0']].map((execArgv) => fixture.start('-e', [code], { execArgv }).ended);
      expect((await Promise.all(ends)).map(({ stdout }) => stdout)).toEqual(['10 15\n', '600 900\n']);
    });
  });
});

const hasInterfaces =
  spawnSync('unshare', ['-rn', 'ip', 'link', 'add', 'near', 'type', 'veth', 'peer', 'name', 'far']).status === 0;

itUnless(hasInterfaces ? undefined : 'the test needs network interfaces of its own').each([
  ['auto', 'IPv4'],
  ['auto', 'IPv6'],
  ['dgram', 'IPv4'],
  ['dgram', 'IPv6'],
])('multicast comes back when its interface is recreated: %s, %s @weekly', (transport, family) =>
  withFixture(async (fixture) => {
    const args = [fixture.newDirectory(), transport, family];
    const program = fixture.start(join(PROGRAMS, 'interface-again.mjs'), args, { command: ['unshare', '-rn'] });
    expect(await program.ended).toMatchObject({
      code: 0,
      stdout: 'first\nafter a short absence\nafter a long absence\n',
    });
  }),
);
