// SPDX-License-Identifier: Apache-2.0
/** The feed of the archive guide, while the archive's process is stopped, killed and started again. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { ArchiveClient } from '@aeron/archive';
import type { Message } from '@aeron/client';
import { MediaDriver } from '@aeron/driver';
import { freePort } from '../../support/ports.ts';
import { SHORT_TIMEOUTS, useTimeouts } from '../../support/timeouts.ts';
import { type ArchiveKind, startArchive } from './support/archives.ts';

const MESSAGE_COUNT = 1_000_000;
const ENDINGS = ['close', 'kill', 'kill'] as const;
const STREAM_ID = 1001;
const LIMIT_MS = 600_000;

// The drivers must time out the dead archive. If a pause of the machine ends another stream, the feed survives that
// too.
useTimeouts(SHORT_TIMEOUTS.sender, SHORT_TIMEOUTS.receiver);

/** @returns the number of messages, up to `limit`. */
async function countInOrder(messages: AsyncIterable<Message>, limit?: number): Promise<number> {
  let count = 0;
  for await (const message of messages) {
    if (message.getInt32(0) !== count) {
      throw new Error(`a gap or a repetition: expected=${count} actual=${message.getInt32(0)}`);
    }
    if (++count === limit) {
      break;
    }
  }
  return count;
}

async function restartableArchive(kind: ArchiveKind) {
  const controlChannel = `aeron:udp?endpoint=localhost:${await freePort()}`;
  const start = { hasOwnProcess: true, settings: { 'aeron.archive.control.channel': controlChannel } };
  let server = await startArchive(kind, start);
  const { archiveDirectory } = server;
  return {
    controlChannel,
    async restart(ending: (typeof ENDINGS)[number]): Promise<void> {
      await server[ending]();
      if (kind === 'java') {
        // Java's archive would refuse to start for ten seconds after a kill.
        rmSync(join(archiveDirectory, 'archive-mark.dat'));
      }
      server = await startArchive(kind, { ...start, archiveDirectory });
    },
    async [Symbol.asyncDispose](): Promise<void> {
      await server.kill();
      rmSync(archiveDirectory, { recursive: true, force: true });
    },
  };
}

it.each([
  ['our archive', 'node'],
  ['a Java archive @weekly', 'java'],
] as const)(
  'a million messages pass restarts and kills of %s',
  async (_, kind) => {
    await using server = await restartableArchive(kind);
    await using driver = await MediaDriver.launchEmbedded();
    const options = {
      aeronDirectoryName: driver.aeronDirectoryName,
      controlRequestChannel: server.controlChannel,
      reconnectTimeoutNs: '200s',
      errorHandler: () => undefined,
    } as const;
    await using writer = await ArchiveClient.connect(options);
    await using reader = await ArchiveClient.connect(options);
    const channel = `aeron:udp?control=localhost:${await freePort()}|control-mode=dynamic|term-length=4m`;
    const { publication, recording } = await writer.addRecordedPublication(channel, STREAM_ID, { autoRecover: true });
    const { recordingId } = recording;
    const sessionIds = new Set<number>();
    const message = Buffer.alloc(32);
    let sentCount = 0;
    const publishPart = async (): Promise<void> => {
      for (const end = sentCount + MESSAGE_COUNT / (ENDINGS.length + 1); sentCount < end; sentCount++) {
        message.writeInt32LE(sentCount);
        if (publication.offer(message) < 0) {
          await publication.offerAsync(message);
        }
      }
    };
    const publishRest = async (): Promise<void> => {
      for (const ending of ENDINGS) {
        await Promise.all([publishPart(), server.restart(ending)]);
        await writer.awaitRecorded(recordingId, publication.position);
        sessionIds.add(publication.sessionId);
      }
    };

    await publishPart();
    const joining = countInOrder(reader.replay(recordingId, { live: { channel, streamId: STREAM_ID } }), MESSAGE_COUNT);
    const [joinedCount] = await Promise.all([joining, publishRest()]);
    expect(joinedCount).toBe(MESSAGE_COUNT);
    expect(await countInOrder(reader.replay(recordingId))).toBe(MESSAGE_COUNT);
    expect(sessionIds.size).toBe(ENDINGS.length);
  },
  LIMIT_MS,
);

it.each([
  ['our archive', 'node'],
  ['a Java archive', 'java'],
] as const)(
  'racing first publishers share one recording in %s',
  async (_, kind) => {
    await using server = await restartableArchive(kind);
    await using driver = await MediaDriver.launchEmbedded();
    const options = { aeronDirectoryName: driver.aeronDirectoryName, controlRequestChannel: server.controlChannel };
    await using ada = await ArchiveClient.connect(options);
    await using bob = await ArchiveClient.connect(options);
    const channel = `aeron:udp?endpoint=localhost:${await freePort()}|term-length=64k|linger=0`;
    const append = async (client: ArchiveClient): Promise<void> => {
      const { publication, recording } = await client.addRecordedPublication(channel, STREAM_ID, {
        extendLatest: true,
      });
      await client.awaitRecorded(recording.recordingId, await publication.offerAsync('order'));
      publication.close();
    };
    await Promise.all([append(ada), append(bob)]);
    const recordings = await ada.listRecordings(0, 10);
    expect(recordings.map(({ recordingId }) => recordingId)).toEqual([0]);
    expect(await ada.getMaxRecordedPosition(0)).toBe(128);
  },
  60_000,
);
