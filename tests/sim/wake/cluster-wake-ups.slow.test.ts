// SPDX-License-Identifier: Apache-2.0

import {
  type Cluster,
  ClusterClient,
  type ClusteredService,
  ClusteredServiceContainer,
  ConsensusModule,
} from '@aeron/cluster';
import type { AeronCluster } from '@aeron/cluster/low-level';
import { requestAny } from '../../support/requests.ts';
import { AT_ONCE_MS, WakeupWorld } from './wakeup-world.ts';

/** A simulated sync takes a millisecond. A member that is not woken parks for 50 ms. */
const SYNCED_MS = 5;
/** Less than the interval of a client's retries. */
const CONNECTED_MS = 15;
/** The longest time for which a leader holds a commit position. */
const HELD_MS = 50;
const TIMER_DELAY_MS = 1337;

/** Echoes each message. A message of one byte schedules a timer, which sends an empty message. */
function echoService(onApplied: () => void): ClusteredService {
  let cluster: Cluster;
  let onTimer = (): void => undefined;
  return {
    onStart: (started) => {
      cluster = started;
    },
    onSessionMessage: (session, timestamp, buffer, offset, length) => {
      onApplied();
      if (length === 1) {
        cluster.scheduleTimer(1, timestamp + TIMER_DELAY_MS);
        onTimer = () => void session?.send(new Uint8Array(0));
      }
      session?.send(buffer, offset, length);
    },
    onTimerEvent: () => onTimer(),
  };
}

async function dormantCluster(hosts: readonly string[], syncLevel: number, properties = {}) {
  const members = hosts.map((host, id) => [id, ...[9002, 9003, 9004, 9005, 9001].map((port) => `${host}:${port}`)]);
  const world = new WakeupWorld(1, {
    'aeron.cluster.members': members.join('|'),
    'aeron.archive.file.sync.level': String(syncLevel),
    ...properties,
  });
  const onApplied = jest.fn();
  for (const host of ['client', ...hosts]) {
    await world.driver(host);
  }
  for (const [clusterMemberId, host] of hosts.entries()) {
    await world.archive(host);
    await world.within(100, ConsensusModule.launch({ ...world.server(host), clusterMemberId }));
    const service = echoService(onApplied);
    await world.within(100, ClusteredServiceContainer.launch({ ...world.server(host), service }));
  }
  const client = await world.within(
    5000,
    ClusterClient.connect({
      ...world.process('client'),
      ingressEndpoints: hosts.map((host, id) => `${id}=${host}:9002`).join(),
      egressChannel: 'aeron:udp?endpoint=client:9020',
    }),
  );
  const request = (length: number) => requestAny(client, new Uint8Array(length));
  await world.within(1000, request(2)); // connects the service
  await world.pass(300);
  return { world, client, request, onApplied };
}

describe('without the fall-back timer, a dormant cluster', () => {
  it('responds immediately', async () => {
    const { world, request } = await dormantCluster(['a'], 0);
    for (let i = 0; i < 40; i++) {
      await world.afterPause(AT_ONCE_MS, () => request(2000));
    }
    expect(await world.pass(200)).toBeLessThan(100);
    expect(world.errors).toEqual([]);
  });

  it('of three members responds as soon as they have synced', async () => {
    const { world, request } = await dormantCluster(['a', 'b', 'c'], 1);
    for (let i = 0; i < 20; i++) {
      await world.afterPause(SYNCED_MS, () => request(2000));
    }
    expect(world.errors).toEqual([]);
  });

  it('does not mistake its own sleep for a slow disk @weekly', async () => {
    const { world, request } = await dormantCluster(['a'], 1, { 'aeron.cluster.cycle.threshold': '40ms' });
    world.world.host('a').disk.faults.syncMs = 20;
    // The time between the requests varies, so that the member's regular check falls into some of the syncs.
    for (let i = 0; i < 10; i++) {
      await world.within(30, request(2));
      await world.pass(210 + 3 * i);
    }
    expect(world.notices.filter((text) => text.includes('paused for'))).toEqual([]);
  });

  it('notifies its followers of commits in quick succession together, and is not late for that @weekly', async () => {
    const { world, request, onApplied } = await dormantCluster(['a', 'b', 'c'], 0);
    for (let i = 0; i < 5; i++) {
      onApplied.mockClear();
      await world.within(AT_ONCE_MS, request(2));
      await world.within(AT_ONCE_MS, request(2));
      await world.pass(2);
      expect(onApplied.mock.calls.length).toBeLessThanOrEqual(4); // a digest may take the first position along
      await world.pass(HELD_MS);
      expect(onApplied).toHaveBeenCalledTimes(6);
      await world.pass(137);
    }
  });

  it('sleeps until the next timer of its service, and is not late for it', async () => {
    const { world, client, request } = await dormantCluster(['a'], 0);
    await world.within(AT_ONCE_MS, request(1));
    const expired = client.messages().next();
    const onExpired = jest.fn();
    void expired.then(onExpired);
    expect(await world.pass(TIMER_DELAY_MS - 2)).toBeLessThan(TIMER_DELAY_MS / 2);
    expect(onExpired).not.toHaveBeenCalled();
    await world.within(4, expired);
  });

  it('lets a client sleep while it connects, and wakes it for each step @weekly', async () => {
    const { world } = await dormantCluster(['a'], 0);
    const connect = (endpoint: string) => {
      const process = world.process('client');
      const timers = jest.spyOn(process.platform.scheduler, 'after');
      const options = { ingressEndpoints: `0=${endpoint}`, egressChannel: 'aeron:udp?endpoint=client:0' };
      return { timers, client: ClusterClient.connect({ ...process, ...options }) };
    };
    const clients = [connect('a:9002'), connect('a:1')] as const;
    await world.within(CONNECTED_MS, clients[0].client);
    await world.pass(50);
    for (const { timers } of clients) {
      timers.mockClear();
    }
    await world.pass(800);
    expect(Math.max(...clients.map(({ timers }) => timers.mock.calls.length))).toBeLessThan(8);
  });

  it('wakes a client whose offers are back-pressured, which does not poll meanwhile @weekly', async () => {
    const { world, client } = await dormantCluster(['a'], 0);
    const offer = jest.spyOn(client.poller.link.session as AeronCluster, 'offer');
    world.world.network.partition('client', 'a');
    const offers = Promise.all(Array.from({ length: 200 }, () => client.offerAsync(new Uint8Array(1000))));
    await world.pass(10);
    expect(offer).toHaveBeenCalled();
    offer.mockClear();
    await world.pass(200);
    expect(offer.mock.calls.length).toBeLessThan(50);
    world.world.network.heal();
    await world.within(3000, offers);
  });
});
