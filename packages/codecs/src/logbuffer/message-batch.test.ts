// SPDX-License-Identifier: Apache-2.0

import { AtomicBuffer } from '@aeron/core/internal';
import { locateTail } from '../testing/append.ts';
import { framesOf, newTestLog } from '../testing/test-log.ts';
import { initExclusiveWriter } from './exclusive-append.ts';
import type { MessagePart } from './message-parts.ts';
import { tryAppendBatch, tryAppendBatchExclusive } from './packed-messages.ts';
import { PublicationLog } from './publication-log.ts';
import { unblockLog } from './term-unblocker.ts';
import { bindPublisherLimit, openWindow } from './window.ts';

const WINDOW_LENGTH = 32 * 1024;

/** A log whose writer may append up to `WINDOW_LENGTH`. */
function openLog(): PublicationLog {
  const log = new PublicationLog(newTestLog());
  const limit = AtomicBuffer.allocate(8);
  limit.putInt64(0, WINDOW_LENGTH);
  bindPublisherLimit(log, limit, 0);
  initExclusiveWriter(log);
  locateTail(log);
  openWindow(log, Float64Array.of(WINDOW_LENGTH));
  return log;
}

function messagesOf(texts: readonly string[]): MessagePart[] {
  return texts.map((text) => ({ buffer: Buffer.from(text), offset: 0, length: text.length }));
}

describe.each([
  ['concurrent', tryAppendBatch],
  ['exclusive', tryAppendBatchExclusive],
] as const)('a batch in a %s log', (_kind, append) => {
  it('is visible as a whole once its first frame is committed', () => {
    const log = openLog();
    const messages = messagesOf(['one', 'two', 'three']);
    let framesBefore = -1;
    // The last message is copied after the others.
    const last = { offset: 0, length: 5, buffer: Buffer.from('three') };
    const watched = Object.defineProperty({ ...last }, 'buffer', {
      get: () => {
        framesBefore = framesOf(log.termBuffer).length;
        return last.buffer;
      },
    });
    expect(append(log, [...messages.slice(0, 2), watched], 0)).toBe(3);
    expect(framesBefore).toBe(0);
    expect(framesOf(log.termBuffer).map(({ payload }) => payload.toString())).toEqual(['one', 'two', 'three']);
  });

  it('is never visible in part if its writer dies before the commit', () => {
    const log = openLog();
    let reads = 0;
    const deadly = Object.defineProperty({ offset: 0, length: 5 }, 'buffer', {
      get: () => {
        reads++;
        if (reads > 1) {
          throw new Error('killed'); // the first read checks the range, the second one copies
        }
        return Buffer.from('three');
      },
    }) as MessagePart;
    expect(() => append(log, [...messagesOf(['one', 'two']), deadly, ...messagesOf(['four'])], 0)).toThrow('killed');
    expect(framesOf(log.termBuffer)).toEqual([]);
    const isClaimed = append === tryAppendBatch;
    expect(unblockLog(log.terms, log.metadata, 0, log.termLength)).toBe(isClaimed);
    expect(framesOf(log.termBuffer)).toMatchObject(isClaimed ? [{ type: 0, length: 4 * 64 }] : []);
    expect(append(log, messagesOf(['next']), 0)).toBe(1);
    expect(framesOf(log.termBuffer).at(-1)?.payload.toString()).toBe('next');
  });
});
