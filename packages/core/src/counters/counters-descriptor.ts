// SPDX-License-Identifier: Apache-2.0
/**
 * The layout of counters. Each counter has one record in the values buffer and one in the metadata buffer, both at the
 * index of its id.
 *
 *     values    +0 i64 value   +8 i64 registration id   +16 i64 owner id   +24 i64 reference id   to 128
 *     metadata  +0 i32 state   +4 i32 type id   +8 i64 free-for-reuse deadline (epoch ms)
 *               +16 key (112)   +128 i32 label length   +132 label (380)   to 512
 *
 * @source agrona/CountersReader
 */

/** The length of one counter's record in the values buffer, in bytes. */
export const COUNTER_LENGTH = 128;
/** The offset of the registration id within a counter's record in the values buffer. */
export const COUNTER_REGISTRATION_ID_OFFSET = 8;
/** The offset of the owning client's id within a counter's record in the values buffer. */
export const COUNTER_OWNER_ID_OFFSET = 16;
/** The offset of the reference id, which the owner chooses, within a counter's record in the values buffer. */
export const COUNTER_REFERENCE_ID_OFFSET = 24;

/** Length of a metadata record in bytes. */
export const COUNTER_METADATA_LENGTH = 512;
/** The offset of the type id within a counter's metadata record. */
export const COUNTER_TYPE_ID_OFFSET = 4;
/** The offset, within a metadata record, of the time (epoch ms) from which a freed counter's id can be reused. */
export const COUNTER_FREE_FOR_REUSE_DEADLINE_OFFSET = 8;
/** The offset of the key within a counter's metadata record. */
export const COUNTER_KEY_OFFSET = 16;
/** The offset of the label's length within a counter's metadata record. */
export const COUNTER_LABEL_LENGTH_OFFSET = 128;
/** The offset of the label within a counter's metadata record. */
export const COUNTER_LABEL_OFFSET = 132;
/** Length of a key in bytes. */
export const MAX_COUNTER_KEY_LENGTH = 112;
/** Maximum length of a label in bytes. */
export const MAX_COUNTER_LABEL_LENGTH = 380;

/** State of a counter. Ids are allocated in order, so all records after the first unused one are unused. */
export const CounterState = { UNUSED: 0, ALLOCATED: 1, RECLAIMED: -1 } as const;

/** The counter id that a search returns if it finds no counter. */
export const NULL_COUNTER_ID = -1;
/** Type id of counters that were allocated without one. */
export const DEFAULT_COUNTER_TYPE_ID = 0;
/** Owner id of static counters, which outlive the client that added them. */
export const STATIC_COUNTER_OWNER_ID = -1;

/** Returns the offset of a counter in the values buffer. */
export function counterOffset(counterId: number): number {
  return counterId * COUNTER_LENGTH;
}

/** Returns the offset of a counter in the metadata buffer. */
export function counterMetadataOffset(counterId: number): number {
  return counterId * COUNTER_METADATA_LENGTH;
}
