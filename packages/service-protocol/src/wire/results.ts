// SPDX-License-Identifier: Apache-2.0
/**
 * The encoding of the results of built-in calls. A result that has an entry for each message is encoded as arrays,
 * because field names would double its length. Only this file knows the positions in those arrays.
 */
import type { PublishResult, ReadResult } from './topic-values.ts';

export interface ResultCodec<Value> {
  /** The description of the wire format, for the reference page. */
  readonly doc: string;
  pack(result: Value): unknown;
  unpack(fields: unknown): Value;
}

type PublishFields = readonly [
  offset: number,
  ...duplicates: (readonly [index: number, offset: number, differs?: boolean])[],
];
type RecordBatchFields = readonly [offset: number, timeMs: number, fingerprint: number, records: Uint8Array];
type ReadFields = Omit<ReadResult, 'batches'> & { readonly batches: readonly RecordBatchFields[] };

/** An upper bound for the encoded length of a `RecordBatch` in bytes, not counting its records. */
export const BATCH_OVERHEAD_LENGTH = 32;

/** Returns the codec of a result that is sent unchanged. */
export function plain<Value>(doc: string): ResultCodec<Value> {
  return { doc, pack: (result) => result, unpack: (fields: Value) => fields };
}

export const EMPTY_RESULT = plain<void>('nothing');

export const PUBLISH_RESULT: ResultCodec<PublishResult> = {
  doc: '`[offset, [index, offset]…]`: the offset of the first new message, and a pair for each duplicate. A third item `true` means that the id was used for another key or value. A new message that waits outside the topic is listed as `[index, -1, false]`',
  pack: ({ offset, duplicates }): PublishFields => [
    offset,
    ...duplicates.map(({ index, offset, differs }) =>
      differs === undefined ? ([index, offset] as const) : ([index, offset, differs] as const),
    ),
  ],
  unpack: ([first, ...pairs]: PublishFields) => ({
    offset: first,
    duplicates: pairs.map(([index, offset, differs]) => ({ index, offset, differs })),
  }),
};

export const READ_RESULT: ResultCodec<ReadResult> = {
  doc: '`{ batches, start, next }`. Each item of `batches` is a record batch, which is `[offset, timeMs, fingerprint, records]`',
  pack: ({ batches, start, next }): ReadFields => ({
    batches: batches.map(({ offset, timeMs, fingerprint, records }) => [offset, timeMs, fingerprint, records]),
    start,
    next,
  }),
  unpack: ({ batches, start, next }: ReadFields) => ({
    batches: batches.map(([offset, timeMs, fingerprint, records]) => ({ offset, timeMs, fingerprint, records })),
    start,
    next,
  }),
};
