// SPDX-License-Identifier: Apache-2.0
// In CI, the same is proven by cluster/cluster-kill and cluster/clients.
/** Runs `npm start -- cluster`, and the clients of the samples against their services, as users do. */

import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MediaDriver } from '@aeron/driver';
import { Child } from '../support/child.ts';
import { freeAddress } from '../support/ports.ts';
import { killSamples, SAMPLES_DIRECTORY, Sample } from '../support/sample.ts';
import { SHORT_TIMEOUTS, useTimeouts } from '../support/timeouts.ts';
import { until } from '../support/until.ts';

// The demo kills a leader.
useTimeouts(SHORT_TIMEOUTS.leader);

const PROGRAM = join(__dirname, '..', '..', 'packages', 'cluster', 'dist', 'bin', 'aeron-cluster.js');
/** Default size of a terminal. */
const SCREEN_LINES = 24;
/** Nothing here depends on speed. These timeouts only stop a test that hangs. */
const LIMIT_MS = 300_000;
const INGRESS_OFFSET = 2;

jest.setTimeout(LIMIT_MS);

const directory = mkdtempSync(join(tmpdir(), 'aeron-cluster-samples-'));
const started: Child[] = [];

afterAll(async () => {
  killSamples();
  await Promise.all(started.filter((child) => child.isRunning).map((child) => child.kill()));
  rmSync(directory, { recursive: true, force: true });
});

function start(script: string, args: readonly string[], variables: NodeJS.ProcessEnv = {}): Child {
  // Nodes exit with the process that has started them, also if that is killed.
  const env = { ...process.env, npm_command: 'exec', ...variables };
  const child = new Child(script, args, { env, detached: true });
  started.push(child);
  return child;
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

it('npm start -- cluster loses nothing when it kills the leader, and leaves nothing behind', async () => {
  const demo = start(join(SAMPLES_DIRECTORY, 'cluster-demo.js'), ['--messages', '1000'], { TMPDIR: directory });
  const { code, stdout, stderr } = await demo.ended;
  expect({ code, stderr, stdout }).toMatchObject({ code: 0, stderr: '' });
  const killed = Number(/^Half of them .* kill -9 (\d+)$/m.exec(stdout)?.[1]);
  expect(killed).toBeGreaterThan(0);
  expect(isAlive(killed)).toBe(false);
  expect(stdout).toMatch(/^The outage lasted \d+\.\d s\./m);
  expect(stdout).toMatch(/^Nothing was lost, and nothing was duplicated: 1000 of 1000 numbers are counted\.$/m);
  expect(stdout).toMatch(/^It does not vote, because the log is corrupt: .*\nIt repaired its log/m);
  expect(stdout.split('\n').length).toBeLessThan(SCREEN_LINES);
  expect(readdirSync(directory)).toEqual([]);
});

it('npm start -- topics has each trip once although it kills the leader, and leaves nothing behind', async () => {
  const { code, stdout, stderr } = await start(join(SAMPLES_DIRECTORY, 'topics-demo.js'), [], { TMPDIR: directory })
    .ended;
  expect({ code, stderr, stdout }).toMatchObject({ code: 0, stderr: '' });
  expect(isAlive(Number(/kill -9 (\d+)$/m.exec(stdout)?.[1] ?? process.pid))).toBe(false);
  expect(stdout).toMatch(/^The journal contains each of the 600 trips once.*\n599 trips are billed.* taxi-1\/7: /m);
  expect(readdirSync(directory)).toEqual([]);
});

describe('the samples on one node', () => {
  let driver: MediaDriver;

  beforeAll(async () => {
    driver = await MediaDriver.launchEmbedded();
  });
  afterAll(() => driver.close());

  /** @returns options for clients. */
  async function startNode(service: string): Promise<{ readonly node: Child; readonly options: readonly string[] }> {
    const basePort = Number((await freeAddress()).split(':')[1]);
    const options = ['--nodes', '1', '--base-port', `${basePort}`, '--directory', join(directory, service)];
    const node = start(PROGRAM, ['dev', ...options, join(SAMPLES_DIRECTORY, `${service}.js`)]);
    await until(
      () => /member 0 leads/.test(node.stdout) || !node.isRunning,
      () => `a leader; there was:\n${node.stdout}\n${node.stderr}`,
      LIMIT_MS,
    );
    const ingress = `0=localhost:${basePort + INGRESS_OFFSET}`;
    return { node, options: ['-p', driver.aeronDirectoryName, '-i', ingress] };
  }

  async function pressCtrlC(node: Child, service: string): Promise<void> {
    node.signalGroup('SIGINT');
    expect(await node.ended).toMatchObject({ code: 0 });
    // A node deletes the directory of its driver only if it shuts down gracefully.
    expect(readdirSync(join(directory, service, 'node0')).sort()).toEqual(['archive', 'cluster']);
  }

  it('echo', async () => {
    const { node, options } = await startNode('echo-service');
    const client = new Sample('echo-client', [...options, '-m', '2']);
    expect([await client.status, client.output]).toEqual([0, expect.stringMatching(/<<Hello World! 1>> came back/)]);
    await pressCtrlC(node, 'echo-service');
  });

  it('a client that only listens', async () => {
    const { node, options } = await startNode('auction-service');
    const [, aeronDirectoryName, , ingressEndpoints] = options;
    const listener = start(join(__dirname, '..', 'system', 'programs', 'cluster-listener.mjs'), [
      JSON.stringify({ aeronDirectoryName, ingressEndpoints, messageTimeoutNs: '60s' }),
    ]);
    await until(
      () => listener.stdout.includes('listening') || !listener.isRunning,
      () => `a session; there was:\n${listener.stderr}`,
      LIMIT_MS,
    );
    const client = new Sample('auction-client', [...options, 'Ann']);
    expect(await client.status).toBe(0);
    await until(() => listener.stdout.includes('"sold"') || !listener.isRunning, 'the news of the auction');
    expect(listener.stdout).toContain('"sold"');
    await listener.kill();
    await pressCtrlC(node, 'auction-service');
  });

  it('auction', async () => {
    const { node, options } = await startNode('auction-service');
    const clients = ['Ann', 'Bob'].map((name) => new Sample('auction-client', [...options, name]));
    for (const client of clients) {
      expect([await client.status, client.output]).toEqual([0, expect.stringMatching(/sold: (Ann|Bob) for \d+/)]);
    }
    await pressCtrlC(node, 'auction-service');
  });
});
