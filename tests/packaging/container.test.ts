// SPDX-License-Identifier: Apache-2.0
/** Checks the text of the container files. tests/docker runs them in Docker. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { environmentNameOf } from '@aeron/core/internal';
import { parse } from 'yaml';
import { archiveSettings } from '../../packages/archive/src/config/archive-config.ts';
import { driverSettings } from '../../packages/driver/src/config/driver-config.ts';
import { environmentOf, type Fixture, type Instruction, parseDockerfile, wordsOf } from './support/dockerfile.ts';
import { root } from './support/packages.ts';

interface Service {
  readonly build: { readonly context: string; readonly dockerfile: string; readonly target: string };
  readonly ipc?: string;
  readonly shm_size?: string;
  readonly volumes?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  readonly depends_on?: Readonly<Record<string, { readonly condition: string }>>;
  readonly restart?: string;
}

interface ComposeFile {
  readonly services: Readonly<Record<string, Service>>;
  readonly volumes: Readonly<Record<string, unknown>>;
}

const directory = join(root, 'container');
const stages = parseDockerfile(readFileSync(join(directory, 'Dockerfile'), 'utf8'));
/** Images with a media driver. */
const SERVERS = ['driver', 'archive', 'cluster'];
const COMPOSE_FILES = readdirSync(directory).filter((name) => name.startsWith('compose.'));

function fixture(name: string): Fixture {
  const found = stages.find((each) => each.name === name);
  if (found === undefined) {
    throw new Error(`no such stage: ${name}`);
  }
  return found;
}

const named = (each: Fixture, name: string): Instruction[] => each.instructions.filter((one) => one.name === name);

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
        expect([name, from ?? '.']).toEqual([name, from === undefined ? '.' : fixture(from).name]);
      }
    }
    const ignored = readFileSync(join(root, '.dockerignore'), 'utf8').split('\n');
    expect(ignored).toEqual(expect.arrayContaining(['**/node_modules', '**/dist', '.build', '.git']));
  });

  it.each([...SERVERS, 'samples'])(
    'creates an image %s that does not run as root, and whose process gets signals directly',
    (name) => {
      const image = fixture(name);
      expect(named(image, 'USER').map(({ text }) => text)).toEqual(['node']);
      expect(wordsOf(image, 'ENTRYPOINT').length).toBeGreaterThan(0);
      expect(named(image, 'RUN')).toEqual([]);
    },
  );

  it.each(SERVERS)('gives the health check of %s enough time for a slow machine', (name) => {
    const seconds = (option: string): number =>
      Number(new RegExp(`--${option}=(\\d+)s`).exec(named(fixture(name), 'HEALTHCHECK')[0]?.text ?? '')?.[1]);
    expect(seconds('timeout')).toBeGreaterThanOrEqual(30);
    expect(seconds('start-period')).toBeGreaterThanOrEqual(120);
  });
});

describe.each(COMPOSE_FILES)('%s', (file) => {
  const { services, volumes }: ComposeFile = parse(readFileSync(join(directory, file), 'utf8'), { merge: true });
  // The service `keys` runs once, and has no media driver.
  const withDriver = Object.entries(services).filter(([name]) => name !== 'keys');
  const servers = withDriver.filter(([, { build }]) => SERVERS.includes(build.target));

  it.each(Object.entries(services))('%s uses a stage of the Dockerfile, and waits for health checks', (_, service) => {
    const { build, depends_on = {} } = service;
    expect(existsSync(join(directory, build.context, build.dockerfile))).toBe(true);
    expect(environmentOf(fixture(build.target))['AERON_DIR']).toBe('/dev/shm/aeron');
    for (const [name, { condition }] of Object.entries(depends_on)) {
      expect(condition).toBe(name === 'keys' ? 'service_completed_successfully' : 'service_healthy');
      expect(SERVERS).toContain(services[name]?.build.target);
    }
  });

  // With less, the driver warns at its start. With `ipc`, an application never finds a restarted driver.
  it.each(withDriver)('%s has 1 GiB of shared memory, its own or in a volume', (_, service) => {
    const [volume] = service.volumes?.find((each) => each.endsWith(':/dev/shm'))?.split(':') ?? [];
    expect(service.ipc).toBeUndefined();
    expect(volume === undefined ? service.shm_size : volumes[volume]).toEqual(
      volume === undefined ? '1g' : { driver_opts: { type: 'tmpfs', device: 'tmpfs', o: 'size=1g,uid=1000' } },
    );
  });

  it.each(servers)('%s returns after a reboot', (_, { restart }) => {
    expect(restart).toBe('unless-stopped');
  });

  it('gives each member a key that no other member can read', () => {
    const members = servers.filter(([, { build }]) => build.target === 'cluster');
    for (const [name, { environment, volumes: mounts }] of members) {
      const volume = mounts?.find((each) => each.endsWith(':/run/aeron-key:ro'))?.split(':')[0];
      expect(environment?.['AERON_SECURITY_KEY_FILE']).toBe(`/run/aeron-key/${name}.key`);
      expect(services['keys']?.volumes).toContain(`${volume}:/keys/${name}`);
    }
  });

  it('sets only known settings of driver and archive', () => {
    const known = [driverSettings, archiveSettings]
      .flatMap(({ rows }) => Object.values(rows))
      .map((row) => row.environment ?? environmentNameOf(row.property ?? ''));
    for (const [, { environment = {} }] of servers.filter(([, { build }]) => build.target !== 'cluster')) {
      expect(known).toEqual(expect.arrayContaining(Object.keys(environment)));
    }
  });
});
