// SPDX-License-Identifier: Apache-2.0
/** What the scenarios do on their machine. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { IMAGES, type Machine } from './machine.ts';

const PROBLEM = /Z (WARN|ERROR) |^\s+at .*:\d+|Warning:/;

export class Shell {
  readonly machine: Machine;
  readonly #share: string;

  constructor(machine: Machine, share: string) {
    this.machine = machine;
    this.#share = share;
  }

  /** @returns the output. @throws AssertionError unless the script succeeds. */
  async run(script: string): Promise<string> {
    const { code, output } = await this.machine.run(script);
    assert.equal(code, 0, `exit code ${code} from: ${script}\n${output}`);
    return output.trim();
  }

  /** Waits until the script succeeds. The pause is in the machine's time, so that a slow guest is not polled more. */
  async until(script: string): Promise<void> {
    await this.run(`until (${script}); do sleep 2; done`);
  }

  untilLogged(container: string, text: string, count = 1): Promise<void> {
    return this.until(`[ $(docker logs ${container} 2>&1 | grep -cF '${text}') -ge ${count} ]`);
  }

  async untilHealthy(...containers: string[]): Promise<void> {
    for (const container of containers) {
      await this.until(
        `[ $(docker inspect -f '{{.State.Running}},{{.State.Health.Status}}' ${container}) = true,healthy ]`,
      );
    }
  }

  read(name: string): string {
    return readFileSync(join(this.#share, name), 'utf8');
  }

  write(name: string, text: string): void {
    writeFileSync(join(this.#share, name), text);
  }

  /** Runs a module outside the containers, with the packages in /opt/aeron. */
  runModule(source: string): Promise<string> {
    this.write('module.mjs', source);
    return this.run('cp module.mjs /opt/aeron; /usr/local/bin/node /opt/aeron/module.mjs');
  }

  /** Starts a compose file with the images that are already built. Its containers are named `container-SERVICE-1`. */
  async composeUp(file: string): Promise<void> {
    type Services = Record<string, { build: { target: keyof typeof IMAGES } }>;
    const services: Services = parse(this.read(`container/${file}`), { merge: true }).services;
    const tags = Object.entries(services).map(
      ([name, { build }]) => `docker tag ${IMAGES[build.target]} container-${name}`,
    );
    const output = await this.run([...tags, `docker compose -f container/${file} up --no-build --detach`].join('\n'));
    assert.doesNotMatch(output, /warn/i);
  }

  /** Fails if any container has logged a warning, an error or a stack trace, or has been restarted. */
  async checkCleanStart(): Promise<void> {
    const logs = await this.run('for id in $(docker ps -aq); do docker logs $id; done');
    assert.deepEqual(
      logs.split('\n').filter((line) => PROBLEM.test(line)),
      [],
    );
    assert.equal(await this.run(`docker inspect -f '{{.RestartCount}}' $(docker ps -aq) | sort -u`), '0');
  }

  /** Installs Node and the packages from an image, and the host names of the guides. @returns the versions. */
  install(): Promise<string> {
    return this.run(`
      id=$(docker create aeron-cluster)
      docker cp -q $id:/opt/aeron /opt
      docker cp -q $id:/usr/local/bin/node /usr/local/bin
      docker rm $id >/dev/null
      # Debian and Ubuntu map the name of the machine to 127.0.1.1.
      printf '127.0.1.1 vault\\n127.0.0.1 a\\n' >> /etc/hosts
      sync
      docker --version; docker compose version; systemctl --version | head -1; uname -sr; /usr/local/bin/node --version`);
  }

  async describe(): Promise<string> {
    const script = `
      docker ps -a
      for name in $(docker ps -a --format '{{.Names}}'); do echo "== $name"; docker logs --tail 40 $name; done
      journalctl -q -n 40 -u aeron -u aeron-writer`;
    return (await this.machine.run(script)).output;
  }

  async reset(): Promise<void> {
    await this.run(`
      systemctl disable --now aeron 2>/dev/null || true
      systemctl stop aeron-writer 2>/dev/null || true
      docker ps -aq | xargs -r docker rm -f
      docker volume ls -q | xargs -r docker volume rm
      docker network prune -f`);
  }
}
