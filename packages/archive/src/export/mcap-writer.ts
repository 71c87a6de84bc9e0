// SPDX-License-Identifier: Apache-2.0
/** Writes an indexed MCAP file (https://mcap.dev/spec), with a channel for each stream. */
import type { ExportedStream, ExportFile, ExportWriter } from './export-writer.ts';

/** The library keeps an index entry for each chunk in memory, so chunks are large. */
const CHUNK_LENGTH = 4 * 1024 * 1024;
const NS_PER_MS = 1_000_000n;
const NO_SCHEMA = 0;

export async function createMcapWriter(file: ExportFile, streams: readonly ExportedStream[]): Promise<ExportWriter> {
  const { McapWriter } = await import('@mcap/core');
  const writable = { position: () => BigInt(file.length), write: async (bytes: Uint8Array) => file.append(bytes) };
  const writer = new McapWriter({ writable, chunkSize: CHUNK_LENGTH });
  await writer.start();
  const channels = new Map<number, { readonly channelId: number; count: number }>();
  for (const { streamId, name, channel } of streams) {
    const channelId = await writer.registerChannel({
      schemaId: NO_SCHEMA,
      topic: name,
      messageEncoding: 'application/octet-stream',
      metadata: new Map(Object.entries({ streamId: String(streamId), channel })),
    });
    channels.set(streamId, { channelId, count: 0 });
  }
  return {
    add: async ({ streamId, recordingId, recordingTimeMs, skippedBytes, data }) => {
      const channel = channels.get(streamId) as { readonly channelId: number; count: number };
      const logTime = BigInt(recordingTimeMs) * NS_PER_MS;
      if (skippedBytes > 0) {
        const fields = Object.entries({ streamId, recordingId, logTime, skippedBytes });
        await writer.addMetadata({
          name: 'aeron.gap',
          metadata: new Map(fields.map(([key, value]) => [key, String(value)])),
        });
      }
      const sequence = ++channel.count >>> 0;
      await writer.addMessage({ channelId: channel.channelId, sequence, logTime, publishTime: logTime, data });
    },
    end: () => writer.end(),
  };
}
