// SPDX-License-Identifier: Apache-2.0
/**
 * Tests the container files without a container engine. The commands of the Dockerfile run in plain folders. The
 * services of the compose files run as processes of this machine, with what those commands have installed.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { environmentNameOf } from '@aeron/core/internal';
import { parse } from 'yaml';
import { archiveSettings } from '../../packages/archive/src/config/archive-config.ts';
import { driverSettings } from '../../packages/driver/src/config/driver-config.ts';
import { PageRunner } from '../support/page-runner.ts';
import { freePort } from '../support/ports.ts';
import { environmentOf, type Instruction, parseDockerfile, type Stage, wordsOf } from './support/dockerfile.ts';
import { MINUTE_MS, root, temporaryFolder } from './support/packages.ts';

interface Service {
  readonly build: { readonly context: string; readonly dockerfile: string; readonly target: string };
  readonly ipc: string;
  readonly shm_size?: string;
  readonly environment?: Readonly<Record<string, string>>;
  readonly depends_on?: Readonly<Record<string, { readonly condition: string }>>;
  readonly command?: readonly string[];
  readonly restart?: 'on-failure';
}

const folder = join(root, 'container');
const stages = parseDockerfile(readFileSync(join(folder, 'Dockerfile'), 'utf8'));
/** Images with a media driver. */
const SERVERS = ['driver', 'archive'];

type Services = Readonly<Record<string, Service>>;

function servicesOf(file: string): Services {
  const text = readFileSync(join(folder, file), 'utf8');
  return (parse(text, { merge: true, strict: true }) as { services: Services }).services;
}

/** The cluster needs a network of its own: see tests/cluster/compose.weekly.test.ts. */
const COMPOSE_FILES = readdirSync(folder).filter(
  (name) => name.startsWith('compose.') && !['compose.cluster.yaml', 'compose.topics.yaml'].includes(name),
);
/** Expected output of each compose file. */
const EXPECTED_OUTPUT: Readonly<Record<string, string>> = {
  'compose.yaml': '<<Hello World! …>>\n',
  'compose.archive.yaml': '<<Hello World! 0>>\n',
};

function stage(name: string): Stage {
  const found = stages.find((each) => each.name === name);
  if (found === undefined) {
    throw new Error(`no such stage: ${name}`);
  }
  return found;
}

const named = (each: Stage, name: string): Instruction[] => each.instructions.filter((one) => one.name === name);

describe('Dockerfile', () => {
  it('uses one version of Node for all stages', () => {
    for (const [index, { base }] of stages.entries()) {
      const earlier = stages.slice(0, index).map(({ name }) => name);
      expect(earlier.includes(base) ? 'a stage' : base).toMatch(/^(a stage|node:\$\{NODE_VERSION\}-slim)$/);
    }
  });

  it('installs only what a lock file names', () => {
    const commands = stages.flatMap((each) => named(each, 'RUN')).map(({ text }) => text);
    expect(commands.filter((text) => text.includes('npm install'))).toEqual([]);
  });

  it('copies only from its stages and from a build context without build output', () => {
    for (const { name, instructions } of stages) {
      for (const { text } of instructions.filter((one) => one.name === 'COPY')) {
        const from = /^--from=(\S+) /.exec(text)?.[1];
        expect([name, from ?? '.']).toEqual([name, from === undefined ? '.' : stage(from).name]);
      }
    }
    const ignored = readFileSync(join(root, '.dockerignore'), 'utf8').split('\n');
    expect(ignored).toEqual(expect.arrayContaining(['**/node_modules', '**/dist', '.build', '.git']));
  });

  it.each([...SERVERS, 'cluster', 'samples'])(
    'creates an image %s that does not run as root, and whose program gets signals directly',
    (name) => {
      const image = stage(name);
      expect(named(image, 'USER').map(({ text }) => text)).toEqual(['node']);
      expect(wordsOf(image, 'ENTRYPOINT').length).toBeGreaterThan(0);
      expect(named(image, 'RUN')).toEqual([]);
    },
  );
});

describe.each(COMPOSE_FILES)('%s', (file) => {
  const services = servicesOf(file);

  it.each(Object.entries(services))(
    '%s uses a stage of the Dockerfile, and shares memory with a driver',
    (_name, service) => {
      const { build, ipc, shm_size, depends_on = {}, environment = {} } = service;
      expect(existsSync(join(folder, build.context, build.dockerfile))).toBe(true);
      const target = stage(build.target);
      const driver = SERVERS.includes(build.target) ? service : services[ipc.replace('service:', '')];
      expect(driver?.ipc).toBe('shareable');
      expect(driver?.shm_size).toMatch(/^\d+m$/);
      expect(driver === service || shm_size === undefined).toBe(true);
      expect(environmentOf(target)['AERON_DIR']).toBe(environmentOf(stage('driver'))['AERON_DIR']);
      for (const [name, { condition }] of Object.entries(depends_on)) {
        expect(condition).toBe('service_healthy');
        expect(named(stage(services[name]?.build.target ?? ''), 'HEALTHCHECK')).toHaveLength(1);
      }
      const known = [driverSettings, archiveSettings]
        .flatMap(({ rows }) => Object.values(rows))
        .map((row) => row.environment ?? environmentNameOf(row.property ?? ''));
      expect(known).toEqual(expect.arrayContaining(Object.keys(environment)));
    },
  );
});

describe('an installation by the commands of the Dockerfile @weekly', () => {
  let place: string;
  let sharedMemory: string;
  const runners: PageRunner[] = [];
  let archivePort = 0;

  afterAll(async () => {
    for (const runner of runners.reverse()) {
      await runner.close();
    }
    rmSync(place, { recursive: true, force: true });
    rmSync(sharedMemory, { recursive: true, force: true });
  });

  /** Path on this machine for a path in a stage. The sources stay in place, because npm test has built them. */
  const here = (name: string, path: string): string =>
    path === '/build' ? root : path.startsWith('/packed') ? join(place, path) : join(place, name, path);

  /** A stage starts in the folder in which the one before it ended. */
  const workFolderOf = (name: string): string => {
    const { base } = stage(name);
    const own = named(stage(name), 'WORKDIR').at(-1)?.text;
    return own ?? (stages.some((each) => each.name === base) ? workFolderOf(base) : '/');
  };

  /** Runs the instructions of a stage, except COPY of the build context. */
  function build(name: string): void {
    const { base, instructions } = stage(name);
    let workFolder = '/';
    if (stages.some((each) => each.name === base)) {
      cpSync(join(place, base), join(place, name), { recursive: true, verbatimSymlinks: true });
      workFolder = workFolderOf(base);
    }
    for (const instruction of instructions) {
      if (instruction.name === 'WORKDIR') {
        workFolder = instruction.text;
        mkdirSync(here(name, workFolder), { recursive: true });
      } else if (instruction.name === 'COPY') {
        const [, from, source = '', target = ''] = /^--from=(\S+) (\S+) (\S+)$/.exec(instruction.text) ?? [];
        if (from !== undefined && here(from, source) !== here(name, target)) {
          cpSync(here(from, source), here(name, target), { recursive: true, verbatimSymlinks: true });
        }
      } else if (instruction.name === 'RUN') {
        const command = instruction.text.replaceAll('/packed', join(place, 'packed'));
        execFileSync('sh', ['-euc', command], { cwd: here(name, workFolder), stdio: 'pipe' });
      }
    }
  }

  /** The environment of a container of this stage, with the paths and ports of this machine. */
  function environment(name: string, host: string, own: Readonly<Record<string, string>> = {}): NodeJS.ProcessEnv {
    const { PATH = '', AERON_DIR = '', AERON_ARCHIVE_DIR, ...others } = environmentOf(stage(name));
    const path = PATH.replace('/opt/aeron', join(place, name, 'opt', 'aeron')).replace(':$PATH', '');
    const search = [path, process.env['PATH']].filter((each) => each !== '').join(delimiter);
    return {
      ...process.env,
      ...others,
      PATH: search,
      AERON_DIR: AERON_DIR.replace('/dev/shm', host),
      ...(AERON_ARCHIVE_DIR !== undefined && {
        AERON_ARCHIVE_DIR: join(place, name, AERON_ARCHIVE_DIR),
        AERON_ARCHIVE_CONTROL_CHANNEL: `aeron:udp?endpoint=127.0.0.1:${archivePort}`,
      }),
      ...own,
    };
  }

  beforeAll(async () => {
    place = temporaryFolder();
    sharedMemory = mkdtempSync('/dev/shm/aeron-container-');
    archivePort = await freePort();
    for (const { name } of stages) {
      build(name);
    }
  }, 10 * MINUTE_MS);

  it('contains the driver and its tools, but not the client', () => {
    const modules = join(place, 'driver', 'opt', 'aeron', 'node_modules');
    expect(existsSync(join(modules, '.bin', 'aeron-stat'))).toBe(true);
    expect(existsSync(join(modules, '@aeron', 'client'))).toBe(false);
    expect(existsSync(join(modules, 'typescript'))).toBe(false);
  });

  it('contains the program and the service of the cluster', () => {
    const modules = join(place, 'cluster', 'opt', 'aeron', 'node_modules');
    expect(existsSync(join(modules, '.bin', 'aeron-cluster'))).toBe(true);
    expect(existsSync(join(modules, 'aeron-samples', 'dist', 'echo-service.js'))).toBe(true);
  });

  it.each(COMPOSE_FILES)(
    'runs the services of %s, which exchange messages',
    async (file) => {
      const services = servicesOf(file);
      const block = (text: string) =>
        ({ line: 0, language: 'sh', mode: 'terminal', notRun: undefined, fileName: undefined, text }) as const;
      const outputs: Record<string, PageRunner> = {};
      const drivers = Object.entries(services).filter(([, service]) => SERVERS.includes(service.build.target));
      const programs = Object.entries(services).filter(([, service]) => service.build.target === 'samples');
      const hostFolder = (name: string) => join(sharedMemory, name);

      for (const [name, service] of drivers) {
        const { target } = service.build;
        mkdirSync(hostFolder(name), { recursive: true });
        const env = environment(target, hostFolder(name), service.environment);
        const runner = new PageRunner(join(place, name), { environment: env });
        runners.push(runner);
        await runner.run(block(wordsOf(stage(target), 'ENTRYPOINT').join(' ')));
        // Like a container engine, which waits until the container is healthy.
        const [check = '', ...words] = wordsOf(stage(target), 'HEALTHCHECK');
        const healthy = () => spawnSync(check, words, { env, encoding: 'utf8' });
        for (let attempts = 0; healthy().status !== 0; attempts++) {
          expect([attempts < 20, healthy().stderr]).toEqual([true, expect.anything()]);
        }
      }
      for (const [name, service] of programs.reverse()) {
        const host = service.ipc.replace('service:', '');
        const cwd = join(place, 'samples', named(stage('samples'), 'WORKDIR').at(-1)?.text ?? '');
        const words = (service.command ?? []).map((word) => word.replace(/host-[a-z]/, '127.0.0.1'));
        const runner = new PageRunner(cwd, { environment: environment('samples', hostFolder(host)) });
        runners.push(runner);
        outputs[name] = runner;
        const command = `node ${words.map((word) => `'${word}'`).join(' ')}`;
        await runner.run(
          block(service.restart === undefined ? `exec ${command}` : `until ${command}; do sleep 1; done`),
        );
      }
      const expected = { ...block(EXPECTED_OUTPUT[file] ?? ''), language: 'text', mode: 'output' } as const;
      await outputs['subscriber']?.run(expected);
    },
    3 * MINUTE_MS,
  );
});
