// SPDX-License-Identifier: Apache-2.0
/**
 * The defaults for the retry options of a shared consumer. An option that the application sets always takes precedence.
 * See docs/internals/typed-services.md#workers.
 */
import type { RetryPolicy } from '@aeron/service-protocol/internal';

/** The backoff for a message whose outputs were rejected. The handler did not fail, so retry options don't apply. */
export const REJECTION_POLICY = { backoffMs: 1000, maxBackoffMs: 30_000 };
/** If a message can't be stored as a dead letter now, it is redelivered after at least this long. */
export const DEFERRED_WAIT_MS = 10_000;

const DEFAULT_MAX_DELIVERIES = 5;
const DEFAULT_BACKOFF_MS = 1000;
const DEFAULT_MAX_BACKOFF_MS = 300_000;
/** The default maximum backoff is at least this multiple of the initial backoff. */
const MIN_DEFAULT_BACKOFF_RATIO = 16;
const JITTER_FACTOR = 1.25;

export type BackoffOptions = Omit<RetryPolicy, 'maxDeliveries'>;

export function maxDeliveriesOf({ maxDeliveries }: RetryPolicy): number {
  return maxDeliveries ?? DEFAULT_MAX_DELIVERIES;
}

/** The exponential backoff after `failureCount` failures, with up to 25% jitter. `random` is between 0 and 1. */
export function backoffMsOf({ backoffMs, maxBackoffMs }: BackoffOptions, failureCount: number, random: number): number {
  const firstMs = backoffMs ?? DEFAULT_BACKOFF_MS;
  const maxMs = maxBackoffMs ?? Math.max(DEFAULT_MAX_BACKOFF_MS, MIN_DEFAULT_BACKOFF_RATIO * firstMs);
  const highMs = Math.min(JITTER_FACTOR * firstMs * 2 ** Math.min(failureCount - 1, 50), maxMs);
  const lowMs = Math.max(highMs / JITTER_FACTOR, Math.min(firstMs, maxMs));
  return Math.round(lowMs + random * (highMs - lowMs));
}
