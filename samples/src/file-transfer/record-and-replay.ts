// SPDX-License-Identifier: Apache-2.0
/** Publishes a file with only an archive subscribed, which then replays it to a subscriber that joins late. */
import { createHash } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Archive, ArchiveClient } from '@aeron/archive';
import type { Aeron } from '@aeron/client';
import { type FileReport, IPC_CHANNEL, PEER_TIMEOUT_MS, STREAMS } from './protocol.ts';
import { type FileToSend, sendFile } from './send-file.ts';

export interface ReplayReport {
  readonly sentSha256: string;
  /** What the late subscriber received. */
  readonly replayed: FileReport;
}

/** @param aeron client of the media driver in `aeronDirectoryName`. */
export async function recordAndReplay(
  { aeron, aeronDirectoryName }: { readonly aeron: Aeron; readonly aeronDirectoryName: string },
  file: FileToSend,
  signal: AbortSignal,
): Promise<ReplayReport> {
  const archiveDirectoryName = await mkdtemp(join(tmpdir(), 'aeron-archive-'));
  try {
    await using _server = await Archive.launch({
      aeronDirectoryName,
      archiveDirectoryName,
      controlChannelEnabled: false,
      signal,
    });
    await using archive = await ArchiveClient.connect({ aeron, signal });
    const { publication, recording } = await archive.addRecordedPublication(IPC_CHANNEL, STREAMS.recorded, { signal });
    const sentSha256 = await sendFile(publication, file, signal);
    await archive.awaitRecorded(recording.recordingId, publication.position, { timeoutMs: PEER_TIMEOUT_MS, signal });
    publication.close();

    const hash = createHash('sha256');
    let length = 0;
    for await (const message of archive.replay(recording.recordingId, { signal })) {
      hash.update(message.data);
      length += message.data.length;
    }
    return { sentSha256, replayed: { length, sha256: hash.digest('hex') } };
  } finally {
    await rm(archiveDirectoryName, { recursive: true, force: true });
  }
}
