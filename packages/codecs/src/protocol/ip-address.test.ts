// SPDX-License-Identifier: Apache-2.0
import { isIP } from 'node:net';
import * as fc from 'fast-check';
import { formatAddressAndPort, formatIpAddress, parseIpAddress } from './ip-address.ts';

describe('internet addresses', () => {
  it.each([
    ['127.0.0.1', '127.0.0.1'],
    ['::', '::'],
    ['::1', '::1'],
    ['2001:db8::', '2001:db8::'],
    ['2001:DB8:0:0:1:0:0:1', '2001:db8::1:0:0:1'],
    ['2001:db8:0:1:1:1:1:1', '2001:db8:0:1:1:1:1:1'],
    ['fe80::1%eth0', 'fe80::1'],
    ['::ffff:10.1.2.3', '::ffff:a01:203'],
    ['1:2:3:4:5:6:7::', '1:2:3:4:5:6:7:0'],
    ['010.001.0.09', '10.1.0.9'], // decimal, as in Java
    ['10.0.0.1%eth0', '10.0.0.1'],
    ['fe80::1%br-lan.7', 'fe80::1'],
    ['::1.2.3.4', '::102:304'], // not IPv4-mapped
    ['64:ff9b::010.2.3.4', '64:ff9b::a02:304'],
    ['1:2:3:4:5:6:1.2.3.4', '1:2:3:4:5:6:102:304'],
    ['1:0:0:2:0:0:0:3', '1:0:0:2::3'],
  ])('%s is written as %s', (text, canonical) => {
    const bytes = parseIpAddress(text);
    expect(bytes === undefined ? undefined : formatIpAddress(bytes)).toBe(canonical);
  });

  it.each([
    '',
    'localhost',
    '1.2.3',
    '1.2.3.4.5',
    '256.1.1.1',
    '1.2.3.-4',
    '1',
    '127.1',
    '2130706433',
    '0x7f.0.0.1',
    '0001.2.3.4',
    ' 1.2.3.4',
    '1.2.3.4\n',
    '::ffff:0x7f.0.0.1',
    '::ffff:1.2.3',
    '::1.2.3.4:5',
    '1:2:3:4:5:6:7:1.2.3.4',
    '1.2.3.4::',
    '[::1]',
    '::1/128',
    ':1::2',
    '1::2:',
    '::00001',
    '1:2',
    ':::',
    '1::2::3',
    '1:2:3:4:5:6:7:8:9',
    '12345::',
    'g::',
    '1:2:3:4:5:6:7:8::',
  ])('%j is none', (text) => {
    expect(parseIpAddress(text)).toBeUndefined();
  });

  it('are formatted and parsed, consistently with Node', async () => {
    const sixteen = fc.array(fc.constantFrom(0, 0, 0, 1, 0x7f, 0xff), { minLength: 16, maxLength: 16 });
    const four = fc.array(fc.integer({ min: 0, max: 255 }), { minLength: 4, maxLength: 4 });
    await fc.assert(
      fc.property(fc.oneof(four, sixteen), (values) => {
        const bytes = Uint8Array.from(values);
        const text = formatIpAddress(bytes);
        expect(isIP(text)).toBe(bytes.length === 4 ? 4 : 6);
        expect(parseIpAddress(text)).toEqual(bytes);
      }),
      { numRuns: 300 },
    );
  });

  it('pad each group to a minimum length', () => {
    expect(formatIpAddress(parseIpAddress('1:0:ab::c') as Uint8Array, 4)).toBe('0001:0000:00ab::000c');
  });

  it('are written with a port', () => {
    expect(formatAddressAndPort('10.0.0.1', 40123)).toBe('10.0.0.1:40123');
    expect(formatAddressAndPort('::1', 40123)).toBe('[::1]:40123');
    expect(() => formatIpAddress(new Uint8Array(5))).toThrow('length=5');
  });
});
