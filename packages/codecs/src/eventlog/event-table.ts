// SPDX-License-Identifier: Apache-2.0
/**
 * Tables of log events, one row per event. The encoder, the decoder, all text formats, types and documentation are
 * derived from the rows. Ids are permanent: a retired id is never reused.
 *
 * @source aeron-client/EventCode
 */

/**
 * The type of a field.
 *
 * `i8`, `i32` and `i64` are encoded alike in CBOR. Their size matters only for the text format of Java Aeron up to
 * 1.52, in which each line shows the length of the record.
 *
 * `frame`, `command` and `sbe` are complete messages: a UDP frame, a message between client and driver, and an SBE
 * message.
 */
export type FieldKind =
  'i8' | 'i32' | 'i64' | 'bool' | 'text' | 'enum' | 'address' | 'bytes' | 'frame' | 'command' | 'sbe';

/** The types of field values in calls of `log`. Addresses are numeric strings. */
interface FieldValues {
  readonly i8: number;
  readonly i32: number;
  readonly i64: number | bigint;
  readonly bool: boolean;
  readonly text: string | null;
  readonly enum: string | null;
  readonly address: string | null;
  readonly bytes: Uint8Array;
  readonly frame: Uint8Array;
  readonly command: Uint8Array;
  readonly sbe: Uint8Array;
}

/** The fields of an event, in the order of the record. */
export type EventFields = Readonly<Record<string, FieldKind>>;

/** The format of an event in releases of Java Aeron up to 1.52. */
export interface ClassicForm {
  /**
   * The record's fields, in order and separated by spaces. Each is written as `name`, as `from>to` for a state
   * transition that is stored in one string, or as `address:port` for a socket address. The record length that starts
   * each text line is computed from this list.
   */
  readonly body: string;
  /** The line's template. A field name prints as `name=value`, and `{field}` as the value. Other text is literal. */
  readonly text: string;
}

/** An event that can be logged. */
export interface LogEventRow<F extends EventFields = EventFields> {
  readonly id: number;
  /** The event's fields, in record order. */
  readonly fields: F;
  readonly classic: ClassicForm;
  /** The fields that are truncated if they don't fit into the record. Any other field that doesn't fit is omitted. */
  readonly truncatable: readonly string[];
  readonly doc: string;
}

/** Events by name. */
export type EventRows = Readonly<Record<string, LogEventRow>>;

/** All events of one component. */
export interface EventTable<R extends EventRows = EventRows> {
  /** Name of the component in the log, such as `DRIVER`. */
  readonly context: string;
  /** The high 16 bits of the type id of this component's event records. */
  readonly typeCode: number;
  /** The property that enables events, such as `aeron.event.log`. With `.disable` appended, it disables events. */
  readonly property: string;
  readonly rows: R;
  /** Named groups of events that the setting accepts in addition to `all`. */
  readonly groups: Readonly<Record<string, (name: string, row: LogEventRow) => boolean>>;
  /** Maps former event names, which the setting still accepts, to the current names. */
  readonly formerNames: Readonly<Record<string, string>>;
}

/** The values for an event in a call of `log`. */
export type EventValues<R> =
  R extends LogEventRow<infer F>
    ? { readonly [K in keyof F]: F[K] extends FieldKind ? FieldValues[F[K]] : never }
    : never;

/** Aeron's type code for each component. STANDBY and SEQUENCER are for products that this project does not include. */
export const EventTypeCode = { DRIVER: 0, ARCHIVE: 1, CLUSTER: 2, STANDBY: 3, SEQUENCER: 4 } as const;

/** The type code is limited so that ring buffer type ids stay positive. The id must fit in the 128-bit event mask. */
const MAX_EVENT_TYPE_CODE = 0x7fff;
export const MAX_EVENT_ID = 127;

interface RowOptions {
  readonly body?: string;
  readonly text?: string;
  readonly truncatable?: readonly string[];
}

/**
 * Defines a row of an event table. By default the options `body` and `text` contain all fields in order.
 * @param doc describes when the event is logged.
 */
export function event<const F extends EventFields>(
  id: number,
  doc: string,
  fields: F,
  { body, text, truncatable = [] }: RowOptions = {},
): LogEventRow<F> {
  const allFieldNames = Object.keys(fields).join(' ');
  return {
    id,
    doc,
    fields,
    truncatable,
    classic: { body: body ?? allFieldNames, text: text ?? body ?? allFieldNames },
  };
}

type TableOptions = Partial<Pick<EventTable, 'groups' | 'formerNames'>>;

/** Defines a component's event table. @throws RangeError for an out-of-range type code or id, or a duplicate id. */
export function eventTable<const R extends EventRows>(
  info: { readonly context: string; readonly typeCode: number; readonly property: string },
  rows: R,
  { groups = {}, formerNames = {} }: TableOptions = {},
): EventTable<R> {
  const { context, typeCode } = info;
  if (!(Number.isInteger(typeCode) && typeCode >= 0 && typeCode <= MAX_EVENT_TYPE_CODE)) {
    throw new RangeError(`event type code out of range: context=${context} typeCode=${typeCode}`);
  }
  const namesById = new Map<number, string>();
  for (const [name, { id }] of Object.entries(rows)) {
    if (!(Number.isInteger(id) && id >= 1 && id <= MAX_EVENT_ID)) {
      throw new RangeError(`event id out of range: context=${context} event=${name} id=${id} max=${MAX_EVENT_ID}`);
    }
    const existingEventName = namesById.get(id);
    if (existingEventName !== undefined) {
      throw new RangeError(`duplicate event id: context=${context} id=${id} events=${existingEventName}, ${name}`);
    }
    namesById.set(id, name);
  }
  return Object.freeze({ ...info, rows: Object.freeze(rows), groups, formerNames });
}

/** Returns the ring buffer type id for an event's records. */
export function eventTypeId(typeCode: number, id: number): number {
  return (typeCode << 16) | (id & 0xffff);
}

export function typeCodeOf(typeId: number): number {
  return typeId >>> 16;
}

export function eventIdOf(typeId: number): number {
  return typeId & 0xffff;
}
