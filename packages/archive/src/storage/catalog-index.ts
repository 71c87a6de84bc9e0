// SPDX-License-Identifier: Apache-2.0
/**
 * Finds the recordings that clients may see. A search for a stream looks at that stream only, and decodes no entry of
 * the catalog.
 */
import type { RecordingDescriptor } from './recording-descriptor.ts';

/** Selects recordings. A field that is left out matches all of them. */
export interface CatalogFilter {
  /** The first id of interest; need not exist. */
  readonly fromRecordingId?: number;
  readonly streamId?: number;
  readonly sessionId?: number;
  /** A part of the original channel. */
  readonly channelFragment?: string;
}

type Row = Pick<RecordingDescriptor, 'recordingId' | 'streamId' | 'sessionId' | 'originalChannel'>;

/** All its lists are sorted by recording id. */
export class CatalogIndex {
  readonly #all: Row[] = [];
  readonly #byStream = new Map<number, Row[]>();

  get count(): number {
    return this.#all.length;
  }

  has(recordingId: number): boolean {
    return findById(this.#all, recordingId) !== undefined;
  }

  /** The recording must not be in the index. */
  add({ recordingId, streamId, sessionId, originalChannel }: Row): void {
    const row = { recordingId, streamId, sessionId, originalChannel };
    const ofStream = this.#rowsOf(streamId);
    this.#byStream.set(streamId, ofStream);
    for (const rows of [this.#all, ofStream]) {
      rows.splice(indexFrom(rows, recordingId), 0, row);
    }
  }

  /** No-op if absent. */
  remove(recordingId: number): void {
    const row = findById(this.#all, recordingId);
    if (row === undefined) {
      return;
    }
    const ofStream = this.#rowsOf(row.streamId);
    for (const rows of [this.#all, ofStream]) {
      rows.splice(indexFrom(rows, recordingId), 1);
    }
    if (ofStream.length === 0) {
      this.#byStream.delete(row.streamId);
    }
  }

  /** The lowest id that matches. */
  first(filter: CatalogFilter): number | undefined {
    const rows = this.#rowsOf(filter.streamId);
    let index = indexFrom(rows, filter.fromRecordingId ?? 0);
    while (index < rows.length && !matches(rows[index] as Row, filter)) {
      index++;
    }
    return rows[index]?.recordingId;
  }

  /** The highest id that matches. */
  last(filter: CatalogFilter): number | undefined {
    return this.#rowsOf(filter.streamId).findLast((row) => matches(row, filter))?.recordingId;
  }

  #rowsOf(streamId: number | undefined): Row[] {
    return streamId === undefined ? this.#all : (this.#byStream.get(streamId) ?? []);
  }
}

function matches(
  row: Row,
  { fromRecordingId = 0, sessionId = row.sessionId, channelFragment = '' }: CatalogFilter,
): boolean {
  return (
    row.recordingId >= fromRecordingId && row.sessionId === sessionId && row.originalChannel.includes(channelFragment)
  );
}

type WithId = Pick<Row, 'recordingId'>;

/** The item with this id, in a list that is sorted by id. */
export function findById<Item extends WithId>(items: readonly Item[], recordingId: number): Item | undefined {
  const item = items[indexFrom(items, recordingId)];
  return item?.recordingId === recordingId ? item : undefined;
}

/** Index of the first item whose id is at least this one, in a list that is sorted by id. */
export function indexFrom(items: readonly WithId[], recordingId: number): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((items[middle] as WithId).recordingId < recordingId) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}
