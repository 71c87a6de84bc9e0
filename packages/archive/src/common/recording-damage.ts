// SPDX-License-Identifier: Apache-2.0
/** Damage that an archive has found in a recording. */
import type { RecordingCorruptionFlyweight } from '@aeron/codecs/internal-archive';

/** Confirmed data that is not intact any more. It is reported until it is truncated or purged. */
export interface RecordingCorruption {
  /** The damaged recording. */
  readonly recordingId: number;
  /** The position of the first frame that is known to be damaged. */
  readonly intactPosition: number;
  /** No data beyond this position was ever confirmed. It is -1 if the position is unknown. */
  readonly ackedPosition: number;
  /** A description of the damage for the operator. */
  readonly reason: string;
}

export function toCorruption({
  recordingId,
  intactPosition,
  ackedPosition,
  reason,
}: RecordingCorruptionFlyweight): RecordingCorruption {
  return { recordingId, intactPosition, ackedPosition, reason };
}
