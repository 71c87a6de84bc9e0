// SPDX-License-Identifier: Apache-2.0
/** The gap before a recording that resumes a stream. The channel stores it, so the catalog's format is Aeron's. */
import { ChannelUri } from '@aeron/codecs/internal';

/** A channel parameter of a recording request: the stop position of the stream's previous recording. */
export const PREVIOUS_STOP_PARAMETER = 'previous-stop';

/** The bytes of the stream that are missing between the previous recording and this one. */
export function skippedBytesOf(recording: {
  readonly originalChannel: string;
  readonly startPosition: number;
}): number {
  const { originalChannel } = recording;
  // A listing can be long, so most channels are not parsed.
  const gap = originalChannel.includes(PREVIOUS_STOP_PARAMETER)
    ? ChannelUri.parse(originalChannel).get(PREVIOUS_STOP_PARAMETER)
    : undefined;
  return Math.max(recording.startPosition - Number(gap), 0) || 0;
}
