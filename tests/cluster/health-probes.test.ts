// SPDX-License-Identifier: Apache-2.0
/**
 * The health endpoints of the built programs: they respond from a dedicated thread, and notice what is stuck. See
 * docs/internals/transport.md#observability.
 */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, defineService } from '@aeron/typed';
import * as v from 'valibot';
import { Child } from '../support/child.ts';
import { ClusterNodes } from '../support/cluster-nodes.ts';
import { freeAddress } from '../support/ports.ts';
import { until } from '../support/until.ts';

/** Only stops a test that hangs. */
const LIMIT_MS = 120_000;
const programOf = (name: string, program: string) => join(__dirname, `../../packages/${name}/dist/bin/${program}.js`);
const directory = mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'aeron-health-'));
const children: Child[] = [];
const SMALL = {
  'aeron.term.buffer.length': '1m',
  'aeron.ipc.term.buffer.length': '1m',
  'aeron.archive.segment.file.length': '1m',
  'aeron.archive.low.storage.space.threshold': '1m',
};

jest.setTimeout(2 * LIMIT_MS);

afterAll(async () => {
  await Promise.all(children.filter((child) => child.isRunning).map((child) => child.kill()));
  rmSync(directory, { recursive: true, force: true });
});

function start(program: string, args: readonly string[]): Child {
  children.push(new Child(program, args));
  return children.at(-1) as Child;
}

/** Waits until the status and the body, with a space between them, match. */
async function responses(health: string, path: string, pattern: RegExp): Promise<void> {
  let text = '';
  const ask = async (): Promise<boolean> => {
    text = await fetch(`http://${health}${path}`).then(
      async (response) => `${response.status} ${await response.text()}`,
      String,
    );
    return pattern.test(text);
  };
  await until(ask, () => `${pattern} at ${path}, but got ${text}`, LIMIT_MS);
}

it('aeronmd and aeron-archive respond to probes and metrics, and reject a port that is in use', async () => {
  const [ofDriver, ofArchive] = [await freeAddress(), await freeAddress()];
  const settingsIn = (name: string) =>
    Object.entries({ ...SMALL, 'aeron.dir': join(directory, name) }).map(([key, value]) => `-D${key}=${value}`);
  const driver = start(programOf('driver', 'aeronmd'), [...settingsIn('driver'), '--health', ofDriver]);
  await responses(ofDriver, '/ready', /^200 /);
  await responses(ofDriver, '/metrics', /^aeron_up 1$/m);
  const archive = start(programOf('archive', 'aeron-archive'), [
    ...settingsIn('driver'),
    ...['--existing-driver', `--health=${ofArchive}`, `-Daeron.archive.dir=${join(directory, 'archive')}`],
    '-Daeron.archive.control.channel.enabled=false',
    '-Daeron.archive.threading.mode=DEDICATED',
  ]);
  await responses(ofArchive, '/health', /^200 /);
  await responses(ofArchive, '/metrics', /^aeron_archive_up 1$[\s\S]*^aeron_archive_control_sessions\{archive_id=/m);
  for (const thread of ['conductor', 'recorder', 'replayer']) {
    await responses(
      ofArchive,
      '/metrics',
      new RegExp(`^aeron_archive_heartbeat_seconds.*archive-${thread}"} [1-9]`, 'm'),
    );
  }

  const second = await start(programOf('driver', 'aeronmd'), [...settingsIn('second'), '--health', ofDriver]).ended;
  expect([second.code === 0, second.stderr]).toEqual([false, expect.stringContaining('EADDRINUSE')]);
  archive.signal('SIGTERM');
  expect(await archive.ended).toMatchObject({ code: 0 });
  driver.signal('SIGTERM');
  expect(await driver.ended).toMatchObject({
    signal: null,
    stdout: expect.stringContaining('the media driver stopped'),
  });
});

it('a member whose service hangs still responds, and reports that it is not healthy @weekly', async () => {
  const properties = { ...SMALL, 'aeron.cluster.log.channel': 'aeron:udp?term-length=1m' };
  await using nodes = await ClusterNodes.plan({ count: 1, properties });
  const health = await freeAddress();
  nodes.serve(0, join(__dirname, 'programs', 'typed-member.mjs'), { health, step: 1 });
  await responses(health, '/ready', /^200 /);
  const service = defineService({ version: 1 }).command('hang', v.void(), () => undefined);
  await using client = await connect(service, {
    members: nodes.addresses,
    connectTimeoutMs: LIMIT_MS,
    errorHandler: () => undefined,
  });
  const stop = new AbortController();
  const call = client.hang(undefined, { signal: stop.signal, timeoutMs: LIMIT_MS }).catch(() => undefined);
  await responses(health, '/health', /^503 .*the main thread is stuck/);
  stop.abort();
  await call;
});
