// SPDX-License-Identifier: Apache-2.0
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

const LIMIT_MS = 300;
const NO_LIMIT_MS = 600_000;
const logDirectory = mkdtempSync(join(tmpdir(), 'aeron-ci-logs-'));
const OPTIONS = JSON.stringify({ logDirectory });

afterAll(() => rmSync(logDirectory, { recursive: true }));

/** Runs a program that uses a function of run-steps.mjs, which jest can't import itself. */
function runScript(name: string, program: string): { status: number | null; stdout: string; stderr: string } {
  const url = pathToFileURL(join(__dirname, 'run-steps.mjs')).href;
  const script = `import { ${name} } from '${url}';\n${program}`;
  return spawnSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' });
}

/** Runs programs for Node as steps of CI. */
function run(
  steps: Readonly<Record<string, string>>,
  limitMs = NO_LIMIT_MS,
): { status: number | null; lines: string[] } {
  const all = Object.entries(steps).map(([name, program]) => ({
    name,
    command: [process.execPath, '-e', program],
    limitMs,
    isBackground: name.startsWith('background'),
  }));
  const program = `process.exitCode = (await runSteps(${JSON.stringify(all)}, ${OPTIONS})) ? 0 : 1;`;
  const { status, stdout } = runScript('runSteps', program);
  return { status, lines: stdout.trimEnd().split('\n') };
}

const jestSummary = (summary: string, status = 0): string =>
  `console.error('Tests:       ${summary}'); console.error('Time: 3 s'); process.exitCode = ${status};`;

describe('steps of CI', () => {
  it('print the sum of all tests; a step without tests counts as one test', () => {
    const { status, lines } = run({
      unit: jestSummary('2 skipped, 30 passed, 32 total'),
      build: '',
      system: jestSummary('4 passed, 4 total'),
    });
    expect(lines.at(-1)).toBe('35 passed, 0 failed, 2 skipped');
    expect(status).toBe(0);
  });

  it.each([
    ['a failed test', jestSummary('1 failed, 3 passed, 4 total', 1), '4 passed, 1 failed'],
    ['a test file that does not load', jestSummary('3 passed, 3 total', 1), '4 passed, 1 failed'],
    ['tests that are all skipped', jestSummary('2 skipped, 2 total'), '1 passed, 1 failed, 2 skipped'],
    ['a command that fails', 'process.exitCode = 3;', '1 passed, 1 failed'],
  ])('fail because of %s, and the next steps still run', (_, program, sum) => {
    const { status, lines } = run({ failing: program, next: '' });
    expect(lines.at(-1)).toBe(sum);
    expect(status).toBe(1);
  });

  it('repeat the failed tests next to the sum', () => {
    const { lines } = run({ failing: `console.log('failed: a.test.ts waits'); process.exitCode = 1;`, next: '' });
    expect(lines.slice(-6)).toContain('    failed: a.test.ts waits');
  });

  it('keep the output of each step in a file', () => {
    run({ talking: 'console.error(6 * 7);' });
    expect(readFileSync(join(logDirectory, 'talking.log'), 'utf8')).toMatch(/^42$/m);
  });

  it('fail when a command does not exist', () => {
    const program = `await runSteps([{ name: 'missing', command: ['no-such-program'], limitMs: 1000 }], ${OPTIONS});`;
    expect(runScript('runSteps', program).stdout).toMatch(/ENOENT[\s\S]*\n0 passed, 1 failed\n$/);
  });

  it('run beside a background step, which has a low priority and counts like the others', () => {
    const directory = mkdtempSync(join(tmpdir(), 'aeron-ci-test-'));
    // Each step waits for a file of the other one, so both end only if they run at the same time.
    const meet = (own: string, other: string): string => `
      fs.writeFileSync(${JSON.stringify(join(directory, own))}, '');
      setInterval(() => fs.existsSync(${JSON.stringify(join(directory, other))}) && process.exit(), 5);`;
    try {
      const { status, lines } = run({
        background: `process.on('exit', () => console.log('niceness', os.getPriority())); process.exitCode = 3; ${meet('a', 'b')}`,
        foreground: meet('b', 'a'),
      });
      expect(lines).toContain('niceness 10');
      expect([status, lines.at(-1)]).toEqual([1, '1 passed, 1 failed']);
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  });

  it('print the duration of each step', () => {
    const { lines } = run({ first: '', second: '' });
    expect(lines.filter((line) => /^ok +\d+ s {2}(first|second)$/.test(line))).toHaveLength(2);
  });

  it('are stopped at their limit', () => {
    const { status, lines } = run({ stuck: 'setInterval(() => {}, 1000);' }, LIMIT_MS);
    expect(lines).toContainEqual(expect.stringMatching(/^--- stuck: stopped after \d+ s, while it was running:$/));
    expect(lines.at(-1)).toBe('0 passed, 1 failed');
    expect(status).toBe(1);
  });

  it('report the running tests when they are stopped, or else the last output', () => {
    const directory = mkdtempSync(join(tmpdir(), 'aeron-ci-test-'));
    try {
      const runningTests = join(directory, 'running.json');
      writeFileSync(runningTests, JSON.stringify([{ path: 'a.test.ts', test: 'a › waits', startedMs: 0 }]));
      const program = `
        console.log(describeActivity('${runningTests}', 'last line'));
        console.log(describeActivity('none.json', 'first line\\nlast line\\n'));`;
      const [tests, output] = runScript('describeActivity', program).stdout.split('\n');
      expect(tests).toMatch(/^ {4}a\.test\.ts › a › waits \(for \d+ min \d+ s\)$/);
      expect(output).toBe('    last line');
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  });
});

describe('the release check', () => {
  let repository: string;
  const git = (...args: string[]) => execFileSync('git', args, { cwd: repository, encoding: 'utf8' }).trim();
  const commit = () =>
    git('-c', 'user.name=a', '-c', 'user.email=a@localhost', 'commit', '--allow-empty', '-m', repository);

  function check(programs: Readonly<Record<string, string>>, nodeVersion = 'v24.0.0') {
    const steps = Object.entries(programs).map(([name, program]) => ({
      name,
      command: [process.execPath, '-e', program],
      limitMs: NO_LIMIT_MS,
    }));
    const program = `
      import { Journal } from '${pathToFileURL(join(__dirname, 'journal.mjs'))}';
      const [cwd, logDirectory, steps] = ${JSON.stringify([repository, logDirectory, steps])};
      const journal = new Journal(cwd, logDirectory, '${nodeVersion}');
      process.exitCode = (await runSteps(steps, { cwd, logDirectory, journal })) ? 0 : 1;`;
    return runScript('runSteps', program);
  }

  const FAIL = 'process.exitCode = 1;';

  beforeEach(() => {
    repository = mkdtempSync(join(tmpdir(), 'aeron-ci-test-'));
    git('init', '--quiet');
    commit();
  });
  afterEach(() => rmSync(repository, { recursive: true }));

  it('stores the commit and the result of each step', () => {
    check({ good: '', bad: FAIL });
    const head = git('rev-parse', 'HEAD');
    expect(JSON.parse(readFileSync(join(logDirectory, `${head}.json`), 'utf8'))).toMatchObject([
      { name: 'good', commit: head, isSuccess: true, durationMs: expect.any(Number) },
      { name: 'bad', commit: head, isSuccess: false, reason: 'status 1' },
    ]);
  });

  it.each(['SIGINT', 'SIGKILL'])('resumes with the step in which it got %s', (signal) => {
    check({
      first: jestSummary('5 passed, 5 total'),
      second: `process.kill(process.ppid, '${signal}'); setTimeout(() => {}, 5000);`,
    });
    const { status, stdout } = check({ first: FAIL, second: jestSummary('2 passed, 2 total') });
    expect([status, stdout]).toEqual([
      0,
      expect.stringMatching(/first \(in an earlier run\).*\n7 passed, 0 failed\n$/s),
    ]);
  });

  it('runs a failed step again, and still shows that it has failed', () => {
    check({ flaky: FAIL });
    expect(check({ flaky: '' }).stdout).toContain('flaky (earlier failures at this commit: 1)');
  });

  it('uses no result of another version of Node, or of another commit', () => {
    check({ only: '' });
    expect(check({ only: FAIL }, 'v20.19.0').status).toBe(1);
    commit();
    expect(check({ only: FAIL }).status).toBe(1);
  });

  it('fails a step during which a file changes, and refuses to start with that change', () => {
    const { status, stdout } = check({ editing: "fs.writeFileSync('new.ts', '');" });
    expect([status, stdout]).toEqual([1, expect.stringContaining('the repository has changed: ?? new.ts')]);
    expect(check({ other: '' }).stderr).toContain('commit or remove these changes first:\n?? new.ts');
  });
});

/** Runs jest with the reporter of CI. The test inside reads the file for CI. */
it('the reporter keeps the list of running tests, and prints the slowest files', () => {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-ci-test-'));
  try {
    const runningTests = join(directory, 'running.json');
    writeFileSync(join(directory, 'package.json'), '{}');
    writeFileSync(
      join(directory, 'one.test.js'),
      `it('sees itself', async () => {
        const read = () => require('node:fs').readFileSync(${JSON.stringify(runningTests)}, 'utf8');
        while (!read().includes('sees itself')) await new Promise((resolve) => setTimeout(resolve, 5));
        expect(JSON.parse(read())).toMatchObject([{ path: 'one.test.js', test: 'sees itself' }]);
      }, ${NO_LIMIT_MS / 2});`,
    );
    const jest = join(__dirname, '..', '..', 'node_modules', 'jest', 'bin', 'jest.js');
    const args = [
      jest,
      '--rootDir',
      directory,
      '--reporters',
      'default',
      '--reporters',
      join(__dirname, 'progress-reporter.mjs'),
    ];
    const { stdout, stderr, status } = spawnSync(process.execPath, args, {
      cwd: directory,
      encoding: 'utf8',
      env: { ...process.env, AERON_CI_RUNNING_TESTS: runningTests },
    });
    expect([status, stderr]).toEqual([0, expect.stringContaining('1 passed')]);
    expect(stdout).toMatch(/Slowest test files:\n +\d+\.\d s {2}one\.test\.js/);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
});
