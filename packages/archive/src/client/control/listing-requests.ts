// SPDX-License-Identifier: Apache-2.0
/**
 * Defines the listing requests: those whose response is a sequence of items, called descriptors. An archive responds to
 * most listings with one descriptor per match. While it is sending one listing, it rejects any other listing.
 */

import type { PositionReport } from '../../common/position-report.ts';
import type { RecordingCorruption } from '../../common/recording-corruption.ts';
import type { ArchiveRequestFields, ArchiveRequestName } from './archive-proxy.ts';
import type { RecordingDescriptor, RecordingSubscriptionDescriptor } from './recording-descriptor.ts';
import type { RetentionResult } from './retention.ts';

interface DescriptorByRequest {
  /** This request is not a listing, but its single `PositionReport` is returned as a descriptor. */
  AwaitPositionRequest: PositionReport;
  ReadFileRequest: Uint8Array;
  ReadTimesRequest: Uint8Array;
  ListCorruptionRequest: RecordingCorruption;
  VerifyRecordingRequest: RecordingCorruption;
  RetentionRequest: RetentionResult;
  ListRecordingRequest: RecordingDescriptor;
  ListRecordingsRequest: RecordingDescriptor;
  ListRecordingsForUriRequest: RecordingDescriptor;
  ListRecordingSubscriptionsRequest: RecordingSubscriptionDescriptor;
}

/** The type that the archive sends for each match; `never` for a request that is not a listing. */
export type DescriptorOf<Name extends ArchiveRequestName> = Name extends keyof DescriptorByRequest
  ? DescriptorByRequest[Name]
  : never;

const DESCRIPTOR_LIMIT_BY_REQUEST: {
  readonly [Name in ArchiveRequestName]?: (fields: ArchiveRequestFields<Name>) => number | undefined;
} = {
  ListRecordingRequest: () => 1,
  ListRecordingsRequest: ({ recordCount }) => recordCount,
  ListRecordingsForUriRequest: ({ recordCount }) => recordCount,
  ListRecordingSubscriptionsRequest: ({ subscriptionCount }) => subscriptionCount,
  RetentionRequest: ({ maxAgeMs, maxBytes, maxCount }) =>
    Math.max(maxAgeMs, maxBytes, maxCount) < 0 ? undefined : Number.POSITIVE_INFINITY,
  ListCorruptionRequest: ({ maxCount }) => (maxCount > 0 ? Number.POSITIVE_INFINITY : undefined),
  VerifyRecordingRequest: () => Number.POSITIVE_INFINITY,
  ReadFileRequest: ({ length }) => Math.max(length, 1) + 1, // an upper bound, because each chunk has at least one byte
  ReadTimesRequest: () => Number.POSITIVE_INFINITY,
  UpdateChannelRequest: () => Number.POSITIVE_INFINITY,
};

/** The maximum number of descriptors in a request's response; undefined if the request is not a listing. */
export function maxDescriptorCount<Name extends ArchiveRequestName>(
  name: Name,
  fields: ArchiveRequestFields<Name>,
): number | undefined {
  return DESCRIPTOR_LIMIT_BY_REQUEST[name]?.(fields);
}
