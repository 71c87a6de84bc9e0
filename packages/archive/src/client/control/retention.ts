// SPDX-License-Identifier: Apache-2.0
/** Options and results of `applyRetention`. */
import { NULL_VALUE } from '@aeron/client/low-level';
import type { RetentionResultFlyweight } from '@aeron/codecs/internal-archive';
import {
  AeronError,
  checkArgument,
  checkOptions,
  type Duration,
  Expect,
  type OptionKinds,
  type Size,
  toByteCount,
  toMilliseconds,
} from '@aeron/core/internal';
import type { ArchiveRequestFields } from './archive-proxy.ts';

/** The retention limits for an archive's recordings. Set at least one limit. */
export interface RetentionOptions {
  /** Segments whose last write is older than this are deleted. */
  readonly maxAgeMs?: Duration | undefined;
  /** The oldest segments are deleted until all recordings together are at most this many bytes. */
  readonly maxBytes?: Size | undefined;
  /** If there are more recordings than this, stopped recordings are deleted, least recently written first. */
  readonly maxCount?: number | undefined;
  /** Only recordings of this stream are counted and deleted. Default: all streams. */
  readonly streamId?: number | undefined;
  /** Deletes nothing, and only returns what would be deleted. */
  readonly dryRun?: boolean | undefined;
}

/** The part of one recording that exceeds the retention limits. */
export interface RetentionResult {
  readonly recordingId: number;
  /** The end of the range that exceeds the retention limits. Undefined if the whole recording exceeds them. */
  readonly newStartPosition: number | undefined;
  /** Recorded bytes in the range to delete. */
  readonly deletedBytes: number;
  /** False in a dry run. Also false if a replay or another deletion still uses the recording. */
  readonly isDeleted: boolean;
}

const LIMIT_OPTION_NAMES = ['maxAgeMs', 'maxBytes', 'maxCount'] as const;
const RETENTION_OPTIONS: OptionKinds<RetentionOptions> = {
  maxAgeMs: Expect.duration,
  maxBytes: Expect.size(),
  maxCount: Expect.nonNegativeInteger,
  streamId: Expect.int32,
  dryRun: Expect.boolean,
};

/** Converts the options to request fields. @throws AeronError INVALID_ARGUMENT. */
export function retentionFields(
  options: RetentionOptions,
): Omit<ArchiveRequestFields<'RetentionRequest'>, 'correlationId'> {
  checkArgument('retention', options, Expect.record);
  checkOptions('retention', options, RETENTION_OPTIONS);
  if (LIMIT_OPTION_NAMES.every((name) => options[name] === undefined)) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      `applyRetention requires at least one of ${LIMIT_OPTION_NAMES.join(', ')}`,
    );
  }
  return {
    maxAgeMs: toMilliseconds('maxAgeMs', options.maxAgeMs) ?? NULL_VALUE,
    maxBytes: toByteCount('maxBytes', options.maxBytes) ?? NULL_VALUE,
    maxCount: options.maxCount ?? NULL_VALUE,
    applyStreamId: options.streamId !== undefined,
    streamId: options.streamId ?? 0,
    isDryRun: options.dryRun === true,
  };
}

export function retentionResultOf(message: RetentionResultFlyweight): RetentionResult {
  const { recordingId, newStartPosition, deletedBytes, isDeleted } = message;
  const start = newStartPosition === NULL_VALUE ? undefined : newStartPosition;
  return { recordingId, newStartPosition: start, deletedBytes, isDeleted };
}
