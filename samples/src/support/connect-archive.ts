// SPDX-License-Identifier: Apache-2.0
/** Connects a sample to the archive. They share a media driver, unless options specify otherwise. */
import { ArchiveClient } from '@aeron/archive/client';
import type { SampleOptions } from '../options/parse-options.ts';
import type { Session } from './connect.ts';
import { pause } from './linger.ts';

const POLL_MS = 500;

export function connectArchive({ aeron, stopping }: Session, options: SampleOptions): Promise<ArchiveClient> {
  const { settings, properties } = options;
  const controlRequestChannel = settings.controlChannel;
  return ArchiveClient.connect({ aeron, properties, controlRequestChannel, signal: stopping });
}

/** @returns the recording that the options name, or else the newest one of the stream. Waits until there is one. */
export async function findRecording(
  archive: ArchiveClient,
  { settings }: SampleOptions,
  stopping: AbortSignal,
): Promise<number> {
  let recordingId = settings.recordingId ?? (await newestRecording(archive, settings.streamId));
  if (recordingId === undefined) {
    console.log(`Waiting for a recording of stream ${settings.streamId}, for example from recorded-basic-publisher`);
  }
  while (recordingId === undefined) {
    await pause(POLL_MS, stopping);
    stopping.throwIfAborted();
    recordingId = await newestRecording(archive, settings.streamId);
  }
  return recordingId;
}

async function newestRecording(archive: ArchiveClient, streamId: number): Promise<number | undefined> {
  let newest: number | undefined;
  for await (const recording of archive.recordings({ streamId })) {
    newest = recording.recordingId;
  }
  return newest;
}
