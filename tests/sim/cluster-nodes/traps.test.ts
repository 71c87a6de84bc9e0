// SPDX-License-Identifier: Apache-2.0
/**
 * Clocks, names, partitioned clients and equal snapshots, on whole nodes in virtual time.
 * docs/concepts/cluster-faults.md explains each case.
 */
import type { ClusteredService } from '@aeron/cluster';
import { type SimulatedCluster, type SimulatedNode, simulate } from '@aeron/cluster/testing';
import { SEED } from '../../support/seed.ts';
import { variants } from '../../support/variants.ts';
import { expectService } from './expect-service.ts';
import { createTally as service } from './tally-service.ts';

it('a session has no gap in either direction, however long its client was partitioned', () => {
  const numbering = (): ClusteredService => {
    const counts = new Map<number | undefined, number>();
    return {
      onSessionMessage(session, _time, buffer, offset) {
        const count = (counts.get(session?.id) ?? 0) + 1;
        counts.set(session?.id, count);
        expect(buffer.getInt32(offset)).toBe(count);
        session?.send(`${count}`);
      },
    };
  };
  return simulate({ service: numbering, nodes: 1, seed: SEED }, async (cluster) => {
    const [leader, client] = [await cluster.awaitLeader(), await cluster.connect()];
    let session = { sent: 0, responses: [] as number[] };
    const sessions = [session];
    client.on('message', (message) => session.responses.push(Number(message.text())));
    client.on('sessionLost', () => {
      session = { sent: 0, responses: [] };
      sessions.push(session);
    });
    const sendFor = async (durationMs: number): Promise<void> => {
      for (const endMs = cluster.nowMs + durationMs; cluster.nowMs < endMs; await cluster.advance(100)) {
        session.sent += client.offer(new Uint8Array(Int32Array.of(session.sent + 1).buffer)) > 0 ? 1 : 0;
      }
    };
    for (const cutMs of [500, 1500, 3000, 12_000]) {
      for (const [from, to] of [
        [leader, 'clients'],
        ['clients', leader],
      ] as const) {
        cluster.partitionOneWay(from, to);
        await sendFor(cutMs);
        cluster.heal();
        await sendFor(1000);
        await cluster.until(() => client.isConnected && session.responses.length >= session.sent);
      }
    }
    expect(sessions.length).toBeGreaterThan(1);
    for (const { responses } of sessions) {
      expect(responses).toEqual(responses.map((_, index) => index + 1));
    }
  });
});

const nameFaults = variants(['unknown', 'stale'], (kind) => kind === 'stale');

it.each(nameFaults)('each member returns at a new address, though its name is %s for a while', (kind) =>
  simulate({ service, seed: SEED }, async (cluster) => {
    const client = await cluster.connect();
    for (const node of cluster.nodes) {
      const { name, addresses } = node.host;
      node.move();
      cluster.world.names.set(name, kind === 'stale' ? addresses : []);
      await cluster.advance(3000);
      await expectService(cluster, client);
      cluster.world.names.set(name, node.host.addresses);
      await cluster.recover();
    }
    await expectService(cluster, client);
  }),
);

it('snapshots of the consensus modules are equal byte for byte, while clients connect and are rejected', () =>
  simulate({ service, seed: SEED, properties: { 'aeron.cluster.max.sessions': '6' } }, async (cluster) => {
    const visit = async (): Promise<void> => {
      await cluster.advance(cluster.random.nextInt(300));
      const client = await cluster.connect().catch(() => undefined);
      client?.offer('1');
      await cluster.advance(cluster.random.nextInt(400));
      await client?.close();
    };
    for (let round = 0; round < 3; round++) {
      const visits = Array.from({ length: 12 }, visit);
      await cluster.advance(200);
      await cluster.snapshot();
      const [first, ...others] = cluster.nodes.map((node) => latestModuleSnapshot(cluster, node));
      expect(first?.length).toBeGreaterThan(2);
      expect(others).toEqual([first, first]);
      cluster.leader?.kill();
      await Promise.all([cluster.recover(), ...visits]);
    }
  }));

/** The payloads of its frames. The module writes after the services, so its recording is the latest one. */
function latestModuleSnapshot(cluster: SimulatedCluster, node: SimulatedNode): string[] {
  const FRAME_HEADER_LENGTH = 32;
  const { files } = cluster.world.platform(node.host.name);
  const directory = node.properties['aeron.archive.dir'] ?? '';
  const recordingId = Math.max(...files.list(directory).map((name) => Number.parseInt(name, 10) || 0));
  let rest = Buffer.from(files.read(`${directory}/${recordingId}-0.rec`));
  const payloads: string[] = [];
  for (let length = rest.readInt32LE(); length > 0; length = rest.readInt32LE()) {
    payloads.push(rest.toString('hex', FRAME_HEADER_LENGTH, length));
    rest = rest.subarray(Math.ceil(length / FRAME_HEADER_LENGTH) * FRAME_HEADER_LENGTH);
  }
  return payloads;
}
