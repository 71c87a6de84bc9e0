// SPDX-License-Identifier: Apache-2.0
import { AtomicBuffer } from '@aeron/core';
import { type Frame, Kind } from './frames.ts';
import { RecordParts } from './record-parts.ts';

function part(offset: number, ...bytes: number[]): Frame {
  const buffer = new AtomicBuffer(Uint8Array.from(bytes));
  return { kind: Kind.PART, flags: 0, id: 1, value: offset, buffer, bodyOffset: 0, bodyLength: bytes.length };
}

const HEADER = part(0, 9, 0, 0, 0, 1, 0);

it('joins the parts of a record', () => {
  const parts = new RecordParts();
  expect([parts.add(HEADER), parts.add(part(6, 97))]).toEqual([undefined, undefined]);
  const { buffer, bodyOffset, bodyLength } = parts.add(part(7, 1, 2)) as Frame;
  expect([...buffer.subarray(bodyOffset, bodyLength)]).toEqual([9, 0, 0, 0, 1, 0, 97, 1, 2]);
});

it.each([
  ['a missing part', [HEADER, part(7, 1, 2)]],
  ['a split header', [part(0, 9, 0)]],
  ['a record that is too long', [part(0, 0, 0, 0, 2, 1, 0)]],
  ['bytes after the record', [HEADER, part(6, 97, 1, 2, 3)]],
])('rejects %s', (_, frames) => {
  const parts = new RecordParts();
  expect(() => frames.map((frame) => parts.add(frame))).toThrow(expect.objectContaining({ code: 'INVALID_MESSAGE' }));
});
