// SPDX-License-Identifier: Apache-2.0
/** From counters in a file to findings, with a clock that the test moves. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, realpathSync, rmSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { ELECTION_STATES, MODULE_STATES, ROLES } from '@aeron/cluster/consensus/states';
import { clusterCounter } from '@aeron/cluster/status/cluster-counter-details';
import {
  type ClusterCounterName,
  ELECTION_STATE_NAMES,
  MODULE_STATE_NAMES,
  NOT_READY_SEPARATOR,
  ROLE_NAMES,
  SUBJECT_COUNTERS,
  SystemCounterId,
  streamCounter,
} from '@aeron/codecs/internal';
import { MarkFileHeaderFlyweight } from '@aeron/codecs/internal-archive';
import { StubDriver } from '@aeron/codecs/testing/stub-driver';
import { AtomicBuffer, nodePlatform, readServerList } from '@aeron/core/internal';
import { addToServerList } from '@aeron/core/mark-file/server-list';
import { parseDrivers } from '@aeron/view/snapshot/snapshot-schema';
import * as fc from 'fast-check';
import { itUnless, NOT_POSIX } from '../../../../tests/support/skips.ts';
import { explain } from './explain.ts';
import { MachineObserver } from './machine-observer.ts';

const { files, host } = nodePlatform();
jest.spyOn(files, 'usableSpace').mockReturnValue(2 ** 40); // a full disk would be a finding
// The drivers of other tests stay out of it.
const list = files.list.bind(files);
jest.spyOn(files, 'list').mockImplementation((path) => (['/proc', '/dev/shm'].includes(path) ? [] : list(path)));
const { serverListDirectory } = host;
let nowMs = 1_000_000;
const platform = { files, host, clock: { epochMs: () => nowMs, nanoTime: () => nowMs * 1e6 } };
let directory: string;
let driver: StubDriver;
let observer: MachineObserver;

beforeEach(() => {
  directory = realpathSync(mkdtempSync(join(tmpdir(), 'aeron-observed-')));
  Object.assign(host, { serverListDirectory: join(directory, 'servers') });
  driver = new StubDriver();
  observer = new MachineObserver(platform, [directory]);
});
afterEach(() => {
  Object.assign(host, { serverListDirectory });
  observer.close();
  rmSync(directory, { recursive: true, force: true });
});

function findingsAfter(durationMs: number) {
  nowMs += durationMs;
  driver.write(files, directory, nowMs);
  return explain(observer.sample());
}

const codesAfter = (durationMs: number) => findingsAfter(durationMs).map(({ code }) => code);

/** The counter, and the id of its publication or image. */
const STAGES = {
  limit: ['PUBLISHER_LIMIT', 1],
  published: ['PUBLISHER_POSITION_EXCLUSIVE', 1],
  local: ['SUBSCRIBER_POSITION', 1],
  sent: ['SENDER_POSITION', 1],
  sendLimit: ['SENDER_LIMIT', 1],
  naks: ['SENDER_NAKS_RECEIVED', 1],
  highest: ['RECEIVER_HWM', 2],
  received: ['RECEIVER_POSITION', 2],
  remote: ['SUBSCRIBER_POSITION', 2],
} as const;
const FULL = { limit: 600, published: 600, sent: 100, sendLimit: 100 };

it.each<[string, 'stands' | 'moves', Partial<Record<keyof typeof STAGES, number>>, string[]]>([
  ['all is read', 'stands', { limit: 600, published: 100, local: 100 }, []],
  ['the subscriber keeps up', 'moves', { limit: 600, published: 120, local: 100 }, []],
  ['the published position is out of date', 'moves', { limit: 600, published: 0, local: 100 }, []],
  ['data waits', 'stands', { limit: 600, published: 200, local: 100 }, ['SUBSCRIBER_STALLED']],
  ['the window is full', 'stands', { limit: 600, published: 600, local: 100 }, ['SUBSCRIBER_BLOCKING']],
  ['the window is full', 'moves', { limit: 600, published: 600, local: 100 }, ['SUBSCRIBER_SLOW']],
  ['nobody subscribes', 'stands', { limit: 0, published: 0 }, ['NOT_CONNECTED']],
  ['the receiver has left', 'stands', { ...FULL, limit: 100 }, ['NOT_CONNECTED']],
  ['the receiver is unknown', 'stands', FULL, ['SENDER_BLOCKED']],
  ['a spy is last', 'stands', { ...FULL, sent: 600, local: 100 }, ['SUBSCRIBER_BLOCKING']],
  ['the image is unread', 'stands', { ...FULL, received: 100, remote: 0 }, ['SUBSCRIBER_BLOCKING']],
  ['the limit has just stepped', 'moves', { ...FULL, published: 450, received: 100, remote: 0 }, ['SUBSCRIBER_SLOW']],
  ['the window is in flight', 'moves', { ...FULL, received: 10, remote: 0 }, ['SENDER_LIMITED']],
  ['a packet is missing', 'stands', { highest: 100, received: 50, remote: 50 }, ['GAP_OPEN']],
  ['NAKs arrive', 'moves', { ...FULL, published: 100, naks: 0 }, ['LOSS']],
  ['NAKs arrived long ago', 'stands', { ...FULL, published: 100, naks: 9 }, []],
])('%s, and the stream %s', (_what, motion, positions, expected) => {
  const counters = Object.entries(positions).map(([fixture, value]) => {
    const [name, sourceId] = STAGES[fixture as keyof typeof STAGES];
    return { id: driver.addToStream(name, sourceId), value };
  });
  const codes = [0, 1, 2, 3].map((step) => {
    for (const { id, value } of counters) {
      driver.set(id, value + (motion === 'moves' ? 1000 * step : 0));
    }
    return codesAfter(1000);
  });
  expect([codes[0], codes[3]]).toEqual([[], expected]);
});

it.each([2, 2000])('ranks a stalled subscriber above %d NAKs of an earlier stream', (nakCount) => {
  const naks = driver.addToStream('SENDER_NAKS_RECEIVED', 1);
  for (const [sourceId, position] of [
    [1, 0],
    [2, nakCount * 100],
  ] as const) {
    driver.set(driver.addToStream('PUBLISHER_LIMIT', sourceId), 1_000_000);
    driver.set(driver.addToStream('PUBLISHER_POSITION_EXCLUSIVE', sourceId), position);
    driver.addToStream('SUBSCRIBER_POSITION', sourceId);
  }
  findingsAfter(0);
  driver.set(naks, nakCount);
  expect(codesAfter(3000)).toEqual(['SUBSCRIBER_STALLED', 'LOSS']);
});

it('reports no publisher as blocked that still has a third of its window', () => {
  driver.set(driver.addToStream('PUBLISHER_LIMIT', 1), 900);
  const published = driver.addToStream('PUBLISHER_POSITION_EXCLUSIVE', 1);
  driver.addToStream('SUBSCRIBER_POSITION', 1);
  const codes = [600, 610, 620, 630, 640].map((position) => {
    driver.set(published, position);
    return codesAfter(1000);
  });
  expect(codes.at(-1)).toEqual(['SUBSCRIBER_STALLED']);
});

it('does not count the time in which a subscriber had nothing to read', () => {
  driver.set(driver.addToStream('PUBLISHER_LIMIT', 1), 500);
  const published = driver.addToStream('PUBLISHER_POSITION_EXCLUSIVE', 1);
  const clientId = driver.addToStream('SUBSCRIBER_POSITION', 1);
  findingsAfter(0);
  driver.set(published, 500);
  expect(findingsAfter(60_000)).toEqual([]);
  expect(findingsAfter(8000)[0]?.text).toBe(
    `The subscriber of stream 10 in client ${clientId} has not read for 8 s and is blocking its publisher.`,
  );
});

it.each([
  ['SHORT_SENDS', 'SHORT_SENDS'],
  ['CLIENT_TIMEOUTS', 'CLIENT_TIMEOUTS'],
  ['LOSS_GAP_FILLS', 'LOSS_GAP_FILLS'],
  ['UNBLOCKED_PUBLICATIONS', 'UNBLOCKED_PUBLICATIONS'],
  ['INVALID_PACKETS', 'INVALID_PACKETS'],
  ['SENDER_CYCLE_TIME_THRESHOLD_EXCEEDED', 'SLOW_CYCLE'],
] as const)('reports growth of %s for 30 s', (name, code) => {
  findingsAfter(0);
  driver.set(SystemCounterId[name], 3);
  expect([codesAfter(1000), codesAfter(29_000), codesAfter(1000)]).toEqual([[code], [code], []]);
});

itUnless(NOT_POSIX).each([
  ['keeps it without its file if it crashed', false, 'stopped'],
  ['drops it with its file if it shut down', true, undefined],
])('finds a running driver, keeps it when it stops, and %s', (_what, hasShutDown, expected) => {
  observer = new MachineObserver(platform, []);
  const status = () => observer.sample().find((found) => found.directory === directory)?.status;
  driver.write(files, directory, 0);
  expect(status()).toBeUndefined();
  driver.write(files, directory, nowMs);
  expect(status()).toBe('running');
  nowMs += 11_000;
  expect(status()).toBe('stopped');
  driver.write(files, directory, hasShutDown ? -1 : nowMs - 11_000);
  expect(observer.sample().find((found) => found.directory === directory)).toMatchObject({ hasShutDown });
  rmSync(directory, { recursive: true });
  expect([status(), status()]).toEqual([expected, expected]);
  files.createDirectories(directory);
  driver.write(files, directory, nowMs);
  expect(status()).toBe('running');
});

it.each([0, -1])(
  'blames a stopped driver with the heartbeat %i, and not the stream that waits for it',
  (heartbeatMs) => {
    const peer = new StubDriver();
    const channel = 'aeron:udp?endpoint=peer:1';
    peer.addToStream('RECEIVER_POSITION', 2, 10, channel);
    files.createDirectories(`${directory}/peer`);
    peer.write(files, `${directory}/peer`, heartbeatMs);
    for (const [stage, value] of Object.entries(FULL)) {
      driver.set(driver.addToStream(STAGES[stage as keyof typeof FULL][0], 1, 10, channel), value);
    }
    findingsAfter(0);
    expect(findingsAfter(3000)).toMatchObject([
      { code: 'DRIVER_STOPPED', severity: 'critical', symptoms: [{ code: 'SENDER_BLOCKED' }] },
    ]);
  },
);

itUnless(NOT_POSIX).each<[string, (path: string) => unknown]>([
  ['emptied', (path) => truncateSync(path, 0)],
  ['truncated', (path) => truncateSync(path, 4096)],
  ['deleted', (path) => rmSync(path)],
  ['replaced by a FIFO', (path) => [rmSync(path), execFileSync('mkfifo', [path])]],
])('reports a file that was %s, and recovers', (_what, corruption) => {
  const path = join(directory, 'cnc.dat');
  findingsAfter(0);
  corruption(path);
  expect(explain(observer.sample())).toMatchObject([{ code: 'UNREADABLE' }]);
  rmSync(path, { force: true });
  expect(findingsAfter(1000)).toEqual([]);
});

it('turns any counters and any other files into a valid state', async () => {
  const noise = fc.uint8Array({ maxLength: 112, size: 'max' });
  const counter = fc.record({
    typeId: fc.constantFrom(1, 2, 3, 4, 5, 11, 12, 100, 102, 103, 200, 201, 207, 218, 241),
    key: fc.oneof(noise, fc.constant(new Uint8Array())),
    label: fc.string(),
    value: fc.maxSafeInteger(),
  });
  const property = fc.property(fc.array(counter, { maxLength: 50, size: 'max' }), noise, (counters, bytes) => {
    driver = new StubDriver();
    for (const each of counters) {
      driver.set(driver.add(each), each.value);
    }
    driver.buffer.bytes.set(bytes, driver.buffer.capacity - 1024); // the error log
    for (const name of ['loss-report.dat', 'archive-mark.dat', 'cluster-mark.dat']) {
      files.write(join(directory, name), bytes);
    }
    findingsAfter(1000);
    expect(parseDrivers(JSON.stringify(observer.sample()))).toHaveLength(1);
  });
  await fc.assert(property, { numRuns: 40 });
});

/** Adds the counters of a healthy leader. @returns a function that adds another counter. */
function addLeader() {
  const add = (name: ClusterCounterName, value: number, suffix = ''): number => {
    const { typeId, key, label } = clusterCounter(name, 0);
    const id = driver.add({ typeId, key: key.bytes, label: label + suffix });
    driver.set(id, value);
    return id;
  };
  add('CONSENSUS_MODULE_STATE', MODULE_STATES.ACTIVE);
  add('CLUSTER_NODE_ROLE', ROLES.LEADER);
  add('ELECTION_STATE', ELECTION_STATES.CLOSED);
  return add;
}

it.each([
  [500, []],
  [5000, ['MEMBER_BEHIND']],
])('judges a follower that lags by %i bytes, while the leader commits 1000 a second', (lagBytes, expected) => {
  const add = addLeader();
  add('FOLLOWER_LAST_CONTACT', 100, ' followerId=1');
  add('FOLLOWER_LAG', lagBytes, ' followerId=1');
  const commit = add('COMMIT_POSITION', 0);
  const codes = [1, 2, 3, 4].map((second) => {
    driver.set(commit, 1000 * second);
    return codesAfter(1000);
  });
  expect([codes[1], codes[3]]).toEqual([[], expected]);
});

itUnless(NOT_POSIX)('finds a driver that was killed before the first sample, if it had a member', () => {
  addLeader();
  driver.write(files, directory, 0);
  observer = new MachineObserver(platform, []);
  const found = observer.sample().filter((each) => each.directory === directory);
  expect(explain(found)).toMatchObject([{ code: 'DRIVER_STOPPED', severity: 'critical', clusterId: 0 }]);
});

it.each([
  ['was still connected', () => nowMs, 'critical'],
  ['had closed', () => 0, 'notice'],
])('judges the shutdown of a driver whose client %s', (_what, heartbeatMs, severity) => {
  driver.set(driver.add({ typeId: 11, key: new Uint8Array(8), label: 'client-heartbeat: id=0' }), heartbeatMs());
  driver.write(files, directory, -1);
  expect(explain(observer.sample())).toMatchObject([{ code: 'DRIVER_STOPPED', severity }]);
});

it('keeps a member whose counters were freed, also if it has no mark file', () => {
  addLeader();
  expect(findingsAfter(0)).toEqual([]);
  driver = new StubDriver();
  expect(findingsAfter(1000)).toMatchObject([{ code: 'MEMBER_STOPPED', severity: 'critical' }]);
  addLeader();
  expect(findingsAfter(1000)).toEqual([]);
});

/** Writes and lists the mark file of an archive. It is too deep to be found below the driver's directory. */
function addArchive(name: string, activityTimestamp: number, aeronDirectory = directory): string {
  const mark = AtomicBuffer.allocate(8192);
  const channels = { controlChannel: '', localControlChannel: '', eventsChannel: '' };
  const header = new MarkFileHeaderFlyweight().wrapAndApplyHeader(mark, 0);
  Object.assign(header, { activityTimestamp, ...channels, aeronDirectory });
  const path = join(directory, 'a/b/c/d', name, 'archive-mark.dat');
  files.createDirectories(dirname(path));
  files.write(path, mark.bytes);
  addToServerList(platform, path);
  return path;
}

it('keeps an archive without counters, and reports it once its heartbeat is overdue', () => {
  addArchive('killed', nowMs);
  expect(codesAfter(1000)).toEqual([]);
  expect(observer.sample()[0]?.archives).toMatchObject([{ stop: null }]);
  expect(findingsAfter(5000)).toMatchObject([{ code: 'ARCHIVE_STOPPED', severity: 'critical' }]);
});

it("finds a server that has stopped and deleted its driver's directory, until its own is deleted", () => {
  const path = addArchive('gone', 1, join(directory, 'deleted'));
  observer = new MachineObserver(platform, []);
  const sample = () => observer.sample().filter((each) => each.directory.startsWith(directory));
  expect(explain(sample())).toMatchObject([{ code: 'DRIVER_STOPPED', severity: 'critical' }]);
  rmSync(path);
  expect(sample()).toEqual([]);
  const next = addArchive('next', 1);
  expect(readServerList(platform)).toEqual([next]);
});

it.each([
  ['response-correlation-id=prototype', []],
  ['response-correlation-id=7', ['NOT_CONNECTED']],
])('expects a subscriber only if a publication can have one: %s', (parameter, expected) => {
  const channel = `aeron:udp?control=localhost:1|control-mode=response|${parameter}`;
  for (const stage of ['limit', 'published', 'sent', 'sendLimit'] as const) {
    driver.addToStream(STAGES[stage][0], 1, 4, channel);
  }
  findingsAfter(0);
  expect(codesAfter(3000)).toEqual(expected);
});

it('warns for 30 s about subject messages that were dropped', () => {
  const stream = { registrationId: 1, sessionId: 0, streamId: 4, channel: 'aeron:ipc' };
  driver.add(streamCounter(SUBJECT_COUNTERS.SUBJECT_SUBSCRIBERS, stream));
  const dropped = driver.add(streamCounter(SUBJECT_COUNTERS.SUBJECT_DROPPED_MESSAGES, stream));
  findingsAfter(0);
  driver.set(dropped, 3);
  expect([codesAfter(1000), codesAfter(30_000)]).toEqual([['SUBJECT_MESSAGES_DROPPED'], []]);
});

it.each([
  [[100, 200, 200, 300], ['SUBJECT_SUBSCRIBER_BEHIND']],
  [[400, 300, 200, 100], []],
  [[0, 0, 0, 0], []],
])('judges a subscriber of subjects whose backlog is %j', (backlogs, codes) => {
  const stream = { registrationId: 1, sessionId: 0, streamId: 4, channel: 'aeron:ipc' };
  const row = SUBJECT_COUNTERS.SUBJECT_SUBSCRIBER_QUEUED;
  driver.add(streamCounter(SUBJECT_COUNTERS.SUBJECT_SUBSCRIBERS, stream));
  const queued = driver.add(streamCounter({ ...row, label: `${row.label} subscriber=edge` }, stream));
  const findings = backlogs.map((bytes) => {
    driver.set(queued, bytes);
    return findingsAfter(1000);
  });
  expect(findings.at(-1)).toMatchObject(codes.map((code) => ({ code, subscriber: 'edge', streamId: 4 })));
});

it('is critical while a subscriber of subjects that has lost messages has a backlog', () => {
  const stream = { registrationId: 1, sessionId: 0, streamId: 4, channel: 'aeron:ipc' };
  driver.add(streamCounter(SUBJECT_COUNTERS.SUBJECT_SUBSCRIBERS, stream));
  const add = (name: 'SUBJECT_SUBSCRIBER_QUEUED' | 'SUBJECT_SUBSCRIBER_DROPPED_MESSAGES') => {
    const row = SUBJECT_COUNTERS[name];
    return driver.add(streamCounter({ ...row, label: `${row.label} subscriber=edge` }, stream));
  };
  const [queued, dropped] = [add('SUBJECT_SUBSCRIBER_QUEUED'), add('SUBJECT_SUBSCRIBER_DROPPED_MESSAGES')];
  const severitiesWith = (backlogs: number[], droppedCount: number) => {
    driver.set(dropped, droppedCount);
    const findings = backlogs.map((bytes) => {
      driver.set(queued, bytes);
      return findingsAfter(1000);
    });
    return findings.at(-1)?.map(({ severity }) => severity);
  };
  expect(severitiesWith([100, 200, 300, 400], 0)).toEqual(['warning']);
  expect(severitiesWith([100], 7)).toEqual(['critical']);
  // An observer that starts after the loss gives the same verdict.
  observer.close();
  observer = new MachineObserver(platform, [directory]);
  expect(severitiesWith([100, 200, 300, 400], 7)).toEqual(['critical']);
  expect(severitiesWith([0], 9)).toEqual(['warning']);
});

it('reports why a leader is not ready, for as long as that lasts', () => {
  const problems = addLeader()('PROBLEMS', 1, `${NOT_READY_SEPARATOR}no quorum confirms its log`);
  expect(findingsAfter(0)).toMatchObject([
    { code: 'NOT_READY', severity: 'critical', text: expect.stringContaining('because no quorum confirms its log.') },
  ]);
  driver.set(problems, 0);
  expect(findingsAfter(1000)).toEqual([]);
});

it('uses the codes of the cluster package', () => {
  const codesOf = (names: string[]) => Object.fromEntries(names.map((name, code) => [name, code]));
  expect([ROLE_NAMES, MODULE_STATE_NAMES, ELECTION_STATE_NAMES].map(codesOf)).toEqual([
    ROLES,
    MODULE_STATES,
    ELECTION_STATES,
  ]);
});
