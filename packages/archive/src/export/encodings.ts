// SPDX-License-Identifier: Apache-2.0
/** The encodings and schemas that a user can name for MCAP channels. See https://mcap.dev/spec/registry. */
import { AeronError, decodeTextFile, withFields } from '@aeron/core/internal';
import { findUndefinedType } from './ros-schemas.ts';

export interface ChannelSchema {
  readonly name: string;
  readonly encoding: string;
  readonly data: Uint8Array;
}

export interface ChannelEncoding {
  readonly messageEncoding: string;
  readonly schema?: ChannelSchema;
}

interface EncodingRow {
  readonly schemaEncoding?: string;
  readonly needsSchema?: boolean;
  /** For a binary schema, how to make it from its source. */
  readonly compiler?: string;
}

const ENCODINGS = new Map<string, EncodingRow>([
  ['json', { schemaEncoding: 'jsonschema' }],
  ['cbor', {}],
  ['msgpack', {}],
  ['protobuf', { schemaEncoding: 'protobuf', needsSchema: true, compiler: 'protoc --include_imports -o FILE' }],
  ['flatbuffer', { schemaEncoding: 'flatbuffer', needsSchema: true, compiler: 'flatc -b --schema' }],
  ['cdr', { schemaEncoding: 'ros2msg', needsSchema: true }],
  ['ros1', { schemaEncoding: 'ros1msg', needsSchema: true }],
  ['raw', {}],
]);

/** @param entries each as `ID:ENCODING` or `ID:ENCODING:TYPE:FILE`. @returns the encodings by stream id. */
export function parseEncodings(
  entries: readonly string[],
  read: (path: string) => Uint8Array,
): ReadonlyMap<number, ChannelEncoding> {
  const encodings = new Map<number, ChannelEncoding>();
  for (const entry of entries) {
    const [, id, encoding = '', name = '', path] = /^(-?\d{1,10}):(\w+)(?::([^:]+):(.+))?$/.exec(entry) ?? [];
    const row = ENCODINGS.get(encoding);
    if (row === undefined || encodings.has(Number(id))) {
      const names = [...ENCODINGS.keys()].join(', ');
      const text = `--encodings needs one ID:ENCODING or ID:ENCODING:TYPE:FILE for each stream: ${entry}. The encodings are ${names}`;
      throw new AeronError('INVALID_ARGUMENT', text);
    }
    if (path === undefined ? row.needsSchema : row.schemaEncoding === undefined) {
      const rule = path === undefined ? `needs a schema, as in ${entry}:TYPE:FILE` : `takes no schema: ${entry}`;
      throw new AeronError('INVALID_ARGUMENT', `the encoding ${encoding} ${rule}`);
    }
    encodings.set(Number(id), {
      messageEncoding: encoding === 'raw' ? 'application/octet-stream' : encoding,
      ...(path !== undefined && { schema: { name, ...schemaOf(row, path, read(path)) } }),
    });
  }
  return encodings;
}

function schemaOf(
  { schemaEncoding: encoding = '', compiler }: EncodingRow,
  path: string,
  bytes: Uint8Array,
): Omit<ChannelSchema, 'name'> {
  if (bytes.length === 0) {
    throw new AeronError('INVALID_ARGUMENT', withFields`the schema is empty: path=${path}`);
  }
  if (compiler !== undefined) {
    if (/\.(proto|fbs)$/i.test(path)) {
      const text = withFields`MCAP needs the compiled schema: path=${path}. Create it with ${compiler}`;
      throw new AeronError('INVALID_ARGUMENT', text);
    }
    return { encoding, data: bytes };
  }
  const text = decodeTextFile(bytes, path);
  try {
    if (encoding === 'jsonschema') {
      JSON.parse(text);
    }
  } catch (cause) {
    throw new AeronError('INVALID_ARGUMENT', withFields`the schema is not valid JSON: path=${path}`, { cause });
  }
  const exactEncoding = encoding === 'ros2msg' && /\.idl$/i.test(path) ? 'ros2idl' : encoding;
  const type = encoding.startsWith('ros') ? findUndefinedType(text, exactEncoding) : undefined;
  if (type !== undefined) {
    const advice = `Append its definition after a line of 80 '=' and a line '${exactEncoding === 'ros2idl' ? 'IDL' : 'MSG'}: PACKAGE/NAME'`;
    throw new AeronError('INVALID_ARGUMENT', withFields`the schema lacks a type: path=${path} type=${type}. ${advice}`);
  }
  return { encoding: exactEncoding, data: Buffer.from(text) };
}
