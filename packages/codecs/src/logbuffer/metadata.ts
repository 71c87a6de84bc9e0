// SPDX-License-Identifier: Apache-2.0
/**
 * Access to the metadata fields that are needed while a log is in use. The driver writes them, clients read them. The
 * constant parameters are in log-parameters.ts.
 *
 * @hot
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  LOG_METADATA_ACTIVE_TERM_COUNT_OFFSET,
  LOG_METADATA_ACTIVE_TRANSPORT_COUNT_OFFSET,
  LOG_METADATA_END_OF_STREAM_POSITION_OFFSET,
  LOG_METADATA_INITIAL_TERM_ID_OFFSET,
  LOG_METADATA_IS_CONNECTED_OFFSET,
  LOG_METADATA_IS_PUBLICATION_REVOKED_OFFSET,
  LOG_METADATA_LOST_PUBLISHER_POSITION_OFFSET,
  LOG_METADATA_MTU_LENGTH_OFFSET,
  LOG_METADATA_PAGE_SIZE_OFFSET,
  LOG_METADATA_TERM_LENGTH_OFFSET,
} from './generated/log-metadata.ts';

/** Whether the publication has a connected subscriber. */
export function isConnected(metadata: AtomicBuffer): boolean {
  return metadata.getInt32Volatile(LOG_METADATA_IS_CONNECTED_OFFSET) === 1;
}

export function putIsConnected(metadata: AtomicBuffer, value: boolean): void {
  metadata.putInt32Release(LOG_METADATA_IS_CONNECTED_OFFSET, value ? 1 : 0);
}

/** Number of transports that deliver the image. */
export function activeTransportCount(metadata: AtomicBuffer): number {
  return metadata.getInt32Volatile(LOG_METADATA_ACTIVE_TRANSPORT_COUNT_OFFSET);
}

export function putActiveTransportCount(metadata: AtomicBuffer, count: number): void {
  metadata.putInt32Release(LOG_METADATA_ACTIVE_TRANSPORT_COUNT_OFFSET, count);
}

/** Stream position at which the stream ends. 2^63 while the publication is open. */
export function endOfStreamPosition(metadata: AtomicBuffer): number {
  return metadata.getRoundedInt64Volatile(LOG_METADATA_END_OF_STREAM_POSITION_OFFSET);
}

/** Whether the stream has an end position. It reads only the high half, so it allocates nothing. */
export function hasEndOfStream(metadata: AtomicBuffer): boolean {
  return metadata.getInt32Volatile(LOG_METADATA_END_OF_STREAM_POSITION_OFFSET + 4) !== 0x7fffffff;
}

export function putEndOfStreamPosition(metadata: AtomicBuffer, position: number): void {
  metadata.putInt64Release(LOG_METADATA_END_OF_STREAM_POSITION_OFFSET, position);
}

/** A subscriber that joined before this position had a publisher that died without closing. 0 if none did. */
export function lostPublisherPosition(metadata: AtomicBuffer): number {
  return metadata.getRoundedInt64Volatile(LOG_METADATA_LOST_PUBLISHER_POSITION_OFFSET);
}

/** Call it before the end of the stream is written. */
export function putLostPublisherPosition(metadata: AtomicBuffer, position: number): void {
  metadata.putInt64Release(LOG_METADATA_LOST_PUBLISHER_POSITION_OFFSET, position);
}

/** Whether the publisher has revoked the publication, so that the rest of the stream is dropped. */
export function isPublicationRevoked(metadata: AtomicBuffer): boolean {
  return metadata.getUint8(LOG_METADATA_IS_PUBLICATION_REVOKED_OFFSET) === 1;
}

export function putIsPublicationRevoked(metadata: AtomicBuffer, value: boolean): void {
  metadata.putUint8(LOG_METADATA_IS_PUBLICATION_REVOKED_OFFSET, value ? 1 : 0);
}

/** Number of completed terms. It determines the active partition. */
export function activeTermCount(metadata: AtomicBuffer): number {
  return metadata.getInt32Volatile(LOG_METADATA_ACTIVE_TERM_COUNT_OFFSET);
}

export function putActiveTermCountRelease(metadata: AtomicBuffer, termCount: number): void {
  metadata.putInt32Release(LOG_METADATA_ACTIVE_TERM_COUNT_OFFSET, termCount);
}

export function casActiveTermCount(metadata: AtomicBuffer, expected: number, termCount: number): boolean {
  return metadata.compareAndSetInt32(LOG_METADATA_ACTIVE_TERM_COUNT_OFFSET, expected, termCount);
}

export function initialTermId(metadata: AtomicBuffer): number {
  return metadata.getInt32(LOG_METADATA_INITIAL_TERM_ID_OFFSET);
}

export function termLength(metadata: AtomicBuffer): number {
  return metadata.getInt32(LOG_METADATA_TERM_LENGTH_OFFSET);
}

export function mtuLength(metadata: AtomicBuffer): number {
  return metadata.getInt32(LOG_METADATA_MTU_LENGTH_OFFSET);
}

export function pageSize(metadata: AtomicBuffer): number {
  return metadata.getInt32(LOG_METADATA_PAGE_SIZE_OFFSET);
}
