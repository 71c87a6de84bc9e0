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
 * A new leader requests this many publications to clients at a time. The media driver runs commands in order, so
 * without a limit the commands of the election could wait behind a thousand such requests. The same limit applies to
 * the connecting clients of one identity.
 */
export const MAX_CONCURRENT_EGRESS_ADDS = 16;
