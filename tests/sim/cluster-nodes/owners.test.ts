// SPDX-License-Identifier: Apache-2.0
/** A session belongs to the client that opened it, also without an authenticator. */

import { once } from 'node:events';
import { Archive } from '@aeron/archive';
import { AeronArchive } from '@aeron/archive/low-level';
import { Aeron } from '@aeron/client';
import { ALLOW_ALL_AUTHENTICATOR, type SessionProxy } from '@aeron/client/low-level';
import type { ConsensusModuleControl } from '@aeron/cluster';
import { type SimulatedCluster, type SimulatedNode, simulate } from '@aeron/cluster/testing';
import { testLogger, wakeDrivenPlatform } from '@aeron/core/internal-testing';
import { MediaDriver } from '@aeron/driver';
import { KEY_PROPERTIES, SecureEndpoint, testKey, writeKeys } from '@aeron/driver/testing/security-harness';
import { CLUSTER_PROTOCOL_VERSION } from '../../../packages/cluster/src/config/versions.ts';
import { MessageWriter } from '../../../packages/cluster/src/protocol/message-writer.ts';
import { ownerOf } from '../../../packages/cluster/src/state/session-owner.ts';
import { count, createCounter as service } from './counter-service.ts';

type CounterCluster = SimulatedCluster<ReturnType<typeof service>>;

const NO_BYTES = new Uint8Array(0);
const text = (bytes: Uint8Array | undefined): string => Buffer.from(bytes ?? []).toString();

function keysOf({ world, nodes }: SimulatedCluster) {
  const { cryptography } = world.platform('clients');
  const members = nodes.map(({ host }) => testKey(cryptography, host.name));
  return [testKey(cryptography, 'other', 'client'), testKey(cryptography, 'clients', 'client'), ...members] as const;
}

function prepare(cluster: SimulatedCluster): void {
  const keys = keysOf(cluster);
  for (const key of keys) {
    writeKeys(cluster.world, key.name, key, keys);
  }
}

async function otherClient({ world }: SimulatedCluster, properties: Record<string, string>): Promise<Aeron> {
  const platform = world.platform('other');
  const options = { platform, properties, errorHandler: () => undefined, logger: testLogger() };
  const { aeronDirectoryName, invoker } = await MediaDriver.launch({
    ...options,
    platform: wakeDrivenPlatform(world.platform('other')),
    threadingMode: 'INVOKER',
  });
  const work = (): void => {
    invoker.invoke();
    platform.scheduler.after(2, work, false);
  };
  work();
  return Aeron.connect({ platform, aeronDirectoryName });
}

/** Sends as a Java client does, which has no secret. */
async function ingressOf(cluster: CounterCluster, aeron: Aeron) {
  const { id, leadershipTermId } = await cluster.awaitLeader();
  const channel = `aeron:udp?endpoint=node${id}:${9002 + 100 * id}|term-length=64k`;
  const publication = await aeron.addExclusivePublication(channel, 101);
  await cluster.until(() => publication.isConnected);
  const writer = new MessageWriter();
  const send = (name: Parameters<MessageWriter['send']>[1], fields: object): Promise<void> => {
    expect(writer.send(publication, name, { leadershipTermId, ...fields } as never)).toBe(true);
    return cluster.advance(100);
  };
  return {
    connect: (responseChannel: string, clientInfo = '') =>
      send('SessionConnectRequest', {
        correlationId: 7,
        responseStreamId: 102,
        version: CLUSTER_PROTOCOL_VERSION,
        responseChannel,
        encodedCredentials: NO_BYTES,
        clientInfo,
      }),
    use: (clusterSessionId: number) => send('SessionMessageHeader', { clusterSessionId, timestamp: 0n }),
    async abuse(clusterSessionId: number): Promise<void> {
      await send('ChallengeResponse', { clusterSessionId, correlationId: 7, encodedCredentials: NO_BYTES });
      await this.use(clusterSessionId);
      await send('SessionCloseRequest', { clusterSessionId });
    },
  };
}

/** @returns the leader, whose successor will know the sessions only from a snapshot. */
async function restartFollowersFromSnapshot(cluster: SimulatedCluster, keepAlive: () => unknown) {
  await cluster.snapshot();
  const leader = await cluster.awaitLeader();
  for (const node of cluster.nodes.filter((each) => each !== leader)) {
    await keepAlive();
    await node.stop();
    node.start();
    await cluster.until(() => node.isReady);
  }
  return leader;
}

it('without keys, another client can neither use nor close a session, also after a snapshot and an election', () =>
  simulate({ service }, async (cluster) => {
    const client = await cluster.connect();
    const other = await otherClient(cluster, {});
    await (await ingressOf(cluster, other)).abuse(1);
    expect(await count(client)).toBe(1);

    const leader = await restartFollowersFromSnapshot(cluster, () => undefined);
    const { network } = cluster.world;
    let isCutOff = true; // so that the other client is the first at the new leader
    network.intercept(({ sourceAddress }) =>
      isCutOff && cluster.world.host('clients').addresses.includes(sourceAddress) ? 'drop' : 'pass',
    );
    await leader.stop();
    await (await ingressOf(cluster, other)).abuse(1);
    isCutOff = false;
    await once(client, 'leaderChanged');
    expect([await count(client), client.session?.clusterSessionId]).toEqual([2, 1]);
  }));

it('with keys, a session without a secret stays with its key, also after a snapshot and an election', () =>
  simulate({ service, properties: KEY_PROPERTIES, prepare }, async (cluster) => {
    const { aeron } = await cluster.connect();
    const other = await otherClient(cluster, KEY_PROPERTIES);
    const egress = 'aeron:udp?endpoint=clients:7000|term-length=64k';
    await aeron.addSubscription(egress, 102);
    const first = await ingressOf(cluster, aeron);
    await first.connect(`${egress}|alias=?owner=member:node0|owner=member:node0`);
    await cluster.until(() => cluster.leader?.service.cluster?.session(2) !== undefined);

    await other.addSubscription('aeron:udp?endpoint=other:7000', 102);
    const attacker = await ingressOf(cluster, other);
    await attacker.connect('aeron:udp?endpoint=other:7000|term-length=64k', 'replaces session 2/7');
    await attacker.abuse(2);
    const leader = await restartFollowersFromSnapshot(cluster, () => first.use(2));
    await leader.stop();
    await (await ingressOf(cluster, other)).abuse(2);
    await (await ingressOf(cluster, aeron)).use(2);

    const counter = (await cluster.awaitLeader()).service;
    const session = counter.cluster?.session(2);
    expect([counter.count, text(session?.encodedPrincipal), ownerOf(session?.responseChannel ?? '')]).toEqual([
      3,
      'clients',
      'client:clients',
    ]);
  }));

it('the authenticator and the authorisation service see the name of the key', () => {
  const names: unknown[] = [];
  const onConnectedSession = (session: SessionProxy): void => {
    names.push(session.keyName);
    session.authenticate(NO_BYTES);
  };
  const module = () => ({
    authenticator: { ...ALLOW_ALL_AUTHENTICATOR, onConnectedSession },
    authorisationService: { isAuthorised: (...words: unknown[]) => names.push(text(words[3] as Uint8Array)) > 0 },
  });
  return simulate({ service, nodes: 1, module, properties: KEY_PROPERTIES, prepare }, async (cluster) => {
    await (await cluster.connect()).requestSnapshot();
    expect(names).toEqual(['clients', 'clients']);
  });
});

it('an extension knows the principal of a session from a snapshot', () => {
  const controls = new Map<number, ConsensusModuleControl>();
  const module = (memberId: number) => ({
    extension: {
      onStart: (control: ConsensusModuleControl) => void controls.set(memberId, control),
      onIngressMessage: () => true,
      onLogMessage: () => undefined,
      onTakeSnapshot: () => [],
    },
  });
  return simulate({ service: [], module, properties: KEY_PROPERTIES, prepare }, async (cluster) => {
    await cluster.connect();
    await restartFollowersFromSnapshot(cluster, () => undefined);
    expect([...controls.values()].map((control) => text(control.principalOf(1)))).toEqual([
      'clients',
      'clients',
      'clients',
    ]);
  });
});

it('after a restart of the whole cluster no other client inherits a session, and its owner gets a new one', () =>
  simulate({ service, nodes: 1, properties: KEY_PROPERTIES, prepare }, async (cluster) => {
    const other = await otherClient(cluster, KEY_PROPERTIES);
    const client = await cluster.connect();
    await cluster.snapshot();
    await cluster.leader?.stop();
    await cluster.recover();
    await (await ingressOf(cluster, other)).abuse(1);
    await cluster.until(() => (client.session?.clusterSessionId ?? 0) > 1);
    expect(await count(client)).toBe(1);
    const session = cluster.leader?.service.cluster?.session(client.session?.clusterSessionId ?? 0);
    expect(text(session?.encodedPrincipal)).toBe('clients');
  }));

it('the authorisation service of an archive sees the name of the key', () =>
  simulate({ service, nodes: 1, properties: KEY_PROPERTIES, prepare }, async (cluster) => {
    const names = new Set<string>();
    const controlChannel = 'aeron:udp?endpoint=node0:7000|term-length=64k|security=clients';
    await Archive.launch({
      platform: cluster.world.platform('node0'),
      callingThread: 'cooperative',
      threadingMode: 'SHARED',
      aeronDirectoryName: '/dev/shm/aeron',
      archiveDirectoryName: '/second-archive',
      localControlStreamId: 77,
      controlChannel,
      authorisationService: { isAuthorised: (...words) => names.add(text(words[3])).size > 0 },
    });
    const client = await AeronArchive.connect({
      aeron: await otherClient(cluster, KEY_PROPERTIES),
      controlRequestChannel: controlChannel,
      controlResponseChannel: 'aeron:udp?endpoint=other:0|term-length=64k|security=clients',
    });
    await expect(client.getRecordingPosition(0)).rejects.toThrow('unknown recording');
    expect([...names]).toEqual(['other']);
  }));

it('a client cannot write into the stream of another key', () =>
  simulate({ service, nodes: 1, properties: KEY_PROPERTIES, prepare }, async (cluster) => {
    const { aeron } = await cluster.connect();
    const { host, aeron: member } = cluster.leader as SimulatedNode;
    const channel = 'aeron:udp?endpoint=node0:7000|security=clients';
    const subscription = await (member as Aeron).addSubscription(channel, 1);
    const publication = await aeron.addExclusivePublication(`${channel}|term-length=64k`, 1);
    await cluster.until(() => publication.isConnected && subscription.imageCount === 1);

    const frame = Buffer.alloc(64);
    const { sessionId, initialTermId } = publication;
    for (const [i, word] of [38, 0x1c000, 0, sessionId, 1, initialTermId].entries()) {
      frame.writeInt32LE(word, 4 * i);
    }
    frame.write('forged', 32);
    const attacker = new SecureEndpoint(cluster.world.platform('other'), '', keysOf(cluster), {});
    for (let i = 0; i < 20; i++) {
      attacker.socket.send(frame, 0, frame.length, { family: 'IPv4', address: host.addresses[0] ?? '', port: 7000 });
      await cluster.advance(20);
      attacker.pass();
    }
    expect(attacker.counts.handshakes).toBe(1);

    await publication.offerAsync('honest');
    const received: string[] = [];
    await cluster.until(() => subscription.poll((buffer, offset) => received.push(buffer.getAscii(offset, 6)), 1) > 0);
    expect([received, subscription.images[0]?.identity]).toEqual([['honest'], 'client:clients']);
  }));
