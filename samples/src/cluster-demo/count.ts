// SPDX-License-Identifier: Apache-2.0
/** Counts through a cluster with the counting-service. */
import type { ClusterClient } from '@aeron/cluster/client';
import type { CountRequest, CountResponse } from '../cluster/counting-service.ts';

/** Numbers that are on their way at the same time. */
const WINDOW = 50;

export interface CountOptions {
  readonly total: number;
  readonly signal: AbortSignal;
  /** Called once, when half of the numbers are answered. Others are on their way. */
  readonly onHalf: () => void;
}

/** How it went. */
export interface CountReport extends Pick<CountResponse, 'counted' | 'duplicates'> {
  /** Messages that the client has sent again, because the leader had not answered them. */
  readonly repeated: number;
  /** The longest time without an answer. */
  readonly outageMs: number;
}

/**
 * Sends the numbers from 1 to `total`. What a leader has not answered is sent again to the next one: the client can't
 * know whether it is in the log.
 *
 * @throws the reason of the signal; Error if the client is closed.
 */
export async function count(client: ClusterClient, { total, signal, onHalf }: CountOptions): Promise<CountReport> {
  /** The last attempt of each number that is not answered. */
  const pending = new Map<number, number>();
  let next = 1;
  let responses = 0;
  let repeated = 0;
  let outageMs = 0;
  let lastResponseMs = performance.now();

  const send = (number: number, attempt: number): void => {
    pending.set(number, attempt);
    const request: CountRequest = { number, attempt };
    // It fails only if the signal fires or the client is closed. Then the loop below ends, too.
    client.offerAsync(JSON.stringify(request), { signal }).catch(() => undefined);
  };
  const sendMore = (): void => {
    while (pending.size < WINDOW && next <= total) {
      send(next++, 1);
    }
  };
  const resend = (): void => {
    repeated += pending.size;
    for (const [number, attempt] of [...pending]) {
      send(number, attempt + 1);
    }
  };
  client.on('leaderChanged', resend).on('sessionRestored', resend);

  const messages = client.messages({ signal });
  sendMore();
  for await (const message of messages) {
    const { number, counted, duplicates }: CountResponse = JSON.parse(message.text());
    const nowMs = performance.now();
    outageMs = Math.max(outageMs, nowMs - lastResponseMs);
    lastResponseMs = nowMs;
    if (pending.delete(number) && ++responses === Math.ceil(total / 2)) {
      onHalf();
    }
    if (responses === total) {
      return { counted, duplicates, repeated, outageMs };
    }
    sendMore();
  }
  throw new Error('the cluster client was closed before all numbers were acknowledged');
}
