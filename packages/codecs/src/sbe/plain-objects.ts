// SPDX-License-Identifier: Apache-2.0
/** Turns a plain object into the bytes of a message, and back. Generated code exposes this as `encode` and `decode`. */
import { AeronError, AtomicBuffer, withFields } from '@aeron/core/internal-portable';
import { throwInvalidField } from './checks.ts';
import type { SbeFlyweight } from './flyweight.ts';
import { SbeJsonReader } from './json.ts';
import type { SbeLayout, SbeNumberLayout } from './layout.ts';
import { isRecord, maxVariableLength } from './measure.ts';

/**
 * Creating an AtomicBuffer takes longer than encoding a short message, so messages up to these lengths pass through a
 * shared one. For decoding, that costs a copy.
 */
const MAX_SHARED_ENCODE_LENGTH = 256 * 1024;
const MAX_SHARED_DECODE_LENGTH = 8 * 1024;

/** All zeros. It is taken away while in use, because a getter of the values may encode another message. */
let idleEncodeBuffer: AtomicBuffer | undefined;
let decodeBuffer: AtomicBuffer | undefined;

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
  options?: SbeEncodeOptions,
): Uint8Array {
  const version = options === undefined ? undefined : versionOf(name, options);
  const maxLength = headerLength + blockLength + maxVariableLength(name, layout, values);
  if (maxLength > MAX_SHARED_ENCODE_LENGTH) {
    const buffer = AtomicBuffer.allocate(maxLength);
    return buffer.bytes.slice(0, message.wrapAndApplyHeader(buffer, 0, version).set(values).encodedLength);
  }
  const buffer = idleEncodeBuffer ?? AtomicBuffer.allocate(MAX_SHARED_ENCODE_LENGTH);
  idleEncodeBuffer = undefined;
  let usedLength = buffer.capacity;
  try {
    usedLength = message.wrapAndApplyHeader(buffer, 0, version).set(values).encodedLength;
    // A view of a pool would be faster, but its `buffer` would show other messages, and keeping it would retain them.
    return buffer.bytes.slice(0, usedLength);
  } finally {
    buffer.bytes.fill(0, 0, usedLength);
    idleEncodeBuffer = buffer;
  }
}

function versionOf(name: string, options: SbeEncodeOptions): number | undefined {
  if (!isRecord(options)) {
    throwInvalidField(name, 'encode options', options, 'an object');
  }
  for (const option of Object.keys(options)) {
    if (option !== 'version') {
      throwInvalidField(name, `encode option ${option}`, options[option], 'no option other than version');
    }
    // Reject an explicit `version: undefined`. It is probably a bug, and must not default to the newest version.
    if (options.version === undefined) {
      throwInvalidField(name, 'encode option version', undefined, 'a version of the schema');
    }
  }
  return options.version as number | undefined;
}

/**
 * Validates untrusted bytes, and wraps the flyweight `message` around them. It is valid only until the next call.
 *
 * @throws AeronError INVALID_MESSAGE if the bytes are a different message, or are incomplete; RangeError if they are
 * not a byte array.
 */
export function decodeMessage<F extends SbeFlyweight>(message: F, type: SbeMessageType, bytes: Uint8Array): F {
  const buffer = toDecodeBuffer(type.name, bytes);
  const problem =
    bytes.length < type.headerLength
      ? withFields`the message is shorter than its header: length=${bytes.length}`
      : (idProblem(buffer, type, 'schemaId') ??
        idProblem(buffer, type, 'templateId') ??
        message.wrap(buffer, 0).validate(bytes.length));
  if (problem !== undefined) {
    throw new AeronError('INVALID_MESSAGE', withFields`invalid ${type.name}: ${problem}`);
  }
  return message;
}

function toDecodeBuffer(name: string, bytes: Uint8Array): AtomicBuffer {
  if (!(bytes instanceof Uint8Array && bytes.length <= MAX_SHARED_DECODE_LENGTH)) {
    return toAtomicBuffer(name, 'decode bytes', bytes);
  }
  decodeBuffer ??= AtomicBuffer.allocate(MAX_SHARED_DECODE_LENGTH);
  decodeBuffer.bytes.set(bytes);
  return decodeBuffer;
}

function idProblem(buffer: AtomicBuffer, type: SbeMessageType, id: 'schemaId' | 'templateId'): string | undefined {
  const [layout, expected] = type.ids[id];
  const actual =
    layout.encoding === 'u16' && layout.constant === undefined
      ? buffer.view.getUint16(layout.offset, type.isLittleEndian)
      : new SbeJsonReader(buffer, 0, type.isLittleEndian).peek(layout);
  return actual === expected ? undefined : `expected ${id}=${expected}, actual=${actual}`;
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
