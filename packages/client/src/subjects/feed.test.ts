// SPDX-License-Identifier: Apache-2.0
import { ByteQueue } from './byte-queue.ts';
import { Feed } from './feed.ts';
import { Flag, type Frame, Kind, writeRecordHeader } from './frames.ts';
import { Notice } from './inbox.ts';
import type { SubjectMessage } from './subject-message.ts';

function open(isLatest: boolean) {
  const credits: number[] = [];
  const send = (kind: number, _id: number, value = 0): void => {
    if (kind === Kind.SUBSCRIBE) {
      credits.push(value);
    }
  };
  const feed = new Feed({ id: 1, pattern: '>', isLatest }, { channel: 'one', isAbsent: false, send });
  const frameOf = ({ buffer, start, length }: ByteQueue, fields = {}) =>
    ({ buffer, bodyOffset: start, bodyLength: length, ...fields }) as Frame;
  return {
    feed,
    credits,
    start(keptCount: number, epoch: number | undefined, flags: number = Flag.KEEPS_LAST) {
      const body = new ByteQueue();
      body.appendArray(new Uint8Array(Int32Array.of(epoch ?? 0).buffer), epoch === undefined ? 0 : 4);
      feed.onStart(frameOf(body, { value: keptCount, flags }));
    },
    /** Each text is a subject of one letter, followed by its payload, or by a minus for a removal. */
    receive(...texts: string[]) {
      const body = new ByteQueue();
      for (const text of texts) {
        const bytes = Buffer.from(text.replace('-', ''));
        writeRecordHeader(body, 1, bytes.length - 1, text.endsWith('-'));
        body.appendArray(bytes, bytes.length);
      }
      feed.onRecords(frameOf(body));
    },
    /** A kept value has a star. */
    read(): string {
      const items: string[] = [];
      for (let item = feed.take(); item !== undefined; item = feed.take()) {
        const mark = item instanceof Notice ? '' : item.isRemoved ? '-' : item.isKept ? '*' : '';
        items.push(item instanceof Notice ? item.kind : `${item.subject}${item.text()}${mark}`);
      }
      return items.join(' ');
    },
  };
}

it('gives a new connection no credit for what is still unread', () => {
  const { feed, credits, start, receive } = open(false);
  start(0, 1);
  receive('a'.padEnd(994));
  feed.subscribe();
  expect(credits[1]).toBe((credits[0] as number) - 1000);
});

it.each([
  ['the same epoch', true, 1, 1, Flag.KEEPS_LAST, 'a2*'],
  ['another epoch', true, 1, 2, Flag.KEEPS_LAST, 'gap a2* caughtUp'],
  ['a publisher of 0.4.0', true, undefined, undefined, Flag.KEEPS_LAST, 'gap a2* caughtUp'],
  ['no keepLast', true, 1, 1, 0, 'gap a2* caughtUp'],
  ['an overflow', true, 1, 1, Flag.KEEPS_LAST | Flag.GAP, 'gap a2* caughtUp'],
  ['an ordered reader', false, 1, 1, Flag.KEEPS_LAST, 'gap a2* caughtUp'],
])('repairs or reports an interruption with %s', (_, isLatest, firstEpoch, epoch, flags, expected) => {
  const { start, receive, read } = open(isLatest);
  start(1, firstEpoch);
  receive('a1', 'b1');
  expect(read()).toBe('a1* caughtUp b1');
  start(1, epoch, flags);
  receive('a2');
  expect(read()).toBe(expected);
});

it('lets a removal follow the final value, and moves no value ahead of a gap', () => {
  const { start, receive, read } = open(true);
  start(0, 1);
  receive('a1', 'b1', 'a2', 'a-', 'a-', 'b-', 'b2', 'c-');
  start(0, 2);
  start(1, 3);
  receive('b3');
  expect(read()).toBe('caughtUp a2 a- b2 c- gap b3* caughtUp');
});

it.each([
  [1, ['a1', 'a-', 'b1', 'c1'], 'a1* a- b1* caughtUp c1'],
  [undefined, ['a-', 'b1', 'c1'], 'a- b1* caughtUp c1'],
])('counts a kept value that is removed on its way (epoch %s)', (epoch, texts, expected) => {
  const { start, receive, read } = open(true);
  start(2, epoch);
  receive(...texts);
  expect(read()).toBe(expected);
});

it.each([
  [true, 100],
  [false, 8192],
])('lets a message retain little memory (latest: %s)', (isLatest, maxLength) => {
  const { feed, start, receive } = open(isLatest);
  start(0, 1);
  feed.take();
  for (let round = 0; round < 10; round++) {
    const texts = [...'abcdefghijklmnopqrstuvwxyz'].map((subject, index) =>
      subject.padEnd(index ? 1001 : 101, subject),
    );
    receive(...texts);
    const messages = texts.map(() => feed.take() as SubjectMessage);
    expect(messages.map((message) => message.subject + message.text())).toEqual(texts);
    expect(messages[0]?.data.buffer.byteLength).toBeLessThanOrEqual(maxLength);
  }
});

it('discards the values of a latest reader at its limit, and starts again when it reads', () => {
  const { feed, credits, start, receive, read } = open(true);
  const record = new ByteQueue();
  writeRecordHeader(record, 1, 16 * 1024 * 1024, false);
  const subjectOffset = record.claim(1 + 16 * 1024 * 1024);
  start(0, 1);
  for (let subject = 65; subject < 65 + 17; subject++) {
    record.buffer.view.setUint8(subjectOffset, subject);
    feed.onRecords({ buffer: record.buffer, bodyOffset: 0, bodyLength: record.length } as Frame);
  }
  expect([credits.length, read(), credits.length]).toEqual([1, 'gap', 2]);
  start(1, 1);
  receive('a1');
  expect(read()).toBe('a1* caughtUp');
});
