// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps credentials and tokens out of the event log, by overwriting them with zeros in the event record. The schema id
 * and template id of an SBE message determine which field contains them. If a message can't be parsed, the rest of it
 * is overwritten. All fragments after the first are always overwritten, because they have no SBE header.
 */

import type { AtomicBuffer } from '@aeron/core/internal';
import { FRAME_ALIGNMENT } from '../logbuffer/frame-descriptor.ts';
import { FrameType } from '../protocol/frame-type.ts';
import {
  DATA_HEADER_BLOCK_LENGTH,
  FRAME_HEADER_FLAGS_OFFSET,
  FRAME_HEADER_TYPE_OFFSET,
} from '../protocol/generated/index.ts';

const SBE_HEADER_LENGTH = 8;
const LENGTH_PREFIX_BYTES = 4;
const BEGIN_FLAG = 0x80;
const REDACT_ALL_VAR_DATA = -1;

const ARCHIVE_SCHEMA = 101;
const CLUSTER_SCHEMA = 111;

/** Index of the variable-length field with credentials, by schema and template. */
const CREDENTIALS_FIELD_INDEXES: ReadonlyMap<number, number> = new Map(
  [
    { schema: ARCHIVE_SCHEMA, template: 58, field: 1 }, // AuthConnectRequest
    { schema: ARCHIVE_SCHEMA, template: 59, field: 0 }, // Challenge
    { schema: ARCHIVE_SCHEMA, template: 60, field: 0 }, // ChallengeResponse
    { schema: ARCHIVE_SCHEMA, template: 66, field: 3 }, // ReplicateRequest2
    { schema: CLUSTER_SCHEMA, template: 3, field: 1 }, // SessionConnectRequest
    { schema: CLUSTER_SCHEMA, template: 7, field: 0 }, // Challenge
    { schema: CLUSTER_SCHEMA, template: 8, field: 0 }, // ChallengeResponse
    { schema: CLUSTER_SCHEMA, template: 77, field: 1 }, // BackupQuery
    { schema: CLUSTER_SCHEMA, template: 79, field: 1 }, // HeartbeatRequest
    // StandbySnapshot, whose variable-length fields follow a repeating group
    { schema: CLUSTER_SCHEMA, template: 81, field: REDACT_ALL_VAR_DATA },
  ].map(({ schema, template, field }) => [schemaTemplateKey(schema, template), field]),
);

function schemaTemplateKey(schema: number, template: number): number {
  return schema * 0x1_0000 + template;
}

/** Overwrites the credentials of an SBE message. @param length how many bytes of the message are in `buffer`. */
export function redactCredentials(buffer: AtomicBuffer, offset: number, length: number): void {
  if (length < SBE_HEADER_LENGTH) {
    return;
  }
  const field = CREDENTIALS_FIELD_INDEXES.get(
    schemaTemplateKey(buffer.getUint16(offset + 4), buffer.getUint16(offset + 2)),
  );
  if (field === undefined) {
    return;
  }
  const end = offset + length;
  let position = offset + SBE_HEADER_LENGTH + buffer.getUint16(offset);
  for (let index = 0; field !== REDACT_ALL_VAR_DATA; index++) {
    if (position + LENGTH_PREFIX_BYTES > end) {
      return; // the field is missing, or was truncated from the event record
    }
    const valueOffset = position + LENGTH_PREFIX_BYTES;
    const valueEnd = valueOffset + buffer.view.getUint32(position, true);
    if (index === field || valueEnd > end) {
      zeroFill(buffer, valueOffset, Math.min(valueEnd, end));
      return;
    }
    position = valueEnd;
  }
  zeroFill(buffer, position, end);
}

/**
 * Overwrites the credentials in the frames of a datagram.
 * @param length the number of bytes of the datagram that are available in `buffer`.
 */
export function redactFrameSecrets(buffer: AtomicBuffer, offset: number, length: number): void {
  const end = offset + length;
  let position = offset;
  while (position + DATA_HEADER_BLOCK_LENGTH < end) {
    const type = buffer.getUint16(position + FRAME_HEADER_TYPE_OFFSET);
    const frameLength = buffer.getInt32(position);
    if (type !== FrameType.DATA) {
      return; // no secrets follow: padding has no payload, and a control frame is alone in its datagram
    }
    const payloadOffset = position + DATA_HEADER_BLOCK_LENGTH;
    const isCompleteFrame = frameLength > DATA_HEADER_BLOCK_LENGTH && frameLength <= end - position;
    const payloadEnd = isCompleteFrame ? position + frameLength : end;
    if ((buffer.getUint8(position + FRAME_HEADER_FLAGS_OFFSET) & BEGIN_FLAG) === 0) {
      zeroFill(buffer, payloadOffset, payloadEnd);
    } else {
      redactCredentials(buffer, payloadOffset, payloadEnd - payloadOffset);
    }
    position += isCompleteFrame ? (frameLength + FRAME_ALIGNMENT - 1) & ~(FRAME_ALIGNMENT - 1) : end;
  }
}

function zeroFill(buffer: AtomicBuffer, from: number, to: number): void {
  if (to > from) {
    buffer.setMemory(from, to - from, 0);
  }
}
