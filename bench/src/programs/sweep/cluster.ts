// SPDX-License-Identifier: Apache-2.0
/** Sessions and messages of a cluster of three members. */
import { Aeron } from '@aeron/client';
import { ClusterClient } from '@aeron/cluster';
import { ours } from '../../contenders/contender.ts';
import { type JobEnvironment, onceStarted } from '../everyday/job-environment.ts';
import { startMembers } from '../everyday/our-jobs.ts';
import { command } from './command.ts';
import { atOnce, group, inTurn, nextId, read, row } from './row.ts';

async function open(environment: JobEnvironment) {
  const ingressEndpoints = await startMembers(environment, ours, {});
  const aeronDirectoryName = environment.startDriver('client');
  const aeron = await onceStarted(() => Aeron.connect({ aeronDirectoryName }));
  const connect = (): Promise<ClusterClient> =>
    ClusterClient.connect({
      aeron,
      ingressEndpoints,
      messageTimeoutNs: '60s',
      correlationIdOf: ({ data }) => data.readUInt32LE(),
    });
  const client = await connect();
  environment.own({ close: () => client.close().then(() => aeron.close()) });
  return { client, connect, directory: `${environment.disk}/cluster0` };
}

function request(client: ClusterClient, length: number, signal?: AbortSignal): Promise<unknown> {
  const message = Buffer.alloc(length);
  message.writeUInt32LE(nextId());
  return client.request(message, message.readUInt32LE(), { signal });
}

export const cluster = group(open, {
  requests: row(5000, 'requests', ({ client }, count) => {
    const { signal } = new AbortController();
    return atOnce(count, () => request(client, 100, signal));
  }),
  offers: row(5000, 'messages', ({ client }, count) =>
    Promise.all([read(client.messages(), count), atOnce(count, () => client.offerAsync(Buffer.alloc(100)))]),
  ),
  large: row(40_000, 'bytes per message', ({ client }, length) => inTurn(10, () => request(client, length))),
  sessions: row(3, 'sessions', async ({ connect }, count) => {
    const clients = await atOnce(count, connect);
    await Promise.all(clients.map((client) => request(client, 100).then(() => client.close())));
  }),
  'tool-describe': {
    size: 2000,
    unit: 'more messages',
    isConstant: true,
    async prepare({ client, directory }, count) {
      await atOnce(count, () => request(client, 100));
      return command('cluster/cluster-tool', [directory, 'describe']);
    },
  },
});
