// SPDX-License-Identifier: Apache-2.0
/**
 * The records that Java Aeron up to 1.52 has in its ring buffer: two lengths and the time, followed by the values in
 * little-endian order. Our ring buffer has only CBOR. Tests convert, to compare our lines with those that Java Aeron
 * prints.
 */
import { fieldOf, type LogEvent, type LogValue } from '@aeron/agent';
import { EventCatalogue, type EventDefinition, type FieldKind, legacyRecordParts } from '@aeron/codecs/internal';

const HEADER_LENGTH = 16;
const TRANSITION = ' -> ';
const catalogue = new EventCatalogue();

function definitionOf(typeId: number): EventDefinition {
  const definition = catalogue.find(typeId);
  if (definition === undefined) {
    throw new Error(`unknown event: typeId=${typeId}`);
  }
  return definition;
}

/** @throws Error unless the record has exactly the fields of its event. */
export function readClassicRecord(typeId: number, record: Buffer): LogEvent {
  const { table, name, row } = definitionOf(typeId);
  let offset = HEADER_LENGTH;
  const take = (length: number): Buffer => {
    offset += length;
    return record.subarray(offset - length, offset);
  };
  const sized = (): Buffer => take(take(4).readInt32LE());
  const nullable = (text = ''): string | null => (text === 'null' ? null : text);
  const read = (kind: FieldKind): LogValue => {
    switch (kind) {
      case 'bool':
        return { kind, value: take(1).readInt8() !== 0 };
      case 'i8':
        return { kind: 'number', value: take(1).readInt8() };
      case 'i32':
        return { kind: 'number', value: take(4).readInt32LE() };
      case 'i64':
        return { kind: 'number', value: take(8).readBigInt64LE() };
      case 'text':
      case 'enum':
        return { kind, value: nullable(sized().toString('latin1')) };
      case 'address': {
        const bytes = Uint8Array.from(sized());
        return { kind, value: bytes.length === 0 ? null : bytes };
      }
      default:
        return { kind, value: Uint8Array.from(kind === 'bytes' ? sized() : take(record.length - offset)) };
    }
  };
  const values = new Map<string, LogValue>();
  for (const part of legacyRecordParts(row)) {
    if (part.form === 'transition') {
      const [from, to] = sized().toString('latin1').split(TRANSITION);
      values
        .set(part.from, { kind: 'enum', value: nullable(from) })
        .set(part.to, { kind: 'enum', value: nullable(to) });
    } else if (part.form === 'socket') {
      values.set(part.port, read('i32')).set(part.address, read('address'));
    } else {
      values.set(part.field, read(part.kind));
    }
  }
  const [captureLength, originalLength] = [record.readInt32LE(0), record.readInt32LE(4)];
  if (offset !== record.length || captureLength !== offset - HEADER_LENGTH) {
    throw new Error(`the record has other fields than its event: name=${name} length=${record.length} read=${offset}`);
  }
  return {
    typeId,
    context: table.context,
    name,
    timeNs: Number(record.readBigInt64LE(8)),
    fields: Object.keys(row.fields).map((field) => ({ name: field, value: values.get(field) as LogValue })),
    isTruncated: originalLength > captureLength,
    recordBytes: originalLength,
  };
}

/** @param event must not be truncated. */
export function writeClassicRecord(event: LogEvent): Buffer {
  const rawOf = (field: string): unknown => fieldOf(event, field)?.value;
  const parts = legacyRecordParts(definitionOf(event.typeId).row).flatMap((part) => {
    if (part.form === 'transition') {
      return bytesOf('text', `${rawOf(part.from)}${TRANSITION}${rawOf(part.to)}`);
    }
    return part.form === 'socket'
      ? [bytesOf('i32', rawOf(part.port)), bytesOf('address', rawOf(part.address))]
      : bytesOf(part.kind, rawOf(part.field));
  });
  const body = Buffer.concat(parts);
  return Buffer.concat([bytesOf('i32', body.length), bytesOf('i32', body.length), bytesOf('i64', event.timeNs), body]);
}

function bytesOf(kind: FieldKind, value: unknown): Buffer {
  switch (kind) {
    case 'bool':
    case 'i8':
    case 'i32':
    case 'i64': {
      const bytes = Buffer.alloc(8);
      bytes.writeBigInt64LE(BigInt(value as number));
      return bytes.subarray(0, { bool: 1, i8: 1, i32: 4, i64: 8 }[kind]);
    }
    case 'text':
    case 'enum':
      return bytesOf('bytes', Buffer.from(String(value), 'latin1'));
    case 'address':
    case 'bytes': {
      const bytes = (value as Uint8Array | null) ?? new Uint8Array(0);
      return Buffer.concat([bytesOf('i32', bytes.length), bytes]);
    }
    default:
      return Buffer.from(value as Uint8Array);
  }
}
