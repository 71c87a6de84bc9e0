// SPDX-License-Identifier: Apache-2.0
/** Joins the parts in which a publisher sends one long record. */
import { ByteQueue } from './byte-queue.ts';
import { check, checkRecords, type Frame, Kind, RECORD_HEADER_LENGTH, recordLength } from './frames.ts';

/** The longest message of any stream. */
const MAX_RECORD_LENGTH = 16 * 1024 * 1024;

export class RecordParts {
  readonly #record = new ByteQueue();

  /** @returns a RECORDS frame after the last part. @throws AeronError INVALID_MESSAGE. */
  add(part: Frame): Frame | undefined {
    const record = this.#record;
    check(part.value === record.length && part.value + part.bodyLength >= RECORD_HEADER_LENGTH, 'part', part.value);
    record.append(part.buffer, part.bodyOffset, part.bodyLength);
    const { buffer, start, length } = record;
    const wholeLength = recordLength(buffer, start);
    check(wholeLength <= MAX_RECORD_LENGTH, 'record', wholeLength);
    if (length < wholeLength) {
      return undefined;
    }
    const frame = { ...part, kind: Kind.RECORDS, value: length, buffer, bodyOffset: start, bodyLength: length };
    checkRecords(frame);
    return frame;
  }
}
