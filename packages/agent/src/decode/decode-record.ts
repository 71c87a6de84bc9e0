// SPDX-License-Identifier: Apache-2.0
/**
 * Decodes event records in the CBOR format of Java Aeron 1.53 and later. A record is an array of time, type id, name,
 * an indefinite-length map of fields, and a truncation flag. All input is validated. A record that uses any other CBOR
 * feature is rejected as malformed.
 *
 * @source aeron-client/CborDecode
 */

import { CborTag, type EventCatalogue, typeCodeOf } from '@aeron/codecs/internal';
import type { AtomicBuffer } from '@aeron/core/internal';
import { type LogEvent, type LogField, type LogValue, MalformedRecordError, type MessageKind } from './log-event.ts';

const MajorType = { UNSIGNED: 0, NEGATIVE: 1, BYTES: 2, TEXT: 3, ARRAY: 4, MAP: 5, TAG: 6, SIMPLE: 7 } as const;
const FALSE = 20;
const TRUE = 21;
const NULL = 22;
const INDEFINITE_LENGTH = 31;
const RECORD_ARRAY_LENGTH = 5;
/** A record with more fields than this is corrupt, because no event has that many. */
const MAX_FIELDS = 256;
const NO_TAG = 0;
const NULL_ADDRESS_EXTRA_BYTES = 2;
const KINDS_BY_TAG: Readonly<Record<number, MessageKind | 'address'>> = {
  [CborTag.IPV4]: 'address',
  [CborTag.IPV6]: 'address',
  [CborTag.FRAME]: 'frame',
  [CborTag.COMMAND]: 'command',
  [CborTag.SBE]: 'sbe',
};

/**
 * Decodes a record of the ring buffer.
 *
 * @param typeId type of the message in the ring buffer.
 * @throws MalformedRecordError for a record that does not have exactly this format.
 */
export function decodeRecord(
  catalogue: EventCatalogue,
  typeId: number,
  buffer: AtomicBuffer,
  offset: number,
  length: number,
): LogEvent {
  const input = new CborInput(buffer, offset, length);
  input.expectHead(MajorType.ARRAY, RECORD_ARRAY_LENGTH);
  const timeNs = Number(input.number());
  const recordTypeId = Number(input.number());
  if (recordTypeId !== typeId) {
    throw new MalformedRecordError(
      `type id mismatch between an event record and its ring buffer header: typeId=${typeId} record=${recordTypeId}`,
    );
  }
  const name = input.text();
  input.expectHead(MajorType.MAP, INDEFINITE_LENGTH);
  const fields: LogField[] = [];
  while (!input.tryConsumeBreak()) {
    if (fields.length === MAX_FIELDS) {
      throw new MalformedRecordError(`too many fields: max=${MAX_FIELDS}`);
    }
    const field = input.text();
    fields.push({ name: field, value: input.value(catalogue.find(typeId)?.row.fields[field]) });
  }
  const isTruncated = input.bool();
  input.expectEnd();
  const context = catalogue.contextOf(typeCodeOf(typeId));
  return { typeId, context, name, timeNs, fields, isTruncated, recordBytes: length };
}

/** Reads the CBOR values of one record in order, and never reads past the end of the record. */
class CborInput {
  readonly #buffer: AtomicBuffer;
  #offset: number;
  readonly #end: number;
  #majorType = 0;
  #additionalInfo = 0;

  constructor(buffer: AtomicBuffer, offset: number, length: number) {
    buffer.boundsCheck(offset, length);
    this.#buffer = buffer;
    this.#offset = offset;
    this.#end = offset + length;
  }

  expectHead(major: number, extra: number): void {
    this.#readInitialByte();
    if (this.#majorType !== major || this.#additionalInfo !== extra) {
      throw new MalformedRecordError(
        `unexpected CBOR value: major=${this.#majorType} extra=${this.#additionalInfo} expected=${major}/${extra}`,
      );
    }
  }

  /**
   * Checks that the record ends here. Up to two zero bytes may follow, because Java Aeron reserves two bytes too many
   * for an address that is null.
   */
  expectEnd(): void {
    const trailingBytes = this.#buffer.subarray(this.#offset, this.#remaining);
    if (trailingBytes.length > NULL_ADDRESS_EXTRA_BYTES || trailingBytes.some((byte) => byte !== 0)) {
      throw new MalformedRecordError(`unexpected bytes at the end of the event record: length=${trailingBytes.length}`);
    }
  }

  tryConsumeBreak(): boolean {
    const isBreak = this.#buffer.getUint8(this.#consume(1)) === 0xff;
    if (!isBreak) {
      this.#offset--; // not a break marker, so the byte belongs to the next value
    }
    return isBreak;
  }

  number(): number | bigint {
    this.#readInitialByte();
    return this.#readNumber();
  }

  text(): string {
    this.#readInitialByte();
    return this.#readText();
  }

  bool(): boolean {
    this.#readInitialByte();
    if (this.#majorType !== MajorType.SIMPLE || (this.#additionalInfo !== TRUE && this.#additionalInfo !== FALSE)) {
      throw new MalformedRecordError(
        `expected a boolean in the CBOR encoding of an event record: major=${this.#majorType} extra=${this.#additionalInfo}`,
      );
    }
    return this.#additionalInfo === TRUE;
  }

  /**
   * Reads the value of a field.
   *
   * @param kind the field's kind in the event table. The kind is needed for null values, which have no type in the
   * record.
   */
  value(kind: string | undefined): LogValue {
    this.#readInitialByte();
    let tag = NO_TAG;
    if (this.#majorType === MajorType.TAG) {
      tag = Number(this.#readArgument());
      this.#readInitialByte();
    }
    switch (this.#majorType) {
      case MajorType.UNSIGNED:
      case MajorType.NEGATIVE:
        return { kind: 'number', value: this.#readNumber() };
      case MajorType.TEXT:
        return { kind: tag === CborTag.ENUM ? 'enum' : 'text', value: this.#readText() };
      case MajorType.BYTES:
        return { kind: KINDS_BY_TAG[tag] ?? 'bytes', value: this.#readBytes() };
      case MajorType.SIMPLE:
        return this.#readSimpleValue(kind);
      default:
        throw new MalformedRecordError(`unsupported field value: major=${this.#majorType}`);
    }
  }

  get #remaining(): number {
    return this.#end - this.#offset;
  }

  /** Moves past `length` bytes. @returns their start offset. @throws MalformedRecordError if fewer bytes are left. */
  #consume(length: number): number {
    if (!(length >= 0 && length <= this.#remaining)) {
      throw new MalformedRecordError(`record is truncated: needed=${length} available=${this.#remaining}`);
    }
    this.#offset += length;
    return this.#offset - length;
  }

  #readText(): string {
    const length = this.#readLength(MajorType.TEXT);
    return this.#buffer.getAscii(this.#consume(length), length);
  }

  #readBytes(): Uint8Array {
    const length = this.#readLength(MajorType.BYTES);
    return Uint8Array.from(this.#buffer.subarray(this.#consume(length), length));
  }

  #readSimpleValue(kind: string | undefined): LogValue {
    switch (this.#additionalInfo) {
      case TRUE:
      case FALSE:
        return { kind: 'bool', value: this.#additionalInfo === TRUE };
      case NULL:
        return { kind: kind === 'enum' || kind === 'address' ? kind : 'text', value: null };
      default:
        throw new MalformedRecordError(
          `unsupported simple value in the CBOR encoding of an event record: extra=${this.#additionalInfo}`,
        );
    }
  }

  #readInitialByte(): void {
    const first = this.#buffer.getUint8(this.#consume(1));
    this.#majorType = first >> 5;
    this.#additionalInfo = first & 0x1f;
  }

  #readNumber(): number | bigint {
    const magnitude = this.#readArgument();
    switch (this.#majorType) {
      case MajorType.UNSIGNED:
        return magnitude;
      case MajorType.NEGATIVE:
        return typeof magnitude === 'bigint' || magnitude === Number.MAX_SAFE_INTEGER
          ? -1n - BigInt(magnitude)
          : -1 - magnitude;
      default:
        throw new MalformedRecordError(`expected a number: major=${this.#majorType}`);
    }
  }

  #readLength(major: number): number {
    if (this.#majorType !== major) {
      throw new MalformedRecordError(`unexpected CBOR value: major=${this.#majorType} expected=${major}`);
    }
    return Number(this.#readArgument());
  }

  #readArgument(): number | bigint {
    const { view } = this.#buffer;
    const width = this.#additionalInfo < 24 ? 0 : 1 << (this.#additionalInfo - 24);
    if (this.#additionalInfo > 27) {
      throw new MalformedRecordError(
        `invalid length or number in an event record, its CBOR header has an unsupported size code: extra=${this.#additionalInfo}`,
      );
    }
    const at = this.#consume(width);
    switch (width) {
      case 0:
        return this.#additionalInfo;
      case 1:
        return view.getUint8(at);
      case 2:
        return view.getUint16(at);
      case 4:
        return view.getUint32(at);
      default: {
        const value = view.getBigUint64(at);
        return value <= Number.MAX_SAFE_INTEGER ? Number(value) : value;
      }
    }
  }
}
