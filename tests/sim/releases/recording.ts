// SPDX-License-Identifier: Apache-2.0
/**
 * The data directories and the backup of a release, and the results that any later code must get from them. They are
 * written and read on simulated disks, which have the same files as real ones, and a clock that we can set.
 */
import { createHash } from 'node:crypto';
import { SUPPORTED_LEVELS } from '@aeron/cluster/config/feature-levels';
import type { SimulatedCluster } from '@aeron/cluster/testing';
import { FORMATS, MAX_FORMAT_HEADERS_LENGTH } from '@aeron/core/internal';
import type { TypedServiceOptions } from '@aeron/typed/service/typed-service';
import type { ServiceState } from '@aeron/typed/state/service-state';
import { type Files, filesOf, load, PAUSE_MS, plant, save } from '../released/stored.ts';
import { ADVICE } from './constants.ts';
import { connect, runService, tool } from './fixture.ts';
import { loseMessage, shop, shopV1, useEverything, viewOf } from './workload.ts';

const HOST = 'node0';
const BACKUP = '/data/backup';
/** A snapshot follows a loss, and is stored by then. */
const SNAPSHOT_MS = 5000;

export const SOURCES = ['killed', 'stopped', 'backup'] as const;

/** The hash of the whole replicated state after each entry, by its log position. */
type States = Record<string, string>;

interface Source {
  readonly files: Files;
  readonly states: States;
  readonly view: readonly string[];
  readonly atMs: number;
}

type Recording = Record<(typeof SOURCES)[number], Source>;

function noteStates(states: States): NonNullable<TypedServiceOptions['onEntry']> {
  return (state, { logPosition }) => {
    const hash = createHash('sha256').update(Buffer.concat([...state.snapshot()]));
    states[logPosition] = hash.digest('base64url').slice(0, 8);
  };
}

export async function record(path: string): Promise<void> {
  let states: States = {};
  let { rules } = shopV1;
  let state!: ServiceState;
  const onEntry: TypedServiceOptions['onEntry'] = (given, cluster) => {
    state = given;
    noteStates(states)(given, cluster);
  };
  await runService({ rules: () => rules, onEntry }, { nodes: 1 }, async (cluster) => {
    const node = await cluster.awaitLeader();
    const results = async () => ({ view: await viewOf(cluster), states: { ...states }, atMs: cluster.nowMs });
    const operator = await connect(cluster, shop);
    await node.stop();
    ({ rules } = shop);
    node.start();
    await cluster.poll(async () => (await operator.status()).readyMembers.length === 1);
    await operator.activate(1);
    await useEverything(cluster, 'first');
    const killed = { ...(await results()), files: filesOf(cluster.world, HOST, '/data') };

    await operator.activate(2);
    await cluster.until(() => node.counter('SNAPSHOT_COUNT')?.get() === 1);
    await loseMessage(cluster, operator, state);
    await cluster.advance(SNAPSHOT_MS);
    states = {};
    await useEverything(cluster, 'second');
    const last = await results();
    await tool(cluster, 'vault', BACKUP, 'backup', `${HOST}:9003`);
    await node.stop();
    const stopped = { ...last, files: filesOf(cluster.world, HOST, '/data') };
    const recording: Recording = {
      killed,
      stopped,
      backup: { ...last, files: filesOf(cluster.world, 'vault', BACKUP) },
    };
    save(path, recording);
  });
}

function formatHeadersIn(files: Files, path: string): string[] {
  const head = Buffer.from(files[path]?.[1] ?? '', 'base64').toString('latin1', 0, MAX_FORMAT_HEADERS_LENGTH);
  return Array.from(head.matchAll(/^(aeron-\S+) +(\d+) [\da-f]{8}$/gm), ([, magic, version]) => `${magic}=${version}`);
}

/** A recording holds its level. Its release must be able to start here until the level rises, and not afterwards. */
async function checkFormatHeaders(cluster: SimulatedCluster, recorded: Files): Promise<void> {
  const advice = 'See docs/internals/typed-services.md#formats';
  const held = filesOf(cluster.world, HOST, '/data');
  for (const path of Object.keys(recorded)) {
    const known = formatHeadersIn(recorded, path);
    const formatHeader = formatHeadersIn(held, path).find((each) => known.length > 0 && !known.includes(each));
    if (formatHeader !== undefined) {
      throw new Error(
        `a new format header was written before the level has risen: path=${path} ${formatHeader}. ${advice}`,
      );
    }
  }
  const client = await connect(cluster, shop);
  await client.admin.holdFeatureLevel(false);
  await cluster.poll(async () => (await client.status()).featureLevel === SUPPORTED_LEVELS.newestLevel);
  const formatHeaders = formatHeadersIn(
    filesOf(cluster.world, HOST, '/data/cluster'),
    '/data/cluster/member-state-0.dat',
  );
  const expected = `${FORMATS.clusterLog.magic}=${FORMATS.clusterLog.version}`;
  if (!formatHeaders.includes(expected)) {
    throw new Error(`the record of the member lacks the format header of its feature level: ${expected}. ${advice}`);
  }
}

/** Starts a member from one source of a recording. @throws Error that states what to do, if any result differs. */
export async function replay(
  path: string,
  name: keyof Recording,
  expectedOf = (source: Source): Pick<Source, 'states' | 'view'> => source,
): Promise<void> {
  const source = load<Recording>(path)[name];
  const { files, atMs } = source;
  const expected = expectedOf(source);
  const states: States = {};
  const prepare = (cluster: SimulatedCluster): void => {
    cluster.nodes[0]?.stepClock(atMs + PAUSE_MS);
    plant(cluster.world, HOST, name === 'backup' ? {} : files);
  };
  const script = async (cluster: SimulatedCluster): Promise<void> => {
    if (name === 'backup') {
      cluster.permitLoss();
      cluster.nodes[0]?.wipeDisk();
      plant(cluster.world, HOST, files);
      await tool(cluster, HOST, BACKUP, 'restore', '/data/cluster', '/data/archive');
      await cluster.recover();
    }
    const view = await viewOf(cluster);
    const position = Object.keys(expected.states).find((each) => states[each] !== expected.states[each]);
    if (position !== undefined) {
      throw new Error(`the state differs after an entry: logPosition=${position}`);
    }
    if (view.join() !== expected.view.join()) {
      throw new Error(`a client reads something else: missing=${expected.view.find((line) => !view.includes(line))}`);
    }
    await checkFormatHeaders(cluster, files);
  };
  await runService({ rules: () => shop.rules, onEntry: noteStates(states) }, { nodes: 1, prepare }, script).catch(
    (error) => {
      const text = `this code gets other results from the data of a release: source=${name}: ${error.cause?.message}`;
      throw new Error(`${text}\n${ADVICE}`, { cause: error });
    },
  );
}
