// SPDX-License-Identifier: Apache-2.0
/**
 * The banner says whether some user's work is failing or at risk. The states come from a table of component, event of
 * the restart table, and time of opening the page. `--explain` must give the same verdict.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ArchiveClient } from '@aeron/archive';
import { Aeron } from '@aeron/client';
import { startDriver } from '../interop/support/drivers.ts';
import { EVENTS, type EventName } from '../sim/restarts/table.ts';
import { ClusterNodes } from '../support/cluster-nodes.ts';
import { servingPid } from '../support/driver-view.ts';
import { SHORT_TIMEOUTS } from '../support/timeouts.ts';
import { runTool } from '../support/tools.ts';
import { until } from '../support/until.ts';
import { variants } from '../support/variants.ts';
import { DRIVER_PROPERTIES, MEMBER_PROPERTIES } from './support/traffic.ts';
import { Viewer } from './support/viewer.ts';

type Severity = 'critical' | 'warning' | 'notice';
const COLOURS = ['good', 'warning', 'critical'];

interface Running {
  /** What aeron-view gets. */
  readonly directory: string;
  /** What a page gets that opens later. These directories don't have the servers' own files. */
  readonly driverDirectories: readonly string[];
  stop(signal: NodeJS.Signals): unknown;
}

interface Component {
  start(): Promise<Running>;
  readonly planned: Severity;
  readonly unplanned: Severity;
  readonly says: string;
  readonly tab: string;
}

const COMPONENTS = {
  'an idle driver': {
    start: () => driver(),
    planned: 'notice',
    unplanned: 'critical',
    says: 'The driver in process',
    tab: 'Drivers',
  },
  'a driver with a client': {
    start: () => driver(async (directory) => (await connect(directory)).addSubscription('aeron:ipc', 1)),
    planned: 'critical',
    unplanned: 'critical',
    says: 'The driver in process',
    tab: 'Drivers',
  },
  'an idle archive': {
    start: () => archive(),
    planned: 'notice',
    unplanned: 'critical',
    says: '(Archive \\d+ was shut down|The archive)',
    tab: 'Archives',
  },
  'an archive with a client': {
    start: () => archive(connectToArchive),
    planned: 'warning',
    unplanned: 'critical',
    says: '(Archive \\d+ was shut down, and process|The archive)',
    tab: 'Archives',
  },
  'an archive that records': {
    start: () => archive(record),
    planned: 'critical',
    unplanned: 'critical',
    says: '(Archive \\d+ was shut down, so nothing records stream 1\\.|The archive)',
    tab: 'Archives',
  },
  'one of three members': {
    start: () => members(1),
    planned: 'warning',
    unplanned: 'warning',
    says: 'Member \\d of cluster 0 is down',
    tab: 'Clusters',
  },
  'two of three members': {
    start: () => members(2),
    planned: 'critical',
    unplanned: 'critical',
    says: 'Members \\d, \\d of cluster 0 are down',
    tab: 'Clusters',
  },
  'all members': {
    start: () => members(3),
    planned: 'critical',
    unplanned: 'critical',
    says: 'Members 0, 1, 2 of cluster 0 are down',
    tab: 'Clusters',
  },
} satisfies Record<string, Component>;
/** The signal with which each event takes a component away. The other events leave it running, or repeat these. */
const SIGNALS: Readonly<Record<EventName, NodeJS.Signals | undefined>> = {
  restarts: 'SIGTERM',
  isKilled: 'SIGKILL',
  isSuspended: 'SIGSTOP',
  startsLate: undefined,
  resolvesLate: undefined,
  livesBriefly: undefined,
  overlaps: undefined,
  moves: undefined,
  upgrades: undefined,
  fillsDisk: undefined,
};
const OPENINGS = ['before', 'after'] as const;

let viewer: Viewer;
let root: string;
const cleanUps: (() => unknown)[] = [];

async function connect(aeronDirectoryName: string): Promise<Aeron> {
  const aeron = await Aeron.connect({ aeronDirectoryName, clientName: 'robot', errorHandler: () => undefined });
  cleanUps.unshift(() => aeron.close());
  return aeron;
}

async function connectToArchive(directory: string): Promise<ArchiveClient> {
  return ArchiveClient.connect({ aeron: await connect(directory), errorHandler: () => undefined });
}

async function record(directory: string): Promise<void> {
  const client = await connectToArchive(directory);
  const { publication } = await client.addRecordedPublication('aeron:ipc', 1, { waitForArchive: false });
  const offering = setInterval(() => publication.offer('reading'), 50);
  cleanUps.unshift(() => clearInterval(offering));
}

async function driver(use?: (directory: string) => Promise<unknown>): Promise<Running> {
  const settings = { ...DRIVER_PROPERTIES, 'aeron.dir.delete.on.shutdown': 'false' };
  const { directory, kill } = await startDriver('aeronmd', '', settings, join(root, 'driver'));
  cleanUps.push(kill);
  const pid = await until(() => servingPid(directory), 'the process of the driver');
  await use?.(directory);
  return { directory: root, driverDirectories: [directory], stop: (signal) => process.kill(pid, signal) };
}

async function archive(use?: (directory: string) => Promise<unknown>): Promise<Running> {
  const running = await driver();
  const server = await viewer.startApplication('archive', join(root, 'driver'), join(root, 'archive'));
  await use?.(join(root, 'driver'));
  return { ...running, stop: (signal) => server.signal(signal) };
}

/** The leader is the last to be chosen. As with `serve`, a graceful shutdown deletes the driver's directory. */
async function members(count: number): Promise<Running> {
  const nodes = await ClusterNodes.start({
    properties: { ...MEMBER_PROPERTIES, ...SHORT_TIMEOUTS.leader, 'aeron.dir.delete.on.shutdown': 'true' },
  });
  cleanUps.push(() => nodes.close());
  const leader = await nodes.untilLeader();
  const chosen = [1, 2, 3].slice(0, count).map((offset) => nodes.node((leader + offset) % 3));
  const driverDirectories = [0, 1, 2].map((id) => nodes.directory(id, 'driver'));
  return {
    directory: nodes.rootDirectory,
    driverDirectories,
    stop: (signal) => chosen.map((node) => node.signal(signal)),
  };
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

const ALL = Object.entries<Component>(COMPONENTS).flatMap(([name, component]) =>
  Object.entries(EVENTS).flatMap(([key, event]) => {
    const signal = SIGNALS[key as EventName];
    return signal === undefined ? [] : { name, event, signal, component };
  }),
);

it.each(variants(ALL, ({ name, signal }) => signal === 'SIGTERM' || (signal === 'SIGKILL' && name === 'all members')))(
  '$name meets a $event',
  async ({ name, signal, component: { start, planned, unplanned, says, tab } }) => {
    const { page } = viewer;
    const severity = signal === 'SIGTERM' ? planned : unplanned;
    const colour = severity === 'notice' ? 'good' : severity;
    const { directory, driverDirectories, stop } = await start();
    await viewer.open(directory);
    await viewer.sees(/^No problems found/, viewer.findings);
    stop(signal);
    for (const opening of OPENINGS) {
      if (opening === 'after') {
        await viewer.open(...driverDirectories);
      }
      if (severity === 'notice') {
        await viewer.press(/^\d+ notices?$/);
      }
      await viewer.sees(new RegExp(`${severity} ${says}`), viewer.findings);
      await viewer.press(new RegExp(`^Show: ${says}`));
      await viewer.sees(new RegExp(`^${tab}`), page.locator('nav [aria-current=true]'));
      await viewer.screenshot(`${name}-${signal}-${opening}`);
      // These samples take longer than a stalled stream needs to become a finding.
      for (const each of ['Streams', 'Drivers', 'Archives', 'Clusters']) {
        await viewer.press(new RegExp(`^${each}`));
        await page.waitForResponse(/live/);
        const colours = await viewer.colours();
        expect(`${colours.banner} ${opening}: ${await viewer.findings.innerText()}`).toMatch(new RegExp(`^${colour} `));
        expect(COLOURS.slice(0, COLOURS.indexOf(colour) + 1)).toContain(colours.tab);
      }
    }
    const [first = '', second] = driverDirectories;
    const { code, stdout } = await runTool('aeron-stat', second ? directory : first, '--explain', '--json');
    expect([code, JSON.parse(stdout).findings[0]]).toMatchObject([severity === 'critical' ? 1 : 0, { severity }]);
  },
);

it.each(['SIGTERM', 'SIGKILL'] as const)(
  'deleting the directories that the advice names ends the problem of a cluster after %s',
  async (signal) => {
    const { directory, driverDirectories, stop } = await members(3);
    await viewer.open(directory);
    await viewer.sees(/^No problems found/, viewer.findings);
    stop(signal);
    const cause = signal === 'SIGTERM' ? 'They were shut down' : 'No running member';
    await viewer.sees(new RegExp(`critical Members 0, 1, 2 of cluster 0 are down\\. ${cause}`), viewer.findings);
    await viewer.screenshot(`retirement-${signal}`);
    const explain = async () => JSON.parse((await runTool('aeron-stat', directory, '--explain', '--json')).stdout);
    const named = (await explain()).findings[0].advice.match(/\/[^\s,]*\w/g);
    const names = ['archive', 'cluster', ...(signal === 'SIGKILL' ? ['driver'] : [])];
    const expected = driverDirectories.flatMap((each) => names.map((name) => join(each, '..', name)));
    expect(named.toSorted()).toEqual(expected);
    for (const each of expected) {
      rmSync(each, { recursive: true });
    }
    await viewer.open(directory);
    await viewer.sees(/^(?!.*Members? \d)/s, viewer.findings);
  },
);
