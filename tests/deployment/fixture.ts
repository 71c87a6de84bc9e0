// SPDX-License-Identifier: Apache-2.0
/** Runs the recipes of the guide beside a topic server and a subscriber, and checks that SIGTERM loses nothing. */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Child, type Ended } from '../support/child.ts';
import { freeAddress, freePort } from '../support/ports.ts';
import { environmentOf, LONG_TIMEOUT_MS, LONG_TIMEOUTS } from '../support/timeouts.ts';
import { until } from '../support/until.ts';
import { PROGRAMS } from './guide.ts';

/** A project, and the arguments of Node that come before the name of a program in it. */
export interface Place {
  readonly directory: string;
  readonly launcher?: readonly string[];
  readonly environment?: NodeJS.ProcessEnv;
}

export class DeploymentFixture {
  readonly #directory = mkdtempSync(join(tmpdir(), 'aeron-scene-'));
  readonly #children: Child[] = [];
  readonly #environment: NodeJS.ProcessEnv;
  readonly #peer: Child;

  private constructor(address: string, channel: string) {
    const [host, port] = address.split(':');
    const environment = { ...process.env, ...environmentOf(LONG_TIMEOUTS) };
    this.#peer = new Child(join(PROGRAMS, 'peer.mjs'), [address, channel, this.#directory], { env: environment });
    this.#environment = {
      ...environment,
      CHANNEL: channel,
      AERON_CLUSTER_INGRESS_ENDPOINTS: `0=${host}:${Number(port) + 2}`,
    };
  }

  /** Runs `use` with a new server and subscriber, and stops all processes afterwards. */
  static async run(use: (fixture: DeploymentFixture) => Promise<void>): Promise<void> {
    const fixture = new DeploymentFixture(await freeAddress(), `aeron:udp?endpoint=127.0.0.1:${await freePort()}`);
    try {
      await printed(fixture.#peer, /^ready$/m);
      await use(fixture);
    } finally {
      for (const child of fixture.#children.filter(({ isRunning }) => isRunning)) {
        process.kill(-child.pid, 'SIGKILL');
      }
      fixture.#peer.signal('SIGTERM');
      await Promise.all([fixture.#peer, ...fixture.#children].map(({ ended }) => ended));
      rmSync(fixture.#directory, { recursive: true, force: true });
    }
  }

  start({ directory, launcher = [], environment }: Place, ...words: string[]): Child {
    const [script = '', ...args] = [...launcher, ...words];
    const child = new Child(script, args, {
      cwd: directory,
      env: { ...this.#environment, ...environment },
      detached: true,
    });
    this.#children.push(child);
    return child;
  }

  /** The argument of `useEverything`. */
  async everything(): Promise<{ directory: string; addresses: string[] }> {
    const directory = join(this.#directory, `everything-${readdirSync(this.#directory).length}`);
    mkdirSync(directory);
    return { directory, addresses: [await freeAddress(), await freeAddress()] };
  }

  /**
   * Waits until all these messages have reached the server or the subscriber.
   *
   * @returns all that did, in their order.
   */
  async arrived(verb: 'stored' | 'received', texts: readonly string[]): Promise<string[]> {
    let missing = texts;
    return await until(
      () => {
        const all = linesAfter(verb, this.#peer);
        const found = new Set(all);
        missing = missing.filter((text) => !found.has(text));
        return missing.length === 0 && all;
      },
      () => `${missing.length} messages were not ${verb}: first=${missing[0]}\n${this.#peer.stderr}`,
      LONG_TIMEOUT_MS,
    );
  }

  /** The program uses all packages, and no package reports a missing a thread. */
  async checkEverything(place: Place): Promise<void> {
    const child = this.start(place, 'use-everything.mjs', JSON.stringify(await this.everything()));
    const { code, stdout, stderr } = await child.ended;
    assert.deepEqual({ code, stdout }, { code: 0, stdout: 'everything works\n' }, stdout + stderr);
    assert.doesNotMatch(stderr, /event loop/);
  }

  async checkSender(place: Place): Promise<void> {
    const sender = this.start(place, 'sender.mjs');
    await until(
      () => this.#peer.stdout.includes('received price 100\n') || assertRunning(sender),
      'the first prices',
      LONG_TIMEOUT_MS,
    );
    const prices = numbered('price', Number(/^sent (\d+)\n$/.exec(await stopped(sender))?.[1]));
    assert.deepEqual(await this.arrived('received', prices), prices);
  }

  /** The consumer is stopped and started again while the producer runs. It must get each message exactly once. */
  async checkProducerAndConsumer(place: Place): Promise<void> {
    const producer = this.start(place, 'producer.mjs');
    const first = this.start(place, 'consumer.mjs');
    await printed(first, /^mailed order 20$/m);
    await stopped(first);
    const second = this.start(place, 'consumer.mjs');
    await printed(second, /^mailed/m);
    const orders = numbered('order', Number(/^published (\d+)\n$/.exec(await stopped(producer))?.[1]));
    assert.deepEqual(await this.arrived('stored', orders), orders);
    await printed(second, new RegExp(`^mailed ${orders.at(-1)}$`, 'm'));
    await stopped(second);
    assert.deepEqual([...linesAfter('mailed', first), ...linesAfter('mailed', second)], orders);
  }
}

export function linesAfter(verb: string, { stdout }: Child): string[] {
  return Array.from(stdout.matchAll(new RegExp(`^${verb} (.*)\n`, 'gm')), ([, text = '']) => text);
}

export async function printed(child: Child, pattern: RegExp): Promise<void> {
  await until(
    () => pattern.test(child.stdout) || assertRunning(child),
    () => `${pattern} in:\n${child.stdout}${child.stderr}`,
    LONG_TIMEOUT_MS,
  );
}

/** Sends SIGTERM, and waits until the process has exited on its own. */
export async function terminated(child: Child): Promise<Ended> {
  child.signal('SIGTERM');
  await until(() => !child.isRunning, `the end after SIGTERM:\n${child.stderr}`, LONG_TIMEOUT_MS);
  return await child.ended;
}

async function stopped(child: Child): Promise<string> {
  const { code, stdout, stderr } = await terminated(child);
  assert.equal(code, 0, stderr);
  assert.doesNotMatch(stderr, /event loop|Error/);
  return stdout;
}

function assertRunning(child: Child): false {
  assert(child.isRunning, `the program has ended:\n${child.stdout}${child.stderr}`);
  return false;
}

function numbered(word: string, count: number): string[] {
  assert(count > 0, `the program has not said how many it has sent: count=${count}`);
  return Array.from({ length: count }, (_, index) => `${word} ${index}`);
}
