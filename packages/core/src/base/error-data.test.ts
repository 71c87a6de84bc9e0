// SPDX-License-Identifier: Apache-2.0
import { AeronError, ConfigurationError, isAeronError } from '@aeron/base/internal';
import { errorFromData, errorToData } from './error-data.ts';

function sent(error: unknown): Error {
  return errorFromData(structuredClone(errorToData(error)));
}

describe('an error sent to another thread', () => {
  it('keeps code, category, stack and causes', () => {
    const cause = new AeronError('STORAGE_SPACE', 'no room: length=5');
    const error = new AeronError('MAPPING', 'no mapping', { cause, category: 'FATAL' });
    const found = sent(error);
    expect(isAeronError(found, 'MAPPING')).toBe(true);
    expect(found).toMatchObject({ message: 'no mapping', category: 'FATAL', stack: error.stack });
    expect(isAeronError(found.cause, 'STORAGE_SPACE')).toBe(true);
  });

  it('keeps the name of its class', () => {
    expect(sent(new ConfigurationError('a=b')).name).toBe('ConfigurationError');
    expect(sent(new RangeError('far out')).name).toBe('RangeError');
  });

  it('can be any value, or have itself as its cause', () => {
    expect(sent('just a text').message).toBe('just a text');
    const loop = new Error('round');
    loop.cause = loop;
    expect(sent(loop).message).toBe('round');
  });
});
