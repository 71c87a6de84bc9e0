// SPDX-License-Identifier: Apache-2.0
/** Parses the setting `aeron.archive.retention.stream.max.bytes`, whose entries are like `1001:200m`. */
import { INT32_MAX, parseSize } from '@aeron/core/internal';

function parseEntry(entry: string): readonly [streamId: number, maxBytes: number] | undefined {
  const [, streamId, size = ''] = /^(-?\d{1,10}):(.*)$/.exec(entry) ?? [];
  const maxBytes = parseSize(size);
  return maxBytes === undefined || Math.abs(Number(streamId)) > INT32_MAX ? undefined : [Number(streamId), maxBytes];
}

/** The disk limits by stream id. */
export function streamLimits(entries: readonly string[] = []): ReadonlyMap<number, number> {
  return new Map(entries.map(parseEntry).filter((entry) => entry !== undefined));
}

export function streamLimitsProblem(entries: readonly string[] = []): string | undefined {
  const streamIds = entries.map((entry) => parseEntry(entry)?.[0]);
  const invalid = entries.find((_, i) => streamIds[i] === undefined || streamIds.indexOf(streamIds[i]) < i);
  return invalid === undefined
    ? undefined
    : `aeron.archive.retention.stream.max.bytes has an invalid or repeated entry: ${invalid}. Give each stream one entry, such as 1001:200m`;
}
