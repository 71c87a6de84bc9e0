// SPDX-License-Identifier: Apache-2.0
/**
 * An operator replaces a member while the faults continue: it is removed, emptied, added under a new id, and promoted.
 */
import type { AuthorisationService } from '@aeron/client/low-level';
import { ClusterTool } from '@aeron/cluster';
import type { SimulatedCluster, SimulatedNode } from '@aeron/cluster/testing';
import { CHANGE_MEMBERS } from '../../../../packages/cluster/src/module/base/request-actions.ts';

/** Longer than a member retries the request. A power failure kills the tool without a result. */
const TOOL_LIMIT_MS = 31_000;

/** A replaced member adds itself. The hostile client still may not change the members. */
export const ALLOW_JOINS: AuthorisationService = {
  isAuthorised: (_protocolId, _actionId, type) => type !== CHANGE_MEMBERS,
};

/**
 * Starts the removal. The supervisor does the rest when the member has exited.
 *
 * @returns whether the request is over.
 */
export function beginReplacement(cluster: SimulatedCluster, node: SimulatedNode): () => boolean {
  const { nodes, random } = cluster;
  const others = nodes.filter((other) => other !== node);
  node.properties['aeron.cluster.join'] = others.map(({ host, id }) => `${host.name}:${9002 + 100 * id}`).join();
  const platform = cluster.world.platform(random.pick(nodes).host.name);
  let endMs = cluster.nowMs + TOOL_LIMIT_MS;
  cluster.note(`${node.host.name} is to be replaced`);
  // Other faults may defeat the command. What counts is what the cluster does.
  new ClusterTool('/data/cluster', { platform, print: (line) => cluster.note(`remove-member: ${line}`) })
    .run('remove-member', node.address)
    .then(
      (status) => {
        endMs = status === 0 ? 0 : endMs;
      },
      (error) => cluster.note(`remove-member: ${error.message}`),
    );
  return () => cluster.nowMs >= endMs;
}
