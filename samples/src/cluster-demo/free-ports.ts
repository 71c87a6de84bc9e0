// SPDX-License-Identifier: Apache-2.0
/** Finds ports for a cluster, so that the demo also works while another cluster is running. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';

/** Above the ports of `aeron-cluster dev`, which may be started later. */
const FIRST_BASE_PORT = 10_000;
const LAST_BASE_PORT = 20_000;
const PORTS_PER_NODE = 100;
/** A node uses the ports after the first port in its block of 100. */
const USED_PORTS = [1, 2, 3, 4, 5];

/** @returns the base port for `aeron-cluster dev`. */
export async function findBasePort(nodeCount: number): Promise<number> {
  const step = nodeCount * PORTS_PER_NODE;
  for (let basePort = FIRST_BASE_PORT; basePort < LAST_BASE_PORT; basePort += step) {
    const nodes = Array.from({ length: nodeCount }, (_, id) => basePort + id * PORTS_PER_NODE);
    const ports = nodes.flatMap((first) => USED_PORTS.map((offset) => first + offset));
    if ((await Promise.all(ports.map(isFree))).every(Boolean)) {
      return basePort;
    }
  }
  throw new Error(`no ports are free for ${nodeCount} nodes between ${FIRST_BASE_PORT} and ${LAST_BASE_PORT}`);
}

async function isFree(port: number): Promise<boolean> {
  const socket = createSocket('udp4').bind({ port, exclusive: true });
  const isBound = await once(socket, 'listening').then(
    () => true,
    () => false,
  );
  socket.close();
  return isBound;
}
