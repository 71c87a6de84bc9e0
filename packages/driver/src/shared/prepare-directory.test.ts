// SPDX-License-Identifier: Apache-2.0
import { setImmediate } from 'node:timers/promises';
import { cncFilePath } from '@aeron/codecs/internal';
import { DistinctErrorLog, isAeronError, ManyToOneRingBuffer } from '@aeron/core/internal';
import { type SimulatedPlatform, SimulatedWorld, testLogger } from '@aeron/core/internal-testing';
import { type DriverOptions, resolveDriverConfig } from '../config/driver-config.ts';
import { createCncFile, signalReady, signalShutdown } from './create-cnc-file.ts';
import { prepareDirectory } from './prepare-directory.ts';

const DIRECTORY = '/dev/shm/aeron-sim';
const CNC_PATH = cncFilePath(DIRECTORY);
const HEARTBEAT_LIMIT_MS = 10_000;

function newWorld() {
  const world = new SimulatedWorld(11);
  return { world, platform: world.platform('host') };
}

function configOf(platform: SimulatedPlatform, options: DriverOptions = {}) {
  return resolveDriverConfig({ options }, platform);
}

function prepare(platform: SimulatedPlatform, options: DriverOptions = {}, notices: string[] = []) {
  return prepareDirectory(platform, configOf(platform, options), { logger: testLogger((text) => notices.push(text)) });
}

/** A directory as a driver without locks has left it, or holds it. */
async function startDriver(platform: SimulatedPlatform) {
  const config = configOf(platform);
  platform.files.createDirectories(DIRECTORY);
  const cnc = createCncFile(platform, config);
  const ring = new ManyToOneRingBuffer(cnc.toDriver);
  signalReady(cnc, ring, platform.clock);
  return { cnc, ring };
}

async function failureOf(work: Promise<unknown>): Promise<string> {
  try {
    await work;
  } catch (error) {
    return isAeronError(error) ? `${error.code} ${error.message}` : String(error);
  }
  return 'nothing was thrown';
}

/** Prepares the directory in a new process, while simulated time passes. */
async function prepareAndWait(world: SimulatedWorld) {
  let outcome: string | undefined;
  void failureOf(prepare(world.platform('host'))).then((text) => (outcome = text));
  for (let waitedS = 0; ; waitedS++) {
    await setImmediate();
    if (outcome !== undefined) {
      return { outcome, waitedS };
    }
    world.step(1e9);
  }
}

describe('preparing the directory', () => {
  it('creates it if it does not exist', async () => {
    const { platform } = newWorld();
    await prepare(platform);
    expect(platform.files.kind(DIRECTORY)).toBe('directory');
  });

  it('is rejected while a driver is active', async () => {
    const { world, platform } = newWorld();
    await startDriver(platform);
    world.step(HEARTBEAT_LIMIT_MS * 1e6);
    const failure = await failureOf(prepare(world.platform('host')));
    expect(failure).toMatch(/^ACTIVE_DRIVER active media driver detected: pid=\d+ path=.*cnc.dat/);
    expect(platform.files.kind(cncFilePath(DIRECTORY))).toBe('file');
  });

  it('succeeds immediately after a driver was killed', async () => {
    const { world, platform } = newWorld();
    await startDriver(platform);
    platform.crash();
    const next = world.platform('host');
    await prepare(next);
    expect(next.files.list(DIRECTORY)).toEqual(['driver.lock']);
  });

  it('succeeds after the heartbeat has expired if the driver was killed in another container', async () => {
    const { world, platform } = newWorld();
    const { cnc } = await startDriver(platform);
    cnc.pidNamespace = 1;
    platform.crash();
    expect(await failureOf(prepare(world.platform('host')))).toMatch(
      /the process is not running on this host.*retry in 10s/,
    );
    world.step((HEARTBEAT_LIMIT_MS + 1) * 1e6);
    const next = world.platform('host');
    await prepare(next);
    expect(next.files.list(DIRECTORY)).toEqual(['driver.lock']);
  });

  it('succeeds immediately after a driver was killed during its start', async () => {
    const { world, platform } = newWorld();
    await prepare(platform);
    createCncFile(platform, configOf(platform));
    platform.crash();
    expect(await prepareAndWait(world)).toEqual({ outcome: 'nothing was thrown', waitedS: 0 });
  });

  it.each([
    [
      'in another container',
      (platform: SimulatedPlatform) => (createCncFile(platform, configOf(platform)).pidNamespace = 1),
    ],
    ['before it wrote its id', ({ files }: SimulatedPlatform) => files.write(CNC_PATH, new Uint8Array(4096))],
  ])('succeeds after the driver timeout if a starting driver was killed %s', async (_, createFile) => {
    const { world, platform } = newWorld();
    platform.files.createDirectories(DIRECTORY);
    createFile(platform);
    platform.crash();
    expect(await prepareAndWait(world)).toEqual({ outcome: 'nothing was thrown', waitedS: 11 });
  });

  it('is rejected while the process of a starting driver is alive', async () => {
    const { world, platform } = newWorld();
    platform.files.createDirectories(DIRECTORY);
    createCncFile(platform, configOf(platform));
    expect((await prepareAndWait(world)).outcome).toMatch(/^DRIVER_TIMEOUT .*not initialised: .* pid=\d+/);
    expect(platform.files.kind(CNC_PATH)).toBe('file');
  });

  it('gives a driver that has taken over an abandoned directory its own time to start', async () => {
    const { world, platform } = newWorld();
    platform.files.createDirectories(DIRECTORY);
    createCncFile(platform, configOf(platform)).pidNamespace = 1;
    platform.crash();
    const outcome = failureOf(prepare(world.platform('host')));
    const pass = async (durationMs: number): Promise<void> => {
      world.step(durationMs * 1e6);
      await setImmediate();
    };
    await pass(HEARTBEAT_LIMIT_MS - 10);
    // A driver in another container started to wait earlier, so it takes the directory over first.
    const winner = world.platform('host');
    winner.files.deleteTree(DIRECTORY);
    winner.files.createDirectories(DIRECTORY);
    const cnc = createCncFile(winner, configOf(winner));
    cnc.pidNamespace = 1;
    await pass(20);
    signalReady(cnc, new ManyToOneRingBuffer(cnc.toDriver), winner.clock);
    await pass(20);
    expect(winner.files.kind(CNC_PATH)).toBe('file');
    expect(await outcome).toMatch(/^ACTIVE_DRIVER/);
  });

  it('succeeds immediately after a driver has stopped', async () => {
    const { platform } = newWorld();
    const { cnc, ring } = await startDriver(platform);
    signalShutdown(cnc, ring);
    await prepare(platform);
    expect(platform.files.list(DIRECTORY)).toEqual(['driver.lock']);
  });

  it('ignores an active driver if dirDeleteOnStart is set', async () => {
    const { platform } = newWorld();
    await startDriver(platform);
    await prepare(platform, { dirDeleteOnStart: true });
    expect(platform.files.list(DIRECTORY)).toEqual(['driver.lock']);
  });

  it('prints warnings with the age of the heartbeat if dirWarnIfExists is set', async () => {
    const { world, platform } = newWorld();
    await startDriver(platform);
    platform.crash();
    world.step(20_000e6);
    const notices: string[] = [];
    await prepare(world.platform('host'), { dirWarnIfExists: true }, notices);
    expect(notices).toEqual([
      `${DIRECTORY} exists [DIRECTORY_EXISTS]`,
      `Aeron CnC file exists: ${DIRECTORY}/cnc.dat [DIRECTORY_EXISTS]`,
      'Aeron toDriver consumer heartbeat age is (ms): 20000 [DIRECTORY_EXISTS]',
    ]);
  });

  it('saves the error log of the previous driver', async () => {
    const { platform } = newWorld();
    const { cnc, ring } = await startDriver(platform);
    new DistinctErrorLog(cnc.errorLog, platform.clock).record(new Error('what went wrong'));
    signalShutdown(cnc, ring);
    const notices: string[] = [];
    await prepare(platform, {}, notices);
    const [saved] = platform.files.list('/dev/shm').filter((name) => name.endsWith('-error.log'));
    expect(saved).toMatch(/^aeron-sim-\d{4}(-\d\d){5}-\d{3}\+0000-error\.log$/);
    expect(Buffer.from(platform.files.read(`/dev/shm/${saved}`)).toString()).toContain('what went wrong');
    expect(notices).toEqual([`Existing errors saved to: /dev/shm/${saved} [PREVIOUS_RUN_ERRORS]`]);
  });

  it('prints that error log instead, if the driver is to leave nothing behind', async () => {
    const { platform } = newWorld();
    const { cnc, ring } = await startDriver(platform);
    new DistinctErrorLog(cnc.errorLog, platform.clock).record(new Error('what went wrong'));
    signalShutdown(cnc, ring);
    const notices: string[] = [];
    (await prepare(platform, { dirDeleteOnShutdown: true }, notices)).release();
    expect(platform.files.list('/dev/shm')).toEqual([]);
    expect(notices).toEqual([expect.stringContaining('what went wrong')]);
  });

  it.each([0, 1, 128])('ignores a file of %d bytes, which holds nothing', async (length) => {
    const { platform } = newWorld();
    platform.files.createDirectories(DIRECTORY);
    platform.files.write(cncFilePath(DIRECTORY), new Uint8Array(length));
    await prepare(platform);
    expect(platform.files.list(DIRECTORY)).toEqual(['driver.lock']);
  });

  it('reports a truncated file, with advice', async () => {
    const { platform } = newWorld();
    const { cnc, ring } = await startDriver(platform);
    signalShutdown(cnc, ring);
    const path = cncFilePath(DIRECTORY);
    platform.files.write(path, platform.files.read(path).slice(0, 1024 * 1024));
    expect(await failureOf(prepare(platform))).toMatch(
      /^CNC_CORRUPT .*path=.*cnc.dat: delete the directory, or set aeron.dir.delete.on.start=true/,
    );
  });

  it('reports a file of another version', async () => {
    const { platform } = newWorld();
    const content = new Uint8Array(4096);
    content[2] = 9;
    platform.files.createDirectories(DIRECTORY);
    platform.files.write(cncFilePath(DIRECTORY), content);
    expect(await failureOf(prepare(platform))).toMatch(/^CNC_VERSION .*file=9.0.0 path=/);
  });

  it('is rejected if there is a file with this name', async () => {
    const { platform } = newWorld();
    platform.files.write('/tmp/file', new Uint8Array(1));
    expect(await failureOf(prepare(platform, { aeronDirectoryName: '/tmp/file' }))).toBe(
      'FILE_ACCESS aeron.dir must be a directory: aeron.dir=/tmp/file',
    );
  });

  it('does not delete other directories', async () => {
    const { platform } = newWorld();
    platform.files.createDirectories('/home/ann');
    platform.files.write('/home/ann/thesis.txt', new Uint8Array(1));
    const options = { aeronDirectoryName: '/home/ann', dirDeleteOnStart: true };
    expect(await failureOf(prepare(platform, options))).toMatch(
      /^FILE_ACCESS refusing to delete .* contains thesis.txt/,
    );
    expect(platform.files.kind('/home/ann/thesis.txt')).toBe('file');
  });

  it('reports a read-only file system', async () => {
    const { world, platform } = newWorld();
    world.host('host').disk.faults.permit('/dev/shm', 'read-only');
    expect(await failureOf(prepare(platform))).toMatch(
      /^FILE_ACCESS failed to create: EACCES path=\/dev\/shm\/aeron-sim/,
    );
  });
});

describe('creating the CnC file', () => {
  it('publishes the version last, after a heartbeat and one correlation id', async () => {
    const { platform } = newWorld();
    const config = configOf(platform);
    await prepare(platform);
    const cnc = createCncFile(platform, config);
    const ring = new ManyToOneRingBuffer(cnc.toDriver);
    expect([cnc.version, ring.consumerHeartbeatTimeMs]).toEqual([0, 0]);
    signalReady(cnc, ring, platform.clock);
    expect([cnc.version, ring.consumerHeartbeatTimeMs]).toEqual([0x000200, platform.clock.epochMs()]);
    expect(ring.nextCorrelationId()).toBe(1);
    expect(cnc).toMatchObject({ pid: platform.host.pid, clientLivenessTimeoutNs: 10e9, filePageSize: 4096 });
  });

  it('reports a full disk', async () => {
    const { world, platform } = newWorld();
    await prepare(platform);
    world.host('host').disk.volumeOf(DIRECTORY).capacity = 1024 * 1024;
    const config = configOf(platform);
    expect(await failureOf(Promise.resolve().then(() => createCncFile(platform, config)))).toMatch(
      /^STORAGE_SPACE .*path=\/dev\/shm\/aeron-sim\/cnc.dat length=\d{7,}: enlarge the file system/,
    );
  });
});
