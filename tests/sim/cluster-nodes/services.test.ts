// SPDX-License-Identifier: Apache-2.0
/** What a service can rely on, also if it is slower than its consensus module. */
import { AeronCluster } from '@aeron/cluster';
import { simulate } from '@aeron/cluster/testing';
import { count, createCounter } from './counter-service.ts';

const LOCAL = { ingressEndpoints: '0=node0:9002', egressChannel: 'aeron:udp?endpoint=node0:7000' };

it('a timer that was moved expires once, also after a replay of the log', () => {
  const service = () => ({
    ...createCounter(),
    onSessionOpen(_: unknown, timestamp: number) {
      this.cluster?.scheduleTimer(1, timestamp + 10);
      this.cluster?.scheduleTimer(1, timestamp + 20);
    },
    onTimerEvent() {
      this.count++;
    },
  });
  return simulate({ service, nodes: 1 }, async (cluster) => {
    const node = await cluster.awaitLeader();
    await (await cluster.connect()).close();
    await cluster.until(() => node.service.count === 1);
    node.kill();
    await cluster.recover();
    await cluster.advance(100);
    expect(node.service.count).toBe(1);
  });
});

it('cluster time does not go back after a start from a snapshot', () =>
  simulate({ service: createCounter, nodes: 1 }, async (cluster) => {
    const node = await cluster.awaitLeader();
    await cluster.snapshot();
    const time = node.service.cluster?.time as number;
    node.kill();
    node.stepClock(-15_000);
    await cluster.recover();
    await count(await cluster.connect());
    expect(node.service.cluster?.time).toBeGreaterThanOrEqual(time);
  }));

it('clients on one egress channel share one image, and get what the service sends when their session opens', () => {
  const service = () => {
    const counter = createCounter();
    counter.onSessionOpen = (session) => session.send('welcome');
    return counter;
  };
  return simulate({ service, nodes: 1 }, async (cluster) => {
    const { aeron } = await cluster.awaitLeader();
    let welcomeCount = 0;
    for (let clientCount = 1; clientCount <= 3; clientCount++) {
      const client = await AeronCluster.connect({ onMessage: () => void welcomeCount++ }, { aeron, ...LOCAL });
      await cluster.until(() => client.pollEgress() === 0 && welcomeCount === clientCount, 1000);
      expect(client.egressSubscription.imageCount).toBe(1);
    }
  });
});

it('a client that comes back at once on the same egress port gets its session', () =>
  simulate({ service: createCounter, nodes: 1 }, async (cluster) => {
    const { aeron } = await cluster.awaitLeader();
    const connect = () => AeronCluster.connect({ onMessage: () => undefined }, { aeron, ...LOCAL });
    for (let restarts = 0; restarts < 3; restarts++) {
      (await connect()).egressSubscription.close();
    }
  }));
