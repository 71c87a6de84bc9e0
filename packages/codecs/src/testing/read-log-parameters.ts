// SPDX-License-Identifier: Apache-2.0
/** For tests: reads back the constant part of a log's metadata. */
import type { AtomicBuffer } from '@aeron/core/internal';
import * as offsets from '../logbuffer/generated/log-metadata.ts';
import type { LogBufferTypeCode } from '../logbuffer/log-buffer-descriptor.ts';
import { BOOLEAN_FIELDS, INT32_FIELDS, INT64_FIELDS, type LogParameters } from '../logbuffer/log-parameters.ts';
import {
  DATA_HEADER_SESSION_ID_OFFSET,
  DATA_HEADER_STREAM_ID_OFFSET,
  DATA_HEADER_TERM_ID_OFFSET,
  DATA_HEADER_TERM_OFFSET_OFFSET,
} from '../protocol/generated/data-header.ts';

/** Reads the parameters that `initialiseLog` wrote. `termId` and `termOffset` come from the default frame header. */
export function readLogParameters(metadata: AtomicBuffer): Required<LogParameters> {
  const header = offsets.LOG_METADATA_DEFAULT_FRAME_HEADER_OFFSET;
  const fields: Record<string, number | boolean> = {};
  for (const [field, offset] of INT32_FIELDS) {
    fields[field] = metadata.getInt32(offset);
  }
  for (const [field, offset] of INT64_FIELDS) {
    fields[field] = metadata.getRoundedInt64Unaligned(offset);
  }
  for (const [field, offset] of BOOLEAN_FIELDS) {
    fields[field] = metadata.getUint8(offset) === 1;
  }
  return {
    ...(fields as unknown as Required<LogParameters>),
    type: metadata.getUint8(offsets.LOG_METADATA_TYPE_OFFSET) as LogBufferTypeCode,
    entityTag: metadata.getBigInt64(offsets.LOG_METADATA_ENTITY_TAG_OFFSET),
    sessionId: metadata.getInt32(header + DATA_HEADER_SESSION_ID_OFFSET),
    streamId: metadata.getInt32(header + DATA_HEADER_STREAM_ID_OFFSET),
    termId: metadata.getInt32(header + DATA_HEADER_TERM_ID_OFFSET),
    termOffset: metadata.getInt32(header + DATA_HEADER_TERM_OFFSET_OFFSET),
  };
}
