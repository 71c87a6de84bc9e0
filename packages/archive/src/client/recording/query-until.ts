// SPDX-License-Identifier: Apache-2.0
/** Repeats a query with growing pauses, until the archive gives the wanted answer. */

import { delay } from '@aeron/client/internal';
import { NS_PER_MS } from '@aeron/core/internal';
import type { ArchiveAccess } from '../archive-access.ts';
import type { ArchiveWaitOptions } from '../archive-operations.ts';

const FIRST_INTERVAL_MS = 1;
const MAX_INTERVAL_MS = 50;

/**
 * @param query gets the time that is left. It returns undefined if the answer is not the wanted one yet.
 * @param timeoutError made when `timeoutMs` is over. Without `timeoutMs` it never is.
 */
export async function queryUntil<T>(
  { config }: ArchiveAccess,
  query: (leftMs: number) => Promise<T | undefined>,
  { signal, timeoutMs = Number.POSITIVE_INFINITY }: ArchiveWaitOptions,
  timeoutError: () => Error,
): Promise<T> {
  const { clock, scheduler } = config.platform;
  const deadlineNs = clock.nanoTime() + timeoutMs * NS_PER_MS;
  for (let intervalMs = FIRST_INTERVAL_MS; ; intervalMs = Math.min(2 * intervalMs, MAX_INTERVAL_MS)) {
    signal?.throwIfAborted();
    const answer = await query(Math.max(deadlineNs - clock.nanoTime(), 0) / NS_PER_MS);
    if (answer !== undefined) {
      return answer;
    }
    if (clock.nanoTime() >= deadlineNs) {
      throw timeoutError();
    }
    await delay(scheduler, intervalMs, signal);
  }
}
