// SPDX-License-Identifier: Apache-2.0
/**
 * How the results of built-in calls travel. Those that have an entry for each message are arrays on the wire, because
 * names would double their length. Only this file knows the positions in those arrays.
 */
import type { PublishResult, ReadResult, TakeResult } from './topic-values.ts';

export interface ResultCodec<Value> {
  /** Describes the form on the wire, for the reference page. */
  readonly doc: string;
  pack(result: Value): unknown;
  unpack(fields: unknown): Value;
}

type PublishFields = readonly [offset: number, ...duplicates: (readonly [index: number, offset: number])[]];
type RunFields = readonly [offset: number, timeMs: number, fingerprint: number, records: Uint8Array];
type ReadFields = Omit<ReadResult, 'runs'> & { readonly runs: readonly RunFields[] };
type TakenFields = readonly [lease: number, offset: number, timeMs: number, deliveryCount: number, record: Uint8Array];
type LeaseFields = readonly [lease: number, offset: number, isSentBack: boolean, deliveryCount: number];
type TakeFields = Omit<TakeResult, 'messages' | 'unread'> & {
  readonly messages: readonly TakenFields[];
  readonly unread: readonly LeaseFields[];
};

/** Upper bounds for the fields of a run and of a taken message, besides their records. */
export const RUN_LENGTH = 32;
export const TAKEN_LENGTH = 42;

/** A result that travels as it is. */
export function plain<Value>(doc: string): ResultCodec<Value> {
  return { doc, pack: (result) => result, unpack: (fields: Value) => fields };
}

export const NOTHING = plain<void>('nothing');

export const PUBLISH_RESULT: ResultCodec<PublishResult> = {
  doc: '`[offset, [index, offset]…]`: the offset of the first new message, and a pair for each duplicate',
  pack: ({ offset, duplicates }): PublishFields => [
    offset,
    ...duplicates.map((each) => [each.index, each.offset] as const),
  ],
  unpack: ([first, ...pairs]: PublishFields) => ({
    offset: first,
    duplicates: pairs.map(([index, offset]) => ({ index, offset })),
  }),
};

export const READ_RESULT: ResultCodec<ReadResult> = {
  doc: '`{ runs, start, next }`. Each run is `[offset, timeMs, fingerprint, records]`',
  pack: ({ runs, start, next }): ReadFields => ({
    runs: runs.map(({ offset, timeMs, fingerprint, records }) => [offset, timeMs, fingerprint, records]),
    start,
    next,
  }),
  unpack: ({ runs, start, next }: ReadFields) => ({
    runs: runs.map(([offset, timeMs, fingerprint, records]) => ({ offset, timeMs, fingerprint, records })),
    start,
    next,
  }),
};

export const TAKE_RESULT: ResultCodec<TakeResult> = {
  doc: '`{ messages, unread, hidden, refusal, hasMore, lost }`. Each message is `[lease, offset, timeMs, deliveryCount, record]`. The worker returns each `[lease, offset, isSentBack, deliveryCount]` of `unread`, and reports the leases in `hidden` as done',
  pack: ({ messages, unread, ...rest }): TakeFields => ({
    messages: messages.map((each) => [each.lease, each.offset, each.timeMs, each.deliveryCount, each.record]),
    unread: unread.map((each) => [each.lease, each.offset, each.isSentBack, each.deliveryCount]),
    ...rest,
  }),
  unpack: ({ messages, unread, ...rest }: TakeFields) => ({
    messages: messages.map(([lease, offset, timeMs, deliveryCount, record]) => ({
      lease,
      offset,
      timeMs,
      deliveryCount,
      record,
    })),
    unread: unread.map(([lease, offset, isSentBack, deliveryCount]) => ({ lease, offset, isSentBack, deliveryCount })),
    ...rest,
  }),
};
