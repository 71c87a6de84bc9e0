// SPDX-License-Identifier: Apache-2.0
/** Locates the header fields in the mark file of an archive or a cluster, for any release of Java Aeron. */
import { type AtomicBuffer, type MessageText, SCHEMA_ID_OFFSET, withFields } from '@aeron/core/internal';
import { formatVersion, majorVersion } from '../base/semantic-version.ts';
import type { SbeFlyweight } from './flyweight.ts';

/**
 * Wraps the start of a mark file. Java Aeron up to 1.46 writes no message header, and therefore no schema version. In
 * those files, the block of fields has the same length as in later releases, with zeros for the missing fields.
 */
export function wrapMarkHeader<F extends SbeFlyweight>(message: F, schemaId: number, buffer: AtomicBuffer): F {
  return buffer.getUint16(SCHEMA_ID_OFFSET) === schemaId
    ? message.wrap(buffer, 0)
    : message.wrapWithoutHeader(buffer, 0);
}

/**
 * Validates the header of a mark file. A later major version is rejected, because the fields of that version may have
 * moved.
 *
 * @returns the problem, or undefined if the header is valid.
 */
export function markHeaderProblem(
  message: SbeFlyweight & { readonly version: number },
  supportedVersion: number,
): MessageText | undefined {
  const problem = message.validate(message.buffer.capacity);
  if (problem === undefined && message.version > 0 && majorVersion(message.version) > majorVersion(supportedVersion)) {
    return withFields`version=${formatVersion(message.version)} supported=${formatVersion(supportedVersion)}`;
  }
  return problem;
}
