// SPDX-License-Identifier: Apache-2.0
import * as fc from 'fast-check';
import { parseProperties } from '../testing/parse-properties.ts';
import { splitPair } from './properties.ts';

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

  it('supports the escapes of Java', () => {
    expect(parseProperties('a\\:b=tab\\there\\u0041\\q')).toEqual({ 'a:b': 'tab\thereAq' });
  });

  it('can have a space as the separator', () => {
    expect(parseProperties('aeron.dir /run:1')).toEqual({ 'aeron.dir': '/run:1' });
  });

  it('ends a continued line at a blank line', () => {
    expect(parseProperties('a=1\\\n\nb=2')).toEqual({ a: '1', b: '2' });
  });

  it.each(['C:\\data', 'C:\\temp', 'C:\\users', '.\\.data'])('is rejected if %s would lose its backslash', (path) => {
    expect(() => parseProperties(`aeron.dir=${path}`, 'driver.properties')).toThrow(/driver\.properties/);
    expect(parseProperties(`aeron.dir=${path.replace('\\', '\\\\')}`)).toEqual({ 'aeron.dir': path });
  });

  it('is rejected if a setting of ours is in quotes', () => {
    expect(() => parseProperties('a="1"\naeron.dir="/a"', 'driver.properties')).toThrow(/driver\.properties line=2/);
  });

  it('can have an empty value, which unsets a setting', () => {
    expect(parseProperties('aeron.dir=')).toEqual({ 'aeron.dir': '' });
  });

  it('uses the last of two lines with the same name', () => {
    expect(parseProperties('a=1\na=2')).toEqual({ a: '2' });
  });

  it.each(['aeron.dir', '=nameless', '   :'])('is rejected with the number of the invalid line: %j', (line) => {
    expect(() => parseProperties(`# first\n${line}\n`, 'driver.properties')).toThrow(/driver\.properties line=2/);
  });

  it('never causes another kind of error', async () => {
    await fc.assert(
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
