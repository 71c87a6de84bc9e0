// SPDX-License-Identifier: Apache-2.0
/** Continues the newest recording of a feed, or creates its first one. Racing clients create only one. */

import { ArchiveError } from '../../common/archive-error.ts';
import { isSameFeed } from '../../common/feed-channel.ts';
import type { ArchiveAccess } from '../control/archive-access.ts';
import type { ArchiveWaitOptions } from '../control/archive-operations.ts';
import { listRecordings } from './list-recordings.ts';
import {
  type AddedPublication,
  addExtendingPublication,
  addRecordedPublication,
  awaitRecordingStopped,
} from './recorded-publication.ts';

export async function extendLatest(
  client: ArchiveAccess,
  channel: string,
  streamId: number,
  options: ArchiveWaitOptions,
): Promise<AddedPublication> {
  let latestId = (await feedRecordingIds(client, channel, streamId, options)).at(-1);
  while (latestId === undefined) {
    const first = await addFirstRecording(client, channel, streamId, options);
    if (first !== undefined) {
      return first;
    }
    // Another call won the race. Take the first id, because on a Java archive a later one may be about to be purged.
    [latestId] = await feedRecordingIds(client, channel, streamId, options);
  }
  const descriptor = await awaitRecordingStopped(client, latestId, options);
  return await addExtendingPublication(client, descriptor, { ...options, channel });
}

/** @returns undefined if another client created the feed's first recording in the meantime. */
async function addFirstRecording(
  client: ArchiveAccess,
  channel: string,
  streamId: number,
  options: ArchiveWaitOptions,
): Promise<AddedPublication | undefined> {
  let added: AddedPublication | undefined;
  try {
    added = await addRecordedPublication(client, channel, streamId, { ...options, isFirstRecording: true });
    // A Java archive accepts all racing requests. The lowest id wins, and each loser deletes its empty recording.
    const { recordingId } = added.recording;
    if ((await feedRecordingIds(client, channel, streamId, options)).every((id) => id >= recordingId)) {
      return added;
    }
    added.publication.close();
    await client.tryStopRecording(added.recording.subscriptionId, options);
    await awaitRecordingStopped(client, recordingId, options);
    await client.purgeRecording(recordingId, options);
  } catch (error) {
    added?.publication.close();
    if (added !== undefined || !(error instanceof ArchiveError && error.errorCode === 'ACTIVE_RECORDING')) {
      throw error;
    }
  }
  return undefined;
}

/** @returns the ids of a feed's recordings, oldest first. */
async function feedRecordingIds(
  client: ArchiveAccess,
  channel: string,
  streamId: number,
  options: ArchiveWaitOptions,
): Promise<number[]> {
  const ids: number[] = [];
  for await (const { recordingId, originalChannel } of listRecordings(client, { ...options, streamId })) {
    if (isSameFeed(originalChannel, channel)) {
      ids.push(recordingId);
    }
  }
  return ids;
}
