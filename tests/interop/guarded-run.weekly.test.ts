// SPDX-License-Identifier: Apache-2.0
// In CI, each run of the interop tests uses this guard.
/**
 * A run of the interop tests leaves nothing behind, also after a failure or a signal. Simple programs take the place of
 * drivers.
 */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Child } from '../support/child.ts';
import { isAlive } from '../support/proc.ts';
import { DIRECTORY_PREFIX } from './support/driver-directories.ts';
import { guardedRun, type RunResult } from './support/guarded-run.ts';
import { eventually } from './support/wait.ts';

// Leaves behind a process and a directory with its process id in the name, and writes this id to a file.
const UNTIDY = `
  const { spawn } = require('node:child_process');
  const { mkdirSync, writeFileSync } = require('node:fs');
  mkdirSync(process.argv[2] + process.pid + '-0');
  const stray = spawn(process.execPath, ['-e', 'setInterval(() => undefined, 1000)'], { detached: true, stdio: 'ignore' });
  stray.once('spawn', () => {
    stray.unref();
    writeFileSync(process.argv[1], String(process.pid));
    AFTER;
  });
`;

describe('a guarded run', () => {
  const directory = mkdtempSync(join(tmpdir(), 'guarded-run-'));
  const pidFile = join(directory, 'pid');
  const untidy = (after: string) => ['-e', UNTIDY.replace('AFTER', after), pidFile, DIRECTORY_PREFIX];
  const quiet = { stdio: 'ignore' } as const;
  afterEach(() => rmSync(pidFile, { force: true }));
  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  function expectGone(leftovers: readonly string[]): void {
    const [stray = '', directory = '', ...more] = leftovers;
    expect(stray).toMatch(/^process \d+$/);
    expect(isAlive(Number(stray.replace('process ', '')))).toBe(false);
    expect(directory).toMatch(/-0$/);
    expect(existsSync(directory)).toBe(false);
    expect(more).toEqual([]);
  }

  it('removes processes and directories after a failure, and reports them', async () => {
    const { status, leftovers } = await guardedRun(process.execPath, untidy('process.exit(3)'), quiet);
    expect(status).toBe(3);
    expectGone(leftovers);
  });

  it('reports nothing if nothing is left behind', async () => {
    expect(await guardedRun(process.execPath, ['-e', ''], quiet)).toEqual({ status: 0, leftovers: [] });
  });

  it('cleans up after a signal', async () => {
    const program = join(__dirname, 'support', 'guard-program.ts');
    const guard = new Child(program, untidy('setInterval(() => {}, 1000)'), {
      execArgv: ['--import', 'tsx'],
      stdio: ['ignore', 'pipe', 'ignore'],
      cwd: __dirname,
    });
    await eventually('the run', () => existsSync(pidFile) && readFileSync(pidFile, 'utf8') !== '');
    await guard.kill('SIGTERM');
    const { status, leftovers } = JSON.parse(guard.stdout) as RunResult;
    expect(status).not.toBe(0);
    expectGone(leftovers);
  });

  it('removes leftovers of an earlier run that was killed with its guard', async () => {
    const gone = new Child('-e', ['']);
    await gone.exited;
    const directory = `${DIRECTORY_PREFIX}${gone.pid}-0`;
    mkdirSync(directory);
    try {
      await guardedRun(process.execPath, ['-e', ''], quiet);
      expect(existsSync(directory)).toBe(false);
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  });
});
