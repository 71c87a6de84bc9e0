// SPDX-License-Identifier: Apache-2.0
import { ChannelUri } from '@aeron/codecs/internal';
import type { PublicationParams } from './publication-params.ts';
import { sharedPublicationMismatch } from './publication-params.ts';

const EXISTING = {
  channel: 'aeron:ipc?mtu=1408',
  sessionId: 5,
  params: { mtuLength: 1408, termLength: 65536 },
  start: { initialTermId: 1, termId: 2, termOffset: 64 },
};

/** Parameters that all differ from what exists, so that only those that are stated may count. */
const REQUESTED = {
  sessionId: 6,
  mtuLength: 4096,
  termLength: 131072,
  position: { initialTermId: 3, termId: 3, termOffset: 0 },
} as PublicationParams;

function mismatch(names: readonly string[], requested = REQUESTED) {
  const uri = ChannelUri.parse('aeron:ipc?alias=new');
  for (const name of names) {
    uri.put(name, 'stated');
  }
  return sharedPublicationMismatch(uri, requested, EXISTING);
}

describe('sharedPublicationMismatch', () => {
  it('compares only the parameters in the new URI', () => {
    expect(mismatch([])).toBeUndefined();
  });

  it.each([
    ['mtu', '1408', '4096'],
    ['term-length', '65536', '131072'],
    ['session-id', '5', '6'],
    ['init-term-id', '1', '3'],
    ['term-id', '2', '3'],
    ['term-offset', '64', '0'],
  ])('finds a different %s', (name, existing, requested) => {
    expect(String(mismatch([name]))).toBe(
      `existing publication has different '${name}': existing=${existing} requested=${requested} ` +
        `existingChannel=aeron:ipc?mtu=1408 channel=aeron:ipc?alias=new|${name}=stated`,
    );
  });

  it('returns undefined if all of them agree', () => {
    const same = {
      ...REQUESTED,
      sessionId: 5,
      mtuLength: 1408,
      termLength: 65536,
      position: { initialTermId: 1, termId: 2, termOffset: 64 },
    };
    expect(
      mismatch(['mtu', 'term-length', 'session-id', 'init-term-id', 'term-id', 'term-offset'], same),
    ).toBeUndefined();
  });
});
