// SPDX-License-Identifier: Apache-2.0
import { CLUSTER_PROTOCOL_VERSION } from '../../config/versions.ts';
import { MAX_CONCURRENT_EGRESS_ADDS } from '../../protocol/concurrent-publication.ts';
import type { ClientDependencies } from '../base/session-dependencies.ts';
import { ConnectingClients } from './connecting-clients.ts';

it('an authenticator that fails does not stop the leader', () => {
  const errors: string[] = [];
  const dependencies = {
    config: { sessionTimeoutNs: 1e9, maxConcurrentSessions: 1 },
    counters: { limits: {} },
    warn: () => undefined,
    state: {
      sessions: {
        takeId: () => 1,
        get: () => undefined,
        hasCapacity: () => true,
        [Symbol.iterator]: () => [].values(),
      },
    },
    platform: { clock: { epochMs: () => 0 } },
    memberFiles: { record: {} },
    view: { role: 'LEADER' },
    authenticator: {
      onConnectRequest: () => {
        throw new Error('no user directory');
      },
    },
    onError: ({ message }: Error) => errors.push(message),
  };
  const clients = new ConnectingClients(dependencies as unknown as ClientDependencies, () => undefined);
  const request = {
    correlationId: 1,
    responseStreamId: 102,
    responseChannel: 'no channel',
    imageId: 5,
    identity: 'local:1' as const,
    clientInfo: '',
    version: CLUSTER_PROTOCOL_VERSION,
  };
  clients.onConnectRequest(request, new Uint8Array(0), 0);
  expect(errors).toContain('no user directory');
});

it.each([
  ['client:other', '64k', 200],
  ['client:other', '128m', 25],
  ['client:shop', '64k', 300],
])('connect requests have a limit only beside another peer: session=%s termLength=%s', (owner, termLength, count) => {
  let servedCount = 0;
  const sessions = [{ responseChannel: `aeron:udp?owner=${owner}` }];
  const dependencies = {
    config: { sessionTimeoutNs: 1e9, maxConcurrentSessions: 100 },
    counters: { limits: { CONNECT_REQUESTS: { increment: () => undefined } } },
    warn: () => undefined,
    state: { sessions: Object.assign(sessions, { takeId: () => 1, get: () => undefined, hasCapacity: () => true }) },
    platform: { clock: { epochMs: () => 0 } },
    memberFiles: { record: {} },
    view: { role: 'LEADER' },
    authenticator: { onConnectRequest: () => servedCount++ },
  };
  const clients = new ConnectingClients(dependencies as unknown as ClientDependencies, () => undefined);
  const connect = (identity: 'client:shop' | 'client:other', nowMs: number): void => {
    const responseChannel = `aeron:udp?endpoint=host:1|term-length=${termLength}`;
    const request = { correlationId: 1, responseStreamId: 102, responseChannel, imageId: 5, identity, clientInfo: '' };
    clients.onConnectRequest({ ...request, version: CLUSTER_PROTOCOL_VERSION }, new Uint8Array(0), nowMs);
    clients.clear();
  };
  for (let i = 0; i < 300; i++) {
    connect('client:shop', 0);
  }
  expect(servedCount).toBe(count);
  connect('client:other', 0);
  connect('client:shop', 4000);
  expect(servedCount).toBe(count + 2);
});

it("the publication for a client waits behind only a few of another peer's, which follow in order", () => {
  const streamIds: number[] = [];
  let completedCount = 0;
  const sessions = [{ responseChannel: 'aeron:udp?owner=client:shop' }];
  const dependencies = {
    aeron: {
      countersReader: { nextAllocated: () => -1 },
      asyncAddPublication: (_channel: string, streamId: number) => streamIds.push(streamId),
      getPublication: (registrationId: number) => (registrationId <= completedCount ? {} : null),
    },
    config: { sessionTimeoutNs: 1e9, maxConcurrentSessions: 100 },
    counters: { limits: {} },
    warn: () => undefined,
    state: { sessions: Object.assign(sessions, { takeId: () => 1, get: () => undefined, hasCapacity: () => true }) },
    platform: { clock: { epochMs: () => 0 } },
    memberFiles: { record: {} },
    view: { role: 'LEADER' },
    authenticator: { onConnectRequest: () => undefined },
  };
  const clients = new ConnectingClients(dependencies as unknown as ClientDependencies, () => undefined);
  const connect = (identity: 'client:shop' | 'client:other', responseStreamId: number): void => {
    const responseChannel = 'aeron:udp?endpoint=host:1';
    const request = { correlationId: 1, responseStreamId, responseChannel, imageId: 5, identity, clientInfo: '' };
    clients.onConnectRequest({ ...request, version: CLUSTER_PROTOCOL_VERSION }, new Uint8Array(0), 0);
    clients.poll(0);
  };
  for (let i = 0; i < 50; i++) {
    connect('client:other', i);
  }
  connect('client:shop', 1000);
  expect(streamIds.slice(MAX_CONCURRENT_EGRESS_ADDS)).toEqual([1000]);
  completedCount = 2;
  clients.poll(0);
  expect(streamIds.slice(MAX_CONCURRENT_EGRESS_ADDS)).toEqual([
    1000,
    MAX_CONCURRENT_EGRESS_ADDS,
    MAX_CONCURRENT_EGRESS_ADDS + 1,
  ]);
  completedCount = 51;
  clients.poll(0);
  expect(streamIds).toHaveLength(51);
});
