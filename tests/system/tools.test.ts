// SPDX-License-Identifier: Apache-2.0
/** Runs the operator tools as published, on the directory of a driver process that has an IPC client. */
import { execFile } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { Aeron, type ExclusivePublication, type Publication, type Subscription } from '@aeron/client';
import { cncFilePath } from '@aeron/codecs/internal';
import { Child, type Ended, Subprocess } from '../support/child.ts';
import { describeUnless, itUnless, NOT_LINUX } from '../support/skips.ts';
import { withFixture } from '../support/system-fixture.ts';
import { runTool } from '../support/tools.ts';
import { UNPRIVILEGED, whyNoPermissions } from '../support/unprivileged.ts';
import { until } from '../support/until.ts';

const BIN = join(__dirname, '..', '..', 'packages', 'driver', 'dist', 'bin');
const GUIDE = join(__dirname, '..', '..', 'docs', 'reference', 'TOOLS.md');
const TOOLS = [
  'aeron-stat',
  'backlog-stat',
  'driver-tool',
  'error-stat',
  'log-inspector',
  'loss-stat',
  'set-controllable-idle-strategy',
  'stream-stat',
];
const STREAM = 1001;

jest.setTimeout(120_000);

const parent = mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'aeron-test-tools-'));
const directory = join(parent, 'aeron-main');
let driver: Child;
let aeron: Aeron;
let publication: Publication;
let exclusive: ExclusivePublication;
let subscription: Subscription;

beforeAll(async () => {
  driver = new Child(join(BIN, 'aeronmd.js'), [
    `-Daeron.dir=${directory}`,
    '-Daeron.threading.mode=SHARED',
    '-Daeron.ipc.term.buffer.length=64k',
    '-Daeron.driver.termination.validator=allow',
  ]);
  await until(() => existsSync(cncFilePath(directory)), 'the driver');
  aeron = await Aeron.connect({ aeronDirectoryName: directory, clientName: 'observed' });
  subscription = await aeron.addSubscription('aeron:ipc', STREAM);
  publication = await aeron.addPublication('aeron:ipc', STREAM);
  exclusive = await aeron.addExclusivePublication('aeron:ipc?alias=orders', STREAM + 1);
  await until(() => publication.isConnected, 'the connection');
  for (const text of ['first', 'second', 'third']) {
    expect(publication.offer(text)).toBeGreaterThan(0);
  }
  expect(subscription.poll(() => undefined, 1)).toBe(1);
  await expect(aeron.addPublication('aeron:udp?endpoint=nowhere', 1)).rejects.toThrow();
});

afterAll(async () => {
  await aeron.close();
  if (driver.isRunning) {
    driver.signal('SIGTERM');
    await driver.ended;
  }
  rmSync(parent, { recursive: true, force: true });
});

function start(tool: string, args: readonly string[], environment: Record<string, string> = {}): Child {
  return new Child(join(BIN, `${tool}.js`), args, { env: { ...process.env, AERON_DIR: directory, ...environment } });
}

const run = (tool: string, ...args: string[]): Promise<Ended> => start(tool, args).ended;

/** Output of a tool that must succeed and print nothing to standard error. */
async function output(tool: string, ...args: string[]): Promise<string> {
  const ended = await run(tool, ...args);
  expect(ended).toMatchObject({ code: 0, stderr: '' });
  return ended.stdout;
}

const json = async (tool: string, ...args: string[]) => JSON.parse(await output(tool, '--json', ...args));

describe('a tool', () => {
  it.each(TOOLS)('%s prints its help @weekly', async (tool) => {
    const [help, rejected] = await Promise.all([output(tool, '--help'), run(tool, '--nonsense')]);
    expect(help).toMatch(new RegExp(`^Usage: ${tool} [\\s\\S]*--json`));
    const stderr = `${tool}: unknown option '--nonsense'\nRun with --help for usage.\n`;
    expect(rejected).toMatchObject({ code: 2, stdout: '', stderr });
  });

  it.each([
    [['stream-stat', 'nonsense'], "unexpected argument 'nonsense'"],
    [['driver-tool', 'pid', 'nonsense'], "unexpected argument 'nonsense'"],
    [['stream-stat', '-d'], "option '-d, --directory <path>' argument missing"],
    [['log-inspector'], "missing required argument 'file'"],
    [
      ['aeron-stat', '-u', 'soon'],
      'CONFIGURATION: invalid setting: --update=soon: expected a duration such as 500ms or 7d (ns, us, ms, s, m, h, d), or a number of ms',
    ],
  ])('reports the error in %j @weekly', async ([tool = '', ...args], problem) => {
    const stderr = `${tool}: ${problem}\nRun with --help for usage.\n`;
    expect(await run(tool, ...args)).toMatchObject({ code: 2, stdout: '', stderr });
  });

  it("accepts Java Aeron's options for help, and prints its version @weekly", async () => {
    const [help, ...others] = await Promise.all(['--help', '-h', '-help', '-?'].map((o) => output('driver-tool', o)));
    expect(others).toEqual([help, help, help]);
    expect(await output('driver-tool', '-v')).toMatch(/^driver-tool <\d+\.\d+\.\d+> git \w+\n$/);
  });

  it('finds the directory by option, property or environment, in this order @weekly', async () => {
    const { pid } = driver;
    const other = { AERON_DIR: join(parent, 'none') };
    for (const args of [['-d', directory], [`-Daeron.dir=${directory}`], ['-Daeron.dir=/none', '-d', directory]]) {
      expect(await start('driver-tool', ['pid', ...args], other).ended).toMatchObject({ code: 0, stdout: `${pid}\n` });
    }
    expect(await output('driver-tool', 'pid')).toBe(`${pid}\n`);
  });

  it('reports what to do if there is no driver @weekly', async () => {
    const { code, stdout, stderr } = await run('stream-stat', '-t', '0', '-d', join(parent, 'aeron-none'));
    expect([code, stdout]).toEqual([1, '']);
    expect(stderr).toMatch(/^stream-stat: CNC_NOT_READY: CnC file not found: path=.*aeron-none\/cnc\.dat\n/);
    expect(stderr).toContain(`aeronmd -Daeron.dir=${join(parent, 'aeron-none')}`);
    expect(stderr).toContain(`Other directories with driver files: ${directory}\n`);
  });

  it('reports a file of another version and a corrupt file @weekly', async () => {
    const broken = join(parent, 'broken');
    mkdirSync(broken);
    const content = readFileSync(cncFilePath(directory));
    content.writeInt32LE(0x010000, 0);
    writeFileSync(cncFilePath(broken), content);
    expect(await run('aeron-stat', '-w', 'false', '-d', broken)).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/CNC_VERSION: .*file=1\.0\.0/),
    });
    content.writeInt32LE(0x000200, 0);
    writeFileSync(cncFilePath(broken), content);
    truncateSync(cncFilePath(broken), 65536);
    expect(await run('aeron-stat', '-w', 'false', '-d', broken)).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/CNC_CORRUPT: .*truncated[\s\S]*aeron\.dir\.delete\.on\.start/),
    });
  });

  itUnless(whyNoPermissions)('reports which user has access', async () => {
    const closed = join(parent, 'closed');
    mkdirSync(closed);
    writeFileSync(cncFilePath(closed), readFileSync(cncFilePath(directory)));
    chmodSync(cncFilePath(closed), 0o000);
    expect(await new Child(join(BIN, 'stream-stat.js'), ['-d', closed], UNPRIVILEGED).ended).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(
        /FILE_ACCESS: failed to map file: EACCES[\s\S]*This user has no permission to read the file/,
      ),
    });
  });

  it('prints times in the time zone of the user @weekly', async () => {
    const { stdout } = await start('error-stat', [], { TZ: 'Asia/Kolkata' }).ended;
    expect(stdout).toMatch(/from \d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{3}\+0530 to /);
    const text = (await start('driver-tool', [], { TZ: 'America/St_Johns' }).ended).stdout;
    expect(text).not.toBe((await start('driver-tool', [], { TZ: 'Asia/Kolkata' }).ended).stdout);
  });

  it('prints what its guide shows @weekly', async () => {
    const dir = join(parent, 'bin');
    mkdirSync(dir);
    for (const tool of TOOLS) {
      writeFileSync(join(dir, tool), `#!/bin/sh\nexec "${process.execPath}" "${join(BIN, tool)}.js" "$@"\n`, {
        mode: 0o755,
      });
    }
    const blocks = [...readFileSync(GUIDE, 'utf8').matchAll(/^```sh\n([\s\S]*?)^```$/gm)].map(
      (match) => match[1] ?? '',
    );
    expect(blocks).toHaveLength(TOOLS.length + 1);
    const path = `${dir}${delimiter}${process.env['PATH']}`;
    for (const block of blocks.filter((text) => !text.includes('set-controllable'))) {
      const environment = { ...process.env, AERON_DIR: directory, PATH: path };
      const { stdout, stderr } = await promisify(execFile)('sh', ['-e', '-c', block], { env: environment });
      expect(stderr).toBe('');
      expect(stdout).not.toBe('');
    }
  });
});

describe('aeron-stat', () => {
  it('prints the counters that the client sees', async () => {
    const text = await output('aeron-stat', 'watch=false');
    const [header, rule, ...lines] = text.split('\n');
    expect(header).toMatch(
      new RegExp(`^\\d\\d:\\d\\d:\\d\\d - Aeron Stat \\(CnC v0\\.2\\.0\\), pid ${driver.pid}, heartbeat age \\d+ms$`),
    );
    expect(rule).toBe('='.repeat(70));
    expect(lines.slice(-2)).toEqual(['--', '']);
    const { registrationId, sessionId } = publication;
    const expected = [
      `128 - pub-pos (concurrent): ${registrationId} ${sessionId} ${STREAM} aeron:ipc`,
      ` - client-heartbeat: id=${aeron.clientId} name=observed `,
    ];
    await until(async () => {
      const found = await output('aeron-stat', '-w', 'false');
      return found.includes(expected[1] ?? '') && / 192 - pub-pos \(concurrent\)/.test(found);
    }, 'the sampled position');
    expect(text).toContain(`64 - sub-pos: ${subscription.registrationId} ${sessionId} ${STREAM} aeron:ipc @0`);
  });

  it('filters counters, as text and as JSON @weekly', async () => {
    const { counters } = await json('aeron-stat', 'watch=false', 'type=^[1-9]', `session=^${exclusive.sessionId}$`);
    const labels = counters
      .map(({ label }: { label: string }) => label.split(':')[0])
      .filter((label: string) => label !== 'Limit reached');
    expect(labels).toEqual(['Datagram transport', 'client-heartbeat', 'pub-pos (exclusive)', 'pub-lmt', 'log-mem']);
    expect(counters.at(-2).key).toEqual({
      registrationId: exclusive.registrationId,
      sessionId: exclusive.sessionId,
      streamId: STREAM + 1,
      channel: 'aeron:ipc?alias=orders',
    });
  });

  it('rejects unknown arguments @weekly', async () => {
    for (const [argument, message] of [
      ['nonsense', 'name=pattern format'],
      ['colour=red', "Unrecognised argument: 'colour=red'"],
      ['type=(', 'invalid regular expression: type=('],
      ['-u0', 'update=0'],
      ['-wmaybe', 'watch=maybe'],
      ['-tsoon', '--timeout=soon: expected a duration'],
    ] as const) {
      const { code, stdout, stderr } = await run('aeron-stat', argument);
      expect([code, stdout]).toEqual([2, '']);
      expect(stderr).toContain(message);
    }
  });

  it.each([
    ['SIGINT', 130],
    ['SIGTERM', 143],
  ] as const)('repeats its output as plain text in a pipe, until %s @weekly', async (signal, status) => {
    const stat = start('aeron-stat', ['-u', '50', 'type=^1$']);
    await until(() => stat.stdout.split('--\n').length > 3, 'three looks');
    stat.signal(signal);
    const { code, stdout, stderr } = await stat.ended;
    expect([code, stderr]).toEqual([status, '']);
    expect(stdout).not.toContain('\u001b');
    expect(stdout.endsWith('--\n')).toBe(true);
  });

  it('exits when its output pipe is closed @weekly', async () => {
    const stat = start('aeron-stat', ['-u', '20']);
    await until(() => stat.stdout !== '', 'the first look');
    stat.process.stdout?.destroy();
    expect(await stat.ended).toMatchObject({ code: 0, stderr: '' });
  });

  it('waits for a driver that is starting, and follows its successor @weekly', async () => {
    const late = join(parent, 'aeron-late');
    const stat = start('aeron-stat', ['-u', '50', '-t', '30000', '-d', late, 'type=^0$', 'identity=^0$']);
    const startDriver = async () => {
      const child = new Child(join(BIN, 'aeronmd.js'), [
        `-Daeron.dir=${late}`,
        '-Daeron.dir.delete.on.start=true',
        '-Daeron.threading.mode=SHARED',
      ]);
      await until(() => stat.stdout.includes(`pid ${child.pid}, `), 'a look at the driver');
      return child;
    };
    await (await startDriver()).kill();
    const second = await startDriver();
    stat.signal('SIGINT');
    expect(await stat.ended).toMatchObject({ code: 130, stderr: '' });
    await second.kill();
  });
});

// The common way to run a program on a terminal.
const SCRIPT = '/usr/bin/script';
const onTerminal = describeUnless(NOT_LINUX ?? (existsSync(SCRIPT) ? undefined : `the test needs ${SCRIPT}`));

interface Look {
  readonly shown: () => string;
  readonly press: (key: string) => void;
  /** Of aeron-stat. */
  readonly signal: (signal: NodeJS.Signals) => void;
}

/** Runs aeron-stat on a new terminal. @returns its exit code and everything that it printed. */
function onScreen(
  use: (look: Look) => Promise<void>,
  size = 'rows 12 cols 140',
): Promise<{ status: number; screen: string }> {
  return new Promise((resolve, reject) => {
    const stat = `exec "${process.execPath}" "${join(BIN, 'aeron-stat.js')}" -u 50`;
    const command = `stty ${size}; sh -c 'echo pid=$$; ${stat}'; echo status=$?; stty -a`;
    const child = new Subprocess(SCRIPT, ['-qec', command, '/dev/null'], {
      env: { ...process.env, AERON_DIR: directory, TERM: 'xterm-256color' },
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    child.ended.then(
      ({ stdout: screen }) => resolve({ status: Number(/status=(\d+)/.exec(screen)?.[1]), screen }),
      reject,
    );
    use({
      shown: () => child.stdout,
      press: (key) => child.process.stdin?.write(key),
      signal: (signal) => process.kill(Number(/pid=(\d+)/.exec(child.stdout)?.[1]), signal),
    }).catch((error: unknown) => {
      child.signal('SIGTERM');
      reject(error);
    });
  });
}

onTerminal('aeron-stat on a terminal', () => {
  it('shows a scrolling screen with header and footer', async () => {
    await onScreen(async ({ shown, press }) => {
      await until(() => shown().includes('1-8 of '), 'the first page');
      expect(shown()).toContain('Bytes sent');
      expect(shown()).not.toContain('pub-lmt');
      press('\u001b[F');
      await until(() => /-(\d+) of \1\b/.test(shown()) && shown().includes('pub-lmt'), 'the last page');
      const last = Number(/ of (\d+)/.exec(shown())?.[1]);
      press('\u001b[5~');
      await until(() => shown().includes(`${last - 15}-${last - 8} of ${last} `), 'the page above');
      press('q');
    });
  });

  it('prints plain text if the terminal has no size @weekly', async () => {
    await onScreen(async ({ shown, signal }) => {
      await until(() => shown().split('Aeron Stat').length > 2, 'the second look');
      expect(shown()).toContain('Bytes sent');
      signal('SIGINT');
    }, 'rows 0 cols 0');
  });

  it.each<[string, (look: Look) => void, number]>([
    ['q', ({ press }) => press('q'), 0],
    ['Ctrl-C', ({ press }) => press('\u0003'), 0],
    ['SIGINT', ({ signal }) => signal('SIGINT'), 130],
    ['SIGTERM', ({ signal }) => signal('SIGTERM'), 143],
  ])('restores the terminal after %s @weekly', async (_name, end, expected) => {
    const { status, screen } = await onScreen(async (look) => {
      await until(() => look.shown().includes('1-8 of '), 'the first page');
      end(look);
    });
    expect(status).toBe(expected);
    const [, after = ''] = screen.split('status=');
    expect(after).toMatch(/[^-]icanon/); // otherwise the terminal would stay in raw mode
    expect(screen.lastIndexOf('\u001b[?25h')).toBeGreaterThan(screen.lastIndexOf('\u001b[?25l')); // shows the cursor
  });
});

describe('the tools for streams @weekly', () => {
  it('print positions', async () => {
    const { sessionId, registrationId } = publication;
    const text = await output('stream-stat');
    expect(text).toContain(
      `\nsessionId=${sessionId} streamId=${STREAM} channel=aeron:ipc : pub-pos (concurrent):${registrationId}:192 pub-lmt:`,
    );
    expect(text).toContain(` sub-pos:${subscription.registrationId}:64\n`);
    const { streams } = await json('stream-stat');
    expect(streams.map((stream: { streamId: number }) => stream.streamId)).toEqual([STREAM, STREAM + 1]);
  });

  it('print backlogs', async () => {
    const publisher = `┌─for publisher ${publication.registrationId} the last sampled position is 192 (~`;
    const text = await output('backlog-stat');
    expect(text).toContain(publisher);
    expect(text).not.toContain('subscriber');
    expect(await output('backlog-stat', '--all')).toContain(
      `└─subscriber ${subscription.registrationId} has 128 backlog bytes of publication ${publication.registrationId}\n`,
    );
  });

  it('print losses', async () => {
    expect(await output('loss-stat')).toMatch(/^#OBSERVATION_COUNT,.*,SOURCE\n0 loss entries\n$/);
    const { code, stderr } = await run('loss-stat', '-d', join(parent, 'none'));
    expect([code, stderr]).toEqual([
      1,
      expect.stringMatching(/Loss report does not exist: .*\n.*\n {2}aeronmd -Daeron\.dir=/),
    ]);
  });
});

describe('error-stat', () => {
  it('prints the errors of the driver', async () => {
    const text = await output('error-stat');
    expect(text.startsWith(`Command \`n Control file ${cncFilePath(directory)}\n\n1 observations from `)).toBe(true);
    expect(text).toContain('nowhere');
    expect(text.endsWith('\n1 distinct errors observed.\n')).toBe(true);
    expect(await json('error-stat')).toMatchObject({ distinctErrorCount: 1, errors: [{ observationCount: 1 }] });
  });

  it('reads other files that contain an error log @weekly', async () => {
    const file = join(parent, 'errors.dat');
    writeFileSync(file, Buffer.alloc(4096));
    expect(await output('error-stat', '-f', file, '-o', '1k')).toBe(
      `Error file ${file}\n\n0 distinct errors observed.\n`,
    );
    expect(await output('error-stat', `-Daeron.samples.error.file.name=${file}`)).toContain(`Error file ${file}`);
    expect(await run('error-stat', '-f', file, '-o', '5000')).toMatchObject({ code: 2 });
  });
});

describe('log-inspector @weekly', () => {
  it('prints the frames of a publication', async () => {
    const log = join(directory, 'publications', `${publication.registrationId}.logbuffer`);
    const text = await output('log-inspector', '-f', 'ascii', log, '10');
    expect(text).toContain('   Is connected: true\n');
    expect(text).toContain(`session-id=${publication.sessionId} stream-id=${STREAM} `);
    expect(text).toMatch(/\n0: DATA Header\{.*\}\nfirst\n64: .*\nsecond\n128: .*\nthird\n192: .*frame-length=0 /);
    const lines = (await output('log-inspector', '--json', log))
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(lines.map(({ body }) => body)).toEqual([
      undefined,
      ...['first', 'second', 'third'].map((word) => Buffer.from(word).toString('hex').toUpperCase()),
    ]);
  });

  it('rejects other files', async () => {
    expect(await run('log-inspector', cncFilePath(directory))).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('log-inspector: LOG_BUFFER_CORRUPT'),
    });
  });
});

describe('tools that control a driver', () => {
  // A controllable driver never sleeps, so only this test has one.
  it('change how it idles @weekly', () =>
    withFixture(async (fixture) => {
      const own = fixture.newDirectory();
      await fixture.startDriver(own, {
        'aeron.threading.mode': 'SHARED',
        'aeron.shared.idle.strategy': 'controllable',
      });
      const set = (...args: string[]) => runTool('set-controllable-idle-strategy', own, ...args);
      const status = async () =>
        (await json('aeron-stat', '-d', own, '-wfalse', 'type=^0$', 'identity=^22$')).counters[0].value;
      expect(await set('yield')).toMatchObject({ code: 0, stderr: '' }); // as in the guide
      expect(await set('3')).toMatchObject({ code: 0, stdout: 'Set ControllableIdleStrategy status to 3\n' });
      expect(await status()).toBe(3);
      expect(await set('park')).toMatchObject({ code: 0, stdout: expect.stringContaining('status to 4') });
      expect(await status()).toBe(4);
      expect(await set()).toMatchObject({ code: 2 });
      expect(await set('sometimes')).toMatchObject({ code: 2 });
    }));

  it('show its state, and terminate it', async () => {
    expect(await output('driver-tool')).toMatch(
      new RegExp(
        `^Command \`n Control file: ${cncFilePath(directory)}\nVersion: 512, PID: ${driver.pid}\n` +
          '\\d\\d:\\d\\d:\\d\\d \\(start: [-\\d]+ [:\\d]+, activity: [-\\d]+ [:\\d]+\\)\n$',
      ),
    );
    await aeron.close();
    expect(await output('driver-tool', '-T')).toBe('');
    expect(await driver.ended).toMatchObject({ code: 0 });
    expect(await output('driver-tool', '-P')).toBe(`${driver.pid}\n`);
    expect(await run('driver-tool', 'terminate')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('is not running'),
    });
    for (const [tool, ...args] of [
      ['aeron-stat', '-wfalse'],
      ['stream-stat'],
      ['backlog-stat'],
      ['error-stat'],
    ] as const) {
      const { code, stdout, stderr } = await run(tool, ...args);
      expect([code, stderr]).toEqual([
        0,
        `${tool}: the media driver is not running: pid=${driver.pid} path=${cncFilePath(directory)}\n`,
      ]);
      expect(stdout).not.toBe('');
    }
    expect(JSON.parse((await run('aeron-stat', '--json', '-wfalse')).stdout).heartbeatMs).toBe(-1);
  });
});
