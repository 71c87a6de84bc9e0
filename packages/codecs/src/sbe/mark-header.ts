// SPDX-License-Identifier: Apache-2.0
/** Finds the fields of a mark file of archive or cluster, whichever release of Java Aeron wrote it. */
import { type AtomicBuffer, SCHEMA_ID_OFFSET } from '@aeron/core/internal';
import { formatVersion, majorVersion } from '../base/semantic-version.ts';
import type { SbeFlyweight } from './flyweight.ts';

/**
 * Wraps the start of a mark file. Releases up to 1.46 write no message header, and so no schema version. Their block
 * has the same length, and the fields that they lack are zeros.
 */
export function wrapMarkHeader<F extends SbeFlyweight>(message: F, schemaId: number, buffer: AtomicBuffer): F {
  return buffer.getUint16(SCHEMA_ID_OFFSET) === schemaId
    ? message.wrap(buffer, 0)
    : message.wrapWithoutHeader(buffer, 0);
}

/** Why the fields of a mark file can't be trusted, or undefined. A later major version may have moved them. */
export function markHeaderProblem(
  message: SbeFlyweight & { readonly version: number },
  ownVersion: number,
): string | undefined {
  const problem = message.validate(message.buffer.capacity);
  if (problem === undefined && message.version > 0 && majorVersion(message.version) > majorVersion(ownVersion)) {
    return `version=${formatVersion(message.version)} supported=${formatVersion(ownVersion)}`;
  }
  return problem;
}
