// SPDX-License-Identifier: Apache-2.0
/** The name of a recording is the `alias` of its channel, so the catalog's format is Aeron's. Pure functions. */
import { ChannelUri, nameOf, type RecordingStart, skippedBytesOf } from '@aeron/codecs/internal';
import { AeronError, type ArgumentKind, parseDurationMs, withFields } from '@aeron/core/internal';

/** A channel is ASCII, and `|` ends a parameter. */
export const RECORDING_NAME: ArgumentKind = {
  expected: 'a name of 1 to 255 ASCII characters, without whitespace or |',
  accepts: (value) => typeof value === 'string' && /^[!-{}~]{1,255}$/.test(value),
};

/** A time after the start of a recording. It is a whole number with a unit, because a number is a position. */
export type Offset = `${number}${'ms' | 's' | 'm' | 'h' | 'd'}`;

export const OFFSET: ArgumentKind = {
  expected: "an offset in whole units, such as '10s' or '1500ms'",
  accepts: (value) => offsetMsOf(value) !== undefined,
};

/** @throws AeronError INVALID_ARGUMENT if the channel has another alias. */
export function withName(channel: string, name: string | undefined): string {
  const alias = name === undefined ? undefined : ChannelUri.parse(channel).get('alias');
  if (alias !== undefined && alias !== name) {
    const text = withFields`the name is stored as the channel's alias: name=${name} channel=${channel}. Remove one of them`;
    throw new AeronError('INVALID_ARGUMENT', text);
  }
  return ChannelUri.addAliasIfAbsent(channel, name);
}

/** Adds the fields that a descriptor stores in its channel. */
export function withChannelFields<Descriptor extends RecordingStart>(
  descriptor: Descriptor,
): Descriptor & { readonly name?: string; readonly skippedBytes?: number } {
  const [name, skippedBytes] = [nameOf(descriptor.originalChannel), skippedBytesOf(descriptor)];
  return { ...descriptor, ...(name !== undefined && { name }), ...(skippedBytes > 0 && { skippedBytes }) };
}

/** @returns undefined unless the value is an `Offset`. */
export function offsetMsOf(value: unknown): number | undefined {
  return typeof value === 'string' && /\D$/.test(value) ? parseDurationMs(value) : undefined;
}

/** Turns an offset into a date. It counts from the start of the oldest recording. Any other value stays. */
export function resolveOffset<Value>(
  value: Value,
  recordings: readonly { readonly recordingId: number; readonly startTimestamp: number }[],
): Exclude<Value, Offset> | Date {
  const offsetMs = offsetMsOf(value);
  const [oldest] = recordings.toSorted((a, b) => a.recordingId - b.recordingId);
  return offsetMs === undefined
    ? (value as Exclude<Value, Offset>)
    : new Date((oldest?.startTimestamp ?? 0) + offsetMs);
}
