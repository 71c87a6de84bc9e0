// SPDX-License-Identifier: Apache-2.0
/** Prepares the rows of event tables for encoding. */
import { type EventTable, eventTypeId, type FieldKind, type LogEventRow } from './event-table.ts';

const MAX_SHORT_TEXT_LENGTH = 23;
const TEXT_MAJOR_TYPE = 0x60;
const ONE_BYTE_LENGTH_MARKER = 24;

export interface CompiledField {
  readonly name: string;
  readonly kind: FieldKind;
  /** The field's name, encoded in CBOR. */
  readonly key: Uint8Array;
  readonly mayTruncate: boolean;
}

/**
 * A part of an event record in the format of Java Aeron up to 1.52. Such records are never written, but the legacy text
 * format shows the length that the record would have, computed from these parts.
 */
export type LegacyRecordPart =
  | { readonly form: 'value'; readonly field: string; readonly kind: FieldKind }
  | { readonly form: 'transition'; readonly from: string; readonly to: string }
  | { readonly form: 'socket'; readonly address: string; readonly port: string };

export interface CompiledEvent {
  readonly name: string;
  readonly typeId: number;
  /** The event's name, encoded in CBOR. */
  readonly encodedName: Uint8Array;
  readonly fields: readonly CompiledField[];
}

export function compileEvent(table: EventTable, name: string, row: LogEventRow): CompiledEvent {
  return {
    name,
    typeId: eventTypeId(table.typeCode, row.id),
    encodedName: cborText(name),
    fields: Object.entries(row.fields).map(([field, kind]) => ({
      name: field,
      kind,
      key: cborText(field),
      mayTruncate: kind === 'frame' || row.truncatable.includes(field),
    })),
  };
}

/** Parses an event's record layout for Java Aeron up to 1.52. @throws RangeError if it names an unknown field. */
export function legacyRecordParts(row: LogEventRow): readonly LegacyRecordPart[] {
  const kindOf = (field: string): FieldKind => {
    const kind = row.fields[field];
    if (kind === undefined) {
      throw new RangeError(`unknown field: field=${field} fields=${Object.keys(row.fields).join(',')}`);
    }
    return kind;
  };
  const parts: LegacyRecordPart[] = [];
  for (const word of row.classic.body.split(' ')) {
    const transition = /^(\w+)>(\w+)$/.exec(word);
    const socket = /^(\w+):(\w+)$/.exec(word);
    if (transition !== null) {
      const [, from = '', to = ''] = transition;
      kindOf(from);
      kindOf(to);
      parts.push({ form: 'transition', from, to });
    } else if (socket !== null) {
      const [, address = '', port = ''] = socket;
      kindOf(address);
      kindOf(port);
      parts.push({ form: 'socket', address, port });
    } else {
      parts.push({ form: 'value', field: word, kind: kindOf(word) });
    }
  }
  return parts;
}

/** Encodes ASCII text as a CBOR string. @throws RangeError if it exceeds 255 characters. */
function cborText(text: string): Uint8Array {
  const bytes = Buffer.from(text, 'ascii');
  if (bytes.length > 0xff) {
    throw new RangeError(`name too long: length=${bytes.length}`);
  }
  const head =
    bytes.length <= MAX_SHORT_TEXT_LENGTH
      ? [TEXT_MAJOR_TYPE | bytes.length]
      : [TEXT_MAJOR_TYPE | ONE_BYTE_LENGTH_MARKER, bytes.length];
  return Uint8Array.from([...head, ...bytes]);
}
