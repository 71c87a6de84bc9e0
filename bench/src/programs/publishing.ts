// SPDX-License-Identifier: Apache-2.0
/** Offers messages in batches, to a concurrent or an exclusive publication. */
import { type Aeron, AtomicBuffer, type Publication } from '@aeron/client';
import { integer, text } from './arguments.ts';

/** Tries to send this number of messages, and stops at the first failure. @returns the number of sent messages. */
export type Batch = (publication: Publication, attempts: number) => number;

function offers(length: number): Batch {
  const message = AtomicBuffer.allocate(length);
  return (publication, attempts) => {
    let sent = 0;
    while (sent < attempts && publication.offer(message, 0, length) > 0) {
      sent++;
    }
    return sent;
  };
}

/** Adds the publication that the arguments `kind`, `length` and `stream` specify. */
export async function openPublishing(
  aeron: Aeron,
  channel: string,
): Promise<{ readonly publication: Publication; readonly batch: Batch }> {
  const publication =
    text('kind') === 'exclusive'
      ? await aeron.addExclusivePublication(channel, integer('stream'))
      : await aeron.addPublication(channel, integer('stream'));
  return { publication, batch: offers(integer('length')) };
}
