// SPDX-License-Identifier: Apache-2.0
/** After `shutdown`, the members must stay down under our systemd unit, until the new code is installed. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ClusterTool } from '@aeron/cluster';
import { ClusterNodes } from '../support/cluster-nodes.ts';
import { LONG_LEADER_TIMEOUTS, useTimeouts } from '../support/timeouts.ts';
import { LedgerClient } from './support/ledger-client.ts';

useTimeouts(LONG_LEADER_TIMEOUTS);

const VERSION = 'aeron.cluster.app.version';

it('the systemd unit restarts a member only after a failure', () => {
  const text = readFileSync(join(__dirname, '../../docs/guides/operating/production.md'), 'utf8');
  expect(text.match(/^Restart=.*$/gm)).toEqual(['Restart=on-failure']);
});

it('all members exit with code 0 under load, and a new minor version continues @weekly', async () => {
  await using nodes = await ClusterNodes.start({ properties: { [VERSION]: '1.0.0' } });
  await using ledger = await LedgerClient.start(nodes);
  await ledger.untilResponse(100);
  const tool = new ClusterTool(nodes.directory(await nodes.untilLeader(), 'cluster'), { timeoutNs: '60s', print() {} });
  const ids = [0, 1, 2];
  const ends = ids.map((id) => nodes.expectEnd(id));
  expect(await tool.run('shutdown')).toBe(0);
  expect((await Promise.all(ends)).map(({ code }) => code)).toEqual([0, 0, 0]);
  await Promise.all(ids.map((id) => nodes.runProgram(id, { [VERSION]: '1.1.0' })));
  await ledger.untilResponse(100);
  await ledger.checkMembers();
}, 180_000);
