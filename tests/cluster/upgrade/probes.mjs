// SPDX-License-Identifier: Apache-2.0
/**
 * Times calls in a separate process, where no other client delays them. Each probe makes one call after the other,
 * until standard input ends. A failure, a gap or a duplicate terminates the process.
 */
import { strictEqual } from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';

const PAUSE_MS = 20;
const { peers, kinds, token } = JSON.parse(process.argv[2]);

async function open({ build, way, library }) {
  const { connect } = await import(library);
  const target = way === 'udp' ? { members: peers } : { url: peers.map((peer) => `ws://${peer}`), token };
  const client = await connect({ ...target, errorHandler: () => undefined, connectTimeoutMs: 120_000 });
  return { way, client, topic: await client.topic(`probe-${build}-${way}`) };
}

async function probe({ way, client, topic }) {
  for (let count = 0; !process.stdin.readableEnded; await delay(PAUSE_MS)) {
    const startMs = performance.now();
    strictEqual((await topic.publish('probe')).offset, count++);
    console.log(way, Math.round(performance.now() - startMs));
  }
  await client.close();
}

process.stdin.resume();
await Promise.all((await Promise.all(kinds.map(open))).map(probe));
