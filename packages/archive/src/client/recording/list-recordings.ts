// SPDX-License-Identifier: Apache-2.0
/** Iterates over the recordings of an archive, however many there are. */

import { Expect, type OptionKinds, WAIT_OPTIONS } from '@aeron/core/internal';
import { RECORDING_NAME } from '../../common/recording-names.ts';
import type { ArchiveAccess, RecordingFilter } from '../control/archive-access.ts';
import { listFeed } from '../control/list-feed.ts';
import type { RecordingDescriptor } from '../control/recording-descriptor.ts';

const RECORDINGS_PER_PAGE = 100;

export const RECORDING_FILTER_TYPES: OptionKinds<RecordingFilter> = {
  ...WAIT_OPTIONS,
  fromRecordingId: Expect.nonNegativeInteger,
  streamId: Expect.int32,
  name: RECORDING_NAME,
  channel: Expect.ascii,
  sessionId: Expect.int32,
};

/** Lists recordings by id, which is the order in which they started. Each page is requested only when it is needed. */
export async function* listRecordings(
  client: ArchiveAccess,
  { fromRecordingId = 0, streamId, name, channel = '', sessionId, ...options }: RecordingFilter,
): AsyncGenerator<RecordingDescriptor, undefined> {
  const matches = (recording: RecordingDescriptor): boolean =>
    recording.sessionId === (sessionId ?? recording.sessionId) &&
    recording.streamId === (streamId ?? recording.streamId) &&
    recording.originalChannel.includes(channel);
  if (name !== undefined) {
    for await (const { isDeleted, ...recording } of listFeed(client, name, fromRecordingId, options)) {
      if (!isDeleted && matches(recording)) {
        yield recording;
      }
    }
    return undefined;
  }
  let nextId = fromRecordingId;
  for (;;) {
    const page =
      streamId === undefined
        ? await client.listRecordings(nextId, RECORDINGS_PER_PAGE, options)
        : await client.listRecordingsForUri(nextId, RECORDINGS_PER_PAGE, channel, streamId, options);
    for (const recording of page) {
      if (matches(recording)) {
        yield recording;
      }
      nextId = recording.recordingId + 1;
    }
    if (page.length < RECORDINGS_PER_PAGE) {
      return undefined;
    }
  }
}
