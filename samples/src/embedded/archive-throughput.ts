// SPDX-License-Identifier: Apache-2.0
/**
 * Common code of the archive's embedded throughput samples: driver, archive and client in one process, and a recording.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Archive, ArchiveClient, type RecordedPublication } from '@aeron/archive';
import { AtomicBuffer } from '@aeron/client';
import { createIdleStrategy } from '@aeron/client/low-level';
import { type OptionName, parseOptions, type SampleOptions } from '../options/parse-options.ts';
import { busyLoop, DONE } from '../support/busy-loop.ts';
import { connect, launchEmbedded } from '../support/connect.ts';
import { checkRetryable } from '../support/offer.ts';
import { runProgram } from '../support/program.ts';

const CHANNEL = 'aeron:ipc?term-length=16m';
const OPTIONS: readonly OptionName[] = ['streamId', 'messages', 'messageLength'];
const DEFAULTS = { 'aeron.sample.messages': '1000000', 'aeron.sample.messageLength': '256' };
const MEBIBYTE = 1024 * 1024;

/** What a sample measures. */
export type ArchiveMeasurement = (
  archive: ArchiveClient,
  options: SampleOptions,
  stopping: AbortSignal,
) => Promise<void>;

/** Launches driver and archive on temporary directories, and runs the measurement. */
export function runArchiveThroughput(name: string, description: string, measure: ArchiveMeasurement): Promise<void> {
  return runProgram(name, async (interruption) => {
    const given = parseOptions({ name, description, options: OPTIONS, defaults: DEFAULTS });
    const archiveDirectoryName = await mkdtemp(join(tmpdir(), 'aeron-archive-'));
    try {
      await using driver = await launchEmbedded(given);
      const { aeronDirectoryName } = driver;
      const options = { ...given, aeronDirectoryName };
      await using _server = await Archive.launch({
        aeronDirectoryName,
        archiveDirectoryName,
        controlChannelEnabled: false,
      });
      await using session = await connect(options, interruption);
      await using archive = await ArchiveClient.connect({ aeron: session.aeron, signal: session.stopping });
      await measure(archive, options, session.stopping);
    } finally {
      await rm(archiveDirectoryName, { recursive: true, force: true });
    }
  });
}

/** Publishes the configured number of messages, and waits until all are recorded. */
export async function recordMessages(
  archive: ArchiveClient,
  { settings }: SampleOptions,
  stopping: AbortSignal,
): Promise<RecordedPublication> {
  const { streamId, messages, messageLength, idleStrategy } = settings;
  const recorded = await archive.addRecordedPublication(CHANNEL, streamId, { signal: stopping });
  const { publication, recording } = recorded;
  const message = AtomicBuffer.allocate(messageLength);
  let sent = 0;
  const send = (): number => {
    if (sent === messages) {
      return DONE;
    }
    const result = publication.offer(message, 0, messageLength);
    if (result < 0) {
      checkRetryable(result);
      return 0;
    }
    sent++;
    return 1;
  };
  await busyLoop(send, createIdleStrategy(idleStrategy), stopping);
  await archive.awaitRecorded(recording.recordingId, publication.position, { signal: stopping });
  return recorded;
}

/** Prints the throughput in messages and bytes per second. */
export function printRate(what: string, { settings }: SampleOptions, startMs: number): void {
  const seconds = (performance.now() - startMs) / 1000;
  const { messages, messageLength } = settings;
  const rate = Math.round(messages / seconds).toLocaleString('en-US');
  const mebibytes = ((messages * messageLength) / MEBIBYTE / seconds).toFixed(1);
  console.log(`${what} ${messages} messages of ${messageLength} bytes: ${rate} msgs/sec, ${mebibytes} MiB/sec`);
}
