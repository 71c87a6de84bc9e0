// SPDX-License-Identifier: Apache-2.0
/** Traces with the real OpenTelemetry SDK, a real member and its gateway. */
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Child } from '../support/child.ts';
import { ClusterNodes } from '../support/cluster-nodes.ts';
import { LONG_LEADER_TIMEOUTS, useTimeouts } from '../support/timeouts.ts';

jest.setTimeout(200_000);
useTimeouts(LONG_LEADER_TIMEOUTS);

it('each handler has the whole context of the request that caused it, and none has that of its starter', async () => {
  await using nodes = await ClusterNodes.plan({ count: 1, parentDirectory: tmpdir() });
  const program = join(__dirname, 'programs', 'traced-gateway.mjs');
  const { code, stdout, stderr } = await new Child(program, [nodes.addresses[0] as string, nodes.directory(0, '')])
    .ended;

  expect(code === 0 || stderr).toBe(true);
  expect(JSON.parse(stdout.slice(stdout.indexOf('{"')))).toEqual({
    query: '1111 vendor=1 one',
    command: '2222 vendor=2 two',
    event: '2222 vendor=2 two',
    'message of a command': '2222 vendor=2 two',
    timer: '2222 vendor=2 two',
    'message of a timer': '2222 vendor=2 two',
    'published over HTTP': '3333 vendor=3 three',
    'query of a client': '4444 vendor=4 four',
    'timer of a timer': 'none',
    'not traced': 'none',
    polled: 'none',
  });
});
