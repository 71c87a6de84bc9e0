// SPDX-License-Identifier: Apache-2.0
/** Lists the recordings of a feed. Our archive has an index for that, and also lists what it has deleted. */
import { feedKeysOf } from '@aeron/codecs/internal';
import { DELETED_SUFFIX, FEED_QUERY_PREFIX, streamIdOfFeed } from '../../common/feed-channel.ts';
import type { ArchiveAccess } from './archive-access.ts';
import type { ArchiveWaitOptions } from './archive-operations.ts';
import type { RecordingDescriptor } from './recording-descriptor.ts';

/** Most callers need only the next recording, so the pages start small. */
const FIRST_PAGE_LENGTH = 4;
const MAX_PAGE_LENGTH = 100;

export type FeedRecording = RecordingDescriptor & { readonly isDeleted: boolean };

/** @param feed a result of `feedKeysOf`. */
export async function* listFeed(
  client: ArchiveAccess,
  feed: string,
  fromId: number,
  options: ArchiveWaitOptions,
): AsyncGenerator<FeedRecording, undefined> {
  const streamId = streamIdOfFeed(feed);
  let fromRecordingId = fromId;
  for (let recordCount = FIRST_PAGE_LENGTH; ; recordCount = Math.min(2 * recordCount, MAX_PAGE_LENGTH)) {
    const fields = { fromRecordingId, recordCount, streamId: streamId ?? 0, channel: FEED_QUERY_PREFIX + feed };
    const { descriptors, relevantId } = await client.request('ListRecordingsForUriRequest', fields, options);
    // Only an archive with the feed index sets `relevantId` to 1. Any other one has searched for a channel instead.
    if (descriptors.length === 0 && relevantId !== 1) {
      for await (const recording of client.recordings({ ...options, fromRecordingId, streamId })) {
        if (feedKeysOf(recording).includes(feed)) {
          yield { ...recording, isDeleted: false };
        }
      }
    }
    for (const recording of descriptors) {
      yield { ...recording, isDeleted: recording.sourceIdentity.endsWith(DELETED_SUFFIX) };
      fromRecordingId = recording.recordingId + 1;
    }
    if (descriptors.length < recordCount) {
      return undefined;
    }
  }
}
