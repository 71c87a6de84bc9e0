// SPDX-License-Identifier: Apache-2.0
/** An in-memory index of recordings. A search scans only one stream, publication or feed, and decodes no entries. */
import { feedKeysOf } from '@aeron/codecs/internal';
import type { RecordingDescriptor } from './recording-descriptor.ts';
import { ownerOf } from './recording-owner.ts';

/** Selects recordings. A field that is left out matches all of them. */
export interface CatalogFilter {
  /** The minimum recording id, which need not exist. */
  readonly fromRecordingId?: number;
  /** Only lower ids match. */
  readonly beforeRecordingId?: number;
  readonly streamId?: number;
  readonly sessionId?: number;
  /** A result of `feedKeysOf`. It takes the place of `streamId`. */
  readonly feed?: string;
  /** A substring of the original channel. */
  readonly channelFragment?: string;
  /** Whether deleted and hidden recordings match too. */
  readonly includesDeleted?: boolean;
  /** A predicate on the stream id and the owner, which is evaluated without decoding the catalog entry. */
  readonly isVisible?: (recording: { readonly streamId: number; readonly owner: string | undefined }) => boolean;
}

type IndexedFields = Pick<RecordingDescriptor, 'recordingId' | 'streamId' | 'sessionId' | 'originalChannel'>;
type Row = IndexedFields & { readonly owner: string | undefined };

const ALL = '';

/** Each recording is in several lists, which are sorted by recording id. Only the key of a feed has no space. */
const listKeysOf = (row: Row): string[] => [
  ALL,
  ` ${row.streamId}`,
  ` ${row.streamId} ${row.sessionId}`,
  ...feedKeysOf(row),
];

export class CatalogIndex {
  readonly #lists = new Map<string, Row[]>();

  get count(): number {
    return this.#rowsOf({}).length;
  }

  has(recordingId: number): boolean {
    return findById(this.#rowsOf({}), recordingId) !== undefined;
  }

  /** Adds a recording that is not yet in the index. */
  add(recording: IndexedFields & Pick<RecordingDescriptor, 'sourceIdentity'>): void {
    const { recordingId, streamId, sessionId, originalChannel } = recording;
    const row = { recordingId, streamId, sessionId, originalChannel, owner: ownerOf(recording) };
    for (const key of listKeysOf(row)) {
      const rows = this.#lists.getOrInsert(key, []);
      rows.splice(lowerBoundIndex(rows, recordingId), 0, row);
    }
  }

  remove(recordingId: number): void {
    const row = findById(this.#rowsOf({}), recordingId);
    for (const key of row === undefined ? [] : listKeysOf(row)) {
      const rows = this.#lists.get(key) as Row[];
      rows.splice(lowerBoundIndex(rows, recordingId), 1);
      if (rows.length === 0) {
        this.#lists.delete(key);
      }
    }
  }

  /** The lowest matching recording id. */
  first(filter: CatalogFilter): number | undefined {
    return this.#search(filter, 1);
  }

  /** The highest matching recording id. */
  last(filter: CatalogFilter): number | undefined {
    return this.#search(filter, -1);
  }

  #search(filter: CatalogFilter, step: 1 | -1): number | undefined {
    const rows = this.#rowsOf(filter);
    const start = lowerBoundIndex(rows, filter.fromRecordingId ?? 0);
    const end = lowerBoundIndex(rows, filter.beforeRecordingId ?? Infinity);
    for (let index = step > 0 ? start : end - 1; index >= start && index < end; index += step) {
      const row = rows[index] as Row;
      if (matches(row, filter)) {
        return row.recordingId;
      }
    }
    return undefined;
  }

  #rowsOf({ feed, streamId, sessionId }: CatalogFilter): readonly Row[] {
    const streamKey = sessionId === undefined ? ` ${streamId}` : ` ${streamId} ${sessionId}`;
    return this.#lists.get(feed ?? (streamId === undefined ? ALL : streamKey)) ?? [];
  }
}

function matches(row: Row, { sessionId = row.sessionId, channelFragment = '', isVisible }: CatalogFilter): boolean {
  return row.sessionId === sessionId && row.originalChannel.includes(channelFragment) && isVisible?.(row) !== false;
}

type WithRecordingId = Pick<Row, 'recordingId'>;

/** Finds the item with this recording id, in a list that is sorted by recording id. */
export function findById<Item extends WithRecordingId>(items: readonly Item[], recordingId: number): Item | undefined {
  const item = items[lowerBoundIndex(items, recordingId)];
  return item?.recordingId === recordingId ? item : undefined;
}

/** Returns the index of the first item whose id is at least `recordingId`. The list must be sorted by id. */
export function lowerBoundIndex(items: readonly WithRecordingId[], recordingId: number): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((items[middle] as WithRecordingId).recordingId < recordingId) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}
