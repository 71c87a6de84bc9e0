// SPDX-License-Identifier: Apache-2.0
/**
 * Counters for the limits that an archive, consensus module or service enforces. Also rate-limits warnings per peer.
 */

import {
  LIMIT_COUNTER_TYPE_ID,
  type LimitNameOf,
  type LimitOwner,
  limitLabel,
  limitsOf,
  type PeerQuotas,
} from '@aeron/codecs/internal';
import { type Clock, type ErrorHandler, NS_PER_MS } from '@aeron/core/internal';
import type { Aeron } from '../api/aeron.ts';
import type { Counter } from '../conductor/counter.ts';

export type LimitCounters<Owner extends LimitOwner> = Readonly<Record<LimitNameOf<Owner>, Counter>>;

/** Adds a counter for each limit of `owner`. @param suffix the end of each label, such as `clusterId=0`. */
export async function addLimitCounters<Owner extends LimitOwner>(
  aeron: Pick<Aeron, 'addCounter'>,
  owner: Owner,
  suffix: string,
): Promise<LimitCounters<Owner>> {
  const counterEntries = limitsOf(owner).map(async (name) => [
    name,
    await aeron.addCounter(LIMIT_COUNTER_TYPE_ID, { label: `${limitLabel(name)} - ${suffix}` }),
  ]);
  return Object.fromEntries(await Promise.all(counterEntries));
}

/** Reports an error that a peer caused. Reports are rate-limited per peer; a suppressed one skips `createError`. */
export type PeerWarner = (identity: string, createError: () => Error) => void;

export function createPeerWarner(
  quotas: PeerQuotas,
  clock: Pick<Clock, 'nanoTime'>,
  onError: ErrorHandler,
): PeerWarner {
  return (identity, createError) => {
    if (quotas.consume(identity, clock.nanoTime() / NS_PER_MS)) {
      onError(createError());
    }
  };
}

/** Like `Promise.all`, but for the values of an object. */
export async function awaitAllValues<Table extends object>(
  table: Table,
): Promise<{ [Key in keyof Table]: Awaited<Table[Key]> }> {
  const values = await Promise.all(Object.values(table));
  return Object.fromEntries(Object.keys(table).map((key, index) => [key, values[index]])) as never;
}
