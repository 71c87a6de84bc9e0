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
  let latestId = await newestRecordingId(client, channel, streamId, options);
  while (latestId === undefined) {
    const first = await addFirstRecording(client, channel, streamId, options);
    if (first !== undefined) {
      return first;
    }
    // Another call won the race. Take the first id, because on a Java archive a later one may be about to be purged.
    latestId = await firstRecordingId(client, channel, streamId, options);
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
    if ((await firstRecordingId(client, channel, streamId, options, 0, recordingId)) === undefined) {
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

/** The protocol lists only forwards. So this doubles the id until no recording follows it, and then bisects. */
async function newestRecordingId(
  client: ArchiveAccess,
  channel: string,
  streamId: number,
  options: ArchiveWaitOptions,
): Promise<number | undefined> {
  let newestId: number | undefined;
  for (let low = 0, high = Number.POSITIVE_INFINITY; low < high;) {
    const fromId = Number.isFinite(high) ? Math.floor((low + high) / 2) : 2 * low;
    const id = await firstRecordingId(client, channel, streamId, options, fromId, high);
    if (id === undefined) {
      high = fromId;
    } else {
      newestId = id;
      low = id + 1;
    }
  }
  return newestId;
}

/** @returns the lowest id of a feed's recordings that is at least `fromRecordingId`, and below `endId`. */
async function firstRecordingId(
  client: ArchiveAccess,
  channel: string,
  streamId: number,
  options: ArchiveWaitOptions,
  fromRecordingId = 0,
  endId = Number.POSITIVE_INFINITY,
): Promise<number | undefined> {
  for await (const { recordingId, originalChannel } of listRecordings(client, {
    ...options,
    streamId,
    fromRecordingId,
  })) {
    if (recordingId >= endId) {
      break;
    }
    if (isSameFeed(originalChannel, channel)) {
      return recordingId;
    }
  }
  return undefined;
}
