// SPDX-License-Identifier: Apache-2.0
/** Thin clients that can crash, although they run in the process of a test. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { pipeline } from 'node:stream';
import type { TopicClient } from '@aeron/topics';
import type { WorkloadClient } from './program.ts';

const cutters = new WeakMap<WorkloadClient, () => void>();

/** Connects through its own TCP tunnel, which takes the ports of 127.0.0.1 in turn. */
export async function connectThroughTunnel<Client extends WorkloadClient>(
  ports: readonly number[],
  connectTo: (url: string) => Promise<Client>,
): Promise<Client> {
  const sockets = new Set<Socket>();
  let turn = 0;
  const tunnel = createServer({ noDelay: true }, (near) => {
    const far = connect({ host: '127.0.0.1', port: ports[turn++ % ports.length] as number, noDelay: true });
    sockets.add(near);
    pipeline(near, far, near, () => sockets.delete(near));
  });
  await once(tunnel.unref().listen(0, '127.0.0.1'), 'listening');
  const client = await connectTo(`ws://localhost:${(tunnel.address() as AddressInfo).port}`);
  cutters.set(client, () => {
    tunnel.close();
    sockets.forEach((socket) => void socket.destroy());
  });
  return client;
}

/** Ends the connection of either kind of client under its loops, which can report nothing any more. */
export function crash(client: WorkloadClient): void {
  const cut = cutters.get(client);
  if (cut === undefined) {
    void (client as TopicClient).cluster.close();
  } else {
    cut();
    void client.close({ grace: 0 });
  }
}
