// SPDX-License-Identifier: Apache-2.0
import { AtomicBuffer } from '@aeron/core';
import { PublicationFixture } from '../testing/publication-fixture.ts';
import { BufferClaim } from './buffer-claim.ts';

const CLAIMED = 16;
const FOUR_BYTES = Buffer.from('abcd');

/** For each method that writes at an offset: a value, and the bytes that it must become. */
const WRITES: Record<string, readonly [value: unknown, hex: string]> = {
  putUint8: [0xfe, 'fe'],
  putInt8: [-2, 'fe'],
  putUint16: [0xfffe, 'feff'],
  putInt16: [-2, 'feff'],
  putUint32: [0xfffffffe, 'feffffff'],
  putInt32: [-2, 'feffffff'],
  putFloat32: [1.5, '0000c03f'],
  putFloat64: [1.5, '000000000000f83f'],
  putInt64: [-2, 'feffffffffffffff'],
  putBigInt64: [-2n, 'feffffffffffffff'],
  putAscii: ['abcd', '61626364'],
  putUtf8: ['öü', 'c3b6c3bc'],
  putUint8Array: [FOUR_BYTES, '61626364'],
};

it('has a row for each method of a claim that writes', () => {
  const names = Object.getOwnPropertyNames(BufferClaim.prototype).filter((name) => name.startsWith('put'));
  expect(names.sort()).toEqual([...Object.keys(WRITES), 'putBytes', 'putPrefix'].sort());
});

describe.each(['concurrent', 'exclusive'] as const)('a claim of a %s publication', (kind) => {
  function claimed() {
    const fixture = new PublicationFixture({ isExclusive: kind === 'exclusive' });
    const publication = fixture[kind]();
    const claim = new BufferClaim();
    fixture.limit = 4096;
    publication.offer('before');
    publication.tryClaim(CLAIMED, claim);
    publication.offer('after');
    const term = claim.uncheckedBuffer;
    const contents = () => Buffer.from(term.subarray(0, 256)).toString('hex');
    return { fixture, claim, contents };
  }

  it.each(Object.entries(WRITES))('%s reaches its last byte, and nothing outside', (name, [value, hex]) => {
    const { fixture, claim, contents } = claimed();
    const write = (offset: unknown) => Reflect.apply(Reflect.get(claim, name), claim, [offset, value]);
    const lastOffset = CLAIMED - hex.length / 2;
    const before = contents();
    for (const offset of [lastOffset + 1, CLAIMED, 2 ** 32, -1, -32, 0.5, Number.NaN, undefined, null, '0']) {
      expect(() => write(offset)).toThrow(RangeError);
    }
    expect(contents()).toBe(before);
    write(lastOffset);
    const message = claim.uncheckedBuffer.subarray(claim.uncheckedOffset, claim.length);
    expect(Buffer.from(message).toString('hex')).toBe('00'.repeat(lastOffset) + hex);
    claim.abort();
    expect(() => write(0)).toThrow(RangeError);
    expect(fixture.read().map(({ text }) => text)).toEqual(['before', 'after']);
  });

  it.each([AtomicBuffer.allocate(64), new Uint8Array(64)])('putBytes rejects a length beyond it', (source) => {
    const { claim } = claimed();
    for (const length of [CLAIMED + 1, -1, 0.5, Number.NaN, undefined, '1']) {
      expect(() => claim.putBytes(source, 0, length as number)).toThrow(RangeError);
    }
  });

  it('keeps a prefix out of reach, and publishes it with the message', () => {
    const { fixture, claim } = claimed();
    claim.putPrefix(new AtomicBuffer(Buffer.from('twelve bytes')));
    expect(() => claim.putUint8(-1, 0)).toThrow(RangeError);
    expect(() => claim.putUint8(4, 0)).toThrow('offset=4 length=1 claimed=4');
    claim.putBytes(FOUR_BYTES, 0, 4).commit();
    expect(fixture.read().map(({ text }) => text)).toEqual(['before', 'twelve bytesabcd', 'after']);
  });
});
