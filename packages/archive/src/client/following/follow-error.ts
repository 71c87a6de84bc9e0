// SPDX-License-Identifier: Apache-2.0
import { RegistrationError } from '@aeron/client';
import {
  AeronError,
  type AeronErrorOptions,
  isAeronError,
  type MessageText,
  widenStrings,
  withFields,
} from '@aeron/core/internal';
import { ArchiveError, type ArchiveErrorCode } from '../../common/archive-error.ts';
import type { MergeInput } from '../../common/time-merge.ts';

/**
 * The reasons why reading a recording can't continue. Java Aeron has all but the last one.
 *
 * @source aeron-archive/PersistentSubscriptionException.Reason
 */
export const FOLLOW_FAILURES = /* @__PURE__ */ widenStrings({
  GENERIC: 'An error without a specific reason. See the message for details.',
  RECORDING_NOT_FOUND: 'The archive has no recording with this id.',
  STREAM_ID_MISMATCH: "The recording's stream id differs from the live stream's.",
  INVALID_START_POSITION:
    'The recording does not contain the next position to read: the recording was truncated or purged, or never contained that position.',
  RECORDING_REWRITTEN:
    'The archive no longer contains the most recently read messages: the archive lost power, the archive was restored or replaced, or the recording was truncated.',
} as const);

/** The name of a reason why reading a recording can't continue. */
export type FollowFailure = keyof typeof FOLLOW_FAILURES;

const FAILURE_BY_ERROR_CODE: { readonly [Code in ArchiveErrorCode]?: FollowFailure } = {
  INVALID_POSITION: 'INVALID_START_POSITION',
  UNKNOWN_RECORDING: 'RECORDING_NOT_FOUND',
};

/** The archive rejects a request with these codes while it is busy, so a retry may succeed. */
const TRANSIENT_ERROR_CODES: readonly ArchiveErrorCode[] = ['MAX_REPLAYS', 'ACTIVE_LISTING'];

/**
 * Thrown if reading a recording can't continue without skipping messages.
 *
 * @source aeron-archive/PersistentSubscriptionException
 */
export class FollowError extends AeronError {
  override readonly name = 'FollowError';
  readonly reason: FollowFailure;

  constructor(reason: FollowFailure, message: MessageText, options?: AeronErrorOptions) {
    super('ARCHIVE', message, options);
    this.reason = reason;
  }
}

export function recordingRewritten(details: MessageText, advice: string): FollowError {
  const problem =
    'the archive no longer contains the most recently read messages, so continuing from the same position would skip data';
  const causes = 'The archive lost power, the archive was restored or replaced, or the recording was truncated';
  return new FollowError('RECORDING_REWRITTEN', withFields`${problem}: ${details}. ${causes}. ${advice}`);
}

export function rangeDeleted({ descriptor, firstTimeMs }: Pick<MergeInput, 'descriptor' | 'firstTimeMs'>): FollowError {
  const details = withFields`recordingId=${descriptor.recordingId} oldestTime=${new Date(firstTimeMs).toISOString()}`;
  return new FollowError(
    'INVALID_START_POSITION',
    withFields`retention or a purge has deleted the recording's messages in this range of dates: ${details}`,
  );
}

export function recordingNotFound(recordingId: number, advice?: string): FollowError {
  const adviceSuffix =
    advice === undefined
      ? ''
      : `. Retention or a purge may have deleted the recording, including unread messages. ${advice}`;
  return new FollowError('RECORDING_NOT_FOUND', `unknown recording id: ${recordingId}${adviceSuffix}`);
}

/** Converts a non-retryable error to a FollowError with `advice`. @returns undefined if it is retryable. */
export function toFatalFollowError(error: unknown, advice?: string): FollowError | undefined {
  if (error instanceof FollowError) {
    return error;
  }
  if (
    error instanceof RegistrationError ||
    isAeronError(error, 'INVALID_URI') ||
    isAeronError(error, 'INVALID_ARGUMENT')
  ) {
    return new FollowError('GENERIC', error.message, { cause: error });
  }
  if (!(error instanceof ArchiveError) || TRANSIENT_ERROR_CODES.includes(error.errorCode)) {
    return undefined;
  }
  const reason = FAILURE_BY_ERROR_CODE[error.errorCode];
  const text = reason === undefined || advice === undefined ? error.message : `${error.message} ${advice}`;
  return new FollowError(reason ?? 'GENERIC', text, { cause: error });
}
