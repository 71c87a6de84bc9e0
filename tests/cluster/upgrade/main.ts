// SPDX-License-Identifier: Apache-2.0
/**
 * A rolling upgrade of three real members under the load of the checker: forwards with the level held, backwards, and
 * forwards again with a kill in the middle. Clients of both builds use both transports, and no call may fail.
 *
 * It goes from the previous release to a test build, which is this build with a higher feature level. Its argument may
 * name a directory in which that release is installed already.
 */
import { deepStrictEqual, match, notStrictEqual } from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { SeededRandom } from '@aeron/core/internal-testing';
import type * as topics from '@aeron/topics';
import { SUPPORTED_LEVELS } from '../../../packages/cluster/src/config/feature-levels.ts';
import { Child, type Ended } from '../../support/child.ts';
import { ClusterNodes } from '../../support/cluster-nodes.ts';
import { LOCAL_TOKEN, writeLocalToken } from '../../support/gateway-http.ts';
import { requireCorrect } from '../../support/topics/checker.ts';
import type { WorkloadClient } from '../../support/topics/program.ts';
import { connectThroughTunnel, crash } from '../../support/topics/thin-clients.ts';
import { TopicWorkload } from '../../support/topics/workload.ts';
import { until } from '../../support/until.ts';
import { installPreviousRelease } from './previous-release.ts';
import { installTestBuild, NEW_HEADER, NEW_VERSION } from './test-build.ts';

const ROOT = join(import.meta.dirname, '..', '..', '..');
const NEW_LEVEL = SUPPORTED_LEVELS.newestLevel + 1;
/** For the maximum call latency of a planned restart. That depends on free CPUs, so a miss does not fail the run. */
const TARGET_MS = 250;
/** A member runs for this long before the next one is restarted. */
const STABLE_MS = 3000;
const PLAN = {
  topics: [{ name: 'endless' }, { name: 'aged', maxAge: 10_000 }],
  programCount: 3,
  maxLifeMs: 30_000,
  maxPauseMs: 1000,
  deadlineMs: 4000,
};

const directories = {
  old: resolve(process.argv[2] ?? installPreviousRelease(ROOT)),
  new: installTestBuild(ROOT, NEW_LEVEL),
};
type Build = keyof typeof directories;
const KINDS = (['old', 'new'] as const).flatMap((build) => (['udp', 'thin'] as const).map((way) => ({ build, way })));
const pathOf = (build: Build, file: string) =>
  join(directories[build], 'node_modules', '@aeron', 'topics', 'dist', file);
const libraryOf = (build: Build) => pathToFileURL(pathOf(build, 'index.js')).href;
const versionOf = (build: Build): string => JSON.parse(readFileSync(pathOf(build, '../package.json'), 'utf8')).version;
deepStrictEqual(versionOf('new'), NEW_VERSION);
notStrictEqual(versionOf('old'), NEW_VERSION);

const nodes = await ClusterNodes.plan({ parentDirectory: tmpdir(), hasShippedDriverDirectories: true });
// A variable, because a build that lacks the option would reject it.
process.env['AERON_TOPICS_GATEWAY_TOKEN_FILE'] = writeLocalToken(nodes.rootDirectory);
const peers = nodes.addresses;
for (const id of nodes.memberIds) {
  start(id, 'old');
}
process.on('exit', () => {
  // Members still run only after a failure.
  for (const id of nodes.runningIds) {
    const member = nodes.node(id);
    member.signal('SIGKILL');
    console.error(`Member ${id} has its data in ${nodes.directory(id)}, and has printed:\n${member.stderr}`);
  }
});

const operator = (await connect({ build: 'old', way: 'udp' })) as topics.TopicClient;
const oldLevel = await operator.admin.holdFeatureLevel(true);
// The first client ends the workload with a reminder for next week. From 0.4.0, that would hold up all readers.
let connectCount = KINDS.findIndex(({ build }) => build === 'new');
const workload = new TopicWorkload(
  {
    random: new SeededRandom(1),
    nowMs: Date.now,
    sleep: (durationMs) => delay(durationMs),
    note: () => undefined,
    connect: () => connect(KINDS[connectCount++ % KINDS.length] as (typeof KINDS)[0]),
    crash,
  },
  PLAN,
);
const plannedMs = { leader: 0, follower: 0 };
await workload.start();
const kinds = KINDS.map((kind) => ({ ...kind, library: libraryOf(kind.build) }));
const probes = new Child(join(import.meta.dirname, 'probes.mjs'), [
  JSON.stringify({ peers, kinds, token: LOCAL_TOKEN }),
]);
const probed = probes.ended.then(({ code, stderr }) => deepStrictEqual(code, 0, `a probe has failed:\n${stderr}`));
await until(() => probes.stdout !== '', 'the probes have connected', 120_000);

await roll('new');
await expectLevel(oldLevel, undefined);
await roll('old');
await operator.admin.holdFeatureLevel(false);
await restart(0, 'new', 'SIGTERM');
await restart(1, 'new', 'SIGKILL');
await expectLevel(oldLevel, undefined);
await restart(2, 'new', 'SIGTERM');
await until(async () => (await operator.status()).featureLevel === NEW_LEVEL, 'the level has risen');
await expectLevel(NEW_LEVEL, 'new');
await until(() => nodes.node(0).output.includes('feature level raised'), 'member 0 says so');

await stop(0, 'SIGTERM');
start(0, 'old');
match((await nodes.expectEnd(0)).stderr, /too old for the feature level/);
await restart(0, 'new', 'SIGTERM');

probes.process.stdin?.end();
await probed;
await workload.finish(120_000);
requireCorrect(workload.history);
const { delayedCount = 0 } = await (await operator.topic('endless')).info();
await Promise.all(peers.map((_, id) => stop(id, 'SIGTERM')));
await nodes.close();
for (const [role, longestMs] of Object.entries(plannedMs)) {
  const outcome = longestMs <= TARGET_MS ? 'meets' : 'misses';
  console.log(`a planned restart of a ${role} ${outcome} the target: maxCallMs=${longestMs} targetMs=${TARGET_MS}`);
}
// Count only stored messages. The workload also repeats message ids, and the server drops those as duplicates.
const acknowledged = [...workload.history.publishes.entries()].filter(
  ([, { topic, outcome }]) => topic === 'endless' && outcome === 'stored',
);
const found = new Set(workload.history.remains['endless']?.messages.map(({ call }) => call));
const foundCount = acknowledged.filter(([call]) => found.has(call)).length;
console.log(
  `in the topic without retention: acknowledged=${acknowledged.length} found=${foundCount} delayed=${delayedCount}`,
);
deepStrictEqual([foundCount, delayedCount], [acknowledged.length - 1, 1]); // the reminder for next week
console.log(`publishes=${workload.confirmedCount} probes=${probes.stdout.split('\n').length - 1}\n1 passed, 0 failed`);
process.exit(0);

function start(id: number, build: Build): Child {
  return nodes.serveTopics(id, [`--gateway=${peers[id]}`], pathOf(build, 'bin/aeron-topics.js'));
}

/** A member that diverges repairs itself, which would hide a rule that differs. */
async function stop(id: number, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
  const { code, stderr } = (await (signal === 'SIGKILL' ? nodes.kill(id) : nodes.stop(id))) as Ended;
  if ((signal === 'SIGTERM' && code !== 0) || /diverge|different results|results that differ|repaired:/i.test(stderr)) {
    throw new Error(`a member has failed: id=${id} status=${code}\n${stderr}`);
  }
}

async function connect({ build, way }: (typeof KINDS)[0]): Promise<WorkloadClient> {
  const library: typeof topics = await import(libraryOf(build));
  const options = { errorHandler: () => undefined, connectTimeoutMs: 120_000 };
  const ports = peers.map((peer) => Number(peer.split(':')[1]));
  return way === 'udp'
    ? library.connect({ ...options, members: peers })
    : connectThroughTunnel(ports, (url) => library.connect({ ...options, url, token: LOCAL_TOKEN }));
}

/** Of the calls that the probes have printed from this offset on. */
function maxCallMs(way: string, offset: number): number {
  const calls = probes.stdout.slice(offset).matchAll(new RegExp(`${way} (\\d+)`, 'g'));
  return [...calls].reduce((longestMs, [, durationMs]) => Math.max(longestMs, Number(durationMs)), 0);
}

async function roll(build: Build): Promise<void> {
  for (const id of peers.keys()) {
    await restart(id, build, 'SIGTERM');
  }
}

async function restart(id: number, build: Build, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
  await delay(STABLE_MS);
  const role = operator.cluster.session?.leaderMemberId === id ? 'leader' : 'follower';
  const offset = probes.stdout.length;
  if (nodes.runningIds.includes(id)) {
    await stop(id, signal);
  }
  const version = versionOf(build);
  const member = start(id, build);
  await until(() => member.stdout.includes('is running'), `member ${id} runs`);
  await until(async () => {
    const all = await operator.cluster.members();
    return all.every(({ isInSync }) => isInSync) && all[id]?.build.split('+')[0] === version;
  }, `member ${id} has caught up, and reports the version ${version}`);
  const longestMs = { udp: maxCallMs('udp', offset), thin: maxCallMs('thin', offset) };
  if (signal === 'SIGTERM') {
    plannedMs[role] = Math.max(plannedMs[role], longestMs.udp, longestMs.thin);
  }
  console.log(`${signal} of the ${role} ${id}, to version ${version}: maxCallMs=${JSON.stringify(longestMs)}`);
}

/** Turns a message into a dead letter, and checks which rule wrote it. */
async function expectLevel(level: number, header: string | undefined): Promise<void> {
  const topic = await operator.topic(`rule-${Date.now()}`);
  const stopping = new AbortController();
  const options = { maxDeliveries: 1, signal: stopping.signal, onError: () => undefined };
  const working = topic.work('failing', options, () => Promise.reject(new Error('it fails on purpose')));
  await topic.publish('doomed');
  await until(async () => (await topic.consumers())[0]?.lagMessages === 0, 'the message is a dead letter');
  stopping.abort();
  await working;
  const { headers } = (await topic.deadLetters('failing').last()) ?? {};
  const { featureLevel } = await operator.status();
  deepStrictEqual([featureLevel, headers?.['aeron-reason'], headers?.[NEW_HEADER]], [level, 'failed', header]);
}
