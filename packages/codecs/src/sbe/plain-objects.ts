// SPDX-License-Identifier: Apache-2.0
/** Turns a plain object into the bytes of a message, and back. Generated code exposes this as `encode` and `decode`. */
import { AeronError, AtomicBuffer } from '@aeron/core/internal-portable';
import { throwInvalidField } from './checks.ts';
import type { SbeFlyweight } from './flyweight.ts';
import { SbeJsonReader } from './json.ts';
import type { SbeLayout, SbeNumberLayout } from './layout.ts';

/** UTF-8 needs at most this many bytes for each UTF-16 code unit. */
const MAX_BYTES_PER_CHARACTER = 3;
const MAX_PREFIX_LENGTH = 8;
const FIELD_NAMES_CACHE = new WeakMap<SbeLayout, ReadonlySet<string>>();

/** The options of a generated `encode`. */
export interface SbeEncodeOptions {
  /** The schema version to write. Default: the version from which the code was generated. */
  readonly version?: number;
}

/** The description of a message type, for `encodeMessage` and `decodeMessage`. */
export interface SbeMessageType {
  readonly name: string;
  /** The length of the message header in bytes. */
  readonly headerLength: number;
  /** The total length of the fixed fields, in bytes. */
  readonly blockLength: number;
  readonly isLittleEndian: boolean;
  /** The header fields that identify this message type, each with its layout and its expected value. */
  readonly ids: Readonly<Record<'schemaId' | 'templateId', readonly [SbeNumberLayout, number]>>;
}

/** A generated message that can be written from a plain object, in a chosen version. */
export interface SbeWritable<Values> extends SbeFlyweight {
  /** Starts a new message in this schema version. */
  wrapAndApplyHeader(buffer: AtomicBuffer, offset: number, version?: number): this;
  /** Sets all fields. */
  set(values: Values): this;
}

/** Writes header and message to a new array. @throws RangeError for an unknown, missing or invalid field or option. */
export function encodeMessage<Values>(
  message: SbeWritable<Values>,
  { name, headerLength, blockLength }: SbeMessageType,
  layout: SbeLayout,
  values: Values,
  options: SbeEncodeOptions = {},
): Uint8Array {
  for (const [option, value] of Object.entries(asRecord(name, 'encode options', options))) {
    if (option !== 'version') {
      throwInvalidField(name, `encode option ${option}`, value, 'no option other than version');
    }
    // Reject an explicit `version: undefined`. It is probably a bug, and must not default to the newest version.
    if (value === undefined) {
      throwInvalidField(name, 'encode option version', value, 'a version of the schema');
    }
  }
  const bytes = new Uint8Array(
    headerLength + blockLength + maxVariableLength(name, 'encode values', name, layout, values),
  );
  const { encodedLength } = message.wrapAndApplyHeader(new AtomicBuffer(bytes), 0, options.version).set(values);
  return encodedLength === bytes.length ? bytes : bytes.slice(0, encodedLength);
}

function asRecord(owner: string, field: string, value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
    ? (value as Record<string, unknown>)
    : throwInvalidField(owner, field, value, 'an object');
}

/**
 * Returns an upper bound for the encoded length of a message's groups and variable-length data. This function also
 * rejects properties that the layout does not have, at any depth. `set` checks the values later.
 */
function maxVariableLength(owner: string, field: string, path: string, layout: SbeLayout, input: unknown): number {
  const values = asRecord(owner, field, input);
  const names = fieldNamesOf(layout);
  for (const name of Object.keys(values)) {
    if (!names.has(name)) {
      throw new RangeError(`unknown field ${path}.${name}: the fields are ${[...names].join(', ') || 'none'}`);
    }
  }
  for (const { name, composite } of layout.fields ?? []) {
    if (composite !== undefined && values[name] !== undefined && values[name] !== null) {
      maxVariableLength(path, name, `${path}.${name}`, composite, values[name]);
    }
  }
  let length = 0;
  for (const { name, headerLength, elementBytes, elements } of layout.groups ?? []) {
    const list = values[name] ?? [];
    length += headerLength;
    for (const [index, element] of (Array.isArray(list)
      ? list
      : throwInvalidField(path, name, list, 'an array')
    ).entries()) {
      length +=
        elementBytes + maxVariableLength(path, `${name}[${index}]`, `${path}.${name}[${index}]`, elements, element);
    }
  }
  for (const { name } of layout.data ?? []) {
    const value = values[name];
    length += MAX_PREFIX_LENGTH + (ArrayBuffer.isView(value) ? value.byteLength : 0);
    length += typeof value === 'string' ? value.length * MAX_BYTES_PER_CHARACTER : 0;
  }
  return length;
}

function fieldNamesOf(layout: SbeLayout): ReadonlySet<string> {
  let names = FIELD_NAMES_CACHE.get(layout);
  if (names === undefined) {
    const { fields = [], groups = [], data = [] } = layout;
    names = new Set([...fields, ...groups, ...data].map(({ name }) => name));
    FIELD_NAMES_CACHE.set(layout, names);
  }
  return names;
}

/**
 * Validates untrusted bytes, and wraps the flyweight `message` around them.
 *
 * @throws AeronError INVALID_MESSAGE if the bytes are a different message, or are incomplete; RangeError if they are
 * not a byte array.
 */
export function decodeMessage<F extends SbeFlyweight>(message: F, type: SbeMessageType, bytes: Uint8Array): F {
  const { name, headerLength, isLittleEndian, ids } = type;
  const buffer = toAtomicBuffer(name, 'decode bytes', bytes);
  const invalid = (problem: string) => new AeronError('INVALID_MESSAGE', `invalid ${name}: ${problem}`);
  if (bytes.length < headerLength) {
    throw invalid(`the message is shorter than its header: length=${bytes.length}`);
  }
  const header = new SbeJsonReader(buffer, 0, isLittleEndian);
  for (const [id, [layoutOfId, expected]] of Object.entries(ids)) {
    if (header.peek(layoutOfId) !== expected) {
      throw invalid(`expected ${id}=${expected}, actual=${header.peek(layoutOfId)}`);
    }
  }
  const problem = message.wrap(buffer, 0).validate(bytes.length);
  if (problem !== undefined) {
    throw invalid(problem);
  }
  return message;
}

/** Wraps a RangeError from a failed field check in an AeronError INVALID_MESSAGE. Other errors pass through. */
export function invalidMessage(cause: unknown): unknown {
  return cause instanceof RangeError ? new AeronError('INVALID_MESSAGE', cause.message, { cause }) : cause;
}

/** Wraps the bytes that a caller passed. @throws RangeError if they are not a Uint8Array. */
export function toAtomicBuffer(owner: string, argument: string, bytes: Uint8Array): AtomicBuffer {
  if (!ArrayBuffer.isView(bytes) || bytes.BYTES_PER_ELEMENT !== 1) {
    throwInvalidField(owner, argument, bytes, 'a Uint8Array');
  }
  // Convert to a plain Uint8Array, because `toObject` relies on `slice` to copy, and `Buffer.slice` does not copy.
  return new AtomicBuffer(new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length));
}
