// SPDX-License-Identifier: Apache-2.0
/**
 * The layout of a broadcast buffer: a record area whose length is a power of two, followed by a trailer with three
 * positions. Records have the same format as in the ring buffers. The transmitter first announces how far it will write
 * (tail intent), then writes, and then moves the tail.
 *
 * @source agrona/BroadcastBufferDescriptor
 */

/** Byte offsets within the trailer, which follows the record area. */
export const TAIL_INTENT_OFFSET = 0;
export const BROADCAST_TAIL_OFFSET = 8;
/** The offset of the trailer field that holds the position of the newest record. */
export const LATEST_POSITION_OFFSET = 16;
export const BROADCAST_TRAILER_LENGTH = 128;
