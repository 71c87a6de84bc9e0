// SPDX-License-Identifier: Apache-2.0
/** Sessions between the real client and real members. */

import { once } from 'node:events';
import type { Publication } from '@aeron/client';
import { ALLOW_ALL_AUTHENTICATOR, type Authenticator, NULL_CREDENTIALS } from '@aeron/client/low-level';
import type { ClusterClientOptions } from '@aeron/cluster';
import { MODULE_STATES } from '@aeron/cluster/consensus/states';
import { AeronCluster, AsyncConnect, type OpenedSession } from '@aeron/cluster/low-level';
import { type SimulatedCluster, simulate } from '@aeron/cluster/testing';
import { AdminRequestType, CLUSTER_SCHEMA } from '@aeron/codecs/internal-cluster';
import { AtomicBuffer } from '@aeron/core';
import { CLUSTER_PROTOCOL_VERSION } from '../../../packages/cluster/src/config/versions.ts';
import { MessageWriter } from '../../../packages/cluster/src/protocol/message-writer.ts';
import { count, hasReported, createCounter as service, TOGGLE } from './counter-service.ts';

const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

const as = (name: string, password = 'secret'): ClusterClientOptions => ({
  credentialsSupplier: { encodedCredentials: () => Buffer.from(name), onChallenge: () => Buffer.from(password) },
});

function secured() {
  const names = new Map<number, string>();
  const passwords = new Map<number, string>();
  const authenticator: Authenticator = {
    onConnectRequest: (id, credentials) => void names.set(id, text(credentials)),
    onConnectedSession: (session) => void session.challenge(Buffer.from('password?')),
    onChallengeResponse: (id, credentials) => void passwords.set(id, text(credentials)),
    onChallengedSession: (session) =>
      passwords.get(session.sessionId) === 'secret'
        ? void session.authenticate(Buffer.from(names.get(session.sessionId) ?? ''))
        : session.reject(),
  };
  const isAuthorised = (_schema: number, _action: number, _type: unknown, principal: Uint8Array) =>
    text(principal) === 'admin';
  return { authenticator, authorisationService: { isAuthorised } };
}

const ingressOf = (nodeId: number): string => `aeron:udp?endpoint=node${nodeId}:${9002 + 100 * nodeId}|term-length=64k`;

/** Sends messages in the name of the first session. */
const forger =
  (cluster: Pick<SimulatedCluster, 'advance' | 'leader'>, publication: Publication) =>
  async (name: keyof typeof CLUSTER_SCHEMA.messages, fields: object = {}) => {
    const buffer = AtomicBuffer.allocate(64);
    const message = new CLUSTER_SCHEMA.messages[name].Flyweight().wrapAndApplyHeader(buffer, 0);
    const leadershipTermId = cluster.leader?.leadershipTermId;
    message.set({ leadershipTermId, clusterSessionId: 1, correlationId: 1, ...fields } as never);
    await publication.offerAsync(buffer.subarray(0, buffer.capacity));
    await cluster.advance(50);
  };

it('clients are authenticated, and the next leader knows what each may do', () =>
  simulate({ service, module: secured }, async (cluster) => {
    await expect(cluster.connect(as('admin', 'guess'))).rejects.toMatchObject({ code: 'AUTHENTICATION_REJECTED' });
    const admin = await cluster.connect(as('admin'));
    const guest = await cluster.connect(as('guest'));
    await Promise.all([once(admin, 'leaderChanged'), once(guest, 'leaderChanged'), cluster.leader?.stop()]);
    await expect(guest.requestSnapshot()).rejects.toThrow('UNAUTHORISED_ACCESS');
    await admin.requestSnapshot();
    await cluster.until(() => cluster.leader?.counter('SNAPSHOT_COUNT')?.get() === 1);
  }));

it('a rejected promise of the authenticator, and a promise of the authorisation service, are rejections', () => {
  const module = () => ({
    authenticator: {
      ...secured().authenticator,
      onConnectRequest: async (_id: number, credentials: Uint8Array) =>
        text(credentials) === 'odd' ? Promise.reject(Object.create(null)) : JSON.parse(text(credentials)),
    },
    authorisationService: { isAuthorised: (async () => false) as never },
  });
  return simulate({ service, nodes: 1, module }, async (cluster) => {
    await expect(cluster.connect(as('odd'))).rejects.toMatchObject({ code: 'AUTHENTICATION_REJECTED' });
    expect(hasReported(await cluster.awaitLeader(), 'thrown value is not an Error')).toBe(true);
    await expect(cluster.connect(as('garbage'))).rejects.toMatchObject({ code: 'AUTHENTICATION_REJECTED' });
    await expect((await cluster.connect(as('{}'))).requestSnapshot()).rejects.toThrow('UNAUTHORISED_ACCESS');
  });
});

it('an unknown peer that guesses the id of a session can neither respond to its challenge, use it nor close it', () =>
  simulate({ service, nodes: 1, module: secured }, async (cluster) => {
    const node = await cluster.awaitLeader();
    const admin = await cluster.connect(as('admin'));
    const forge = forger(cluster, await admin.aeron.addExclusivePublication(ingressOf(0), 101));
    await forge('SessionMessageHeader', { timestamp: 0n });
    await forge('AdminRequest', { requestType: AdminRequestType.SNAPSHOT, payload: new Uint8Array(0) });
    await cluster.until(() => hasReported(node, 'another publication'));
    await cluster.throughout(300, () => expect(node.counter('SNAPSHOT_COUNT')?.get()).toBe(0));
    await forge('SessionCloseRequest');
    expect({
      messages: node.service.count,
      snapshots: node.counter('SNAPSHOT_COUNT')?.get(),
      isOpen: node.service.cluster?.session(1) !== undefined,
    }).toEqual({ messages: 0, snapshots: 0, isOpen: true });
    expect(hasReported(node, 'another publication')).toBe(true);

    const connecting = new AsyncConnect(admin.aeron, admin.config);
    while (connecting.poll() === undefined) {
      await cluster.advance(100);
      await forge('ChallengeResponse', { clusterSessionId: 2, encodedCredentials: Buffer.from('guess') });
    }
    expect(connecting.poll()?.clusterSessionId).toBe(2);
  }));

it('an unknown peer that is the first to name a session to a new leader does not get it', () =>
  simulate({ service, module: secured }, async (cluster) => {
    const { aeron, config } = await cluster.connect(as('guest'));
    const connecting = new AsyncConnect(aeron, { ...config, ...as('admin') } as typeof config);
    await cluster.until(() => connecting.poll() !== undefined);
    // It follows the leader only when it is polled.
    const admin = new AeronCluster(aeron, config, { onMessage: () => undefined }, connecting.poll() as OpenedSession);
    await cluster.leader?.stop();
    const leader = await cluster.awaitLeader();
    const forge = forger(cluster, await aeron.addExclusivePublication(ingressOf(leader.id), 101));
    const { clusterSessionId } = admin;
    await forge('ChallengeResponse', { clusterSessionId, encodedCredentials: new Uint8Array(0) });
    await forge('SessionMessageHeader', { clusterSessionId, timestamp: 0n });
    expect(leader.service.count).toBe(0);

    await cluster.until(() => admin.pollEgress() >= 0 && admin.leaderMemberId === leader.id && admin.offer('mine') > 0);
    await cluster.until(() => leader.service.count === 1, 1000);
  }));

it('an unknown peer over UDP is not mistaken for a client over IPC whose publication has the same session id', () =>
  simulate(
    { service, nodes: 1, module: secured, properties: { 'aeron.cluster.ingress.ipc.allowed': 'true' } },
    async (cluster) => {
      const node = await cluster.awaitLeader();
      const local = { aeron: node.aeron, ingressChannel: 'aeron:ipc?session-id=77', egressChannel: 'aeron:ipc' };
      const admin = await AeronCluster.connect({ onMessage: () => undefined }, { ...as('admin'), ...local });
      const { aeron } = await cluster.connect(as('guest'));
      const unknownPeer = await aeron.addExclusivePublication(`${ingressOf(0)}|session-id=77`, 101);
      await forger(cluster, unknownPeer)('SessionMessageHeader', { timestamp: 0n });
      expect(node.service.count).toBe(0);
      admin.offer('mine');
      await cluster.until(() => node.service.count === 1, 1000);
    },
  ));

it('a leader that knows a session only from a snapshot does not authorise it as anonymous', () => {
  const isAuthorised = (_schema: number, _action: number, _type: unknown, who: Uint8Array) => text(who) !== 'guest';
  const module = () => ({ ...secured(), authorisationService: { isAuthorised } });
  return simulate({ service, module }, async (cluster) => {
    const guest = await cluster.connect(as('guest'));
    await cluster.snapshot();
    const leader = await cluster.awaitLeader();
    for (const node of cluster.nodes.filter((each) => each !== leader)) {
      await node.stop();
      node.start();
      await cluster.until(() => node.isReady);
    }
    await Promise.all([once(guest, 'leaderChanged'), leader.stop()]);
    await expect(guest.requestSnapshot()).rejects.toThrow(/UNAUTHORISED_ACCESS.*Reconnect/);
  });
});

it.each([2n ** 63n - 1n, -(2n ** 63n) + 9n])(
  'challenge, session event and admin response have all 64 bits of the correlation id %s',
  (correlationId) => {
    const module = () => ({
      ...secured(),
      authenticator: { ...secured().authenticator, onChallengedSession: ALLOW_ALL_AUTHENTICATOR.onChallengedSession },
      authorisationService: { isAuthorised: () => true },
    });
    return simulate({ service, nodes: 1, module }, async (cluster) => {
      const client = await cluster.connect({ credentialsSupplier: NULL_CREDENTIALS });
      client.aeron.nextCorrelationId = () => correlationId as never;
      await client.requestSnapshot();

      const responseChannel = 'aeron:udp?endpoint=clients:7000|term-length=64k';
      const egress = await client.aeron.addSubscription(responseChannel, 102);
      const ingress = await client.aeron.addExclusivePublication(ingressOf(0), 101);
      await cluster.until(() => ingress.isConnected);
      const idsAt = async (idOffset: number): Promise<bigint[]> => {
        const ids: bigint[] = [];
        const onMessage = (buffer: AtomicBuffer, offset: number) =>
          ids.push(Buffer.from(buffer.subarray(offset + idOffset, 8)).readBigInt64LE());
        await cluster.until(() => egress.poll(onMessage, 1) > 0);
        return ids;
      };
      const fields = { correlationId, encodedCredentials: new Uint8Array(0) };
      const request = { responseStreamId: 102, responseChannel, version: CLUSTER_PROTOCOL_VERSION, clientInfo: '' };
      new MessageWriter().send(ingress, 'SessionConnectRequest', { ...fields, ...request });
      expect(await idsAt(8)).toEqual([correlationId]);
      new MessageWriter().send(ingress, 'ChallengeResponse', { ...fields, clusterSessionId: 2 });
      expect(await idsAt(16)).toEqual([correlationId]);
    });
  },
);

it('at the limit of sessions, a client may replace only its own', () =>
  simulate(
    { service, nodes: 1, module: secured, properties: { 'aeron.cluster.max.sessions': '2' } },
    async (cluster) => {
      const { aeron, config } = await cluster.connect(as('first'));
      const open = async (name: string, replaced?: OpenedSession): Promise<OpenedSession> => {
        const connecting = new AsyncConnect(aeron, { ...config, ...as(name) } as typeof config, replaced);
        while (connecting.poll() === undefined) {
          await cluster.advance(1);
        }
        return connecting.poll() as OpenedSession;
      };
      const old = await open('alice');
      await expect(open('alice')).rejects.toThrow('concurrent session limit');
      await expect(open('mallory', old)).rejects.toThrow('concurrent session limit');
      expect(cluster.leader?.counter('OPEN_SESSIONS')?.get()).toBe(2);
      expect(cluster.leader?.errors.filter(({ message }) => message.includes('near its session limit'))).toHaveLength(
        1,
      );
      await open('alice', old);
      await cluster.until(() => cluster.leader?.service.cluster?.session(old.clusterSessionId) === undefined, 1000);
    },
  ));

it('a client learns whether the network has failed or the cluster was restarted', () =>
  simulate({ service, nodes: 1, properties: { 'aeron.cluster.session.timeout': '1500ms' } }, async (cluster) => {
    const node = await cluster.awaitLeader();
    const client = await cluster.connect();
    cluster.partitionOneWay('clients', node);
    cluster.partitionOneWay(node, 'clients');
    await cluster.until(() => node.counter('CLIENT_TIMEOUTS')?.get() === 1);
    cluster.heal();
    expect((await once(client, 'sessionRestored'))[1]).toBe('CONNECTION_LOST');
    node.kill();
    node.start();
    expect((await once(client, 'sessionRestored'))[1]).toBe('CLUSTER_RESTARTED');
    expect(await count(client)).toBe(1);
  }));

it('a suspension defers messages, and costs no session', () =>
  simulate({ service, nodes: 1, properties: { 'aeron.cluster.session.timeout': '1500ms' } }, async (cluster) => {
    const node = await cluster.awaitLeader();
    const client = await cluster.connect();
    node.counter('CONTROL_TOGGLE')?.set(TOGGLE.SUSPEND);
    await cluster.until(() => node.counter('CONSENSUS_MODULE_STATE')?.get() === MODULE_STATES.SUSPENDED);
    const response = count(client);
    await cluster.throughout(2000, () => expect(node.service.count).toBe(0));
    node.counter('CONTROL_TOGGLE')?.set(TOGGLE.RESUME);
    expect(await response).toBe(1);
    expect(node.counter('CLIENT_TIMEOUTS')?.get()).toBe(0);
  }));

it('a session has a counter, and the service responds with the parameters of the egress channel', () =>
  simulate(
    { service, nodes: 1, properties: { 'aeron.cluster.egress.channel': 'aeron:udp?mtu=1024' } },
    async (cluster) => {
      const node = await cluster.awaitLeader();
      await count(await cluster.connect());
      expect(node.service.cluster?.session(1)?.responseChannel).toContain('mtu=1024');
      await cluster.until(() => node.counter('CLUSTER_SESSION')?.get() === 1, 1000);
    },
  ));

it('a leader whose ingress port is in use serves clients as soon as it is free', () =>
  simulate({ service, nodes: 1 }, async (cluster) => {
    const node = await cluster.awaitLeader();
    node.kill();
    node.start();
    await cluster.until(() => node.aeron !== undefined);
    const squatter = await node.aeron?.addSubscription('aeron:udp?endpoint=0.0.0.0:9002', 1);
    await cluster.until(() => hasReported(node, '9002'));
    squatter?.close();
    expect(await count(await cluster.connect())).toBe(1);
  }));

it('a client that has missed the end of its session is notified again when it sends', () =>
  simulate({ service, nodes: 1, properties: { 'aeron.cluster.session.timeout': '200ms' } }, async (cluster) => {
    const node = await cluster.awaitLeader();
    const options = {
      aeron: node.aeron,
      ingressEndpoints: '0=node0:9002',
      egressChannel: 'aeron:udp?endpoint=node0:0',
    };
    const client = await AeronCluster.connect({ onMessage: () => undefined }, options);
    await cluster.until(() => client.egressSubscription.poll(() => undefined, 1) > 0); // drops the event
    client.sendKeepAlive();
    await cluster.until(() => client.pollEgress() === 0 && client.isClosed, 1000);
    expect(client.closeReason?.message).toContain('the session is already closed');
  }));

it('admin requests get a response although their client had no space', () =>
  simulate({ service, nodes: 1 }, async (cluster) => {
    const { aeron } = await cluster.awaitLeader();
    const egressChannel = 'aeron:udp?endpoint=node0:0|term-length=64k';
    const completed = new Set<unknown>();
    const client = await AeronCluster.connect(
      { onMessage: () => undefined, onAdminResponse: ({ correlationId }) => void completed.add(correlationId) },
      { aeron, ingressEndpoints: '0=node0:9002', egressChannel },
    );
    const REQUESTS = 800;
    for (let id = 0; id < REQUESTS; id++) {
      await cluster.until(() => client.sendAdminRequestToTakeASnapshot(id));
    }
    await cluster.advance(100);
    await cluster.until(() => client.pollEgress() === 0 && completed.size === REQUESTS, 4000);
  }));
