// SPDX-License-Identifier: Apache-2.0
/** The constant part of a log's metadata. The driver writes this part once, before announcing the log to clients. */
import { type AtomicBuffer, INT64_MAX_AS_NUMBER } from '@aeron/core/internal';
import {
  DATA_HEADER_FLAGS_OFFSET,
  DATA_HEADER_BLOCK_LENGTH as DATA_HEADER_LENGTH,
  DATA_HEADER_SESSION_ID_OFFSET,
  DATA_HEADER_STREAM_ID_OFFSET,
  DATA_HEADER_TERM_ID_OFFSET,
  DATA_HEADER_TERM_OFFSET_OFFSET,
  DATA_HEADER_TYPE_OFFSET,
} from '../protocol/generated/data-header.ts';
import { DATA_FRAME_TYPE, UNFRAGMENTED } from './frame-descriptor.ts';
import * as offsets from './generated/log-metadata.ts';
import { LogBufferType, type LogBufferTypeCode } from './log-buffer-descriptor.ts';
import { putEndOfStreamPosition } from './metadata.ts';
import { initialiseTails } from './tail.ts';

/** Parameters of a log and its stream. Lengths are in bytes, times in ns. A missing parameter is written as 0. */
export interface LogParameters extends Partial<NumberFields>, Partial<BooleanFields> {
  readonly type: LogBufferTypeCode;
  readonly sessionId: number;
  readonly streamId: number;
  /** Registration id of the publication, or correlation id of the image. */
  readonly correlationId: number;
  readonly initialTermId: number;
  /** The term at which the log starts. Differs from the initial term id if the publication has a start position. */
  readonly termId: number;
  /** The byte offset at which the log starts, within the term `termId`. */
  readonly termOffset: number;
  readonly termLength: number;
  readonly mtuLength: number;
  readonly pageSize: number;
  readonly entityTag?: bigint;
}

type NumberFields = Readonly<Record<(typeof INT32_FIELDS | typeof INT64_FIELDS)[number][0], number>>;
type BooleanFields = Readonly<Record<(typeof BOOLEAN_FIELDS)[number][0], boolean>>;

export const INT32_FIELDS = [
  ['initialTermId', offsets.LOG_METADATA_INITIAL_TERM_ID_OFFSET],
  ['termLength', offsets.LOG_METADATA_TERM_LENGTH_OFFSET],
  ['mtuLength', offsets.LOG_METADATA_MTU_LENGTH_OFFSET],
  ['pageSize', offsets.LOG_METADATA_PAGE_SIZE_OFFSET],
  ['publicationWindowLength', offsets.LOG_METADATA_PUBLICATION_WINDOW_LENGTH_OFFSET],
  ['receiverWindowLength', offsets.LOG_METADATA_RECEIVER_WINDOW_LENGTH_OFFSET],
  ['socketSndbufLength', offsets.LOG_METADATA_SOCKET_SNDBUF_LENGTH_OFFSET],
  ['osDefaultSocketSndbufLength', offsets.LOG_METADATA_OS_DEFAULT_SOCKET_SNDBUF_LENGTH_OFFSET],
  ['osMaxSocketSndbufLength', offsets.LOG_METADATA_OS_MAX_SOCKET_SNDBUF_LENGTH_OFFSET],
  ['socketRcvbufLength', offsets.LOG_METADATA_SOCKET_RCVBUF_LENGTH_OFFSET],
  ['osDefaultSocketRcvbufLength', offsets.LOG_METADATA_OS_DEFAULT_SOCKET_RCVBUF_LENGTH_OFFSET],
  ['osMaxSocketRcvbufLength', offsets.LOG_METADATA_OS_MAX_SOCKET_RCVBUF_LENGTH_OFFSET],
  ['maxResend', offsets.LOG_METADATA_MAX_RESEND_OFFSET],
] as const;

export const INT64_FIELDS = [
  ['correlationId', offsets.LOG_METADATA_CORRELATION_ID_OFFSET],
  ['responseCorrelationId', offsets.LOG_METADATA_RESPONSE_CORRELATION_ID_OFFSET],
  ['lingerTimeoutNs', offsets.LOG_METADATA_LINGER_TIMEOUT_NS_OFFSET],
  ['untetheredWindowLimitTimeoutNs', offsets.LOG_METADATA_UNTETHERED_WINDOW_LIMIT_TIMEOUT_NS_OFFSET],
  ['untetheredLingerTimeoutNs', offsets.LOG_METADATA_UNTETHERED_LINGER_TIMEOUT_NS_OFFSET],
  ['untetheredRestingTimeoutNs', offsets.LOG_METADATA_UNTETHERED_RESTING_TIMEOUT_NS_OFFSET],
] as const;

export const BOOLEAN_FIELDS = [
  ['group', offsets.LOG_METADATA_GROUP_OFFSET],
  ['isResponse', offsets.LOG_METADATA_IS_RESPONSE_OFFSET],
  ['rejoin', offsets.LOG_METADATA_REJOIN_OFFSET],
  ['reliable', offsets.LOG_METADATA_RELIABLE_OFFSET],
  ['sparse', offsets.LOG_METADATA_SPARSE_OFFSET],
  ['signalEos', offsets.LOG_METADATA_SIGNAL_EOS_OFFSET],
  ['spiesSimulateConnection', offsets.LOG_METADATA_SPIES_SIMULATE_CONNECTION_OFFSET],
  ['tether', offsets.LOG_METADATA_TETHER_OFFSET],
] as const;

/**
 * Initialises the metadata of a new, zeroed log. The end-of-stream position is written last, with release ordering:
 * once that position is not 0, all other fields are valid.
 */
export function initialiseLog(metadata: AtomicBuffer, parameters: LogParameters): void {
  for (const [field, offset] of INT32_FIELDS) {
    metadata.putInt32(offset, parameters[field] ?? 0);
  }
  for (const [field, offset] of INT64_FIELDS) {
    metadata.putInt64Unaligned(offset, parameters[field] ?? 0);
  }
  for (const [field, offset] of BOOLEAN_FIELDS) {
    metadata.putUint8(offset, parameters[field] ? 1 : 0);
  }
  metadata.putBigInt64(offsets.LOG_METADATA_ENTITY_TAG_OFFSET, parameters.entityTag ?? 0n);
  metadata.putUint8(offsets.LOG_METADATA_IS_PUBLICATION_REVOKED_OFFSET, 0);
  metadata.putUint8(offsets.LOG_METADATA_TYPE_OFFSET, parameters.type);
  putDefaultFrameHeader(metadata, parameters);
  if (parameters.type !== LogBufferType.PUBLICATION_IMAGE) {
    initialiseTails(metadata, parameters.initialTermId, parameters.termId, parameters.termOffset);
  }
  putEndOfStreamPosition(metadata, INT64_MAX_AS_NUMBER);
}

// Writes the default frame header, with the initial term id and the start offset, as Java Aeron does.
function putDefaultFrameHeader(metadata: AtomicBuffer, parameters: LogParameters): void {
  const header = offsets.LOG_METADATA_DEFAULT_FRAME_HEADER_OFFSET;
  metadata.putInt32(offsets.LOG_METADATA_DEFAULT_FRAME_HEADER_LENGTH_OFFSET, DATA_HEADER_LENGTH);
  metadata.setMemory(header, DATA_HEADER_LENGTH, 0);
  metadata.putUint8(header + DATA_HEADER_FLAGS_OFFSET, UNFRAGMENTED);
  metadata.putUint16(header + DATA_HEADER_TYPE_OFFSET, DATA_FRAME_TYPE);
  metadata.putInt32(header + DATA_HEADER_TERM_OFFSET_OFFSET, parameters.termOffset);
  metadata.putInt32(header + DATA_HEADER_SESSION_ID_OFFSET, parameters.sessionId);
  metadata.putInt32(header + DATA_HEADER_STREAM_ID_OFFSET, parameters.streamId);
  metadata.putInt32(header + DATA_HEADER_TERM_ID_OFFSET, parameters.initialTermId);
}

/** Copies the log's default frame header to `offset` of a term. The driver uses this for padding frames. */
export function applyDefaultHeader(metadata: AtomicBuffer, termBuffer: AtomicBuffer, offset: number): void {
  termBuffer.putBytes(offset, metadata, offsets.LOG_METADATA_DEFAULT_FRAME_HEADER_OFFSET, DATA_HEADER_LENGTH);
}
