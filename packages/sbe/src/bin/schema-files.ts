// SPDX-License-Identifier: Apache-2.0
/** Reads schema files for the commands of aeron-sbe. */

import { dirname, isAbsolute, join, normalize } from 'node:path';
import { decodeTextFile, nodePlatform } from '@aeron/core/internal';
import { createDecoder, type MessageDecoder } from '../commands/decode.ts';
import { SchemaError, type SchemaFile } from '../schema/element.ts';
import { readSchema } from '../schema/schema.ts';

const BYTE_ORDER_MARKS: Readonly<Record<string, string>> = { fffe: 'utf-16le', feff: 'utf-16be' };

/** Reads a file in the encoding that it declares. */
export function readSchemaFile(path: string): SchemaFile {
  const bytes = Buffer.from(nodePlatform().files.read(path));
  const declaredEncoding = /^<\?xml[^>]*encoding=["'](?!utf)([\w-]+)/i.exec(bytes.toString('latin1'))?.[1];
  const encoding = BYTE_ORDER_MARKS[bytes.toString('hex', 0, 2)] ?? declaredEncoding;
  return { path: normalize(path), text: decodeTextFile(bytes, path, encoding) };
}

/** Reads an included schema file. A relative `href` is resolved against the including file, `from`. */
export function readIncludedFile(href: string, from: string): SchemaFile {
  return readSchemaFile(isAbsolute(href) ? href : join(dirname(from), href));
}

/** Creates a decoder from a schema file. @throws SchemaError. */
export function loadDecoder(path: string): MessageDecoder {
  return createDecoder(readSchema(readSchemaFile(path), readIncludedFile, 'bigint'));
}

/** Suppresses the generic advice for a `SchemaError`, whose message already gives the location and the fix. */
export function advise(error: Error): readonly string[] | undefined {
  return error instanceof SchemaError ? [] : undefined;
}
