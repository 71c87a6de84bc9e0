// SPDX-License-Identifier: Apache-2.0
import { AtomicBuffer } from '@aeron/core';
import { PublicationFixture } from '../testing/publication-fixture.ts';

describe('a long message', () => {
  it.each([
    [0, 0],
    [8, 16],
    [3, 1],
  ])('arrives unchanged from a buffer at address %i and offset %i', (address, offset) => {
    const fixture = new PublicationFixture({ termLength: 1024 * 1024, mtuLength: 1408 });
    const publication = fixture.concurrent();
    const text = Array.from({ length: 15_000 }, (_, i) => i).join();
    const source = new AtomicBuffer(new ArrayBuffer(2 * text.length), address);
    source.putAscii(offset, text);
    publication.offer(source, offset, text.length);
    publication.offer(source, offset + 1, text.length - 1);
    expect(fixture.read().map((message) => message.text)).toEqual([text, text.slice(1)]);
  });
});
