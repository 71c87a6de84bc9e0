// SPDX-License-Identifier: Apache-2.0
/** Neither a viewer with `latest=true` nor an archive with `waitForArchive: false` can delay a sensor. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ArchiveClient, type RecordingGap } from '@aeron/archive';
import { Aeron, BACK_PRESSURED } from '@aeron/client';
import type { Child } from '../support/child.ts';
import { freePort } from '../support/ports.ts';
import { type SystemFixture, withFixture } from '../support/system-fixture.ts';
import { until } from '../support/until.ts';
import { variants } from '../support/variants.ts';

jest.setTimeout(180_000);

const ARCHIVE = join(__dirname, '..', '..', 'packages', 'archive', 'dist', 'bin', 'aeron-archive.js');
const DEFAULTS = { 'aeron.timer.interval': '@null', 'aeron.ipc.term.buffer.length': '@null' };
const ROBOT = [
  { streamId: 1, length: 6_000_000, hertz: 10 },
  { streamId: 2, length: 200_000, hertz: 10 },
  { streamId: 3, length: 64, hertz: 1000 },
];

async function start(fixture: SystemFixture, role: string, directory: string, channel: string, sensors: object[]) {
  const child = fixture.startProgram('sensors.mjs', role, directory, channel, JSON.stringify(sensors));
  await until(
    () => child.stderr.includes('ready'),
    () => `${role} is ready: ${child.stderr}`,
  );
  return child;
}

async function reportOf(child: Child) {
  const { length } = child.stdout;
  child.signal('SIGUSR2');
  await until(
    () => child.stdout.length > length && child.stdout.endsWith('\n'),
    () => `a report: ${child.stderr}`,
  );
  return JSON.parse(child.stdout.slice(length));
}

async function untilRead(reader: Child, last: object) {
  let report = await reportOf(reader);
  await until(
    async () => {
      report = await reportOf(reader);
      return JSON.stringify(report.last) === JSON.stringify(last);
    },
    () => `the last messages: ${JSON.stringify({ report, last })}`,
  );
  return report;
}

/** Waits until the archive has reached the end of a stream, and its publisher has learnt of the last recording. */
async function untilCaughtUp(archive: ArchiveClient, source: Child, streamId: number, position: number) {
  const look = async () => {
    const recordings = await Array.fromAsync(archive.recordings({ streamId }));
    const gaps: (RecordingGap & { streamId: number })[] = (await reportOf(source)).gaps;
    const reported = gaps.filter((gap) => gap.streamId === streamId);
    const { recordingId = -1, skippedBytes } = recordings.at(-1) ?? {};
    const isReported = !skippedBytes || reported.at(-1)?.recordingId === recordingId;
    return { recordings, reported, isReported, recorded: await archive.getMaxRecordedPosition(recordingId) };
  };
  let state = await look();
  await until(
    async () => {
      state = await look();
      return state.recorded === position && state.isReported;
    },
    () => `the position ${position} is recorded: ${JSON.stringify(state, ['recorded', 'isReported'])}`,
  );
  return state;
}

async function startArchive(fixture: SystemFixture, directory: string, archiveDirectory: string) {
  const child = fixture.start(ARCHIVE, [
    '--existing-driver',
    `-Daeron.dir=${directory}`,
    `-Daeron.archive.dir=${archiveDirectory}`,
    '-Daeron.archive.control.channel.enabled=false',
  ]);
  await child.untilPrinted(/Archive is ready/);
  return child;
}

it.each(['ipc', 'udp', 'spy'])('a viewer gets whole messages and the last one, while it is overrun: %s', (kind) =>
  withFixture(async (fixture) => {
    const directory = fixture.newDirectory();
    await fixture.startDriver(directory);
    const base = kind === 'ipc' ? 'aeron:ipc?alias=a' : `aeron:udp?endpoint=127.0.0.1:${await freePort()}`;
    const sensors = [64, 8000].map((length, index) => ({ streamId: index + 1, length }));
    const prefix = kind === 'spy' ? 'aeron-spy:' : '';
    const viewer = await start(fixture, 'read', directory, `${prefix}${base}|latest=true`, sensors);
    const source = await start(fixture, 'publish', directory, `${base}|term-length=64k|ssc=true`, sensors);
    // The viewer stops at any instruction, and the publisher laps it.
    for (let i = 0; i < 100; i++) {
      viewer.signal(i % 2 === 0 ? 'SIGSTOP' : 'SIGCONT');
      await sleep(10);
    }
    viewer.signal('SIGSTOP');
    const view = fixture.view(directory);
    const published = () => view.counters().filter(({ label }) => label.startsWith('pub-pos'));
    const before = published();
    await until(
      () => published().every(({ value }, i) => value > Number(before[i]?.value) + 2 ** 20),
      'the publisher laps',
    );
    const { last } = await reportOf(source).then(() => sleep(100).then(() => reportOf(source)));
    viewer.signal('SIGCONT');

    const report = await untilRead(viewer, last);
    expect(report.faults).toEqual([]);
    expect(report.skippedBytes).toBeGreaterThan(2 ** 20);
    expect(view.system('ERRORS')).toBe(0);
  }),
);

it('a subscription with latest=true skips to the newest message, counts the bytes, and cannot be polled', () =>
  withFixture(async (fixture) => {
    const aeronDirectoryName = fixture.newDirectory();
    await fixture.startDriver(aeronDirectoryName);
    await using aeron = await Aeron.connect({ aeronDirectoryName });
    const subscription = await aeron.addSubscription('aeron:ipc?latest=true', 1);
    const publication = await aeron.addPublication('aeron:ipc', 1);
    const messages = subscription.messages({ endOnDisconnect: true });
    for (const text of ['a', 'b', 'c']) {
      await publication.offerAsync(text);
    }
    const first = (await messages.next()).value;
    await publication.offerAsync('d');
    publication.close();
    const second = (await messages.next()).value;

    expect([first?.text(), first?.skippedBytes, second?.text(), second?.skippedBytes]).toEqual(['c', 128, 'd', 0]);
    const invalid = expect.objectContaining({ code: 'INVALID_ARGUMENT' });
    expect(() => subscription.poll(() => undefined, 1)).toThrow(invalid);
    expect(() => subscription.startPolling(() => undefined)).toThrow(invalid);
    expect((await messages.next()).done).toBe(true);
  }));

it.each(variants([2000, 20_000], (pauseMs) => pauseMs === 2000))(
  'sensors continue while the viewer is suspended for %i ms, and the archive hangs and is killed',
  (pauseMs) =>
    withFixture(async (fixture) => {
      const [directory, archiveDirectory] = [fixture.newDirectory(), fixture.createDirectory()];
      await fixture.startDriver(directory, DEFAULTS);
      let server = await startArchive(fixture, directory, archiveDirectory);
      const viewer = await start(fixture, 'read', directory, 'aeron:ipc?latest=true', ROBOT);
      const control = await start(fixture, 'read', directory, 'aeron:ipc', ROBOT);
      const source = await start(fixture, 'record', directory, 'aeron:ipc', ROBOT);
      const startedCount = () => server.output.split('recording started').length - 1;
      const view = fixture.view(directory);
      const published = () =>
        Math.max(...view.counters().flatMap(({ label, value }) => (/^pub-pos/.test(label) ? value : [])));
      // A subscriber that flow control counted would stop the camera after half a term, which is 32 MiB.
      const untilCameraSends = (bytes: number, end = published() + bytes) =>
        until(() => published() >= end, 'the camera continues');

      await sleep(500);
      viewer.signal('SIGSTOP');
      server.signal('SIGSTOP');
      await untilCameraSends(90e6);
      server.signal('SIGCONT');
      await until(() => startedCount() > ROBOT.length, 'the camera is recorded again');
      await server.kill();
      await Promise.all([untilCameraSends(45e6), sleep(pauseMs - 1500)]);
      viewer.signal('SIGCONT');
      server = await startArchive(fixture, directory, archiveDirectory);
      await until(() => startedCount() >= ROBOT.length, 'all sensors are recorded again');
      await sleep(500);
      await reportOf(source);
      await until(() => source.stderr.includes('stopped'), 'the sensors have sent their last messages');
      const { last, rejected, positions } = await reportOf(source);

      // On a busy machine, the control reader applies back pressure. No other reason may reject a message.
      expect(rejected.filter(({ result }: { result: number }) => result !== BACK_PRESSURED)).toEqual([]);
      expect(await untilRead(control, last)).toMatchObject({ counts: last, faults: [], skippedBytes: 0 });
      expect(await untilRead(viewer, last)).toMatchObject({ faults: [] });
      await using archive = await ArchiveClient.connect({ aeronDirectoryName: directory });
      for (const { streamId, length } of ROBOT) {
        const { recordings, reported } = await untilCaughtUp(archive, source, streamId, positions[streamId]);
        expect(reported.length).toBeGreaterThanOrEqual(streamId === 1 ? 2 : 1);
        expect(recordings.flatMap(({ skippedBytes }) => skippedBytes ?? [])).toEqual(
          reported.map((gap) => gap.toPosition - gap.fromPosition),
        );
        let previous = 0;
        for (const { recordingId, skippedBytes: gapBytes = 0 } of recordings) {
          let isFirst = true;
          for await (const { data, skippedBytes } of archive.replay(recordingId)) {
            expect(skippedBytes).toBe(isFirst ? gapBytes : 0);
            const sequence = data.readInt32LE();
            expect(isFirst ? sequence > previous : sequence === previous + 1).toBe(true);
            expect(data.length === length && data.subarray(4).equals(data.subarray(0, -4))).toBe(true);
            [previous, isFirst] = [sequence, false];
          }
        }
        // A slow archive can also be overrun by the last messages. The last gap then ends where the stream does.
        expect(previous === last[streamId]).toBe(reported.at(-1)?.toPosition !== positions[streamId]);
      }
    }),
);
