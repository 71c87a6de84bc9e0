// SPDX-License-Identifier: Apache-2.0
import { CLUSTER_PROTOCOL_VERSION } from '../../config/protocol-version.ts';
import { ConnectingClients } from './connecting-clients.ts';
import type { ClientDependencies } from './session-dependencies.ts';

it('an authenticator that fails does not stop the leader', () => {
  const errors: string[] = [];
  const dependencies = {
    config: { sessionTimeoutNs: 1e9, maxConcurrentSessions: 1 },
    counters: { limits: {} },
    warn: () => undefined,
    state: {
      sessions: { takeId: () => 1, get: () => undefined, hasRoom: () => true, [Symbol.iterator]: () => [].values() },
    },
    platform: { clock: { epochMs: () => 0 } },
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
