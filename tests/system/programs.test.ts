// SPDX-License-Identifier: Apache-2.0
/**
 * What all commands agree on (docs/reference/PROGRAMS.md). They come from the package.json files, so a new one needs a
 * row here.
 */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ArchiveClient } from '@aeron/archive';
import { readPackages } from '../../tools/bootstrap/packages.cjs';
import type { Child } from '../support/child.ts';
import { SystemFixture } from '../support/system-fixture.ts';
import { until } from '../support/until.ts';
import { variants } from '../support/variants.ts';

const ROOT = join(__dirname, '..', '..');
const PROGRAMS: Record<string, string> = Object.fromEntries(
  readPackages(ROOT).flatMap(({ directory }) => {
    const { bin = {} } = JSON.parse(readFileSync(join(ROOT, directory, 'package.json'), 'utf8'));
    return Object.entries<string>(bin).map(([name, path]) => [name, join(ROOT, directory, path)]);
  }),
);
const STACK_FRAME = /^\s+at .*:\d+/m;

/** Command lines. A word in capitals is a path of the fixture: see `PATHS`. */
interface Row {
  readonly badValue: string;
  /** A missing directory, a corrupt file, or no driver. */
  readonly failures: readonly string[];
  /**
   * Each prints JSON. A string states which test covers that instead. Absent for a server whose output is only a log.
   */
  readonly reports?: readonly string[] | string;
  /** One basic setting, and one other. */
  readonly settings?: readonly [string, string];
}

const driverTool = (more = ''): Row => ({
  badValue: `-t soon${more}`,
  failures: [`-d MISSING${more}`],
  reports: [`-d DRIVER${more}`],
});
const NODE_SETTINGS = ['aeron.cluster.snapshot.interval', 'aeron.cluster.election.timeout'] as const;

const ROWS: Record<string, Row> = {
  aeronmd: {
    badValue: '-Daeron.mtu.length=soon',
    failures: ['-Daeron.dir=BELOW_A_FILE'],
    settings: ['aeron.mtu.length', 'aeron.timer.interval'],
  },
  'aeron-archive': {
    badValue: '-Daeron.archive.retention.max.age=soon',
    failures: ['--existing-driver -Daeron.dir=DRIVER -Daeron.archive.dir=BELOW_A_FILE'],
    settings: ['aeron.archive.dir', 'aeron.archive.scrub.rate'],
  },
  'aeron-cluster': {
    badValue: 'dev --nodes soon',
    failures: ['node --parts driver -Daeron.dir=BELOW_A_FILE'],
    reports: [
      'config doctor -Daeron.cluster.members=0,a.invalid:1,a.invalid:2,a.invalid:3,a.invalid:4,a.invalid:5 -Daeron.cluster.member.id=7',
    ],
    settings: NODE_SETTINGS,
  },
  'aeron-topics': {
    badValue: 'list --timeout soon',
    failures: ['serve --directory BELOW_A_FILE'],
    reports: 'tests/cluster/topics.test.ts',
    settings: NODE_SETTINGS,
  },
  'aeron-view': {
    badValue: '--port soon',
    failures: [],
    reports: 'the test of servers below',
    settings: ['aeron.view.token', 'aeron.view.port'],
  },
  'aeron-agent': { badValue: 'status -t soon', failures: ['status -d MISSING'], reports: 'event-log.test.ts' },
  'aeron-key': {
    badValue: 'new MISSING --role soon',
    failures: ['list --peers CORRUPT/cnc.dat'],
    reports: ['new NEW.key --role client'],
  },
  'aeron-sbe': {
    badValue: 'SCHEMA NEW --int64 soon',
    failures: ['MISSING NEW', 'CORRUPT/cnc.dat NEW'],
    reports: ['SCHEMA NEW'],
  },
  'aeron-tail': { badValue: 'aeron:ipc soon', failures: ['aeron:ipc 1 --schema MISSING'], reports: 'tail.test.ts' },
  'archive-tool': {
    badValue: 'ARCHIVE retain --max-age soon',
    failures: ['MISSING describe', 'CORRUPT describe'],
    reports: ['ARCHIVE list', 'ARCHIVE describe-all', 'ARCHIVE dump', 'ARCHIVE errors', 'ARCHIVE retain --max-age 7d'],
  },
  'cluster-tool': {
    badValue: 'CORRUPT members --timeout soon',
    failures: ['MISSING members', 'CORRUPT describe'],
    reports: 'tests/sim/cluster-nodes/backup/member-commands.test.ts',
  },
  'aeron-typed': {
    badValue: 'CORRUPT inspect MISSING calls --from soon',
    failures: ['MISSING members', 'CORRUPT describe'],
    reports: 'tests/cluster/typed-inspect.test.ts',
  },
  'aeron-stat': { ...driverTool(' watch=false'), failures: ['-d MISSING', '-d CORRUPT'] },
  'backlog-stat': driverTool(),
  'driver-tool': driverTool(),
  'error-stat': driverTool(),
  'loss-stat': driverTool(),
  'stream-stat': driverTool(),
  'set-controllable-idle-strategy': { ...driverTool(' 1'), reports: 'its own test below' },
  'log-inspector': { badValue: 'MISSING soon', failures: ['CORRUPT/cnc.dat'], reports: 'tools.test.ts' },
};

const fixture = new SystemFixture();
const PATHS = {
  MISSING: join(fixture.directory, 'missing'),
  CORRUPT: join(fixture.directory, 'corrupt'),
  BELOW_A_FILE: join(fixture.directory, 'corrupt', 'cnc.dat', 'below'),
  NEW: join(fixture.directory, 'new'),
  DRIVER: fixture.newDirectory(),
  ARCHIVE: join(fixture.directory, 'archive'),
  SCHEMA: join(ROOT, 'tests', 'support', 'sbe', 'car.xml'),
};
let archive: Child;

function start(name: string, line: string): Child {
  const paths = new RegExp(Object.keys(PATHS).join('|'));
  const args = line.split(' ').map((word) => word.replace(paths, (key) => PATHS[key as keyof typeof PATHS]));
  return fixture.start(PROGRAMS[name] as string, args);
}

async function expectUsageError(name: string, line: string, word: string): Promise<void> {
  const stderr = expect.stringMatching(new RegExp(`^${name}: .*${word}.*\nRun with --help for usage.\n$`));
  expect(await start(name, line).ended).toMatchObject({ code: 2, stdout: '', stderr });
}

jest.setTimeout(180_000);

beforeAll(async () => {
  mkdirSync(PATHS.CORRUPT);
  for (const name of ['cnc.dat', 'archive-mark.dat', 'cluster-mark.dat']) {
    writeFileSync(join(PATHS.CORRUPT, name), 'corrupt '.repeat(600));
  }
  const settings =
    'dir=DRIVER archive.dir=ARCHIVE archive.control.channel.enabled=false archive.segment.file.length=64k ipc.term.buffer.length=64k';
  archive = start('aeron-archive', settings.replace(/\S+/g, '-Daeron.$&'));
  await until(() => archive.stdout.includes('Archive is ready'), 'the archive');
  await using client = await ArchiveClient.connect({
    aeronDirectoryName: PATHS.DRIVER,
    controlRequestChannel: 'aeron:ipc',
  });
  const { publication, recording } = await client.addRecordedPublication('aeron:ipc', 1001);
  await client.awaitRecorded(recording.recordingId, await publication.offerAsync('Hello'));
});

afterAll(() => fixture.close());

it('every command has a row', () => {
  expect(Object.keys(ROWS).sort()).toEqual(Object.keys(PROGRAMS).sort());
});

// The programs named *-stat share the code of their command lines.
it.each(variants(Object.entries(ROWS), ([name]) => name === 'aeron-stat' || !name.endsWith('-stat')))(
  '%s offers --json and --stack-trace, and shows only basic settings',
  async (name, { reports, settings }) => {
    const { code, stdout } = await start(name, '--help').ended;
    const offered = ['--json', '--stack-trace', '--help-all'].map((flag) => stdout.includes(`\n  ${flag} `));
    expect([code, offered]).toEqual([0, [reports !== undefined, true, settings !== undefined]]);
    expect(settings?.map((property) => stdout.includes(`\n  ${property}=`))).toEqual(settings && [true, false]);
  },
);

/** Each case starts a process. The others have their own tests in CI, such as tools.test.ts, and all run weekly. */
const IN_CI = ['aeron-archive', 'aeron-key'];

describe.each(variants(Object.entries(ROWS), ([name]) => IN_CI.includes(name)))(
  '%s',
  (name, { badValue, failures, reports, settings }) => {
    if (settings !== undefined) {
      it('shows all settings on request', async () => {
        const { stdout } = await start(name, '--help-all').ended;
        expect(settings.filter((property) => !stdout.includes(`\n  ${property}=`))).toEqual([]);
      });
    }

    it('names a wrong value, and exits with code 2', () => expectUsageError(name, badValue, 'soon'));

    it('names the file of a failure without a stack, and exits with code 1', async () => {
      for (const line of failures) {
        const { code, stderr } = await start(name, line).ended;
        // The error is a log message if a part of the server, such as its driver, has started.
        const error = new RegExp(`^(\\S+ ERROR )?${name}(\\[0\\])?: .*${fixture.directory}`, 'm');
        expect([code, stderr]).toEqual([1, expect.stringMatching(error)]);
        expect(stderr).not.toMatch(STACK_FRAME);
      }
    });

    if (Array.isArray(reports)) {
      it.each(reports)('prints one JSON object on each line, and nothing else: %s', async (line) => {
        const { code, stdout, stderr } = await start(name, `${line} --json`).ended;
        expect([code, stderr]).toEqual([name === 'aeron-cluster' ? 1 : 0, '']); // the doctor finds an error
        expect(stdout).toMatch(/^(\{.*\}\n)+$/);
        expect(() =>
          stdout
            .trimEnd()
            .split('\n')
            .map((text) => JSON.parse(text)),
        ).not.toThrow();
      });
    }
  },
);

// The help of each program has shown that `runProgram` runs it, and these two are its work alone.
describe.each(variants(Object.entries(ROWS), ([name]) => name === 'aeronmd'))('%s', (name, { badValue }) => {
  it('names a wrong option, and exits with code 2', () =>
    expectUsageError(name, `${badValue.replace('soon', '1s')} --nonsense`, '--nonsense'));

  it('exits quietly if its output is not read', async () => {
    const child = start(name, '--help');
    child.process.stdout?.destroy();
    expect(await child.ended).toMatchObject({ code: 0, stderr: '' });
  });
});

// A controllable driver never sleeps, so only this test has one.
it('set-controllable-idle-strategy prints one JSON object, and nothing else @weekly', async () => {
  const directory = fixture.newDirectory();
  const settings = { 'aeron.threading.mode': 'SHARED', 'aeron.shared.idle.strategy': 'controllable' };
  const driver = await fixture.startDriver(directory, settings);
  const { code, stdout, stderr } = await start('set-controllable-idle-strategy', `-d ${directory} 1 --json`).ended;
  await driver.kill();
  expect([code, stdout, stderr]).toEqual([0, expect.stringMatching(/^\{.*\}\n$/), '']);
  expect(() => JSON.parse(stdout)).not.toThrow();
});

it('the help of aeron-topics serve fits on one screen, and --help-all has the rest @weekly', async () => {
  const help = async (flag: string) => (await start('aeron-topics', `serve ${flag}`).ended).stdout;
  const [short, long] = await Promise.all([help('--help'), help('--help-all')]);
  expect(short.split('\n').length).toBeLessThan(36);
  expect(short).toContain('--members <');
  expect(long).toMatch(/--gateway-cert <.*aeron\.mtu\.length=/s);
});

it('a command rejects the options of other commands, and its help leaves them out @weekly', async () => {
  await expectUsageError(
    'cluster-tool',
    'CORRUPT restore NEW NEW --follow',
    'unknown option for command restore: option=--follow',
  );
  const { stdout } = await start('cluster-tool', 'restore --help').ended;
  expect(['--to', '--follow'].map((flag) => stdout.includes(`\n  ${flag} `))).toEqual([true, false]);
});

it('--stack-trace adds the stack to an error @weekly', async () => {
  const { code, stderr } = await start('aeron-key', 'list --peers MISSING --stack-trace').ended;
  expect([code, stderr]).toEqual([1, expect.stringMatching(STACK_FRAME)]);
});

it('a duration without a unit is rejected, because 7 ns would delete everything', async () => {
  const ended = await start('archive-tool', 'ARCHIVE retain --max-age 7 --yes').ended;
  expect(ended).toMatchObject({ code: 2, stderr: expect.stringContaining('Expected a duration') });
});

it('a signal interrupts a tool with 128 and its number, and stops a server with 0', async () => {
  const tool = start('aeron-stat', '-d DRIVER --json');
  const view = start('aeron-view', 'DRIVER --json');
  await until(() => tool.stdout.includes('\n') && view.stdout.includes('\n'), 'the output of both');
  expect(JSON.parse(view.stdout)).toEqual({ url: expect.stringMatching(/^http:/) });
  for (const [child, code] of [
    [tool, 143],
    [view, 0],
    [archive, 0],
  ] as const) {
    child.signal('SIGTERM');
    expect(await child.ended).toMatchObject({ code });
  }
});
