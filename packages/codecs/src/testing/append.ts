// SPDX-License-Identifier: Apache-2.0
/** For tests: wrappers of the append functions that return the stream position after the appended data. */
import {
  seekTail,
  tryAppendMessage,
  tryAppendParts,
  tryClaimFrame,
  tryClaimTail,
} from '../logbuffer/concurrent-append.ts';
import {
  tryAppendMessageExclusive,
  tryAppendPartsExclusive,
  tryClaimFrameExclusive,
} from '../logbuffer/exclusive-append.ts';
import type { ReservedValueSupplier } from '../logbuffer/frame-writer.ts';
import type { MessagePart } from '../logbuffer/message-parts.ts';
import { ADMIN_ACTION } from '../logbuffer/offer-result.ts';
import type { PayloadSource } from '../logbuffer/payload-copy.ts';
import { type PublicationLog, positionAfterClaim } from '../logbuffer/publication-log.ts';

/** Seeks the tail. @returns the stream position, or ADMIN_ACTION during a term rotation. */
export function locateTail(log: PublicationLog): number {
  return seekTail(log) === 0 ? ((log.termId - log.initialTermId) | 0) * log.termLength + log.tailOffset : ADMIN_ACTION;
}

/** Like `tryAppendMessage`. @returns the stream position after the message, or a negative result. */
export function appendMessage(
  log: PublicationLog,
  source: PayloadSource,
  offset: number,
  length: number,
  supplier: ReservedValueSupplier | undefined,
): number {
  const result = tryAppendMessage(log, source, offset, length, supplier);
  return result < 0 ? result : positionAfterClaim(log);
}

/** Like `tryAppendParts`. @returns the stream position after the message, or a negative result. */
export function appendParts(
  log: PublicationLog,
  parts: readonly MessagePart[],
  length: number,
  supplier: ReservedValueSupplier | undefined,
): number {
  const result = tryAppendParts(log, parts, length, supplier);
  return result < 0 ? result : positionAfterClaim(log);
}

/** Like `tryClaimFrame`. @returns the stream position after the frame, or a negative result. */
export function claimFrame(log: PublicationLog, length: number): number {
  const result = tryClaimFrame(log, length);
  return result < 0 ? result : positionAfterClaim(log);
}

/** Like `tryAppendMessageExclusive`. @returns the stream position after the message, or a negative result. */
export function appendMessageExclusive(
  log: PublicationLog,
  source: PayloadSource,
  offset: number,
  length: number,
  supplier: ReservedValueSupplier | undefined,
): number {
  const result = tryAppendMessageExclusive(log, source, offset, length, supplier);
  return result < 0 ? result : positionAfterClaim(log);
}

/** Like `tryAppendPartsExclusive`. @returns the stream position after the message, or a negative result. */
export function appendPartsExclusive(
  log: PublicationLog,
  parts: readonly MessagePart[],
  length: number,
  supplier: ReservedValueSupplier | undefined,
): number {
  const result = tryAppendPartsExclusive(log, parts, length, supplier);
  return result < 0 ? result : positionAfterClaim(log);
}

/** Like `tryClaimFrameExclusive`. @returns the stream position after the frame, or a negative result. */
export function claimFrameExclusive(log: PublicationLog, length: number): number {
  const result = tryClaimFrameExclusive(log, length);
  return result < 0 ? result : positionAfterClaim(log);
}

/** Claims a range without writing a header, like a publisher that dies right after its claim. */
export function claimTail(log: PublicationLog, alignedLength: number): number {
  const result = tryClaimTail(log, alignedLength);
  return result < 0 ? result : positionAfterClaim(log);
}
