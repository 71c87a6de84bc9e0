// SPDX-License-Identifier: Apache-2.0

import type { Aeron, ConcurrentPublication } from '@aeron/client';
import { PendingResource } from '@aeron/client/internal';

/** Starts to add a publication, without waiting. Other users of this media driver may share the publication. */
export function addConcurrentPublication(
  aeron: Aeron,
  channel: string,
  streamId: number,
): PendingResource<ConcurrentPublication> {
  return new PendingResource({
    add: () => aeron.asyncAddPublication(channel, streamId),
    get: (registrationId) => aeron.getPublication(registrationId),
    remove: (registrationId) => aeron.asyncRemovePublication(registrationId),
  });
}

/**
 * The maximum number of egress publications that a new leader adds concurrently. It also applies to the connecting
 * clients of each identity. The driver runs commands in order, so a thousand pending adds would delay an election.
 */
export const MAX_CONCURRENT_EGRESS_ADDS = 16;
