// SPDX-License-Identifier: Apache-2.0
/**
 * Writes and reads snapshots. All replicated state is a set of named maps with immutable values, which are called
 * sections. A snapshot takes a cheap copy of each map, and encodes the copies while the service keeps running.
 */
import { AeronError, AgentTerminationError } from '@aeron/core';
import { FORMATS, newerVersionError, parseFormatVersion, withFields } from '@aeron/core/internal';
import { decodeSnapshotValues, encode } from '@aeron/service-protocol/internal';

const FORMAT = `${FORMATS.typedSnapshot.magic}-${FORMATS.typedSnapshot.version}`;
const FORMAT_NAME_PATTERN = /^..(aeron-typed-\d+)/s;
/** The target chunk size. Members compare the hashes of their chunks, so all releases must split at the same places. */
const TARGET_CHUNK_LENGTH = 1024;
/** The maximum chunk length. It fits into one message even with the minimum term length. */
const MAX_CHUNK_LENGTH = 8000;
/** Chunks are decoded in batches, because each chunk that is read on its own would wake the archive. */
const DECODE_BATCH_LENGTH = 64 * 1024;
const CHUNK_CONTINUED_FLAG = Uint8Array.of(0);
const CHUNK_COMPLETE_FLAG = Uint8Array.of(1);

export type SectionName = readonly [kind: string, detail?: string | number, owners?: readonly string[]];
/** A named map in a snapshot. Its rows must not change after the section is created. */
export type Section = readonly [name: SectionName, rows: Iterable<readonly [key: unknown, value: unknown]>];
export type Chunks = AsyncIterable<{ readonly data: Uint8Array }> | Iterable<{ readonly data: Uint8Array }>;
export type RowLoader<Key, Value> = (key: Key, value: Value) => unknown;

/**
 * Encodes the sections lazily, as the result is iterated. The first encoded value is the format, and the last is nil.
 * Between them, each section that has rows appears as `{ section: name }`, followed by its rows as `[key, value]`. The
 * first byte of a chunk tells whether the chunk's last value continues in the next chunk.
 */
export function* writeSections(sections: readonly Section[]): Iterable<Uint8Array> {
  const chunk = new Uint8Array(MAX_CHUNK_LENGTH);
  let length = 0;
  for (const record of recordsOf(sections)) {
    let bytes = encode(record);
    if (length + bytes.length > chunk.length) {
      // Copy the bytes, because the service reuses the encoder's buffer while this generator is suspended.
      bytes = Buffer.concat([chunk.subarray(0, length), bytes]);
      for (length = 0; bytes.length > chunk.length; bytes = bytes.subarray(chunk.length)) {
        yield Buffer.concat([CHUNK_CONTINUED_FLAG, bytes.subarray(0, chunk.length)]);
      }
    }
    chunk.set(bytes, length);
    length += bytes.length;
    if (length >= TARGET_CHUNK_LENGTH || record === null) {
      yield Buffer.concat([CHUNK_COMPLETE_FLAG, chunk.subarray(0, length)]);
      length = 0;
    }
  }
}

function* recordsOf(sections: readonly Section[]): Generator<unknown> {
  yield FORMAT;
  for (const [section, rows] of sections) {
    let isFirst = true;
    for (const row of rows) {
      if (isFirst) {
        isFirst = false;
        yield { section };
      }
      yield row;
    }
  }
  yield null;
}

/** Throws for an unexpected format. A snapshot from another release is not corrupt, so it terminates the service. */
function rejectFormat(firstChunk: Uint8Array): never {
  const [, format] = FORMAT_NAME_PATTERN.exec(Buffer.from(firstChunk).toString('latin1')) ?? [];
  if (format === undefined) {
    throw new AeronError(
      'SNAPSHOT_UNUSABLE',
      withFields`the snapshot is not from a typed service: expectedFormat=${FORMAT}`,
    );
  }
  const cause = newerVersionError(FORMATS.typedSnapshot, parseFormatVersion(FORMATS.typedSnapshot, format));
  const details = withFields`format=${format} expectedFormat=${FORMAT}`;
  throw new AgentTerminationError(
    withFields`the snapshot was written by a different release of the @aeron packages: ${details}. Reinstall that release`,
    {
      cause,
    },
  );
}

/**
 * Decodes a snapshot, and passes each row to the loader of its section.
 *
 * @throws AeronError SNAPSHOT_UNUSABLE unless the chunks are a complete snapshot of a typed service;
 *   AgentTerminationError if the snapshot has the format of another release.
 */
export async function readSections(
  chunks: Chunks,
  loaderOf: (name: SectionName) => RowLoader<never, never>,
): Promise<void> {
  const formatPrefix = Buffer.concat([encode(FORMAT)]);
  const parts: Uint8Array[] = [];
  let partsLength = 0;
  let isContinued = false;
  let load: RowLoader<never, never> | undefined;
  let chunkCount = 0;
  let isComplete = false;
  const decodeParts = (): void => {
    partsLength = 0;
    for (const record of decodeSnapshotValues(Buffer.concat(parts.splice(0)))) {
      isComplete = record === null;
      if (Array.isArray(record)) {
        load?.(record[0] as never, record[1] as never);
      } else if (typeof record === 'object' && record !== null) {
        load = loaderOf((record as { readonly section: SectionName }).section);
      }
    }
  };
  for await (const { data } of chunks) {
    if (chunkCount++ === 0 && !formatPrefix.equals(data.subarray(1, 1 + formatPrefix.length))) {
      rejectFormat(data);
    }
    parts.push(data.subarray(1));
    partsLength += data.length;
    isContinued = data[0] !== CHUNK_COMPLETE_FLAG[0];
    if (!isContinued && partsLength >= DECODE_BATCH_LENGTH) {
      decodeParts();
    }
  }
  if (!isContinued) {
    decodeParts();
  }
  if (!isComplete) {
    throw new AeronError(
      'SNAPSHOT_UNUSABLE',
      withFields`the typed service's snapshot is truncated: chunkCount=${chunkCount}`,
    );
  }
}
