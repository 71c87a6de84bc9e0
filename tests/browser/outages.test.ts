// SPDX-License-Identifier: Apache-2.0
/** The page is green only while it has current evidence, and blames only what has failed. */
import { randomUUID } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startDriver } from '../interop/support/drivers.ts';
import { compilePeer } from '../interop/support/java-jar.ts';
import { JAVA_AERON_VERSION } from '../interop/support/java-versions.ts';
import { ClusterNodes } from '../support/cluster-nodes.ts';
import { SHORT_TIMEOUTS } from '../support/timeouts.ts';
import { variants } from '../support/variants.ts';
import { DRIVER_PROPERTIES, Traffic } from './support/traffic.ts';
import { Viewer } from './support/viewer.ts';

let viewer: Viewer;
let root: string;
const cleanUps: (() => unknown)[] = [];

function closedAfterwards<T extends { close(): unknown }>(resource: T): T {
  cleanUps.unshift(() => resource.close());
  return resource;
}

async function driverAt(name: string, kind: 'aeronmd' | 'java' = 'aeronmd', properties = {}) {
  const settings = { ...DRIVER_PROPERTIES, ...properties };
  return closedAfterwards(await startDriver(kind, JAVA_AERON_VERSION, settings, join(root, name)));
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

it.each(variants(['aeronmd', 'java'] as const, (kind) => kind === 'aeronmd'))(
  'forgets a driver that shut down, but not one that vanished: %s',
  async (kind) => {
    if (kind === 'java') {
      compilePeer(JAVA_AERON_VERSION);
    }
    const [stopped, killed] = await Promise.all([driverAt('stopped', kind), driverAt('killed', kind)]);
    await viewer.open(root);
    await viewer.sees(/Drivers 2/);
    await stopped.close();
    await viewer.sees(/Drivers 1.*No problems found/);
    await killed.kill();
    await viewer.sees(/^1 problem critical The driver in process \d+ has exited/, viewer.findings);
    await viewer.screenshot(`${kind}-vanished`);
  },
);

it('closes the detail of a stream when its driver restarts', async () => {
  const publishOn = async (streamId: number) => {
    const driver = await driverAt('driver');
    const traffic = closedAfterwards(new Traffic(driver.directory));
    await traffic.publish('feed', 'aeron:ipc', streamId, 1);
    return { driver, traffic };
  };
  const { driver, traffic } = await publishOn(1);
  await viewer.open(driver.directory);
  await viewer.press('Stream 1');
  await viewer.sees(/From publisher to subscribers/);
  await traffic.close();
  await driver.close();
  await publishOn(2);
  await viewer.sees(/Positions .* Stream 2 IPC/);
  expect(await viewer.page.getByRole('table', { name: 'From publisher' }).count()).toBe(0);
  await viewer.screenshot('restarted');
});

it('marks its data as stale while a view is suspended, and explains a rejected token', async () => {
  const [near, far] = await Promise.all([driverAt('near'), driverAt('far')]);
  const remoteUrl = await viewer.serve(far.directory);
  const remote = viewer.lastProgram;
  await viewer.open(near.directory, '--connect', `london=${remoteUrl}`);
  const local = viewer.lastProgram;
  await viewer.sees(/Drivers 2.* Live .*No problems found/);
  remote.signal('SIGSTOP');
  local.signal('SIGSTOP');
  await viewer.sees(/Offline .* This page is stale: it shows the state at [\d:]+\. There were no problems at /);
  expect(await viewer.page.locator('.good').count()).toBe(0);
  await viewer.screenshot('stale');
  local.signal('SIGCONT');
  await viewer.sees(/Drivers 1.* Live .*Cannot fetch data from aeron-view on london/);

  await local.kill();
  await viewer.serve(near.directory, '--port', new URL(viewer.page.url()).port);
  await viewer.sees(/Offline .* aeron-view rejects the token in this URL/);
  await viewer.screenshot('rejected');
});

it('names a client that timed out, and only warns about an application that exits with its own driver', async () => {
  const driver = await driverAt('shared', 'aeronmd', SHORT_TIMEOUTS.client);
  const client = await viewer.startApplication('subscriber', driver.directory, '1');
  const application = await viewer.startApplication('embedded', join(root, `aeron-${randomUUID()}`), '1');
  await viewer.open(root);
  await viewer.sees(/Drivers 2/);
  await Promise.all([client.kill(), application.kill('SIGINT')]);
  await viewer.sees(new RegExp(`warning Process ${application.pid} has exited without closing`), viewer.findings);
  await viewer.sees(new RegExp(`^2 problems .* sent no heartbeat: process ${client.pid} \\(risk\\)`), viewer.findings);
  expect(await viewer.findings.locator('.critical').count()).toBe(0);
  await viewer.screenshot('clients-gone');
});

it('follows a cluster through a slow follower, a failover and the death of all members', async () => {
  const nodes = closedAfterwards(await ClusterNodes.start({ properties: SHORT_TIMEOUTS.leader }));
  // The short term makes the client's publication block soon after the leader has died.
  const ingressChannel = 'aeron:udp?term-length=64k';
  const client = await nodes.connect({ clientName: 'teller', ingressChannel, errorHandler: () => undefined });
  const offering = setInterval(() => client.offer(`${'0'.repeat(1000)}1`), 10);
  cleanUps.unshift(() => clearInterval(offering));
  const leader = await nodes.untilLeader();
  const follower = (leader + 1) % 3;
  const { page } = viewer;
  // As `aeron-cluster dev` does, delete the driver directory of a member that was killed.
  const kill = async (memberId: number): Promise<void> => {
    await nodes.kill(memberId);
    rmSync(nodes.directory(memberId, 'driver'), { recursive: true });
  };

  await viewer.open(nodes.rootDirectory);
  await viewer.press('Save');
  const [download] = await Promise.all([page.waitForEvent('download'), viewer.press('Save file')]);
  await page.setInputFiles('input[type=file]', await download.path());
  await viewer.sees(/Snapshot of .*Positions .*Cluster log · 100 /);
  expect(readFileSync(await download.path(), 'utf8')).not.toContain('teller');
  await viewer.screenshot('saved-cluster');
  await viewer.press('Go live');

  await viewer.press(/^Clusters/);
  await viewer.sees(new RegExp(`Sessions of the leader Id Client Address \\d+ process ${process.pid} \\(teller\\) `));
  nodes.node(follower).signal('SIGSTOP');
  const card = page.getByRole('article', { name: `Member ${follower}` });
  await viewer.sees(/^Member \d (follower, unreachable|down) Lag [1-9][\d.]* [KM]iB /, card);
  // The others have a quorum, so the follower's hung threads are only a warning.
  await viewer.sees(new RegExp(`(warning|critical) Member ${follower} of cluster 0 is`), viewer.findings);
  expect((await viewer.colours()).banner).toBe('warning');
  await viewer.screenshot('slow-follower');
  nodes.node(follower).signal('SIGCONT');
  await viewer.sees(/^Member \d follower Lag /, card);

  const victim = await nodes.untilLeader();
  await kill(victim);
  await viewer.sees(/Member \d of cluster 0 is down/, viewer.findings);
  await viewer.screenshot('leader-killed', 0);
  const causes = new Set<string>();
  do {
    // Only a slow election is critical, and then the members say so.
    const banner = await viewer.findings.evaluate((each) => `${each.className} ${each.textContent}`);
    expect(banner).toMatch(/^card banner warning|is not ready|in an election for/);
    for (const text of await viewer.findings
      .locator('.finding:has(.critical) b, .finding b:has-text("is down")')
      .allTextContents()) {
      causes.add(text.split('.')[0] ?? '');
    }
    await page.waitForResponse(/live/);
  } while ((await page.getByText('but 1 member is missing').count()) === 0);
  expect([...causes]).toEqual([`Member ${victim} of cluster 0 is down`]);
  await viewer.sees(new RegExp(`Id Client Address \\d+ process ${process.pid}`));
  await viewer.screenshot('failover');

  await Promise.all(nodes.runningIds.map(kill));
  await viewer.sees(/^\d+ problems? (\d+ notices? )?critical Members 0, 1, 2 of cluster 0 are down/, viewer.findings);
  await viewer.screenshot('all-dead');
});
