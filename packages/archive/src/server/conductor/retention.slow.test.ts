// SPDX-License-Identifier: Apache-2.0
import { ARCHIVE_SCHEMA } from '@aeron/codecs/internal-archive';
import { testLogger } from '@aeron/core/internal-testing';
import { ArchiveClient } from '../../client/archive-client.ts';
import { ArchiveFixture } from '../../testing/archive-fixture.ts';
import { RawArchiveClient } from '../../testing/raw-archive-client.ts';
import { messagesFrom, recordStream, replayMessages } from '../../testing/recorded-streams.ts';
import type { ArchiveOptions } from '../archive-options.ts';

const SEGMENT_LENGTH = 256 * 1024;
const ARCHIVE_DIRECTORY = '/data/archive';
/** The time between two retention passes. */
const INTERVAL_MS = 60_000;
const STEP_MS = 100;
const YEAR_MS = 365 * 86_400_000;
/** A recording with four segments. */
const MESSAGES = 2000;
const ALL = ['0-0.rec', '0-262144.rec', '0-524288.rec', '0-786432.rec'];

async function open(options: ArchiveOptions) {
  const notices: string[] = [];
  const fixture = await ArchiveFixture.open({
    segmentFileLength: SEGMENT_LENGTH,
    logger: testLogger((_, { code, message }) => code.startsWith('RETENTION') && notices.push(message)),
    ...options,
  });
  const client = await RawArchiveClient.connect(fixture);
  const { files } = fixture.platform();
  const segmentNames = (): string[] => files.list(ARCHIVE_DIRECTORY).filter((name) => name.endsWith('.rec'));
  return { fixture, client, notices, segmentNames };
}

describe('an archive with limits', () => {
  it('deletes the oldest segments, and what remains can be replayed', async () => {
    const { fixture, client, notices, segmentNames } = await open({ retentionMaxBytes: 2 * SEGMENT_LENGTH });
    const { recordingId } = await recordStream(fixture, client, { messageCount: MESSAGES });
    await fixture.until(() => segmentNames().length === 2, 2 * INTERVAL_MS, STEP_MS);
    expect(segmentNames()).toEqual(ALL.slice(2));
    const start = await client.requestOk('StartPositionRequest', { recordingId });
    expect(start).toBe(2 * SEGMENT_LENGTH);
    const messages = await replayMessages(fixture, client, recordingId, start);
    expect(messages.slice(1)).toEqual(messagesFrom(MESSAGES - messages.length + 1, messages.length - 1));
    expect(notices.at(-1)).toMatch(/^retention deleted: recordingId=0 part=before position 524288 /);
    await fixture.throughout(
      3 * INTERVAL_MS,
      () => {
        expect(segmentNames()).toHaveLength(2);
        expect(fixture.errors).toEqual([]);
      },
      STEP_MS,
    );
  });

  it('deletes whole recordings by number, and only those of the given streams', async () => {
    const { fixture, client, segmentNames } = await open({ retentionMaxCount: 1, retentionStreamIds: ['7'] });
    for (const streamId of [6, 7, 7, 6]) {
      await recordStream(fixture, client, { messageCount: 1, streamId });
    }
    await fixture.until(() => segmentNames().length < 4, 2 * INTERVAL_MS, STEP_MS);
    await fixture.throughout(
      3 * INTERVAL_MS,
      () => expect(segmentNames()).toEqual(['0-0.rec', '2-0.rec', '3-0.rec']),
      STEP_MS,
    );
  });

  it('keeps what is being replayed until that has ended', async () => {
    const { fixture, client, notices, segmentNames } = await open({ retentionMaxAgeNs: '1ms' });
    const { recordingId } = await recordStream(fixture, client, { messageCount: MESSAGES });
    const subscription = await fixture.settle(client.aeron.addSubscription('aeron:ipc', 2000));
    const replaySessionId = await client.requestOk('ReplayRequest', {
      recordingId,
      position: -1,
      length: -1,
      replayStreamId: 2000,
      replayToken: -1n,
      replayChannel: 'aeron:ipc',
    });
    await fixture.until(() => notices.length > 0, 2 * INTERVAL_MS, STEP_MS);
    expect(notices[0]).toMatch(/^retention failed to delete, will retry: recordingId=0 part=all .*active replay/);
    expect(segmentNames()).toEqual(ALL);
    await client.requestOk('StopReplayRequest', { replaySessionId });
    subscription.close();
    await fixture.until(() => segmentNames().length === 0, 2 * INTERVAL_MS, STEP_MS);
  });

  it.each([
    ['ahead', YEAR_MS],
    ['behind', -YEAR_MS],
  ])('keeps data for its retention period, although the clock is a year %s for a while', async (_, stepMs) => {
    const { fixture, client, segmentNames } = await open({ retentionMaxAgeNs: '600s' });
    const { host } = fixture.platform().process;
    await recordStream(fixture, client, { messageCount: 1, streamId: 6 });
    host.setClockBy(stepMs);
    await recordStream(fixture, client, { messageCount: 1, streamId: 7 });
    await fixture.advance(3 * INTERVAL_MS, STEP_MS);
    host.setClockBy(-stepMs);
    await fixture.throughout(3 * INTERVAL_MS, () => expect(segmentNames()).toEqual(['0-0.rec', '1-0.rec']), STEP_MS);
    await fixture.until(() => segmentNames().length === 0, 7 * INTERVAL_MS, STEP_MS);
  });

  it.each(['is corrected while the archive runs', 'is corrected at the next start', 'was right'])(
    'deletes nothing by age in the hour after a start a year later, if the clock %s',
    async (outcome) => {
      const { fixture, client, notices, segmentNames } = await open({ retentionMaxAgeNs: '7d' });
      const restart = async (stepMs: number): Promise<void> => {
        await fixture.stopArchive();
        fixture.host.setClockBy(stepMs);
        await fixture.advance(3000, 10); // for the heartbeat of the driver
        await fixture.startArchive();
      };
      await recordStream(fixture, client, { messageCount: 1, streamId: 6 });
      await fixture.advance(2000, 10); // A start would write unsynced data again, and so make it new.
      await restart(YEAR_MS);
      await recordStream(fixture, await RawArchiveClient.connect(fixture), { messageCount: 1, streamId: 7 });
      await fixture.advance(2 * INTERVAL_MS, STEP_MS);
      expect(notices).toEqual([
        expect.stringMatching(/age-based retention is suspended for one hour .* gapMs=315360\d{5}\./),
      ]);
      await restart(outcome.includes('next start') ? -YEAR_MS : 0);
      await fixture.advance(2 * INTERVAL_MS, STEP_MS);
      fixture.host.setClockBy(outcome.includes('runs') ? -YEAR_MS : 0);
      await fixture.throughout(57 * INTERVAL_MS, () => expect(segmentNames()).toHaveLength(2), 1000);
      await fixture.advance(4 * INTERVAL_MS, 1000);
      expect(segmentNames()).toEqual(outcome === 'was right' ? ['1-0.rec'] : ['0-0.rec', '1-0.rec']);
    },
  );

  it('keeps what it has recorded during one start with a clock that is a year behind', async () => {
    const { fixture, client, segmentNames } = await open({ retentionMaxAgeNs: '7d' });
    const restart = async (stepMs: number): Promise<void> => {
      await fixture.advance(2000, 10); // A start would write unsynced data again, and so make it new.
      await fixture.stopArchive();
      fixture.host.setClockBy(stepMs);
      await fixture.advance(3000, 10); // for the heartbeat of the driver
      await fixture.startArchive();
    };
    await recordStream(fixture, client, { messageCount: 1, streamId: 6 });
    await restart(-YEAR_MS);
    await recordStream(fixture, await RawArchiveClient.connect(fixture), { messageCount: 1, streamId: 7 });
    await restart(YEAR_MS);
    await fixture.advance(62 * INTERVAL_MS, 1000);
    expect(segmentNames()).toEqual(['0-0.rec', '1-0.rec']);
  });

  it.each([YEAR_MS, -YEAR_MS])('keeps the newest recording by number after a step of %i ms', async (stepMs) => {
    const { fixture, client, segmentNames } = await open({ retentionMaxCount: 1 });
    for (const [recordingId, eachMs] of [0, stepMs, -stepMs].entries()) {
      fixture.host.setClockBy(eachMs);
      await recordStream(fixture, client, { messageCount: 1, streamId: 6 + recordingId });
      await fixture.advance(3 * INTERVAL_MS, STEP_MS);
      expect(segmentNames()).toEqual([`${recordingId}-0.rec`]);
    }
  });

  it('only reports what it would delete in a dry run', async () => {
    const { fixture, client, notices, segmentNames } = await open({ retentionMaxAgeNs: '1ms', retentionDryRun: true });
    await recordStream(fixture, client, { messageCount: MESSAGES });
    await fixture.until(() => notices.length > 0, 2 * INTERVAL_MS, STEP_MS);
    await fixture.throughout(
      3 * INTERVAL_MS,
      () => {
        expect(notices).toEqual([expect.stringMatching(/^retention would delete: recordingId=0 part=all bytes=\d+$/)]);
        expect(segmentNames()).toEqual(ALL);
      },
      STEP_MS,
    );
  });
});

describe('applyRetention', () => {
  async function connect(options: ArchiveOptions = {}) {
    const { fixture, client, segmentNames } = await open(options);
    const { stopPosition } = await recordStream(fixture, client, { messageCount: 1, streamId: 6 });
    const archive = await fixture.settle(ArchiveClient.connect({ aeron: fixture.connect() }));
    return { fixture, client, segmentNames, archive, stopPosition };
  }

  it('lists in a dry run what it then deletes', async () => {
    const { fixture, client, segmentNames, archive, stopPosition } = await connect();
    await recordStream(fixture, client, { messageCount: MESSAGES / 2, streamId: 7 });
    const limits = { maxBytes: SEGMENT_LENGTH, streamId: 7 };
    const part = { recordingId: 1, newStartPosition: SEGMENT_LENGTH, deletedBytes: SEGMENT_LENGTH };
    const dryRuns = [limits, { maxCount: 1 }].map((each) => archive.applyRetention({ ...each, dryRun: true }));
    expect(await fixture.settle(Promise.all(dryRuns))).toEqual([
      [{ ...part, isDeleted: false }],
      [{ recordingId: 0, newStartPosition: undefined, deletedBytes: stopPosition, isDeleted: false }],
    ]);
    expect(await fixture.settle(archive.applyRetention(limits))).toEqual([{ ...part, isDeleted: true }]);
    await fixture.until(() => segmentNames().length === 2);
    expect(segmentNames()).toEqual(['0-0.rec', `1-${SEGMENT_LENGTH}.rec`]);
    expect(await fixture.settle(archive.applyRetention(limits))).toEqual([]);
    expect(fixture.errors).toEqual([]);
  });

  it('rejects suspicious options, and a client that may not purge', async () => {
    const { templateId } = ARCHIVE_SCHEMA.messages.PurgeRecordingRequest;
    const { fixture, archive, segmentNames } = await connect({
      authorisationService: { isAuthorised: (_protocolId, actionId) => actionId !== templateId },
    });
    for (const options of [{}, { maxBytes: Number.NaN }, { maxCount: -1 }, { maxCount: 0, dryrun: true }]) {
      await expect(archive.applyRetention(options)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
    }
    await expect(fixture.settle(archive.applyRetention({ maxCount: 0 }))).rejects.toMatchObject({
      errorCode: 'UNAUTHORISED_ACTION',
    });
    expect(segmentNames()).toEqual(['0-0.rec']);
  });
});
