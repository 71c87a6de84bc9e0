// SPDX-License-Identifier: Apache-2.0
import type { AtomicBuffer } from '@aeron/core';
import { BufferView } from '../subscription/message.ts';
import { isRemoval, RECORD_HEADER_LENGTH, recordLength, subjectLength } from './frames.ts';

/** What consecutive records have in common. */
export type Origin = Pick<SubjectMessage, 'channel' | 'isKept'>;

/** A message of a subject. It belongs to the application. */
export class SubjectMessage {
  readonly subject: string;
  /** The payload, or no bytes for a removal. Without `latest`, it shares up to 8 KiB with its neighbours. */
  readonly data: Buffer;
  /** Whether this is the notice that the publisher has called `remove`. It follows the subject's final value. */
  readonly isRemoved: boolean;
  /** Whether this is one of the kept values that come first, and after an interruption. It may be old. */
  readonly isKept: boolean;
  /** The publisher's channel, as the subscriber lists it. */
  readonly channel: string;

  /** @internal */
  constructor(subject: string, data: Buffer, isRemoved: boolean, origin: Origin) {
    this.subject = subject;
    this.data = data;
    this.isRemoved = isRemoved;
    this.isKept = origin.isKept && !isRemoved;
    this.channel = origin.channel;
  }

  /** Decodes the payload as UTF-8. */
  text(): string {
    return this.data.toString('utf8');
  }
}

/** Records of one origin, with three views of their memory, because getting one from another is slow. */
export interface RecordMemory {
  readonly buffer: AtomicBuffer;
  readonly bytes: Buffer;
  readonly memory: ArrayBufferLike;
  readonly origin: Origin;
}

/** The message shares the memory of its record. */
export function viewRecord({ buffer, bytes, memory, origin }: RecordMemory, offset: number): SubjectMessage {
  const dataOffset = offset + RECORD_HEADER_LENGTH + subjectLength(buffer, offset);
  const data = new BufferView(memory, dataOffset, offset + recordLength(buffer, offset) - dataOffset);
  const subject = bytes.toString(undefined, offset + RECORD_HEADER_LENGTH, dataOffset);
  return new SubjectMessage(subject, data, isRemoval(buffer, offset), origin);
}

/** The message gets its own memory. */
export function copyRecord(source: AtomicBuffer, offset: number, origin: Origin): SubjectMessage {
  const nameLength = subjectLength(source, offset);
  const dataOffset = offset + RECORD_HEADER_LENGTH + nameLength;
  const data = Buffer.allocUnsafeSlow(offset + recordLength(source, offset) - dataOffset);
  source.getBytes(dataOffset, data, 0, data.length);
  const subject = source.getUtf8(offset + RECORD_HEADER_LENGTH, nameLength);
  return new SubjectMessage(subject, data, isRemoval(source, offset), origin);
}
