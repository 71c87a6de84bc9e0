// SPDX-License-Identifier: Apache-2.0
/**
 * Decodes records in the format of the reference up to 1.52: lengths and time, then the values in the order of the event table. All
 * input is validated.
 *
 * @source aeron-agent/CommonEventDissector
 */

import {
  CLASSIC_HEADER_LENGTH,
  CLASSIC_TRANSITION,
  type ClassicPart,
  classicParts,
  type EventCatalogue,
  type FieldKind,
  LENGTH_PREFIX,
  type LogEventRow,
} from '@aeron/codecs/internal';
import type { AtomicBuffer } from '@aeron/core/internal';
import type { LogEvent, LogField, LogValue } from './log-event.ts';
import { MalformedRecordError } from './malformed-record-error.ts';
import { RecordInput } from './record-input.ts';

const NULL_TEXT = 'null';

/** @throws MalformedRecordError for an unknown event, or a record that does not have exactly this format. */
export function decodeClassicRecord(
  catalogue: EventCatalogue,
  typeId: number,
  buffer: AtomicBuffer,
  offset: number,
  length: number,
): LogEvent {
  const definition = catalogue.find(typeId);
  if (definition === undefined) {
    throw new MalformedRecordError(`unknown event: typeId=${typeId}`);
  }
  const { table, name, row } = definition;
  if (length < CLASSIC_HEADER_LENGTH) {
    throw new MalformedRecordError(`record is shorter than its header: length=${length}`);
  }
  const captureLength = buffer.getInt32(offset);
  const originalLength = buffer.getInt32(offset + 4);
  if (captureLength !== length - CLASSIC_HEADER_LENGTH || originalLength < captureLength) {
    throw new MalformedRecordError(
      `invalid record length: length=${length} captureLength=${captureLength} originalLength=${originalLength}`,
    );
  }
  const timeNs = Number(buffer.getBigInt64(offset + 8));
  const input = new ClassicInput(buffer, offset + CLASSIC_HEADER_LENGTH, captureLength);
  const found = new Map<string, LogValue>();
  for (const part of classicParts(row)) {
    input.part(part, found);
  }
  input.expectEnd();
  const isTruncated = originalLength > captureLength;
  const fields = inOrder(row, found);
  return { typeId, context: table.context, name, timeNs, fields, isTruncated, captureLength, originalLength };
}

function inOrder({ fields }: LogEventRow, found: ReadonlyMap<string, LogValue>): LogField[] {
  return Object.keys(fields).flatMap((name) => {
    const value = found.get(name);
    return value === undefined ? [] : { name, value };
  });
}

class ClassicInput extends RecordInput {
  part(part: ClassicPart, found: Map<string, LogValue>): void {
    switch (part.form) {
      case 'transition': {
        const text = this.ascii(this.#int(LENGTH_PREFIX));
        const [from = '', to = '', ...more] = text.split(CLASSIC_TRANSITION);
        if (more.length > 0) {
          throw new MalformedRecordError(`invalid state transition: ${JSON.stringify(text)}`);
        }
        found.set(part.from, { kind: 'enum', value: nullable(from) });
        found.set(part.to, { kind: 'enum', value: nullable(to) });
        break;
      }
      case 'socket':
        found.set(part.port, { kind: 'number', value: this.#int(4) });
        found.set(part.address, { kind: 'address', value: this.#address() });
        break;
      default:
        found.set(part.field, this.#value(part.kind));
    }
  }

  expectEnd(): void {
    if (this.remaining !== 0) {
      throw new MalformedRecordError(`unexpected bytes at the end of the record: length=${this.remaining}`);
    }
  }

  #value(kind: FieldKind): LogValue {
    switch (kind) {
      case 'bool':
        return { kind, value: this.#int(1) !== 0 };
      case 'i8':
        return { kind: 'number', value: this.#int(1) };
      case 'i32':
        return { kind: 'number', value: this.#int(4) };
      case 'i64':
        return { kind: 'number', value: this.#long() };
      case 'text':
      case 'enum':
        return { kind, value: nullable(this.ascii(this.#int(LENGTH_PREFIX))) };
      case 'address':
        return { kind, value: this.#address() };
      case 'bytes':
        return { kind, value: this.bytes(this.#int(LENGTH_PREFIX)) };
      default:
        return { kind, value: this.bytes(this.remaining) };
    }
  }

  #int(width: 1 | 4): number {
    const at = this.take(width);
    return width === 1 ? this.buffer.getInt8(at) : this.buffer.getInt32(at);
  }

  #long(): number | bigint {
    const value = this.buffer.getBigInt64(this.take(8));
    const isExact = value >= Number.MIN_SAFE_INTEGER && value <= Number.MAX_SAFE_INTEGER;
    return isExact ? Number(value) : value;
  }

  #address(): Uint8Array | null {
    const bytes = this.bytes(this.#int(LENGTH_PREFIX));
    return bytes.length === 0 ? null : bytes;
  }
}

function nullable(text: string): string | null {
  return text === NULL_TEXT ? null : text;
}
