// SPDX-License-Identifier: Apache-2.0
/** With a real process, because a simulation takes a log that begins anew for a lost one. */
import { ClusterNodes } from '../support/cluster-nodes.ts';
import { clusterTool } from '../support/cluster-tool.ts';

it('shutdown and seeding change term length and MTU of the log, and keep the state', async () => {
  await using nodes = await ClusterNodes.start({ count: 1 });
  const tool = (...args: string[]) => clusterTool([nodes.directory(0, 'cluster'), ...args]);
  const ask = async (text: string): Promise<string> => {
    await using client = await nodes.connect();
    return (await client.request(text, () => true)).text();
  };
  await ask('7');
  const ended = nodes.expectEnd(0);
  expect(await tool('shutdown')).toMatch(/^0 /);
  await ended;
  expect(await tool('seed-recording-log-from-snapshot')).toBe('0');
  await nodes.startNode(0, { 'aeron.cluster.log.channel': 'aeron:udp?term-length=128k|mtu=1024' });
  expect(await ask('8')).toBe('8@2');
  expect(await tool('recovery-plan', '1')).toContain('termBufferLength=131072, mtuLength=1024');
  expect(await tool('no-such-command')).toMatch(/^255 Unknown command/);
}, 180_000);
