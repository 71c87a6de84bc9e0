// SPDX-License-Identifier: Apache-2.0
/** Our client for the event loop, with the Java archive. */

import { on, once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ArchiveClient, type Checkpoint } from '@aeron/archive';
import { until } from '../../support/until.ts';
import { ArchiveInteropFixture } from './support/archive-fixture.ts';
import { localAddress } from './support/archive-users.ts';
import { CHANNEL } from './support/recorded-stream.ts';

const SECONDS = 1000;
const STREAM_ID = 1001;

describe('an ArchiveClient of a Java archive', () => {
  const setting = new ArchiveInteropFixture();
  afterEach(() => setting.close(), 60 * SECONDS);

  const messagesOf = async (archive: ArchiveClient, recordingId: number, from?: number): Promise<string[]> => {
    const texts: string[] = [];
    for await (const message of archive.replay(recordingId, { from })) {
      texts.push(message.text());
    }
    return texts;
  };

  it.each(['IPC', 'UDP'])('records and replays over %s, and continues with a recording', async (medium) => {
    const { aeronDirectory, controlChannel } = await setting.archive('java');
    await using archive = await ArchiveClient.connect({
      aeronDirectoryName: aeronDirectory,
      controlRequestChannel: medium === 'IPC' ? undefined : controlChannel,
    });
    const first = await archive.addRecordedPublication(CHANNEL, STREAM_ID);
    const { recordingId } = first.recording;
    expect(first.recording.position).toBe(0);
    await first.publication.offerAsync('one');
    const position = await first.publication.offerAsync('two');
    expect(await archive.awaitRecorded(recordingId, position)).toBe(position);
    const requested = [
      archive.getDurablePosition(recordingId),
      archive.getPositionAtTime(recordingId, new Date()),
      archive.applyRetention({ maxCount: 0 }),
      archive.replay([recordingId]).next(),
      archive.replay(recordingId, { speed: 1 }).next(),
      archive
        .replay(recordingId)
        .next()
        .then(({ value }) => value?.recordingTimeMs),
    ];
    for (const each of await Promise.allSettled(requested)) {
      expect(each).toMatchObject({ status: 'rejected', reason: { code: 'ARCHIVE' } });
    }
    expect(await messagesOf(archive, recordingId)).toEqual(['one', 'two']);
    first.publication.close();

    const second = await archive.extendRecording(recordingId);
    expect(second.recording).toMatchObject({ recordingId, position });
    await archive.awaitRecorded(recordingId, await second.publication.offerAsync('three'));
    expect(await messagesOf(archive, recordingId)).toEqual(['one', 'two', 'three']);
    expect(await messagesOf(archive, recordingId, position)).toEqual(['three']);

    const found = [];
    for await (const recording of archive.recordings({ streamId: STREAM_ID })) {
      found.push(recording.recordingId);
    }
    expect(found).toEqual([recordingId]);

    let checkpoint: Checkpoint | undefined;
    const checkpoints = mkdtempSync(join(tmpdir(), 'consumers-'));
    using _cleanUp = { [Symbol.dispose]: () => rmSync(checkpoints, { recursive: true }) };
    const consumeUntil = async (last: string): Promise<void> => {
      const consumer = archive.consume(recordingId, { name: 'billing', checkpoints, loadCheckpoint: () => checkpoint });
      for await (const message of consumer) {
        ({ checkpoint } = consumer);
        if (message.text() === last) {
          return;
        }
      }
    };
    await consumeUntil('two');
    await consumeUntil('three');
    second.publication.close();
    await until(async () => (await archive.getStopPosition(recordingId)) !== -1, 'the end of the recording');
    const signals = on(archive, 'recordingSignal');
    await archive.truncateRecording(recordingId, position);
    for await (const [{ signal }] of signals) {
      if (signal === 'DELETE') {
        break;
      }
    }
    const third = await archive.extendRecording(recordingId);
    await third.publication.offerAsync('other');
    await archive.awaitRecorded(recordingId, await third.publication.offerAsync('four'));
    await expect(consumeUntil('four')).rejects.toMatchObject({ reason: 'RECORDING_REWRITTEN' });

    const next = await archive.addRecordedPublication(CHANNEL, STREAM_ID);
    await next.publication.offerAsync('five');
    checkpoint = undefined;
    await consumeUntil('five');
    expect(checkpoint).toMatchObject({ recordingId: next.recording.recordingId });
  });

  it('reports that the stream to record has no publisher, and records nothing then', async () => {
    const { aeronDirectory } = await setting.archive('java');
    await using archive = await ArchiveClient.connect({ aeronDirectoryName: aeronDirectory });
    await expect(archive.startRecording(CHANNEL, STREAM_ID, { timeoutMs: 1500 })).rejects.toMatchObject({
      code: 'TIMEOUT',
      message: expect.stringContaining('has no publisher'),
    });
    expect(await archive.listRecordingSubscriptions(0, 10, '')).toEqual([]);
  });

  it('starts a recording that the archive cannot store, and rejects one that must not wait', async () => {
    const { aeronDirectory } = await setting.archive('java');
    await using archive = await ArchiveClient.connect({ aeronDirectoryName: aeronDirectory });
    const publication = await archive.aeron.addPublication(CHANNEL, STREAM_ID);
    const { recordingId, subscriptionId } = await archive.startRecording(CHANNEL, STREAM_ID);
    await archive.awaitRecorded(recordingId, await publication.offerAsync('one'));
    await archive.stopRecording(subscriptionId);
    expect(await messagesOf(archive, recordingId)).toEqual(['one']);
    const adding = archive.addRecordedPublication(CHANNEL, STREAM_ID + 1, { waitForArchive: false });
    await expect(adding).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  });

  it('connects again when the archive is back @weekly', async () => {
    const before = await setting.archive('java');
    const { aeronDirectory, archiveDirectory } = before;
    const archive = await ArchiveClient.connect({ aeronDirectoryName: aeronDirectory });
    const { publication, recording } = await archive.addRecordedPublication(CHANNEL, STREAM_ID);
    await archive.awaitRecorded(recording.recordingId, await publication.offerAsync('kept'));
    const disconnected = once(archive, 'disconnected');
    await before.close();
    await disconnected;
    expect(archive.isConnected).toBe(false);
    const connected = once(archive, 'connected');
    await setting.archive('java', { archiveDirectory, aeronDirectory });
    await connected;
    expect(await messagesOf(archive, recording.recordingId)).toEqual(['kept']);
    await archive.close();
  });
});

it('a Java client ignores the storage events of our archive', async () => {
  const setting = new ArchiveInteropFixture();
  try {
    const settings = {
      'aeron.archive.low.storage.space.threshold': String(2 ** 50),
      'aeron.archive.session.liveness.check.interval': '5ms',
    };
    const archive = await setting.archive('node', { settings });
    const user = await setting.user('java', localAddress(archive));
    await using ours = await ArchiveClient.connect({ aeronDirectoryName: archive.aeronDirectory });
    await until(() => ours.storageSpace?.isLow, 'the archive has sent the event to all sessions');
    expect(await user.archive.listRecordings(0, 10)).toEqual([]);
  } finally {
    await setting.close();
  }
});
