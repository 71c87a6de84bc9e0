// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the services of a compose file without a container engine. Each has a network namespace on one bridge, a
 * /dev/shm of its `shm_size`, and a name that resolves only while it is attached. The built packages of this clone
 * stand for the files of the images.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import { environmentOf, parseDockerfile, type Stage, wordsOf } from '../../packaging/support/dockerfile.ts';
import { Child } from '../../support/child.ts';
import { ip } from '../../support/namespaces.ts';

interface Service {
  readonly build: { readonly target: string };
  readonly entrypoint?: readonly string[];
  readonly command: readonly string[];
  readonly shm_size: string;
  readonly environment: Readonly<Record<string, string>>;
}

const root = join(__dirname, '..', '..', '..');
const read = (name: string): string => readFileSync(join(root, 'container', name), 'utf8');
const namespaceOf = (name: string): string => `aeron-${process.pid}-${name}`;
/** `ip netns exec` also gives the command its own mounts. */
const ENTER = 'mount -t tmpfs -o size=$0 shm /dev/shm; mount --bind "$1" /etc/hosts; cd "$2"; shift 2; exec "$@"';
const HOSTS_LENGTH = 512;

export class ComposeEngine {
  readonly #services: Readonly<Record<string, Service>>;
  readonly #stages = parseDockerfile(read('Dockerfile'));
  readonly #folder = mkdtempSync(join(tmpdir(), 'aeron-compose-'));
  readonly #hostsFile = join(this.#folder, 'hosts');
  readonly #addresses = new Map<string, string>();
  readonly #children: Child[] = [];
  #addressCount = 0;

  constructor(file: string) {
    this.#services = parse(read(file), { merge: true }).services;
    writeFileSync(this.#hostsFile, '');
    ip('netns', 'add', namespaceOf('net'));
    ip('-n', namespaceOf('net'), 'link', 'add', 'name', 'hub', 'up', 'type', 'bridge');
  }

  /** Stands for the mounted folder with the peers file. */
  get peersFolder(): string {
    return this.#folder;
  }

  /** Creates the network of a container, each time with a new address. */
  attach(name: string): void {
    const [own, number] = [namespaceOf(name), ++this.#addressCount];
    ip('netns', 'add', own);
    ip('-n', own, 'link', 'add', 'eth0', 'type', 'veth', 'peer', 'name', `port${number}`, 'netns', namespaceOf('net'));
    ip('-n', namespaceOf('net'), 'link', 'set', `port${number}`, 'master', 'hub', 'up');
    ip('-n', own, 'addr', 'add', `10.78.0.${number}/24`, 'dev', 'eth0');
    ip('-n', own, 'link', 'set', 'eth0', 'up');
    ip('-n', own, 'link', 'set', 'lo', 'up');
    this.#addresses.set(name, `10.78.0.${number}`);
    this.#publishNames();
  }

  detach(name: string): void {
    ip('netns', 'del', namespaceOf(name));
    this.#addresses.delete(name);
    this.#publishNames();
  }

  /** Runs a command in a container; by default its own. */
  run(name: string, words?: readonly string[]): Child {
    const { entrypoint, command, environment, shm_size } = this.#services[name] as Service;
    const image = this.#imageOf(name);
    const here = (text: string): string =>
      text
        .replace('/opt/aeron', root)
        .replace('/var/lib', join(this.#folder, name))
        .replace('/run/aeron-peers', this.#folder)
        .replace('$PATH', process.env['PATH'] ?? '');
    const variables = Object.entries({ PATH: '$PATH', ...environmentOf(image), ...environment });
    const workFolder = here(image.instructions.find((each) => each.name === 'WORKDIR')?.text ?? '/');
    const [program, ...rest] = words ?? [...(entrypoint ?? wordsOf(image, 'ENTRYPOINT')), ...command];
    const [script = '', ...args] =
      program === 'node' ? rest : [join(root, 'node_modules', '.bin', `${program}`), ...rest];
    const child = new Child(script, args, {
      env: Object.fromEntries(variables.map(([key, value]) => [key, here(value)])),
      command: ['ip', 'netns', 'exec', namespaceOf(name), 'sh', '-ec', ENTER, shm_size, this.#hostsFile, workFolder],
    });
    this.#children.push(child);
    return child;
  }

  async isHealthy(name: string): Promise<boolean> {
    return (await this.run(name, wordsOf(this.#imageOf(name), 'HEALTHCHECK')).ended).code === 0;
  }

  async close(): Promise<void> {
    await Promise.all(this.#children.map((child) => child.kill()));
    for (const name of ['net', ...Object.keys(this.#services)]) {
      spawnSync('ip', ['netns', 'del', namespaceOf(name)]);
    }
    rmSync(this.#folder, { recursive: true, force: true });
  }

  #imageOf(name: string): Stage {
    return this.#stages.find((stage) => stage.name === this.#services[name]?.build.target) as Stage;
  }

  /** Overwrites the file in place: a process that reads it meanwhile must not find it empty. */
  #publishNames(): void {
    const lines = [...this.#addresses].map(([name, address]) => `${address} ${name}\n`);
    writeFileSync(this.#hostsFile, `127.0.0.1 localhost\n${lines.join('')}`.padEnd(HOSTS_LENGTH, '\n'), { flag: 'r+' });
  }
}
