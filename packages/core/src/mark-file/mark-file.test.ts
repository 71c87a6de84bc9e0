// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Child } from '../../../../tests/support/child.ts';
import { itUnless, NOT_POSIX } from '../../../../tests/support/skips.ts';
import { until } from '../../../../tests/support/until.ts';
import { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import { DistinctErrorLog, distinctErrors } from '../counters/distinct-error-log.ts';
import { thrownCode } from '../platform/conformance/subjects.ts';
import { nodePlatform } from '../platform/node/node-platform.ts';
import type { Platform } from '../platform/platform.ts';
import type { SimulatedPlatform } from '../platform/sim/simulated-platform.ts';
import { SimulatedWorld } from '../platform/sim/simulated-world.ts';
import { testLogger } from '../testing/test-logger.ts';
import { claimMarkFile, type MarkFileOptions, startWithMarkFile } from './claim-mark-file.ts';
import type { MarkFile } from './mark-file.ts';
import { findMarkDirectory, updateMarkFileLink } from './mark-file.ts';
import { lockScopeOf, MarkFileHeader, type MarkFileLayout } from './mark-file-header.ts';

/** The layout of an archive's mark file. */
const LAYOUT: MarkFileLayout = {
  version: 8,
  activityTimestamp: 16,
  startTimestamp: 24,
  pid: 32,
  lockMark: 128,
  errorLog: 8192,
};
/** Before release 1.47 the file had no message header. */
const OLD_LAYOUT: MarkFileLayout = { ...LAYOUT, version: 0, activityTimestamp: 8, startTimestamp: 16, pid: 24 };
const LENGTH = 8192 + 1024 * 1024;
const MESSAGE_HEADER = 0x0002_0064_00c8_0080n;
const VERSION = 0x30100;
const INT64_MAX = 2n ** 63n - 1n;
const SECOND_NS = 1_000_000_000;

function optionsIn(directory: string, notices: string[] = []): MarkFileOptions {
  return {
    path: `${directory}/archive-mark.dat`,
    pathPrefix: `${directory}/archive`,
    layout: LAYOUT,
    length: LENGTH,
    writeMessageHeader: (buffer) => buffer.putBigInt64(0, MESSAGE_HEADER),
    logger: testLogger((text) => notices.push(text)),
  };
}

function bufferOf({ mapper }: Platform, path: string): AtomicBuffer {
  const mapped = mapper.map(path, { access: 'read-write' });
  return new AtomicBuffer(mapped.memory, mapped.memoryOffset, mapped.length);
}

function errorsIn(log: AtomicBuffer): string[] {
  return distinctErrors(log).map(({ text }) => text.split('\n')[0] as string);
}

function savedErrors({ files }: Platform, directory: string): string {
  const names = files.list(directory).filter((name) => name.endsWith('-error.log'));
  return names.map((name) => new TextDecoder().decode(files.read(`${directory}/${name}`))).join('');
}

describe('a mark file on a simulated host', () => {
  const DIRECTORY = '/var/archive';
  let world: SimulatedWorld;
  let notices: string[];

  beforeEach(() => {
    world = new SimulatedWorld(1);
    notices = [];
    world.platform('host').files.createDirectories(DIRECTORY);
  });

  /** Lets time pass until the promise has settled. @returns what it resolves to, and how long it took. */
  async function timed<T>(promise: Promise<T>): Promise<{ readonly value: T; readonly seconds: number }> {
    const startNs = world.nowNs;
    let isSettled = false;
    const settle = (): void => {
      isSettled = true;
    };
    promise.then(settle, settle);
    await new Promise((resolve) => setImmediate(resolve));
    while (!isSettled) {
      world.step(SECOND_NS / 10);
      await new Promise((resolve) => setImmediate(resolve));
    }
    return { value: await promise, seconds: (world.nowNs - startNs) / SECOND_NS };
  }

  function claim(platform: Platform, more: Partial<MarkFileOptions> = {}): Promise<MarkFile> {
    return claimMarkFile(platform, { ...optionsIn(DIRECTORY, notices), ...more });
  }

  /** Starts a server in a new process. */
  async function start(): Promise<{ readonly platform: SimulatedPlatform; readonly markFile: MarkFile }> {
    const platform = world.platform('host');
    const markFile = await claim(platform);
    markFile.signalReady(VERSION, platform.clock.epochMs());
    return { platform, markFile };
  }

  it('names its owner while it runs, and -1 as its last activity after it has closed', async () => {
    const { platform, markFile } = await start();
    const buffer = bufferOf(world.platform('host'), markFile.path);
    expect([buffer.getBigInt64(0), buffer.getInt32(LAYOUT.version)]).toEqual([MESSAGE_HEADER, VERSION]);
    expect(buffer.getInt64(LAYOUT.pid)).toBe(platform.host.pid);
    world.step(SECOND_NS);
    markFile.updateActivity(platform.clock.epochMs());
    expect(buffer.getInt64(LAYOUT.activityTimestamp)).toBe(platform.clock.epochMs());
    markFile.close();
    markFile.close();
    expect(buffer.getInt64(LAYOUT.activityTimestamp)).toBe(-1);
    expect((await timed(start())).seconds).toBe(0);
  });

  it('is not ready before its version was written', async () => {
    const markFile = await claim(world.platform('host'));
    const buffer = bufferOf(world.platform('host'), markFile.path);
    expect(buffer.getInt32(LAYOUT.version)).toBe(0);
    markFile.signalReady(VERSION, 1);
    expect(buffer.getInt32(LAYOUT.version)).toBe(VERSION);
  });

  it('cannot be claimed while its owner starts or runs', async () => {
    const markFile = await claim(world.platform('host'));
    const error = { code: 'ACTIVE_MARK_FILE', message: expect.stringContaining(markFile.path) };
    await expect(start()).rejects.toMatchObject(error);
    markFile.signalReady(VERSION, world.platform('host').clock.epochMs());
    await expect(start()).rejects.toMatchObject(error);
  });

  it.each(['while it ran', 'while it started'])(
    'can be claimed immediately after its owner was killed %s',
    async (when) => {
      const platform = world.platform('host');
      const markFile = await claim(platform);
      if (when === 'while it ran') {
        markFile.signalReady(VERSION, platform.clock.epochMs());
      }
      platform.crash();
      expect((await timed(start())).seconds).toBe(0);
    },
  );

  it('is closed when the process of its owner exits', async () => {
    const { platform, markFile } = await start();
    platform.exit();
    const buffer = bufferOf(world.platform('host'), markFile.path);
    expect(buffer.getInt64(LAYOUT.activityTimestamp)).toBe(-1);
  });

  describe('of an owner without a lock, such as Java Aeron, or one in another container', () => {
    /** Writes the header of such an owner. */
    async function otherOwner(activityTimestamp: bigint, pid: number): Promise<AtomicBuffer> {
      const { markFile } = await start();
      markFile.close();
      const buffer = bufferOf(world.platform('host'), markFile.path);
      buffer.putInt64(LAYOUT.pid, pid);
      buffer.putBigInt64(LAYOUT.activityTimestamp, activityTimestamp);
      return buffer;
    }

    const nowMs = (): bigint => BigInt(world.platform('host').clock.epochMs());
    const DEAD_PID = 999_999;

    it('is detected as active by its next heartbeat', async () => {
      const buffer = await otherOwner(nowMs(), DEAD_PID);
      const { scheduler } = world.platform('host');
      const beat = (): void => {
        buffer.putBigInt64(LAYOUT.activityTimestamp, nowMs());
        scheduler.after(1000, beat, true);
      };
      beat();
      const failure = await timed(start().catch((error: unknown) => error));
      expect(failure.value).toMatchObject({ code: 'ACTIVE_MARK_FILE' });
      expect(failure.seconds).toBeLessThan(1.5);
    });

    it('can be claimed 10 s after its last heartbeat', async () => {
      await otherOwner(nowMs() - 4000n, DEAD_PID);
      const { seconds } = await timed(start());
      expect(seconds).toBeGreaterThan(5);
      expect(seconds).toBeLessThan(7);
      expect(notices).toContainEqual(
        expect.stringContaining("waiting to check whether the mark file's previous owner is still running"),
      );
    });

    it('can be claimed after 10 s without a heartbeat if its clock was ahead', async () => {
      await otherOwner(nowMs() + 3_600_000n, DEAD_PID);
      expect((await timed(start())).seconds).toBeCloseTo(10, 0);
    });

    it.each([-1n ^ (1n << 60n), 2n ** 60n + 1n])(
      'can be claimed if corruption has made its timestamp %s',
      async (time) => {
        await otherOwner(time, DEAD_PID);
        expect((await timed(start())).seconds).toBeLessThan(11);
      },
    );

    it('can be claimed if its start was interrupted, but not if it is still starting', async () => {
      await otherOwner(INT64_MAX, DEAD_PID);
      const { value, seconds } = await timed(start());
      expect(seconds).toBeCloseTo(10, 0);
      value.markFile.close();
      await otherOwner(INT64_MAX, world.platform('host').host.pid);
      await expect(timed(start())).rejects.toThrow('another process is starting');
    });

    it('stops waiting when it is aborted', async () => {
      await otherOwner(nowMs(), DEAD_PID);
      const abort = new AbortController();
      const claimed = claim(world.platform('host'), { signal: abort.signal });
      abort.abort(new Error('no longer wanted'));
      await expect(timed(claimed)).rejects.toThrow('no longer wanted');
    });
  });

  describe('with errors of the last run', () => {
    async function recordAndCrash(...messages: (string | Error)[]): Promise<void> {
      const { platform, markFile } = await start();
      const log = new DistinctErrorLog(markFile.errorLog, platform.clock);
      for (const message of messages) {
        log.record(typeof message === 'string' ? new Error(message) : message);
      }
      platform.crash();
    }

    it('moves them to a text file', async () => {
      await recordAndCrash('disk is slow', 'client is gone');
      const { platform, markFile } = await start();
      expect(errorsIn(markFile.errorLog)).toEqual([]);
      expect(savedErrors(platform, DIRECTORY)).toMatch(/disk is slow[\s\S]*client is gone/);
      expect(notices).toContainEqual(expect.stringContaining('errors from the previous run saved to'));
    });

    it('raises no alarm for old warnings, unless an error is among them', async () => {
      const warning = Object.assign(new Error('election started'), { category: 'WARN' });
      await recordAndCrash(warning);
      await recordAndCrash(warning, 'the peer has said: WARN - late');
      expect(notices.join()).not.toMatch(/warning/i);
      const { platform } = await start();
      expect(notices).toContainEqual(expect.stringContaining('errors from the previous run'));
      expect(savedErrors(platform, DIRECTORY)).toMatch(/election started[\s\S]*election started/);
    });

    it('starts although the disk is full, and saves all errors once there is space', async () => {
      await recordAndCrash('old');
      const volume = world.host('host').disk.volumeOf(DIRECTORY);
      const { capacity } = volume;
      volume.capacity = volume.used;
      await recordAndCrash('new');
      expect(notices).toContainEqual(expect.stringMatching(/failed to save the previous run's errors.*ENOSPC/));
      volume.capacity = capacity;
      const { platform } = await start();
      expect(savedErrors(platform, DIRECTORY)).toMatch(/Error: old[\s\S]*Error: new/);
    });
  });

  it('converts a file with an old layout', async () => {
    const { files, clock } = world.platform('host');
    const old = AtomicBuffer.allocate(LENGTH);
    old.setMemory(0, 400, 0x55);
    old.putInt32(OLD_LAYOUT.version, VERSION);
    old.putInt64(OLD_LAYOUT.activityTimestamp, clock.epochMs() - 60_000);
    new DistinctErrorLog(old.slice(8192, LENGTH - 8192), clock).record(new Error('from an old release'));
    files.write(`${DIRECTORY}/archive-mark.dat`, old.bytes);
    const platform = world.platform('host');
    const checkExisting = (buffer: AtomicBuffer): MarkFileLayout | undefined =>
      buffer.getBigInt64(0) === MESSAGE_HEADER ? undefined : OLD_LAYOUT;
    const { buffer } = await claim(platform, { checkExisting });
    expect([buffer.getBigInt64(0), buffer.getInt32(LAYOUT.version)]).toEqual([MESSAGE_HEADER, 0]);
    expect(buffer.getInt64(LAYOUT.activityTimestamp)).toBeGreaterThan(clock.epochMs());
    expect(buffer.getInt64(LAYOUT.pid)).toBe(platform.host.pid);
    expect(buffer.subarray(136, 264).every((byte) => byte === 0)).toBe(true);
    expect(savedErrors(platform, DIRECTORY)).toContain('from an old release');
  });

  it('stays as it is if this release cannot use it', async () => {
    const { markFile } = await start();
    markFile.close();
    const platform = world.platform('host');
    const before = platform.files.read(markFile.path);
    const checkExisting = (): never => {
      throw new Error('version 9 is too new');
    };
    await expect(claim(platform, { checkExisting })).rejects.toThrow('version 9 is too new');
    expect(Buffer.compare(platform.files.read(markFile.path), before)).toBe(0);
  });

  it.each([
    ['is deleted', undefined],
    ['gets the version for failed starts', -1],
  ])('%s if its first start fails', async (_what, failedVersion) => {
    const platform = world.platform('host');
    const options = { ...optionsIn(DIRECTORY), ...(failedVersion !== undefined && { failedVersion }) };
    const failing = startWithMarkFile(platform, options, async () => {
      throw new Error('no driver');
    });
    await expect(failing).rejects.toThrow('no driver');
    const version =
      platform.files.kind(options.path) === 'file'
        ? bufferOf(platform, options.path).getInt32(LAYOUT.version)
        : undefined;
    expect(version).toBe(failedVersion);
    expect((await timed(start())).seconds).toBe(0);
  });

  it('has a link file in the directory of the server if it lies elsewhere', () => {
    const { files } = world.platform('host');
    const link = `${DIRECTORY}/archive-mark.lnk`;
    updateMarkFileLink(files, link, DIRECTORY, '/dev/shm/../shm');
    expect(new TextDecoder().decode(files.read(link))).toBe('/dev/shm');
    expect(findMarkDirectory(files, link, DIRECTORY)).toBe('/dev/shm');
    updateMarkFileLink(files, link, DIRECTORY, `${DIRECTORY}/.`);
    expect(files.kind(link)).toBe('none');
    expect(findMarkDirectory(files, link, DIRECTORY)).toBe(DIRECTORY);
  });
});

/** Every call of the file APIs is counted, and one fails. */
class FailingFiles {
  callCount = 0;
  readonly #failingCall: number;

  constructor(failingCall: number) {
    this.#failingCall = failingCall;
  }

  platform(platform: Platform): Platform {
    return { ...platform, files: this.#wrap(platform.files), mapper: this.#wrap(platform.mapper) };
  }

  #wrap<T extends object>(port: T): T {
    return new Proxy(port, {
      get: (target, name) => {
        const member: unknown = Reflect.get(target, name, target);
        if (typeof member !== 'function') {
          return member;
        }
        return (...values: unknown[]): unknown => {
          // A call that releases a resource does not fail: nothing could be done about it.
          if (name !== 'close' && name !== 'unmap' && this.callCount++ === this.#failingCall) {
            throw Object.assign(new Error(`ENOSPC: told to fail, ${String(name)}`), { code: 'ENOSPC' });
          }
          const result: unknown = Reflect.apply(member, target, values);
          return name === 'open' || name === 'map' ? this.#wrap(result as object) : result;
        };
      },
    });
  }
}

const DISKS: readonly (readonly [string, () => { readonly platform: Platform; readonly directory: string }])[] = [
  [
    'simulated',
    () => {
      const platform = new SimulatedWorld(1).platform('host');
      platform.files.createDirectories('/var/archive');
      return { platform, directory: '/var/archive' };
    },
  ],
  ['real', () => ({ platform: nodePlatform(), directory: mkdtempSync(join(tmpdir(), 'aeron-mark-')) })],
];

describe.each(DISKS)('a mark file on a %s disk', (name, makeDisk) => {
  const { platform, directory } = makeDisk();

  afterAll(() => {
    if (name === 'real') {
      rmSync(directory, { recursive: true, force: true });
    }
  });

  /** Starts, records an error, and exits. @returns whether the start succeeded. */
  async function run(on: Platform, message: string): Promise<boolean> {
    try {
      await startWithMarkFile(on, optionsIn(directory), async (markFile) => {
        markFile.signalReady(VERSION, on.clock.epochMs());
        new DistinctErrorLog(markFile.errorLog, on.clock).record(new Error(message));
        markFile.close();
      });
      return true;
    } catch {
      return false;
    }
  }

  it.each(['new', 'existing'])(
    'can be claimed after any single file call of a start has failed: %s file',
    async (age) => {
      let isExhausted = false;
      for (let failingCall = 0; !isExhausted; failingCall++) {
        platform.files.deleteTree(directory);
        platform.files.createDirectories(directory);
        if (age === 'existing') {
          expect(await run(platform, 'first')).toBe(true);
        }
        const failing = new FailingFiles(failingCall);
        await run(failing.platform(platform), 'second');
        expect(await run(platform, 'third')).toBe(true);
        const markFile = await claimMarkFile(platform, optionsIn(directory));
        markFile.close();
        expect(savedErrors(platform, directory)).toMatch(age === 'existing' ? /first[\s\S]*third/ : /third/);
        isExhausted = failing.callCount <= failingCall;
      }
    },
  );

  it('is locked by its owner', async () => {
    const markFile = await claimMarkFile(platform, optionsIn(directory));
    await expect(claimMarkFile(platform, optionsIn(directory))).rejects.toMatchObject({ code: 'ACTIVE_MARK_FILE' });
    const header = new MarkFileHeader(markFile.buffer, LAYOUT);
    expect(header.hasMatchingLockMarker(lockScopeOf(platform.host))).toBe(true);
    markFile.close();
    expect(thrownCode(() => platform.files.read(markFile.path))).toBeUndefined();
  });
});

const ownsLocks = itUnless(NOT_POSIX);

ownsLocks('a mark file can be claimed at once after its owner was killed with SIGKILL', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-mark-'));
  const script = join(__dirname, '..', 'testing', 'mark-file-owner.ts');
  const owner = new Child(script, [JSON.stringify(optionsIn(directory))], { execArgv: ['--import', 'tsx'] });
  try {
    await until(
      () => owner.stdout !== '',
      () => `the claim of the owner: ${owner.stderr}`,
    );
    await expect(claimMarkFile(nodePlatform(), optionsIn(directory))).rejects.toMatchObject({
      code: 'ACTIVE_MARK_FILE',
    });
    owner.signal('SIGKILL');
    await owner.exited;
    const notices: string[] = [];
    (await claimMarkFile(nodePlatform(), optionsIn(directory, notices))).close();
    expect(notices).toEqual([]); // it did not have to wait
  } finally {
    owner.signal('SIGKILL');
    rmSync(directory, { recursive: true, force: true });
  }
});
