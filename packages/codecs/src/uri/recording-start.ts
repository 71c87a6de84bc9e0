// SPDX-License-Identifier: Apache-2.0
/** The gap before a recording. The recording's channel stores it, so the catalog's format is Aeron's. */
import { ChannelUri } from './channel-uri.ts';

/** A channel parameter of a recording request: the stop position of the stream's previous recording. */
export const PREVIOUS_STOP_PARAMETER = 'previous-stop';
/** The archive adds the position at which the gap ends, because retention moves the start position. */
export const RESUMED_AT_PARAMETER = 'resumed-at';

export interface RecordingStart {
  readonly originalChannel: string;
  readonly startPosition: number;
  readonly termBufferLength: number;
}

/** The position at which the publication's previous recording stopped, if this one resumes it. */
export function previousStopOf({ originalChannel }: Pick<RecordingStart, 'originalChannel'>): number | undefined {
  return parameterOf(originalChannel, PREVIOUS_STOP_PARAMETER);
}

/** The bytes of the stream that were not recorded between the previous recording and this one. */
export function skippedBytesOf(recording: RecordingStart): number {
  const end = resumedAtOf(recording) ?? recording.startPosition;
  return Math.max(end - (previousStopOf(recording) ?? end), 0);
}

/** The position at which the gap before a recording ends, if the recording resumes another one. */
export function resumedAtOf({ originalChannel }: RecordingStart): number | undefined {
  return parameterOf(originalChannel, RESUMED_AT_PARAMETER);
}

function parameterOf(channel: string, name: string): number | undefined {
  // A listing can be long, so most channels are not parsed.
  const value = channel.includes(name) ? Number(ChannelUri.parse(channel).get(name)) : Number.NaN;
  return Number.isNaN(value) ? undefined : value;
}
