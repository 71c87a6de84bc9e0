// SPDX-License-Identifier: Apache-2.0
/** The descriptor of a recording in the catalog, and its validation. */

import { FRAME_ALIGNMENT, isTermLength, MAX_UDP_PAYLOAD_LENGTH } from '@aeron/codecs/internal';
import type { RecordingDescriptorFields, RecordingState } from '@aeron/codecs/internal-archive';

/** The `stopPosition` value of an active recording. */
export const NULL_POSITION = -1;
/** The `stopTimestamp` value of an active recording. */
export const NULL_TIMESTAMP = -1;

/** A snapshot of a catalog entry. Later changes to the recording don't affect it. */
export interface RecordingDescriptor extends RecordingDescriptorFields {
  /** Only VALID recordings are visible to clients. DELETED entries stay until the catalog is compacted. */
  readonly state: RecordingState;
}

/** Fields that a new recording does not have yet. */
type OptionalFields = 'controlSessionId' | 'correlationId' | 'recordingId' | 'stopPosition' | 'stopTimestamp';

export interface NewRecording extends Omit<RecordingDescriptorFields, OptionalFields> {
  /** Omitted for an active recording. */
  readonly stopPosition?: number;
  /** Milliseconds since the Unix epoch. Omitted for an active recording. */
  readonly stopTimestamp?: number;
}

const SEGMENT_MAX_LENGTH = 1024 * 1024 * 1024;

/** @returns the reason why the descriptor is invalid, or undefined. */
export function descriptorProblem(descriptor: RecordingDescriptorFields): string | undefined {
  const { startPosition, stopPosition, termBufferLength, segmentFileLength, mtuLength } = descriptor;
  if (!isTermLength(termBufferLength)) {
    return `termBufferLength=${termBufferLength} is not a valid term length`;
  }
  if (
    !(segmentFileLength <= SEGMENT_MAX_LENGTH && segmentFileLength > 0 && segmentFileLength % termBufferLength === 0)
  ) {
    return `segmentFileLength=${segmentFileLength} is out of range, or is not a multiple of termBufferLength=${termBufferLength}`;
  }
  if (!(mtuLength > 0 && mtuLength <= MAX_UDP_PAYLOAD_LENGTH)) {
    return `mtuLength=${mtuLength} is out of range`;
  }
  if (!isValidFramePosition(startPosition)) {
    return `startPosition=${startPosition} is not the start of a frame`;
  }
  if (stopPosition !== NULL_POSITION && !(isValidFramePosition(stopPosition) && stopPosition >= startPosition)) {
    return `stopPosition=${stopPosition} is invalid for a recording with startPosition=${startPosition}`;
  }
  return undefined;
}

function isValidFramePosition(position: number): boolean {
  return position >= 0 && position % FRAME_ALIGNMENT === 0;
}
