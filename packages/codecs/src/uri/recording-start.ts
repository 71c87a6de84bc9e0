// SPDX-License-Identifier: Apache-2.0
/** The feed of a recording, and the gap before it. Its channel stores both, so the catalog's format is Aeron's. */
import { ChannelUri } from './channel-uri.ts';

/** A channel parameter of a recording request: the stop position of the stream's previous recording. */
export const PREVIOUS_STOP_PARAMETER = 'previous-stop';
/** The archive adds the position at which the gap ends, because retention moves the start position. */
export const RESUMED_AT_PARAMETER = 'resumed-at';

/**
 * The `correlationId` in the entry of a recording that stopped although its stream had not ended, and no client had
 * asked for that. Java Aeron never reads the field, and an extension overwrites it.
 */
export const INTERRUPTED = -2;

/** The parameters that identify a feed. All other parameters are only tuning. */
const FEED_PARAMETERS = [/[?|]endpoint=([^|]*)/, /[?|]control=([^|]*)/, /[?|]alias=([^|]*)/];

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

export function nameOf(channel: string): string | undefined {
  // A listing can be long, so the channel is not parsed.
  return /[?|]alias=([^|]+)/.exec(channel)?.[1];
}

/** A key that is equal for the channels of one feed. */
export function feedOf(channel: string): string {
  // A catalog can be long, so the channel is not parsed.
  const media = channel.includes('aeron:ipc') ? 'ipc' : 'udp';
  return [media, ...FEED_PARAMETERS.map((pattern) => pattern.exec(channel)?.[1])].join('|');
}

/** The keys by which a reader finds a recording: its stream id and channel, and then its name, which has no `|`. */
export function feedKeysOf(recording: {
  readonly streamId: number;
  readonly originalChannel: string;
}): [string] | [string, string] {
  const key = `${recording.streamId}|${feedOf(recording.originalChannel)}`;
  const name = nameOf(recording.originalChannel);
  return name === undefined || name.includes(' ') ? [key] : [key, name];
}

function parameterOf(channel: string, name: string): number | undefined {
  // A listing can be long, so most channels are not parsed.
  const value = channel.includes(name) ? Number(ChannelUri.parse(channel).get(name)) : Number.NaN;
  return Number.isNaN(value) ? undefined : value;
}
