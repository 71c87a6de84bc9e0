// SPDX-License-Identifier: Apache-2.0
/**
 * The uses of the timestamp in an RTT request, which every implementation echoes. See
 * docs/reference/FORMATS.md#round-trip-measurements.
 *
 *     use           sent by                    low word          high word
 *     receipt       a sender                   0                 0
 *     round-trip    a sender                   0                 its time in µs, odd
 *     mtu-probe     a sender                   the length        its id for the path
 *     clock         a receiver                 its time in ns
 *     nonce         a sender, with stream 0    random, to validate a reply path
 *     nonce         a receiver, before SETUP   random, to validate a local user
 *
 * Only the first three come back to a publication, so only they need a tag. The others are matched by their value.
 *
 * @hot
 */
import { RTT_MEASUREMENT_ECHO_TIMESTAMP_NS_OFFSET, type RttMeasurementFlyweight } from '@aeron/codecs/internal';
import type { CycleTime } from '@aeron/core/internal';

/** In a sender's replies: a larger window overruns no other receiver of the group. */
export const SENDER_PACES_FLAG = 0x20;
/** In a sender's replies: it controls congestion on the path, so the window need not. */
export const SENDER_CONTROLS_FLAG = 0x10;
/** In a receiver's replies: the reception delta holds the bytes that have arrived for the stream, modulo 2^32. */
export const RECEIVED_LENGTH_FLAG = 0x10;

const NS_PER_US = 1000;
const HIGH_WORD_OFFSET = RTT_MEASUREMENT_ECHO_TIMESTAMP_NS_OFFSET + 4;

type RttFrame = Pick<RttMeasurementFlyweight, 'buffer' | 'offset'>;

/** The use of a publication's request, or of the reply to it. */
export function timestampUse(frame: RttFrame): 'receipt' | 'round-trip' | 'mtu-probe' {
  if (probeLengthOf(frame) !== 0) {
    return 'mtu-probe';
  }
  return stampOf(frame) === 0 ? 'receipt' : 'round-trip';
}

/** Writes the timestamp of a publication's request. Without further arguments, it asks for a receipt. */
export function putTimestamp({ buffer, offset }: RttFrame, stamp = 0, probeLength = 0): void {
  buffer.putInt32(offset + RTT_MEASUREMENT_ECHO_TIMESTAMP_NS_OFFSET, probeLength);
  buffer.putInt32(offset + HIGH_WORD_OFFSET, stamp);
}

/** The time of a round-trip measurement, or the path id of an MTU probe. */
export function stampOf({ buffer, offset }: RttFrame): number {
  return buffer.getInt32(offset + HIGH_WORD_OFFSET);
}

export function probeLengthOf({ buffer, offset }: RttFrame): number {
  return buffer.getInt32(offset + RTT_MEASUREMENT_ECHO_TIMESTAMP_NS_OFFSET);
}

export function roundTripStamp(now: CycleTime): number {
  return (now.ns / NS_PER_US) | 1;
}

/** Like `roundTripStamp`, but later than `last`. */
export function nextStamp(last: number, now: CycleTime): number {
  return (last + Math.max((roundTripStamp(now) - last) | 0, 2)) | 0;
}

/** The time since `roundTripStamp` returned `stamp`. It is at least a microsecond. */
export function nsSinceStamp(stamp: number, now: CycleTime): number {
  return Math.max((roundTripStamp(now) - stamp) | 0, 1) * NS_PER_US;
}
