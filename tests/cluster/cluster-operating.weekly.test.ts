// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by sim/cluster-nodes/operating.
/**
 * Leadership transfer, retention and disk replacement with real processes, under load. `LEADERSHIP_TRANSFERS=30`
 * repeats the transfer and prints the pauses.
 */
import { ClusterTool } from '@aeron/cluster';
import { ClusterNodes } from '../support/cluster-nodes.ts';
import { LedgerClient } from './support/ledger-client.ts';

const PROPERTIES = {
  'aeron.cluster.retention.snapshots': '1',
  'aeron.cluster.retention.interval': '200ms',
  'aeron.archive.segment.file.length': '262144',
};

async function onLeader(nodes: ClusterNodes, command: string): Promise<void> {
  const lines: string[] = [];
  const tool = new ClusterTool(nodes.directory(await nodes.untilLeader(), 'cluster'), {
    timeoutNs: '60s',
    print: (line) => lines.push(line),
  });
  expect({ status: await tool.run(command), lines }).toEqual({ status: 0, lines });
}

/** @returns the time from the last response until the client knows the new leader, and until the next response. */
async function transferLeadership(nodes: ClusterNodes, ledger: LedgerClient): Promise<string> {
  let lastMs = performance.now();
  let pauseMs = 0;
  const onMessage = (): void => {
    pauseMs = Math.max(pauseMs, performance.now() - lastMs);
    lastMs = performance.now();
  };
  let leaderMs = 0;
  ledger.client.once('leaderChanged', () => {
    leaderMs = performance.now() - lastMs;
  });
  ledger.client.on('message', onMessage);
  await onLeader(nodes, 'transfer-leadership');
  await ledger.untilResponse(1000);
  ledger.client.off('message', onMessage);
  return `${Math.round(leaderMs)}/${Math.round(pauseMs)}`;
}

/** @returns the id of a leader that has transferred leadership on SIGTERM. It stays down. */
async function stopLeader(nodes: ClusterNodes): Promise<number> {
  const id = await nodes.untilLeader();
  const node = nodes.node(id);
  const count = (): number =>
    `${node.stdout}${node.stderr}`.split('its leadership term: transferring leadership').length;
  const before = count();
  await nodes.stop(id);
  expect(count()).toBe(before + 1);
  return id;
}

it('transfers leadership, purges, and takes back a member with an empty disk', async () => {
  await using nodes = await ClusterNodes.start({ properties: PROPERTIES });
  await using ledger = await LedgerClient.start(nodes);
  const output = (id: number): string => `${nodes.node(id).stdout}${nodes.node(id).stderr}`;
  await ledger.untilResponse(2000);
  const pausesMs: string[] = [];
  while (pausesMs.length < Number(process.env.LEADERSHIP_TRANSFERS ?? 1)) {
    pausesMs.push(await transferLeadership(nodes, ledger));
  }
  if (pausesMs.length > 1) {
    console.log(`ms until the new leader/until its first response: ${pausesMs.join(' ')}`);
  }

  await onLeader(nodes, 'snapshot');
  await nodes.until(
    () => nodes.memberIds.every((id) => /deleted log: length=[1-9]/.test(output(id))),
    'all members purge their logs',
  );

  const id = await stopLeader(nodes);
  nodes.wipe(id);
  await nodes.startNode(id);
  await nodes.until(() => output(id).includes('copied the snapshots'), 'the member copies the snapshots');
  await ledger.untilResponse();
  await ledger.checkMembers();
}, 240_000);
