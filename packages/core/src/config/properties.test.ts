// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { parseProperties, splitPair } from './properties.ts';

describe('a properties text', () => {
  it('has names and values separated by = or :, without surrounding spaces', () => {
    expect(parseProperties('aeron.dir = /tmp/a\naeron.mtu.length:4096\n')).toEqual({
      'aeron.dir': '/tmp/a',
      'aeron.mtu.length': '4096',
    });
  });

  it('can have separators inside a value', () => {
    expect(parseProperties('uri=aeron:udp?endpoint=localhost:40123')).toEqual({
      uri: 'aeron:udp?endpoint=localhost:40123',
    });
  });

  it('can have blank lines and comments', () => {
    expect(parseProperties('# one=1\n\n  ! two=2\nthree=3')).toEqual({ three: '3' });
  });

  it('continues a line that ends in a backslash', () => {
    expect(parseProperties('names=alpha,\\\n    beta,\\\r\n    gamma\nnext=1')).toEqual({
      names: 'alpha,beta,gamma',
      next: '1',
    });
  });

  it('has a doubled backslash at the end of a line as a character', () => {
    expect(parseProperties('path=C:\\\\\nnext=1')).toEqual({ path: 'C:\\', next: '1' });
  });

  it('supports the escapes of Java, and keeps others unchanged', () => {
    expect(parseProperties('a\\:b=tab\\there\\u0041\\q')).toEqual({ 'a:b': 'tab\thereA\\q' });
  });

  it('can have an empty value, which unsets a setting', () => {
    expect(parseProperties('aeron.dir=')).toEqual({ 'aeron.dir': '' });
  });

  it('uses the last of two lines with the same name', () => {
    expect(parseProperties('a=1\na=2')).toEqual({ a: '2' });
  });

  it.each(['no separator', '=nameless', '   :'])('is rejected with the number of the invalid line: %j', (line) => {
    expect(() => parseProperties(`# first\n${line}\n`, 'driver.properties')).toThrow(/driver\.properties line=2/);
  });

  it('never causes another kind of error', () => {
    fc.assert(
      fc.property(fc.string(), (text) => {
        try {
          return Object.values(parseProperties(text)).every((value) => typeof value === 'string');
        } catch (error) {
          return (error as Error).name === 'ConfigurationError';
        }
      }),
    );
  });
});

describe('a define on the command line', () => {
  it('splits at the first separator', () => {
    expect(splitPair('aeron.dir=/a=b')).toEqual(['aeron.dir', '/a=b']);
    expect(splitPair('aeron.dir')).toBeUndefined();
    expect(splitPair('aeron.dir=C:\\temp\\new')).toEqual(['aeron.dir', 'C:\\temp\\new']);
  });
});
