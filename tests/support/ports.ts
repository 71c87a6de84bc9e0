// SPDX-License-Identifier: Apache-2.0
/**
 * Ports for tests and benchmarks. They are below the range from which the operating system assigns ports, so that
 * no other socket gets the port between the check here and its use.
 */
import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';

/** The guides and the defaults use fixed ports below 10,000 and from 20,000. */
const FIRST_PORT = 10_000;
/** Each worker of the test run has its own range. */
const PORTS_PER_WORKER = 1000;
const WORKERS = 10;

const firstPort = FIRST_PORT + (Number(process.env['JEST_WORKER_ID'] ?? 0) % WORKERS) * PORTS_PER_WORKER;
let next = process.pid % PORTS_PER_WORKER;

/** @returns a port that is free on all addresses of this machine, and that this process has not returned before. */
export async function freePort(): Promise<number> {
  for (let tries = 0; tries < PORTS_PER_WORKER; tries++) {
    const port = firstPort + (next++ % PORTS_PER_WORKER);
    if ((await isFree(port)) && (await isFreeForTcp(port))) {
      return port;
    }
  }
  throw new Error(`no port is free: first=${firstPort} count=${PORTS_PER_WORKER}`);
}

/** Tests also take health ports from here, and a topic server has its gateway 80 above its own port. */
function isFreeForTcp(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', () => resolve(false));
    server.listen({ host: '0.0.0.0', port }, () => server.close(() => resolve(true)));
  });
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket('udp4');
    socket.once('error', () => {
      socket.close();
      resolve(false);
    });
    socket.bind({ port, exclusive: true }, () => socket.close(() => resolve(true)));
  });
}

const PORTS_PER_MEMBER = 6;

/** For `serve`: an address whose port is free, and the five above it too. */
export async function freeAddress(): Promise<string> {
  const ports: number[] = [];
  while (ports.at(-1) !== (ports.at(-PORTS_PER_MEMBER) ?? Number.NaN) + PORTS_PER_MEMBER - 1) {
    ports.push(await freePort());
  }
  return `localhost:${ports.at(-PORTS_PER_MEMBER)}`;
}

/** Searches run one at a time, because two concurrent ones would never find consecutive ports. */
let search: Promise<string> = Promise.resolve('');

/** @returns the port above that of `freeAddress`, which suits every row of tests/system/programs/starts.mjs. */
export async function freePorts(): Promise<number> {
  search = search.then(freeAddress);
  return Number((await search).split(':')[1]) + 1;
}
