// SPDX-License-Identifier: Apache-2.0
/** The entries of a time index, as files and responses hold them: an i64 time in ms since 1970, and an i64 position. */

export const TIME_ENTRY_LENGTH = 16;
/** The most entries in one response. They fit in one message at the minimum term length. */
export const MAX_TIME_ENTRIES = 500;
/** The time of data in a recording that has no time index. It is stored as the largest i64. */
export const UNKNOWN_TIME = Number.POSITIVE_INFINITY;

const POSITION_OFFSET = 8;
const TWO_POW_32 = 2 ** 32;
const MAX_INT64 = 2n ** 63n - 1n;

/** The data between the previous entry's position and `position` was recorded at `timeMs`. */
export interface TimeEntry {
  readonly timeMs: number;
  readonly position: number;
}

export function encodeTimeEntries(entries: readonly TimeEntry[]): Uint8Array {
  const view = new DataView(new ArrayBuffer(entries.length * TIME_ENTRY_LENGTH));
  for (const [index, entry] of entries.entries()) {
    putTimeEntry(view, index * TIME_ENTRY_LENGTH, entry.timeMs, entry.position);
  }
  return new Uint8Array(view.buffer);
}

export function putTimeEntry(view: DataView, offset: number, timeMs: number, position: number): void {
  if (timeMs === UNKNOWN_TIME) {
    view.setBigInt64(offset, MAX_INT64, true);
  } else {
    putInt64(view, offset, timeMs);
  }
  putInt64(view, offset + POSITION_OFFSET, position);
}

/**
 * Decodes the entries that continue after `position`. The bytes have no checksum, so an entry that is out of order is
 * left out. An entry that reaches beyond `endPosition` is shortened.
 */
export function decodeTimeEntries(
  bytes: Uint8Array,
  position: number,
  endPosition = Number.MAX_SAFE_INTEGER,
): TimeEntry[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const entries: TimeEntry[] = [];
  let lastPosition = position;
  for (let offset = 0; offset + TIME_ENTRY_LENGTH <= bytes.length; offset += TIME_ENTRY_LENGTH) {
    const timeMs = getInt64(view, offset);
    const nextPosition = Math.min(getInt64(view, offset + POSITION_OFFSET), endPosition);
    if (nextPosition > lastPosition) {
      entries.push({ timeMs: Number.isSafeInteger(timeMs) ? timeMs : UNKNOWN_TIME, position: nextPosition });
      lastPosition = nextPosition;
    }
  }
  return entries;
}

function getInt64(view: DataView, offset: number): number {
  return view.getUint32(offset, true) + view.getInt32(offset + 4, true) * TWO_POW_32;
}

function putInt64(view: DataView, offset: number, value: number): void {
  view.setUint32(offset, value >>> 0, true);
  view.setInt32(offset + 4, Math.floor(value / TWO_POW_32), true);
}
