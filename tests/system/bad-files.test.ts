// SPDX-License-Identifier: Apache-2.0
/**
 * CnC files that are missing, truncated, corrupt, of another version, or left by a dead driver. Clients and drivers
 * must reject each with a typed error that names file and value, and never crash.
 */

import { copyFileSync, existsSync, mkdirSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Aeron, DriverDirectory } from '@aeron/client';
import { type AeronError, isAeronError } from '@aeron/core';
import { seedOf } from '../support/seed.ts';
import { SystemFixture, stopDriver, withFixture } from '../support/system-fixture.ts';
import { until } from '../support/until.ts';
import { variants } from '../support/variants.ts';

jest.setTimeout(120_000);

const WAIT_MS = 60;
const VERSION_OFFSET = 0;
const ANYWHERE = [-1, 0x7fffffff, -0x80000000];
/**
 * Name in error messages, offset in the file, and impossible values. Only the driver uses the error log, so any length
 * is valid.
 */
const FIELDS = [
  { name: 'toDriverBufferLength', offset: 4, impossible: [...ANYWHERE, 0, 1, 12345] },
  { name: 'toClientsBufferLength', offset: 8, impossible: [...ANYWHERE, 0, 1, 12345] },
  { name: 'countersMetadataBufferLength', offset: 12, impossible: [...ANYWHERE, 0, 1, 12345] },
  { name: 'countersValuesBufferLength', offset: 16, impossible: [...ANYWHERE, 0, 1, 12345] },
  { name: 'errorLogBufferLength', offset: 20, impossible: [...ANYWHERE, 0] },
  { name: 'filePageSize', offset: 48, impossible: [...ANYWHERE, 1, 2048, 12345] },
];
const RANDOM_FILES = 40;

/** A fixture with the CnC file of a driver that has just exited. Its heartbeat has expired. */
let fixture: SystemFixture;
let sound: string;

beforeAll(async () => {
  fixture = new SystemFixture();
  const directory = fixture.newDirectory();
  const driver = await fixture.startDriver(directory, { 'aeron.counters.buffer.length': '1m' });
  sound = join(fixture.directory, 'sound-cnc.dat');
  copyFileSync(join(directory, 'cnc.dat'), sound);
  await stopDriver(driver);
  const { directory: copy } = corrupt(() => undefined);
  const { heartbeatTimestampMs } = new DriverDirectory(copy).driverInfo();
  await until(() => Date.now() - heartbeatTimestampMs > WAIT_MS, 'the heartbeat to grow old');
});

afterAll(() => fixture.close());

/** Creates a directory with a modified copy of the valid file. @returns both paths. */
function corrupt(change: (file: string) => void): { directory: string; file: string } {
  const directory = fixture.newDirectory();
  mkdirSync(directory);
  const file = join(directory, 'cnc.dat');
  copyFileSync(sound, file);
  change(file);
  return { directory, file };
}

function patch(file: string, offset: number, value: number): void {
  const content = readFileSync(file);
  content.writeInt32LE(value, offset);
  writeFileSync(file, content);
}

async function connectError(aeronDirectoryName: string, driverTimeoutMs = WAIT_MS): Promise<AeronError> {
  const error: unknown = await Aeron.connect({ aeronDirectoryName, driverTimeoutMs }).then(
    async (aeron) => {
      await aeron.close();
      return new Error('connected');
    },
    (reason: unknown) => reason,
  );
  if (!isAeronError(error)) {
    throw error;
  }
  return error;
}

describe('a client', () => {
  it('waits for another driver if the last one is gone, and reports it', async () => {
    const { directory } = corrupt(() => undefined);
    const error = await connectError(directory);
    expect(error).toMatchObject({
      code: 'DRIVER_TIMEOUT',
      message: expect.stringMatching(/no driver heartbeat.*ageMs=\d/),
    });
  });

  it('reports a missing file with its path', async () => {
    const directory = fixture.newDirectory();
    expect(await connectError(directory)).toMatchObject({
      code: 'DRIVER_TIMEOUT',
      message: expect.stringContaining(`CnC file not found: path=${directory}/cnc.dat`),
    });
  });

  it.each([0, 1, 100, 128])(
    'waits for the rest of a file of %i bytes, which a driver may be creating',
    async (length) => {
      const { directory, file } = corrupt((path) => truncateSync(path, length));
      expect(await connectError(directory)).toMatchObject({
        code: 'DRIVER_TIMEOUT',
        message: expect.stringContaining(`path=${file} length=${length}`),
      });
    },
  );

  it.each([129, 4096, 1024 * 1024, 3 * 1024 * 1024])('rejects a file of %i bytes', async (length) => {
    const { directory, file } = corrupt((path) => truncateSync(path, length));
    const error = await connectError(directory);
    expect(error.code).toBe('CNC_CORRUPT');
    expect(error.message).toContain(file);
    expect(error.message).toContain(String(length));
  });

  it.each(FIELDS.flatMap(({ name, offset, impossible }) => impossible.map((value) => ({ name, offset, value }))))(
    'rejects $name=$value',
    async ({ name, offset, value }) => {
      const { directory, file } = corrupt((path) => patch(path, offset, value));
      const error = await connectError(directory);
      expect(error.code).toBe('CNC_CORRUPT');
      expect(error.message).toContain(file);
      // The length is valid, but the file is too short for the sum of all lengths.
      expect(error.message).toMatch(new RegExp(`${name}=${value}\\b|length=${statSync(file).size}`));
    },
  );

  it.each([
    [0x010000, 'file=1.0.0'],
    [0x090100, 'file=9.1.0'],
    [0x000100, 'driverVersion=0.1.0'],
  ])('rejects version %i immediately', async (version, words) => {
    const { directory, file } = corrupt((path) => patch(path, VERSION_OFFSET, version));
    const startMs = Date.now();
    const error = await connectError(directory, 60_000);
    expect(Date.now() - startMs).toBeLessThan(30_000);
    expect(error.code).toBe('CNC_VERSION');
    expect(error.message).toContain(words);
    expect(error.message).toContain(file);
  });

  it('fails only with typed errors, for any content of the file', async () => {
    for (let seed = 1; seed <= RANDOM_FILES; seed++) {
      const { directory } = corrupt((path) => scramble(path, seedOf(seed)));
      const error = await connectError(directory, 20);
      expect(['CNC_CORRUPT', 'CNC_VERSION', 'DRIVER_TIMEOUT', 'CONFIGURATION']).toContain(error.code);
    }
  });
});

/** Writes random values into the first fields. Mostly keeps the version. */
function scramble(file: string, seed: number): void {
  let state = seed * 0x9e3779b1;
  const random = (): number => {
    state = Math.imul(state ^ (state >>> 15), 0x85ebca6b) + seed;
    return state ^ (state >>> 13);
  };
  const content = readFileSync(file);
  for (let offset = seed % 5 === 0 ? 0 : 4; offset < 64; offset += 4) {
    if ((random() & 3) === 0) {
      content.writeInt32LE(random() | 0, offset);
    }
  }
  writeFileSync(file, content);
}

describe('a driver', () => {
  const corruptions: [string, (file: string) => void, string, string][] = [
    ['cut off', (file: string) => truncateSync(file, 1024 * 1024), 'CNC_CORRUPT', 'length=1048576'],
    ['corrupt', (file: string) => patch(file, 4, 777), 'CNC_CORRUPT', 'toDriverBufferLength=777'],
    ['of another version', (file: string) => patch(file, VERSION_OFFSET, 0x070000), 'CNC_VERSION', 'file=7.0.0'],
  ];
  it.each(variants(corruptions, ([what]) => what === 'cut off'))(
    'reports a file that is %s, suggests a fix, and changes nothing',
    async (_what, change, code, words) => {
      const { directory, file } = corrupt(change);
      const before = readFileSync(file);
      const { code: status, stderr } = await fixture.launchDriver(directory).ended;
      expect(status).toBe(1);
      for (const word of [code, words, file, 'aeron.dir.delete.on.start']) {
        expect(stderr).toContain(word);
      }
      expect(readFileSync(file).equals(before)).toBe(true);
      const next = await fixture.startDriver(directory, { 'aeron.dir.delete.on.start': 'true' });
      await stopDriver(next);
      expect(existsSync(directory)).toBe(false);
    },
  );

  it('rejects the directory of a running driver, which is not affected @weekly', async () => {
    await withFixture(async (own) => {
      const directory = own.newDirectory();
      const driver = await own.startDriver(directory);
      const client = await own.startClient(directory);
      const publication = await client.publication(1001);
      const { code, stderr } = await own.launchDriver(directory).ended;
      expect(code).toBe(1);
      expect(stderr).toContain(
        `ACTIVE_DRIVER: active media driver detected: pid=${driver.pid} path=${directory}/cnc.dat: stop that driver (send SIGTERM to that process)`,
      );
      await client.subscription(1001);
      await client.call('publish', { handle: publication, publisher: 1, count: 100 });
      expect(await client.call('status')).toMatchObject({ isClosed: false, errors: [] });
      await stopDriver(driver);
    });
  });

  it('rejects a path that is a file, or a directory with other files', async () => {
    const file = join(fixture.createDirectory(), 'file');
    writeFileSync(file, 'x');
    expect(await fixture.launchDriver(file).ended).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(`FILE_ACCESS: aeron.dir must be a directory: aeron.dir=${file}`),
    });
    expect(await fixture.launchDriver(dirname(file), { 'aeron.dir.delete.on.start': 'true' }).ended).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/FILE_ACCESS: refusing to delete .* contains file/),
    });
    expect(readFileSync(file, 'utf8')).toBe('x');
  });
});
