// SPDX-License-Identifier: Apache-2.0
import { AtomicBuffer } from '@aeron/core/internal';
import { appendMessageExclusive } from '../testing/append.ts';
import { framesOf, newTestLog } from '../testing/test-log.ts';
import { exclusivePosition, initExclusiveWriter } from './exclusive-append.ts';
import { alignFrame, PADDING_FRAME_TYPE } from './frame-descriptor.ts';
import { PublicationLog } from './publication-log.ts';
import { unblockLog } from './term-unblocker.ts';

const TERM_LENGTH = 2 * 1024 * 1024;
const SOURCE = Buffer.alloc(250_000, 'a pattern of 21 bytes');

function openLog(mtuLength: number): PublicationLog {
  const log = new PublicationLog(newTestLog({ termLength: TERM_LENGTH, mtuLength }));
  initExclusiveWriter(log);
  return log;
}

describe('a long message', () => {
  it.each([64, 1408, 8224, 65_504])('has the same bytes as if written frame by frame, with an MTU of %i', (mtu) => {
    const grouped = openLog(mtu);
    const single = openLog(mtu);
    for (const source of [SOURCE, new AtomicBuffer(SOURCE)]) {
      for (const length of [1377, 2048, 2752, 32_768, 33_024, 33_025, 65_536, 66_049, 200_001]) {
        appendMessageExclusive(grouped, source, 3, length, undefined);
        appendMessageExclusive(single, source, 3, length, () => 0n); // a supplier needs the frames one by one
      }
    }
    expect(exclusivePosition(grouped)).toBeGreaterThan(700_000);
    expect(Buffer.compare(grouped.termBuffer.bytes, single.termBuffer.bytes)).toBe(0);
  });

  it.each([0, 5, 48, 60])('is padded to its end in one step if its writer dies after %i fragments', (fragmentCount) => {
    const log = openLog(1408);
    let remaining = fragmentCount;
    // Each header reads the session id once.
    Object.defineProperty(log, 'sessionId', {
      get: () => {
        if (remaining-- === 0) {
          throw new Error('killed');
        }
        return 1;
      },
    });
    expect(() => appendMessageExclusive(log, SOURCE, 0, 100 * 1376, undefined)).toThrow('killed');

    const blockedPosition = framesOf(log.termBuffer).length * 1408;
    expect(unblockLog(log.terms, log.metadata, blockedPosition, TERM_LENGTH)).toBe(true);
    const rest = framesOf(log.termBuffer, blockedPosition);
    expect(rest.map(({ type, offset, length }) => [type, offset + alignFrame(length)])).toEqual([
      [PADDING_FRAME_TYPE, 100 * 1408],
    ]);
  });
});
