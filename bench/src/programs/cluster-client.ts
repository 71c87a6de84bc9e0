// SPDX-License-Identifier: Apache-2.0
/** A client of an echoing cluster. Measures throughput, and then round trips. */
import { AeronCluster } from '@aeron/cluster/low-level';
import { AtomicBuffer } from '@aeron/core';
import { connect, integer, text } from './arguments.ts';
import { Latencies } from './latencies.ts';

/** A client that spins would take a core from the members. */
const PARK_MS = 0.01;
const MAX_ROUND_TRIPS = 1_000_000;

const word = new Int32Array(new SharedArrayBuffer(4));
const message = AtomicBuffer.allocate(integer('length'));
let sent = 0;
let received = 0;

await using aeron = await connect({ useConductorAgentInvoker: true });
const options = { aeron, ingressEndpoints: text('ingress'), messageTimeoutNs: '60s' };
const cluster = await AeronCluster.connect({ onMessage: () => void received++ }, options);

stream(integer('warmUpMs'));
const rate = stream(integer('windowMs'));
console.log(JSON.stringify({ ...warmRoundTrips(integer('windowMs')).percentiles(), rate }));
await cluster.close();

function poll(): void {
  if (cluster.pollEgress() === 0) {
    aeron.conductorAgentInvoker?.invoke();
    if (cluster.isClosed) {
      throw cluster.closeReason;
    }
    Atomics.wait(word, 0, 0, PARK_MS);
  }
}

function sendUpTo(window: number): void {
  while (sent - received < window && cluster.offer(message, 0, message.capacity) > 0) {
    sent++;
  }
}

function awaitResponses(): void {
  while (received < sent) {
    poll();
  }
}

/** @returns responses per second. */
function stream(durationMs: number): number {
  const window = integer('window');
  const before = received;
  const startMs = performance.now();
  while (performance.now() - startMs < durationMs) {
    sendUpTo(window);
    poll();
  }
  awaitResponses();
  return ((received - before) * 1000) / (performance.now() - startMs);
}

function roundTrip(): void {
  const before = received;
  while (received === before) {
    sendUpTo(1);
    poll();
  }
}

function warmRoundTrips(durationMs: number): Latencies {
  roundTrips(durationMs);
  return roundTrips(durationMs);
}

function roundTrips(durationMs: number): Latencies {
  const latencies = new Latencies(MAX_ROUND_TRIPS);
  const endMs = performance.now() + durationMs;
  for (let startMs = performance.now(); startMs < endMs && !latencies.isFull; startMs = performance.now()) {
    roundTrip();
    latencies.addMs(performance.now() - startMs);
  }
  return latencies;
}
