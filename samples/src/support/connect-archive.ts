// SPDX-License-Identifier: Apache-2.0
/** Connects a sample to the archive, which it shares the media driver with unless options say otherwise. */
import { ArchiveClient } from '@aeron/archive/client';
import type { SampleOptions } from '../options/parse-options.ts';
import type { Session } from './connect.ts';

export function connectArchive({ aeron, stopping }: Session, options: SampleOptions): Promise<ArchiveClient> {
  const { settings, properties } = options;
  const controlRequestChannel = settings.controlChannel;
  return ArchiveClient.connect({ aeron, properties, controlRequestChannel, signal: stopping });
}

/** @returns the recording that the options name, or else the newest one of the stream. */
export async function findRecording(archive: ArchiveClient, { settings }: SampleOptions): Promise<number> {
  const { recordingId, streamId } = settings;
  if (recordingId !== undefined) {
    return recordingId;
  }
  let newest: number | undefined;
  for await (const recording of archive.recordings({ streamId })) {
    newest = recording.recordingId;
  }
  if (newest === undefined) {
    throw new Error(`the archive has no recording of stream ${streamId}: start recorded-basic-publisher first`);
  }
  return newest;
}
