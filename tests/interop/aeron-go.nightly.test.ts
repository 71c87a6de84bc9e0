// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by interop/archive/operations and interop/cluster/consensus-module, with Java in place
// of Go.
/** aeron-go, unchanged, on our driver, archive and consensus module. Needs Go. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ClusterClient } from '@aeron/cluster';
import { Child } from '../support/child.ts';
import { DriverView } from '../support/driver-view.ts';
import { freePort } from '../support/ports.ts';
import { until } from '../support/until.ts';
import { freshDirectory } from './support/driver-directories.ts';

const ROOT = join(__dirname, '..', '..');
const PROGRAMS = join(ROOT, '.build', 'go');
const LIMIT_MS = 240_000;
const SNAPSHOT_COUNTER_TYPE = 205;
const run = promisify(execFile);

const aeronDirectoryName = freshDirectory();
const directory = freshDirectory();
const endpoints: string[] = [];
let node: Child | undefined;
let service: ChildProcess | undefined;
let serviceEnd: Promise<unknown> | undefined;
let output = '';

/** Starts our node, with the echo service of aeron-go's examples. That counts its messages in its snapshots. */
async function start(): Promise<void> {
  const defines = Object.entries({
    dir: aeronDirectoryName,
    'archive.dir': join(directory, 'archive'),
    'cluster.dir': join(directory, 'cluster'),
    'cluster.members': `0,${endpoints}`,
    'cluster.member.id': 0,
    'cluster.authorisation.service.supplier': 'ALLOW_ALL',
  }).flatMap(([name, value]) => ['-D', `aeron.${name}=${value}`]);
  node = new Child(join(ROOT, 'packages/cluster/dist/bin/aeron-cluster.js'), [
    'node',
    '--parts',
    'driver,archive,module',
    ...defines,
  ]);
  await waitFor('the node', () => node?.stdout.includes('node is running'));
  service = spawn(join(PROGRAMS, 'cluster'), {
    env: { AERON_DIR: aeronDirectoryName, CLUSTER_DIR: join(directory, 'cluster') },
  });
  serviceEnd = once(service, 'close');
  output = '';
  for (const stream of [service.stdout, service.stderr]) {
    stream?.on('data', (chunk) => {
      output += chunk;
    });
  }
  await waitFor('the service to lead', () => output.includes('OnRoleChange'));
}

async function kill(): Promise<void> {
  service?.kill('SIGKILL');
  await Promise.all([node?.kill(), serviceEnd]);
  rmSync(aeronDirectoryName, { recursive: true, force: true });
}

function waitFor(what: string, isDone: () => boolean | undefined): Promise<unknown> {
  return until(isDone, () => `${what}: ${output}${node?.stdout}${node?.stderr}`);
}

/** Sends one message before a snapshot, and one behind it. */
async function sendAroundSnapshot(): Promise<void> {
  await using client = await ClusterClient.connect({
    aeronDirectoryName,
    ingressEndpoints: `0=${endpoints[0]}`,
    messageTimeoutNs: '60s',
  });
  await client.request('before', (message) => message.text() === 'before');
  await client.requestSnapshot();
  const view = DriverView.open(aeronDirectoryName);
  await waitFor('a snapshot', () =>
    view.counters().some(({ typeId, value }) => typeId === SNAPSHOT_COUNTER_TYPE && value > 0),
  ).finally(() => view.close());
  await client.request('behind', (message) => message.text() === 'behind');
}

beforeAll(async () => {
  await run(
    'go',
    // Without optimisation, the first build takes about half the time.
    [
      'build',
      '-gcflags=all=-N -l',
      '-buildvcs=false',
      '-o',
      `${PROGRAMS}/`,
      '.',
      'github.com/lirm/aeron-go/examples/cluster',
    ],
    { cwd: join(__dirname, 'go') },
  );
  while (endpoints.length < 5) {
    endpoints.push(`localhost:${await freePort()}`);
  }
  await start();
}, LIMIT_MS);

afterAll(async () => {
  await kill();
  rmSync(directory, { recursive: true, force: true });
});

it('records and replays', async () => {
  const args = [aeronDirectoryName, `aeron:udp?endpoint=${endpoints[4]}`, 'one', 'two'];
  const { stdout } = await run(join(PROGRAMS, 'interop'), args, { timeout: 50_000 });
  expect(stdout.match(/^replayed .*/gm)).toEqual(['replayed one', 'replayed two']);
});

it(
  'runs a clustered service, which recovers from its snapshot and the log behind it',
  async () => {
    await sendAroundSnapshot();
    await kill();
    await start();
    expect(output).toMatch(/OnStart with image .* messageCount=1\n/);
    await sendAroundSnapshot();
    expect(output).toMatch(/OnTakeSnapshot .* messageCount=3\n/);
  },
  LIMIT_MS,
);
