// SPDX-License-Identifier: Apache-2.0
/** An event read from the ring buffer. */

/** Kind of a field that holds an encoded message. */
export type MessageKind = 'frame' | 'command' | 'sbe' | 'bytes';

/** The value of an event field. Its `kind` determines how the value is printed. */
export type LogValue =
  | { readonly kind: 'number'; readonly value: number | bigint }
  | { readonly kind: 'bool'; readonly value: boolean }
  | { readonly kind: 'text'; readonly value: string | null }
  | { readonly kind: 'enum'; readonly value: string | null }
  | { readonly kind: 'address'; readonly value: Uint8Array | null }
  | { readonly kind: MessageKind; readonly value: Uint8Array };

/** A field of an event. */
export interface LogField {
  readonly name: string;
  readonly value: LogValue;
}

/** A logged event. */
export interface LogEvent {
  readonly typeId: number;
  /** The component that logged the event, such as `DRIVER`. */
  readonly context: string;
  readonly name: string;
  /** When the event was logged, on the monotonic clock of the logging process. */
  readonly timeNs: number;
  readonly fields: readonly LogField[];
  /** Whether part of the event did not fit into the record. */
  readonly isTruncated: boolean;
  /** Length in bytes of the event's record in the ring buffer. */
  readonly recordBytes: number;
}

/** Value of a field, or undefined when the event has no such field. */
export function fieldOf(event: LogEvent, name: string): LogValue | undefined {
  return event.fields.find((field) => field.name === name)?.value;
}

/** A record that can't be decoded. The reader reports it and continues with the next one. */
export class MalformedRecordError extends Error {
  override readonly name = 'MalformedRecordError';
}
