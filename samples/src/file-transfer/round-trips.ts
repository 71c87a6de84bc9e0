// SPDX-License-Identifier: Apache-2.0
/** Measures the round-trip time of a message to the other process. */
import type { Publication, Subscription } from '@aeron/client';
import { AtomicBuffer } from '@aeron/core';
import { build, type Histogram } from 'hdr-histogram-js';
import { PEER_TIMEOUT_MS, PING_LENGTH, type Route } from './protocol.ts';

const PERCENTILES = [50, 90, 99, 99.9] as const;
const PINGS_PER_YIELD = 1000;
const POLLS_PER_YIELD = 1000;
/** On a busy machine each round trip can wait for the scheduler. Warm-up and measurement each end after this time. */
const PHASE_TIMEOUT_NS = 1_500_000_000n;

/** Number of pings. UDP passes through sockets and event loops, so each ping takes longer. */
const COUNTS: Record<Route, { readonly warmUp: number; readonly measured: number }> = {
  IPC: { warmUp: 20_000, measured: 100_000 },
  UDP: { warmUp: 500, measured: 5_000 },
};

/** @returns round-trip times in ns, measured one after the other. */
export async function measureRoundTrips(
  pings: Publication,
  pongs: Subscription,
  route: Route,
  signal: AbortSignal,
): Promise<Histogram> {
  const histogram = build({ highestTrackableValue: 60_000_000_000, numberOfSignificantValueDigits: 3 });
  const message = AtomicBuffer.allocate(PING_LENGTH);
  const { warmUp, measured } = COUNTS[route];
  let echoes = 0;
  const onPong = (): void => {
    echoes++;
  };
  for (const pingCount of [warmUp, measured]) {
    histogram.reset();
    echoes = 0;
    const deadlineNs = process.hrtime.bigint() + PHASE_TIMEOUT_NS;
    for (let count = 0; count < pingCount && process.hrtime.bigint() < deadlineNs; count++) {
      const startNs = process.hrtime.bigint();
      await untilTrue(() => pings.offer(message, 0, PING_LENGTH) > 0, signal);
      await untilTrue(() => {
        pongs.poll(onPong, 1);
        return echoes > count;
      }, signal);
      histogram.recordValue(Number(process.hrtime.bigint() - startNs));
      if (count % PINGS_PER_YIELD === 0) {
        signal.throwIfAborted();
        await new Promise(setImmediate);
      }
    }
  }
  await pings.offerAsync(new Uint8Array(0), { timeoutMs: PEER_TIMEOUT_MS, signal });
  return histogram;
}

/** Percentiles in one line. */
export function describeRoundTrips(histogram: Histogram): string {
  const microseconds = (ns: number): string => (ns / 1000).toFixed(1);
  // A percentile is the upper end of its bucket, which can lie above the exact maximum.
  const nsAt = (percentile: number): number => Math.min(histogram.getValueAtPercentile(percentile), histogram.maxValue);
  const percentiles = PERCENTILES.map((each) => `p${each} ${microseconds(nsAt(each))}`);
  return `round trips in µs: ${percentiles.join('  ')}  max ${microseconds(histogram.maxValue)}`;
}

/** Retries without a pause, but lets the event loop run regularly. Not async while the first attempts succeed. */
function untilTrue(attempt: () => boolean, signal: AbortSignal): Promise<void> | undefined {
  for (let i = 0; i < POLLS_PER_YIELD; i++) {
    if (attempt()) {
      return undefined;
    }
  }
  return untilTrueLater(attempt, signal);
}

async function untilTrueLater(attempt: () => boolean, signal: AbortSignal): Promise<void> {
  const deadlineMs = Date.now() + PEER_TIMEOUT_MS;
  while (!attempt()) {
    signal.throwIfAborted();
    if (Date.now() > deadlineMs) {
      throw new Error(`no pong from the receiver within ${PEER_TIMEOUT_MS} ms`);
    }
    await new Promise(setImmediate);
  }
}
