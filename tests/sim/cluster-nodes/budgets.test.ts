// SPDX-License-Identifier: Apache-2.0
/**
 * The limits of `LIMITS`, with their defaults unless a test says otherwise. See
 * docs/internals/transport.md#limits-for-peers.
 */
import { Aeron, type Publication } from '@aeron/client';
import type { PublicationErrorFrame } from '@aeron/client/low-level';
import { type SimulatedCluster, simulate } from '@aeron/cluster/testing';
import { LIMITS, type LimitName, limitLabel } from '@aeron/codecs/internal';
import { KEY_PROPERTIES } from '@aeron/driver/testing/security-harness';
import { planMembers } from '../../../packages/cluster/src/launcher/port-plan.ts';
import { variants } from '../../support/variants.ts';
import { fuzzClient } from '../fuzz/client-fuzz.ts';
import type { Move } from '../hostile/hostile-client.ts';
import { HostileFixture } from '../hostile/hostile-fixture.ts';
import { expectService } from './expect-service.ts';
import { giveKeys } from './swarm/keys.ts';
import { createTally as service } from './tally-service.ts';

const MIB = 2 ** 20;
const CHANNEL = 'aeron:udp?endpoint=node0:7000';
const DIRECTORY = '/dev/shm/aeron';
const [MEMBER] = planMembers(['node0']);
const INGRESS = `aeron:udp?endpoint=${MEMBER?.ingressEndpoint}`;
const CONSENSUS = `aeron:udp?endpoint=${MEMBER?.consensusEndpoint}`;

type Properties = Record<string, string | undefined>;

/** One member, and the driver of its clients. */
function onMember(properties: Properties, script: (fixture: Fixture) => Promise<unknown>, hasKeys = false) {
  const options = { service, nodes: 1, properties: { ...properties, ...(hasKeys && KEY_PROPERTIES) } };
  return simulate({ ...options, prepare: hasKeys ? giveKeys : undefined }, async (cluster) => {
    await cluster.connect();
    const errorFrames: string[] = [];
    const connect = (host: string) =>
      Aeron.connect({
        platform: cluster.world.platform(host),
        aeronDirectoryName: DIRECTORY,
        publicationErrorFrameHandler: ({ errorMessage }: PublicationErrorFrame) => void errorFrames.push(errorMessage),
      });
    await script({ cluster, member: await connect('node0'), remote: await connect('clients'), errorFrames });
  });
}

interface Fixture {
  readonly cluster: SimulatedCluster;
  /** A client of the member's driver. */
  readonly member: Aeron;
  readonly remote: Aeron;
  readonly errorFrames: string[];
}

/** The values of the counters whose label matches. */
function counters({ countersReader: reader }: Aeron, label: RegExp): number[] {
  const values: number[] = [];
  for (let id = reader.nextAllocated(0); id >= 0; id = reader.nextAllocated(id + 1)) {
    values.push(...(label.test(reader.getCounterLabel(id)) ? [reader.getCounterValue(id)] : []));
  }
  return values;
}

const rejections = (aeron: Aeron, name: LimitName) => counters(aeron, new RegExp(`^${limitLabel(name)}( -|$)`))[0];

function attack(cluster: SimulatedCluster, hasKeys: boolean, move: Move, durationMs: number) {
  const hostile = new HostileFixture(cluster, hasKeys, () => new Uint8Array(1), [move]);
  void cluster.advance(durationMs).then(() => hostile.stop());
  return hostile.run(1, 100).then(() => hostile);
}

it('each limit of driver, archive and consensus module has its counter', () =>
  onMember({}, async ({ member }) => {
    const names = Object.keys(LIMITS) as LimitName[];
    const missing = names.filter(
      (name) => rejections(member, name) === undefined && String(LIMITS[name].owner) !== 'service',
    );
    expect(missing).toEqual([]);
  }));

it('a stream with a very long term counts as several streams', () =>
  onMember({ 'aeron.driver.peer.max.streams': '3' }, async ({ cluster, member, remote, errorFrames }) => {
    await member.addSubscription(CHANNEL, 1);
    await remote.addExclusivePublication(`${CHANNEL}|term-length=256m`, 1);
    await cluster.until(() => errorFrames.some((text) => text.includes('aeron.driver.peer.max.streams')));
  }));

const TERM_LIMIT = { 'aeron.driver.peer.max.term.length': '128m' };

it('a publisher learns why its stream is rejected, and a slot is free again when a stream has gone', () =>
  onMember(
    { ...TERM_LIMIT, 'aeron.driver.peer.max.streams': '3' },
    async ({ cluster, member, remote, errorFrames }) => {
      await member.addSubscription(CHANNEL, 1);
      const long = await remote.addExclusivePublication(`${CHANNEL}|term-length=256m`, 1);
      await cluster.until(() => errorFrames.length > 0);
      expect(errorFrames[0]).toMatch(/bytes per term .* limit=134217728 .* aeron.driver.peer.max.term.length/);
      long.close();

      // The session has two streams.
      const third = await remote.addExclusivePublication(CHANNEL, 1);
      await cluster.until(() => third.isConnected);
      const fourth = await remote.addExclusivePublication(CHANNEL, 1);
      await cluster.until(() => errorFrames.some((text) => text.includes('aeron.driver.peer.max.streams')));
      expect([fourth.isConnected, rejections(member, 'STREAMS')]).toEqual([false, expect.any(Number)]);
      third.close();
      await cluster.until(() => fourth.isConnected);
    },
  ));

it.each([
  ['an image', 'remote', 'member', CHANNEL],
  [
    'a publication that a peer has asked for',
    'member',
    'remote',
    'aeron:udp?endpoint=clients:7000|owner=address:10.9.9.9',
  ],
] as const)('%s continues at speed within the memory of its peer', (_, from, to, channel) =>
  onMember({ 'aeron.driver.peer.max.memory.bytes': '2m', 'aeron.term.buffer.length': '4m' }, async (fixture) => {
    const { cluster, member } = fixture;
    const subscription = await fixture[to].addSubscription(channel.replace(/\|owner=.*/, ''), 1);
    const publication = await fixture[from].addExclusivePublication(channel, 1);
    const message = new Int32Array(300);
    let [sentCount, receivedCount, mostLength] = [0, 0, 0];
    await cluster.until(() => {
      while (message.fill(sentCount, 0, 1) && publication.offer(new Uint8Array(message.buffer)) > 0) {
        sentCount++;
      }
      subscription.poll((buffer, offset) => {
        receivedCount += Number(buffer.getInt32(offset) === receivedCount);
      }, 1000);
      mostLength = Math.max(mostLength, ...counters(member, /^log-mem: \S+ \S+ 1 /));
      return receivedCount * message.byteLength > 14 * MIB;
    }, 5000);
    expect(mostLength).toBeLessThan(1.1 * MIB);
    expect(rejections(member, 'MEMORY')).toBeGreaterThan(0);
  }),
);

it('padding takes no memory, and peers get only a part of the free space', () =>
  onMember({}, async ({ cluster, member, remote, errorFrames }) => {
    await attack(cluster, false, 'padding', 1500);
    expect(Math.max(...counters(member, /^log-mem: \S+ 10737\d+ /))).toBeLessThan(MIB / 2);

    const volume = cluster.world.host('node0').disk.volumes.find(({ root }) => root === '/dev/shm');
    Object.assign(volume ?? {}, { capacity: (volume?.used ?? 0) + MIB / 8 });
    await member.addSubscription(CHANNEL, 1);
    await cluster.advance(200);
    await remote.addExclusivePublication(CHANNEL, 1);
    await cluster.until(() => errorFrames.some((text) => text.includes('the file system is full')));
  }));

it('a gap that is never filled is rarely requested', () =>
  onMember(
    {},
    async ({ cluster, member }) => {
      await attack(cluster, true, 'gap', 3000);
      const nakCounts = counters(member, /^rcv-naks-sent: \S+ 10737\d+ /);
      expect(Math.max(...nakCounts)).toBeGreaterThan(0);
      expect(Math.max(...nakCounts)).toBeLessThan(100);
    },
    true,
  ));

const keyModes = variants([false, true], (hasKeys) => !hasKeys);

it.each(keyModes)('a connect request makes a member send little to another address: hasKeys=%s', (hasKeys) =>
  onMember(
    {},
    async ({ cluster }) => {
      const { victimLength, client } = await attack(cluster, hasKeys, 'reflect', 20_000);
      expect(victimLength).toBeGreaterThan(0);
      expect(victimLength / client.reflectedLength).toBeLessThan(hasKeys ? 7 : 4.5);
    },
    hasKeys,
  ),
);

it("a client can't reserve memory with its response channel, and is notified if its term is too long", () =>
  onMember(TERM_LIMIT, async ({ cluster, member }) => {
    const egress = (parameters: string) => ({ egressChannel: `aeron:udp?endpoint=clients:0|${parameters}` });
    await expect(cluster.connect(egress('term-length=256m|sparse=false'))).rejects.toThrow(
      'aeron.driver.peer.max.term.length',
    );
    await expectService(cluster, await cluster.connect(egress('term-length=4m|sparse=false')));
    expect(Math.max(...counters(member, /^log-mem/))).toBeLessThan(MIB);
  }));

it('one address leaves a tenth of the sessions to others, also after an election', () =>
  simulate({ service, properties: { 'aeron.cluster.max.sessions': '10' } }, async (cluster) => {
    const clients = await Promise.all(Array.from({ length: 9 }, () => cluster.connect()));
    await expect(cluster.connect()).rejects.toThrow(/concurrent session limit.*aeron.cluster.peer.max.sessions/);
    cluster.leader?.kill();
    await expectService(cluster, clients[0] as (typeof clients)[number]);
    await expect(cluster.connect()).rejects.toThrow('aeron.cluster.peer.max.sessions');
    expect((await attack(cluster, false, 'calls', 1500)).client.openedCount).toBe(1);
  }));

it('ingress has slots for the images of each peer, of which a long term takes several', () =>
  onMember({ 'aeron.cluster.ingress.channel': 'aeron:udp?peer-images=4' }, async (fixture) => {
    const { cluster, member, remote, errorFrames } = fixture;
    const add = (termLength: string) => remote.addExclusivePublication(`${INGRESS}|term-length=${termLength}`, 101);
    const long = await add('32m'); // beside the image of the session
    const short = await add('64k');
    await cluster.until(() => long.isConnected && short.isConnected);
    const waiting = await add('64k');
    await cluster.until(() => errorFrames.some((text) => /images per subscription .* limit=4 /.test(text)));
    expect([waiting.isConnected, rejections(member, 'INGRESS_IMAGES')]).toEqual([false, 1]);
    expect((await attack(cluster, false, 'calls', 1000)).client.openedCount).toBeGreaterThan(0);
    short.close();
    await cluster.until(() => waiting.isConnected, 5000);
  }));

it('ingress streams without a session are closed, and their memory goes to new clients', () =>
  onMember({ 'aeron.driver.peer.max.memory.bytes': '4m' }, async ({ cluster, remote }) => {
    const quiet = await cluster.connect();
    const clusterSessionId = quiet.session?.clusterSessionId ?? Number.NaN;
    const streams: Publication[] = [];
    do {
      streams.push(await remote.addExclusivePublication(`${INGRESS}|term-length=1m`, 101));
      await cluster.advance(150);
    } while (streams.at(-1)?.isConnected);
    streams.pop()?.close();
    expect(streams.length).toBeGreaterThan(10);
    expect(streams.every(({ isConnected }) => isConnected)).toBe(true);

    // Messages that open no session do not count.
    for (let second = 0; second < 13; second++) {
      streams[0]?.offer(new Uint8Array(64));
      await cluster.advance(1000);
    }
    expect(streams.filter(({ isConnected }) => isConnected)).toEqual([]);
    const startMs = cluster.nowMs;
    await expectService(cluster, await cluster.connect());
    expect(cluster.nowMs - startMs).toBeLessThan(2000);
    await expectService(cluster, quiet);
    expect(quiet.session?.clusterSessionId).toBe(clusterSessionId);
  }));

it('a client beyond the limit on connect requests gets its session in the next period', () =>
  onMember({}, async ({ cluster, member }) => {
    await attack(cluster, false, 'calls', 500); // the limit needs the session of another peer
    const startMs = cluster.nowMs;
    // Each counts for eight, so the limit of 200 allows 25.
    for (let i = 0; i < 26; i++) {
      await (await cluster.connect({ egressChannel: 'aeron:udp?endpoint=clients:0|term-length=128m' })).close();
    }
    expect(rejections(member, 'CONNECT_REQUESTS')).toBeGreaterThan(0);
    expect(cluster.nowMs - startMs).toBeLessThan(6000);
  }));

it('the consensus channel assembles the long messages of an unknown peer one after the other', () =>
  onMember({}, async ({ cluster, member, remote }) => {
    const add = () => remote.addExclusivePublication(`${CONSENSUS}|term-length=16m`, 108);
    const publications = [await add(), await add()];
    await cluster.until(() => publications.every(({ isConnected }) => isConnected));
    const positions = publications.map((publication) => publication.offer(new Uint8Array(0.75 * MIB)));
    await cluster.until(() => counters(member, /^sub-pos: \S+ \S+ 108 /).join() === positions.join());
    expect(rejections(member, 'CONSENSUS_ASSEMBLY')).toBeGreaterThan(0);
  }));

it('long messages beyond the limit for assembly all arrive, one after the other', () => {
  // Exceeding the real limit would take several messages of 16 MiB.
  const { perPeer } = LIMITS.INGRESS_ASSEMBLY;
  Object.assign(LIMITS.INGRESS_ASSEMBLY, { perPeer: 4096 });
  return onMember({}, async ({ cluster, member }) => {
    const clients = await Promise.all([1, 2, 3].map(() => cluster.connect()));
    const responses = clients.map((client) => new Promise((resolve) => client.on('message', resolve)));
    for (const client of clients) {
      client.offer('1 '.padEnd(8000, 'x'));
    }
    await Promise.all(responses);
    expect(rejections(member, 'INGRESS_ASSEMBLY')).toBe(3);
  }).finally(() => Object.assign(LIMITS.INGRESS_ASSEMBLY, { perPeer }));
});

it('a message without an end is dropped when it is longer than its term allows', () =>
  onMember({}, async ({ cluster }) => {
    const { client } = await attack(cluster, false, 'endless', 2000);
    expect([...client.rejections].join()).toContain(
      "message exceeds the maximum message length for its stream's term length",
    );
  }));

it.each([1, 2])('an honest client of a typed service is served beside the hostile one: seed=%i', async (seed) => {
  expect((await fuzzClient(seed, 25)).openedCount).toBeGreaterThan(0);
});
