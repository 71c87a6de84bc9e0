// SPDX-License-Identifier: Apache-2.0
/**
 * The reasons why an archive rejects or fails a request. The server throws these errors, and its clients get them back.
 */
import { AeronError, type AeronErrorOptions, type MessageText, widenStrings } from '@aeron/core/internal';

interface ArchiveErrorRow {
  /** The number in the responses of the archive. */
  readonly value: number;
  /** The situation in which the archive sends this code. */
  readonly doc: string;
  /** Advice for the user. The client adds it to the message of the archive. */
  readonly advice?: string;
}

/**
 * Reasons for which an archive rejects a request, with their numbers in the protocol.
 *
 * @source aeron-archive/ArchiveException
 */
export const ARCHIVE_ERROR_CODES = /* @__PURE__ */ widenStrings({
  GENERIC: { value: 0, doc: 'Everything that has no code of its own. The message says what.' },
  ACTIVE_LISTING: {
    value: 1,
    doc: 'This client is already listing recordings. One listing at a time.',
    advice: 'Wait for the other listing to end.',
  },
  ACTIVE_RECORDING: {
    value: 2,
    doc: 'The recording is active, or is being replayed, and must not be.',
    advice: 'Stop the recording and its replays, wait for its STOP signal, and try again.',
  },
  ACTIVE_SUBSCRIPTION: {
    value: 3,
    doc: 'The archive already records this channel and stream.',
    advice: 'Use that recording, or stop it first.',
  },
  UNKNOWN_SUBSCRIPTION: {
    value: 4,
    doc: 'The archive does not record this channel and stream, or this subscription.',
    advice: 'listRecordingSubscriptions shows what is being recorded.',
  },
  UNKNOWN_RECORDING: {
    value: 5,
    doc: 'No recording has this id.',
    advice: 'listRecordings shows the ids and streams that the archive has.',
  },
  UNKNOWN_REPLAY: {
    value: 6,
    doc: 'No replay has this id. Archives do not send it: stopping an unknown replay succeeds.',
  },
  MAX_REPLAYS: {
    value: 7,
    doc: 'As many replays as the archive allows are running.',
    advice: 'Try again later, or raise aeron.archive.max.concurrent.replays.',
  },
  MAX_RECORDINGS: {
    value: 8,
    doc: 'As many recordings as the archive allows are running.',
    advice: 'Stop another recording, or raise aeron.archive.max.concurrent.recordings.',
  },
  INVALID_EXTENSION: {
    value: 9,
    doc: 'The publication does not continue the recording that it was to extend.',
    advice: 'extendRecording adds a publication that fits.',
  },
  AUTHENTICATION_REJECTED: {
    value: 10,
    doc: 'The archive does not accept the credentials of the client.',
    advice: 'Check the credentialsSupplier of the client.',
  },
  STORAGE_SPACE: {
    value: 11,
    doc: 'The disk of the archive has too little space.',
    advice: 'Free disk space. Unless the archive is that of a cluster member, you can also purge old recordings.',
  },
  UNKNOWN_REPLICATION: {
    value: 12,
    doc: 'No replication has this id.',
    advice: 'Use tryStopReplication if it may have ended.',
  },
  UNAUTHORISED_ACTION: {
    value: 13,
    doc: 'The client may not do this.',
    advice:
      'The rights come from the key of the client, and from the grants and the authorisation service of the archive.',
  },
  REPLICATION_CONNECTION_FAILURE: {
    value: 14,
    doc: 'The archive can’t connect to the archive that it replicates from.',
    advice: 'Check that the source archive is running, and that each archive can reach the other.',
  },
  EMPTY_RECORDING: {
    value: 15,
    doc: 'The recording has no data to replay.',
    advice: 'Follow the recording to wait for data.',
  },
  INVALID_POSITION: {
    value: 16,
    doc: 'The position is outside of the recording, or not the start of a frame.',
    advice: 'Use the end of a message between getStartPosition and getMaxRecordedPosition.',
  },
} as const satisfies Readonly<Record<string, ArchiveErrorRow>>);

/** Name of a reason. */
export type ArchiveErrorCode = keyof typeof ARCHIVE_ERROR_CODES;

const NAMES: ReadonlyMap<number, ArchiveErrorCode> = new Map(
  Object.entries(ARCHIVE_ERROR_CODES).map(([name, { value }]) => [value, name as ArchiveErrorCode]),
);

/** @returns GENERIC for a number that this version does not know. */
export function archiveErrorCode(value: number): ArchiveErrorCode {
  return NAMES.get(value) ?? 'GENERIC';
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
  /** The number that stands for the reason in the protocol. */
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
