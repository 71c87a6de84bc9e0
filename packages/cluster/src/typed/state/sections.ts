// SPDX-License-Identifier: Apache-2.0
/**
 * All replicated state is a set of named maps with immutable values. So a snapshot only has to keep their
 * pages, and can be encoded while the service goes on.
 */
import { AeronError } from '@aeron/core';
import { decodeAll, encode } from '../wire/encoding.ts';
import { PagedMap } from './paged-map.ts';

const FORMAT = 'aeron-typed-1';
/** The container writes 64 pieces in a duty cycle. Entries of the log wait for that long. */
const PIECE_LENGTH = 1024;
/** Fits a message of the shortest term. */
const MAX_PIECE_LENGTH = 8000;
const CONTINUED = Uint8Array.of(0);
const COMPLETE = Uint8Array.of(1);

/** A snapshot copies a plain map, so that must be small. */
export type Section = readonly [name: string, rows: PagedMap<unknown, unknown> | ReadonlyMap<unknown, unknown>];

/** The maps of a snapshot. Without one, all are empty. */
export class LoadedSections {
  readonly byName = new Map<string, PagedMap<unknown, unknown>>();

  get<Key, Value>(name: string): PagedMap<Key, Value> {
    return (this.byName.get(name) ?? new PagedMap()) as PagedMap<Key, Value>;
  }
}

/**
 * Keeps the rows as they are now, and encodes them as the result is read. The values are: the format, for each section
 * its name and its rows as `[key, value]`, and nil. The first byte of a piece tells whether it ends with a whole value.
 */
export function writeSections(sections: Iterable<Section>): Iterable<Uint8Array> {
  const copies = Array.from(sections)
    .filter(([, rows]) => rows.size > 0)
    .map(([name, rows]) => ({ name, pages: rows instanceof PagedMap ? rows.share() : [new Map(rows)] }));
  function* records(): Generator<unknown> {
    yield FORMAT;
    for (const { name, pages } of copies) {
      yield name;
      for (const page of pages) {
        yield* page;
      }
    }
    yield null;
  }
  return piecesOf(records());
}

function* piecesOf(records: Iterable<unknown>): Generator<Uint8Array> {
  const piece = new Uint8Array(MAX_PIECE_LENGTH);
  let length = 0;
  for (const record of records) {
    let bytes = encode(record);
    if (length + bytes.length > piece.length) {
      // A copy, because the service uses the encoder while this waits.
      bytes = Buffer.concat([piece.subarray(0, length), bytes]);
      for (length = 0; bytes.length > piece.length; bytes = bytes.subarray(piece.length)) {
        yield Buffer.concat([CONTINUED, bytes.subarray(0, piece.length)]);
      }
    }
    piece.set(bytes, length);
    length += bytes.length;
    if (length >= PIECE_LENGTH || record === null) {
      yield Buffer.concat([COMPLETE, piece.subarray(0, length)]);
      length = 0;
    }
  }
}

/** @throws AeronError SNAPSHOT_UNUSABLE unless it is a whole snapshot of a typed service. */
export async function readSections(pieces: AsyncIterable<{ readonly data: Uint8Array }>): Promise<LoadedSections> {
  const loaded = new LoadedSections();
  const start = Buffer.concat([encode(FORMAT)]);
  const parts: Uint8Array[] = [];
  let rows: PagedMap<unknown, unknown> | undefined;
  let isComplete = false;
  for await (const { data } of pieces) {
    if (rows === undefined && !start.equals(data.subarray(1, 1 + start.length))) {
      throw new AeronError(
        'SNAPSHOT_UNUSABLE',
        `the snapshot is not that of a typed service: expectedFormat=${FORMAT}`,
      );
    }
    rows ??= new PagedMap();
    parts.push(Buffer.from(data.subarray(1)));
    for (const record of data[0] === COMPLETE[0] ? decodeAll(Buffer.concat(parts.splice(0))) : []) {
      isComplete = record === null;
      if (typeof record === 'string') {
        rows = new PagedMap();
        loaded.byName.set(record, rows);
      } else if (Array.isArray(record)) {
        rows.set(record[0], record[1]);
      }
    }
  }
  if (!isComplete) {
    throw new AeronError(
      'SNAPSHOT_UNUSABLE',
      `the snapshot of the typed service ends early: sections=${loaded.byName.size}`,
    );
  }
  return loaded;
}
