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
 * Maximum concurrent requests for egress publications, by a new leader or for the connecting clients of one identity.
 * The driver runs commands in order, so a thousand such requests would delay the election's commands.
 */
export const MAX_CONCURRENT_EGRESS_ADDS = 16;
