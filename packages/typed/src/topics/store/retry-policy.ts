// SPDX-License-Identifier: Apache-2.0
/**
 * The defaults for the retry options of a shared consumer. None of them overrides a given option. See
 * docs/internals/typed-services.md#workers.
 */
import type { RetryPolicy } from '@aeron/service-protocol/internal';

/**
 * The backoff for a message whose outputs could not be published. Such a message has not failed, so the consumer's
 * retry options do not apply.
 */
export const REJECTION_POLICY = { backoffMs: 1000, maxBackoffMs: 30_000 };
/** If a message can't be stored as a dead letter now, it is redelivered after at least this long. */
export const DEFERRED_WAIT_MS = 10_000;

const DEFAULT_DELIVERIES = 5;
const DEFAULT_BACKOFF_MS = 1000;
const DEFAULT_MAX_BACKOFF_MS = 300_000;
/** By default, the maximum backoff is at least this many times the initial one, so it can always double four times. */
const DEFAULT_GROWTH = 16;
const JITTER = 1.25;

export type Waits = Omit<RetryPolicy, 'maxDeliveries'>;

export function maxDeliveriesOf({ maxDeliveries }: RetryPolicy): number {
  return maxDeliveries ?? DEFAULT_DELIVERIES;
}

/**
 * The backoff after `failureCount` failures. It doubles with each failure, gets up to a quarter of random jitter, and
 * stays within the options.
 *
 * @param random a random number from 0 to 1.
 */
export function backoffMsOf({ backoffMs, maxBackoffMs }: Waits, failureCount: number, chance: number): number {
  const firstMs = backoffMs ?? DEFAULT_BACKOFF_MS;
  const maxMs = maxBackoffMs ?? Math.max(DEFAULT_MAX_BACKOFF_MS, DEFAULT_GROWTH * firstMs);
  const highMs = Math.min(JITTER * firstMs * 2 ** Math.min(failureCount - 1, 50), maxMs);
  const lowMs = Math.max(highMs / JITTER, Math.min(firstMs, maxMs));
  return Math.round(lowMs + chance * (highMs - lowMs));
}
