// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import type { AeronError } from '@aeron/core';
import { variants } from '../../../../tests/support/variants.ts';
import { ArchiveFixture } from '../testing/archive-fixture.ts';
import { AeronArchive } from './aeron-archive.ts';
import { ArchiveClient } from './archive-client.ts';

const MINUTES_MS = 60_000;
const CONTROL_SESSION_TYPE_ID = 113;
const CHANNEL = 'aeron:ipc?term-length=64k';
const STREAM_ID = 1001;

describe('an ArchiveClient', () => {
  let fixture: ArchiveFixture;

  beforeEach(async () => {
    fixture = await ArchiveFixture.open();
  });

  const connect = (): Promise<ArchiveClient> =>
    fixture.settle(ArchiveClient.connect({ aeron: fixture.connect(), errorHandler: () => undefined }));

  /** Sessions that the archive has open. */
  const sessionCount = ({ aeron }: ArchiveClient): number => {
    let count = 0;
    aeron.countersReader.forEachMetadata((_id, typeId) => {
      count += typeId === CONTROL_SESSION_TYPE_ID ? 1 : 0;
    });
    return count;
  };

  it('is notified once of each change when a full disk stops the recording of another client', async () => {
    const archive = await connect();
    const states: [boolean, number][] = [];
    archive.on('storageSpace', ({ isLow, failedRecordingCount }) => states.push([isLow, failedRecordingCount]));
    const other = await connect();
    const { publication } = await fixture.settle(other.addRecordedPublication(CHANNEL, STREAM_ID));
    fixture.host.disk.faults.failNext({ pathIncludes: '.rec' }, 'ENOSPC');
    publication.offer('lost');
    await fixture.settle(once(other, 'requestError'));
    await fixture.until(() => states.length >= 2, undefined, 10);
    await fixture.throughout(
      3000,
      () =>
        expect(states).toEqual([
          [true, 1],
          [false, 1],
        ]),
      10,
    );
    const [late] = await fixture.settle(once(await connect(), 'storageSpace'));
    expect(late).toMatchObject({ isLow: false, failedRecordingCount: 1 });
  });

  it('stays connected while idle', async () => {
    const archive = await connect();
    const session = archive.session;
    // If they were not read, the pings of 9 minutes would fill the response stream.
    await fixture.advance(12 * MINUTES_MS, 250);
    expect(await fixture.settle(archive.listRecordings(0, 10))).toEqual([]);
    expect(archive.session).toBe(session);
  });

  it.each(['stopped', 'killed'])('connects again to an archive that was %s, with one session', async (end) => {
    const archive = await connect();
    const disconnected = once(archive, 'disconnected');
    await (end === 'killed' ? fixture.killArchive() : fixture.stopArchive());
    await fixture.settle(disconnected);
    expect(archive.isConnected).toBe(false);
    const listing = archive.listRecordings(0, 10, { timeoutMs: MINUTES_MS });
    await fixture.advance(5000);
    await fixture.startArchive();
    expect(await fixture.settle(listing)).toEqual([]);
    await fixture.until(() => sessionCount(archive) === 1);
  });

  it('lets a consumer resume after the archive was stopped at any step of opening its replay', async () => {
    const archive = await connect();
    const { publication, recording } = await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
    await fixture.settle(
      archive.awaitRecorded(recording.recordingId, await fixture.settle(publication.offerAsync('a'))),
    );
    for (let delayMs = 0; delayMs < 16; delayMs++) {
      const messages = archive.consume(recording.recordingId, { name: `after-${delayMs}` })[Symbol.asyncIterator]();
      const first = messages.next().then(({ value }) => value?.text(), String);
      await fixture.advance(delayMs);
      const disconnected = once(archive, 'disconnected');
      await fixture.stopArchive();
      await fixture.settle(disconnected);
      await fixture.startArchive();
      expect(await fixture.settle(first)).toBe('a');
      await fixture.settle(messages.return(undefined));
      await fixture.until(() => archive.isConnected);
    }
  });

  it('lets a call wait for the next driver, if it is made as soon as the last one is known to be gone', async () => {
    let listing: Promise<unknown> | undefined;
    const errorHandler = (): void => {
      listing ??= archive.listRecordings(0, 10).catch(String);
    };
    const { aeronDirectoryName } = fixture.driver;
    const options = { aeronDirectoryName, platform: fixture.platform(), errorHandler };
    const archive: ArchiveClient = await fixture.settle(ArchiveClient.connect(options));
    // The session stays open, so the client first learns that the driver has gone.
    fixture.killArchive();
    await fixture.settle(fixture.driver.close());
    await fixture.until(() => listing !== undefined);
    await fixture.startDriver();
    await fixture.startArchive();
    expect(await fixture.settle(Promise.resolve(listing))).toEqual([]);
  });

  it('reports an outage of its driver once, and then its exit', async () => {
    const codes: unknown[] = [];
    const errorHandler = (error: Error): void => void codes.push((error as AeronError).code);
    const { aeronDirectoryName } = fixture.driver;
    const options = { aeronDirectoryName, platform: fixture.platform(), errorHandler };
    const archive = await fixture.settle(ArchiveClient.connect(options));
    fixture.killArchive();
    await fixture.settle(fixture.driver.close());
    await fixture.advance(5000);
    await fixture.startDriver();
    await fixture.startArchive();
    await fixture.until(() => archive.isConnected);
    expect(codes.toSorted()).toEqual(['ARCHIVE_DISCONNECTED', 'ARCHIVE_REACHABLE', 'DRIVER_TIMEOUT']);
    expect(codes.at(-1)).toBe('ARCHIVE_REACHABLE');
  });

  it('keeps the order of requests that wait for the connection', async () => {
    const archive = await connect();
    const disconnected = once(archive, 'disconnected');
    await fixture.killArchive();
    await fixture.settle(disconnected);
    const requests = [];
    for (let i = 0; i < 10; i++) {
      requests.push(archive.request('ArchiveIdRequest', {}, { timeoutMs: MINUTES_MS }));
      await fixture.advance(1, 1);
    }
    await fixture.startArchive();
    const ids = (await fixture.settle(Promise.all(requests))).map(({ correlationId }) => correlationId);
    expect(ids).toEqual(ids.toSorted((a, b) => a - b));
  });

  it.each(['awaitRecorded', 'awaitDurable'] as const)(
    'ends %s after a restart, because positions may be used again',
    async (wait) => {
      const archive = await connect();
      const { publication, recording } = await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
      await fixture.killArchive();
      const result = archive[wait](recording.recordingId, publication.offer('lost'), { timeoutMs: MINUTES_MS }).catch(
        (error) => error,
      );
      await fixture.startArchive();
      expect(await fixture.settle(result)).toMatchObject({
        code: 'ARCHIVE_DISCONNECTED',
        message: expect.stringContaining('may be lost'),
      });
    },
  );

  const jumpsMs = variants([15_000, -15_000, 3_600_000], (jumpMs) => jumpMs < 0);

  it.each(jumpsMs)('tolerates a system clock jump of %d ms', async (jumpMs) => {
    const archive = await connect();
    const { session } = archive;
    const { publication, recording } = await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
    const replayed: string[] = [];
    const reading = (async () => {
      for await (const message of archive.replay(recording.recordingId, { end: 'stopped' })) {
        replayed.push(message.text());
      }
    })();
    const publish = (text: string) => fixture.settle(publication.offerAsync(Buffer.from(text)));
    await publish('before');
    await fixture.until(() => replayed.length === 1);
    fixture.host.setClockBy(jumpMs);
    await fixture.advance(20_000, 20);
    await publish('after');
    publication.close();
    await fixture.settle(reading);
    expect(replayed).toEqual(['before', 'after']);
    expect(archive.session).toBe(session);
  });

  it('reports that there is no archive, and what to check', async () => {
    const options = { aeron: fixture.connect(), messageTimeoutNs: '1s', controlRequestStreamId: 11 };
    await expect(fixture.settle(ArchiveClient.connect(options))).rejects.toMatchObject({
      code: 'TIMEOUT',
      message: expect.stringMatching(/the request publication is not connected.* controlRequestChannel=aeron:ipc/),
    });
  });

  it('reports that the archive does not respond, and what to check', async () => {
    const silent = fixture.connect();
    await fixture.settle(silent.addSubscription('aeron:ipc', 11));
    const options = { aeron: fixture.connect(), messageTimeoutNs: '1s', controlRequestStreamId: 11 };
    await expect(fixture.settle(ArchiveClient.connect(options))).rejects.toMatchObject({
      code: 'TIMEOUT',
      message: expect.stringMatching(
        /hung.*check that it can reach controlResponseChannel.* controlResponseChannel=aeron:ipc/,
      ),
    });
  });

  const outages = variants([1, 30], (seconds) => seconds === 30);

  it.each(outages)('has one session after the network was down for %d s', async (seconds) => {
    const archive = await fixture.settle(
      ArchiveClient.connect({
        aeron: fixture.connect(),
        controlRequestChannel: 'aeron:udp?endpoint=localhost:8010',
        controlResponseChannel: 'aeron:udp?endpoint=localhost:0',
      }),
    );
    fixture.world.network.setLoopback({ lossRate: 1 });
    await fixture.advance(seconds * 1000, 20);
    fixture.world.network.setLoopback({ lossRate: 0 });
    expect(await fixture.settle(archive.listRecordings(0, 10, { timeoutMs: MINUTES_MS }))).toEqual([]);
    await fixture.until(() => sessionCount(archive) === 1);
  });

  it('shares a response channel with many others', async () => {
    const clients = await fixture.settle(
      Promise.all(Array.from({ length: 50 }, () => AeronArchive.connect({ aeron: fixture.connect() }))),
    );
    expect(new Set(clients.map(({ controlSessionId }) => controlSessionId)).size).toBe(clients.length);
    const counts = clients.map((client) => client.listRecordings(0, 1));
    expect(await fixture.settle(Promise.all(counts))).toEqual(clients.map(() => []));
  });

  it('does not ask for recordings if none are wanted', async () => {
    const archive = await connect();
    expect(await fixture.settle(archive.listRecordings(0, 0))).toEqual([]);
    expect(await fixture.settle(archive.listRecordingSubscriptions(0, 0, ''))).toEqual([]);
  });

  it('makes requests at the same time, listings among them', async () => {
    const archive = await connect();
    const { recording } = await fixture.settle(archive.addRecordedPublication(CHANNEL, STREAM_ID));
    const { recordingId } = recording;
    const listings = [archive.listRecordings(0, 10), archive.listRecording(recordingId), archive.listRecordings(1, 10)];
    const positions = [archive.getStartPosition(recordingId), archive.getStopPosition(recordingId)];
    expect(await fixture.settle(Promise.all(positions))).toEqual([0, -1]);
    const [all, one, none] = await fixture.settle(Promise.all(listings));
    expect(all).toEqual([one]);
    expect(none).toEqual([]);
  });

  it('abandons a request when its signal aborts', async () => {
    const archive = await connect();
    const controller = new AbortController();
    const listing = archive.listRecordings(0, 10, { signal: controller.signal });
    controller.abort(new Error('changed my mind'));
    await expect(fixture.settle(listing)).rejects.toThrow('changed my mind');
    expect(await fixture.settle(archive.listRecordings(0, 10))).toEqual([]);
  });

  it('fails after it was closed', async () => {
    const archive = await connect();
    await fixture.settle(archive.close());
    await expect(fixture.settle(archive.listRecordings(0, 1))).rejects.toMatchObject({ code: 'CLOSED' });
  });
});
