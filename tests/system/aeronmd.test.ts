// SPDX-License-Identifier: Apache-2.0
/**
 * Tests the driver as it is published: the program aeronmd, and the worker thread of an embedded driver, on real files.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { cncFilePath, isDriverActive, mapCncFile, requestDriverTermination } from '@aeron/codecs/internal';
import { isAeronError, ManyToOneRingBuffer, nodePlatform } from '@aeron/core/internal';
import { parseProperties } from '@aeron/core/internal-testing';
import { MediaDriver } from '@aeron/driver';
import { Child, Subprocess } from '../support/child.ts';
import { totalCpuMs } from '../support/proc.ts';
import { until } from '../support/until.ts';

const AERONMD = join(__dirname, '..', '..', 'packages', 'driver', 'dist', 'bin', 'aeronmd.js');
const PRESETS = join(__dirname, '..', '..', 'packages', 'driver', 'presets');
const DRIVER_TIMEOUT_MS = 10_000;
const START_LIMIT_MS = 20_000;

jest.setTimeout(60_000);

const platform = nodePlatform();
const parent = mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'aeron-test-'));
const running = new Set<Subprocess>();
let directories = 0;

afterAll(() => {
  for (const child of running) {
    child.signal('SIGKILL');
  }
  rmSync(parent, { recursive: true, force: true });
});

function newDirectory(): string {
  return join(parent, `d${directories++}`);
}

function start(...args: string[]): Child {
  const child = new Child(AERONMD, args, { stdin: 'ignore' });
  running.add(child);
  return child;
}

async function startDriver(directory: string, ...args: string[]) {
  const started = start(`-Daeron.dir=${directory}`, ...args);
  await until(() => servingPid(directory) === started.pid, 'the CnC file of the new driver');
  return started;
}

/** Process id in the CnC file of a directory; undefined without a valid one. */
function servingPid(directory: string): number | undefined {
  try {
    const cnc = mapCncFile(platform, cncFilePath(directory), { access: 'read-only' });
    const { pid } = cnc;
    cnc.close();
    return pid;
  } catch (error) {
    if (isAeronError(error)) {
      return undefined;
    }
    throw error;
  }
}

describe('aeronmd', () => {
  it.each(['SIGINT', 'SIGTERM'] as const)('shuts down on %s, with the exit code 0', async (signal) => {
    const directory = newDirectory();
    const child = await startDriver(directory);
    const ring = new ManyToOneRingBuffer(mapCncFile(platform, cncFilePath(directory)).toDriver);
    child.signal(signal);
    expect(await child.ended).toMatchObject({
      code: 0,
      stderr: '',
      stdout: expect.stringMatching(/^.*\[STARTED\]\n.*\[STOPPING\]\n.*\[STOPPED\]\n$/),
    });
    expect(ring.consumerHeartbeatTimeMs).toBe(-1);
    expect(existsSync(directory)).toBe(true);
  });

  it('deletes its directory on shutdown when told to @weekly', async () => {
    const directory = newDirectory();
    const child = await startDriver(directory, '-D', 'aeron.dir.delete.on.shutdown=true');
    await child.kill('SIGTERM');
    expect(existsSync(directory)).toBe(false);
  });

  it('exits with the shell through which npx has started it', async () => {
    const directory = newDirectory();
    const command = '"$0" "$@"; true'; // the last command would take the place of the shell
    const args = [process.execPath, AERONMD, `-Daeron.dir=${directory}`, '-Daeron.dir.delete.on.shutdown=true'];
    const shell = new Subprocess('sh', ['-c', command, ...args], {
      stdio: 'ignore',
      env: { ...process.env, npm_command: 'exec' },
    });
    running.add(shell);
    await until(() => servingPid(directory) !== undefined, 'the driver behind the shell');
    shell.signal('SIGTERM');
    await until(() => !existsSync(directory), 'the end of the driver');
    running.delete(shell);
  });

  it('exits with code 0 when a permitted client terminates it @weekly', async () => {
    const directory = newDirectory();
    const child = await startDriver(directory, '-Daeron.driver.termination.validator=allow');
    expect(requestDriverTermination(platform, directory)).toBe(true);
    expect(await child.ended).toMatchObject({ code: 0 });
  });

  it('rejects a directory that is in use, and takes over that of a killed driver', async () => {
    const directory = newDirectory();
    const first = await startDriver(directory);
    const rejected = await start(`-Daeron.dir=${directory}`).ended;
    expect(rejected).toMatchObject({ code: 1, stderr: expect.stringContaining('ACTIVE_DRIVER') });
    const [, pid, signal] = /pid=(\d+).*send (\w+) to that process/.exec(rejected.stderr) ?? [];
    expect(Number(pid)).toBe(first.pid);
    process.kill(Number(pid), signal);
    await first.ended;
    const child = await startDriver(directory);
    await child.kill('SIGKILL');
    await new Promise((resolve) => setTimeout(resolve, 200)); // until the last heartbeat is too old
    const next = await startDriver(directory, '-Daeron.driver.timeout=100');
    next.signal('SIGTERM');
    expect(await next.ended).toMatchObject({ code: 0 });
  });

  it('takes settings from files, later ones over earlier ones and over -D', async () => {
    const directory = newDirectory();
    const file = join(parent, 'driver.properties');
    writeFileSync(file, `# test\naeron.dir=${directory}\naeron.client.liveness.timeout=11s\n`);
    const child = start('-Daeron.dir=/nonexistent/dir', file);
    await until(() => servingPid(directory) === child.pid, 'the CnC file of the new driver');
    expect(mapCncFile(platform, cncFilePath(directory)).clientLivenessTimeoutNs).toBe(11e9);
    child.signal('SIGTERM');
    expect(await child.ended).toMatchObject({ code: 0, stderr: '' });
  });

  it.each(readdirSync(PRESETS))('starts with the preset %s @weekly', async (name) => {
    const directory = newDirectory();
    const child = await startDriver(directory, '-Daeron.print.configuration=true', join(PRESETS, name));
    child.signal('SIGTERM');
    const { code, stdout, stderr } = await child.ended;
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    const [[property = '', value = '']] = Object.entries(
      parseProperties(readFileSync(join(PRESETS, name), 'utf8')),
    ) as [[string, string]];
    expect(stdout).toContain(`${property}=${value}\n`);
  });

  it('finds its presets @weekly', () => {
    const help = execFileSync(process.execPath, [AERONMD, '--help'], { encoding: 'utf8' });
    expect(help).toContain('fan-out.properties');
  });

  it('reports all invalid settings @weekly', async () => {
    const { code, stderr } = await start('-Daeron.timer.interval=soon', '-Daeron.ipc.mtu.length=100').ended;
    expect(code).toBe(2);
    expect(stderr).toContain('aeron.timer.interval=soon');
    expect(stderr).toContain('aeron.ipc.mtu.length=100');
  });

  it('reports a truncated CnC file @weekly', async () => {
    const directory = newDirectory();
    const child = await startDriver(directory);
    await child.kill('SIGTERM');
    truncateSync(cncFilePath(directory), 1024 * 1024);
    expect(await start(`-Daeron.dir=${directory}`).ended).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/CNC_CORRUPT.*aeron.dir.delete.on.start/),
    });
    const next = await startDriver(directory, '-Daeron.dir.delete.on.start=true');
    await next.kill('SIGTERM');
  });

  it.each([
    ['-v', /^aeronmd <\d+\.\d+\.\d+> major \d+ minor \d+ patch \d+ git \w+\n$/],
    ['-h', /aeron\.mtu\.length=1408/],
    ['--help-all', /aeron\.timer\.interval=1s/],
  ])('prints the output of %s and exits @weekly', async (option, response) => {
    expect(await start(option).ended).toMatchObject({ code: 0, stdout: expect.stringMatching(response), stderr: '' });
  });

  it.each([['-Dnonsense'], ['--nonsense'], ['/nonexistent.properties']])(
    'exits with code 2 for %s @weekly',
    async (argument) => {
      const { code, stderr } = await start(argument).ended;
      expect(code).toBe(2);
      expect(stderr).toMatch(/^aeronmd: .*non/);
    },
  );

  it.each([
    ['a member list on several lines', 'aeron.cluster.members=0,a:1|\n1,b:1\n', 'utf8', /a\.properties line=2/],
    ['a file in UTF-16', 'aeron.mtu.length=8k', 'utf16le', /a\.properties.*UTF-8/],
  ] as const)('does not start with %s', async (_, text, encoding, pattern) => {
    writeFileSync(join(parent, 'a.properties'), text, encoding);
    const ended = await start(`-Daeron.dir=${newDirectory()}`, join(parent, 'a.properties')).ended;
    expect(ended).toMatchObject({ code: 2, stderr: expect.stringMatching(pattern) });
  });

  it('warns about a property with a mistyped name @weekly', async () => {
    const { code, stderr } = await start('-Daeron.theading.mode=SHARED', '-Daeron.mtu.length=soon').ended;
    expect(code).toBe(2);
    expect(stderr).toMatch(
      /^\S+ WARN +aeronmd: unknown setting aeron\.theading\.mode is ignored, did you mean aeron\.threading\.mode\? \[\w+\]\n/,
    );
    expect(stderr).toMatch(/aeron\.mtu\.length=soon: [^()]*$/); // the message does not mention the environment
  });

  it('uses a few per cent of a core while idle @weekly', async () => {
    if (process.platform !== 'linux') {
      return;
    }
    const child = await startDriver(newDirectory());
    const beforeMs = totalCpuMs(child.pid);
    const periodMs = 3000;
    await new Promise((resolve) => setTimeout(resolve, periodMs));
    const share = (totalCpuMs(child.pid) - beforeMs) / periodMs;
    await child.kill('SIGTERM');
    expect(share).toBeLessThan(0.15); // 3 to 4 per cent on an idle machine; a busy loop uses 100 per cent
  });
});

describe('an embedded driver in its thread', () => {
  it('serves clients while the event loop of the application is blocked', async () => {
    const driver = await MediaDriver.launchEmbedded({ timerIntervalNs: '10ms' });
    const ring = new ManyToOneRingBuffer(mapCncFile(platform, cncFilePath(driver.aeronDirectoryName)).toDriver);
    const beforeMs = ring.consumerHeartbeatTimeMs;
    const deadlineMs = Date.now() + START_LIMIT_MS;
    while (ring.consumerHeartbeatTimeMs === beforeMs && Date.now() < deadlineMs) {
      // blocks the event loop on purpose
    }
    expect(ring.consumerHeartbeatTimeMs).toBeGreaterThan(beforeMs);
    await driver.close();
    expect(existsSync(driver.aeronDirectoryName)).toBe(false);
  });

  it('rejects with the original error when the start fails', async () => {
    const aeronDirectoryName = newDirectory();
    await using first = await MediaDriver.launch({ aeronDirectoryName });
    const failure = await MediaDriver.launch({ aeronDirectoryName }).catch((error: unknown) => error);
    expect(isAeronError(failure, 'ACTIVE_DRIVER')).toBe(true);
    expect(first.aeronDirectoryName).toBe(aeronDirectoryName);
  });

  it('closes when a permitted client terminates it @weekly', async () => {
    const aeronDirectoryName = newDirectory();
    const driver = await MediaDriver.launch({ aeronDirectoryName, terminationValidator: 'allow' });
    requestDriverTermination(platform, aeronDirectoryName);
    await driver.closed;
    await expect(isDriverActive(platform, aeronDirectoryName, DRIVER_TIMEOUT_MS)).resolves.toBe(false);
  });
});
