// SPDX-License-Identifier: Apache-2.0
/**
 * Formats log lines as Java Aeron up to 1.52 and the C driver do:
 * `[12.345678900] DRIVER: RESEND [49/49]: sessionId=7 streamId=10 …`.
 */
import {
  type EventCatalogue,
  type FieldKind,
  formatVersion,
  type LogEventRow,
  legacyRecordParts,
} from '@aeron/codecs/internal';
import { hexDump, printable } from '@aeron/core/internal';
import { fieldOf, type LogEvent, type LogValue } from '../decode/log-event.ts';
import { commandText } from './command-text.ts';
import { frameText } from './frame-text.ts';
import type { LineFormat } from './line-format.ts';
import { classicAddress, formatBits, quoteString, timestamp } from './plain-text.ts';
import { sbeText } from './sbe-text.ts';

const INT32_BITS = 32n;
/** The most bytes of an event that Java Aeron up to 1.52 captures: 4096 minus a line separator and record header. */
const MAX_CLASSIC_CAPTURE_LENGTH = 4079;
/**
 * The fixed number of bytes that each kind of value takes in a record of Java Aeron up to 1.52. A string or a byte
 * array also takes the length of its content.
 */
const CLASSIC_FIELD_WIDTHS: Readonly<Record<FieldKind, number>> = {
  i8: 1,
  bool: 1,
  i32: 4,
  i64: 8,
  text: 4,
  enum: 4,
  address: 4,
  bytes: 4,
  frame: 0,
  command: 0,
  sbe: 0,
};

export class ClassicText implements LineFormat {
  readonly #catalogue: EventCatalogue;
  readonly #shouldShowContent: boolean;

  /**
   * @param catalogue provides the template of each event.
   * @param isContentShown whether to include hex dumps of payloads, keys and labels.
   */
  constructor(catalogue: EventCatalogue, isContentShown: boolean) {
    this.#catalogue = catalogue;
    this.#shouldShowContent = isContentShown;
  }

  /** Formats an event. */
  line(event: LogEvent): string {
    const row = this.#catalogue.find(event.typeId)?.row;
    const [captured, original] =
      row === undefined ? [event.recordBytes, event.recordBytes] : classicLengths(event, row);
    const text = row === undefined ? namesAndValues(event) : this.#fromTemplate(event, row);
    return `${timestamp(event.timeNs)} ${event.context}: ${event.name} [${captured}/${original}]: ${text}`;
  }

  started(timeNs: number, dateTime: string, loggers: string): string {
    return `${timestamp(timeNs)} log started ${dateTime}, enabled loggers: {${loggers}}`;
  }

  dropped(timeNs: number, count: number, total: number): string {
    return `${timestamp(timeNs)} log dropped events: count=${count} total=${total}`;
  }

  #fromTemplate(event: LogEvent, row: LogEventRow): string {
    const words = row.classic.text.split(' ').map((word) => {
      const value = /^\w+$/.test(word) ? fieldOf(event, word) : undefined;
      return value === undefined ? this.#fillTemplate(word, event) : `${word}=${this.#valueText(event, value, '')}`;
    });
    return words.join(' ');
  }

  /** Replaces each placeholder in braces by the value of its field. */
  #fillTemplate(word: string, event: LogEvent): string {
    return word.replace(/("?)\{(\w+)(?::(\w+))?\}"?/g, (_, quote: string, name: string, form: string | undefined) => {
      const value = fieldOf(event, name);
      if (value === undefined) {
        return '...'; // the field is missing because the record was truncated
      }
      return quote === '' ? this.#valueText(event, value, form ?? '') : quoteString(String(value.value ?? ''));
    });
  }

  #valueText(event: LogEvent, value: LogValue, form: string): string {
    switch (value.kind) {
      case 'address':
        return classicAddress(value.value);
      case 'frame':
        return frameText(value.value, this.#shouldShowContent);
      case 'command':
        return commandText(event.name, value.value, this.#shouldShowContent);
      case 'sbe':
        return sbeText(value.value);
      case 'bytes':
        return this.#shouldShowContent ? `\n${hexDump(value.value)}` : `${value.value.length} bytes`;
      case 'number':
        return formatNumberField(value.value, form);
      default:
        return printable(String(value.value));
    }
  }
}

function formatNumberField(value: number | bigint, form: string): string {
  switch (form) {
    case 'bits':
      return formatBits(Number(value));
    case 'version':
      return formatVersion(Number(value));
    case 'high':
      return String(BigInt(value) >> INT32_BITS);
    case 'low':
      return String(BigInt.asIntN(32, BigInt(value)));
    default:
      return String(value);
  }
}

function namesAndValues({ fields }: LogEvent): string {
  return fields.map(({ name, value }) => `${name}=${printable(String(value.value))}`).join(' ');
}

/** Computes the captured and the original length that the event would have in Java Aeron up to 1.52. */
function classicLengths(event: LogEvent, row: LogEventRow): readonly [number, number] {
  let length = 0;
  for (const part of legacyRecordParts(row)) {
    if (part.form === 'transition') {
      const states = `${fieldOf(event, part.from)?.value} -> ${fieldOf(event, part.to)?.value}`;
      length += 4 + states.length;
    } else if (part.form === 'socket') {
      length += 8 + (payloadBytes(fieldOf(event, part.address))?.length ?? 0);
    } else {
      length += classicFieldLength(part.kind, fieldOf(event, part.field));
    }
  }
  return [Math.min(length, MAX_CLASSIC_CAPTURE_LENGTH), Math.max(length, event.isTruncated ? event.recordBytes : 0)];
}

function classicFieldLength(kind: FieldKind, value: LogValue | undefined): number {
  const content = kind === 'text' || kind === 'enum' ? String(value?.value ?? null) : payloadBytes(value);
  return CLASSIC_FIELD_WIDTHS[kind] + (content?.length ?? 0);
}

function payloadBytes(value: LogValue | undefined): Uint8Array | undefined {
  return value?.value instanceof Uint8Array ? value.value : undefined;
}
