// SPDX-License-Identifier: Apache-2.0
/**
 * Everything that a system test starts and creates: drivers and clients as processes that use the built packages, and
 * directories in shared memory. `close` stops and deletes all of it, also after a failure.
 */

import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Child, type ChildOptions } from './child.ts';
import { DriverView, servingPid } from './driver-view.ts';
import { RemoteClient, type RemoteClientOptions } from './remote-client.ts';
import { environmentOf } from './timeouts.ts';
import { until } from './until.ts';

const ROOT = join(__dirname, '..', '..');
const AERONMD = join(ROOT, 'packages', 'driver', 'dist', 'bin', 'aeronmd.js');
export const PROGRAMS = join(ROOT, 'tests', 'system', 'programs');
const SHARED_MEMORY = '/dev/shm';
const PREFIX = 'aeron-system-';

const SETTINGS: Readonly<Record<string, string>> = {
  'aeron.timer.interval': '20ms',
  'aeron.publication.linger.timeout': '100ms',
  'aeron.counters.free.to.reuse.timeout': '500ms',
  'aeron.ipc.term.buffer.length': '64k',
  'aeron.dir.delete.on.shutdown': 'true',
};

export type DriverSettings = Readonly<Record<string, string>>;

export class SystemFixture {
  /** Contains all files of this test. */
  readonly directory: string;
  readonly #children = new Set<Child>();
  readonly #views = new Set<DriverView>();
  #directories = 0;

  constructor() {
    this.directory = mkdtempSync(join(existsSync(SHARED_MEMORY) ? SHARED_MEMORY : tmpdir(), PREFIX));
  }

  /** Path for a new Aeron directory, which does not exist yet. */
  newDirectory(): string {
    return join(this.directory, `aeron-${this.#directories++}`);
  }

  /** Creates a directory. */
  createDirectory(): string {
    const directory = join(this.directory, `folder-${this.#directories++}`);
    mkdirSync(directory);
    return directory;
  }

  /** Starts aeronmd and waits until it is ready. `settings` are added to short timer intervals and terms of 64 KiB. */
  async startDriver(directory: string, settings: DriverSettings = {}, options: ChildOptions = {}): Promise<Child> {
    return untilServing(this.launchDriver(directory, settings, options), directory);
  }

  /** Starts a program that only invokes a driver in INVOKER mode, and waits until it is ready. */
  async startInvokedDriver(directory: string, settings: DriverSettings = {}): Promise<Child> {
    const all = { ...SETTINGS, ...settings, 'aeron.dir': directory, 'aeron.threading.mode': 'INVOKER' };
    const env = { ...process.env, ...environmentOf(settings) };
    return untilServing(this.start(join(PROGRAMS, 'invoked-driver.mjs'), [JSON.stringify(all)], { env }), directory);
  }

  /** Starts aeronmd, or another script with the same options, without waiting. */
  launchDriver(
    directory: string,
    settings: DriverSettings = {},
    { script = AERONMD, ...options }: ChildOptions & { readonly script?: string } = {},
  ): Child {
    const all = { ...SETTINGS, ...settings, 'aeron.dir': directory };
    const args = Object.entries(all).map(([name, value]) => `-D${name}=${value}`);
    return this.start(script, args, options);
  }

  /** Starts a client in a separate process and waits until it is connected. */
  async startClient(directory: string, options: RemoteClientOptions = {}): Promise<RemoteClient> {
    const all = { aeronDirectoryName: directory, keepAliveIntervalNs: '200ms', ...options };
    const client = new RemoteClient(this.start(join(PROGRAMS, 'client.mjs'), [JSON.stringify(all)]));
    await client.call('connect');
    return client;
  }

  /** Starts several clients at the same time. */
  async startClients(directory: string, count: 2): Promise<[RemoteClient, RemoteClient]>;
  async startClients(directory: string, count: 3): Promise<[RemoteClient, RemoteClient, RemoteClient]>;
  async startClients(directory: string, count: number): Promise<RemoteClient[]> {
    return Promise.all(Array.from({ length: count }, () => this.startClient(directory)));
  }

  /** Starts a script of tests/system/programs. */
  startProgram(name: string, ...args: string[]): Child {
    return this.start(join(PROGRAMS, name), args);
  }

  start(script: string, args: readonly string[], options: ChildOptions = {}): Child {
    const child = new Child(script, args, options);
    this.#children.add(child);
    return child;
  }

  /** Reads the driver's counters. Closed with the fixture. */
  view(directory: string): DriverView {
    const view = DriverView.open(directory);
    this.#views.add(view);
    return view;
  }

  /** Stops all processes and deletes all files. */
  async close(): Promise<void> {
    for (const view of this.#views) {
      view.close();
    }
    const running = [...this.#children].filter(({ isRunning }) => isRunning);
    await Promise.all(running.map((child) => child.kill()));
    rmSync(this.directory, { recursive: true, force: true });
  }

  /** Names of the files that are left in the directory. */
  leftovers(): string[] {
    return readdirSync(this.directory).sort();
  }
}

/** @throws Error if the process exits before. */
async function untilServing(driver: Child, directory: string): Promise<Child> {
  await until(
    () => servingPid(directory) === driver.pid || !driver.isRunning,
    () => `driver: ${driver.stderr}`,
  );
  if (!driver.isRunning) {
    throw new Error(`driver ended: ${JSON.stringify(await driver.ended)}`);
  }
  return driver;
}

/** Runs a test with a new fixture. */
export async function withFixture(test: (fixture: SystemFixture) => Promise<void>): Promise<void> {
  const fixture = new SystemFixture();
  try {
    await test(fixture);
  } finally {
    await fixture.close();
  }
}

/** Shuts down a driver and waits for its exit. */
export async function stopDriver(driver: Child): Promise<void> {
  driver.signal('SIGTERM');
  await driver.ended;
}
