// SPDX-License-Identifier: Apache-2.0
/** A command on which the service hangs permanently, and the documented recovery. */
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, defineService } from '@aeron/typed';
import * as v from 'valibot';
import type { Child } from '../support/child.ts';
import { ClusterNodes } from '../support/cluster-nodes.ts';
import { until } from '../support/until.ts';

/** Only stops a test that hangs. */
const LIMIT_MS = 200_000;

jest.setTimeout(LIMIT_MS);

const service = defineService({ version: 1 })
  .command('add', v.void(), () => 0)
  .command('hang', v.void(), () => 0);

it('a member names the entry, and skips it, but not one that it has applied', async () => {
  await using nodes = await ClusterNodes.plan({ count: 1, parentDirectory: tmpdir() });
  const start = (skipped = ''): Child => {
    const properties = { 'aeron.cluster.service.skip.positions': skipped };
    return nodes.serve(0, join(__dirname, 'programs', 'typed-member.mjs'), { properties, step: 1 });
  };
  const first = start();
  await using client = await connect(service, {
    members: nodes.addresses,
    connectTimeoutMs: LIMIT_MS,
    errorHandler() {},
  });
  const wait = { timeoutMs: LIMIT_MS };
  expect(await client.add(undefined, wait)).toBe(1);
  const hanging = client.hang(undefined, wait).catch((error) => error);
  const report = /is stuck on a log entry: serviceId=0 logPosition=(\d+)/;
  await until(
    () => report.test(first.stderr),
    () => first.stderr,
    LIMIT_MS / 2,
  );
  const position = Number(report.exec(first.stderr)?.[1]);
  await nodes.kill(0);

  const earlier = Array.from({ length: position / 32 - 1 }, (_, index) => 32 * (index + 1));
  expect(await start(earlier.join()).ended).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('cannot skip an entry that this member already applied'),
  });

  start(String(position));
  expect(await hanging).toMatchObject({ code: 'HANDLER_FAILED', outcome: 'not-applied' });
  expect(await client.add(undefined, wait)).toBe(2);
});

it('pino gets the log messages of all threads, and a hang that blocks it is reported on standard error', async () => {
  await using nodes = await ClusterNodes.plan({ count: 1 });
  const member = nodes.serve(0, join(__dirname, 'programs', 'logging-member.mjs'));
  await nodes.until(() => member.stderr.includes('[SERVICE_STALLED]'), 'the report of the hang');
  const records = member.stdout
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  const stops = records.filter(({ code, memberId }) => code === 'STOPPED' && memberId === 0);
  expect(stops.map(({ component }) => component).sort()).toEqual(['archive', 'consensus', 'driver', 'service']);
  const failures = records.filter(({ code }) => code === 'CLUSTER_SERVICE');
  expect(failures).toMatchObject([
    { level: 50, fields: { isReplay: false, logPosition: expect.any(Number) }, stack: expect.stringContaining('.mjs') },
    { level: 40, fields: { isReplay: true, logPosition: failures[0]?.fields.logPosition } },
  ]);
  expect(member.stderr).not.toContain(' INFO ');
});
