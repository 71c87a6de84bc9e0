// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by interop/cluster/mixed-cluster and sim/cluster-nodes/operating.
/**
 * Leadership transfer, retention and disk replacement beside a Java member, which knows none of their
 * messages.
 */

import { ClusterTool } from '@aeron/cluster';
import type { ClusterNodes } from '../../support/cluster-nodes.ts';
import { LONG_TIMEOUT_MS, SHORT_TIMEOUTS } from '../../support/timeouts.ts';
import { until } from '../../support/until.ts';
import { CountingClient } from './support/counting-client.ts';
import { ofKind, startMixedNodes, untilCaughtUp } from './support/java-nodes.ts';

const [JAVA, OURS] = [0, 1];
/**
 * A Java transferee needs a normal election. Our members leave it alone for one election timeout, so theirs is much
 * longer than that of the Java member.
 */
const LONG_TIMEOUT_VOTER = ofKind('ours', { 'aeron.cluster.election.timeout': '10s' });

async function tool(nodes: ClusterNodes, memberId: number, command: string, ...args: string[]): Promise<string> {
  const lines: string[] = [];
  const options = { timeoutNs: `${LONG_TIMEOUT_MS}ms`, print: (line: string) => lines.push(line) } as const;
  await new ClusterTool(nodes.directory(memberId, 'cluster'), options).run(command, ...args);
  return lines.join('\n');
}

/** @returns the leader, which is one of our members. */
async function makeOursLead(nodes: ClusterNodes): Promise<number> {
  if ((await untilCaughtUp(nodes)) === JAVA) {
    await nodes.stop(JAVA);
    await untilCaughtUp(nodes);
    await nodes.startNode(JAVA);
  }
  return untilCaughtUp(nodes);
}

it('transfers leadership to a Java member, keeps the log for it, and rejoins it with an empty disk', async () => {
  await using nodes = await startMixedNodes(['java', LONG_TIMEOUT_VOTER, LONG_TIMEOUT_VOTER]);
  const leader = await makeOursLead(nodes);
  expect(nodes.isOurs(leader)).toBe(true);
  expect(await tool(nodes, leader, 'transfer-leadership', '0')).toBe('member 0 leads');
  await untilCaughtUp(nodes);
  await using client = await CountingClient.connect(nodes.ingressEndpoints);
  await client.ask('after the leadership transfer');

  await client.client.requestSnapshot();
  await until(() => nodes.status(OURS)?.snapshotCount === 1, 'a snapshot');
  expect(await tool(nodes, OURS, 'purge', '1')).toContain('retained log for member 0');
  expect(await tool(nodes, OURS, 'remove-member', '2')).toContain('with Java members');
  expect(await tool(nodes, JAVA, 'errors')).not.toMatch(/schemaId|templateId/);

  await nodes.kill(OURS);
  nodes.wipe(OURS);
  // The Java member does not report its log state, so the empty member waits out the timeouts of a leader and of a
  // ballot.
  await nodes.startNode(OURS, ofKind('ours', SHORT_TIMEOUTS.leader));
  await client.ask('with a new disk');
  await untilCaughtUp(nodes);
}, 300_000);
