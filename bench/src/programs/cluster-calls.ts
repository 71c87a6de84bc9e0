// SPDX-License-Identifier: Apache-2.0
/** Measures awaited calls of a cluster: `ClusterClient.request` of an echoing service, or commands of a typed one. */
import { ClusterClient } from '@aeron/cluster';
import { connect as connectTyped } from '@aeron/typed';
import { connect, integer, text } from './arguments.ts';
import { counters } from './typed-service.ts';

const RAW_LENGTH = 32;
const ROW_COUNT = 1000;

await using aeron = await connect({});
const options = { aeron, ingressEndpoints: text('ingress'), messageTimeoutNs: '60s' };
const { call, close } = text('kind') === 'typed' ? await typedCalls() : await rawCalls();
let nextId = 0;

await measure(integer('warmUpMs'));
console.log(JSON.stringify({ rate: await measure(integer('windowMs')) }));
await close();

async function rawCalls() {
  const client = await ClusterClient.connect({ ...options, correlationIdOf: ({ data }) => data.readInt32LE() });
  const request = (id: number): Promise<unknown> => {
    const message = Buffer.allocUnsafe(RAW_LENGTH).fill(0);
    message.writeInt32LE(id);
    return client.request(message, id);
  };
  return { call: request, close: () => client.close() };
}

async function typedCalls() {
  const client = await connectTyped(counters, options);
  return { call: (id: number): Promise<unknown> => client.add({ id: id % ROW_COUNT, amount: 1 }), close: client.close };
}

/** @returns responses per second. */
async function measure(durationMs: number): Promise<number> {
  const firstId = nextId;
  const startMs = performance.now();
  let isOver = false;
  setTimeout(() => {
    isOver = true;
  }, durationMs);
  const loop = async (): Promise<void> => {
    while (!isOver) {
      await call(nextId++);
    }
  };
  await Promise.all(Array.from({ length: integer('window') }, loop));
  return ((nextId - firstId) * 1000) / (performance.now() - startMs);
}
