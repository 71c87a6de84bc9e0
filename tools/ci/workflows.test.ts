// SPDX-License-Identifier: Apache-2.0
/** Checks the syntax of the workflows, and that all commands in them exist. They can't run here. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';

const root = join(__dirname, '..', '..');
const folder = join(root, '.github', 'workflows');
const ANY_MACHINE = ['apt-get', 'chown', 'git', 'go', 'sed'];
const SUPPORTED_MAJORS = [20, 22, 24, 26];
const KEEP_TRACES = './.github/actions/keep-traces';

interface Step {
  readonly id?: string;
  readonly if?: string;
  readonly uses?: string;
  readonly run?: string;
  readonly with?: Readonly<Record<string, unknown>>;
  readonly env?: Readonly<Record<string, string>>;
}

interface Job {
  readonly 'runs-on': string;
  readonly needs?: string | readonly string[];
  readonly strategy?: { readonly matrix: Readonly<Record<string, readonly unknown[]>> };
  readonly steps: readonly Step[];
}

interface Workflow {
  readonly name: string;
  readonly on: Readonly<Record<string, unknown>>;
  readonly permissions: Readonly<Record<string, string>>;
  readonly jobs: Readonly<Record<string, Job>>;
}

const scripts = (JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { scripts: Record<string, string> })
  .scripts;

/** From the lock file, because `npm test` installs only what it needs. */
const programs = Object.values<{ bin?: object }>(
  JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8')).packages,
).flatMap(({ bin = {} }) => Object.keys(bin));

const workflows = readdirSync(folder).map((file): [string, Workflow, string] => {
  const text = readFileSync(join(folder, file), 'utf8');
  return [file, parse(text, { strict: true, uniqueKeys: true }) as Workflow, text];
});

/** The problem of a command line; undefined without one. */
function problemWith(command: string): string | undefined {
  const [program = '', first = '', second = ''] = command.trim().split(/\s+/);
  switch (program) {
    case 'npm':
      if (first === 'run') {
        return second in scripts ? undefined : `no such script: ${second}`;
      }
      return first in scripts || ['config', 'pkg'].includes(first) ? undefined : `unknown npm command: ${first}`;
    case 'sudo':
      return problemWith(command.replace(/^\s*sudo -E env \S+/, ''));
    case 'npx':
      return programs.includes(first) ? undefined : `no such program: ${first}`;
    case 'bash':
    case 'node':
      return existsSync(join(root, first)) ? undefined : `no such file: ${first}`;
    default:
      return ANY_MACHINE.includes(program) ? undefined : `no such command: ${program}`;
  }
}

describe.each(workflows)('%s', (_file, workflow, text) => {
  const jobs = Object.entries(workflow.jobs);

  it('has triggers, permissions and runners', () => {
    expect(workflow.name).toBeTruthy();
    expect(
      Object.keys(workflow.on).filter(
        (event) => !['push', 'pull_request', 'schedule', 'workflow_dispatch'].includes(event),
      ),
    ).toEqual([]);
    expect(workflow.permissions).toMatchObject({ contents: 'read' });
    for (const [name, job] of jobs) {
      expect(name).toMatch(/^[a-z_][a-z0-9_-]*$/);
      const needs = [job.needs ?? []].flat();
      expect(needs.filter((needed) => !(needed in workflow.jobs))).toEqual([]);
      expect(job['runs-on']).toMatch(/^(ubuntu-latest|macos-latest|windows-latest|\$\{\{ matrix\.os \}\})$/);
    }
  });

  it('starts each job with the sources and a supported version of Node', () => {
    for (const [, { steps, strategy }] of jobs) {
      expect(steps[0]?.uses).toMatch(/^actions\/checkout@v\d+$/);
      const version = steps.find(({ uses }) => uses?.startsWith('actions/setup-node@'))?.with?.['node-version'];
      const versions = /matrix\.node/.test(String(version)) ? strategy?.matrix['node'] : [version];
      expect(versions?.filter((each) => !SUPPORTED_MAJORS.includes(Number(each)))).toEqual([]);
    }
  });

  it('runs only existing commands', () => {
    const commands = jobs
      .flatMap(([, { steps }]) => steps)
      .flatMap(({ run }) => (run === undefined ? [] : run.split('\n')));
    expect(commands.length).toBeGreaterThan(0);
    for (const command of commands.filter((line) => line.trim() !== '')) {
      expect([command, problemWith(command)]).toEqual([command, undefined]);
    }
  });

  it('has steps with either `uses` and a version, or `run`', () => {
    for (const { uses, run } of jobs.flatMap(([, { steps }]) => steps)) {
      expect([uses, run].filter((each) => each !== undefined)).toHaveLength(1);
      expect(uses === undefined || /^[a-z-]+\/[a-z-]+@v\d+$/.test(uses) || existsSync(join(root, uses))).toBe(true);
    }
  });

  it('keeps the traces of each list of steps that fails', () => {
    for (const [, { steps }] of jobs) {
      const index = steps.findIndex(({ run }) => /\.ci\/run|run (release-check|explore|weekly)/.test(run ?? ''));
      if (index >= 0) {
        expect(steps[index + 1]).toMatchObject({ uses: KEEP_TRACES, if: expect.stringMatching(/failure|always/) });
      }
    }
  });

  it('refers only to existing variables', () => {
    const keys: Record<string, (string | undefined)[]> = {
      matrix: jobs.flatMap(([, { strategy }]) => Object.keys(strategy?.matrix ?? {})),
      steps: jobs.flatMap(([, { steps }]) => steps.map(({ id }) => id)),
    };
    for (const [, expression = ''] of text.matchAll(/\$\{\{\s*(.*?)\s*\}\}/g)) {
      const [context, key] = expression.split('.');
      const known = keys[context ?? '']?.includes(key) ?? ['github', 'secrets'].includes(context ?? '');
      expect([expression, known]).toEqual([expression, true]);
    }
  });
});

it('every supported version of Node is tested', () => {
  const matrices = workflows.flatMap(([, { jobs }]) =>
    Object.values(jobs).map(({ strategy }) => strategy?.matrix['node']),
  );
  expect(matrices).toContainEqual(SUPPORTED_MAJORS);
});

it('a release runs the release check before it publishes', () => {
  expect(readFileSync(join(folder, 'release.yml'), 'utf8')).toMatch(/npm run release-check\n.*lerna publish/s);
});

describe('the test of commands', () => {
  it.each([
    ['npm run nothing', 'no such script: nothing'],
    ['npm frobnicate', 'unknown npm command: frobnicate'],
    ['npx no-such-program', 'no such program: no-such-program'],
    ['node tools/none.mjs', 'no such file: tools/none.mjs'],
    ['curl somewhere', 'no such command: curl'],
  ])('finds %s', (command, problem) => expect(problemWith(command)).toBe(problem));
});
