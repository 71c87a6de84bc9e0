// SPDX-License-Identifier: Apache-2.0
/** The log of a server program, and outputs that take no more. */
import { execFileSync } from 'node:child_process';
import { closeSync, fstatSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Child } from '../support/child.ts';
import { itUnless, NOT_LINUX } from '../support/skips.ts';
import { until } from '../support/until.ts';

const FLOOD = join(__dirname, 'programs', 'log-flood.mjs');
const STALLED = join(__dirname, 'programs', 'stalled-pool.mjs');
const FAILING = join(__dirname, 'programs', 'failing-server.mjs');
const SOURCES = join(__dirname, 'programs', 'log-sources.mjs');
const AERONMD = join(__dirname, '../../packages/driver/dist/bin/aeronmd.js');
const LIMIT_MS = 60_000;
const directory = mkdtempSync(join(tmpdir(), 'aeron-log-'));
const onLinux = itUnless(NOT_LINUX);
let child: Child | undefined;

jest.setTimeout(2 * LIMIT_MS);
afterEach(() => void child?.signal('SIGKILL'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const printed = (text: string) => until(() => child?.output.includes(text) === true, text, LIMIT_MS);
const recordsOf = (text: string) =>
  text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));

function openUnreadPipe(): number {
  execFileSync('mkfifo', [join(directory, 'pipe')]);
  return openSync(join(directory, 'pipe'), 'r+');
}

onLinux.each([
  ['a full disk', () => openSync('/dev/full', 'w')],
  ['a blocked pipe', openUnreadPipe],
  ['a closed pipe', () => undefined],
])('with %s, a server goes on, and ends after SIGTERM', async (_, open) => {
  const descriptor = open();
  child = new Child(FLOOD, [], { stdout: descriptor ?? 'pipe', env: { ...process.env, PRINTS: 'true' } });
  child.process.stdout?.destroy();
  await printed('flooded');
  child.signal('SIGTERM');
  expect(await child.exited).toEqual({ code: 0, signal: null });
  if (descriptor !== undefined) {
    closeSync(descriptor);
  }
});

onLinux("a log file gets its records while a stalled disk holds all threads of Node's pool", async () => {
  const [path, stalled] = [join(directory, 'server.log'), join(directory, 'stalled')];
  execFileSync('mkfifo', [stalled]);
  const descriptor = openSync(path, 'a');
  child = new Child(STALLED, [stalled], { stdout: descriptor });
  closeSync(descriptor);
  await until(() => readFileSync(path, 'utf8').includes('the last record'), 'the last record', LIMIT_MS);
  expect(readFileSync(path, 'utf8').match(/the \w+ record/g)).toEqual(['the first record', 'the last record']);
});

onLinux('a reader that comes back gets whole lines, and the number of those that were dropped', async () => {
  child = new Child(FLOOD, ['--log-format=json']);
  child.process.stdout?.pause();
  await printed('flooded');
  child.process.stdout?.resume();
  await printed('LOG_DROPPED');
  child.signal('SIGTERM');
  const records = recordsOf((await child.ended).stdout);
  const keptCount = records.findIndex(({ code }) => code === 'LOG_DROPPED');
  expect(keptCount).toBeLessThan(1000);
  expect(records[keptCount + 1].fields.index).toBe(keptCount + records[keptCount].fields.count);
});

onLinux("aeronmd logs its start and its stop, and warns of no setting that has Aeron's default", async () => {
  const aeronDirectory = join(directory, 'driver');
  const env = { ...process.env, AERON_DIR: aeronDirectory, AERON_ENABLE_EXPERIMENTAL_FEATURES: 'false' };
  child = new Child(AERONMD, ['--log-format', 'json'], { env });
  await printed('STARTED');
  child.signal('SIGTERM');
  const { stdout, stderr } = await child.ended;
  expect(stderr).toBe('');
  expect(recordsOf(stdout)).toMatchObject([
    { time: expect.stringMatching(/^\d{4}-.*Z$/), level: 'info', component: 'driver', fields: { aeronDirectory } },
    { code: 'STOPPING', fields: { signal: 'SIGTERM' } },
    { code: 'STOPPED' },
  ]);
});

onLinux('--log-level hides the lower levels', async () => {
  child = new Child(FLOOD, ['--log-level=warn', '-Daeron.log.formta=json']);
  await printed('flooded');
  child.signal('SIGTERM');
  expect(await child.ended).toMatchObject({ stdout: '', stderr: expect.stringMatching(/Z WARN .*unknown setting/) });
});

it.each([
  ['WAITING', /^server: TIMEOUT: too late\n$/],
  ['STARTED', /^\S+Z ERROR server: TIMEOUT: too late \[TIMEOUT\]\n$/],
])('the error that stops a server is a log message only after its start: %s', async (code, line) => {
  child = new Child(FAILING, ['--log-level=warn'], { env: { ...process.env, LAST_CODE: code } });
  expect(await child.ended).toMatchObject({ code: 1, stderr: expect.stringMatching(line) });
});

onLinux.each([
  ['text', true],
  ['json', true],
  ['text', false],
])('a %s line has a priority only if its output is the journal: %s', async (format, isJournal) => {
  const path = join(directory, `journal-${format}-${isJournal}`);
  const descriptor = openSync(path, 'a');
  const { dev, ino } = fstatSync(descriptor, { bigint: true });
  const env = { ...process.env, JOURNAL_STREAM: `${dev}:${isJournal ? ino : ino + 1n}` };
  child = new Child(SOURCES, ['--log-format', format], { env, stdout: descriptor, stderr: descriptor });
  closeSync(descriptor);
  await child.exited;
  const lines = readFileSync(path, 'utf8').trimEnd().split('\n');
  expect(lines).toHaveLength(format === 'text' ? 20 : 17);
  for (const line of lines) {
    expect([line, /^<(\d)>/.exec(line)?.[1]]).toEqual([line, isJournal ? /priority (\d)/.exec(line)?.[1] : undefined]);
  }
});
