// SPDX-License-Identifier: Apache-2.0
/** Options and results of `applyRetention`. */
import { NULL_VALUE } from '@aeron/client/low-level';
import type { RetentionResultFlyweight } from '@aeron/codecs/internal-archive';
import { AeronError, bytesOf, type Duration, millisecondsOf, type Size } from '@aeron/core/internal';
import type { ArchiveRequestFields } from './archive-proxy.ts';

/** The limits of an archive's data. Give at least one. */
export interface RetentionOptions {
  /** Segments whose last write is older than this are deleted. */
  readonly maxAgeMs?: Duration | undefined;
  /** The oldest segments are deleted until all recordings together have at most this many bytes. */
  readonly maxBytes?: Size | undefined;
  /** While there are more recordings than this, the recordings that stopped first are deleted. */
  readonly maxCount?: number | undefined;
  /** Only recordings of this stream are counted and deleted. Default: all streams. */
  readonly streamId?: number | undefined;
  /** Deletes nothing, and only returns what is beyond the limits. */
  readonly dryRun?: boolean | undefined;
}

/** The part of one recording that is beyond the limits. */
export interface RetentionResult {
  readonly recordingId: number;
  /** The end of the part that is beyond the limits. Undefined if the whole recording is beyond the limits. */
  readonly newStartPosition: number | undefined;
  /** Recorded bytes in the part. */
  readonly deletedBytes: number;
  /**
   * Whether the data was deleted. False in a dry run. Also false if a replay or another deletion still uses the
   * recording.
   */
  readonly isDeleted: boolean;
}

const LIMITS = ['maxAgeMs', 'maxBytes', 'maxCount'] as const;
const OPTIONS: readonly string[] = [...LIMITS, 'streamId', 'dryRun'];

/**
 * Converts the options to the fields of the request. It checks them strictly, because a misspelt `dryRun` or a NaN
 * would delete data.
 *
 * @throws AeronError INVALID_ARGUMENT.
 */
export function retentionFields(
  options: RetentionOptions,
): Omit<ArchiveRequestFields<'RetentionRequest'>, 'correlationId'> {
  const { streamId = 0, dryRun } = options;
  const limits = {
    maxAgeMs: millisecondsOf('maxAgeMs', options.maxAgeMs),
    maxBytes: bytesOf('maxBytes', options.maxBytes),
    maxCount: options.maxCount,
  };
  const { maxAgeMs = NULL_VALUE, maxBytes = NULL_VALUE, maxCount = NULL_VALUE } = limits;
  for (const name of Object.keys(options)) {
    check(OPTIONS.includes(name), `unknown option: name=${name} known=${OPTIONS.join(',')}`);
  }
  for (const name of LIMITS) {
    const { [name]: limit = 0 } = limits;
    check(Number.isSafeInteger(limit) && limit >= 0, `limit must be a whole number, 0 or more: ${name}=${limit}`);
  }
  check(
    LIMITS.some((name) => options[name] !== undefined),
    `give at least one of ${LIMITS.join(', ')}`,
  );
  check(streamId === (streamId | 0), `stream id must be an int32: streamId=${streamId}`);
  const applyStreamId = options.streamId !== undefined;
  return { maxAgeMs, maxBytes, maxCount, applyStreamId, streamId, isDryRun: Boolean(dryRun) };
}

export function retentionResultOf(message: RetentionResultFlyweight): RetentionResult {
  const { recordingId, newStartPosition, deletedBytes, isDeleted } = message;
  return {
    recordingId,
    newStartPosition: newStartPosition === NULL_VALUE ? undefined : newStartPosition,
    deletedBytes,
    isDeleted,
  };
}

function check(isValid: boolean, problem: string): void {
  if (!isValid) {
    throw new AeronError('INVALID_ARGUMENT', `applyRetention: ${problem}`);
  }
}
