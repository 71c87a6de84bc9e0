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

export interface Service {
  readonly build: { readonly target: string };
  readonly entrypoint?: readonly string[];
  readonly command: readonly string[];
  readonly shm_size: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly hostname?: string;
  /** As for `docker run -p`. Only UDP ports are published. */
  readonly ports?: readonly string[];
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

  /** @param source the name of a compose file, or its services. */
  constructor(source: string | Readonly<Record<string, Service>>) {
    this.#services = typeof source === 'string' ? parse(read(source), { merge: true }).services : source;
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

  /**
   * Makes the bridge's namespace the host of the attached containers, with NAT rules like those of Docker for their
   * published ports. The host can reach no other port of theirs, and they can't call the host. Needs nft.
   */
  publishPorts(): void {
    const net = namespaceOf('net');
    ip('-n', net, 'link', 'set', 'lo', 'up');
    ip('-n', net, 'addr', 'add', '10.78.0.254/24', 'dev', 'hub');
    const forwards = [...this.#addresses].flatMap(([name, address]) =>
      (this.#services[name]?.ports ?? []).flatMap((text) => {
        const [, bound = '127.0.0.0/8', outer, inner] = /^(?:([\d.]+):)?(\d+):(\d+)\/udp$/.exec(text) ?? [];
        return outer === undefined ? [] : `ip daddr ${bound} udp dport ${outer} dnat to ${address}:${inner};`;
      }),
    );
    const rules = `table ip docker {
      chain out { type nat hook output priority -100; ${forwards.join(' ')} }
      chain post { type nat hook postrouting priority 100; ip saddr 127.0.0.0/8 oifname hub masquerade; }
      chain in { type filter hook input priority 0; iifname hub ct state new drop; }
      chain direct { type filter hook output priority 0; ip daddr 10.78.0.0/24 ct status ! dnat drop; }
    }`;
    const script = 'echo 1 > /proc/sys/net/ipv4/conf/hub/route_localnet; echo "$0" | nft -f -';
    ip('netns', 'exec', net, 'sh', '-ec', script, rules);
  }

  /** Runs a module on the host, which knows no container's name. As on Debian, its own name is 127.0.1.1. */
  runOnHost(hostname: string, source: string): Child {
    const hostsFile = join(this.#folder, 'hosts-of-host');
    writeFileSync(hostsFile, `127.0.0.1 localhost\n127.0.1.1 ${hostname}\n`);
    const child = new Child(source, [], {
      execArgv: ['--input-type=module', '--eval'],
      command: ['ip', 'netns', 'exec', namespaceOf('net'), 'sh', '-ec', ENTER, '1g', hostsFile, root],
    });
    this.#children.push(child);
    return child;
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
    const lines = [...this.#addresses].map(
      ([name, address]) => `${address} ${this.#services[name]?.hostname ?? name}\n`,
    );
    writeFileSync(this.#hostsFile, `127.0.0.1 localhost\n${lines.join('')}`.padEnd(HOSTS_LENGTH, '\n'), { flag: 'r+' });
  }
}
