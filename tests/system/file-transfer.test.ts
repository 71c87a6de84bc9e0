// SPDX-License-Identifier: Apache-2.0
/** Tests `npm start` as users run it: to its end, with invalid files, and interrupted. */
import { createHash, randomBytes } from 'node:crypto';
import { existsSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Child, type Ended } from '../support/child.ts';
import { findProcesses } from '../support/proc.ts';
import { itUnless, NOT_LINUX } from '../support/skips.ts';
import { until } from '../support/until.ts';
import { variants } from '../support/variants.ts';

const SCRIPT = join(__dirname, '..', '..', 'samples', 'dist', 'file-transfer.js');
const onlyWithProc = itUnless(NOT_LINUX);
/** Default size of a terminal. */
const SCREEN_LINES = 24;
const LONG_LENGTH = 1024 * 1024 * 1024;

jest.setTimeout(120_000);

let directory: string;
const started: Child[] = [];

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'aeron-file-transfer-'));
});

afterAll(async () => {
  await Promise.all(started.filter((child) => child.isRunning).map((child) => child.kill()));
  rmSync(directory, { recursive: true });
});

function transfer(...args: string[]): Child {
  const child = new Child(SCRIPT, args);
  started.push(child);
  return child;
}

function file(name: string, content: Uint8Array): string {
  const path = join(directory, name);
  writeFileSync(path, content);
  return path;
}

/** A file that takes long enough to be interrupted. It is sparse, so it needs no disk space. */
function longFile(): string {
  const path = file('long.bin', Buffer.alloc(0));
  truncateSync(path, LONG_LENGTH);
  return path;
}

function directoryOf(child: Child): string {
  return /^media driver in (.+)$/m.exec(child.stdout)?.[1] ?? 'no directory was named';
}

/** Running receiver processes of the driver in this directory. */
function receiversOf(directory: string): number[] {
  return findProcesses('cmdline', `file-transfer-receiver.js\0${directory}`);
}

async function expectNothingLeft(child: Child): Promise<void> {
  const directory = directoryOf(child);
  expect(existsSync(directory)).toBe(false);
  await until(() => receiversOf(directory).length === 0, 'the receiver has gone');
}

function expectIntact({ code, stdout, stderr }: Ended, content: Uint8Array): void {
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  const sum = createHash('sha256').update(content).digest('hex').slice(0, 16);
  for (const route of ['IPC', 'UDP']) {
    const part = stdout.slice(stdout.indexOf(`\n${route}: sending `));
    expect(part).toMatch(/^\d+\.\d MiB in \d+\.\d\d s: \d+ MiB\/s$/m);
    expect(part).toMatch(/^round trips in µs: p50 [\d.]+ {2}p90 [\d.]+ {2}p99 [\d.]+ {2}p99.9 [\d.]+ {2}max [\d.]+$/m);
    expect(part).toMatch(new RegExp(`^The file arrived intact: sha256 ${sum}…$`, 'm'));
  }
  expect(stdout).toMatch(new RegExp(`\nArchive: .*[^]*\nThe replay arrived intact: sha256 ${sum}…\n$`));
  expect(stdout.split('\n').length).toBeLessThan(SCREEN_LINES);
}

describe('npm start', () => {
  // The step `start` of CI transfers a long file.
  it.each(variants([0, 3_000_001], (length) => length === 0))(
    'transfers a file of %i bytes and compares its checksum @weekly',
    async (length) => {
      const content = randomBytes(length);
      const child = transfer(file(`of-${length}.bin`, content));
      expectIntact(await child.ended, content);
      expect(child.stdout).not.toContain('\u001b');
      await expectNothingLeft(child);
    },
  );

  it('reports a missing file and a missing argument', async () => {
    const missing = join(directory, 'missing.bin');
    expect(await transfer(missing).ended).toMatchObject({
      code: 2,
      stderr: `cannot read the file: ${missing} (ENOENT)\n`,
      stdout: '',
    });
    expect(await transfer(directory).ended).toMatchObject({ code: 2, stderr: `not a file: ${directory}\n` });
    expect(await transfer('--help').ended).toMatchObject({ code: 2, stderr: expect.stringMatching(/^usage: /) });
  });

  it.each(['SIGINT', 'SIGTERM'] as const)('leaves no files or processes behind after %s @weekly', async (signal) => {
    const child = transfer(longFile());
    await until(() => child.stdout.includes('MiB/s'), 'it is under way');
    child.signal(signal);
    expect(await child.ended).toMatchObject({ code: 130, stderr: '' });
    await expectNothingLeft(child);
  });

  it('exits when its output pipe is closed @weekly', async () => {
    const child = transfer(longFile());
    await until(() => child.stdout.includes('sending'), 'it is under way');
    child.process.stdout?.destroy();
    expect(await child.ended).toMatchObject({ code: 130, stderr: '' });
    await expectNothingLeft(child);
  });

  onlyWithProc('fails when the receiver dies @weekly', async () => {
    const child = transfer(longFile());
    await until(() => child.stdout.includes('MiB/s'), 'it is under way');
    for (const pid of receiversOf(directoryOf(child))) {
      process.kill(Number(pid), 'SIGKILL');
    }
    expect(await child.ended).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('the receiving process exited early: SIGKILL'),
    });
    await expectNothingLeft(child);
  });

  onlyWithProc('ends its receiver when it is killed @weekly', async () => {
    const child = transfer(longFile());
    await until(() => child.stdout.includes('MiB/s'), 'it is under way');
    const directory = directoryOf(child);
    expect(receiversOf(directory)).toHaveLength(1);
    child.signal('SIGKILL');
    await child.ended;
    await until(() => receiversOf(directory).length === 0, 'the receiver has gone');
    rmSync(directory, { recursive: true, force: true });
  });
});
