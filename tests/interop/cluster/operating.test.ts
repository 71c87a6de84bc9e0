// SPDX-License-Identifier: Apache-2.0
/** Leadership transfer, retention and disk replacement beside a member of the reference, which knows none of their messages. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { ClusterTool } from '@aeron/cluster';
import { until } from '../../support/until.ts';
import { ClusterStage, type StageNode } from './support/cluster-stage.ts';
import { CountingClient } from './support/counting-client.ts';
import { repeatingOnKnownStall } from './support/known-stall.ts';

let stage: ClusterStage;

afterEach(() => stage?.close());

async function tool({ directory }: StageNode, command: string, ...args: string[]): Promise<string> {
  const lines: string[] = [];
  await new ClusterTool(join(directory, 'cluster'), { print: (line) => lines.push(line) }).run(command, ...args);
  return lines.join('\n');
}

/** Another member may win the normal election, so this takes several attempts now and then. */
async function handTo(java: StageNode): Promise<void> {
  let output = '';
  for (let attempt = 0; attempt < 10 && output !== 'member 0 leads'; attempt++) {
    const leader = await stage.level();
    if (leader === java) {
      await stage.stop(java);
      await stage.level();
      await stage.startNode(java, 'reference');
    } else {
      output = await tool(leader, 'transfer-leadership', '0');
      expect(output).toMatch(/^member \d leads$|this member was elected again/);
    }
  }
  expect(output).toBe('member 0 leads');
}

it(
  'transfers leadership to a Java member, keeps the log for it, and rejoins it with an empty disk',
  repeatingOnKnownStall(
    () => stage,
    async () => {
      stage = await ClusterStage.start(['reference', 'ours', 'ours']);
      const [java, ours] = stage.nodes as [StageNode, StageNode];
      await handTo(java);
      await stage.level();
      await using client = await CountingClient.connect(stage.ingressEndpoints);
      await client.ask('after the leadership transfer');

      await client.client.requestSnapshot();
      await until(() => stage.counter(ours, 'snapshotCount') === 1, 'a snapshot');
      expect(await tool(ours, 'purge', '1')).toContain('kept log for member 0');
      expect(await tool(ours, 'remove-member', '2')).toContain('with Java members');
      expect(await tool(java, 'errors')).not.toMatch(/schemaId|templateId/);

      await stage.kill(ours);
      rmSync(ours.directory, { recursive: true });
      await stage.startNode(ours, 'ours');
      await client.ask('with a new disk');
      await stage.level();
    },
  ),
  300_000,
);
