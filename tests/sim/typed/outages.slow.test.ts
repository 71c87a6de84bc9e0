// SPDX-License-Identifier: Apache-2.0
/**
 * What a client over UDP reports when something is wrong. `gateway-transport.test.ts` has the same for a thin client.
 */

import { defineService } from '@aeron/typed';
import { simulateService } from '@aeron/typed/testing';
import { openClient } from '../../../packages/typed/src/client/open-client.ts';

const service = defineService({ version: 1, topics: true });

it('a client reports an outage of 45 s once, and then its end @weekly', () =>
  simulateService({ service, nodes: 1, stepMs: 5 }, async ({ cluster }) => {
    const reports: Error[] = [];
    const client = await openClient(service.rules, {
      open: (attempt) => cluster.connect({ ...attempt, errorHandler: (error) => reports.push(error) }),
      nowMs: () => cluster.nowMs,
      timeoutMs: 10_000,
      signal: undefined,
      batchLength: 1000,
      outages: {},
    });
    const lost = { code: 'CLUSTER_UNREACHABLE', message: expect.stringContaining('the leader is unreachable') };
    const endMs = cluster.nowMs + 45_000;
    cluster.nodes[0]?.kill();
    await cluster.until(() => cluster.nowMs >= endMs);
    expect(reports).toMatchObject([lost]);
    cluster.nodes[0]?.start();
    await client.status();
    expect(reports).toMatchObject([lost, { code: 'CLUSTER_REACHABLE' }]);
  }));

it('an outage lasts as long as a call has waited, although the client notices it seconds later', () =>
  simulateService({ service, nodes: 1, stepMs: 5 }, async ({ cluster }) => {
    let outageMs = 0;
    const client = await openClient(service.rules, {
      open: (attempt) => cluster.connect(attempt),
      nowMs: () => cluster.nowMs,
      timeoutMs: 10_000,
      signal: undefined,
      batchLength: 1000,
      outages: {
        onConnectionChange(change) {
          outageMs = change.isConnected ? change.outageMs : -1;
        },
      },
    });
    const startMs = cluster.nowMs;
    cluster.nodes[0]?.kill();
    const response = client.status({ timeoutMs: 100_000 });
    await cluster.until(() => outageMs < 0);
    cluster.nodes[0]?.start();
    await response;
    expect(Math.abs(cluster.nowMs - startMs - outageMs)).toBeLessThan(1000);
  }));

it('a client rejects a message that the log cannot take, and keeps its session', () =>
  simulateService({ service, nodes: 1 }, async ({ connect }) => {
    const client = await connect({ ingressChannel: 'aeron:udp?term-length=4m' });
    const { session } = client.cluster;
    const topic = await client.topic('jobs');
    await expect(topic.publish(new Uint8Array(200 * 1024))).rejects.toThrow(
      /too large for this cluster: length=\d+ maxLength=\d+.*code=INVALID_INPUT outcome=not-applied/,
    );
    expect([(await topic.publish('short')).offset, client.cluster.session]).toEqual([0, session]);
  }));
