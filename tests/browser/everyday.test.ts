// SPDX-License-Identifier: Apache-2.0
/** Everyday jobs: what has just happened, what a recording lacks, who reads, and whether the disk will last. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Archive, ArchiveClient, type RecordingGap } from '@aeron/archive';
import { formatBytes } from '@aeron/driver/internal-findings';
import type { Snapshot } from '@aeron/view/snapshot/snapshot';
import { startDriver } from '../interop/support/drivers.ts';
import { ClusterNodes } from '../support/cluster-nodes.ts';
import { servingPid } from '../support/driver-view.ts';
import { runTool } from '../support/tools.ts';
import { until } from '../support/until.ts';
import { DRIVER_PROPERTIES, Traffic } from './support/traffic.ts';
import { DESKTOP, PHONE, Viewer } from './support/viewer.ts';

const TIME = '\\d\\d:\\d\\d:\\d\\d';

let viewer: Viewer;
let root: string;
const cleanUps: (() => unknown)[] = [];
const events = () => viewer.page.getByRole('region', { name: 'Recent events' });
const table = (name: string | RegExp) => viewer.page.getByRole('table', { name });

async function startTraffic() {
  const driver = await startDriver('aeronmd', '', DRIVER_PROPERTIES, join(root, 'driver'));
  const traffic = new Traffic(driver.directory);
  cleanUps.push(() => traffic.close(), driver.kill);
  return { directory: driver.directory, traffic };
}

function repeat(intervalMs: number, work: () => unknown): void {
  const timer = setInterval(work, intervalMs);
  cleanUps.unshift(() => clearInterval(timer));
}

/** The cells that a phone shows only in part, or only after scrolling sideways. */
async function cellsHiddenOnPhone(): Promise<string[]> {
  await viewer.page.setViewportSize(PHONE);
  const hidden = await viewer.page.evaluate<string[]>(`[...document.querySelectorAll('td')]
    .filter((cell) => cell.getBoundingClientRect().right > innerWidth || cell.scrollWidth > cell.clientWidth)
    .map((cell) => cell.dataset.label)`);
  await viewer.page.setViewportSize(DESKTOP);
  return hidden;
}

beforeAll(async () => {
  viewer = await Viewer.launch();
});
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'view-test-'));
});
afterEach(async () => {
  await viewer.stopPrograms();
  for (const cleanUp of cleanUps.splice(0)) {
    await cleanUp();
  }
  rmSync(root, { recursive: true, force: true });
  expect(viewer.complaints).toEqual([]);
});
afterAll(() => viewer?.close());

it("shows an archive's outage, the gap with names and times, and an archive that was killed", async () => {
  const { directory, traffic } = await startTraffic();
  const startArchive = () => viewer.startApplication('archive', directory, join(root, 'archive'));
  const first = await startArchive();
  const errors: string[] = [];
  const errorHandler = ({ message }: Error) => void errors.push(message);
  const client = await ArchiveClient.connect({ aeron: await traffic.client('robot'), errorHandler });
  const gaps: RecordingGap[] = [];
  const options = { name: 'run-1', waitForArchive: false, onGap: (gap: RecordingGap) => void gaps.push(gap) };
  const { publication } = await client.addRecordedPublication('aeron:ipc', 1, options);
  repeat(50, () => publication.offer(new Uint8Array(2000)));
  await viewer.open(root);
  await viewer.press(/^Archives/);
  await viewer.sees(new RegExp(`0 run-1 1 IPC recording .* – ${TIME} –$`), table('Recordings'));

  await first.kill('SIGTERM');
  await viewer.sees(/critical Archive \d+ was shut down, so nothing records stream 1\..* 1 symptom/, viewer.findings);
  await viewer.screenshot('archive-outage');
  // The publisher may have started a short recording while the first archive shut down.
  const { position } = publication;
  const second = await startArchive();
  const outageGap = () => gaps.find((each) => each.toPosition >= position);
  const { fromPosition, toPosition, recordingId } = await until(
    outageGap,
    () => `a gap after ${position}: ${JSON.stringify({ gaps, now: publication.position, errors })}`,
  );
  const gap = formatBytes(toPosition - fromPosition);
  await viewer.sees(/warning Archive \d+ has a gap of .* in its recordings of stream 1/, viewer.findings);
  await viewer.sees(
    new RegExp(` ${recordingId} run-1 1 IPC recording .* ${gap} ${TIME} – .*0 run-1 .* – ${TIME} ${TIME}$`),
    table('Recordings'),
  );
  for (const event of ['has a gap of .* stream 1. run-1', 'had an outage, and is running again']) {
    await viewer.sees(new RegExp(event), events());
  }
  await viewer.screenshot('archive-gap');
  expect(await cellsHiddenOnPhone()).toEqual([]);

  await second.kill();
  await viewer.open(root);
  await viewer.press(/^Archives 1/);
  await viewer.sees(
    / (hung|crashed) .* run-1 1 IPC interrupted/,
    viewer.page.getByRole('region', { name: /· archive / }),
  );
  await viewer.sees(/has a gap of .* run-1/, events());
});

it('shows one outage for 30 recordings, keeps the plots, and shows a recording that ended meanwhile', async () => {
  const { directory, traffic } = await startTraffic();
  const startArchive = () => viewer.startApplication('archive', directory, join(root, 'archive'));
  const first = await startArchive();
  const client = await ArchiveClient.connect({ aeron: await traffic.client('robot'), errorHandler: () => undefined });
  const [ending, ...lasting] = await Promise.all(
    Array.from({ length: 31 }, async (_, id) => {
      const options = { name: `run-${id}`, waitForArchive: false, onGap: () => undefined };
      return (await client.addRecordedPublication('aeron:ipc?term-length=64k', 100 + id, options)).publication;
    }),
  );
  repeat(200, () => lasting.map((publication) => publication.offer('reading')));
  ending?.offer('recorded');
  await viewer.open(root);
  await viewer.press(/^Archives/);
  await viewer.sees(/Free disk space [\d.]+ .iB/);
  const archiveSeries = async (): Promise<string[]> => {
    const { plots }: Snapshot = await (await viewer.page.waitForResponse(/live/)).json();
    return plots.series.flatMap(({ name, values }) =>
      name.startsWith('archive') && values.at(-1) !== null ? name : [],
    );
  };
  const seriesBefore = await archiveSeries();

  await first.kill('SIGTERM');
  await viewer.sees(/was shut down/, events());
  ending?.offer('lost');
  ending?.close();
  await startArchive();
  await viewer.sees(/has a gap of .* recordings of \d+ streams\. run-\d+, /, events());
  await viewer.sees(/had an outage/, events());
  await viewer.sees(/warning Archive \d+ has a gap of (at least|unknown)/, viewer.findings);
  expect(
    await events()
      .getByText(/outage|shut down/)
      .count(),
  ).toBe(1);
  expect(await archiveSeries()).toEqual(seriesBefore);
  await viewer.screenshot('thirty-recordings');
  await viewer.page.getByRole('searchbox').fill('run-0');
  await viewer.sees(/run-0 100 IPC interrupted/, table('Recordings'));
  await viewer.screenshot('ended-in-outage');
});

it('only notes the shutdown of an archive, although a stream with the id of an old recording goes on', async () => {
  const { directory, traffic } = await startTraffic();
  const server = await viewer.startApplication('archive', directory, join(root, 'archive'));
  const client = await ArchiveClient.connect({ aeron: await traffic.client('robot') });
  const { publication } = await client.addRecordedPublication('aeron:ipc', 1);
  publication.close();
  await viewer.open(root);
  await viewer.press(/^Archives/);
  await viewer.sees(/IPC stopped/, table('Recordings'));
  await client.close();
  await traffic.subscribe('display', 'aeron:ipc', 1);
  await traffic.publish('clock', 'aeron:ipc', 1, 1);
  await server.kill('SIGTERM');
  await viewer.press(/^\d+ notices?$/);
  await viewer.sees(/^No problems found .*notice Archive \d+ was shut down\./, viewer.findings);
  await viewer.screenshot('old-recording');
});

it('keeps an archive that was killed, with its size, after the driver has freed its counters', async () => {
  const { directory, traffic } = await startTraffic();
  await viewer.open(directory);
  const server = await viewer.startApplication('archive', directory, join(root, 'archive'));
  const client = await ArchiveClient.connect({ aeron: await traffic.client('robot'), errorHandler: () => undefined });
  const { publication, recording } = await client.addRecordedPublication('aeron:ipc', 1);
  for (let count = 0; count < 33; count++) {
    await publication.offerAsync(new Uint8Array(100_000));
  }
  await client.awaitRecorded(recording.recordingId, publication.position);
  const size = formatBytes(publication.position);
  await viewer.press(/^Archives 1/);
  await viewer.sees(/Free disk space [\d.]+ .iB/);
  await server.kill();
  await viewer.sees(new RegExp(` crashed .* Recorded ${size} .* interrupted – ${size} `));
  await viewer.sees(
    /Archives 1.*critical The archive is not running.* Archive \d+ exited or hung\..* crashed Disk traffic/,
  );
  await viewer.screenshot('archive-killed');
});

it('says that a driver has restarted after a crash', async () => {
  const start = () => startDriver('aeronmd', '', DRIVER_PROPERTIES, join(root, 'driver'));
  const first = await start();
  cleanUps.push(first.kill);
  await viewer.open(first.directory);
  await viewer.sees(/^No problems found/, viewer.findings);
  process.kill(await until(() => servingPid(first.directory), 'the process of the driver'), 'SIGKILL');
  const second = await start();
  cleanUps.unshift(second.kill);
  await viewer.sees(/^1 problem warning The driver restarted in process/, viewer.findings);
  await viewer.sees(/The driver restarted in process \d+, after a crash/, events());
  await viewer.screenshot('driver-restarted');

  await second.close();
  cleanUps.unshift((await start()).kill);
  await viewer.sees(new RegExp(`^Recent events [^.]*${TIME} The driver restarted in process \\d+\\.`), events());
  await viewer.sees(/^No problems found/, viewer.findings);
});

it('forecasts a full disk only for recordings that no limit stops', async () => {
  const { directory: aeronDirectoryName, traffic } = await startTraffic();
  const server = await Archive.launch({
    aeronDirectoryName,
    archiveDirectoryName: join(root, 'archive'),
    controlChannelEnabled: false,
    properties: { 'aeron.archive.retention.stream.max.bytes': '1:20m' },
  });
  const client = await ArchiveClient.connect({ aeron: await traffic.client('robot') });
  cleanUps.unshift(
    () => client.close(),
    () => server.close(),
  );
  const record = async (streamId: number): Promise<void> => {
    const { publication } = await client.addRecordedPublication('aeron:ipc', streamId);
    repeat(20, () => publication.offer(new Uint8Array(10_000)));
  };
  await record(1);
  await viewer.open(root);
  await viewer.press(/^Archives/);
  await viewer.sees(/Disk full in – .* IPC recording [\d.]+ KiB\/s/);
  await viewer.screenshot('disk-limit');
  await record(2);
  await viewer.sees(/Disk full in \d/);
});

it('warns about a reader that leaves one small message a second unread, and keeps its stream after a reload', async () => {
  const { directory, traffic } = await startTraffic();
  await traffic.subscribe('display', 'aeron:ipc', 7);
  const publication = await (await traffic.client('clock')).addPublication('aeron:ipc', 7);
  repeat(1000, () => publication.offer('tick'));
  traffic.stalled.add('display');
  await viewer.open(directory);
  await viewer.sees(/^1 problem warning The subscriber of stream 7 .* with \d+ B waiting/, viewer.findings);
  const { findings } = JSON.parse((await runTool('aeron-stat', directory, '--explain', '--json')).stdout);
  expect(findings).toMatchObject([{ code: 'SUBSCRIBER_STALLED', severity: 'warning' }]);
  await viewer.press(/^Show: /);
  await viewer.page.reload();
  await viewer.sees(/Consumed by process \d+ \(display\)/, table('From publisher'));
  await viewer.screenshot('stuck-reader');
  expect(await cellsHiddenOnPhone()).toEqual([]);
});

it('shows the subscribers of subjects, and names the one that stops reading', async () => {
  const { directory, traffic } = await startTraffic();
  const channel = 'aeron:ipc?term-length=1m';
  const publisher = await (await traffic.client('robot')).addSubjectPublisher(channel, 4);
  const subscribe = async (name: string, latest: boolean) =>
    (await (await traffic.client(name)).addSubjectSubscriber(channel, 4)).subscribe('robot.camera', {
      latest,
    });
  await subscribe('viewer', true);
  await subscribe('logger', true);
  repeat(20, () => publisher.publish('robot.camera', new Uint8Array(50_000)));
  await viewer.open(directory);
  await viewer.sees(/\(robot\) Stream 4 · IPC 2 2 /, table(/^Subjects/));
  await viewer.sees(/viewer\S* 4 – 0 B 0 logger\S* 4 – 0 B 0$/, table('Subscribers of subjects'));
  await viewer.sees(/Subject patterns · 4/);
  await viewer.screenshot('subjects', 3000);
  expect((await viewer.colours()).banner).toBe('good');

  await subscribe('edge', false);
  await viewer.sees(/^1 problem warning The subscriber edge\S* does not keep up/, viewer.findings);
  await viewer.sees(/Dropped edge\S* 4 behind [\d.]+ .iB /, table('Subscribers of subjects'));
  const { findings } = JSON.parse((await runTool('aeron-stat', directory, '--explain', '--json')).stdout);
  expect(findings).toMatchObject([
    { severity: 'warning', fields: { subscriber: expect.stringMatching(/^edge/), streamId: 4 } },
  ]);
  await viewer.sees(/Stream 4 IPC (behind|dropping) /, table('Positions'));
  await viewer.screenshot('subject-behind');
  expect(await cellsHiddenOnPhone()).toEqual([]);
});

it('shows a congested path', async () => {
  const { directory } = await startTraffic();
  await viewer.open(directory);
  // Loopback has no paths, so the page gets them from a file. tests/sim/udp/shared-path reads the real counters.
  const snapshot = JSON.parse(await (await fetch(`${viewer.page.url()}snapshot`)).text());
  snapshot.drivers[0].paths = [{ host: '192.0.2.7', rate: 2 ** 20, rttNs: 30e6, lossPercent: 2, limit: 1 }];
  const buffer = Buffer.from(JSON.stringify(snapshot));
  await viewer.page.setInputFiles('input[type=file]', { name: 'paths.json', mimeType: 'application/json', buffer });
  await viewer.press(/^Drivers/);
  await viewer.sees(/192\.0\.2\.7 a full link 1(\.0+)? MiB\/s 30 ms 2 %/, table('Paths'));
  await viewer.screenshot('paths');
});

it('keeps the focus visible, closes a detail with Escape, and goes back to the last tab', async () => {
  const { page } = viewer;
  const { directory, traffic } = await startTraffic();
  const aeron = await traffic.client('clock');
  await Promise.all(Array.from({ length: 30 }, (_, id) => aeron.addPublication('aeron:ipc?term-length=64k', 1 + id)));
  await viewer.open(directory);
  const visibleFocus = () =>
    page.evaluate<string>(`{
      const { left, top } = document.activeElement.getBoundingClientRect();
      document.activeElement.contains(document.elementFromPoint(left + 4, top + 4)) ? document.activeElement.innerText : 'hidden';
    }`);
  await viewer.sees(/Streams 30/);
  await page.locator('.positions .more').press('Enter');
  await viewer.sees(/Show less/);
  expect(await visibleFocus()).toBe('Show less');
  for (let streamId = 30; streamId > 10; streamId--) {
    await page.keyboard.press('Shift+Tab');
    expect(await visibleFocus()).toBe(`Stream ${streamId}`);
  }
  await page.keyboard.press('Enter');
  await table('From publisher').waitFor();
  await page.keyboard.press('Escape');
  await table('From publisher').waitFor({ state: 'detached' });
  expect(await visibleFocus()).toBe('Stream 11');

  await viewer.press(/^Drivers/);
  await viewer.press(/^Archives/);
  await page.goBack();
  await viewer.sees(/^Drivers/, page.locator('nav [aria-current=true]'));
});

it('lists a short election as an event, and clips no label of the timeline', async () => {
  await using nodes = await ClusterNodes.start({ properties: DRIVER_PROPERTIES });
  const leader = await nodes.untilLeader();
  await viewer.open(nodes.rootDirectory);
  await viewer.press(/^Clusters/);
  await viewer.sees(/leads term 0/);
  await nodes.stop(leader);
  await viewer.sees(/Cluster 0 .* elected (member \d|a leader) for term [1-9]/, events());
  await viewer.sees(/election/, viewer.page.locator('.lane').nth((leader + 1) % 3));
  await viewer.screenshot('short-election', 8000);
  await viewer.page.setViewportSize(PHONE);
  const clipped = await viewer.page.evaluate(`[...document.querySelectorAll('.lane li span')].filter((label) => {
    const [inner, outer] = [label, label.parentElement].map((each) => each.getBoundingClientRect());
    return inner.top < outer.bottom && inner.right > outer.right;
  }).map((label) => label.textContent)`);
  await viewer.page.setViewportSize(DESKTOP);
  expect(clipped).toEqual([]);
});
