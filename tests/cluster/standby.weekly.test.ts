// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by sim/typed/standby.
/**
 * The calls of the guide's "Read at a standby", on real processes. tests/sim/typed/standby.slow.test.ts has the faults.
 */
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ClusterTool } from '@aeron/cluster';
import { connect, defineService } from '@aeron/typed';
import * as v from 'valibot';
import { ClusterNodes } from '../support/cluster-nodes.ts';
import { until } from '../support/until.ts';
import { LIMIT_MS } from './support/member-changes.ts';

jest.setTimeout(LIMIT_MS);

const ledger = defineService({ version: 1, events: { paid: v.string() } })
  .command('pay', v.string(), () => undefined)
  .query('balance', v.string(), () => 0);

const MEMBER = join(__dirname, 'programs', 'ledger-member.mjs');

it('a standby serves queries and events, also after its leader has died', async () => {
  await using nodes = await ClusterNodes.plan({ count: 2, parentDirectory: tmpdir() });
  const [leader, standby] = nodes.addresses as [string, string];
  nodes.serve(0, MEMBER);
  await using client = await connect(ledger, { members: [leader], connectTimeoutMs: LIMIT_MS });
  const lines: string[] = [];
  const tool = new ClusterTool(nodes.directory(0, 'cluster'), { print: (line) => lines.push(line) });
  expect([await tool.run('add-member', standby, 'standby'), lines]).toEqual([0, expect.anything()]);
  nodes.serve(1, MEMBER, { join: leader });
  await using reader = await connect(ledger, { standby, connectTimeoutMs: LIMIT_MS });
  await client.pay('ann');
  for await (const event of reader.events.read()) {
    expect([event.data, event.checkpoint]).toEqual(['ann', (await client.status()).checkpoint]);
    break;
  }
  await until(async () => (await reader.balance('ann')).ageMs < 1000, 'a low age', LIMIT_MS);
  await expect(connect(ledger, { standby: leader })).rejects.toMatchObject({ code: 'CLUSTER_NOT_STANDBY' });

  await client.close();
  await nodes.kill(0);
  const killedMs = performance.now();
  await until(() => performance.now() > killedMs + 1000, 'the state to age', LIMIT_MS);
  const { value, ageMs } = await reader.balance('ann');
  expect([value, ageMs > 1000]).toEqual([1, true]);
  await expect(reader.balance('ann', { maxAgeMs: 1000 })).rejects.toMatchObject({ code: 'TOO_STALE' });
});
