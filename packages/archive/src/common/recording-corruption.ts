// SPDX-License-Identifier: Apache-2.0
import type { RecordingCorruptionFlyweight } from '@aeron/codecs/internal-archive';

/** Acknowledged data that has become corrupt. The archive reports it until that data is truncated or purged. */
export interface RecordingCorruption {
  /** The corrupt recording. */
  readonly recordingId: number;
  /** The position of the first frame that is known to be corrupt. */
  readonly intactPosition: number;
  /** No data beyond this position was ever acknowledged. It is -1 if the position is unknown. */
  readonly ackedPosition: number;
  /** A description of the corruption for the operator. */
  readonly reason: string;
}

export function toCorruption(message: RecordingCorruptionFlyweight): RecordingCorruption {
  const { recordingId, intactPosition, ackedPosition, reason } = message;
  return { recordingId, intactPosition, ackedPosition, reason };
}
