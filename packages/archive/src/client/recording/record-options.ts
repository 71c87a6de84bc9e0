// SPDX-License-Identifier: Apache-2.0
import { SourceLocation } from '@aeron/codecs/archive';
import type { ArchiveWaitOptions } from '../archive-operations.ts';

/** The location of the publication to record: the archive's media driver, or another one. */
export type SourceLocationName = keyof typeof SourceLocation;

/** The options of a recording. */
export interface RecordOptions extends ArchiveWaitOptions {
  /**
   * Whether the archive stops listening when the first recording ends. Default false: it also records the next
   * publisher.
   */
  readonly autoStop?: boolean | undefined;
}

/** The fields that all requests to record have. */
export function recordFields(
  channel: string,
  streamId: number,
  sourceLocation: SourceLocationName,
  { autoStop = false }: RecordOptions,
) {
  return { channel, streamId, sourceLocation: SourceLocation[sourceLocation], autoStop };
}
