// SPDX-License-Identifier: Apache-2.0
/**
 * In virtual time, work is almost free. So a long call here has waited for a timer. See
 * docs/internals/consensus.md#leadership-transfer.
 */
import { ClusterTool } from '@aeron/cluster';
import { FOLLOW_AFTER_TRANSFER_MS } from '@aeron/cluster/launcher/cluster-node';
import type { SimulatedCluster, SimulatedNode } from '@aeron/cluster/testing';
import { KEY_PROPERTIES } from '@aeron/driver/testing/security-harness';
import { defineService } from '@aeron/typed';
import { simulateService } from '@aeron/typed/testing';
import * as v from 'valibot';
import { SEED } from '../../support/seed.ts';
import { variants } from '../../support/variants.ts';
import { buildNetwork, openReplyPorts } from '../cluster-nodes/client-networks.ts';
import { giveKeys } from '../cluster-nodes/swarm/keys.ts';
import { Gateways } from './gateways.ts';

const service = defineService({ version: 1 }).command('one', v.void(), () => 1);
/** Each hop between two agents takes a millisecond. One interval of SETUP frames or heartbeats would add 100. */
const MAX_CALL_MS = 150;
const PAUSE_MS = 10;

function prepare(cluster: SimulatedCluster): void {
  openReplyPorts(cluster);
  giveKeys(cluster, 'member');
}

/** As SIGTERM and a supervisor do. */
async function restart(cluster: SimulatedCluster, node: SimulatedNode): Promise<void> {
  if (node.role === 'LEADER') {
    const platform = cluster.world.platform(node.host.name);
    const tool = new ClusterTool('/data/cluster', { platform, print: (text) => cluster.note(text) });
    expect(await tool.run('transfer-leadership')).toBe(0);
    await cluster.advance(FOLLOW_AFTER_TRANSFER_MS);
  }
  await node.stop();
  node.start();
  await cluster.settle();
}

const keyModes = variants([false, true], (hasKeys) => hasKeys);

it.each(keyModes)('no call waits for a timer while the members restart in turn: keys=%s', (hasKeys) => {
  const properties = hasKeys ? KEY_PROPERTIES : {};
  return simulateService(
    { service, seed: SEED, prepare, properties, hasFixedOrder: true },
    async ({ cluster, connect }) => {
      const clients = [
        await connect(buildNetwork(cluster, 'open')(cluster.nodes)),
        await new Gateways(cluster, 1).connect(service, 'ann'),
      ];
      let isOver = false;
      let longestMs = 0;
      const probes = clients.map(async (client) => {
        for (; !isOver; await cluster.advance(PAUSE_MS)) {
          const startMs = cluster.nowMs;
          await client.one();
          longestMs = Math.max(longestMs, cluster.nowMs - startMs);
        }
      });
      for (const role of ['FOLLOWER', 'LEADER', 'LEADER']) {
        await restart(cluster, cluster.nodes.find((node) => node.role === role) as SimulatedNode);
      }
      isOver = true;
      await Promise.all(probes);
      expect(longestMs).toBeLessThan(MAX_CALL_MS);
    },
  );
});
