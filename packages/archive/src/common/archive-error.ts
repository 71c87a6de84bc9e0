// SPDX-License-Identifier: Apache-2.0
/** The errors that an archive throws, and sends to its clients, when it rejects or fails a request. */
import { AeronError, type AeronErrorOptions, type MessageText, widenStrings } from '@aeron/core/internal';

interface ArchiveErrorRow {
  /** The numeric error code that the archive sends in its response. */
  readonly value: number;
  /** The situation in which the archive sends this code. */
  readonly doc: string;
  /** Advice for the user. The client appends it to the error message that the archive sent. */
  readonly advice?: string;
}

/**
 * Reasons for which an archive rejects a request, with their numbers in the protocol.
 *
 * @source aeron-archive/ArchiveException
 */
export const ARCHIVE_ERROR_CODES = /* @__PURE__ */ widenStrings({
  GENERIC: { value: 0, doc: 'An error without a specific code. See the message for details.' },
  ACTIVE_LISTING: {
    value: 1,
    doc: 'This client is already listing recordings. Only one listing can run at a time.',
    advice: 'Wait for the other listing to finish.',
  },
  ACTIVE_RECORDING: {
    value: 2,
    doc: 'The operation is not allowed while the recording is active or being replayed.',
    advice: 'Stop the recording and its replays, wait for its STOP signal, and retry.',
  },
  ACTIVE_SUBSCRIPTION: {
    value: 3,
    doc: 'The archive is already recording this channel and stream.',
    advice: 'Use the existing recording, or stop it first.',
  },
  UNKNOWN_SUBSCRIPTION: {
    value: 4,
    doc: 'The archive is not recording the given channel and stream, or the given subscription.',
    advice: 'Call listRecordingSubscriptions to see what is being recorded.',
  },
  UNKNOWN_RECORDING: {
    value: 5,
    doc: 'No recording has this id.',
    advice: "Call listRecordings to see the archive's recording ids and streams.",
  },
  UNKNOWN_REPLAY: {
    value: 6,
    doc: 'No replay has this id. Archives never send this code, because stopping an unknown replay succeeds.',
  },
  MAX_REPLAYS: {
    value: 7,
    doc: 'The maximum number of concurrent replays was reached.',
    advice: 'Retry later, or raise aeron.archive.max.concurrent.replays.',
  },
  MAX_RECORDINGS: {
    value: 8,
    doc: 'The maximum number of concurrent recordings was reached.',
    advice: 'Stop another recording, or raise aeron.archive.max.concurrent.recordings.',
  },
  INVALID_EXTENSION: {
    value: 9,
    doc: 'The publication cannot extend the recording, because their stream parameters or positions differ.',
    advice: 'Use extendRecording, which adds a matching publication.',
  },
  AUTHENTICATION_REJECTED: {
    value: 10,
    doc: "The archive rejected the client's credentials.",
    advice: "Check the client's credentialsSupplier.",
  },
  STORAGE_SPACE: {
    value: 11,
    doc: 'The archive is low on disk space.',
    advice: 'Free disk space. Unless the archive belongs to a cluster member, you can also purge old recordings.',
  },
  UNKNOWN_REPLICATION: {
    value: 12,
    doc: 'No replication has this id.',
    advice: 'Use tryStopReplication if the replication may have finished already.',
  },
  UNAUTHORISED_ACTION: {
    value: 13,
    doc: 'The client is not authorised to perform this action.',
    advice: "Check the role of the client's key, and the archive's grants and authorisation service.",
  },
  REPLICATION_CONNECTION_FAILURE: {
    value: 14,
    doc: 'The archive cannot connect to the source archive of the replication.',
    advice: 'Check that the source archive is running, and that each archive can reach the other.',
  },
  EMPTY_RECORDING: {
    value: 15,
    doc: 'The recording has no data to replay.',
    advice: 'To wait for data, follow the recording instead of replaying it.',
  },
  INVALID_POSITION: {
    value: 16,
    doc: 'The position is outside of the recording, or not the start of a frame.',
    advice: 'Use the end position of a message. It must be between getStartPosition and getMaxRecordedPosition.',
  },
} as const satisfies Readonly<Record<string, ArchiveErrorRow>>);

/** The name of an archive error code, such as `UNKNOWN_RECORDING`. */
export type ArchiveErrorCode = keyof typeof ARCHIVE_ERROR_CODES;

const ERROR_CODE_NAMES: ReadonlyMap<number, ArchiveErrorCode> = new Map(
  Object.entries(ARCHIVE_ERROR_CODES).map(([name, { value }]) => [value, name as ArchiveErrorCode]),
);

/** Returns the name of a numeric error code, or GENERIC if this version does not know the code. */
export function archiveErrorCode(value: number): ArchiveErrorCode {
  return ERROR_CODE_NAMES.get(value) ?? 'GENERIC';
}

/** The details of an {@link ArchiveError} besides its code and message. */
export interface ArchiveErrorOptions extends AeronErrorOptions {
  /** Correlation id of the failed request. -1 if unknown. */
  readonly correlationId?: number | bigint;
}

/**
 * The archive rejected or failed a request.
 *
 * @source aeron-archive/ArchiveException
 */
export class ArchiveError extends AeronError {
  override readonly name = 'ArchiveError';
  /** The reason, such as UNKNOWN_RECORDING. */
  readonly errorCode: ArchiveErrorCode;
  /** The numeric value of `errorCode` in the control protocol. */
  readonly errorCodeValue: number;
  /** Correlation id of the failed request. -1 if unknown. */
  readonly correlationId: number | bigint;

  constructor(errorCode: ArchiveErrorCode, message: MessageText, options: ArchiveErrorOptions = {}) {
    super('ARCHIVE', message, options);
    this.errorCode = errorCode;
    this.errorCodeValue = ARCHIVE_ERROR_CODES[errorCode].value;
    this.correlationId = options.correlationId ?? -1;
  }
}
