// SPDX-License-Identifier: Apache-2.0
/**
 * The layout of a broadcast buffer: a power-of-two block of records as in the ring buffers, followed by three
 * positions. The transmitter first announces how far it will write (tail intent), then writes, and then moves the tail.
 *
 * @source agrona/BroadcastBufferDescriptor
 */

/** Offsets from the end of the records. */
export const TAIL_INTENT_OFFSET = 0;
export const BROADCAST_TAIL_OFFSET = 8;
/** Position of the newest record. */
export const LATEST_OFFSET = 16;
export const BROADCAST_TRAILER_LENGTH = 128;
