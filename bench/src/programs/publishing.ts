// SPDX-License-Identifier: Apache-2.0
/** The measured ways to send a message. */
import { type Aeron, AtomicBuffer, BufferClaim, type Publication } from '@aeron/client';
import { DirectBufferVector } from '@aeron/client/low-level';
import { integer, text } from './arguments.ts';

/** Tries to send this number of messages, and stops at the first failure. @returns the number of sent messages. */
export type Batch = (publication: Publication, attempts: number) => number;

const HEAD_LENGTH = 8;
const BATCH_COUNT = 64;

interface Kind {
  readonly isExclusive: boolean;
  batch(length: number): Batch;
}

const KINDS: Readonly<Record<string, Kind>> = {
  offer: { isExclusive: false, batch: offers },
  exclusive: { isExclusive: true, batch: offers },
  claim: { isExclusive: false, batch: claims },
  vectored: { isExclusive: false, batch: vectors },
  buffer: { isExclusive: false, batch: (length) => wholes(Buffer.alloc(length, 'x')) },
  text: { isExclusive: false, batch: (length) => wholes(Buffer.alloc(length, 'x').toString()) },
  batch: { isExclusive: false, batch: (length) => batches(rangesOf(length)) },
  packed: { isExclusive: false, batch: packs },
  'exclusive-batch': { isExclusive: true, batch: (length) => batches(rangesOf(length)) },
  'buffer-batch': { isExclusive: false, batch: (length) => batches(rangesOf(length).map(() => Buffer.alloc(length))) },
};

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

function wholes(message: Buffer | string): Batch {
  return (publication, attempts) => {
    let sent = 0;
    while (sent < attempts && publication.offer(message) > 0) {
      sent++;
    }
    return sent;
  };
}

function rangesOf(length: number): DirectBufferVector[] {
  const buffer = AtomicBuffer.allocate(BATCH_COUNT * length);
  return Array.from({ length: BATCH_COUNT }, (_, i) => new DirectBufferVector(buffer, i * length, length));
}

function batches(messages: readonly (DirectBufferVector | Buffer)[]): Batch {
  return (publication, attempts) => {
    let sent = 0;
    while (sent < attempts) {
      const count = publication.offerBatch(messages);
      if (count < 0) {
        break;
      }
      sent += count;
    }
    return sent;
  };
}

function packs(length: number): Batch {
  const buffer = AtomicBuffer.allocate(BATCH_COUNT * length);
  return (publication, attempts) => {
    let sent = 0;
    while (sent < attempts) {
      const count = publication.offerPacked(buffer, 0, length, BATCH_COUNT);
      if (count < 0) {
        break;
      }
      sent += count;
    }
    return sent;
  };
}

function claims(length: number): Batch {
  const claim = new BufferClaim();
  return (publication, attempts) => {
    let sent = 0;
    while (sent < attempts && publication.tryClaim(length, claim) > 0) {
      claim.putInt32(0, sent);
      claim.commit();
      sent++;
    }
    return sent;
  };
}

/** A header and the rest. */
function vectors(length: number): Batch {
  const message = AtomicBuffer.allocate(length);
  const parts = [
    new DirectBufferVector(message, 0, HEAD_LENGTH),
    new DirectBufferVector(message, HEAD_LENGTH, length - HEAD_LENGTH),
  ];
  return (publication, attempts) => {
    let sent = 0;
    while (sent < attempts && publication.offer(parts) > 0) {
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
  const kind = KINDS[text('kind')];
  if (kind === undefined) {
    throw new Error(`unknown kind of publisher: ${text('kind')}`);
  }
  const publication = kind.isExclusive
    ? await aeron.addExclusivePublication(channel, integer('stream'))
    : await aeron.addPublication(channel, integer('stream'));
  return { publication, batch: kind.batch(integer('length')) };
}
