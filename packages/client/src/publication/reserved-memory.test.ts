// SPDX-License-Identifier: Apache-2.0
import { SharedReservation } from '@aeron/codecs/internal';
import { AtomicBuffer } from '@aeron/core';
import { PublicationFixture } from '../testing/publication-fixture.ts';
import { BufferClaim } from './buffer-claim.ts';
import { ExclusivePublication } from './exclusive-publication.ts';
import { BACK_PRESSURED } from './offer-result.ts';
import { Publication } from './publication.ts';

const MTU_LENGTH = 128;
const RESERVED_BYTES = 50 * 1024;
const BYTES = new Uint8Array(4 * RESERVED_BYTES);
const BUFFER = new AtomicBuffer(BYTES.buffer);

function blockOf({ termOffset, sessionId, streamId, termId }: ExclusivePublication, length: number): AtomicBuffer {
  const block = AtomicBuffer.allocate(length);
  block.int32.set([length, 0x1c000, termOffset, sessionId, streamId, termId]);
  return block;
}

/**
 * Each public way to write to a log. The payload alone would fit three times, but not with the headers of its frames.
 */
const WRITERS: Record<string, (publication: ExclusivePublication, length: number) => number> = {
  offer: (publication, length) => publication.offer(BUFFER, 0, length),
  offerBatch: (publication, length) => publication.offerBatch([BYTES.subarray(0, length), BYTES.subarray(0, length)]),
  offerPacked: (publication, length) => publication.offerPacked(BUFFER, 0, length, 2),
  offerBlock: (publication, length) => publication.offerBlock(blockOf(publication, length), 0, length),
  appendPadding: (publication, length) => publication.appendPadding(length),
  tryClaim: (publication, length) => {
    const claim = new BufferClaim();
    const result = publication.tryClaim(Math.min(length, publication.maxPayloadLength), claim);
    if (result > 0) {
      claim.commit();
    }
    return result;
  },
};
/** These only serve the methods above, or call them. */
const OTHERS = [
  'offerAsync',
  'offerNext',
  'offerShort',
  'offerArray',
  'offerRange',
  'offerVectors',
  'appendBatch',
  'appendPacked',
];

function reservedFixture(isExclusive: boolean) {
  const fixture = new PublicationFixture({ termLength: 1024 * 1024, mtuLength: MTU_LENGTH, isExclusive });
  const booking = new SharedReservation(fixture.log.logBuffers.metadata);
  const publication = isExclusive ? fixture.exclusive() : fixture.concurrent();
  const end = publication.position + RESERVED_BYTES;
  booking.publish(end, false);
  fixture.limit = end - MTU_LENGTH;
  return { booking, publication, end };
}

it('the table has each method that writes', () => {
  const names = [Publication, ExclusivePublication].flatMap(({ prototype }) => Object.getOwnPropertyNames(prototype));
  const writing = new Set(names.filter((name) => /^(offer|append|tryClaim)/.test(name) && !OTHERS.includes(name)));
  expect(writing).toEqual(new Set(Object.keys(WRITERS)));
});

it.each(Object.entries(WRITERS))('%s writes nothing beyond the reserved memory', (name, write) => {
  for (const isExclusive of name in Publication.prototype || name === 'tryClaim' ? [true, false] : [true]) {
    for (const length of [96, 16_000]) {
      const { publication, end } = reservedFixture(isExclusive);
      let result = 1;
      while (result > 0) {
        result = write(publication as ExclusivePublication, length);
      }
      expect(result).toBe(BACK_PRESSURED);
      expect(publication.position).toBeGreaterThan(end - RESERVED_BYTES / 2);
      expect(publication.position).toBeLessThanOrEqual(end);
    }
  }
});

it('a publisher requests the memory of a large message, but not of one that is too large', () => {
  const { booking, publication, end } = reservedFixture(false);
  expect(() => publication.offer(BYTES)).toThrow('maxMessageLength');
  expect(booking.requestedLength).toBe(0);
  expect(publication.offer(BYTES, 0, 96_000)).toBe(BACK_PRESSURED);
  expect(booking.requestedLength).toBe(128_000);
  booking.publish(end - RESERVED_BYTES + 128_000, false);
  expect(publication.offer(BYTES, 0, 96_000)).toBeGreaterThan(0);
});
