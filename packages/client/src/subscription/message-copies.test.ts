// SPDX-License-Identifier: Apache-2.0
import { MessageChannel } from 'node:worker_threads';
import { DATA_HEADER_BEGIN_FLAG as BEGIN, DATA_HEADER_END_FLAG as END } from '@aeron/codecs/internal';
import * as fc from 'fast-check';
import type { MemoryLog } from '../testing/memory-log.ts';
import { bytes, SubscriptionFixture } from '../testing/subscription-fixture.ts';
import type { Message } from './message.ts';
import { MessageReader } from './message-reader.ts';

const MODE = { copy: true, assemble: true, fragmentLimit: 64 };

/** Returns one function for each frame of a message, which appends that frame. */
function framesOf(log: MemoryLog, payload: Uint8Array, fragmentLength: number): (() => void)[] {
  const count = Math.max(1, Math.ceil(payload.length / fragmentLength));
  return Array.from({ length: count }, (_, i) => () => {
    const flags = (i === 0 ? BEGIN : 0) | (i === count - 1 ? END : 0);
    log.append({ payload: payload.subarray(i * fragmentLength, (i + 1) * fragmentLength), flags, reservedValue: 7n });
  });
}

describe('copied messages', () => {
  it('still arrive after a byte stream has taken the memory of an earlier one', () => {
    const fixture = new SubscriptionFixture();
    const { log } = fixture.addImage();
    const reader = new MessageReader(fixture.subscription);
    for (const text of ['a', 'b']) {
      log.append({ payload: Buffer.from(text) });
    }
    const { data } = reader.read(MODE) as Message;
    try {
      new ReadableStream({ type: 'bytes', start: (controller) => controller.enqueue(data as never) });
    } catch {
      // Later versions of Node reject an untransferable block.
    }
    expect(reader.read(MODE)?.text()).toBe('b');
  });

  it('keep their content and position, however their frames arrive', async () => {
    const length = fc.oneof(fc.nat(100), fc.nat(3000), fc.integer({ min: 16_300, max: 16_400 }), fc.nat(70_000));
    const lengths = fc.array(length, { maxLength: 12 });
    const fragmentLength = fc.constantFrom(1376, 1000, 65_472);
    const property = fc.property(lengths, fragmentLength, fc.integer({ min: 1, max: 80 }), (all, maxLength, burst) => {
      const fixture = new SubscriptionFixture();
      const { image, log } = fixture.addImage({ termLength: 1 << 20 });
      const reader = new MessageReader(fixture.subscription);
      const sent = all.map((each, i) => Buffer.alloc(each, `message ${i} of ${each}.`));
      const positions: number[] = [];
      const frames = sent.flatMap((payload) =>
        framesOf(log, payload, maxLength).map((append, i, { length: count }) => () => {
          append();
          positions.push(...(i === count - 1 ? [log.writePosition] : []));
        }),
      );
      const kept: Message[] = [];
      while (frames.length > 0) {
        for (const append of frames.splice(0, burst)) {
          append();
        }
        do {
          kept.push(...reader.readBatch(5));
        } while (reader.fragmentsRead > 0);
      }
      log.clean(0);
      expect(kept.map(({ data }, i) => data.equals(sent[i] as Buffer))).toEqual(sent.map(() => true));
      expect(kept.map(({ position, reservedValue }) => [position, reservedValue])).toEqual(
        positions.map((each) => [each, 7n]),
      );
      expect(image.position).toBe(log.writePosition);
    });
    await fc.assert(property, { numRuns: 100 });
  });

  it.each([100, 3000, 20_000])('are dropped if the term is cleared during the copy: %i bytes', (length) => {
    const fixture = new SubscriptionFixture();
    const { image, log } = fixture.addImage();
    for (const append of framesOf(log, bytes(length), length === 3000 ? 1376 : length)) {
      append();
    }
    const { isStillReadable } = image;
    image.isStillReadable = (offset) => {
      log.clean(0);
      return isStillReadable.call(image, offset);
    };
    expect(new MessageReader(fixture.subscription).read(MODE)).toBeUndefined();
    expect(image.position).toBe(0);
  });

  it('survive an attempt to transfer another message to a thread', () => {
    const fixture = new SubscriptionFixture();
    const { log } = fixture.addImage();
    log.append({ payload: Buffer.from('first') });
    log.append({ payload: Buffer.from('second') });
    const [first, second] = new MessageReader(fixture.subscription).readBatch(2) as [Message, Message];
    const { port1 } = new MessageChannel();
    expect(() => port1.postMessage(first.data, [first.data.buffer as ArrayBuffer])).toThrow(
      expect.objectContaining({ name: 'DataCloneError' }),
    );
    port1.close();
    expect(second.text()).toBe('second');
  });
});

it('startPolling delivers a whole message, also one that an earlier polling has begun', async () => {
  const fixture = new SubscriptionFixture();
  const { log } = fixture.addImage();
  const received: Uint8Array[] = [];
  for (const append of framesOf(log, bytes(2000), 1376)) {
    append();
    const polling = fixture.subscription.startPolling((buffer, offset, length) =>
      received.push(buffer.subarray(offset, length).slice()),
    );
    await fixture.loop.runIteration(1);
    polling.stop();
  }
  expect(received).toEqual([bytes(2000)]);
});
