// SPDX-License-Identifier: Apache-2.0
/** Copies of snapshots that were interrupted do not stay in the archive. */
import { ArchiveClient } from '@aeron/archive';
import { readRecordingLog } from '@aeron/cluster/files/recording-log';
import { type SimulatedCluster, type SimulatedNode, simulate } from '@aeron/cluster/testing';
import { count, createCounter } from './counter-service.ts';

const SNAPSHOT_STREAM_ID = 106;

/** The recordings with a segment file that recording.log does not name. */
function unnamedIds(cluster: SimulatedCluster, node: SimulatedNode): number[] {
  const entries = readRecordingLog(cluster.world.platform(node.host.name).files, '/data/cluster');
  return node.disk
    .files()
    .flatMap((path) => /(\d+)-\d+\.rec$/.exec(path)?.slice(1).map(Number) ?? [])
    .filter((id) => !entries.some(({ recordingId }) => recordingId === id));
}

/** A recording of the application that looks like a snapshot. @returns its id. */
async function recordOther(cluster: SimulatedCluster, node: SimulatedNode): Promise<number> {
  const platform = cluster.world.platform(node.host.name);
  await using archive = await ArchiveClient.connect({ platform, properties: node.properties });
  const { publication, recording } = await archive.addRecordedPublication('aeron:ipc', SNAPSHOT_STREAM_ID);
  await archive.awaitDurable(recording.recordingId, await publication.offerAsync('not a snapshot'));
  return recording.recordingId;
}

it.each(['kill', 'power'] as const)(
  'a member deletes the copies that a crash has interrupted, and no more: %s',
  (kind) =>
    simulate({ service: createCounter, stepMs: 4 }, async (cluster) => {
      const node = cluster.nodes.find((each) => each !== cluster.leader) as SimulatedNode;
      await count(await cluster.connect());
      await cluster.snapshot();
      const otherId = await recordOther(cluster, node);
      await node.stop();
      node.disk.delete('/data/archive/0-0.rec');
      for (let attempt = 0; attempt < 3; attempt++) {
        const knownId = Math.max(...unnamedIds(cluster, node));
        node.start();
        // The first snapshot is copied, and the second has started.
        await cluster.until(() => unnamedIds(cluster, node).filter((id) => id > knownId).length === 2);
        if (kind === 'kill') {
          node.kill();
        } else {
          node.losePower();
        }
      }
      expect(unnamedIds(cluster, node).length).toBeLessThanOrEqual(3);
      await cluster.recover();
      await cluster.until(() => node.isReady && String(unnamedIds(cluster, node)) === String(otherId));
      await node.stop();
      await cluster.recover();
      expect(cluster.nodes.map(({ service }) => service.count)).toEqual([1, 1, 1]);
    }),
);
