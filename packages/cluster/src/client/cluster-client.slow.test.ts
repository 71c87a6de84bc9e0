// SPDX-License-Identifier: Apache-2.0
import { ArchiveFixture } from '@aeron/archive/testing/archive-fixture';
import { variants } from '../../../../tests/support/variants.ts';
import { ScriptedMember } from '../testing/scripted-peers.ts';
import { ClusterClient } from './cluster-client.ts';
import type { ClusterConnectOptions } from './cluster-client-options.ts';

describe('a ClusterClient', () => {
  let fixture: ArchiveFixture;
  let members: ScriptedMember[];

  beforeEach(async () => {
    fixture = await ArchiveFixture.open();
    members = [await ScriptedMember.open(fixture, 0), await ScriptedMember.open(fixture, 1)];
  });

  const [first, second] = [0, 1].map((memberId) => (): ScriptedMember => members[memberId] as ScriptedMember) as [
    () => ScriptedMember,
    () => ScriptedMember,
  ];

  const endpoints = (): string => members.map(({ memberId, endpoint }) => `${memberId}=${endpoint}`).join();

  const connecting = (options: ClusterConnectOptions = {}): Promise<ClusterClient> =>
    ClusterClient.connect({
      aeron: fixture.connect(),
      ingressEndpoints: endpoints(),
      messageTimeoutNs: '10s',
      correlationIdOf: (message) => message.text(),
      errorHandler: (error) => {
        throw error;
      },
      ...options,
    });

  /** A client whose session the first member has opened. */
  const connected = async (options?: ClusterConnectOptions): Promise<ClusterClient> => {
    const client = connecting(options);
    const { correlationId } = await first().awaitConnectRequest();
    await first().respond(correlationId, 'OK');
    return await fixture.settle(client);
  };

  it('goes to the leader that a follower names', async () => {
    const client = connecting();
    const { correlationId } = await first().awaitConnectRequest();
    await first().respond(correlationId, 'REDIRECT', { leaderMemberId: 1, detail: endpoints() });
    const request = await second().awaitConnectRequest();
    await second().respond(request.correlationId, 'OK', { clusterSessionId: 7 });
    expect((await fixture.settle(client)).session).toEqual({
      clusterSessionId: 7,
      leaderMemberId: 1,
      leadershipTermId: 0,
    });
  });

  it('keeps its window and socket buffer to itself', async () => {
    const client = connecting({ egressChannel: 'aeron:udp?endpoint=localhost:0|rcv-wnd=64k|so-rcvbuf=256k' });
    const { correlationId, responseChannel } = await first().awaitConnectRequest();
    await first().respond(correlationId, 'OK');
    const { poller } = await fixture.settle(client);
    expect(poller.link.session?.egressSubscription.channel).toContain('rcv-wnd=64k');
    expect(responseChannel).not.toMatch(/rcv/);
  });

  it('responds to a challenge', async () => {
    const client = connecting({
      credentialsSupplier: {
        encodedCredentials: () => Buffer.from('user'),
        onChallenge: (challenge) => Buffer.from(`response to ${Buffer.from(challenge)}`),
      },
    });
    const { correlationId, encodedCredentials } = await first().awaitConnectRequest();
    expect(Buffer.from(encodedCredentials).toString()).toBe('user');
    await first().send('Challenge', { correlationId, clusterSessionId: 1, encodedChallenge: Buffer.from('who?') });
    await fixture.until(() => first().credentials.length === 1);
    expect(first().credentials).toEqual(['response to who?']);
    client.catch(() => undefined);
  });

  it.each([
    ['ERROR', 'CLUSTER'],
    ['AUTHENTICATION_REJECTED', 'AUTHENTICATION_REJECTED'],
  ] as const)('fails if the cluster responds with %s, and includes its message', async (response, code) => {
    const client = connecting();
    client.catch(() => undefined);
    const { correlationId } = await first().awaitConnectRequest();
    await first().respond(correlationId, response, { detail: 'not you' });
    await expect(fixture.settle(client)).rejects.toMatchObject({ code, message: expect.stringContaining('not you') });
  });

  it('follows the leader, with the same session', async () => {
    const opening = connecting();
    const request = await first().awaitConnectRequest();
    await first().respond(request.correlationId, 'OK');
    const client = await fixture.settle(opening);
    const { session } = client;
    const leaders: number[] = [];
    client.on('leaderChanged', ({ leaderMemberId }) => leaders.push(leaderMemberId));
    await first().close();
    await fixture.until(() => !client.isConnected); // until then, messages are accepted and lost
    const waiting = client.offerAsync('for the new leader');
    await second().takeOver(request);
    await second().send('NewLeaderEvent', {
      leadershipTermId: 1,
      clusterSessionId: 1,
      leaderMemberId: 1,
      ingressEndpoints: endpoints(),
    });
    await fixture.settle(waiting);
    await fixture.until(() => second().texts.length === 1);
    expect(leaders).toEqual([1]);
    expect(client.session).toEqual({ ...session, leadershipTermId: 1, leaderMemberId: 1 });
  });

  it('opens another session if the cluster has closed the first one, and names that', async () => {
    const client = await connected();
    const events: string[] = [];
    client.on('sessionLost', ({ message }) => events.push(message));
    client.on('sessionRestored', ({ clusterSessionId }) => events.push(`restored ${clusterSessionId}`));
    const request = client.request('lost', 'lost');
    request.catch(() => undefined);
    await fixture.until(() => first().texts.length === 1);
    await first().respond(0, 'CLOSED', { detail: 'TIMEOUT' });
    await expect(fixture.settle(request)).rejects.toMatchObject({ code: 'CLUSTER_SESSION_LOST' });
    const { clientInfo, correlationId } = await first().awaitConnectRequest();
    expect(clientInfo).toMatch(/ replaces session 1\/\d+$/);
    await first().respond(correlationId, 'OK', { clusterSessionId: 2 });
    await fixture.until(() => events.length === 2);
    expect(events).toEqual([expect.stringContaining('closed the session: TIMEOUT'), 'restored 2']);
  });

  it.each([
    ['CONNECTION_LOST', 'TIMEOUT', { leadershipTermId: 0, detail: 'firstTermId=0' }],
    ['LEADER_CHANGED', 'TIMEOUT', { leadershipTermId: 1, detail: 'firstTermId=0' }],
    ['CLUSTER_RESTARTED', 'TIMEOUT', { leadershipTermId: 1, detail: 'firstTermId=1' }],
    ['CLOSED_BY_SERVICE', 'SERVICE_ACTION', {}],
  ])('reports why it needed another session: %s', async (cause, detail, welcome) => {
    const client = await connected();
    const restored = new Promise((resolve) => client.on('sessionRestored', (_, found) => resolve(found)));
    await first().respond(0, 'CLOSED', { detail });
    await first().respond((await first().awaitConnectRequest()).correlationId, 'OK', welcome);
    expect(await fixture.settle(restored)).toBe(cause);
  });

  const REACTIONS: [string, (correlationId: number | bigint) => unknown][] = [
    ['does not respond', () => undefined],
    ['begins an election', (id) => first().respond(id, 'CLOSED', { detail: 'election' })],
    ['names a dead leader', (id) => first().respond(id, 'REDIRECT', { leaderMemberId: 2, detail: '2=localhost:9' })],
  ];
  const reactions = variants(REACTIONS, ([name]) => name === 'names a dead leader');

  it.each(reactions)('asks another member if the first one %s', async (_, react) => {
    const client = connecting();
    await react((await first().awaitConnectRequest()).correlationId);
    await second().respond((await second().awaitConnectRequest()).correlationId, 'OK');
    expect((await fixture.settle(client)).session?.leaderMemberId).toBe(1);
  });

  it('accepts the late response of a member, after it has asked another one', async () => {
    const client = connecting();
    const { correlationId } = await first().awaitConnectRequest();
    await second().awaitConnectRequest();
    await first().respond(correlationId, 'OK');
    expect((await fixture.settle(client)).session?.leaderMemberId).toBe(0);
  });

  it('counts its timeout from the last progress', async () => {
    const client = connecting({ messageTimeoutNs: '500ms' });
    const { correlationId } = await first().awaitConnectRequest();
    await fixture.advance(300);
    await first().respond(correlationId, 'REDIRECT', { leaderMemberId: 1, detail: endpoints() });
    const request = await second().awaitConnectRequest();
    await fixture.advance(300);
    await second().respond(request.correlationId, 'OK');
    expect((await fixture.settle(client)).session?.leaderMemberId).toBe(1);
  });

  it('keeps its attempt beyond the message timeout while it may keep trying', async () => {
    const client = connecting({ messageTimeoutNs: '300ms', connectTimeoutMs: 2000 });
    const { correlationId } = await first().awaitConnectRequest();
    await fixture.advance(1000);
    await first().respond(correlationId, 'OK');
    expect((await fixture.settle(client)).session?.leaderMemberId).toBe(0);
  });

  it('names the members and a loopback egress channel when no member responds', async () => {
    const client = connecting({
      ingressEndpoints: '0=10.0.0.1:9002',
      egressChannel: 'aeron:udp?endpoint=localhost:0',
      messageTimeoutNs: '50ms',
    });
    await expect(fixture.settle(client)).rejects.toThrow(/10.0.0.1:9002.*egressChannel is a loopback address/);
  });

  it('sends requests in order, also under back pressure', async () => {
    const opening = connecting({ ingressChannel: 'aeron:udp?term-length=64k' });
    await first().respond((await first().awaitConnectRequest()).correlationId, 'OK');
    const client = await fixture.settle(opening);
    const indexes = Array.from({ length: 30 }, (_, i) => i);
    for (const i of indexes) {
      client.request(String(i).padEnd(7000), i).catch(() => undefined);
    }
    await fixture.until(() => first().texts.length === indexes.length);
    expect(first().texts.map(Number)).toEqual(indexes);
  });

  const responsesTo = async (requests: Promise<{ text(): string }>[], responses: string[]): Promise<string[]> => {
    for (const text of responses) {
      await first().message(text);
    }
    return (await fixture.settle(Promise.all(requests))).map((message) => message.text());
  };

  it('rejects a request with a match function, or without a way to read keys', async () => {
    const client = await connected({ correlationIdOf: undefined });
    for (const key of [() => true, 1]) {
      await expect(client.request('', key as never)).rejects.toMatchObject({
        code: 'INVALID_ARGUMENT',
        message: expect.stringContaining('correlationIdOf'),
      });
    }
  });

  it('matches responses by key in any order, and rejects a key that is pending', async () => {
    const client = await connected({ correlationIdOf: (message) => message.text()[0] });
    const requests = ['a', 'b', 'c'].map((key) => client.request(key, key));
    await expect(client.request('again', 'b')).rejects.toThrow('pending: key=b');
    expect(await responsesTo(requests, ['b1', 'event', 'b2', 'c3', 'a4'])).toEqual(['a4', 'b1', 'c3']);
    expect(await responsesTo([client.request('b', 'b')], ['b5'])).toEqual(['b5']);
  });

  it.each([
    [5, BigInt],
    [5n, Number],
    [2n ** 53n + 1n, BigInt],
  ])('matches the key %p by its value, whether the response has a number or a bigint', async (key, read) => {
    const client = await connected({ correlationIdOf: (message) => read(message.text()) });
    expect(await responsesTo([client.request('', key)], [`${2 ** 53}`, `${key}`])).toEqual([`${key}`]);
  });

  it('ends each request by its own timeout or signal, and the rest on close', async () => {
    const client = await connected();
    const controller = new AbortController();
    const { signal } = controller;
    const ends: string[] = [];
    for (const [i, options] of [{}, { timeoutMs: 300 }, { signal }, { signal }, { timeoutMs: 100 }].entries()) {
      client.request('', i, options).catch((error) => ends.push(`${i} ${error.code ?? error}`));
    }
    await fixture.advance(200);
    controller.abort('aborted');
    await fixture.advance(200);
    await fixture.settle(client.close());
    expect(ends).toEqual(['4 TIMEOUT', '2 aborted', '3 aborted', '1 TIMEOUT', '0 CLOSED']);
  });

  it('finds a response behind messages that a loop has not read', async () => {
    const client = await connected();
    client.messages();
    const request = client.request('', 'response');
    expect(await responsesTo([request], [...new Array(100).fill('event'), 'response'])).toEqual(['response']);
  });

  it('backs off while the service closes its sessions, and abandons the request that causes it', async () => {
    const client = await connected();
    const { clock } = client.config.platform;
    const fatal = client.request('fatal', 1, { idempotent: true }).catch(String);
    client.request('harmless', 2, { idempotent: true }).catch(() => undefined);
    for (const [round, pauseNs] of [200e6, 400e6, 800e6].entries()) {
      await fixture.until(() => first().texts.length === 2 * (round + 1));
      const closedNs = clock.nanoTime();
      await first().respond(0, 'CLOSED', { detail: 'SERVICE_ACTION' });
      const { correlationId } = await first().awaitConnectRequest();
      expect(clock.nanoTime() - closedNs).toBeGreaterThanOrEqual(pauseNs);
      await first().respond(correlationId, 'OK');
    }
    await fixture.until(() => first().texts.length > 6);
    expect(first().texts.slice(6)).toEqual(['harmless']);
    expect(await fatal).toContain('closed 3 sessions');
  });

  it('sends keep-alives while idle', async () => {
    await connected();
    await fixture.advance(5000, 5); // the test is about the rate
    expect(first().keepAliveCount).toBeGreaterThanOrEqual(4);
    expect(first().keepAliveCount).toBeLessThanOrEqual(6);
  });

  it('buffers messages while a loop does not consume them', async () => {
    const client = await connected();
    const messages = client.messages();
    const texts = Array.from({ length: 200 }, (_, i) => `message ${i}`);
    for (const text of texts) {
      await first().message(text);
    }
    await first().message('for somebody else', 99);
    await fixture.advance(100);
    const read: (string | undefined)[] = [];
    while (read.length < texts.length) {
      read.push((await fixture.settle(messages.next())).value?.text());
    }
    expect(read).toEqual(texts);
  });

  it('refuses to guess an egress channel for a cluster on other machines', async () => {
    await expect(connecting({ ingressEndpoints: '0=10.0.0.1:9002' })).rejects.toMatchObject({
      code: 'CONFIGURATION',
      message: expect.stringContaining('egressChannel is not set'),
    });
  });
});
