// SPDX-License-Identifier: Apache-2.0
/** The protocol between a subject publisher and a subscriber: see docs/reference/FORMATS.md#subjects. */
import { AeronError, type AtomicBuffer } from '@aeron/core';
import { FORMATS, withFields } from '@aeron/core/internal';
import type { ByteQueue } from './byte-queue.ts';

export const PROTOCOL_VERSION: number = FORMATS.subjects.version;
/** Each subscriber may have this many subscriptions. */
export const MAX_SUBSCRIPTIONS = 100_000;
export const FRAME_HEADER_LENGTH = 12;
export const RECORD_HEADER_LENGTH = 6;

/** The kinds of frames that a subscriber sends, followed by those that a publisher sends. */
export const Kind = {
  HELLO: 1,
  SUBSCRIBE: 2,
  UNSUBSCRIBE: 3,
  CREDIT: 4,
  PONG: 5,
  START: 6,
  RECORDS: 7,
  PING: 8,
  END: 9,
  PART: 10,
} as const;

/** PARTS is for HELLO, LATEST for SUBSCRIBE, HEARTBEATS for PING, and the others are for START. */
export const Flag = { PARTS: 1, LATEST: 1, HEARTBEATS: 1, GAP: 1, KEEPS_LAST: 2, FIRST: 4 } as const;

/** Called for each frame. The body is valid only during the call. */
export type FrameHandler = (frame: Frame) => void;

/** A view of a received frame. */
export interface Frame {
  readonly kind: number;
  readonly flags: number;
  /** The id of the subscription. */
  readonly id: number;
  /** The version, the credit, the number of kept values, the length of RECORDS, or the offset of a PART. */
  readonly value: number;
  readonly buffer: AtomicBuffer;
  readonly bodyOffset: number;
  readonly bodyLength: number;
}

/** Appends a header. The body follows, whose length is `value` for RECORDS, and otherwise `textLength`. */
export function writeHeader(queue: ByteQueue, kind: number, id = 0, value = 0, flags = 0, textLength = 0): void {
  const offset = queue.claim(FRAME_HEADER_LENGTH);
  const { view } = queue.buffer;
  view.setUint32(offset, kind | (flags << 8) | (textLength << 16), true);
  view.setUint32(offset + 4, id, true);
  view.setInt32(offset + 8, value, true);
}

/** @throws AeronError INVALID_MESSAGE. */
export function readFrames(buffer: AtomicBuffer, start: number, length: number, handler: FrameHandler): void {
  const { view } = buffer;
  for (let offset = start, end = start + length; offset < end;) {
    const bodyOffset = offset + FRAME_HEADER_LENGTH;
    check(bodyOffset <= end, 'header', end - offset);
    const kind = view.getUint8(offset);
    const value = view.getInt32(offset + 8, true);
    const bodyLength = kind === Kind.RECORDS ? value : view.getUint16(offset + 2, true);
    check(bodyLength >= 0 && bodyOffset + bodyLength <= end, 'body', bodyLength);
    const flags = view.getUint8(offset + 1);
    handler({ kind, flags, id: view.getUint32(offset + 4, true), value, buffer, bodyOffset, bodyLength });
    offset = bodyOffset + bodyLength;
  }
}

// A record is a message or a removal: u32 length of the record, u8 length of the subject, u8 1 for a removal, the
// subject, and the payload.

export function writeRecordHeader(
  queue: ByteQueue,
  subjectLength: number,
  dataLength: number,
  isRemoved: boolean,
): void {
  const offset = queue.claim(RECORD_HEADER_LENGTH);
  const { view } = queue.buffer;
  view.setUint32(offset, RECORD_HEADER_LENGTH + subjectLength + dataLength, true);
  view.setUint16(offset + 4, subjectLength | (Number(isRemoved) << 8), true);
}

export const recordLength = ({ view }: AtomicBuffer, offset: number): number => view.getUint32(offset, true);
export const subjectLength = ({ view }: AtomicBuffer, offset: number): number => view.getUint8(offset + 4);
export const isRemoval = ({ view }: AtomicBuffer, offset: number): boolean => view.getUint8(offset + 5) === 1;

/** Checks that the body of a frame consists of whole records. @throws AeronError INVALID_MESSAGE. */
export function checkRecords({ buffer, bodyOffset, bodyLength }: Frame): void {
  for (let offset = bodyOffset, end = bodyOffset + bodyLength; offset < end;) {
    check(offset + RECORD_HEADER_LENGTH <= end, 'record', end - offset);
    const length = recordLength(buffer, offset);
    const nameLength = subjectLength(buffer, offset);
    check(nameLength > 0 && length >= RECORD_HEADER_LENGTH + nameLength && offset + length <= end, 'record', length);
    offset += length;
  }
}

/** @throws AeronError INVALID_MESSAGE unless the condition holds. */
export function check(condition: boolean, part: string, value: number): void {
  if (!condition) {
    throw new AeronError(
      'INVALID_MESSAGE',
      withFields`the peer does not follow the protocol of subjects: part=${part} value=${value}. Check that both sides use the same release, and that no other stream has this stream id`,
    );
  }
}
