// SPDX-License-Identifier: Apache-2.0
/** Checks the syntax of the workflows, and that all commands in them exist. They can't run here. */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';

const root = join(__dirname, '..', '..');
const directory = join(root, '.github', 'workflows');
const ANY_MACHINE = ['apt-get', 'go'];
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
  readonly permissions?: Readonly<Record<string, string>>;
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

const workflows = readdirSync(directory).map((file): [string, Workflow, string] => {
  const text = readFileSync(join(directory, file), 'utf8');
  return [file, parse(text, { strict: true, uniqueKeys: true }) as Workflow, text];
});

function commandsOf({ steps }: Job): string[] {
  return steps.flatMap(({ run }) => run?.trim().split('\n') ?? []);
}

/** The problem of a command line; undefined without one. */
function problemWith(command: string): string | undefined {
  const [program = '', first = '', second = ''] = command.trim().split(/\s+/);
  switch (program) {
    case 'npm':
      if (first === 'run') {
        return second in scripts ? undefined : `no such script: ${second}`;
      }
      return first in scripts ? undefined : `unknown npm command: ${first}`;
    case 'sudo':
      return problemWith(command.replace(/^\s*sudo( env( "?\w+=\S+)+)?/, ''));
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
    expect(workflow.permissions).toEqual({ contents: 'read' });
    for (const [name, job] of jobs) {
      expect(name).toMatch(/^[a-z_][a-z0-9_-]*$/);
      const needs = [job.needs ?? []].flat();
      expect(needs.filter((needed) => !(needed in workflow.jobs))).toEqual([]);
      expect(job['runs-on']).toMatch(/^(ubuntu-latest|macos-latest|windows-latest|\$\{\{ matrix\.os \}\})$/);
    }
  });

  it('starts each job that runs commands with the sources and the required Node', () => {
    for (const [, { steps }] of jobs.filter(([, job]) => commandsOf(job).length > 0)) {
      expect(steps[0]).toMatchObject({
        uses: expect.stringContaining('actions/checkout@'),
        with: { 'persist-credentials': false },
      });
      const version = steps.find(({ uses }) => uses?.startsWith('actions/setup-node@'))?.with?.['node-version'];
      expect(version).toBe(Number(readFileSync(join(root, '.nvmrc'), 'utf8')));
    }
  });

  it('runs only existing commands', () => {
    const commands = jobs.flatMap(([, job]) => commandsOf(job));
    expect(commands.length).toBeGreaterThan(0);
    for (const command of commands) {
      expect([command, problemWith(command)]).toEqual([command, undefined]);
    }
  });

  it('sets no variable for sudo, which would drop it', () => {
    const steps = jobs.flatMap(([, job]) => job.steps).filter(({ run }) => run?.includes('sudo '));
    expect(steps.filter(({ run, env }) => env !== undefined || run?.includes('sudo -'))).toEqual([]);
  });

  it('has steps with either `uses` and a commit, or `run`', () => {
    for (const { uses, run } of jobs.flatMap(([, { steps }]) => steps)) {
      expect([uses, run].filter((each) => each !== undefined)).toHaveLength(1);
      expect(uses === undefined || /^[a-z-]+\/[a-z-]+@[\da-f]{40}$/.test(uses) || existsSync(join(root, uses))).toBe(
        true,
      );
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
      needs: jobs.map(([name]) => name),
    };
    for (const [, expression = ''] of text.matchAll(/\$\{\{\s*(.*?)\s*\}\}/g)) {
      const [context, key] = expression.split('.');
      const known = keys[context ?? '']?.includes(key) ?? ['github', 'runner', 'secrets'].includes(context ?? '');
      expect([expression, known]).toEqual([expression, true]);
    }
  });
});

it('the parallel jobs run each step of CI once', () => {
  const listSteps = `import('./tools/ci/steps.mjs').then(({ CI_STEPS }) => console.log(CI_STEPS.map(({ name }) => name).join()))`;
  const names = execFileSync(process.execPath, ['--eval', listSteps], { cwd: root, encoding: 'utf8' }).trim();
  const jobs = workflows.find(([file]) => file === 'test.yml')?.[1].jobs['everything']?.strategy?.matrix['steps'];
  expect(jobs?.join(' ').split(' ').sort()).toEqual(names.split(',').sort());
});

describe('a release', () => {
  const [, { jobs }, text] = workflows.find(([file]) => file === 'release.yml') as (typeof workflows)[number];
  const { pack, test, publish } = jobs as Record<'pack' | 'test' | 'publish', Job>;

  it('publishes the tarballs that it has tested', () => {
    const downloadOf = ({ steps }: Job) => steps.find(({ uses }) => uses?.includes('download-artifact'))?.with;
    expect(downloadOf(publish)).toHaveProperty('artifact-ids');
    expect(downloadOf(publish)).toEqual(downloadOf(test));
    const path = String(downloadOf(test)?.['path']).replace(/\$\{\{ runner\.temp \}\}/, '$RUNNER_TEMP');
    expect(commandsOf(test).at(-1)).toContain(`"AERON_TEST_TARBALLS=${path}" npm run release-check`);
    expect(publish.needs).toContain('test');
  });

  it('has no secret, and gives its permissions only to a job that installs nothing', () => {
    expect([pack.permissions, test.permissions]).toEqual([undefined, undefined]);
    expect(text).not.toContain('secrets.');
    expect(publish.permissions).toMatchObject({ 'id-token': 'write' });
    const programs = commandsOf(publish).map((command) => command.split(' ', 2).join(' '));
    expect(programs).toEqual(['node tools/release/publish.mjs']);
  });
});

it('the release check runs each script that a workflow or the README runs', () => {
  const SCRIPT = /\bnpm (?:start(?: -- \w+)?|test|run [\w:-]+)/g;
  const listSteps = `import('./tools/ci/steps.mjs').then(({ RELEASE_STEPS }) =>
    console.log(RELEASE_STEPS.map(({ command }) => command.join(' ')).join('\\n')))`;
  const checked = execFileSync(process.execPath, ['--eval', listSteps], { cwd: root, encoding: 'utf8' }).match(SCRIPT);
  const texts = [readFileSync(join(root, 'README.md'), 'utf8'), ...workflows.map(([, , text]) => text)];
  const used = new Set(texts.flatMap((text) => text.match(SCRIPT) ?? []));
  expect([...used].filter((script) => !checked?.includes(script))).toEqual(['npm run release-check']);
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
